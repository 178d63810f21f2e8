import type { ClientDuplexStream } from "@grpc/grpc-js";
import type { RequestFailure, WatchEvent } from "./etcd-api.ts";
import { EtcdRequestError, isPermissionRefusal, isTokenRefusal, requestErrorOf } from "./etcd-failure.ts";
import type { WatchRequest, WatchResponse } from "./etcd-messages.ts";
import type { KnownCluster } from "./known-cluster.ts";

/** The keys to watch, and the revision at which to begin. */
export interface WatchedRange {
  readonly key: string;
  readonly rangeEnd: string;
  /** The first revision whose events to report. */
  readonly fromRevision: number;
}

/** Callbacks of a watch. `ended` is called once, after everything else. After `cancel` nothing is called. */
export interface WatchHandlers {
  /** Keys were written. They arrive in the order of their revisions. */
  events(events: readonly WatchEvent[]): void;
  /** Shows that the stream is alive: etcd has created the watch, or has answered `askProgress`. */
  progress(): void;
  ended(failure: RequestFailure): void;
}

type WatchStream = ClientDuplexStream<WatchRequest, WatchResponse>;

/** One watch on a stream of its own. It ends with its connection and is never renewed here. */
export class EtcdWatch {
  readonly #handlers: WatchHandlers;
  readonly #endpoint: string;
  readonly #cluster: KnownCluster;
  #stream: WatchStream | undefined;
  #isOver = false;
  /** Called when etcd no longer accepts the token that opened the stream. */
  #tokenRefused: () => void = () => {};

  constructor(endpoint: string, cluster: KnownCluster, handlers: WatchHandlers) {
    this.#endpoint = endpoint;
    this.#cluster = cluster;
    this.#handlers = handlers;
  }

  /** Starts the watch on a newly opened stream. */
  begin(stream: WatchStream, { key, rangeEnd, fromRevision }: WatchedRange, tokenRefused: () => void): void {
    // A cancelled stream emits `error`, which would crash the process without a listener.
    stream.on("error", (error: Error & { readonly code?: number; readonly details?: string }) =>
      this.#failed(error.code ?? UNKNOWN, error.details ?? error.message),
    );
    stream.on("end", () => this.#failed(UNAVAILABLE, "the watch was closed"));
    if (this.#isOver) {
      stream.cancel();
      return;
    }
    this.#stream = stream;
    this.#tokenRefused = tokenRefused;
    stream.on("data", (response: WatchResponse) => this.#received(response));
    // Fragments are not requested, because etcd takes quadratic time to split many events and is blocked meanwhile.
    stream.write({ createRequest: { key, rangeEnd, startRevision: fromRevision, filters: [NO_DELETIONS] } });
  }

  /** Ends the watch because its stream could not be opened. */
  failed(error: unknown): void {
    if (error instanceof EtcdRequestError) this.#end(error.failure);
    else this.#failed(UNKNOWN, String(error));
  }

  /** Asks etcd for a progress notification, which shows that the stream is alive. */
  askProgress(): void {
    if (!this.#isOver) this.#stream?.write({ progressRequest: {} });
  }

  /** Ends the watch without calling any callback. */
  cancel(): void {
    this.#isOver = true;
    this.#stream?.cancel();
  }

  #received(response: WatchResponse): void {
    if (this.#isOver) return;
    const refusal = this.#cluster.refusalOf(this.#endpoint, response.header);
    if (refusal !== undefined) {
      this.#end(refusal.failure);
      return;
    }
    if (response.canceled) {
      this.#cancelled(response);
      return;
    }
    const events = response.events.flatMap(({ kv }) => (kv === null ? [] : [kv]));
    if (events.length === 0) this.#handlers.progress();
    else this.#handlers.events(events);
  }

  #cancelled({ compactRevision, cancelReason }: WatchResponse): void {
    if (compactRevision > 0) {
      const message = `etcd at ${this.#endpoint}: what was before revision ${compactRevision} has been compacted`;
      this.#end({ outcome: "refused", reason: "compacted", message });
      return;
    }
    const message = `etcd at ${this.#endpoint}: ${cancelReason === "" ? "the watch was cancelled" : cancelReason}`;
    if (isTokenRefusal(cancelReason)) this.#tokenRefused();
    const reason = isPermissionRefusal(cancelReason) ? "denied" : "unavailable";
    this.#end({ outcome: "refused", reason, message });
  }

  #failed(code: number, details: string): void {
    const error = requestErrorOf({ code, details }, this.#endpoint);
    if (error.wantsNewToken) this.#tokenRefused();
    this.#end(error.failure);
  }

  #end(failure: RequestFailure): void {
    if (this.#isOver) return;
    this.cancel();
    this.#handlers.ended(failure);
  }
}

/** Status codes of gRPC. */
const UNKNOWN = 2;
const UNAVAILABLE = 14;
/** A filter of etcd's watches. */
const NO_DELETIONS = 1;
