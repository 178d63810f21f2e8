import { randomBytes } from "node:crypto";
import type { ContentMessage } from "../../../generated/archive/messages.ts";
import type { Cause, Code } from "../../../generated/chain-origin/messages.ts";
import type { LogEntry } from "../../../generated/log/messages.ts";
import type { Position } from "../../../generated/protocol/messages.ts";
import { EngineError } from "../../engine/consensus.ts";
import { readSnapshotChunk } from "../../engine/log-reading.ts";
import { hasServiceState } from "../../protocol/replicated/format-features.ts";
import type { Migrator } from "../../protocol/replicated/migrator.ts";
import type { ReplicatedState } from "../../protocol/replicated/replicated-state.ts";
import type { ServerReport } from "../../protocol/server/server-events.ts";
import { hasReached } from "../../protocol/shared/history.ts";
import { textOfThrown } from "../../protocol/shared/thrown-text.ts";
import { rulesOf } from "../../release/rules.ts";
import { Alarm } from "../../shell/alarm.ts";
import { limits } from "../limits.ts";
import type { Archive } from "./archive.ts";
import { ArchiveProbe } from "./archive-probe.ts";
import { ArchiveKeeper, type KeepingMember } from "./keeper.ts";
import { type Chain, chainOf, logPath, originPath, type Point, partPath, partPathsOf, snapshotPath } from "./names.ts";
import { hasLoss, hasRival, type Opening, openingOf } from "./opening.ts";
import type { CheckedContinuousBackup } from "./options.ts";
import { programDigest } from "./program-digest.ts";
import { readEnds } from "./read-tree.ts";
import { idOf } from "./sealing.ts";
import type { ShippedEntry } from "./shipped-entries.ts";
import {
  type ContinuousBackupStatus,
  type Finding,
  PART_BYTES,
  ShipperCore,
  type ShipperEvent,
  type StoredParts,
  type Task,
} from "./shipper-core.ts";

/** What the shipper needs of its member. */
export interface ShippingMember extends Pick<KeepingMember, "dataDirectory" | "time"> {
  readonly replicated: ReplicatedState;
  readonly migrator: Pick<Migrator, "strictSince" | "editionsSince" | "ahead"> | undefined;
  /** The newest version that the code has. */
  readonly codeVersion: number;
  readonly refusesEntries: boolean;
  /** Resolves if the member still leads, when its store has an identity. */
  confirm(): Promise<unknown>;
  /** Yields the bytes of a backup, and shows each chunk of its snapshot to `see`. */
  backup(see: (chunk: Uint8Array) => void): AsyncIterable<Uint8Array>;
  report(report: ServerReport): void;
}

/** Connects `ShipperCore` with a member and an archive. No command ever waits for it. */
export class Shipper {
  readonly #archive: Archive;
  readonly #options: CheckedContinuousBackup;
  readonly #member: ShippingMember;
  readonly #core = new ShipperCore(limits);
  readonly #alarm = new Alarm(() => this.#step({ type: "deadline" }));
  readonly #createdAtUnixMs = Date.now() - CLOCKS_APART_MS;
  /** Set while the member leads. */
  #writer: string | undefined;
  #keeper: ArchiveKeeper | undefined;
  /** Set while the member leads an empty store. */
  #probe: ArchiveProbe | undefined;
  /** The time of the store's first entry, if this process has seen it being made, and has stored no chain since. */
  #newStoreUnixMs: number | undefined;
  readonly #program: string | undefined;
  /** The last entry of the snapshot that this process has loaded. */
  #loadedIndex = 0;
  #copyIndex = 0;
  /** Whether this process has left out a call that a replay of the archive's entries may run. */
  #hasSkipped: boolean;
  /** The paths of the files that were stored since the last chain began. */
  #written: string[] = [];
  /** Called after each step. */
  readonly #waiters = new Set<() => void>();

  constructor(options: CheckedContinuousBackup, member: ShippingMember) {
    this.#archive = options.archive;
    this.#options = options;
    this.#member = member;
    this.#hasSkipped = member.refusesEntries;
    const reusesSnapshot = options.reuseSnapshot ?? rulesOf(member.migrator).has("reusedSnapshots");
    this.#program = reusesSnapshot ? programDigest(options.key) : undefined;
  }

