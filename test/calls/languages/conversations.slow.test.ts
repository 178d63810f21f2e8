/** All conversations, in each language as client and as server. */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, onTestFinished, test, vi } from "vitest";
import { newDirectory } from "../../support/directories.ts";
import { runHawser } from "../../support/run-hawser.ts";
import { root } from "../../support/run-program.ts";
import { environmentOf, isMissing, languages, schemaPath } from "./languages.ts";

/** The counts show it if a conversation no longer finds a flow that suits it. */
const runs = [
  { schema: schemaPath("mixed.yaml"), link: "tcp", count: 68 },
  { schema: schemaPath("mixed.yaml"), link: "zeromq", count: 56 },
  { schema: schemaPath("shelf.yaml"), link: "tcp", count: 57 },
  { schema: schemaPath("shelf.yaml"), link: "zeromq", count: 44 },
  { schema: join(root, "examples/device/logger.yaml"), link: "tcp", count: 25 },
].map((run) => ({ ...run, name: run.schema.slice(root.length) }));

describe.for(languages)("%s", (language) => {
  test.skipIf(isMissing[language]).for(runs)(
    "$name over $link",
    { timeout: 600_000 },
    async ({ schema, link, count }) => {
      for (const [name, value] of Object.entries(await environmentOf(language))) vi.stubEnv(name, value);
      onTestFinished(() => void vi.unstubAllEnvs());
      const { printed } = await runHawser(["conform", "--schema", schema, "--language", language, "--calls", link]);
      expect(printed).toMatch(new RegExp(`^\\w+: ${count} passed, 0 failed, 0 known failures, 0 skipped\n$`));
    },
  );
});

describe("conform --calls", () => {
  const mixed = ["conform", "--schema", schemaPath("mixed.yaml")];

  test("expects no ignorable field in a version that lacks it", { timeout: 120_000 }, async () => {
    const schema = join(newDirectory(), "mixed.yaml");
    const grown = "fields: { size: Count, spill: { type: u8?, since: 2, ignorable: true } }";
    writeFileSync(schema, readFileSync(schemaPath("mixed.yaml"), "utf8").replace("fields: { size: Count }", grown));
    const args = ["--schema", schema, "--language", "typescript", "--calls", "tcp", "--only", "*/older-*"];
    expect((await runHawser(["conform", ...args])).printed).toContain("mixed: 2 passed, 0 failed");
  });

  test.for([
    [[...mixed, "--language", "rust", "--calls", "tcp"], "rust has no calls"],
    [[...mixed, "--language", "go", "--calls", "udp"], "--calls takes tcp or zeromq, not udp"],
    [[...mixed, "--calls", "tcp", "--", process.execPath, "--eval", ""], "gave no valid answer to its first request"],
    [[...mixed, "--calls", "tcp", "--", process.execPath, "--eval", "console.log('{}')"], 'the line has no "event"'],
    [["conform", "--schema", join(root, "examples/key-value/kv.yaml"), "--calls", "tcp", "--", "x"], "needs a flow"],
  ] as const)("refuses %j", async ([args, problem]) => {
    expect(await runHawser(args)).toMatchObject({ exitCode: 2, printed: expect.stringContaining(problem) });
  });
});
