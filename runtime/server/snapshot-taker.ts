import { type ConsensusEngine, NotLeaderError, UnavailableError } from "../engine/consensus.ts";
import type { ServerReport } from "../protocol/server/server-events.ts";
import { Alarm } from "../shell/alarm.ts";
import { inNextTurn } from "../shell/next-turn.ts";
import { withTimeout } from "../shell/with-timeout.ts";
import { EmptyStateError, refusingEmptyState } from "./empty-state.ts";
import { limits } from "./limits.ts";
import { type MemberState, type SnapshotView, snapshotChunks, viewOf } from "./snapshot.ts";

/** Options of `SnapshotTaker`. */
export interface SnapshotTakerOptions {
  readonly engine: Pick<ConsensusEngine, "saveSnapshot">;
  readonly state: MemberState;
  /** Number of entries, and bytes of entries, after which a snapshot is due. */
  readonly snapshotEntries: number;
  readonly snapshotBytes: number;
  /** How many times `snapshotEntries` a large state may wait. */
  readonly snapshotStretchMax: number;
  /** Whether a stop keeps the log if the state machine returns no state. */
  readonly distrustsEmptyState?: boolean;
  readonly onReport: (report: ServerReport) => void;
  /** The state's applied index minus the engine's. */
  readonly indexBase: () => number;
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
  /** The length of the state when it was last read to its end. */
  #stateBytes = 0;
  /** The snapshot that is under way. It resolves with its failure, if any. */
  #running: Promise<Failure | undefined> | undefined;
  /** The last entry that has changed the state, and the last one that a stored snapshot is known to contain. */
  #changedIndex = 0;
  #savedIndex = 0;
  /** The instant at which a snapshot is given up, because the server stops. */
  #endsAt = Number.POSITIVE_INFINITY;
  #isLeaving = false;
  #isStopped = false;
  /** No snapshot is taken before this instant, so that long snapshots do not follow each other at once. */
  #restsUntil = Number.NEGATIVE_INFINITY;
  /** When the wait for the state machine began, in monotonic milliseconds, and how to end it. */
  #waiting: { readonly since: number; readonly giveUp: (error: Error) => void } | undefined;

  constructor(options: SnapshotTakerOptions) {
    this.#options = options;
  }

  /** Notes that an entry of this length was applied, and has changed the state. */
  applied(byteLength: number): void {
    this.#entries += 1;
    this.#bytes += byteLength;
    this.#changedIndex = this.#options.state.replicated.appliedIndex;
  }

  /** Begins to count again, because the present state is that of a snapshot. */
  restored(): void {
    this.#entries = 0;
    this.#bytes = 0;
    this.#savedIndex = this.#options.state.replicated.appliedIndex;
  }

