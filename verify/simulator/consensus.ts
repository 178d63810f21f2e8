import { encodeLogMessage } from "../../generated/log/codec.ts";
import type { LogEntry } from "../../generated/log/messages.ts";
import type { Outcome } from "../../runtime/protocol/member/procedures.ts";
import type { LogFormat } from "../../runtime/protocol/replicated/log-formats.ts";
import { AmbiguousCommitError, NotLeaderError, UnavailableError } from "../../runtime/storage/engine/consensus.ts";
import type { SimulatedProcess } from "./process.ts";
import type { SessionOracle, Simulation } from "./simulation.ts";
import { check } from "./violation.ts";

/** One committed entry of the simulated log. */
export interface CommittedEntry {
  readonly index: number;
  readonly bytes: Uint8Array;
  /** The last entry that the leader had applied when it proposed this entry. */
  readonly proposedAfter: number;
}

/** An entry that a leader has proposed. */
export interface Proposal<Member> {
  readonly member: Member;
  readonly incarnation: number;
  /** The term in which it was proposed. */
  readonly term: number;
  /** The last entry that the member had applied then. */
  readonly proposedAfter: number;
  readonly entry: LogEntry;
  readonly format: LogFormat;
  ended(outcome: Outcome): void;
  /** `limbo`: the proposer was told that the result is uncertain, and the record may still enter the log. */
  state: "open" | "limbo" | "settled";
}

/** What the log needs from a member. `MemberProcess` explains each method. */
interface Voter extends SimulatedProcess {
  readonly memberId: string;
  elected(term: number, index: number): void;
  follow(term: number, leader: string | undefined): void;
  fence(): void;
  learn(index: number): void;
}

interface ConsensusWorld<Member> extends Simulation {
  readonly members: readonly Member[];
  readonly oracle: SessionOracle;
  committed(index: number, proposal: Proposal<Member>): void;
}

/**
 * A replicated log without a consensus protocol: one list that all members share, and the world chooses the leader. It
 * keeps the rules of `runtime/storage/engine/consensus.ts`, and uses every freedom that they leave. Proposals can fail, or fail
 * and be committed later. A new leader takes over some of its predecessor's open proposals. A former leader learns late
 * that it was replaced.
 */
export class Consensus<Member extends Voter> {
  readonly log: CommittedEntry[] = [];
  readonly notes: Map<string, Uint8Array> = new Map();
  term = 0;
  newestUnixMs = 0;
  /** The real leader; undefined until the next election. */
  leader: Member | undefined;
  readonly #world: ConsensusWorld<Member>;
  #open: Proposal<Member>[] = [];
  #electionDue = false;
  #lastEntryTerm = 0;
  #emptyCount = 0;

  constructor(world: ConsensusWorld<Member>) {
    this.#world = world;
  }

  get committedIndex(): number {
    return this.log.length;
  }

  /** The number of entries that are not empty. */
  get proposedCount(): number {
    return this.log.length - this.#emptyCount;
  }

  /** The first entry after `index` that is not empty. */
  entryAfter(index: number): CommittedEntry | undefined {
    const entry = this.log[index];
    return entry?.bytes.length === 0 ? this.entryAfter(entry.index) : entry;
  }

  /** Whether a member that believes it leads in this term really does. */
  isLed(member: Member, term: number): boolean {
    return this.leader === member && this.term === term;
  }

  /** Writes the first entry, as code does that has only version 1. In an older format, a leader adopts the newest later. */
  begin(): void {
    const format = this.#world.random.oneOf(5, this.#world.profile.logFormatMax);
    const service = [
      { type: "Format", format },
      { type: "Version", version: 1 },
    ] as const;
    const bytes = encodeLogMessage({ type: "LogEntry", proposedAt: 0, records: [], service }, format);
    this.log.push({ index: 1, proposedAfter: 0, bytes });
    this.#world.oracle.committed(1, 0, [], format);
  }

  propose(proposal: Proposal<Member>): void {
    const { random, profile } = this.#world;
    if (proposal.term < this.term) {
      // The proposal comes from a former leader, so its quorum refuses it.
      proposal.state = "settled";
      const failure = this.#failureOfLost();
      this.#world.after(random.around(profile.commitMs * 4), () => proposal.ended({ error: failure }));
      return;
    }
    this.#open.push(proposal);
    this.#decideLater(proposal);
  }

  /** A member has crashed. After a while another one leads. */
  crashed(member: Member): void {
    if (this.leader !== member) return;
    this.leader = undefined;
    this.electSoon();
  }

