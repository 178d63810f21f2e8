import { crc32 } from "node:zlib";
import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import type { LogRecord } from "../../../generated/log/messages.ts";
import { limits } from "../../../runtime/protocol/replicated/limits.ts";
import { OutcomeChecks } from "../../../runtime/protocol/replicated/outcome-checks.ts";
import { ReplicatedState } from "../../../runtime/protocol/replicated/replicated-state.ts";
import type { CommandContext, StateMachine } from "../../../runtime/protocol/replicated/state-machine.ts";

const bytes = (text: string) => new TextEncoder().encode(text);
const worker: LogRecord = { type: "CreateSession", sessionId: "w", nonce: 1n, capabilities: { pay: "1" } };

/** A table with one session, whose commands run `apply`. */
function tableOf(apply: (context: CommandContext) => Uint8Array, format: 1 | 2 = 2, ownLimits = limits) {
  const machine: StateMachine = {
    apply: (_command, context) => apply(context),
    query: (query) => query,
    snapshot: () => [],
    restore: async () => {},
  };
  const replicated = new ReplicatedState(machine, ownLimits);
  let requestId = 1;
  const entry = (...records: LogRecord[]) =>
    replicated.applyEntry({ index: replicated.appliedIndex + 1, proposedAt: 5, records, format });
  const submit = (count = 1) => {
    const payloads = Array.from({ length: count }, () => bytes(""));
    requestId += count;
    return entry({
      type: "Commands",
      sessionId: "w",
      firstRequestId: requestId - count,
      lowestPendingRequestId: 1,
      payloads,
    });
  };
  entry(worker);
  const outbox = () => replicated.sessions.get("w")?.outbox.map(({ payload }) => new TextDecoder().decode(payload));
  return { replicated, entry, submit, outbox };
}

describe("a refused command", () => {
  const sendsAndRefuses = ({ send, work }: CommandContext) => {
    send("w", bytes("news"));
    work.add("pay", () => bytes("charge"));
    throw new Error("no funds");
  };

  test("sends nothing and adds no work", () => {
    const { replicated, submit, outbox } = tableOf(sendsAndRefuses);
    submit();
    expect(outbox()).toEqual([]);
    expect([...replicated.snapshot()].map(({ type }) => type)).toEqual(["Service", "Session", "Response"]);
  });

  test("keeps the rule by which it was answered in format 1", () => {
    const { submit, outbox } = tableOf(sendsAndRefuses, 1);
    submit();
    expect(outbox()).toEqual(["news", "charge"]);
  });

  test("completes no work", () => {
    const completed: boolean[] = [];
    const { replicated, submit } = tableOf(({ work, requestId }) => {
      if (requestId === 1) work.add("pay", () => bytes("charge"));
      else completed.push(work.complete(1), work.complete(1));
      if (requestId === 2) throw new Error("not yet");
      return bytes("");
    });
    submit(3);
    expect(completed).toEqual([true, false, true, false]);
    expect([...replicated.snapshot()].filter(({ type }) => type === "Work")).toEqual([]);
  });
});

test("a send that returned true is stored, although earlier work of the call wants its place", () => {
  const sent: boolean[] = [];
  const apply = ({ send, work }: CommandContext) => {
    work.add("pay", () => bytes("work"));
    sent.push(send("w", bytes("a")), send("w", bytes("b")), send("w", bytes("c")));
    return bytes("");
  };
  const { submit, outbox } = tableOf(apply, 2, { ...limits, serverRequestsPendingMax: 2 });
  submit();
  expect(sent).toEqual([true, true, false]);
  expect(outbox()).toEqual(["a", "b"]);
});

test.each([1, 2] as const)("a context is dead after its call, in format %d", (format) => {
  const contexts: CommandContext[] = [];
  const { submit, outbox } = tableOf((context) => {
    contexts.push(context);
    return bytes("");
  }, format);
  submit();
  const [{ send, work }] = contexts as [CommandContext];
  const uses = [
    () => send("w", bytes("")),
    () => work.add("pay", () => bytes("")),
    () => work.cancel(1),
    () => work.complete(1),
  ];
  for (const use of uses) expect(use).toThrow(/only during the call/);
  expect(outbox()).toEqual([]);
});

test("a context does not work in a later call", () => {
  let first: CommandContext | undefined;
  const { submit, outbox } = tableOf((context) => {
    first ??= context;
    first.send("w", bytes(String(context.requestId)));
    return bytes("");
  });
  expect(submit(2).map(({ type }) => type)).toContain("refused");
  expect(outbox()).toEqual(["1"]);
});

