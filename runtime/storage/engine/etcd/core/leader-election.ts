import type { TransactionResult } from "../client/etcd-api.ts";
import { limits } from "../limits.ts";
import {
  type ClaimConditions,
  type LeaderTerm,
  type SeenLeader,
  type StoreTransactions,
  type StoreView,
  viewOf,
} from "../store/store-transactions.ts";
import type { EtcdOutput } from "./etcd-output.ts";
import type { KnowledgeMark, KnownStore } from "./known-store.ts";
import type { ServiceHosts } from "./service-hosts.ts";

/** Options of `LeaderElection`. */
export interface LeaderElectionOptions {
  readonly output: EtcdOutput;
  readonly known: KnownStore;
  readonly transactions: StoreTransactions;
  readonly memberId: string;
  readonly electionTimeoutMs: number;
  readonly random: () => number;
  /** Handles a view of the store. Throws if it is a view of another store. */
  readonly viewed: (view: StoreView, mark: KnowledgeMark) => void;
  /**
   * Whether this member receives events from the store, and has applied and settled everything that it has received.
   */
  readonly mayCampaign: () => boolean;
  readonly hasBadDisk: () => boolean;
  /** Called when etcd has newer data than the watch has shown. */
  readonly watchIsBehind: () => void;
  readonly hosts: ServiceHosts;
  /** Called when this member becomes the leader. */
  readonly elected: () => void;
  /** Called when this member can no longer confirm that it leads. */
  readonly unconfirmed: () => void;
}

/**
 * Decides when this member claims the leadership, and sends heartbeats while it leads.
 *
 * A claim writes the leader's key, on condition that the key, the heartbeat and the head of the log are still those
 * that this member has seen. So a member whose watch is behind cannot depose a living leader, and the winner has
 * already applied every entry of earlier terms. All attempts at one claim carry the same number, by which the member
 * recognises a success whose answer was lost.
 *
 * A leader moves the leadership by naming a member in its heartbeats, and that member then claims at once. That claim
 * compares the heartbeat like any other, so the first heartbeat without the name withdraws the invitation.
 *
 * The leader's disk limits the tables of all members. So a member with a bad disk follows no invitation, and claims only
 * after all others have had their time.
 *
 * Correctness does not depend on time. If a leader steps down late or a claim comes early, the term keeps them apart,
 * because every write compares it.
 */
export class LeaderElection {
  readonly #options: LeaderElectionOptions;
  readonly #output: EtcdOutput;
  readonly #known: KnownStore;
  #role: Role = { type: "following" };
  /** A random number for each wait, so that members do not keep claiming at the same time. */
  #jitter: number;
  /** The earliest instant of the next claim after a failed one. */
  #notBeforeMs = 0;
  /** Until this time the leader is expected to be silent. */
  #pauseEndsAtMs = Number.NEGATIVE_INFINITY;
  /** The revision of the last heartbeat that has invited this member, until the member has made its claim. */
  #invitedRevision: number | undefined;

  constructor(options: LeaderElectionOptions) {
    this.#options = options;
    this.#output = options.output;
    this.#known = options.known;
    this.#jitter = options.random();
  }

  /** The term in which this member leads. */
  get leading(): LeaderTerm | undefined {
    return this.#role.type === "leading" ? this.#role : undefined;
  }

  /** Whether this member leads, and has not withdrawn its invitation yet. */
  get isInviting(): boolean {
    return this.#role.type === "leading" && this.#role.invitation !== undefined;
  }

  get isClaiming(): boolean {
    return this.#role.type === "claiming";
  }

