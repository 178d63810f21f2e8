/** Runs a `node:net` server that keeps nothing of its own for a connection, so that its memory is that of Node's sockets. */
import { once } from "node:events";
import { type AddressInfo, createServer, type Socket } from "node:net";
import { limits } from "hawser/server";
import { answerRequests } from "../transport/requests.ts";
import { memory } from "./memory.ts";

const server = createServer({ noDelay: true }, (socket) => socket.on("data", echo).on("error", ignore));
server.listen({ host: "127.0.0.1", port: 0, backlog: limits.listenBacklog });
await once(server, "listening");
answerRequests({ port: (server.address() as AddressInfo).port }, memory);

function echo(this: Socket, bytes: Buffer): void {
  this.write(bytes);
}

function ignore(): void {}
