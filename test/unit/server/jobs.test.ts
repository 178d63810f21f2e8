import { type CommandContext, jobsOf, type StateMachine, typed } from "hawser/server";
import { expect, test } from "vitest";
import { ReplicatedState } from "../../../runtime/protocol/replicated/replicated-state.ts";

const piece = () => Uint8Array.of(7);
const rest = { query: piece, snapshot: () => [], restore: async () => {} };

function adding(add: (context: CommandContext) => unknown): StateMachine {
  return { ...rest, apply: (_command, context) => Uint8Array.of(Number(add(context))) };
}

/** The state after one command of a session that can do the work `a`. */
function after(machine: StateMachine): ReplicatedState {
  const state = new ReplicatedState(machine);
  const session = { type: "CreateSession", sessionId: "s", nonce: 1n, capabilities: { a: "1" } } as const;
  const ids = { sessionId: "s", firstRequestId: 1, lowestPendingRequestId: 1 };
  state.applyEntry({ index: 1, proposedAt: 0, format: 2, records: [session] });
  state.applyEntry({
    index: 2,
    proposedAt: 0,
    format: 2,
    records: [{ type: "Commands", ...ids, payloads: [piece()] }],
  });
  return state;
}

test("a job has counted attempts without any options, and other work has none", () => {
  const job = after(adding((context) => jobsOf(context).add("a", piece)));
  expect(job.attempt(1)).toMatchObject({ attempt: 1, endsAtUnixMs: 300_000 });
  expect(after(adding(({ work }) => work.add("a", piece))).jobs.get(1)).toMatchObject({ policy: undefined });
});

test("a typed job is a message of the codec's part work", () => {
  const work = { encode: (value: number) => Uint8Array.of(value), decode: (bytes: Uint8Array) => Number(bytes[0]) };
  const serverRequest = { encode: (text: string) => Buffer.from(text) };
  const machine = typed(
    { work, serverRequest },
    {
      ...rest,
      apply(command, context) {
        jobsOf(context).add("a", (workId) => 10 * workId);
        // @ts-expect-error A server request is no job.
        jobsOf(context).add("b", () => "text");
        return command;
      },
    },
  );
  expect(after(machine).attempt(1)?.payload).toEqual(Uint8Array.of(10));
});
