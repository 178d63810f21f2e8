import type { ClientMessage } from "../../generated/protocol/messages.ts";
import { type Admission, allowancesOf, type RateName, type Rates } from "../../runtime/protocol/server/rates.ts";
import type { ServerReport } from "../../runtime/protocol/server/server-events.ts";
import type { Allowance } from "../../runtime/protocol/server/token-bucket.ts";
import type { ClientIdentity } from "../../runtime/protocol/shared/client-identity.ts";
import type { Random } from "../shared/random.ts";
import { check } from "./violation.ts";

/** The permissions and rates of clients in a world. */
export interface Access {
  readonly hasKeys: boolean;
  /** Whether there is an `authorize` hook, with the probabilities and times of its decisions. */
  readonly authorizes: boolean;
  readonly refuses: number;
  readonly fails: number;
  readonly silent: number;
  readonly decideMs: number;
  /** The rates that the hook grants to a client that it allows. */
  readonly decidedLimits: Rates | undefined;
  readonly admission: Admission | undefined;
  /** Whether the total rates allow every client its own rates. Then no client is refused because of others. */
  readonly isTotalAmple: boolean;
  readonly intruderEveryMs: number | undefined;
}

/** Draws the permissions from a separate generator, so that the other random decisions of a seed do not change. */
export function drawAccess(random: Random, clientCount: number, frameRequestsMax = 256): Access | undefined {
  if (random.happens(0.6)) return undefined;
  const authorizes = random.happens(0.5);
  const requestsPerSecond = random.oneOf(undefined, 30, 200);
  const perClient = {
    connectionsPerSecond: random.oneOf(undefined, undefined, 3),
    sessionsPerSecond: random.oneOf(undefined, 2),
    requestsPerSecond,
    bytesPerSecond: random.oneOf(undefined, undefined, 5_000),
    burstSeconds: random.oneOf(0.5, 1, 3),
  };
  const decidedLimits = random.happens(0.5) ? { requestsPerSecond: random.oneOf(20, 100) } : undefined;
  const isTotalAmple = random.happens(0.5);
  const most = Math.max(requestsPerSecond ?? 0, decidedLimits?.requestsPerSecond ?? 0);
  // Each client may use its burst, and one more frame.
  const ample = { requestsPerSecond: most, burstSeconds: perClient.burstSeconds + frameRequestsMax / most };
  const share = clientCount + INTRUDERS;
  const total = {
    ample: { ...ample, requestsPerSecond: most * share },
    scarce: { requestsPerSecond: random.oneOf(50, 300), sessionsPerSecond: random.oneOf(undefined, 5) },
  };
  const isLimited = random.happens(0.7);
  return {
    hasKeys: random.happens(0.7),
    authorizes,
    refuses: random.oneOf(0, 0.05, 0.2),
    fails: random.oneOf(0, 0.1),
    silent: random.oneOf(0, 0.05),
    decideMs: random.oneOf(0.1, 10, 300),
    decidedLimits,
    admission: isLimited
      ? {
          perClient: allowancesOf(perClient),
          total: allowancesOf(isTotalAmple ? (requestsPerSecond === undefined ? {} : total.ample) : total.scarce),
        }
      : undefined,
    isTotalAmple,
    intruderEveryMs: random.oneOf(undefined, 300, 2_000),
  };
}

/**
 * Checks that a member respects the rates: in any period it accepts at most the burst, the rate times the period, and
 * one frame. It only counts accepted requests, and does not depend on the member's own calculation.
 */
export class RateWatch {
  readonly #access: Access;
  readonly #meters = new Map<string, Meter>();
  /** The accepted requests, and those that a member may have held until it began to lead. */
  readonly #charged = new Meter("charged requests");
  /** The number of requests in each connection's held frame. */
  readonly #held = new Map<number, number>();

  constructor(access: Access) {
    this.#access = access;
  }

  /** A connection was accepted. */
  connected(client: ClientIdentity, now: number): void {
    this.#let(client, "connectionsPerSecond", 1, now);
  }

