import * as fc from "fast-check";
import { expect, test } from "vitest";
import { generateArguments, generatingScripts } from "../../cli/dev/script-commands.ts";

test.each([
  ["hawser check a.yaml && hawser generate a.yaml --out src/g", [["a.yaml", "--out", "src/g"]]],
  [
    "npx hawser generate a --out=\"my files\";hawser generate 'b$' --out x",
    [
      ["a", "--out=my files"],
      ["b$", "--out", "x"],
    ],
  ],
  ['echo "hawser generate a" && prettier $FILES', []],
  ["hawser generate $SCHEMA --out x", undefined],
  ['hawser generate "%SCHEMA%" --out x', undefined],
  ['hawser generate "a --out x', undefined],
  ["hawser generate a --out x > log", undefined],
])("%s", (script, expected) => {
  expect(generateArguments(script)).toEqual(expected);
});

test("the scripts that generate runs count too, each once", () => {
  const generate = "pnpm run gen && npm run -s generate:go;yarn docs && npm run missing";
  const scripts = { generate, "generate:go": "", gen: "npm run generate", docs: "", test: "npm run other", other: "" };
  expect(generatingScripts(scripts)).toEqual(["generate", "generate:go", "gen", "docs"]);
});

test("quoted words come back as they are", async () => {
  const word = fc.string({ unit: fc.constantFrom(..."ab ü&|;-/*") });
  await fc.assert(
    fc.property(fc.array(fc.array(word)), fc.constantFrom("'", '"'), (commands, quote) => {
      const lines = commands.map((words) => ["hawser generate", ...words.map((one) => quote + one + quote)].join(" "));
      expect(generateArguments(lines.join(" && "))).toEqual(commands);
    }),
  );
});

test("any script gives words that it contains, or is refused", async () => {
  const part = fc.constantFrom("hawser generate ", ..."ab \"'&;$\\\n");
  await fc.assert(
    fc.property(fc.string({ unit: part, maxLength: 30 }), (script) => {
      const plain = (text: string) => text.replace(/["']/g, "");
      for (const word of generateArguments(script)?.flat() ?? []) expect(plain(script)).toContain(plain(word));
    }),
  );
});
