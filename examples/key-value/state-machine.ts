import type { SessionInfo, TypedApplyContext, TypedCommandContext, TypedStateMachine } from "hawser/server";
import { notificationMessageCodec, serverCodec } from "./generated/codec.ts";
import type { CommandMessage, QueryMessage, QueryResultMessage, SnapshotMessage } from "./generated/messages.ts";

/** The codec for `typed`. The store's server requests are the messages of the family `notification`. */
export const storeCodec: typeof serverCodec & { readonly serverRequest: typeof notificationMessageCodec } = {
  ...serverCodec,
  serverRequest: notificationMessageCodec,
};

type Context = TypedApplyContext<typeof storeCodec>;

/** The replicated store: keys with their values, and which sessions watch which keys. */
export class KeyValueStore implements TypedStateMachine<typeof storeCodec> {
  readonly #values = new Map<string, string>();
  readonly #watchers = new Map<string, Set<string>>();
  /** For each session, the watched keys whose newest value it has not been told. */
  readonly #news = new Map<string, Set<string>>();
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
        for (const sessionId of this.#watchers.get(command.key) ?? []) addTo(this.#news, sessionId, command.key);
        break;
      case "Watch":
        addTo(this.#watchers, command.key, context.session.sessionId);
        break;
    }
    this.#tellNews(context);
    return NOTHING;
  }

  query({ key }: QueryMessage): QueryResultMessage {
    const value = this.#values.get(key);
    return value === undefined ? { type: "Absent" } : { type: "Present", value };
  }

  sessionEnded({ sessionId }: SessionInfo): void {
    this.#news.delete(sessionId);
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
    // A watcher with news gets a second `Watcher` message, because the frozen schema can have no new one.
    for (const [sessionId, keys] of this.#news) {
      for (const key of keys) yield { type: "Watcher", key, sessionId };
    }
  }

  /** Commands continue during a snapshot, because the messages refer to strings only. */
  snapshotView(): readonly SnapshotMessage[] {
    return [...this.snapshot()];
  }

  async restore(chunks: AsyncIterable<SnapshotMessage>): Promise<void> {
    for (const part of [this.#values, this.#watchers, this.#news]) part.clear();
    for await (const chunk of chunks) {
      if (chunk.type === "Value") this.#values.set(chunk.key, chunk.value);
      else if (this.#watchers.get(chunk.key)?.has(chunk.sessionId)) addTo(this.#news, chunk.sessionId, chunk.key);
      else addTo(this.#watchers, chunk.key, chunk.sessionId);
    }
  }

  /**
   * Tells sessions the news that they have not received. `send` returns false if a session has left too many
   * notifications unread. Its news then wait for a later command. Values in between may be lost, the newest value never
   * is.
   */
  #tellNews({ send }: Context): void {
    for (const [sessionId, keys] of this.#news) {
      for (const key of keys) {
        if (!send(sessionId, { type: "Notification", key, value: this.#values.get(key) ?? "" })) break;
        keys.delete(key);
      }
      if (keys.size === 0) this.#news.delete(sessionId);
    }
  }
}

function addTo(sets: Map<string, Set<string>>, name: string, member: string): void {
  const members = sets.get(name) ?? new Set();
  sets.set(name, members.add(member));
}

const NOTHING = new Uint8Array(0);
