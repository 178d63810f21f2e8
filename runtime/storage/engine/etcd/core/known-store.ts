import { EngineError } from "../../consensus.ts";
import type { SeenLeader, StoreView } from "../store/store-transactions.ts";

/** What the member knew when it sent a request. An answer that shows an older state must be from another store. */
export interface KnowledgeMark {
  readonly committedIndex: number;
  readonly term: number;
}

/** The member's knowledge of the store. All values only grow, so repeated and late information changes nothing. */
export class KnownStore {
  /** The store's identity, once it is known. */
  storeId: string | undefined;
  /** Index of the newest entry that was delivered. All earlier entries were delivered too. Only the event `refused` lowers it. */
  committedIndex = 0;
  /** Index of the newest entry that the application has handled. */
  appliedIndex = 0;
  /** The last claim of the leadership, or the last resignation. */
  leader: SeenLeader | undefined;
  /** The last member that claimed the leadership, even if it has resigned since. */
  lastLeaderId: string | undefined;
  heartbeatRevision = 0;
  /** Whether the watch has shown any activity of the leader since its claim. */
  hasHeardLeader = false;
  /** Whether it has ever shown that of any leader. */
  hasHeardAnyLeader = false;
  /** When the leader was last heard from, in monotonic milliseconds. */
  signAtMs = 0;

  /** The newest term; 0 before the first. */
  get term(): number {
    return this.leader?.term ?? 0;
  }

  get mark(): KnowledgeMark {
    return { committedIndex: this.committedIndex, term: this.term };
  }

  /** Notes a leader. Returns true if this leader was not known yet. */
  sawLeader(leader: SeenLeader, nowMs: number): boolean {
    if (leader.term <= this.term) return false;
    this.leader = leader;
    this.lastLeaderId = leader.memberId ?? this.lastLeaderId;
    this.hasHeardLeader = false;
    this.signAtMs = nowMs;
    return true;
  }

  /** Notes that the watch has shown activity of the leader. */
  heardLeader(nowMs: number): void {
    this.signAtMs = nowMs;
    this.hasHeardLeader = true;
    this.hasHeardAnyLeader = true;
  }

  /** Notes a heartbeat. Returns true if this heartbeat was not known yet. */
  sawHeartbeat(revision: number, nowMs: number): boolean {
    if (revision <= this.heartbeatRevision) return false;
    this.heartbeatRevision = revision;
    this.signAtMs = nowMs;
    return true;
  }

  /**
   * Throws unless the view shows the same store at an instant after `mark`. An etcd that was emptied or restored from
   * an older backup can repeat revisions and even its own id, so only this check detects it.
   */
  check(view: StoreView, mark: KnowledgeMark): void {
    if (this.storeId !== undefined && view.storeId !== this.storeId) {
      const what = view.storeId === undefined ? "was emptied" : `holds another store, ${view.storeId}`;
      throw replaced(`etcd ${what}: this member's store was ${this.storeId}`);
    }
    if (view.head === undefined) {
      throw new EngineError("ERR_STORE_CORRUPT", "etcd has a store without a head; restore it from a backup");
    }
    if (view.head < mark.committedIndex) {
      throw replaced(`the log in etcd ends with entry ${view.head}, this member has seen entry ${mark.committedIndex}`);
    }
    if ((view.leader?.term ?? 0) < mark.term) {
      throw replaced(`the term in etcd is ${view.leader?.term ?? 0}, this member has seen term ${mark.term}`);
    }
  }
}

function replaced(problem: string): EngineError {
  const cause = "etcd was emptied, or an older backup was restored";
  return new EngineError("ERR_STORE_REPLACED", `${problem}. ${cause}; start the member again to use the current store`);
}