test.each([
  [1, 1],
  [1, 2],
  [2, 2],
] as const)("ids grow within an entry, over a snapshot, and from format %d to %d", (before, after) => {
  const ids: number[] = [];
  const apply = ({ id }: CommandContext) => bytes(String(ids.push(id)));
  const first = tableOf(apply, before);
  first.submit(3);
  const second = tableOf(apply, after);
  second.replicated.restore(first.replicated.appliedIndex, [...first.replicated.snapshot()]);
  second.submit(6);
  expect(ids).toHaveLength(6);
  expect(ids).toEqual([...new Set(ids)].sort((a, b) => a - b));
});

describe("the digest of an entry", () => {
  const digestOf = (apply: (context: CommandContext) => Uint8Array) => {
    const { replicated, submit } = tableOf(apply);
    submit();
    return replicated.service.checks.unchecked;
  };

  test("is the CRC-32 that the schema of the log describes", () => {
    const outcomes = digestOf(({ send, work }) => {
      send("w", bytes("a"));
      work.cancel(work.add("x", () => bytes("b")) ?? 0);
      return bytes("ok");
    });
    const id = crc32("w").toString(16).padStart(8, "0");
    const described = `04${id} 040000000161 050000000178 050000000162 0600000001 01000000026f6b`;
    expect(outcomes).toEqual([{ index: 2, digest: crc32(Buffer.from(described.replaceAll(" ", ""), "hex")) }]);
  });

  test("covers results of any length", async () => {
    await fc.assert(
      fc.property(fc.array(fc.oneof(fc.nat(40), fc.nat(20_000)), { minLength: 1 }), (lengths) => {
        const results = lengths.map((length) => Buffer.alloc(length, length));
        const { replicated, submit } = tableOf(({ requestId }) => results[requestId - 1] as Buffer);
        submit(results.length);
        const head = (length: number) => Buffer.from(`01${length.toString(16).padStart(8, "0")}`, "hex");
        const digest = crc32(Buffer.concat(results.flatMap((result) => [head(result.length), result])));
        expect(replicated.service.checks.unchecked).toEqual([{ index: 2, digest }]);
      }),
    );
  });

  test("covers that a command was refused, and not why", () => {
    const refusing = (reason: string) => () => {
      throw new Error(reason);
    };
    expect(digestOf(refusing("one"))).toEqual(digestOf(refusing("another")));
    expect(digestOf(refusing(""))).not.toEqual(digestOf(() => bytes("")));
  });

  test("stays unchecked over a snapshot", () => {
    const { replicated, submit } = tableOf(() => bytes("ok"));
    submit();
    const restored = tableOf(() => bytes("")).replicated;
    restored.restore(2, [...replicated.snapshot()]);
    expect(restored.service.checks.firstDifference({ index: 2, outcomes: [{ index: 2, digest: 1 }] })).toBe(2);
    expect(restored.service.checks.firstDifference(replicated.service.checks.next(2))).toBeUndefined();
  });
});

describe("a check", () => {
  const checksOf = (digests: readonly (number | null)[]) => {
    const checks = new OutcomeChecks();
    for (const [position, digest] of digests.entries())
      if (digest !== null) checks.add({ index: position + 1, digest });
    return checks;
  };

  test("names the first entry that differs, also if only one side has an outcome", async () => {
    const pair = fc.tuple(fc.option(fc.nat(1)), fc.option(fc.nat(1)));
    await fc.assert(
      fc.property(fc.array(pair), fc.nat(5), (pairs, checkedIndex) => {
        const ours = checksOf(pairs.map(([one]) => one));
        ours.cover({ index: checkedIndex });
        const check = checksOf(pairs.map(([, other]) => other)).next(pairs.length);
        const position = pairs.findIndex(([one, other], at) => at >= checkedIndex && one !== other);
        expect(ours.firstDifference(check)).toBe(position < 0 ? undefined : position + 1);
      }),
    );
  });

  test("of very many outcomes goes on in the next one", () => {
    const digests = Array.from({ length: 300 }, (_, digest) => digest);
    const [leader, follower] = [checksOf(digests), checksOf(digests.with(280, 0))];
    const first = leader.next(300);
    expect(follower.firstDifference(first)).toBeUndefined();
    for (const checks of [leader, follower]) checks.cover(first);
    expect(follower.firstDifference(leader.next(300))).toBe(281);
  });
});
