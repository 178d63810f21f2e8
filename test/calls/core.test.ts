import { expect, test } from "vitest";
import { ClientCore } from "../../runtime/calls/core/client-core.ts";
import type { TypedMessage } from "../../runtime/calls/core/flows.ts";
import { FollowUpIds } from "../../runtime/calls/core/id-table.ts";
import { limits } from "../../runtime/calls/core/limits.ts";
import { clientCalls } from "./generated/shelf/calls.ts";

const lone = {
  versions: [2],
  inFlightMax: 4,
  waitingMax: 1,
  lostAfterMs: 50,
  reconnects: false,
  hidesConnections: false,
};
const idleEffects = {
  canWrite: () => true,
  write() {},
  wasEstablished: () => true,
  setReading: () => false,
  unclaimed: () => true,
  wake() {},
  report() {},
  dropped() {},
  release() {},
};

function loneClient(lateAnswerMs: number, hidesConnections = false, reconnects = false) {
  const events: string[] = [];
  const settings = { ...lone, lateAnswerMs, hidesConnections, reconnects };
  const core: ClientCore = new ClientCore(clientCalls, settings, {
    ...idleEffects,
    write: () => events.push("write"),
    unclaimed: ({ type }) => events.push(`unclaimed ${type}`) > 0,
    report: ({ code }) => events.push(code),
    release: (_, unconfirmed) => events.push(unconfirmed === 0 ? "close" : `${unconfirmed} in doubt`),
  });
  const start = (type: string, timeoutMs: number, now = 0) => {
    const flow = clientCalls.flows.findLast(({ ask }) => ask === type);
    const call = { flow, message: { type, key: "k", count: 0 }, timeoutMs, resolve() {}, reject() {} };
    core.start(call, now);
    return call;
  };
  return { core, events, start };
}

test("lateAnswerMs frees the id of an answer that never comes", () => {
  const { core, events, start } = loneClient(5);
  start("Peek", 10);
  start("Peek", 100);
  expect(() => start("Peek", 100)).toThrow("Peek was not sent: 1 calls wait already (waitingMax)");
  core.deadline(10);
  expect([events.length, core.nextDeadline]).toEqual([1, 15]);
  core.deadline(15);
  expect(events).toEqual(["write", "write"]);
});

test("a waiting call whose time has passed is not sent, although its timer is late", () => {
  const { core, events, start } = loneClient(Number.POSITIVE_INFINITY);
  start("Peek", 100);
  start("Peek", 10);
  core.receive({ message: { type: "Peeked", key: "k" } as TypedMessage, version: 2 }, 10, 50);
  core.sendWaiting(50);
  core.deadline(50);
  expect(events).toEqual(["write"]);
});

test.each([
  ["nobody takes, and that have held up another call,", false, true, ["pause", "Take fails", "List fails", "resume"]],
  ["nobody takes, and that hold up nothing,", false, false, ["pause"]],
  ["a slow loop takes", true, true, ["pause", "Take fails"]],
])("answers that %s end only a call that blocks the connection", (_, hasLoop, hasOther, expected) => {
  const events: string[] = [];
  const settings = { ...lone, waitingMax: 3, lateAnswerMs: Number.POSITIVE_INFINITY };
  const core = new ClientCore(clientCalls, settings, {
    ...idleEffects,
    setReading: (isReading) => events.push(isReading ? "resume" : "pause") > 0,
  });
  const start = (type: string, id: number, timeoutMs: number) => {
    const flow = clientCalls.flows.findLast(({ ask }) => ask === type);
    const call = {
      flow,
      message: { type, id, key: "k", count: 9, size: 0 },
      timeoutMs,
      resolve() {},
      reject: () => events.push(`${type} fails`),
    };
    core.start(call, 0);
    return call;
  };
  const list = start("List", 1, 20);
  if (hasOther) start("Take", 2, 10);
  receive(core, { type: "Entry", id: 1, index: 0 }, 2 * limits.flowUnreadBytesMax, 0);
  start("List", 3, 15);
  receive(core, { type: "Entry", id: 3, index: 0 }, 10, 0);
  core.taken(list, 1, 0);
  for (const now of [10, 15, 20, 30, 40]) {
    if (hasLoop) core.taken(list, 1, now);
    core.deadline(now);
  }
  expect(events).toEqual(expected);
});

test("silence never ends a connection", () => {
  const { core, events, start } = loneClient(Number.POSITIVE_INFINITY, false, true);
  for (let now = 0; now < 600_000; now += 30_000) {
    start("Sum", 30_000, now);
    core.deadline(now + 30_000);
  }
  expect(events).toEqual(Array(20).fill("write"));
});

