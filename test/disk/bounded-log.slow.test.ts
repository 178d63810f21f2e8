import { expect, test } from "vitest";
import { WorkingStore } from "../../runtime/storage/state/files/working-store.ts";
import { newDirectory } from "../support/directories.ts";
import { checkpointsIn, startLedger } from "./ledger.ts";

test("the log after a checkpoint stays short, also while a backup waits for its reader", async () => {
  const directory = newDirectory();
  const { server, add } = await startLedger(directory, { limits: { checkpointChanges: 1_000 } });
  await add(700, undefined, "x".repeat(100_000));
  const backup = server.backup()[Symbol.asyncIterator]();
  await backup.next();
  for (let round = 0; round < 30; round++) await add(500);
  const newest = () => Math.max(...checkpointsIn(directory).map((path) => Number(path.split("-").at(-2))));
  await expect.poll(async () => (await add(1)) && server.appliedIndex - newest()).toBeLessThan(10);
  await backup.return?.();
});

test("what each checkpoint copies does not grow with the time since the start, and a walk outlasts the renewal", async () => {
  const never = () => false;
  const options = {
    directory: newDirectory(),
    memoryBytes: 2 ** 20,
    changesMax: 1_000,
    isNearlyFull: never,
  };
  const working = await WorkingStore.open({ ...options, onFault: (cause) => cause as Error });
  const { store, keys } = working.state;
  const tree = store.tree("rows");
  const key = "€".repeat(600);
  tree.replace(key, undefined, "first");
  const walk = tree.walk();
  const sizes: number[] = [];
  for (let index = 1; index <= 200; index++) {
    tree.replace(key, tree.get(key), `${index}`);
    const tables = { sums: [], tables: [], systemFormat: 2 };
    await working.checkpoint(index, undefined, { trees: store.beginCheckpoint(), keys: keys.summary, tables });
    sizes.push(working.files.find(({ name }) => name.startsWith("MANIFEST"))!.byteLength);
    if (index === 180) expect([...walk]).toEqual([[key, "first"]]);
  }
  expect([...tree.walk()]).toEqual([[key, "200"]]);
  await working.close();
  expect(sizes.at(-1)).toBeLessThan(sizes[179]! / 4);
});
