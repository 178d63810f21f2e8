import type { WorkOutcome, WorkRequest } from "../../generated/protocol/messages.ts";
import type { ClientEvent, JobEnded } from "../protocol/client/client-events.ts";
import { checkedExtensionMs, EXTEND, type Extensible, extensionOf } from "../protocol/client/extension-calls.ts";
import { jobTypeIn } from "../protocol/client/schema-fit.ts";
import { PassingMap } from "../protocol/collections/passing-map.ts";
import { RecentMap } from "../protocol/collections/recent-map.ts";
import { InvalidArgumentError } from "../protocol/shared/errors.ts";
import { keysOf } from "../protocol/shared/job-notices.ts";
import { limits as sharedLimits } from "../protocol/shared/limits.ts";
import { wrongOption } from "../protocol/shared/option-errors.ts";
import { copyOut } from "../protocol/shared/own-bytes.ts";
import { count, describe } from "../shared/shell/check-options.ts";
import { atEndOfTurn, inMicrotask } from "../shared/shell/next-turn.ts";
import {
  type AnswerOf,
  type BytesCodec,
  type ClientCodec,
  type Decoded,
  type Encoded,
  encoded,
  encodedResult,
} from "./codec.ts";
import { limits } from "./limits.ts";

/** The options of `connect` that make a client a worker. They need version 3 of the protocol. */
export interface WorkerOptions<Codec extends ClientCodec = BytesCodec> {
  /**
   * A handler for each job type that this client runs. The session announces each name as a capability. A handler's
   * return value is the job's result. If it throws, the attempt fails.
   */
  readonly jobs?: WorkHandlers<Codec> | undefined;
  /** How many jobs the worker takes at once, of all types together. Default: 1. */
  readonly jobConcurrency?: number | undefined;
}

/** Handlers by job type. If the codec's part `work` decodes messages, the job types are their message types. */
export type WorkHandlers<Codec extends ClientCodec = BytesCodec> = [Decoded<Codec["work"]>] extends [
  { readonly type: string },
]
  ? {
      readonly [Type in Decoded<Codec["work"]>["type"]]?: WorkHandler<
        Extract<Decoded<Codec["work"]>, { readonly type: Type }>,
        AnswerOf<Codec["workResult"], Type, Encoded<Codec["workResult"]>>
      >;
    }
  : Readonly<Record<string, WorkHandler<Decoded<Codec["work"]>, Encoded<Codec["workResult"]>>>>;

/** Runs one attempt at a job. A handler whose result is bytes may also return nothing. */
export type WorkHandler<Job = Uint8Array, Result = Uint8Array> = (
  job: Job,
  attempt: WorkAttempt,
) => [Result] extends [Uint8Array] ? BytesResult<Result> | Promise<BytesResult<Result>> : Result | Promise<Result>;

/** What a handler without a codec returns. */
// biome-ignore lint/suspicious/noConfusingVoidType: `undefined` would not accept a function that returns `void`.
export type BytesResult<Bytes> = Bytes | void | KeptLiterals;

/**
 * No value has this type. TypeScript checks a handler without parameters before it knows the codec, as if its result were
 * bytes. This type stops TypeScript from widening the literals of `{ type: "Charged" }` to `string` in that case.
 */
export type KeptLiterals = { readonly [field: string]: Literal } & { readonly impossible: never };

/** A literal, or a structure of literals. */
export type Literal = "" | 0 | 0n | false | readonly Literal[] | { readonly [field: string]: Literal };

/** One attempt at a job. */
export interface WorkAttempt {
  /** The job's number within its store. It is the same in all attempts. */
  readonly workId: number;
  /**
   * The idempotency key for other services: the same in all attempts at the job, and different in every store, unless
   * the service has given the job its own key. It is `undefined` only if the server runs an older release whose stores
   * have no id.
   */
  readonly workKey?: string | undefined;
  /**
   * For a combined job: the `workKey` of each part, in the order in which `combine` received them. It needs format 3 of
   * the log.
   */
  readonly partKeys?: readonly string[] | undefined;
  /** The number of the attempt, from 1. The cluster counts the attempts of all workers. */
  readonly attempt: number;
  /** Fires at the time limit, when the job is cancelled, and when the client or its session ends. A later result is ignored. */
  readonly signal: AbortSignal;
}

