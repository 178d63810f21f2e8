import { type CallOptions, type Client, type ConnectOptions, connect } from "hawser/client";
import { clientCodec, notificationMessageCodec } from "./generated/codec.ts";
import type { Notification } from "./generated/messages.ts";

/** The codec for `connect`. The store's server requests are the messages of the family `notification`. */
const codec: typeof clientCodec & { readonly serverRequest: typeof notificationMessageCodec } = {
  ...clientCodec,
  serverRequest: notificationMessageCodec,
};

/** A session with the store, with methods in the store's own terms. */
export class KeyValueClient implements AsyncDisposable {
  readonly session: Client<typeof codec>;

  private constructor(session: Client<typeof codec>) {
    this.session = session;
  }

  static async connect(options: ConnectOptions): Promise<KeyValueClient> {
    return new KeyValueClient(await connect({ capabilities: { "key-value": 1 }, ...options, codec }));
  }

  /** Sets a key. The command is applied once, whatever fails meanwhile. */
  async set(key: string, value: string, options?: CallOptions): Promise<void> {
    await this.session.submit({ type: "Set", key, value }, options);
  }

  /** The current value of `key`; `undefined` if it has none. */
  async get(key: string, options?: CallOptions): Promise<string | undefined> {
    const result = await this.session.query({ type: "Get", key }, options);
    return result.type === "Present" ? result.value : undefined;
  }

  /** Adds a key to those whose changes `changes` gives. */
  async watch(key: string, options?: CallOptions): Promise<void> {
    await this.session.submit({ type: "Watch", key }, options);
  }

  /**
   * Yields every change of a watched key, in order. A client that leaves too many unread misses some. It is told the
   * newest value of each key at a later command.
   */
  async *changes(): AsyncGenerator<Notification> {
    for await (const { payload } of this.session.serverRequests) yield payload;
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.session.close();
  }
}
