/** Lets old peers meet fields that their version lacks. The test has added the fields to the schema and to the cores. */
import { connect, type RequestError } from "hawser/client";
import { startServer } from "hawser/server";
import { memoryEngine } from "hawser/server/memory";
import { Notebook } from "../support/notebook.ts";

const unsent = new Promise((resolve) => process.once("warning", ({ message }) => resolve(message.split(";")[0])));
await using server = await startServer({
  memberId: "a",
  address: "tcp://127.0.0.1:0",
  engine: memoryEngine(),
  stateMachine: new Notebook(),
});
await using client = await connect({ members: { a: server.address }, protocolVersionMax: 4 });
const textOf = (call: Promise<Uint8Array>) =>
  call.then(
    (result) => Buffer.from(result).toString(),
    ({ code, outcome, message }: RequestError) => `${code}, ${outcome}: ${message}`,
  );

// The three calls share a batch.
const calls = [
  client.submit(Buffer.from("add one")),
  client.query(Buffer.from("count")),
  client.submit(Buffer.from("add two")),
];
const results = await Promise.all(calls.map(textOf));
client.ping().catch(() => {});
console.log(JSON.stringify([...results, await unsent, await textOf(client.submit(Buffer.from("add three")))]));
