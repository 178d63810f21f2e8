import type { EndReason, LogRecord } from "../../generated/log/messages.ts";
import { limits } from "../../runtime/limits.ts";
import type { ApplyContext, SessionInfo } from "../../runtime/protocol/replicated/state-machine.ts";
import { Registers, readCommand, readNumber } from "./application.ts";
import { check } from "./violation.ts";

/** The effect of one command according to the log. */
export interface CommandFate {
  readonly index: number;
  readonly isRefused: boolean;
  /** The number in the command's result; 0 if it was refused. */
  readonly result: number;
}

/** The state of one session according to the log. */
export interface SessionFate {
  readonly sessionId: string;
  readonly sessionIndex: number;
  /** The key that created the session. */
  readonly owner: string | undefined;
  /** The length of the lease, if the client asked for one. */
  readonly timeoutMs: number | undefined;
  /** The numbers in the session's server requests, in order. The first one has request id 1. */
  readonly serverRequests: number[];
  activeIndex: number;
  lowestPendingRequestId: number;
  acknowledgedId: number;
  endReason: EndReason | undefined;
  /** The number of the newest command of each sequence. A client numbers its commands in the order in which it submits them. */
  readonly newestNumbers: Map<number, number>;
  readonly commands: Map<number, CommandFate>;
}

/**
 * The meaning of the committed log: a second implementation that is simple and forgets nothing. The real replicated state
 * is compared with it after each entry, and so are all messages to clients.
 */
export class Oracle {
  /** All sessions, including ended ones. */
  readonly sessions: Map<string, SessionFate> = new Map();
  /** The effect of each command, by its number. */
  readonly commands: Map<number, CommandFate> = new Map();
  /** The digest of the application's state after each entry. The first digest is that of the initial state. */
  readonly digests: number[] = [0];
  /** The number of repeated commands. */
  repeats = 0;
  /** Whether every stored answer has had a fingerprint in snapshots, because the log has never been in format 5. */
  hasFingerprints = true;
  readonly #application = new Registers();
  readonly #acknowledged: (sessionId: string) => number;
  readonly #sequenceOf: (number: number) => number;
  /** The sessions that have missed a server request in the present record. */
  readonly #overflowed = new Set<SessionFate>();
  readonly #overflowIndexes = new Map<string, number>();
  #format = 0;

  /**
   * `acknowledged` returns the last server request of a session that the application has acknowledged. `sequenceOf` names the
   * sequence of request ids to which a command belongs.
   */
  constructor(acknowledged: (sessionId: string) => number, sequenceOf: (number: number) => number) {
    this.#sequenceOf = sequenceOf;
    this.#acknowledged = acknowledged;
  }

  /** Sessions that have not ended. */
  get living(): readonly SessionFate[] {
    return [...this.sessions.values()].filter(({ endReason }) => endReason === undefined);
  }

  isLiving(sessionId: string): boolean {
    const session = this.sessions.get(sessionId);
    return session !== undefined && session.endReason === undefined;
  }

  overflowIndexOf(sessionId: string): number | undefined {
    return this.#overflowIndexes.get(sessionId);
  }

  hasApplied(number: number): boolean {
    return this.#application.hasApplied(number);
  }

