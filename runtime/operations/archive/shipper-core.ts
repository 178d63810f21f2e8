import type { Cause } from "../../../generated/chain-origin/messages.ts";
import { nextBackoffMs } from "../../protocol/shared/doubling.ts";
import type { ServerLimits } from "../../server/limits.ts";
import type { Chain, Point, SnapshotFile } from "./names.ts";
import type { Opening } from "./opening.ts";
import { type ShippedEntry, withGapFilled } from "./shipped-entries.ts";
import type { BackupWarning } from "./warnings.ts";

export type ShipperEvent =
  /**
   * `changesVersion`: the entry activates another version, whose code may be unable to apply the earlier ones.
   * `gapLength`: the number of indexes that the engine has skipped before the entry.
   */
  | {
      readonly type: "entry";
      readonly entry: ShippedEntry;
      readonly changesVersion: boolean;
      readonly gapLength?: number;
    }
  /** The state was replaced by a snapshot, so the next entry does not follow the last one. */
  | { readonly type: "restored" }
  | { readonly type: "role"; readonly isLeading: boolean }
  /** The server stops, or its store is retired: what waits is shipped at once, and no other snapshot begins. */
  | { readonly type: "stop" }
  | { readonly type: "deadline" }
  /** A rollback has ended, whose entries the older code cannot replay. */
  | { readonly type: "rolledBack" }
  /** A file of this chain was found to be damaged. */
  | { readonly type: "damaged"; readonly chain: Chain }
  | { readonly type: "opened"; readonly task: Task; readonly opening: Opening }
  | ({ readonly type: "partsStored"; readonly task: Task } & StoredParts)
  | { readonly type: "originStored" | "markStored"; readonly task: Task }
  /** `spareBytes`: the space for entries that a restore would find on a disk like this member's, if that limits them. */
  | { readonly type: "logStored"; readonly task: Task; readonly spareBytes?: number | undefined }
  | { readonly type: "looked"; readonly task: Task; readonly finding: Finding }
  /** Nothing was uploaded, because the archive no longer has this chain as it was written. */
  | { readonly type: "lost"; readonly task: Task; readonly chain: Chain }
  | { readonly type: "failed"; readonly task: Task; readonly problem: string };

export interface StoredParts {
  readonly snapshot: SnapshotFile;
  readonly byteLength: number;
}

/**
 * `rival`: another server writes to the archive. `loss`: files that this chain needs are gone. `renumber`: an earlier chain of this
 * server has a higher number.
 */
export type Finding = "rival" | "loss" | "renumber" | undefined;

/** `look`: check the archive, and if all is well, remove old chains. */
export type Task =
  | { readonly type: "open"; readonly cause: Cause }
  | { readonly type: "storeOrigin"; readonly opening: Opening }
  | { readonly type: "storeParts"; readonly chain: Chain; readonly attempt: number }
  | { readonly type: "storeMark"; readonly snapshot: SnapshotFile }
  | { readonly type: "look"; readonly opening: Opening }
  | { readonly type: "storeLog"; readonly chain: Chain; readonly entries: readonly ShippedEntry[] };

export type ShipperEffect =
  Task | { readonly type: "backupFailed"; readonly problem: string } | { readonly type: "backupResumed" };

/**
 * Decides what a leader uploads to the archive, and when. It has no I/O and no clock; `now` is monotonic.
 *
 * Each leadership begins a chain, whose origin is stored before its other files. Entries are still uploaded while a
 * snapshot is stored, and the first of them repeat the last seconds, so they continue the chain of a leader that has
 * died. For that, every member keeps the newest entries. If the storage cannot keep up, the waiting entries are
 * dropped, and a new chain closes the gap.
 */
export class ShipperCore {
  readonly #limits: ServerLimits;
  #queue: { readonly entry: ShippedEntry; readonly since: number }[] = [];
  /** The entries before this position are gone. */
  #head = 0;
  #queuedBytes = 0;
  /** The first entry of the newest epoch. */
  #epochStart: Point | undefined;
  #term: Term | undefined;
  #isStopping = false;

  constructor(limits: ServerLimits) {
    this.#limits = limits;
  }

