import type { EpochStart, KeyRollback, OwnedArchive, SnapshotRecord } from "../../../generated/log/messages.ts";
import { EPOCHS_MAX } from "../shared/history.ts";
import { hasCursorSecret, hasFormatRecord, hasServiceState } from "./format-features.ts";
import { formatOfSnapshot, type LogFormat, newestLogFormat } from "./log-formats.ts";
import { OutcomeChecks } from "./outcome-checks.ts";
import { identityIn, identityValues, type StoreIdentity } from "./store-identity.ts";

/**
 * After a rollback: marks the idempotency keys whose commands only a rolled-back version can encode. It holds the first and
 * the last entry with such a key, and the newest such version of the schema.
 */
export type KeyMarks = readonly [from: number, to: number, version: number];

type ServiceSnapshot = SnapshotRecord & { readonly type: "Service" };

/** The replicated state that belongs to no session. */
export class ServiceState {
  /** The active version of the state machine. A log in format 1 has version 1. */
  version = 1;
  /** Whether the service has moved to another store. Records of sessions have no effect then. */
  isRetired = false;
  /** Set from a restore until its sessions have ended: the number of ids to skip. */
  owedGap: number | undefined;
  /** The last entry that ended all sessions because of a restore; 0 if there is none. */
  restoreIndex = 0;
  /** The first entries of the newest epochs, oldest first. The list is replaced and never changed. */
  epochs: readonly EpochStart[] = [];
  /** The values of the last record `Limits`. */
  limits: Readonly<Record<string, number>> | undefined;
  /** @internal */
  keyMarks: KeyMarks | undefined;
  /** @internal */
  keyRollback: KeyRollback | undefined;
  /** @internal Encrypts the cursors of pages. It never changes once it is set. */
  cursorSecret: Uint8Array | undefined;
  /** @internal Lets a start tell an archive that is not mounted, or has lost its files, from a new one. */
  archive: OwnedArchive | undefined;
  /** @internal Whether the store is new or restored, and no session has begun since. */
  isUnserved = false;
  readonly checks: OutcomeChecks = new OutcomeChecks();
  /**
   * The log format, which selects the rules for applying entries. The first entry in a later format ends format 1, and
   * a record `Format` chooses among the formats from 2 on.
   */
  readonly format: LogFormat = 1;
  #lastId = 0;
  #identity: StoreIdentity | undefined;

  /**
   * @internal Identifies the store's data. A store of an earlier release gets an identity with its next entry in format
   * 2.
   */
  get identity(): StoreIdentity | undefined {
    return this.#identity;
  }

  /**
   * @internal Applies a record `Limits`. The identity stays if a leader of an earlier release writes the record without an
   * identity.
   */
  activateLimits(values: Readonly<Record<string, number>>): void {
    const named = identityIn(values);
    this.limits = named === undefined && this.#identity ? { ...values, ...identityValues(this.#identity) } : values;
    this.#identity = named ?? this.#identity;
  }

  /**
   * @internal Returns the schema version needed to encode the command of a key that entry `index` applied, or 0 if any
   * version will do.
   */
  versionForKey(index: number): number {
    const [from, to, version] = this.keyMarks ?? [0, 0, 0];
    return from <= index && index <= to ? version : 0;
  }

  /** @internal A state in which the calls of a build get their ids and their version. */
  forBuild(version: number): ServiceState {
    const state = new ServiceState();
    state.setFormat(newestLogFormat);
    state.limits = this.limits;
    state.#lastId = this.#lastId;
    state.version = version;
    return state;
  }

