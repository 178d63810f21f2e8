import { type Shape as JsonShape, jsonShapes } from "../../json/json-shapes.ts";
import { jsonLines } from "../../json-lines.ts";
import type { Family, Model } from "../../model/model.ts";
import { isVersioned } from "../../plan/frame-parts.ts";
import type { Shapes } from "../../plan/shapes.ts";
import type { CodecFile } from "./codec-file.ts";
import { unmarked } from "./libraries.ts";
import { goName, type PackageNames } from "./names.ts";

/** What JSON and streams add to a package. */
export interface GoAddition {
  /** A file without its package clause. */
  readonly text: string;
  /** The files of the runtime that it needs. */
  readonly runtime: readonly string[];
}

/** Emits `codec_json.go`, with `MarshalClientMessageJSON` and `UnmarshalClientMessageJSON`. `free` avoids the names of the schema. */
export function emitJson({ model, names, types: goTypes }: CodecFile, free: (name: string) => string): GoAddition {
  const { all } = model;
  const types = new Map<string, string>();
  const shapes = jsonShapes(model, (shape, step, { family, isCase }) => {
    if (!isCase) return shape;
    const text = unmarked(goTypes.text(goTypes.shapes.of(step, family)));
    // The prefix keeps it apart from the name of a record, which Go can spell in another way.
    types.set(`Go ${text}`, text);
    return { ...shape, goType: `Go ${text}` };
  });
  const table = Object.fromEntries(
    Object.entries(shapes).map(([name, shape]) => [name, withWrapped(name, shape, goTypes.shapes)]),
  );
  for (const [name, { kind }] of Object.entries(shapes)) if (kind === "record") types.set(name, names.type(name));
  const hasAddress = [...types.values()].some((text) => text.includes("netip."));
  const text = `
import (
${hasAddress ? '\t"net/netip"\n' : ""}\t"reflect"
)
${all.families.map((family) => familyFunctions(model, family, names, free)).join("")}
var wireJSONSchema wireJSONLazyShapes

func wireJSONTable() *wireJSONShapes {
\treturn wireJSONShapesOf(wireJSONText, wireJSONTypes())
}

func wireJSONTypes() map[string]reflect.Type {
\ttypes := map[string]reflect.Type{}
${[...types].map(([name, type]) => `\ttypes["${name}"] = reflect.TypeFor[${type}]()\n`).join("")}\treturn types
}

const wireJSONText = \`${jsonLines(table, 120).replaceAll(/[^\n -_a-~]/g, (one) => `\\u${one.charCodeAt(0).toString(16).padStart(4, "0")}`)}\`
`;
  return { text, runtime: ["json_own", "json_read", "json_shapes", "json_text", "json_write"] };
}

/** Marks the fields of a record in which nil stands for the default. */
function withWrapped(name: string, shape: JsonShape, shapes: Shapes): object {
  if (shape.kind !== "record") return shape;
  const fields = shape.fields.map((field) =>
    shapes.declaredField({ kind: "record", name }, field.name).isWrapped ? { ...field, isWrapped: true } : field,
  );
  return { ...shape, fields };
}

function familyFunctions(
  model: Model,
  { typeName }: Family,
  names: PackageNames,
  free: (name: string) => string,
): string {
  const type = names.type(typeName);
  const [marshal, unmarshal] = [free(`Marshal${type}JSON`), free(`Unmarshal${type}JSON`)];
  const versions = isVersioned(model) ? model.versions.map(({ number }) => `, V${number}`).reverse() : [""];
  const decoder = `Decode${goName(typeName)}`;
  const decode = isVersioned(model)
    ? `\t\tfunc(frame []byte) (${type}, error) {\n\t\t\tmessage, _, err := ${decoder}(frame)\n\t\t\treturn message, err\n\t\t},`
    : `\t\t${decoder},`;
  const append = `Append${goName(typeName)}`;
  const inVersion = () => {
    const [marshalIn, unmarshalIn] = [free(`${marshal}In`), free(`${unmarshal}In`)];
    return `
// ${marshalIn} returns a message with the fields and names of one version, whose encoder must accept it.
func ${marshalIn}(message ${type}, version ProtocolVersion) ([]byte, error) {
\tframe, err := ${append}(nil, message, version)
\tif err == nil {
\t\tmessage, _, err = ${decoder}(frame)
\t}
\tif err != nil {
\t\treturn nil, err
\t}
\treturn wireJSONSchema.get(wireJSONTable).in(int(version)).write("${typeName}", message)
}

// ${unmarshalIn} returns the message of a JSON text with the fields and names of one version, if its encoder accepts it.
func ${unmarshalIn}(data []byte, version ProtocolVersion) (${type}, error) {
\treturn wireJSONRead(wireJSONSchema.get(wireJSONTable).in(int(version)), "${typeName}", data, nil,
\t\tfunc(message ${type}) ([]byte, error) {
\t\t\treturn ${append}(nil, message, version)
\t\t},
\t)
}
`;
  };
  return `
// ${marshal} returns a message as one line of JSON.
func ${marshal}(message ${type}) ([]byte, error) {
\treturn wireJSONSchema.get(wireJSONTable).write("${typeName}", message)
}

// ${unmarshal} returns the message of a JSON text, if an encoder accepts it.
// Its error is a [*WireError], whose path names the field.
func ${unmarshal}(data []byte) (${type}, error) {
\treturn wireJSONRead(wireJSONSchema.get(wireJSONTable), "${typeName}", data,
${decode}
${versions.map((version) => `\t\tfunc(message ${type}) ([]byte, error) {\n\t\t\treturn Append${goName(typeName)}(nil, message${version})\n\t\t},\n`).join("")}\t)
}
${isVersioned(model) ? inVersion() : ""}`;
}