  /** Whether the next snapshot is due. */
  get isDue(): boolean {
    const { snapshotEntries, snapshotBytes, snapshotStretchMax } = this.#options;
    const stretch = Math.min(snapshotStretchMax, Math.max(1, this.#stateBytes / limits.snapshotStretchBytes));
    if (this.#running !== undefined || (this.#entries < snapshotEntries * stretch && this.#bytes < snapshotBytes))
      return false;
    return performance.now() >= this.#restsUntil;
  }

  /** While the state machine returns its state without a view, the state must not change until this resolves. */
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
    const now = performance.now();
    if (this.#isStopped) return;
    if (this.#running !== undefined || now < this.#requestDueAt) {
      this.#requestAlarm.set(this.#running === undefined ? this.#requestDueAt : now + SHORT_MS);
      return;
    }
    this.#isRequested = false;
    if (state.replicated.appliedIndex === 0 || !maySave()) return;
    this.#requestDueAt = now + SHORT_MS;
    void this.take();
  }

  /**
   * Resolves when a stored snapshot contains the entry `index`, by default the last one that has changed the state. Returns
   * the index of that snapshot.
   */
  async save(index: number = this.#changedIndex): Promise<number> {
    while (this.#running !== undefined) await this.#running;
    // No snapshot can contain more than was applied.
    if (Math.min(index, this.#options.state.replicated.appliedIndex) <= this.#savedIndex) return this.#savedIndex;
    if (this.#isStopped || !this.#options.maySave())
      throw new UnavailableError("this member cannot store a snapshot now");
    const failure = await this.take();
    if (failure !== undefined) throw failure.error;
    return this.#savedIndex;
  }

  /** Notes that the server stops, and is about to hand its leadership over. */
  leaving(): void {
    this.#isLeaving = true;
  }

  /** Like `save`, but gives this snapshot and one that is under way up after `timeoutMs`. Returns whether it is stored. */
  async saveWithin(timeoutMs: number): Promise<boolean> {
    this.#endsAt = performance.now() + timeoutMs;
    this.#alarm.set(this.#endsAt);
    const saved = this.save().catch(() => undefined);
    return (await withTimeout(saved, timeoutMs)) !== undefined;
  }

  /** Passes the chunks of the state to `store` instead of the engine, when no snapshot is under way any more. */
  async copy(store: (chunks: AsyncIterable<Uint8Array>, index: number) => Promise<void>): Promise<void> {
    while (this.#running !== undefined) await this.#running;
    if (this.#isStopped || !this.#options.maySave())
      throw new UnavailableError("this member cannot copy its state now");
    const failure = await this.#run((chunks) => store(chunks, this.#options.state.replicated.appliedIndex));
    if (failure !== undefined) throw failure.error;
  }

  /** Stores the present state. A failure is reported, and returned. Call this only while no snapshot is under way. */
  async take(): Promise<Failure | undefined> {
    const { engine, state, indexBase, addEntry, onReport } = this.#options;
    const index = state.replicated.appliedIndex;
    const began = performance.now();
    this.#entries = 0;
    this.#bytes = 0;
    // A snapshot in format 1 does not hold the time of its last entry. One more entry does, so the next leader's time cannot
    // begin earlier.
    const isTimeless = state.replicated.service.format === 1;
    const failure = await this.#run(async (chunks) => {
      try {
        await engine.saveSnapshot(index - indexBase(), isTimeless ? followedBy(chunks, addEntry) : chunks);
        this.#savedIndex = Math.max(this.#savedIndex, index);
      } finally {
        const now = performance.now();
        this.#restsUntil = now + Math.max(0, now - began - SHORT_MS);
      }
    });
    if (failure !== undefined && !this.#isInterruption(failure.error)) {
      onReport({ type: "snapshotFailed", index, error: failure.error });
    }
    return failure;
  }

  /** A snapshot that the server's stop has interrupted is no failure, because the log still has everything. */
  #isInterruption(error: unknown): boolean {
    if (error instanceof SilentStateMachineError) return false;
    if (error instanceof EmptyStateError) return true;
    return this.#isStopped || error instanceof StopIsDueError || (this.#isLeaving && error instanceof NotLeaderError);
  }

  /** Passes the chunks of the present state to `store`, and holds entries back for as long as the state machine needs it. */
  #run(store: (chunks: AsyncIterable<Uint8Array>) => Promise<void>): Promise<Failure | undefined> {
    let view: SnapshotView;
    try {
      view = viewOf(this.#options.state);
      if (this.#isLeaving && this.#options.distrustsEmptyState === true) view = refusingEmptyState(view);
    } catch (error) {
      return Promise.resolve({ error });
    }
    let resume: (() => void) | undefined;
    if (!view.isStable) {
      this.#reading = new Promise((resolve) => {
        resume = resolve;
      });
    }
    const read = () => {
      if (resume === undefined) return;
      this.#reading = undefined;
      resume();
      resume = undefined;
    };
    this.#running = (async () => store(this.#chunks(view, read)))()
      .then(
        () => undefined,
        (error: unknown) => ({ error }),
      )
      .finally(() => {
        view.sessions.return();
        this.#running = undefined;
        read();
      });
    return this.#running;
  }

  /** Stops without waiting for a state machine that has not returned its whole state. */
  stop(): void {
    this.#isStopped = true;
    this.#alarm.clear();
    this.#requestAlarm.clear();
    this.#giveUp();
  }

  /** Passes the chunks of the state on. `read` is called when the state machine has returned all of them. */
  async *#chunks(view: SnapshotView, read: () => void): AsyncGenerator<Uint8Array> {
    const chunks = snapshotChunks(view);
    let aheadBytesMax = view.isStable ? 0 : limits.snapshotAheadBytesMax;
    const ahead: Uint8Array[] = [];
    let aheadBytes = 0;
    let stateBytes = 0;
    let isRead = false;
    let turnBeganAt = performance.now();
    try {
      for (let count = 0; ; count++) {
        // An engine takes megabytes before it waits for its disk, and a view encodes them as they are read.
        if (view.isStable && !isRead && count > 1 && performance.now() - turnBeganAt >= TURN_MS) {
          await new Promise<void>((resolve) => inNextTurn(resolve));
          turnBeganAt = performance.now();
        }
        while (!isRead && (ahead.length === 0 || aheadBytes < aheadBytesMax)) {
          const next = await this.#next(chunks);
          if (next.done === true) {
            isRead = true;
            this.#stateBytes = stateBytes;
            read();
          } else {
            ahead.push(next.value);
            aheadBytes += next.value.length;
            stateBytes += next.value.length;
          }
        }
        // A longer state is not read ahead any more, because chunks that wait for long burden the garbage collector.
        if (!isRead) aheadBytesMax = 0;
        const chunk = ahead.shift();
        if (chunk === undefined) break;
        aheadBytes -= chunk.length;
        yield chunk;
      }
    } finally {
      read();
      // If the state machine is no longer waited for, this promise may never settle.
      chunks.return(undefined).catch(() => {});
    }
  }

  #next(chunks: AsyncGenerator<Uint8Array>): Promise<IteratorResult<Uint8Array>> {
    return new Promise<IteratorResult<Uint8Array>>((resolve, reject) => {
      const since = performance.now();
      if (since >= this.#endsAt) throw new StopIsDueError();
      this.#waiting = { since, giveUp: reject };
      this.#alarm.set(Math.min(this.#endsAt, since + limits.snapshotSilenceMaxMs));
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
    const now = performance.now();
    const endsAt = Math.min(this.#endsAt, this.#waiting.since + limits.snapshotSilenceMaxMs);
    if (now < endsAt) this.#alarm.set(endsAt);
    else if (now >= this.#endsAt && now - this.#waiting.since < SHORT_MS) this.#waiting.giveUp(new StopIsDueError());
    else this.#giveUp();
  }

  #giveUp(): void {
    if (this.#waiting === undefined) return;
    const { since, giveUp } = this.#waiting;
    giveUp(new SilentStateMachineError(performance.now() - since));
  }
}

interface Failure {
  readonly error: unknown;
}

async function* followedBy(chunks: AsyncIterable<Uint8Array>, ended: () => void): AsyncGenerator<Uint8Array> {
  yield* chunks;
  ended();
}

class StopIsDueError extends Error {
  constructor() {
    super("the snapshot was given up, because the server stops");
  }
}

/** The state machine did not return its whole state in time. */
class SilentStateMachineError extends Error {
  constructor(silentMs: number) {
    const silence = `the state machine has returned no chunk of its state for ${Math.round(silentMs)} ms`;
    super(`${silence}. Without snapshotView() no command is applied until it ends, so it must not wait for anything`);
  }
}

/** After reading a view for this long, the taker lets commands go first. A snapshot of one chunk never waits. */
const TURN_MS = 1;

/** A snapshot that takes longer than this is followed by a rest of about the same length. */
const SHORT_MS = 1_000;
