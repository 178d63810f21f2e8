import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { connect } from "hawser/client";
import { prometheus } from "hawser/prometheus";
import { limits, startServer } from "hawser/server";
import { lmdbEngine } from "hawser/server/lmdb";
import { type ServiceOptions, service } from "hawser/service";
import { testMachine } from "hawser/testing";
import { expect, onTestFinished, test } from "vitest";
import { decodeTablesMessage } from "../../generated/tables/codec.ts";
import { type AnyTypes, type BuiltService, buildService } from "../support/build-service.ts";
import { newDirectory } from "../support/directories.ts";
import { beginUpgrade } from "../support/older-versions.ts";
import { ScriptedTable } from "../support/scripted-table.ts";

/** Three releases of one service: the second adds a field and replaces a table, the third retires version 1. */
type Types = AnyTypes<"users" | "old" | "fresh">;

function schema(release: 1 | 2 | 3): string {
  const only = (text: string) => (release > 1 ? text : "");
  return `
protocol: users
doc: Users.
versions:
  1: { status: ${release === 3 ? "retired" : "frozen"}, packing: byte, doc: First. }
  ${only("2: { status: draft, packing: byte, doc: Second. }")}
frame: { version: u8, tag: u8 }
types:
  Id: { type: u8, example: 1, doc: A number. }
  User: { doc: A user., struct: { id: Id${only(", level: { type: Id, since: 2, default: 1 }")} } }
tables:
  users: { tag: 1, row: User, key: [id]${only(", indexes: { byLevel: [level] }")} }
  old: { tag: 2, row: User, key: [id]${only(", removed: 2")} }
  ${only("fresh: { tag: 3, row: User, key: [id], since: 2 }")}
messages:
  command: { Add: { tag: 1, doc: Adds., fields: { user: User } } }
  result: { Added: { tag: 1, doc: Done. } }
  query: { List: { tag: 1, doc: Lists. } }
  queryResult: { Users: { tag: 1, doc: All., fields: { users: { type: "list<u8, User>", doc: Them. } } } }
flows:
  add: { ask: Add, answer: [Added] }
  list: { ask: List, answer: [Users] }
`;
}

const first = await buildService<Types>(schema(1));
const second = await buildService<Types>(schema(2));
const third = await buildService<Types>(schema(3));

function users({ definition }: BuiltService<Types>, options?: ServiceOptions, migrates = true) {
  return service(
    definition,
    {
      commands: {
        Add({ user }, { tables, version }) {
          tables.users.put(user as Record<string, unknown>);
          if (version === 1) tables.old.put(user as Record<string, unknown>);
          return { type: "Added" };
        },
      },
      queries: { List: (_, { tables }) => ({ type: "Users", users: tables.users.range() }) },
      work: {},
      versionChanged(from, { tables, version }) {
        if (!migrates) throw new Error("the migration has a fault");
        const [source, target] = from < version ? [tables.old, tables.fresh] : [tables.fresh, tables.old];
        if (from === version || source === undefined || target === undefined) return;
        for (const row of source.range()) {
          target.put(row);
          if (source === tables.fresh) source.delete(row["id"]);
        }
      },
    },
    options,
  );
}

/** Runs a release in version 1 with three users. */
async function started(made: ReturnType<typeof users>, codec = first.clientCodec(1)) {
  const machine = testMachine(() => made, { codec, version: 1, twin: false });
  const session = await machine.session();
  for (const id of [1, 2, 3]) await session.submit({ type: "Add", user: { id } });
  return { machine, session };
}

function chunksOf(made: ReturnType<typeof users>): Uint8Array[] {
  return [...(made.snapshot() as Iterable<Uint8Array>)];
}

async function restore(into: ReturnType<typeof users>, chunks: readonly Uint8Array[]) {
  await into.restore(
    (async function* () {
      yield* chunks;
    })(),
  );
  return into;
}

/** The version and the table's tag of each row in a snapshot. */
function stamps(made: ReturnType<typeof users>): string {
  return chunksOf(made)
    .map((chunk) => decodeTablesMessage(chunk).message)
    .flatMap((message) => (message.type === "Rows" ? message.rows : []))
    .map(([version, tag]) => `${tag}v${version}`)
    .join(" ");
}

