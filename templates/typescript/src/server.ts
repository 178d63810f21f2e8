/** `npm start` runs the server until Ctrl+C or SIGTERM. */
import { startServer, typed } from "hawser/server";
import { lmdbEngine } from "hawser/server/lmdb";
import { serverCodec } from "./generated/codec.ts";
import { Warehouse } from "./state-machine.ts";

const { ADDRESS = "tcp://127.0.0.1:7000", DATA = "data", MUST_EXIST } = process.env;

try {
  const server = await startServer({
    memberId: "node-1",
    address: ADDRESS,
    engine: lmdbEngine({ directory: DATA, mustExist: MUST_EXIST === "1" }),
    stateMachine: typed(serverCodec(1), new Warehouse()),
    onReport: console.error, // Reports sessions that begin and end, and commands that were refused.
  });
  console.log(`serving at ${server.address}, with its data in ${DATA}`);
  for (const signal of ["SIGINT", "SIGTERM"] as const) process.once(signal, () => void server.stop());
  await server.stopped;
} catch (error) {
  // The message of an error with a code is enough. Other errors are printed with their stack.
  console.error(error instanceof Error && "code" in error ? error.message : error);
  process.exitCode = 1;
}
