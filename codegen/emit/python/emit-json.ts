import { jsonShapes } from "../../json/json-shapes.ts";
import { jsonLines } from "../../json-lines.ts";
import type { Family, Model } from "../../model/model.ts";
import { snakeCase } from "../../model/naming.ts";
import { isVersioned } from "../../plan/frame-parts.ts";
import { customFunctions } from "../custom-functions.ts";
import { runtimeSource } from "../runtime-source.ts";
import { className, customTypeName } from "./names.ts";
import { canBeNull } from "./value-types.ts";

/** Further modules of a package, and the names that the first one exports. */
export interface PythonModules {
  readonly texts: Readonly<Record<string, string>>;
  readonly exported: readonly string[];
}

/** Emits `json_codec.py`, with `client_message_to_json` and `client_message_from_json`, and the modules that it needs. */
export function emitJson(model: Model): PythonModules {
  const { all } = model;
  const shapes = jsonShapes(model, (shape, step) => ({
    ...shape,
    ...(step.kind === "function" ? { function: step.name } : {}),
    // None says that the field is absent, so null needs a value of its own.
    ...(step.kind === "optional" && canBeNull(step.step, all) ? { hasNull: true } : {}),
  }));
  const { values } = customFunctions(model);
  const classes = [
    ...Object.entries(shapes).flatMap(([name, { kind }]) =>
      kind === "record" || kind === "enum" ? [`"${name}": messages.${className(name)}`] : [],
    ),
    ...values.map((name) => `"${name}": functions.${customTypeName(name)}`),
  ];
  const text = `"""Turns messages of the protocol ${model.protocol} into JSON, and JSON into messages."""

from . import codec, ${values.length === 0 ? "" : "functions, "}messages
from .json_shapes import JsonShapes

_SHAPES = JsonShapes(
    ${jsonLiteral(jsonLines(shapes, 114, "    "))},
    {
${classes.map((entry) => `        ${entry},`).join("\n")}
    },
)
${all.families.map((family) => familyFunctions(model, family)).join("")}`;
  const runtime = ["json_own.py", "json_shapes.py", "json_text.py"].map((name) => [
    name,
    runtimeSource(`python/runtime/${name}`),
  ]);
  return {
    texts: { "json_codec.py": text, ...Object.fromEntries(runtime) },
    exported: all.families.flatMap(({ typeName }) => [
      `${snakeCase(typeName)}_from_json`,
      `${snakeCase(typeName)}_to_json`,
    ]),
  };
}

/** A JSON text as a literal of Python. */
export function jsonLiteral(text: string): string {
  return `r'''${text.replaceAll(/[^\n -&(-~]/g, (character) => `\\u${character.charCodeAt(0).toString(16).padStart(4, "0")}`)}'''`;
}

function familyFunctions(model: Model, { typeName }: Family): string {
  const [name, type] = [snakeCase(typeName), `messages.${className(typeName)}`];
  const hasVersion = isVersioned(model);
  const encoders = hasVersion
    ? model.versions.map(({ number }) => `lambda message: codec.encode_${name}(message, ${number})`).reverse()
    : [`codec.encode_${name}`];
  const decode = hasVersion ? `lambda frame: codec.decode_${name}(frame)[0]` : `codec.decode_${name}`;
  const parameter = hasVersion ? ", *, version: messages.ProtocolVersion | None = None" : "";
  const withVersion = (lines: string) => (hasVersion ? lines : "");
  const doc = withVersion(
    "\n\n    With a version the JSON has its fields and names, and its encoder must accept the message.\n    ",
  );
  return `

def ${name}_to_json(message: ${type}${parameter}) -> str:
    """One line of JSON. Raises WireError for a value of the wrong type.${doc}"""${withVersion(`
    if version is not None:
        decoded = codec.decode_${name}(codec.encode_${name}(message, version))[0]
        return _SHAPES.in_version(version).to_json(decoded, "${typeName}")`)}
    return _SHAPES.to_json(message, "${typeName}")


def ${name}_from_json(text: str | bytes | bytearray | memoryview${parameter}) -> ${type}:
    """The message of a JSON text. Raises WireError, whose path names the field, unless an encoder accepts it.${doc}"""
    read: ${type} = ${hasVersion ? "(_SHAPES if version is None else _SHAPES.in_version(version))" : "_SHAPES"}.from_json(
        text,
        "${typeName}",
        ${decode},
        [
${encoders.map((encoder) => `            ${encoder},`).join("\n")}
        ]${withVersion(`
        if version is None
        else [lambda message: codec.encode_${name}(message, version)]`)},
    )
    return read
`;
}
