/** Closes a session in an old version, and prints whether the small codec agrees, and how many sessions are left. */
import { connect } from "hawser/client";
import { startServer } from "hawser/server";
import { memoryEngine } from "hawser/server/memory";
import { encodeClientMessage } from "../../generated/protocol/codec.ts";
import * as web from "../../generated/protocol/web-codec.ts";
import { Notebook } from "../support/notebook.ts";

const options = { memberId: "a", address: "tcp://127.0.0.1:0" };
await using server = await startServer({ ...options, engine: memoryEngine(), stateMachine: new Notebook() });
const members = { a: server.address };
await using client = await connect({ members });
await (await connect({ members, protocolVersionMax: 4 })).close();
// Only the changed copy of the checkout has this reason and this method.
const close = { type: "CloseSession", reason: "Restarting" } as never;
const { sessionCount } = await Reflect.get(client, "info").call(client);
console.log(Buffer.compare(web.encodeClientMessage(close, 4), encodeClientMessage(close, 4)) === 0, sessionCount);