  /** A frame of version 1 has arrived while no leader serves. If the member keeps it, it is charged later. */
  mayHold(connectionId: number, message: ClientMessage): void {
    this.#held.set(connectionId, requestsIn(message));
  }

  /** A leader has accepted a frame. `reports` are the refusals. */
  received(
    client: ClientIdentity,
    message: ClientMessage,
    byteLength: number,
    reports: readonly (ServerReport & { readonly type: "rateLimited" })[],
    now: number,
  ): void {
    for (const count of this.#held.values()) this.#charge(count, now);
    this.#held.clear();
    for (const { scope, rate } of reports) {
      const total =
        scope !== "client" && rate === "requestsPerSecond" ? this.#access.admission?.total[rate] : undefined;
      const used = total && this.#charged.levelAt(total, now) + requestsIn(message);
      check(total === undefined || (used ?? 0) + ROUNDING >= total.burst, "fair share", () => {
        return `${keyOf(client)} is refused for the sake of the others, who have used only ${used} of ${total?.burst}`;
      });
      check(scope === "client" || !this.#access.isTotalAmple, "fair share", () => {
        return `${keyOf(client)} is refused for the sake of the others, although there is enough for all`;
      });
    }
    if (reports.length > 0) return;
    if ("nonce" in message) this.#let(client, "sessionsPerSecond", 1, now);
    const requests = requestsIn(message);
    if (requests === 0) return;
    this.#let(client, "requestsPerSecond", requests, now);
    this.#let(client, "bytesPerSecond", byteLength, now);
    this.#charge(requests, now);
  }

  #charge(requests: number, now: number): void {
    const total = this.#access.admission?.total.requestsPerSecond;
    if (total !== undefined) this.#charged.raise(requests, total, now);
  }

  #let(client: ClientIdentity, rate: RateName, count: number, now: number): void {
    const { admission, decidedLimits } = this.#access;
    if (admission === undefined) return;
    const own = admission.perClient[rate];
    const decided = allowancesOf(decidedLimits ?? {})[rate] ?? own;
    if (own !== undefined && decided !== undefined) {
      const perSecond = Math.max(own.perSecond, decided.perSecond);
      const burst = Math.max(own.burst, decided.burst);
      this.#meter(`${rate} of ${keyOf(client)}`).add(count, { perSecond, burst }, now);
    }
    const total = admission.total[rate];
    if (total !== undefined) this.#meter(`${rate} of all`).add(count, total, now);
  }

  #meter(name: string): Meter {
    const meter = this.#meters.get(name) ?? new Meter(name);
    this.#meters.set(name, meter);
    return meter;
  }
}

/** A leaky bucket. Its level is the accepted amount that a steady rate would not allow yet. */
class Meter {
  readonly #name: string;
  #level = 0;
  #atMs = 0;

  constructor(name: string) {
    this.#name = name;
  }

  levelAt({ perSecond }: Allowance, now: number): number {
    return Math.max(0, this.#level - ((now - this.#atMs) / 1_000) * perSecond);
  }

  raise(count: number, allowance: Allowance, now: number): void {
    this.#level = this.levelAt(allowance, now) + count;
    this.#atMs = now;
  }

  /** Raises the level, and checks it against the burst. */
  add(count: number, allowance: Allowance, now: number): void {
    const { burst } = allowance;
    this.raise(count, allowance, now);
    check(this.#level <= burst + count + ROUNDING, "rates", () => {
      return `${this.#name}: ${this.#level} at once, it may be ${burst} and a frame of ${count}`;
    });
  }
}

function keyOf({ publicKey, address }: ClientIdentity): string {
  return publicKey ?? address ?? "nobody";
}

function requestsIn(message: ClientMessage): number {
  if (message.type === "Batch") return message.items.reduce((sum, item) => sum + requestsIn(item), 0);
  return message.type === "ClientRequest" || message.type === "Query" ? 1 : 0;
}

const ROUNDING = 1e-6;
/** One intruder has a key, and the other has none. */
const INTRUDERS = 2;
