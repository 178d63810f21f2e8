import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { openRocksStore } from "../../runtime/storage/state/files/rocks-store.ts";
import { WorkingStore } from "../../runtime/storage/state/files/working-store.ts";
import { StateStore } from "../../runtime/storage/state/state-store.ts";
import { newDirectory } from "../support/directories.ts";
import { tries } from "../support/effort.ts";
import { spillingOptions } from "../support/heap-store.ts";
import { anySeed } from "../support/seed.ts";
import { seededRandom } from "../support/seeded-random.ts";
import { compareWithMemory, keyKinds } from "./tree-model.ts";

function open(directory = newDirectory()) {
  const store = openRocksStore(directory, "scratch");
  onTestFinished(() => store.close());
  return store;
}

test.for(Object.entries(keyKinds))("a tree of %s in RocksDB and its copies behave as in memory", ([, keys]) => {
  const store = new StateStore({ ...spillingOptions(open()), openScratch: open });
  compareWithMemory(store, keys, seededRandom(anySeed()), tries(2_000));
});

test.for([
  [".sst", 20],
  [".blob", 3_000],
] as const)(
  "a flipped bit in a file %s fails each kind of read, and never shortens a range",
  async ([ending, length]) => {
    const original = open();
    const keys = Array.from({ length: 2_000 }, (_, key) => key);
    for (const key of keys) original.put(1, key, `${key * 7_919}`.padEnd(length, "x"));
    const directory = join(newDirectory(), "checkpoint");
    await original.checkpoint(directory);
    const path = join(directory, readdirSync(directory).find((name) => name.endsWith(ending))!);
    const bytes = readFileSync(path);
    bytes[bytes.length >> 1]! ^= 1;
    writeFileSync(path, bytes);
    const damaged = open(directory);
    for (const reader of [damaged, damaged.pin()]) {
      expect(() => keys.map((key) => reader.get(1, key))).toThrow(/Corruption/);
      for (const reverse of [false, true])
        expect(() => {
          const cursor = reader.cursor(1, { reverse });
          while (cursor.next() !== undefined);
        }).toThrow(/Corruption/);
    }
  },
);

test("the files of a scratch store are deleted after the turn that closes it, and before the working store has closed", async () => {
  const directory = newDirectory();
  const onFault = (cause: unknown) => expect.unreachable(String(cause));
  const options = { directory, memoryBytes: 2 ** 20, changesMax: 1_000, onFault, isNearlyFull: () => false };
  const working = await WorkingStore.open(options);
  working.state.store.openScratch().close();
  expect(readdirSync(directory)).toContainEqual(expect.stringMatching(/^scratch-/));
  working.state.store.openScratch();
  await working.close();
  expect(readdirSync(directory)).toEqual([]);
});
