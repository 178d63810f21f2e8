import { Session, type SessionOrigin } from "../replicated/session.ts";
import { limits as endpointLimits, type ServerEndpointLimits } from "../server/limits.ts";
import { type Asker, runQuery } from "../server/query-run.ts";
import { NIL_UUID } from "../server/server-handshakes.ts";
import { limits as sharedLimits } from "../shared/limits.ts";
import { gatewayClient } from "../shared/negotiation.ts";
import { isBytes } from "../shared/own-bytes.ts";
import type { StoppingParts } from "./clean-shutdown.ts";
import type { Answers, MemberCall, MemberRequest } from "./member-events.ts";
import { type Procedure, until } from "./procedures.ts";

type Query = MemberCall & { readonly type: "query" };

interface Waiting {
  readonly callId: number;
  readonly query: Query;
}

/**
 * Answers the queries of this member's gateway from the member's own state. The answer `undefined` sends a query through
 * the gateway's session to the leader's endpoint, which handles waits, quotas and overload.
 *
 * A query runs after a barrier that began after its arrival, so it sees every answered command. One barrier is in
 * progress at a time, and later queries share the next one. A barrier that takes too long shows that the member lags.
 * All queries then go through the session until that barrier has ended.
 */
export class LocalQueries {
  readonly #parts: StoppingParts;
  readonly #waiting: Waiting[] = [];
  #state: "idle" | "gathering" | "asking" | "lagging" = "idle";
  #pendingCount = 0;

  constructor(parts: StoppingParts) {
    this.#parts = parts;
  }

  /** The queries that wait for a barrier. */
  get pendingCount(): number {
    return this.#pendingCount;
  }

  add(callId: number, query: Query): void {
    const { member } = this.#parts;
    if (this.#state === "lagging" || !this.#isAble() || !this.#hasRoomFor(query)) {
      this.#answer(callId, undefined);
      return;
    }
    this.#waiting.push({ callId, query });
    this.#pendingCount += 1;
    if (this.#state !== "idle") return;
    // A single server's barrier ends at once, so queries share one only if it begins at the end of the turn.
    this.#state = "gathering";
    member.emit({ type: "awaitTurn" });
  }

  turnEnded(): void {
    if (this.#state === "gathering") this.#parts.member.procedures.run(this.#serve());
  }

  /**
   * Answers a query of a gateway that cannot get a session, because creating one needs a write. The state
   * machine sees a session that is not stored, with the nil UUID.
   */
  *withoutSession(payload: Uint8Array, caller: string): Procedure<Answers["query"]> {
    const { member } = this.#parts;
    const { replicated, isLeader } = member;
    if (!isLeader && !member.options.engine.hasFollowerBarrier) return undefined;
    yield* member.ask(this.#barrier());
    if (!this.#hasUsableState() || payload.length > sharedLimits.payloadBytesMax) return undefined;
    const session = new Session(UNSTORED_SESSION, replicated.limits.active);
    return this.#run(payload, { sessionId: session.sessionId, caller, unstored: session });
  }

  #isAble(): boolean {
    const { member, endpoint, leadership } = this.#parts;
    if (!(member.isLeader ? leadership.isReady : member.options.engine.hasFollowerBarrier)) return false;
    // Only the leader's endpoint can count the requests of all members.
    return this.#hasUsableState() && endpoint?.hasTotalRates !== true;
  }

  /** A leader leaves queries to its endpoint long before a limit or a quota could refuse one. */
  #hasRoomFor({ payload }: Query): boolean {
    const { member, endpoint } = this.#parts;
    if (payload.length > sharedLimits.payloadBytesMax) return false;
    return (
      !member.isLeader || 4 * (this.#pendingCount + (endpoint?.reads.size ?? 0) + 1) <= this.#limits.queriesPendingMax
    );
  }

  get #limits(): ServerEndpointLimits {
    return this.#parts.member.options.endpoint?.limits ?? endpointLimits;
  }

  #barrier(): MemberRequest & { readonly type: "readBarrier" | "followerBarrier" } {
    return this.#parts.member.isLeader ? { type: "readBarrier", isForQueries: true } : { type: "followerBarrier" };
  }

  #hasUsableState(): boolean {
    const { member, guard, snapshots, changes } = this.#parts;
    const { service } = member.replicated;
    if (member.phase !== "serving") return false;
    if (guard.divergedIndex !== undefined || guard.hasAccepted || snapshots.isRestoring) return false;
    // A leader would not serve from such a state either.
    return !service.isRetired && service.owedGap === undefined && !changes.lacksVersion;
  }

  *#serve(): Procedure {
    const { member } = this.#parts;
    this.#state = "asking";
    while (this.#waiting.length > 0 && this.#isAble()) {
      const asked = this.#waiting.splice(0);
      const barrier = member.ask(this.#barrier());
      yield* until(() => barrier.isOver() || member.isStopping, member.now + member.options.limits.followerWaitMaxMs);
      const hasPassed = barrier.outcome !== undefined && "value" in barrier.outcome;
      if (hasPassed && this.#isAble()) this.#runAll(asked);
      else this.#leaveToSession(asked);
      if (barrier.isOver()) continue;
      this.#state = "lagging";
      this.#leaveToSession(this.#waiting.splice(0));
      yield* until(() => barrier.isOver());
    }
    this.#leaveToSession(this.#waiting.splice(0));
    this.#state = "idle";
  }

  #runAll(queries: readonly Waiting[]): void {
    // Beyond this budget the leader's endpoint paces the answers, so that long ones cannot fill the heap together.
    let freeBytes = this.#parts.member.isLeader ? this.#limits.barrierAnswerBytesMax : Number.POSITIVE_INFINITY;
    this.#pendingCount -= queries.length;
    for (const { callId, query } of queries) {
      const answer = freeBytes > 0 ? this.#run(query.payload, query) : undefined;
      if (isBytes(answer)) freeBytes -= answer.length;
      this.#answer(callId, answer);
    }
  }

  #leaveToSession(queries: readonly Waiting[]): void {
    this.#pendingCount -= queries.length;
    for (const { callId } of queries) this.#answer(callId, undefined);
  }

  #run(payload: Uint8Array, asker: Asker): Answers["query"] {
    const { member, endpoint } = this.#parts;
    const { outcome } = runQuery(member.replicated, member, payload, asker);
    // The gateway's client waits for a locked table, or renews a session that has ended.
    if (!isBytes(outcome) && outcome.type !== "InvalidRequest") return undefined;
    endpoint?.countQuery(isBytes(outcome) ? "answered" : "refused");
    return outcome;
  }

  #answer(callId: number, value: Answers["query"]): void {
    this.#parts.member.emit({ type: "answer", callId, outcome: { value } });
  }
}

const UNSTORED_SESSION: SessionOrigin = {
  sessionId: NIL_UUID,
  nonce: 0n,
  capabilities: { client: gatewayClient },
  sessionTimeoutMs: undefined,
  owner: undefined,
  sessionIndex: 0,
  createdAtUnixMs: 0,
};
