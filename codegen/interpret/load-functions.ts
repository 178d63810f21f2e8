import { randomUUID } from "node:crypto";
import { readFile, rm, writeFile } from "node:fs/promises";
import { basename, dirname, join, resolve } from "node:path";
import { pathToFileURL } from "node:url";
import { ts } from "ts-morph";
import type { OwnFunctions } from "./functions.ts";

/**
 * Loads the module with a schema's custom functions. `module` is its path from the schema's folder.
 *
 * Node runs only part of TypeScript, for example no enums. So a temporary JavaScript file is written beside the module,
 * where its imports still resolve.
 */
export async function loadFunctions(schema: string, module: string): Promise<OwnFunctions> {
  const path = resolve(dirname(schema), module);
  if (!/\.[cm]?ts$/.test(path)) return import(pathToFileURL(path).href);
  const text = await readFile(path, "utf8");
  const { outputText } = ts.transpileModule(text, {
    compilerOptions: { module: ts.ModuleKind.ESNext, target: ts.ScriptTarget.ES2022 },
  });
  const compiled = join(dirname(path), `.${basename(path)}-${randomUUID()}.mjs`);
  await writeFile(compiled, outputText);
  try {
    return await import(pathToFileURL(compiled).href);
  } finally {
    await rm(compiled, { force: true });
  }
}
