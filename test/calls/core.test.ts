import { expect, test } from "vitest";
import { ClientCore } from "../../runtime/calls/core/client-core.ts";
import type { TypedMessage } from "../../runtime/calls/core/flows.ts";
import { limits } from "../../runtime/calls/core/limits.ts";
import type { PeerError } from "../../runtime/calls/core/peer-error.ts";
import { clientCalls } from "./generated/shelf/calls.ts";

const lone = { version: 2, inFlightMax: 4, waitingMax: 1, lostAfterMs: 50, reconnects: false, hidesConnections: false };
const idleEffects = {
  canWrite: () => true,
  write() {},
  wasEstablished: () => true,
  setReading: () => false,
  unclaimed: () => true,
  wake() {},
  report() {},
  release() {},
};

function loneClient(lateAnswerMs: number, hidesConnections = false) {
  const events: string[] = [];
  const settings = { ...lone, lateAnswerMs, hidesConnections };
  const core: ClientCore = new ClientCore(clientCalls, settings, {
    ...idleEffects,
    write: () => events.push("write"),
    unclaimed: ({ type }) => events.push(`unclaimed ${type}`) > 0,
    report: ({ code }) => events.push(code),
    release: (_, unconfirmed) => events.push(unconfirmed === 0 ? "close" : `${unconfirmed} in doubt`),
  });
  const start = (type: string, timeoutMs: number, now = 0) => {
    const message = { type, key: "k" };
    core.start(
      { flow: clientCalls.flows.findLast(({ ask }) => ask === type), message, timeoutMs, resolve() {}, reject() {} },
      now,
    );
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
  core.receive({ type: "Entry", id: 1 } as TypedMessage, 2 * limits.flowUnreadBytesMax, 0);
  start("List", 3, 15);
  core.receive({ type: "Entry", id: 3 } as TypedMessage, 10, 0);
  core.taken(list, 1, 0);
  for (const now of [10, 15, 20, 30, 40]) {
    if (hasLoop) core.taken(list, 1, now);
    core.deadline(now);
  }
  expect(events).toEqual(expected);
});

test.each([
  ["stays silent", {}, true],
  ["takes no more requests", { isFull: true }, true],
  ["has sent something meanwhile", { isHeard: true }, false],
  ["was idle most of the time", { timeoutMs: 1_000 }, false],
  ["has a call with a long time limit", { hasLongPoll: true }, false],
  ["has an unconfirmed message", { hasNote: true }, false],
  ["has no reconnect", { reconnects: false }, false],
])("a connection whose calls go on timing out, and that %s", (_, more, isReplaced) => {
  const {
    isFull,
    isHeard,
    hasLongPoll,
    hasNote,
    reconnects = true,
    timeoutMs = 20_000,
  } = more as Record<string, never>;
  const { core, start, reports } = reconnectingClient(reconnects, !isFull);
  if (hasNote) start("Note", 1_000, 0);
  if (hasLongPoll) start("Take", 600_000, 0);
  for (const now of [0, 40_000, 80_000]) {
    expect(reports).toEqual([]);
    start("Take", timeoutMs, now);
    if (isHeard && now === 40_000) core.receive({ type: "Missing", id: 99 } as TypedMessage, 3, now);
    core.deadline(now + timeoutMs);
  }
  expect(reports).toEqual(isReplaced ? ["ERR_PEER_STALLED"] : []);
});

test.each([
  ["is answered", true, []],
  ["times out too", false, ["ERR_PEER_STALLED"]],
])("a call that is in flight when the silence reaches its limit gets its time, and %s", (_, isAnswered, expected) => {
  const { core, start, reports } = reconnectingClient(true, true);
  start("Take", 60_000, 0);
  start("Take", 5_000, 59_000);
  core.deadline(60_000);
  expect(reports).toEqual([]);
  if (isAnswered) core.receive({ type: "Missing", id: 99 } as TypedMessage, 3, 61_000);
  core.deadline(64_000);
  expect(reports).toEqual(expected);
});

test("a slow loop is no silence", () => {
  const { core, start, reports } = reconnectingClient(true, true);
  start("List", 30_000, 0);
  core.receive({ type: "Entry", id: 1 } as TypedMessage, 10, 0);
  for (const now of [30_000, 60_000, 90_000]) core.deadline(now);
  expect(reports).toEqual([]);
});

function reconnectingClient(reconnects: boolean, canWrite: boolean) {
  const reports: string[] = [];
  const effects = { ...idleEffects, canWrite: () => canWrite, report: ({ code }: PeerError) => reports.push(code) };
  const core = new ClientCore(clientCalls, { ...lone, reconnects, lateAnswerMs: 5 }, effects);
  const start = (type: string, timeoutMs: number, now: number) => {
    const [flow, message] = [
      clientCalls.flows.findLast(({ ask }) => ask === type),
      { type, key: "k", count: 9, size: 0 },
    ];
    core.start({ flow, message, timeoutMs, resolve() {}, reject() {} }, now);
  };
  return { core, start, reports };
}

test("an answer of another flow does not end a call with its id", () => {
  const { core, events, start } = loneClient(5);
  start("Take", 10);
  core.receive({ type: "Missing", id: 1 } as TypedMessage, 3, 0);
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
  core.receive({ type: "Total", serial: 1 } as TypedMessage, 3, 51);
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
  core.receive({ type: "Total", serial: 1 } as TypedMessage, 3, 0);
  core.close({ code: "ERR_CLOSED", reason: "done" }, 0);
  expect(events).toEqual(["write", "write", event]);
});
