import type { WorkOutcome } from "../../../generated/log/messages.ts";
import { type ClientCodec, type Decoded, encodedResult, nameOf } from "../../client/codec.ts";
import { EXTEND, type Extensible } from "../../protocol/client/extension-calls.ts";
import type { RunningAttempt } from "../../protocol/replicated/state-effect.ts";
import type { keysOf } from "../../protocol/shared/job-notices.ts";

/**
 * The job messages of one job type. If the codec's part `work` decodes messages, the job types are their message types.
 */
export type PieceOf<Codec extends ClientCodec, Capability> =
  Decoded<Codec["work"]> extends { readonly type: string }
    ? Extract<Decoded<Codec["work"]>, { readonly type: Capability }>
    : Decoded<Codec["work"]>;

/**
 * An attempt at a job, which the test ends. To simulate a worker that hangs or dies, move the clock instead.
 * `extendAttempt` of `hawser/client` gives it more time.
 */
export interface TestAttempt<Job, Result> {
  readonly piece: Job;
  readonly workId: number;
  /** The number of the attempt, from 1. */
  readonly attempt: number;
  /** What a worker gets under these names. */
  readonly workKey?: string | undefined;
  readonly partKeys?: readonly string[] | undefined;
  /** Reports the result. Resolves with false if the attempt was already over, so that the report changed nothing. */
  done(result: Result): Promise<boolean>;
  /** Reports that the attempt has failed. Resolves like `done`. */
  fail(problem: string): Promise<boolean>;
}

export function testAttempt(
  { workId, attempt, payload, workKey, partKeys }: RunningAttempt & ReturnType<typeof keysOf>,
  codec: ClientCodec,
  report: (outcome: WorkOutcome) => Promise<boolean>,
  extend: Extensible[typeof EXTEND],
): TestAttempt<unknown, unknown> & Extensible {
  const bytes = new Uint8Array(payload);
  const job = codec.work === undefined ? bytes : codec.work.decode(bytes);
  return {
    piece: job,
    workId,
    attempt,
    workKey,
    ...(partKeys && { partKeys }),
    done: async (result) => report({ type: "Done", result: encodedResult(codec, nameOf(job) ?? "", result) }),
    fail: (problem) => report({ type: "Failed", problem }),
    [EXTEND]: extend,
  };
}
