import type { WorkCounts } from "../../protocol/replicated/jobs/job-queue.ts";
import { migratorOf } from "../../protocol/replicated/migrator.ts";
import type { ReplicatedState } from "../../protocol/replicated/replicated-state.ts";
import type { StateMachine } from "../../protocol/replicated/state-machine.ts";
import type { SystemMeasurements } from "../../protocol/replicated/system-port.ts";
import type { HeapBudget } from "../../protocol/server/heap-budget.ts";
import type { ServerReport } from "../../protocol/server/server-events.ts";
import type { WatchLoad } from "../../protocol/server/server-load.ts";
import { limits } from "../../server/limits.ts";
import { type CallMeasurements, CallMeter, type HandlerMeasurements } from "./call-meter.ts";

/** The timers, jobs, idempotency keys and watches of a service, as one member sees them now. */
export interface ServiceStatus extends WatchLoad {
  /** Number of timers. For `service()` these are the ones that `hawser timers` lists, without hawser's internal timers. */
  readonly timers: number;
  /** The memory of the timers, as `limits.timersBytesMax` counts it. */
  readonly timerBytes: number;
  /** The earliest time of a timer, or of a job's delay or timeout; `undefined` if there is none. */
  readonly nextDeadlineUnixMs: number | undefined;
  /** Number of stored idempotency keys. Expired keys are removed when later entries are applied. */
  readonly keys: number;
  /** The memory of the keys, as `limits.idempotencyKeysBytesMax` counts it. */
  readonly keyBytes: number;
  /** The memory of the rows, and its limit. Only the state machine of `service()` has tables. */
  readonly tables: { readonly bytes: number; readonly bytesMax: number } | undefined;
  /** @internal Only a state machine that `service()` has made has them. */
  readonly systemTables?: SystemMeasurements | undefined;
  /** @internal Whether the last batch of the running migration has thrown. */
  readonly isMigrationStalled?: boolean | undefined;
  /** @internal Each table of a service. `bytes` counts as `limits.tablesBytesMax` does. */
  readonly tableSizes?: readonly { readonly name: string; readonly rows: number; readonly bytes: number }[] | undefined;
  /** @internal Each command and query of a service. */
  readonly handlers?: readonly HandlerMeasurements[] | undefined;
  /** @internal Its rules, timers and other handlers that were called. */
  readonly otherHandlers?: readonly CallMeasurements[] | undefined;
  /** @internal How often each rule has refused a caller in this process. Only a service whose schema has `caller` has rules. */
  readonly refusalsByRule?: Readonly<Record<string, number>> | undefined;
  /**
   * @internal The heap that this member uses, and the size at which it would refuse new rows, timers and jobs as the
   * leader.
   */
  readonly heap?: { readonly bytes: number; readonly bytesMax: number } | undefined;
  /** The unfinished jobs of each job type that has any. */
  readonly work: readonly UnfinishedWork[];
  /** Number of jobs whose last attempt has failed, since the store began. */
  readonly workFailed: number;
  /** The latest failed attempts that this process has seen as the leader, newest first. */
  readonly failedAttempts: readonly FailedAttempt[];
}

/** The unfinished jobs of one job type. */
export interface UnfinishedWork extends WorkCounts {
  readonly capability: string;
}

/** An attempt at a job that has failed. */
export interface FailedAttempt {
  readonly atUnixMs: number;
  readonly workId: number;
  readonly capability: string;
  readonly attempt: number;
  /** Whether no other attempt follows. */
  readonly isLast: boolean;
  readonly problem: string;
}

/** Makes the status of a service, and remembers the failed attempts for it. */
export class ServiceMonitor {
  readonly #replicated: ReplicatedState;
  readonly #machine: StateMachine & { tableMemory?(): ServiceStatus["tables"] };
  readonly #heap: HeapBudget;
  readonly #calls: CallMeter | undefined;
  #failures: readonly FailedAttempt[] = [];

  constructor(
    replicated: ReplicatedState,
    machine: StateMachine,
    heap: HeapBudget,
    report: (event: ServerReport) => void,
  ) {
    const service = migratorOf(machine);
    this.#calls = service && new CallMeter(service, report);
    this.#heap = heap;
    this.#replicated = replicated;
    this.#machine = machine;
  }

  /** Final failures have a separate limit, so that many retries do not push them out of the list. */
  attemptFailed(
    { type, isKept, ...failure }: ServerReport & { readonly type: "attemptFailed" },
    atUnixMs: number,
  ): void {
    const capability = this.#replicated.jobTypeOf(failure.capability);
    let alike = 0;
    this.#failures = [{ ...failure, capability, atUnixMs }, ...this.#failures].filter(({ isLast }) => {
      if (isLast === failure.isLast) alike += 1;
      return isLast !== failure.isLast || alike <= limits.failedAttemptsShownMax;
    });
  }

  status(watches: WatchLoad): ServiceStatus {
    const { figures, nextDeadlineUnixMs } = this.#replicated;
    const jobs = Array.from(figures.work, ([capability, { delayed, waiting, running }]) => {
      return { capability: this.#replicated.jobTypeOf(capability), delayed, waiting, running };
    });
    const memory = typeof this.#machine.tableMemory === "function" ? this.#machine.tableMemory() : undefined;
    const tables = memory && { ...memory, bytesMax: this.#replicated.limits.own.tablesBytesMax };
    const heap = this.#heap.load;
    const own = { nextDeadlineUnixMs, tables, heap, work: jobs, failedAttempts: this.#failures };
    return { ...figures, ...watches, ...own, ...this.#ofService() };
  }

  #ofService(): Partial<ServiceStatus> {
    const service = migratorOf(this.#machine);
    if (service === undefined) return {};
    const { system, guard } = service;
    const tables = service.inspect(this.#replicated.scheduled).tables();
    const systemTables = system?.figures;
    return {
      timers: this.#replicated.keyedTimerCount + (systemTables?.otherTimers ?? 0),
      tableSizes: tables.map(({ name, rows, bytes }) => ({ name, rows, bytes })),
      ...(this.#calls && { handlers: this.#calls.ofRequests, otherHandlers: this.#calls.ofOthers }),
      ...(guard?.refusals && { refusalsByRule: Object.fromEntries(guard.refusals) }),
      ...(system && { systemTables, isMigrationStalled: system.stall !== undefined }),
    };
  }
}
