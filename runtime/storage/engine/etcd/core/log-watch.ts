import type { KeyValue, RequestFailure } from "../client/etcd-api.ts";
import { limits } from "../limits.ts";
import { type StoreTransactions, type StoreView, viewOf } from "../store/store-transactions.ts";
import type { EtcdOutput } from "./etcd-output.ts";
import type { KnowledgeMark, KnownStore } from "./known-store.ts";

/** Options of `LogWatch`. */
export interface LogWatchOptions {
  readonly output: EtcdOutput;
  readonly known: KnownStore;
  readonly transactions: StoreTransactions;
  /** Handles a view of the store. Throws if it is a view of another store. */
  readonly viewed: (view: StoreView, mark: KnowledgeMark) => void;
  /** Called when keys were written, in this order. Some writes may be reported again. */
  readonly written: (keyValues: readonly KeyValue[]) => void;
  /** Called with a reason when the stream has ended or fallen silent. Later changes must then be loaded. */
  readonly gone: (reason: string) => void;
  /** Called when a read of the store has failed. The read is repeated. */
  readonly unanswered: (failure: RequestFailure) => void;
}

/**
 * Watches the writes to the store. One stream is open at a time, and it is closed when it ends or falls silent.
 *
 * - No stream continues where another has ended. Replaying a long history costs etcd much more than reading pages, and
 *   delays other clients. A stream can also end between two events of one transaction. So missed changes are loaded,
 *   and the next stream, at the next endpoint, begins where the load ended.
 * - Events of a new stream are held until a read of the store, sent after etcd has established the watch, has confirmed
 *   the store's identity. Without that read the events could come from an etcd that was emptied and filled again, whose
 *   revisions look just as valid.
 */
export class LogWatch {
  readonly #options: LogWatchOptions;
  readonly #output: EtcdOutput;
  #state: "off" | "opening" | "verifying" | "verified" = "off";
  #watchId = 0;
  #heardAtMs = 0;
  #askedAtMs = 0;
  /** When to repeat the read of the store; `undefined` while no repetition is due. */
  #resumeAtMs: number | undefined;
  #held: KeyValue[] = [];
  #heldBytes = 0;

  constructor(options: LogWatchOptions) {
    this.#options = options;
    this.#output = options.output;
  }

  /** Whether the stream is established and was confirmed to show this store. */
  get isVerified(): boolean {
    return this.#state === "verified";
  }

  /** Bytes of the events that are held until the store is confirmed. */
  get heldBytes(): number {
    return this.#heldBytes;
  }

  get nextDeadline(): number | undefined {
    switch (this.#state) {
      case "off":
        return undefined;
      case "opening":
        return this.#silentAtMs();
      default:
        return Math.min(this.#silentAtMs(), this.#askAtMs(), this.#resumeAtMs ?? Number.POSITIVE_INFINITY);
    }
  }

  begin(fromRevision: number): void {
    this.#forget();
    this.#watchId += 1;
    this.#state = "opening";
    this.#heardAtMs = this.#output.now;
    this.#output.push({ type: "watch", watchId: this.#watchId, fromRevision });
  }

  end(): void {
    if (this.#state !== "off") this.#output.push({ type: "unwatch", watchId: this.#watchId });
    this.#forget();
    this.#state = "off";
  }

  /** Closes the stream, because another endpoint may be more up to date. */
  replace(): void {
    if (this.#state === "off") return;
    this.end();
    this.#output.push({ type: "rotate", of: "watches" });
    this.#options.gone("the watch shows nothing");
  }

  watched(watchId: number, events: readonly KeyValue[]): void {
    if (!this.#heard(watchId)) return;
    if (this.#state === "verified") {
      this.#pass(events);
      return;
    }
    for (const event of events) {
      this.#held.push(event);
      this.#heldBytes += event.value.length;
    }
  }

  progress(watchId: number): void {
    this.#heard(watchId);
  }

  ended(watchId: number, failure: RequestFailure): void {
    if (watchId !== this.#watchId || this.#state === "off") return;
    this.#forget();
    this.#state = "off";
    if (failure.reason !== "compacted") this.#output.push({ type: "rotate", of: "watches" });
    this.#options.gone(failure.message);
  }

  /** Performs the actions that are due. */
  tick(): void {
    const { now } = this.#output;
    if (this.#state === "off") return;
    if (now >= this.#silentAtMs()) {
      this.replace();
      return;
    }
    if (this.#state !== "opening" && now >= this.#askAtMs()) {
      this.#askedAtMs = now;
      this.#output.push({ type: "askProgress", watchId: this.#watchId });
    }
    if (this.#state === "verifying" && this.#resumeAtMs !== undefined && now >= this.#resumeAtMs) this.#verify();
  }

  #silentAtMs(): number {
    return this.#heardAtMs + limits.etcdWatchSilenceMaxMs;
  }

  #askAtMs(): number {
    return Math.max(this.#heardAtMs, this.#askedAtMs) + limits.etcdProgressIntervalMs;
  }

  #forget(): void {
    this.#held = [];
    this.#heldBytes = 0;
    this.#resumeAtMs = undefined;
  }

  /**
   * Notes a message from etcd, and returns whether it comes from the current stream. The first one shows that the watch
   * is established.
   */
  #heard(watchId: number): boolean {
    if (watchId !== this.#watchId || this.#state === "off") return false;
    this.#heardAtMs = this.#output.now;
    if (this.#state === "opening") {
      this.#state = "verifying";
      this.#verify();
    }
    return true;
  }

  #verify(): void {
    const { known, transactions, viewed } = this.#options;
    const { mark } = known;
    const watchId = this.#watchId;
    this.#resumeAtMs = undefined;
    this.#output.call(transactions.readView(known.storeId ?? ""), (reply) => {
      if (watchId !== this.#watchId || this.#state !== "verifying") return;
      if (reply.type === "failed") {
        this.#resumeAtMs = this.#output.now + limits.etcdRetryPauseMs;
        this.#options.unanswered(reply.failure);
        return;
      }
      viewed(viewOf(reply.result), mark);
      this.#state = "verified";
      const held = this.#held;
      this.#forget();
      this.#pass(held);
    });
  }

  #pass(events: readonly KeyValue[]): void {
    if (events.length > 0) this.#options.written(events);
  }
}
