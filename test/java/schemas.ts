import type { GeneratedFile } from "../../codegen/emit/generated-file.ts";
import { emitJava } from "../../codegen/emit/java/emit-java.ts";
import { lowerSchema } from "../../codegen/model/lower.ts";
import { loadSchema } from "../../codegen/schema/load.ts";

type Definitions = Readonly<Record<string, object>>;

/** A schema of the protocol `usage`. `messages` has the fields of each message, and their tags count from 1. */
export function schemaOf(messages: Readonly<Record<string, Definitions>>, types: Definitions = {}): string {
  const documented = (all: Definitions) =>
    Object.fromEntries(Object.entries(all).map(([name, definition]) => [name, { doc: "Any.", ...definition }]));
  const packet = Object.entries(messages).map(([name, fields], index) => [
    name,
    { tag: index + 1, fields: documented(fields) },
  ]);
  const frame = { tag: packet.length > 255 ? "u16" : "u8" };
  const schema = { protocol: "usage", doc: "A test.", frame, types: documented(types) };
  return JSON.stringify({ ...schema, messages: { packet: documented(Object.fromEntries(packet)) } }, undefined, 1);
}

export function javaOf(schema: string, javaPackage?: string): readonly GeneratedFile[] {
  const loaded = loadSchema(schema, "usage.yaml");
  if (!loaded.ok) throw new Error(loaded.diagnostics.map(({ message }) => message).join("\n"));
  return emitJava(lowerSchema(loaded.document), { sourceName: "größe\\u.yaml", javaPackage });
}

/** Definitions with the names `prefix0`, `prefix1` and so on. */
export function many<Definition>(
  count: number,
  prefix: string,
  define: (index: number) => Definition,
): Record<string, Definition> {
  return Object.fromEntries(Array.from({ length: count }, (_, index) => [prefix + index, define(index)]));
}
