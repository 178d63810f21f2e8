import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { copyWorkingTree } from "../support/copy-clone.ts";
import { addLogFormat, followTutorial, runIn } from "./follow-tutorial.ts";

test("after the tutorial, and with a new format of the log, npm run check passes without an edit of any test", async () => {
  const folder = mkdtempSync(join(tmpdir(), "hawser-change-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  copyWorkingTree(folder);
  addLogFormat(folder);
  await followTutorial(folder);
  expect(runIn(folder, "git", "diff", "--name-only", "test", "verify").printed).toBe("");
}, 1_800_000);
