import type { CommandContext, TypedCommandContext, TypedStateMachine } from "hawser/server";
import type { serverCodec } from "./generated/codec.ts";
import type {
  CommandMessage,
  QueryMessage,
  QueryResultMessage,
  ResultMessage,
  SnapshotMessage,
} from "./generated/messages.ts";

/** The state of a member after a log entry. */
export interface Checkpoint {
  readonly index: number;
  /** A digest of everything that was applied, in order. It is equal on members that applied the same entries. */
  readonly digest: number;
}

/**
 * Registers that clients write, compare and read, and a journal of every applied command. A lost command is missing in
 * the journal, and one that was applied twice appears twice.
 */
export class Registers implements TypedStateMachine<typeof serverCodec> {
  /** Each release keeps the behaviour of all earlier ones. The version in force is part of the digest. */
  readonly version: number;
  readonly oldestVersion = 1;
  readonly #reached: (checkpoint: Checkpoint) => void;
  readonly #registers = new Map<string, number>();
  #journal: number[] = [];
  #index = 0;
  #digest = 0;

  /** `reached` is called with the state after every so many entries, the same entries on each member. */
  constructor(version: number, reached: (checkpoint: Checkpoint) => void) {
    this.version = version;
    this.#reached = reached;
  }

  get checkpoint(): Checkpoint {
    return { index: this.#index, digest: this.#digest };
  }

  apply(command: CommandMessage, context: TypedCommandContext<typeof serverCodec>): ResultMessage {
    if (Math.floor(context.index / CHECKPOINT_ENTRIES) > Math.floor(this.#index / CHECKPOINT_ENTRIES)) {
      this.#reached(this.checkpoint);
    }
    const held = this.#registers.get(command.key) ?? 0;
    const isDone = command.type === "Write" || held === command.expected;
    if (isDone) this.#registers.set(command.key, command.serial);
    this.#journal.push(command.serial);
    this.#mix(command.serial, Number(isDone), context);
    return command.type === "Write" ? { type: "Written" } : { type: "Swapped", isDone };
  }

  query(query: QueryMessage): QueryResultMessage {
    if (query.type === "Read") return { type: "Holds", serial: this.#registers.get(query.key) ?? 0 };
    return { type: "Journal", serials: this.#journal.slice(query.from, query.from + JOURNAL_PART) };
  }

  *snapshot(): Generator<SnapshotMessage> {
    yield { type: "Position", ...this.checkpoint };
    for (const [key, serial] of this.#registers) yield { type: "Register", key, serial };
    for (let from = 0; from < this.#journal.length; from += JOURNAL_PART) {
      yield { type: "JournalPart", serials: this.#journal.slice(from, from + JOURNAL_PART) };
    }
  }

  async restore(chunks: AsyncIterable<SnapshotMessage>): Promise<void> {
    this.#registers.clear();
    this.#journal = [];
    for await (const chunk of chunks) {
      if (chunk.type === "Register") this.#registers.set(chunk.key, chunk.serial);
      else if (chunk.type === "JournalPart") this.#journal.push(...chunk.serials);
      else [this.#index, this.#digest] = [chunk.index, chunk.digest];
    }
  }

  #mix(
    serial: number,
    isDone: number,
    { index, requestId, version }: Pick<CommandContext, "index" | "requestId" | "version">,
  ): void {
    this.#index = index;
    for (const value of [serial, isDone, index, requestId, version]) {
      this.#digest = (Math.imul(this.#digest ^ value, 0x01000193) + 0x9e37) >>> 0;
    }
  }
}

/** Often enough to locate a difference between members. */
const CHECKPOINT_ENTRIES = 50;
/** This many entries fit a chunk of a snapshot, and an answer. */
const JOURNAL_PART = 5_000;
