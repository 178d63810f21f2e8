import type { Entry, Leadership } from "../../runtime/storage/engine/consensus.ts";
import type { Transaction, TransactionResult } from "../../runtime/storage/engine/etcd/client/etcd-api.ts";
import { EtcdCore } from "../../runtime/storage/engine/etcd/core/etcd-core.ts";
import type { EtcdEffect, EtcdEvent } from "../../runtime/storage/engine/etcd/core/etcd-events.ts";
import { limits } from "../../runtime/storage/engine/etcd/limits.ts";
import type { SnapshotCopy, SnapshotFile } from "../../runtime/storage/engine/etcd/store/copy-records.ts";
import { StoreKeys } from "../../runtime/storage/engine/etcd/store/store-keys.ts";
import { StoreTransactions, snapshotOf, viewOf } from "../../runtime/storage/engine/etcd/store/store-transactions.ts";
import { type ClusterSnapshot, decodeChunk } from "../../runtime/storage/engine/stored-records.ts";
import type { Link, ModelCluster, ModelStream } from "./model-cluster.ts";
import { fileOf } from "./model-disk.ts";
import { check, type Oracle, text } from "./oracle.ts";
import type { DiskSettings, ServerWorld } from "./server-world.ts";

/** One server process: a real member, the application, and a minimal shell. */
export class SimulatedServer {
  readonly memberId: string;
  readonly links: readonly Link[];
  readonly #world: ServerWorld;
  readonly processId: string;
  readonly #core: EtcdCore;
  readonly #clockOffsetMs: number;
  readonly #snapshots: DiskSettings | undefined;
  #state: "running" | "paused" | "crashed" | "stopped" | "failed" = "running";
  /** Events that arrived while the process was paused. */
  #missed: (() => void)[] = [];
  #callEndpoint: number;
  #watchEndpoint: number;
  readonly #streams = new Map<number, ModelStream>();
  #waiting: Entry[] = [];
  #isApplying = false;
  /** The application's state: every applied payload. */
  #payloads: string[] = [];
  #isRestoring = false;
  #isSavingSnapshot = false;
  #leadership: Leadership = { role: "follower" };
  /** Set once the member was asked to hand over. `term` is the term in which it led at that time. */
  #handOver: { readonly term: number | undefined; isOver: boolean } | undefined;
  /**
   * The entry that this process must skip by loading a snapshot. 0 if none was offered at its start, or a fetch failed.
   */
  #healsTo: number;
  #isStopping = false;
  #isInviting = false;
  #hasStarted = false;
  #proposals = 0;
  #timerMs: number | undefined;
  /** The time of etcd's last answer, by the clock of the world. */
  answeredAtMs = 0;
  endedAtMs: number | undefined;
  hasBadDisk = false;
  /** The files that the member knows to be lost. */
  readonly lostFiles: Set<string> = new Set();
  /**
   * When this member became leader or last sent a probe, and the holders and digests that it has probed since the last
   * cut of the log.
   */
  #askedAtMs = 0;
  readonly #probed = new Set<string>();
  /** The time since which every fetch has failed because the disk is full. */
  #fullSinceMs: number | undefined;

