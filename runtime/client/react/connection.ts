import { isSessionError, RequestError } from "../../protocol/shared/errors.ts";
import { type WebSocketOptions, webSocket } from "../../transport/websocket/client.ts";
import { type Client, connect } from "../client.ts";
import type { BytesCodec, ClientCodec } from "../codec.ts";
import { limits } from "../limits.ts";
import type { ConnectOptions } from "../options.ts";
import { tabSession } from "../tab-session.ts";
import { type DroppableTransport, droppable } from "./droppable-transport.ts";
import { SharedWatches } from "./shared-watches.ts";

/**
 * - `connecting`: there is no client yet. The attempts continue until a server answers.
 * - `connected`: the client has a connection.
 * - `reconnecting`: the client has lost its connection, and gets another by itself. Calls wait meanwhile.
 * - `failed`: the server has refused the client, or the client was closed. A new token or `reconnect()` tries again.
 * - `off`: the provider is not enabled, or the application has called `client.disconnect()`.
 */
export type ConnectionStatus = "connecting" | "connected" | "reconnecting" | "failed" | "off";

/** What `useClient` returns. The object stays the same until one of its values changes. */
export interface ConnectionState<Codec extends ClientCodec = BytesCodec> {
  /** The client, from its first connection until it fails. */
  readonly client: Client<Codec> | undefined;
  readonly status: ConnectionStatus;
  /** Why the connection has failed, or why it is still `connecting` after `connectTimeoutMs`. */
  readonly error: Error | undefined;
  /**
   * True while the service runs a newer version of its schema than this page, so that a reload should bring a newer
   * page.
   */
  readonly isOutdated?: boolean | undefined;
  /**
   * True while the server is too old to update the watches before a command resolves, or to update all watches
   * atomically.
   */
  readonly lacksConsistency?: boolean | undefined;
  /** Connects again with the newest token, and repeats the watches that have failed. Pending calls continue. */
  readonly reconnect: () => void;
}

/** The client of one provider, for one user. It does nothing before `open`, so React may create one and discard it. */
export class Connection {
  readonly watches: SharedWatches = new SharedWatches();
  /** The state during server-side rendering, and so during hydration. */
  readonly initial: ConnectionState;
  state: ConnectionState;
  /** Until then a closed connection may open again, because strict mode and `Activity` repeat effects. */
  isUnmounted = false;
  /** The number of commands that wait for a microtask. Later commands wait too, so that all keep their order. */
  deferredSends = 0;
  readonly #options: ConnectOptions;
  readonly #user: string | undefined;
  readonly #insecure: boolean;
  readonly #listeners = new Set<() => void>();
  #token: WebSocketOptions["token"];
  #transport: DroppableTransport | undefined;
  /** Aborts the current client, or the connection attempt. Set while the connection is open. */
  #run: AbortController | undefined;

  constructor(options: ConnectOptions, user: string | undefined, isEnabled: boolean, insecure: boolean) {
    this.#insecure = insecure;
    this.#options = options;
    this.#user = user;
    const reconnect = (): void => this.#reconnect();
    this.initial = { client: undefined, status: isEnabled ? "connecting" : "off", error: undefined, reconnect };
    this.state = this.initial;
  }

  get requestTimeoutMs(): number {
    return this.#options.requestTimeoutMs ?? limits.requestTimeoutMs;
  }

  readonly subscribe = (listener: () => void): (() => void) => {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  };

  /** A new token string takes effect at once. A new function does not, because each render may create one. */
  setToken(token: WebSocketOptions["token"]): void {
    const isChanged = token !== this.#token && (typeof token !== "function" || typeof this.#token !== "function");
    this.#token = token;
    if (isChanged) this.#reconnect();
  }

  open(): void {
    this.close();
    this.#run = new AbortController();
    const { signal } = this.#run;
    this.#serve(signal).catch((error: Error) => {
      if (signal.aborted) return;
      this.watches.reset(error);
      this.#show({ client: undefined, status: "failed", error });
    });
  }

  /** Returns the function to call when the provider is gone for good. */
  mount(): () => void {
    this.isUnmounted = false;
    return () => {
      this.isUnmounted = true;
      // A command may be waiting for the first client. Deferred, because React allows no update in this effect.
      queueMicrotask(() => this.#tell());
    };
  }

  close(): void {
    this.#run?.abort();
    this.#run = undefined;
    this.watches.reset();
    void this.state.client?.close();
    this.#show({ ...this.initial, isOutdated: undefined, lacksConsistency: undefined });
  }

  #reconnect(): void {
    const { client, status } = this.state;
    if (this.#run === undefined) return;
    if (client === undefined) this.open();
    // The client's statuses report how the attempt ends.
    else if (status === "off") client.connect().catch(() => {});
    else this.#transport?.drop("the application connects again");
  }

  /** Runs one client and publishes its state. Rejects with the reason why the client ended. */
  async #serve(signal: AbortSignal): Promise<void> {
    const name = takeSessionName(this.#options.members, this.#user, signal);
    const client = await this.#connect(name, signal);
    if (signal.aborted) return client.close();
    const lacksConsistency = () => !client.hasConsistentWatches || undefined;
    this.#show({ client, status: "connected", error: undefined, lacksConsistency: lacksConsistency() });
    for await (const news of client.status()) {
      if (signal.aborted) return;
      if ("error" in news) throw news.error;
      if (news.type === "closed")
        throw new RequestError("ERR_CLOSED", "not-applied", news.reason ?? "the client is closed");
      if (news.type === "connected") {
        this.watches.connected(client);
        this.#show({ status: "connected", lacksConsistency: lacksConsistency() });
      } else if (news.type === "connecting" || news.type === "disconnected") {
        this.#show({ status: news.type === "disconnected" && news.retryInMs === undefined ? "off" : "reconnecting" });
      }
    }
  }

  async #connect(name: string, signal: AbortSignal): Promise<Client> {
    const token = async (): Promise<string> => {
      const given = typeof this.#token === "function" ? await this.#token() : this.#token;
      return given ?? "";
    };
    const transport = droppable(webSocket({ token, insecure: this.#insecure }));
    this.#transport = transport;
    const onOutdated = (isOutdated: boolean): void => {
      if (!signal.aborted) this.#show({ isOutdated });
    };
    for (;;) {
      // Without https or storage a page cannot persist its tab's session, so it starts a new session at each load.
      const tab = await tabSession(name).catch(() => ({}));
      try {
        return await connect({
          ...this.#options,
          ...tab,
          transport,
          renewSession: true,
          consistentWatches: true,
          onOutdated,
          signal,
        });
      } catch (error) {
        if (signal.aborted || !isSessionError(error) || error.code !== "ERR_CONNECT_TIMEOUT") throw error;
        this.#show({ error });
      }
    }
  }

  #show(change: Partial<ConnectionState>): void {
    if (Object.entries(change).every(([key, value]) => Reflect.get(this.state, key) === value)) return;
    this.state = { ...this.state, ...change };
    this.#tell();
  }

  #tell(): void {
    for (const listener of this.#listeners) listener();
  }
}

/**
 * Names a session of the tab, and reserves the name until `signal` fires. Two providers with the same name would take the
 * session from each other.
 */
function takeSessionName(members: ConnectOptions["members"], user: string | undefined, signal: AbortSignal): string {
  for (let number = 1; ; number++) {
    const name = `hawser ${JSON.stringify([members, user, number])}`;
    if (takenNames.has(name)) continue;
    takenNames.add(name);
    signal.addEventListener("abort", () => takenNames.delete(name));
    return name;
  }
}

const takenNames = new Set<string>();
