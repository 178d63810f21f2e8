import { rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { limits } from "../../runtime/server/limits.ts";
import { FileCheck } from "../../runtime/server/storage/file-check.ts";
import { newDirectory } from "../support/directories.ts";
import { writeCheckpoint } from "./plain-checkpoints.ts";

async function stage() {
  const directory = newDirectory();
  const contents: Record<string, string> = {
    "000008.sst": "eight",
    "000009.sst": "nine",
    "000010.sst": "ten",
    CURRENT: "small",
  };
  const state = { checkpoint: await writeCheckpoint(directory, 1, contents) };
  const found: unknown[] = [];
  const note = (problem: unknown) => found.push(problem);
  const pathOf = (name: string) => join(directory, state.checkpoint.name, name);
  const damage = (name: string) => writeFileSync(pathOf(name), contents[name]!.toUpperCase());
  const newCheck = () =>
    new FileCheck({ directory, checkpoint: () => state.checkpoint, onDamage: note, onError: note });
  return { directory, contents, state, found, pathOf, damage, newCheck };
}

test("the pause follows the length of the file, and is longer after a round", async () => {
  const check = (await stage()).newCheck();
  const msPerByte = 1_000 / limits.stateCheckBytesPerSecond;
  for (const pauseMs of [5 * msPerByte, 4 * msPerByte, 3 * msPerByte + limits.stateCheckPauseMs, 5 * msPerByte])
    expect(await check.step()).toBe(pauseMs);
});

test("a server that restarts after each file gets to the last one, and finds its damage again at once", async () => {
  const { found, pathOf, damage, newCheck } = await stage();
  damage("000010.sst");
  for (let start = 0; start < 4; start++) await newCheck().step();
  expect(found).toEqual(Array(2).fill(`${pathOf("000010.sst")} is damaged`));
});

test("the check returns to old files although new ones keep coming", async () => {
  const { directory, contents, state, damage, newCheck } = await stage();
  const check = newCheck();
  await check.step();
  for (let number = 11; number <= 13; number++) {
    contents[`0000${number}.sst`] = "new";
    state.checkpoint = await writeCheckpoint(directory, number, contents);
    damage("000008.sst");
    await check.step();
  }
  expect(check.damage).toContain("000008.sst");
});

test.each(["000008.sst", "CURRENT"])(
  "damage to %s is reported once, and ends with an intact checkpoint",
  async (name) => {
    const { directory, contents, state, found, pathOf, damage, newCheck } = await stage();
    const check = newCheck();
    damage(name);
    await check.step();
    await check.step();
    expect(found).toEqual([`${pathOf(name)} is damaged`]);
    state.checkpoint = await writeCheckpoint(directory, 2, contents);
    await check.step();
    expect(check.damage).toBeUndefined();
  },
);

test("a checkpoint that is replaced during the check is not damaged", async () => {
  const { directory, contents, state, found, pathOf, newCheck } = await stage();
  const next = await writeCheckpoint(directory, 2, contents);
  const stepping = newCheck().step();
  rmSync(pathOf(""), { recursive: true });
  state.checkpoint = next;
  await stepping;
  expect(found).toEqual([]);
});
