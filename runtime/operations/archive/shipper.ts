import { randomBytes } from "node:crypto";
import type { ContentMessage } from "../../../generated/archive/messages.ts";
import type { Cause, Code } from "../../../generated/chain-origin/messages.ts";
import type { LogEntry } from "../../../generated/log/messages.ts";
import type { Position } from "../../../generated/protocol/messages.ts";
import { hasServiceState } from "../../protocol/replicated/format-features.ts";
import type { Migrator } from "../../protocol/replicated/migrator.ts";
import type { ServerReport } from "../../protocol/server/server-events.ts";
import { hasReached } from "../../protocol/shared/history.ts";
import { textOfThrown } from "../../protocol/shared/thrown-text.ts";
import { limits } from "../../server/limits.ts";
import { Alarm } from "../../shared/shell/alarm.ts";
import { withTimeout } from "../../shared/shell/with-timeout.ts";
import type { Archive } from "./archive.ts";
import { ChainLostError, ChainWriter } from "./chain-writer.ts";
import { isReplayable } from "./history/code-changes.ts";
import { ArchiveKeeper, type KeepingMember } from "./keeper.ts";
import { type Chain, chainOf, logPath, originPath, partPathsOf, type SnapshotFile, snapshotPath } from "./names.ts";
import { hasLoss, hasRival, type Opening, openingOf } from "./opening.ts";
import type { CheckedContinuousBackup } from "./options.ts";
import { type GuardedStore, OwnerGuard } from "./owner-guard.ts";
import { OwnershipError } from "./owner-refusals.ts";
import { type ListedView, readView } from "./read-tree.ts";
import { idOf } from "./sealing.ts";
import { type ShippedEntry, withoutRetirement } from "./shipped-entries.ts";
import {
  type ContinuousBackupStatus,
  type Finding,
  ShipperCore,
  type ShipperEvent,
  type StoredParts,
  type Task,
} from "./shipper-core.ts";
import { type BackupSource, uploadParts } from "./snapshot-upload.ts";

/** What the shipper needs of its member. */
export interface ShippingMember extends GuardedStore, Pick<KeepingMember, "dataDirectory" | "isSingleMember" | "time"> {
  readonly migrator: Pick<Migrator, "ahead"> | undefined;
  /** The newest version that the code has. */
  readonly codeVersion: number;
  readonly refusesEntries: boolean;
  /** Resolves if the member still leads, when its store has an identity. */
  confirm(): Promise<unknown>;
  readonly backup: BackupSource;
  /** The disk space that the state may still take, if the state and the log share a disk. */
  spareBytes(): number | undefined;
  /** Stops the server. */
  fail(error: Error): void;
  report(event: ServerReport): void;
}

/** Connects `ShipperCore` with a member and an archive. No command ever waits for it. */
export class Shipper {
  readonly guard: OwnerGuard;
  readonly #archive: Archive;
  readonly #options: CheckedContinuousBackup;
  readonly #member: ShippingMember;
  readonly #core = new ShipperCore(limits);
  readonly #alarm = new Alarm(() => this.#step({ type: "deadline" }));
  readonly #createdAtUnixMs = Date.now() - CLOCKS_APART_MS;
  /** Set while the member leads. */
  #writer: string | undefined;
  #keeper: ArchiveKeeper | undefined;
  /** The time of the store's first entry, if this process has seen it being made, and has stored no chain since. */
  #newStoreUnixMs: number | undefined;
  /** The last entry of the snapshot that this process has loaded. */
  #loadedIndex = 0;
  /** Whether this process has left out a call that a replay of the archive's entries may run. */
  #hasSkipped: boolean;
  /** The paths of the files that were stored since the last chain began. */
  #written: string[] = [];
  readonly #chainWriters = new WeakMap<Chain, ChainWriter>();
  /** The chain whose origin was last sent, successfully or not. */
  #triedChain: Chain | undefined;
  /** The names of the chains that the archive had when it was last compared with the store. */
  #comparedChains = new Set<string>();
  /** The last chain of this leadership, and the entry of the snapshot that completes it. */
  #current: { readonly opening: Opening; snapshotIndex: number | undefined } | undefined;
  /** Set until this leadership has a snapshot, if this code may be unable to replay the archive's entries. */
  #mayNeedFormerCode = false;
  /** Whether a task has failed without which the next chain cannot begin, or get its entries. */
  #hasBlockingFailure = false;
  /** Called after each step. */
  readonly #waiters = new Set<() => void>();

