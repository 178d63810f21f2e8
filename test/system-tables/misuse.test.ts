/** What a service refuses when its author, a handler or an operator gives it something wrong. */

import { jobState, service } from "hawser/service";
import { describe, expect, test } from "vitest";
import { migratorOf } from "../../runtime/protocol/replicated/migrator.ts";
import { InvalidArgumentError } from "../../runtime/protocol/shared/errors.ts";
import { stateJsonOf } from "../../runtime/service/machine/inspection/state-json.ts";
import { ServiceMessages } from "../../runtime/service/machine/messages/service-messages.ts";
import { timerNamed } from "../../runtime/service/machine/transactions/timer-names.ts";
import { beginTest } from "../../runtime/service/testing/test-machine.ts";
import { begin, build, type Context, clubOf, count, mail, type Own, START, schemaOf } from "../support/club.ts";
import { beginUpgrade } from "../support/older-versions.ts";

const built = await build(schemaOf(2));
const withDefinition = (changes: object) => ({ ...built, definition: { ...built.definition, ...changes } });
const saying = (name: string, text: string) =>
  expect.objectContaining({ name, message: expect.stringContaining(text) });
const invalid = (text: string) => saying(InvalidArgumentError.name, text);

describe("service() refuses", () => {
  const three = { version: 3, oldestVersion: 1, schemaVersionOf: (version: number) => Math.min(version, 2) };

  test("what is no generated definition", () => {
    expect(() => service({ name: "club" } as never, {} as never)).toThrow(invalid("definition"));
  });

  test("a definition that 0.5.0 or earlier has generated", () => {
    expect(() => clubOf(withDefinition({ codeFormat: undefined }))).toThrow(invalid("run hawser generate"));
  });

  test.each(["1", "4", "02", "2.5"])("a migration to version %s", (key) => {
    const migrations = { [key]: { up: {} } } as Own["migrations"] & object;
    expect(() => clubOf(built, { migrations }, three)).toThrow(invalid(`migrations.${key} `));
  });

  test.each([0, 1.5])("combineMax: %d", (combineMax) => {
    expect(() => clubOf(built, { work: { Mail: { combineMax } } })).toThrow(invalid("combineMax"));
  });
});

