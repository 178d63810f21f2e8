/** Sends the commands of all features: over HTTP with and without keys, in batches, and in order by hawser's client. */
import { setTimeout as delay } from "node:timers/promises";
import { swapEntries } from "../example.ts";
import { type Feature, record } from "../feature.ts";
import {
  allCalls,
  type Call,
  callOf,
  epochAt,
  type Finding,
  finding,
  groupBy,
  type History,
  type JournalEntry,
  lostIn,
  now,
  pairs,
} from "../history.ts";
import { failureOf, meansTryAgain, type World } from "../world.ts";

interface Seen {
  /** The ops of one client, in the order of `submit`. */
  readonly submitted: number[];
  /** The ops that each request for a batch has applied. */
  readonly batches: number[][];
  /** The statuses of other commands that were sent with a key in use. */
  readonly reusedKeys: { readonly at: number; readonly op: number; status: number }[];
}

export const commands: Feature<Seen> = {
  handlers: { commands: { Note: ({ op }, context) => record(context, "Note", op) } },
  nothingSeen: () => ({ submitted: [], batches: [], reusedKeys: [] }),

  async start(world, seen) {
    const { random } = world;
    // Each loop has one pending command, so some loops go on with open tables while others wait for a closed one.
    for (const user of ["ann", "ann", "bob", "bob"] as const) {
      world.caller(400, async () => {
        const [call, hasKey] = [world.newCall(user), !random.oneIn(4)];
        for (let tries = 0; !(await world.tryOverHttp(call, user, hasKey)) && hasKey && tries < 3; tries++)
          await delay(200);
      });
    }
    world.caller(1_000, () => repeatKey(world, seen));
    world.caller(1_000, () => sendBatch(world, seen));
    const client = await world.connect();
    const submit = async (call: Call) => {
      const { op } = call.command;
      seen.submitted.push(op);
      // This client is anonymous, so its keys must be long.
      const idempotencyKey = `anonymous-command-op-${op}`.padEnd(22, "-");
      await client.submit(call.command, random.oneIn(2) ? { idempotencyKey } : {}).then(
        (answer) => world.answered(call, answer),
        (error) => call.failures.push(failureOf(error)),
      );
    };
    world.caller(600, () => Promise.all([1, 2, 3].map(() => submit(world.newCall(undefined)))));
  },

  summary(_, history) {
    const calls = allCalls(history);
    const failures = groupBy(
      calls.flatMap(({ failures }) => failures),
      ({ code }) => code,
    );
    const counts = [...failures].map(([code, { length }]) => `${length} × ${code || "no answer"}`);
    return `commands: ${calls.length}, ${calls.filter(({ answers }) => answers.length > 0).length} answered; failed tries: ${counts.join(", ")}`;
  },

  checks: {
    "answered commands are kept": {
      find: (_, history) =>
        wrongCalls(history, (call, entries) => {
          const [answer] = keptAnswers(history, call);
          return answer?.type === "Done" && !entries.some(({ seq }) => seq === answer.seq);
        }),
      corrupt: (_, { journal }) => journal.pop(),
    },
    "commands are applied once": {
      find: (_, history) => wrongCalls(history, (_, entries) => entries.length > 1),
      corrupt: (_, { journal }) => journal.push({ ...journal[0]!, seq: 9 }),
    },
    "outcomes are true": {
      find: (_, history) =>
        wrongCalls(history, ({ answers, failures }, entries) => {
          const isDenied = failures.length > 0 && failures.every(({ outcome }) => outcome === "not-applied");
          return answers.length === 0 && isDenied && entries.length > 0;
        }),
      corrupt: (_, { journal }) => journal.push({ ...journal[0]!, seq: 9, op: 4 }),
    },
    "refused commands change nothing": {
      find: (_, history) =>
        wrongCalls(history, (call, entries) => keptAnswers(history, call)[0]?.type === "Refused" && entries.length > 0),
      corrupt: (_, { journal }) => journal.push({ ...journal[0]!, seq: 9, op: 5 }),
    },
    "a key gives its first answer": {
      find: (_, history) =>
        wrongCalls(history, (call) => {
          const places = keptAnswers(history, call).map((answer) => `${answer.index} ${"seq" in answer && answer.seq}`);
          return new Set(places).size > 1;
        }),
      corrupt: (_, { calls }) => calls[1]!.answers.push({ type: "Refused", index: 7, at: 2_000 }),
    },
    "a key refuses another command": {
      find: ({ reusedKeys }) =>
        reusedKeys.filter(({ status }) => status !== 422).map((reuse) => finding(reuse.at, "", reuse)),
      corrupt: ({ reusedKeys }) => Object.assign(reusedKeys[0]!, { status: 200 }),
    },
    "a client's commands keep their order": {
      find: ({ submitted }, history) => disorder(history, [submitted], () => true),
      corrupt: ({ submitted }) => submitted.reverse(),
    },
    "a batch keeps its order": {
      find: ({ batches }, history) => disorder(history, batches, (one, other) => one.version === other.version),
      corrupt(_, history) {
        swapEntries(history, 2, 3);
        for (const op of [2, 3]) Object.assign(history.calls[op]!.answers[0]!, { seq: 5 - op });
      },
    },
    "a good command is answered, or may be repeated": {
      find: (_, history) =>
        wrongCalls(history, ({ failures }) =>
          failures.some(({ code, at }) => {
            if (code === "ERR_SESSION_EXPIRED") return epochAt(history, at) === 0;
            return !meansTryAgain(code) && code !== "ERR_TIMEOUT" && code !== "Migrating";
          }),
        ),
      corrupt: (_, { calls }) => Object.assign(calls[4]!.failures[0]!, { code: 409 }),
    },
    "the client waits for a closed table": {
      find: (_, history) =>
        wrongCalls(history, ({ failures }) =>
          failures.some(({ code, at }) => {
            // The client waits for a migration only for a limited time, so later failures are allowed.
            const began = history.events.findLast(({ kind, from }) => kind === "migration" && from < at)?.from ?? at;
            return code === "Migrating" && at < began + 30_000;
          }),
        ),
      corrupt: (_, { calls }) => Object.assign(calls[4]!.failures[0]!, { code: "Migrating" }),
    },
    "no call fails in a rolling restart or a move of the leadership": {
      find: (_, history) =>
        wrongCalls(history, ({ sentAt, failures }) => {
          const during = history.events.filter(({ from, to }) => from <= sentAt && sentAt <= to);
          const isGentle = during.length > 0 && during.every((event) => event.kind === "gentle");
          return (
            isGentle &&
            failures.some(
              ({ code, at }) => typeof code === "string" && epochAt(history, at) === epochAt(history, sentAt),
            )
          );
        }),
      corrupt: (_, { events }) => events.push({ name: "move", kind: "gentle", isAlone: true, from: 0, to: 9_000 }),
    },
  },

  example(example, seen) {
    for (const _ of [1, 2, 3]) example.command({ type: "Note" });
    example.call({ type: "Note" }).failures.push({ at: 0, outcome: "not-applied", code: "ERR_TIMEOUT", detail: "" });
    example.call({ type: "Note" }).answers.push({ type: "Refused", index: 4, at: example.now });
    seen.submitted.push(1, 2);
    seen.batches.push([2, 3]);
    seen.reusedKeys.push({ at: 0, op: 1, status: 422 });
  },
};