  constructor(options: CheckedContinuousBackup, member: ShippingMember) {
    this.#archive = options.archive;
    this.#options = options;
    this.#member = member;
    this.#hasSkipped = member.refusesEntries;
    this.guard = new OwnerGuard(options, member);
  }

  get status(): ContinuousBackupStatus | undefined {
    const [status, warnings = []] = [this.#core.status(performance.now()), this.#keeper?.warnings];
    const problem = status?.problem ?? (this.#mayNeedFormerCode && LACKS_SNAPSHOT);
    return status && { ...status, ...(problem && { problem }), ...(warnings.length > 0 && { warnings }) };
  }

  /** Call this before an entry is applied, because the state machine may change its bytes. Call the result afterwards. */
  applying(stored: Uint8Array): (applied: Pick<LogEntry, "skips">) => void {
    const { replicated } = this.#member;
    const { service, appliedIndex: indexBefore } = replicated;
    const [copy, epochBefore, { version, format, isRetired: wasRetired }] = [
      Buffer.from(stored),
      service.epochs.at(-1)?.epoch ?? 0,
      service,
    ];
    return (applied) => {
      this.#hasSkipped ||= applied.skips !== undefined;
      if (indexBefore === 0 && replicated.newestUnixMs >= this.#createdAtUnixMs)
        this.#newStoreUnixMs = replicated.newestUnixMs;
      // Skips the entries of a retired store, which its successor may lack, and those of format 1, which cannot tell
      // histories apart.
      if (wasRetired || !hasServiceState(service.format)) return;
      const payload = service.isRetired ? withoutRetirement(copy) : copy;
      const epoch = service.epochs.at(-1)?.epoch ?? 0;
      const entry = { index: replicated.appliedIndex, epoch, atUnixMs: replicated.newestUnixMs, epochBefore, payload };
      // A restore starts at a snapshot, so it never needs what precedes the first entry.
      const gapLength = indexBefore === 0 ? 0 : entry.index - indexBefore - 1;
      // After a rollback of the format, an older hawser needs a snapshot that it can read.
      const changesVersion = service.version !== version || service.format < format;
      this.#step({ type: "entry", entry, gapLength, changesVersion });
    };
  }

  restored(): void {
    this.#loadedIndex = this.#member.replicated.appliedIndex;
    this.#step({ type: "restored" });
  }

  /**
   * An empty store has nothing to ship. A retired store ships only the waiting entries, because otherwise it would compete
   * with its successor.
   */
  setLeading(leads: boolean): void {
    const { appliedIndex, service } = this.#member.replicated;
    const isLeading = leads && appliedIndex > 0;
    if (isLeading && service.isRetired) {
      this.#step({ type: "stop" });
      return;
    }
    // The member may announce the same role again, which must not begin another leadership with a new chain.
    if (isLeading === (this.#writer !== undefined)) return;
    this.#writer = isLeading ? randomBytes(6).toString("hex") : undefined;
    this.#current = undefined;
    this.#mayNeedFormerCode = false;
    this.#keeper?.end();
    this.#keeper = isLeading ? this.#newKeeper() : undefined;
    this.#step({ type: "role", isLeading });
  }

  #newKeeper(): ArchiveKeeper {
    const { dataDirectory, isSingleMember, time, report } = this.#member;
    return new ArchiveKeeper(this.#options, {
      dataDirectory,
      isSingleMember,
      time,
      warn: ({ kind, text }) => report({ type: "backupWarning", kind, problem: text }),
      damaged: (chain) => this.#step({ type: "damaged", chain }),
    });
  }

  /** Resolves when the archive has a snapshot that this leader's entries continue. */
  firstSnapshot(): Promise<void> {
    return this.#until(() => this.#core.hasSnapshot);
  }

  /**
   * Resolves when the archive has a snapshot from after the rollback, or has failed. A failure is reported. One of an earlier
   * snapshot or check does not count, because only a new chain's origin tells a restore and a repair about the rollback.
   */
  rolledBack(): Promise<void> {
    this.#hasBlockingFailure = false;
    this.#step({ type: "rolledBack" });
    return this.#until(() => this.#hasBlockingFailure || (this.#core.isSettled && !this.#core.wantsChain));
  }

  /**
   * A stopping member can no longer copy its state, and entries without their snapshot cannot be restored. So a stop right
   * after a start first waits a moment for the result. It is `undefined` if no snapshot is missing.
   */
  missingSnapshot(): Promise<void> | undefined {
    if (!this.#core.awaitsSnapshot) return undefined;
    return this.#until(() => !this.#core.awaitsSnapshot, Math.min(limits.archiveStopTimeoutMs, SNAPSHOT_WAIT_MS));
  }

  /**
   * Ships what waits, and then `lastState` as a snapshot, for at most `archiveStopTimeoutMs`. The next start may have other
   * code or files, with which a restore could not replay this leader's entries.
   */
  async stop(lastState?: Promise<BackupSource | undefined>): Promise<void> {
    const endsAt = performance.now() + limits.archiveStopTimeoutMs;
    const wasFailing = this.#isFailing;
    this.#step({ type: "stop" });
    await this.#until(() => this.#core.isSettled, limits.archiveStopTimeoutMs);
    let ageMs = this.status?.ageMs ?? 0;
    // An archive that was failing already would probably only delay the stop until its time limit.
    if (lastState !== undefined && !wasFailing && this.#core.isSettled) {
      try {
        const isStored = await withTimeout(this.#storeLastState(lastState), Math.max(1, endsAt - performance.now()));
        if (isStored === undefined) throw new Error(`it takes more than ${limits.archiveStopTimeoutMs} ms`);
        if (isStored) ageMs = 0;
      } catch (error) {
        const problem = `the snapshot of this stop was not uploaded (${textOfThrown(error)}), so a restore needs this code until the next start has uploaded one`;
        this.#member.report({ type: "backupFailed", problem });
      }
    }
    if (ageMs > 0)
      this.#member.report({
        type: "backupFailed",
        problem: `the server stops, and the archive may lack its last ${ageMs} ms, or more`,
      });
    this.setLeading(false);
    this.#alarm.clear();
    this.#archive.close();
  }

  /** Resolves with whether it has stored a snapshot. */
  async #storeLastState(lastState: Promise<BackupSource | undefined>): Promise<boolean> {
    const [source, current] = [await lastState, this.#current];
    if (source === undefined || current === undefined) return false;
    // The archive has this very state already.
    if (current.snapshotIndex === this.#member.replicated.appliedIndex) return false;
    const { storeId, writer } = current.opening.chain;
    const view = await this.#readView(storeId);
    // A stopped member cannot confirm its leadership, and must not number a chain above those of a successor.
    if (view.lastChain?.writer !== writer || writer !== this.#writer) return false;
    const opening = await this.#openOn(view, { storeId, writer }, "Routine");
    await this.#storeOrigin(opening);
    const { snapshot } = await this.#storeParts({ chain: opening.chain, attempt: 1 }, source);
    await this.#storeMark(snapshot);
    return true;
  }

  get #isFailing(): boolean {
    return this.#core.status(performance.now())?.problem !== undefined;
  }

  #until(isDone: () => boolean, timeoutMs?: number): Promise<void> {
    return new Promise((resolve) => {
      const end = () => {
        clearTimeout(timer);
        this.#waiters.delete(check);
        resolve();
      };
      const check = () => isDone() && end();
      const timer = timeoutMs === undefined ? undefined : setTimeout(end, timeoutMs);
      this.#waiters.add(check);
      check();
    });
  }

  #step(event: ShipperEvent): void {
    for (const effect of this.#core.step(event, performance.now())) {
      if (effect.type === "backupFailed" || effect.type === "backupResumed") this.#member.report(effect);
      else void this.#perform(effect);
    }
    this.#alarm.set(this.#core.nextDeadline);
    for (const check of this.#waiters) check();
  }

  async #perform(task: Task): Promise<void> {
    const failed = (error: unknown): ShipperEvent => {
      if (error instanceof ChainLostError) return { type: "lost", task, chain: error.chain };
      this.#hasBlockingFailure ||= task.type !== "storeParts" && task.type !== "look";
      if (error instanceof OwnershipError) {
        // Nothing more may be uploaded, so the stop has nothing to wait for or to report.
        this.setLeading(false);
        this.#member.fail(error);
      }
      return { type: "failed", task, problem: textOfThrown(error) };
    };
    this.#step(await this.#outcomeOf(task).catch(failed));
  }

  async #outcomeOf(task: Task): Promise<ShipperEvent> {
    switch (task.type) {
      case "open":
        return { type: "opened", task, opening: await this.#open(task.cause) };
      case "storeOrigin":
        await this.#storeOrigin(task.opening);
        return { type: "originStored", task };
      case "storeParts":
        return { type: "partsStored", task, ...(await this.#storeParts(task, this.#member.backup)) };
      case "storeMark":
        await this.#storeMark(task.snapshot);
        return { type: "markStored", task };
      case "look":
        return { type: "looked", task, finding: await this.#check(task.opening) };
      case "storeLog":
        await this.#storeLog(task.chain, task.entries);
        return { type: "logStored", task, spareBytes: this.#member.spareBytes() };
    }
  }

  async #open(cause: Cause): Promise<Opening> {
    const writer = this.#writer ?? "";
    const identity = () => this.#member.replicated.service.identity?.storeId;
    // A store without an id gets one with its next entry, which `confirm` writes.
    if (identity() === undefined) await this.#member.confirm();
    const view = await this.#readView(identity());
    // Confirms the leadership, because a former leader must not number a chain above those of its successor.
    await this.#member.confirm();
    const storeId = identity();
    if (storeId === undefined) throw new Error("the store has no identity yet");
    return this.#openOn(view, { storeId, writer }, cause);
  }

  async #readView(storeId: string | undefined): Promise<ListedView> {
    if (this.#current !== undefined) await this.#writerOf(this.#current.opening.chain).discardStrays();
    return readView(this.#archive, storeId);
  }

  async #openOn(
    view: ListedView,
    { storeId, writer }: Pick<Chain, "storeId" | "writer">,
    cause: Cause,
  ): Promise<Opening> {
    await this.guard.admit(view, writer);
    const { tree } = view;
    const chains = tree.nodes.map(({ chain }) => chain);
    this.#comparedChains = new Set(chains.map(({ name }) => name));
    const { unixMs } = this.#member.time();
    // A follower that saw the store begin may first lead weeks later, with a disk that is not mounted.
    const isStoreNew = unixMs - (this.#newStoreUnixMs ?? Number.NEGATIVE_INFINITY) < NEW_STORE_MS;
    if (chains.length === 0 && !isStoreNew) this.#keeper?.foundEmpty();
    if (chains.some((other) => other.writer !== writer)) this.#keeper?.foundEarlierChains();
    const chain = chainOf((view.lastChain?.number ?? 0) + 1, unixMs, storeId, writer);
    const { history } = this.#member.replicated;
    const atUnixMs = Math.floor(unixMs);
    const leader = { writer, cause, atUnixMs, history, code: this.#code() };
    // Without verification, a damaged snapshot would be reused unnoticed.
    const mayReuse = !this.#hasSkipped && this.#options.verifyBytesPerSecond > 0;
    const queuedAfter = (this.#core.firstQueuedIndex ?? history.index + 1) - 1;
    const log = { appliedAfter: this.#loadedIndex, queuedAfter };
    const opening = openingOf(tree, chain, leader, mayReuse ? log : undefined);
    if (cause === "Leader" && opening.reused === undefined && !isReplayable(tree, opening.origin, log))
      this.#mayNeedFormerCode = tree.nodes.find(({ snapshot }) => snapshot !== undefined)?.origin.code !== undefined;
    return opening;
  }

  #code(): Code {
    const { replicated, migrator, codeVersion } = this.#member;
    const { version } = replicated.service;
    const { key } = this.#options;
    const exclusiveVersion = version < codeVersion && migrator?.ahead?.mode === "Exclusive" ? codeVersion : undefined;
    return { version, exclusiveVersion, keyId: key && idOf(key).toString("hex") };
  }

  async #storeOrigin(opening: Opening): Promise<void> {
    const { chain, origin, reused } = opening;
    // The archive that answers after a failure may be another one than this chain was opened on.
    if (chain === this.#triedChain) await this.#readmit(chain);
    this.#triedChain = chain;
    await this.#archive.writeOrigin(chain, origin);
    this.#chainWriters.set(chain, new ChainWriter(this.#archive, chain));
    this.#comparedChains.add(chain.name);
    this.#written = [originPath(chain)];
    // The leadership may have ended during the upload, and the chain must not count for the next one.
    if (chain.writer === this.#writer) this.#current = { opening, snapshotIndex: undefined };
    if (reused !== undefined) this.#chainIsComplete(chain, reused.snapshot);
  }

  async #storeMark(snapshot: SnapshotFile): Promise<void> {
    await this.#write(snapshot.chain, snapshotPath(snapshot), { type: "BackupComplete" });
    this.#chainIsComplete(snapshot.chain, snapshot);
  }

  #chainIsComplete(chain: Chain, snapshot: SnapshotFile): void {
    this.#newStoreUnixMs = undefined;
    if (this.#current?.opening.chain === chain) {
      this.#current.snapshotIndex = snapshot.index;
      this.#mayNeedFormerCode = false;
    }
    this.#member.report({ type: "backupBegan", chain: chain.name });
  }

  async #storeParts(upload: Pick<SnapshotFile, "chain" | "attempt">, source: BackupSource): Promise<StoredParts> {
    const { chain, attempt } = upload;
    // Parts are removed before the upload, so that attempts and restarts which keep failing do not fill the storage.
    if (attempt > 1) await this.#archive.removeParts(chain);
    if (this.#current !== undefined) await this.#keeper?.removeAbandonedParts(this.#current.opening);
    const write = async (path: string, content: ContentMessage) => {
      if (chain.writer !== this.#writer) throw new Error("this member no longer leads");
      await this.#writerOf(chain).write(path, content);
    };
    const stored = await uploadParts({ write }, upload, source);
    this.#written.push(...partPathsOf(stored.snapshot));
    return stored;
  }

  #storeLog(chain: Chain, entries: readonly ShippedEntry[]): Promise<void> {
    const [first, last] = [entries[0], entries.at(-1)] as [ShippedEntry, ShippedEntry];
    const start = { firstIndex: first.index, firstAtUnixMs: first.atUnixMs, epochBefore: first.epochBefore };
    const payloads = entries.map(({ payload }) => payload);
    return this.#write(chain, logPath({ ...last, ...start, chain }), { type: "Entries", payloads });
  }

  /** Asks again whether this store is the owner. A former leader may only lag behind, so it must not judge that. */
  async #readmit({ storeId, writer }: Chain): Promise<void> {
    const view = await this.#readView(storeId);
    await this.#member.confirm();
    await this.guard.admit(view, writer);
  }

  async #write(chain: Chain, path: string, content: ContentMessage): Promise<void> {
    // One more entry of a replaced store would make its history live again.
    if (await this.guard.hasNewerRecord()) await this.#readmit(chain);
    await this.#writerOf(chain).write(path, content);
    this.#written.push(path);
  }

  #writerOf(chain: Chain): ChainWriter {
    return this.#chainWriters.get(chain) as ChainWriter;
  }

  async #check(opening: Opening): Promise<Finding> {
    const own = opening.chain;
    if (await this.guard.hasRecordChanged()) await this.#readmit(own);
    const written = this.#written.filter((path) => path.startsWith(own.name));
    if (await hasLoss(this.#archive, opening, written)) return "loss";
    const chains = await this.#archive.chains(own.storeId);
    // The archive may have been replaced a moment ago, and its chains are then no rivals.
    if (!chains.some(({ name }) => name === own.name)) return "loss";
    if (await hasRival(this.#archive, opening, chains, (entry) => this.#storeHas(entry, opening))) {
      await this.#member.confirm();
      return "rival";
    }
    // Deleted chains that have come back may show that this store is outdated.
    if (chains.some(({ name }) => !this.#comparedChains.has(name))) await this.#readmit(own);
    this.#comparedChains = new Set(chains.map(({ name }) => name));
    // Retention and older releases go by the numbers, so the next chain must be above them.
    if (chains.some(({ name, number }) => number >= own.number && name !== own.name)) return "renumber";
    await this.#keeper?.check(opening, chains);
    return undefined;
  }

  async #storeHas(entry: Position, { origin }: Opening): Promise<boolean> {
    const { replicated } = this.#member;
    // Another member can apply and upload an entry before the leader has applied it.
    if (entry.index > replicated.appliedIndex) await this.#member.confirm();
    return hasReached({ ...replicated.history, restoreIndex: origin.branchIndex }, entry);
  }
}

const LACKS_SNAPSHOT =
  "the archive has no snapshot since this start yet, so a restore may fail or need the former code: keep this server and its disk until the upload ends";
/** The first entry may have the time of another member. */
const CLOCKS_APART_MS = 10_000;
const SNAPSHOT_WAIT_MS = 1_000;
/** For this long after a store's first entry, an empty archive is expected and causes no warning. */
const NEW_STORE_MS = 600_000;
