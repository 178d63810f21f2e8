import { connect } from "hawser/client";
import {
  type ApplyContext,
  type ConsensusEngine,
  type ServerReport,
  type SessionInfo,
  startServer,
  UnavailableError,
} from "hawser/server";
import { lmdbEngine } from "hawser/server/lmdb";
import { memoryEngine } from "hawser/server/memory";
import { expect, onTestFinished, test } from "vitest";
import { limits } from "../../runtime/limits.ts";
import { deliverEvents } from "../../runtime/server/member/event-delivery.ts";
import { newDirectory } from "../support/directories.ts";
import { Journal } from "../support/journal.ts";
import { until } from "../support/until.ts";

/** Problems of a server are reported in the usual places. */
test("a disk that is full for a while is reported, and the command gets into the log after it", async () => {
  const reports: ServerReport[] = [];
  let isFull = false;
  const server = await startServer({
    memberId: "a",
    address: "tcp://127.0.0.1:0",
    engine: refusing(() => isFull),
    stateMachine: new Journal(),
    onReport: (report) => reports.push(report),
  });
  onTestFinished(() => server.stop());
  const client = await connect({ members: { a: server.address } });
  onTestFinished(() => client.close());
  isFull = true;
  const answer = client.submit(Buffer.from("line"));
  await until(() => reports.some(({ type }) => type === "commitFailed"));
  isFull = false;
  expect(Buffer.from(await answer).toString()).toBe("1");
  expect(reports.find(({ type }) => type === "commitFailed")).toMatchObject({
    error: { message: "the disk is full: free some space" },
  });
});

test("a client that is refused for the sake of a full disk is told so", async () => {
  const directory = newDirectory();
  const server = await startServer({
    memberId: "a",
    address: "tcp://127.0.0.1:0",
    engine: lmdbEngine({ directory }),
    stateMachine: new Journal(),
    onReport: () => {},
  });
  onTestFinished(() => server.stop());
  // The disk has less free space than the reserve.
  const { diskReserveBytes } = limits;
  onTestFinished(() => void Object.assign(limits, { diskReserveBytes }));
  Object.assign(limits, { diskReserveBytes: Number.MAX_SAFE_INTEGER });
  const attempt = connect({ members: { a: server.address }, connectTimeoutMs: 1_000 });
  const error: Error = await attempt.then(
    () => expect.unreachable(),
    (reason) => reason,
  );
  expect(error.message).toContain("ClusterUnavailable, the disk is full");
  expect(error.message).not.toContain(directory);
});

test("reports that nobody takes warn once for each kind of trouble", () => {
  const warnings: string[] = [];
  const deliver = deliverEvents(undefined, undefined, (text) => warnings.push(text));
  deliver({ type: "sessionCreated", sessionId: "s1" });
  for (let count = 0; count < 3; count++) deliver({ type: "commitFailed", error: new Error("the disk is full") });
  deliver({ type: "failed", error: new Error("the data directory is gone") });
  expect(warnings).toEqual([
    expect.stringContaining("the disk is full"),
    expect.stringContaining("the data directory is gone"),
  ]);
});

test("an onReport that throws harms nobody", () => {
  const warnings: string[] = [];
  const logged: string[] = [];
  const broken = () => {
    throw new Error("no such file");
  };
  const deliver = deliverEvents(
    broken,
    ({ type }) => logged.push(type),
    (text) => warnings.push(text),
  );
  for (let count = 0; count < 2; count++) deliver({ type: "sessionCreated", sessionId: "s1" });
  expect(logged).toEqual(["sessionCreated", "sessionCreated"]);
  expect(warnings).toEqual([expect.stringContaining("no such file")]);
});

test("a restart does not report again what the state machine refused before", async () => {
  const directory = newDirectory();
  const refusalsOfALife = async (line: string | undefined) => {
    const reports: string[] = [];
    const server = await startServer({
      memberId: "a",
      address: "tcp://127.0.0.1:0",
      engine: lmdbEngine({ directory }),
      stateMachine: new Journal(),
      onReport: ({ type }) => reports.push(type),
    });
    const client = await connect({ members: { a: server.address } });
    if (line !== undefined) await expect(client.submit(Buffer.from(line))).rejects.toThrow("refuses");
    await client.close();
    await server.stop();
    return reports.filter((type) => type === "requestRefused").length;
  };
  expect(await refusalsOfALife("refuse")).toBe(1);
  expect(await refusalsOfALife(undefined)).toBe(0);
});

test("nothing of a refused entry reaches the state machine, and the operator is told of its sessions", async () => {
  const seen: string[] = [];
  class Fragile extends Journal {
    override apply(command: Uint8Array): Uint8Array {
      seen.push(Buffer.from(command).toString());
      return super.apply(command);
    }
    sessionCreated(_: SessionInfo, { index }: ApplyContext) {
      seen.push(`created in ${index}`);
    }
    sessionEnded(_: SessionInfo, __: string, { index }: ApplyContext) {
      seen.push(`ended in ${index}`);
    }
  }
  const reports: ServerReport[] = [];
  const server = await startServer({
    memberId: "a",
    address: "tcp://127.0.0.1:0",
    engine: memoryEngine(),
    stateMachine: new Fragile(),
    refuseEntries: [2, 4, 5],
    onReport: (report) => reports.push(report),
  });
  onTestFinished(() => server.stop());
  const client = await connect({ members: { a: server.address } });
  await expect(client.submit(Buffer.from("poison"))).rejects.toThrow("the operator has refused entry 2 of the log");
  await client.submit(Buffer.from("fine"));
  await client.close();
  const next = await connect({ members: { a: server.address } });
  await next.close();
  expect(seen).toEqual(["created in 1", "fine", "ended in 6"]);
  expect(reports.filter(({ type }) => type === "entryRefused")).toEqual([
    { type: "entryRefused", index: 2, created: [], ended: [] },
    { type: "entryRefused", index: 4, created: [], ended: [client.sessionId] },
    { type: "entryRefused", index: 5, created: [next.sessionId], ended: [] },
  ]);
});

test.each(["tcp://0.0.0.0:7000", "tcp://[::]:7000"])("members cannot be told to dial %s", async (address) => {
  const options = { memberId: "a", address: "tcp://127.0.0.1:0", engine: memoryEngine(), stateMachine: new Journal() };
  await expect(startServer({ ...options, members: { a: address } })).rejects.toThrow("names no machine");
});

test("an address belongs to one member", async () => {
  const options = { memberId: "a", address: "tcp://127.0.0.1:0", engine: memoryEngine(), stateMachine: new Journal() };
  const members = { a: "tcp://10.0.0.1:7000", b: "tcp://10.0.0.1:7000" };
  await expect(startServer({ ...options, members })).rejects.toThrow("tcp://10.0.0.1:7000 for a and for b");
});

/** An engine in memory that acts as if the disk were full. */
function refusing(isFull: () => boolean): ConsensusEngine {
  const engine = memoryEngine();
  return new Proxy(engine, {
    get(target, name) {
      if (name === "propose" && isFull()) {
        return () => Promise.reject(new UnavailableError("the disk is full: free some space"));
      }
      const value = Reflect.get(target, name, target);
      return typeof value === "function" ? value.bind(target) : value;
    },
  });
}
