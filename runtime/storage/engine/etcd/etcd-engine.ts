import { randomUUID } from "node:crypto";
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import type { Member, MemberId } from "../../../protocol/index.ts";
import type { EngineReport } from "../../../protocol/server/engine-event.ts";
import { InvalidArgumentError } from "../../../protocol/shared/errors.ts";
import { Alarm } from "../../../shared/shell/alarm.ts";
import { STATE_FOLDER } from "../../state/files/checkpoint-files.ts";
import {
  type Application,
  type ConsensusEngine,
  EngineError,
  type EngineFigures,
  type Entry,
  type Leadership,
  type LogPosition,
  type MemberNotes,
  NotLeaderError,
  type SnapshotRef,
  type StateHome,
  type StorageMarks,
  UnavailableError,
} from "../consensus.ts";
import { checkSnapshot, payloadProblem } from "../engine-arguments.ts";
import { EntryDelivery } from "../entry-delivery.ts";
import { keptFiles } from "../kept-files.ts";
import type { QueryNoteStore } from "../query-notes.ts";
import type { ClusterSnapshot } from "../stored-records.ts";
import { EtcdClient } from "./client/etcd-client.ts";
import { EtcdRequestError } from "./client/etcd-failure.ts";
import type { EtcdWatch } from "./client/etcd-watch.ts";
import { EtcdCore } from "./core/etcd-core.ts";
import type { EtcdEffect, EtcdEvent } from "./core/etcd-events.ts";
import { usableCopies } from "./core/snapshot-search.ts";
import { EndpointSurvey } from "./endpoint-survey.ts";
import { keptBesideKeys, keptKeys } from "./kept-keys.ts";
import { limits } from "./limits.ts";
import type { CheckedEtcdEngineOptions, CheckedSnapshotOptions } from "./options.ts";
import { PendingAnswers } from "./pending-answers.ts";
import { HistoryCompaction } from "./snapshots/history-compaction.ts";
import { LogWindow } from "./snapshots/log-window.ts";
import { OwnSnapshots } from "./snapshots/own-snapshots.ts";
import { RetryingRequests } from "./snapshots/retrying-requests.ts";
import { readSnapshot } from "./snapshots/snapshot-reader.ts";
import { collectChunks, SnapshotWriter } from "./snapshots/snapshot-writer.ts";
import { StorageMonitor } from "./storage-monitor.ts";
import type { SnapshotFile } from "./store/copy-records.ts";
import { StoreKeys } from "./store/store-keys.ts";
import { copiesOf, goneIndexOf, type SeenCopy, StoreTransactions, viewOf } from "./store/store-transactions.ts";
import { unavailable } from "./store/unavailable.ts";
import { type CheckedStore, checkStore } from "./store-check.ts";
import { storedMarks, storedNotes, storedQueryNotes } from "./stored-notes.ts";

/**
 * One member of a cluster whose log is in etcd. `EtcdCore` makes every decision; this class handles the connections, one
 * timer, the promises, and the application.
 *
 * - States: new → starting → running → stopped or failed. The engine never returns to an earlier state.
 * - Events that arrive while effects are performed wait until all effects are done.
 * - An error before `start` has resolved only makes `start` reject. Later errors are reported through `onFatal`.
 * - `stop` waits until the application has handled every entry that was delivered to it, so `onEntry` must not wait for
 *   `stop`.
 */
