import { connect } from "hawser/client";
import { startServer } from "hawser/server";
import { memoryEngine } from "hawser/server/memory";

const echo = (bytes: Uint8Array) => bytes;
const stateMachine = { apply: echo, query: echo, snapshot: () => [], async restore() {} };
const member = { memberId: "a", address: "tcp://127.0.0.1:0", engine: memoryEngine() };
await using server = await startServer({ ...member, stateMachine });
await using client = await connect({ members: { a: server.address } });
console.log(new TextDecoder().decode(await client.submit(Buffer.from("hello"))));
