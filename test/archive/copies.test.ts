import { cpSync, readdirSync, renameSync, rmSync } from "node:fs";
import { beforeEach, expect, test } from "vitest";
import { order } from "../support/operator-stage.ts";
import { at, freshStage, restore, saying, start } from "./stage.ts";

beforeEach(freshStage);

/** Starts a server, adds a job, and stops. */
async function addJob(data: string, more = {}) {
  const { client, stop, reports } = await start(data, { continuousBackup: undefined, ...more });
  const { id, workId } = await order(client, "work");
  await stop();
  return { id, workId, copied: reports.filter(({ type }) => type === "storeCopied") };
}

const copy = (from: string, to: string) => cpSync(at(from), at(to), { recursive: true, preserveTimestamps: true });

test.each([
  ["in a new place", () => copy("copy", "data.new"), "data.new"],
  ["in the place of the original", () => [rmSync(at("data"), { recursive: true }), copy("copy", "data")], "data"],
  ["written over the original", () => copy("copy", "data"), "data"],
])("a copied directory %s gives no id of its original, and skips ids once", async (_, putBack, data) => {
  await addJob("data");
  copy("data", "copy");
  const lost = await addJob("data");
  putBack();
  const first = await addJob(data);
  expect(first.copied).toHaveLength(1);
  expect(first.id).toBeGreaterThan(lost.id);
  expect(first.workId).toBeGreaterThan(lost.workId);
  expect(await addJob(data)).toMatchObject({ workId: first.workId + 1, copied: [] });
  expect(readdirSync(at(data)).filter((name) => name.startsWith("home"))).toHaveLength(1);
});

test("a renamed directory is no copy", async () => {
  const { workId } = await addJob("data");
  renameSync(at("data"), at("moved"));
  expect(await addJob("moved")).toMatchObject({ workId: workId + 1, copied: [] });
});

test("a copy that must stay readable for an older hawser says that it cannot skip ids", async () => {
  await addJob("data");
  copy("data", "copy");
  const { copied } = await addJob("copy", { logFormatMax: 2 });
  expect(copied).toEqual([{ type: "storeCopied", idGap: 0, problem: expect.stringContaining("logFormatMax") }]);
});

test("the backup of a directory that was moved to another disk goes on, and its restore skips the ids too", async () => {
  const before = await start("data");
  await before.ship("a");
  await before.stop();
  copy("data", "moved");
  const after = await start("moved");
  const { workId } = await after.ship("work");
  await after.stop();
  expect(await restore(at("archive"), "--verify")).toEqual(saying(0, "The archive is intact"));
  await restore(at("archive"), "--data", at("restored"));
  expect((await addJob("restored")).workId).toBeGreaterThan(workId);
});
