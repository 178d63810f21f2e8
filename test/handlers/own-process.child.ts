/** Prints what depends on the globals of a process, on a server and in the test kit. */
import { connect } from "hawser/client";
import { type ServerReport, startServer } from "hawser/server";
import { memoryEngine } from "hawser/server/memory";
import { service } from "hawser/service";
import { testService } from "hawser/testing";
import { buildService } from "../support/build-service.ts";
import type { ProbeContext } from "./probe.ts";

/** A library's class that was loaded before the generated code. Like those for time zones, it cancels out the machine's zone. */
class EarlyDate extends Date {
  utcHours(): number {
    return new Date(this.getTime() + this.getTimezoneOffset() * 60_000).getHours();
  }
}

const { definition, clientCodec } = await buildService(`
service: globals
tables: { items: { fields: { id: id } } }
commands:
  Compare: { returns: { isSame: boolean } }
  Subclass: { returns: { hours: int } }
  LocalHours: { returns: { hours: int } }
  Now: { returns: { aheadMs: int } }
  Read: {}
`);

// Deep clones and comparisons recognize dates in these ways.
const StoredDate = Date;
const isSame = (date: Date) => date.constructor === StoredDate && date.constructor === Date;

const commands = {
  Compare: (_: unknown, { atUnixMs }: ProbeContext) => ({ type: "CompareResult", isSame: isSame(new Date(atUnixMs)) }),
  Subclass: () => ({ type: "SubclassResult", hours: new EarlyDate(Date.UTC(2030, 0, 1, 7)).utcHours() }),
  LocalHours() {
    const copy: Date = Reflect.construct(new Date(0).constructor, [0]);
    return { type: "LocalHoursResult", hours: copy.getHours() };
  },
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
const newService = () => service(definition, { commands, budgets: { "commands.Read": { rowsRead: 0 } } } as never);
const reports: ServerReport[] = [];
const server = await startServer({
  memberId: "a",
  address: "tcp://127.0.0.1:0",
  engine: memoryEngine(),
  stateMachine: newService(),
  onReport: (report) => reports.push(report),
});
const client = await connect({ members: { a: server.address }, codec: clientCodec() });
const session = await (await testService(newService, { codec: clientCodec() })).session();
const outcomes = {
  ...(await client.submit({ type: "Compare" })),
  ...(await client.submit({ type: "Subclass" })),
  ...(await client.submit({ type: "Now" })),
  read: await client.submit({ type: "Read" }).catch((error) => error.cause),
  inKit: {
    ...(await session.submit({ type: "Compare" })),
    ...(await session.submit({ type: "Subclass" })),
    localHours: await session.submit({ type: "LocalHours" }).catch(String),
  },
  isSameOutside: isSame(new Date()),
  leftovers: reports.filter(({ type }) => type === "handlerLeftover"),
};
await client.close();
await server.stop();
console.log(JSON.stringify(outcomes));
