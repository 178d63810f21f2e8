import { readdirSync, readFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { describe, expect, test } from "vitest";
import { type Diagnostic, renderDiagnostics } from "../../codegen/schema/diagnostics.ts";
import { loadSchema } from "../../codegen/schema/load.ts";
import { rules } from "../../codegen/schema/rules.ts";

/**
 * Every file in invalid/ is an invalid schema. Its first comments contain the complete expected output. `npx vitest run
 * test/codegen/invalid.gate.test.ts -u` rewrites these comments; check the changes before you keep them.
 */
const directory = new URL("invalid/", import.meta.url);
const names = readdirSync(directory).filter((name) => name.endsWith(".yaml"));

describe("bad schemas", () => {
  test.each(names)("%s gives exactly the diagnostics that it declares", async (name) => {
    const url = new URL(name, directory);
    const text = readFileSync(url, "utf8");
    expect(diagnosticsOf(text, name)).not.toEqual([]);
    await expect(withHeader(text, name)).toMatchFileSnapshot(fileURLToPath(url));
  });

  test("every rule is broken by at least one of them", () => {
    const broken = new Set(
      names
        .flatMap((name) => diagnosticsOf(readFileSync(new URL(name, directory), "utf8"), name))
        .map(({ rule }) => rule),
    );
    // D012, E007 and P015 are warnings about valid schemas: see *-warnings.test.ts and old-clients.test.ts.
    // H001 to H004 are about the short form: see test/short-form.
    // S007 depends on the name of the file: see other-formats.test.ts.
    // I002 to I004 need several files: see imports.test.ts.
    // V010, G001 and G002 come from running the codec: see proof.test.ts.
    expect(Object.keys(rules).filter((rule) => !broken.has(rule as keyof typeof rules))).toEqual([
      "S007",
      "I002",
      "I003",
      "I004",
      "V010",
      "P015",
      "E007",
      "D012",
      "H001",
      "H002",
      "H003",
      "H004",
      "G001",
      "G002",
    ]);
  });

  test("every diagnostic points into its line", () => {
    for (const name of names) {
      const text = readFileSync(new URL(name, directory), "utf8");
      const lines = text.split("\n");
      for (const { line, column, length, sourceLine } of diagnosticsOf(text, name)) {
        expect(lines[line - 1]).toBe(sourceLine);
        expect(column + length - 1).toBeLessThanOrEqual(Math.max(1, sourceLine.length + 1));
      }
    }
  });
});

function diagnosticsOf(text: string, name: string): readonly Diagnostic[] {
  const result = loadSchema(text, name);
  return result.ok ? [] : result.diagnostics;
}

/**
 * Returns the schema after its expected output. The line numbers in the output depend on its length, so this repeats
 * until nothing changes.
 */
function withHeader(text: string, name: string): string {
  const body = text.replace(/^(#.*\n)*/, "");
  let before = "";
  let current = text;
  while (current !== before) {
    before = current;
    const rendered = renderDiagnostics(diagnosticsOf(current, name));
    const comments = rendered.split("\n").slice(0, -1);
    current = comments.map((line) => `${`# ${line}`.trimEnd()}\n`).join("") + body;
  }
  return current;
}
