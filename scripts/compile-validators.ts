import { readFileSync } from "node:fs";
import { Ajv2020, type Options } from "ajv/dist/2020.js";
import standalone from "ajv/dist/standalone/index.js";
import { transform } from "esbuild";
import { lockShape } from "../codegen/evolution/lock-shape.ts";
import type { ShapeName } from "../codegen/json-shape.ts";

/** Compiles Ajv's validators for schemas and locks. Returns the texts of their modules by their file names. */
export async function compileValidators(): Promise<ReadonlyMap<string, string>> {
  const { $defs } = JSON.parse(readFileSync(new URL("../schema/meta-schema.json", import.meta.url), "utf8"));
  // Diagnostics show all problems of a schema at once, and take their hints from the meta-schema's descriptions.
  const forDiagnostics = { allErrors: true, verbose: true };
  const modules: Readonly<Record<ShapeName, string>> = {
    "long-form": await compile({ ...$defs.longForm, $defs }, forDiagnostics),
    "short-form": await compile({ ...$defs.shortForm, $defs }, forDiagnostics),
    lock: await compile(lockShape, {}),
  };
  return new Map(Object.entries(modules).map(([name, text]) => [`${name}.cjs`, text]));
}

async function compile(schema: object, options: Options): Promise<string> {
  const ajv = new Ajv2020({ strict: true, allowUnionTypes: true, code: { source: true }, ...options });
  const source = standalone.default(ajv, ajv.compile(schema));
  const { code } = await transform(source, { format: "cjs", minify: true, lineLimit: 160 });
  return `// Generated with Ajv by \`npm run codegen\`. Do not edit.\n${code}`;
}