  get status(): ContinuousBackupStatus | undefined {
    if (this.#probe?.problem !== undefined) return { ageMs: 0, problem: this.#probe.problem };
    const [status, warnings = []] = [this.#core.status(performance.now()), this.#keeper?.warnings];
    return status && { ...status, ...(warnings.length > 0 && { warnings }) };
  }

  /** Call this before an entry is applied, because the state machine may change its bytes. Call the result afterwards. */
  applying(stored: Uint8Array): (applied: Pick<LogEntry, "service" | "skips">) => void {
    const { replicated } = this.#member;
    const { service, appliedIndex: indexBefore } = replicated;
    const [payload, epochBefore, { version }] = [Buffer.from(stored), service.epochs.at(-1)?.epoch ?? 0, service];
    return (applied) => {
      if (applied.service?.some(({ type }) => type === "SkipUsedIds")) this.#copyIndex = replicated.appliedIndex;
      this.#hasSkipped ||= applied.skips !== undefined;
      if (indexBefore === 0 && replicated.newestUnixMs >= this.#createdAtUnixMs)
        this.#newStoreUnixMs = replicated.newestUnixMs;
      // Skips the entries of a retired store, because a restore must not retire its store, and those of format 1, which
      // cannot tell histories apart.
      if (service.isRetired || !hasServiceState(service.format)) return;
      const epoch = service.epochs.at(-1)?.epoch ?? 0;
      const entry = { index: replicated.appliedIndex, epoch, atUnixMs: replicated.newestUnixMs, epochBefore, payload };
      // A restore starts at a snapshot, so it never needs what precedes the first entry.
      const gapLength = indexBefore === 0 ? 0 : entry.index - indexBefore - 1;
      this.#step({ type: "entry", entry, gapLength, changesVersion: service.version !== version });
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
    if (leads && !isLeading) this.#probe ??= new ArchiveProbe(this.#archive);
    else {
      this.#probe?.end();
      this.#probe = undefined;
    }
    if (isLeading && service.isRetired) {
      this.#step({ type: "stop" });
      return;
    }
    if (isLeading === (this.#writer !== undefined)) return;
    this.#writer = isLeading ? randomBytes(6).toString("hex") : undefined;
    this.#keeper?.end();
    this.#keeper = isLeading ? this.#newKeeper() : undefined;
    this.#step({ type: "role", isLeading });
  }

  #newKeeper(): ArchiveKeeper {
    const { dataDirectory, time, report } = this.#member;
    return new ArchiveKeeper(this.#options, {
      dataDirectory,
      time,
      warn: ({ kind, text }) => report({ type: "backupWarning", kind, problem: text }),
      damaged: (chain) => this.#step({ type: "damaged", chain }),
    });
  }

  /** Resolves when the archive has a snapshot from after the rollback, or has failed. A failure is reported. */
  rolledBack(): Promise<void> {
    this.#step({ type: "rolledBack" });
    return this.#until(() => this.status?.problem !== undefined || (this.#core.isSettled && !this.#core.wantsChain));
  }

  /**
   * A stopping member can no longer copy its state, and entries without their snapshot cannot be restored. So a stop right
   * after a start first waits a moment for the result. It is `undefined` if no snapshot is missing.
   */
  missingSnapshot(): Promise<void> | undefined {
    if (!this.#core.awaitsSnapshot) return undefined;
    return this.#until(() => !this.#core.awaitsSnapshot, Math.min(limits.archiveStopTimeoutMs, SNAPSHOT_WAIT_MS));
  }

  /** Ships what waits, for at most `archiveStopTimeoutMs`. */
  async stop(): Promise<void> {
    this.#step({ type: "stop" });
    await this.#until(() => this.#core.isSettled, limits.archiveStopTimeoutMs);
    const ageMs = this.status?.ageMs ?? 0;
    if (ageMs > 0)
      this.#member.report({
        type: "backupFailed",
        problem: `the server stops, and the archive may lack its last ${ageMs} ms, or more`,
      });
    this.setLeading(false);
    this.#alarm.clear();
    this.#archive.close();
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
    this.#step(
      await this.#outcomeOf(task).catch((error) => ({ type: "failed", task, problem: textOfThrown(error) }) as const),
    );
  }

  async #outcomeOf(task: Task): Promise<ShipperEvent> {
    switch (task.type) {
      case "open":
        return { type: "opened", task, opening: await this.#open(task.cause) };
      case "storeOrigin":
        await this.#storeOrigin(task.opening);
        return { type: "originStored", task };
      case "storeParts":
        return { type: "partsStored", task, ...(await this.#storeParts(task)) };
      case "storeMark":
        await this.#write(snapshotPath(task.snapshot), { type: "BackupComplete" });
        this.#chainIsComplete(task.snapshot.chain);
        return { type: "markStored", task };
      case "look":
        return { type: "looked", task, finding: await this.#check(task.opening) };
      case "storeLog":
        await this.#storeLog(task.chain, task.entries);
        return { type: "logStored", task };
    }
  }

  async #open(cause: Cause): Promise<Opening> {
    const writer = this.#writer ?? "";
    const identity = () => this.#member.replicated.service.identity?.storeId;
    if (identity() === undefined) await this.#member.confirm();
    const chains = await this.#archive.chains(identity());
    const isOwn = (chain: Chain) => chain.storeId === identity();
    const tree = await readEnds(this.#archive, chains.filter(isOwn));
    // Confirms the leadership, because a former leader must not number a chain above those of its successor.
    await this.#member.confirm();
    const storeId = identity();
    if (storeId === undefined) throw new Error("a log in format 1 cannot be archived: run hawser upgrade");
    const foreign = chains.find((chain) => chain.storeId !== storeId);
    if (foreign !== undefined) {
      const advice = "if this server should have its data, stop it and restore; otherwise give it another place";
      const problem = `${this.#archive.name} is the archive of the store ${foreign.storeId}, and this one is ${storeId}`;
      throw new EngineError("ERR_STORE_NOT_EMPTY", `${problem}: ${advice}`);
    }
    const { unixMs } = this.#member.time();
    // A follower that saw the store begin may first lead weeks later, with a disk that is not mounted.
    const isStoreNew = unixMs - (this.#newStoreUnixMs ?? Number.NEGATIVE_INFINITY) < NEW_STORE_MS;
    if (chains.length === 0 && !isStoreNew) this.#keeper?.foundEmpty();
    const chain = chainOf((chains[0]?.number ?? 0) + 1, unixMs, storeId, writer);
    const { history } = this.#member.replicated;
    const atUnixMs = Math.floor(unixMs);
    const leader = { writer, cause, atUnixMs, history, copyIndex: this.#copyIndex, code: this.#code() };
    // Without verification, a damaged snapshot would be reused unnoticed.
    const mayReuse = !this.#hasSkipped && this.#options.verifyBytesPerSecond > 0;
    const queuedAfter = (this.#core.firstQueuedIndex ?? history.index + 1) - 1;
    return openingOf(tree, chain, leader, mayReuse ? { appliedAfter: this.#loadedIndex, queuedAfter } : undefined);
  }

  #code(): Code {
    const { replicated, migrator, codeVersion } = this.#member;
    const { version } = replicated.service;
    const { key } = this.#options;
    const exclusiveVersion = version < codeVersion && migrator?.ahead?.mode === "Exclusive" ? codeVersion : undefined;
    return { version, exclusiveVersion, keyId: key && idOf(key).toString("hex"), program: this.#program };
  }

  async #storeOrigin({ chain, origin, reused }: Opening): Promise<void> {
    await this.#archive.writeOrigin(chain, origin);
    this.#written = [originPath(chain)];
    if (reused !== undefined) this.#chainIsComplete(chain);
  }

  #chainIsComplete({ name }: Chain): void {
    this.#newStoreUnixMs = undefined;
    this.#member.report({ type: "backupBegan", chain: name });
  }

  async #storeParts({ chain, attempt }: Task & { readonly type: "storeParts" }): Promise<StoredParts> {
    // Removes the parts of failed attempts, which would fill the storage.
    if (attempt > 1) await this.#archive.removeParts(chain);
    let point: Point | undefined;
    let [partCount, byteLength] = [0, 0];
    const bytes = this.#member.backup((chunk) => {
      point ??= pointOf(chunk);
    });
    for await (const part of inParts(bytes)) {
      if (chain.writer !== this.#writer) throw new Error("this member no longer leads");
      partCount += 1;
      byteLength += part.length;
      await this.#archive.write(partPath({ chain, attempt }, partCount), { type: "BackupPart", bytes: part });
    }
    const snapshot = { ...(point as Point), chain, attempt, partCount };
    this.#written.push(...partPathsOf(snapshot));
    return { snapshot, byteLength };
  }

  #storeLog(chain: Chain, entries: readonly ShippedEntry[]): Promise<void> {
    const [first, last] = [entries[0], entries.at(-1)] as [ShippedEntry, ShippedEntry];
    const start = { firstIndex: first.index, firstAtUnixMs: first.atUnixMs, epochBefore: first.epochBefore };
    const payloads = entries.map(({ payload }) => payload);
    return this.#write(logPath({ ...last, ...start, chain }), { type: "Entries", payloads });
  }

  async #write(path: string, content: ContentMessage): Promise<void> {
    await this.#archive.write(path, content);
    this.#written.push(path);
  }

  async #check(opening: Opening): Promise<Finding> {
    const own = opening.chain;
    const written = this.#written.filter((path) => path.startsWith(own.name));
    if (await hasLoss(this.#archive, opening, written)) return "loss";
    const chains = await this.#archive.chains(own.storeId);
    if (await hasRival(this.#archive, opening, chains, (entry) => this.#storeHas(entry, opening))) {
      await this.#member.confirm();
      return "rival";
    }
    // Deleted chains have come back. Retention and older releases go by the numbers, so the next chain must be above them.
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

/** The point of a snapshot, from its first chunk. */
function pointOf(chunk: Uint8Array): Point {
  const [start, service] = readSnapshotChunk(chunk, 0).records;
  if (start?.type !== "Start" || service?.type !== "Service") throw new Error("the snapshot is in format 1");
  return { index: start.appliedIndex, epoch: service.epochs?.at(-1)?.epoch ?? 0, atUnixMs: service.newestAt };
}

async function* inParts(pieces: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
  let [waiting, bytes]: [Uint8Array[], number] = [[], 0];
  for await (const piece of pieces) {
    if (bytes + piece.length > PART_BYTES) {
      yield Buffer.concat(waiting);
      [waiting, bytes] = [[], 0];
    }
    waiting.push(piece);
    bytes += piece.length;
  }
  yield Buffer.concat(waiting);
}

/** The first entry may have the time of another member. */
const CLOCKS_APART_MS = 10_000;
const SNAPSHOT_WAIT_MS = 1_000;
const NEW_STORE_MS = 600_000;
