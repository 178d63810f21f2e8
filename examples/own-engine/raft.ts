import type { Position, RaftEntry, RaftStorage, Snapshot } from "./raft-storage.ts";

/**
 * A small Raft that stands in for yours, and knows nothing of hawser. It has elections, replication, snapshots, a check
 * of the quorum, and leadership transfer. Its members are fixed.
 */
export class Raft {
  readonly id: string;
  readonly storage: RaftStorage;
  /** A few bytes of each member. Every message carries those of its sender. */
  readonly metadata: Map<string, Uint8Array> = new Map();
  leaderId: string | undefined;
  readonly #peerIds: readonly string[];
  readonly #network: Network;
  /** What a leader knows of each follower. */
  readonly #progress = new Map<string, { nextIndex: number; matchIndex: number; round: number }>();
  readonly #votes = new Set<string>();
  /** Counts the leader's broadcasts. An answer names its round, and so shows that the leader still led then. */
  #round = 0;
  #checkedRound = 0;
  #ticksLeft = electionTicks();
  #timer: NodeJS.Timeout | undefined;
  #changed = (): void => {};

  constructor(id: string, memberIds: readonly string[], storage: RaftStorage, network: Network) {
    this.id = id;
    this.storage = storage;
    this.#peerIds = memberIds.filter((memberId) => memberId !== id);
    this.#network = network;
  }

  get isLeader(): boolean {
    return this.leaderId === this.id;
  }

