import { setTimeout as delay } from "node:timers/promises";
import { limits as sessionLimits } from "../../../protocol/client/limits.ts";
import type { Charge } from "../../../protocol/server/client-accounts.ts";
import { limits as sharedLimits } from "../../../protocol/shared/limits.ts";
import { overloadText } from "../../../protocol/shared/overload.ts";
import type { GatewayRoute } from "../../../server/member/gateway-listener.ts";
import { limits } from "../limits.ts";
import { bodyValuesMax } from "../messages/messages.ts";
import { overloaded } from "../problem.ts";
import type { Caller } from "./callers.ts";
import { CallerRates, Quota } from "./quotas.ts";

/** The rates and quotas of one API. A request that would exceed one of them throws a `Problem`, and is not charged. */
export class Allowances {
  readonly requests: Quota;
  readonly watches: Quota;
  readonly bodies: Quota;
  /** The parsed JSON of a batch stays in the heap until all of its items are answered. */
  readonly batchValues: Quota;
  readonly #route: GatewayRoute;
  readonly #rates: CallerRates;
  readonly #refusals: CallerRates;
  /** The capacity of the one session that all callers use. */
  readonly #calls: Quota;
  readonly #frames: Quota;

  constructor(route: GatewayRoute, requestsPerSecond: number) {
    const totals = { ...limits, ...sessionLimits };
    const quota = (what: string, limit: keyof typeof totals, callerMax?: number) =>
      new Quota(route, { what, limit, totalMax: totals[limit], callerMax });
    this.requests = quota("requests", "httpRequestsMax", limits.httpCallerRequestsMax);
    this.watches = quota("watches", "httpWatchesMax", limits.httpCallerWatchesMax);
    this.bodies = quota("bytes of bodies", "httpBodiesBytesMax", limits.httpCallerBodiesBytesMax);
    this.#calls = quota("calls that wait for the cluster", "requestsInFlightMax");
    this.#frames = quota("bytes of messages", "requestBytesInFlightMax", limits.httpCallerMessagesBytesMax);
    const values = {
      what: "values in batches",
      limit: "httpBodiesBytesMax",
      totalMax: 2 * bodyValuesMax(),
      callerMax: undefined,
    } as const;
    this.batchValues = new Quota(route, values);
    this.#route = route;
    this.#rates = new CallerRates(route, "httpRequestsPerSecond", "requests", requestsPerSecond);
    this.#refusals = new CallerRates(route, "httpRefusalsPerSecond", "refusals", limits.httpRefusalsPerSecond);
  }

  /** Counts a request against the rates that its caller has on all transports, and against the API's own. */
  charge(caller: Caller, byteLength = 0): void {
    const now = performance.now();
    this.#rates.check(caller.account, now);
    this.#chargeOnAllTransports(caller, { requestsPerSecond: 1, bytesPerSecond: byteLength });
    this.#rates.count(caller.account, now);
  }

  /**
   * Charges requests that were served regardless of the rates. Later requests wait until the rates have made up for
   * them.
   */
  overdraw(caller: Caller, count: number): void {
    this.#route.charge(caller, caller.rates, { requestsPerSecond: count }, true);
    this.#rates.count(caller.account, performance.now(), count);
  }

  /**
   * Resolves when `count` refusals may be sent. A refusal costs nearly as much as an answer, so a caller who retries at once
   * would keep the member busy. The delay leaves its connections idle between requests.
   */
  async paceRefusals({ account }: Caller, count: number): Promise<void> {
    const now = performance.now();
    if (this.#refusals.waitMs(account, now) === 0) this.#refusals.count(account, now, count);
    // Equal pauses would make all of the caller's connections retry at the same moment.
    else await delay(limits.httpRefusalPauseMs * (0.5 + Math.random()));
  }

  /** Counts bytes that were not known when their request was charged. */
  chargeBytes(caller: Caller, byteLength: number): void {
    this.#chargeOnAllTransports(caller, { bytesPerSecond: byteLength });
  }

  /** Counts a call against its caller's quota of the session, until `endCall`. */
  beginCall(frame: Uint8Array, { account }: Caller): void {
    this.#calls.take(account, 1);
    try {
      this.#frames.take(account, countedBytes(frame));
    } catch (error) {
      this.#calls.giveBack(account, 1);
      throw error;
    }
  }

  endCall(frame: Uint8Array, { account }: Caller): void {
    this.#calls.giveBack(account, 1);
    this.#frames.giveBack(account, countedBytes(frame));
  }

  /** Counts at least the values of a batch's body against `batchValues`, and returns that amount. */
  takeValues(account: string, body: Uint8Array): number {
    let count = 0;
    for (const byte of body) if (byte === COMMA || byte === OPENING_BRACKET || byte === OPENING_BRACE) count += 1;
    // A body with more values gets the status 413 from the parser, and not the advice to retry.
    const amount = Math.min(count, bodyValuesMax());
    this.batchValues.take(account, amount);
    return amount;
  }

  #chargeOnAllTransports(caller: Caller, amounts: Charge): void {
    const shortage = this.#route.charge(caller, caller.rates, amounts);
    if (shortage !== undefined) throw overloaded(overloadText(shortage), shortage.retryAfterMs);
  }
}

/** A frame that is too large for any server gets the status 413 from the call, and not the advice to retry. */
function countedBytes({ length }: Uint8Array): number {
  return Math.min(length, sharedLimits.payloadBytesMax);
}

const COMMA = 0x2c;
const OPENING_BRACKET = 0x5b;
const OPENING_BRACE = 0x7b;
