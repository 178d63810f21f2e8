import { gzipSync } from "node:zlib";
import { buildSync } from "esbuild";
import { expect, test } from "vitest";

// This is a ceiling: a feature that needs more must be a module of its own, which other pages do not load.
test("a web page loads at most 34 KB of the client", () => {
  expect(gzipSync(bundleOf("hawser/client"), { level: 9 }).length).toBeLessThanOrEqual(34_000);
});

test("a web page loads no more if it imports connect from hawser", () => {
  expect(bundleOf("hawser").length).toBeLessThanOrEqual(bundleOf("hawser/client").length);
});

function bundleOf(entryPoint: string, names = "connect"): Uint8Array {
  const { outputFiles } = buildSync({
    stdin: { contents: `export { ${names} } from "${entryPoint}";`, resolveDir: import.meta.dirname },
    bundle: true,
    external: ["react"],
    minify: true,
    format: "esm",
    target: "es2022",
    legalComments: "none",
    conditions: ["hawser-source"],
    write: false,
  });
  return outputFiles[0]!.contents;
}

test("a page loads no hook that it does not import", () => {
  const textOf = (names: string) =>
    Buffer.from(bundleOf("../../templates/typescript/src/generated/react.ts", names)).toString();
  const marks = (text: string) => [/optimistic/.test(text), /rowsMax/.test(text)];
  expect(marks(textOf("ClientProvider, useWatch"))).toEqual([false, false]);
  expect(marks(textOf("ClientProvider, useCommand, usePages"))).toEqual([true, true]);
});
