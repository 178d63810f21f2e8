import { readFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { connect } from "hawser/client";
import { limits, type ServerReport, startServer } from "hawser/server";
import { etcdEngine } from "hawser/server/etcd";
import { expect, onTestFinished, test, vi } from "vitest";
import { HistoryCompaction } from "../../runtime/storage/engine/etcd/snapshots/history-compaction.ts";
import { describeWithEtcd, enableUsers, startEtcd } from "../support/real-etcd.ts";
import { root } from "../support/run-program.ts";

/** Sizes and times are those of the page divided by these numbers, so that a busy machine reaches the rate too. */
const [SIZE_SCALE, TIME_SCALE] = [32, 6];
const FLAGS = /--quota-backend-bytes (\d+) --auto-compaction-retention (\d+)s/;
const page = readFileSync(join(root, "docs/operating/etcd.md"), "utf8");
const [flags, quota, retentionSeconds] = FLAGS.exec(page) ?? [];
const bytesPerMs = (TIME_SCALE / SIZE_SCALE) * 1_000 * Number(/holds \*\*(\d+) MB a second/.exec(page)?.[1]);
const quotaBytes = Math.floor(Number(quota) / SIZE_SCALE);
const command = Buffer.alloc(40_000, "x");

test("the first members and a later one start with the same quota and retention", () => {
  expect(page.match(new RegExp(FLAGS, "g"))).toEqual([flags, flags]);
});

describeWithEtcd("a server that may not compact etcd", () => {
  test("writes twice the quota with the documented flags and rate, and warns of nothing", async () => {
    const { write, warnings } = await start(`${Number(retentionSeconds) / TIME_SCALE}s`);
    await write((bytes) => bytes > 2 * quotaBytes, bytesPerMs);
    expect(warnings()).toEqual([]);
  });

  test("warns of a retention of an hour before the store is at 80 %", async () => {
    const { write, warnings } = await start(`${3_600 / TIME_SCALE}s`);
    await write(() => warnings().length > 0, bytesPerMs / 4);
    expect(warnings()).toEqual([
      { type: "engineProblem", problem: expect.stringContaining("refuses all commands in") },
    ]);
  });
});

async function start(retention: string) {
  // etcd 3.4 would let this user compact, unlike newer versions.
  const compact = vi.spyOn(HistoryCompaction.prototype, "compact").mockResolvedValue();
  const { etcdStorageCheckIntervalMs } = limits;
  Object.assign(limits, { etcdStorageCheckIntervalMs: etcdStorageCheckIntervalMs / TIME_SCALE });
  onTestFinished(() => {
    compact.mockRestore();
    Object.assign(limits, { etcdStorageCheckIntervalMs });
  });
  const { endpoints } = await startEtcd(1, {
    flags: ["--quota-backend-bytes", `${quotaBytes}`, "--auto-compaction-retention", retention],
  });
  await enableUsers(endpoints[0] ?? "", "hawser/");
  const reports: ServerReport[] = [];
  const server = await startServer({
    memberId: "a",
    address: "tcp://127.0.0.1:0",
    engine: etcdEngine({
      memberId: "a",
      endpoints,
      username: "hawser",
      password: "secret",
      storageQuotaBytes: quotaBytes,
    }),
    stateMachine: { apply: () => new Uint8Array(), query: (query) => query, snapshot: () => [], async restore() {} },
    snapshotBytes: Math.floor(limits.snapshotBytes / SIZE_SCALE),
    onReport: (report) => reports.push(report),
  });
  const client = await connect({ members: { a: server.address } });
  onTestFinished(() => client.close().then(() => server.stop()));
  return {
    warnings: () => reports.filter((report) => /storageFillsUp|store grows/.test(JSON.stringify(report))),
    /** A slow machine writes at a lower rate, and never makes up for it. */
    async write(isDone: (bytes: number) => boolean, rate: number): Promise<void> {
      for (let bytes = 0; !isDone(bytes); bytes += 10 * command.length) {
        const commands = Array.from({ length: 10 }, () => client.submit(command));
        await Promise.all([...commands, delay((10 * command.length) / rate)]);
      }
    },
  };
}
