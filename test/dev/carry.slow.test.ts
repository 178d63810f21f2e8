import { replay } from "hawser/testing";
import { expect, test } from "vitest";
import { carrySnapshot } from "../../cli/dev/carry-snapshot.ts";
import { changedMessages } from "../../cli/dev/schema-changes.ts";
import { stalledIn } from "../../cli/dev/snapshot-facts.ts";
import { encodeSnapshotMessage } from "../../generated/log/codec.ts";
import { backupFrames } from "../../runtime/operations/backup/backup-file.ts";
import { newestLogFormat } from "../../runtime/protocol/replicated/log-formats.ts";
import { snapshotChunks, viewOf } from "../../runtime/server/snapshots/snapshot.ts";
import { NEVER } from "../../runtime/service/machine/system/failures.ts";
import { jobTimer } from "../../runtime/service/machine/system/system-jobs.ts";
import { beginTest } from "../../runtime/service/testing/test-machine.ts";
import { readSnapshotChunk } from "../../runtime/storage/engine/log-reading.ts";
import { build, clubOf, count, mail, type Own, runner, START, schemaOf } from "../support/club.ts";

/** Stores data with one schema, carries it to an edited one, and starts the new code on the result. */
const SCHEMA = schemaOf(1).replace("function., fields: { n: N }", "function., fields: { n: N, up: N?, down: N? }");
const built = await build(SCHEMA);
const USER = "struct: { id: N, mail: Text }";
const MAIL = "fields: { to: Text, from: Text? }";

/** The number in the command that has the key. */
let first = 0;

/** A store with rows, a timer, a timer that repeats, a failed job with another one in its line, a waiting job and a key. */
const stored = await (async () => {
  const { machine, log } = beginTest(() => clubOf(built), {
    codec: built.clientCodec(1),
    twin: false,
    expectedErrors: /./,
  });
  const session = await machine.session();
  await runner((command) => {
    first = command.n;
    return session.submit(command, { idempotencyKey: "once" });
  })(({ tables, timers, work }) => {
    for (const id of [1, 300]) tables.users.put({ id, mail: "ann@example.com" });
    tables.counts.put(count(1, { paid: 500, mail: "a" }));
    timers.tick.set(1, START + 1_000);
    timers.tick.repeat(300, { everyMs: 5_000 });
    for (const to of ["failed", "queued"]) work.inOrder("line", mail(to));
    work.add(mail("waiting"));
  });
  await (await session.takeWork("Mail"))?.fail("no route");
  const records = [];
  for await (const chunk of snapshotChunks(viewOf(log.member))) records.push(...readSnapshotChunk(chunk, 1).records);
  return records;
})();

type Edits = readonly (readonly [string, string])[];

function edited(edits: Edits) {
  for (const [old] of edits) expect(SCHEMA).toContain(old);
  return build(edits.reduce((text, [old, now]) => text.replaceAll(old, () => now), SCHEMA));
}

async function carry(edits: Edits, own: Own = {}) {
  const next = await edited(edits);
  const { records, changes, misfits } = await carrySnapshot(stored, built.definition, clubOf(next, own));
  async function* chunks() {
    yield encodeSnapshotMessage({ type: "SnapshotChunk", records }, newestLogFormat);
  }
  const backup = backupFrames(chunks(), START);
  const machine = await replay(() => clubOf(next, own), { backup, codec: next.clientCodec(1), expectedErrors: /./ });
  // The first session gets the id of the stored one.
  const session = await machine.session().then(() => machine.session());
  const run = runner((command) => session.submit(command));
  const rows = (table: string) => run(({ tables }) => tables[table as "users"].range());
  return { next, changes, misfits, records, machine, session, run, rows };
}

test("fields are found by their names, and new ones are absent or get an empty value", async () => {
  const id = "id: { type: u64, example: 1, doc: An id. }";
  const added = "age: N, note: Text?, tags: { type: 'list<u8, Text>', doc: Tags. }";
  const { changes, misfits, rows } = await carry([
    ["paid: N, owed: N", "owed: N, paid: N"],
    [USER, `struct: { ${added}, ${id} }`],
  ]);
  expect(await rows("counts")).toEqual([{ id: 1, owed: 0, paid: 500, mail: "a" }]);
  expect(await rows("users")).toEqual([1n, 300n].map((id) => ({ id, age: 0, tags: [] })));
  expect([changes, misfits]).toEqual([
    [
      "rows of users lose the field mail (2)",
      "rows of users get 0 in the field age (2)",
      "rows of users get [] in the field tags (2)",
    ],
    [],
  ]);
});

