/** Leaves a server in several ways, and prints after each what still keeps the process alive. */
import { setImmediate as nextTurn } from "node:timers/promises";
import { type Client, connect } from "hawser/client";
import { webSocket } from "hawser/transport/websocket";

const [address = "", nobody = ""] = process.argv.slice(2);
const transport = address.startsWith("ws") ? webSocket() : undefined;
const ways: Record<string, (client: Client) => Promise<unknown>> = {
  disconnect: (client) => client.disconnect(),
  close: (client) => client.close(),
  "disconnect with a call and a returned request": async (client) => {
    await client.submit(Buffer.from(`send ${client.sessionId} work`));
    for await (const request of client.serverRequests) {
      request.nack();
      break;
    }
    await Promise.allSettled([client.submit(Buffer.from("add one")), client.disconnect()]);
  },
  "a connect that is aborted between attempts": async (client) => {
    await client.close();
    await connect({ members: { a: nobody }, transport, signal: AbortSignal.timeout(150) }).catch(() => {});
  },
  "disconnect while connecting": async (client) => {
    await client.disconnect();
    await Promise.allSettled([client.connect(), client.disconnect()]);
  },
};
for (const [name, leave] of Object.entries(ways)) {
  await leave(await connect({ members: { a: address }, transport, acknowledge: "explicit" }));
  // A socket that was destroyed releases its handle a moment later.
  for (let turn = 0; turn < 3; turn++) await nextTurn();
  console.log(
    `${name}: ${process.getActiveResourcesInfo().filter((resource) => /Timeout|TCP|Message/.test(resource))}`,
  );
}
