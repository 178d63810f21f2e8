import type { LogRecord, WorkOutcome } from "../../../generated/log/messages.ts";
import type { FinishWork } from "../../../generated/protocol/messages.ts";
import {
  type AnswerOf,
  type Asking,
  type BytesCodec,
  type ClientCodec,
  type CommandOf,
  decodedAnswer,
  type Encoded,
  encoded,
  type QueryOf,
  type QueryResultOf,
  type ResultOf,
  type ServerRequestOf,
} from "../../client/codec.ts";
import type { ClientStateName } from "../../protocol/client/client-observation.ts";
import { jobTypeIn, SchemaFit, type VersionedParts } from "../../protocol/client/schema-fit.ts";
import type { Job } from "../../protocol/replicated/jobs/job.ts";
import { guessableKeyProblem } from "../../protocol/replicated/keys/guessable-keys.ts";
import { keptMsOf } from "../../protocol/replicated/keys/key-time.ts";
import type { PendingServerRequest } from "../../protocol/replicated/session.ts";
import type { SessionInfo } from "../../protocol/replicated/state-machine.ts";
import { limits as endpointLimits } from "../../protocol/server/limits.ts";
import { InvalidArgumentError, RequestError, SessionError } from "../../protocol/shared/errors.ts";
import { keysOf } from "../../protocol/shared/job-notices.ts";
import { limits } from "../../protocol/shared/limits.ts";
import { checkKeys, text } from "../../shared/shell/check-options.ts";
import { type Answer, answerTo, refusedBy } from "./test-answers.ts";
import { type PieceOf, type TestAttempt, testAttempt } from "./test-attempt.ts";
import type { TestCaller } from "./test-caller.ts";
import type { TestLog } from "./test-log.ts";
import type { QueryRun } from "./test-member.ts";
import { type TestWatch, Watch } from "./test-watch.ts";
import { TestWorker } from "./test-worker.ts";

/**
 * A client of the state machine under test. Its calls fail with the errors of a real client, whose `cause` is what the
 * state machine has thrown. Calls of all sessions share a log entry if the test awaits nothing between them.
 */
export interface TestSession<Codec extends ClientCodec = BytesCodec> {
  readonly sessionId: string;
  /** `connected`, or `over` once the session has ended. */
  readonly connectionState: ClientStateName;
  /** Number of unsettled calls of `submit` and `query`. */
  readonly pendingCallCount: number;
  /** The payloads of all server requests so far, oldest first. The session acknowledges them by itself. */
  readonly serverRequests: readonly ServerRequestOf<Codec>[];
  submit<Type extends string = string>(
    command: Asking<CommandOf<Codec>, Codec["result"], Type>,
    options?: { readonly idempotencyKey?: string | undefined },
  ): Promise<AnswerOf<Codec["result"], Type, ResultOf<Codec>>>;
  query<Type extends string = string>(
    query: Asking<QueryOf<Codec>, Codec["queryResult"], Type>,
  ): Promise<AnswerOf<Codec["queryResult"], Type, QueryResultOf<Codec>>>;
  /** Resolves when the watch has its first answer. */
  watch<Type extends string = string>(
    query: Asking<QueryOf<Codec>, Codec["queryResult"], Type>,
  ): Promise<TestWatch<AnswerOf<Codec["queryResult"], Type, QueryResultOf<Codec>>>>;
  /**
   * Begins an attempt at the oldest waiting job. The attempt outlasts this session. Resolves with `undefined` if none waits.
   */
  takeWork<Capability extends string>(
    capability: Capability,
  ): Promise<
    | TestAttempt<PieceOf<Codec, Capability>, AnswerOf<Codec["workResult"], Capability, Encoded<Codec["workResult"]>>>
    | undefined
  >;
  /** Ends the session as its client does. */
  close(): Promise<void>;
  /** Ends the session as if its client had died. Sessions of a test never expire by themselves. */
  expire(): Promise<void>;
}

/**
 * Adds `takeJob` to the sessions of a service in the short form. The method is not part of `TestSession`, because tests may
 * build sessions of their own.
 */
export interface WithTakeJob<Codec extends ClientCodec> {
  /** The same as `takeWork`. */
  readonly takeJob: TestSession<Codec>["takeWork"];
}

/** The implementation of `TestSession`, without the codec's types. */
export class Session {
  readonly sessionId: string;
  readonly serverRequests: unknown[] = [];
  readonly #log: TestLog;
  readonly #codec: ClientCodec;
  readonly #keptFor: number;
  readonly #caller: TestCaller;
  readonly #watches = new Set<Watch<unknown>>();
  /** The ids of the requests without an answer, lowest first. */
  readonly #pending = new Set<number>();
  readonly #entryWaiters: (() => void)[] = [];
  #lastRequestId = 0;
  #lastServerRequestId = 0;
  #pendingCallCount = 0;

