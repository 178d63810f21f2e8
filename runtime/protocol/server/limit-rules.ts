import type { LogRecord, ServiceRecord } from "../../../generated/log/messages.ts";
import { hasJobReserves } from "../replicated/format-features.ts";
import { areSame, type LoggedValues, storableValues } from "../replicated/logged-limits.ts";
import type { ReplicatedState } from "../replicated/replicated-state.ts";
import { identityValues, storeIdOf } from "../replicated/store-identity.ts";
import type { EntryClock } from "./entry-clock.ts";

/** What the leader is about to propose. */
export interface NextEntry {
  readonly records: readonly LogRecord[];
  readonly service: readonly ServiceRecord[] | undefined;
  /** Whether the format of the log gives each job type a reserve. `LeaderLimits` adds this for the rules. */
  readonly hasJobReserves?: boolean;
}

/** What a leader needs to give a store its identity. */
export interface Naming {
  readonly service: string | undefined;
  /** The epoch of the next entry. */
  epoch(): number;
}

/**
 * Returns the limits for the next entry: the given limits, or a changed copy. A rule is also called for entries that are
 * never proposed.
 */
export type LimitRule = (limits: LoggedValues, entry: NextEntry) => LoggedValues;

/** What the record `Limits` says about the leader's wall clock. */
export type ClockNote = Pick<EntryClock, "note" | "isNoteDue">;

/**
 * Chooses the limits under which the next entry is applied. They are the leader's own, unless a rule changes them. Every
 * member obeys the record `Limits`, so a rule needs no new format of the log.
 */
export class LeaderLimits {
  readonly #replicated: ReplicatedState;
  readonly #rules: readonly LimitRule[];
  readonly #own: Naming;
  readonly #clock: ClockNote;
  /** The values of this leader's last record, which the replicated state may not have applied yet. */
  #proposed: LoggedValues | undefined;

  /** `rules`: later rules override earlier ones. */
  constructor(replicated: ReplicatedState, rules: readonly LimitRule[], own: Naming, clock: ClockNote) {
    this.#replicated = replicated;
    this.#rules = rules;
    this.#own = own;
    this.#clock = clock;
  }

  /** The limits that this entry would get. */
  of({ records, service }: NextEntry): LoggedValues {
    const entry = { records, service, hasJobReserves: hasJobReserves(this.#replicated.service.format) };
    let limits = this.#replicated.limits.own;
    for (const rule of this.#rules) limits = rule(limits, entry);
    return storableValues(limits);
  }

  /** The values of the entry's record `Limits`; `undefined` if it needs none. */
  next(entry: NextEntry): Readonly<Record<string, number>> | undefined {
    const limits = this.of(entry);
    const { identity, epochs } = this.#replicated.service;
    const service = this.#own.service ?? identity?.service;
    const storeId = identity?.storeId ?? storeIdOf(epochs[0]?.epoch ?? this.#own.epoch());
    const isNamed = identity !== undefined && service === identity.service;
    const isLogged = areSame(limits, this.#replicated.limits.logged) && areSame(limits, this.#proposed ?? limits);
    if (isNamed && isLogged && !this.#clock.isNoteDue) return undefined;
    this.#proposed = limits;
    return { ...limits, ...this.#clock.note, ...identityValues({ storeId, service }) };
  }
}