test("lost calls do not cost a busy server's unconfirmed messages their connection", () => {
  const { core, events, start } = loneClient(Number.POSITIVE_INFINITY, false, true);
  for (const [minute, type] of ["Note", "Peek", "Peek", "Peek"].entries()) {
    start(type, 30_000, minute * 60_000);
    core.deadline(minute * 60_000 + 30_000);
  }
  expect(events).toEqual(["write", "write"]);
});

test("a client without reconnect ends when a stream that it has left goes on blocking a flow", () => {
  const { core, events, start } = loneClient(Number.POSITIVE_INFINITY);
  core.abort([start("Dump", 50)], undefined, 0);
  for (const now of [10, 49, 60]) {
    expect(events).toEqual(["write"]);
    receive(core, { type: "Line" }, 3, now - 1);
    start("Peek", 1, now - 1);
    core.deadline(now);
  }
  expect(events).toEqual(["write", "close", "ERR_PEER_STALLED"]);
});

test.each([
  [false, 4, "and 4 other calls are in flight (inFlightMax)"],
  [true, 0, "it was sent in version 2, so if the server is older, pass the option version"],
])("a timeout names what may have caused it: %s, %i", (hidesConnections, others, cause) => {
  const settings = { ...lone, hidesConnections, lateAnswerMs: Number.POSITIVE_INFINITY };
  const core = new ClientCore(clientCalls, settings, idleEffects);
  const errors: string[] = [];
  const flow = clientCalls.flows.findLast(({ ask }) => ask === "Sum");
  for (const timeoutMs of [...Array(others).fill(100), 1]) {
    core.start(
      { flow, message: { type: "Sum" }, timeoutMs, resolve() {}, reject: (error) => errors.push(`${error}`) },
      0,
    );
  }
  core.deadline(1);
  expect(errors).toEqual([expect.stringContaining(cause)]);
});

function receive(core: ClientCore, message: object, bytes: number, now: number): void {
  core.receive({ message: message as TypedMessage, version: 2 }, bytes, now);
}

test("an answer of another flow does not end a call with its id", () => {
  const { core, events, start } = loneClient(5);
  start("Take", 10);
  receive(core, { type: "Missing", id: 1 }, 3, 0);
  expect(events).toEqual(["write", "unclaimed Missing"]);
});

test.each([
  ["Peek", 1],
  ["Get", 3],
])("a client closes when %s is blocked by %i lost calls, but not by late ones", (type, count) => {
  const { core, events, start } = loneClient(Number.POSITIVE_INFINITY);
  for (let index = 0; index < count; index++) start(type, 1);
  core.deadline(1);
  start(type, 50);
  core.deadline(50);
  expect(events).toEqual(Array(count).fill("write"));
  start(type, 51);
  core.deadline(51);
  expect(events.slice(count)).toEqual(["close", "ERR_PEER_STALLED"]);
});

test("a lost call frees its place and keeps its id, until too many are lost", () => {
  const { core, events, start } = loneClient(Number.POSITIVE_INFINITY);
  for (let count = 0; count < 4; count++) start("Sum", 1);
  start("Sum", 1000);
  core.deadline(1);
  expect([events.length, core.nextDeadline]).toEqual([4, 51]);
  core.deadline(51);
  receive(core, { type: "Total", serial: 1 }, 3, 51);
  expect(events).toEqual(Array(5).fill("write"));

  let now = 51;
  while (core.isOpen && events.length < 2 * limits.flowLostCallsMax) {
    for (let count = 0; count < 3; count++) start("Sum", 1, now);
    core.deadline(now + 1);
    now += 51;
    core.deadline(now);
  }
  expect(events.slice(limits.flowLostCallsMax).filter((event) => event !== "write")).toEqual([
    "close",
    "ERR_PEER_STALLED",
  ]);
});

test.each([
  [false, "close"],
  [true, "1 in doubt"],
])("an answer shows that an earlier message has arrived, unless connections are hidden: %s", (isHidden, event) => {
  const { core, events, start } = loneClient(5, isHidden);
  start("Note", 10);
  start("Sum", 10);
  receive(core, { type: "Total", serial: 1 }, 3, 0);
  core.close({ code: "ERR_CLOSED", reason: "done" }, 0);
  expect(events).toEqual(["write", "write", event]);
});

test("an id that is too many to remember still counts as one of a cancel", () => {
  const ids = new FollowUpIds();
  for (let id = 1; id < limits.flowFollowUpIdsMax; id++) ids.add(id);
  expect([ids.mayHave(1n), ids.mayHave(0)]).toEqual([true, false]);
  ids.add("last");
  ids.add("beyond");
  expect(ids.mayHave("beyond")).toBe(true);
});
