import { randomInt } from "node:crypto";
import { encodeLogMessage } from "../../generated/log/codec.ts";
import type { LogRecord, ServiceRecord } from "../../generated/log/messages.ts";
import { type ConsensusEngine, type LogPosition, UnavailableError } from "../engine/consensus.ts";
import { holdsCommands } from "../protocol/server/commands.ts";
import type { EntryHead } from "../protocol/server/release-rules.ts";
import { inMicrotask, inNextTurn } from "../shell/next-turn.ts";
import { limits } from "./limits.ts";
import { ProposalQueue } from "./proposal-queue.ts";

/** Options of `Batcher`. */
export interface BatcherOptions {
  readonly engine: Pick<ConsensusEngine, "propose"> & Partial<Pick<ConsensusEngine, "readBarrier">>;
  /** Returns the time of the next entry, in milliseconds since the Unix epoch. */
  readonly unixMs: () => number;
  /** Returns the head of the next entry, which has these records of the service and of sessions. */
  readonly head: (service: readonly ServiceRecord[] | undefined, records: readonly LogRecord[]) => EntryHead;
  /** Whether the leader keeps deadlines from passing, for the reports of workers that return from an outage. */
  readonly holdsDeadlines?: (() => boolean) | undefined;
  /** Divides a batch into entries. Default: it is one entry. */
  readonly entriesOf?:
    | ((records: readonly LogRecord[], isHeld: boolean) => readonly (readonly LogRecord[])[])
    | undefined;
  /**
   * Called for each record whose proposal failed, with the engine's error. After some errors the record may still be in
   * the log.
   */
  readonly failed: (record: LogRecord, error: unknown) => void;
  /** Called if the entry that `wake` has asked for may not be in the log. */
  readonly wakeFailed?: ((error: unknown) => void) | undefined;
  /** Called for each committed batch with the age of its oldest record. Left out when telemetry is off. */
  readonly committed?: ((seconds: number) => void) | undefined;
}

/**
 * Group commit: one proposal is in flight at a time. Records that arrive meanwhile form the next batch, with all
 * sessions taking turns if they do not fit. Under load each commit thus carries the commands that arrived during the
 * previous one. Otherwise a record waits for the end of the present turn of the event loop, and at most for
 * `limits.batchWaitMaxMs`. It does not wait while a single session sends one command after the other.
 *
 * No client waits for the acknowledgement of a server request, and an entry of its own would delay the command that often
 * follows. So it waits for the next entry, and at most for `limits.acknowledgementWaitMaxMs`.
 *
 * The commands of a session are committed in order: if one fails, the later ones fail too.
 */
export class Batcher {
  readonly #options: BatcherOptions;
  readonly #queue = new ProposalQueue();
  /** When the oldest record that waits for the end of the turn arrived; undefined if none waits. */
  #scheduledAt: number | undefined;
  /** Since when the queue has had records that call for an entry; undefined while it has only acknowledgements. */
  #dueSince: number | undefined;
  #acknowledgementTimer: NodeJS.Timeout | undefined;
  /** The session of the last batch, if that batch was one command. */
  #loneSessionId: string | undefined;
  #inFlight = false;
  /** Number of calls of `alone` that run or wait. */
  #holds = 0;
  /** Resolves when the batches that have begun, and the steps of `alone` so far, have ended. */
  #quiet: Promise<unknown> = Promise.resolve();
  #isOverflowing = false;
  #wantsWake = false;
  #idle: (() => void)[] = [];
  /** Number of leadership changes so far. */
  #leadership = 0;
  /** Marks the entries of the present leadership, so that clients can tell them from those of a restored store. */
  #epoch = newEpoch();

  constructor(options: BatcherOptions) {
    this.#options = options;
  }

  get epoch(): number {
    return this.#epoch;
  }

