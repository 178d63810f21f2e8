/** Takes stores in the given folder from the second newest format to the newest one, and prints the format after each step. */
import { join } from "node:path";
import { connect } from "hawser/client";
import { restoreBackup, type Server, type ServerOptions, startServer } from "hawser/server";
import { lmdbEngine } from "hawser/server/lmdb";
import { writtenLogFormats } from "../../runtime/protocol/replicated/log-formats.ts";

const formats: Record<string, number | undefined> = {};
const limited = { logFormatMax: writtenLogFormats.at(-2) } as Partial<ServerOptions>;

await step("limited", "first", limited);
await step("restarted", "first", {}, (server) => restoreBackup(engineOf("second"), server.backup()));
await step("restored", "second");
await step("created", "third");
console.log(JSON.stringify(formats));

async function step(
  name: string,
  store: string,
  options: Partial<ServerOptions> = {},
  act?: (server: Server) => Promise<unknown>,
) {
  await using server = await startServer({
    memberId: "a",
    address: "tcp://127.0.0.1:0",
    engine: engineOf(store),
    stateMachine: { apply: (command) => command, query: (query) => query, snapshot: () => [], restore: async () => {} },
    onReport() {},
    ...options,
  });
  await using client = await connect({ members: { a: server.address } });
  await act?.(server);
  await client.submit(Uint8Array.of(1));
  formats[name] = server.status().logFormat;
}

function engineOf(store: string) {
  return lmdbEngine({ directory: join(process.argv[2]!, store) });
}
