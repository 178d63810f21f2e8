import type { ClusterChanged, Member, MemberId } from "../../../generated/protocol/messages.ts";
import { Backoff } from "./backoff.ts";
import { CircuitBreaker, type CircuitState } from "./circuit-breaker.ts";
import type { ClientOutput } from "./client-output.ts";
import { KnownMembers } from "./known-members.ts";
import type { ClientSessionLimits } from "./limits.ts";
import type { RetryPolicy } from "./retry-policy.ts";

/** Options of `ClientRoute`. */
export interface ClientRouteOptions {
  /** The cluster's members, in the order in which the client tries them. */
  readonly members: readonly Member[];
  /** Returns random numbers from 0 up to 1. */
  readonly random: () => number;
  /** Whether the transport accepts an address. */
  readonly isAddress: (address: string) => boolean;
  readonly limits: ClientSessionLimits;
  readonly retry?: RetryPolicy | undefined;
}

/**
 * Decides which member a client tries next, and after which delay.
 *
 * Members take turns. The client follows a leader hint at once, unless that member failed a moment ago: followers may
 * still name a dead leader. A member that failed several times in a row is skipped for a while, because each attempt at
 * a dead member costs time in which another could answer. If every member is being skipped, the client tries the one
 * that has been skipped for longest, so circuit breakers never make a cluster unreachable.
 *
 * Delays have two causes. If members answer but none of them leads, an election is in progress. That takes a second or
 * two, so these delays stay well below that. If members do not answer, the client tries all of them quickly, one after
 * the other, and the pause after each such round grows. So a member that returns is found by the end of the next round.
 */
export class ClientRoute {
  readonly #output: ClientOutput;
  readonly #limits: ClientSessionLimits;
  /** The longest delay that a server can ask for. The client's own `retry` does not shorten it. */
  readonly #askedMaxMs: number;
  readonly #members: KnownMembers;
  /** Delays between attempts while members answer but none of them leads. */
  readonly #elections: Backoff;
  /** Delays between rounds of attempts while members do not answer. */
  readonly #rounds: Backoff;
  /** Circuit breakers of the members that were tried, by name and address. */
  readonly #breakers = new Map<string, CircuitBreaker>();
  #leaderId: MemberId | undefined;
  #redirects = 0;
  /** When the present attempt began; `undefined` once the member has answered. */
  #askedAt: number | undefined;
  /** Whether the present attempt has failed. */
  #hasFailed = false;
  /** Number of failed attempts since the last round. */
  #failuresInRound = 0;

  constructor({ members, isAddress, random, limits, retry }: ClientRouteOptions, output: ClientOutput) {
    this.#output = output;
    this.#limits = retry?.applyTo(limits) ?? limits;
    this.#askedMaxMs = limits.backoffMaxMs;
    this.#members = new KnownMembers(members, isAddress);
    const { backoffMinMs, backoffMaxMs, electionBackoffMaxMs } = this.#limits;
    const growth = {
      minMs: backoffMinMs,
      factor: retry?.options.backoffFactor,
      jitter: retry?.options.backoffJitter,
      random,
    };
    this.#elections = new Backoff({ ...growth, maxMs: electionBackoffMaxMs, repeats: ELECTION_REPEATS });
    this.#rounds = new Backoff({ ...growth, maxMs: backoffMaxMs, repeats: 1 });
  }

