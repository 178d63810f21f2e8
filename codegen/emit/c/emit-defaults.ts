import { type Literal, literalOf } from "../../plan/literals.ts";
import type { RecordDeclaration } from "../../plan/shapes.ts";
import type { CodecFile } from "./codec-file.ts";
import type { CTypes } from "./value-types.ts";

/** Declares a constant for each struct that has defaults, and returns the definitions for the source. */
export function emitDefaults({ header, literals, names, types }: CodecFile): readonly string[] {
  const known = new Map<string, Literal | undefined>();
  return types.declarations.flatMap((record) => {
    const defaults = record.kind === "record" ? defaultsOf(record, types, known) : undefined;
    if (defaults === undefined) return [];
    const name = names.lower(`the defaults of ${record.name}`, `${record.name}_defaults`);
    const declared = `const ${types.text(defaults.shape)} ${name}`;
    header.line("");
    header.doc(`The schema's defaults for ${record.name}. Fields without a default have zeros.`);
    header.line(`extern ${declared};`);
    return [`${declared} = ${literals.initializer(defaults)};`];
  });
}

/** The fields that have a default, also within the structs that the record contains. */
function defaultsOf(
  record: RecordDeclaration,
  types: CTypes,
  known: Map<string, Literal | undefined>,
): Literal | undefined {
  if (known.has(record.name)) return known.get(record.name);
  const { shapes } = types;
  const entries = record.fields.flatMap(({ name, shape, part }) => {
    if (part.default !== undefined) return [[name, literalOf(part.default, shape, shapes)] as const];
    const isStruct = shapes.resolved(shape).kind === "record" && !types.isBoxed(shape);
    const inner = isStruct ? defaultsOf(shapes.declared("record", shape), types, known) : undefined;
    return inner === undefined ? [] : [[name, inner] as const];
  });
  known.set(record.name, entries.length === 0 ? undefined : { shape: record, kind: "record", entries });
  return known.get(record.name);
}
