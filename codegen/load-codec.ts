import { compileFunction } from "node:vm";
import { transformSync } from "esbuild";
import { emitCodec } from "./emit/typescript/emit-codec.ts";
import type { OwnFunctions } from "./interpret/functions.ts";
import type { Model } from "./model/model.ts";

/**
 * Generates the TypeScript codec of a schema and loads it, without files. `wire` is the module `hawser/wire`. Long
 * inputs need this codec, because the interpreter takes many times as long.
 */
export function loadCodec(model: Model, wire: object, functions: OwnFunctions): Readonly<Record<string, unknown>> {
  const wireImport = "hawser/wire";
  const source = emitCodec(model, { emit: ["typescript"], wireImport, importExtension: ".js", sourceName: "" });
  const { code } = transformSync(source, { loader: "ts", format: "cjs" });
  // Plain copies, marked as modules, save a getter in each call.
  const require = (name: string) => ({ ...(name === wireImport ? wire : functions), __esModule: true });
  const module = { exports: {} };
  compileFunction(code, ["module", "require"])(module, require);
  return module.exports;
}
