import { EngineError, type Entry } from "../../consensus.ts";
import { limits as engineLimits } from "../../limits.ts";
import type { ClusterSnapshot } from "../../stored-records.ts";
import type { KeyValue, RequestFailure, Transaction, TransactionResult } from "../client/etcd-api.ts";
import { limits } from "../limits.ts";
import type { SnapshotFile } from "../store/copy-records.ts";
import {
  entryOf,
  goneIndexOf,
  pageOf,
  type StoreTransactions,
  type StoreView,
  viewOf,
} from "../store/store-transactions.ts";
import type { Refusal } from "./etcd-events.ts";
import type { EtcdOutput } from "./etcd-output.ts";
import type { KnowledgeMark, KnownStore } from "./known-store.ts";
import { LogWatch } from "./log-watch.ts";
import type { ServiceHosts } from "./service-hosts.ts";
import { type FinalRecoveryStep, SnapshotFinder } from "./snapshot-finder.ts";
import type { FetchSource } from "./snapshot-search.ts";
import { type Need, StartTimeouts } from "./start-timeouts.ts";

/** Options of `LogFollower`. */
export interface LogFollowerOptions {
  readonly output: EtcdOutput;
  readonly known: KnownStore;
  readonly transactions: StoreTransactions;
  /** Creates the identity for a new store. */
  readonly newStoreId: () => string;
  /** See `EtcdCoreOptions`. */
  readonly mustExist: boolean;
  readonly refusedIndex: number;
  /** Handles a view of the store. Throws if it is a view of another store. */
  readonly viewed: (view: StoreView, mark: KnowledgeMark) => void;
  /** Called for each entry before its delivery. */
  readonly committed: (entry: Entry) => void;
  readonly hosts: ServiceHosts;
  /** Called when the watch has shown a write to the leader's key. */
  readonly leaderWritten: (keyValue: KeyValue) => void;
  /** Called when the watch has shown a question about a member's name, or an objection. */
  readonly nameWritten: (keyValue: KeyValue) => void;
  /** Called when the watch has shown that the leader asks a member to take over. */
  readonly invitationWritten: (keyValue: KeyValue) => void;
  readonly memberId: string;
  /** The snapshots on this member's disk, by digest; `undefined` if it keeps none there. */
  readonly files: ReadonlyMap<string, SnapshotFile> | undefined;
  /** See `MemberSnapshots`. */
  readonly lastResorts: ReadonlyMap<string, SnapshotFile>;
  readonly source: (() => FetchSource | undefined) | undefined;
  /** Called before the application gets a snapshot of this member's disk. */
  readonly fileFound: (file: SnapshotFile, formerIndex: number) => void;
}

/**
 * Keeps the application up to date with the log, on every member: it opens the store, loads its contents, and then
 * watches for changes.
 *
 * A load reads the head of the log, and then the entries up to it in pages. If those entries were deleted, it first
 * reads the snapshot, which `SnapshotFinder` looks for if members keep snapshots on their own disks. A new load begins
 * when a watch has ended, when entries are missing, or when the application is so far behind that its waiting entries
 * would fill the memory. Pages are read only as fast as the application handles them.
 *
 * All entries reach the application through `give`, whether they come from a page, the watch, or the leader's own
 * append. `give` drops entries that were delivered before.
 */
export class LogFollower {
  readonly #options: LogFollowerOptions;
  readonly #output: EtcdOutput;
  readonly #known: KnownStore;
  readonly #watch: LogWatch;
  readonly #finder: SnapshotFinder | undefined;
  #state: State = { type: "new" };
  /** Time limits of a start; `undefined` once the start has ended. */
  #patience: StartTimeouts | undefined = new StartTimeouts();
  /** Length of the log at the start. */
  #startIndex: number | undefined;
  /** Bytes of each entry that was delivered and is not applied, by index, and their sum. */
  readonly #waiting = new Map<number, number>();
  #waitingBytes = 0;
  #pageEntries = FIRST_PAGE_ENTRIES;
  /** The kind of obstacle to a snapshot that was last reported; `undefined` while this member has the state. */
  #obstacle: "ownDisk" | "holders" | undefined;
  /** The identities with which this member has tried to create the store. */
  readonly #offeredIds = new Set<string>();

