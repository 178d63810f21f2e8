/** `npm test` runs a client and a server in one process, with a log in memory. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { connect } from "hawser/client";
import { startServer, typed } from "hawser/server";
import { memoryEngine } from "hawser/server/memory";
import { clientCodec, serverCodec } from "./generated/codec.ts";
import { Warehouse } from "./state-machine.ts";

test("what is added is in stock", async () => {
  await using server = await startServer({
    memberId: "node-1",
    address: "tcp://127.0.0.1:0",
    engine: memoryEngine(),
    stateMachine: typed(serverCodec(1), new Warehouse()),
  });
  await using client = await connect({ members: { "node-1": server.address }, codec: clientCodec(1) });

  assert.deepEqual(await client.submit({ type: "Add", item: "apples", count: 5 }), { type: "Done", count: 5 });
  assert.deepEqual(await client.submit({ type: "Add", item: "apples", count: 2 }), { type: "Done", count: 7 });
  assert.deepEqual(await client.query({ type: "Read", item: "apples" }), { type: "Stock", count: 7 });
  assert.deepEqual(await client.query({ type: "Read", item: "pears" }), { type: "Stock", count: 0 });
});
