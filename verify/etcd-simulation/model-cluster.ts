import { status } from "@grpc/grpc-js";
import type {
  KeyValue,
  RequestFailure,
  Transaction,
  TransactionResult,
} from "../../runtime/storage/engine/etcd/client/etcd-api.ts";
import { requestErrorOf } from "../../runtime/storage/engine/etcd/client/etcd-failure.ts";
import type { EventQueue } from "../shared/event-queue.ts";
import type { Random } from "../shared/random.ts";
import { ModelStore } from "./model-store.ts";

/** One member of etcd, and its current faults. */
export interface Endpoint {
  /** The process is dead, so connections to it are refused. */
  isDown: boolean;
  /** The member has no contact with the others. Its requests take effect later or never, and it shows old data. */
  isIsolated: boolean;
  /** The position in the store's history up to which this member has shown events. */
  shownPuts: number;
  /** The member follows the others without a vote, and answers nothing. */
  readonly isLearner: boolean;
}

/** The connection from one server to one member of etcd, in both directions. */
export interface Link {
  /** All data is lost without any error. */
  isBlackholed: boolean;
  /** Requests arrive, but answers are lost. */
  losesAnswers: boolean;
}

export type Reply =
  | { readonly type: "answered"; readonly result: TransactionResult }
  | { readonly type: "failed"; readonly failure: RequestFailure };

/** The events of a watch. */
export interface WatchHandlers {
  progress(): void;
  events(events: readonly KeyValue[]): void;
  ended(failure: RequestFailure): void;
}

/** The frequency of faults in a world. */
export interface FaultRates {
  /** The mean time of a message in one direction. */
  readonly delayMs: number;
  /** Probability that a message takes many times as long. */
  readonly straggling: number;
  /** Probability that a request or its answer is lost. */
  readonly loss: number;
  /** Probability that a request takes effect much later, like one that was in progress when etcd's leader failed. */
  readonly lateness: number;
  /** Probability that a watch ends in the middle of the events that it shows at once. */
  readonly breaking: number;
}

/** Properties of etcd that the world chooses. */
export interface ModelClusterOptions {
  /** The versions use the same messages for failures, but different statuses. */
  readonly version: "3.4" | "3.6";
  readonly hasLearner: boolean;
  readonly faultRates: FaultRates;
}

/** Three members of etcd with one store, sometimes a learner, and the network between them and the servers. */
export class ModelCluster {
  readonly endpoints: readonly Endpoint[];
  store: ModelStore;
  readonly #version: ModelClusterOptions["version"];
  readonly #queue: EventQueue;
  readonly #random: Random;
  readonly #nowMs: () => number;
  readonly #streams = new Set<ModelStream>();
  readonly #requests = new Set<{ readonly link: Link; fail(failure: RequestFailure): void }>();
  faultRates: FaultRates;
  /** Called once, before the next watch opens. */
  beforeWatch: (() => void) | undefined;

  constructor(
    world: { readonly queue: EventQueue; readonly random: Random; readonly nowMs: () => number },
    { version, hasLearner, faultRates }: ModelClusterOptions,
    put: (keyValue: KeyValue) => void,
  ) {
    this.endpoints = [false, false, false, ...(hasLearner ? [true] : [])].map((isLearner) => ({
      ...{ isDown: false, isIsolated: false, shownPuts: 0 },
      isLearner,
    }));
    this.#version = version;
    this.#queue = world.queue;
    this.#random = world.random;
    this.#nowMs = world.nowMs;
    this.faultRates = faultRates;
    this.store = this.newStore(put);
  }

  newStore(put: (keyValue: KeyValue) => void): ModelStore {
    return new ModelStore((keyValue) => {
      put(keyValue);
      this.#spread();
    });
  }

