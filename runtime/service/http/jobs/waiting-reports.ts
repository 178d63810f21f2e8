import { capabilityOf } from "../../../protocol/shared/job-names.ts";
import type { GatewayRoute } from "../../../server/member/gateway-listener.ts";
import type { Quota } from "../callers/quotas.ts";
import { itemsOf, reportItemOf } from "../calls/batch-bodies.ts";
import type { ClusterLink } from "../cluster/cluster-link.ts";
import type { Incoming } from "../exchange.ts";
import { checkBodyLength } from "../messages/messages.ts";
import type { Attempt, Route } from "../requests/routes.ts";

/**
 * Keeps attempts alive while their workers wait to report again. That happens when a migration has locked a table that the
 * rules need to admit a worker. This member requests the extension in its own name, because it cannot authorize the worker.
 */
export class WaitingReports {
  readonly #route: GatewayRoute;
  readonly #link: ClusterLink;
  readonly #bodies: Quota;
  /** The jobs that were extended since `#periodBeganAt`, so that repeated reports cost few entries. */
  readonly #extended = new Set<number>();
  #periodBeganAt = 0;

  constructor(route: GatewayRoute, link: ClusterLink, bodies: Quota) {
    this.#bodies = bodies;
    this.#route = route;
    this.#link = link;
  }

  /** Never rejects: the worker is told to try again in any case. */
  async refused(route: Route, incoming: Incoming): Promise<void> {
    if (!("attempt" in route) && route.type !== "report") return;
    const attempts = "attempt" in route ? [route.attempt] : await this.#attemptsIn(incoming).catch(() => []);
    const now = performance.now();
    if (now - this.#periodBeganAt > PERIOD_MS) {
      this.#extended.clear();
      this.#periodBeganAt = now;
    }
    await Promise.allSettled(attempts.map((attempt) => this.#extend(attempt, capabilityOf(route.flow))));
  }

  async #extend(attempt: Attempt, kind: string): Promise<void> {
    const { workId } = attempt;
    if (this.#extended.has(workId) || this.#route.kindOf(workId) !== kind) return;
    // A late report on an earlier attempt would otherwise use up the extension of the running one.
    if (this.#route.isAttemptOver({ ...attempt, logIndex: 0 })) return;
    this.#extended.add(workId);
    const gateway = await this.#link.gateway();
    await gateway.extendJob(attempt, EXTENSION_MS, { timeoutMs: this.#link.timeoutMs });
  }

  async #attemptsIn(incoming: Incoming): Promise<Attempt[]> {
    let byteLength = 0;
    try {
      const bytes = await incoming.body((length) => {
        checkBodyLength(byteLength + length);
        this.#bodies.take(ACCOUNT, length);
        byteLength += length;
      });
      return itemsOf({ format: "json", bytes }, "reports").map((json) => reportItemOf(json).attempt);
    } finally {
      this.#bodies.giveBack(ACCOUNT, byteLength);
    }
  }
}

/** These callers share one account for their bodies, because the rules that would name each caller's account cannot run. */
const ACCOUNT = "waiting reports";
/** Longer than the pause of a worker whose backoff has doubled a few times. */
const EXTENSION_MS = 30_000;
const PERIOD_MS = 5_000;
