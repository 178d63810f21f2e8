import { once } from "node:events";
import type { AddressInfo } from "node:net";
import { createTRPCClient, createWSClient, wsLink } from "@trpc/client";
import { initTRPC } from "@trpc/server";
import { applyWSSHandler } from "@trpc/server/adapters/ws";
import { WebSocket, WebSocketServer } from "ws";
import { z } from "zod";
import { accountsIn, checked } from "../accounts.ts";
import { HOST, type Stack } from "../stack.ts";

export const trpc: Stack = {
  async serve() {
    const wss = new WebSocketServer({ host: HOST, port: 0 });
    applyWSSHandler({ wss, router });
    await once(wss, "listening");
    return (wss.address() as AddressInfo).port;
  },
  async connect(port) {
    // The package `ws` is faster than Node's own class, and differs from it only in its types.
    const options = { url: `ws://${HOST}:${port}`, WebSocket: WebSocket as unknown as typeof globalThis.WebSocket };
    const client = createTRPCClient<typeof router>({ links: [wsLink({ client: createWSClient(options) })] });
    return checked({
      echo: (accounts) => client.echo.query({ accounts }),
      list: (range, onData) =>
        new Promise((onComplete, onError) => client.list.subscribe(range, { onData, onComplete, onError })),
    });
  },
};

const t = initTRPC.create();
const account = z.object({ number: z.uint32(), name: z.string(), balance: z.int32(), isOpen: z.boolean() });
const router = t.router({
  echo: t.procedure.input(z.object({ accounts: z.array(account) })).query(({ input }) => input),
  list: t.procedure.input(z.object({ first: z.uint32(), count: z.uint32() })).subscription(async function* ({ input }) {
    for (const each of accountsIn(input)) yield each;
  }),
});
