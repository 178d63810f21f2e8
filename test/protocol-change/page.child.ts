/** Calls the tutorial's new method from the bundle at the given path, over a real WebSocket. */
import { pathToFileURL } from "node:url";
import { startServer } from "hawser/server";
import { memoryEngine } from "hawser/server/memory";
import { webSocketServer } from "hawser/transport/websocket/server";
import { WebSocket } from "undici";
import { Notebook } from "../support/notebook.ts";

Object.assign(globalThis, { WebSocket });
const page = await import(pathToFileURL(process.argv[2]!).href);
await using server = await startServer({
  memberId: "a",
  address: "ws://127.0.0.1:0",
  transport: webSocketServer(),
  engine: memoryEngine(),
  stateMachine: new Notebook(),
});
const client = await page.connect({ members: { a: server.address } });
console.log(String((await client.info()).sessionCount));
await client.close();
