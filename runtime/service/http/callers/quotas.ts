import { hash } from "node:crypto";
import { RecentMap } from "../../../protocol/collections/recent-map.ts";
import { SweptMap } from "../../../protocol/collections/swept-map.ts";
import { Quotas } from "../../../protocol/server/quotas/quotas.ts";
import { TokenBucket } from "../../../protocol/server/token-bucket.ts";
import type { Visitor } from "../../../security/access/visitor.ts";
import type { GatewayRoute } from "../../../server/member/gateway-listener.ts";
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
    const held = this.#quotas.of(account);
    if (held.amount + amount > callerMax) this.#refuse(account, `a caller may have ${callerMax} ${what} at a time`);
    if (held.amount + amount > free && this.#quotas.exceeds(account, amount, free)) {
      this.#refuse(account, `this caller has used up its quota of this member's ${totalMax} ${what}`);
    }
    if (amount > free) this.#refuse(undefined, `this member has reached its limit of ${totalMax} ${what}`);
    held.amount += amount;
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

  constructor(route: GatewayRoute) {
    const what = "requests with a wrong token";
    this.#rates = new CallerRates(route, "httpWrongTokensPerSecond", what, limits.httpWrongTokensPerSecond);
  }

  /** Throws a `Problem` if the token may not be checked. */
  check(address: string, visitor: Visitor, now: number): void {
    if (this.#rates.waitMs(address, now) > 0 && !this.#validDigests.get(digestOf(visitor)))
      this.#rates.check(address, now);
  }

  valid(visitor: Visitor): void {
    this.#validDigests.set(digestOf(visitor), true);
  }

  wrong(address: string, visitor: Visitor, now: number): void {
    this.#validDigests.delete(digestOf(visitor));
    this.#rates.count(address, now);
  }
}

/** Without a token, `user` may find the credentials in a cookie. */
function digestOf({ token, headers }: Visitor): string {
  return hash("sha256", token || String(headers["cookie"] ?? ""), "base64");
}

/** A rate for each caller, as a token bucket for each one that was active in the last seconds. Instants are monotonic milliseconds. */
export class CallerRates {
  readonly #report: GatewayRoute["report"];
  readonly #limit: string;
  readonly #what: string;
  readonly #perSecond: number;
  readonly #buckets = new SweptMap<string, TokenBucket>((bucket) => bucket.isFull(performance.now()));

  constructor({ report }: GatewayRoute, limit: string, what: string, perSecond: number) {
    this.#report = report;
    this.#limit = limit;
    this.#what = what;
    this.#perSecond = perSecond;
  }

  waitMs(account: string, now: number): number {
    return this.#buckets.get(account)?.waitMs(now) ?? 0;
  }

  /** Throws a `Problem` if the caller has used up its rate. */
  check(account: string, now: number): void {
    const waitMs = this.waitMs(account, now);
    if (waitMs === 0) return;
    this.#report({ type: "overloaded", limit: this.#limit, account });
    const rate = `${this.#perSecond} ${this.#what} a second, and ${BURST_SECONDS} seconds' worth at once`;
    throw overloaded(`a caller may send ${rate}`, waitMs);
  }

  count(account: string, now: number, amount = 1): void {
    const perSecond = this.#perSecond;
    if (perSecond === Number.POSITIVE_INFINITY) return;
    let bucket = this.#buckets.get(account);
    if (bucket === undefined) {
      bucket = new TokenBucket({ perSecond, burst: BURST_SECONDS * perSecond }, now);
      this.#buckets.set(account, bucket);
    }
    bucket.take(amount);
  }
}

const BURST_SECONDS = 10;
