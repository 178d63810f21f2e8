import type { ServiceRecord } from "../../../generated/log/messages.ts";
import { type Migrator, REWRITE_TIMER } from "../replicated/migrator.ts";
import type { AppliedEntry, ReplicatedState } from "../replicated/replicated-state.ts";
import { timerBytes } from "../replicated/timer-table.ts";
import type { LimitRule } from "../server/limit-rules.ts";

/** Why a version cannot be activated, or a server cannot start. */
export interface Refusal {
  readonly text: string;
  /** What the state machine has thrown. */
  readonly cause?: unknown;
}

/** Says why this code must not serve the store in its current version; `undefined` if it may. */
export function refusalOfStart(
  migrator: Migrator,
  replicated: ReplicatedState,
  nowUnixMs: number,
): Refusal | undefined {
  const problems = migrator.unreadable(replicated.storedMessages(Math.max(nowUnixMs, replicated.newestUnixMs)));
  return problems.length === 0 ? undefined : { text: `this code would lose stored data: ${problems.join(". Also, ")}` };
}

/**
 * Doubles the limit of the tables during a version change, because a removed table exists beside its copy until its
 * rows are deleted. The build has shown that the tables fit the usual limit afterwards. The rewriting also needs
 * capacity for its timer. With system tables a batch also calls handlers, and a command waits for two entries, so
 * batches are shorter.
 */
export function limitsForMigration(replicated: ReplicatedState, migrator: Migrator | undefined): LimitRule {
  return (limits, { service }) => {
    const isChange = replicated.appliedIndex > 0 && service?.some(({ type }) => type === "Version");
    if (migrator === undefined || !(isChange || replicated.isRewriting)) return limits;
    const timersBytesMax = Math.max(limits.timersBytesMax, replicated.usage.timerBytes + timerBytes(REWRITE_TIMER));
    const rows = limits.rowsRewrittenPerEntryMax;
    const rowsRewrittenPerEntryMax = migrator.system ? Math.max(Math.min(rows, SHORT_BATCH_ROWS), rows / 4) : rows;
    return { ...limits, tablesBytesMax: 2 * limits.tablesBytesMax, timersBytesMax, rowsRewrittenPerEntryMax };
  };
}

/**
 * Announces a build. One of its handlers may block the leader's heartbeats, and a member that took over would fail in
 * the same way.
 */
export const BUILD_STARTS: readonly ServiceRecord[] = [{ type: "RollCall" }, { type: "RollCall" }];

/**
 * For how long after this entry the leader may be silent. `isPaused`: whether the entry before has announced a build.
 */
export function pauseAfter(
  { service = [] }: AppliedEntry,
  replicated: ReplicatedState,
  migrator: Migrator,
  isPaused: boolean,
): number {
  const isBuild = service.filter(({ type }) => type === "RollCall").length === BUILD_STARTS.length;
  // Each member builds for as long as the leader did.
  if (!isBuild && !(isPaused && service.some(({ type }) => type === "Version"))) return 0;
  const items = replicated.figures.timers + replicated.figures.keys + replicated.usage.workCount;
  return PAUSE_MIN_MS + migrator.rowBytes / ROW_BYTES_PER_MS + items / ITEMS_PER_MS;
}

const SHORT_BATCH_ROWS = 500;
const PAUSE_MIN_MS = 10_000;
/** About a fifth of the rates of a small machine. */
const ROW_BYTES_PER_MS = 2_000;
const ITEMS_PER_MS = 50;
