import { cpSync } from "node:fs";
import { httpApi } from "hawser/http";
import { etcdEngine } from "hawser/server/etcd";
import { expect, onTestFinished, test } from "vitest";
import { problemsOf } from "../../../runtime/operations/monitoring/problems.ts";
import { limits } from "../../../runtime/server/limits.ts";
import { freePort } from "../../support/child-server.ts";
import { newDirectory } from "../../support/directories.ts";
import { HeldBuild } from "../../support/held-build.ts";
import { serveOlderVersions } from "../../support/older-versions.ts";
import { describeWithEtcd, newPrefix, startEtcd } from "../../support/real-etcd.ts";
import { type Build, Project, type Untyped } from "../../support/short-project.ts";
import { eventually, until } from "../../support/until.ts";
import {
  BY_PRICE,
  filledShelf,
  ROW_COUNT,
  ROWS_PER_PRICE,
  type Shelf,
  shelfBuild,
  shelfHandlers,
  shelfSchema,
  startShelf,
} from "../shelf.ts";

const has = ({ reports }: Shelf, type: string) => reports.some((report) => report.type === type);
const counted = { count: ROWS_PER_PRICE };

/** Stores rows with one release, and returns the next. */
async function released(edits: readonly string[]) {
  const project = await Project.released(shelfSchema(""));
  const directory = await filledShelf(await project.build());
  await project.edit(...edits).release();
  return { directory, build: await project.build() };
}

test("a release with a new index upgrades and serves, and only its readers wait", async () => {
  const { directory, build } = await released([
    "indexes: {",
    `indexes: { ${BY_PRICE}`,
    "euros: int",
    "euros: int, about: string?",
  ]);
  const held = new HeldBuild(build.service(shelfHandlers));
  const shelf = await startShelf(build, directory, held.options);
  const { server, connect } = shelf;
  const http = httpApi({ server, api: build.api });
  onTestFinished(() => http.stop());
  const url = await http.listen({ address: "http://127.0.0.1:0" });
  const post = () =>
    fetch(`${url}/commands/Note`, {
      method: "POST",
      headers: { "content-type": "application/json" },
      body: '{"by":"http"}',
    });
  const reader = await connect();
  const writer = await connect();
  const other = await connect({ jobs: { Work() {} } });
  const watch = reader.$client.watch({ type: "Priced", price: 2 })[Symbol.asyncIterator]();
  const waiting = [reader.priced({ price: 2 }), watch.next(), writer.note({ by: "command" }), writer.remove({ id: 1 })];
  let isAnswered = false;
  void Promise.race(waiting).then(() => {
    isAnswered = true;
  });

  for (const by of ["timer", "job"]) await other.note({ by });
  for (const id of [7, 700]) await other.put({ id, price: 2, label: "changed" });
  const refused = await post();
  expect([refused.status, await refused.text()]).toEqual([
    503,
    expect.stringContaining("items.byPrice is being built"),
  ]);
  await eventually(() => expect(server.serviceStatus().systemTables).toMatchObject({ failedJobs: 1, failedTimers: 1 }));
  expect(await reader.noted({ by: "timer" })).toMatchObject({ count: 0 });
  expect(server.status().version).toBe(2);
  expect(problemsOf(server.problemFacts()).map(({ text }) => text)).toContainEqual(
    expect.stringContaining("has 128 of 700 rows"),
  );
  expect(isAnswered).toBe(false);

  held.isHeld = false;
  expect(await Promise.all(waiting)).toMatchObject([{ count: 102 }, { value: { count: 102 } }, {}, {}]);
  expect(await other.noted({ by: "command" })).toMatchObject(counted);
  for (const by of ["timer", "job"])
    await eventually(async () => expect((await other.noted({ by })).count).toBeGreaterThanOrEqual(99));
  expect((await post()).status).toBe(200);
  expect([has(shelf, "indexBuilt"), held.hasBlocked]).toEqual([true, false]);
});

test("an access rule that reads the index makes its calls wait", async () => {
  const guarded = async (indexes: string) =>
    (await Project.released(`${shelfSchema(indexes)}caller: { name: string }\n`)).build();
  const yes = () => true;
  const byIndex = (_caller: Untyped, _call: Untyped, { tables }: Untyped) => tables.items.byPrice.count() === ROW_COUNT;
  const handlers = {
    ...shelfHandlers,
    allow: { Fill: yes, Put: yes, Note: yes, Priced: yes, Work: yes, Remove: byIndex, Noted: byIndex },
  };
  const claims = () => ({ name: "ada" });
  const first = await guarded("");
  const directory = await filledShelf(first, { stateMachine: first.service(handlers), claims });
  const build = await guarded(BY_PRICE);
  const held = new HeldBuild(build.service(handlers));
  const shelf = await startShelf(build, directory, { ...held.options, claims });
  const client = await shelf.connect();
  const waiting = Promise.all([client.noted({ by: "" }), client.remove({ id: 999 })]);
  await (await shelf.connect()).put({ id: 1, price: 1, label: "" });
  held.isHeld = false;
  await waiting;
  expect(held.hasBlocked).toBe(false);
});

