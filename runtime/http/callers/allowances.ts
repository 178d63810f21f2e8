import { limits as sessionLimits } from "../../protocol/client/limits.ts";
import type { Charge } from "../../protocol/server/client-accounts.ts";
import { limits as sharedLimits } from "../../protocol/shared/limits.ts";
import { overloadText } from "../../protocol/shared/overload.ts";
import type { GatewayRoute } from "../../server/member/gateway-listener.ts";
import { limits } from "../limits.ts";
import { bodyValuesMax } from "../messages/messages.ts";
import { overloaded } from "../problem.ts";
import type { Caller } from "./callers.ts";
import { CallerRates, Quota, RefusalPace } from "./quotas.ts";

/** The rates and quotas of one API. A request that would exceed one of them throws a `Problem`, and is not charged. */
export class Allowances {
  readonly requests: Quota;
  readonly watches: Quota;
  readonly bodies: Quota;
  /** The parsed JSON of a batch stays in the heap until all of its items are answered. */
  readonly batchValues: Quota;
  readonly refusals: RefusalPace = new RefusalPace();
  readonly #route: GatewayRoute;
  readonly #rates: CallerRates;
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

  /** Counts bytes that were not known when their request was charged. */
  chargeBytes(caller: Caller, byteLength: number): void {
    this.#chargeOnAllTransports(caller, { bytesPerSecond: byteLength });
  }

  /** Counts a frame against its caller's quota of the session, for as long as `call` takes. */
  async counted<Result>({ length }: Uint8Array, { account }: Caller, call: () => Promise<Result>): Promise<Result> {
    // A frame that is too large for any server gets the status 413 from the call, and not the advice to retry.
    const amount = Math.min(length, sharedLimits.payloadBytesMax);
    let taken = 0;
    this.#calls.take(account, 1);
    try {
      this.#frames.take(account, amount);
      taken = amount;
      return await call();
    } finally {
      this.#calls.giveBack(account, 1);
      this.#frames.giveBack(account, taken);
    }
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

const COMMA = 0x2c;
const OPENING_BRACKET = 0x5b;
const OPENING_BRACE = 0x7b;
