import { randomUUID } from "node:crypto";
import { join } from "node:path";
import { InvalidArgumentError, messageOf } from "../../protocol/shared/errors.ts";
import { nextTurn } from "../../shared/shell/next-turn.ts";
import { STATE_FOLDER } from "../state/files/checkpoint-files.ts";
import {
  AmbiguousCommitError,
  type Application,
  type ConsensusEngine,
  EngineError,
  type EngineFigures,
  type Entry,
  type Leadership,
  type LogPosition,
  NotLeaderError,
  UnavailableError,
} from "./consensus.ts";
import { checkSnapshot, payloadProblem } from "./engine-arguments.ts";
import { EntryDelivery } from "./entry-delivery.ts";
import { keptFiles } from "./kept-files.ts";
import { limits } from "./limits.ts";
import { type LogStore, type StoreListener, StoreWriteError } from "./log-store.ts";
import { SnapshotReserve } from "./snapshot-reserve.ts";

/**
 * The engine of a cluster with one member, for any `LogStore`. This member always leads, and each run of the process is
 * one term.
 *
 * - States: new → starting → leading → stopped or failed. The engine never returns to an earlier state.
 * - Proposals are appended one after the other, in the order of the calls.
 * - An entry is durable before its proposal resolves, and its proposal has resolved before `onEntry` receives it. The
 *   handlers of that promise may run before or after `onEntry`, so clients are answered only from `onEntry`.
 * - An error before `start` has resolved only makes `start` reject. Later errors are reported through `onFatal`.
 * - `stop` waits until the application has handled every committed entry, so `onEntry` must not wait for `stop`.
 */
