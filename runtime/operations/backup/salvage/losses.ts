import type { SnapshotRecord } from "../../../../generated/log/messages.ts";
import type { TableSummary } from "../../../../generated/state/messages.ts";
import type { KeyRecord } from "../../../protocol/replicated/keys/key-records.ts";
import type { Gap } from "./readable-pairs.ts";

/** Something that a damaged store had, and its salvaged backup lacks. */
export type Loss =
  | { readonly type: "rows"; readonly table: TableSummary; readonly count: number; readonly gaps: readonly Gap[] }
  | { readonly type: "key"; readonly key: Pick<KeyRecord, "owner" | "name" | "tenant"> }
  /** Idempotency keys whose names are lost too. The gaps are those of their answers. */
  | { readonly type: "unnamedKeys"; readonly count: number; readonly gaps: readonly Gap[] }
  /** The part of a snapshot between two records, or up to its end. */
  | { readonly type: "records"; readonly after: SnapshotRecord; readonly before: SnapshotRecord | undefined }
  /** `to` is `undefined` if the end of the log is damaged. */
  | { readonly type: "entries"; readonly from: number; readonly to: number | undefined };

export interface SalvageObserver {
  /** Names a damaged file. */
  damaged(problem: string): void;
  lost(loss: Loss): void;
}
