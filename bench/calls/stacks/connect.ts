import { once } from "node:events";
import { createServer } from "node:http2";
import type { AddressInfo } from "node:net";
import { createClient } from "@connectrpc/connect";
import { connectNodeAdapter, createConnectTransport } from "@connectrpc/connect-node";
import { type Account, type AccountCalls, accountsIn, checked, type Range } from "../accounts.ts";
import { Echoes } from "../compiled/protobuf-es.js";
import { HOST, type Stack } from "../stack.ts";

interface EchoesClient {
  echo(page: { readonly accounts: readonly Account[] }): ReturnType<AccountCalls["echo"]>;
  list(range: Range): AsyncIterable<Account>;
}

export const connectEs: Stack = {
  async serve() {
    const handlers = {
      echo: (page: object) => page,
      async *list(range: Range) {
        for (const account of accountsIn(range)) yield account;
      },
    };
    // The generated module has no types.
    const server = createServer(connectNodeAdapter({ routes: (router) => router.service(Echoes, handlers as never) }));
    await once(server.listen(0, HOST), "listening");
    return (server.address() as AddressInfo).port;
  },
  async connect(port) {
    // By default large answers are compressed, which only costs time within one machine.
    const options = { baseUrl: `http://${HOST}:${port}`, httpVersion: "2" as const, acceptCompression: [] };
    const client = createClient(Echoes, createConnectTransport(options)) as unknown as EchoesClient;
    return checked({
      echo: (accounts) => client.echo({ accounts }),
      async list(range, take) {
        for await (const account of client.list(range)) take(account);
      },
    });
  },
};
