import { openSync, writeSync } from "node:fs";
import { join } from "node:path";
import { connect } from "hawser/client";
import { type Server, startServer, typed } from "hawser/server";
import { lmdbEngine } from "hawser/server/lmdb";
import { Counter } from "../../examples/counter/counter.ts";
import { clientCodec, serverCodec } from "../../examples/counter/generated/codec.ts";
import { limits } from "../../runtime/limits.ts";

// Counts in format 5 of the log, starts again and so changes to format 6, counts on, and stops, which takes the first snapshot in
// format 6. After each answer it writes a byte to the file "marks", at the position of the total.

const [directory = ""] = process.argv.slice(2);
Object.assign(limits, { aheadFileBytes: 65_536 });
const start = (logFormatMax: 5 | 6) =>
  startServer({
    memberId: "a",
    address: "tcp://127.0.0.1:0",
    engine: lmdbEngine({ directory }),
    stateMachine: typed(serverCodec, new Counter()),
    logFormatMax,
    onReport() {},
  });

const first = await start(5);
const marks = openSync(join(directory, "marks"), "w");
await countTwice(first);
await first.stop();
const second = await start(6);
await countTwice(second);
await second.stop();

async function countTwice({ address }: Server): Promise<void> {
  await using client = await connect({ members: { a: address }, codec: clientCodec });
  for (const amount of [1, 1]) writeSync(marks, "x", (await client.submit({ type: "Add", amount })).total);
}