  /**
   * Adds a record to the next batch. Returns false if the queue is over `limits.proposalQueueBytesMax`; the record then
   * fails at once. `now`: monotonic milliseconds.
   */
  add(record: LogRecord, now: number): boolean {
    // Once a command has found no room, later ones must be refused too until the sender knows of it. Otherwise
    // they would be applied out of order.
    if (this.#isOverflowing && holdsCommands(record)) return false;
    if (!this.#queue.add(record, now)) {
      this.#isOverflowing = true;
      inMicrotask(() => {
        this.#isOverflowing = false;
      });
      return false;
    }
    if (record.type === "AckServerRequest") {
      this.#acknowledgementTimer ??= setTimeout(() => this.#acknowledgementsDue(), limits.acknowledgementWaitMaxMs);
      return true;
    }
    this.#dueSince ??= now;
    if (this.#inFlight || this.#scheduledAt !== undefined) return true;
    if (record.sessionId === this.#loneSessionId && isOneCommand(record)) {
      // No other record is likely to come, so the next call of `hurry` begins the batch.
      this.#scheduledAt = Number.NEGATIVE_INFINITY;
    } else {
      // The batch begins after this turn of the event loop, so that it includes everything that arrives in the
      // same turn.
      this.#scheduledAt = now;
      inNextTurn(() => this.#begin());
    }
    return true;
  }

  /** Ensures that another entry follows in which deadlines pass. It is an entry of its own only if no record waits. */
  wake(): void {
    this.#wantsWake = true;
    if (!this.#inFlight && this.#scheduledAt === undefined) inNextTurn(() => this.#begin());
  }

  /**
   * Begins a batch that has waited too long. When thousands of clients connect at once, one turn of the event loop can
   * take more than a second. Call this after every event. `now`: monotonic milliseconds.
   */
  hurry(now: number): void {
    if (this.#scheduledAt !== undefined && now - this.#scheduledAt >= limits.batchWaitMaxMs) this.#begin();
  }

  /** Ends the wait of acknowledgements. Otherwise an outbox could be full of requests that its client has long had. */
  hurryAcknowledgements(now: number): void {
    if (this.#acknowledgementTimer === undefined || this.#dueSince !== undefined) return;
    this.#dueSince = now;
    if (!this.#inFlight) inNextTurn(() => this.#begin());
  }

  /**
   * Drops everything that waits, because the member's role has changed. `failed` is not called for it. A record is
   * valid only in the leadership that proposed it: for example, the end of a session belongs to a lease that the next
   * leader has renewed.
   */
  discard(): void {
    this.#leadership += 1;
    this.#epoch = newEpoch();
    this.#wantsWake = false;
    this.#queue.clear();
    this.#emptied();
  }

  /** Resolves when no record waits and no proposal is in flight. */
  idle(): Promise<void> {
    if (this.#queue.isEmpty && !this.#inFlight) return Promise.resolve();
    inMicrotask(() => this.#begin());
    return new Promise((resolve) => this.#idle.push(resolve));
  }

  /** Runs a step when no batch is in flight, and begins none until the step has ended. Records wait meanwhile. */
  alone<Result>(step: () => Promise<Result>): Promise<Result> {
    this.#holds += 1;
    const result = this.#quiet.then(step).finally(() => {
      this.#holds -= 1;
      this.#begin();
    });
    this.#quiet = result.catch(() => {});
    return result;
  }

  #acknowledgementsDue(): void {
    this.#dueSince ??= performance.now();
    this.#begin();
  }

  #emptied(): void {
    this.#dueSince = undefined;
    clearTimeout(this.#acknowledgementTimer);
    this.#acknowledgementTimer = undefined;
  }

  #begin(): void {
    this.#scheduledAt = undefined;
    if (!this.#inFlight && this.#holds === 0) this.#quiet = this.#run();
  }

  get #isDue(): boolean {
    return this.#dueSince !== undefined || (this.#idle.length > 0 && !this.#queue.isEmpty);
  }

  async #run(): Promise<void> {
    this.#inFlight = true;
    while ((this.#isDue || this.#wantsWake) && this.#holds === 0) {
      const { records, since: oldestAt } = this.#queue.take();
      const since = Math.max(oldestAt, this.#dueSince ?? performance.now());
      if (this.#queue.isEmpty) this.#emptied();
      else this.#dueSince ??= since;
      const [first] = records;
      const isWake = this.#wantsWake;
      this.#wantsWake = false;
      this.#loneSessionId = records.length === 1 && first && isOneCommand(first) ? first.sessionId : undefined;
      const leadership = this.#leadership;
      const isHeld = this.#options.holdsDeadlines?.() === true;
      const entries = this.#options.entriesOf?.(records, isHeld) ?? [records];
      let committed = 0;
      try {
        for (; committed < entries.length; committed++) {
          // Whether a timer is due shows only in a state that has the entries before this one.
          if (isHeld) await this.#options.engine.readBarrier?.();
          if (leadership !== this.#leadership) break;
          await this.#propose(entries[committed] as readonly LogRecord[], first === undefined ? WAKE : undefined);
        }
        if (first !== undefined) this.#options.committed?.((performance.now() - since) / 1e3);
      } catch (error) {
        if (leadership !== this.#leadership) continue;
        // Even if the records were committed, no client was answered. Clients send the commands again, and the
        // table applies each only once.
        this.#fail(entries.slice(committed).flat(), error);
        if (isWake) this.#options.wakeFailed?.(error);
      }
    }
    this.#inFlight = false;
    if (this.#idle.length > 0 && this.#holds === 0) for (const resolve of this.#idle.splice(0)) resolve();
  }

  #fail(records: readonly LogRecord[], error: unknown): void {
    const sessionIds = new Set(records.filter(holdsCommands).map(({ sessionId }) => sessionId));
    const behind = this.#queue.takeCommandsOf(sessionIds);
    if (this.#queue.isEmpty) this.#emptied();
    for (const record of records) this.#options.failed(record, error);
    if (behind.length === 0) return;
    const consequence = new UnavailableError("an earlier command of the session has failed", { cause: error });
    for (const record of behind) this.#options.failed(record, consequence);
  }

  /** Proposes an entry without records of sessions. It does not wait for other proposals. */
  async proposeService(service: readonly ServiceRecord[]): Promise<LogPosition> {
    return this.#propose([], service.length === 0 ? undefined : service);
  }

  #propose(records: readonly LogRecord[], own?: readonly ServiceRecord[]): Promise<LogPosition> {
    const proposedAt = this.#options.unixMs();
    const { format, check, service } = this.#options.head(own, records);
    const epoch = format === 1 ? undefined : this.#epoch;
    return this.#options.engine.propose(
      encodeLogMessage({ type: "LogEntry", proposedAt, records, check, service, epoch }, format),
    );
  }
}

function isOneCommand(record: LogRecord): boolean {
  return record.type === "Commands" && record.payloads.length === 1;
}

function newEpoch(): number {
  return randomInt(1, 2 ** 48);
}

const WAKE: readonly ServiceRecord[] = [{ type: "Wake" }];
