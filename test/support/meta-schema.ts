import { createRequire } from "node:module";

/** schema/meta-schema.json, as editors and other tools get it from the package. */
export function metaSchema(): object {
  return createRequire(import.meta.url)("hawser/meta-schema.json");
}
