import { readFileSync } from "node:fs";
import { join } from "node:path";
import { FamilyCodecs } from "../../cli/frames/family-codecs.ts";
import { loadSchema } from "../../codegen/schema/load.ts";

/** The path of a schema in `schema/protocols`. */
export function shippedSchema(name: string): string {
  return join(import.meta.dirname, `../../schema/protocols/${name}.yaml`);
}

/** The generated codecs of such a schema. Each process generates them once. */
export function shippedCodecs(name: string): Promise<FamilyCodecs> {
  const codecs = known.get(name) ?? load(shippedSchema(name));
  known.set(name, codecs);
  return codecs;
}

const known = new Map<string, Promise<FamilyCodecs>>();

function load(file: string): Promise<FamilyCodecs> {
  const loaded = loadSchema(readFileSync(file, "utf8"), file);
  if (!loaded.ok) throw new Error(`${file} has errors: ${loaded.diagnostics.map(({ message }) => message).join("; ")}`);
  return FamilyCodecs.load(loaded.document, file);
}
