import { readdirSync } from "node:fs";
import { dirname, join } from "node:path";
import type { OwnFunctions } from "../../codegen/interpret/functions.ts";
import type { Model } from "../../codegen/model/model.ts";

/** The schemas of hawser itself, and that of its largest example: paths from the root of the repository. */
export const ownSchemas: readonly string[] = [...schemasIn("schema"), "examples/key-value/kv.yaml"];

/** Protocols that were there before hawser. */
export const protocolSchemas: readonly string[] = schemasIn("schema/protocols");

/** What the language has and no protocol above uses. */
export const rareSchema = "test/codegen/manual/rare.yaml";

/** Unlisted messages, encodings, imports, outer fields, types that contain themselves, checksums, scales and orders of bits. */
export const composingSchemas: readonly string[] = [
  "open",
  "composed",
  "circles",
  "headers",
  "checksums",
  "scales",
  "signals",
].map((name) => `test/codegen/emit/steps/${name}.yaml`);

/** Small schemas which together have everything that the language has. */
export const emittedSchemas: readonly string[] = schemasIn("test/codegen/emit");

function schemasIn(folder: string): string[] {
  return readdirSync(join(import.meta.dirname, "../..", folder))
    .filter((file) => file.endsWith(".yaml"))
    .map((file) => `${folder}/${file}`);
}

/** The functions of a schema's own module. */
export async function functionsOf({ functions }: Model, schema: string): Promise<OwnFunctions> {
  return functions === undefined ? {} : import(join(import.meta.dirname, "../..", dirname(schema), functions));
}
