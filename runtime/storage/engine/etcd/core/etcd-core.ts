import { aboutOption, type MessageBuilder } from "../../../../protocol/shared/option-errors.ts";
import { EngineError, type Entry, type Leadership, NotLeaderError, UnavailableError } from "../../consensus.ts";
import { limits as engineLimits } from "../../limits.ts";
import type { KeyValue, Transaction } from "../client/etcd-api.ts";
import { limits } from "../limits.ts";
import type { SnapshotFile } from "../store/copy-records.ts";
import { StoreKeys } from "../store/store-keys.ts";
import { type LeaderTerm, leaderOf, StoreTransactions, type StoreView } from "../store/store-transactions.ts";
import type { DiskEvent, EtcdCoreOptions, EtcdEffect, EtcdEvent } from "./etcd-events.ts";
import { EtcdOutput } from "./etcd-output.ts";
import { HandOver } from "./hand-over.ts";
import { type KnowledgeMark, KnownStore } from "./known-store.ts";
import { LeaderElection } from "./leader-election.ts";
import { LogAppender } from "./log-appender.ts";
import { heldBytesOf, LogFollower } from "./log-follower.ts";
import { type Lack, LogTruncator } from "./log-truncator.ts";
import { MemberName } from "./member-name.ts";
import { ReadBarriers } from "./read-barriers.ts";
import { ServiceHosts } from "./service-hosts.ts";
import { SnapshotKeeper } from "./snapshot-keeper.ts";

/**
 * One member of a cluster whose log is in etcd. This class makes every decision and performs no action: `step` takes an
 * event and returns effects. It has no clock, no I/O, and no randomness except the numbers that it is given.
 *
 * Theory of operation. etcd puts everything in order. Each transaction of the leader compares the store's identity, the
 * leader's claim and the length of the log, and adds entries only if all of them are what the leader expects. The
 * revision of a claim is its term. So the log has one writer at a time, whatever clocks, networks and processes do, and
 * the comparison refuses a deposed writer. Every member follows the log (`LogFollower`) and takes part in elections
 * (`LeaderElection`). The leader also appends entries (`LogAppender`) and answers read barriers (`ReadBarriers`). If
 * members keep snapshots on their own disks, each records its own (`SnapshotKeeper`), and the leader deletes the entries
 * that two members have in theirs (`LogTruncator`).
 *
 * Invariants: (1) entries are delivered in order and once, whatever their source; (2) every delivered entry was
 * committed; (3) a member leads only in a term that etcd has given to it, after it has applied everything before that
 * term; (4) a member becomes a follower before it receives an entry of a later term; (5) every proposal and barrier is
 * settled once.
 */
export class EtcdCore {
  /** Whether only the members' disks had snapshots, in the last view of the store. */
  isCut = false;
  readonly #options: EtcdCoreOptions;
  readonly #output: EtcdOutput;
  readonly #known: KnownStore = new KnownStore();
  readonly #transactions: StoreTransactions;
  readonly #follower: LogFollower;
  readonly #election: LeaderElection;
  readonly #barriers: ReadBarriers;
  readonly #appender: LogAppender;
  readonly #hosts: ServiceHosts;
  readonly #name: MemberName;
  readonly #lastResorts: Map<string, SnapshotFile>;
  readonly #keeper: SnapshotKeeper | undefined;
  readonly #cutter: LogTruncator | undefined;
  #handOver: HandOver | undefined;
  #isQuarantined = false;
  #isHeldBack: boolean;
  /** Whether an `invite` waits for its answer. */
  #hasInvited = false;
  #leadership: Leadership = { role: "follower" };
  #state: "new" | "running" | "stopping" | "resigning" | "stopped" | "failed" = "new";

