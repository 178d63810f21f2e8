import { limits } from "../limits.ts";
import { EtcdRequestError } from "./etcd-failure.ts";
import type { ResponseHeader } from "./etcd-messages.ts";

/** Is notified of endpoints that answer with another cluster's id. */
export interface ClusterObserver {
  /** An endpoint has started to answer with another cluster's id. */
  onForeign(problem: string): void;
  /** Most endpoints have answered with another cluster's id for a while, so the known cluster is gone or was the wrong one. */
  outvoted(endpoints: readonly string[]): void;
}

/**
 * The etcd cluster whose answers are trusted. An endpoint can become part of another cluster at any time, for example
 * when its member is restored alone from a backup. Such a copy has the store's keys and accepts the leader's writes, so
 * only the cluster id in each answer reveals it.
 */
export class KnownCluster {
  /** `undefined` until the endpoints were compared. */
  id: number | undefined;
  readonly #endpointCount: number;
  readonly #observer: ClusterObserver | undefined;
  /** The endpoints whose last answer was of another cluster, and since when, in monotonic milliseconds. */
  readonly #foreignEndpoints = new Map<string, number>();

  constructor(endpoints: readonly string[], observer: ClusterObserver | undefined) {
    this.#endpointCount = new Set(endpoints).size;
    this.#observer = observer;
  }

  isForeign(endpoint: string): boolean {
    return this.#foreignEndpoints.has(endpoint);
  }

  /** The error that replaces an answer from another cluster. A proxy may omit the id from its own answers. */
  refusalOf(endpoint: string, header: ResponseHeader | null | undefined): EtcdRequestError | undefined {
    const clusterId = header?.clusterId ?? 0;
    if (this.id === undefined || clusterId === 0) return undefined;
    if (clusterId === this.id) {
      this.#foreignEndpoints.delete(endpoint);
      return undefined;
    }
    const message = `etcd at ${endpoint} answers for another cluster than the one that has this member's store`;
    const now = performance.now();
    if (!this.#foreignEndpoints.has(endpoint)) {
      this.#foreignEndpoints.set(endpoint, now);
      this.#observer?.onForeign(message);
    }
    const lasting = [...this.#foreignEndpoints].filter(([, sinceMs]) => now - sinceMs >= limits.etcdSilenceMaxMs);
    if (2 * lasting.length > this.#endpointCount) this.#observer?.outvoted(lasting.map(([foreign]) => foreign));
    // The other cluster may have applied the request, and may be the one that survives.
    return new EtcdRequestError({ outcome: "unknown", reason: "unavailable", message });
  }
}
