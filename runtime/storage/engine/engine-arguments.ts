import { InvalidArgumentError } from "../../protocol/shared/errors.ts";
import { isBytes } from "../../protocol/shared/own-bytes.ts";
import { limits } from "./limits.ts";

/** The problem with a payload that is proposed to an engine; `undefined` if there is none. */
export function payloadProblem(payload: unknown): InvalidArgumentError | undefined {
  if (!isBytes(payload)) {
    return new InvalidArgumentError(`payload is ${typeof payload}, not a Uint8Array`);
  }
  if (payload.length <= limits.entryBytesMax) return undefined;
  return new InvalidArgumentError(`payload is ${payload.length} bytes, the limit is ${limits.entryBytesMax}`);
}

/** The current state of an engine's snapshots. */
export interface SnapshotProgress {
  /** Whether a snapshot is being saved. */
  readonly isSaving: boolean;
  /** Index of the last snapshot; 0 if there is none. */
  readonly snapshotIndex: number;
  /** Index of the last entry that the application received. */
  readonly deliveredIndex: number;
}

/** Throws `InvalidArgumentError` unless a snapshot of the state after entry `index` can be saved now. */
export function checkSnapshot(index: number, { isSaving, snapshotIndex, deliveredIndex }: SnapshotProgress): void {
  if (isSaving) throw new InvalidArgumentError("a snapshot is being saved; wait for it before saving another");
  if (Number.isSafeInteger(index) && index > snapshotIndex && index <= deliveredIndex) return;
  const range = `above ${snapshotIndex}, the last snapshot, and at most ${deliveredIndex}, the last entry given out`;
  throw new InvalidArgumentError(`the index of a snapshot must be ${range}, not ${index}`);
}

/** `hawser/run` needs it too. In a module of the engine, the build would put that module beside the packages of `run`. */
export const DEFAULT_ETCD_PREFIX = "hawser/";