  /** Number of members in each state of their circuit breakers. */
  get circuits(): Readonly<Record<CircuitState, number>> {
    const counts = { closed: 0, open: 0, "half-open": 0 };
    for (const member of this.#members.all) counts[this.#breakers.get(keyOf(member))?.state ?? "closed"] += 1;
    return counts;
  }

  /** Chooses the member to try now. */
  take(now: number): Member {
    const { all } = this.#members;
    for (let passed = 0; passed < all.length && !this.#allows(this.#members.current, now); passed++) {
      this.#members.advance();
    }
    if (!this.#allows(this.#members.current, now)) this.#members.choose(this.#longestOpen(all));
    const member = this.#members.current;
    if (this.#breaker(member).attempt()) this.#report(member);
    this.#askedAt = now;
    this.#hasFailed = false;
    return member;
  }

  /** Notes that the member has answered the attempt, with whatever answer. */
  answered(): void {
    const member = this.#members.current;
    if (this.#breakers.get(keyOf(member))?.succeed() === true) this.#report(member);
    this.#askedAt = undefined;
  }

  /** Notes that the member did not answer, or that its connection was lost. */
  failed(now: number): void {
    const member = this.#members.current;
    const tookMs = now - (this.#askedAt ?? now);
    if (this.#breaker(member).fail(now, tookMs)) this.#report(member);
    this.#failuresInRound += 1;
    this.#hasFailed = true;
  }

  /** Notes that the session has a connection, with the cluster's members and leader as the server reported them. */
  connected(members: readonly Member[], leaderId: MemberId | undefined): void {
    this.#redirects = 0;
    this.#leaderId = leaderId;
    this.learn(members);
  }

  /**
   * Resets the delays, because the connection has delivered more than the answer to its handshake. With an earlier reset, a
   * member that accepts sessions and drops them at once would be retried every `limits.backoffMinMs`.
   */
  served(): void {
    this.#elections.reset();
    this.#rounds.reset();
    this.#failuresInRound = 0;
  }

  /** Forgets the delays and redirects of a client that has given up, so that its next `connect` starts afresh. */
  restart(): void {
    this.served();
    this.#redirects = 0;
  }

  /**
   * Takes a report of the cluster's members and leader. The connection stays as it is: the member at its other end
   * serves the session, whichever member leads.
   */
  clusterChanged({ members, leaderId }: ClusterChanged): void {
    this.learn(members);
    if (leaderId === this.#leaderId) return;
    this.#leaderId = leaderId;
    this.#output.report({ type: "leaderChanged", leader: leaderId });
  }

  /**
   * The members to ask while the current one is silent. A server may be known by several names and addresses, and all
   * of them are left out unless `withPresent` is set.
   */
  candidates(withPresent: boolean): readonly Member[] {
    const { all, current } = this.#members;
    const leaderId = this.#askedAt === undefined ? this.#leaderId : undefined;
    const isOther = ({ memberId, address }: Member) =>
      memberId !== current.memberId && memberId !== leaderId && address !== current.address;
    return withPresent ? all : all.filter(isOther);
  }

  /** Directs the next attempt to a member that has just proven that it leads. */
  found(leader: Member): void {
    this.#members.choose(leader);
    this.answered();
  }

  /** Directs the next attempt to the next member. */
  advance(): void {
    this.#members.advance();
  }

  /** Directs the next attempt to the leader. If the client should not try the leader now, returns the reason. */
  redirect(leaderId: MemberId | undefined, now: number): string | undefined {
    this.#output.report({ type: "leaderChanged", leader: leaderId });
    this.#output.tally.redirects += 1;
    this.#redirects += 1;
    if (leaderId === undefined) return "the member does not lead and knows no leader";
    if (this.#redirects > this.#limits.redirectsMax) return "the members redirect clients in a loop";
    const leaders = this.#members.all.filter(({ memberId }) => memberId === leaderId);
    const leader = leaders.find((member) => this.#breakers.get(keyOf(member))?.isTrusted(now) ?? true);
    if (leader !== undefined) {
      this.#members.choose(leader);
      return undefined;
    }
    if (leaders.length === 0) return `${leaderId} leads, but its address is not among the members`;
    return `${leaderId} is said to lead, but gave no answer a moment ago`;
  }

  /**
   * The delay before the next attempt, and what remains of it if the application makes a call. Both are at least as long
   * as the server asks. Otherwise the delay is at most `ownMaxMs`, so that the session does not expire during a long
   * pause, and no longer than the newest call has waited.
   */
  delays(retryAfterMs: number, ownMaxMs: number, waitedMs: number): { delayMs: number; shortenedMs: number } {
    this.#redirects = 0;
    const { callBackoffMaxMs } = this.#limits;
    const askedMs = Math.min(retryAfterMs, this.#askedMaxMs);
    const ownMs = Math.min(this.#ownDelayMs(), ownMaxMs);
    const shortMs = ownMs > callBackoffMaxMs ? this.#rounds.jittered(callBackoffMaxMs) : ownMs;
    return {
      delayMs: Math.max(askedMs, Math.min(ownMs, Math.max(shortMs, Math.round(waitedMs)))),
      shortenedMs: Math.max(askedMs, shortMs),
    };
  }

  #ownDelayMs(): number {
    if (!this.#hasFailed) {
      this.#failuresInRound = 0;
      this.#rounds.reset();
      return this.#elections.next();
    }
    if (this.#failuresInRound < this.#members.all.length) return this.#rounds.shortest();
    this.#failuresInRound = 0;
    return this.#rounds.next();
  }

  /** Replaces the known members by the ones that the cluster reported. */
  learn(members: readonly Member[]): void {
    if (!this.#members.learn(members)) return;
    const { all } = this.#members;
    const keys = new Set(all.map(keyOf));
    for (const key of this.#breakers.keys()) if (!keys.has(key)) this.#breakers.delete(key);
    this.#output.report({ type: "members", members: all });
  }

  #allows(member: Member, now: number): boolean {
    return this.#breakers.get(keyOf(member))?.allows(now) ?? true;
  }

  #breaker(member: Member): CircuitBreaker {
    const key = keyOf(member);
    const breaker = this.#breakers.get(key) ?? new CircuitBreaker(this.#limits);
    this.#breakers.set(key, breaker);
    return breaker;
  }

  #longestOpen(members: readonly Member[]): Member {
    return members.reduce((longest, member) =>
      this.#breaker(member).openUntil < this.#breaker(longest).openUntil ? member : longest,
    );
  }

  #report(member: Member): void {
    this.#output.report({ type: "circuit", ...member, state: this.#breaker(member).state });
  }
}

function keyOf({ memberId, address }: Member): string {
  return JSON.stringify([memberId, address]);
}

/**
 * An election takes a second or two. With this value nine attempts fall into the first two seconds, and only a few into
 * each minute of a long election.
 */
const ELECTION_REPEATS = 3;
