/** `npm start` runs the server until Ctrl+C or SIGTERM. */
import { startAdminEndpoint } from "hawser/admin";
import { createServer, typed } from "hawser/server";
import { lmdbEngine } from "hawser/server/lmdb";
import { serverCodec } from "./generated/codec.ts";
import { Warehouse } from "./state-machine.ts";

const { ADDRESS = "tcp://127.0.0.1:7000", DATA = "data", MUST_EXIST } = process.env;
const { ADMIN_ADDRESS = "http://127.0.0.1:7001", HAWSER_OPERATOR_TOKEN } = process.env;

try {
  const server = createServer({
    memberId: "node-1",
    address: ADDRESS,
    engine: lmdbEngine({ directory: DATA, mustExist: MUST_EXIST === "1" }),
    stateMachine: typed(serverCodec(1), new Warehouse()),
    onReport: console.error, // Reports sessions that begin and end, and commands that were refused.
  });
  // `hawser backup` needs this endpoint, and the same token.
  const operatorToken = HAWSER_OPERATOR_TOKEN;
  const admin = operatorToken && (await startAdminEndpoint({ server, address: ADMIN_ADDRESS, operatorToken }));
  await server.start();
  console.log(`serving at ${server.address}, with its data in ${DATA}`);
  if (admin) console.log(`the admin endpoint is at ${admin.address}`);
  for (const signal of ["SIGINT", "SIGTERM"] as const) process.once(signal, () => void server.stop());
  await server.stopped;
} catch (error) {
  // The message of an error with a code is enough. Other errors are printed with their stack.
  console.error(error instanceof Error && "code" in error ? error.message : error);
  process.exitCode = 1;
}
