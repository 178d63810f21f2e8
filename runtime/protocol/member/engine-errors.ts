import type { MemberId } from "../../../generated/protocol/messages.ts";

/** This member does not lead. The payload is not in the log and never will be. */
export class NotLeaderError extends Error {
  override readonly name = "NotLeaderError";
  readonly code = "ERR_NOT_LEADER";
  /** The leader, if this member knows it. */
  readonly leader: MemberId | undefined;

  constructor(leader?: MemberId) {
    super(leader === undefined ? "this member does not lead" : `this member does not lead, the leader is ${leader}`);
    this.leader = leader;
  }
}

/** Nothing can be committed now. The payload is not in the log and never will be. */
export class UnavailableError extends Error {
  override readonly name = "UnavailableError";
  readonly code = "ERR_UNAVAILABLE";
  /**
   * Whether the store lacks space. Clients and probes are then told so. By default it is true if the cause is `ENOSPC` or
   * `EDQUOT`.
   */
  readonly isStorageFull: boolean;

  constructor(message?: string, options?: ErrorOptions & { readonly isStorageFull?: boolean | undefined }) {
    super(message, options);
    this.isStorageFull = options?.isStorageFull ?? isForWantOfSpace(options?.cause);
  }
}

/** The payload may have been committed at `index`. It was committed nowhere else. */
export class AmbiguousCommitError extends Error {
  override readonly name = "AmbiguousCommitError";
  readonly code = "ERR_AMBIGUOUS_COMMIT";
  readonly index: number;

  constructor(index: number, options?: ErrorOptions) {
    super(`the proposal may or may not be entry ${index}`, options);
    this.index = index;
  }
}

/** The reason for which a store cannot be used. */
export type EngineErrorCode =
  | "ERR_DATA_DIRECTORY_IN_USE"
  | "ERR_DATA_DIRECTORY_UNUSABLE"
  | "ERR_STORE_CORRUPT"
  | "ERR_STORE_VERSION"
  | "ERR_STORE_FAILED"
  | "ERR_STORE_REPLACED"
  | "ERR_STORE_OUTDATED"
  | "ERR_ARCHIVE_NOT_OWNED"
  | "ERR_ARCHIVE_OUTDATED"
  | "ERR_STORE_UNAVAILABLE"
  | "ERR_STORE_DENIED"
  | "ERR_STORE_UNSUITABLE"
  | "ERR_DIVERGED"
  | "ERR_STATE_MACHINE_VERSION"
  | "ERR_MEMBERS_NOT_READY"
  | "ERR_RESTORE_UNFINISHED"
  | "ERR_STORE_NOT_EMPTY"
  | "ERR_BACKUP_DAMAGED"
  | "ERR_HEAP_TOO_SMALL"
  | "ERR_SNAPSHOT_MISSING";

/** The engine's store cannot be used. The message names the directory or endpoint, the problem and the solution. */
export class EngineError extends Error {
  override readonly name = "EngineError";
  readonly code: EngineErrorCode;

  constructor(code: EngineErrorCode, message: string, options?: ErrorOptions) {
    super(message, options);
    this.code = code;
  }
}

function isForWantOfSpace(error: unknown): boolean {
  for (let cause = error; cause instanceof Error; cause = cause.cause) {
    if (cause instanceof UnavailableError) return cause.isStorageFull;
    if ("code" in cause && (cause.code === "ENOSPC" || cause.code === "EDQUOT")) return true;
  }
  return false;
}
