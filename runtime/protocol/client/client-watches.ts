import type { WatchAnswer, WatchError, WatchId } from "../../../generated/protocol/messages.ts";
import { RequestError, type SessionError } from "../shared/errors.ts";
import { hasServices } from "../shared/versions.ts";
import { tooLargeError, tooOldText } from "./call-errors.ts";
import type { ClientEvent, Staleness } from "./client-events.ts";
import type { ClientOutput } from "./client-output.ts";
import type { ClientSessionLimits } from "./limits.ts";
import type { SchemaFit } from "./schema-fit.ts";

/** An event from the application about a watch. */
type WatchEvent = ClientEvent & { readonly type: "watch" | "nextAnswer" | "unwatch" };

interface OpenWatch {
  readonly watchId: WatchId;
  readonly payload: Uint8Array;
  readonly name: string | undefined;
  readonly caller: string | undefined;
  /** The number of answers that the server may still send over this connection. */
  credit: number;
  /** The newest answer, until the application takes it. */
  newest: Uint8Array | undefined;
  arrivedAt: number;
  /** Whether the application waits for an answer. */
  isWanted: boolean;
  /** Why no answers come, until the next one does. */
  staleness: Staleness | undefined;
  /** The reason that the application was told since its last answer. */
  toldReason: string | undefined;
}

/**
 * The watches of a client's application. They belong to no session, and are sent again over every connection.
 *
 * A watch keeps only its newest answer. It gives the server new credit when the application asks for an answer, so a
 * reader that has stopped costs the server nothing. But the kept answer grows old once the credit is spent. A reader
 * that comes back late therefore gets a fresh one instead, for which the watch begins again.
 *
 * A watch without a connection, or that the leader has postponed, is stale until its next answer. The application learns
 * of that after it has taken the kept answer, so it never takes an old answer for the end of the trouble.
 *
 * Units: instants are monotonic milliseconds.
 */
export class ClientWatches {
  readonly #output: ClientOutput;
  readonly #limits: ClientSessionLimits;
  readonly #fit: SchemaFit;
  readonly #open = new Map<WatchId, OpenWatch>();
  /** Watches that an overloaded server has refused. They are sent again at `#retryAt`. */
  readonly #refused = new Set<OpenWatch>();
  #retryAt = 0;
  /** Watches that have had no answer since such a refusal. */
  readonly #postponed = new Set<OpenWatch>();
  /** Why there is no connection; `undefined` with one, and before the first attempt has failed. */
  #outage: Staleness | undefined;
  /** The version of the connection; `undefined` without one. */
  #version: number | undefined;
  /** The error for every later watch, set when the client has ended. */
  #end: RequestError | SessionError | undefined;

  constructor(output: ClientOutput, limits: ClientSessionLimits, fit: SchemaFit) {
    this.#fit = fit;
    this.#output = output;
    this.#limits = limits;
  }

  /** Number of open watches. */
  get size(): number {
    return this.#open.size;
  }

  /** When refused watches are sent again; `undefined` if there are none. */
  get nextDeadline(): number | undefined {
    return this.#refused.size === 0 ? undefined : this.#retryAt;
  }

