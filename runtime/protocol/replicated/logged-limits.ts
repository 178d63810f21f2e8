import { hasServiceState } from "./format-features.ts";
import { limits as processLimits, ReplicatedLimits } from "./limits.ts";
import type { ServiceState } from "./service-state.ts";
import type { ApplyContext } from "./state-machine.ts";

type Name = Exclude<keyof ReplicatedLimits, "cachedResponseBytesMax" | "serverRequestsPendingMax" | "workHeldMax">;

/** The limits that the log carries. */
export type LoggedValues = Readonly<Record<Name, number>> & {
  /** The most jobs with the reserves of all job types. It is absent unless the leader's heap lowers it. */
  readonly jobsWithReservesMax?: number;
  /**
   * The size that the tables can reach over many entries, from which the quotas of job types follow. It is absent unless the
   * service has such quotas, and the heap lowers `tablesBytesMax` further for a single entry.
   */
  readonly tablesCapacityBytes?: number;
  /** 1 if the free space of the leader's disk has decided `tablesBytesMax`. It only changes the advice in a refusal. */
  readonly tablesFollowDisk?: number;
};

/**
 * Keeps the limits on the size of the state the same on every member and in every replay. An operator raises such a
 * limit when it is reached, one member after the other, and a member with a higher limit would accept what the leader
 * has refused. So in format 2 a leader writes its own values into the log, and they apply from that entry on.
 */
export class LoggedLimits {
  /** The limits for the entry that is being applied. */
  readonly active: ReplicatedLimits;
  /** Adjusts the configured limits to the free disk space. It is set only if the state is on disk. */
  onDisk: ((configured: LoggedValues) => LoggedValues) | undefined;
  readonly #own: ReplicatedLimits;
  /** The values before the first record `Limits`. */
  readonly #first: LoggedValues;
  readonly #service: Pick<ServiceState, "limits">;

  constructor(own: ReplicatedLimits, service: Pick<ServiceState, "format" | "limits">) {
    const getter = (name: Name) => ({ get: () => (hasServiceState(service.format) ? this.#logged(name) : own[name]) });
    this.#own = own;
    // A server's limits inherit from those of the process, and take effect only through the log. Any other limits apply
    // at once.
    this.#first = own === processLimits || Object.getPrototypeOf(own) === processLimits ? FIRST_VALUES : own;
    this.#service = service;
    const getters = Object.fromEntries(NAMES.map((name) => [name, getter(name)]));
    const tablesFollowDisk = { get: () => service.limits?.["tablesFollowDisk"] };
    this.active = Object.create(own, { ...getters, tablesFollowDisk, configured: { value: own } });
  }

  /** The values that this member was configured with, or that follow from its disk. */
  get own(): LoggedValues {
    const configured = valuesOf(this.#own, (value) => value);
    return this.onDisk?.(configured) ?? configured;
  }

  /** Whether the server's options or the program have chosen this limit. */
  readonly isSet = (name: Name): boolean =>
    (this.#own !== processLimits && Object.hasOwn(this.#own, name)) || this.#own[name] !== DEFAULTS[name];

  /** Whether `own` still has these values. Programs may change the limits at any time. */
  hasOwn(values: LoggedValues): boolean {
    return areSame(this.onDisk === undefined ? this.#own : this.own, values);
  }

  /** The active values, according to the log. */
  get logged(): LoggedValues {
    return valuesOf(this.#first, storable, this.#service.limits);
  }

  /** This member's values for a record `Limits`; `undefined` if the log has them. */
  wanted(): LoggedValues | undefined {
    const own = storableValues(this.#own);
    return areSame(own, this.logged) ? undefined : own;
  }

  #logged(name: Name): number {
    return this.#service.limits?.[name] ?? this.#first[name];
  }
}

/** The part of a context that only `service()` reads. */
export interface WithLimits {
  readonly limits: ReplicatedLimits;
}

/** The active limits during a call. A context that a test has made itself gets those of the process. */
export function limitsOf(context: ApplyContext & Partial<WithLimits>): ReplicatedLimits {
  return context.limits ?? processLimits;
}

export function storableValues(values: LoggedValues): LoggedValues {
  return valuesOf(values, storable);
}

/**
 * Compares field by field, because a leader calls this for each entry, and a loop over the names would take several
 * times as long.
 */
export function areSame(one: LoggedValues, other: LoggedValues): boolean {
  return (
    one.workPendingMax === other.workPendingMax &&
    one.workPendingBytesMax === other.workPendingBytesMax &&
    one.jobsWithReservesMax === other.jobsWithReservesMax &&
    one.tablesCapacityBytes === other.tablesCapacityBytes &&
    one.tablesFollowDisk === other.tablesFollowDisk &&
    one.timerNameBytesMax === other.timerNameBytesMax &&
    one.timersBytesMax === other.timersBytesMax &&
    one.deadlinesPerEntryMax === other.deadlinesPerEntryMax &&
    one.idempotencyKeysBytesMax === other.idempotencyKeysBytesMax &&
    one.tablesBytesMax === other.tablesBytesMax &&
    one.rowsRewrittenPerEntryMax === other.rowsRewrittenPerEntryMax
  );
}

function valuesOf(
  base: LoggedValues,
  convert: (value: number) => number,
  over: Partial<LoggedValues> = base,
): LoggedValues {
  return {
    workPendingMax: convert(over.workPendingMax ?? base.workPendingMax),
    workPendingBytesMax: convert(over.workPendingBytesMax ?? base.workPendingBytesMax),
    timerNameBytesMax: convert(over.timerNameBytesMax ?? base.timerNameBytesMax),
    timersBytesMax: convert(over.timersBytesMax ?? base.timersBytesMax),
    deadlinesPerEntryMax: convert(over.deadlinesPerEntryMax ?? base.deadlinesPerEntryMax),
    idempotencyKeysBytesMax: convert(over.idempotencyKeysBytesMax ?? base.idempotencyKeysBytesMax),
    tablesBytesMax: convert(over.tablesBytesMax ?? base.tablesBytesMax),
    rowsRewrittenPerEntryMax: convert(over.rowsRewrittenPerEntryMax ?? base.rowsRewrittenPerEntryMax),
    ...(over.jobsWithReservesMax !== undefined && { jobsWithReservesMax: convert(over.jobsWithReservesMax) }),
    ...(over.tablesFollowDisk !== undefined && { tablesFollowDisk: over.tablesFollowDisk }),
    ...(over.tablesCapacityBytes !== undefined && { tablesCapacityBytes: convert(over.tablesCapacityBytes) }),
  };
}

/** Converts a limit to an integer that the log can store. Programs may set any number, such as `Infinity`. */
function storable(value: number): number {
  return value > 0 ? Math.min(Math.ceil(value), Number.MAX_SAFE_INTEGER) : 0;
}

/** The values before the first record `Limits`. They belong to format 2, and stay if the defaults change. */
const FIRST_VALUES: LoggedValues = {
  workPendingMax: 100_000,
  workPendingBytesMax: 2 ** 28,
  timerNameBytesMax: 2 ** 10,
  timersBytesMax: 2 ** 29,
  deadlinesPerEntryMax: 1_000,
  idempotencyKeysBytesMax: 2 ** 29,
  tablesBytesMax: 2 ** 30,
  rowsRewrittenPerEntryMax: 2_000,
};
const DEFAULTS = new ReplicatedLimits();
const NAMES = Object.keys(FIRST_VALUES) as readonly Name[];