  constructor(
    world: ServerWorld,
    memberId: string,
    processId: string,
    links: readonly Link[],
    snapshots: DiskSettings | undefined,
  ) {
    this.#world = world;
    this.#snapshots = snapshots;
    this.memberId = memberId;
    this.processId = processId;
    this.links = links;
    const { random, settings } = world;
    this.#clockOffsetMs = random.between(0, 1e6);
    this.#callEndpoint = random.below(links.length);
    this.#watchEndpoint = random.below(links.length);
    this.#core = new EtcdCore({
      memberId,
      hosts: () => HOSTS,
      hasBadDisk: () => this.hasBadDisk,
      prefix: PREFIX,
      electionTimeoutMs: settings.electionTimeoutMs,
      barrier: settings.barrier,
      newStoreId: () =>
        `00000000-0000-4000-8000-${Math.floor(random.next() * 1e12)
          .toString()
          .padStart(12, "0")}`,
      random: random.next,
      refusedIndex: snapshots?.refusedIndex,
      snapshots: snapshots && {
        place: { address: memberId, certificate: undefined, secret: new Uint8Array(32) },
        files: [...snapshots.disk.files.values()].map(fileOf),
        inEtcd: snapshots.inEtcd,
      },
    });
    this.#healsTo = snapshots?.healsTo ?? 0;
    this.#step({ type: "start" });
  }

  get state(): "running" | "paused" | "crashed" | "stopped" | "failed" {
    return this.#state;
  }

  get isAlive(): boolean {
    return ["running", "paused"].includes(this.#state);
  }

  get leadership(): Leadership {
    return this.#leadership;
  }

  get appliedIndex(): number {
    return this.#payloads.length;
  }

  get keepsSnapshots(): boolean {
    return this.#snapshots !== undefined;
  }

  get hasStarted(): boolean {
    return this.#hasStarted;
  }

  get storeId(): string | undefined {
    return this.#core.storeId;
  }

  /** Proposes a payload: often a unique one, sometimes one that others may repeat. */
  propose(): void {
    this.#proposals += 1;
    const id = `${this.processId}#${this.#proposals}`;
    const isUnique = this.#world.random.happens(0.8);
    const payload = isUnique ? id : "same";
    const { storeId } = this;
    if (storeId === undefined || this.#state !== "running") return;
    this.#world.oracleOf(storeId).proposed(id, payload, isUnique);
    this.#step({ type: "propose", proposalId: this.#proposals, payload: Buffer.from(payload) });
  }

  readBarrier(mayFollow = false): void {
    this.#proposals += 1;
    const { storeId } = this;
    if (storeId === undefined || this.#state !== "running") return;
    this.#world.oracleOf(storeId).barrierAsked(`${this.processId}#${this.#proposals}`, this.#leadership, mayFollow);
    this.#step({ type: "readBarrier", barrierId: this.#proposals, mayFollow });
  }

  pause(): void {
    if (this.#state !== "running") return;
    this.#state = "paused";
    if (!this.#world.random.happens(0.5)) return;
    // The paused process reads nothing, so etcd or the network closes the connection of the watch.
    for (const stream of this.#streams.values()) {
      stream.end({ outcome: "unknown", reason: "unavailable", message: "the connection was closed" });
    }
  }

  resume(): void {
    if (this.#state !== "paused") return;
    this.#state = "running";
    // After the pause, client requests may be read before etcd's answers.
    if (this.#world.random.happens(0.5)) this.readBarrier();
    for (const run of this.#missed.splice(0)) this.#whenRunning(run);
    this.#step({ type: "deadline" });
  }

  crash(): void {
    if (!this.isAlive) return;
    this.#trace("crashes");
    this.#state = "crashed";
    this.endedAtMs = this.#world.nowMs();
    for (const stream of this.#streams.values()) stream.cancel();
  }

  stop(): void {
    if (this.#state !== "running") return;
    this.#isStopping = true;
    this.#step({ type: "stop" });
  }

  /** Lets another member lead, and stops some time after that. */
  handOver(): void {
    if (this.#state !== "running" || this.#isStopping || this.#handOver !== undefined) return;
    const handOver = { term: this.#core.authority?.term, isOver: false };
    this.#handOver = handOver;
    this.#step({ type: "handOver", timeoutMs: HAND_OVER_MS });
    this.#after(HAND_OVER_MS + 1, () => {
      this.#step({ type: "deadline" });
      check(handOver.isOver, "hand-over", () => `${this.memberId} still waits for its successor`);
    });
  }

  /** Asks a member to take over, unless an invitation is under way. */
  invite(memberId: string, timeoutMs: number): void {
    if (this.#state !== "running" || this.#isInviting || memberId === this.memberId) return;
    this.#trace(`invites ${memberId}`);
    this.#isInviting = true;
    this.#step({ type: "invite", memberId, timeoutMs });
  }

  get isInviting(): boolean {
    return this.#isInviting;
  }

  #invitationEnded(successor: string | undefined): void {
    const isTrue = this.#isInviting && (successor === undefined || this.#leadership.role === "follower");
    check(isTrue, "hand-over", () => `${this.memberId} ends an invitation twice, or names ${successor} while it leads`);
    this.#isInviting = false;
  }

  #handedOver(successor: string | undefined): void {
    this.#trace(`has handed over to ${successor}`);
    const handOver = this.#handOver;
    check(handOver?.isOver === false, "hand-over", () => "it was reported twice, or without a request");
    handOver.isOver = true;
    const isTrue = successor === undefined || (successor !== this.memberId && this.#leadership.role === "follower");
    check(isTrue, "hand-over", () => `${this.memberId} names ${successor} before it has given way`);
    this.#after(this.#world.random.around(100), () => this.stop());
  }

  /** Writes a snapshot to the member's own disk, if it has one for that, and to etcd if it leads. */
  saveSnapshot(): void {
    const { random } = this.#world;
    const index = this.appliedIndex;
    if (this.#snapshots !== undefined && this.#state === "running" && index > 0) {
      const { disk } = this.#snapshots;
      const payloads = [...this.#payloads];
      this.#after(random.around(random.oneOf(1, 50, 3_000)), () => {
        if (disk.isFull) return;
        const { needsEntry } = this.#world.settings;
        this.#step({ type: "snapshotWritten", file: disk.write(this.storeId ?? "", payloads), needsEntry });
      });
    }
    if (this.#snapshots?.inEtcd !== false) this.#saveInEtcd();
  }

  holds(digest: string, isThorough: boolean): boolean {
    const disk = this.#snapshots?.disk;
    if (isThorough && disk?.rottenAtMs.has(digest) === true) this.#lose(digest);
    else if (disk?.files.has(digest) !== true) this.#step({ type: "fileLost", digest });
    return disk?.files.has(digest) === true;
  }

  #lose(digest: string): void {
    this.#trace("finds a damaged file");
    this.#snapshots?.disk.lose(digest);
    this.#world.disks.damaged(this.memberId);
    this.lostFiles.add(digest);
    this.#step({ type: "fileLost", digest });
  }

  /** Saves a snapshot of the applied state and truncates the log, like a leader. Sends one request after the other. */
  #saveInEtcd(): void {
    const authority = this.#core.authority;
    const index = this.appliedIndex;
    if (this.#isSavingSnapshot || authority === undefined || this.#state !== "running" || index === 0) return;
    this.#isSavingSnapshot = true;
    const { guard, term } = authority;
    const payloads = [...this.#payloads];
    const done = () => {
      this.#isSavingSnapshot = false;
    };
    this.#patiently(transactions.beginSnapshot(guard), done, ({ results, revision: number }) => {
      const range = results.at(-1);
      const present = range?.type === "range" ? range.keyValues[0] : undefined;
      const former = present?.modRevision ?? 0;
      if (snapshotOf(present).cut !== undefined && this.#snapshots?.inEtcd !== true) {
        done();
        return;
      }
      const half = Math.floor(index / 2);
      const chunks = [payloads.slice(0, half), payloads.slice(half)].map((part) => Buffer.from(JSON.stringify(part)));
      const steps = [
        ...chunks.map((chunk, position) => transactions.putChunk(guard, number, position, chunk)),
        transactions.putSnapshot(guard, former, { index, term, number, chunkCount: chunks.length }),
        transactions.forgetChunks(guard, number),
        transactions.forgetEntries(guard, 1, index),
      ];
      const next = (position: number): void => {
        const step = steps[position];
        if (step === undefined) {
          this.#world.cluster.store.compact(former);
          done();
          return;
        }
        this.#patiently(step, done, () => next(position + 1), number);
      };
      next(0);
    });
  }

  /** Repeats a transaction until there is an answer. Stops if it fails. */
  #patiently(
    transaction: Transaction,
    end: () => void,
    then: (result: TransactionResult) => void,
    snapshotNumber?: number,
  ): void {
    this.#call(transaction, 1_000, (reply) => {
      if (reply.type === "failed") {
        if (this.#leadership.role === "leader") this.#patiently(transaction, end, then, snapshotNumber);
        else end();
        return;
      }
      const { result } = reply;
      const isDone = snapshotNumber !== undefined && viewOf(result).snapshot?.number === snapshotNumber;
      if (result.succeeded || isDone) then(result);
      else end();
    });
  }

  #step(event: EtcdEvent): void {
    if (this.#state !== "running") return;
    const nowMs = this.#world.nowMs() + this.#clockOffsetMs;
    for (const effect of this.#core.step(event, nowMs)) this.#perform(effect);
    const deadlineMs = this.#core.nextDeadline;
    if (deadlineMs === undefined || !this.isAlive || this.#timerMs === deadlineMs) return;
    this.#timerMs = deadlineMs;
    this.#world.queue.push(Math.max(deadlineMs, nowMs) - this.#clockOffsetMs + ROUNDING_MS, () => {
      if (this.#timerMs !== deadlineMs) return;
      this.#timerMs = undefined;
      this.#step({ type: "deadline" });
    });
  }

  #perform(effect: EtcdEffect): void {
    switch (effect.type) {
      case "call":
        if (this.#world.disks.checkCut(effect.transaction, this.#askedAtMs, this.#probed)) this.#probed.clear();
        this.#call(effect.transaction, effect.timeoutMs, (reply) => this.#step({ ...reply, callId: effect.callId }));
        return;
      case "watch":
        this.#watch(effect.watchId, effect.fromRevision);
        return;
      case "unwatch":
        this.#streams.get(effect.watchId)?.cancel();
        this.#streams.delete(effect.watchId);
        return;
      case "askProgress":
        this.#streams.get(effect.watchId)?.askProgress();
        return;
      case "rotate":
        if (effect.of === "calls") this.#callEndpoint = (this.#callEndpoint + 1) % this.links.length;
        else this.#watchEndpoint = (this.#watchEndpoint + 1) % this.links.length;
        return;
      case "deliver":
        this.#deliver(effect.entries);
        return;
      case "restore":
        if ("digest" in effect.snapshot) this.#restoreFile(effect.snapshot);
        else this.#restore(effect.snapshot);
        return;
      case "compact":
        this.#world.cluster.store.compact(effect.revision);
        return;
      case "leadership":
        this.#announced(effect.leadership);
        return;
      case "snapshotMissing":
      case "engineProblem":
      case "storeCreated":
      case "nameTaken": // Requests of an earlier process can take effect long after its end.
        return;
      case "started":
        check(!this.#hasStarted, "shell", () => "it started twice");
        this.#hasStarted = true;
        return;
      case "invitationEnded":
        this.#invitationEnded(effect.successor);
        return;
      case "handedOver":
        this.#handedOver(effect.successor);
        return;
      case "settle":
        this.#oracle.settled(`${this.processId}#${effect.proposalId}`, effect.outcome);
        return;
      case "settleBarrier":
        this.#oracle.barrierSettled(`${this.processId}#${effect.barrierId}`, effect.outcome, this.appliedIndex);
        return;
      case "fatal":
        this.#trace(`fails: ${effect.error.message}`);
        this.#over("failed");
        this.#world.failed(this.memberId, this.storeId, effect.error);
        return;
      case "stopped":
        this.#over("stopped");
        return;
      default:
        this.#manage(effect);
    }
  }

  #manage(effect: EtcdEffect & { readonly type: "fetch" | "probe" | "keepFiles" | "snapshotWanted" }): void {
    const { random, disks } = this.#world;
    switch (effect.type) {
      case "fetch":
        this.#fetch(effect.copy);
        return;
      case "probe": {
        const { probeId, copy, isThorough } = effect;
        this.#askedAtMs = this.#world.nowMs();
        this.#probed.add(`${copy.place.address} ${copy.digest}`);
        this.#after(random.around(isThorough ? random.oneOf(2, 200) : 2), () => {
          const isHeld = disks.reached(copy.place.address)?.holds(copy.digest, isThorough) === true;
          this.#step({ type: "probed", probeId, failure: isHeld ? undefined : "it does not confirm its snapshot" });
        });
        return;
      }
      case "keepFiles":
        this.#snapshots?.disk.keep(this.storeId ?? "", effect.digests);
        disks.check();
        return;
      case "snapshotWanted":
        this.#after(random.around(100), () => {
          if (this.#hasStarted) this.saveSnapshot();
        });
    }
  }

  get #oracle(): Oracle {
    return this.#world.oracleOf(this.storeId ?? "");
  }

  #over(state: "failed" | "stopped"): void {
    this.#trace(state);
    this.#state = state;
    this.endedAtMs = this.#world.nowMs();
    const open = [...this.#oracle.openProposals, ...this.#oracle.openBarriers];
    const own = open.find((id) => id.startsWith(`${this.processId}#`));
    check(own === undefined, "2 honest", () => `${own} was never settled, and its member has ${state}`);
    check(this.#leadership.role === "follower", "8 follows first", () => `${this.memberId} has ${state} as a leader`);
    for (const stream of this.#streams.values()) stream.cancel();
  }

  #announced(leadership: Leadership): void {
    this.#trace(leadership.role === "leader" ? `leads in term ${leadership.term}` : `follows ${leadership.leader}`);
    this.#leadership = leadership;
    if (leadership.role === "leader") this.#askedAtMs = this.#world.nowMs();
    const isBack = leadership.role === "leader" && this.#handOver?.term !== undefined;
    check(!isBack, "hand-over", () => `${this.memberId} leads again`);
    if (leadership.role === "leader") this.#oracle.announced(this.memberId, leadership.term, this.appliedIndex);
  }

  #call(
    transaction: Transaction,
    timeoutMs: number,
    reply: (reply: Parameters<Parameters<ModelCluster["call"]>[4]>[0]) => void,
  ): void {
    const { cluster } = this.#world;
    const endpoint = cluster.endpoints[this.#callEndpoint];
    const link = this.links[this.#callEndpoint];
    if (endpoint === undefined || link === undefined) return;
    cluster.call(endpoint, link, transaction, timeoutMs, (end) => {
      if (end.type === "answered") this.answeredAtMs = this.#world.nowMs();
      this.#whenRunning(() => reply(end));
    });
  }

  #watch(watchId: number, fromRevision: number): void {
    const { cluster } = this.#world;
    const endpoint = cluster.endpoints[this.#watchEndpoint];
    const link = this.links[this.#watchEndpoint];
    if (endpoint === undefined || link === undefined) return;
    const range = { from: keys.watchedFrom, end: keys.watchedEnd };
    const ifWatched = (run: () => void) => {
      this.#whenRunning(() => {
        if (this.#streams.get(watchId) === stream) run();
      });
    };
    const stream = cluster.watch(endpoint, link, fromRevision, range, {
      progress: () => ifWatched(() => this.#step({ type: "progress", watchId })),
      events: (events) => ifWatched(() => this.#step({ type: "watched", watchId, events })),
      ended: (failure) =>
        ifWatched(() => {
          this.#streams.delete(watchId);
          this.#step({ type: "watchEnded", watchId, failure });
        }),
    });
    this.#streams.set(watchId, stream);
  }

  #deliver(entries: readonly Entry[]): void {
    check(!this.#isRestoring, "shell", () => "entries came while a snapshot was restored");
    const isRefused = entries.some(({ index }) => index === this.#healsTo);
    check(
      !isRefused || this.#world.disks.hasLostAny || this.storeId !== this.#snapshots?.storeId,
      "healing",
      () => `${this.memberId} is given entry ${this.#healsTo} again`,
    );
    this.#waiting.push(...entries);
    if (!this.#isApplying) this.#applyNext();
  }

  #applyNext(): void {
    const entry = this.#waiting.shift();
    this.#isApplying = entry !== undefined;
    if (entry === undefined) return;
    const { random, settings } = this.#world;
    this.#after(random.around(settings.applyMs), () => {
      this.#oracle.applied(this.memberId, entry, this.appliedIndex, this.#leadership);
      this.#payloads.push(text(entry.payload));
      this.#isApplying = this.#waiting.length > 0;
      this.#step({ type: "applied", index: entry.index });
      if (this.#state === "running" && this.#isApplying) this.#applyNext();
    });
  }

  #restoreFile(file: SnapshotFile): void {
    check(!this.#isApplying && this.#waiting.length === 0, "shell", () => "a snapshot came before entries were taken");
    this.#isRestoring = true;
    this.#after(this.#world.random.around(20), () => {
      this.#isRestoring = false;
      const stored = this.#snapshots?.disk.files.get(file.digest);
      if (stored === undefined && this.lostFiles.has(file.digest)) {
        // Meanwhile another member has asked for the file, and that read has found the damage.
        this.#step({ type: "readFailed", failure: "the file is gone", isOwnDisk: false });
        return;
      }
      check(stored !== undefined, "copies", () => `${this.memberId} loads a file that it has not`);
      const isContinued = !this.#world.settings.needsEntry || this.#oracle.lastIndex > file.index;
      check(
        isContinued,
        "copies",
        () => `no entry follows the snapshot of entry ${file.index}, so its time is unknown`,
      );
      const isRotten = this.#snapshots?.disk.rottenAtMs.has(file.digest) === true;
      if (isRotten || (this.#world.disks.mayLoseOne && this.#world.random.happens(DAMAGE))) {
        this.#lose(file.digest);
        this.#step({ type: "readFailed", failure: "the file is damaged", isOwnDisk: false });
      } else if (this.#world.random.happens(SHORTAGE)) {
        this.#step({ type: "readFailed", failure: "EMFILE", isOwnDisk: true });
      } else {
        this.#restored(stored.payloads, file.index);
      }
    });
  }

  /** Copies a file from another member's disk, which can fail at any time. */
  #fetch({ place, digest, index }: SnapshotCopy): void {
    const { random, disks } = this.#world;
    this.#after(random.around(random.oneOf(5, 500, 2_000)), () => {
      const file = disks.reached(place.address)?.holds(digest, true) && disks.of(place.address).files.get(digest);
      const disk = disks.of(this.memberId);
      if (!file || random.happens(0.2)) {
        this.#healsTo = 0;
        this.#step({ type: "fetchFailed", failure: `${place.address} does not answer`, isOwnDisk: false });
      } else if (disk.isFull) {
        this.#lacksSpace();
      } else {
        this.#trace(`has fetched the snapshot of entry ${index}`);
        this.#fullSinceMs = undefined;
        this.#step({ type: "fetching" });
        this.#step({ type: "fetched", file: disk.put(file) });
      }
    });
  }

  #lacksSpace(): void {
    this.#fullSinceMs ??= this.#world.nowMs();
    const mayWait = this.#hasStarted || this.#world.nowMs() - this.#fullSinceMs <= limits.etcdStartTimeoutMs;
    this.#step({ type: "fetchFailed", failure: "ENOSPC", isOwnDisk: true });
    check(
      mayWait || !this.isAlive,
      "start ends",
      () => `${this.memberId} waits for space, and neither serves nor ends`,
    );
  }

  #restored(payloads: readonly string[], index: number): void {
    this.#fullSinceMs = undefined;
    this.#payloads = [...payloads];
    const real = this.#oracle.payloadsTo(index);
    check(
      payloads.length === real.length && payloads.every((payload, position) => payload === real[position]),
      "1 order",
      () => `the snapshot of entry ${index} is not the state after it`,
    );
    this.#trace(`has the snapshot of entry ${index}`);
    this.#step({ type: "restored" });
  }

  /** Reads the chunks like the real shell, and restores the state from them. */
  #restore(snapshot: ClusterSnapshot): void {
    check(!this.#isApplying && this.#waiting.length === 0, "shell", () => "a snapshot came before entries were taken");
    this.#isRestoring = true;
    const parts: string[] = [];
    const read = (position: number): void => {
      if (position === snapshot.chunkCount) {
        this.#isRestoring = false;
        this.#restored(parts, snapshot.index);
        return;
      }
      this.#call(transactions.readChunk(this.storeId ?? "", snapshot.number, position), 1_000, (reply) => {
        const range = reply.type === "answered" && reply.result.succeeded ? reply.result.results[0] : undefined;
        const chunk = range?.type === "range" ? range.keyValues[0] : undefined;
        if (chunk === undefined) {
          this.#isRestoring = false;
          this.#step({ type: "restoreFailed", failure: reply.type === "failed" ? reply.failure : undefined });
          return;
        }
        parts.push(...(JSON.parse(text(decodeChunk(chunk.value, snapshot.number, position))) as string[]));
        read(position + 1);
      });
    };
    read(0);
  }

  #after(delayMs: number, run: () => void): void {
    this.#world.queue.push(this.#world.nowMs() + delayMs, () => this.#whenRunning(run));
  }

  #whenRunning(run: () => void): void {
    if (this.#state === "paused") this.#missed.push(run);
    else if (this.#state === "running") run();
  }

  #trace(line: string): void {
    this.#world.trace?.(`${this.#world.nowMs().toFixed(1)} ${this.processId} ${line}`);
  }
}

export const PREFIX = "hawser/";
export const keys: StoreKeys = new StoreKeys(PREFIX);
const HOSTS = ["m0", "m1", "m2"].map((memberId) => ({ memberId, address: `tcp://${memberId}:7000` }));
const transactions = new StoreTransactions(keys);
const HAND_OVER_MS = 1_000;
const ROUNDING_MS = 0.001;
/** Probability that a file turns out to be damaged when it is loaded. */
const DAMAGE = 0.1;
/** Probability that a file cannot be opened for a moment. */
const SHORTAGE = 0.05;