  /** Replaces the store. All connections and messages in transit are lost. */
  replaceStore(store: ModelStore): void {
    this.store = store;
    for (const stream of [...this.#streams]) stream.end(lost("etcd was restarted"));
    for (const request of [...this.#requests]) request.fail(lost("etcd was restarted"));
    for (const endpoint of this.endpoints) endpoint.shownPuts = store.puts;
  }

  /** Sends a transaction once. `reply` is called once, within the timeout. */
  call(
    endpoint: Endpoint,
    link: Link,
    transaction: Transaction,
    timeoutMs: number,
    reply: (reply: Reply) => void,
  ): void {
    let isOver = false;
    const finish = (end: Reply) => {
      if (isOver) return;
      isOver = true;
      this.#requests.delete(request);
      reply(end);
    };
    const request = { link, fail: (failure: RequestFailure) => finish({ type: "failed", failure }) };
    this.#requests.add(request);
    this.#after(timeoutMs, () => request.fail(lost("no answer in time")));
    if (endpoint.isDown) {
      this.#after(this.#delay(), () => request.fail(failureOf(status.UNAVAILABLE, "No connection established")));
      return;
    }
    const { store } = this;
    this.#after(this.#delay(), () => {
      if (link.isBlackholed || this.#random.happens(this.faultRates.loss)) return;
      if (endpoint.isLearner) {
        this.#after(this.#delay(), () => request.fail(this.#refusalOfLearner));
        return;
      }
      this.#whenServed(endpoint, 0, () => {
        if (this.store !== store) return;
        const result = store.transact(transaction);
        this.#after(this.#delay(), () => {
          if (link.isBlackholed || link.losesAnswers || this.#random.happens(this.faultRates.loss)) return;
          if (result === "noSpace") {
            request.fail(failureOf(status.RESOURCE_EXHAUSTED, "etcdserver: mvcc: database space exceeded"));
          } else {
            finish({ type: "answered", result });
          }
        });
      });
    });
  }

  /** Opens a watch. */
  watch(
    endpoint: Endpoint,
    link: Link,
    fromRevision: number,
    range: WatchedRange,
    handlers: WatchHandlers,
  ): ModelStream {
    const happens = this.beforeWatch;
    this.beforeWatch = undefined;
    happens?.();
    const stream = new ModelStream({ cluster: this, endpoint, link, fromRevision, range, handlers });
    this.#streams.add(stream);
    this.#after(this.#delay(), () => {
      if (endpoint.isDown || endpoint.isIsolated) stream.end(lost("no connection, or no leader"));
      else if (endpoint.isLearner) stream.end(this.#refusalOfLearner);
      else stream.open();
    });
    return stream;
  }

  /** Closes every connection over a link. */
  cut(link: Link): void {
    for (const stream of [...this.#streams]) if (stream.link === link) stream.end(lost("the connection was cut"));
    for (const request of [...this.#requests]) if (request.link === link) request.fail(lost("the connection was cut"));
  }

  /** Kills a member, which closes its connections. */
  kill(endpoint: Endpoint): void {
    endpoint.isDown = true;
    for (const stream of [...this.#streams]) {
      if (stream.endpoint === endpoint) stream.end(lost("the connection was closed"));
    }
  }

  /** Disconnects a member from the others. After a while it ends the watches that require a leader. */
  isolate(endpoint: Endpoint): void {
    endpoint.isIsolated = true;
    this.#after(this.#random.between(500, 3_000), () => {
      if (!endpoint.isIsolated) return;
      for (const stream of [...this.#streams]) if (stream.endpoint === endpoint) stream.end(lost("no leader"));
    });
  }

  /** Ends all faults. */
  heal(): void {
    for (const endpoint of this.endpoints) {
      endpoint.isDown = false;
      endpoint.isIsolated = false;
    }
    this.#spread();
  }

  /** Shows the current history at an endpoint. */
  show(endpoint: Endpoint): void {
    if (endpoint.isDown || endpoint.isIsolated) return;
    endpoint.shownPuts = this.store.puts;
    for (const stream of [...this.#streams]) if (stream.endpoint === endpoint) stream.pump();
  }

  later(run: () => void): void {
    this.#after(this.#delay(), run);
  }

  breaks(): boolean {
    return this.#random.happens(this.faultRates.breaking);
  }

  /** The number of events to show at once. */
  portion(count: number): number {
    return 1 + this.#random.below(count);
  }

  forget(stream: ModelStream): void {
    this.#streams.delete(stream);
  }

  /** Whether no endpoint answers. */
  get isAway(): boolean {
    return this.endpoints.every(({ isDown }) => isDown);
  }

  get #hasQuorum(): boolean {
    return (
      this.endpoints.filter(({ isDown, isIsolated, isLearner }) => !isDown && !isIsolated && !isLearner).length > 1
    );
  }

  get #refusalOfLearner(): RequestFailure {
    const code = this.#version === "3.4" ? status.UNAVAILABLE : status.FAILED_PRECONDITION;
    return failureOf(code, "etcdserver: rpc not supported for learner");
  }

  /** Runs a function as soon as this endpoint has contact with a majority; never if that takes too long. */
  #whenServed(endpoint: Endpoint, waitedMs: number, run: () => void): void {
    const isServed = this.#hasQuorum && !endpoint.isDown && !endpoint.isIsolated;
    if (isServed && this.#random.happens(waitedMs === 0 ? this.faultRates.lateness : 0)) {
      this.#after(this.#random.between(100, LATEST_MS), () => this.#whenServed(endpoint, 1, run));
    } else if (isServed) {
      run();
    } else if (!endpoint.isDown && waitedMs < LATEST_MS && this.#random.happens(0.9)) {
      const pauseMs = this.#random.between(50, 1_000);
      this.#after(pauseMs, () => this.#whenServed(endpoint, waitedMs + pauseMs, run));
    }
  }

  #spread(): void {
    for (const endpoint of this.endpoints) this.#after(this.#delay(), () => this.show(endpoint));
  }

  #delay(): number {
    const { delayMs, straggling } = this.faultRates;
    return 0.1 + this.#random.around(this.#random.happens(straggling) ? 50 * delayMs : delayMs);
  }

  #after(delayMs: number, run: () => void): void {
    this.#queue.push(this.#nowMs() + delayMs, run);
  }
}