  get nextDeadline(): number | undefined {
    const role = this.#role;
    switch (role.type) {
      case "following":
        return this.#options.mayCampaign() ? this.#electionAtMs() : undefined;
      case "claiming":
        return role.retryAtMs;
      default:
        return Math.min(this.#unconfirmedAtMs(role), role.isBeating ? Number.POSITIVE_INFINITY : role.beatAtMs);
    }
  }

  /** Performs the actions that are due. */
  tick(): void {
    const { now } = this.#output;
    const role = this.#role;
    switch (role.type) {
      case "following":
        if (this.#options.mayCampaign() && now >= this.#electionAtMs()) this.#campaign();
        return;
      case "claiming":
        if (role.retryAtMs !== undefined && now >= role.retryAtMs) this.#claim(role);
        return;
      case "leading":
        if (now >= this.#unconfirmedAtMs(role)) this.#options.unconfirmed();
        else if (!role.isBeating && now >= role.beatAtMs) this.#beat(role);
    }
  }

  /** Notes that another member has claimed the leadership, or that the leader has resigned. */
  leaderChanged(): void {
    this.#jitter = this.#options.random();
    if (this.#role.type === "claiming" && this.#role.retryAtMs !== undefined) this.follow();
  }

  /** Asks a member to take over, if this one leads. */
  invite(memberId: string, timeoutMs: number): void {
    const role = this.#role;
    if (role.type !== "leading") return;
    role.invitation = { memberId, endsAtMs: this.#output.now + timeoutMs };
    role.beatAtMs = this.#output.now;
  }

  /** Notes an invitation that the watch has shown. */
  invitationSeen({ memberId, term: revision }: SeenLeader): void {
    if (memberId === this.#options.memberId) this.#invitedRevision = revision;
  }

  expectPause(forMs: number): void {
    this.#pauseEndsAtMs = this.#output.now + forMs;
  }

  /** Stops leading or claiming. */
  follow(): void {
    this.#role = { type: "following" };
    this.#jitter = this.#options.random();
  }

  /** Notes a successful transaction that was conditional on the term and was sent at this time. */
  confirmed(sentAtMs: number, isWrite: boolean): void {
    const role = this.#role;
    if (role.type !== "leading") return;
    role.confirmedAtMs = Math.max(role.confirmedAtMs, sentAtMs);
    // A heartbeat that must write changed hosts or an invitation is not postponed.
    if (isWrite && role.invitation === undefined && this.#options.hosts.unwritten === undefined)
      role.beatAtMs = Math.max(role.beatAtMs, sentAtMs + this.#beatIntervalMs());
  }

  #beatIntervalMs(): number {
    return this.#options.electionTimeoutMs / BEATS_PER_TIMEOUT;
  }

  /** When this member claims the leadership, unless it hears from a leader first. */
  #electionAtMs(): number {
    const { electionTimeoutMs, memberId } = this.#options;
    const { leader, hasHeardLeader, lastLeaderId, heartbeatRevision, term } = this.#known;
    const hasBadDisk = this.#options.hasBadDisk();
    const isInvited = this.#invitedRevision === heartbeatRevision && heartbeatRevision > term;
    if (isInvited && !hasBadDisk) return this.#notBeforeMs;
    // A leader that resigned, or that was an earlier process of this member, need not be waited for. A living leader
    // must be waited for, even if it has this member's name: two processes with the same name, which is a mistake, must
    // not depose each other for ever. The other members do wait for an earlier process, so one with a bad disk must too.
    const isOwnTerm = leader?.memberId === memberId && !hasHeardLeader && !hasBadDisk;
    const isVacant = leader?.memberId === undefined || isOwnTerm;
    const waitMs = isVacant ? (this.#jitter * electionTimeoutMs) / 10 : electionTimeoutMs * (1 + this.#jitter / 2);
    const courtesyMs = hasBadDisk || this.#options.hosts.isDoubtful(lastLeaderId) ? electionTimeoutMs : 0;
    const silentSinceMs = isVacant ? this.#known.signAtMs : Math.max(this.#known.signAtMs, this.#pauseEndsAtMs);
    return Math.max(silentSinceMs + waitMs + courtesyMs, this.#notBeforeMs);
  }

  /**
   * When this member stops leading without a confirmation. This is twice the time after which others claim. A leader
   * that cannot reach etcd should not keep clients from the next one.
   */
  #unconfirmedAtMs(role: LeadingRole): number {
    return Math.max(role.confirmedAtMs, this.#pauseEndsAtMs) + 2 * this.#options.electionTimeoutMs;
  }

  #campaign(): void {
    const { term, heartbeatRevision, committedIndex, storeId = "" } = this.#known;
    const claiming: ClaimingRole = {
      type: "claiming",
      claim: Math.floor(this.#options.random() * Number.MAX_SAFE_INTEGER),
      grounds: { storeId, term, heartbeatRevision, head: committedIndex },
      sinceMs: this.#output.now,
      retryAtMs: undefined,
    };
    this.#role = claiming;
    this.#invitedRevision = undefined;
    this.#claim(claiming);
  }

  #claim(role: ClaimingRole): void {
    role.retryAtMs = undefined;
    const { transactions, memberId, electionTimeoutMs, hosts } = this.#options;
    const { now } = this.#output;
    const { mark } = this.#known;
    const { unwritten } = hosts;
    const transaction = transactions.claim(role.grounds, { memberId, claim: role.claim }, unwritten);
    this.#output.call(transaction, (reply) => {
      if (this.#role !== role) return;
      if (reply.type === "answered") {
        const { succeeded, revision } = reply.result;
        if (succeeded && unwritten !== undefined) hosts.wrote(unwritten, revision);
        if (succeeded) this.#won(role, revision, now);
        else this.#compared(role, reply.result, { mark, sentAtMs: now });
        return;
      }
      const isLate = this.#output.now - role.sinceMs >= electionTimeoutMs;
      if (reply.failure.reason === "unavailable" && !isLate) {
        role.retryAtMs = this.#output.now + limits.etcdRetryPauseMs;
        return;
      }
      this.follow();
      this.#notBeforeMs = this.#output.now + this.#jitter * electionTimeoutMs;
    });
  }

  /** Handles a claim whose comparison failed: an earlier attempt may have won, or the store has changed. */
  #compared(role: ClaimingRole, result: TransactionResult, { mark, sentAtMs }: Sent): void {
    const view = viewOf(result);
    const { heartbeatRevision, committedIndex } = this.#known;
    const isBehind = view.heartbeatRevision > heartbeatRevision || (view.head ?? 0) > committedIndex;
    const { leader } = view;
    this.#options.viewed(view, mark);
    if (this.#role !== role) return;
    if (leader !== undefined && leader.claim === role.claim && leader.memberId === this.#options.memberId) {
      this.#won(role, leader.term, sentAtMs);
      return;
    }
    this.follow();
    if (isBehind) this.#options.watchIsBehind();
  }

  #won(role: ClaimingRole, term: number, sentAtMs: number): void {
    const { known, transactions, memberId } = this.#options;
    const { storeId } = role.grounds;
    if (known.term > term) {
      this.follow();
      return;
    }
    known.sawLeader({ memberId, claim: role.claim, term }, this.#output.now);
    this.#role = {
      type: "leading",
      storeId,
      term,
      guard: transactions.guard(storeId, term),
      confirmedAtMs: sentAtMs,
      beatAtMs: sentAtMs + this.#beatIntervalMs(),
      isBeating: false,
      invitation: undefined,
    };
    this.#options.elected();
  }

  #beat(role: LeadingRole): void {
    role.isBeating = true;
    const { now } = this.#output;
    const { mark } = this.#known;
    const { transactions, hosts } = this.#options;
    const { unwritten } = hosts;
    const { invitation } = role;
    const invited = invitation !== undefined && now < invitation.endsAtMs ? invitation.memberId : undefined;
    this.#output.call(transactions.heartbeat(role.guard, unwritten, invited), (reply) => {
      if (this.#role !== role) return;
      role.isBeating = false;
      role.beatAtMs = now + this.#beatIntervalMs();
      if (role.invitation !== invitation) role.beatAtMs = now;
      else if (invited === undefined) role.invitation = undefined;
      else role.beatAtMs = Math.min(role.beatAtMs, invitation?.endsAtMs ?? now);
      if (reply.type === "answered") {
        const { succeeded, revision } = reply.result;
        if (succeeded && unwritten !== undefined) hosts.wrote(unwritten, revision);
        if (succeeded) this.confirmed(now, true);
        else this.#options.viewed(viewOf(reply.result), mark);
      } else if (reply.failure.reason === "noSpace") {
        // A full store accepts no claims either, so no other member could lead.
        this.confirmed(now, true);
      } else {
        role.beatAtMs = this.#output.now + limits.etcdRetryPauseMs;
      }
    });
  }
}

interface ClaimingRole {
  readonly type: "claiming";
  /** A random number that identifies this claim of the member. */
  readonly claim: number;
  readonly grounds: ClaimConditions;
  readonly sinceMs: number;
  /** When the next attempt is due; `undefined` while an attempt is in flight. */
  retryAtMs: number | undefined;
}

interface LeadingRole extends LeaderTerm {
  readonly type: "leading";
  /** When the last transaction that confirmed the term was sent. */
  confirmedAtMs: number;
  /** When the next heartbeat is due, unless another write comes first. */
  beatAtMs: number;
  isBeating: boolean;
  /** The invitation lasts until a heartbeat after `endsAtMs` has ended. */
  invitation: { readonly memberId: string; readonly endsAtMs: number } | undefined;
}

/** The member's knowledge and the time when a claim was sent. */
interface Sent {
  readonly mark: KnowledgeMark;
  readonly sentAtMs: number;
}

type Role = { readonly type: "following" } | ClaimingRole | LeadingRole;

/** Number of heartbeats within the time after which others claim. */
const BEATS_PER_TIMEOUT = 5;