/** Repeats an answered command at any server, and then sends a different command with the same key. */
async function repeatKey(world: World, { reusedKeys }: Seen): Promise<void> {
  const epoch = world.history.restores.length;
  const call = await world.send(world.random.pick(world.workload)());
  await delay(world.random.below(2_000));
  await world.tryOverHttp(call, "ann", true);
  const { op } = call.command;
  const headers = { "idempotency-key": `op-${op}` };
  // This command is harmless, in case a restore has removed the key and the command is applied.
  const { status } = await world.post(world.anyServer(), "ann", "/commands/Trim", { seq: 0, id: 0 }, { headers });
  if (!meansTryAgain(status) && epoch === world.history.restores.length) reusedKeys.push({ at: now(), op, status });
}

async function sendBatch(world: World, { batches }: Seen): Promise<void> {
  type Outcome = { status: number; answer?: object; problem?: object; replayed?: boolean };
  let calls = Array.from({ length: 5 }, () => world.newCall("bob"));
  for (let tries = 0; calls.length > 0 && tries < 4; tries++, await delay(200)) {
    const commands = calls.map(({ command }) => ({ idempotencyKey: `op-${command.op}`, command }));
    const reply = await world.post<{ outcomes?: Outcome[] }>(world.anyServer(), "bob", "/commands/batch", { commands });
    const { outcomes = [] } = reply.body;
    // Only first tries count, because an abandoned request may still arrive between the items of its repetition.
    if (tries === 0) batches.push(commands.filter((_, at) => outcomes[at]?.status === 200).map((c) => c.command.op));
    calls = calls.filter((call, at) => {
      const own = outcomes[at];
      return !world.replied(call, own === undefined ? reply : { status: own.status, body: own.answer ?? own.problem });
    });
  }
}

function keptAnswers(history: History, { answers }: Call): Call["answers"] {
  return answers.filter((answer) => lostIn(history, answer) === undefined);
}

function entriesByOp(history: History): ReadonlyMap<number, readonly JournalEntry[]> {
  const entries = history.journal.filter((entry) => callOf(history, entry) !== undefined);
  return groupBy(entries, ({ op }) => op);
}

function* wrongCalls(
  history: History,
  isWrong: (call: Call, entries: readonly JournalEntry[]) => boolean,
): Iterable<Finding> {
  const byOp = entriesByOp(history);
  for (const call of allCalls(history)) {
    const entries = byOp.get(call.command.op) ?? [];
    if (isWrong(call, entries)) yield finding(call.sentAt, "", call, entries);
  }
}

function* disorder(
  history: History,
  sequences: readonly (readonly number[])[],
  isComparable: (one: JournalEntry, other: JournalEntry) => boolean,
): Iterable<Finding> {
  const byOp = entriesByOp(history);
  for (const ops of sequences) {
    for (const [first, second] of pairs(ops.flatMap((op) => byOp.get(op)?.[0] ?? [])))
      if (first.seq > second.seq && isComparable(first, second)) yield finding(first.readAt, "", first, second);
  }
}