test("a renamed field, table or job keeps its data, and tables that swap their tags keep theirs", async () => {
  const renamed = await carry(
    [
      ["paid", "spent"],
      ["users:", "people:"],
      ["Mail:", "Letter:"],
      ["ask: Mail", "ask: Letter"],
    ],
    {
      work: { Letter: {} },
    },
  );
  expect(await renamed.rows("counts")).toMatchObject([{ spent: 500 }]);
  expect(changedMessages(built.definition, renamed.next.definition)).toEqual([]);
  expect(await renamed.rows("people")).toHaveLength(2);
  expect((await renamed.session.takeWork("Letter"))?.piece).toEqual({ type: "Letter", to: "waiting" });
  expect(renamed.changes).toEqual([
    "rows of users now belong to people (2)",
    "rows of counts keep the values of paid as spent (1)",
    "jobs of Mail now belong to Letter (3)",
  ]);
  const swapped = await carry([
    ["users: { tag: 1", "users: { tag: 2"],
    ["counts: { tag: 2", "counts: { tag: 1"],
  ]);
  expect([(await swapped.rows("users")).length, (await swapped.rows("counts")).length, swapped.changes]).toEqual([
    2,
    1,
    [],
  ]);
});

test("a field that is renamed beside new ones keeps its values, unless several new fields have its type", async () => {
  const { changes, rows } = await carry([
    ["  Text:", "  Name: { type: string<u32>, example: a, doc: A name. }\n  Text:"],
    [USER, "struct: { id: N, name: Name, address: Text, note: Text? }"],
    ["paid: N, owed: N", "left: N, right: N, owed: N"],
  ]);
  expect(await rows("users")).toEqual([1, 300].map((id) => ({ id, name: "", address: "ann@example.com" })));
  expect(changes).toEqual([
    'rows of users get "" in the field name (2)',
    "rows of users keep the values of mail as address (2)",
    "rows of counts lose the field paid (1)",
    "rows of counts get 0 in the field left (1)",
    "rows of counts get 0 in the field right (1)",
  ]);
});

test("a new field gets its example only if it cannot be empty", async () => {
  const code = "code: { type: uuid, example: 0191b2c4-7a00-7000-8000-000000000001, doc: A code. }";
  const { misfits, rows } = await carry([
    ["  Text:", "  Name: { type: string<u8>, length: 1.., example: Ann, doc: A name. }\n  Text:"],
    [USER, `struct: { id: N, mail: Text, name: Name, age: N, rank: { type: N, range: 3.., example: 4 }, ${code} }`],
  ]);
  expect(misfits).toEqual([]);
  const filled = { name: "Ann", age: 0, rank: 4, code: "0191b2c4-7a00-7000-8000-000000000001" };
  expect(await rows("users")).toMatchObject([filled, filled]);
});

test("messages whose bytes get another meaning are named", async () => {
  const next = await edited([
    ["up: N?, down: N?", "down: N?, up: N?"],
    ["Done: { tag: 1", "Done: { tag: 2"],
    ["Refused: { tag: 2", "Refused: { tag: 1"],
    ["number., fields: { n: N }", "number., fields: { n: N, more: N }"],
    ["fields: { table: Text }", "fields: { name: Text }"],
  ]);
  expect(changedMessages(built.definition, next.definition).map(({ family, name }) => `${family} ${name}`)).toEqual([
    "command Run",
    "result Done",
    "result Refused",
    "queryResult Seen",
  ]);
});

test("a key answers its command again, but not another one that has got the same bytes", async () => {
  const repeat = async (edit: readonly [string, string]) => {
    const { session, changes } = await carry([edit]);
    const answer = await session
      .submit({ type: "Run", n: first }, { idempotencyKey: "once" })
      .catch(({ code }) => code);
    return [answer, changes];
  };
  expect(await repeat(["up: N?", "yes: N?"])).toEqual([{ type: "Done" }, []]);
  expect(await repeat(["up: N?, down: N?", "down: N?, up: N?"])).toEqual([
    "ERR_IDEMPOTENCY_KEY_REUSED",
    ["idempotency keys may be those of a changed command, so a retry gets an error (1)"],
  ]);
});

