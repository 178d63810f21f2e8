import { spawnSync } from "node:child_process";
import { join } from "node:path";
import { expect, test } from "vitest";
import { newDirectory } from "../support/directories.ts";
import { followPage } from "../support/follow-page.ts";
import { pathWithNpx } from "../support/npx-from-sources.ts";
import { runHawser } from "../support/run-hawser.ts";
import { root } from "../support/run-program.ts";

const hasPython = process.env["CI"] !== undefined || spawnSync("python3", ["--version"]).status === 0;

test.runIf(hasPython)("the codec of hawser's protocol in python3 conforms, with the same errors", async () => {
  const schema = join(root, "schema/messages.yaml");
  const adapter = join(root, "examples/python-client/adapter.py");
  const run = await runHawser(["conform", "--schema", schema, "--exact-errors", "--", "python3", "-B", adapter]);
  expect(run.printed).toMatch(/^zraft: \d{4,} passed, 0 failed, 0 known failures, 0 skipped\n$/);
  expect(run.exitCode).toBe(0);
});

test.runIf(hasPython)("the guide shows what its adapter in python3 gets", async () => {
  const folder = newDirectory();
  await followPage("docs/protocols/conformance.md", { folder, env: { PATH: pathWithNpx(folder) } });
});