  /** @internal Restores the store's id from a snapshot's separate record, unless the limits already carry one. */
  recoverIdentity(storeId: string): void {
    if (this.#identity === undefined)
      this.activateLimits({ ...this.limits, ...identityValues({ storeId, service: undefined }) });
  }

  /** Begins an entry. */
  begin(index: number, format: LogFormat, epoch: number | undefined): void {
    if (epoch !== undefined && epoch !== this.epochs.at(-1)?.epoch) {
      this.epochs = [...this.epochs.slice(1 - EPOCHS_MAX), { epoch, index }];
    }
    // From format 2 on only a record `Format` changes the format, because an entry may be encoded in a later one than
    // its log.
    if (hasServiceState(this.format)) return;
    this.setFormat(hasServiceState(format) ? 2 : 1);
    this.#lastId = lastIdOfFormat1(index - 1);
  }

  /** @internal Takes the first seed that the format allows, because a core has no randomness of its own. */
  adoptSecret(seed: Uint8Array | undefined): void {
    if (seed !== undefined && hasCursorSecret(this.format)) this.cursorSecret = new Uint8Array(seed);
  }

  /** @internal Applies a record `Format`. */
  setFormat(format: number): void {
    // A getter would avoid this cast, but each command reads the format about ten times.
    (this as { format: number }).format = format;
  }

  /** @internal The id of the last call of the state machine. */
  get lastId(): number {
    return this.#lastId;
  }

  nextId(): number {
    this.#lastId += 1;
    return this.#lastId;
  }

  skipIds(count: number): void {
    this.#lastId += count;
  }

  /** The record for a snapshot; format 1 has none. */
  snapshot(newestAt: number): ServiceSnapshot | undefined {
    if (!hasServiceState(this.format)) return undefined;
    const { version, isRetired, owedGap, checks, epochs, restoreIndex } = this;
    const marks = this.keyMarks?.map((value, at) => [MARK_NAMES[at], value]);
    const limits = marks === undefined ? this.limits : { ...this.limits, ...Object.fromEntries(marks) };
    const { checkedIndex, unchecked } = checks;
    const lastId = this.#lastId;
    return {
      type: "Service",
      version,
      lastId,
      newestAt,
      checkedIndex,
      unchecked: [...unchecked],
      isRetired,
      owedGap,
      epochs,
      restoreIndex,
      limits,
      ...(hasFormatRecord(this.format) && { format: this.format }),
      ...(this.keyRollback && { keyRollback: this.keyRollback }),
      ...(this.cursorSecret && { cursorSecret: this.cursorSecret }),
      ...(this.archive && { archive: this.archive }),
      ...(this.isUnserved && { isUnserved: true }),
    };
  }

  restore(record: ServiceSnapshot | undefined): void {
    this.setFormat(formatOfSnapshot(record));
    this.#lastId = record?.lastId ?? 0;
    this.version = record?.version ?? 1;
    this.isRetired = record?.isRetired ?? false;
    this.owedGap = record?.owedGap;
    this.epochs = record?.epochs ?? [];
    this.restoreIndex = record?.restoreIndex ?? 0;
    const { [MARK_NAMES[0]]: from, [MARK_NAMES[1]]: to, [MARK_NAMES[2]]: version, ...limits } = record?.limits ?? {};
    this.limits = record?.limits && limits;
    this.#identity = identityIn(this.limits);
    this.keyMarks = from && to && version ? [from, to, version] : undefined;
    this.keyRollback = record?.keyRollback;
    this.cursorSecret = record?.cursorSecret && new Uint8Array(record.cursorSecret);
    this.archive = record?.archive;
    this.isUnserved = record?.isUnserved ?? false;
    this.checks.restore(record?.checkedIndex ?? 0, record?.unchecked ?? []);
  }
}

/**
 * The greatest id of a call in the entries up to `index` of a log in format 1. Snapshots in that format have no counter, so
 * each entry gets a range with more ids than an entry can hold commands.
 */
export function lastIdOfFormat1(index: number): number {
  return index * 2 ** 19;
}

/** Format 2 has no fields for `KeyMarks`, so snapshots have them among the limits, like the identity. */
const MARK_NAMES = ["marked keys from", "marked keys to", "marked keys version"] as const;
