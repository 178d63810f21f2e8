import { once } from "node:events";
import { join } from "node:path";
import { Readable, type Writable } from "node:stream";
import { promisify } from "node:util";
import * as grpc from "@grpc/grpc-js";
import { loadSync } from "@grpc/proto-loader";
import { type Account, accountsIn, checked, type Range } from "../accounts.ts";
import { HOST, type Stack } from "../stack.ts";

interface Page {
  readonly accounts: readonly Account[];
}

interface EchoesClient {
  echo(page: Page, done: grpc.requestCallback<Page>): void;
  list(range: Range): grpc.ClientReadableStream<Account>;
}

export const grpcJs: Stack = {
  serve() {
    const echo: grpc.handleUnaryCall<Page, Page> = ({ request }, answer) => answer(null, request);
    const list: grpc.handleServerStreamingCall<Range, Account> = (call) =>
      Readable.from(accountsIn(call.request)).pipe(call as unknown as Writable);
    const server = new grpc.Server(OPTIONS);
    server.addService(service, { echo, list });
    return promisify(server.bindAsync.bind(server))(`${HOST}:0`, grpc.ServerCredentials.createInsecure());
  },
  async connect(port) {
    const Echoes = grpc.makeClientConstructor(service, "Echoes");
    const client = new Echoes(`${HOST}:${port}`, grpc.credentials.createInsecure(), OPTIONS) as unknown as EchoesClient;
    return checked({
      echo: (accounts) =>
        new Promise((resolve, reject) =>
          client.echo({ accounts }, (error, page) => (page ? resolve(page) : reject(error))),
        ),
      async list(range, take) {
        await once(client.list(range).on("data", take), "end");
      },
    });
  },
};

/** Statistics of channels cost time in each call, and a proxy from the environment must not come in between. */
const OPTIONS = { "grpc.enable_channelz": 0, "grpc.enable_http_proxy": 0 };

const definitions = loadSync(join(import.meta.dirname, "../echo.proto"), { defaults: true });
const service = definitions["bench.Echoes"] as grpc.ServiceDefinition;
