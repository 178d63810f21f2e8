import { Session, type SessionOrigin } from "../replicated/session.ts";
import { type Asker, runQuery } from "../server/query-run.ts";
import { NIL_UUID } from "../server/server-handshakes.ts";
import { limits as sharedLimits } from "../shared/limits.ts";
import { gatewayClient } from "../shared/negotiation.ts";
import { isBytes } from "../shared/own-bytes.ts";
import type { StoppingParts } from "./clean-shutdown.ts";
import type { Answers, MemberCall } from "./member-events.ts";
import { type Procedure, until } from "./procedures.ts";

type Query = MemberCall & { readonly type: "query" };

/**
 * Answers the queries of this member's gateway while the member is a follower. The answer `undefined` sends a query to
 * the leader.
 *
 * A query runs after a barrier that began after its arrival, so it sees every answered command. One barrier is in
 * progress at a time, and later queries share the next one. A barrier that takes too long shows that the member lags.
 * All queries then go to the leader until that barrier has ended.
 */
export class FollowerQueries {
  readonly #parts: StoppingParts;
  readonly #waiting: { readonly callId: number; readonly query: Query }[] = [];
  #state: "idle" | "asking" | "lagging" = "idle";

  constructor(parts: StoppingParts) {
    this.#parts = parts;
  }

  add(callId: number, query: Query): void {
    if (this.#state === "lagging" || !this.#isAble() || query.payload.length > sharedLimits.payloadBytesMax) {
      this.#answer(callId, undefined);
      return;
    }
    this.#waiting.push({ callId, query });
    if (this.#state === "idle") this.#parts.member.procedures.run(this.#serve());
  }

  /**
   * Answers a query of a gateway that cannot get a session, because creating one needs a write. A leader does this too. The
   * state machine sees a session that is not stored, with the nil UUID.
   */
  *withoutSession(payload: Uint8Array, caller: string): Procedure<Answers["query"]> {
    const { member } = this.#parts;
    const { replicated, isLeader } = member;
    if (!isLeader && !member.options.engine.hasFollowerBarrier) return undefined;
    yield* member.ask({ type: isLeader ? "readBarrier" : "followerBarrier" });
    if (!this.#hasUsableState() || payload.length > sharedLimits.payloadBytesMax) return undefined;
    const session = new Session(UNSTORED_SESSION, replicated.limits.active);
    return this.#run(payload, { sessionId: session.sessionId, caller, unstored: session });
  }

  #isAble(): boolean {
    const { member, endpoint } = this.#parts;
    if (!member.options.engine.hasFollowerBarrier || member.isLeader) return false;
    // Only the leader can count the requests of all members.
    return this.#hasUsableState() && endpoint?.hasTotalRates !== true;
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
    while (this.#waiting.length > 0) {
      const asked = this.#waiting.splice(0);
      const barrier = member.ask({ type: "followerBarrier" });
      yield* until(() => barrier.isOver() || member.isStopping, member.now + member.options.limits.followerWaitMaxMs);
      const hasPassed = barrier.outcome !== undefined && "value" in barrier.outcome;
      const mayRun = hasPassed && this.#isAble();
      for (const { callId, query } of asked) this.#answer(callId, mayRun ? this.#run(query.payload, query) : undefined);
      if (barrier.isOver()) continue;
      this.#state = "lagging";
      for (const { callId } of this.#waiting.splice(0)) this.#answer(callId, undefined);
      yield* until(() => barrier.isOver());
    }
    this.#state = "idle";
  }

  #run(payload: Uint8Array, asker: Asker): Answers["query"] {
    const { member, endpoint } = this.#parts;
    const { outcome } = runQuery(member.replicated, member, payload, asker);
    // These cases go to the leader: the gateway's client then waits for a locked table, or renews a session that has
    // ended.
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
