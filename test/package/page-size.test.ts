import { gzipSync } from "node:zlib";
import { buildSync } from "esbuild";
import { expect, test } from "vitest";

test("a web page loads at most 31.9 KB of the client", () => {
  expect(gzipSync(bundleOfConnect("hawser/client"), { level: 9 }).length).toBeLessThanOrEqual(31_900);
});

test("a web page loads no more if it imports connect from hawser", () => {
  expect(bundleOfConnect("hawser").length).toBeLessThanOrEqual(bundleOfConnect("hawser/client").length);
});

function bundleOfConnect(entryPoint: string): Uint8Array {
  const { outputFiles } = buildSync({
    stdin: { contents: `export { connect } from "${entryPoint}";`, resolveDir: import.meta.dirname },
    bundle: true,
    minify: true,
    format: "esm",
    target: "es2022",
    legalComments: "none",
    conditions: ["hawser-source"],
    write: false,
  });
  return outputFiles[0]!.contents;
}