  constructor(options: EtcdCoreOptions) {
    this.#options = options;
    this.#isHeldBack = options.isHeldBack === true;
    this.#transactions = new StoreTransactions(new StoreKeys(options.prefix));
    this.#output = new EtcdOutput(Math.min(limits.etcdAttemptTimeoutMs, options.electionTimeoutMs / 2));
    const viewed = (view: StoreView, mark: KnowledgeMark) => this.#viewed(view, mark);
    const confirmed = (sentAtMs: number, isWrite: boolean) => this.#election.confirmed(sentAtMs, isWrite);
    this.#hosts = new ServiceHosts(options.prefix, options.hosts);
    const common = { output: this.#output, known: this.#known, transactions: this.#transactions, hosts: this.#hosts };
    const parts = { ...common, viewed, confirmed };
    this.#name = new MemberName({ ...common, ...options });
    const { memberId, snapshots } = options;
    const files = snapshots && new Map(snapshots.files.map((file): [string, SnapshotFile] => [file.digest, file]));
    if (snapshots !== undefined && files !== undefined) {
      this.#keeper = new SnapshotKeeper({ ...parts, ...snapshots, memberId, files });
      this.#cutter = new LogTruncator({ ...parts, ...snapshots });
    }
    this.#lastResorts = new Map(snapshots?.lastResorts?.map((file) => [file.digest, file]));
    this.#follower = new LogFollower({
      ...parts,
      memberId,
      files,
      lastResorts: this.#lastResorts,
      source: snapshots?.source,
      fileFound: (file, formerIndex) => this.#keeper?.has(file, file.index, { formerIndex }),
      refusedIndex: options.refusedIndex ?? 0,
      newStoreId: options.newStoreId,
      mustExist: options.mustExist === true,
      committed: (entry) => this.#committed(entry),
      leaderWritten: (keyValue) => this.#leaderWritten(keyValue),
      invitationWritten: (keyValue) => this.#election.invitationSeen(leaderOf(keyValue)),
      nameWritten: (keyValue) => this.#name.written(keyValue),
    });
    this.#election = new LeaderElection({
      ...parts,
      memberId: options.memberId,
      electionTimeoutMs: options.electionTimeoutMs,
      random: options.random,
      mayCampaign: () => this.#mayCampaign(),
      hasBadDisk: () => options.hasBadDisk?.() === true,
      watchIsBehind: () => this.#follower.distrustWatch(),
      elected: () => this.#announce(),
      unconfirmed: () => this.#stepDown(),
    });
    this.#barriers = new ReadBarriers({ ...parts, kind: options.barrier });
    this.#appender = new LogAppender({
      ...parts,
      barriers: this.#barriers,
      leaderHint: () => this.#leaderHint(),
      isLeading: (term) => this.#election.leading?.term === term,
      appended: (entry) => this.#follower.give([entry]),
      gaveUp: () => this.#stepDown(),
    });
  }

  /** The role that was last reported. */
  get leadership(): Leadership {
    return this.#leadership;
  }

  /** The identity of the store, once known. */
  get storeId(): string | undefined {
    return this.#known.storeId;
  }

  /** When the leader was last heard from, in monotonic milliseconds. */
  get leaderSignAtMs(): number {
    return this.#known.signAtMs;
  }

  get hasHeardAnyLeader(): boolean {
    return this.#known.hasHeardAnyLeader;
  }

  /** The term in which this member leads. Writes of a snapshot depend on it. */
  get authority(): LeaderTerm | undefined {
    return this.#election.leading;
  }

  /** Set if this leader cannot delete entries, because too few members have a snapshot of their own. */
  get lackOfCopies(): Lack | undefined {
    return this.#cutter?.lack;
  }

  /** Index of the snapshot on its own disk that this member promises; 0 if there is none. */
  get promisedIndex(): number {
    return this.#keeper?.promisedIndex ?? 0;
  }

  /** Whether this member needs a snapshot, and has failed to get it. */
  get lacksSnapshot(): boolean {
    return this.#follower.lacksSnapshot;
  }

  /** Whether etcd refuses writes because it is full. A follower finds out when heartbeats stop and its claim fails. */
  get isStorageFull(): boolean {
    return this.#output.fullAtMs !== undefined;
  }

  /** When the next `deadline` event is due, in monotonic milliseconds; `undefined` if none is. */
  get nextDeadline(): number | undefined {
    if (this.#isOver()) return undefined;
    const namesLeader = this.#leadership.role === "follower" && this.#leadership.leader !== undefined;
    return earliest(
      this.#follower.nextDeadline,
      this.#election.nextDeadline,
      this.#appender.nextDeadline,
      this.#barriers.nextDeadline,
      this.#checksName() ? this.#name.nextDeadline : undefined,
      this.#checksName() && !this.#name.isTaken ? this.#keeper?.nextDeadline : undefined,
      this.#cutter?.nextDeadline,
      this.#state === "running" ? this.#handOver?.nextDeadline : undefined,
      namesLeader ? this.#leaderSilentAtMs() : undefined,
    );
  }

  /** Handles one event and returns the resulting effects, in order. `nowMs`: monotonic milliseconds. */
  step(event: EtcdEvent, nowMs: number): readonly EtcdEffect[] {
    this.#output.now = nowMs;
    try {
      this.#handle(event);
      this.#tick();
    } catch (error) {
      this.#fail(error instanceof Error ? error : new Error(String(error), { cause: error }));
    }
    if (this.#hasInvited && !this.#election.isInviting) {
      this.#hasInvited = false;
      this.#output.push({ type: "invitationEnded", successor: this.#leaderHint() });
    }
    return this.#output.take();
  }

  #handle(event: EtcdEvent): void {
    if (event.type === "propose") {
      this.#propose(event.proposalId, event.payload);
    } else if (event.type === "readBarrier") {
      this.#readBarrier(event.barrierId, event.mayFollow === true);
    } else if (event.type === "invite") {
      this.#hasInvited = true;
      this.#election.invite(event.memberId, event.timeoutMs);
    } else if (!this.#isOver()) {
      this.#handleWhileRunning(event);
    }
  }

  #handleWhileRunning(event: Exclude<EtcdEvent, { readonly type: "propose" | "readBarrier" | "invite" }>): void {
    switch (event.type) {
      case "start":
        this.#state = "running";
        this.#follower.start();
        return;
      case "answered":
      case "failed":
        this.#output.replied(event);
        return;
      case "watched":
        if (event.events.length > 0) this.#output.fullAtMs = undefined;
        this.#follower.watched(event.watchId, event.events);
        return;
      case "progress":
        this.#follower.progress(event.watchId);
        return;
      case "watchEnded":
        this.#follower.watchEnded(event.watchId, event.failure);
        return;
      case "applied":
        this.#follower.applied(event.index);
        this.#barriers.applied();
        return;
      case "restored":
        this.#follower.restored();
        this.#appender.skipped(this.#known.committedIndex);
        this.#barriers.applied();
        return;
      case "restoreFailed":
        this.#follower.restoreFailed(event.failure);
        return;
      case "broken":
        this.#fail(event.error);
        return;
      case "refused":
        this.#follower.refused(event);
        return;
      case "deadline":
        return;
      case "pauseExpected":
        this.#election.expectPause(event.forMs);
        return;
      case "quarantine":
        this.#isQuarantined = true;
        return;
      case "mayLead":
        this.#isHeldBack = false;
        return;
      case "handOver":
        this.#handOver ??= new HandOver(this.#output, event.timeoutMs, this.#options.hosts().length === 1);
        return;
      case "stop":
        if (this.#state === "new") this.#stopped();
        else if (this.#state === "running") this.#state = "stopping";
        this.#handOver?.end(undefined);
        return;
      default:
        this.#handleDisk(event);
    }
  }

  #handleDisk(event: DiskEvent): void {
    switch (event.type) {
      case "snapshotWritten":
        this.#keeper?.has(event.file, event.file.index + (event.needsEntry ? 1 : 0), event);
        return;
      case "fetching":
        this.#follower.fetching();
        return;
      case "fetched":
        this.#keeper?.fetched(event.file);
        this.#follower.fetched(event.file);
        return;
      case "fetchFailed":
        this.#follower.fetchFailed(event.failure, event.isOwnDisk);
        return;
      case "fileLost":
        this.#lastResorts.delete(event.digest);
        this.#keeper?.lost(event.digest);
        return;
      case "fileUnreadable":
        this.#lastResorts.set(event.file.digest, event.file);
        this.#keeper?.lost(event.file.digest);
        return;
      case "readFailed":
        this.#follower.readFailed(event.failure, event.isOwnDisk);
        return;
      case "probed":
        this.#output.probed(event.probeId, event.failure);
    }
  }

  #tick(): void {
    if (this.#isOver() || this.#state === "new") return;
    this.#follower.tick();
    if (this.#checksName()) this.#name.tick();
    if (this.#name.isTaken && this.#election.leading !== undefined) this.#stepDown();
    this.#election.tick();
    this.#appender.tick(this.#election.leading);
    this.#barriers.tick(this.#election.leading);
    if (this.#checksName() && !this.#name.isTaken) this.#keeper?.tick();
    this.#cutter?.tick(this.#election.leading);
    if (this.#leadership.role === "follower" && this.#leadership.leader !== this.#leaderHint()) this.#announce();
    if (this.#state === "running" && this.#handOver !== undefined) this.#resignWhenSettled(this.#handOver);
    if (this.#state === "stopping") this.#finishStop();
  }

  #propose(proposalId: number, payload: Uint8Array): void {
    const error = this.#refusal() ?? this.#overflow(payload);
    if (error === undefined) this.#appender.propose(proposalId, payload);
    else this.#output.push({ type: "settle", proposalId, outcome: { type: "rejected", error } });
  }

  #readBarrier(barrierId: number, mayFollow: boolean): void {
    const isFollowing = this.#state === "running" && this.#follower.hasStarted && this.#election.leading === undefined;
    const error = mayFollow && isFollowing ? undefined : this.#refusal();
    if (error === undefined) this.#barriers.add(barrierId);
    else this.#barriers.refuse([barrierId], error);
  }

  #refusal(): NotLeaderError | UnavailableError | undefined {
    switch (this.#state) {
      case "stopping":
      case "resigning":
        return new UnavailableError("the engine is stopping");
      case "stopped":
        return new UnavailableError("the engine was stopped");
      case "failed":
        return new UnavailableError("the engine has failed; onFatal or start said why");
      default:
        if (this.#election.leading === undefined) return new NotLeaderError(this.#leaderHint());
        return this.#handOver === undefined ? undefined : new UnavailableError("the engine is stopping");
    }
  }

  #overflow(payload: Uint8Array): UnavailableError | undefined {
    const heldBytes = this.#appender.heldBytes + this.#follower.waitingBytes;
    if (heldBytes + heldBytesOf(payload) <= engineLimits.proposalBytesMax) return undefined;
    const waiting = `${heldBytes} bytes wait to be written or applied`;
    return new UnavailableError(
      `${waiting}, the limit is ${engineLimits.proposalBytesMax} (proposalBytesMax); propose less at a time`,
    );
  }

  /** Handles a view of the store. Throws if it is a view of another store. */
  #viewed(view: StoreView, mark: KnowledgeMark): void {
    this.#known.check(view, mark);
    this.isCut = view.cut !== undefined;
    if (view.cut !== undefined && this.#options.snapshots === undefined) {
      const problem = "the members of this service keep snapshots on their own disks, and none are in etcd";
      const buildMessage: MessageBuilder = (_, the) => `${problem}; give this member ${the("snapshots")} as well`;
      throw aboutOption("snapshots", buildMessage, (message) => new EngineError("ERR_STORE_VERSION", message));
    }
    const { leader, head = 0, hosts } = view;
    if (hosts !== undefined) this.#hosts.seen(hosts, leader?.memberId !== undefined);
    if (leader !== undefined && this.#known.sawLeader(leader, this.#output.now)) this.#leaderChanged();
    this.#known.sawHeartbeat(view.heartbeatRevision, this.#output.now);
    this.#appender.fenced(leader?.term ?? 0, head);
  }

  /** Handles a write of the leader's key that the watch has shown. All entries before that write were delivered. */
  #leaderWritten(keyValue: KeyValue): void {
    const leader = leaderOf(keyValue);
    if (this.#known.sawLeader(leader, this.#output.now)) this.#leaderChanged();
    this.#appender.fenced(leader.term, this.#known.committedIndex);
  }

  #leaderChanged(): void {
    const { leading } = this.#election;
    if (leading !== undefined && leading.term < this.#known.term) this.#stepDown();
    else this.#election.leaderChanged();
    this.#announce();
  }

  #committed(entry: Entry): void {
    const { leading } = this.#election;
    if (leading !== undefined && entry.term > leading.term) this.#stepDown();
    this.#appender.committed(entry);
  }

  #mayCampaign(): boolean {
    if (this.#isQuarantined || this.#isHeldBack) return false;
    if (this.#handOver !== undefined) return false;
    const { committedIndex, appliedIndex } = this.#known;
    const isUpToDate = this.#follower.isLive && appliedIndex === committedIndex;
    return this.#checksName() && !this.#name.isTaken && isUpToDate && !this.#appender.isAppending;
  }

  /** Whether this member checks that no other process has its name, and objects when another process asks for the name. */
  #checksName(): boolean {
    return this.#state === "running" && this.#follower.hasStarted && this.#follower.isLive;
  }

  #stepDown(): void {
    this.#election.follow();
    this.#announce();
    this.#appender.deposed();
    this.#barriers.deposed(new NotLeaderError(this.#leaderHint()));
  }

  #leaderHint(): string | undefined {
    const leader = this.#known.leader?.memberId;
    return leader === this.#options.memberId || this.#output.now >= this.#leaderSilentAtMs() ? undefined : leader;
  }

  /**
   * When the last known leader stops counting as the leader, because it has failed, etcd has failed, or this member hears
   * from neither. By then a new leader would have been visible.
   */
  #leaderSilentAtMs(): number {
    // A full store accepts no heartbeats and no claims, so silence means nothing, and the leader stays.
    const signAtMs = Math.max(this.#known.signAtMs, this.#output.fullAtMs ?? 0);
    return signAtMs + SILENT_TIMEOUTS * this.#options.electionTimeoutMs;
  }

  #announce(): void {
    const { leading } = this.#election;
    const now: Leadership =
      leading === undefined || (this.#state !== "running" && this.#state !== "stopping")
        ? { role: "follower", leader: this.#leaderHint() }
        : { role: "leader", term: leading.term };
    if (isSame(now, this.#leadership)) return;
    this.#leadership = now;
    this.#output.push({ type: "leadership", leadership: now });
  }

  /**
   * Ends the member once every proposal is settled and applied, and the other members know that this one has resigned.
   */
  #finishStop(): void {
    const { leading } = this.#election;
    if (leading === undefined) {
      const isBusy = this.#election.isClaiming || this.#appender.isAppending || this.#handOver?.isResigning === true;
      if (!isBusy) this.#stopped();
      return;
    }
    if (!this.#isSettled()) return;
    this.#state = "resigning";
    this.#announce();
    this.#output.call(this.#resignation(leading), () => this.#stopped());
  }

  /** Resigns once every proposal is settled and applied, and then waits for the successor. */
  #resignWhenSettled(handOver: HandOver): void {
    const { leading } = this.#election;
    if (leading !== undefined && this.#isSettled()) {
      this.#stepDown();
      handOver.resign(this.#resignation(leading));
    }
    handOver.tick(this.#leaderHint());
  }

  #isSettled(): boolean {
    const { committedIndex, appliedIndex } = this.#known;
    return this.#appender.isIdle && this.#barriers.isIdle && appliedIndex >= committedIndex;
  }

  #resignation({ guard }: LeaderTerm): Transaction {
    return this.#transactions.resign(guard, Math.floor(this.#options.random() * Number.MAX_SAFE_INTEGER));
  }

  #stopped(): void {
    this.#end("stopped", new UnavailableError("the engine was stopped"));
    this.#output.push({ type: "stopped" });
  }

  #fail(error: Error): void {
    if (this.#isOver()) return;
    this.#end("failed", new UnavailableError(error.message, { cause: error }));
    this.#output.push({ type: "fatal", error });
  }

  #end(state: "stopped" | "failed", error: UnavailableError): void {
    this.#state = state;
    this.#output.forgetCalls();
    this.#follower.stop();
    this.#election.follow();
    this.#appender.end(error);
    this.#barriers.end(error);
    this.#announce();
    this.#handOver?.end(undefined);
  }

  #isOver(): boolean {
    return this.#state === "stopped" || this.#state === "failed";
  }
}

const SILENT_TIMEOUTS = 3;

function isSame(one: Leadership, other: Leadership): boolean {
  if (one.role === "leader") return other.role === "leader" && one.term === other.term;
  return other.role === "follower" && one.leader === other.leader;
}

function earliest(...timesMs: readonly (number | undefined)[]): number | undefined {
  let earliestMs: number | undefined;
  for (const timeMs of timesMs) {
    if (timeMs !== undefined && (earliestMs === undefined || timeMs < earliestMs)) earliestMs = timeMs;
  }
  return earliestMs;
}
