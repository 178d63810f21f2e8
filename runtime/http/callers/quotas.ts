import { hash } from "node:crypto";
import { setTimeout as delay } from "node:timers/promises";
import type { Visitor } from "../../access/visitor.ts";
import { RecentMap } from "../../protocol/collections/recent-map.ts";
import { Quotas } from "../../protocol/server/quotas/quotas.ts";
import { TokenBucket } from "../../protocol/server/token-bucket.ts";
import type { GatewayRoute } from "../../server/member/gateway-listener.ts";
import { limits } from "../limits.ts";
import { overloaded } from "../problem.ts";

/** The numbers and names of a quota. */
export interface QuotaLimits {
  /** A plural, for messages. */
  readonly what: string;
  /** The name of the overall limit, under which refusals are reported. */
  readonly limit: string;
  readonly totalMax: number;
  readonly callerMax: number | undefined;
}

/**
 * A resource that callers acquire and release. It has an overall limit, and each caller has a fixed limit and a quota.
 */
export class Quota {
  readonly #limits: QuotaLimits;
  readonly #report: GatewayRoute["report"];
  readonly #quotas: Quotas;
  #total = 0;

  constructor({ holders, report }: GatewayRoute, limits: QuotaLimits) {
    this.#limits = limits;
    this.#report = report;
    this.#quotas = new Quotas(holders);
  }

  /** Throws a `Problem`, and takes nothing, if that would exceed a limit. */
  take(account: string, amount: number): void {
    const { what, totalMax, callerMax = Number.POSITIVE_INFINITY } = this.#limits;
    const free = totalMax - this.#total;
    if (this.#quotas.heldBy(account) + amount > callerMax) {
      this.#refuse(account, `a caller may have ${callerMax} ${what} at a time`);
    }
    if (this.#quotas.exceeds(account, amount, free)) {
      this.#refuse(account, `this caller has used up its quota of this member's ${totalMax} ${what}`);
    }
    if (amount > free) this.#refuse(undefined, `this member has reached its limit of ${totalMax} ${what}`);
    this.#quotas.add(account, amount);
    this.#total += amount;
  }

  giveBack(account: string, amount: number): void {
    this.#quotas.add(account, -amount);
    this.#total -= amount;
  }

  #refuse(account: string | undefined, detail: string): never {
    this.#report({ type: "overloaded", limit: this.#limits.limit, ...(account !== undefined && { account }) });
    throw overloaded(detail);
  }
}

/**
 * Limits how many wrong tokens one address may try. Many users can have one address, so a token that was valid recently
 * is still checked. That does not help an attacker, who would have to know the token already.
 */
export class WrongTokens {
  readonly #rates: CallerRates;
  readonly #validDigests = new RecentMap<string, true>(limits.httpValidTokensMax);
  /** The hashes of valid JWTs, which their verifier has in memory anyway. Other tokens are never kept. */
  readonly #jwtDigests: RecentMap<string, string> | undefined;

  constructor(route: GatewayRoute, hasOnlyJwts: boolean) {
    const what = "requests with a wrong token";
    this.#jwtDigests = hasOnlyJwts ? new RecentMap(JWT_BYTES_MAX, (token) => token.length) : undefined;
    this.#rates = new CallerRates(route, "httpWrongTokensPerSecond", what, limits.httpWrongTokensPerSecond);
  }

  /** Throws a `Problem` if the token may not be checked. Otherwise returns its hash, for `valid` or `wrong`. */
  check(address: string, { token, headers }: Visitor, now: number): string {
    // Without a token, `user` may find the credentials in a cookie.
    const digest = this.#jwtDigests?.get(token) ?? hash("sha256", token || String(headers["cookie"] ?? ""), "base64");
    if (this.#validDigests.get(digest) === undefined) this.#rates.check(address, now);
    return digest;
  }

  valid(token: string, digest: string): void {
    if (token !== "" && this.#jwtDigests?.get(token) === undefined) this.#jwtDigests?.set(token, digest);
    this.#validDigests.set(digest, true);
  }

  wrong(address: string, digest: string, now: number): void {
    this.#validDigests.delete(digest);
    this.#rates.count(address, now);
  }
}

/**
 * Delays the refusals of a caller who ignores them. A refusal costs nearly as much as an answer, so a caller who
 * retries at once would keep the member busy. The delay leaves its connections idle between requests.
 */
export class RefusalPace {
  readonly #buckets = new CallerBuckets(limits.httpRefusalsPerSecond);

  /** Resolves when `count` refusals may be sent. */
  async refused(account: string, count: number, now: number): Promise<void> {
    const bucket = this.#buckets.of(account, now);
    if (bucket.waitMs(now) === 0) bucket.take(count);
    // Equal pauses would make all of the caller's connections retry at the same moment.
    else await delay(limits.httpRefusalPauseMs * (0.5 + Math.random()));
  }
}

/** A rate for each caller. Instants are monotonic milliseconds. */
export class CallerRates {
  readonly #report: GatewayRoute["report"];
  readonly #limit: string;
  readonly #what: string;
  readonly #perSecond: number;
  readonly #buckets: CallerBuckets;

  constructor({ report }: GatewayRoute, limit: string, what: string, perSecond: number) {
    this.#report = report;
    this.#limit = limit;
    this.#what = what;
    this.#perSecond = perSecond;
    this.#buckets = new CallerBuckets(perSecond);
  }

  /** Throws a `Problem` if the caller has used up its rate. */
  check(account: string, now: number): void {
    const waitMs = this.#buckets.get(account)?.waitMs(now) ?? 0;
    if (waitMs === 0) return;
    this.#report({ type: "overloaded", limit: this.#limit, account });
    const rate = `${this.#perSecond} ${this.#what} a second, and ${BURST_SECONDS} seconds' worth at once`;
    throw overloaded(`a caller may send ${rate}`, waitMs);
  }

  count(account: string, now: number, amount = 1): void {
    if (this.#perSecond === Number.POSITIVE_INFINITY) return;
    this.#buckets.of(account, now).take(amount);
  }
}

/** A token bucket for each caller that was active in the last seconds. */
class CallerBuckets {
  readonly #perSecond: number;
  readonly #buckets = new Map<string, TokenBucket>();
  #sweepAtSize = SWEEP_SIZE_MIN;

  constructor(perSecond: number) {
    this.#perSecond = perSecond;
  }

  get(account: string): TokenBucket | undefined {
    return this.#buckets.get(account);
  }

  of(account: string, now: number): TokenBucket {
    return this.#buckets.get(account) ?? this.#newBucket(account, now);
  }

  /** Full buckets are dropped whenever the map has doubled, so it grows with the callers of the last seconds only. */
  #newBucket(account: string, now: number): TokenBucket {
    if (this.#buckets.size >= this.#sweepAtSize) {
      for (const [name, bucket] of this.#buckets) if (bucket.isFull(now)) this.#buckets.delete(name);
      this.#sweepAtSize = Math.max(SWEEP_SIZE_MIN, 2 * this.#buckets.size);
    }
    const bucket = new TokenBucket({ perSecond: this.#perSecond, burst: BURST_SECONDS * this.#perSecond }, now);
    this.#buckets.set(account, bucket);
    return bucket;
  }
}

const BURST_SECONDS = 10;
const SWEEP_SIZE_MIN = 1_024;

const JWT_BYTES_MAX = 2 ** 20;
