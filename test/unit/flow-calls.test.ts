import { expect, test } from "vitest";
import { keepAliveFlow } from "../../generated/protocol/flows.ts";
import { ClientOutput } from "../../runtime/protocol/client/client-output.ts";
import { FlowCalls } from "../../runtime/protocol/client/flow-calls.ts";
import type { PlainFlow } from "../../runtime/protocol/client/plain-flows.ts";

// The protocol has no flow without code of its own, so this one stands in. test/protocol-change adds a real one.
const flow = { ...keepAliveFlow, ids: [1, 2] } as const;

function newCalls() {
  const output = new ClientOutput();
  const calls = new FlowCalls(output);
  const outcomes: string[] = [];
  const begin = (name: string, now = 0, own: PlainFlow = flow, isConnected = true) => {
    const settle = (outcome: object) =>
      outcomes.push(`${name}: ${Reflect.get(outcome, "code") ?? Reflect.get(outcome, "timestamp")}`);
    calls.begin({ flow: own, fields: {}, timeoutMs: 100, settle }, isConnected, now);
    return output.take().flatMap((effect) => (effect.type === "send" ? [effect.message] : []));
  };
  const answer = (timestamp: number) => calls.answered<typeof flow>({ type: "KeepAliveResponse", timestamp });
  return { calls, outcomes, begin, answer };
}

test("each call gets the answer with its id, once", () => {
  const { calls, outcomes, begin, answer } = newCalls();
  expect([...begin("a"), ...begin("b")]).toEqual([1, 2].map((timestamp) => ({ type: "KeepAlive", timestamp })));
  for (const id of [2, 2, 9, 1]) answer(id);
  expect(outcomes).toEqual(["b: 2", "a: 1"]);
  expect(calls.nextDeadline).toBeUndefined();
});

test("a call that has timed out keeps its id until its answer comes", () => {
  const { calls, outcomes, begin, answer } = newCalls();
  begin("a");
  begin("b", 50);
  expect(calls.nextDeadline).toBe(100);
  calls.deadline(100);
  expect(calls.nextDeadline).toBe(150);
  expect(begin("c", 100)).toEqual([]);
  answer(1);
  expect(begin("d", 100)).toEqual([{ type: "KeepAlive", timestamp: 1 }]);
  expect(outcomes).toEqual(["a: ERR_TIMEOUT", "c: ERR_OVERLOADED"]);
});

test("a call fails without a connection, with an old server, if it cannot be encoded, and with its connection", () => {
  const { calls, outcomes, begin } = newCalls();
  expect([...begin("a", 0, flow, false), ...begin("b", 0, { ...flow, since: 2 })]).toEqual([]);
  expect(begin("c").map((request) => calls.unsent(request, "too new"))).toEqual([true]);
  begin("d");
  expect(calls.unsent({ type: "KeepAlive", timestamp: 2 }, "of another sender")).toBe(false);
  calls.disconnected();
  expect(outcomes).toEqual(["a: ERR_DISCONNECTED", "b: ERR_UNSUPPORTED", "c: ERR_UNSUPPORTED", "d: ERR_DISCONNECTED"]);
});
