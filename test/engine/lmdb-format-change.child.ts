import { openSync, writeSync } from "node:fs";
import { join } from "node:path";
import { connect } from "hawser/client";
import { type Server, startServer, typed } from "hawser/server";
import { lmdbEngine } from "hawser/server/lmdb";
import { Counter } from "../../examples/counter/counter.ts";
import { clientCodec, serverCodec } from "../../examples/counter/generated/codec.ts";
import { limits } from "../../runtime/limits.ts";

// Counts in format 1 of the log, changes to format 2, counts on, and stops, which takes the first snapshot in format 2. After each
// answer it writes a byte to the file "marks", at the position of the total. With "start" the change happens at a start with a
// version, and with "upgrade" in the running server.

const [directory = "", way = ""] = process.argv.slice(2);
Object.assign(limits, { aheadFileBytes: 65_536 });
const start = (logFormatMax: 1 | 2, version?: number) =>
  startServer({
    memberId: "a",
    address: "tcp://127.0.0.1:0",
    engine: lmdbEngine({ directory }),
    stateMachine: typed(serverCodec, Object.assign(new Counter(), { version })),
    logFormatMax,
    onReport() {},
  });

const first = await start(1);
const marks = openSync(join(directory, "marks"), "w");
await countTwice(first);
await first.stop();
const second = await start(2, way === "start" ? 1 : undefined);
await countTwice(second);
if (way === "upgrade") await second.upgrade();
await countTwice(second);
await second.stop();

async function countTwice({ address }: Server): Promise<void> {
  await using client = await connect({ members: { a: address }, codec: clientCodec });
  for (const amount of [1, 1]) writeSync(marks, "x", (await client.submit({ type: "Add", amount })).total);
}
