import { createRequire } from "node:module";
import { fileURLToPath } from "node:url";
import type { ErrorObject, ValidateFunction } from "ajv/dist/2020.js";

/** The kinds of files that have a JSON Schema: the two forms of a schema, and a lock. */
export type ShapeName = "long-form" | "short-form" | "lock";

/**
 * Says how data differs from its JSON Schema. Loading Ajv's compiler and compiling the schema would take a third of the time of
 * `hawser check`, so the build compiles the validators (scripts/compile-validators.ts), and a process loads those that it needs.
 */
export function shapeErrorsOf(name: ShapeName, data: unknown): readonly ErrorObject[] {
  const path = fileURLToPath(new URL(`generated/${name}.cjs`, import.meta.url));
  const validate: ValidateFunction = createRequire(import.meta.url)(path);
  return validate(data) ? [] : (validate.errors ?? []);
}
