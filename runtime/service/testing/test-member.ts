import type { MemberState } from "../../protocol/member/member-events.ts";
import type { CallWatcher } from "../../protocol/replicated/call-watcher.ts";
import type { ReplicatedLimits } from "../../protocol/replicated/limits.ts";
import { versionsOf } from "../../protocol/replicated/machine-versions.ts";
import { migratorOf } from "../../protocol/replicated/migrator.ts";
import { type AppliedEntry, ReplicatedState, type StateEffect } from "../../protocol/replicated/replicated-state.ts";
import type { KeyRange, SessionInfo, StateMachine } from "../../protocol/replicated/state-machine.ts";
import { restoreSnapshot, type SnapshotView, snapshotChunks } from "../../server/snapshots/snapshot.ts";
import { checkStateMachine } from "../../server/state-machine/check-state-machine.ts";
import { readSnapshotChunk } from "../../storage/engine/log-reading.ts";
import { StateMachineFault } from "./fault.ts";
import { withoutRandomness } from "./randomness-traps.ts";

/** One run of a query: its answer or the error that refused it, and what it has named in `dependOn`. */
export interface QueryRun {
  readonly answer?: Uint8Array;
  readonly error?: unknown;
  readonly dependencies: readonly (KeyRange & { readonly topic: string })[];
}

/** The bytes of a snapshot. */
export interface TestSnapshot {
  readonly index: number;
  readonly chunks: readonly Uint8Array[];
  /** The state machine's chunks, one character for each byte. They are sorted, because members may differ in their order. */
  readonly state: readonly string[];
}

/** Runs the code of a member as on another machine. */
export type Surround = <Result>(run: () => Result) => Result;

/** One instance of the state machine, under the same replicated state as in a server. */
export class TestMember implements MemberState {
  readonly stateMachine: StateMachine;
  readonly replicated: ReplicatedState;
  readonly versions: MemberState["versions"];
  readonly limits: ReplicatedLimits;
  readonly #skewMs: number;
  readonly #surround: Surround | undefined;

  /** `skewMs`: how far this member's clock is ahead. */
  constructor(stateMachine: StateMachine, limits: ReplicatedLimits, skewMs = 0, surround?: Surround) {
    checkStateMachine("the state machine", stateMachine);
    this.stateMachine = stateMachine;
    this.replicated = new ReplicatedState(stateMachine, limits);
    this.limits = limits;
    this.versions = versionsOf(stateMachine);
    this.#skewMs = skewMs;
    this.#surround = surround;
    migratorOf(stateMachine)?.watchCalls(LEFTOVER_WATCHER);
  }

  apply(entry: AppliedEntry): readonly StateEffect[] {
    return this.#run(() => this.replicated.applyEntry(entry));
  }

  query(payload: Uint8Array, session: SessionInfo): QueryRun {
    const dependencies: QueryRun["dependencies"][number][] = [];
    const dependOn = (topic: string, range?: KeyRange) => void dependencies.push({ ...range, topic });
    return this.#run(() => {
      try {
        return { answer: this.replicated.query(new Uint8Array(payload), { session, dependOn }), dependencies };
      } catch (error) {
        return { error, dependencies };
      }
    }, true);
  }

  async restore({ index, chunks }: TestSnapshot): Promise<void> {
    async function* copies(): AsyncGenerator<Uint8Array> {
      for (const chunk of chunks) yield new Uint8Array(chunk);
    }
    try {
      await restoreSnapshot(this, { index, chunks: copies() });
    } catch (cause) {
      throw new StateMachineFault(`restore() fails for the state machine's own snapshot: ${textOf(cause)}`, { cause });
    }
  }

  #run<Result>(run: () => Result, isQuery = false): Result {
    const watched = () => withoutRandomness(run, this.#skewMs, isQuery);
    return this.#surround === undefined ? watched() : this.#surround(watched);
  }
}

/** Reads a view to its end. */
export async function snapshotOf(view: SnapshotView): Promise<TestSnapshot> {
  const index = view.appliedIndex;
  const chunks: Uint8Array[] = [];
  const state: string[] = [];
  try {
    for await (const chunk of snapshotChunks(view)) chunks.push(new Uint8Array(chunk));
  } finally {
    view.sessions.return();
  }
  for (const record of chunks.flatMap((chunk) => readSnapshotChunk(chunk, index).records)) {
    if (record.type === "State") state.push(Buffer.from(record.chunk).toString("latin1"));
  }
  return { index, chunks, state: state.sort() };
}

export function textOf(error: unknown): string {
  return typeof error === "object" && error !== null && "message" in error ? String(error.message) : String(error);
}

/** A server only logs a leftover. In a test its call may be long over, so an unhandled rejection fails the run. */
const LEFTOVER_WATCHER: CallWatcher = {
  began() {},
  ended() {},
  leftBehind: ({ problem, error }) => void Promise.reject(new StateMachineFault(problem, { cause: error })),
};
