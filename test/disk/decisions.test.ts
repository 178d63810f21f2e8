import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { IdempotencyKeys } from "../../runtime/protocol/replicated/keys/idempotency-keys.ts";
import { ReplicatedLimits } from "../../runtime/protocol/replicated/limits.ts";
import { DiskBudget } from "../../runtime/protocol/server/disk-budget.ts";
import { BINDING_VERSION } from "../../runtime/storage/state/files/rocks-binding.ts";
import { StateStore } from "../../runtime/storage/state/state-store.ts";
import { StoredKeys } from "../../runtime/storage/state/stored-keys.ts";
import { tries } from "../support/effort.ts";
import { HeapStore, spillingOptions } from "../support/heap-store.ts";
import { anySeed } from "../support/seed.ts";
import { seededRandom } from "../support/seeded-random.ts";
import { compareWithMemory, keyKinds } from "./tree-model.ts";

const GiB = 2 ** 30;

function writeAll(store: StateStore): void {
  while (store.write(100));
}

test.for(["numbers", "texts"])(
  "a tree of %s and its copies behave as in memory, and free their scratch stores",
  (kind) => {
    const opened: HeapStore[] = [];
    const openScratch = () => opened[opened.push(new HeapStore()) - 1]!;
    compareWithMemory(
      new StateStore({ ...spillingOptions(), openScratch }),
      keyKinds[kind]!,
      seededRandom(anySeed()),
      tries(4_000),
    );
    expect(new Set(opened.map(({ isClosed }) => isClosed))).toEqual(new Set([true]));
  },
);

test("a checkpoint has no later change, and a dropped tree is deleted after a restart too", () => {
  const files = new HeapStore();
  const store = new StateStore(spillingOptions(files));
  for (const name of ["kept", "dropped"]) store.tree(name).replace(0, undefined, name);
  writeAll(store);
  store.drop("dropped");
  const trees = store.beginCheckpoint();
  for (let key = 1; key < 200; key++) store.tree("kept").replace(key, undefined, "later");
  writeAll(store);
  const checkpoint = files.pin();
  writeAll(new StateStore({ ...spillingOptions(checkpoint), trees }));
  expect([...checkpoint.trees.values()].flatMap((tree) => tree.valuesArray())).toEqual(["kept"]);
});

test("a stack overflow in a read is no fault of the disk, and any other error is one for good", () => {
  const recurse = (): number => recurse() + 1;
  let onRead: () => unknown = recurse;
  const store = new StateStore(spillingOptions(new HeapStore(() => onRead())));
  const tree = store.tree("rows");
  tree.replace(1, undefined, "row");
  expect(() => tree.get(2)).toThrow(RangeError);
  expect(store.fault.error).toBeUndefined();
  onRead = () => JSON.parse("damaged");
  expect(() => tree.get(2)).toThrow(SyntaxError);
  expect(() => store.beginCheckpoint()).toThrow(SyntaxError);
});

test("keys on disk are found, refused and expired exactly as in memory, over restarts", () => {
  const random = seededRandom(anySeed());
  const pick = <Item>(...items: Item[]) => items[Math.floor(random() * items.length)] as Item;
  const limits = { ...new ReplicatedLimits(), idempotencyKeysBytesMax: 40_000 };
  const both = [new IdempotencyKeys(limits), new IdempotencyKeys(limits)] as const;
  const files = new HeapStore();
  let store = new StateStore(spillingOptions(files));
  let stored = new StoredKeys(store);
  both[0].reset(stored);
  let now = 1_000_000;
  for (let index = 1; index < tries(4_000); index++) {
    now += random() < 0.005 ? pick(-500, 500) : pick(0, 1);
    const owner = pick("", "user:ann", "user:änn\u20ac");
    const tenant = pick(undefined, undefined, "", "acme", "\uffff");
    const name = `${Math.floor(random() * 40)}`;
    const result = pick(undefined, new Uint8Array(0), Uint8Array.of(1, 255));
    const record = {
      owner,
      name,
      tenant,
      fingerprint: 2 ** 53 - index,
      index,
      result,
      expiresAt: now + pick(5, 50, 400),
    };
    const [actual, wanted] = both.map((keys) => {
      const first = keys.firstAnswer(owner, name, tenant, now);
      const hasRoom = keys.freeCapacity(owner, now, tenant);
      if (hasRoom) keys.add(record);
      return [
        first,
        hasRoom,
        keys.size,
        keys.bytes,
        keys.hasTenants,
        keys.bytesOf(owner),
        keys.capacityAt(keys.groupOf(owner), 9),
      ];
    });
    expect(actual).toEqual(wanted);
    if (index % 300 > 0) continue;
    const trees = store.beginCheckpoint();
    writeAll(store);
    store = new StateStore({ ...spillingOptions(files), trees });
    stored = new StoredKeys(store, stored.summary);
    both[0].reset(stored);
  }
});

test("the disk raises only default limits, and only if all members are on disk or the state has outgrown them", () => {
  const limitOf = (rowBytes: number, isSet: boolean, areAllOnDisk: boolean) => {
    const budget = new DiskBudget();
    budget.update({ freeBytes: 100 * GiB, fileBytes: rowBytes, rowBytes, keyBytes: 0 });
    return Math.round(budget.limitsFrom(new ReplicatedLimits(), () => isSet, areAllOnDisk).tablesBytesMax / GiB);
  };
  expect([
    limitOf(0, false, true),
    limitOf(0, true, true),
    limitOf(0, false, false),
    limitOf(10 * GiB, false, false),
  ]).toEqual([100, 1, 1, 107]);
});

test("a disk that fills up first stops growth, lets new rows replace deleted ones, and never refuses keys", () => {
  const budget = new DiskBudget();
  const after = (free: number, rows: number) => {
    budget.update({ freeBytes: free * GiB, fileBytes: 10 * GiB, rowBytes: rows * GiB, keyBytes: 0 });
    const limits = budget.limitsFrom(new ReplicatedLimits(), () => false, true);
    return [Math.round(limits.tablesBytesMax / GiB), limits.idempotencyKeysBytesMax > 0];
  };
  expect(after(8, 10)).toEqual([15, true]);
  expect(after(2, 10)).toEqual([10, true]);
  expect(after(2, 6)).toEqual([10, true]);
  expect(after(0.1, 6)).toEqual([6, true]);
  expect(after(8, 10)).toEqual([15, true]);
});

test("the package pins the version of the binding that the code accepts", () => {
  const { peerDependencies } = JSON.parse(readFileSync(new URL("../../package.json", import.meta.url), "utf8"));
  expect(peerDependencies["@harperfast/rocksdb-js"]).toBe(BINDING_VERSION);
});
