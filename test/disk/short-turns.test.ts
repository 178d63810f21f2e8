import { createHash, randomBytes } from "node:crypto";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Worker } from "node:worker_threads";
import { expect, onTestFinished, test, vi } from "vitest";
import { seal, unseal } from "../../runtime/operations/archive/sealing.ts";
import { describeFile } from "../../runtime/storage/state/files/checkpoint-files.ts";
import { StateStore } from "../../runtime/storage/state/state-store.ts";
import { newDirectory } from "../support/directories.ts";
import { watchHashedLengths } from "../support/hashed-lengths.ts";
import { HeapStore, spillingOptions } from "../support/heap-store.ts";
import { ScriptedTable } from "../support/scripted-table.ts";

// Counts the work that the event loop does at once, because every command waits for it.

const KiB = 1024;

function fileOf(byteLength: number) {
  const [directory, name, bytes] = [newDirectory(), "000007.sst", randomBytes(byteLength)];
  writeFileSync(join(directory, name), bytes);
  const expected = { name, byteLength, digest: createHash("sha256").update(bytes).digest("hex") };
  return { expected, describe: () => describeFile(directory, name) };
}

function onThread(listener: (thread: Worker) => void): void {
  process.on("worker", listener);
  onTestFinished(() => void process.off("worker", listener));
}

test("a thread hashes a long file, and has ended when the digest arrives", async () => {
  const { expected, describe } = fileOf(1024 * KiB + 1);
  const threads: Worker[] = [];
  onThread((thread) => threads.push(thread));
  const hashedLengths = watchHashedLengths();
  expect(await describe()).toEqual(expected);
  expect(hashedLengths()).toEqual([]);
  expect(threads.map(({ threadId }) => threadId)).toEqual([-1]);
});

test("if the thread ends early, the event loop hashes the file in pieces", async () => {
  const { expected, describe } = fileOf(1024 * KiB + 1);
  onThread((thread) => void thread.terminate());
  const hashedLengths = watchHashedLengths();
  expect(await describe()).toEqual(expected);
  expect(hashedLengths()).toEqual([...Array(8).fill(128 * KiB), 1]);
});

test("the event loop does not hash the files of an archive", async () => {
  const content = { type: "BackupPart", bytes: Uint8Array.of(1, 2, 3) } as const;
  const hashedLengths = watchHashedLengths();
  expect(await unseal("part", await seal("part", content, undefined), undefined)).toMatchObject({ type: "BackupPart" });
  expect(hashedLengths()).toEqual([]);
});

test.for([
  [10, [32, 8]],
  [10 * KiB, [7, 7, 7, 7, 7, 5]],
] as const)("rows of %i bytes are written and dropped in steps of %j", ([length, expected]) => {
  const files = new HeapStore();
  const store = new StateStore({ ...spillingOptions(files), memoryBytes: 2 ** 26 });
  const put = vi.spyOn(files, "put");
  function steps(): readonly number[] {
    const counts: number[] = [];
    for (put.mockClear(); store.write(32); put.mockClear()) counts.push(put.mock.calls.length);
    return counts.filter((count) => count > 0);
  }
  for (let key = 0; key < 40; key++) store.tree("rows").replace(key, undefined, "x".repeat(length));
  store.beginCheckpoint();
  expect(steps()).toEqual(expected);
  store.endCheckpoint();
  store.drop("rows");
  expect(steps()).toEqual(expected);
});

// Fewer would make a turn shorter, but a key that is left counts again when the time is set back, and old logs would diverge.
test("an entry removes 1,000 expired keys, as in every release", () => {
  const table = new ScriptedTable();
  const { keys } = table.replicated;
  for (let number = 0; number < 2_500; number++)
    keys.add({ owner: "", name: `${number}`, fingerprint: 0, index: 1, result: undefined, expiresAt: table.now + 1 });
  const sizes = [1, 2, 3].map(() => {
    table.wake(1_000);
    return keys.size;
  });
  expect(sizes).toEqual([1_500, 500, 0]);
});