export class SingleMemberEngine implements ConsensusEngine {
  /** No other engine has this log at the same time. */
  readonly logId: string = randomUUID();
  readonly isSingleMember = true;
  readonly directory: string | undefined;
  readonly stateHome: ConsensusEngine["stateHome"];
  readonly keptStates: ConsensusEngine["keptStates"];
  readonly proposeFromReserve?: (payload: Uint8Array) => Promise<LogPosition>;
  readonly #store: LogStore;
  readonly #delivery: EntryDelivery = new EntryDelivery(
    (entry) => this.#apply(entry),
    (error) => this.#fail(error),
  );
  #state: "new" | "starting" | "leading" | "stopped" | "failed" = "new";
  #application: Application | undefined;
  #leadership: Leadership = { role: "follower" };
  #term = 0;
  #lastIndex = 0;
  /** The last stored entry, which is known before this process claims the store. */
  #replayEndIndex = 0;
  #snapshotIndex = 0;
  /** Bytes of payloads between `propose`, or their reading from the store, and the end of `onEntry`. */
  #heldBytes = 0;
  /** Resolves when the last requested append is settled. The next one begins then. */
  #appending: Promise<void> = Promise.resolve();
  #starting: Promise<void> | undefined;
  #stopping: Promise<void> | undefined;
  #isSavingSnapshot = false;
  #hasRequestedSnapshot = false;
  readonly #snapshotReserve = new SnapshotReserve();
  /** After a failed snapshot the engine asks for none before this instant. */
  #snapshotRetryAt = Number.NEGATIVE_INFINITY;

  constructor(store: LogStore, directory?: string) {
    this.#store = store;
    this.directory = directory;
    if (directory !== undefined) {
      this.keptStates = keptFiles(directory);
      this.stateHome = {
        directory: join(directory, STATE_FOLDER),
        takesCheckpoints: true,
        unusedBytes: () => this.figures().unusedBytes,
      };
    }
    if (store.hasReserve) this.proposeFromReserve = (payload) => this.#propose(payload, true);
  }

  get leadership(): Leadership {
    return this.#leadership;
  }

  get committedIndex(): number {
    return Math.max(this.#lastIndex, this.#replayEndIndex);
  }

  figures(): EngineFigures {
    return this.#store.figures?.() ?? {};
  }

  start(application: Application): Promise<void> {
    if (this.#state !== "new") {
      return Promise.reject(new InvalidArgumentError("start was called before; make a new engine to start again"));
    }
    this.#state = "starting";
    this.#application = application;
    this.#starting = this.#load(application);
    return this.#starting;
  }

  propose(payload: Uint8Array): Promise<LogPosition> {
    return this.#propose(payload, false);
  }

  #propose(payload: Uint8Array, usesReserve: boolean): Promise<LogPosition> {
    const refusal = this.#refusalOf(payload);
    if (refusal !== undefined) return Promise.reject(refusal);
    this.#heldBytes += heldBytesOf(payload);
    return new Promise((resolve, reject) => {
      this.#appending = this.#appending.then(() => this.#append({ payload, usesReserve, resolve, reject }));
    });
  }

  async readBarrier(): Promise<{ readonly index: number }> {
    this.#assertLeading();
    try {
      this.#store.confirmClaim();
    } catch (error) {
      if (!(error instanceof StoreWriteError) || error.isFinal) this.#fail(error);
      throw unavailable(error);
    }
    await this.#delivery.reached(this.#lastIndex);
    return { index: this.#delivery.appliedIndex };
  }

  async saveSnapshot(index: number, chunks: AsyncIterable<Uint8Array>): Promise<void> {
    this.#assertLeading();
    // The server answers each request, even if another snapshot has been stored meanwhile.
    if (this.#hasRequestedSnapshot && index === this.#snapshotIndex) return;
    checkSnapshot(index, {
      isSaving: this.#isSavingSnapshot,
      snapshotIndex: this.#snapshotIndex,
      deliveredIndex: this.#delivery.deliveredIndex,
    });
    this.#isSavingSnapshot = true;
    try {
      await this.#store.saveSnapshot(index, this.#whileLeading(chunks));
      this.#snapshotIndex = index;
    } catch (error) {
      this.#snapshotRetryAt = performance.now() + SNAPSHOT_RETRY_MS;
      if (error instanceof StoreWriteError && error.isFinal) this.#fail(error);
      throw error instanceof StoreWriteError ? unavailable(error) : error;
    } finally {
      this.#isSavingSnapshot = false;
      this.#snapshotReserve.free();
    }
  }

  stop(): Promise<void> {
    this.#stopping ??= this.#shutDown();
    return this.#stopping;
  }

  async #load(application: Application): Promise<void> {
    try {
      const listener: StoreListener = {
        onReport: (event) => application.onReport?.(event),
        onShortOfSpace: () => {
          const comes = this.#requestSnapshot() || this.#isSavingSnapshot;
          if (comes && this.#stopping === undefined) this.#snapshotReserve.keep(() => this.#isSavingSnapshot);
        },
      };
      const stored = await this.#store.open(listener, application.firstPayload !== undefined);
      if (stored.snapshot !== undefined) {
        this.#assertStarting();
        await application.onSnapshot(stored.snapshot);
        this.#snapshotIndex = stored.snapshot.index;
        this.#delivery.restored(stored.snapshot.index);
      }
      await this.#replay(stored.lastIndex);
      const payload = stored.term === 0 ? application.firstPayload : undefined;
      this.#lastIndex = await this.#store.claim(stored.term + 1, payload && { index: 1, term: 1, payload });
      await this.#replay(this.#lastIndex);
      this.#assertStarting();
      this.#term = stored.term + 1;
      this.#state = "leading";
      this.#announce({ role: "leader", term: this.#term });
    } catch (error) {
      this.#state = "failed";
      this.#leadership = { role: "follower" };
      this.#delivery.end(error);
      await this.#store.close();
      throw error instanceof StoreWriteError ? fatalErrorOf(error) : error;
    }
  }

  /** Reads entries only as fast as the application handles them, so that a long log is never in memory as a whole. */
  async #replay(lastIndex: number): Promise<void> {
    this.#replayEndIndex = lastIndex;
    while (this.#delivery.appliedIndex < lastIndex) {
      this.#assertStarting();
      const batch: Entry[] = [];
      let bytes = 0;
      for (let index = this.#delivery.appliedIndex + 1; index <= lastIndex && bytes < REPLAY_BATCH_BYTES; index++) {
        const entry = this.#store.entry(index);
        const entryBytes = heldBytesOf(entry.payload);
        bytes += entryBytes;
        this.#heldBytes += entryBytes;
        batch.push(entry);
      }
      const reached = this.#delivery.reached(this.#delivery.appliedIndex + batch.length);
      this.#delivery.push(batch);
      await reached;
      await nextTurn();
    }
  }

  async #append({ payload, usesReserve, resolve, reject }: Proposal): Promise<void> {
    if (this.#snapshotReserve.freed !== undefined) await this.#snapshotReserve.freed;
    const position = { index: this.#lastIndex + 1, term: this.#term };
    // Spreading `position` would cost more than everything else here.
    const entry: Entry = { index: position.index, term: position.term, payload };
    try {
      if (this.#state === "failed") throw new StoreWriteError("not-written", true, HAS_FAILED);
      await this.#store.append(entry, usesReserve);
    } catch (error) {
      const isAmbiguous = !(error instanceof StoreWriteError) || error.outcome === "unknown";
      this.#release(payload);
      reject(isAmbiguous ? new AmbiguousCommitError(entry.index, { cause: error }) : unavailable(error));
      if (isAmbiguous || error.isFinal) this.#fail(error);
      else if (error.lacksSpace) this.#requestSnapshot();
      return;
    }
    this.#lastIndex = entry.index;
    resolve(position);
    this.#delivery.push([entry]);
  }

  /**
   * Asks for a snapshot if that would let the store delete entries, and returns whether it asked. Regular snapshots are
   * triggered by new entries, which need space.
   */
  #requestSnapshot(): boolean {
    if (this.#state !== "leading" || this.#isSavingSnapshot || performance.now() < this.#snapshotRetryAt) return false;
    if (this.#delivery.appliedIndex <= this.#snapshotIndex || this.#application?.requestSnapshot === undefined)
      return false;
    this.#hasRequestedSnapshot = true;
    this.#application.requestSnapshot();
    return true;
  }

  #apply(entry: Entry): void | Promise<void> {
    const applied = this.#application?.onEntry(entry);
    if (applied !== undefined) return applied.then(() => this.#release(entry.payload));
    this.#release(entry.payload);
  }

  #release(payload: Uint8Array): void {
    this.#heldBytes -= heldBytesOf(payload);
  }

  /** Passes the chunks on while the engine leads, so that a slow state machine cannot delay a stop. */
  async *#whileLeading(chunks: AsyncIterable<Uint8Array>): AsyncIterable<Uint8Array> {
    for await (const chunk of chunks) {
      this.#assertLeading();
      yield chunk;
    }
  }

  #refusalOf(payload: Uint8Array): Error | undefined {
    const problem = payloadProblem(payload);
    if (problem !== undefined) return problem;
    const refusal = this.#refusal();
    if (refusal !== undefined) return refusal;
    if (this.#heldBytes + heldBytesOf(payload) > limits.proposalBytesMax) {
      const waiting = `${this.#heldBytes} bytes wait to be written or applied`;
      return new UnavailableError(
        `${waiting}, the limit is ${limits.proposalBytesMax} (proposalBytesMax); propose less at a time`,
      );
    }
    return undefined;
  }

  #refusal(): Error | undefined {
    switch (this.#state) {
      case "leading":
        return this.#stopping === undefined ? undefined : new UnavailableError("the engine is stopping");
      case "new":
      case "starting":
        return new NotLeaderError();
      case "stopped":
        return new UnavailableError("the engine was stopped");
      case "failed":
        return new UnavailableError(HAS_FAILED);
    }
  }

  #assertLeading(): void {
    const refusal = this.#refusal();
    if (refusal !== undefined) throw refusal;
  }

  #assertStarting(): void {
    if (this.#stopping !== undefined) throw new UnavailableError("the engine was stopped before it had started");
  }

  #announce(leadership: Leadership): void {
    this.#leadership = leadership;
    this.#application?.onLeadership(leadership);
  }

  /**
   * Ends the engine permanently, once. Errors during `start` are not handled here: `#load` makes `start` reject with
   * them.
   */
  #fail(error: unknown): void {
    if (this.#state !== "leading") return;
    this.#state = "failed";
    this.#snapshotReserve.free();
    this.#delivery.end(unavailable(error));
    void this.#store.close();
    try {
      this.#announce({ role: "follower" });
    } finally {
      this.#application?.onFatal(fatalErrorOf(error));
    }
  }

  async #shutDown(): Promise<void> {
    if (this.#state === "new") this.#state = "stopped";
    this.#snapshotReserve.free();
    await this.#starting?.catch(ignoreHandledElsewhere);
    await this.#appending;
    await this.#delivery.reached(this.#lastIndex).catch(ignoreHandledElsewhere);
    try {
      if (this.#state === "leading") {
        this.#state = "stopped";
        this.#delivery.end(new UnavailableError("the engine was stopped"));
        this.#announce({ role: "follower" });
      }
    } finally {
      await this.#store.close();
    }
  }
}

