import type {
  EndReason,
  LogRecord,
  OutcomeCheck,
  ServiceRecord,
  SnapshotRecord,
} from "../../../generated/log/messages.ts";
import type { History, RequestId, SessionId } from "../../../generated/protocol/messages.ts";
import { limits as sharedLimits } from "../shared/limits.ts";
import { keptBytes } from "../shared/own-bytes.ts";
import { legible, UnusableResult } from "../shared/refusal.ts";
import { checkedResult, refusePromise } from "./application-bytes.ts";
import { limits, type SessionTableLimits } from "./limits.ts";
import { MachineCalls } from "./machine-calls.ts";
import { type Crc32, OutcomeDigest } from "./outcome-digest.ts";
import { RunAnswers } from "./run-answers.ts";
import { type LogFormat, ServiceState } from "./service-state.ts";
import { Session } from "./session.ts";
import type { ApplyContext, SessionInfo, StateMachine } from "./state-machine.ts";
import type { TableEffect } from "./table-effect.ts";
import { TableView } from "./table-view.ts";
import { type SendWork, WorkQueue, type WorkRecord } from "./work-queue.ts";

export type { TableEffect };

/**
 * The replicated table of sessions, which also holds the application's state machine.
 *
 * Theory of operation. Every member passes the entries of the log to `applyEntry`, in order, and so reaches the same
 * table. A command is applied at most once: its request id is first looked up in its session. If the command was
 * applied or refused before, the stored answer is repeated. Answers that the client no longer waits for
 * (`lowestPendingRequestId`) are dropped, and those commands are never applied again. A session exists from its
 * `CreateSession` record to its `CloseSession` or `ExpireSession` record. A command of a session that does not exist
 * changes nothing, even if the leader that proposed it still served the session. Commands that share a record are
 * looked up, applied and answered separately.
 *
 * `applyEntry` returns the effects that inform clients. Every member computes them, but only the leader acts on them,
 * perhaps twice after a change of leaders, so clients drop repetitions.
 *
 * Nothing here depends on a clock: the time comes from the log entry.
 *
 * Bytes from the state machine are copied at once, because it may reuse its buffers.
 *
 * From the first entry in format 2 on, the table also keeps a digest of each entry's outcomes, until a later entry brings
 * the leader's. Callers compare them by `service.checks.firstDifference` before they apply that entry.
 */
export class SessionTable {
  /** The replicated state that belongs to no session. */
  readonly service: ServiceState = new ServiceState();
  readonly #digest: OutcomeDigest;
  readonly #calls: MachineCalls;
  readonly #stateMachine: StateMachine;
  readonly #sessions = new Map<SessionId, Session>();
  readonly #work: WorkQueue;
  readonly #limits: SessionTableLimits;
  #appliedIndex = 0;
  /** The time of the entry that is being applied. */
  #atUnixMs = 0;
  #newestUnixMs = 0;
  /** Sessions that received server requests from the present record. */
  readonly #dispatched = new Set<SessionId>();
  /** The snapshots that are still read. */
  readonly #views = new Set<TableView>();
  readonly #viewClosed = (view: TableView): void => void this.#views.delete(view);
  /** Stores a server request that the present entry sends. */
  readonly #send: SendWork = (sessionId, payload) => {
    const session = this.#sessions.get(sessionId);
    if (session === undefined) return false;
    this.#beforeChange(session);
    if (!this.#calls.hasRoom(session) || !session.enqueue(payload, this.#atUnixMs)) return false;
    this.#dispatched.add(sessionId);
    this.#digest.sent(sessionId, payload);
    return true;
  };

