import { buildSync } from "esbuild";
import { expect, test } from "vitest";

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
