import type { ConsensusEngine } from "../consensus.ts";
import { EtcdEngine } from "./etcd-engine.ts";
import { checkEtcdEngineOptions, type EtcdEngineOptions } from "./options.ts";

export { EngineError, type EngineErrorCode } from "../consensus.ts";
export type { EtcdTls } from "./client/etcd-client.ts";
export type { EtcdEngineOptions, EtcdEngineReport, EtcdSnapshotOptions } from "./options.ts";

/**
 * Entry point `hawser/server/etcd`: creates an engine whose log is in etcd, for services on several machines. It needs
 * the packages `@grpc/grpc-js` and `@grpc/proto-loader`, and etcd 3.4 or later on any reachable machines.
 *
 * All members of a service use the same etcd and the same `prefix`. One of them leads. Its proposals are stored by a
 * majority of etcd's members before any member applies them, and all members apply them in the same order. If the
 * leader fails, another member takes over after `electionTimeoutMs` or a little more.
 *
 * `start` resolves when the member has applied the stored log. The member may become leader later, or never. While etcd
 * does not answer or has no majority, proposals fail with `UnavailableError` or `AmbiguousCommitError`. The engine
 * continues by itself when etcd returns. If the stored data cannot be trusted, the engine stops and calls `onFatal`;
 * exit the process then.
 *
 * Errors: `InvalidArgumentError` for invalid options, at once. `EngineError` from `start`: `ERR_STORE_UNAVAILABLE`,
 * `ERR_STORE_DENIED`, `ERR_STORE_UNSUITABLE`, and with the option `snapshots` also `ERR_SNAPSHOT_MISSING`,
 * `ERR_DATA_DIRECTORY_IN_USE`, `ERR_DATA_DIRECTORY_UNUSABLE`. From `start` or by `onFatal`: `ERR_STORE_CORRUPT`,
 * `ERR_STORE_VERSION`, `ERR_STORE_REPLACED`, `ERR_STORE_FAILED`.
 *
 * @example
 * ```ts
 * const engine = etcdEngine({ memberId: "a", endpoints: ["http://127.0.0.1:2379"], prefix: "/shop/" });
 * ```
 */
export function etcdEngine(options: EtcdEngineOptions): ConsensusEngine {
  return new EtcdEngine(checkEtcdEngineOptions(options));
}