test.each([
  ["a value", [USER, "struct: { id: { type: u8, example: 1, doc: An id. }, mail: Text }"], "id is 300"],
  ["a key", ["row: User, key: [id]", "row: User, key: [mail]"], "another row has the same new key"],
  [
    "a unique index",
    ["row: User, key: [id]", "row: User, key: [id], indexes: { one: { fields: [mail], unique: true } }"],
    "users.one is unique",
  ],
] as const)("a row is named and left out if %s does not fit", async (_, edit, problem) => {
  const { misfits, rows } = await carry([edit]);
  expect(misfits).toEqual([
    expect.stringContaining(`rows of users do not fit (1); the row [ 300 ] of users: ${problem}`),
  ]);
  expect(await rows("users")).toMatchObject([{ id: 1 }]);
});

test("timers, jobs and keys follow the schema", async () => {
  // The twin makes each call too.
  const fired = new Map<number, unknown>();
  const { changes, misfits, machine, session, records } = await carry(
    [
      [MAIL, "fields: { urgency: N, to: Text }"],
      ["tick: N", "tick: { key: Big, doc: Ticks. }"],
      ["  Text:", "  Big: { type: u64, example: 1, doc: Big. }\n  Text:"],
      ["Done: { tag: 1", "Done: { tag: 9"],
    ],
    { timers: { tick: (key, { id }) => void fired.set(id, key) } },
  );
  expect([changes, misfits]).toEqual([["jobs of Mail get 0 in the field urgency (3)"], []]);
  expect((await session.takeWork("Mail"))?.piece).toEqual({ type: "Mail", urgency: 0, to: "waiting" });
  expect(records.find((record) => record.type === "Key")?.result).toEqual(Uint8Array.of(1, 9));
  await machine.advance(11_000);
  expect([...fired.values()]).toEqual([1n, 300n, 300n]);
});

test("what the schema no longer has is dropped and counted, and a key stays without its answer", async () => {
  const { changes, misfits, machine, records } = await carry(
    [
      ["  users: { tag: 1, row: User, key: [id] }\n", ""],
      [`  User: { doc: A user., ${USER} }\n`, ""],
      ["tick: N", "tock: N"],
      ["Mail: { tag: 1", "Call: { tag: 2"],
      ["ask: Mail", "ask: Call"],
      ["doc: Kept.", "doc: Kept., fields: { note: Text? }"],
      ["Done", "Kept"],
    ],
    { timers: { tock() {} } as never, work: { Call: {} } },
  );
  expect([changes, misfits]).toEqual([
    [
      "rows of users are dropped with their table (2)",
      "jobs of Mail are dropped with their message (3)",
      "timers of tick are dropped with their type (2)",
      "idempotency keys lose their stored answers, so a retry gets an error (1)",
    ],
    [],
  ]);
  expect(machine.figures).toMatchObject({ timers: 0, keys: 1 });
  expect(records.filter(({ type }) => type === "Work")).toEqual([]);
});

test("a job that does not fit takes its line with it", async () => {
  const { misfits, session } = await carry([
    [MAIL, "fields: { to: { type: Text, pattern: '^[qw][a-z]*$', example: w } }"],
  ]);
  expect(misfits).toEqual([
    expect.stringMatching(/^jobs of Mail do not fit \(1\); job \d+: /),
    "jobs wait in the ordered queue of a dropped job (1)",
  ]);
  expect((await session.takeWork("Mail"))?.piece).toEqual({ type: "Mail", to: "waiting" });
});

test("only the timers and jobs that wait for an operator count as stalled", () => {
  const timers = ['["tick",7]', "session 7", jobTimer(7)].map((name) => ({ type: "Timer", name, at: NEVER }) as const);
  expect(stalledIn([...stored, ...timers])).toEqual({ timers: ['["tick",7]', "session 7"], jobs: [7] });
});
