import { connect } from "hawser/client";
import { startServer } from "hawser/server";
import { lmdbEngine } from "hawser/server/lmdb";
import { type Handlers, type ServiceOptions, service } from "hawser/service";
import { testMachine } from "hawser/testing";
import { expect, expectTypeOf, test } from "vitest";
import { type AnyTypes, buildService } from "../support/build-service.ts";
import { newDirectory } from "../support/directories.ts";

/** Version 2 replaces the timer `old` by `fresh`. */
type Types = AnyTypes<never, never, "old" | "fresh"> & { removedTimers: "old" };

const { definition, clientCodec } = await buildService<Types>(`
protocol: alarms
doc: Sets timers.
versions:
  1: { status: frozen, packing: byte, doc: First. }
  2: { status: draft, packing: byte, doc: Second. }
frame: { version: u8, tag: u8 }
types:
  Id: { type: u8, example: 1, doc: A number. }
timers: { old: { key: Id, removed: 2 }, fresh: { key: Id, since: 2 } }
messages:
  command: { Set: { tag: 1, doc: Sets a timer., fields: { isFresh: { type: bool, doc: Which one. } } } }
  result: { Done: { tag: 1, doc: It is set. } }
flows:
  set: { ask: Set, answer: [Done] }
`);

function alarms(timers: Handlers<Types>["timers"], options?: ServiceOptions) {
  const commands: Handlers<Types>["commands"] = {
    Set({ isFresh }, { timers, atUnixMs }) {
      timers[isFresh ? "fresh" : "old"].set(1, atUnixMs + 3_600_000);
      return { type: "Done" };
    },
  };
  return service(definition, { commands, timers, queries: {}, work: {} }, options);
}

test("a timer can be set only in its versions, and fires after them", async () => {
  const fired = new Set<string>();
  const timers = { old: () => fired.add("old"), fresh: () => fired.add("fresh") };
  const machine = testMachine(() => alarms(timers, { oldestVersion: 1 }), { codec: clientCodec(1), version: 1 });
  const session = await machine.session();
  await session.submit({ type: "Set", isFresh: false });
  await expect(session.submit({ type: "Set", isFresh: true })).rejects.toThrow("version 1 of the schema lacks it");
  await machine.upgrade();
  await session.submit({ type: "Set", isFresh: true });
  await expect(session.submit({ type: "Set", isFresh: false })).rejects.toThrow("version 2 of the schema lacks it");
  await machine.advance(3_600_000);
  expect(fired).toEqual(new Set(["old", "fresh"]));
});

test("the rollback is refused while a timer of a newer kind waits, and that timer still fires", async () => {
  const fired = new Set<string>();
  const timers = { old: () => fired.add("old"), fresh: () => fired.add("fresh") };
  const machine = testMachine(() => alarms(timers, { oldestVersion: 1 }), { codec: clientCodec(1), version: 1 });
  await machine.upgrade();
  await (await machine.session()).submit({ type: "Set", isFresh: true });
  await expect(machine.upgrade(1)).rejects.toThrow('["fresh",1] is of a type that version 1 of the schema lacks');
  await machine.advance(3_600_000);
  expect(fired).toEqual(new Set(["fresh"]));
  await machine.upgrade(1);
  await (await machine.session()).submit({ type: "Set", isFresh: false });
});

test("a removed timer needs a handler only while the service can run a version that has it", () => {
  const fresh = () => {};
  expect(alarms({ fresh }).version).toBe(2);
  expect(() => alarms({ fresh }, { oldestVersion: 1 })).toThrow("timers.old is missing; oldestVersion is 1");
  expectTypeOf({ old: fresh }).not.toExtend<Handlers<Types>["timers"]>();
});

test("code without the handler of a removed timer does not take a store in which such a timer waits", async () => {
  const engine = () => lmdbEngine({ directory });
  const directory = newDirectory();
  const place = { memberId: "a", address: "tcp://127.0.0.1:0", onReport() {} };
  const fresh = () => {};
  const old = alarms({ old() {}, fresh }, { version: 1, schemaVersionOf: () => 1 });
  {
    await using server = await startServer({ ...place, engine: engine(), stateMachine: old });
    await using client = await connect({ members: { a: server.address }, codec: clientCodec(1) });
    await client.submit({ type: "Set", isFresh: false });
  }
  const start = startServer({ ...place, engine: engine(), stateMachine: alarms({ fresh }) });
  await expect(start).rejects.toThrow('the timer ["old",1] is of a type that this code lacks');
});
