import { resolve } from "node:path";
import { wrongOption } from "../../../protocol/shared/option-errors.ts";
import type { ConsensusEngine } from "../consensus.ts";
import { SingleMemberEngine } from "../single-member-engine.ts";
import { LmdbStore } from "./lmdb-store.ts";
import { DirectoryDisk } from "./write-ahead-disk.ts";
import { WriteAheadStore } from "./write-ahead-store.ts";

export { EngineError, type EngineErrorCode } from "../consensus.ts";

/** Options of `lmdbEngine`. */
export interface LmdbEngineOptions {
  /**
   * The directory for the log and the snapshots. It is created if missing, with its parents. Use a local disk, because
   * network file systems do not give the guarantees that a durable log needs. Only one process can use the directory at
   * a time.
   */
  readonly directory: string;
  /**
   * Whether the directory must have a store already. If it has none, as when its disk is not mounted, the start fails
   * with `ERR_STORE_REPLACED` instead of starting an empty service. Set it after the first start. Default: false.
   */
  readonly mustExist?: boolean | undefined;
}

/**
 * Creates an engine with a durable log on the disk of one machine. Needs the package `lmdb`.
 *
 * Each entry is flushed to the disk before its proposal resolves. If the process is killed or the power fails, the next
 * start finds every acknowledged entry, once and in the same order. Every start begins a new term.
 *
 * New entries are in write-ahead files first, up to 12 MiB. A clean shutdown moves the entries into LMDB, so that
 * released versions of hawser can use the directory.
 *
 * If the disk is full except for `limits.diskReserveBytes`, proposals fail with `UnavailableError` until there is space
 * again, and the engine asks for a snapshot that replaces the log. The engine stops and calls `onFatal` if a write
 * fails, if the store's files are removed or replaced, and if a second process takes over the directory. Exit the
 * process then.
 *
 * Errors: `InvalidArgumentError` for invalid options, at once, and from `start` if the package is not installed.
 * `EngineError` from `start`: `ERR_DATA_DIRECTORY_IN_USE`, `ERR_DATA_DIRECTORY_UNUSABLE`, `ERR_STORE_CORRUPT`,
 * `ERR_STORE_VERSION`, `ERR_STORE_FAILED`, `ERR_STORE_REPLACED`.
 *
 * @example
 * ```ts
 * const engine = lmdbEngine({ directory: "data", mustExist: true });
 * ```
 */
export function lmdbEngine(options: LmdbEngineOptions): ConsensusEngine {
  const { directory, mustExist = false } = options;
  if (typeof directory !== "string" || directory === "" || directory.includes("\0")) {
    throw wrongOption("directory", `must be a path, not ${JSON.stringify(directory)}`);
  }
  if (typeof mustExist !== "boolean") {
    throw wrongOption("mustExist", `must be true or false, not ${JSON.stringify(mustExist)}`);
  }
  const path = resolve(directory);
  const store = new WriteAheadStore(new LmdbStore(path, mustExist), new DirectoryDisk(path));
  return new SingleMemberEngine(store, path);
}
