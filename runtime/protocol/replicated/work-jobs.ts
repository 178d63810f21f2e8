import type { WorkId, WorkOptions } from "./state-machine.ts";

/** Adds jobs: pieces of work whose attempts the cluster counts, each with a time limit. */
export interface Jobs<Piece = Uint8Array> {
  /**
   * Adds a job, which ends in `workDone` or `workFailed` unless it is completed or cancelled. With `typed`, the piece is
   * a message of the codec's part `work`. The result and the limits are those of `Work.add`.
   */
  add(capability: string, pieceOf: (workId: WorkId) => Piece, options?: WorkOptions): WorkId | undefined;
}

/**
 * The jobs of a state machine's context: `jobsOf(context).add("resize", () => payload)`. A context has no such member,
 * because programs build contexts of their own, and those must still compile.
 */
export function jobsOf<Piece>(context: {
  readonly work: {
    add(capability: string, pieceOf: (workId: WorkId) => Piece, options: WorkOptions): WorkId | undefined;
  };
}): Jobs<Piece> {
  return { add: (capability, pieceOf, options = {}) => context.work.add(capability, pieceOf, options) };
}
