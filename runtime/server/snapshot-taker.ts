import type { ServerReport } from "../protocol/server/server-events.ts";
import { Alarm } from "../shell/alarm.ts";
import { inNextTurn } from "../shell/next-turn.ts";
import type { ConsensusEngine } from "./consensus.ts";
import { limits } from "./limits.ts";
import { type ReplicatedState, type StateView, snapshotChunks, viewOf } from "./snapshot.ts";

/** Options of `SnapshotTaker`. */
export interface SnapshotTakerOptions {
  readonly engine: Pick<ConsensusEngine, "saveSnapshot">;
  readonly state: ReplicatedState;
  /** Number of entries, and bytes of entries, after which a snapshot is due. */
  readonly snapshotEntries: number;
  readonly snapshotBytes: number;
  readonly onReport: (report: ServerReport) => void;
  /** Tries to add an entry to the log. */
  readonly addEntry: () => void;
  /** Whether this member may save a snapshot of its present state. */
  readonly maySave: () => boolean;
}

/**
 * Takes snapshots of the replicated state, one at a time.
 *
 * If the state machine has the method `snapshotView`, entries are applied while the snapshot is read and stored.
 * Otherwise entries wait until the state machine has returned its whole state. The taker reads ahead of the engine then,
 * so entries wait for the disk only if the state is longer than `limits.snapshotAheadBytesMax`.
 *
 * If the state machine returns nothing for `limits.snapshotSilenceMaxMs`, or if the server stops while it is still
 * working, the snapshot fails and the log is kept.
 */
export class SnapshotTaker {
  readonly #options: SnapshotTakerOptions;
  readonly #alarm = new Alarm(() => this.#lookAtStateMachine());
  readonly #requestAlarm = new Alarm(() => this.#takeRequested());
  #isRequested = false;
  /** The next requested snapshot is not taken before this instant. */
  #requestDueAt = Number.NEGATIVE_INFINITY;
  #reading: Promise<void> | undefined;
  #entries = 0;
  #bytes = 0;
  #isRunning = false;
  #isStopped = false;
  /** No snapshot is taken before this instant, so that long snapshots do not follow each other at once. */
  #restsUntil = Number.NEGATIVE_INFINITY;
  /** When the wait for the state machine began, in monotonic milliseconds, and how to end it. */
  #waiting: { readonly since: number; readonly giveUp: (error: Error) => void } | undefined;

  constructor(options: SnapshotTakerOptions) {
    this.#options = options;
  }

  /** Notes that an entry of this length was applied. */
  applied(byteLength: number): void {
    this.#entries += 1;
    this.#bytes += byteLength;
  }

  /** Begins to count again, because the present state is that of a snapshot. */
  restored(): void {
    this.#entries = 0;
    this.#bytes = 0;
  }

