import { once } from "node:events";
import { type AddressInfo, createServer, type Socket } from "node:net";
import type { CallServer } from "hawser/calls";
import { onTestFinished } from "vitest";
import type { ClientHandlers } from "./generated/shelf/calls.ts";

export const shelf: ClientHandlers = {
  get: async ({ key }) => (key === "" ? { type: "Missing" } : { type: "Found", key }),
  take: () => {
    throw new Error("a bug");
  },
  peek: ({ key }) => ({ type: "Peeked", key }),
  load: async ({ size }) => ({ type: "Loaded", data: new Uint8Array(size) }),
  find: () => ({ type: "Located" }),
  close_(_, { peer }) {
    peer.end();
    return { type: "Closed" };
  },
  sum: (_, { version }) => ({ type: "Total", total: version }),
  prove: () => ({ type: "Proven" }),
  async *list({ key, count, size }) {
    for (let index = 0; index < count; index++) yield { type: "Entry", key: String(index), data: new Uint8Array(size) };
    yield { type: "Listed", key };
  },
  *dump({ key, count }) {
    for (let index = 0; index < count; index++) yield { type: "Line", key: String(index) };
    yield { type: "Dumped", key };
  },
  Note: ({ key }, { peer }) => peer.send({ type: "Changed", key }),
};

/** Listens until the end of the test, and returns the port. */
export async function listen(serve: (socket: Socket) => CallServer | undefined): Promise<number> {
  const sockets: Socket[] = [];
  const server = createServer((socket) => {
    sockets.push(socket);
    serve(socket);
  }).listen(0, "127.0.0.1");
  onTestFinished(() => {
    server.close();
    for (const socket of sockets) socket.destroy();
  });
  await once(server, "listening");
  return (server.address() as AddressInfo).port;
}
