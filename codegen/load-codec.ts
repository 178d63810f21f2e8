import { createRequire } from "node:module";
import { resolve } from "node:path";
import { compileFunction } from "node:vm";
import { build, transformSync } from "esbuild";
import { emitCodec } from "./emit/typescript/emit-codec.ts";
import type { OwnFunctions } from "./interpret/functions.ts";
import type { Model } from "./model/model.ts";

/**
 * Generates the TypeScript codec of a schema and loads it, without files. `wire` is the module `hawser/wire`. Long
 * inputs need this codec, because the interpreter takes many times as long.
 */
export function loadCodec(model: Model, wire: object, functions: OwnFunctions): Readonly<Record<string, unknown>> {
  const source = emitCodec(model, { emit: ["typescript"], wireImport, importExtension: ".js", sourceName: "" });
  const { code } = transformSync(source, { loader: "ts", format: "cjs" });
  // Plain copies, marked as modules, save a getter in each call.
  const require = (name: string) => ({ ...(name === wireImport ? wire : functions), __esModule: true });
  return exportsOf(code, require);
}

/** Loads a generated `codec.ts` with its custom functions. It needs no package `hawser` around it, because it gets `wire`. */
export async function loadCodecFile(path: string, wire: object): Promise<Readonly<Record<string, unknown>>> {
  const options = { bundle: true, write: false, format: "cjs", platform: "node", logLevel: "silent" } as const;
  const { outputFiles } = await build({ ...options, entryPoints: [path], external: [wireImport] });
  const require = createRequire(resolve(path));
  return exportsOf(outputFiles[0]?.text ?? "", (name) => (name === wireImport ? wire : require(name)));
}

function exportsOf(code: string, require: (name: string) => unknown): Readonly<Record<string, unknown>> {
  const module = { exports: {} };
  compileFunction(code, ["module", "require"])(module, require);
  return module.exports;
}

const wireImport = "hawser/wire";
