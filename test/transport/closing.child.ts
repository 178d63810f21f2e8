import { setImmediate as nextTurn } from "node:timers/promises";
import { generateKeyPair } from "../../runtime/security/keys/key-pair.ts";
import { createMemoryTransport } from "../../runtime/transport/memory.ts";
import { webSocketServer } from "../../runtime/transport/websocket/server.ts";
import { createZeromqTransport, zeromq } from "../../runtime/transport/zeromq/index.ts";
import { createZmtpTransport, zmtp } from "../../runtime/transport/zmtp/index.ts";
import { ClientEnd, ServerEnd } from "../support/ends.ts";
import { until } from "../support/until.ts";

/** Uses and closes every transport. Afterwards nothing may keep this program alive. */
const keys = generateKeyPair();
const curve = { keys, serverKey: keys.publicKey, clientKeys: [keys.publicKey] };
const transports = [
  { transport: zmtp, address: "tcp://127.0.0.1:0", nowhere: "tcp://127.0.0.1:9" },
  { transport: zeromq, address: "tcp://127.0.0.1:0", nowhere: "tcp://127.0.0.1:9" },
  {
    transport: createZeromqTransport({ waiting: "polling" }),
    address: "tcp://127.0.0.1:0",
    nowhere: "tcp://127.0.0.1:9",
  },
  { transport: createZmtpTransport({ curve }), address: "tcp://127.0.0.1:0", nowhere: "tcp://127.0.0.1:9" },
  { transport: createZeromqTransport({ curve }), address: "tcp://127.0.0.1:0", nowhere: "tcp://127.0.0.1:9" },
  {
    transport: webSocketServer({ user: () => ({ name: "ann", until: new Date(Date.now() + 3_600_000) }) }),
    address: "ws://127.0.0.1:0",
    nowhere: "ws://127.0.0.1:9",
  },
  { transport: createMemoryTransport(), address: "memory://server", nowhere: "memory://nowhere" },
];
for (const { transport, address, nowhere } of transports) {
  const server = await ServerEnd.listen(transport, address, { echoes: true });
  const closing = new ClientEnd(transport, server.listener.address);
  const losing = new ClientEnd(transport, server.listener.address);
  const vain = new ClientEnd(transport, nowhere);
  vain.connection.send(Buffer.from("nobody hears this"));
  await Promise.all([closing.echo("hello"), losing.echo("hello")]);
  await closing.connection.close();
  await server.listener.close();
  await losing.lost.next();
  await Promise.all([losing.connection.close(), vain.connection.close()]);
}
// A timer that is left would only delay the end, which a test would not notice.
await until(() => !process.getActiveResourcesInfo().some((kind) => kind.startsWith("TCP")));
// The timer of that wait counts until its turn of the event loop has ended.
await nextTurn();
const timers = process.getActiveResourcesInfo().filter((kind) => kind === "Timeout");
console.log(timers.length === 0 ? "all closed" : `${timers.length} timers are left`);
