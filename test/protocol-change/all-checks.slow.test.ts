import { expect, test } from "vitest";
import { copyWorkingTree } from "../support/copy-clone.ts";
import { newDirectory } from "../support/directories.ts";
import { addLogFormat, followTutorial, runIn } from "./follow-tutorial.ts";

test("after the tutorial, and with a new format of the log, npm run check passes without an edit of any test", async () => {
  const folder = newDirectory();
  copyWorkingTree(folder);
  addLogFormat(folder);
  await followTutorial(folder);
  expect(runIn(folder, "git", "diff", "--name-only", "test", "verify").printed).toBe("");
}, 1_800_000);
