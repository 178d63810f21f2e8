import { isDeepStrictEqual } from "node:util";
import {
  AmbiguousCommitError,
  type Application,
  type ConsensusEngine,
  type KeptStates,
  type Leadership,
  type LogPosition,
  type MemberNotes,
  NotLeaderError,
} from "hawser/server";
import type { Raft } from "./raft.ts";

/** Adapts a Raft to hawser. The comments name the rules of `ConsensusEngine`. */
export class RaftEngine implements ConsensusEngine {
  readonly savesOnEveryMember = true;
  readonly notes: MemberNotes = {
    post: async (note) => void this.#raft.metadata.set(this.#raft.id, note),
    read: async () => new Map(this.#raft.metadata),
  };
  readonly keptStates: KeptStates = {
    keep: async (name, frames, label) => {
      const all: Uint8Array[] = [];
      for await (const frame of frames) all.push(frame);
      this.#raft.storage.kept.set(name, { frames: all, label });
      return `${name} of ${this.#raft.id}`;
    },
    list: async () =>
      [...this.#raft.storage.kept].flatMap(([name, { label }]) =>
        label === undefined ? [] : { name, label, place: `${name} of ${this.#raft.id}` },
      ),
    delete: async (name) => void this.#raft.storage.kept.delete(name),
  };
  leadership: Leadership = { role: "follower" };
  readonly #raft: Raft;
  readonly #secret: string;
  /** Each of these runs after every change, and settles a promise when its time has come. */
  readonly #waiters = new Set<() => void>();
  #application: Application | undefined;
  #applied: LogPosition = { index: 0, term: 0 };
  #delivery: Promise<void> = Promise.resolve();
  #isStopped = false;

  constructor(raft: Raft, secret: string) {
    this.#raft = raft;
    this.#secret = secret;
  }

  secret(): string {
    return this.#secret;
  }

  get committedIndex(): number {
    return this.#raft.storage.commitIndex;
  }

  async start(application: Application): Promise<void> {
    this.#application = application;
    await this.#deliver(application);
    if (this.#isStopped) return;
    this.#raft.start(() => {
      // Rule 8: the role is announced before further entries are delivered.
      this.#changed();
      this.#delivery = this.#delivery
        .then(() => this.#deliver(application))
        .catch((error: Error) => {
          this.#halt();
          application.onFatal(error);
        });
    });
  }

  async propose(payload: Uint8Array): Promise<LogPosition> {
    const term = this.#ledTerm();
    const index = this.#raft.append(payload);
    if (await this.#whileLeading(() => this.committedIndex >= index)) return { index, term };
    // Rules 2 and 3: the next leader may still commit the entry, so it is neither refused nor proposed again.
    throw new AmbiguousCommitError(index);
  }

  async readBarrier(): Promise<{ readonly index: number }> {
    this.#ledTerm();
    const index = this.committedIndex;
    // Rule 7: only a majority can confirm that no other member leads.
    const round = this.#raft.broadcast();
    if (await this.#whileLeading(() => this.#raft.confirmedRound >= round && this.#applied.index >= index))
      return { index };
    throw new NotLeaderError(this.#raft.leaderId);
  }

  async saveSnapshot(index: number, source: AsyncIterable<Uint8Array>): Promise<void> {
    const { storage } = this.#raft;
    const chunks = [];
    for await (const chunk of source) chunks.push(new Uint8Array(chunk));
    storage.compact({ index, term: storage.termAt(index), chunks });
  }

  async invite(memberId: string, timeoutMs: number): Promise<string | undefined> {
    const raft = this.#raft;
    const endsAt = performance.now() + timeoutMs;
    const successor = () => (raft.isLeader ? undefined : raft.leaderId);
    raft.transferTo(memberId);
    await this.#when(
      () => successor() !== undefined,
      () => this.#isStopped || performance.now() >= endsAt,
    );
    return successor();
  }

  async stop(): Promise<void> {
    this.#halt();
    await this.#delivery;
  }

  /** Rule 1: one call at a time, in order. Raft's no-ops are passed on as they are. */
  async #deliver(application: Application): Promise<void> {
    const { storage } = this.#raft;
    while (!this.#isStopped && this.#applied.index < storage.commitIndex) {
      const index = this.#applied.index + 1;
      const entry = storage.entryAt(index);
      if (entry === undefined) {
        const { snapshot } = storage;
        await application.onSnapshot({ index: snapshot.index, chunks: copiesOf(snapshot.chunks) });
        this.#applied = snapshot;
      } else {
        await application.onEntry({ index, term: entry.term, payload: new Uint8Array(entry.data) });
        this.#applied = { index, term: entry.term };
      }
      this.#changed();
    }
  }

  #changed(): void {
    const leadership = this.#role();
    if (!isDeepStrictEqual(leadership, this.leadership)) {
      this.leadership = leadership;
      this.#application?.onLeadership(leadership);
    }
    for (const waiter of this.#waiters) waiter();
  }

  #role(): Leadership {
    const { isLeader, leaderId, storage } = this.#raft;
    if (!isLeader) return { role: "follower", leader: leaderId };
    // Rule 5: once the no-op of this term is applied, all earlier entries are too.
    return this.#applied.term === storage.term ? { role: "leader", term: storage.term } : { role: "follower" };
  }

  #ledTerm(): number {
    if (this.leadership.role !== "leader") throw new NotLeaderError(this.leadership.leader);
    return this.leadership.term;
  }

  #whileLeading(isDone: () => boolean): Promise<boolean> {
    return this.#when(isDone, () => this.leadership.role !== "leader");
  }

  /** Resolves with true when `isDone` holds, or with false when `hasFailed` does. */
  #when(isDone: () => boolean, hasFailed: () => boolean): Promise<boolean> {
    return new Promise((resolve) => {
      const waiter = () => {
        if (!hasFailed() && !isDone()) return;
        this.#waiters.delete(waiter);
        resolve(!hasFailed());
      };
      this.#waiters.add(waiter);
      waiter();
    });
  }

  #halt(): void {
    if (this.#isStopped) return;
    this.#isStopped = true;
    this.#raft.stop();
    this.#changed();
  }
}

/** The application may change the bytes that it gets. */
async function* copiesOf(chunks: readonly Uint8Array[]): AsyncIterable<Uint8Array> {
  for (const chunk of chunks) yield new Uint8Array(chunk);
}
