/**
 * Runs a program of this folder from one bundle: `node scripts/run-bundled.mjs build.ts ARGUMENT…`. The generator takes
 * twice as long under tsx, which compiles its modules one by one and adds a call to each closure. This file is JavaScript,
 * because tsx would also parse the bundle. `NODE_OPTIONS=--enable-source-maps` gives stack traces the lines of the sources.
 */
import { mkdirSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { dirname, join } from "node:path";
import { pathToFileURL } from "node:url";
import { setFlagsFromString } from "node:v8";
import { build } from "esbuild";

// Most of the generator's code runs too briefly to repay its optimization, which would take a third of the processor time.
// This flag makes V8 wait ten times as long as usual.
setFlagsFromString("--invocation-count-for-turbofan=30000");

/** Gives each module the URL of its source, by which it finds other files. */
const sourceUrls = {
  name: "source URLs",
  setup({ onLoad }) {
    onLoad({ filter: /\.ts$/ }, ({ path }) => {
      const source = readFileSync(path, "utf8");
      if (!source.includes("import.meta")) return undefined;
      const meta = JSON.stringify({ url: pathToFileURL(path).href, dirname: dirname(path) });
      // `define` below puts this constant in place of `import.meta`. It shares the first line, so line numbers stay.
      return { loader: "ts", contents: `const SOURCE_META = ${meta}; ${source}` };
    });
  },
};

const [program] = process.argv.splice(2, 1);
// The bundle finds its packages only from within the checkout.
const cache = join(import.meta.dirname, "../node_modules/.cache/hawser");
mkdirSync(cache, { recursive: true });
const outdir = mkdtempSync(join(cache, "bundle-"));
process.on("exit", () => rmSync(outdir, { recursive: true }));
await build({
  entryPoints: { main: join(import.meta.dirname, program) },
  outdir,
  outExtension: { ".js": ".mjs" },
  bundle: true,
  // Lazy imports stay lazy, so a run that has nothing to do loads neither ts-morph nor Rolldown.
  splitting: true,
  packages: "external",
  platform: "node",
  conditions: ["hawser-source"],
  format: "esm",
  target: "node26",
  sourcemap: process.sourceMapsEnabled && "inline",
  define: { "import.meta": "SOURCE_META" },
  plugins: [sourceUrls],
  logLevel: "error",
});
await import(pathToFileURL(join(outdir, "main.mjs")).href);