test("an idle server saves its progress, and its log replays in memory and on disk", async () => {
  const { indexProgressEveryMs } = limits;
  onTestFinished(() => void Object.assign(limits, { indexProgressEveryMs }));
  const directory = await filledShelf(await shelfBuild(""));
  const build = await shelfBuild(BY_PRICE);
  Object.assign(limits, { indexProgressEveryMs: 300 });
  const shelf = await startShelf(build, directory, {
    ...new HeldBuild(build.service(shelfHandlers)).options,
    snapshotAtStop: false,
  });
  const { appliedIndex } = shelf.server;
  await until(() => shelf.server.appliedIndex > appliedIndex);
  Object.assign(limits, { indexProgressEveryMs });
  const client = await shelf.connect({ requestTimeoutMs: 2_000 });
  await expect(client.note({ by: "command" })).rejects.toMatchObject({ code: "ERR_TIMEOUT" });
  await client.$client.disconnect();
  await shelf.server.stop();
  const copy = newDirectory();
  cpSync(directory, copy, { recursive: true });

  const onDisk = await startShelf(build, directory);
  expect(onDisk.reports.find(({ type }) => type === "indexBuilding")).toMatchObject({ doneRows: 128 });
  for (const restarted of [onDisk, await startShelf(build, copy, { stateStorage: "memory" })]) {
    const reader = await restarted.connect();
    expect(await reader.priced({ price: 1 })).toMatchObject(counted);
    expect(await reader.noted({ by: "command" })).toMatchObject({ count: 0 });
  }
});

test("the replay of former code's command waits for the index, and the event loop goes on", async () => {
  const former = await shelfBuild("");
  const directory = await filledShelf(former);
  const crashing = await startShelf(former, directory, { snapshotAtStop: false });
  await (await crashing.connect()).note({ by: "command" });
  await crashing.server.stop();
  const build = await shelfBuild(BY_PRICE);
  const held = new HeldBuild(build.service(shelfHandlers));
  const starting = startShelf(build, directory, held.options);
  await until(() => held.heldCount > 1_000 || held.hasBlocked);
  held.isHeld = false;
  const shelf = await starting;
  expect(await (await shelf.connect()).noted({ by: "command" })).toMatchObject(counted);
  expect(held.hasBlocked).toBe(false);
});

test("the build of a new unique index waits for the index, and a stop ends the wait", async () => {
  serveOlderVersions();
  const { directory, build } = await released(["indexes: {", "indexes: { byPrice: { unique: euros }"]);
  const manual = () => build.service(shelfHandlers, { upgrade: "manual" });
  const shelf = await startShelf(build, directory, new HeldBuild(manual()).options);
  const upgrade = expect(shelf.server.upgrade()).rejects.toThrow("stopped");
  await (await shelf.connect()).remove({ id: 1 });
  await shelf.server.stop();
  await upgrade;
  const { server } = await startShelf(build, directory, { stateMachine: manual() });
  await expect(server.upgrade()).rejects.toThrow("items.byPrice is unique");
});

test("a row that the conversion of an indexed field refuses stops the build and the server, and the former code starts", async () => {
  const project = await Project.released(shelfSchema(BY_PRICE));
  const former = await project.build();
  const directory = await filledShelf(former);
  const filling = await startShelf(former, directory);
  const client = await filling.connect();
  // The row lies beyond those that a start samples.
  await client.fill({ first: 1_000, count: ROW_COUNT, name: "" });
  await client.put({ id: 5_000, price: 99, label: "" });
  await client.$close();
  await filling.server.stop();
  await project
    .edit("euros: int", "cents: { type: int, from: euros, via: toCents }", BY_PRICE, "byPrice: cents")
    .release();
  const build = await project.build();
  const conversions = {
    toCents: { up: (euros: number) => (euros === 99 ? "many" : euros * 100), down: (cents: number) => cents / 100 },
  };
  const stateMachine = build.service({ ...shelfHandlers, conversions }, { upgrade: "manual" });
  const stopped = startShelf(build, directory, { stateMachine }).then(({ server }) => server.stopped);
  await expect(stopped).rejects.toThrow(/5000.* cannot be converted/);
  const reader = await (await startShelf(former, directory)).connect();
  expect(await reader.priced({ price: 99 })).toMatchObject({ count: 1 });
});

