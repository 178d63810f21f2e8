import type { Position, WorkOutcome, WorkRequest } from "../../generated/protocol/messages.ts";
import { decodeExtensionMessage } from "../../generated/work-extension/web-codec.ts";
import { extensionOf } from "../protocol/client/extension-calls.ts";
import { GatewayJobs, type IsAttemptOver } from "../protocol/client/gateway-jobs.ts";
import { bugDetail } from "../protocol/shared/bug-detail.ts";
import { isRequestError, RequestError } from "../protocol/shared/errors.ts";
import { hasDefaultKey, keysOf, recallNotice } from "../protocol/shared/job-notices.ts";
import { refusalsCapability } from "../protocol/shared/overload.ts";
import { copyOut } from "../protocol/shared/own-bytes.ts";
import type { TraceContext } from "../protocol/shared/trace-context.ts";
import { inMicrotask } from "../shared/shell/next-turn.ts";
import { Client } from "./client.ts";
import type { BytesCodec } from "./codec.ts";
import {
  type CallOptions,
  type CheckedConnectOptions,
  type ConnectOptions,
  checkConnectOptions,
  type SubmitOptions,
} from "./options.ts";
import { problemOf } from "./worker.ts";

/**
 * Connects a client that acts for many callers. Servers accept its requests only if they know it as their gateway.
 * `onJob` is called once for each attempt that the cluster assigns after `takeWork`. An attempt that is over has the
 * `timeout` 0.
 */
export async function connectGateway(
  options: ConnectOptions,
  onJob: (job: TakenJob) => void,
  isAttemptOver?: IsAttemptOver,
): Promise<Gateway> {
  const takeWork: CheckedConnectOptions["takeWork"] = ({ request, storeId, seen }) => {
    const { workId, attempt, capability, timeout } = request;
    const keys = keysOf(request, storeId);
    const payload = copyOut(request.payload);
    const parts = request.parts?.some((part) => !hasDefaultKey(part)) && { hasOwnPartKeys: true };
    const own = {
      workId,
      attempt,
      capability,
      payload,
      timeout,
      seen,
      ...keys,
      ...parts,
    };
    // Without an answer the attempt ends at its time limit.
    const handBack = () =>
      void opening.then((gateway) => gateway.finishWork(own, { type: "Returned" })).catch(() => {});
    // The callback may call the client, which must not interrupt the effects of this step.
    inMicrotask(capability === recallNotice ? handBack : () => onJob(own));
  };
  // A command that had to wait for capacity would hold up those of all other callers, so the leader refuses it instead.
  const capabilities = { ...options.capabilities, [refusalsCapability]: "1" };
  let jobs: GatewayJobs | undefined;
  const opening = Client.open<BytesCodec>({
    ...checkConnectOptions({ ...options, capabilities }),
    takeWork,
    gatewayJobs(start) {
      jobs = new GatewayJobs(start, isAttemptOver);
      return jobs;
    },
  }).then((client) => new Gateway(client, (capability) => jobs?.awaits(capability) === true));
  return await opening;
}

/** An attempt that a gateway has received. */
export interface TakenJob extends Pick<WorkRequest, "workId" | "attempt" | "capability" | "payload"> {
  /** The milliseconds that were left when the job arrived. */
  readonly timeout: number | undefined;
  /** The job's idempotency key for other services; `undefined` if the leader has not named its store. */
  readonly workKey: string | undefined;
  /** The keys of the parts of a combined job. */
  readonly partKeys?: readonly string[];
  readonly hasOwnPartKeys?: boolean;
  /** The newest entry that the gateway had seen when the job arrived. */
  readonly seen?: Position | undefined;
}

/** The answer to a command. */
export interface Submitted {
  readonly result: Uint8Array;
  /** Whether the result is that of an earlier command with the same key. */
  readonly isRepeated: boolean;
}

/** The requests that only a gateway makes. For queries and watches, pass `caller` to the methods of `client`. */
export class Gateway {
  readonly client: Client;
  /** Whether a job of this type has arrived, and is passed on as soon as the leader has its confirmation. */
  readonly awaitsJobs: (capability: string) => boolean;

  constructor(client: Client, awaitsJobs: (capability: string) => boolean) {
    this.client = client;
    this.awaitsJobs = awaitsJobs;
  }

  async submit(command: Uint8Array, options: SubmitOptions, trace?: TraceContext): Promise<Submitted> {
    let isRepeated = false;
    const repeated = (): void => {
      isRepeated = true;
    };
    const result = await this.client.request(command, options, { repeated, trace });
    return { result, isRepeated };
  }

  /** Sets how many more jobs of a type the session wants. A renewed session begins with 0. */
  async takeWork(capability: string, count: number, options: CallOptions = {}): Promise<void> {
    const request = { type: "TakeWork", capability, count: Math.min(count, COUNT_MAX) } as const;
    await this.client.request(new Uint8Array(0), options, { request });
  }

  /** Extends the time limit of an attempt, which any gateway may have taken. Resolves and rejects like `extendAttempt`. */
  async extendJob(
    attempt: Pick<WorkRequest, "workId" | "attempt">,
    timeoutMs: number,
    options: CallOptions = {},
  ): Promise<number> {
    const { report: request, timeLeftIn } = extensionOf(attempt, timeoutMs);
    const left = timeLeftIn(
      await this.client.request(new Uint8Array(0), options, { request }).catch((error: Error) => error),
    );
    if (typeof left !== "number") throw left;
    return left;
  }

  /**
   * Ends an attempt, which any gateway may have taken. Resolves with false if the attempt was already over. Rejects with the
   * cause `Mistake` if the handler of the result has a bug.
   */
  async finishWork(
    { workId, attempt }: Pick<WorkRequest, "workId" | "attempt">,
    given: WorkOutcome,
    options: CallOptions = {},
  ): Promise<boolean> {
    const result = given.type === "Done" ? copyOut(given.result) : new Uint8Array(0);
    let outcome = given;
    if (given.type === "Done") outcome = { type: "Done", result };
    else if (given.type === "Failed") outcome = { ...given, problem: problemOf(given.problem) };
    let answer: Uint8Array;
    try {
      answer = await this.client.request(result, options, {
        request: { type: "FinishWork", workId, attempt, outcome },
      });
    } catch (error) {
      if (isRequestError(error) && error.cause === "AttemptOver") return false;
      throw error;
    }
    if (answer.length === 0 || decodeExtensionMessage(answer).message.type !== "Mistake") return true;
    throw new RequestError("ERR_ATTEMPT_OVER", "applied", `the attempt has ended, but ${bugDetail}`, {
      cause: "Mistake",
    });
  }
}

/** The greatest value of `TakeWork.count`. */
const COUNT_MAX = 0xffff;