  /**
   * `ownLimits`: the limits of this table, which must be the same on every member. `crc32`: a faster implementation than the
   * table's own, such as that of `node:zlib`.
   */
  constructor(stateMachine: StateMachine, ownLimits: SessionTableLimits = limits, crc32?: Crc32) {
    this.#stateMachine = stateMachine;
    this.#limits = ownLimits;
    this.#work = new WorkQueue(this.#sessions, ownLimits);
    this.#digest = new OutcomeDigest(crc32);
    this.#calls = new MachineCalls({
      service: this.service,
      sessions: this.#sessions,
      work: this.#work,
      send: this.#send,
      digest: this.#digest,
      limits: ownLimits,
    });
  }

  /** Index of the last log entry that was applied. */
  get appliedIndex(): number {
    return this.#appliedIndex;
  }

  /**
   * The newest time in the applied entries, in milliseconds since the Unix epoch. A snapshot in format 1 holds only the
   * times of its sessions and server requests, so after it this value may be too early until the next entry.
   */
  get newestUnixMs(): number {
    return this.#newestUnixMs;
  }

  /** What the table contains, as clients are told. */
  get history(): History {
    return { index: this.#appliedIndex, epochs: this.service.epochs, restoreIndex: this.service.restoreIndex };
  }

  /** Every session, oldest first. */
  get sessions(): ReadonlyMap<SessionId, Session> {
    return this.#sessions;
  }

  /** Applies the records of one log entry, in order, and returns the effects that inform clients. */
  applyEntry(entry: AppliedEntry): readonly TableEffect[] {
    const effects: TableEffect[] = [];
    const { service } = this;
    const isFirst = this.#appliedIndex === 0;
    this.#appliedIndex = entry.index;
    this.#atUnixMs = entry.proposedAt;
    this.#newestUnixMs = Math.max(this.#newestUnixMs, entry.proposedAt);
    service.begin(entry.index, entry.format ?? 1, entry.epoch);
    if (entry.check !== undefined) service.checks.cover(entry.check);
    this.#digest.begin(service.format > 1);
    if (entry.service !== undefined) {
      for (const record of entry.service) this.#applyService(record, isFirst, effects);
      this.#dispatch(effects);
    }
    if (!service.isRetired) {
      for (const record of entry.records) {
        this.#apply(record, effects);
        this.#dispatch(effects);
      }
    }
    const digest = this.#digest.end();
    if (digest !== undefined) service.checks.add({ index: entry.index, digest });
    return effects;
  }

  /** Answers a query of the application. Throws every error that the state machine throws. */
  query(query: Uint8Array): Uint8Array {
    return keptBytes(checkedResult(this.#stateMachine.query(query)));
  }

  /** Number of pieces of work that a session holds. */
  workHeldBy(session: SessionInfo): number {
    return this.#work.heldBy(session);
  }

  /**
   * The sessions and their work as snapshot records, without the application's state. The records are those of this
   * moment, even if entries are applied before they are read.
   */
  snapshot(): TableView {
    const view = new TableView(
      this.service.snapshot(this.#newestUnixMs),
      this.#sessions.values(),
      [...this.#work.snapshot()],
      this.#viewClosed,
    );
    this.#views.add(view);
    return view;
  }

  /**
   * Replaces the table by the records of a snapshot; the application's state is not changed. The records may be views
   * of memory that is used again.
   */
  restore(appliedIndex: number, records: Iterable<SnapshotRecord>): void {
    this.#sessions.clear();
    this.#appliedIndex = appliedIndex;
    this.#newestUnixMs = 0;
    this.service.restore(undefined);
    let session: Session | undefined;
    const work: WorkRecord[] = [];
    for (const record of records) {
      if ("createdAt" in record) this.#newestUnixMs = Math.max(this.#newestUnixMs, record.createdAt);
      if (record.type === "Service") {
        this.service.restore(record);
        this.#newestUnixMs = record.newestAt;
      } else if (record.type === "Session") {
        const { createdAt, sessionTimeout, owner } = record;
        session = new Session(
          { ...record, owner, createdAtUnixMs: createdAt, sessionTimeoutMs: sessionTimeout },
          this.#limits,
        );
        session.activeIndex = record.activeIndex;
        session.lowestPendingRequestId = record.lowestPendingRequestId;
        session.lastServerRequestId = record.lastServerRequestId;
        this.#sessions.set(session.sessionId, session);
      } else if (record.type === "Response") {
        const { requestId, index, refusal } = record;
        const result = record.result && new Uint8Array(record.result);
        session?.remember([{ requestId, index, result, refusal }]);
      } else if (record.type === "ServerRequest") {
        const { requestId, payload, createdAt } = record;
        session?.restoreServerRequest({ requestId, payload: new Uint8Array(payload), createdAt });
      } else if (record.type === "Worker" || record.type === "Work" || record.type === "WorkEnd") {
        work.push(record);
      }
    }
    this.#work.restore(work);
  }

  #dispatch(effects: TableEffect[]): void {
    if (this.#dispatched.size === 0) return;
    for (const sessionId of this.#dispatched) effects.push({ type: "dispatch", sessionId });
    this.#dispatched.clear();
  }

  /** `isFirst`: whether the entry begins the log, so that no version was in force before it. */
  #applyService(record: ServiceRecord, isFirst: boolean, effects: TableEffect[]): void {
    const { service } = this;
    switch (record.type) {
      case "Version": {
        const from = service.version;
        service.version = record.version;
        if (from === record.version || isFirst) return;
        // Newer code changes the version of a restored store before it can end the sessions, and must not repeat lost ids.
        if (service.owedGap !== undefined) this.#skipIds(service.owedGap);
        // With a second gap, a later restore of the same backup would begin below these ids.
        service.owedGap &&= 0;
        this.#notify("versionChanged", undefined, effects, (context) =>
          this.#stateMachine.versionChanged?.(from, context),
        );
        return;
      }
      case "EndSessions": {
        service.owedGap = undefined;
        service.restoreIndex = this.#appliedIndex;
        this.#skipIds(record.idGap);
        // All sessions are gone before the first event, so that work does not move from each of them to the next.
        const sessions = [...this.#sessions.values()];
        for (const session of sessions) this.#beforeChange(session);
        this.#sessions.clear();
        this.#work.allSessionsEnded();
        for (const session of sessions) this.#end(session, "Expired", effects);
        return;
      }
      case "Retire":
        service.isRetired = true;
        return;
      case "RollCall":
      case "Restoring":
        return;
    }
  }

  #skipIds(count: number): void {
    this.service.skipIds(count);
    this.#work.skipIds(count);
  }

  #apply(record: LogRecord, effects: TableEffect[]): void {
    if (record.type === "CreateSession") {
      this.#create(record, effects);
      return;
    }
    const session = this.#sessions.get(record.sessionId);
    if (session === undefined) return;
    this.#beforeChange(session);
    switch (record.type) {
      case "Commands":
        session.activeIndex = this.#appliedIndex;
        this.#commands(session, record, effects);
        return;
      case "AckServerRequest":
        session.activeIndex = this.#appliedIndex;
        if (session.acknowledge(record.requestId)) this.#work.roomIn(session, this.#send);
        effects.push({ type: "acknowledged", sessionId: session.sessionId, requestId: record.requestId });
        return;
      case "CloseSession":
        this.#end(session, record.reason, effects);
        return;
      case "ExpireSession":
        // The session was active after the leader proposed its end, so it survives and gets a new lease.
        if (session.activeIndex > record.unlessActiveAfter)
          effects.push({ type: "survived", sessionId: session.sessionId });
        else this.#end(session, "Expired", effects);
        return;
    }
  }

  /** Must be called before a session changes, so that snapshots which are still read keep the session as it was. */
  #beforeChange(session: Session): void {
    if (this.#views.size === 0) return;
    for (const view of this.#views) view.beforeChange(session);
  }

  #create(record: LogRecord & { type: "CreateSession" }, effects: TableEffect[]): void {
    const { sessionId, nonce, capabilities, sessionTimeout, owner } = record;
    if (this.#sessions.has(sessionId)) return;
    const origin = {
      sessionId,
      nonce,
      capabilities,
      sessionTimeoutMs: sessionTimeout,
      owner,
      sessionIndex: this.#appliedIndex,
      createdAtUnixMs: this.#atUnixMs,
    };
    const session = new Session(origin, this.#limits);
    this.#sessions.set(sessionId, session);
    effects.push({ type: "created", sessionId });
    this.#notify("sessionCreated", sessionId, effects, (context) => {
      return this.#stateMachine.sessionCreated?.(session.info, context);
    });
    this.#work.sessionCreated(session, this.#send);
  }

  /**
   * Applies the commands of a record separately, in order. If one of them ends the session, the rest have no effect.
   */
  #commands(
    session: Session,
    { firstRequestId, lowestPendingRequestId, payloads }: LogRecord & { type: "Commands" },
    effects: TableEffect[],
  ): void {
    session.advance(lowestPendingRequestId);
    const windowEnd = (session.lowestPendingRequestId ?? lowestPendingRequestId) + sharedLimits.requestWindow;
    const answers = new RunAnswers(session, this.#appliedIndex, effects, firstRequestId + payloads.length);
    let requestId = firstRequestId;
    for (const payload of payloads) {
      const known = session.lookup(requestId);
      if (known.state !== "new") {
        answers.repeated(requestId, known);
      } else if (requestId >= windowEnd) {
        this.#end(session, "WindowExceeded", effects);
        return;
      } else {
        this.#command(session, requestId, payload, answers);
      }
      requestId += 1;
    }
    session.remember(answers.kept);
  }

  /** Applies a command that was not seen before. */
  #command(session: Session, requestId: RequestId, payload: Uint8Array, answers: RunAnswers): void {
    const context = this.#calls.beginCommand(this.#appliedIndex, this.#atUnixMs, session, requestId);
    let result: unknown;
    try {
      result = this.#stateMachine.apply(payload, context);
    } catch (thrown) {
      const error = legible(thrown);
      if (error instanceof UnusableResult) {
        this.#calls.commit();
        this.#digest.noResult();
        answers.withoutResult(requestId, error);
      } else {
        this.#calls.drop();
        this.#digest.refusal();
        answers.refused(requestId, error);
      }
      return;
    }
    this.#calls.commit();
    try {
      const bytes = checkedResult(result);
      answers.applied(requestId, bytes);
      this.#digest.result(bytes);
    } catch (error) {
      this.#digest.noResult();
      answers.withoutResult(requestId, legible(error));
    }
  }

  #end(session: Session, reason: EndReason, effects: TableEffect[]): void {
    const { sessionId } = session;
    this.#sessions.delete(sessionId);
    effects.push({ type: "ended", sessionId, reason });
    this.#notify("sessionEnded", sessionId, effects, (context) => {
      return this.#stateMachine.sessionEnded?.(session.info, reason, context);
    });
    this.#work.sessionEnded(session, this.#send);
  }

  /**
   * Tells the state machine of an event. An error that it throws is reported and does not stop the log. An event cannot
   * be refused, so what the state machine has sent before the error stands.
   */
  #notify(
    call: "sessionCreated" | "sessionEnded" | "versionChanged",
    sessionId: SessionId | undefined,
    effects: TableEffect[],
    notify: (context: ApplyContext) => unknown,
  ): void {
    const index = this.#appliedIndex;
    try {
      refusePromise(notify(this.#calls.beginEvent(index, this.#atUnixMs)), call);
    } catch (error) {
      const where = call === "versionChanged" ? { event: call } : { call };
      effects.push({ type: "stateMachineError", ...where, index, sessionId, error: legible(error) });
    }
    this.#calls.commit();
  }
}

/** One decoded log entry. */
export interface AppliedEntry {
  /** The entry's position in the log. */
  readonly index: number;
  /** When the leader proposed the entry, in milliseconds since the Unix epoch. */
  readonly proposedAt: number;
  readonly records: readonly LogRecord[];
  /** The format in which the entry is stored. Default: 1. */
  readonly format?: LogFormat | undefined;
  readonly check?: OutcomeCheck | undefined;
  readonly service?: readonly ServiceRecord[] | undefined;
  /** The random number of the leadership that proposed the entry. */
  readonly epoch?: number | undefined;
}
