import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { copyClone } from "../support/copy-clone.ts";
import { followPage } from "../support/follow-page.ts";
import { useRegistry } from "../support/registry.ts";

useRegistry();

test("the tutorial for a first protocol works as printed", async () => {
  const folder = mkdtempSync(join(tmpdir(), "hawser-tutorial-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  copyClone(join(folder, "hawser"));
  const commands = await followPage("docs/tutorials/first-protocol.md", { folder: join(folder, "hawser") });
  expect(commands.length).toBeGreaterThan(10);
});