  electSoon(): void {
    if (this.#electionDue) return;
    this.#electionDue = true;
    this.#world.after(50 + this.#world.random.around(400), () => {
      this.#electionDue = false;
      if (this.leader === undefined) this.elect({ isFormerToldLate: false });
    });
  }

  /** Makes another member the leader, or any member if there is none. */
  elect({ isFormerToldLate }: { readonly isFormerToldLate: boolean }, invited?: Member): boolean {
    const { members, random } = this.#world;
    const able = members.filter(({ isUp }) => isUp);
    const next = invited ?? random.pickIfAny(able.filter((member) => member !== this.leader));
    if (next === undefined || able.length * 2 <= members.length) {
      if (this.leader === undefined) this.electSoon();
      return false;
    }
    const former = this.leader;
    this.term += 1;
    this.leader = next;
    for (const member of members) if (member !== next) member.fence();
    for (const proposal of this.#open.splice(0)) this.#inherit(proposal);
    const { term, committedIndex } = this;
    this.#world.note(() => `${next.memberId} is elected in term ${term}, from entry ${committedIndex} on`);
    next.elected(term, committedIndex);
    for (const member of members) {
      if (member === next) continue;
      const delayMs = member === former && isFormerToldLate ? random.between(500, 20_000) : random.around(50);
      this.#world.after(delayMs, () => member.follow(term, random.happens(0.9) ? next.memberId : undefined));
    }
    return true;
  }

  /** Lets another member lead in place of one that stops, and returns its name. */
  handOver(member: Member): string | undefined {
    return this.leader === member && this.elect({ isFormerToldLate: false }) ? this.leader.memberId : undefined;
  }

  /** Ends the faults: decides all uncertain proposals, and tells every member who leads. */
  settleAll(): void {
    for (const proposal of [...this.#open]) this.#settleLimbo(proposal);
    const { term, leader } = this;
    for (const member of leader === undefined ? [] : this.#world.members) {
      if (member !== leader)
        this.#world.after(this.#world.random.around(50), () => member.follow(term, leader?.memberId));
    }
  }

  #decideLater(proposal: Proposal<Member>): void {
    const { random, profile } = this.#world;
    this.#world.after(random.around(profile.commitMs), () => this.#decide(proposal));
  }

  #decide(proposal: Proposal<Member>): void {
    const { member, incarnation } = proposal;
    if (proposal.state !== "open" || this.leader !== member || member.incarnation !== incarnation) return;
    // Earlier proposals are decided first.
    if (this.#open[0] !== proposal || !this.#hasQuorum()) {
      this.#world.after(5, () => this.#decide(proposal));
      return;
    }
    const { random, profile, isCalm } = this.#world;
    if (!isCalm && random.happens(profile.unavailable)) {
      this.#world.count("proposal unavailable");
      this.#settle(proposal);
      proposal.ended({ error: new UnavailableError() });
    } else if (!isCalm && random.happens(profile.ambiguous)) {
      proposal.state = "limbo";
      proposal.ended({ error: new AmbiguousCommitError(0) });
      this.#world.after(random.around(random.oneOf(5, 2_000)), () => this.#settleLimbo(proposal));
    } else {
      this.#commit(proposal);
      proposal.ended({ value: { index: this.committedIndex } });
    }
  }

  #settleLimbo(proposal: Proposal<Member>): void {
    if (proposal.state !== "limbo") return;
    const isCommitted = this.leader === proposal.member && this.#world.random.happens(0.5);
    this.#world.count(isCommitted ? "ambiguous, committed" : "ambiguous, lost");
    if (isCommitted) this.#commit(proposal);
    else this.#settle(proposal);
  }

  /** Decides whether a new leader finds a proposal of its predecessor in enough logs. */
  #inherit(proposal: Proposal<Member>): void {
    const { state } = proposal;
    const { random } = this.#world;
    const isCommitted = random.happens(0.5);
    this.#world.count(isCommitted ? "ambiguous, committed" : "ambiguous, lost");
    if (isCommitted) this.#commit(proposal);
    else proposal.state = "settled";
    if (state === "limbo") return;
    const failure = isCommitted ? new AmbiguousCommitError(0) : this.#failureOfLost();
    this.#world.after(random.around(random.oneOf(5, 1_000)), () => proposal.ended({ error: failure }));
  }

  #failureOfLost(): Error {
    const { random, members } = this.#world;
    const leader = random.pickIfAny([undefined, ...members.map(({ memberId }) => memberId)]);
    return random.oneOf<Error>(new AmbiguousCommitError(0), new UnavailableError(), new NotLeaderError(leader));
  }

  #commit(proposal: Proposal<Member>): void {
    this.#settle(proposal);
    const { entry, format, member, proposedAfter } = proposal;
    const { proposedAt } = entry;
    const backMs = this.newestUnixMs - proposedAt;
    check(backMs <= 0, "steady time", () => `the time of ${member.memberId}'s entry goes back by ${backMs} ms`);
    this.newestUnixMs = proposedAt;
    this.#addEmptyEntries();
    const index = this.log.length + 1;
    this.log.push({ index, proposedAfter, bytes: encodeLogMessage(entry, format) });
    this.#world.committed(index, proposal);
    for (const each of this.#world.members) {
      const delayMs = each === member ? 0 : this.#world.random.around(this.#world.profile.followerDelayMs);
      each.after(delayMs, () => each.learn(index));
    }
  }

  /**
   * Begins a term with up to two empty entries. Shells drop them, so a core sees only the gap before the next entry.
   * Their number is not random, so that a seed draws the same world with and without them.
   */
  #addEmptyEntries(): void {
    const { oracle, members } = this.#world;
    if (this.#lastEntryTerm === this.term || oracle.committedEmpty === undefined) return;
    this.#lastEntryTerm = this.term;
    for (let left = (this.term + members.length) % 3; left > 0; left--) {
      this.log.push({ index: this.log.length + 1, proposedAfter: 0, bytes: new Uint8Array() });
      this.#emptyCount += 1;
      oracle.committedEmpty();
    }
  }

  #settle(proposal: Proposal<Member>): void {
    proposal.state = "settled";
    const at = this.#open.indexOf(proposal);
    if (at >= 0) this.#open.splice(at, 1);
  }

  #hasQuorum(): boolean {
    const { members } = this.#world;
    return members.filter(({ isUp }) => isUp).length * 2 > members.length;
  }
}
