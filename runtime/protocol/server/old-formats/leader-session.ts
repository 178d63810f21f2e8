import type { LogRecord } from "../../../../generated/log/messages.ts";
import type { RequestId, SessionId } from "../../../../generated/protocol/messages.ts";
import { leaderOwner } from "../../replicated/jobs/workers.ts";
import type { ReplicatedState } from "../../replicated/replicated-state.ts";
import type { RunningAttempt } from "../../replicated/state-effect.ts";
import type { ServerOutput } from "../server-output.ts";

/**
 * A session in which the leader itself acts as a gateway. The log has no record by which a leader hands a job back,
 * but any gateway may. The request ids of another session belong to its client, so the leader needs a session of its own.
 *
 * The session begins with its first request. A session that a leader leaves behind expires like any other.
 */
export class LeaderSession {
  readonly #replicated: ReplicatedState;
  readonly #output: ServerOutput;
  readonly #newSessionId: () => SessionId;
  #sessionId: SessionId | undefined;
  #lastRequestId: RequestId = 0;

  constructor(replicated: ReplicatedState, output: ServerOutput, newSessionId: () => SessionId) {
    this.#replicated = replicated;
    this.#output = output;
    this.#newSessionId = newSessionId;
  }

  get sessionId(): SessionId | undefined {
    return this.#sessionId;
  }

  /** Whether the replicated state has applied all requests. */
  get isSettled(): boolean {
    // Without a session both ids are 0.
    const session = this.#replicated.sessions.get(this.#sessionId as SessionId);
    return (session?.lowestPendingRequestId ?? 0) >= this.#lastRequestId;
  }

  /** Ends an attempt that a gateway has taken, without counting it. */
  handBack({ workId, attempt }: RunningAttempt): void {
    const outcome = { type: "Returned" } as const;
    this.#output.propose({ type: "FinishWork", ...this.#next(), workId, attempt, outcome, isGateway: true });
  }

  /** Asks for more jobs of a type. */
  take(capability: string, more: number): void {
    const load = this.#sessionId === undefined ? undefined : this.#replicated.work.routes.loadOf(this.#sessionId);
    const wanted = [...(load?.demands ?? [])].find((demand) => demand.capability === capability)?.wanted ?? 0;
    this.#output.propose({ type: "TakeWork", ...this.#next(), capability, count: Math.min(wanted + more, COUNT_MAX) });
  }

  /** Takes the oldest jobs that wait at that point of the log, up to this number, and leaves no demand behind. */
  sweep(capability: string, count: number): void {
    for (let rest = count; rest > 0; rest -= COUNT_MAX) {
      this.#output.propose({ type: "TakeWork", ...this.#next(), capability, count: Math.min(rest, COUNT_MAX) });
    }
    this.#output.propose({ type: "TakeWork", ...this.#next(), capability, count: 0 });
  }

  close(): void {
    const sessionId = this.#sessionId;
    if (sessionId !== undefined) this.#output.propose({ type: "CloseSession", sessionId, reason: "ClientShutdown" });
    this.forget();
  }

  /** Lets the next request begin a new session. */
  forget(): void {
    this.#sessionId = undefined;
    this.#lastRequestId = 0;
  }

  #next(): Pick<LogRecord & { type: "TakeWork" }, "sessionId" | "requestId" | "lowestPendingRequestId"> {
    if (this.#sessionId === undefined) {
      this.#sessionId = this.#newSessionId();
      this.#output.propose({ type: "CreateSession", sessionId: this.#sessionId, ...ORIGIN });
    }
    this.#lastRequestId += 1;
    return { sessionId: this.#sessionId, requestId: this.#lastRequestId, lowestPendingRequestId: this.#lastRequestId };
  }
}

const ORIGIN = { nonce: 1n, capabilities: { [leaderOwner]: "1" }, sessionTimeout: 15_000, owner: leaderOwner };

/** The greatest value of `TakeWork.count`. */
const COUNT_MAX = 0xffff;