export class EtcdEngine implements ConsensusEngine {
  readonly notes: MemberNotes;
  /** @internal */
  readonly queryNotes: QueryNoteStore;
  /** @internal */
  readonly stateHome: StateHome | undefined;
  /** @internal */
  readonly keptStates: ConsensusEngine["keptStates"];
  readonly #logWindow: LogWindow;
  readonly #options: CheckedEtcdEngineOptions;
  readonly #client: EtcdClient;
  readonly #transactions: StoreTransactions;
  readonly #requests: RetryingRequests;
  readonly #compaction: HistoryCompaction;
  readonly #snapshotWriter: SnapshotWriter;
  readonly #storageMonitor: StorageMonitor;
  readonly #survey: EndpointSurvey;
  readonly #ending: AbortController = new AbortController();
  readonly #alarm: Alarm = new Alarm(() => this.#step({ type: "deadline" }));
  #delivery: EntryDelivery = this.#newDelivery();
  readonly #proposals: PendingAnswers<LogPosition> = new PendingAnswers();
  readonly #barriers: PendingAnswers<{ readonly index: number }> = new PendingAnswers();
  readonly #watches: Map<number, EtcdWatch> = new Map();
  readonly #events: EtcdEvent[] = [];
  /** The snapshots on this member's disk, if it keeps them there. */
  #own: OwnSnapshots | undefined;
  /** Whether snapshots are to be stored in etcd, as far as is known. */
  #isInEtcd: boolean;
  #state: "new" | "starting" | "running" | "stopped" | "failed" = "new";
  #core: EtcdCore | undefined;
  #application: Application | undefined;
  #leadership: Leadership = { role: "follower" };
  #started: { resolve(): void; reject(error: Error): void } | undefined;
  #stopped: (() => void) | undefined;
  #handedOver: ((successor: MemberId | undefined) => void) | undefined;
  #handingOver: Promise<MemberId | undefined> | undefined;
  #invitationEnded: ((successor: MemberId | undefined) => void) | undefined;
  #starting: Promise<void> | undefined;
  #stopping: Promise<void> | undefined;
  #isStepping = false;
  /** The earliest deadline since the alarm was last cleared. */
  #alarmAtMs = 0;
  #lastIndex = 0;
  #snapshotIndex = 0;
  #isSavingSnapshot = false;
  /** The first entry at which the application's state diverged, if any. */
  #wrongIndex: number | undefined;
  /** The error of the last call for the log, if it failed. */
  #callFailure: string | undefined;

