import { checkSnapshotView, typed } from "hawser/server";
import { expect, test } from "vitest";
import * as keyValue from "../../examples/key-value/generated/codec.ts";
import { KeyValueStore, storeCodec } from "../../examples/key-value/state-machine.ts";
import * as work from "../../examples/work-queue/generated/codec.ts";
import { RESIZE, WorkQueue } from "../../examples/work-queue/work-queue.ts";
import type { LogRecord } from "../../generated/log/messages.ts";
import { limits } from "../../runtime/limits.ts";
import { SessionTable } from "../../runtime/protocol/replicated/session-table.ts";
import type { StateMachine } from "../../runtime/protocol/replicated/state-machine.ts";

/** What the examples do when a session leaves more server requests unread than the cluster keeps for it. */
const lowered = { ...limits, serverRequestsPendingMax: 2 };

type Session = "reader" | "worker";

/** A log with two sessions: one that rarely reads, and one that works. */
class Log {
  readonly #table: SessionTable;
  #index = 0;
  #requestId = 0;

  constructor(stateMachine: StateMachine) {
    this.#table = new SessionTable(stateMachine, lowered);
    this.#append({ type: "CreateSession", sessionId: "reader", nonce: 1n, capabilities: { reads: "rarely" } });
    this.#append({ type: "CreateSession", sessionId: "worker", nonce: 2n, capabilities: { [RESIZE]: "anna" } });
  }

  command(sessionId: Session, payload: Uint8Array): void {
    this.#requestId += 1;
    const ids = { firstRequestId: this.#requestId, lowestPendingRequestId: this.#requestId };
    this.#append({ type: "Commands", sessionId, ...ids, payloads: [payload] });
  }

  /** The server requests that a session has not read yet. */
  unread(sessionId: Session): readonly Uint8Array[] {
    return this.#table.sessions.get(sessionId)?.outbox.map(({ payload }) => payload) ?? [];
  }

  /** The session reads everything. */
  read(sessionId: Session): void {
    const requestId = this.#table.sessions.get(sessionId)?.outbox.at(-1)?.requestId ?? 0;
    this.#append({ type: "AckServerRequest", sessionId, requestId });
  }

  #append(record: LogRecord): void {
    this.#index += 1;
    this.#table.applyEntry({ index: this.#index, proposedAt: 0, records: [record] });
  }
}

/** The snapshot of `machine`, and that of `copy` after it was restored from the first one. */
async function snapshots(machine: StateMachine, copy: StateMachine): Promise<readonly (readonly Uint8Array[])[]> {
  const taken = await chunksOf(machine);
  async function* chunks(): AsyncGenerator<Uint8Array> {
    yield* taken;
  }
  await copy.restore(chunks());
  return [taken, await chunksOf(copy)];
}

async function chunksOf(machine: StateMachine): Promise<readonly Uint8Array[]> {
  const chunks: Uint8Array[] = [];
  for await (const chunk of machine.snapshot()) chunks.push(chunk);
  return chunks;
}

test("key-value: a watcher that did not keep up is told the newest value of each key", async () => {
  const machine = typed(storeCodec, new KeyValueStore());
  const log = new Log(machine);
  const set = (key: string, value: string) =>
    log.command("worker", keyValue.encodeCommandMessage({ type: "Set", key, value }));
  const told = () => log.unread("reader").map((payload) => keyValue.decodeNotificationMessage(payload));
  for (const key of ["a", "b"]) log.command("reader", keyValue.encodeCommandMessage({ type: "Watch", key }));
  for (const value of ["1", "2", "3", "4"]) set("a", value);
  set("b", "5");
  expect(told().map(({ value }) => value)).toEqual(["1", "2"]);

  const [taken, copied] = await snapshots(machine, typed(storeCodec, new KeyValueStore()));
  expect(copied).toEqual(taken);

  await checkSnapshotView(machine, () => {
    log.read("reader");
    set("c", "6");
  });
  expect(told().map(({ key, value }) => key + value)).toEqual(["a4", "b5"]);
});

test("work-queue: a customer that did not keep up is told of every picture", async () => {
  const machine = typed(work.serverCodec, new WorkQueue());
  const log = new Log(machine);
  const command = (session: Session, message: Parameters<typeof work.encodeCommandMessage>[0]) =>
    log.command(session, work.encodeCommandMessage(message));
  const told = () => log.unread("reader").map((payload) => work.decodeServerRequestMessage(payload));
  for (const picture of ["a", "b", "c"]) command("reader", { type: "Resize", picture });
  for (const workId of [1, 2, 3]) {
    command("worker", { type: "Done", workId });
    log.read("worker");
  }
  const resized = (picture: string) => ({ type: "Resized", picture, worker: "anna" });
  expect(told()).toEqual([resized("a"), resized("b")]);

  const [taken, copied] = await snapshots(machine, typed(work.serverCodec, new WorkQueue()));
  expect(copied).toEqual(taken);

  await checkSnapshotView(machine, () => {
    log.read("reader");
    command("reader", { type: "Resize", picture: "d" });
  });
  expect(told()).toEqual([resized("c")]);
});
