/** Serves `courier` with today's code, imports a row with the given options, and then waits for the end of its input. */
import { writeFileSync } from "node:fs";
import { startAdminEndpoint } from "hawser/admin";
import { startServer } from "hawser/server";
import { lmdbEngine } from "hawser/server/lmdb";
import { runHawser } from "../support/run-hawser.ts";
import { courier } from "./programs/courier/courier.ts";

const [directory = "", ...options] = process.argv.slice(2);
const operatorToken = "the-token-of-the-operator";
const server = await startServer({
  memberId: "a",
  address: "tcp://127.0.0.1:0",
  engine: lmdbEngine({ directory }),
  stateMachine: courier(1, true),
  claims: () => ({ depot: "north" }),
  onReport() {},
});
const admin = await startAdminEndpoint({ server, operatorToken });
process.env["HAWSER_OPERATOR_TOKEN"] = operatorToken;
writeFileSync(`${directory}.jsonl`, '{"name":"customer-900","parcels":77}');
const { printed } = await runHawser(["rows", admin.address, "customers", "--put", `${directory}.jsonl`, ...options]);
console.log(printed);
for await (const _ of process.stdin);
await server.stop();
await admin.stop();
