import type { WorkId, WorkOptions } from "../state-machine.ts";

/** Adds jobs. The cluster counts their attempts, and gives each attempt a time limit. */
export interface Jobs<Payload = Uint8Array> {
  /**
   * Adds a job, which ends in `workDone` or `workFailed` unless it is completed or cancelled. With `typed`, the job is
   * a message of the codec's part `work`. The result and the limits are those of `Work.add`.
   */
  add(capability: string, payloadOf: (workId: WorkId) => Payload, options?: WorkOptions): WorkId | undefined;
}

/**
 * The jobs of a state machine's context.
 *
 * @example
 * ```ts
 * const workId = jobsOf(context).add("resize", () => new Uint8Array([1]), { attemptsMax: 3 });
 * ```
 */
export function jobsOf<Payload>(context: {
  readonly work: {
    add(capability: string, payloadOf: (workId: WorkId) => Payload, options: WorkOptions): WorkId | undefined;
  };
}): Jobs<Payload> {
  return { add: (capability, payloadOf, options = {}) => context.work.add(capability, payloadOf, options) };
}
