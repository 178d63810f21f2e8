/** The part of `page-client.ts` that runs in the page: one client, whose calls have numbers. */
import { connect } from "hawser/client";
import { webSocket } from "hawser/transport/websocket";
import { clientCodec } from "./generated/world/codec.ts";
import type { PageAnswer, PageCall } from "./page-client.ts";
import type { WorldClient } from "./world.ts";

let client: WorldClient;
const aborts = new Map<number, AbortController>();

const functions = {
  async open({ members, token }: { members: Record<string, string>; token: string }): Promise<void> {
    client = await connect({ members, transport: webSocket({ token }), codec: clientCodec(1), renewSession: true });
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
};

Object.assign(globalThis, functions);
