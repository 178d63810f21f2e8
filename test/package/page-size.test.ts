import { gzipSync } from "node:zlib";
import { buildSync } from "esbuild";
import { expect, test } from "vitest";

test("a web page loads at most 29.5 KB of the client", () => {
  const { outputFiles } = buildSync({
    stdin: { contents: 'export { connect } from "hawser/client";', resolveDir: import.meta.dirname },
    bundle: true,
    minify: true,
    format: "esm",
    target: "es2022",
    legalComments: "none",
    conditions: ["hawser-source"],
    write: false,
  });
  expect(gzipSync(outputFiles[0]!.contents, { level: 9 }).length).toBeLessThanOrEqual(29_500);
});