  constructor(options: LogFollowerOptions) {
    this.#options = options;
    this.#output = options.output;
    this.#known = options.known;
    this.#watch = new LogWatch({
      ...options,
      written: (keyValues) => this.#written(keyValues),
      gone: (reason) => {
        this.#unmet("watch", reason);
        this.#pause(() => this.#readView());
      },
      unanswered: ({ message }) => this.#unmet("answers", message),
    });
    const { files } = options;
    if (files === undefined) return;
    this.#finder = new SnapshotFinder({
      ...options,
      files,
      found: (way, result) => this.#found(way, result),
      unanswered: ({ message }) => this.#unmet("answers", message),
      fetches: () => this.#patience?.searches(this.#output.now),
      missing: (problem, isOwnDisk) => this.#missing(problem, isOwnDisk),
      answered: () => this.#patience?.met("answers"),
    });
  }

  /** Whether everything that was stored at the start is applied, and a watch has been established. */
  get hasStarted(): boolean {
    return this.#patience === undefined;
  }

  /** Whether a verified watch is open, so that changes in the store arrive promptly. */
  get isLive(): boolean {
    return this.#state.type === "watching" && this.#watch.isVerified;
  }

  /** Whether this member needs a snapshot, and has failed to get it. */
  get lacksSnapshot(): boolean {
    return this.#obstacle !== undefined;
  }

  /** Bytes of entries that the application has received and not applied. */
  get waitingBytes(): number {
    return this.#waitingBytes;
  }

  get nextDeadline(): number | undefined {
    const dueMs = this.#dueMs();
    const endsAtMs = this.#patience?.endsAtMs;
    return dueMs === undefined || endsAtMs === undefined ? (dueMs ?? endsAtMs) : Math.min(dueMs, endsAtMs);
  }

  start(): void {
    this.#open();
  }

  stop(): void {
    this.#watch.end();
    this.#state = { type: "over" };
  }

  /** Delivers the new ones among these entries. Returns false if entries before them are missing. */
  give(entries: readonly Entry[]): boolean {
    const fresh: Entry[] = [];
    for (const entry of entries) {
      if (entry.index <= this.#known.committedIndex) continue;
      if (entry.index > this.#known.committedIndex + 1) break;
      this.#options.committed(entry);
      this.#known.committedIndex = entry.index;
      const byteLength = heldBytesOf(entry.payload);
      this.#waiting.set(entry.index, byteLength);
      this.#waitingBytes += byteLength;
      fresh.push(entry);
    }
    if (fresh.length > 0) this.#output.push({ type: "deliver", entries: fresh });
    return (entries.at(-1)?.index ?? 0) <= this.#known.committedIndex;
  }

  /** Notes that the application has applied entry `index`. */
  applied(index: number): void {
    for (let taken = this.#known.appliedIndex + 1; taken <= index; taken++) {
      this.#waitingBytes -= this.#waiting.get(taken) ?? 0;
      this.#waiting.delete(taken);
    }
    this.#known.appliedIndex = Math.max(this.#known.appliedIndex, index);
  }

  /** Notes that the application has the state of the snapshot. */
  restored(): void {
    if (this.#state.type !== "restoring" || !this.#state.isAsked) return;
    const { snapshot, goal } = this.#state;
    this.#patience?.restored();
    this.#obstacle = undefined;
    this.#known.committedIndex = snapshot.index;
    this.#known.appliedIndex = snapshot.index;
    this.#state = { type: "loading", goal, isAsking: false };
  }

  /** Looks for a snapshot that lets the start continue after what the application has refused, or throws the refusal. */
  refused(refusal: Refusal): void {
    const finder = this.#finder;
    // A second search would never end, because a busy cluster always has a newer snapshot.
    if (finder === undefined || finder.refusal !== undefined || this.hasStarted) throw refusal.error;
    finder.refusal = refusal;
    this.#watch.end();
    this.#waiting.clear();
    this.#waitingBytes = 0;
    this.#known.committedIndex = this.#known.appliedIndex;
    if (this.#state.type === "finding") return;
    this.#state = { type: "finding" };
    finder.begin();
  }

  /** Notes that the transfer of another member's snapshot is making progress. */
  fetching(): void {
    this.#patience?.advanced(this.#output.now);
  }

  /** Notes that another member's snapshot is on this one's disk. */
  fetched(file: SnapshotFile): void {
    this.#finder?.fetched(file);
  }

  fetchFailed(failure: string, isOwnDisk: boolean): void {
    this.#finder?.fetchFailed(failure, isOwnDisk);
  }

  /** Loads again after a file of this member could not be read. `isOwnDisk`: the file is still there. */
  readFailed(failure: string, isOwnDisk: boolean): void {
    if (this.#state.type !== "restoring") return;
    // A damaged file is reported separately. It fails the start only if every fetched file is damaged too.
    if (isOwnDisk) this.#missing(failure, true);
    else this.#patience?.lacksSnapshot(failure, true, this.#output.now);
    this.#pause(() => this.#readView(), isOwnDisk ? limits.etcdCopyRetryMs : limits.etcdRetryPauseMs);
  }

  /**
   * Loads again after a snapshot could not be read. `failure`: etcd has not answered for `limits.etcdPatienceMs`.
   * Without it, another snapshot has replaced this one.
   */
  restoreFailed(failure: RequestFailure | undefined): void {
    if (this.#state.type !== "restoring") return;
    if (failure !== undefined) this.#unmet("snapshot", failure.message, limits.etcdPatienceMs);
    this.#pause(() => this.#readView());
  }

  watched(watchId: number, events: readonly KeyValue[]): void {
    this.#watch.watched(watchId, events);
  }

  progress(watchId: number): void {
    this.#watch.progress(watchId);
  }

  watchEnded(watchId: number, failure: RequestFailure): void {
    this.#watch.ended(watchId, failure);
  }

  /** Replaces a watch that missed a change, because another endpoint may be more up to date. */
  distrustWatch(): void {
    if (this.#state.type === "watching") this.#watch.replace();
  }

  /** Performs the actions that are due. Throws if the start has taken too long. */
  tick(): void {
    this.#patience?.check(this.#output.now);
    const state = this.#state;
    switch (state.type) {
      case "pausing":
        if (this.#output.now >= state.untilMs) state.then();
        return;
      case "loading":
        if (!state.isAsking && this.#waitingBytes <= engineLimits.proposalBytesMax / 2) this.#load(state.goal);
        return;
      case "finding":
        this.#finder?.tick();
        return;
      case "restoring":
        this.#restore(state);
        return;
      case "watching":
        this.#watch.tick();
        if (this.#waitingBytes + this.#watch.heldBytes > engineLimits.proposalBytesMax) this.#reload();
        else this.#reportStarted();
        return;
      default:
    }
  }

  #open(): void {
    const { transactions, hosts, mustExist } = this.#options;
    const storeId = this.#options.newStoreId();
    const ownHosts = hosts.unwritten;
    const { mark } = this.#known;
    this.#offeredIds.add(storeId);
    this.#ask(
      mustExist ? transactions.readView(storeId) : transactions.create(storeId, ownHosts),
      () => this.#open(),
      (result) => {
        const foundId = result.succeeded ? storeId : viewOf(result).storeId;
        if (foundId === undefined && mustExist) throw noStore(transactions.keys.store);
        // The answer to an earlier attempt may have been lost.
        if (foundId !== undefined && this.#offeredIds.has(foundId)) this.#output.push({ type: "storeCreated" });
        if (!result.succeeded) {
          this.#located(result, mark);
          return;
        }
        this.#known.storeId = storeId;
        if (ownHosts !== undefined) hosts.wrote(ownHosts, result.revision);
        this.#state = { type: "loading", goal: { index: 0, revision: result.revision }, isAsking: false };
      },
    );
  }

  /** Reads the current state of the store, then loads the entries up to it. */
  #readView(): void {
    const { mark } = this.#known;
    const look = this.#options.transactions.readView(this.#known.storeId ?? "");
    this.#ask(
      look,
      () => this.#readView(),
      (result) => this.#located(result, mark),
    );
  }

  #reload(): void {
    this.#watch.end();
    this.#readView();
  }

  #located(result: TransactionResult, mark: KnowledgeMark): void {
    const view = viewOf(result);
    this.#known.storeId ??= view.storeId;
    this.#options.viewed(view, mark);
    const goal: Goal = { index: view.head ?? 0, revision: result.revision };
    // At the start a snapshot is the faster way, even if some entries before it still exist.
    if (this.#known.committedIndex === 0 && (this.#finder !== undefined || view.snapshot !== undefined)) {
      this.#restoreFrom(view.snapshot, goal);
    } else {
      this.#state = { type: "loading", goal, isAsking: false };
    }
  }

  /** Gets the state from the snapshot in etcd, or looks for the best one among the members. */
  #restoreFrom(snapshot: ClusterSnapshot | undefined, goal: Goal): void {
    if (this.#finder !== undefined) {
      this.#state = { type: "finding" };
      this.#finder.begin();
    } else if (snapshot !== undefined) {
      this.#state = { type: "restoring", snapshot, goal, isAsked: false };
    } else {
      // The snapshots are on the members' disks, but this member keeps none. The next view of the store makes it fail.
      this.#readView();
    }
  }

  /**
   * Notes that this member cannot get a snapshot at the moment, and reports it once. Throws if this fails the start.
   */
  #missing(problem: string, isOwnDisk: boolean): void {
    const obstacle = isOwnDisk ? "ownDisk" : "holders";
    if (obstacle !== this.#obstacle) this.#output.push({ type: "snapshotMissing", problem });
    this.#obstacle = obstacle;
    try {
      this.#patience?.lacksSnapshot(problem, isOwnDisk, this.#output.now);
    } catch (cause) {
      const refused = this.#finder?.refusal?.error;
      if (refused === undefined || isOwnDisk) throw cause;
      // No snapshot is lost, and the code may be the wrong one, so the refusal remains the error.
      const advice = `Start such a member first. If that is not possible: ${refused.message}`;
      throw new EngineError(refused.code, `${problem}. ${advice}`);
    }
  }

  #found(way: FinalRecoveryStep, result: TransactionResult): void {
    if (this.#state.type !== "finding") return;
    const goal: Goal = { index: viewOf(result).head ?? 0, revision: result.revision };
    if (way.type === "log") {
      this.#obstacle = undefined;
      this.#state = { type: "loading", goal, isAsking: false };
      return;
    }
    if (way.type === "file") this.#options.fileFound(way.file, way.formerIndex);
    const snapshot = way.type === "file" ? way.file : way.snapshot;
    this.#state = { type: "restoring", snapshot, goal, isAsked: false };
  }

  /** Reads the next page. Once all pages are read, watches from the revision of the load on. */
  #load(goal: Goal): void {
    if (this.#known.committedIndex >= goal.index) {
      this.#startIndex ??= goal.index;
      this.#state = { type: "watching" };
      this.#watch.begin(goal.revision);
      return;
    }
    const { storeId = "", committedIndex } = this.#known;
    const page = this.#options.transactions.page(storeId, committedIndex + 1, this.#pageEntries);
    const again = () => {
      this.#pageEntries = Math.max(1, Math.floor(this.#pageEntries / 2));
      this.#load(goal);
    };
    this.#ask(page, again, (result) => this.#paged(result, committedIndex + 1, goal));
    this.#state = { type: "loading", goal, isAsking: true };
  }

  #paged(result: TransactionResult, from: number, goal: Goal): void {
    if (!result.succeeded) {
      // The answer comes from another store, or from a member that does not know this store yet. The next read is never
      // stale, so it shows which is the case.
      this.#readView();
      return;
    }
    const view = viewOf(result);
    const { snapshot, head = 0 } = view;
    const keyValues = pageOf(result);
    const entries = keyValues.flatMap((keyValue) => this.#entriesOf(keyValue));
    const [first] = entries;
    if (first?.index === from) {
      const bytes = keyValues.reduce((sum, { value }) => sum + value.length, 0);
      const fitting = Math.floor((limits.etcdPageBytes * keyValues.length) / Math.max(1, bytes));
      this.#pageEntries = Math.max(1, Math.min(fitting, 2 * this.#pageEntries, limits.etcdPageEntriesMax));
      this.give(entries);
      this.#state = { type: "loading", goal, isAsking: false };
    } else if (this.#known.committedIndex >= from) {
      // This member leads and has appended these entries meanwhile.
      this.#state = { type: "loading", goal, isAsking: false };
    } else if (goneIndexOf(view) >= from) {
      this.#restoreFrom(snapshot, goal);
    } else if (head < from) {
      // The answer is older than the previous one. Another member of etcd may be more up to date.
      this.#output.push({ type: "rotate", of: "calls" });
      this.#pause(() => this.#load(goal));
    } else {
      const problem = `entry ${from} is missing in etcd, whose log ends with entry ${head}`;
      throw new EngineError("ERR_STORE_CORRUPT", `${problem}; restore it from a backup`);
    }
  }

  #restore(state: State & { readonly type: "restoring" }): void {
    if (state.isAsked || this.#known.appliedIndex < this.#known.committedIndex) return;
    this.#state = { ...state, isAsked: true };
    this.#output.push({ type: "restore", snapshot: state.snapshot });
  }

  /** Handles the writes that the watch shows. */
  #written(keyValues: readonly KeyValue[]): void {
    const { keys } = this.#options.transactions;
    const { now } = this.#output;
    let entries: Entry[] = [];
    for (const keyValue of keyValues) {
      if (keyValue.key === keys.heartbeat) {
        if (this.#known.sawHeartbeat(keyValue.modRevision, now)) this.#known.heardLeader(now);
      } else if (keyValue.key === keys.leader) {
        if (!this.give(entries)) {
          this.#reload();
          return;
        }
        entries = [];
        this.#options.leaderWritten(keyValue);
      } else if (keyValue.key === keys.invite) {
        this.#options.invitationWritten(keyValue);
      } else if (keyValue.key === keys.hosts) {
        this.#options.hosts.seen(keyValue, true);
      } else if (keyValue.key === keys.join || keyValue.key === keys.keep) {
        this.#options.nameWritten(keyValue);
      } else {
        entries.push(...this.#entriesOf(keyValue));
      }
    }
    if (entries.length > 0) this.#known.heardLeader(now);
    if (!this.give(entries)) this.#reload();
  }

  /**
   * The entry in a written key. It is ignored if it was delivered already, because a leader also receives its own
   * entries from the watch.
   */
  #entriesOf(keyValue: KeyValue): readonly Entry[] {
    const index = this.#options.transactions.keys.indexOf(keyValue.key);
    return index === undefined || index <= this.#known.committedIndex ? [] : [entryOf(keyValue, index)];
  }

  #reportStarted(): void {
    if (this.#patience === undefined || !this.#watch.isVerified) return;
    this.#patience.met("answers");
    this.#patience.met("watch");
    if (this.#known.appliedIndex < (this.#startIndex ?? 0)) return;
    this.#patience = undefined;
    this.#output.push({ type: "started" });
  }

  /** Sends a transaction. If the call fails, calls `again` after a pause. */
  #ask(transaction: Transaction, again: () => void, then: (result: TransactionResult) => void): void {
    const refusal = this.#finder?.refusal;
    this.#state = { type: "asking" };
    this.#output.call(transaction, (reply) => {
      // A refusal ends the load to which this answer belongs.
      if (this.#state.type === "over" || refusal !== this.#finder?.refusal) return;
      if (reply.type === "failed") {
        this.#unmet("answers", reply.failure.message);
        this.#pause(again);
      } else {
        this.#patience?.met("answers");
        then(reply.result);
      }
    });
  }

  #unmet(need: Need, message: string, forMs = 0): void {
    this.#patience?.unmet(need, message, this.#output.now - forMs);
  }

  #dueMs(): number | undefined {
    if (this.#state.type === "watching") return this.#watch.nextDeadline;
    if (this.#state.type === "finding") return this.#finder?.nextDeadline;
    return this.#state.type === "pausing" ? this.#state.untilMs : undefined;
  }

  #pause(then: () => void, pauseMs: number = limits.etcdRetryPauseMs): void {
    this.#state = { type: "pausing", untilMs: this.#output.now + pauseMs, then };
  }
}

