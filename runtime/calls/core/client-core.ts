import { RequestError, type RequestErrorCode } from "../../protocol/shared/errors.ts";
import { type Calls, type Flow, idOf, type TypedMessage, withId } from "./flows.ts";
import { IdTable } from "./id-table.ts";
import { limits } from "./limits.ts";

export interface ClientSettings {
  readonly version: number;
  readonly inFlightMax: number;
  readonly waitingMax: number;
  /** May be infinite. */
  readonly lateAnswerMs: number;
}

export interface ClientEffects {
  canWrite(): boolean;
  write(frame: Uint8Array): void;
  /** A message has arrived that answers no call. */
  unclaimed(message: TypedMessage): void;
  close(): void;
}

/** A request, or a message without an answer. The core calls either `resolve` or `reject`, once. */
export interface Call {
  readonly flow: Flow | undefined;
  /** The core drops the fields once they are sent, so that abandoned calls do not keep payloads in memory. */
  message: TypedMessage;
  readonly timeoutMs: number;
  resolve(answer: TypedMessage | undefined): void;
  reject(error: unknown): void;
}

interface Progress {
  readonly call: Call;
  readonly number: number;
  state: "waiting" | "sent" | "abandoned";
  id: unknown;
  /** The size of the request, once it is sent. */
  bytes: number;
  /** When the call times out, or when the id of an abandoned call becomes free. */
  dueAt: number;
}

/**
 * The client's side of one connection, without I/O or a clock.
 *
 * A call is *waiting* until it has an id and the connection has capacity. Then it is *sent*, exactly once. A sent call
 * that times out or is aborted is *abandoned*: its caller has an error, but its id stays reserved, so that its late
 * answer cannot be taken for that of another call.
 */
export class ClientCore {
  /** When to call `deadline`. It may be earlier than necessary. */
  nextDeadline: number = Number.POSITIVE_INFINITY;
  readonly #calls: Calls;
  readonly #settings: ClientSettings;
  readonly #effects: ClientEffects;
  readonly #flowsByAnswer = new Map<string, Flow>();
  readonly #progress = new Map<Call, Progress>();
  readonly #counts = { waiting: 0, sent: 0, abandoned: 0 };
  /** Each flow has a queue, so that a flow without free ids does not hold up the others. */
  readonly #queues = new Map<Flow | undefined, Set<Progress>>();
  readonly #ids = new IdTable<Progress>();
  #started = 0;
  #sentBytes = 0;
  #isSending = false;
  #end: Failure | undefined;

  constructor(calls: Calls, settings: ClientSettings, effects: ClientEffects) {
    this.#calls = calls;
    this.#settings = settings;
    this.#effects = effects;
    // Flows that share an answer have the same `match`, so any of them finds the id.
    for (const flow of calls.flows.filter(({ versions }) => versions.includes(settings.version))) {
      for (const answer of flow.answers) this.#flowsByAnswer.set(answer, flow);
    }
  }