  /** `keptFor`: how long idempotency keys are kept, in milliseconds. */
  constructor(sessionId: string, log: TestLog, codec: ClientCodec, keptFor: number, caller: TestCaller) {
    this.#caller = caller;
    this.sessionId = sessionId;
    this.#log = log;
    this.#codec = codec;
    this.#keptFor = keptFor;
  }

  get connectionState(): ClientStateName {
    return this.#log.member.replicated.sessions.get(this.sessionId) === undefined ? "over" : "connected";
  }

  get pendingCallCount(): number {
    return this.#pendingCallCount;
  }

  get followsEntries(): boolean {
    return this.#watches.size + this.#entryWaiters.length > 0;
  }

  entryApplied(outbox: readonly PendingServerRequest[]): void {
    const { replicated } = this.#log.member;
    for (const { requestId, payload } of outbox) {
      // The entries of upgrades and admin commands acknowledge nothing, so a request can come again.
      if (requestId <= this.#lastServerRequestId) continue;
      this.#lastServerRequestId = requestId;
      const bytes = new Uint8Array(payload);
      this.serverRequests.push(
        this.#codec.serverRequest === undefined ? bytes : this.#codec.serverRequest.decode(bytes),
      );
    }
    for (const watch of this.#watches) watch.entryApplied(replicated.changes);
    for (const resolve of this.#entryWaiters.splice(0)) resolve();
  }

  /** Resolves when the next entry is applied. */
  nextEntry(): Promise<void> {
    this.#log.follow(this);
    return new Promise((resolve) => this.#entryWaiters.push(resolve));
  }

  isRunning({ workId, attempt }: Pick<FinishWork, "workId" | "attempt">): boolean {
    return this.#log.member.replicated.attempt(workId)?.attempt === attempt;
  }

  async submit(command: unknown, options: { readonly idempotencyKey?: string | undefined } = {}): Promise<unknown> {
    checkKeys(options, ["idempotencyKey"], "the options of submit");
    const { idempotencyKey } = options;
    const key =
      idempotencyKey === undefined
        ? undefined
        : {
            name: shortText("idempotencyKey", idempotencyKey),
            keptFor: keptMsOf(idempotencyKey, this.#keptFor),
            tenant: this.#caller.tenant,
          };
    // A session with claims stands for a user, even if the test has given it no name.
    const isAnonymous =
      this.#log.member.replicated.guard !== undefined && !this.#info.owner && this.#caller.callerContext === undefined;
    const problem = isAnonymous ? guessableKeyProblem(key?.name, endpointLimits.anonymousKeyLengthMin) : undefined;
    if (problem !== undefined) throw refusedBy("command", new Error(problem));
    const payload = this.#payloadOf(command, "command");
    const payloads = [this.#fit.payloadOf("command", payload)];
    const request = this.#request(({ requestId, ...common }) => ({
      type: "Commands",
      ...common,
      firstRequestId: requestId,
      payloads,
      key,
      caller: this.#caller.callerContext,
    }));
    const answer = await this.#counted(request);
    if (answer.result === undefined) throw answer.error && this.#explained(answer.error, "command", payload);
    return decoded(this.#codec.result, answer.result, "command");
  }

  async query(query: unknown): Promise<unknown> {
    const own = this.#payloadOf(query, "query");
    const run = this.#log.query(this.#fit.payloadOf("query", own), this.#info);
    return this.#answerOf(await this.#counted(run), own);
  }

  async watch(query: unknown): Promise<TestWatch<unknown>> {
    const own = this.#payloadOf(query, "query");
    const payload = this.#fit.payloadOf("query", own);
    const info = this.#info;
    const first = await this.#log.query(payload, info);
    this.#answerOf(first, own);
    const session = this.#log.member.replicated.sessions.get(this.sessionId);
    const run = () => this.#log.member.query(payload, session?.infoFor(this.#caller.callerContext) ?? info);
    const watch: Watch<unknown> = new Watch(
      first,
      run,
      (each) => this.#answerOf(each, own),
      () => this.#watches.delete(watch),
      Reflect.get(this.#log.member.stateMachine, "definition")?.shortForm !== undefined,
    );
    this.#watches.add(watch);
    this.#log.follow(this);
    return watch;
  }

  takeWork(capability: string): Promise<TestAttempt<unknown, unknown> | undefined> {
    return this.takeJob(capability);
  }

  async takeJob(jobType: string): Promise<TestAttempt<unknown, unknown> | undefined> {
    text("the capability", jobType);
    const { jobPort, service, jobs } = this.#log.member.replicated;
    const capability = jobPort?.names?.capability(jobType) ?? jobType;
    this.#checkWorker(capability);
    // The second request withdraws the demand, so that a job which comes later waits for the test.
    const ask = (count: number) => this.#request((common) => ({ type: "TakeWork", ...common, capability, count }));
    await Promise.all([ask(1), ask(0)]);
    const worker = new TestWorker(this.#log.member, this.#codec);
    const accepts = (job: Job) => worker.payloadOf(job) !== undefined;
    const assigned = await this.#log.takeJob(this.sessionId, capability, accepts);
    if (assigned === undefined) return undefined;
    const finish = async (outcome: WorkOutcome) => {
      if (outcome.type === "Done") withinLimit(outcome.result, "result");
      return (await this.#report(capability, { ...assigned, outcome: worker.logged(outcome) })).result !== undefined;
    };
    const { workId } = assigned;
    const keys = keysOf(
      { workId, ...jobs.keyPrefixes.keysOf(workId, jobPort?.keysOf(workId)) },
      service.identity?.storeId,
    );
    const payload = worker.payloadOf(assigned) ?? assigned.payload;
    const attempt = { ...assigned, ...keys, payload, capability: jobTypeIn(this.#codec.work, capability) };
    return testAttempt(attempt, this.#codec, finish, async ({ report, timeLeftIn }) => {
      const { result, error } = await this.#report(capability, report);
      return timeLeftIn(result ?? (error as Error));
    });
  }

  async close(): Promise<void> {
    await this.#log.propose({ type: "CloseSession", sessionId: this.sessionId, reason: "ClientShutdown" });
  }

  async expire(): Promise<void> {
    await this.#log.propose({ type: "CloseSession", sessionId: this.sessionId, reason: "Expired" });
  }

  async #counted<Result>(call: Promise<Result>): Promise<Result> {
    this.#pendingCallCount += 1;
    try {
      return await call;
    } finally {
      this.#pendingCallCount -= 1;
    }
  }

  #checkWorker(capability: string): void {
    const refusal = this.#caller.refusalOfJobs([capability]);
    if (refusal !== undefined) throw new RequestError("ERR_FORBIDDEN", "not-applied", refusal);
  }

  #report(
    capability: string,
    { workId, attempt, outcome }: Pick<FinishWork, "workId" | "attempt" | "outcome">,
  ): Promise<Answer> {
    this.#checkWorker(capability);
    return this.#request((common) => ({
      type: "FinishWork",
      ...common,
      workId,
      attempt,
      outcome,
      isGateway: true,
      caller: this.#caller.callerContext,
    }));
  }

  async #request(recordOf: (numbers: RequestNumbers) => LogRecord): Promise<Answer> {
    const { sessionId } = this;
    this.#lastRequestId += 1;
    const requestId = this.#lastRequestId;
    const [lowestPendingRequestId = requestId] = this.#pending.add(requestId);
    const effects = await this.#log.propose(recordOf({ sessionId, requestId, lowestPendingRequestId }));
    this.#pending.delete(requestId);
    const answer = answerTo(effects, sessionId, requestId);
    if (answer === undefined) throw ended();
    return answer;
  }

  #payloadOf(value: unknown, what: "command" | "query"): Uint8Array {
    return withinLimit(encoded(this.#codec[what], value, what), what);
  }

  #answerOf({ answer, error }: QueryRun, query: Uint8Array): unknown {
    if (answer === undefined) throw this.#explained(refusedBy("query", error), "query", query);
    return decoded(this.#codec.queryResult, answer, "query");
  }

  /** The `cause` is what the handler has thrown, unless a client would learn that it is too old or too new. */
  #explained(error: RequestError, kind: "command" | "query", payload: Uint8Array): RequestError {
    const isTooNew = error.refusal?.kind === "AnswerTooNew";
    return this.#fit.explained(isTooNew ? Object.assign(error, { cause: "Outdated" }) : error, kind, payload);
  }

  get #fit(): SchemaFit {
    const { callVersions, service } = this.#log.member.replicated;
    return Object.assign(new SchemaFit(this.#codec as VersionedParts), {
      server: callVersions?.schemaIn(service.version),
    });
  }