test("during an upgrade without a stop, old and new code store the same bytes and refuse with the same words", async () => {
  const members = [users(first), users(second, { oldestVersion: 1 })];
  const codec = { ...first.clientCodec(1) };
  const refusals = [];
  for (const member of members) {
    codec.command = first.clientCodec(1).command;
    const { session } = await started(member, codec);
    codec.command = second.clientCodec(2).command;
    refusals.push(await session.submit({ type: "Add", user: { id: 4, level: 2 } }).catch(({ message }) => message));
  }
  const [old, fresh] = members.map(chunksOf);
  expect(fresh).toEqual(old);
  expect(refusals[0]).toContain("the command is not valid in the schema users up to version 1, which is in force");
  expect(refusals[1]).toBe(refusals[0]);
});

test("after the upgrade an old client is answered in its version, and a later release can retire that version", async () => {
  const made = users(second, { oldestVersion: 1 });
  const { machine, session } = await started(made);
  await expect(restore(users(third), chunksOf(made))).rejects.toThrow("the schema users cannot read a stored row");
  await machine.upgrade(2);
  expect(stamps(made)).toBe("1v2 1v2 1v2 3v2 3v2 3v2");
  expect(await session.submit({ type: "Add", user: { id: 4 } })).toEqual({ type: "Added" });
  expect(await session.query({ type: "List" })).toEqual({ type: "Users", users: [1, 2, 3, 4].map((id) => ({ id })) });

  const later = await restore(users(third), chunksOf(made));
  const { query, queryResult } = third.clientCodec(2);
  expect(queryResult.decode(later.query(query.encode({ type: "List" })))["users"]).toContainEqual({ id: 1, level: 1 });
});

test("a server that is stopped, deployed and started serves its rows in the new version", async () => {
  const directory = newDirectory();
  const answers = [];
  for (const [release, version] of [
    [first, 1],
    [second, 2],
    [third, 2],
  ] as const) {
    const telemetry = prometheus();
    const place = { memberId: "a", address: "tcp://127.0.0.1:0", engine: lmdbEngine({ directory }) };
    await using server = await startServer({ ...place, stateMachine: users(release), telemetry });
    await using client = await connect({ members: { a: server.address }, codec: release.clientCodec(version) });
    await client.submit({ type: "Add", user: { id: answers.length, level: release === first ? undefined : 7 } });
    answers.push((await client.query({ type: "List" }))["users"]);
    const sizes = telemetry.figures().values.get("hawser.server.memory.size");
    expect(sizes?.find(({ attributes }) => attributes["part"] === "tables")?.value).toBeGreaterThan(
      64 * answers.length,
    );
  }
  expect(answers.at(-1)).toEqual([1, 7, 7].map((level, id) => ({ id, level })));
});

test("a server whose tables were full starts with a higher limit, and replays the refusal as it was", async () => {
  const directory = mkdtempSync(join(tmpdir(), "hawser-tables-"));
  const { tablesBytesMax } = limits;
  onTestFinished(() => {
    Object.assign(limits, { tablesBytesMax });
    rmSync(directory, { recursive: true });
  });
  const answers = [];
  for (const [id, bytes] of [1, tablesBytesMax].entries()) {
    Object.assign(limits, { tablesBytesMax: bytes });
    const place = { memberId: "a", address: "tcp://127.0.0.1:0", engine: lmdbEngine({ directory }) };
    await using server = await startServer({
      ...place,
      stateMachine: users(first),
      snapshotAtStop: false,
      onReport() {},
    });
    await using client = await connect({ members: { a: server.address }, codec: first.clientCodec(1) });
    answers.push(await client.submit({ type: "Add", user: { id } }).catch(({ message }) => message));
    answers.push((await client.query({ type: "List" }))["users"]);
  }
  expect(answers).toEqual([expect.stringContaining("the tables are full"), [], { type: "Added" }, [{ id: 1 }]]);
});

