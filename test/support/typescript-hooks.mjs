/**
 * Lets Node import TypeScript, for the tests and the hundreds of programs that they start. With tsx each of them takes twice as long
 * to start. `NODE_OPTIONS=--enable-source-maps` gives their stacks the lines of the sources.
 */
import { createHash } from "node:crypto";
import { existsSync, mkdirSync, readFileSync, realpathSync, renameSync, writeFileSync } from "node:fs";
import Module from "node:module";
import { basename } from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";

const cache = fileURLToPath(new URL("../../node_modules/.cache/hawser/typescript/", import.meta.url));
/** The address of each imported file, after its links have been followed. */
const realUrls = new Map();
// A source map is twice as long as its code, and Node reads it even if it does not use it.
const sourcemap = process.sourceMapsEnabled && "inline";

Module.registerHooks({ resolve, load });
// V8's cached bytecode saves a fifth of a start, but makes its coverage less precise. The cache has one entry for each
// path, so code with source maps needs its own.
if (process.env.NODE_V8_COVERAGE === undefined)
  Module.enableCompileCache(`${cache}${sourcemap ? "mapped-bytecode" : "bytecode"}`);

/** Node's own resolver parses `package.json` again for each import, which takes a third of a program's start. */
export function resolve(specifier, context, next) {
  const isRelativeSource = /^\.\.?\/.*\.ts$/.test(specifier) && context.parentURL?.startsWith("file:");
  if (!isRelativeSource) return next(specifier, context);
  const url = new URL(specifier, context.parentURL);
  if (!realUrls.has(url.href)) {
    // Node's resolver reports a missing file.
    if (!existsSync(url)) return next(specifier, context);
    realUrls.set(url.href, pathToFileURL(realpathSync.native(url)).href);
  }
  return { url: realUrls.get(url.href), format: "module", shortCircuit: true };
}

function load(url, context, next) {
  // Vitest adds a query to the addresses of some files.
  const { pathname } = new URL(url);
  if (!pathname.endsWith(".ts")) return next(url, context);
  const text = readFileSync(new URL(url), "utf8");
  // The folder is no part of the key, so that copies of the sources find their files in the cache.
  const sourcefile = basename(pathname);
  const path = cache + createHash("sha256").update(`${sourcemap} ${sourcefile}`).update(text).digest("hex");
  if (existsSync(path)) return moduleOf(readFileSync(path));
  const { transformSync } = Module.createRequire(import.meta.url)("esbuild");
  const { code } = transformSync(text, { loader: "ts", target: "node26", sourcefile, sourcemap });
  mkdirSync(cache, { recursive: true });
  // Other programs read the cache meanwhile, and tests kill programs at any moment.
  writeFileSync(`${path}.${process.pid}`, code);
  renameSync(`${path}.${process.pid}`, path);
  return moduleOf(code);
}

function moduleOf(source) {
  return { format: "module", source, shortCircuit: true };
}
