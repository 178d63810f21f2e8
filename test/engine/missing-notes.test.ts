import { readFileSync } from "node:fs";
import { connect } from "hawser/client";
import type { ServerOptions, ServerReport } from "hawser/server";
import { memoryEngine } from "hawser/server/memory";
import { expect, test, vi } from "vitest";
import { newestLogFormat } from "../../runtime/protocol/replicated/log-formats.ts";
import { open, serve } from "../support/admin-stage.ts";
import { altered } from "../support/altered-engine.ts";
import { build, clubOf, runner, schemaOf } from "../support/club.ts";
import { bytes, desk } from "../support/desk.ts";
import { order } from "../support/operator-stage.ts";
import { SharedLog } from "../support/shared-log.ts";
import { until } from "../support/until.ts";

// `SharedLog` has several members and no notes.

const REFUSAL = { code: "ERR_MEMBERS_NOT_READY", message: expect.stringContaining("the engine has no notes") };
const WARNING = { type: "engineProblem", problem: expect.stringContaining("the engine has no notes") };

const [older, newer] = [await build(schemaOf(1)), await build(schemaOf(2))];

/** An upgrade ends with a snapshot, which `SharedLog` would refuse. */
function engineOf(log: SharedLog, memberId: string) {
  return Object.assign(log.member(memberId), { async saveSnapshot() {} });
}

/** Starts `a`, which writes the first entries, and then `b`. Both know of each other, unless `namesMembers` is false. */
async function startPair(ofA: Partial<ServerOptions>, ofB: Partial<ServerOptions>, namesMembers = true) {
  const log = new SharedLog("a");
  const reports: ServerReport[] = [];
  const common = () => ({ stateMachine: desk(), snapshotAtStop: false });
  const first = await serve({}, { ...common(), engine: engineOf(log, "a"), onReport() {}, ...ofA });
  await first.server.upgrade();
  const onReport = (report: ServerReport) => reports.push(report);
  const second = await serve({}, { ...common(), memberId: "b", engine: engineOf(log, "b"), onReport, ...ofB });
  const members = { a: first.server.address, b: second.server.address };
  if (namesMembers) for (const { server } of [first, second]) server.setMembers(members);
  return { log, reports, first, second, a: first.server, b: second.server };
}

test.each([true, false])(
  "a service refuses an upgrade, and the old member keeps running (members named: %s)",
  async (namesMembers) => {
    const { log, reports, a, b } = await startPair(
      { stateMachine: clubOf(older) },
      { stateMachine: clubOf(newer, {}, { oldestVersion: 1 }) },
      namesMembers,
    );
    await log.lead("b");
    await expect(b.upgrade()).rejects.toMatchObject(REFUSAL);
    await expect(b.moveLeadership()).rejects.toThrow("it needs `invite` and `notes`");
    await using client = await connect({ members: { b: b.address }, codec: older.clientCodec(1) });
    await runner((command) => client.submit(command))(({ tables }) => tables.users.put({ id: 1, mail: "a" }));
    await until(() => [...(a.inspect()?.rows("users") ?? [])].length === 1);
    expect(a.status()).toMatchObject({ phase: "serving", version: 1 });
    expect(reports.filter(({ type }) => type === "engineProblem")).toEqual([WARNING]);
  },
);

test("so does a state machine that is no service", async () => {
  const options = () => ({ stateMachine: desk({ version: 2, oldestVersion: 1 }) });
  const { a } = await startPair(options(), options());
  await expect(a.upgrade({ version: 1 })).rejects.toMatchObject(REFUSAL);
});

test("a leader whose code lacks the active version stops, and the old member keeps running", async () => {
  const { log, a, b } = await startPair({ stateMachine: clubOf(older) }, { stateMachine: clubOf(newer) });
  await log.lead("b");
  await expect(b.stopped).rejects.toMatchObject(REFUSAL);
  expect(a.status()).toMatchObject({ phase: "serving", version: 1 });
});

test("the log stays in its format, because nothing says that all members can read the next one", async () => {
  const { log, reports, b } = await startPair({ logFormatMax: 5 }, {});
  await log.lead("b");
  await expect(b.upgrade({ logFormat: newestLogFormat })).rejects.toMatchObject(REFUSAL);
  expect(reports).toContainEqual({ type: "logFormatHeld", logFormat: 5, problem: REFUSAL.message });
  expect(b.status().logFormat).toBe(5);
});

test("an upgrade that changes nothing succeeds, and so does one of a leader that names only itself", async () => {
  const { log, a, b } = await startPair(
    { stateMachine: clubOf(older) },
    { stateMachine: clubOf(newer, {}, { oldestVersion: 1 }) },
  );
  await log.lead("b");
  expect(await b.upgrade({ version: 1 })).toMatchObject({ version: 1 });
  await a.stop();
  b.setMembers({ b: b.address });
  expect(await b.upgrade()).toMatchObject({ version: 2 });
});

test("with the guide's notes that answer for all, a cluster upgrades and its follower keeps serving", async () => {
  const guide = readFileSync(new URL("../../docs/services/embedding.md", import.meta.url), "utf8");
  const addNotes = new Function("engine", "memberIds", `${/```js\n(.*?)```/s.exec(guide)?.[1]} return engine;`);
  const log = new SharedLog("a");
  const start = async (memberId: string) => {
    const engine = addNotes(engineOf(log, memberId), ["a", "b"]);
    const stateMachine = clubOf(newer, {}, { oldestVersion: 1 });
    return (await serve({}, { memberId, engine, stateMachine, snapshotAtStop: false })).server;
  };
  const a = await start("a");
  const b = await start("b");
  for (const server of [a, b]) server.setMembers({ a: a.address, b: b.address });
  for (const version of [1, 2]) {
    await a.upgrade({ version });
    await expect.poll(() => b.status()).toMatchObject({ phase: "serving", version });
  }
  expect(b.status().isLedByStranger).not.toBe(true);
});

test("hawser's engines of one member upgrade, even if the server names other servers to its clients", async () => {
  const onReport = vi.fn();
  const { server } = await serve({}, { stateMachine: clubOf(newer, {}, { oldestVersion: 1 }), onReport });
  server.setMembers({ a: server.address, b: (await serve()).server.address });
  for (const version of [1, 2]) expect(await server.upgrade({ version })).toMatchObject({ version });
  expect(onReport).not.toHaveBeenCalledWith(WARNING);
});

test("a member that has diverged stops", async () => {
  const { first, b } = await startPair({}, { stateMachine: desk({ apply: () => bytes("other") }) });
  const client = await open(first);
  await order(client, "a");
  await client.close();
  await expect(b.stopped).rejects.toMatchObject({ code: "ERR_DIVERGED" });
});

test("a server warns when it gets other members, and stores its last snapshot before it hands over", async () => {
  const inner = memoryEngine();
  const saveSnapshot = vi.fn(inner.saveSnapshot.bind(inner));
  const handOver = vi.fn(async () => undefined);
  const onReport = vi.fn();
  const served = await serve(
    {},
    { engine: altered(inner, { saveSnapshot, handOver, isSingleMember: false }), stateMachine: desk(), onReport },
  );
  const client = await open(served);
  expect(onReport).not.toHaveBeenCalledWith(WARNING);
  served.server.setMembers({ a: served.server.address, b: (await serve()).server.address });
  await order(client, "a");
  expect(onReport).toHaveBeenCalledWith(WARNING);
  await served.server.stop();
  expect(saveSnapshot).toHaveBeenCalledBefore(handOver);
});