  /** The last broadcast that a majority has answered. */
  get confirmedRound(): number {
    return majorityOf([this.#round, ...Array.from(this.#progress.values(), ({ round }) => round)]);
  }

  /** `changed` is called after each message, tick and proposal. */
  start(changed: () => void): void {
    this.#changed = changed;
    this.#network.listen((message) => {
      this.#receive(message);
      changed();
    });
    this.#timer = setInterval(() => {
      this.#tick();
      changed();
    }, TICK_MS);
    if (this.#peerIds.length === 0) this.#campaign();
  }

  stop(): void {
    clearInterval(this.#timer);
    this.#network.close();
    this.leaderId = undefined;
  }

  /** Appends to the leader's log, and returns the index. */
  append(data: Uint8Array): number {
    this.storage.entries.push({ term: this.storage.term, data });
    this.broadcast();
    this.#commit();
    this.#changed();
    return this.storage.lastIndex;
  }

  /** Sends each follower what it lacks, and returns the round. */
  broadcast(): number {
    const { storage } = this;
    const round = ++this.#round;
    for (const [peerId, progress] of this.#progress) {
      const snapshot = progress.nextIndex <= storage.snapshot.index ? storage.snapshot : undefined;
      const index = snapshot?.index ?? progress.nextIndex - 1;
      const previous = { index, term: storage.termAt(index) };
      const entries = storage.entriesAfter(index);
      this.#send(peerId, { type: "append", snapshot, previous, entries, commitIndex: storage.commitIndex, round });
      progress.nextIndex = storage.lastIndex + 1;
    }
    return round;
  }

  /** Asks a follower to start an election at once. */
  transferTo(peerId: string): void {
    this.#send(peerId, { type: "timeoutNow" });
  }

  #tick(): void {
    if (this.isLeader) this.broadcast();
    if (--this.#ticksLeft > 0) return;
    this.#ticksLeft = electionTicks();
    if (!this.isLeader) this.#campaign();
    else if (this.confirmedRound <= this.#checkedRound) this.leaderId = undefined;
    this.#checkedRound = this.#round;
  }

  #enterTerm(term: number): void {
    this.storage.term = term;
    this.storage.votedFor = undefined;
    this.leaderId = undefined;
    this.#votes.clear();
  }

  #campaign(): void {
    const { storage } = this;
    this.#enterTerm(storage.term + 1);
    storage.votedFor = this.id;
    this.#ticksLeft = electionTicks();
    const last = { index: storage.lastIndex, term: storage.termAt(storage.lastIndex) };
    for (const peerId of this.#peerIds) this.#send(peerId, { type: "requestVote", last });
    this.#countVote(this.id);
  }

  #countVote(voterId: string): void {
    this.#votes.add(voterId);
    if (2 * this.#votes.size <= this.#peerIds.length + 1) return;
    this.#votes.clear();
    this.leaderId = this.id;
    const nextIndex = this.storage.lastIndex + 1;
    for (const peerId of this.#peerIds) this.#progress.set(peerId, { nextIndex, matchIndex: 0, round: 0 });
    // Entries of earlier terms are committed only together with one of this term.
    this.append(new Uint8Array());
  }

  #receive({ from, term, metadata, body }: Message): void {
    if (metadata !== undefined) this.metadata.set(from, metadata);
    if (term > this.storage.term) this.#enterTerm(term);
    if (term < this.storage.term) return;
    if (body.type === "requestVote") this.#vote(from, body.last);
    else if (body.type === "vote") this.#countVote(from);
    else if (body.type === "append") this.#follow(from, body);
    else if (body.type === "appended") this.#acknowledged(from, body);
    else this.#campaign();
  }

  #vote(candidateId: string, last: Position): void {
    const { storage } = this;
    const ownTerm = storage.termAt(storage.lastIndex);
    const isUpToDate = last.term > ownTerm || (last.term === ownTerm && last.index >= storage.lastIndex);
    if (!isUpToDate || storage.votedFor !== undefined) return;
    storage.votedFor = candidateId;
    this.#ticksLeft = electionTicks();
    this.#send(candidateId, { type: "vote" });
  }

  #follow(leaderId: string, { snapshot, previous, entries, commitIndex, round }: Append): void {
    const { storage } = this;
    this.leaderId = leaderId;
    this.#ticksLeft = electionTicks();
    if (snapshot !== undefined && snapshot.index > storage.commitIndex) storage.compact(snapshot);
    const isAccepted = storage.termAt(previous.index) === previous.term;
    const matchIndex = isAccepted ? previous.index + entries.length : storage.commitIndex;
    if (isAccepted) storage.merge(previous.index, entries);
    storage.commitIndex = Math.max(storage.commitIndex, Math.min(commitIndex, matchIndex));
    this.#send(leaderId, { type: "appended", isAccepted, matchIndex, round });
  }

  #acknowledged(peerId: string, { isAccepted, matchIndex, round }: Appended): void {
    const progress = this.#progress.get(peerId);
    if (!this.isLeader || progress === undefined) return;
    progress.round = Math.max(progress.round, round);
    progress.matchIndex = Math.max(progress.matchIndex, matchIndex);
    if (!isAccepted) progress.nextIndex = matchIndex + 1;
    this.#commit();
  }

  #commit(): void {
    const { storage } = this;
    const index = majorityOf([
      storage.lastIndex,
      ...Array.from(this.#progress.values(), ({ matchIndex }) => matchIndex),
    ]);
    if (index > storage.commitIndex && storage.termAt(index) === storage.term) storage.commitIndex = index;
  }

  #send(to: string, body: Message["body"]): void {
    this.#network.send(to, { from: this.id, term: this.storage.term, metadata: this.metadata.get(this.id), body });
  }
}

/** One member's connection to the others. It may lose messages. */
export interface Network {
  listen(receive: (message: Message) => void): void;
  send(to: string, message: Message): void;
  close(): void;
}

export interface Message {
  readonly from: string;
  readonly term: number;
  readonly metadata: Uint8Array | undefined;
  readonly body:
    | { readonly type: "requestVote"; readonly last: Position }
    | { readonly type: "vote" }
    | { readonly type: "timeoutNow" }
    | Append
    | Appended;
}

interface Append {
  readonly type: "append";
  readonly snapshot: Snapshot | undefined;
  readonly previous: Position;
  readonly entries: readonly RaftEntry[];
  readonly commitIndex: number;
  readonly round: number;
}

interface Appended {
  readonly type: "appended";
  readonly isAccepted: boolean;
  readonly matchIndex: number;
  readonly round: number;
}

/** The greatest value that a majority has reached. */
function majorityOf(values: readonly number[]): number {
  return values.toSorted((a, b) => b - a)[Math.floor(values.length / 2)] ?? 0;
}

function electionTicks(): number {
  return 15 + Math.floor(15 * Math.random());
}

const TICK_MS = 10;
