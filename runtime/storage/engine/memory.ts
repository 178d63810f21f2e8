import { nextTurn } from "../../shared/shell/next-turn.ts";
import type { ConsensusEngine, Entry } from "./consensus.ts";
import type { LogStore, StoredLog } from "./log-store.ts";
import { SingleMemberEngine } from "./single-member-engine.ts";

/**
 * Creates an engine that stores nothing. It has one member, which always leads, and keeps every rule of
 * `ConsensusEngine` except durability. Use it for examples and tests, and for services whose state may end with the
 * process.
 *
 * A process never reads an entry a second time, so even the log is not kept, and memory does not grow.
 *
 * @example
 * ```ts
 * await startServer({ memberId: "a", address: "tcp://127.0.0.1:0", engine: memoryEngine(), stateMachine });
 * ```
 */
export function memoryEngine(): ConsensusEngine {
  return new SingleMemberEngine(new DiscardingStore());
}

/** A store that keeps nothing. */
class DiscardingStore implements LogStore {
  #appends = 0;

  async open(): Promise<StoredLog> {
    await nextTurn();
    return { term: 0, lastIndex: 0, snapshot: undefined };
  }

  entry(index: number): Entry {
    throw new RangeError(`entry ${index} is not stored: the memory engine keeps nothing`);
  }

  async claim(): Promise<number> {
    await nextTurn();
    return 0;
  }

  confirmClaim(): void {}

  /**
   * Only some appends wait for a turn of the event loop, because a turn takes a third as long as a single command. If
   * none waited, commands that cause more commands could starve timers and sockets.
   */
  append(): Promise<void> {
    this.#appends += 1;
    return this.#appends % APPENDS_IN_A_ROW === 0 ? nextTurn() : DONE;
  }

  async saveSnapshot(_index: number, chunks: AsyncIterable<Uint8Array>): Promise<void> {
    // The chunks are read to the end, so that the state machine gets the same calls as with a real store.
    for await (const _chunk of chunks) await nextTurn();
  }

  async close(): Promise<void> {}
}

const DONE = Promise.resolve();
const APPENDS_IN_A_ROW = 16;
