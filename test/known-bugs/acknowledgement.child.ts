/** Prints how often a client of version 4 connects again after it has acknowledged a server request, up to five times. */
import { connect } from "hawser/client";
import { startServer } from "hawser/server";
import { memoryEngine } from "hawser/server/memory";
import { bytes, desk } from "../support/desk.ts";

const address = "tcp://127.0.0.1:0";
await using server = await startServer({ memberId: "a", address, engine: memoryEngine(), stateMachine: desk() });
const client = await connect({ members: { a: server.address }, protocolVersionMax: 4 });
await client.submit(bytes("send"));
void (async () => {
  for await (const request of client.serverRequests) request.ack();
})();

const timeout = setTimeout(() => void client.close(), 60_000);
let count = 0;
for await (const { type } of client.status()) if (type === "disconnected" && ++count === 5) break;
clearTimeout(timeout);
await client.close();
console.log(count);