describe("a handler", () => {
  /** Calls a method in a way that its types forbid. */
  const call = (object: object, method: string, ...args: unknown[]) =>
    Reflect.apply(Reflect.get(object, method), object, args);
  const errorOf = (use: (context: Context) => unknown) => (context: Context) => {
    try {
      return use(context);
    } catch (error) {
      return error;
    }
  };

  test("gets an error for a wrong argument, and nothing changes", async () => {
    const { run, rows, jobs, timers } = await begin(built, {}, { twin: false });
    await run(({ tables }) => tables.counts.put(count(1)));
    const misuses: readonly [name: string, text: string, use: (context: Context) => unknown][] = [
      ["TypeError", "counts.patch", ({ tables }) => call(tables.counts, "patch", 1, null)],
      ["TypeError", "counts.patch", ({ tables }) => call(tables.counts, "patch", 1, 2)],
      ["TypeError", "[mail]", ({ tables }) => call(tables.counts.byMail, "get", "a", 1)],
      ["Error", "limit", ({ tables }) => call(tables.counts, "page", { limit: 0 })],
      ["Error", "limit", ({ tables }) => call(tables.counts, "page", { limit: 1.5 })],
      ["RangeError", "scanMax", ({ tables }) => call(tables.counts, "page", {}, { scanMax: 0 })],
      ["TypeError", "jobState", () => jobState({ cancel: () => false }, 1)],
      ["TypeError", "at most", ({ work }) => work.inOrder("x".repeat(100_000), mail(1))],
      ["TypeError", "at most", ({ work }) => work.inOrder("\ud83d", mail(1))],
      ["TypeError", "cron", ({ timers }) => timers.tick.repeat(1, { cron: 5 as never })],
      ["TypeError", "cron", ({ timers }) => timers.tick.repeat(1, { cron: `${"1,".repeat(5_000)}1 * * * *` })],
      ["RangeError", "firstAtUnixMs", ({ timers }) => timers.tick.repeat(1, { everyMs: 1, firstAtUnixMs: -1 })],
      ["RangeError", "firstAtUnixMs", ({ timers }) => timers.tick.repeat(1, { everyMs: 1, firstAtUnixMs: 0.5 })],
    ];
    for (const [name, text, use] of misuses) expect(await run(errorOf(use)), String(use)).toEqual(saying(name, text));
    expect([rows("counts"), jobs(), timers()]).toEqual([[count(1)], [], []]);
  });

  test("that catches the error of full tables leaves no timer without its schedule, and no job without its key", async () => {
    const { run, jobs, timers } = await begin(built, {}, { limits: { tablesBytesMax: 1 } });
    await run(({ timers }) => timers.tick.set(2, START + 5_000));
    const full = expect.objectContaining({ message: expect.stringContaining("full") });
    for (const key of [1, 2])
      expect(await run(errorOf(({ timers }) => timers.tick.repeat(key, { everyMs: 100 })))).toEqual(full);
    expect(await run(errorOf(({ work }) => work.add(mail(1), { key: "k" })))).toEqual(full);
    expect([timers(), jobs()]).toMatchObject([[{ key: 2, dueAtUnixMs: START + 5_000 }], []]);
  });

  test("that repeats a timer with its present interval and phase does not move it", async () => {
    const { machine, run, timers } = await begin(built);
    const repeat = () => run(({ timers }) => timers.tick.repeat(1, { everyMs: 100, firstAtUnixMs: START + 10 }));
    await repeat();
    await machine.advance(50);
    await repeat();
    expect(timers()).toMatchObject([{ dueAtUnixMs: START + 110 }]);
  });

  test("needs the context of a server for the session and for system tables", () => {
    const club = clubOf(built, {
      commands: { Run: (_, { timers }) => ({ type: timers.tick.get(1) ? "Done" : "Refused" }) },
      queries: { Read: (_, { session }) => ({ type: "Seen", n: Number(session) }) },
    });
    const codec = built.clientCodec(2);
    expect(() => club.query(codec.query.encode({ type: "Read", table: "" }))).toThrow(saying("TypeError", "context"));
    const context = { version: 2, index: 1, atUnixMs: 0, session: {}, discard() {}, changed() {}, addToDigest() {} };
    expect(() => club.apply(codec.command.encode({ type: "Run", n: 0 }), context as never)).toThrow(
      saying("TypeError", "hawser/testing"),
    );
  });
});

test("a page ends before a row that would make it too long for an answer", async () => {
  const { run } = await begin(built, {}, { twin: false });
  const rows = await run(({ tables: { users } }) => {
    for (const [id, length] of [100_000, 700_000].entries()) users.put({ id, mail: "m".repeat(length) });
    return Reflect.get(users, "page").call(users, {}).rows.length;
  });
  expect(rows).toBe(1);
});

test("jobs are combined only with the following jobs of their own type", async () => {
  const schema = schemaOf(1)
    .replace("work: { Mail:", "work: { Call: { tag: 2, doc: A call. }, Mail:")
    .replace("flows:", "flows:\n  call: { ask: Call, answer: [Sent] }");
  const combine = (mails: readonly object[]) => mail(`${mails.length} mails`);
  const { run, drain } = await begin(await build(schema), { work: { Mail: { combine }, Call: {} } }, { twin: false });
  await run(({ work }) =>
    [mail("first"), mail(1), mail(2), { type: "Call" }, mail(3)].map((job) => work.inOrder("x", job)),
  );
  expect(await drain()).toEqual(["first", "2 mails"]);
});

test("jobs are combined only up to half of the longest payload", async () => {
  const combine = (mails: readonly object[]) => mail(`${mails.length} mails`);
  const { run, drain } = await begin(built, { work: { Mail: { combine } } }, { twin: false });
  await run(({ work }) =>
    ["first", "a", "b", "c"].map((to) => work.inOrder("x", mail(to.padEnd(to[1] ? 0 : 200_000)))),
  );
  expect((await drain()).map((to) => String(to).trim())).toEqual(["first", "2 mails", "c"]);
});

