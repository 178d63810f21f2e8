import type { LogRecord } from "../../../generated/log/messages.ts";
import type { LoggedValues } from "../replicated/logged-limits.ts";
import type { Migrator } from "../replicated/migrator.ts";
import type { ReplicatedState } from "../replicated/replicated-state.ts";
import type { LimitRule } from "../server/limit-rules.ts";
import { limits as sharedLimits } from "../shared/limits.ts";

/**
 * Reserves capacity for the handler of a worker's report. If a limit stopped `workDone`, the worker would have to
 * repeat its side effect, and a full queue whose jobs each add a follow-up job could never drain. So near a limit,
 * reports get entries of their own, in which that limit is higher. Commands never get this reserve.
 */
export class ReportReserve {
  readonly #replicated: ReplicatedState;
  readonly #migrator: Migrator | undefined;

  constructor(replicated: ReplicatedState, migrator: Migrator | undefined) {
    this.#replicated = replicated;
    this.#migrator = migrator;
  }

  readonly rule: LimitRule = (limits, { records }) =>
    records.some(isReport) && !records.some(isCommands) ? (this.#raised(limits) ?? limits) : limits;

  /** Divides a batch into entries. `limitsOf` gives the limits for commands. */
  entriesOf(records: readonly LogRecord[], limitsOf: () => LoggedValues): readonly (readonly LogRecord[])[] {
    if (!records.some(isReport) || !records.some(isCommands) || this.#raised(limitsOf()) === undefined)
      return [records];
    return reportsApart(records);
  }

  /** The limits for reports; `undefined` if no limit is near. */
  #raised(limits: LoggedValues): LoggedValues | undefined {
    const { workCount, jobBytes, timerBytes } = this.#replicated.usage;
    const bytesMin = sharedLimits.payloadBytesMax;
    let raised: LoggedValues | undefined;
    for (const [name, used, reserve] of [
      ["workPendingMax", workCount, Math.max(limits.workPendingMax / 2, JOBS_MIN)],
      ["workPendingBytesMax", jobBytes, Math.max(limits.workPendingBytesMax / 2, bytesMin)],
      ["timersBytesMax", timerBytes, Math.max(limits.timersBytesMax / 16, bytesMin)],
      ["tablesBytesMax", this.#migrator?.rowBytes ?? 0, Math.max(limits.tablesBytesMax / 16, bytesMin)],
    ] as const) {
      if (used + reserve / 8 < limits[name]) continue;
      // The job that ends is still counted during its call. Even with the reserve used up, it can add one job.
      const least = name === "workPendingMax" ? used + 1 : 0;
      raised = { ...(raised ?? limits), [name]: Math.max(limits[name] + reserve, least) };
    }
    return raised;
  }
}

/** Divides a batch into entries that have either reports or commands. The records of a session keep their order. */
function reportsApart(records: readonly LogRecord[]): readonly (readonly LogRecord[])[] {
  // Entries with reports have even positions, and entries with commands odd ones.
  const entries: LogRecord[][] = [];
  const positions = new Map<string, number>();
  for (const record of records) {
    let position = positions.get(record.sessionId) ?? 0;
    if (position % 2 === 0 ? isCommands(record) : isReport(record)) position += 1;
    positions.set(record.sessionId, position);
    entries[position] ??= [];
    entries[position]?.push(record);
  }
  return entries.filter((entry) => entry.length > 0);
}

function isReport({ type }: LogRecord): boolean {
  return type === "FinishWork";
}

export function isCommands({ type }: LogRecord): boolean {
  return type === "Commands";
}

const JOBS_MIN = 1_000;