interface WatchedRange {
  readonly from: string;
  readonly end: string;
}

interface StreamOptions {
  readonly cluster: ModelCluster;
  readonly endpoint: Endpoint;
  readonly link: Link;
  readonly fromRevision: number;
  readonly range: WatchedRange;
  readonly handlers: WatchHandlers;
}

/** One watch. It shows the events that its endpoint knows, in order and some at a time. */
export class ModelStream {
  readonly #options: StreamOptions;
  #position: number | undefined;
  #isPumping = false;
  #isOver = false;

  constructor(options: StreamOptions) {
    this.#options = options;
  }

  get endpoint(): Endpoint {
    return this.#options.endpoint;
  }

  get link(): Link {
    return this.#options.link;
  }

  open(): void {
    if (this.#isOver || this.link.isBlackholed) return;
    const { cluster, fromRevision, handlers } = this.#options;
    const position = cluster.store.positionOf(fromRevision);
    if (position === "compacted") {
      this.end({ outcome: "refused", reason: "compacted", message: "compacted" });
      return;
    }
    this.#position = position;
    handlers.progress();
    this.pump();
  }

  askProgress(): void {
    this.#options.cluster.later(() => {
      if (this.#isOver || this.link.isBlackholed || this.endpoint.isDown || this.#position === undefined) return;
      this.#options.handlers.progress();
    });
  }

  /** Shows the next events after a delay, and then further ones. */
  pump(): void {
    if (this.#isPumping || this.#isOver || this.#position === undefined) return;
    if (this.#position >= this.endpoint.shownPuts) return;
    this.#isPumping = true;
    this.#options.cluster.later(() => {
      this.#isPumping = false;
      // The events stay queued during a blackhole, because TCP resends them if the stream outlives it.
      if (this.#isOver || this.link.isBlackholed) return;
      this.#show();
      this.pump();
    });
  }

  /** Ends the stream with a reason. */
  end(failure: RequestFailure): void {
    if (this.#isOver) return;
    this.cancel();
    this.#options.cluster.later(() => this.#options.handlers.ended(failure));
  }

  cancel(): void {
    this.#isOver = true;
    this.#options.cluster.forget(this);
  }

  #show(): void {
    const { cluster, handlers, range } = this.#options;
    const from = this.#position ?? 0;
    const to = from + cluster.portion(this.endpoint.shownPuts - from);
    const events: KeyValue[] = [];
    for (let position = from; position < to; position++) {
      const put = cluster.store.putAt(position);
      if (put === "compacted") {
        this.end({ outcome: "refused", reason: "compacted", message: "compacted" });
        return;
      }
      if (put.key >= range.from && put.key < range.end) events.push(put);
    }
    this.#position = to;
    if (events.length > 0) handlers.events(events);
    if (cluster.breaks()) this.end(lost("the stream broke"));
  }
}

/** The engine's interpretation of a gRPC status and its message. */
function failureOf(code: status, details: string): RequestFailure {
  return requestErrorOf({ code, details }, "the model").failure;
}

function lost(details: string): RequestFailure {
  return failureOf(status.UNAVAILABLE, details);
}

/** etcd gives up a proposal after 7 s, but one in progress can still be committed. */
const LATEST_MS = 9_000;
