/** Sends queries that share batches. The test has added a long field to them and to their answers. */
import { connect } from "hawser/client";
import { startServer } from "hawser/server";
import { memoryEngine } from "hawser/server/memory";
import { Notebook } from "../support/notebook.ts";

await using server = await startServer({
  memberId: "a",
  address: "tcp://127.0.0.1:0",
  engine: memoryEngine(),
  stateMachine: new Notebook(),
});
await using client = await connect({ members: { a: server.address } });
const answers = await Promise.all(Array.from({ length: 200 }, () => client.query(Buffer.from("count"))));
console.log(`${answers.length} answers`);
