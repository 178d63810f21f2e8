import { readFileSync } from "node:fs";
import { join } from "node:path";
import { httpApi } from "hawser/http";
import { type ConsensusEngine, restoreBackup, type ServerReport, startServer, verifyBackup } from "hawser/server";
import { etcdEngine } from "hawser/server/etcd";
import { lmdbEngine } from "hawser/server/lmdb";
import { expect, test } from "vitest";
import { serveOlderVersions } from "../support/older-versions.ts";
import { describeWithEtcd } from "../support/real-etcd.ts";
import { contentOf, etcdWith, unpack } from "./open-store.ts";
import { api } from "./programs/stock/generated/http.ts";
import { stock } from "./programs/stock/stock.ts";
import { clientOf, post, rowsOf, workerOf } from "./programs/stock/stock-client.ts";
import type { StockContent } from "./programs/stock/stock-content.ts";
import { switchedStock } from "./switched-stock.ts";

const switched = (await switchedStock(4)).definition;

/**
 * Opens the stores of a service that 8c7fee1 has written. The service declares a version, so a start fails with
 * `ERR_DIVERGED` if today's rules give one entry another digest than those of 8c7fee1.
 */
test.each(["8c7fee1/stock-stopped", "8c7fee1/stock-killed"])("%s has everything", async (store) => {
  await expectWholeStock(lmdbEngine({ directory: unpack(store) }), contentOf(store));
});

test.each(["8c7fee1/stock-stopped", "8c7fee1/stock-killed"])(
  "%s has everything if the next version has system tables",
  async (store) => {
    await expectWholeStock(lmdbEngine({ directory: unpack(store) }), contentOf(store), switched);
  },
);

describeWithEtcd("in etcd", () => {
  test.each([
    ["the same code", undefined],
    ["system tables in the next version", switched],
  ])("8c7fee1/stock-etcd has everything with %s", async (_, next) => {
    const store = "8c7fee1/stock-etcd";
    await expectWholeStock(etcdEngine({ endpoints: [await etcdWith(store)], memberId: "a" }), contentOf(store), next);
  });
});

test.each([
  ["8c7fee1/stock-backup", false],
  ["8c7fee1/stock-final-backup", true],
])("%s has everything after a restore", async (store, isFinal) => {
  const folder = unpack(store);
  const backup = [readFileSync(join(folder, "backup"))];
  expect(await verifyBackup(backup)).toMatchObject({ isFinal });
  const directory = join(folder, "data");
  await restoreBackup(lmdbEngine({ directory }), backup, { keepSessions: isFinal });
  await expectWholeStock(lmdbEngine({ directory, mustExist: true }), contentOf(store));
});

test.each(["8c7fee1/stock-killed", "8c7fee1/stock-etcd"])("the log of %s has each kind of outcome", (store) => {
  const calls = contentOf<StockContent>(store).calls.map((call) => call.split(" ").slice(4).join(" "));
  expect(calls).toEqual(
    expect.arrayContaining([
      ...["version 1 to 2", "version 2 to 1", "version 2 to 3", "break", "reminder throwing", "add 1 plums for ann"],
      ...["order one too many", "failed failing: no van", "failed slow: the worker has not reported within 50 ms"],
      ...["done rejected", "done abandoned", "add 1 brief for undefined"],
    ]),
  );
  expect(
    calls.filter((call) => call === "done chained"),
    "the first call found the queue full",
  ).toHaveLength(2);
});

/** `next`: the schema of a version 4, to which the service changes at the end. */
async function expectWholeStock(engine: ConsensusEngine, content: StockContent, next?: typeof switched): Promise<void> {
  serveOlderVersions();
  const [calls, reports]: [string[], ServerReport[]] = [[], []];
  await using server = await startServer({
    memberId: "a",
    address: "tcp://127.0.0.1:0",
    engine,
    stateMachine: stock(next ? 4 : 3, (call) => calls.push(call), next),
    admitAnonymous: true,
    onReport: (report) => reports.push(report),
  });
  expect(calls.slice(0, content.calls.length), "the replay").toEqual(content.calls);
  const members = { a: server.address };
  await using client = await clientOf(members, 2);
  await using http = httpApi({ server, api, user: ({ token }) => token });
  const url = await http.listen({ address: "http://127.0.0.1:0" });

  await using former = await clientOf(members, 1);
  for (const [name, value] of Object.entries(content.keys)) {
    const answer = await former.submit({ type: "Add", name, amount: 1 }, { idempotencyKey: name });
    expect(answer, `the key ${name}`).toEqual({ type: "Number", value });
  }
  for (const [name, value] of Object.entries(content.httpKeys)) {
    const response = await post(`${url}/commands/Add`, "ann", { name, amount: 1 }, name);
    expect(await response.json(), `the key ${name} of ann`).toEqual({ type: "Number", value });
  }

  await using _worker = await workerOf(members, { Ship: () => ({ type: "Shipped" }) });
  const known = content.rows.events.length;
  await expect.poll(async () => (await rowsOf(client)).events.slice(known).sort()).toEqual(content.owed);
  const rows = await rowsOf(client);
  expect({ ...rows, events: rows.events.slice(0, known) }, "the rows").toEqual(content.rows);

  const found = { type: "Number", value: 1 };
  for (const name of content.farTimers) expect(await client.submit({ type: "Forget", name }), name).toEqual(found);
  for (const workId of content.farJobs) expect(await client.submit({ type: "Cancel", workId })).toEqual(found);
  expect(server.serviceStatus()).toMatchObject({ timers: 0, work: [] });
  expect(reports.filter(({ type }) => type === "diverged")).toEqual([]);
  if (next === undefined) return;

  expect(server.serviceStatus().systemTables, "the replay keeps no failure").toMatchObject({
    failedTimers: 0,
    failedJobs: 0,
  });
  server.setMembers(members);
  await server.upgrade();
  expect(await rowsOf(client)).toEqual({ ...rows, events: [...rows.events, "version 3 to 4"] });
  await client.submit({ type: "Remind", name: "throwing", afterMs: 1 });
  await expect.poll(() => server.serviceStatus().systemTables?.failedTimers).toBe(1);
}
