import { join } from "node:path";
import { expect, test } from "vitest";
import { copyClone } from "../support/copy-clone.ts";
import { newDirectory } from "../support/directories.ts";
import { followPage } from "../support/follow-page.ts";

test("the tutorial for a first protocol works as printed", async () => {
  const folder = newDirectory();
  copyClone(join(folder, "hawser"));
  const commands = await followPage("docs/tutorials/first-protocol.md", { folder: join(folder, "hawser") });
  expect(commands.length).toBeGreaterThan(10);
});
