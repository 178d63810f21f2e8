import { hasJobParts, hasServiceState } from "../../../protocol/replicated/format-features.ts";
import { jobsOf } from "../../../protocol/replicated/jobs/jobs-of.ts";
import type { ApplyContext, WorkContext, WorkId, WorkOptions } from "../../../protocol/replicated/state-machine.ts";
import { type SystemCalls, systemCallsOf } from "../../../protocol/replicated/system-calls.ts";
import { ownError } from "../../../protocol/shared/own-errors.ts";
import { checkKeys, flag } from "../../../shared/shell/check-options.ts";
import { hasFormerRules } from "../../../wire/stored-rules.ts";
import { type Random, RandomStreams, randomOf } from "../calls/random.ts";
import { existsIn, type Message, type TimerDefinition } from "../definition.ts";
import { ignoresCancelOptions } from "../old-formats/former-rules.ts";
import { requireSystemTables } from "../old-formats/without-system-tables.ts";
import type { Context } from "../service-code.ts";
import { jobTimer, tooManyJobs } from "../system/system-jobs.ts";
import type { SystemRules } from "../system/system-rules.ts";
import type { JobKeyOption } from "../system/system-types.ts";
import { JOB_STATE, JOB_STATES, type JobState } from "./job-state.ts";
import { timerName } from "./timer-names.ts";
import type { Transactor } from "./transactor.ts";

type Actions = Pick<Context, "timers" | "work" | "send">;

/** The timers, jobs, server requests, ids and randomness of handlers. One object serves all calls, so a call creates no functions. */
export class ServiceActions implements Actions {
  /** How many jobs without a key of their own the handlers have added. */
  keylessJobCount = 0;
  readonly timers: Actions["timers"];
  readonly work: Actions["work"];
  readonly send: Actions["send"];
  readonly random: Random;
  /** The number of ids that the running transaction has drawn. */
  #drawnIds = 0;
  /** The same for random bytes. */
  #drawnBytes = 0;
  readonly #streams = new RandomStreams();
  /** The running transaction notes each id that it draws or gives to a job, so that a field too narrow for one gets its advice. */
  readonly #newIds: number[] = [];
  readonly #calls: Transactor;
  readonly #rules: SystemRules;

