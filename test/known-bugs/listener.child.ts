/** A client whose listener throws. The argument says which one. */
import { connect } from "hawser/client";
import { startServer } from "hawser/server";
import { memoryEngine } from "hawser/server/memory";
import { bytes, desk } from "../support/desk.ts";

function listener(): never {
  throw new Error("a bug in the listener");
}

const address = "tcp://127.0.0.1:0";
await using server = await startServer({ memberId: "a", address, engine: memoryEngine(), stateMachine: desk() });
await using client = await connect({ members: { a: server.address }, consistentWatches: true });
if (process.argv[2] === "subscribe") client.subscribe(bytes(""), listener);
await client.submit(bytes("a"), { onCommitted: process.argv[2] === "onCommitted" ? listener : undefined });
await client.query(bytes(""));
