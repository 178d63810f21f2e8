import type { MemberId } from "../../protocol/index.ts";
import type { Recorder } from "../../shared/telemetry/telemetry.ts";
import type {
  Application,
  ConsensusEngine,
  EngineFigures,
  Entry,
  Leadership,
  LogPosition,
  MemberNotes,
} from "../../storage/engine/consensus.ts";

/** Records how long an engine's operations take, and whether they succeeded. */
export interface EngineTimes {
  committed(seconds: number, isCommitted: boolean): void;
  applied(seconds: number): void;
  passedBarrier(seconds: number, isPassed: boolean): void;
  savedSnapshot(seconds: number, isSaved: boolean): void;
}

/** Creates the functions that record an engine's times. */
export function engineTimes(recorder: Recorder): EngineTimes {
  const committed = recorder.histogram("hawser.server.commit.duration", { outcome: "committed" });
  const notCommitted = recorder.histogram("hawser.server.commit.duration", { outcome: "failed" });
  const passed = recorder.histogram("hawser.server.read_barrier.duration", { outcome: "passed" });
  const notPassed = recorder.histogram("hawser.server.read_barrier.duration", { outcome: "failed" });
  const stored = recorder.histogram("hawser.server.snapshot.duration", { outcome: "stored" });
  const notStored = recorder.histogram("hawser.server.snapshot.duration", { outcome: "failed" });
  return {
    committed: (seconds, isCommitted) => (isCommitted ? committed : notCommitted)(seconds),
    applied: recorder.histogram("hawser.server.apply.duration", {}),
    passedBarrier: (seconds, isPassed) => (isPassed ? passed : notPassed)(seconds),
    savedSnapshot: (seconds, isSaved) => (isSaved ? stored : notStored)(seconds),
  };
}

/** An engine that measures the operations of another one. It is used only when telemetry is on. */
export class TimedEngine implements ConsensusEngine {
  readonly invite?: NonNullable<ConsensusEngine["invite"]>;
  readonly secret?: NonNullable<ConsensusEngine["secret"]>;
  readonly followerBarrier?: NonNullable<ConsensusEngine["followerBarrier"]>;
  readonly proposeFromReserve?: NonNullable<ConsensusEngine["proposeFromReserve"]>;
  readonly #engine: ConsensusEngine;
  readonly #times: () => EngineTimes;
  #snapshotBytes: number | undefined;

  /** `times` is called after each operation, and never before `start`. */
  constructor(engine: ConsensusEngine, times: () => EngineTimes) {
    this.#engine = engine;
    this.#times = times;
    if (engine.invite !== undefined) this.invite = engine.invite.bind(engine);
    if (engine.secret !== undefined) this.secret = engine.secret.bind(engine);
    if (engine.proposeFromReserve !== undefined) this.proposeFromReserve = engine.proposeFromReserve.bind(engine);
    const barrier = engine.followerBarrier?.bind(engine);
    if (barrier !== undefined)
      this.followerBarrier = () => timed(barrier(), (seconds, isDone) => times().passedBarrier(seconds, isDone));
  }

  get leadership(): Leadership {
    return this.#engine.leadership;
  }

  get committedIndex(): number | undefined {
    return this.#engine.committedIndex;
  }

  get snapshotBytesMax(): number | undefined {
    return this.#engine.snapshotBytesMax;
  }

  get notes(): MemberNotes | undefined {
    return this.#engine.notes;
  }

  get queryNotes(): ConsensusEngine["queryNotes"] {
    return this.#engine.queryNotes;
  }

  get leaderHeardAt(): number | undefined {
    return this.#engine.leaderHeardAt;
  }

  get stateHome(): ConsensusEngine["stateHome"] {
    return this.#engine.stateHome;
  }

  get keptStates(): ConsensusEngine["keptStates"] {
    return this.#engine.keptStates;
  }

  get directory(): string | undefined {
    return this.#engine.directory;
  }

  get hasHeardLeader(): boolean | undefined {
    return this.#engine.hasHeardLeader;
  }

  get isSingleMember(): boolean | undefined {
    return this.#engine.isSingleMember;
  }

  get electionTimeoutMs(): number | undefined {
    return this.#engine.electionTimeoutMs;
  }

  get logId(): string | undefined {
    return this.#engine.logId;
  }

  get savesOnEveryMember(): boolean | undefined {
    return this.#engine.savesOnEveryMember;
  }

  /** Length of the last snapshot, or of the part that the engine has read if that is longer; `undefined` before the first. */
  get snapshotBytes(): number | undefined {
    return this.#snapshotBytes;
  }

  start(application: Application): Promise<void> {
    return this.#engine.start({
      ...application,
      onEntry: (entry) => this.#onEntry(application, entry),
    });
  }

  propose(payload: Uint8Array): Promise<LogPosition> {
    return timed(this.#engine.propose(payload), (seconds, isDone) => this.#times().committed(seconds, isDone));
  }

  readBarrier(): Promise<{ readonly index: number }> {
    return timed(this.#engine.readBarrier(), (seconds, isDone) => this.#times().passedBarrier(seconds, isDone));
  }

  saveSnapshot(index: number, chunks: AsyncIterable<Uint8Array>): Promise<void> {
    const saved = this.#engine.saveSnapshot(index, this.#measured(chunks));
    return timed(saved, (seconds, isDone) => this.#times().savedSnapshot(seconds, isDone));
  }

  figures(): EngineFigures {
    return this.#engine.figures?.() ?? {};
  }

  async handOver(timeoutMs: number): Promise<MemberId | undefined> {
    return this.#engine.handOver?.(timeoutMs);
  }

  expectPause(forMs: number): void {
    this.#engine.expectPause?.(forMs);
  }

  async quarantine(index: number): Promise<void> {
    await this.#engine.quarantine?.(index);
  }

  stop(): Promise<void> {
    return this.#engine.stop();
  }

  async *#measured(chunks: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
    let byteLength = 0;
    try {
      for await (const chunk of chunks) {
        byteLength += chunk.length;
        yield chunk;
      }
      this.#snapshotBytes = byteLength;
    } finally {
      // An engine that gave up early has read only a part, which does not mean that the state has shrunk.
      this.#snapshotBytes = Math.max(this.#snapshotBytes ?? 0, byteLength);
    }
  }

  /** The measured time does not include a snapshot taken at this entry, which has its own measurement. */
  #onEntry(application: Application, entry: Entry): void | Promise<void> {
    const began = performance.now();
    const taken = application.onEntry(entry);
    this.#times().applied(secondsSince(began));
    return taken;
  }
}

async function timed<Result>(work: Promise<Result>, done: (seconds: number, isDone: boolean) => void): Promise<Result> {
  const began = performance.now();
  try {
    const result = await work;
    done(secondsSince(began), true);
    return result;
  } catch (error) {
    done(secondsSince(began), false);
    throw error;
  }
}

function secondsSince(began: number): number {
  return (performance.now() - began) / 1e3;
}
