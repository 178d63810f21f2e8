import type { LogRecord, ServiceRecord } from "../../../generated/log/messages.ts";
import type { StateEffect } from "../replicated/state-effect.ts";
import { holdsCommands } from "../server/commands.ts";
import type { ServerEndpoint } from "../server/server-endpoint.ts";
import type { ProposalFailure } from "../server/server-events.ts";
import { callerParts } from "../shared/caller-context.ts";
import { STORAGE_FULL } from "../shared/storage-full.ts";
import { NotLeaderError, UnavailableError } from "./engine-errors.ts";
import type { EntryMaker } from "./entry-maker.ts";
import type { MemberContext } from "./member-context.ts";
import { PostponedCommands } from "./postponed-commands.ts";
import { type Procedure, until } from "./procedures.ts";
import { ProposalQueue } from "./proposal-queue.ts";
import { recordsForReserve } from "./session-reserve.ts";

/**
 * Group commit: one batch is in flight at a time. Records that arrive meanwhile form the next batch, with all
 * sessions taking turns if they do not fit. Under load each commit thus carries the commands that arrived during the
 * previous one. Otherwise a record waits for the end of the present turn of the event loop, and at most for
 * `limits.batchWaitMaxMs`. It does not wait while a single session sends one command after the other.
 *
 * No client waits for the acknowledgement of a server request, and an entry of its own would delay the command that often
 * follows. So an acknowledgement waits for the next entry, and at most for `limits.acknowledgementWaitMaxMs`.
 *
 * The commands of a session are committed in order: if one fails, the later ones fail too.
 *
 * A rollback overtakes the waiting records. Those with claims or results were checked against the newer version, so
 * they fail with a request to try again, and the endpoint checks them again.
 */
export class GroupCommit {
  readonly #member: MemberContext;
  readonly #entries: EntryMaker;
  /** Updates a session's end record that has waited in the queue. */
  readonly #revised: (end: LogRecord) => LogRecord;
  readonly #postponed: PostponedCommands;
  readonly #queue: ProposalQueue;
  /** The records that did not fit into the queue in the current step. */
  #refused: LogRecord[] = [];
  /** When the next batch begins, even if the turn of the event loop has not ended. */
  #beginsAt = NEVER;
  /** Since when the queue has had records that need an entry; undefined while it has only acknowledgements. */
  #dueSince: number | undefined;
  #acknowledgementsDueAt = NEVER;
  /** The session of the last batch, if that batch was one command. */
  #loneSessionId: string | undefined;
  #inFlight = false;
  /** Number of calls of `alone` that run or wait. */
  #holds = 0;
  #isAlone = false;
  #isSealed = false;
  #wantsWake = false;
  /** Number of changes of role so far. */
  #roles = 0;
  /** The newest version of the service that was active when a waiting record arrived. */
  #queuedVersion = 0;
  /** The entries of the present batch that are not proposed yet. */
  #unsent: (readonly LogRecord[])[] = [];
  /** The index of the last batch's entry. It is infinite after a failed proposal, which may still enter the log. */
  #lastIndex = 0;

