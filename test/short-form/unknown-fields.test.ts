import { rmSync } from "node:fs";
import { type Server, startServer } from "hawser/server";
import { lmdbEngine } from "hawser/server/lmdb";
import { testService } from "hawser/testing";
import { expect, test } from "vitest";
import { newDirectory } from "../support/directories.ts";
import { beginUpgrade } from "../support/older-versions.ts";
import { Project, type Untyped } from "../support/short-project.ts";

const schema = `service: lockers
types:
  Place: { fields: { city: string, zip: string? } }
  Event: { cases: { Moved: { to: Place }, Lost: {} } }
tables:
  parcels:
    fields: { id: id, note: string?, place: Place?, routes: "map<list<Place>>?", event: Event? }
commands:
  Announce: { args: { note: string?, coupon: string? } }
jobs:
  Notify: { args: { text: string?, place: Place? }, returns: { receipt: string? } }
`;

const place = { city: "Ulm" };
const misspelt = { ...place, zap: "1" };
const handlersWith = (Announce: (args: Untyped, context: Untyped) => unknown) => ({
  commands: { Announce: (args: Untyped, context: Untyped) => void Announce(args, context) },
  jobs: { Notify: { done() {} } },
});

test("no write of a row or a job ignores a property", async () => {
  const build = await new Project(schema).build();
  const outcomeOf = async (write: (context: Untyped) => unknown) => {
    let outcome = "stored";
    const handlers = handlersWith((_, context) => {
      context.tables.parcels.insert({ id: 1 });
      try {
        write(context);
      } catch (error) {
        outcome = String(error).replace(" is not a field, so its value would be lost", "");
      }
    });
    const machine: Untyped = await testService(() => build.service(handlers) as Untyped);
    await (await machine.session()).submit({ type: "Announce" });
    return outcome;
  };
  const put = (fields: object) => outcomeOf(({ tables }) => tables.parcels.put({ id: 1, ...fields }));
  const row = "TypeError: RowOfParcels.row";

  expect(await outcomeOf(({ tables }) => tables.parcels.insert({ id: 2, notes: "x" }))).toBe(`${row}.notes`);
  expect(await outcomeOf(({ tables }) => tables.parcels.patch(1, { notes: "x" }))).toBe(`${row}.notes`);
  expect(await outcomeOf(({ tables }) => tables.parcels.patch(1, { notes: null }))).toBe(`${row}.notes`);
  expect(await put({ notes: null })).toBe(`${row}.notes`);
  expect(await put({ place: misspelt })).toBe(`${row}.place.zap`);
  expect(await put({ routes: { secret: [place, misspelt] } })).toBe(`${row}.routes[][].zap`);
  expect(await put({ event: { type: "Moved", to: misspelt } })).toBe(`${row}.event.to.zap`);
  expect(await put({ event: { type: "Lost", to: place } })).toBe(`${row}.event.to`);
  expect(await put({ type: "Large" })).toBe(`${row}.type`);
  expect(await outcomeOf(({ jobs }) => jobs.add({ type: "Notify", txt: "x" }))).toBe("TypeError: Notify.txt");
  expect(await outcomeOf(({ jobs }) => jobs.inOrder("a", { type: "Notify", place: misspelt }))).toBe(
    "TypeError: Notify.place.zap",
  );

  expect(await put({ notes: undefined, routes: { zap: [place] }, event: { type: "Moved", to: place } })).toBe("stored");
  expect(await outcomeOf(({ tables }) => tables.parcels.patch(1, { note: null, place: null }))).toBe("stored");
  expect(await put({ type: "Announce", place: { ...place, type: "Announce" } })).toBe("stored");
});

test("a worker's result cannot have an unknown property", async () => {
  const { codec } = (await new Project(schema).build()) as Untyped;
  expect(() => codec.workResult.encode({ type: "NotifyResult", reciept: "x" })).toThrow(
    "NotifyResult.reciept is not a field",
  );
});

test("a handler may spread the arguments of an old caller, which still have a dropped field", async () => {
  const project = await Project.released(schema);
  const { codec } = (await project.build()) as Untyped;
  await project.edit(", coupon: string?", "", "jobs:", "dropped: { Announce.coupon: null }\njobs:").release();
  const build = await project.build();
  const handlers = handlersWith((args, { tables }) => tables.parcels.insert({ ...args, id: 1 }));
  const machine: Untyped = await testService(() => build.service(handlers) as Untyped, { codec });
  await (await machine.session()).submit({ type: "Announce", note: "fragile", coupon: "FREE" });
  expect(machine.tables.parcels.get(1)).toEqual({ id: 1, note: "fragile" });
});