  constructor(options: CheckedEtcdEngineOptions) {
    this.#options = options;
    this.#client = new EtcdClient(options.client, {
      onForeign: (problem) => this.#reportProblem(`${problem}. It is not used: replace that member of etcd`),
      outvoted: (endpoints) => this.#step({ type: "broken", error: replacedCluster(endpoints) }),
    });
    this.#survey = new EndpointSurvey(this.#client, (problem) => this.#reportProblem(problem));
    this.#transactions = new StoreTransactions(new StoreKeys(options.prefix));
    this.#requests = new RetryingRequests(this.#client, this.#ending.signal);
    const { storageQuotaBytes, snapshots, memberId } = options;
    const storeId = () => this.#core?.storeId;
    const noting = { requests: this.#requests, transactions: this.#transactions, memberId, storeId };
    this.notes = storedNotes(noting);
    this.queryNotes = storedQueryNotes(this.#client, noting);
    const onReport = (event: EngineReport) => this.#report(event);
    this.#isInEtcd = snapshots?.inEtcd !== false;
    this.stateHome = snapshots && this.#newStateHome(snapshots, storedMarks(noting));
    const keptInEtcd = keptKeys({
      ...noting,
      authority: () => this.#core?.authority,
      // Some versions of etcd tell their size only to root. A state that fits then still has space for two snapshots.
      freeBytes: () => storageQuotaBytes - (this.#storageMonitor.storageBytes ?? storageQuotaBytes / 2),
      compact: (revision) => this.#compaction.compact(revision),
    });
    this.keptStates = snapshots ? keptBesideKeys(keptFiles(snapshots.directory), keptInEtcd) : keptInEtcd;
    this.#logWindow = new LogWindow(storageQuotaBytes * limits.etcdLagQuotaFraction);
    const client = this.#client;
    const compaction = new HistoryCompaction(client, onReport);
    this.#compaction = compaction;
    this.#snapshotWriter = new SnapshotWriter(this.#requests, this.#transactions, compaction);
    const isLeading = () => this.#leadership.role === "leader";
    const lacksCopies = () => this.#core?.lackOfCopies !== undefined;
    this.#storageMonitor = new StorageMonitor({
      client,
      compaction,
      storageQuotaBytes,
      onReport,
      isLeading,
      lacksCopies,
    });
  }

  get leadership(): Leadership {
    return this.#leadership;
  }

  get committedIndex(): number {
    return this.#lastIndex;
  }

  get snapshotBytesMax(): number {
    const diskBytesMax = this.#own?.bytesMax ?? Number.POSITIVE_INFINITY;
    return this.#isInEtcd ? Math.min(limits.etcdSnapshotBytesMax, diskBytesMax) : diskBytesMax;
  }

  /** Includes the etcd cluster id, because a copy made with etcd's own tools has the same store id. */
  get logId(): string | undefined {
    const storeId = this.#core?.storeId;
    return storeId && `${storeId}/${this.#client.cluster.id}`;
  }

  /** The id of the store is random, and only readers of etcd and operators learn it. A copy within one etcd has another prefix. */
  secret(): string | undefined {
    const { logId } = this;
    return logId && `${logId}/${this.#options.prefix}`;
  }

  get hasHeardLeader(): boolean {
    return this.#core?.hasHeardAnyLeader === true;
  }

  get savesOnEveryMember(): boolean {
    return this.#options.snapshots !== undefined;
  }

  get leaderHeardAt(): number | undefined {
    return this.#core?.leaderSignAtMs;
  }

  figures(): EngineFigures {
    const member = this.#core;
    return {
      storageBytes: this.#storageMonitor.storageBytes,
      storageQuotaBytes: this.#options.storageQuotaBytes,
      isStorageFull: member?.isStorageFull === true,
      // A new service that has no snapshot yet does not count as lacking copies.
      lacksCopies: member?.lackOfCopies === "some",
      lacksSnapshot: member?.lacksSnapshot === true,
    };
  }

  start(application: Application): Promise<void> {
    if (this.#state !== "new") {
      return Promise.reject(new InvalidArgumentError("start was called before; make a new engine to start again"));
    }
    this.#state = "starting";
    this.#application = application;
    this.#starting = this.#load();
    return this.#starting;
  }

  propose(payload: Uint8Array): Promise<LogPosition> {
    const problem = payloadProblem(payload);
    if (problem !== undefined) return Promise.reject(problem);
    const refusal = this.#refusal();
    if (refusal !== undefined) return Promise.reject(refusal);
    return this.#proposals.add((proposalId) => this.#step({ type: "propose", proposalId, payload }));
  }

  readBarrier(): Promise<{ readonly index: number }> {
    const refusal = this.#refusal();
    if (refusal !== undefined) return Promise.reject(refusal);
    return this.#barriers.add((barrierId) => this.#step({ type: "readBarrier", barrierId }));
  }

  followerBarrier(): Promise<{ readonly index: number }> {
    const refusal = this.#refusal();
    if (refusal !== undefined) return Promise.reject(refusal);
    return this.#barriers.add((barrierId) => this.#step({ type: "readBarrier", barrierId, mayFollow: true }));
  }

  async saveSnapshot(index: number, chunks: AsyncIterable<Uint8Array>): Promise<void> {
    this.#assertSaving();
    checkSnapshot(index, {
      isSaving: this.#isSavingSnapshot,
      snapshotIndex: this.#replacesSnapshots ? Math.max(0, this.#snapshotIndex - 1) : this.#snapshotIndex,
      deliveredIndex: this.#delivery.deliveredIndex,
    });
    this.#isSavingSnapshot = true;
    try {
      if (this.#own === undefined) await this.#writeSnapshot(index, chunks);
      else await this.#writeOwn(this.#own, index, chunks);
    } catch (error) {
      if (!this.#isAlive()) throw this.#refusal() ?? error;
      throw error instanceof EtcdRequestError ? unavailable(error.failure) : error;
    } finally {
      this.#isSavingSnapshot = false;
    }
  }

  handOver(timeoutMs: number): Promise<MemberId | undefined> {
    if (this.#refusal() !== undefined) return Promise.resolve(undefined);
    this.#handingOver ??= new Promise((resolve) => {
      this.#handedOver = resolve;
      this.#step({ type: "handOver", timeoutMs });
    });
    return this.#handingOver;
  }

  invite(memberId: MemberId, timeoutMs: number): Promise<MemberId | undefined> {
    if (this.#refusal() !== undefined) return Promise.resolve(undefined);
    return new Promise((resolve) => {
      this.#invitationEnded = resolve;
      this.#step({ type: "invite", memberId, timeoutMs });
    });
  }

  get electionTimeoutMs(): number {
    return this.#options.electionTimeoutMs;
  }

  expectPause(forMs: number): void {
    this.#step({ type: "pauseExpected", forMs });
  }

  async quarantine(index: number): Promise<void> {
    this.#wrongIndex = index;
    this.#step({ type: "quarantine" });
    await this.#own?.deleteFrom(this.#core?.storeId ?? "", index).catch((error: unknown) => this.#reportCleanup(error));
  }

  stop(): Promise<void> {
    this.#stopping ??= this.#shutDown();
    return this.#stopping;
  }

  async #load(): Promise<void> {
    try {
      const checked = await checkStore({
        client: this.#client,
        prefix: this.#options.prefix,
        timeoutMs: limits.etcdStartTimeoutMs,
        signal: this.#ending.signal,
        firstPayload: this.#options.mustExist ? undefined : this.#application?.firstPayload,
      });
      const { memberId, prefix, electionTimeoutMs, snapshots, mustExist } = this.#options;
      if (snapshots !== undefined) this.#own = await this.#openOwn(snapshots);
      // Only members with their own snapshots can choose where to start. If etcd fails here, the member's start reports the
      // failure.
      const refusedIndex = snapshots && (await this.#application?.refusedIndex?.().catch(() => 0));
      if (this.#stopping !== undefined) throw new UnavailableError("the engine was stopped before it had started");
      this.#survey.start(checked.statuses);
      const mayLead = this.#application?.mayLead;
      this.#core = new EtcdCore({
        memberId,
        hosts: () => this.#application?.members?.() ?? NOBODY,
        hasBadDisk: () => this.#application?.hasBadDisk?.() === true,
        prefix,
        electionTimeoutMs,
        barrier: checked.barrier,
        newStoreId: randomUUID,
        mustExist,
        refusedIndex,
        isHeldBack: mayLead !== undefined,
        random: Math.random,
        snapshots: this.#own?.known,
      });
      await new Promise<void>((resolve, reject) => {
        this.#started = { resolve, reject };
        this.#step({ type: "start" });
      });
      void mayLead?.then(() => this.#step({ type: "mayLead" }));
      void this.#noteHome(checked);
    } catch (error) {
      this.#state = "failed";
      this.#release(error);
      await this.#own?.close();
      throw error;
    }
  }

  /**
   * Records which etcd cluster holds the store, so that a later start notices endpoints that lead to two stores. If that
   * fails, the next start records it.
   */
  async #noteHome({ home }: CheckedStore): Promise<void> {
    if (home === "this" || !this.#isAlive()) return;
    if (home === "other") {
      this.#reportProblem(
        "the store was copied from another cluster of etcd. That is right after a restore of etcd. If the original " +
          "still runs, stop this server and correct its endpoints",
      );
    }
    const write = this.#transactions.writeHome(this.#core?.storeId ?? "", this.#client.cluster.id ?? 0);
    await this.#client.transact(write, limits.etcdAttemptTimeoutMs).catch(ignoreHandledElsewhere);
  }

  async #shutDown(): Promise<void> {
    this.#ending.abort();
    if (this.#state === "new") this.#state = "stopped";
    if (this.#core !== undefined && this.#isAlive()) {
      const stopped = new Promise<void>((resolve) => {
        this.#stopped = resolve;
      });
      this.#step({ type: "stop" });
      await stopped;
    }
    await this.#starting?.catch(ignoreHandledElsewhere);
    await this.#delivery.reached(this.#lastIndex).catch(ignoreHandledElsewhere);
    this.#release(new UnavailableError("the engine was stopped"));
    await this.#own?.close();
  }

  #release(reason: unknown): void {
    this.#ending.abort();
    this.#alarm.clear();
    this.#storageMonitor.stop();
    this.#survey.stop();
    this.#delivery.end(reason);
    for (const watch of this.#watches.values()) watch.cancel();
    this.#watches.clear();
    this.#client.close();
  }

  // ---------------------------------------------------------------- events in

  #step(event: EtcdEvent): void {
    const member = this.#core;
    if (member === undefined || !this.#isAlive()) return;
    this.#events.push(event);
    if (this.#isStepping) return;
    this.#isStepping = true;
    try {
      for (let next = this.#events.shift(); next !== undefined && this.#isAlive(); next = this.#events.shift()) {
        for (const effect of member.step(next, performance.now())) this.#perform(effect);
      }
    } finally {
      this.#isStepping = false;
    }
    if (this.#isAlive()) this.#setAlarm(member.nextDeadline);
  }

  /** Each heartbeat postpones the deadline. An alarm that was left as it is would wake an idle process twice as often. */
  #setAlarm(atMs: number | undefined): void {
    if (atMs === undefined) return;
    const isPostponed = atMs - this.#alarmAtMs > POSTPONEMENT_MIN_MS;
    if (isPostponed) this.#alarm.clear();
    if (isPostponed || atMs < this.#alarmAtMs) this.#alarmAtMs = atMs;
    this.#alarm.set(atMs);
  }

  #newDelivery(): EntryDelivery {
    return new EntryDelivery(
      (entry) => this.#apply(entry),
      (error) => this.#loadFailed(this.#delivery.deliveredIndex, error),
    );
  }

  /** `index`: the first entry that the application cannot reach because of the error. */
  #loadFailed(index: number, error: unknown): void {
    this.#step(
      needsLaterSnapshot(error) ? { type: "refused", index, error } : { type: "broken", error: errorOf(error) },
    );
  }

  #apply(entry: Entry): void | Promise<void> {
    this.#storageMonitor.logged(entry.payload.length);
    this.#logWindow.logged(entry.index, entry.payload.length);
    const applied = this.#application?.onEntry(entry);
    if (applied !== undefined) return applied.then(() => this.#step({ type: "applied", index: entry.index }));
    this.#step({ type: "applied", index: entry.index });
  }

  // ---------------------------------------------------------------- effects out

  #perform(effect: EtcdEffect): void {
    switch (effect.type) {
      case "call":
        this.#call(effect);
        return;
      case "watch":
        this.#watch(effect.watchId, effect.fromRevision);
        return;
      case "unwatch":
        this.#watches.get(effect.watchId)?.cancel();
        this.#watches.delete(effect.watchId);
        return;
      case "askProgress":
        this.#watches.get(effect.watchId)?.askProgress();
        return;
      case "rotate":
        this.#client.rotate(effect.of);
        return;
      case "deliver":
        this.#lastIndex = effect.entries.at(-1)?.index ?? this.#lastIndex;
        this.#delivery.push(effect.entries);
        return;
      case "restore":
        void this.#restore(effect.snapshot);
        return;
      case "fetch":
      case "probe":
      case "keepFiles":
      case "snapshotWanted":
      case "compact":
        this.#manage(effect)?.catch((error: unknown) => this.#reportCleanup(error));
        return;
      case "snapshotMissing":
      case "engineProblem":
        this.#report(effect);
        return;
      case "storeCreated":
        this.#report({ type: "storeCreated", place: `the prefix ${this.#options.prefix} in etcd` });
        return;
      case "leadership":
        this.#changeRole(effect.leadership);
        return;
      case "settle": {
        const { proposalId, outcome } = effect;
        if (outcome.type === "committed") this.#proposals.resolve(proposalId, outcome.position);
        else this.#proposals.reject(proposalId, outcome.error);
        return;
      }
      case "settleBarrier": {
        const { barrierId, outcome } = effect;
        if (outcome.type === "reached") this.#barriers.resolve(barrierId, { index: outcome.index });
        else this.#barriers.reject(barrierId, outcome.error);
        return;
      }
      case "nameTaken":
        this.#application?.onNameTaken?.(effect.isTaken);
        if (effect.isTaken) this.#options.onReport({ type: "nameTaken", memberId: this.#options.memberId });
        return;
      case "handedOver":
        this.#handedOver?.(effect.successor);
        return;
      case "invitationEnded":
        this.#invitationEnded?.(effect.successor);
        return;
      default:
        this.#changeState(effect);
    }
  }

  #changeRole(leadership: Leadership): void {
    const isLeaving = this.#stopping !== undefined || this.#handingOver !== undefined;
    if (this.#leadership.role === "leader" && !isLeaving && this.#callFailure !== undefined) {
      this.#reportProblem(`this member no longer leads, and its last request has failed: ${this.#callFailure}`);
    }
    this.#leadership = leadership;
    this.#application?.onLeadership(leadership);
  }

  #call({ callId, transaction, timeoutMs }: EtcdEffect & { readonly type: "call" }): void {
    this.#client.transact(transaction, timeoutMs).then(
      (result) => {
        this.#callFailure = undefined;
        this.#step({ type: "answered", callId, result });
      },
      (error: unknown) => {
        this.#callFailure = errorOf(error).message;
        if (error instanceof EtcdRequestError) this.#step({ type: "failed", callId, failure: error.failure });
        else this.#step({ type: "broken", error: errorOf(error) });
      },
    );
  }

  #watch(watchId: number, fromRevision: number): void {
    const { watchedFrom: key, watchedEnd: rangeEnd } = this.#transactions.keys;
    const watch = this.#client.watch(
      { key, rangeEnd, fromRevision },
      {
        events: (events) => this.#step({ type: "watched", watchId, events }),
        progress: () => this.#step({ type: "progress", watchId }),
        ended: (failure) => {
          this.#watches.delete(watchId);
          this.#step({ type: "watchEnded", watchId, failure });
        },
      },
    );
    this.#watches.set(watchId, watch);
  }

  async #restore(snapshot: ClusterSnapshot | SnapshotFile): Promise<void> {
    try {
      await ("digest" in snapshot ? this.#restoreFile(snapshot) : this.#restoreFromEtcd(snapshot));
    } catch (error) {
      this.#loadFailed(snapshot.index + 1, error);
    }
  }

  async #restoreFile(file: SnapshotFile): Promise<void> {
    const opened = await this.#own?.openChecked(file);
    if (opened === undefined) return;
    try {
      await this.#give({ index: file.index, chunks: opened.chunks });
    } catch (error) {
      this.#own?.readFailed(file.digest, error);
      throw error;
    } finally {
      await opened.close();
    }
  }

  async #restoreFromEtcd(snapshot: ClusterSnapshot): Promise<void> {
    const progressed = (doneBytes: number) => this.#application?.onProgress?.({ step: "fetching", doneBytes });
    const storeId = this.#core?.storeId ?? "";
    const read = await readSnapshot(this.#requests, this.#transactions, storeId, snapshot, progressed);
    if (read.type === "whole") await this.#give(read.snapshot);
    else this.#step({ type: "restoreFailed", failure: read.failure });
  }

  async #give(snapshot: SnapshotRef): Promise<void> {
    if (!this.#isAlive()) return;
    await this.#application?.onSnapshot(snapshot);
    this.#snapshotIndex = snapshot.index;
    this.#lastIndex = snapshot.index;
    this.#logWindow.restored();
    // A refused entry has ended the former delivery.
    if (this.#state === "starting") this.#delivery = this.#newDelivery();
    this.#delivery.restored(snapshot.index);
    this.#step({ type: "restored" });
  }

  #changeState(effect: EtcdEffect & { readonly type: "started" | "fatal" | "stopped" }): void {
    const wasStarting = this.#state === "starting";
    switch (effect.type) {
      case "started":
        this.#state = "running";
        this.#storageMonitor.start();
        this.#started?.resolve();
        return;
      case "fatal":
        this.#state = "failed";
        this.#release(new UnavailableError(effect.error.message, { cause: effect.error }));
        this.#stopped?.();
        if (wasStarting) this.#started?.reject(effect.error);
        else this.#application?.onFatal(effect.error);
        return;
      case "stopped":
        this.#state = "stopped";
        if (wasStarting) this.#started?.reject(new UnavailableError("the engine was stopped before it had started"));
        this.#stopped?.();
        return;
    }
  }

  // ---------------------------------------------------------------- snapshots

  #newStateHome({ directory, inEtcd }: CheckedSnapshotOptions, marks: StorageMarks): StateHome {
    const engine = this;
    return {
      directory: join(directory, STATE_FOLDER),
      marks,
      get takesCheckpoints() {
        return inEtcd === undefined ? engine.#core?.isCut === true : !inEtcd;
      },
      get shared() {
        return engine.#own;
      },
    };
  }

  get #replacesSnapshots(): boolean {
    return this.savesOnEveryMember && this.#application?.stateStorage !== undefined;
  }

  /** The records about the snapshots of the other members, without those of members that were removed. */
  async #readOthers(): Promise<{ readonly copies: readonly SeenCopy[]; readonly goneIndex: number }> {
    const read = this.#transactions.readViewAndCopies(this.#core?.storeId ?? "");
    const result = await this.#client.transact(read, limits.etcdAttemptTimeoutMs);
    const members = (this.#application?.members?.() ?? NOBODY).map(({ memberId }) => memberId);
    const copies = copiesOf(result, this.#transactions.keys).filter(
      ({ memberId }) => memberId !== this.#options.memberId && (members.length === 0 || members.includes(memberId)),
    );
    return { copies, goneIndex: goneIndexOf(viewOf(result)) };
  }

  /** The entry after which a member that is behind still needs the log. Without an answer from etcd, all entries stay for now. */
  #keptIndex(): Promise<number | undefined> {
    return this.#readOthers().then(
      ({ copies, goneIndex }) => this.#logWindow.keptIndex(copies, goneIndex),
      () => 0,
    );
  }

  #openOwn(snapshots: CheckedSnapshotOptions): Promise<OwnSnapshots> {
    return OwnSnapshots.open(snapshots, {
      signal: this.#ending.signal,
      stateStorage: this.#application?.stateStorage,
      step: (event) => this.#step(event),
      otherCopies: async () => {
        const { copies, goneIndex } = await this.#readOthers();
        return usableCopies(copies, goneIndex).map(({ record }) => record);
      },
      resign: () => this.handOver(this.#options.electionTimeoutMs),
      damaged: ({ index }) => {
        // The snapshot that replaces this one may have the same index.
        this.#snapshotIndex = Math.min(this.#snapshotIndex, index - 1);
        this.#report({ type: "snapshotDamaged", index });
      },
      problem: (problem) => this.#reportProblem(problem),
      progress: (progress) => this.#application?.onProgress?.(progress),
    });
  }

  /** Performs the member's effects on snapshots and on etcd's history. Rejects if something cannot be deleted. */
  #manage(effect: EtcdEffect & { readonly type: ManagedType }): Promise<void> | undefined {
    switch (effect.type) {
      case "fetch":
        return this.#own?.fetch(effect);
      case "probe":
        return this.#own?.probe(effect);
      case "keepFiles":
        return this.#own?.keep(this.#core?.storeId ?? "", effect.digests);
      case "compact":
        return this.#compaction.compact(effect.revision);
      case "snapshotWanted":
        this.#application?.requestSnapshot?.();
        return undefined;
    }
  }

  /** Stores a snapshot on this member's disk, and in etcd too if it belongs there. */
  async #writeOwn(own: OwnSnapshots, index: number, chunks: AsyncIterable<Uint8Array>): Promise<void> {
    const storeId = this.#core?.storeId ?? "";
    const needsEntry = this.#application?.snapshotNeedsEntry?.() ?? true;
    const watched = each(chunks, () => this.#assertSaving());
    const keptIndex = this.#application?.stateStorage === "disk" ? await this.#keptIndex() : undefined;
    const file = await own.write(storeId, index, watched, { needsEntry, keptIndex, replaces: this.#replacesSnapshots });
    // A divergence may have been detected while the file was flushed.
    if (this.#wrongIndex !== undefined) await this.quarantine(this.#wrongIndex);
    if (!needsEntry) await this.#promised(index);
    this.#snapshotIndex = Math.max(this.#snapshotIndex, index);
    const view = viewOf(await this.#requests.transact(this.#transactions.readView(storeId)));
    this.#isInEtcd = own.known.inEtcd ?? view.cut === undefined;
    const isNeeded = this.#isInEtcd && index > goneIndexOf(view);
    if (isNeeded && this.#leadership.role === "leader") await this.#writeSnapshot(index, own.chunks(file));
  }

  /**
   * Waits for the snapshot's record in etcd, because no start loads a snapshot without one, and the server may stop right
   * after saving.
   */
  async #promised(index: number): Promise<void> {
    const endsAtMs = performance.now() + limits.etcdSettleTimeoutMs;
    while ((this.#core?.promisedIndex ?? 0) < index) {
      this.#assertSaving();
      if (performance.now() >= endsAtMs) {
        throw new UnavailableError(
          `etcd has not recorded the snapshot of entry ${index} within ${limits.etcdSettleTimeoutMs} ms`,
        );
      }
      await delay(PROMISE_POLL_MS);
    }
  }

  async #writeSnapshot(index: number, chunks: AsyncIterable<Uint8Array>): Promise<void> {
    const collected = await collectChunks(chunks, () => this.#assertLeading());
    this.#assertLeading();
    const authority = this.#core?.authority;
    if (authority === undefined) throw new NotLeaderError();
    const written = await this.#snapshotWriter.write(authority, index, collected);
    this.#snapshotIndex = Math.max(this.#snapshotIndex, index);
    if (written === undefined) return;
    await this.#snapshotWriter.removeReplaced(written).catch((error: unknown) => {
      // A leader that was deposed meanwhile leaves the deletion to the next snapshot of its successor.
      if (!(error instanceof NotLeaderError)) this.#reportCleanup(error);
    });
  }

  #reportCleanup(error: unknown): void {
    if (this.#isAlive()) this.#report({ type: "cleanupFailed", error: errorOf(error) });
  }

  #reportProblem(problem: string): void {
    this.#report({ type: "engineProblem", problem });
  }

  #report(event: EngineReport): void {
    this.#application?.onReport?.(event);
    this.#options.onReport(event);
  }

  // ---------------------------------------------------------------- refusals

  #isAlive(): boolean {
    return this.#state === "starting" || this.#state === "running";
  }

  /** Throws unless this member may save a snapshot. */
  #assertSaving(): void {
    const refusal = this.#refusal();
    if (refusal !== undefined) throw refusal;
    if (this.#wrongIndex !== undefined)
      throw new UnavailableError("this member has diverged, so it stores no snapshot");
    if (!this.savesOnEveryMember) this.#assertLeading();
  }

  #assertLeading(): void {
    const refusal = this.#refusal();
    if (refusal !== undefined) throw refusal;
    if (this.#leadership.role !== "leader") throw new NotLeaderError(this.#leadership.leader);
  }

  /** The error with which to refuse a request without asking `EtcdCore`, if any. */
  #refusal(): Error | undefined {
    if (this.#state === "stopped") return new UnavailableError("the engine was stopped");
    if (this.#state === "failed") return new UnavailableError("the engine has failed; onFatal or start said why");
    if (this.#stopping !== undefined) return new UnavailableError("the engine is stopping");
    return this.#core === undefined ? new NotLeaderError() : undefined;
  }
}

type ManagedType = "fetch" | "probe" | "keepFiles" | "snapshotWanted" | "compact";

/** Calls `check` before each chunk, which throws when the engine stops. */
async function* each(chunks: AsyncIterable<Uint8Array>, check: () => void): AsyncGenerator<Uint8Array> {
  for await (const chunk of chunks) {
    check();
    yield chunk;
  }
}

/** About as long as etcd takes for a write. */
const PROMISE_POLL_MS = 5;

/** Under load every entry postpones the deadline a little, which is not worth a new timer. */
const POSTPONEMENT_MIN_MS = 50;

const NOBODY: readonly Member[] = [];

function replacedCluster(endpoints: readonly string[]): EngineError {
  const problem = `most endpoints answer for another cluster of etcd than at this member's start: ${endpoints.join(", ")}`;
  const advice =
    "If etcd was restored, start the member again to use the current store. Otherwise correct the endpoints";
  return new EngineError("ERR_STORE_REPLACED", `${problem}. ${advice}`);
}

/**
 * Whether an entry or a snapshot is intact, but belongs to another release of the service or of hawser, or only stands for the
 * snapshot of a restore.
 */
function needsLaterSnapshot(error: unknown): error is EngineError {
  const codes = ["ERR_STATE_MACHINE_VERSION", "ERR_STORE_VERSION", "ERR_RESTORE_UNFINISHED"];
  return error instanceof EngineError && codes.includes(error.code);
}

function errorOf(error: unknown): Error {
  return error instanceof Error ? error : new Error(String(error), { cause: error });
}

/** Ignores an error that is reported elsewhere. */
function ignoreHandledElsewhere(): void {}