  committedEmpty(): void {
    this.digests.push(this.#application.digest);
  }

  /** Applies a committed entry. Returns the sessions that it ended for lack of contact. */
  committed(index: number, proposedAt: number, records: readonly LogRecord[], format: number): readonly string[] {
    this.#format = format;
    if (format < 6) this.hasFingerprints = false;
    const expired: string[] = [];
    for (const record of records) {
      if (record.type === "CreateSession") {
        this.#create(record, index, proposedAt);
        continue;
      }
      const session = this.sessions.get(record.sessionId);
      if (session === undefined || session.endReason !== undefined) continue;
      if (record.type === "Commands") {
        this.#commands(session, record, index, proposedAt);
      } else if (record.type === "AckServerRequest") {
        this.#acknowledge(session, record.requestId, index);
      } else if (record.type === "CloseSession") {
        this.#end(session, record.reason, index, proposedAt);
      } else if (record.type === "ExpireSession" && session.activeIndex <= record.unlessActiveAfter) {
        this.#end(session, "Expired", index, proposedAt);
        expired.push(session.sessionId);
      }
      for (const overflowed of this.#overflowed)
        if (overflowed.endReason === undefined) this.#end(overflowed, "TooManyUnread", index, proposedAt);
      this.#overflowed.clear();
    }
    this.digests.push(this.#application.digest);
    return expired;
  }

  #create(record: LogRecord & { type: "CreateSession" }, index: number, proposedAt: number): void {
    const { sessionId, sessionTimeout, owner } = record;
    check(!this.sessions.has(sessionId), "exactly once", () => `session ${sessionId} was created twice`);
    const session: SessionFate = {
      sessionId,
      sessionIndex: index,
      owner,
      timeoutMs: sessionTimeout,
      serverRequests: [],
      activeIndex: index,
      lowestPendingRequestId: 0,
      acknowledgedId: 0,
      endReason: undefined,
      newestNumbers: new Map(),
      commands: new Map(),
    };
    this.sessions.set(sessionId, session);
    this.#application.sessionCreated(infoOf(session), this.#context(index, proposedAt));
  }

  #commands(session: SessionFate, record: LogRecord & { type: "Commands" }, index: number, proposedAt: number): void {
    const { firstRequestId, lowestPendingRequestId, payloads } = record;
    session.activeIndex = index;
    session.lowestPendingRequestId = Math.max(session.lowestPendingRequestId, lowestPendingRequestId);
    payloads.forEach((payload, position) => {
      this.#command(session, firstRequestId + position, payload, index, proposedAt);
    });
  }

  #command(session: SessionFate, requestId: number, payload: Uint8Array, index: number, proposedAt: number): void {
    if (session.commands.has(requestId)) {
      this.repeats += 1;
      return;
    }
    if (requestId < session.lowestPendingRequestId) return;
    const { verb, number } = readCommand(payload);
    const sequence = this.#sequenceOf(number);
    const newestNumber = session.newestNumbers.get(sequence) ?? 0;
    check(number > newestNumber, "order", () => {
      return `command ${number} of ${session.sessionId} is applied after ${newestNumber}, which was submitted later`;
    });
    session.newestNumbers.set(sequence, number);
    let fate: CommandFate = { index, isRefused: true, result: 0 };
    if (verb !== "refuse") {
      const context = { ...this.#context(index, proposedAt), session: infoOf(session), requestId };
      fate = { index, isRefused: false, result: readNumber(this.#application.apply(payload, context)) };
    }
    session.commands.set(requestId, fate);
    this.commands.set(number, fate);
  }

  #acknowledge(session: SessionFate, requestId: number, index: number): void {
    const taken = this.#acknowledged(session.sessionId);
    check(requestId <= taken, "server requests", () => {
      return `the log says that ${session.sessionId} has its server requests up to ${requestId}, it has them up to ${taken}`;
    });
    session.activeIndex = index;
    session.acknowledgedId = Math.max(session.acknowledgedId, requestId);
  }

  #end(session: SessionFate, reason: EndReason, index: number, proposedAt: number): void {
    session.endReason = reason;
    if (reason === "TooManyUnread") this.#overflowIndexes.set(session.sessionId, index);
    this.#application.sessionEnded(infoOf(session), reason, this.#context(index, proposedAt));
  }

  #context(index: number, atUnixMs: number): ApplyContext {
    const send = (sessionId: string, payload: Uint8Array): boolean => {
      const session = this.sessions.get(sessionId);
      if (session === undefined || session.endReason !== undefined) return false;
      const waiting = session.serverRequests.length - session.acknowledgedId;
      if (waiting >= limits.serverRequestsPendingMax) {
        if (this.#format >= 6) this.#overflowed.add(session);
        return false;
      }
      session.serverRequests.push(readNumber(payload));
      return true;
    };
    return { id: index, version: 1, index, atUnixMs, send, ...UNUSED };
  }
}

function infoOf({ sessionId, sessionIndex }: SessionFate): SessionInfo {
  return { sessionId, sessionIndex, capabilities: {}, owner: undefined, user: undefined, createdAtUnixMs: 0 };
}

/** The parts of a context that the application does not use. */
const UNUSED: Pick<ApplyContext, "work" | "timers" | "changed" | "discard" | "addToDigest"> = {
  work: { add: () => undefined, complete: () => false, cancel: () => false },
  timers: { set() {}, cancel: () => false },
  changed() {},
  discard() {},
  addToDigest() {},
};
