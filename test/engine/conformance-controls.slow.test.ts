import { type ConsensusEngine, NotLeaderError } from "hawser/server";
import { type EngineConformanceOptions, engineConformance } from "hawser/testing";
import { expect, test, vi } from "vitest";
import { LocalCluster } from "../../examples/own-engine/local-cluster.ts";
import { altered, intercepted, skippingEmptyEntries } from "../support/altered-engine.ts";

type Alteration = (engine: ConsensusEngine) => ConsensusEngine;

interface Control {
  readonly bug: string;
  /** A part of the name of the case that must find the bug. */
  readonly foundBy: string;
  readonly message: RegExp;
  readonly alter: Alteration;
  /** For a bug that makes its case wait for ever. */
  readonly timeoutMs?: number;
}

const controls: readonly Control[] = [
  {
    bug: "confirms a wrong index",
    foundBy: "in a row",
    message: /breaks rule 1: "entry 0" was confirmed as entry 1 /,
    alter: (engine) =>
      altered(engine, { propose: async (payload) => ({ ...(await engine.propose(payload)), index: 1 }) }),
  },
  {
    bug: "counts entries that it leaves out",
    foundBy: "an idle leader has received",
    message: /committedIndex counts entry 1/,
    alter: skippingEmptyEntries,
  },
  {
    bug: "delivers entries twice",
    foundBy: "in a row",
    message: /breaks rule 1: a receives entry 1, but the next index/,
    alter: (engine) =>
      intercepted(engine, ({ onEntry }) => ({
        async onEntry(entry) {
          await onEntry(structuredClone(entry));
          await onEntry(entry);
        },
      })),
  },
  {
    bug: "does not wait for onEntry",
    foundBy: "waits for the promise",
    message: /breaks rule 1: a receives entry 3 before it has applied entry 2/,
    alter: (engine) => intercepted(engine, ({ onEntry }) => ({ onEntry: (entry) => void onEntry(entry) })),
  },
  {
    bug: "gives followers other bytes",
    foundBy: "a slow member",
    message: /breaks rule 1: entry \d+ is both/,
    alter: (engine) =>
      intercepted(engine, ({ onEntry }) => ({
        onEntry: (entry) =>
          onEntry(engine.leadership.role === "leader" ? entry : { ...entry, payload: entry.payload.slice(1) }),
      })),
  },
  {
    bug: "refuses a proposal that may be committed",
    foundBy: "answer is lost",
    message: /breaks rule 2: "unanswered" was rejected with "NotLeaderError.*but is entry/,
    alter: (engine) =>
      altered(engine, {
        propose: (payload) => engine.propose(payload).catch(() => Promise.reject(new NotLeaderError())),
      }),
  },
  {
    bug: "rejects with errors of its own",
    foundBy: "after the stop",
    message: /breaks rule 2: .* not with hawser's NotLeaderError/,
    alter: (engine) =>
      altered(engine, { propose: (payload) => engine.propose(payload).catch(() => Promise.reject(new Error("no"))) }),
  },
  {
    bug: "proposes a payload again",
    foundBy: "carry the term",
    message: /^the engine breaks rule 3: "a" is both entry 2 and entry 3$/,
    alter: (engine) =>
      altered(engine, { propose: (payload) => engine.propose(payload).then(() => engine.propose(payload)) }),
  },
  {
    bug: "has falling terms",
    foundBy: "three leaders",
    message: /breaks rule 4: entry \d+ has term/,
    alter: (engine) =>
      intercepted(engine, ({ onEntry }) => ({ onEntry: (entry) => onEntry({ ...entry, term: 1_000 - entry.term }) })),
  },
  {
    bug: "has two leaders in one term",
    foundBy: "three leaders",
    message: /breaks rule 4: both . and . lead in term 1/,
    alter: (engine) =>
      intercepted(engine, ({ onLeadership }) => ({
        onLeadership: (role) => onLeadership(role.role === "leader" ? { ...role, term: 1 } : role),
      })),
  },
  {
    bug: "leads before its backlog is applied",
    foundBy: "a restarted member",
    message: /breaks rule 5: a leads in term 2 before it has applied entry/,
    alter(engine) {
      let backlog = Promise.resolve();
      const queueing = intercepted(engine, ({ onEntry }) => ({
        onEntry(entry) {
          backlog = backlog.then(() => onEntry(entry));
        },
      }));
      return altered(queueing, { readBarrier: () => engine.readBarrier().finally(() => backlog) });
    },
  },
  {
    bug: "truncates long payloads",
    foundBy: "entryBytesMax",
    message: /fails "rule 6: .*other bytes/,
    alter: (engine) => altered(engine, { propose: (payload) => engine.propose(payload.subarray(0, 2 ** 20)) }),
  },
  {
    bug: "reads without a quorum",
    foundBy: "passes no read barrier",
    message: /fails "rule 7: .*Missing expected rejection/,
    alter: (engine) => altered(engine, { readBarrier: () => engine.readBarrier().catch(() => ({ index: 2 })) }),
  },
  {
    bug: "reads before entries are applied",
    foundBy: "a read barrier waits",
    message: /fails "rule 7: .*while onEntry was running/,
    alter: (engine) => altered(engine, { readBarrier: async () => ({ index: engine.committedIndex ?? 0 }) }),
  },
  {
    bug: "does not tell a deposed leader",
    foundBy: "late messages",
    message: /breaks rule 8: . still leads in term/,
    alter: (engine) =>
      intercepted(engine, ({ onLeadership }) => ({
        onLeadership: (role) => role.role === "leader" && onLeadership(role),
      })),
  },
  {
    bug: "changes the index of a snapshot",
    foundBy: "a restart gets",
    message: /breaks rule 1: a receives entry 4 before it has applied entry 3/,
    alter: (engine) =>
      intercepted(engine, ({ onSnapshot }) => ({
        onSnapshot: ({ index, chunks }) => onSnapshot({ index: index - 1, chunks }),
      })),
  },
  {
    bug: "hides a failure",
    foundBy: "onEntry throws",
    message: /fails "onFatal: .*still waiting for onFatal after 500 ms/,
    timeoutMs: 500,
    alter: (engine) => intercepted(engine, () => ({ onFatal() {} })),
  },
  {
    bug: "loses all notes",
    foundBy: "notes:",
    message: /fails "notes: .*still waiting/,
    timeoutMs: 2_000,
    alter: (engine) => altered(engine, { notes: { post: async () => {}, read: async () => new Map() } }),
  },
  {
    bug: "lacks notes without saying so",
    foundBy: "notes:",
    message: /list "notes" in the option without/,
    alter: (engine) => altered(engine, { notes: undefined }),
  },
  {
    bug: "only claims to transfer the leadership",
    foundBy: "the invited member leads",
    message: /fails "invite: /,
    alter: (engine) => altered(engine, { invite: async (memberId) => memberId }),
  },
  {
    bug: "hands over by stopping",
    foundBy: "handOver:",
    message: /fails "handOver: /,
    alter: (engine) => altered(engine, { handOver: () => engine.stop().then(() => undefined) }),
  },
];

