import type { WatchAnswer, WatchError, WatchId, WatchRefused } from "../../../generated/protocol/messages.ts";
import { RequestError, type SessionError } from "../shared/errors.ts";
import { hasServices, hasWatchGroups } from "../shared/versions.ts";
import { tooLargeError, tooOldText } from "./call-errors.ts";
import type { ClientEvent, Staleness } from "./client-events.ts";
import type { ClientOutput } from "./client-output.ts";
import { earliest } from "./client-state.ts";
import { HeldResults } from "./held-results.ts";
import type { ClientSessionLimits } from "./limits.ts";
import type { SchemaFit } from "./schema-fit.ts";

/** An event from the application about a watch. */
type WatchEvent = ClientEvent & { readonly type: "watch" | "nextAnswer" | "unwatch" };

interface OpenWatch {
  readonly watchId: WatchId;
  readonly payload: Uint8Array;
  readonly name: string | undefined;
  readonly caller: string | undefined;
  readonly isSubscription: boolean;
  /** The number of answers that the server may still send over this connection. */
  credit: number;
  /** The newest answer, until the application takes it. */
  newest: Uint8Array | undefined;
  arrivedAt: number;
  /** Whether the application waits for an answer. */
  isWanted: boolean;
  /** Why the watch gets no answers at present. The next answer clears it. */
  staleness: Staleness | undefined;
  /** The reason for staleness that was last reported to the application since its last answer. */
  reportedReason: string | undefined;
}

/**
 * The watches of a client's application. They belong to no session, and are sent again over every connection.
 *
 * A watch keeps only its newest answer. It gives the server new credit when the application asks for an answer, so a
 * reader that has stopped costs the server nothing. But the buffered answer grows old once the credit is spent. A
 * reader that comes back late therefore gets a fresh one instead, for which the watch is restarted.
 *
 * A watch without a connection, or that the leader has postponed, is stale until its next answer. The application
 * learns of that after it has taken the buffered answer, so it never mistakes an old answer for a recovery.
 *
 * With `consistentWatches` the server sends answers in rounds. The client holds them back until the round's
 * `WatchesCurrent`, and with them the results of its commands. Over a new connection it also waits until each watch has
 * been answered again. A round waits for every watch, so credit is then given at once, whatever the reader does.
 *
 * Units: instants are monotonic milliseconds.
 */
export class ClientWatches {
  readonly results: HeldResults;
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

  readonly #wantsGroup: boolean;
  /** Whether the present connection delivers answers in rounds, and whether a round is in progress. */
  #isGrouped = false;
  #isInRound = false;
  readonly #held = new Map<OpenWatch, Uint8Array | RequestError>();
  /** The watches of an earlier connection that the present one has not answered yet. */
  readonly #awaited = new Set<OpenWatch>();

  constructor(output: ClientOutput, limits: ClientSessionLimits, fit: SchemaFit, wantsGroup = false) {
    this.#fit = fit;
    this.#output = output;
    this.#limits = limits;
    this.#wantsGroup = wantsGroup;
    this.results = new HeldResults(output);
  }

  /** Number of open watches. */
  get size(): number {
    return this.#open.size;
  }

