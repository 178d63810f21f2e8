import type { Timestamp } from "../../../generated/protocol/messages.ts";

/** Options of `KeepAlives`. All durations are milliseconds. */
export interface KeepAlivesOptions {
  /** Time between two keep-alives. */
  readonly intervalMs: number;
  /** Time within which the server must send something after a keep-alive. */
  readonly timeoutMs: number;
  /** Offset from monotonic time to Unix time, in milliseconds. */
  readonly epochOffsetMs: number;
}

/**
 * The keep-alives of one connection. The client sends one in every interval, and the server must send something in
 * time.
 *
 * Units: instants are monotonic milliseconds.
 */
export class KeepAlives {
  readonly #options: KeepAlivesOptions;
  #nextAt: number;
  /** When the server must have sent something; `undefined` if it has done so since the last keep-alive. */
  #answerDueAt: number | undefined;
  /** The newest keep-alive, while it has no answer. */
  #unanswered: { readonly timestamp: Timestamp; readonly sentAt: number } | undefined;
  #sentCount = 0;
  #answeredCount = 0;
  /** The application's pings that have no answer yet. */
  readonly #pings = new Set<Ping>();

  constructor(options: KeepAlivesOptions, now: number) {
    this.#options = options;
    this.#nextAt = now + options.intervalMs;
  }

  /** When a keep-alive or the server's answer is due. */
  get nextDeadline(): number {
    return Math.min(this.#nextAt, this.#answerDueAt ?? Infinity);
  }

  /** The number of the next keep-alive, from 1. The server answers them in order. */
  get nextNumber(): number {
    return this.#sentCount + 1;
  }

  /** Notes the answer to a keep-alive, and returns that keep-alive's number. */
  answered(): number {
    this.#answeredCount += 1;
    return this.#answeredCount;
  }

  /** Whether the server has missed its deadline to send something. */
  isSilent(now: number): boolean {
    return this.#answerDueAt !== undefined && this.#answerDueAt <= now;
  }

  /** Notes that the server has sent something. While a ping waits, the server must keep doing so. */
  heard(now: number): void {
    this.#answerDueAt = this.#pings.size > 0 ? now + this.#options.timeoutMs : undefined;
  }

  /** @internal Returns the timestamp for a keep-alive that the application has asked for. It has the time limit of a periodic one. */
  ping(now: number, settle: Ping["settle"]): Timestamp {
    const timestamp = this.probe(now);
    this.#answerDueAt ??= now + this.#options.timeoutMs;
    this.#pings.add({ timestamp, sentAt: now, settle });
    return timestamp;
  }

  /** @internal Settles the pings that an answer with this timestamp covers. */
  answerPings(timestamp: Timestamp, now: number): void {
    for (const ping of this.#pings) {
      if (ping.timestamp > timestamp) break;
      this.#pings.delete(ping);
      ping.settle(now - ping.sentAt);
    }
    this.heard(now);
  }

  /** @internal Fails the pings, because the connection has ended. */
  end(): void {
    for (const { settle } of this.#pings) settle();
  }

  /** Brings the next keep-alive forward to `at`, if it is due later. */
  sendBy(at: number): void {
    this.#nextAt = Math.min(this.#nextAt, at);
  }

  /** Takes and returns the timestamp of the keep-alive to send now; `undefined` if none is due. */
  take(now: number): Timestamp | undefined {
    if (this.#nextAt > now) return undefined;
    this.#nextAt = now + this.#options.intervalMs;
    this.#answerDueAt ??= now + this.#options.timeoutMs;
    return this.probe(now);
  }

  /** Returns the timestamp for an extra keep-alive. The answer has no time limit, because the server may be slow. */
  probe(now: number): Timestamp {
    const timestamp = Math.round(now + this.#options.epochOffsetMs);
    this.#unanswered = { timestamp, sentAt: now };
    this.#sentCount += 1;
    return timestamp;
  }

  /** The time between a keep-alive and its answer; `undefined` if the answer belongs to an older keep-alive. */
  roundTripMs(timestamp: Timestamp, now: number): number | undefined {
    if (this.#unanswered?.timestamp !== timestamp) return undefined;
    const { sentAt } = this.#unanswered;
    this.#unanswered = undefined;
    return now - sentAt;
  }
}

interface Ping {
  readonly timestamp: Timestamp;
  readonly sentAt: number;
  readonly settle: (roundTripMs?: number) => void;
}