  /** Handles the application's word about a watch. */
  told(event: WatchEvent, now: number): void {
    const watch = this.#open.get(event.watchId);
    if (event.type === "watch") {
      this.#add(event);
    } else if (watch !== undefined && event.type === "nextAnswer") {
      this.#wanted(watch, now);
    } else if (watch !== undefined) {
      this.#remove(watch);
      if (this.#version !== undefined) this.#output.send({ type: "Unwatch", watchId: watch.watchId });
    }
  }

  /** Sends every watch over a new connection. */
  connected(version: number): void {
    this.#version = version;
    this.#outage = undefined;
    for (const watch of this.#open.values()) this.#begin(watch);
  }

  /** Stops sending, because there is no connection. */
  hold(reason: string = this.#outage?.reason ?? "the client has no connection"): void {
    this.#version = undefined;
    this.#refused.clear();
    this.#outage = { cause: "disconnected", reason };
    for (const watch of this.#open.values()) this.#stall(watch, this.#outage);
  }

  /** Takes an answer. Answers to a watch that has ended are ignored. */
  answered({ watchId, result }: WatchAnswer, now: number): void {
    const watch = this.#open.get(watchId);
    if (watch === undefined) return;
    watch.credit = Math.max(0, watch.credit - 1);
    watch.newest = result;
    watch.arrivedAt = now;
    watch.staleness = undefined;
    this.#resume(watch);
    this.#give(watch);
  }

  /** Handles a server's error. After `NotLeader` and `SessionExpired` the session replaces the connection. */
  failed({ watchId, reason }: WatchError, now: number): void {
    const watch = this.#open.get(watchId);
    if (watch === undefined) return;
    if (reason.type === "InvalidRequest") this.#fail(watch, this.#fit.refusal("query", watch.payload, reason));
    if (reason.type !== "Overloaded") return;
    if (this.#refused.size === 0) this.#retryAt = now + Math.max(reason.retryAfter, this.#limits.backoffMinMs);
    this.#refused.add(watch);
    if (this.#postponed.size === 0) this.#output.report({ type: "watchesPostponed" });
    this.#postponed.add(watch);
    this.#stall(watch, { cause: "postponed", reason: "the leader is overloaded, or migrates a table" });
  }

  deadline(now: number): void {
    if (now >= this.#retryAt) for (const watch of this.#refused) this.#begin(watch);
  }

  /** Ends every watch: with an error, or without one if the application has closed the client. */
  end(error?: RequestError | SessionError): void {
    this.#end ??= error ?? new RequestError("ERR_CLOSED", "not-applied", "the client is closed");
    for (const watch of this.#open.values()) this.#fail(watch, error);
  }

  #add({ watchId, payload, name, caller }: WatchEvent & { type: "watch" }): void {
    const watch: OpenWatch = {
      watchId,
      payload,
      name,
      caller,
      credit: 0,
      newest: undefined,
      arrivedAt: 0,
      isWanted: false,
      staleness: this.#outage,
      toldReason: undefined,
    };
    const error = this.#end ?? tooLargeError(payload);
    if (error !== undefined) {
      this.#fail(watch, error);
      return;
    }
    this.#open.set(watchId, watch);
    this.#begin(watch);
  }

  #begin(watch: OpenWatch): void {
    const version = this.#version;
    if (version === undefined) return;
    if (!hasServices(version)) {
      this.#fail(watch, new RequestError("ERR_UNSUPPORTED", "not-applied", tooOldText("watch()", version)));
      return;
    }
    const { watchId, name, caller } = watch;
    const mismatch = this.#fit.mismatch("query", name);
    if (mismatch !== undefined) {
      this.#fail(watch, new RequestError("ERR_INVALID_REQUEST", "not-applied", mismatch, { cause: "Outdated" }));
      return;
    }
    const payload = this.#fit.payloadOf("query", watch.payload);
    const credit = this.#limits.watchCredit;
    watch.credit = credit;
    // The first answer of this watch will be at least as new.
    watch.newest = undefined;
    this.#refused.delete(watch);
    this.#output.send({ type: "Watch", watchId, credit, payload, caller });
  }

  #wanted(watch: OpenWatch, now: number): void {
    const { watchCredit, watchAnswerFreshMs } = this.#limits;
    const isServed = this.#version !== undefined && !this.#refused.has(watch);
    if (isServed && watch.credit === 0 && now - watch.arrivedAt > watchAnswerFreshMs) {
      this.#begin(watch);
    } else if (isServed && watch.credit <= watchCredit / 2) {
      this.#output.send({ type: "WatchCredit", watchId: watch.watchId, credit: watchCredit - watch.credit });
      watch.credit = watchCredit;
    }
    watch.isWanted = true;
    this.#give(watch);
  }

  #give(watch: OpenWatch): void {
    const { watchId, isWanted, newest, staleness } = watch;
    if (!isWanted) return;
    if (newest !== undefined) {
      this.#output.add({ type: "answerWatch", watchId, result: newest });
      watch.newest = undefined;
      watch.toldReason = undefined;
      watch.isWanted = false;
    } else if (staleness !== undefined && staleness.reason !== watch.toldReason) {
      this.#output.add({ type: "staleWatch", watchId, staleness });
      watch.toldReason = staleness.reason;
    }
  }

  #stall(watch: OpenWatch, staleness: Staleness): void {
    watch.staleness = staleness;
    this.#give(watch);
  }

  #resume(watch: OpenWatch): void {
    if (this.#postponed.delete(watch) && this.#postponed.size === 0) this.#output.report({ type: "watchesResumed" });
  }

  #fail(watch: OpenWatch, error: RequestError | SessionError | undefined): void {
    this.#remove(watch);
    this.#output.add({ type: "endWatch", watchId: watch.watchId, error });
  }

  #remove(watch: OpenWatch): void {
    this.#open.delete(watch.watchId);
    this.#resume(watch);
    this.#refused.delete(watch);
  }
}