  /** When refused watches are sent again, or a held result times out. */
  get nextDeadline(): number | undefined {
    return earliest(this.#refused.size === 0 ? undefined : this.#retryAt, this.results.nextDeadline);
  }

  /** Handles an event from the application about a watch. */
  handle(event: WatchEvent, now: number): void {
    const watch = this.#open.get(event.watchId);
    if (event.type === "watch") {
      this.#add(event);
    } else if (watch !== undefined && event.type === "nextAnswer") {
      this.#wanted(watch, now);
    } else if (watch !== undefined) {
      this.#unwatch(watch);
      this.#release();
    }
  }

  /** Sends every watch over a new connection. */
  connected(version: number): void {
    this.#version = version;
    this.#outage = undefined;
    for (const watch of this.#open.values()) this.#begin(watch);
    this.#release();
  }

  /** Stops sending, because there is no connection. */
  hold(reason: string = this.#outage?.reason ?? "the client has no connection"): void {
    this.#version = undefined;
    this.#refused.clear();
    this.#held.clear();
    this.#isGrouped = false;
    this.#isInRound = false;
    this.#outage = { cause: "disconnected", reason };
    for (const watch of this.#open.values()) {
      if (this.#wantsGroup) this.#awaited.add(watch);
      this.#stall(watch, this.#outage);
    }
  }

  /**
   * Notes that a command was answered. Returns the place where its result must wait for the watches, or `undefined`.
   */
  holds(): HeldResults | undefined {
    this.#isInRound = this.#isGrouped;
    return this.#isGrouped && this.#open.size > 0 ? this.results : undefined;
  }

  /** Handles `WatchesCurrent`. */
  current(): void {
    this.#isInRound = false;
    this.#release();
  }

  /** Takes an answer. Answers to a watch that has ended are ignored. */
  answered({ watchId, result }: WatchAnswer, now: number): void {
    const watch = this.#open.get(watchId);
    if (watch !== undefined) this.#arrived(watch, result, now);
  }

  /** Handles a server's error. After `NotLeader` and `SessionExpired` the session replaces the connection. */
  failed({ type, watchId, reason }: WatchError | WatchRefused, now: number): void {
    const watch = this.#open.get(watchId);
    if (watch === undefined) return;
    if (reason.type === "InvalidRequest") {
      const error = this.#fit.refusal("query", watch.payload, reason);
      if (type === "WatchRefused") {
        this.#arrived(watch, error, now);
        return;
      }
      this.#refuse(watch, error);
      if (watch.isSubscription && error.retryAfterMs !== undefined) this.#retry(watch, error.retryAfterMs, now);
    } else if (reason.type === "Overloaded") {
      this.#retry(watch, reason.retryAfter, now);
      if (this.#postponed.size === 0) this.#output.report({ type: "watchesPostponed" });
      this.#postponed.add(watch);
      this.#forget(watch);
      this.#stall(watch, { cause: "postponed", reason: "the leader is overloaded, or migrates a table" });
    }
    this.#release();
  }

  /** Fails a watch whose message could not be encoded. */
  unsent(watchId: WatchId, problem: string): void {
    const watch = this.#open.get(watchId);
    if (watch === undefined) return;
    this.#refuse(watch, new RequestError("ERR_UNSUPPORTED", "not-applied", problem));
    this.#release();
  }

  deadline(now: number): void {
    if (now >= this.#retryAt) for (const watch of this.#refused) this.#begin(watch);
    if (now >= (this.results.nextDeadline ?? Infinity)) this.results.release((call) => call.timeoutAt <= now);
  }

  /** Ends every watch: with an error, or without one if the application has closed the client. */
  end(error?: RequestError | SessionError): void {
    this.#end ??= error ?? new RequestError("ERR_CLOSED", "not-applied", "the client is closed");
    for (const watch of this.#open.values()) this.#fail(watch, error);
    this.results.release();
  }

  #add({ watchId, payload, name, caller, isSubscription = false }: WatchEvent & { type: "watch" }): void {
    const watch: OpenWatch = {
      watchId,
      payload,
      name,
      caller,
      isSubscription,
      credit: 0,
      newest: undefined,
      arrivedAt: 0,
      isWanted: isSubscription,
      staleness: this.#outage,
      reportedReason: undefined,
    };
    const error = this.#end ?? tooLargeError(payload);
    if (error !== undefined) {
      this.#fail(watch, error);
      return;
    }
    this.#open.set(watchId, watch);
    if (this.#wantsGroup && this.#version === undefined) this.#awaited.add(watch);
    this.#begin(watch);
  }

  #begin(watch: OpenWatch): void {
    const version = this.#version;
    if (version === undefined) return;
    this.#refused.delete(watch);
    if (!hasServices(version)) {
      this.#refuse(watch, new RequestError("ERR_UNSUPPORTED", "not-applied", tooOldText("watch()", version)));
      return;
    }
    const { watchId, name, caller } = watch;
    const mismatch = this.#fit.mismatch("query", name);
    if (mismatch !== undefined) {
      this.#refuse(watch, new RequestError("ERR_INVALID_REQUEST", "not-applied", mismatch, { cause: "Outdated" }));
      return;
    }
    if (this.#wantsGroup && hasWatchGroups(version) && !this.#isGrouped) {
      this.#isGrouped = true;
      this.#output.send({ type: "GroupWatches" });
    }
    const payload = this.#fit.payloadOf("query", watch.payload);
    const credit = this.#limits.watchCredit;
    watch.credit = credit;
    // Drops the buffered answer, because the restarted watch's first answer will be at least as new.
    watch.newest = undefined;
    this.#output.send({ type: "Watch", watchId, credit, payload, caller });
  }

  #retry(watch: OpenWatch, afterMs: number, now: number): void {
    if (this.#refused.size === 0) this.#retryAt = now + Math.max(afterMs, this.#limits.backoffMinMs);
    this.#refused.add(watch);
  }

  #arrived(watch: OpenWatch, news: Uint8Array | RequestError, now: number): void {
    watch.credit = Math.max(0, watch.credit - 1);
    watch.arrivedAt = now;
    if (this.#isGrouped || watch.isSubscription) this.#addCredit(watch);
    this.#awaited.delete(watch);
    this.#isInRound = this.#isGrouped;
    if (this.#isGrouped) this.#held.set(watch, news);
    else this.#show(watch, news);
    this.#release();
  }

  /** Delivers the held answers and results, once all watches show the same moment. */
  #release(): void {
    if (this.#open.size > 0 && (this.#isInRound || this.#awaited.size > 0)) return;
    for (const [watch, news] of this.#held) this.#show(watch, news);
    this.#held.clear();
    this.results.release();
  }

  #show(watch: OpenWatch, news: Uint8Array | RequestError): void {
    watch.staleness = undefined;
    this.#resume(watch);
    if (news instanceof Error) {
      if (!watch.isSubscription) this.#unwatch(watch);
      this.#refuse(watch, news);
    } else {
      watch.newest = news;
      this.#give(watch);
    }
  }

  #wanted(watch: OpenWatch, now: number): void {
    const isServed = this.#version !== undefined && !this.#refused.has(watch);
    if (isServed && watch.credit === 0 && now - watch.arrivedAt > this.#limits.watchAnswerFreshMs) this.#begin(watch);
    else if (isServed) this.#addCredit(watch);
    watch.isWanted = true;
    this.#give(watch);
  }

  #addCredit(watch: OpenWatch): void {
    const { watchCredit } = this.#limits;
    if (watch.credit > watchCredit / 2) return;
    this.#output.send({ type: "WatchCredit", watchId: watch.watchId, credit: watchCredit - watch.credit });
    watch.credit = watchCredit;
  }

  #give(watch: OpenWatch): void {
    const { watchId, isWanted, newest, staleness } = watch;
    if (!isWanted) return;
    if (newest !== undefined) {
      this.#output.add({ type: "answerWatch", watchId, result: newest });
      watch.newest = undefined;
      watch.reportedReason = undefined;
      watch.isWanted = watch.isSubscription;
    } else if (staleness !== undefined && staleness.reason !== watch.reportedReason) {
      this.#output.add({ type: "staleWatch", watchId, staleness });
      watch.reportedReason = staleness.reason;
    }
  }

  #stall(watch: OpenWatch, staleness: Staleness): void {
    watch.staleness = staleness;
    this.#give(watch);
  }

  #resume(watch: OpenWatch): void {
    if (this.#postponed.delete(watch) && this.#postponed.size === 0) this.#output.report({ type: "watchesResumed" });
  }

  /** Ends a watch with an error. A subscription instead shows the error, and is sent again over the next connection. */
  #refuse(watch: OpenWatch, error: RequestError): void {
    if (!watch.isSubscription) {
      this.#fail(watch, error);
      return;
    }
    this.#forget(watch);
    this.#resume(watch);
    this.#output.add({ type: "endWatch", watchId: watch.watchId, error, isKept: true });
  }

  #unwatch(watch: OpenWatch): void {
    this.#remove(watch);
    if (this.#version !== undefined) this.#output.send({ type: "Unwatch", watchId: watch.watchId });
  }

  /** Stops the other watches from waiting for this one. */
  #forget(watch: OpenWatch): void {
    this.#held.delete(watch);
    this.#awaited.delete(watch);
  }

  #fail(watch: OpenWatch, error: RequestError | SessionError | undefined): void {
    this.#remove(watch);
    this.#output.add({ type: "endWatch", watchId: watch.watchId, error });
  }

  #remove(watch: OpenWatch): void {
    this.#open.delete(watch.watchId);
    this.#forget(watch);
    this.#resume(watch);
    this.#refused.delete(watch);
  }
}
