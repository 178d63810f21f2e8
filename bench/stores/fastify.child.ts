/** The floor for transfers by HTTP: Fastify parses the same requests, and its handler does nothing. Its argument is the port. */
import fastify from "fastify";
import { HOST, OPENING_BALANCE } from "./task.ts";

let balance = OPENING_BALANCE;
const app = fastify();
const schema = { response: { 200: { type: "object", properties: { balance: { type: "integer" } } } } };
for (const path of ["/commands/Transfer", "/queries/GetBalance"]) {
  app.post(path, { schema }, (_, reply) => void reply.send({ balance }));
}
app.post("/sabotage", (_, reply) => void reply.send({ balance: ++balance }));
await app.listen({ host: HOST, port: Number(process.argv[2]), backlog: 2_048 });
console.log("Fastify is ready");
