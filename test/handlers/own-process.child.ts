/** Prints what depends on the globals of a process. The argument says whether the schema is strict. */
import { connect } from "hawser/client";
import { type ServerReport, startServer } from "hawser/server";
import { memoryEngine } from "hawser/server/memory";
import { service } from "hawser/service";
import { buildService } from "../support/build-service.ts";
import type { ProbeContext } from "./probe.ts";

const { definition, clientCodec } = await buildService(`
service: globals
strict: ${process.argv[2]}
tables: { items: { fields: { id: id } } }
commands: { Compare: { returns: { isSame: boolean } }, Now: { returns: { aheadMs: int } }, Read: {} }
`);

// Deep clones and comparisons recognize dates in these ways.
const StoredDate = Date;
const isSame = (date: Date) => date.constructor === StoredDate && date.constructor === Date;

const commands = {
  Compare: (_: unknown, { atUnixMs }: ProbeContext) => ({ type: "CompareResult", isSame: isSame(new Date(atUnixMs)) }),
  Now(_: unknown, { atUnixMs }: ProbeContext) {
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 5);
    const times = [new Date(), Date.now()].map(Number);
    return { type: "NowResult", aheadMs: Math.max(...times) - atUnixMs };
  },
  Read(_: unknown, { tables }: ProbeContext) {
    void (async () => tables.items.range())();
    return { type: "ReadResult" };
  },
};
const reports: ServerReport[] = [];
const server = await startServer({
  memberId: "a",
  address: "tcp://127.0.0.1:0",
  engine: memoryEngine(),
  stateMachine: service(definition, { commands, budgets: { "commands.Read": { rowsRead: 0 } } } as never),
  onReport: (report) => reports.push(report),
});
const client = await connect({ members: { a: server.address }, codec: clientCodec() });
const outcomes = {
  ...(await client.submit({ type: "Compare" })),
  ...(await client.submit({ type: "Now" })),
  read: await client.submit({ type: "Read" }).catch((error) => error.cause),
  isSameOutside: isSame(new Date()),
  warnings: reports.flatMap((report) => (report.type === "handlerWarning" ? `${report.handler} ${report.topic}` : [])),
};
await client.close();
await server.stop();
console.log(JSON.stringify(outcomes));
