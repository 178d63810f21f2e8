import { RAISE_HEAP } from "../../protocol/replicated/limits.ts";
import { heapLimitBytes } from "../../shared/shell/heap-gauge.ts";
import { EngineError } from "../../storage/engine/consensus.ts";
import { type CheckpointRef, openManifest } from "../../storage/state/files/checkpoint-files.ts";

export interface MoveProgress {
  readonly to: "memory" | "disk";
  /** How much of the snapshot was read. */
  readonly doneBytes: number;
}

/** Reports how far a start has moved the state between memory and disk. */
export class StateMove {
  readonly #to: MoveProgress["to"];
  readonly #report: (progress: MoveProgress) => void;
  #doneBytes = 0;
  #reportAt = 0;

  constructor(to: MoveProgress["to"], report: (progress: MoveProgress) => void) {
    this.#to = to;
    this.#report = report;
  }

  read(byteLength: number): void {
    this.#doneBytes += byteLength;
    if (performance.now() < this.#reportAt) return;
    this.#reportAt = performance.now() + REPORT_MS;
    this.#report({ to: this.#to, doneBytes: this.#doneBytes });
  }
}

/** Refuses at once to load rows into a heap in which they could not grow. */
export async function checkFitsHeap(directory: string, checkpoint: CheckpointRef): Promise<void> {
  const { sums } = (await openManifest(directory, checkpoint)).state.tables;
  const neededBytes = sums.reduce((sum, { heapBytes }) => sum + heapBytes, PROCESS_BYTES) / ROWS_FRACTION;
  if (neededBytes <= heapLimitBytes()) return;
  const [needed, present] = [neededBytes, heapLimitBytes()].map((bytes) => Math.ceil(bytes / 2 ** 20));
  const problem = `in memory the rows of this store need a heap of ${needed} MiB, and this one has ${present} MiB`;
  throw new EngineError("ERR_HEAP_TOO_SMALL", `${problem}: keep STATE_STORAGE=disk, or ${RAISE_HEAP}`);
}

const REPORT_MS = 5_000;
/** As in `HeapBudget`, a server without state takes this much, and the state may fill the heap to this fraction. */
const PROCESS_BYTES = 16 * 2 ** 20;
const ROWS_FRACTION = 0.7;
