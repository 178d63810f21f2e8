/** The server of the board in a process of its own: `server.ts ADDRESS DIRECTORY`. `serve.ts` starts it, and starts it again. */
import { startServer, typed } from "hawser/server";
import { lmdbEngine } from "hawser/server/lmdb";
import { webSocketServer } from "hawser/transport/websocket/server";
import { Board } from "./board.ts";
import { serverCodec } from "./generated/codec.ts";

const [address = "", directory = ""] = process.argv.slice(2);
try {
  const server = await startServer({
    memberId: "node-1",
    address,
    transport: webSocketServer(),
    engine: lmdbEngine({ directory }),
    stateMachine: typed(serverCodec, new Board()),
  });
  process.once("SIGTERM", () => void server.stop());
  console.log(server.address);
} catch (error) {
  console.error(error instanceof Error ? error.message : error);
  process.exitCode = 2;
}