  constructor(member: MemberContext, entries: EntryMaker, endpoint?: ServerEndpoint) {
    this.#member = member;
    this.#revised = endpoint?.revisedEnd ?? ((end) => end);
    this.#postponed = new PostponedCommands(
      member,
      (sessionId) => endpoint?.isClient(sessionId) === true,
      () => entries.namesIndexes,
    );
    this.#entries = entries;
    this.#queue = new ProposalQueue(member.options.limits);
  }

  get isSealed(): boolean {
    return this.#isSealed;
  }

  get nextDeadline(): number {
    return this.#dueSince === undefined ? this.#acknowledgementsDueAt : NEVER;
  }

  /** Adds a record to the next batch. The record fails in this step if the queue is over `limits.proposalQueueBytesMax`. */
  add(record: LogRecord): void {
    const { now, options } = this.#member;
    this.#queuedVersion = Math.max(this.#queuedVersion, options.replicated.service.version);
    // Once a command did not fit into the queue, later ones must be refused too until the sender knows of it. Otherwise
    // they would be applied out of order.
    if ((this.#refused.length > 0 && holdsCommands(record)) || !this.#queue.add(record, now)) {
      this.#refused.push(record);
    } else if (record.type === "AckServerRequest") {
      this.#acknowledgementsDueAt = Math.min(
        this.#acknowledgementsDueAt,
        now + options.limits.acknowledgementWaitMaxMs,
      );
    } else {
      this.#dueSince ??= now;
      // No other record is likely to come after a lone command, so its batch begins at the end of this step.
      const isLone = record.sessionId === this.#loneSessionId && isOneCommand(record);
      if (isLone && this.#beginsAt === NEVER) this.#beginsAt = now;
      else this.#awaitTurn();
    }
  }

  /**
   * Fails the queued commands of sessions whose earlier commands were postponed, so that clients resend them all in
   * order.
   */
  applied(effects: readonly StateEffect[]): void {
    const sessionIds = this.#postponed.applied(effects);
    if (sessionIds.size === 0) return;
    const isBehind = (record: LogRecord) => holdsCommands(record) && sessionIds.has(record.sessionId);
    const behind = [...this.#unsent.flat().filter(isBehind), ...this.#queue.takeCommandsOf(sessionIds)];
    this.#unsent = this.#unsent.map((records) => records.filter((record) => !isBehind(record)));
    this.#sendBack(behind);
  }

  /**
   * Ensures that another entry follows in which due deadlines fire. An extra entry is written for this only if no record
   * waits.
   */
  wake(): void {
    this.#wantsWake = true;
    this.#awaitTurn();
  }

  /**
   * Proposes waiting acknowledgements now. Otherwise a session's outbox could stay full of requests that its client
   * received long ago.
   */
  hurryAcknowledgements(): void {
    if (this.#acknowledgementsDueAt === NEVER || this.#dueSince !== undefined) return;
    this.#dueSince = this.#member.now;
    this.#awaitTurn();
  }

  deadline(): void {
    if (this.#member.now < this.nextDeadline) return;
    this.#dueSince = this.#member.now;
    this.begin();
  }

  /**
   * Fails the records that did not fit into the queue, and begins a batch that has waited too long. A batch cannot always
   * wait for the end of the event loop's turn, which can take more than a second when thousands of clients connect at once.
   */
  stepEnded(): void {
    if (this.#refused.length > 0) {
      for (const record of this.#refused.splice(0)) {
        this.#member.report({ type: "overloaded", limit: "proposalQueueBytesMax" });
        this.#member.tell({ type: "proposalFailed", record, failure: { type: "unavailable" } });
      }
    }
    if (this.#member.now >= this.#beginsAt) this.begin();
  }

  /** Begins the next batch, unless one is in flight. */
  begin(): void {
    this.#beginsAt = NEVER;
    if (!this.#inFlight && this.#isDue()) this.#member.procedures.run(this.#run());
  }

  /**
   * Drops everything that waits, because the member's role has changed. The endpoint is not told of it. A record is
   * valid only in the leadership that proposed it: for example, the end of a session belongs to a lease that the next
   * leader has renewed.
   */
  discard(): void {
    this.#roles += 1;
    this.#entries.renewEpoch();
    this.#wantsWake = false;
    this.#queue.clear();
    this.#unsent = [];
    this.#emptied();
  }

  /** Waits until no record waits and no batch is in flight. */
  *drain(): Procedure {
    this.hurryAcknowledgements();
    this.begin();
    yield* until(() => (this.#queue.isEmpty || this.#isSealed) && !this.#inFlight);
  }

  /** Waits for the batch in flight, and never begins another one. Due timers and expiries are left to the next leader. */
  *seal(): Procedure {
    this.#isSealed = true;
    yield* until(() => !this.#inFlight);
  }

  /**
   * Runs a procedure when no batch is in flight, and begins no batch until the procedure has ended. Records wait meanwhile.
   */
  *alone<Result>(procedure: Procedure<Result>): Procedure<Result> {
    this.#holds += 1;
    yield* until(() => !this.#inFlight && !this.#isAlone);
    this.#isAlone = true;
    try {
      return yield* procedure;
    } finally {
      this.#isAlone = false;
      this.#holds -= 1;
      this.begin();
    }
  }

  /**
   * Adds an entry without records of sessions, without waiting for batches. Returns the entry's index once the entry is
   * applied.
   */
  commit(...service: readonly ServiceRecord[]): Procedure<number> {
    return this.#commit([], service.length === 0 ? undefined : service);
  }

  /** Like `commit`, for a record that comes from no client. */
  commitRecord(record: LogRecord, service?: readonly ServiceRecord[]): Procedure<number> {
    return this.#commit([record], service);
  }

  *#commit(records: readonly LogRecord[], service: readonly ServiceRecord[] | undefined): Procedure<number> {
    const member = this.#member;
    const { index } = yield* member.ask(this.#entries.next(records, service));
    if (member.replicated.appliedIndex < member.indexBase + index) yield* member.ask({ type: "readBarrier" });
    return member.indexBase + index;
  }

  #isDue(): boolean {
    const isWanted = this.#dueSince !== undefined || this.#wantsWake;
    return isWanted && this.#holds === 0 && !this.#isSealed && this.#member.phase !== "stopped";
  }

  /** The batch begins after this turn of the event loop, so that it includes everything that arrives in the same turn. */
  #awaitTurn(): void {
    if (this.#inFlight || this.#beginsAt !== NEVER) return;
    this.#beginsAt = this.#member.now + this.#member.options.limits.batchWaitMaxMs;
    this.#member.emit(AWAIT_TURN);
  }

  #emptied(): void {
    this.#queuedVersion = 0;
    this.#dueSince = undefined;
    this.#acknowledgementsDueAt = NEVER;
  }

  *#run(): Procedure {
    const member = this.#member;
    this.#inFlight = true;
    while (this.#isDue()) {
      // On etcd an entry is applied a little after its commit. Waiting for that is cheaper than the barrier below.
      if (this.#entries.awaitsDecisions) yield* until(() => !this.#entries.awaitsDecisions, member.now + APPLY_WAIT_MS);
      if (!this.#isDue()) break;
      if (member.replicated.service.version < this.#queuedVersion) {
        this.#failOvertaken();
        continue;
      }
      const { records, since: oldestAt } = this.#queue.take();
      const since = Math.max(oldestAt, this.#dueSince ?? member.now);
      if (this.#queue.isEmpty) this.#emptied();
      else this.#dueSince ??= since;
      const [first] = records;
      const isWake = this.#wantsWake;
      this.#wantsWake = false;
      this.#loneSessionId = records.length === 1 && first && isOneCommand(first) ? first.sessionId : undefined;
      const roles = this.#roles;
      this.#unsent = [...this.#entries.divide(records)];
      let entry: readonly LogRecord[] = NO_RECORDS;
      try {
        while (this.#unsent.length > 0) {
          // Only a state that has applied the earlier entries shows whether a command was postponed.
          const isBehind = this.#postponed.isActive && member.replicated.appliedIndex < this.#lastIndex;
          // The next decisions about jobs build on the last ones.
          if (isBehind || this.#entries.awaitsDecisions) yield* member.ask({ type: "readBarrier" });
          if (roles !== this.#roles) break;
          // The entries that were applied during the barrier may have given jobs to a session that expires in this one.
          entry = (this.#unsent.shift() as readonly LogRecord[]).map((record) =>
            record.type === "ExpireSession" || record.type === "CloseSession"
              ? this.#revised(record)
              : this.#postponed.marked(this.#inActiveVersion(record)),
          );
          this.#lastIndex = Number.POSITIVE_INFINITY;
          const request = this.#entries.nextWithDecisions(entry, first === undefined ? WAKE : undefined);
          const { index } = yield* member.ask(request);
          this.#lastIndex = member.indexBase + index;
          entry = NO_RECORDS;
        }
        if (first !== undefined) member.emit({ type: "committed", waitedMs: member.now - since });
      } catch (error) {
        if (roles !== this.#roles) continue;
        const failed = [...entry, ...this.#unsent.splice(0).flat()];
        const reserved = this.#forReserve(failed, error);
        const lost = failed.filter((record) => !reserved.has(record));
        // Even if the records were committed, no client was answered. Clients send the commands again, and the
        // replicated state applies each only once.
        this.#fail(lost, error);
        if (isWake || this.#entries.awaitsDecisions) member.tell({ type: "wakeFailed" });
        if (reserved.size > 0) yield* this.#commitFromReserve(Array.from(reserved, this.#revised));
      }
    }
    this.#inFlight = false;
  }

  #forReserve(failed: readonly LogRecord[], error: unknown): ReadonlySet<LogRecord> {
    const { options, replicated } = this.#member;
    const isFull = error instanceof UnavailableError && error.isStorageFull;
    return isFull && options.engine.hasReserve ? recordsForReserve(failed, replicated) : new Set();
  }

  *#commitFromReserve(records: readonly LogRecord[]): Procedure {
    const roles = this.#roles;
    try {
      yield* this.#member.ask(this.#entries.nextFromReserve(records));
    } catch (error) {
      if (roles === this.#roles) this.#fail(records, error);
    }
  }

  /**
   * Transcodes commands to the active version. A client may be ahead of that version, before an upgrade or after a rollback,
   * and its commands would then be refused when they are applied.
   */
  #inActiveVersion(record: LogRecord): LogRecord {
    if (record.type !== "Commands") return record;
    const { callVersions, service } = this.#member.replicated;
    const payloads = callVersions?.commandsIn(service.version, record.payloads) ?? record.payloads;
    return payloads === record.payloads ? record : { ...record, payloads };
  }

  #failOvertaken(): void {
    const overtaken = this.#queue.takeCommandsOf(this.#queue.sessionsWith(dependsOnVersion));
    this.#queuedVersion = this.#member.replicated.service.version;
    this.#sendBack(overtaken);
  }

  /** Tells the senders of records that were taken from the queue to try again. */
  #sendBack(records: readonly LogRecord[]): void {
    if (this.#queue.isEmpty) this.#emptied();
    for (const record of records)
      this.#member.tell({ type: "proposalFailed", record, failure: { type: "unavailable" } });
  }

  #fail(records: readonly LogRecord[], error: unknown): void {
    const member = this.#member;
    const sessionIds = new Set(records.filter(holdsCommands).map(({ sessionId }) => sessionId));
    const behind = this.#queue.takeCommandsOf(sessionIds);
    if (this.#queue.isEmpty) this.#emptied();
    if (!(error instanceof NotLeaderError)) member.report({ type: "commitFailed", error });
    const failure = failureOf(error);
    const consequence = failure.type === "unavailable" ? failure : ({ type: "unavailable" } as const);
    for (const record of records) member.tell({ type: "proposalFailed", record, failure });
    for (const record of behind) member.tell({ type: "proposalFailed", record, failure: consequence });
  }
}

function dependsOnVersion(record: LogRecord): boolean {
  if (record.type === "FinishWork" && record.outcome.type === "Done") return true;
  if (record.type !== "Commands" && record.type !== "FinishWork") return false;
  return callerParts(record.caller ?? "").claims !== undefined;
}

function isOneCommand(record: LogRecord): boolean {
  return record.type === "Commands" && record.payloads.length === 1;
}

/** Converts the error of a failed proposal to the form that the endpoint needs to answer clients. */
function failureOf(error: unknown): ProposalFailure {
  if (error instanceof NotLeaderError) return { type: "notLeader", leader: error.leader };
  if (!(error instanceof UnavailableError)) return { type: "ambiguous" };
  // The text of the error is not sent to clients, because it may name directories and endpoints.
  return error.isStorageFull ? { type: "unavailable", detail: STORAGE_FULL } : { type: "unavailable" };
}

const NEVER = Number.POSITIVE_INFINITY;
const NO_RECORDS: readonly LogRecord[] = [];
const AWAIT_TURN = { type: "awaitTurn" } as const;
const WAKE: readonly ServiceRecord[] = [{ type: "Wake" }];
const APPLY_WAIT_MS = 50;
