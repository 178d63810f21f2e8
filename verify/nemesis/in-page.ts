/** The part of `page-client.ts` that runs in the page: one client, whose calls have numbers. */
import { type Client, type ConnectOptions, connect } from "hawser/client";
import { clientCodec } from "./generated/codec.ts";
import type { PageAnswer, PageCall } from "./page-client.ts";

let client: Client<typeof clientCodec>;
const aborts = new Map<number, AbortController>();

const functions = {
  async open(options: Pick<ConnectOptions, "members" | "capabilities">): Promise<string> {
    client = await connect({ ...options, codec: clientCodec });
    return client.sessionId;
  },

  async call({ id, method, value, timeoutMs }: PageCall): Promise<PageAnswer> {
    const abort = new AbortController();
    aborts.set(id, abort);
    try {
      const options = { timeoutMs, signal: abort.signal };
      const result =
        method === "submit" ? client.submit(value as never, options) : client.query(value as never, options);
      return { result: await result };
    } catch (error) {
      const { name, code, outcome, message } = error as Error & { readonly code: string; readonly outcome: string };
      return { error: { name, code, outcome, message } };
    } finally {
      aborts.delete(id);
    }
  },

  abort(id: number): void {
    aborts.get(id)?.abort();
  },

  /** Resolves when the session has ended, with the reason if there is one. */
  async ended(): Promise<string | undefined> {
    for await (const status of client.status()) if ("error" in status) return status.error.message;
    return undefined;
  },

  close: (): Promise<void> => client.close(),
};

Object.assign(globalThis, functions);
