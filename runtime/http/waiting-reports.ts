import type { GatewayRoute } from "../server/gateway-door.ts";
import { itemsOf, reportItemOf } from "./batch-bodies.ts";
import type { ClusterLink } from "./cluster-link.ts";
import type { Incoming } from "./exchange.ts";
import { checkBodyLength } from "./messages.ts";
import type { Attempt, Route } from "./routes.ts";

/**
 * Keeps attempts alive whose workers must report again, because the rules that admit a worker read a table that a migration has
 * closed. This member asks for the time in its own name, since it cannot judge the worker.
 */
export class WaitingReports {
  readonly #route: GatewayRoute;
  readonly #link: ClusterLink;
  /** The jobs that have got more time since `#periodBeganAt`, so that repeated reports cost few entries. */
  readonly #extended = new Set<number>();
  #periodBeganAt = 0;

  constructor(route: GatewayRoute, link: ClusterLink) {
    this.#route = route;
    this.#link = link;
  }

  /** Never rejects: the worker is told to try again in any case. */
  async refused(route: Route, incoming: Incoming): Promise<void> {
    if (!("attempt" in route) && route.type !== "report") return;
    const attempts = "attempt" in route ? [route.attempt] : await attemptsIn(incoming).catch(() => []);
    const now = performance.now();
    if (now - this.#periodBeganAt > PERIOD_MS) {
      this.#extended.clear();
      this.#periodBeganAt = now;
    }
    await Promise.allSettled(attempts.map((attempt) => this.#extend(attempt, route.flow.ask)));
  }

  async #extend(attempt: Attempt, kind: string): Promise<void> {
    const { workId } = attempt;
    if (this.#extended.has(workId) || this.#route.kindOf(workId) !== kind) return;
    this.#extended.add(workId);
    const gateway = await this.#link.gateway();
    await gateway.extendWork(attempt, EXTENSION_MS, { timeoutMs: this.#link.timeoutMs });
  }
}

async function attemptsIn(incoming: Incoming): Promise<Attempt[]> {
  let byteLength = 0;
  const bytes = await incoming.body((length) => {
    byteLength += length;
    checkBodyLength(byteLength);
  });
  return itemsOf({ format: "json", bytes }, "reports").map((json) => reportItemOf(json).attempt);
}

/** Longer than the pause of a worker that doubles it a few times. */
const EXTENSION_MS = 30_000;
const PERIOD_MS = 5_000;