test("many rows are written anew over several entries, and a restore in between goes on at the same row", async () => {
  const { rowsRewrittenPerEntryMax } = limits;
  onTestFinished(() => void Object.assign(limits, { rowsRewrittenPerEntryMax }));
  Object.assign(limits, { rowsRewrittenPerEntryMax: 2 });
  const made: ReturnType<typeof users>[] = [];
  const make = () => made[made.push(users(second, { oldestVersion: 1 })) - 1] as ReturnType<typeof users>;
  const machine = testMachine(make, { codec: first.clientCodec(1), version: 1 });
  const session = await machine.session();
  for (const id of [1, 2, 3]) await session.submit({ type: "Add", user: { id } });
  const now = () => stamps(made[0] as ReturnType<typeof users>);
  await beginUpgrade(machine, 2);
  expect(now()).toBe("1v2 1v2 1v1 2v1 2v1 2v1 3v2 3v2 3v2");
  await machine.advance(1);
  expect(now()).toBe("1v2 1v2 1v2 2v1 2v1 3v2 3v2 3v2");
  await machine.advance(100);
  expect(now()).toBe("1v2 1v2 1v2 3v2 3v2 3v2");
  expect(machine.figures.timers).toBe(0);
  await machine.upgrade(1);
  expect(now()).toBe("1v1 1v1 1v1 2v1 2v1 2v1");
  await restore(users(first), chunksOf(made[0] as ReturnType<typeof users>));
});

test("a row that the older version cannot hold refuses the rollback, and no row changes", async () => {
  const made = users(second, { oldestVersion: 1 });
  const machine = testMachine(() => made, { codec: second.clientCodec(2), twin: false });
  const session = await machine.session();
  for (const level of [9, 1]) await session.submit({ type: "Add", user: { id: level, level } });
  await expect(machine.upgrade(1)).rejects.toThrow("the row [ 9 ] of users does not fit version 1 of the schema");
  expect(stamps(made)).toBe("1v2 1v2");
});

test("a removed table keeps its rows if the handler that should copy them throws", async () => {
  const made = users(second, { oldestVersion: 1 }, false);
  const { machine } = await started(made);
  await expect(machine.upgrade(2)).rejects.toThrow("the migration has a fault");
  expect(stamps(made)).toBe("1v1 1v1 1v1 2v1 2v1 2v1");
});

test("it keeps them also if the upgrade before has not finished writing rows anew", async () => {
  let made = users(first, { version: 2, oldestVersion: 1 });
  await started(made);
  const stage = new ScriptedTable(
    { rowsRewrittenPerEntryMax: 2 },
    {
      versionChanged: (from, context) => made.versionChanged?.(from, context),
      timerFired: (name, context) => made.timerFired?.(name, context),
    },
  );
  stage.entry();
  stage.service({ type: "Version", version: 2 });
  made = await restore(users(second, { version: 3, schemaVersionOf: () => 2 }, false), chunksOf(made));
  stage.service({ type: "Version", version: 3 });
  for (let count = 0; count < 5; count++) stage.wake(1);
  expect(stamps(made)).toBe("1v1 1v1 1v1 2v1 2v1 2v1");
});

test("a snapshot that does not fit is refused, and the state stays as it was", async () => {
  const made = users(first);
  await started(made);
  const chunks = chunksOf(made);
  await expect(restore(made, [Buffer.from("{}")])).rejects.toThrow("written by another state machine");
  await expect(restore(made, [...chunks, ...chunks])).rejects.toThrow("two stored rows of users have the same key");
  expect(chunksOf(made)).toEqual(chunks);
});

test("a service with a version of its own says which version of the schema belongs to it", () => {
  expect(users(second)).toMatchObject({ version: 2, oldestVersion: 2 });
  expect(users(first, { version: 5 }).schemaVersionOf(5)).toBe(1);
  // Version 5 may have run already, so no advice may give it a schema that is new.
  expect(() => users(second, { version: 5 })).toThrow(
    /needs schemaVersionOf.* last release had version 2 .*Math\.min\(version, 2\).* never run.*\{ version: 6, .*version < 6 \? /,
  );
  expect(() => users(third, { oldestVersion: 1 })).toThrow(
    "version 1 of the service needs version 1 of the schema, which has 2",
  );
  expect(() => users(second, { oldestVersion: 3 })).toThrow("oldestVersion must not be the greater one");
});
