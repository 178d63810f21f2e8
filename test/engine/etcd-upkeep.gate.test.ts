import { afterEach, beforeEach, expect, onTestFinished, test, vi } from "vitest";
import { limits } from "../../runtime/limits.ts";
import type { EngineReport } from "../../runtime/protocol/server/engine-event.ts";
import type { RequestFailure } from "../../runtime/storage/engine/etcd/client/etcd-api.ts";
import type { EtcdStatus } from "../../runtime/storage/engine/etcd/client/etcd-client.ts";
import { EtcdRequestError } from "../../runtime/storage/engine/etcd/client/etcd-failure.ts";
import { HistoryCompaction } from "../../runtime/storage/engine/etcd/snapshots/history-compaction.ts";
import { StorageMonitor } from "../../runtime/storage/engine/etcd/storage-monitor.ts";

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

test("the size is reported from 80 % on, at each further percent, and again after it was less", async () => {
  const store = startUpkeep();
  for (const percent of [79, 80, 80.5, 81, 81, 79, 95, 94]) {
    store.status = { ...store.status, storageBytes: percent * 10 };
    await vi.advanceTimersByTimeAsync(limits.etcdStorageCheckIntervalMs);
  }
  expect(store.reports).toEqual(
    [800, 810, 950].map((storageBytes) => ({ type: "storageFillsUp", storageBytes, storageQuotaBytes: 1_000 })),
  );
});

test.each<[string, (check: number) => number, string[]]>([
  ["steady growth", (check) => 20 * check, ["5 min"]],
  ["a burst that the compactions catch up with", (check) => Math.min(700, 100 * check), []],
  ["a rising load with a compaction at every third check", (check) => 30 * (check - Math.floor(check / 3)), []],
  ["growth that takes more than an hour", (check) => 300 + check, []],
  ["growth below a quarter of the quota", (check) => 8 * check, []],
])("the forecast for %s", async (_, sizeAt, timesLeft) => {
  const store = startUpkeep(sizeAt(0));
  for (let check = 1; check <= 30; check++) {
    store.status = { ...store.status, storageBytes: sizeAt(check) };
    await vi.advanceTimersByTimeAsync(limits.etcdStorageCheckIntervalMs);
  }
  const problems = timesLeft.map((left) => expect.stringContaining(`refuses all commands in ${left}.`));
  expect(store.reports).toEqual(problems.map((problem) => ({ type: "engineProblem", problem })));
});

test("a log that grows for want of copies is reported from a quarter of the quota on", async () => {
  const store = startUpkeep();
  store.lacksCopies = true;
  for (const percent of [24, 25, 25, 26, 80]) {
    store.status = { ...store.status, storageBytes: percent * 10 };
    await vi.advanceTimersByTimeAsync(limits.etcdStorageCheckIntervalMs);
  }
  expect(store.reports).toEqual([
    { type: "copiesMissing", storageBytes: 250 },
    { type: "copiesMissing", storageBytes: 260 },
    { type: "storageFillsUp", storageBytes: 800, storageQuotaBytes: 1_000 },
  ]);
});

test("a lack of copies that begins late is reported although the store does not grow", async () => {
  const store = startUpkeep();
  store.status = { ...store.status, storageBytes: 850 };
  await vi.advanceTimersByTimeAsync(limits.etcdStorageCheckIntervalMs);
  store.lacksCopies = true;
  await vi.advanceTimersByTimeAsync(3 * limits.etcdStorageCheckIntervalMs);
  expect(store.reports.map(({ type }) => type)).toEqual(["storageFillsUp", "copiesMissing"]);
});

test("if etcd does not tell its size, that is said once, and the entries count for a lack of copies", async () => {
  const store = startUpkeep();
  store.status = { ...store.status, storageBytes: undefined };
  for (const lacksCopies of [false, true, true]) {
    store.lacksCopies = lacksCopies;
    store.logged(150);
    await vi.advanceTimersByTimeAsync(limits.etcdStorageCheckIntervalMs);
  }
  expect(store.reports).toMatchObject([{ type: "engineProblem" }, { type: "copiesMissing", storageBytes: 300 }]);
});

test("a leader lets etcd forget what is older than the history that is kept; a follower does not", async () => {
  const store = startUpkeep();
  for (let revision = 100; revision <= 500; revision += 100) {
    store.status = { ...store.status, revision };
    store.isLeading = revision !== 300;
    await vi.advanceTimersByTimeAsync(limits.etcdHistoryMs);
  }
  // Each compaction uses the newest revision of the time before.
  expect(store.compactions).toEqual([1, 100, 300, 400]);
  expect(store.reports).toEqual([]);
});

test("a compaction that etcd denies is reported once, and not tried again; other failures are nobody's concern", async () => {
  const store = startUpkeep();
  for (const reason of ["compacted", "unavailable", "denied", "denied"] as const) {
    store.failure = { outcome: "refused", reason, message: reason };
    await vi.advanceTimersByTimeAsync(limits.etcdHistoryMs);
  }
  expect(store.reports).toEqual([{ type: "compactionDenied", message: "denied" }]);
  store.failure = undefined;
  await vi.advanceTimersByTimeAsync(limits.etcdHistoryMs);
  expect(store.compactions).toEqual([]);
});

interface Store {
  status: EtcdStatus;
  isLeading: boolean;
  lacksCopies: boolean;
  failure: RequestFailure | undefined;
  logged(byteLength: number): void;
  readonly compactions: number[];
  readonly reports: EngineReport[];
}

function startUpkeep(storageBytes = 0): Store {
  const store: Store = {
    status: { version: "3.5.28", clusterId: 1, revision: 1, storageBytes, memberId: 1, leaderId: 1 },
    isLeading: true,
    lacksCopies: false,
    failure: undefined,
    logged: (byteLength) => upkeep.logged(byteLength),
    compactions: [],
    reports: [],
  };
  const onReport = (report: EngineReport) => store.reports.push(report);
  const compact = async (revision: number) => {
    if (store.failure !== undefined) throw new EtcdRequestError(store.failure);
    store.compactions.push(revision);
  };
  const upkeep = new StorageMonitor({
    client: { status: async () => store.status },
    compaction: new HistoryCompaction({ compact }, onReport),
    storageQuotaBytes: 1_000,
    onReport,
    isLeading: () => store.isLeading,
    lacksCopies: () => store.lacksCopies,
  });
  upkeep.start();
  onTestFinished(() => upkeep.stop());
  return store;
}