test.each(controls)("the suite finds an engine that $bug", async ({ foundBy, message, alter, timeoutMs }) => {
  const close = vi.fn();
  const cases = casesFor(alter, { timeoutMs }, close).filter(({ name }) => name.includes(foundBy));
  expect(cases).toHaveLength(1);
  await expect(cases[0]?.run()).rejects.toThrow(message);
  expect(close).toHaveBeenCalledOnce();
});

test("an engine with gaps passes, unless the suite is strict", async () => {
  const withGaps: Alteration = (engine) => altered(skippingEmptyEntries(engine), { committedIndex: undefined });
  await Promise.all(casesFor(withGaps, { without: ["handOver"] }).map(({ run }) => run()));
  await expect(casesFor(skippingEmptyEntries, { strict: true })[0]?.run()).rejects.toThrow("the log has no entry 1");
});

test.each([{ createCluster: undefined }, { without: ["note"] }, { without: "notes" }, { timeoutMs: -1 }, { skip: [] }])(
  "the options %o are refused",
  (options) => {
    expect(() => casesFor(skippingEmptyEntries, options as never)).toThrow(
      expect.objectContaining({ code: "ERR_INVALID_ARGUMENT" }),
    );
  },
);

function casesFor(alter: Alteration, options: Partial<EngineConformanceOptions>, close = () => {}) {
  return engineConformance({
    createCluster(memberIds) {
      const cluster = new LocalCluster(memberIds);
      return { engine: (memberId) => alter(cluster.engine(memberId)), block: cluster.block.bind(cluster), close };
    },
    ...options,
  });
}