describe("an operator's JSON is refused", () => {
  const json = stateJsonOf(built.definition as never);

  test.each([0, 1.5, "2"])("with the version %j", (version) => {
    const text = JSON.stringify({ id: 1, paid: 0, owed: 0, $version: version });
    expect(() => json.readRow("counts", text)).toThrow(invalid("$version must"));
  });

  test.each(["byName", "constructor"])("with the index %s", (index) => {
    expect(() => json.readKey("counts", index, "[1]")).toThrow(invalid("byMail"));
  });

  test("with a key of bytes that is not hexadecimal", () => {
    const tables = built.definition.tables.map((table) => ({ ...table, key: [{ name: "id", kind: "bytes" }] }));
    const ofBytes = stateJsonOf(withDefinition({ tables }).definition as never);
    expect(ofBytes.readKey("counts", undefined, '["0a"]').map((part) => [...(part as Uint8Array)])).toEqual([[10]]);
    expect(() => ofBytes.readKey("counts", undefined, '["0"]')).toThrow(invalid("hexadecimal"));
  });
});

test("a timer or a family that the schema lacks is named", () => {
  for (const name of ['["tock",1]', "tock"]) expect(() => timerNamed(name, built.definition.timers)).toThrow(name);
  const messages = new ServiceMessages(built.definition as never);
  expect(() => messages.codec("serverRequest")).toThrow(saying("TypeError", "serverRequest"));
});

test("a row with a version is not imported while a migration that 0.5.0 has begun converts its table", async () => {
  const own: Own = { migrations: { 2: { up: { counts() {} } } } };
  const options = { codec: built.clientCodec(1), version: 1, limits: { rowsRewrittenPerEntryMax: 1 }, twin: false };
  const { machine, log, begun } = beginTest(
    () => clubOf(built, own, { oldestVersion: 1, hasBatches: true }),
    options as never,
  );
  await begun;
  const put = (ids: readonly number[]) =>
    log.order({
      type: "ChangeRows",
      table: "counts",
      changes: ids.map((id) => ({ put: count(id), version: 1 })),
      onlyNew: false,
    });
  await put([1, 2, 3, 4, 5]);
  await beginUpgrade(machine, 2);
  await expect(put([0])).rejects.toThrow("being migrated");
});

test("a command that cannot be decoded is never taken for the repetition of another one", () => {
  const first = { result: undefined, neededVersion: 1, hadBytes: () => true };
  expect(migratorOf(clubOf(built))?.repetition(Uint8Array.of(255), first as never)).toBeUndefined();
});

test("a field that all versions of a job have does not differ between them", () => {
  expect(clubOf(built).isVersionedField?.("Mail", "to")).toBe(false);
});

test("a step cannot write into a removed table", async () => {
  const own: Own = { migrations: { 2: { up: { users: (row, { tables }) => tables.users.put(row) } } } };
  const { machine, run } = await begin(built, own, { twin: false });
  await run(({ tables }) => tables.users.put({ id: 1, mail: "a" }));
  await expect(machine.upgrade(2)).rejects.toThrow('"RowOfUsers", version 2 has no place');
});

test("a rollback over two versions is refused if its first step writes a field that the last version lacks", async () => {
  const migrations: Own["migrations"] = {
    2: { up: {}, down: { people: (row, { tables }) => tables.users.put(row) } },
    3: { up: {}, down: { people: (_, { tables }) => tables.counts.put(count(1, { note: "new" })) } },
  };
  const options = { version: 3, inForce: 3, schemaVersionOf: (version: number) => Math.min(version, 2), twin: false };
  const { machine, run } = await begin(built, { migrations }, options);
  await run(({ tables }) => tables.people.put({ id: 1, mail: "a" }));
  await expect(machine.upgrade(1)).rejects.toThrow(/upgrading again would not give.*of counts/);
});

test("a cron expression whose last time has passed in its zone, but not in UTC, sets no timer", async () => {
  const { machine, run, timers } = await begin(built, {}, { twin: false, nowUnixMs: START - 3_600_000 });
  const zone = "Asia/Tokyo";
  await run(({ timers }) => timers.tick.repeat(1, { cron: "0 12 * * *", zone }));
  await machine.advance(1_000);
  await run(({ timers }) => timers.tick.repeat(2, { cron: "0 0 0 1 1 * 2030", zone }));
  expect(timers()).toMatchObject([{ key: 1 }]);
});