  constructor(calls: Transactor, rules: SystemRules) {
    const { definition, messages } = calls.code;
    this.#calls = calls;
    this.#rules = rules;
    this.random = randomOf((length) => {
      const bytes = this.#streams.take(calls.context, length);
      this.#drawnBytes += length;
      return bytes;
    });
    this.timers = Object.fromEntries(definition.timers.map((timer) => [timer.name, this.#timer(timer)]));
    const work: Actions["work"] = {
      add: (job: Message, options?: WorkOptions & JobKeyOption) => this.#noted(this.#addWithKey(job, options)),
      cancel: (workId, options) => this.#cancelJob(workId, options),
      inOrder: (orderingKey, job, options) => {
        if (Object.keys(Object(options ?? {})).some((name) => name !== "key") || typeof (options ?? {}) !== "object")
          throw ownError(new TypeError("work.inOrder takes no options but key: write them beside the handler"));
        const { jobs } = this.#system("work.inOrder");
        if (options?.key === undefined) this.keylessJobCount += 1;
        return this.#noted(this.#withKey(options?.key, () => jobs.inOrder(orderingKey, job)));
      },
      retry: (workId, options) => this.#system("work.retry").jobs.retry(this.#openJob(workId), options),
    };
    this.work = Object.assign(work, { [JOB_STATE]: (workId: WorkId) => this.#stateOf(workId, "jobState") });
    this.send = (sessionId, request) =>
      calls.context.send(sessionId, messages.codec("serverRequest").encode(request as Message, calls.schemaVersion));
  }

  readonly newId = (): number => {
    const system = systemCallsOf(this.#calls.context);
    // Format 1 stores no counter, and gives each entry a fixed range of ids.
    if (!hasServiceState(system.logFormat()))
      throw ownError(new TypeError("newId needs format 2 of the log: run `hawser upgrade`"));
    this.#drawnIds += 1;
    return this.#noted(system.nextId());
  };

  /** Call this when a transaction begins. */
  forgetDraws(): void {
    this.#drawnIds = 0;
    this.#drawnBytes = 0;
    if (this.#newIds.length > 0) this.#newIds.length = 0;
  }

  /** Whether the running transaction was given this number as an id, of its own or of a job. */
  isId(number: number): boolean {
    const context: ApplyContext & Partial<WorkContext> = this.#calls.context;
    return number === context.id || number === context.workId || this.#newIds.includes(number);
  }

  /**
   * Call this when a transaction has thrown. Members may have stopped its handler at different points, as at a stack
   * overflow, so the ids that it has drawn must not count.
   */
  returnIds(): void {
    if (this.#drawnIds > 0) systemCallsOf(this.#calls.context).returnIds(this.#drawnIds);
  }

  /** Lets a repetition of the running transaction draw the same ids and random values. */
  returnDraws(): void {
    this.returnIds();
    if (this.#drawnBytes > 0) this.#streams.rewind(this.#calls.context, this.#drawnBytes);
  }

  #noted(id: number): number {
    this.#newIds.push(id);
    return id;
  }

  #timer(timer: TimerDefinition): Actions["timers"][string] {
    const calls = this.#calls;
    return {
      set: (key, atUnixMs) => {
        const { timers } = calls.context;
        const name = this.#settable(timer, key);
        timers.set(name, atUnixMs);
        this.#rules.timers.forget(name);
      },
      cancel: (key) => {
        const { timers } = calls.context;
        const name = this.#changedTimer(timer, key);
        const hasWaited = this.#rules.timers.forget(name);
        return timers.cancel(name) || hasWaited;
      },
      repeat: (key, repetition) => this.#system("repeat").timers.repeat(this.#settable(timer, key), repetition),
      get: (key) => this.#system("get of a timer").timers.get(this.#openTimer(timer, key)),
    };
  }

  /** The name of a timer. Throws unless the active version has the timer. */
  #settable(timer: TimerDefinition, key: unknown): string {
    const { schemaVersion } = this.#calls;
    if (!existsIn(schemaVersion, timer)) {
      throw ownError(
        new TypeError(`the timer ${timer.name} cannot be set: version ${schemaVersion} of the schema lacks it`),
      );
    }
    return this.#changedTimer(timer, key);
  }

  #changedTimer(timer: TimerDefinition, key: unknown): string {
    const name = this.#openTimer(timer, key);
    this.#rules.migrations.undoLog.recordTimer(name);
    return name;
  }

  #openTimer(timer: TimerDefinition, key: unknown): string {
    const name = timerName(timer, key);
    this.#rules.waiting.checkOpen(name, "timer");
    return name;
  }

  #stateOf(workId: WorkId, what: string): JobState | undefined {
    const system = this.#format3(what);
    const replicated = (id: WorkId): JobState | undefined => {
      const job = system.job(id);
      return (
        job && { state: JOB_STATES[job.stage], attempts: job.begun, mayHaveRun: job.begun > 0 || system.mayHaveRun(id) }
      );
    };
    if (typeof workId !== "number") throw ownError(new TypeError(`${what} needs a number as the id of the job`));
    if (!Number.isSafeInteger(workId)) return undefined;
    return this.#rules.jobs.stateOf(this.#openJob(workId), replicated);
  }

  #cancelJob(workId: WorkId, options: { readonly unlessStarted?: boolean | undefined } | undefined): boolean {
    if (options !== undefined && !ignoresCancelOptions(options, this.#calls.context)) {
      if (typeof options !== "object")
        throw ownError(new TypeError("the options of cancel must be an object, such as { unlessStarted: true }"));
      checkKeys(options, ["unlessStarted"], "the options of cancel");
      const { unlessStarted = false } = options;
      if (flag("unlessStarted", unlessStarted) && this.#stateOf(workId, "unlessStarted")?.mayHaveRun !== false)
        return false;
    }
    const { jobs, migrations } = this.#rules;
    const isCancelled = jobs.cancel(this.#openJob(workId));
    if (isCancelled && migrations.undoLog.isRecording) migrations.undoLog.cancelledJobs += 1;
    return isCancelled;
  }

  #openJob(workId: WorkId): WorkId {
    // An id in another type would find no job, which then runs although it was cancelled.
    if ((typeof workId === "string" || typeof workId === "bigint") && !hasFormerRules())
      throw ownError(new TypeError(`the id of a job must be a number, not a ${typeof workId}`));
    if (Number.isSafeInteger(workId)) this.#rules.waiting.checkOpen(jobTimer(workId), "job");
    return workId;
  }

  #addWithKey(job: Message, options: (WorkOptions & JobKeyOption) | undefined): WorkId {
    if (options?.key === undefined) {
      this.keylessJobCount += 1;
      return this.#addJob(job, options);
    }
    const { key, ...others } = options;
    return this.#withKey(key, () => this.#addJob(job, others));
  }

  #withKey(key: string | undefined, add: () => WorkId): WorkId {
    if (key === undefined) return add();
    const { jobs } = this.#system("the key of a job");
    this.#format3("the key of a job");
    // Workers put the key into HTTP headers, which lose spaces at their ends and have no agreed encoding.
    if (typeof key !== "string" || !/^[!-~]([ -~]{0,253}[!-~])?$/.test(key)) {
      const rule = "1 to 255 printable characters of ASCII, without a space at either end";
      throw ownError(
        new TypeError(`the key of a job must have ${rule}: encodeURIComponent or a hash makes any text fit`),
      );
    }
    const workId = add();
    try {
      jobs.setKey(workId, key);
    } catch (error) {
      // A handler may catch the error of full tables, and the job must not run with another key then.
      jobs.cancel(workId);
      throw error;
    }
    return workId;
  }

  #format3(what: string): SystemCalls {
    const system = systemCallsOf(this.#calls.context);
    if (hasJobParts(system.logFormat())) return system;
    throw ownError(
      new TypeError(`${what} needs format 3 of the log: run \`hawser upgrade\`, or call \`upgrade()\` on the leader`),
    );
  }

  #addJob(job: Message, options: WorkOptions | undefined): WorkId {
    const { context, code, schemaVersion } = this.#calls;
    const payload = code.messages.codec("work").encode(job, schemaVersion);
    const usual = code.jobOptionsIn(this.#calls, job.type);
    this.#rules.jobs.checkFailures(job.type, payload.length);
    let limit: "workPendingMax" | "workPendingBytesMax" = "workPendingMax";
    // The queue asks for the payload only if it has capacity for one more job.
    const payloadOf = () => {
      limit = "workPendingBytesMax";
      return payload;
    };
    // A delay or a time in the place of the options would be ignored.
    if (options !== undefined && Object.prototype.toString.call(options) !== "[object Object]" && !hasFormerRules())
      throw ownError(new TypeError("the options of a job must be an object, such as { delayMs: 1000 }"));
    const given = options === undefined ? usual : overridden(usual, options);
    const capability = code.jobNames.capability(job.type);
    const workId = jobsOf(context).add(capability, payloadOf, given);
    if (workId === undefined) throw tooManyJobs(context, limit, capability);
    return workId;
  }

  #system(what: string): SystemRules {
    requireSystemTables(this.#calls.database, this.#calls.context, what);
    return this.#rules;
  }
}

function overridden(usual: WorkOptions, given: WorkOptions): WorkOptions {
  return { ...usual, ...Object.fromEntries(Object.entries(given).filter(([, value]) => value !== undefined)) };
}
