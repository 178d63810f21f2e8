/** Runs a server in its own process: `server.child.ts hawser DIRECTORY`, or `server.child.ts bare` with `node:net` alone. */
import { once } from "node:events";
import { type AddressInfo, createServer, type Socket } from "node:net";
import { type StateMachine, startServer } from "hawser/server";
import { lmdbEngine } from "hawser/server/lmdb";
import { answerRequests } from "../transport/requests.ts";
import { ANSWER_BYTES, type RequestToServer } from "./requests.ts";

const [, , kind, directory = ""] = process.argv;
const sockets: Socket[] = [];
const bareAnswer = new Uint8Array(ANSWER_BYTES);

answerRequests<RequestToServer>({ port: await (kind === "bare" ? listenBare() : listen()) }, (request) => {
  if (request.kind === "write") for (const socket of sockets) socket.write(bareAnswer);
  const { user, system } = process.cpuUsage();
  return (user + system) / 1_000;
});

async function listenBare(): Promise<number> {
  const server = createServer({ noDelay: true }, (socket) => {
    sockets.push(socket.on("error", () => {}));
    socket.write(bareAnswer);
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  return (server.address() as AddressInfo).port;
}

async function listen(): Promise<number> {
  const engine = lmdbEngine({ directory });
  const server = await startServer({ memberId: "a", address: "tcp://127.0.0.1:0", engine, stateMachine: changes() });
  return Number(new URL(server.address).port);
}

/** A command is a key, and its result is the number of that change. A query gives a key's last change, padded. */
function changes(): StateMachine {
  const lastChange = new Map<string, number>();
  let count = 0;
  const answer = (change: number) => Buffer.from(String(change).padEnd(ANSWER_BYTES));
  return {
    apply(command, context) {
      const key = Buffer.from(command).toString();
      count += 1;
      lastChange.set(key, count);
      context.changed("keys", key);
      return Buffer.from(String(count));
    },
    query(query, context) {
      const key = Buffer.from(query).toString();
      context.dependOn("keys", { from: key, to: key });
      return answer(lastChange.get(key) ?? 0);
    },
    // The benchmark never starts a store again.
    snapshot: () => [],
    restore: async () => {},
  };
}
