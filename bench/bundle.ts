/** `npm run bench -- bundle` measures how much each library's codec adds to a client's bundle. See bench/README.md. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { gzipSync } from "node:zlib";
import { buildSync } from "esbuild";
import { clientCompilers } from "./bundle/client-compilers.ts";
import { compileSchemas } from "./codec/compiled.ts";
import { manyMessages } from "./many-messages/many-messages.ts";
import { readOptions } from "./options.ts";
import { progress, report } from "./report.ts";
import type { ClientMeasurements, Size } from "./show/bundle.ts";

const libraries = [
  "hawser",
  "hawser-two-versions",
  "protobufjs",
  "protobuf-es",
  "avsc",
  "msgpackr",
  "bebop",
  "compact-encoding",
];

const { quick } = readOptions();
const folder = mkdtempSync(join(tmpdir(), "hawser-bench-"));
try {
  await compileSchemas(["hawser-version-1", ...libraries]);
  const rows: ClientMeasurements[] = [];
  for (const library of libraries) {
    progress(library);
    const compile = quick ? undefined : clientCompilers[library];
    const many = compile && { many: sizeOf(await compile(manyMessages(), join(folder, library)), "node") };
    rows.push({ library, few: sizeOf(clientOf(library), "node"), ...many });
  }
  report("bundle", { page: sizeOf(clientOf("page"), "browser"), libraries: rows });
} finally {
  rmSync(folder, { recursive: true });
}

function clientOf(name: string): string {
  return fileURLToPath(new URL(`./bundle/clients/${name}.ts`, import.meta.url));
}

/** Bundles a client like a real program: one minified module without unused code. */
function sizeOf(entry: string, platform: "node" | "browser"): Size {
  const { outputFiles } = buildSync({
    platform,
    target: platform === "node" ? "node26" : "es2022",
    entryPoints: [entry],
    bundle: true,
    minify: true,
    format: "esm",
    mainFields: ["module", "main"],
    conditions: ["hawser-source"],
    nodePaths: [join(import.meta.dirname, "node_modules")],
    legalComments: "none",
    write: false,
  });
  const { contents } = outputFiles[0]!;
  return { minified: contents.length, gzipped: gzipSync(contents, { level: 9 }).length };
}