  step(event: ShipperEvent, now: number): readonly ShipperEffect[] {
    const effects: ShipperEffect[] = [];
    if (event.type === "entry") this.#add(event, now, effects);
    else if (event.type === "restored") this.#drop(Number.POSITIVE_INFINITY);
    else if (event.type === "role") this.#term = event.isLeading ? new Term(now) : undefined;
    else if (event.type === "stop") this.#isStopping = true;
    else if (event.type === "damaged") this.#term?.damaged(event.chain);
    else if (event.type === "rolledBack") this.#term?.versionChanged();
    else if (event.type !== "deadline") this.#settle(event, now, effects);
    const term = this.#term;
    if (term === undefined) return effects;
    if (now >= this.#logDueAt(term) && term.chain !== undefined)
      effects.push(term.logs.begin({ type: "storeLog", chain: term.chain, entries: this.#nextEntries() }));
    if (now >= this.#maintenanceDueAt(term)) effects.push(term.chores.begin(this.#nextMaintenance(term, now)));
    return effects;
  }

  get nextDeadline(): number | undefined {
    const dueAt = this.#term ? Math.min(this.#logDueAt(this.#term), this.#maintenanceDueAt(this.#term)) : NEVER;
    return dueAt === NEVER ? undefined : dueAt;
  }

  /** The index of the oldest entry that can still be uploaded. */
  get firstQueuedIndex(): number | undefined {
    return this.#queue[this.#head]?.entry.index;
  }

  /** Whether this member leads, and its entries continue a snapshot in the archive. */
  get hasSnapshot(): boolean {
    return this.#term !== undefined && this.#term.unsafeSince === undefined;
  }

  /** Whether the entries lack a snapshot that is on its way. */
  get awaitsSnapshot(): boolean {
    return !this.#isStopping && this.#term?.unsafeSince !== undefined && this.#term.problem === undefined;
  }

  get wantsChain(): boolean {
    return this.#term?.wanted !== undefined;
  }

  /** Whether a stop has nothing left to wait for. */
  get isSettled(): boolean {
    const term = this.#term;
    if (term === undefined || term.logs.problem !== undefined) return true;
    const { task } = term.chores;
    return (task === undefined || task.type === "look") && (term.chain === undefined || this.#isEmpty);
  }

  /** `undefined` unless this member leads. */
  status(now: number): ContinuousBackupStatus | undefined {
    const term = this.#term;
    if (term === undefined) return undefined;
    const since = term.unsafeSince ?? this.#queue[this.#head]?.since ?? now;
    const problem = term.problem;
    return { ageMs: Math.ceil(now - Math.max(since, term.beganAt)), ...(problem !== undefined && { problem }) };
  }

  get #isEmpty(): boolean {
    return this.#head === this.#queue.length;
  }

  #add(
    { entry, changesVersion, gapLength = 0 }: ShipperEvent & { readonly type: "entry" },
    now: number,
    effects: ShipperEffect[],
  ): void {
    const { archiveQueueBytesMax, archiveRepeatMs } = this.#limits;
    const entries = withGapFilled(entry, gapLength);
    for (const added of entries ?? [entry]) {
      this.#queue.push({ entry: added, since: now });
      this.#queuedBytes += costOf(added);
    }
    if (this.#epochStart?.epoch !== entry.epoch) this.#epochStart = entry;
    const term = this.#term;
    if (term === undefined) {
      // A file has only consecutive entries, so those before a gap that cannot be filled are of no use to a later
      // leader.
      if (entries === undefined) this.#drop(entry.index);
      const shippedUnixMs = entry.atUnixMs - archiveRepeatMs;
      // A leader that has only just begun may not have shipped what the earlier ones left.
      const isLeaderNew = this.#epochStart.atUnixMs >= shippedUnixMs;
      for (let oldest = this.#queue[this.#head]; oldest !== undefined; oldest = this.#queue[this.#head]) {
        const isRecent = isLeaderNew || oldest.entry.atUnixMs >= shippedUnixMs;
        if (isRecent && this.#queuedBytes <= archiveQueueBytesMax / 4) break;
        this.#drop(oldest.entry.index);
      }
      return;
    }
    if (changesVersion) term.versionChanged();
    // No command waits for the archive, so a full queue is dropped. The next chain's snapshot has the effects of its
    // entries.
    if (entries !== undefined && this.#queuedBytes <= archiveQueueBytesMax) return;
    const oldest = this.#queue[this.#head];
    term.unsafeSince ??= oldest?.since;
    term.wanted ??= "Gap";
    term.hasGap = true;
    this.#drop(entry.index);
    const cause = entries === undefined ? `cannot hold a gap of ${gapLength} indexes` : "is too slow or unreachable";
    const problem = `the archive ${cause}, so it will lack the entries ${oldest?.entry.index} to ${entry.index}; the next snapshot has their effects`;
    effects.push({ type: "backupFailed", problem });
  }

  #drop(upToIndex: number): void {
    for (let next = this.#queue[this.#head]; next && next.entry.index <= upToIndex; next = this.#queue[this.#head]) {
      this.#queuedBytes -= costOf(next.entry);
      this.#head += 1;
    }
    // The array is copied only when half of it is dropped, so that a drop takes constant time on average.
    if (2 * this.#head < this.#queue.length) return;
    this.#queue = this.#queue.slice(this.#head);
    this.#head = 0;
  }

  #settle(event: ShipperEvent & { readonly task: Task }, now: number, effects: ShipperEffect[]): void {
    const { task } = event;
    const term = this.#term;
    const lane = task.type === "storeLog" ? term?.logs : term?.chores;
    // A task of an earlier leadership says nothing about this one.
    if (term === undefined || lane?.task !== task) return;
    const before = term.problem;
    // Each attempt at a snapshot costs the server a copy of its state.
    const pauseMaxMs = task.type === "storeParts" ? SNAPSHOT_PAUSE_MAX_MS : PAUSE_MAX_MS;
    lane.end(event.type === "failed" ? event.problem : undefined, now, pauseMaxMs);
    if (event.type === "opened") term.unstored = event.opening;
    else if (event.type === "originStored" && task.type === "storeOrigin") term.originStored(task.opening, now);
    else if (event.type === "partsStored") term.unmarked = event;
    else if (event.type === "markStored") term.markStored(now);
    else if (event.type === "looked") term.checked(event.finding, now, this.#limits);
    else if (event.type === "lost") term.lost(event.chain, task);
    else if (event.type === "failed" && task.type === "open") term.wanted ??= task.cause;
    else if (event.type === "logStored" && task.type === "storeLog") {
      const bytes = task.entries.reduce((sum, entry) => sum + costOf(entry), 0);
      term.logBytes += Math.max(bytes, FILE_COST_BYTES);
      term.spareBytes = event.spareBytes ?? Number.POSITIVE_INFINITY;
      this.#drop(task.entries.at(-1)?.index ?? 0);
    }
    const { problem } = term;
    // A shutdown aborts the snapshot in progress. What the archive lacks then is reported once, at the end.
    if (this.#isStopping && lane === term.chores) return;
    if (problem !== before)
      effects.push(problem === undefined ? { type: "backupResumed" } : { type: "backupFailed", problem });
  }

  #logDueAt({ logs, chain }: Term): number {
    const oldest = this.#queue[this.#head];
    if (oldest === undefined || chain === undefined || logs.task !== undefined) return NEVER;
    const isUrgent = this.#isStopping || this.#queuedBytes >= LOG_FILE_BYTES;
    return Math.max(logs.pausesUntil, isUrgent ? 0 : oldest.since + this.#limits.archiveEveryMs);
  }

  #nextEntries(): readonly ShippedEntry[] {
    const entries: ShippedEntry[] = [];
    for (let bytes = 0; bytes < LOG_FILE_BYTES;) {
      const entry = this.#queue[this.#head + entries.length]?.entry;
      // The name of a file gives one epoch for all of its entries.
      if (entry === undefined || entry.epoch !== (entries[0] ?? entry).epoch) break;
      entries.push(entry);
      bytes += costOf(entry);
    }
    return entries;
  }

  #maintenanceDueAt(term: Term): number {
    const isUnfinished = (term.unmarked ?? term.unstored) !== undefined;
    // A stop begins nothing new. It still stores a waiting origin or marker, because those are short and complete
    // earlier work.
    if (term.chores.task !== undefined || (this.#isStopping && !isUnfinished)) return NEVER;
    const dueAt =
      isUnfinished || term.snapshotBytes === undefined ? 0 : Math.min(this.#chainDueAt(term), term.checkDueAt);
    return Math.max(term.chores.pausesUntil, dueAt);
  }

  /** A restore applies a chain's entries, so they must not take much longer than its snapshot. */
  #chainDueAt({ wanted, logBytes, spareBytes, snapshotBytes, openedAt }: Term): number {
    if (wanted !== undefined) return 0;
    if (snapshotBytes === undefined) return NEVER;
    const { archiveChainBytes, archiveChainMs } = this.#limits;
    const usualBytes = Math.max(archiveChainBytes, snapshotBytes);
    // A restore also stores the entries. Half of the space is left for those that follow during the next upload.
    const fittingBytes = Math.max(spareBytes / 2, usualBytes * CHAIN_FRACTION_MIN);
    return logBytes >= Math.min(usualBytes, fittingBytes) ? 0 : openedAt + archiveChainMs;
  }

  #nextMaintenance(term: Term, now: number): Task {
    const { opening } = term;
    if (term.unstored !== undefined) return { type: "storeOrigin", opening: term.unstored };
    // A marker whose write has failed may still arrive, so its parts must stay, and no new attempt follows it.
    if (term.unmarked !== undefined) return { type: "storeMark", snapshot: term.unmarked.snapshot };
    if (opening === undefined || now >= this.#chainDueAt(term)) return { type: "open", cause: term.takeCause() };
    if (term.snapshotBytes !== undefined) return { type: "look", opening };
    // The snapshot that begins now has the effects of all entries that were dropped so far.
    term.hasGap = false;
    return { type: "storeParts", chain: opening.chain, attempt: ++term.attempts };
  }
}

/** How a leader's continuous backup is doing. */
export interface ContinuousBackupStatus {
  /**
   * The age of the oldest change that a restore would lack. Until its entries are known to continue a snapshot, a leader
   * counts from its start.
   */
  readonly ageMs: number;
  /** Why the archive cannot be written or trusted. Left out if all is well. */
  readonly problem?: string;
  /** Left out if there are none. */
  readonly warnings?: readonly BackupWarning[];
}

/** What the core knows of the present leadership. */
class Term {
  readonly logs = new Lane();
  /** The lane for opening a chain, storing its snapshot, and checking the other chains. */
  readonly chores = new Lane();
  readonly beganAt: number;
  /** The chain that gets the entries. */
  opening: Opening | undefined;
  /** The next chain, while its origin is not stored. */
  unstored: Opening | undefined;
  openedAt = 0;
  logBytes = 0;
  spareBytes: number = Number.POSITIVE_INFINITY;
  /** How often the chain's snapshot was begun. */
  attempts = 0;
  /** Set while the parts of the snapshot wait for its marker. */
  unmarked: StoredParts | undefined;
  /** `undefined` until the chain's snapshot is stored. */
  snapshotBytes: number | undefined;
  /** Why the next chain is due. */
  wanted: Cause | undefined;
  /** Whether entries were dropped since the last snapshot began. */
  hasGap = false;
  /** Set while the entries that were shipped are not known to continue a snapshot. */
  unsafeSince: number | undefined;
  checkDueAt = 0;
  /** Set from a check that finds another writer, until checks have found none for long enough. */
  #rivalSeenAt: number | undefined;
  #hasLoss = false;
  /** Set while the entries wait for the next chain. */
  #isChainLost = false;
  #retakenAt = Number.NEGATIVE_INFINITY;

  constructor(now: number) {
    this.beganAt = now;
    this.unsafeSince = now;
  }

  get chain(): Chain | undefined {
    return this.#isChainLost ? undefined : this.opening?.chain;
  }

  versionChanged(): void {
    this.wanted ??= "Version";
  }

  takeCause(): Cause {
    const { wanted = "Routine" } = this;
    this.wanted = undefined;
    if (this.opening === undefined) return "Leader";
    return this.#rivalSeenAt === undefined ? wanted : "Rival";
  }

  get problem(): string | undefined {
    const found = this.#hasLoss ? LOSS : this.#rivalSeenAt === undefined ? undefined : RIVAL;
    return this.logs.problem ?? this.chores.problem ?? found;
  }

  originStored(opening: Opening, now: number): void {
    const { origin, reused } = opening;
    this.opening = opening;
    this.unstored = undefined;
    this.#isChainLost = false;
    this.openedAt = now;
    this.logBytes = 0;
    this.attempts = 0;
    this.snapshotBytes = undefined;
    if (origin.cause === "Rival") this.#rivalSeenAt ??= now;
    if (reused === undefined) return;
    // The next snapshot is due as if the leader had not changed. Names give no sizes, so the bytes are estimates.
    this.openedAt -= Math.abs(origin.atUnixMs - reused.snapshot.chain.beganAtUnixMs);
    this.snapshotBytes = (reused.snapshot.partCount - 1) * PART_BYTES;
    for (const { from, to } of reused.logs)
      this.logBytes += Math.max((to - from + 1) * ENTRY_COST_BYTES, FILE_COST_BYTES);
    if (!this.hasGap) this.unsafeSince = undefined;
  }

  markStored(now: number): void {
    this.snapshotBytes = this.unmarked?.byteLength;
    this.unmarked = undefined;
    this.checkDueAt = now;
    // A snapshot in a chain that has lost files does not repair the loss. Only the next chain does.
    if (this.#isChainLost) return;
    this.#hasLoss = false;
    if (!this.hasGap) this.unsafeSince = undefined;
  }

  lost(chain: Chain, task: Task): void {
    // The marker would otherwise be tried again for ever, and the next chain would never begin.
    if (task.type === "storeMark") this.unmarked = undefined;
    if (chain !== this.chain) return;
    this.#isChainLost = true;
    this.#replaceLostFiles();
  }

  #replaceLostFiles(): void {
    this.#hasLoss = true;
    this.unsafeSince ??= this.openedAt;
    this.wanted = "Repair";
  }

  /** The newest state must not depend on a damaged file. */
  damaged({ number }: Chain): void {
    const oldestNeeded = this.opening?.reused?.snapshot.chain ?? this.chain;
    if (oldestNeeded !== undefined && number >= oldestNeeded.number) this.wanted ??= "Repair";
  }

  /** A new chain replaces lost files, and makes this server's history the newest again. */
  checked(finding: Finding, now: number, { archiveLookMs }: ServerLimits): void {
    const turnMs = RIVAL_CHECKS * archiveLookMs;
    this.checkDueAt = now + archiveLookMs;
    if (finding === "loss") {
      this.#replaceLostFiles();
    } else if (finding === "renumber") {
      this.wanted = "Repair";
    } else if (finding === "rival") {
      this.#rivalSeenAt = now;
      // Two live writers take turns, and each turn costs a snapshot.
      if (now < this.#retakenAt + turnMs) return;
      this.#retakenAt = now;
      this.wanted = "Rival";
    } else if (now >= (this.#rivalSeenAt ?? NEVER) + 3 * turnMs) {
      this.#rivalSeenAt = undefined;
      this.wanted = "Takeover";
    }
  }
}

/** Runs one task at a time, and pauses for longer after each failure. */
class Lane {
  task: Task | undefined;
  problem: string | undefined;
  pausesUntil = 0;
  #pauseMs = 0;

  begin(task: Task): Task {
    this.task = task;
    return task;
  }

  end(problem: string | undefined, now: number, pauseMaxMs: number): void {
    this.task = undefined;
    this.problem = problem;
    this.#pauseMs = problem === undefined ? 0 : nextBackoffMs(this.#pauseMs, PAUSE_MIN_MS, pauseMaxMs);
    this.pausesUntil = now + this.#pauseMs;
  }
}

/** Short entries take more memory, and more time in a restore, than their bytes say. */
function costOf({ payload }: ShippedEntry): number {
  return payload.length + ENTRY_COST_BYTES;
}

const RIVAL =
  "another server writes to this archive, such as a copy of this store: stop it, or give it another place. Until some minutes after that, a restore asks for --chain";
const LOSS = "files that the newest state needs are gone from the archive, so this server starts a new chain";
const NEVER = Number.POSITIVE_INFINITY;
export const PART_BYTES: number = 4 * 1024 * 1024;
const LOG_FILE_BYTES = 4 * 1024 * 1024;
const ENTRY_COST_BYTES = 256;
/** A request takes about as long as these bytes. */
const FILE_COST_BYTES = 16 * 1024;
/** Keeps a server with a full disk from uploading one snapshot after the other. */
const CHAIN_FRACTION_MIN = 1 / 16;
const PAUSE_MIN_MS = 250;
const PAUSE_MAX_MS = 4_000;
const SNAPSHOT_PAUSE_MAX_MS = 120_000;
const RIVAL_CHECKS = 2;