test("once a removal is active, a write refuses the field, which old rows and callers no longer give", async () => {
  const project = await Project.released(schema);
  const { codec } = (await project.build()) as Untyped;
  const dropped = "dropped: { ParcelsRow.note: null, Announce.coupon: null }\njobs:";
  await project.edit("id: id, note: string?", "id: id", ", coupon: string?", "", "jobs:", dropped).release();
  const build = await project.build();
  const outcomes = new Set<string>();
  const handlers = handlersWith(({ note, ...args }, { tables, jobs }) => {
    const { parcels } = tables;
    const writes = [
      () => parcels.put({ ...parcels.get(1), ...args }),
      () => parcels.patch(1, { place }),
      () => parcels.put({ id: 2, note }),
      () => parcels.put({ id: 3, coupon: "FREE" }),
      () => jobs.add({ type: "Notify", note }),
    ];
    for (const write of writes) {
      try {
        write();
      } catch (error) {
        outcomes.add(String(error).replace(/^TypeError: | is not a field.*/g, ""));
      }
    }
  });
  const make = () => build.service(handlers, { upgrade: "manual" }) as Untyped;
  const machine: Untyped = await testService(make, { codec, version: 1, rows: { parcels: [{ id: 1, note: "a" }] } });
  const announce = async () => (await machine.session()).submit({ type: "Announce", note: "b", coupon: "FREE" });
  await announce();
  expect([[...outcomes], machine.tables.parcels.get(1).note]).toEqual([[], "a"]);

  await beginUpgrade(machine, 2);
  await announce();
  expect([...outcomes]).toEqual(["RowOfParcels.row.note", "RowOfParcels.row.coupon", "Notify.note"]);
});

test("that also holds for a field that 0.3.0 has removed, whose history has no word for its absence", async () => {
  const project = await Project.released(schema);
  await project.edit("id: id, note: string?", "id: id").release();
  const history = project.read("schema.history.yaml");
  expect(history).toContain("elsewhere: absent, ");
  project.write(history.replace("elsewhere: absent, ", ""), "schema.history.yaml");
  rmSync(project.path("schema.lock.json"));
  const build = await project.build();
  const handlers = handlersWith(({ note }, { tables }) => tables.parcels.patch(1, { place, note }));
  const make = () => build.service(handlers, { upgrade: "manual" }) as Untyped;
  const machine: Untyped = await testService(make, { version: 1, rows: { parcels: [{ id: 1, note: "a" }] } });
  await beginUpgrade(machine, 2);
  const session = await machine.session();
  await expect(session.submit({ type: "Announce", note: "b" })).rejects.toThrow("row.note is not a field");
  await session.submit({ type: "Announce" });
  expect(machine.tables.parcels.get(1)).toEqual({ id: 1, place });
});

test("the name of a removed claim does not excuse a property", async () => {
  const project = await Project.released(`${schema}caller: { id: id, coupon: string? }\n`);
  await project.edit("id: id, coupon: string? }", "id: id }").release();
  const build = await project.build();
  const handlers = handlersWith((args, { tables }) => tables.parcels.insert({ ...args, id: 1 }));
  const make = () => build.service({ ...handlers, allow: { Announce: () => true, Notify: () => true } }) as Untyped;
  const machine: Untyped = await testService(make);
  const session = await machine.session({ user: "ann", claims: { id: 1 } });
  await expect(session.submit({ type: "Announce", coupon: "FREE" })).rejects.toThrow("row.coupon is not a field");
});

test("an entry of format 5 replays without the property, and a new command is refused as a bug", async () => {
  const [directory, build] = [newDirectory(), await new Project(schema).build()];
  const handlers = handlersWith((args, { id, tables }) => tables.parcels.insert({ ...args, id }));
  const serving = async (
    logFormatMax: 5 | undefined,
    check: (answer: Promise<unknown>, server: Server) => Promise<void>,
  ) => {
    await using server = await startServer({
      memberId: "a",
      address: "tcp://127.0.0.1:0",
      engine: lmdbEngine({ directory }),
      stateMachine: build.service(handlers),
      logFormatMax,
      snapshotAtStop: false,
      onReport() {},
    });
    const client = await build.connect(server.address);
    try {
      await check(client.announce({ note: "fragile", coupon: "FREE" }), server);
    } finally {
      await client.$client.disconnect();
    }
  };
  await serving(5, async (answer) => void (await answer));
  await serving(undefined, async (answer, server) => {
    await expect(answer).rejects.toMatchObject({ cause: "Mistake" });
    expect([...(server.inspect()?.rows("parcels") ?? [])]).toMatchObject([{ note: "fragile" }]);
  });
});

test("a release asks about a row's renamed field that a command still has", async () => {
  const project = await Project.released(schema);
  project.edit("id: id, note: string?", "id: id, comment: { type: string?, was: note }");
  const { exitCode, printed } = await project.run("release", "--yes");
  expect(exitCode).toBe(1);
  expect(printed).toContain(
    "ParcelsRow.note is now comment, but Announce.note is not, so a handler that spreads the arguments would lose the value",
  );
  await project.edit("args: { note: string?", "args: { note: { type: string?, was: note }").release();
});