/** The end of a load, where the watch begins. */
interface Goal {
  readonly index: number;
  readonly revision: number;
}

type State =
  | { readonly type: "new" | "asking" | "finding" | "watching" | "over" }
  | { readonly type: "pausing"; readonly untilMs: number; readonly then: () => void }
  | { readonly type: "loading"; readonly goal: Goal; readonly isAsking: boolean }
  /**
   * `isAsked`: the application has received the snapshot. Before it gets the snapshot, it must have applied all earlier
   * entries.
   */
  | {
      readonly type: "restoring";
      readonly snapshot: ClusterSnapshot | SnapshotFile;
      readonly goal: Goal;
      readonly isAsked: boolean;
    };

function noStore(key: string): EngineError {
  const problem = `etcd has no store (the key ${key} is missing), and mustExist is set`;
  const advice =
    "Restore etcd, or correct the endpoints or the prefix. Only for a new service, set CREATE_UNTIL to a time a few minutes from now, or leave out the engine's option mustExist";
  return new EngineError("ERR_STORE_REPLACED", `${problem}. ${advice}`);
}

/** The memory that a waiting entry counts for. Empty entries count too, so that their number is limited. */
export function heldBytesOf(payload: Uint8Array): number {
  return payload.length + 64;
}

/** Small enough for entries of maximum size. Later pages adapt to the size of the entries. */
const FIRST_PAGE_ENTRIES = 4;