  get #info(): SessionInfo {
    const session = this.#log.member.replicated.sessions.get(this.sessionId);
    if (session === undefined) throw ended();
    return session.infoFor(this.#caller.callerContext);
  }
}

interface RequestNumbers {
  readonly sessionId: string;
  readonly requestId: number;
  readonly lowestPendingRequestId: number;
}

/** Checks a text that the log stores in at most 255 bytes. */
export function shortText(name: string, value: string): string {
  if (text(name, value).isWellFormed() && Buffer.byteLength(value) <= 255) return value;
  throw new InvalidArgumentError(`${name} must be well-formed text of at most 255 bytes`);
}

function decoded(decoder: ClientCodec["result"], bytes: Uint8Array, what: "command" | "query"): unknown {
  return decoder === undefined ? new Uint8Array(bytes) : decodedAnswer(decoder, bytes, what);
}

function ended(): SessionError {
  return new SessionError("ERR_SESSION_EXPIRED", "not-applied", "the session has ended");
}

function withinLimit(payload: Uint8Array, what: "command" | "query" | "result"): Uint8Array {
  if (payload.length <= limits.payloadBytesMax) return payload;
  const problem = `the ${what} is ${payload.length} bytes, the limit is ${limits.payloadBytesMax}`;
  throw new RequestError("ERR_PAYLOAD_TOO_LARGE", "not-applied", problem);
}