describeWithEtcd("a cluster", () => {
  async function cluster() {
    const { endpoints } = await startEtcd(1);
    const prefix = newPrefix();
    const members = { a: `tcp://127.0.0.1:${await freePort()}`, b: `tcp://127.0.0.1:${await freePort()}` };
    const place = async () => ({
      directory: newDirectory(),
      address: `http://127.0.0.1:${await freePort()}`,
      inEtcd: false,
    });
    const places = { a: await place(), b: await place() };
    const start = async (memberId: "a" | "b", build: Build) => {
      const held = new HeldBuild(build.service(shelfHandlers));
      const engine = etcdEngine({ endpoints, prefix, memberId, snapshots: places[memberId] });
      const options = { ...held.options, memberId, members, address: members[memberId], engine };
      return { held, ...(await startShelf(build, places[memberId].directory, options)) };
    };
    const former = await shelfBuild("");
    const a = await start("a", former);
    await until(() => a.server.leadership.role === "leader");
    const b = await start("b", former);
    const client = await a.connect();
    await client.fill({ first: 1, count: ROW_COUNT, name: "" });
    await client.$close();
    await until(() => b.server.appliedIndex === a.server.appliedIndex);
    await b.server.stop();
    return { start, a, build: await shelfBuild(BY_PRICE) };
  }

  async function expectAgreement(leader: Shelf, follower: Shelf) {
    await (await leader.connect()).remove({ id: 7 });
    const { appliedIndex } = leader.server;
    await until(() => follower.server.appliedIndex >= appliedIndex || has(follower, "diverged"));
    expect(has(follower, "diverged")).toBe(false);
  }

  const isReady = ({ server }: Shelf) => !problemsOf(server.problemFacts()).some(({ code }) => code === "unready");

  test("in a rolling deploy a follower is ready once it has the index, and no command waits", async () => {
    const { start, a, build } = await cluster();
    const b = await start("b", build);
    await until(() => b.server.leadership.role === "follower" && b.server.leadership.leader === "a");
    expect(isReady(b)).toBe(false);
    const client = await a.connect();
    await client.note({ by: "former" });
    expect(b.server.appliedIndex).toBeLessThan(a.server.appliedIndex);
    b.held.isHeld = false;
    await until(() => isReady(b));
    await expectAgreement(a, b);
    await a.server.moveLeadership();
    await client.note({ by: "command" });
    for (const by of ["former", "command"]) expect(await client.noted({ by })).toMatchObject(counted);
    await expectAgreement(b, a);
    expect(b.held.hasBlocked).toBe(false);
  });

  test("a leader beside former code refuses no command, but lets it wait for the index", async () => {
    const { start, a, build } = await cluster();
    const b = await start("b", build);
    await a.server.moveLeadership();
    const { appliedIndex } = b.server;
    const noted = b.connect().then((client) => client.note({ by: "command" }).then(() => client));
    await until(() => a.server.appliedIndex > appliedIndex && b.server.appliedIndex < a.server.appliedIndex);
    b.held.isHeld = false;
    expect(await (await noted).noted({ by: "command" })).toMatchObject(counted);
    await expectAgreement(b, a);
    expect(b.held.hasBlocked).toBe(false);
  });

  test("after a stop of all members, the first one serves while it builds", async () => {
    const { start, a: former, build } = await cluster();
    await former.server.stop();
    const a = await start("a", build);
    await (await a.connect()).remove({ id: 7 });
    expect([isReady(a), has(a, "indexBuilt")]).toEqual([true, false]);
  });

  test("a follower that is slower than its leader completes the index before it goes on", async () => {
    const { start, a: former, build } = await cluster();
    await former.server.stop();
    const follower = await start("a", build);
    await until(() => follower.server.leadership.role === "leader");
    const leader = await start("b", build);
    await follower.server.moveLeadership();
    const noted = (await leader.connect()).note({ by: "command" });
    await expectAgreement(leader, follower);
    leader.held.isHeld = false;
    await noted;
    await (await leader.connect()).remove({ id: 14 });
    expect(follower.server.appliedIndex).toBeLessThan(leader.server.appliedIndex - 1);
    follower.held.isHeld = false;
    await expectAgreement(leader, follower);
    expect([leader.held.hasBlocked, follower.held.hasBlocked]).toEqual([false, false]);
  });
});
