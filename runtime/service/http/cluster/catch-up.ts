import { setTimeout as delay } from "node:timers/promises";
import { reservedPrefix } from "../../../protocol/shared/negotiation.ts";
import type { GatewayRoute } from "../../../server/member/gateway-listener.ts";
import type { Server } from "../../../server/server.ts";
import { withTimeout } from "../../../shared/shell/with-timeout.ts";
import { limits } from "../limits.ts";
import { noLeader } from "../problem.ts";
import type { ClusterLink } from "./cluster-link.ts";

/**
 * Brings this member up to date before it refuses a caller because of its own state. One barrier is in progress at a
 * time, and later requests share the next one, so a flood of refused requests costs the cluster little.
 */
export class CatchUp {
  readonly #server: Server;
  readonly #route: GatewayRoute;
  readonly #link: ClusterLink;
  #running: Promise<boolean> = Promise.resolve(true);
  #next: Promise<boolean> | undefined;

  constructor(server: Server, route: GatewayRoute, link: ClusterLink) {
    this.#server = server;
    this.#route = route;
    this.#link = link;
  }

  /**
   * Waits until this member has applied everything that was answered before the call, and says whether it has applied an entry
   * meanwhile. Rejects with a `Problem` that tells the caller to try again, if that takes too long.
   */
  async hasAdvanced(): Promise<boolean> {
    const before = this.#server.appliedIndex;
    this.#next ??= this.#running.then(() => {
      this.#next = undefined;
      this.#running = this.#runBarriers().catch(() => false);
      return this.#running;
    });
    if (!(await withTimeout(this.#next, limits.httpLeaderWaitMs)))
      throw noLeader("this member may be behind the leader; try again, or ask another member");
    return this.#server.appliedIndex !== before;
  }

  async #runBarriers(): Promise<boolean> {
    const timeoutMs = limits.httpLeaderWaitMs;
    const passed = this.#route.barrier()?.then(() => true) ?? this.#reachesLeader(timeoutMs);
    return (await withTimeout(passed, timeoutMs)) === true;
  }

  /**
   * The fallback for an engine without barriers on followers. The answer to an empty request gives the index to wait
   * for.
   */
  async #reachesLeader(timeoutMs: number): Promise<boolean> {
    const endsAt = performance.now() + timeoutMs;
    const gateway = await this.#link.gateway();
    await gateway.takeWork(NO_KIND, 0, { timeoutMs });
    const index = gateway.client.commitIndex;
    while (this.#server.appliedIndex < index && performance.now() < endsAt) await delay(CHECK_EVERY_MS);
    return this.#server.appliedIndex >= index;
  }
}

const NO_KIND = `${reservedPrefix}none`;
const CHECK_EVERY_MS = 20;
