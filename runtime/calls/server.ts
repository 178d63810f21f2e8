import { checkKeys, count, duration, withMethods } from "../shared/shell/check-options.ts";
import { deferred } from "../shared/shell/deferred.ts";
import { withTimeout } from "../shared/shell/with-timeout.ts";
import type { ClientIdentity } from "../transport/transport.ts";
import type { Calls, CallTypes } from "./core/flows.ts";
import { limits } from "./core/limits.ts";
import { hasFollowUps } from "./core/open-calls.ts";
import { PeerError } from "./core/peer-error.ts";
import type { ServerSettings } from "./core/server-core.ts";
import type { OpenLink } from "./link.ts";
import { checkCallback, report } from "./report.ts";
import { type ConnectionOwner, ServedConnection } from "./served-connection.ts";
import type { CallServer, CallServerOptions, RefusalOptions } from "./server-types.ts";

/** The handlers and settings of a server, and its connections. */
export class ServerShell implements ConnectionOwner {
  readonly calls: Calls;
  readonly handlers: object;
  readonly settings: ServerSettings;
  readonly hooks: RefusalOptions<CallTypes>;
  readonly #callsStopMs: number;
  readonly #closeTimeoutMs: number;
  readonly #onError: CallServerOptions["onError"];
  readonly #connections = new Set<ServedConnection>();
  /** The generators that have given their last answer, and still run their `finally`. */
  readonly #cleanups = new Set<Promise<void>>();
  readonly #closed = deferred();
  #isClosing = false;

  constructor(
    calls: Calls,
    handlers: object,
    options: CallServerOptions & RefusalOptions<CallTypes>,
    kind: "stream" | "transport" | "router",
  ) {
    checkKeys(options, optionNames, "the options of a server");
    checkCallback("refuse", options.refuse);
    checkCallback("onConnect", options.onConnect);
    checkCallback("onError", options.onError);
    const methods = calls.flows.map(({ method }) => method);
    withMethods("handlers", handlers, methods);
    this.calls = calls;
    this.handlers = handlers;
    this.#onError = options.onError;
    this.hooks = options;
    this.#callsStopMs = duration("closeTimeoutMs", options.closeTimeoutMs, limits.flowStopTimeoutMs);
    this.#closeTimeoutMs = options.closeTimeoutMs ?? Number.POSITIVE_INFINITY;
    const queueBytesMax = count("queueBytesMax", options.queueBytesMax, limits.flowQueueBytesMax);
    this.settings = {
      inFlightMax: count("inFlightMax", options.inFlightMax, limits.flowInFlightMax),
      queueBytesMax,
      stallTimeoutMs: duration("stallTimeoutMs", options.stallTimeoutMs, Number.POSITIVE_INFINITY),
      handlerTimeoutMs: duration("handlerTimeoutMs", options.handlerTimeoutMs, limits.flowHandlerTimeoutMs),
      // A pause also holds back the frames that cancel or continue running calls, and a transport's heartbeats.
      readAheadBytes: kind === "stream" && !calls.flows.some(hasFollowUps) ? 0 : queueBytesMax,
      canDisconnect: kind !== "router",
      endsLookAlike: kind === "stream",
      setsUp: options.onConnect !== undefined,
    };
  }

  get isClosing(): boolean {
    return this.#isClosing;
  }

  accept(identity: ClientIdentity, openLink: OpenLink): ServedConnection {
    const connection = new ServedConnection(this, identity, openLink);
    this.#connections.add(connection);
    void connection.closed.promise.then(() => this.#connections.delete(connection));
    if (this.#isClosing) connection.refuse();
    return connection;
  }

  /** Lets `close` wait for `cleanup`. */
  addCleanup(cleanup: Promise<void>): void {
    this.#cleanups.add(cleanup);
    void cleanup.then(() => this.#cleanups.delete(cleanup));
  }

  report(error: PeerError, identity: ClientIdentity = unknownPeer): void {
    const onError = this.#onError;
    report(error, onError && (() => onError(error, identity)));
  }

  /** Returns the program's view of this server. `release` closes the listener after the last connection. */
  asServer(release: () => unknown): CallServer {
    const close = () => {
      if (!this.#isClosing) this.#close(release).then(this.#closed.resolve, this.#closed.reject);
      return this.#closed.promise;
    };
    return { close, closed: this.#closed.promise, [Symbol.asyncDispose]: close };
  }

  async #close(release: () => unknown): Promise<void> {
    this.#isClosing = true;
    const stopsAt = performance.now() + this.#callsStopMs;
    for (const connection of this.#connections) connection.stop(this.#callsStopMs, this.#closeTimeoutMs);
    await Promise.all([...this.#connections].map(({ closed }) => closed.promise));
    if (this.#cleanups.size > 0) await this.#awaitCleanups(Math.max(0, stopsAt - performance.now()));
    await release();
  }

  async #awaitCleanups(withinMs: number): Promise<void> {
    if ((await withTimeout(Promise.all(this.#cleanups), withinMs)) !== undefined) return;
    const problem = `${this.#cleanups.size} handlers had not finished their finally in time (closeTimeoutMs)`;
    this.report(new PeerError("ERR_PEER_STALLED", problem));
  }
}

const optionNames = [
  "inFlightMax",
  "queueBytesMax",
  "stallTimeoutMs",
  "handlerTimeoutMs",
  "closeTimeoutMs",
  "refuse",
  "onConnect",
  "onError",
];

export const unknownPeer: ClientIdentity = { address: undefined, publicKey: undefined };
