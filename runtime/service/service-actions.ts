import { jobsOf } from "../protocol/replicated/jobs-of.ts";
import type { WorkId, WorkOptions } from "../protocol/replicated/state-machine.ts";
import { ownError } from "../protocol/shared/own-errors.ts";
import { existsIn, type Message, type TimerDefinition } from "./definition.ts";
import type { Context } from "./service-code.ts";
import { jobTimer, tooMuchWork } from "./system/kept-jobs.ts";
import type { SystemRules } from "./system/system-rules.ts";
import { timerName } from "./timer-names.ts";
import type { Transactor } from "./transactor.ts";

type Actions = Pick<Context, "timers" | "work" | "send">;

/** The timers, work and server requests of handlers. One object serves all calls, so a call creates no functions. */
export class ServiceActions implements Actions {
  readonly timers: Actions["timers"];
  readonly work: Actions["work"];
  readonly send: Actions["send"];
  readonly #calls: Transactor;
  readonly #rules: SystemRules | undefined;

  constructor(calls: Transactor, rules: SystemRules | undefined) {
    const { definition, messages } = calls.code;
    this.#calls = calls;
    this.#rules = rules;
    this.timers = Object.fromEntries(definition.timers.map((timer) => [timer.name, this.#timer(timer)]));
    this.work = {
      add: (job, options) => this.#addWork(job, options),
      cancel: (workId) => this.#cancelJob(workId),
      inOrder: (line, job, ...options: readonly unknown[]) => {
        if (options.length > 0)
          throw ownError(new TypeError("work.inOrder takes no options: write them beside the handler"));
        return this.#system("work.inOrder").jobs.inOrder(line, job);
      },
      retry: (workId, options) => this.#system("work.retry").jobs.retry(this.#openJob(workId), options),
    };
    this.send = (sessionId, request) =>
      calls.context.send(sessionId, messages.codec("serverRequest").encode(request as Message, calls.schemaVersion));
  }

  #timer(timer: TimerDefinition): Actions["timers"][string] {
    const calls = this.#calls;
    return {
      set: (key, atUnixMs) => {
        const { timers } = calls.context;
        const name = this.#settable(timer, key);
        timers.set(name, atUnixMs);
        this.#rules?.timers.forget(name);
      },
      cancel: (key) => {
        const { timers } = calls.context;
        const name = this.#changedTimer(timer, key);
        const hasWaited = this.#rules?.timers.forget(name) === true;
        return timers.cancel(name) || hasWaited;
      },
      repeat: (key, repetition) => this.#system("repeat").timers.repeat(this.#settable(timer, key), repetition),
      get: (key) => this.#system("get of a timer").timers.get(this.#openTimer(timer, key)),
    };
  }

  /** The name of a timer that the version in force has. */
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
    this.#rules?.migrations.undoLog.recordTimer(name);
    return name;
  }

  #openTimer(timer: TimerDefinition, key: unknown): string {
    const name = timerName(timer, key);
    this.#rules?.waiting.checkOpen(name, "timer");
    return name;
  }

  #cancelJob(workId: WorkId): boolean {
    if (this.#rules === undefined) return this.#calls.context.work.cancel(workId);
    const { jobs, migrations } = this.#rules;
    const isCancelled = jobs.cancel(this.#openJob(workId));
    if (isCancelled && migrations.undoLog.isRecording) migrations.undoLog.cancelledJobs += 1;
    return isCancelled;
  }

  #openJob(workId: WorkId): WorkId {
    if (Number.isSafeInteger(workId)) this.#rules?.waiting.checkOpen(jobTimer(workId), "job");
    return workId;
  }

  #addWork(job: Message, options: WorkOptions | undefined): WorkId {
    const { context, code, schemaVersion } = this.#calls;
    const payload = code.messages.codec("work").encode(job, schemaVersion);
    const usual = code.workOptions.get(job.type) ?? {};
    this.#rules?.jobs.checkFailures();
    let limit: "workPendingMax" | "workPendingBytesMax" = "workPendingMax";
    // The queue asks for the payload only if it has room for one more job.
    const payloadOf = () => {
      limit = "workPendingBytesMax";
      return payload;
    };
    const given = options === undefined ? usual : overridden(usual, options);
    const workId = jobsOf(context).add(job.type, payloadOf, given);
    if (workId === undefined) throw tooMuchWork(context, limit);
    return workId;
  }

  #system(what: string): SystemRules {
    const [system, { context }] = [this.#rules, this.#calls];
    if (system === undefined) throw ownError(new TypeError(`${what} needs systemTables in the schema`));
    if (context.version >= system.since) return system;
    throw ownError(new TypeError(`${what} needs version ${system.since}, and version ${context.version} is active`));
  }
}

function overridden(usual: WorkOptions, given: WorkOptions): WorkOptions {
  return { ...usual, ...Object.fromEntries(Object.entries(given).filter(([, value]) => value !== undefined)) };
}
