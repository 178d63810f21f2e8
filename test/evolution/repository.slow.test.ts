import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { canonicalJson } from "../../codegen/evolution/canonical-json.ts";
import { compareSchemas, versionNumbers } from "../../codegen/evolution/compare-schemas.ts";
import { evolutionRules } from "../../codegen/evolution/evolution-rules.ts";
import { lockBaseline, lockPathOf, lockText, parseLock, withVersion } from "../../codegen/evolution/lock.ts";
import { DiagnosticSink } from "../../codegen/schema/diagnostics.ts";
import { loadSchema } from "../../codegen/schema/load.ts";
import { readSchemaSource } from "../../codegen/schema/schema-source.ts";
import { projectTasks } from "../../scripts/tasks.ts";

const root = join(import.meta.dirname, "../..");

function read(path: string): string {
  return readFileSync(join(root, path), "utf8");
}

describe("schemas of this repository", () => {
  test.each(projectTasks)("$schema keeps what its lock says", ({ schema }) => {
    const text = read(schema);
    const loaded = loadSchema(text, schema);
    const source = readSchemaSource(text, new DiagnosticSink(text, schema));
    if (!loaded.ok || source === undefined) throw new Error(`${schema} is no schema`);
    const { document } = loaded;
    const frozen = versionNumbers(document).filter((number) => document.versions[number]?.status === "frozen");
    const path = lockPathOf(schema);
    expect(existsSync(join(root, path))).toBe(frozen.length > 0);
    if (frozen.length === 0) return;
    const lock = parseLock(read(path), document.protocol);
    expect(Object.keys(lock.versions).map(Number)).toEqual(frozen);
    expect(compareSchemas(lockBaseline(lock), { document, source })).toEqual([]);
    expect(frozen.reduce((before, number) => withVersion(before, document, number, []), lock)).toEqual(lock);
    // These locks stay as their releases have written them.
    if (path.startsWith("test/released/")) expect(parseLock(lockText(lock), document.protocol)).toEqual(lock);
    else expect(lockText(lock)).toBe(read(path));
  });

  const protocols = readdirSync(join(root, "schema/protocols")).filter((name) => name.endsWith(".yaml"));
  test.each([...projectTasks.map(({ schema }) => schema), ...protocols.map((name) => `schema/protocols/${name}`)])(
    "a lock of %s with sorted keys is the same lock",
    (schema) => {
      const loaded = loadSchema(read(schema), schema);
      if (!loaded.ok) throw new Error(`${schema} is no schema`);
      const { document } = loaded;
      const lock = withVersion(undefined, document, versionNumbers(document).at(-1) ?? 1, []);
      const sorted = canonicalJson(JSON.parse(lockText(lock)));
      expect(parseLock(sorted, document.protocol, document)).toEqual(lock);
      const edited = sorted.replace(
        /"trailing":"(\w+)"/,
        (_, rule) => `"trailing":"${rule === "ignore" ? "reject" : "ignore"}"`,
      );
      expect(() => parseLock(edited, document.protocol, document)).toThrow("it was edited");
    },
  );

  test("version 1 of the protocol has the bytes that peers in the field speak", () => {
    const { versions } = parseLock(read("schema/messages.lock.json"), "zraft");
    expect(versions["1"]?.wire).toBe("sha256:3a58aa5c603906d4b355ab89b0af17bdf23468da854a7187bc64fc94aab0740e");
  });
});

test("docs/reference/schema-rules.md lists every rule about changes, as check words it", () => {
  const rows = [...read("docs/reference/schema-rules.md").matchAll(/^\| (C\d{3}) \| (.+?) +\| (.+?) +\|$/gm)];
  expect(rows.map(([, id, summary, verdict]) => [id, summary, verdict])).toEqual(
    Object.entries(evolutionRules).map(([id, { summary, verdict }]) => [id, summary, verdict]),
  );
});
