import type { SnapshotRecord } from "../../../generated/log/messages.ts";
import type { SystemMessage } from "../../../generated/tables/messages.ts";

/** A kind of record. Within a service's state: a system table or the catalog, and `State` for its own rows. */
export type SnapshotPlace = SnapshotRecord["type"] | SystemMessage["type"] | "Catalog";

/** What a compaction has to tell about a directory. Indexes are those that the state machine and the reports use. */
export type Finding =
  /** The directory keeps the state after this entry. */
  | { readonly type: "snapshot"; readonly index: number }
  /** Entries after the snapshot have changed the state. They and the snapshot can have deleted rows. */
  | { readonly type: "laterEntries"; readonly count: number }
  /** A member has more snapshots than the one that it has promised, or has several and was not named. */
  | { readonly type: "severalSnapshots"; readonly count: number }
  /** The former data file stays under other names. */
  | { readonly type: "hardLinks"; readonly count: number }
  /** A file or folder that is not hawser's. */
  | { readonly type: "foreignFile"; readonly path: string }
  | { readonly type: "notSearched"; readonly path: string; readonly reason: string }
  | { readonly type: "inFile"; readonly path: string }
  | { readonly type: "inEntries"; readonly count: number; readonly firstIndex: number }
  /** Records of one type in a snapshot have a text. `expiresAt`: when the last of them expires, if they are keys. */
  | {
      readonly type: "inSnapshot";
      readonly index: number;
      readonly record: SnapshotPlace;
      readonly count: number;
      readonly expiresAt: number;
    };
