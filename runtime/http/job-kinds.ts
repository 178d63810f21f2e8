import { setTimeout as delay } from "node:timers/promises";
import { attemptOver } from "../protocol/client/extension-calls.ts";
import { reservedPrefix } from "../protocol/shared/negotiation.ts";
import type { GatewayRoute } from "../server/gateway-door.ts";
import type { Server } from "../server/server.ts";
import type { ClusterLink } from "./cluster-link.ts";
import { noLeader, Problem } from "./problem.ts";

/**
 * Sees to it that a report is about a job of the kind that its route names, because its sender was admitted for that kind. The
 * message `FinishWork` has no field for the kind, so this member looks the job up in its own state.
 */
export class JobKinds {
  readonly #server: Server;
  readonly #route: GatewayRoute;
  readonly #link: ClusterLink;

  constructor(server: Server, route: GatewayRoute, link: ClusterLink) {
    this.#server = server;
    this.#route = route;
    this.#link = link;
  }

  /** Rejects with the error for the worker if the report must not be passed on. */
  async check(workId: number, named: string): Promise<void> {
    const { kindOf, authorize } = this.#route;
    // Only `authorize` tells kinds apart here alone: the leader asks the service's rules, and `workers` holds for all kinds.
    const kind = kindOf(workId) ?? (authorize === undefined ? named : await this.#kindAtLeader(workId));
    if (kind === undefined) throw attemptOver();
    if (kind !== named) throw new Problem(403, "ERR_FORBIDDEN", `job ${workId} is not of the kind ${named}`);
  }

  /** This member may lag behind the one that has given the job out. The answer to an empty request says how far the log goes. */
  async #kindAtLeader(workId: number): Promise<string | undefined> {
    const gateway = await this.#link.gateway();
    const { timeoutMs } = this.#link;
    const endsAt = performance.now() + timeoutMs;
    await gateway.takeWork(NO_KIND, 0, { timeoutMs }).catch(() => Promise.reject(noLeader()));
    const index = gateway.client.commitIndex;
    while (this.#server.appliedIndex < index) {
      if (performance.now() >= endsAt) throw noLeader("this member lags behind the leader; ask another member");
      await delay(LOOK_EVERY_MS);
    }
    return this.#route.kindOf(workId);
  }
}

const NO_KIND = `${reservedPrefix}none`;
const LOOK_EVERY_MS = 20;