/**
 * Asks for more time: the attempt's time limit ends no sooner than `timeoutMs` from now, and its `signal` follows.
 * Resolves with the milliseconds that are left. `attempt` is the second argument of a handler, or an attempt of
 * `hawser/testing`.
 *
 * Rejects with `ERR_ATTEMPT_OVER` if the attempt has ended, and with `ERR_UNSUPPORTED` if the service cannot extend
 * time limits.
 *
 * @example
 * ```ts
 * await connect({
 *   members,
 *   codec: clientCodec(),
 *   jobs: {
 *     async Fetch({ count }, attempt) {
 *       await extendAttempt(attempt, 60_000);
 *       return { type: "Fetched", count };
 *     },
 *   },
 * });
 * ```
 */
export async function extendAttempt(
  attempt: Pick<WorkAttempt, "workId" | "attempt">,
  timeoutMs: number,
): Promise<number> {
  const extend = (attempt as Partial<Extensible> | undefined)?.[EXTEND];
  if (extend === undefined) {
    throw new InvalidArgumentError("extendAttempt needs the attempt that a job handler received");
  }
  const left = await extend(extensionOf(attempt, checkedExtensionMs(timeoutMs)));
  if (typeof left !== "number") throw left;
  return left;
}

/** `WorkerOptions` for any codec. */
export type AnyWorkerOptions = Omit<WorkerOptions, "jobs"> & { readonly jobs?: unknown };

/** The handlers of a worker, after their check. */
export type CheckedHandlers = ReadonlyMap<string, WorkHandler<unknown, unknown>>;

/** Throws `InvalidArgumentError` for a wrong option. `jobsMax` is `undefined` for a client that is no worker. */
export function checkWorkerOptions(options: AnyWorkerOptions): {
  readonly handlers: CheckedHandlers;
  readonly jobsMax: number | undefined;
} {
  const { jobs, jobConcurrency } = options;
  if (jobs === undefined && jobConcurrency === undefined) return { handlers: new Map(), jobsMax: undefined };
  const entries = Object.entries(jobs ?? {}).filter(([, handler]) => handler !== undefined);
  if (entries.length === 0 || entries.some(([, handler]) => typeof handler !== "function")) {
    throw wrongOption("jobs", `is ${describe(jobs)}, it must have a function for each job type`);
  }
  const jobsMax = count("jobConcurrency", jobConcurrency, 1);
  if (jobsMax > limits.workConcurrencyMax) {
    throw wrongOption("jobConcurrency", `is ${jobsMax}, the limit is ${limits.workConcurrencyMax}`);
  }
  const handlers = new Map(entries.map(([name, handler]) => [name, (handler as WorkHandler<unknown>).bind(jobs)]));
  return { handlers, jobsMax };
}

/** Runs the application's handlers for the jobs that the session starts, and tells the session their outcomes. */
export class Worker {
  readonly #handlers: CheckedHandlers;
  readonly #codec: ClientCodec;
  readonly #step: (event: ClientEvent) => void;
  readonly #onEnded: () => void;
  readonly #running = new PassingMap<WorkRequest, AbortController>();
  /** Handlers that end in the same turn of the event loop go to the session together, so that their reports share frames. */
  #ended: JobEnded[] = [];
  /** The newest results by job. They are kept because the leader sends a job again if it cannot read the version of the result. */
  readonly #results: RecentMap<number, { readonly attempt: number; readonly result: Uint8Array }>;
  #released: Promise<void> | undefined;

  /** `onEnded` runs at the end of a turn in which handlers have ended, and must call `takeEnded`. */
  constructor(
    handlers: CheckedHandlers,
    codec: ClientCodec,
    jobsMax: number,
    step: (event: ClientEvent) => void,
    onEnded: () => void,
  ) {
    this.#onEnded = onEnded;
    // This keeps at least twice `jobsMax` results, because a resent job may arrive after other jobs have taken the free slots.
    this.#results = new RecentMap(4 * jobsMax);
    this.#handlers = handlers;
    this.#codec = codec;
    this.#step = step;
  }

