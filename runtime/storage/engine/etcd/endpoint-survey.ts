import type { EndpointStatus, EtcdClient } from "./client/etcd-client.ts";
import { limits } from "./limits.ts";

/**
 * Asks every endpoint for its status regularly, and directs the calls to the best one. It reports the endpoints that cannot
 * be used, because etcd's own monitoring does not show a wrong port or a certificate that this machine refuses.
 */
export class EndpointSurvey {
  readonly #client: EtcdClient;
  readonly #report: (problem: string) => void;
  /** The endpoints that failed in the last survey, and when each was last reported. */
  #failing = new Map<string, number>();
  #timer: NodeJS.Timeout | undefined;

  constructor(client: EtcdClient, report: (problem: string) => void) {
    this.#client = client;
    this.#report = report;
  }

  /** `statuses`: those from the start. Their errors are reported at once, because an operator is watching then. */
  start(statuses: readonly EndpointStatus[]): void {
    this.#failing = new Map(statuses.map(({ endpoint }) => [endpoint, NEVER]));
    this.#timer = setInterval(() => void this.#survey(), limits.etcdStorageCheckIntervalMs);
    this.#note(statuses);
  }

  stop(): void {
    clearInterval(this.#timer);
    this.#timer = undefined;
  }

  async #survey(): Promise<void> {
    const statuses = await this.#client.statuses();
    if (this.#timer !== undefined) this.#note(statuses);
  }

  /** One failure is not reported, because a member of etcd may just be restarting. */
  #note(statuses: readonly EndpointStatus[]): void {
    this.#client.preferLeader(statuses);
    const now = performance.now();
    const usable = statuses.filter(({ status }) => !(status instanceof Error)).length;
    const before = this.#failing;
    this.#failing = new Map();
    for (const { endpoint, status } of statuses) {
      if (!(status instanceof Error)) continue;
      const reportedAt = before.get(endpoint);
      const isDue = reportedAt !== undefined && now - reportedAt >= REPORT_EVERY_MS;
      this.#failing.set(endpoint, isDue ? now : (reportedAt ?? NEVER));
      if (isDue) this.#report(`an endpoint cannot be used, and ${usable} of ${statuses.length} can: ${status.message}`);
    }
  }
}

const NEVER = Number.NEGATIVE_INFINITY;
const REPORT_EVERY_MS = 600_000;
