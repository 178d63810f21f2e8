import { limitError, moreRoom } from "../protocol/replicated/limits.ts";
import { limitsOf } from "../protocol/replicated/limits-in-force.ts";
import type { ApplyContext, WorkId, WorkOptions } from "../protocol/replicated/state-machine.ts";
import { jobsOf } from "../protocol/replicated/work-jobs.ts";
import type { Message, ServiceDefinition, ServiceTypes, TimerDefinition } from "./definition.ts";
import type { ServiceContext } from "./handlers.ts";
import type { ServiceMessages } from "./service-messages.ts";
import { timerName } from "./timer-names.ts";

type Actions = Pick<ServiceContext<ServiceTypes>, "timers" | "work" | "send">;

/** The timers, work and server requests of handlers. One object serves all calls, so a call creates no functions. */
export class ServiceActions implements Actions {
  readonly timers: Actions["timers"];
  readonly work: Actions["work"];
  readonly send: Actions["send"];
  readonly #messages: ServiceMessages;
  readonly #workOptions: ReadonlyMap<string, WorkOptions>;
  #context: ApplyContext | undefined;
  #schemaVersion = 1;

  constructor(definition: ServiceDefinition, messages: ServiceMessages, workOptions: ReadonlyMap<string, WorkOptions>) {
    this.#messages = messages;
    this.#workOptions = workOptions;
    this.timers = Object.fromEntries(
      definition.timers.map((timer) => [
        timer.name,
        {
          set: (key: unknown, atUnixMs: number) => this.#setTimer(timer, key, atUnixMs),
          cancel: (key: unknown) => this.#running().timers.cancel(timerName(timer, key)),
        },
      ]),
    );
    this.work = {
      add: (piece, options) => this.#addWork(piece, options),
      cancel: (workId) => this.#running().work.cancel(workId),
    };
    this.send = (sessionId, request) =>
      this.#running().send(sessionId, messages.codec("serverRequest").encode(request as Message, this.#schemaVersion));
  }

  begin(context: ApplyContext, schemaVersion: number): void {
    this.#context = context;
    this.#schemaVersion = schemaVersion;
  }

  end(): void {
    this.#context = undefined;
  }

  #setTimer(timer: TimerDefinition, key: unknown, atUnixMs: number): void {
    const { timers } = this.#running();
    const { name, since = 1, removed = Number.POSITIVE_INFINITY } = timer;
    if (this.#schemaVersion < since || this.#schemaVersion >= removed) {
      throw new TypeError(`the timer ${name} cannot be set: version ${this.#schemaVersion} of the schema lacks it`);
    }
    timers.set(timerName(timer, key), atUnixMs);
  }

  #addWork(piece: Message, options: WorkOptions | undefined): WorkId {
    const jobs = jobsOf(this.#running());
    const payload = this.#messages.codec("work").encode(piece, this.#schemaVersion);
    const usual = this.#workOptions.get(piece.type) ?? {};
    let limit: "workPendingMax" | "workPendingBytesMax" = "workPendingMax";
    // The queue asks for the payload only if it has room for one more piece.
    const payloadOf = () => {
      limit = "workPendingBytesMax";
      return payload;
    };
    const workId = jobs.add(piece.type, payloadOf, options === undefined ? usual : overridden(usual, options));
    if (workId !== undefined) return workId;
    const advice = moreRoom(limitsOf(this.#running()), "workPendingMax");
    throw limitError(
      limit,
      `too much work is waiting: start workers, or ${advice}; long pieces need workPendingBytesMax too`,
    );
  }

  #running(): ApplyContext {
    if (this.#context !== undefined) return this.#context;
    throw new TypeError("timers, work and send work only during the call of a handler; use them before you return");
  }
}

function overridden(usual: WorkOptions, given: WorkOptions): WorkOptions {
  return { ...usual, ...Object.fromEntries(Object.entries(given).filter(([, value]) => value !== undefined)) };
}
