import type { SessionInfo, TypedCommandContext, TypedStateMachine } from "hawser/server";
import { notificationMessageCodec, serverCodec } from "./generated/codec.ts";
import type { CommandMessage, QueryMessage, QueryResultMessage, SnapshotMessage } from "./generated/messages.ts";

/** The codec for `typed`. The store's server requests are the messages of the family `notification`. */
export const storeCodec: typeof serverCodec & { readonly serverRequest: typeof notificationMessageCodec } = {
  ...serverCodec,
  serverRequest: notificationMessageCodec,
};

/** The replicated store: keys with their values, and which sessions watch which keys. */
export class KeyValueStore implements TypedStateMachine<typeof storeCodec> {
  readonly #values = new Map<string, string>();
  readonly #watchers = new Map<string, Set<string>>();
  #commandCount = 0;

  /** Number of commands that this process has applied. It is not replicated. */
  get commandCount(): number {
    return this.#commandCount;
  }

  apply(command: CommandMessage, context: TypedCommandContext<typeof storeCodec>): Uint8Array {
    this.#commandCount += 1;
    switch (command.type) {
      case "Set":
        this.#values.set(command.key, command.value);
        for (const sessionId of this.#watchers.get(command.key) ?? [])
          context.send(sessionId, { type: "Notification", key: command.key, value: command.value });
        break;
      case "Watch":
        addTo(this.#watchers, command.key, context.session.sessionId);
        break;
    }
    return NOTHING;
  }

  query({ key }: QueryMessage): QueryResultMessage {
    const value = this.#values.get(key);
    return value === undefined ? { type: "Absent" } : { type: "Present", value };
  }

  sessionEnded({ sessionId }: SessionInfo): void {
    for (const [key, sessionIds] of this.#watchers) {
      sessionIds.delete(sessionId);
      if (sessionIds.size === 0) this.#watchers.delete(key);
    }
  }

  *snapshot(): Generator<SnapshotMessage> {
    for (const [key, value] of this.#values) yield { type: "Value", key, value };
    for (const [key, sessionIds] of this.#watchers) {
      for (const sessionId of sessionIds) yield { type: "Watcher", key, sessionId };
    }
  }

  /** Commands continue during a snapshot, because the messages refer to strings only. */
  snapshotView(): readonly SnapshotMessage[] {
    return [...this.snapshot()];
  }

  async restore(chunks: AsyncIterable<SnapshotMessage>): Promise<void> {
    for (const part of [this.#values, this.#watchers]) part.clear();
    for await (const chunk of chunks) {
      if (chunk.type === "Value") this.#values.set(chunk.key, chunk.value);
      else addTo(this.#watchers, chunk.key, chunk.sessionId);
    }
  }
}

function addTo(sets: Map<string, Set<string>>, name: string, member: string): void {
  const members = sets.get(name) ?? new Set();
  sets.set(name, members.add(member));
}

const NOTHING = new Uint8Array(0);