  /** Whether the next snapshot is due. */
  get isDue(): boolean {
    const { snapshotEntries, snapshotBytes } = this.#options;
    if (this.#isRunning || (this.#entries < snapshotEntries && this.#bytes < snapshotBytes)) return false;
    return performance.now() >= this.#restsUntil;
  }

  /** While the state machine returns its state for a requested snapshot, the state must not change until this resolves. */
  get reading(): Promise<void> | undefined {
    return this.#reading;
  }

  /** Takes a snapshot soon, although none is due and no entry may follow. */
  request(): void {
    if (this.#isRequested) return;
    this.#isRequested = true;
    inNextTurn(() => this.#takeRequested());
  }

  #takeRequested(): void {
    const { state, maySave } = this.#options;
    const index = state.table.appliedIndex;
    const now = performance.now();
    if (this.#isStopped) return;
    if (this.#isRunning || now < this.#requestDueAt) {
      this.#requestAlarm.set(this.#isRunning ? now + SHORT_MS : this.#requestDueAt);
      return;
    }
    this.#isRequested = false;
    if (index === 0 || !maySave()) return;
    this.#requestDueAt = now + SHORT_MS;
    this.#reading = this.take(index)?.then(() => {
      this.#reading = undefined;
    });
  }

  /** Stores the state after entry `index`. If this returns a promise, no entry may be applied until it has resolved. */
  take(index: number): Promise<void> | undefined {
    this.restored();
    let view: StateView;
    try {
      view = viewOf(this.#options.state);
    } catch (error) {
      this.#options.onReport({ type: "snapshotFailed", index, error });
      return undefined;
    }
    this.#isRunning = true;
    const read = new Promise<void>((resolve) => void this.#save(index, view, resolve));
    return view.isStable ? undefined : read;
  }

  async #save(index: number, view: StateView, read: () => void): Promise<void> {
    const began = performance.now();
    try {
      await this.#options.engine.saveSnapshot(index, this.#chunks(view, read));
    } catch (error) {
      // Ignore snapshots that the server's stop has interrupted, because the next start takes another.
      if (!this.#isStopped || error instanceof SilentStateMachineError) {
        this.#options.onReport({ type: "snapshotFailed", index, error });
      }
    } finally {
      view.sessions.return();
      const now = performance.now();
      this.#restsUntil = now + Math.max(0, now - began - SHORT_MS);
      this.#isRunning = false;
      read();
    }
  }

  /** Stops without waiting for a state machine that has not returned its whole state. */
  stop(): void {
    this.#isStopped = true;
    this.#alarm.clear();
    this.#requestAlarm.clear();
    this.#giveUp();
  }

  /** Passes the chunks of the state on. `read` is called when the state machine has returned all of them. */
  async *#chunks(view: StateView, read: () => void): AsyncGenerator<Uint8Array> {
    const chunks = snapshotChunks(view);
    let aheadBytesMax = view.isStable ? 0 : limits.snapshotAheadBytesMax;
    const ahead: Uint8Array[] = [];
    let aheadBytes = 0;
    let isRead = false;
    try {
      for (;;) {
        while (!isRead && (ahead.length === 0 || aheadBytes < aheadBytesMax)) {
          const next = await this.#next(chunks);
          if (next.done === true) {
            isRead = true;
            read();
          } else {
            ahead.push(next.value);
            aheadBytes += next.value.length;
          }
        }
        // A longer state is not read ahead any more, because chunks that wait for long burden the garbage collector.
        if (!isRead) aheadBytesMax = 0;
        const chunk = ahead.shift();
        if (chunk === undefined) break;
        aheadBytes -= chunk.length;
        yield chunk;
      }
      // The snapshot does not hold the time of its last entry. This entry does, so the next leader's time cannot
      // begin earlier.
      this.#options.addEntry();
    } finally {
      read();
      // If the state machine is no longer waited for, this promise may never settle.
      chunks.return(undefined).catch(() => {});
    }
  }

  #next(chunks: AsyncGenerator<Uint8Array>): Promise<IteratorResult<Uint8Array>> {
    return new Promise<IteratorResult<Uint8Array>>((resolve, reject) => {
      const since = performance.now();
      this.#waiting = { since, giveUp: reject };
      this.#alarm.set(since + limits.snapshotSilenceMaxMs);
      chunks.next().then(resolve, reject);
    }).finally(() => {
      this.#waiting = undefined;
    });
  }

  /**
   * Checks how long the state machine has been silent. The alarm is not set again for each chunk, so it may ring after
   * the chunk has already come.
   */
  #lookAtStateMachine(): void {
    if (this.#waiting === undefined) return;
    const endsAt = this.#waiting.since + limits.snapshotSilenceMaxMs;
    if (performance.now() < endsAt) this.#alarm.set(endsAt);
    else this.#giveUp();
  }

  #giveUp(): void {
    if (this.#waiting === undefined) return;
    const { since, giveUp } = this.#waiting;
    giveUp(new SilentStateMachineError(performance.now() - since));
  }
}

/** The state machine did not return its whole state in time. */
class SilentStateMachineError extends Error {
  constructor(silentMs: number) {
    const silence = `the state machine has returned no chunk of its state for ${Math.round(silentMs)} ms`;
    super(`${silence}. Without snapshotView() no command is applied until it ends, so it must not wait for anything`);
  }
}

/** A snapshot that takes longer than this is followed by a rest of about the same length. */
const SHORT_MS = 1_000;