  /** Throws, and does not take the call, if the connection has ended, too many calls wait, or the given id is invalid. */
  start(call: Call, now: number): void {
    const { waitingMax } = this.#settings;
    if (this.#end !== undefined) throw errorOf(call, "waiting", this.#end);
    if (this.#counts.waiting >= waitingMax) {
      throw errorOf(call, "waiting", {
        code: "ERR_OVERLOADED",
        reason: `${waitingMax} calls wait already (waitingMax)`,
      });
    }
    const dueAt = now + call.timeoutMs;
    const progress: Progress = {
      call,
      number: this.#started++,
      state: "waiting",
      id: this.#givenId(call),
      bytes: 0,
      dueAt,
    };
    this.#progress.set(call, progress);
    this.#counts.waiting++;
    this.#queues.set(call.flow, (this.#queues.get(call.flow) ?? new Set<Progress>()).add(progress));
    this.nextDeadline = Math.min(this.nextDeadline, dueAt);
    this.sendWaiting();
  }

  receive(message: TypedMessage): void {
    if (this.#end !== undefined) return;
    const flow = this.#flowsByAnswer.get(message.type);
    const progress = flow && this.#ids.get(flow, idOf(message, flow));
    if (progress?.call.flow?.answers.includes(message.type) !== true) {
      this.#effects.unclaimed(message);
      return;
    }
    this.#forget(progress);
    if (progress.state === "sent") progress.call.resolve(message);
    this.sendWaiting();
  }

  /** Takes all calls of one signal together, so that none of them is sent in the place of another. */
  abort(calls: Iterable<Call>, cause: unknown, now: number): void {
    for (const call of calls) {
      const progress = this.#progress.get(call);
      if (progress === undefined || progress.state === "abandoned") continue;
      this.#giveUp(progress, { code: "ERR_ABORTED", reason: "it was aborted", cause }, now);
    }
    this.sendWaiting();
  }

  deadline(now: number): void {
    this.nextDeadline = Number.POSITIVE_INFINITY;
    for (const progress of this.#progress.values()) {
      if (progress.dueAt > now) this.nextDeadline = Math.min(this.nextDeadline, progress.dueAt);
      else if (progress.state === "abandoned") this.#forget(progress);
      else this.#giveUp(progress, { code: "ERR_TIMEOUT", reason: this.#timeoutReason(progress) }, now);
    }
    this.sendWaiting();
  }

  /** Ends the connection, and fails all present and future calls. */
  close(failure: Failure): void {
    if (this.#end !== undefined) return;
    this.#end = failure;
    for (const progress of this.#progress.values()) {
      this.#forget(progress);
      if (progress.state !== "abandoned") progress.call.reject(errorOf(progress.call, progress.state, failure));
    }
    this.nextDeadline = Number.POSITIVE_INFINITY;
    this.#effects.close();
  }

  /** Call this when the connection has capacity again. */
  sendWaiting(): void {
    // A stream within this process can deliver the answer during the write.
    if (this.#isSending) return;
    this.#isSending = true;
    while (this.#counts.waiting > 0 && this.#effects.canWrite()) {
      const next = this.#oldestReady();
      if (next === undefined) break;
      this.#send(next.progress, next.id);
    }
    this.#isSending = false;
  }

  #oldestReady(): { readonly progress: Progress; readonly id: unknown } | undefined {
    let oldest: { readonly progress: Progress; readonly id: unknown } | undefined;
    for (const [flow, [progress]] of this.#queues) {
      if (progress === undefined || (oldest !== undefined && oldest.progress.number < progress.number)) continue;
      const free = flow === undefined ? { id: undefined } : this.#ids.findFree(flow, progress.id);
      if (free !== undefined) oldest = { progress, id: free.id };
    }
    const needsSlot = oldest?.progress.call.flow !== undefined;
    const isFull = this.#counts.sent >= this.#settings.inFlightMax || this.#sentBytes >= limits.inFlightBytesMax;
    return needsSlot && isFull ? undefined : oldest;
  }

  #send(progress: Progress, id: unknown): void {
    const { call } = progress;
    const { flow, message } = call;
    let frame: Uint8Array;
    try {
      frame = this.#calls.requests.encode(flow ? withId(message, flow, id) : message, this.#settings.version);
    } catch (error) {
      this.#forget(progress);
      call.reject(error);
      return;
    }
    if (flow === undefined) {
      this.#forget(progress);
      call.resolve(undefined);
    } else {
      this.#queues.get(flow)?.delete(progress);
      progress.bytes = frame.length + limits.messageOverheadBytes;
      this.#move(progress, "sent");
      progress.id = id;
      call.message = { type: message.type };
      this.#ids.reserve(flow, id, progress);
    }
    this.#effects.write(frame);
  }

  /** The caller's id in the form that an answer has. A decoder may return another spelling, as for a UUID in capitals. */
  #givenId({ flow, message }: Call): unknown {
    if (flow?.match === undefined || (flow.ids !== undefined && idOf(message, flow) === undefined)) return undefined;
    const { requests } = this.#calls;
    return idOf(requests.decode(requests.encode(message, this.#settings.version)).message, flow);
  }

  #giveUp(progress: Progress, failure: Failure, now: number): void {
    progress.call.reject(errorOf(progress.call, progress.state, failure));
    if (progress.state === "waiting") {
      this.#forget(progress);
      return;
    }
    this.#move(progress, "abandoned");
    progress.dueAt = now + this.#settings.lateAnswerMs;
    this.nextDeadline = Math.min(this.nextDeadline, progress.dueAt);
    if (this.#counts.abandoned < limits.lateAnswersMax) return;
    this.close({ code: "ERR_DISCONNECTED", reason: `the server has left ${limits.lateAnswersMax} calls unanswered` });
  }

  #timeoutReason({ call, state }: Progress): string {
    const { abandoned } = this.#counts;
    const passed = `${call.timeoutMs} ms have passed`;
    if (state === "sent" || abandoned === 0) return passed;
    return `${passed}, and earlier calls still hold their ids for late answers; reconnect, or set lateAnswerMs`;
  }

  #move(progress: Progress, state: "sent" | "abandoned"): void {
    this.#sentBytes += state === "sent" ? progress.bytes : -progress.bytes;
    this.#counts[progress.state]--;
    this.#counts[state]++;
    progress.state = state;
  }

  #forget(progress: Progress): void {
    const { call, state, id } = progress;
    this.#progress.delete(call);
    this.#counts[state]--;
    if (state === "sent") this.#sentBytes -= progress.bytes;
    if (state === "waiting") this.#queues.get(call.flow)?.delete(progress);
    else if (call.flow !== undefined) this.#ids.release(call.flow, id);
  }
}

export interface Failure {
  readonly code: RequestErrorCode;
  readonly reason: string;
  readonly cause?: unknown;
}

function errorOf({ message }: Call, state: Progress["state"], { code, reason, cause }: Failure): RequestError {
  const options = cause === undefined ? undefined : { cause };
  return state === "waiting"
    ? new RequestError(code, "not-applied", `${message.type} was not sent: ${reason}`, options)
    : new RequestError(code, "unknown", `${message.type} has no answer: ${reason}`, options);
}
