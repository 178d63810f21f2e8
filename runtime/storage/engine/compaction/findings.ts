import type { SnapshotRecord } from "../../../../generated/log/messages.ts";
import type { SystemMessage } from "../../../../generated/tables/messages.ts";

/**
 * A record type in a snapshot. Within a service's state: a system table, the catalog, or `State` for the service's own
 * rows.
 */
export type SnapshotPlace = SnapshotRecord["type"] | SystemMessage["type"] | "Catalog";

/** What a compaction reports about a directory. Indexes are those that the state machine and the reports use. */
export type Finding =
  /** The directory holds a snapshot of the state after this entry. */
  | { readonly type: "snapshot"; readonly index: number }
  /** Entries after the snapshot have changed the state. They and the snapshot may still contain deleted rows. */
  | { readonly type: "laterEntries"; readonly count: number }
  /** A member has snapshots besides the one that it has promised, or it has several and the member's name was not given. */
  | { readonly type: "severalSnapshots"; readonly count: number }
  /** The old data file still exists under other names. */
  | { readonly type: "hardLinks"; readonly count: number }
  /** Files of the former checkpoints still exist under other names. */
  | { readonly type: "linkedCheckpoint"; readonly count: number }
  /** A checkpoint that was neither rewritten nor deleted, so it may contain deleted rows. */
  | { readonly type: "oldCheckpoint"; readonly path: string }
  /** The keys under which a state on disk is sorted contain a search text. */
  | { readonly type: "inKeys"; readonly count: number }
  /** A backup that a leader had kept, with every row of its time. It is deleted now. */
  | { readonly type: "keptState"; readonly path: string }
  /** A file or folder that is not hawser's. */
  | { readonly type: "foreignFile"; readonly path: string }
  | { readonly type: "notSearched"; readonly path: string; readonly reason: string }
  | { readonly type: "inFile"; readonly path: string }
  | { readonly type: "inEntries"; readonly count: number; readonly firstIndex: number }
  /**
   * Snapshot records of one type contain a search text. `expiresAt`: when the last of them expires, if they are keys.
   */
  | {
      readonly type: "inSnapshot";
      readonly index: number;
      readonly record: SnapshotPlace;
      readonly count: number;
      readonly expiresAt: number;
    };
