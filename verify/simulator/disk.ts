import type { StateSummary } from "../../generated/state/messages.ts";
import type { MemberState } from "../../runtime/protocol/member/member-events.ts";
import { restoreSnapshot, viewBeside } from "../../runtime/server/snapshots/snapshot.ts";
import { snapshotOf, type TestSnapshot } from "../../runtime/service/testing/test-member.ts";
import { FaultLatch } from "../../runtime/storage/state/fault-latch.ts";
import { StoredState, tableStorageOf } from "../../runtime/storage/state/stored-state.ts";
import { HeapStore } from "../../test/support/heap-store.ts";
import type { Random } from "../shared/random.ts";

/** What a disk needs of its world. */
export interface DiskWorld {
  readonly random: Random;
  readonly isCalm: boolean;
  count(what: string): void;
}

interface Checkpoint {
  readonly snapshot: Promise<TestSnapshot>;
  readonly files: HeapStore;
  readonly summary: StateSummary;
}

/**
 * The disk of a member that keeps its rows and keys in the real `StateStore`. That store has so little memory that a few
 * changes reach every layer. Some reads fail, and only the last checkpoint survives a restart.
 */
export class SimulatedDisk {
  fault!: FaultLatch;
  readonly #world: DiskWorld;
  readonly #readFails: number;
  #state!: MemberState;
  #stored!: StoredState;
  #files!: HeapStore;
  #scratchStores: HeapStore[] = [];
  #checkpoint: Checkpoint | undefined;
  #mayFail = false;

  constructor(world: DiskWorld) {
    this.#world = world;
    this.#readFails = world.random.oneOf(0, 0.003, 0.03);
  }

  get hasFailed(): boolean {
    return this.fault.error !== undefined;
  }

  get hasCheckpoint(): boolean {
    return this.#checkpoint !== undefined;
  }

  get openScratchCount(): number {
    return this.#scratchStores.filter(({ isClosed }) => !isClosed).length;
  }

  /** Gives a new process an empty store. */
  boot(state: MemberState): void {
    this.#state = state;
    this.fault = new FaultLatch((cause) => cause as Error);
    const stored = this.open();
    state.replicated.keys.reset(stored.keys);
    tableStorageOf(state.stateMachine)?.startIn(stored);
  }

  /** Replaces the working store by an empty one, or by that of a checkpoint. */
  open(checkpoint?: Checkpoint): StoredState {
    const openScratch = () => {
      const scratch = new HeapStore(() => this.#read());
      this.#scratchStores.push(scratch);
      this.#world.count("disk: a copy spills");
      return scratch;
    };
    this.#scratchStores = [];
    this.#files = checkpoint?.files.pin() ?? new HeapStore(() => this.#read());
    const memoryBytes = this.#world.random.oneOf(200, 1_000, 8_000);
    this.#stored = new StoredState(
      { store: this.#files, fault: this.fault, memoryBytes, openScratch },
      checkpoint?.summary,
    );
    return this.#stored;
  }

  /** Runs the member's own work, and then writes a little. Reads outside of this call are those of checks, and never fail. */
  withFaults<Value>(run: () => Value): Value {
    this.#mayFail = !this.#world.isCalm;
    try {
      return run();
    } finally {
      this.#mayFail = false;
      if (!this.hasFailed && this.#world.random.happens(0.3)) this.#stored.store.write(2);
    }
  }

  /** Returns the function that completes the checkpoint. Entries may be applied before that. */
  beginCheckpoint(): () => void {
    const { store } = this.#stored;
    const files = this.#files;
    const { view, summary } = viewBeside(this.#state, this.#stored);
    return () => {
      while (!store.isAtCheckpoint) store.write(Number.POSITIVE_INFINITY);
      this.#checkpoint = { snapshot: snapshotOf(view), files: files.pin(), summary };
      store.endCheckpoint();
    };
  }

  async restoreCheckpoint(): Promise<void> {
    const checkpoint = this.#checkpoint as Checkpoint;
    this.#world.count("disk: start from a checkpoint");
    await this.restore(await checkpoint.snapshot, checkpoint);
  }

  restore({ index, chunks }: TestSnapshot, checkpoint?: Checkpoint): Promise<void> {
    async function* each(): AsyncGenerator<Uint8Array> {
      yield* chunks;
    }
    return restoreSnapshot(this.#state, { index, chunks: each() }, async () => this.open(checkpoint));
  }

  #read(): void {
    if (!this.#mayFail || !this.#world.random.happens(this.#readFails)) return;
    this.#world.count("disk: read error");
    throw new Error("a block of the simulated disk is damaged");
  }
}