/** A payload that waits to be committed. */
interface Proposal {
  readonly payload: Uint8Array;
  readonly usesReserve: boolean;
  resolve(position: LogPosition): void;
  reject(error: Error): void;
}

/** A snapshot that failed for lack of space was expensive, and the next one is likely to fail too. */
const SNAPSHOT_RETRY_MS = 5_000;
const REPLAY_BATCH_BYTES = 2 ** 20;
const HAS_FAILED = "the engine has failed; onFatal or start said why";

/** The memory that a waiting payload counts for. Empty payloads count too, so that their number is limited. */
function heldBytesOf(payload: Uint8Array): number {
  return payload.length + 64;
}

function unavailable(cause: unknown): UnavailableError {
  const isStorageFull = cause instanceof StoreWriteError && cause.lacksSpace;
  return new UnavailableError(messageOf(cause), { cause, isStorageFull });
}

/** Passes on an error of the application unchanged, and gives an error of the store its code. */
function fatalErrorOf(error: unknown): Error {
  if (error instanceof StoreWriteError) return new EngineError("ERR_STORE_FAILED", error.message, { cause: error });
  return error instanceof Error ? error : new Error(String(error), { cause: error });
}

/** Ignores an error that is reported elsewhere. */
function ignoreHandledElsewhere(): void {}