  /** Keeps handlers from starting until the returned function is called. */
  hold(): () => void {
    let release!: () => void;
    this.#released = new Promise((resolve) => {
      release = resolve;
    });
    return release;
  }

  async start(request: WorkRequest, storeId: string | undefined): Promise<void> {
    const abort = new AbortController();
    this.#running.set(request, abort);
    await this.#released;
    if (!this.#running.has(request)) return;
    const kept = this.#results.get(request.workId);
    const isAgain = kept?.attempt === request.attempt;
    let outcome: WorkOutcome = isAgain
      ? { type: "Done", result: kept.result }
      : await this.#attempt(request, storeId, abort);
    if (!this.#running.delete(request)) return;
    if (outcome.type === "Done" && this.#codec.work?.answerInVersionOf !== undefined) {
      this.#results.set(request.workId, { attempt: request.attempt, result: outcome.result });
      outcome = { type: "Done", result: this.#answer(request.payload, outcome.result, isAgain) };
    }
    this.#ended.push({ type: "jobEnded", request, outcome });
    if (this.#ended.length === 1) atEndOfTurn(this.#onEnded);
  }

  /** Takes the outcomes that the session has not been told of, oldest first. */
  takeEnded(): readonly JobEnded[] {
    const ended = this.#ended;
    if (ended.length > 0) this.#ended = [];
    return ended;
  }

  /** Forgets the results of a session. In the next one, the same numbers may mean other jobs. */
  forget(): void {
    this.#results.clear();
  }

  /** Fires a handler's signal, and ignores its outcome. */
  stop(request: WorkRequest, reason: Error): void {
    this.abort(request, reason);
    this.#running.delete(request);
  }

  abort(request: WorkRequest, reason: Error): void {
    const abort = this.#running.get(request);
    // Listeners of the signal may call the client, which must not interrupt the effects of this step.
    inMicrotask(() => abort?.abort(reason));
  }

  /**
   * Transcodes the result to its job's version, if that version can represent it. Ignorable fields are dropped only if
   * the leader has sent the job again.
   */
  #answer(job: Uint8Array, result: Uint8Array, isAgain: boolean): Uint8Array {
    try {
      const { frame, readBack } = this.#codec.work?.answerInVersionOf?.(job, result) ?? {};
      const isComplete = readBack?.length === result.length && readBack.every((byte, at) => byte === result[at]);
      return frame !== undefined && (isComplete || isAgain) ? encoded(undefined, frame, "workResult") : result;
    } catch {
      return result;
    }
  }

  async #attempt(request: WorkRequest, storeId: string | undefined, abort: AbortController): Promise<WorkOutcome> {
    const { capability, payload } = request;
    const { work, workResult } = this.#codec;
    let isDecoded = false;
    let isResultInvalid: true | undefined;
    try {
      const jobType = jobTypeIn(work, capability);
      const handler = this.#handlers.get(jobType);
      if (handler === undefined) throw new Error(`the worker has no handler for ${jobType}`);
      const bytes = copyOut(payload);
      const given = this.#attemptFor(request, storeId, abort);
      const job = work === undefined ? bytes : work.decode(bytes);
      // A handler that gets bytes decodes them itself.
      isDecoded = work !== undefined;
      const result = await handler(job, given);
      // From here on, only the encoding can throw.
      isResultInvalid = true;
      const isEmpty = workResult === undefined && result === undefined;
      return { type: "Done", result: isEmpty ? new Uint8Array(0) : encodedResult(this.#codec, jobType, result) };
    } catch (error) {
      const lacksVersion =
        !isDecoded && (error as { readonly code?: unknown } | undefined)?.code === "ERR_WIRE_UNSUPPORTED_VERSION";
      return {
        type: "Failed",
        problem: problemOf(error),
        cause: lacksVersion ? "Version" : undefined,
        isResultInvalid,
      };
    }
  }

  #attemptFor(request: WorkRequest, storeId: string | undefined, abort: AbortController): WorkerAttempt {
    const { workKey, partKeys } = keysOf(request, storeId);
    const fields: Omit<WorkerAttempt, "signal"> = {
      workId: request.workId,
      workKey,
      attempt: request.attempt,
      [SIGNAL]: () => abort.signal,
      [EXTEND]: (extension) => new Promise((settle) => this.#step({ type: "extendJob", request, extension, settle })),
    };
    const all = partKeys === undefined ? fields : { ...fields, partKeys };
    return Object.defineProperty(all, "signal", SIGNAL_GETTER) as WorkerAttempt;
  }
}

/** @internal The key of the function that gives an attempt's `signal`. Node takes longer to create one than most attempts take. */
export const SIGNAL: unique symbol = Symbol("signal");

/** @internal What a handler really gets. */
export interface WorkerAttempt extends WorkAttempt, Extensible {
  [SIGNAL]: () => AbortSignal;
}

/** All attempts share the getter, because V8 turns an object with a getter of its own into a dictionary. */
const SIGNAL_GETTER = {
  enumerable: true,
  configurable: true,
  get(this: WorkerAttempt): AbortSignal {
    return this[SIGNAL]();
  },
};

/** The message of whatever a handler has thrown, as well-formed text that fits into a report. */
export function problemOf(error: unknown): string {
  const bytes = new Uint8Array(sharedLimits.refusalBytesMax);
  try {
    const { written } = new TextEncoder().encodeInto(
      String((error as Partial<Error> | undefined)?.message || error),
      bytes,
    );
    return new TextDecoder().decode(bytes.subarray(0, written));
  } catch {
    return "no reason was given";
  }
}
