import type { TypedStateMachine } from "hawser/server";
import type { serverCodec } from "./generated/codec.ts";
import type {
  CommandMessage,
  QueryMessage,
  QueryResultMessage,
  ResultMessage,
  SnapshotMessage,
} from "./generated/messages.ts";

/**
 * The state, and how commands change it. Every server applies the same commands in the same order and must reach the
 * same state. So this class must not use the time, random numbers or I/O.
 */
export class Warehouse implements TypedStateMachine<ReturnType<typeof serverCodec>> {
  /** Raise this when a release changes what a command does. README.md shows how. */
  readonly version = 1;
  readonly #counts = new Map<string, number>();

  /** Applies a command. To refuse it, throw before you change anything. */
  apply(command: CommandMessage): ResultMessage {
    const { type } = command;
    switch (type) {
      case "Add": {
        const count = this.#countOf(command.item) + command.count;
        if (!Number.isSafeInteger(count)) throw new Error(`there is no room for ${command.count} more`);
        this.#counts.set(command.item, count);
        return { type: "Done", count };
      }
      default:
        return noCaseFor(type);
    }
  }

  /** Answers a query. It must not change the state. */
  query(query: QueryMessage): QueryResultMessage {
    const { type } = query;
    switch (type) {
      case "Read":
        return { type: "Stock", count: this.#countOf(query.item) };
      default:
        return noCaseFor(type);
    }
  }

  /** Yields the whole state in pieces. */
  *snapshot(): Generator<SnapshotMessage> {
    for (const [item, count] of this.#counts) yield { type: "Entry", item, count };
  }

  /** The same pieces, collected at once, so that commands can go on while the server stores them. */
  snapshotView(): readonly SnapshotMessage[] {
    return [...this.snapshot()];
  }

  /** Replaces the state by the pieces that `snapshot` gave. */
  async restore(chunks: AsyncIterable<SnapshotMessage>): Promise<void> {
    this.#counts.clear();
    for await (const { item, count } of chunks) this.#counts.set(item, count);
  }

  #countOf(item: string): number {
    return this.#counts.get(item) ?? 0;
  }
}

/** Does not compile while a message of schema.yaml has no case. Add the case there. */
function noCaseFor(type: never): never {
  throw new Error(`src/state-machine.ts has no case for ${type}`);
}
