import { checkSnapshotView, typed } from "hawser/server";
import { expect, test } from "vitest";
import * as keyValue from "../../examples/key-value/generated/codec.ts";
import { KeyValueStore, storeCodec } from "../../examples/key-value/state-machine.ts";
import type { LogRecord } from "../../generated/log/messages.ts";
import { ReplicatedState } from "../../runtime/protocol/replicated/replicated-state.ts";
import type { StateMachine } from "../../runtime/protocol/replicated/state-machine.ts";

type Session = "reader" | "writer";

/** A log with two sessions: one that watches, and one that writes. */
class Log {
  readonly #replicated: ReplicatedState;
  #index = 0;
  #requestId = 0;

  constructor(stateMachine: StateMachine) {
    this.#replicated = new ReplicatedState(stateMachine);
    this.#append({ type: "CreateSession", sessionId: "reader", nonce: 1n, capabilities: { reads: "rarely" } });
    this.#append({ type: "CreateSession", sessionId: "writer", nonce: 2n, capabilities: {} });
  }

  command(sessionId: Session, payload: Uint8Array): void {
    this.#requestId += 1;
    const ids = { firstRequestId: this.#requestId, lowestPendingRequestId: this.#requestId };
    this.#append({ type: "Commands", sessionId, ...ids, payloads: [payload] });
  }

  /** The server requests that a session has not read yet. */
  unread(sessionId: Session): readonly Uint8Array[] {
    return this.#replicated.sessions.get(sessionId)?.outbox.map(({ payload }) => payload) ?? [];
  }

  #append(record: LogRecord): void {
    this.#index += 1;
    this.#replicated.applyEntry({ index: this.#index, proposedAt: 0, records: [record] });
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

test("key-value: a watcher is told each change, and snapshots keep the watchers", async () => {
  const machine = typed(storeCodec, new KeyValueStore());
  const log = new Log(machine);
  const set = (key: string, value: string) =>
    log.command("writer", keyValue.encodeCommandMessage({ type: "Set", key, value }));
  const told = () => log.unread("reader").map((payload) => keyValue.decodeNotificationMessage(payload));
  for (const key of ["a", "b"]) log.command("reader", keyValue.encodeCommandMessage({ type: "Watch", key }));
  for (const value of ["1", "2", "3", "4"]) set("a", value);
  set("b", "5");
  expect(told().map(({ value }) => value)).toEqual(["1", "2", "3", "4", "5"]);

  const [taken, copied] = await snapshots(machine, typed(storeCodec, new KeyValueStore()));
  expect(copied).toEqual(taken);

  await checkSnapshotView(machine, () => set("c", "6"));
});
