import { describe, expect, test } from "vitest";
import type { LogRecord } from "../../../generated/log/messages.ts";
import { ReplicatedState, type StateEffect } from "../../../runtime/protocol/replicated/replicated-state.ts";
import type { CommandContext, StateMachine } from "../../../runtime/protocol/replicated/state-machine.ts";

/** Lengths above and below the limit for cheap copies in V8. */
const lengths = [4, 200, 5_000];

/** An application that reuses one buffer for everything. */
class Thrifty implements StateMachine {
  readonly buffer: Uint8Array<ArrayBuffer>;
  #count = 0;

  constructor(length: number) {
    this.buffer = new Uint8Array(length);
  }

  next(): Uint8Array {
    this.#count += 1;
    return this.buffer.fill(this.#count);
  }

  apply(_command: Uint8Array, { send, session, work }: CommandContext): Uint8Array {
    send(session.sessionId, this.next());
    work.add("a", () => this.next());
    return this.next();
  }

  query(): Uint8Array {
    return this.next();
  }

  snapshot(): [] {
    return [];
  }

  async restore(): Promise<void> {}
}

function tableOf(machine: StateMachine): ReplicatedState {
  const replicated = new ReplicatedState(machine);
  append(replicated, 1, { type: "CreateSession", sessionId: "s1", nonce: 1n, capabilities: { a: "1" } });
  return replicated;
}

function append(replicated: ReplicatedState, index: number, record: LogRecord): readonly StateEffect[] {
  return replicated.applyEntry({ index, proposedAt: 0, records: [record] });
}

function commands(firstRequestId: number, count: number): LogRecord {
  const payloads = Array.from({ length: count }, () => Uint8Array.of(7));
  return { type: "Commands", sessionId: "s1", firstRequestId, lowestPendingRequestId: 1, payloads };
}

/** The number with which bytes are filled. */
function numbersOf(list: readonly (Uint8Array | undefined)[], length: number): readonly unknown[] {
  return list.map((bytes) => (bytes?.length === length && bytes.every((byte) => byte === bytes[0]) ? bytes[0] : bytes));
}

describe.each(lengths)("a state machine that uses one buffer of %i bytes again and again", (length) => {
  test("has each result answered, and kept, as it was", () => {
    const machine = new Thrifty(length);
    const replicated = tableOf(machine);
    const answers = append(replicated, 2, commands(1, 5)).find(({ type }) => type === "respond");
    append(replicated, 3, commands(6, 1));
    machine.buffer.fill(99);
    const kept = [...(replicated.sessions.get("s1")?.responses ?? [])].map(({ result }) => result);
    expect(numbersOf(kept, length)).toEqual([3, 6, 9, 12, 15, 18]);
    if (answers?.type !== "respond") throw new Error("commands are answered");
    expect(numbersOf(answers.results, length)).toEqual([3, 6, 9, 12, 15]);
  });

  test("has each server request and job delivered as it was", () => {
    const machine = new Thrifty(length);
    const replicated = tableOf(machine);
    append(replicated, 2, commands(1, 3));
    structuredClone(machine.buffer, { transfer: [machine.buffer.buffer] });
    const sent = replicated.sessions.get("s1")?.outbox.map(({ payload }) => payload) ?? [];
    expect(numbersOf(sent, length)).toEqual([1, 2, 4, 5, 7, 8]);
    const work = [...replicated.snapshot()].flatMap((record) => (record.type === "Work" ? [record.payload] : []));
    expect(numbersOf(work, length)).toEqual([2, 5, 8]);
  });

  test("has queries answered as they were", () => {
    const replicated = tableOf(new Thrifty(length));
    expect(numbersOf([replicated.query(Uint8Array.of(1)), replicated.query(Uint8Array.of(1))], length)).toEqual([1, 2]);
  });
});

test("a result whose memory was transferred before is none, and harms nobody else", () => {
  const machine = new Thrifty(100);
  const gone = new Uint8Array(100);
  structuredClone(gone, { transfer: [gone.buffer] });
  machine.apply = () => gone;
  const replicated = tableOf(machine);
  expect(append(replicated, 2, commands(1, 1))).toMatchObject([
    { type: "stateMachineError", call: "apply", index: 2 },
    { type: "evicted", requestId: 1 },
  ]);
});

test("a table that was restored does not need the memory of its snapshot", () => {
  const machine = new Thrifty(100);
  const replicated = tableOf(machine);
  append(replicated, 2, commands(1, 2));
  const records = [...replicated.snapshot()];
  const restored = tableOf(new Thrifty(100));
  restored.restore(2, records);
  for (const record of records) {
    if ("payload" in record) record.payload.fill(99);
    if (record.type === "Response") record.result?.fill(99);
  }
  const session = restored.sessions.get("s1");
  expect(
    numbersOf(
      [...(session?.responses ?? [])].map(({ result }) => result),
      100,
    ),
  ).toEqual([3, 6]);
  expect(numbersOf(session?.outbox.map(({ payload }) => payload) ?? [], 100)).toEqual([1, 2, 4, 5]);
});

test("results that are kept alone have no more memory than they need", () => {
  const replicated = tableOf(new Thrifty(200));
  append(replicated, 2, commands(1, 1));
  append(replicated, 3, commands(2, 10));
  const memory = new Set([...(replicated.sessions.get("s1")?.responses ?? [])].map(({ result }) => result?.buffer));
  expect([...memory].map((buffer) => buffer?.byteLength)).toEqual([200, 2_000]);
});
