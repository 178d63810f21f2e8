import {
  type Application,
  type ConsensusEngine,
  type Entry,
  type KeptStates,
  type Leadership,
  NotLeaderError,
} from "hawser/server";

/**
 * Simulates consensus in one process. Members share a log, and one of them leads. An entry is committed as soon as it
 * is in the log, and every member applies it in a later turn.
 */
export class SharedLog {
  readonly secret: string = crypto.randomUUID();
  readonly #entries: Entry[] = [];
  readonly #members = new Map<string, SharedLogEngine>();
  #term = 1;
  #leader: string;

  /** `leader` is the first leader. */
  constructor(leader: string) {
    this.#leader = leader;
  }

  get leader(): string {
    return this.#leader;
  }

  get length(): number {
    return this.#entries.length;
  }

  entry(index: number): Entry | undefined {
    return this.#entries[index - 1];
  }

  /** The engine of a member. */
  member(memberId: string): ConsensusEngine {
    const engine = new SharedLogEngine(this, memberId);
    this.#members.set(memberId, engine);
    return engine;
  }

  /** Makes another member the leader. Resolves when it serves. */
  async lead(memberId: string): Promise<void> {
    this.#leader = memberId;
    this.#term += 1;
    await Promise.all(Array.from(this.#members.values(), (member) => member.takeRole()));
  }

  /** Makes another member the leader, and tells only that one. */
  replaceUnnoticed(memberId: string): void {
    this.#leader = memberId;
    this.#term += 1;
    void this.#members.get(memberId)?.takeRole();
  }

  append(payload: Uint8Array): { readonly index: number; readonly term: number } {
    const position = { index: this.#entries.length + 1, term: this.#term };
    this.#entries.push({ ...position, payload });
    for (const member of this.#members.values()) void member.apply();
    return position;
  }

  /** The current role of a member. */
  roleOf(memberId: string): Leadership {
    if (memberId === this.#leader) return { role: "leader", term: this.#term };
    return { role: "follower", leader: this.#leader };
  }
}

class SharedLogEngine implements ConsensusEngine {
  readonly secret = (): string => this.#log.secret;
  /** Reads each state to its end and forgets it, because the log itself ends with the process. */
  readonly keptStates: KeptStates = {
    async keep(name, frames) {
      for await (const _ of frames);
      return name;
    },
    list: async () => [],
    async delete() {},
  };
  readonly #log: SharedLog;
  readonly #memberId: string;
  #leadership: Leadership = { role: "follower" };
  #application: Application | undefined;
  #appliedIndex = 0;
  #applying: Promise<void> | undefined;

  constructor(log: SharedLog, memberId: string) {
    this.#log = log;
    this.#memberId = memberId;
  }

  get leadership(): Leadership {
    return this.#leadership;
  }

  async start(application: Application): Promise<void> {
    this.#application = application;
    await this.takeRole();
  }

  async propose(payload: Uint8Array): Promise<{ readonly index: number; readonly term: number }> {
    if (this.#log.leader !== this.#memberId) throw new NotLeaderError(this.#log.leader);
    return this.#log.append(payload);
  }

  async readBarrier(): Promise<{ readonly index: number }> {
    if (this.#log.leader !== this.#memberId) throw new NotLeaderError(this.#log.leader);
    await this.apply();
    return { index: this.#appliedIndex };
  }

  async saveSnapshot(): Promise<void> {
    throw new Error("a log in memory needs no snapshots");
  }

  async stop(): Promise<void> {
    this.#application = undefined;
  }

  /** Announces the member's new role. A leader applies all entries first. */
  async takeRole(): Promise<void> {
    const leadership = this.#log.roleOf(this.#memberId);
    if (leadership.role === "leader") await this.apply();
    this.#leadership = leadership;
    this.#application?.onLeadership(leadership);
  }

  /** Resolves when the member has applied everything in the log. */
  apply(): Promise<void> {
    this.#applying ??= this.#applyAll();
    return this.#applying;
  }

  async #applyAll(): Promise<void> {
    await undefined;
    try {
      while (this.#application !== undefined && this.#appliedIndex < this.#log.length) {
        const entry = this.#log.entry(this.#appliedIndex + 1);
        if (entry === undefined) return;
        this.#appliedIndex += 1;
        await this.#application.onEntry(entry);
      }
    } catch (error) {
      const application = this.#application;
      this.#application = undefined;
      application?.onFatal(error as Error);
    } finally {
      // This must happen in the same step as the last check, or an entry that arrives in between is not applied.
      this.#applying = undefined;
    }
  }
}
