import { encodeLogMessage } from "../../../generated/log/codec.ts";
import type { LogEntry } from "../../../generated/log/messages.ts";
import { hasCommonRules } from "../../../runtime/protocol/replicated/format-features.ts";
import type { LogFormat } from "../../../runtime/protocol/replicated/log-formats.ts";

export interface LedgerState {
  readonly total: number;
  readonly lastId: number;
  readonly lastWorkId: number;
  /** The unfinished jobs, oldest first. */
  readonly workIds: readonly number[];
}

/** The facts at an entry. They are computed from the log alone, without the replicated state. */
export interface Facts {
  readonly format: LogFormat;
  readonly version: number;
  readonly isRetired: boolean;
  /** Whether the store was restored, and its sessions have not ended yet. */
  readonly owesEnd: boolean;
  /** Whether a restore has begun and not finished. */
  readonly isRestoring: boolean;
  /** The last entry whose outcomes a leader has written into the log. */
  readonly checkedIndex: number;
  /** The greatest ids that were given out before a restore. */
  readonly lost: GivenIds;
}

type Ids = Pick<LedgerState, "lastId" | "lastWorkId">;

/** A store that is restored in format 5 counts its ids again, far below those that format 6 has taken from the clock. */
export interface GivenIds {
  readonly all: Ids;
  readonly counted: Ids;
}

export const NO_IDS: GivenIds = { all: { lastId: 0, lastWorkId: 0 }, counted: { lastId: 0, lastWorkId: 0 } };

/** The ids that a new one must exceed. */
export function lostIds({ format, lost }: Facts): Ids {
  return hasCommonRules(format) ? lost.all : lost.counted;
}

export function withIds(given: GivenIds, ids: Ids, format: LogFormat): GivenIds {
  const greater = ({ lastId, lastWorkId }: Ids) => ({
    lastId: Math.max(lastId, ids.lastId),
    lastWorkId: Math.max(lastWorkId, ids.lastWorkId),
  });
  return { all: greater(given.all), counted: hasCommonRules(format) ? given.counted : greater(given.counted) };
}

/** The outcomes of each entry that has some, as one member's application saw them. */
export type Outcomes = readonly { readonly index: number; readonly text: string }[];

export interface StoredEntry {
  readonly bytes: Uint8Array;
  readonly facts: Facts;
  /** The outcomes of the leader when it proposed the entry. */
  readonly answered: Outcomes;
}

export interface Snapshot {
  readonly index: number;
  /** A chunk with the records of the replicated state. */
  readonly replicated: Uint8Array;
  readonly application: LedgerState;
  readonly outcomes: Outcomes;
  readonly facts: Facts;
}

/** A log that all members share, with the leader's snapshot and the members' notes. */
export class Store {
  snapshot: Snapshot | undefined;
  readonly notes: Map<string, Uint8Array> = new Map();
  /** For each member, the newest format of the process that has posted its note. */
  readonly formatsMax: Map<string, number> = new Map();
  /** The backup for the previous release of hawser. */
  kept: Snapshot | undefined;
  lastIndex: number;
  /** The facts at the last entry. */
  facts: Facts;
  readonly #entries = new Map<number, StoredEntry>();

  /** A store begins empty, or with a restored backup. */
  constructor(restored?: Snapshot) {
    this.snapshot = restored;
    this.lastIndex = restored?.index ?? 0;
    this.facts = restored?.facts ?? noFacts;
  }

  entry(index: number): StoredEntry | undefined {
    return this.#entries.get(index);
  }

  /** `appliedIndex` and `answered`: how far the leader has applied the log, and with which outcomes. */
  append(entry: LogEntry, format: LogFormat, appliedIndex: number, answered: Outcomes): void {
    let { facts } = this;
    if (entry.check !== undefined) facts = { ...facts, checkedIndex: Math.max(facts.checkedIndex, appliedIndex) };
    for (const record of entry.service ?? []) {
      if (record.type === "Version") facts = { ...facts, version: record.version };
      else if (record.type === "Format") facts = { ...facts, format: record.format as LogFormat };
      else if (record.type === "Retire") facts = { ...facts, isRetired: true };
      else if (record.type === "EndSessions") facts = { ...facts, owesEnd: false };
      else if (record.type === "Restoring") facts = { ...facts, isRestoring: true };
    }
    this.facts = facts;
    this.lastIndex += 1;
    const bytes = encodeLogMessage(entry, format);
    this.#entries.set(this.lastIndex, { bytes, facts, answered });
  }
}

/** The facts before the first entry. */
export const noFacts: Facts = {
  format: 1,
  version: 1,
  isRetired: false,
  owesEnd: false,
  isRestoring: false,
  checkedIndex: 0,
  lost: NO_IDS,
};

/** The first entry up to `lastIndex` that has other outcomes in one list than in the other. */
export function firstDifference(ours: Outcomes, theirs: Outcomes, lastIndex: number): number | undefined {
  for (let position = 0; ; position++) {
    const [a, b] = [ours[position], theirs[position]];
    const index = Math.min(a?.index ?? Number.POSITIVE_INFINITY, b?.index ?? Number.POSITIVE_INFINITY);
    if (index > lastIndex) return undefined;
    if (a?.index !== b?.index || a?.text !== b?.text) return index;
  }
}
