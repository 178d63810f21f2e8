import type { Handlers } from "hawser/service";
import { testService } from "hawser/testing";
import { describe, expect, test } from "vitest";
import { buildOffice, office, rules, SENT, type Types } from "../../support/office.ts";

const built = await buildOffice();
const FORBIDDEN = { code: "ERR_FORBIDDEN", outcome: "not-applied" };
const note = (id: string, user = "", text = "") => ({ id, user, text });

/** The service runs beside a twin that restarts after each entry, so what is kept passes through a snapshot. */
async function begin(own: Partial<Handlers<Types>> = {}, version = 1) {
  const options = { codec: built.clientCodec(1), version, expectedErrors: /on purpose/ };
  const machine = await testService(() => office(built, own), options);
  const as = (user: string, role: string, desk?: string) => machine.session({ user, claims: { role, desk } });
  return { machine, as, boss: await as("bea", "boss"), operator: machine.operator };
}

describe("calls", () => {
  test("a forbidden command changes nothing, and leaves its key free", async () => {
    const { machine, as } = await begin();
    const put = { type: "Put", note: note("a") };
    await expect((await as("ann", "clerk")).submit(put, { idempotencyKey: "k" })).rejects.toMatchObject(FORBIDDEN);
    expect([machine.tables.notes.size, machine.figures.keys]).toEqual([0, 0]);
    await (await as("ann", "boss")).submit(put, { idempotencyKey: "k" });
    expect(machine.tables.notes.size).toBe(1);
  });

  test("a key belongs to its owner, and answers only the claims of its first command", async () => {
    const { machine, as } = await begin();
    const add = async (user: string, role: string) =>
      (await as(user, role)).submit({ type: "Add", kind: "Mail" }, { idempotencyKey: "k" });
    await add("ann", "boss");
    await expect(add("ann", "clerk")).rejects.toMatchObject({ code: "ERR_IDEMPOTENCY_KEY_REUSED" });
    expect(machine.jobs()).toHaveLength(1);
    await add("bob", "boss");
    expect(machine.jobs()).toHaveLength(2);
  });

  test.each([1, "true", {}, undefined])("a rule that returns %o allows nothing", async (value) => {
    const rule = () => value as boolean;
    const { boss } = await begin({ allow: { ...rules.allow, Put: rule, Who: rule, Mail: rule } });
    await expect(boss.submit({ type: "Put", note: note("a") })).rejects.toMatchObject(FORBIDDEN);
    await expect(boss.query({ type: "Who" })).rejects.toMatchObject(FORBIDDEN);
    await expect(boss.takeWork("Mail")).rejects.toMatchObject(FORBIDDEN);
  });

  test("without claims a caller gets only what `caller` gives a guest, whatever its name is", async () => {
    const user = "with AQEEYm9zcw user bea";
    await expect((await (await begin()).machine.session({ user })).query({ type: "Who" })).rejects.toMatchObject(
      FORBIDDEN,
    );
    const { machine } = await begin({ caller: (proven) => proven ?? { role: "guest" } });
    expect(await (await machine.session({ user })).query({ type: "Who" })).toMatchObject({ text: "guest" });
  });

  test("claims that a server would not take are a mistake of the test", async () => {
    const { machine, as } = await begin();
    // @ts-expect-error: the claims have the type of the schema.
    await expect(machine.session({ claims: { role: 7 } })).rejects.toThrow("do not fit the schema");
    await expect(as("ann", "r".repeat(200))).rejects.toThrow("the limit is 255");
  });

  test("a watch ends when a row takes its rule away, although its answer is the same", async () => {
    const { as, operator } = await begin();
    await operator.put("notes", note("reader of a", "ann"));
    const watch = await (await as("ann", "clerk")).watch({ type: "Read", id: "a" });
    await operator.put("notes", note("reader of a", "bob"));
    expect(() => watch.latest).toThrow("may not do Read");
  });

  test("an operator needs no rule, and can let a banned boss in again", async () => {
    const { boss, operator } = await begin();
    await boss.submit({ type: "Dismiss", user: "bea" });
    await expect(boss.query({ type: "Who" })).rejects.toMatchObject(FORBIDDEN);
    await operator.delete("bans", "bea");
    expect(await boss.query({ type: "Who" })).toMatchObject({ text: "boss" });
  });
});

describe("jobs", () => {
  /** A result that the service keeps, because `done` has thrown. */
  async function keptResult(version = 1, desk?: string) {
    const begun = await begin({}, version);
    const { machine, as, boss, operator } = begun;
    await operator.put("notes", note("broken"));
    await boss.submit({ type: "Add", kind: "Mail" });
    const mailer = await as("max", "mailer", desk);
    await (await mailer.takeWork("Mail"))?.done(SENT);
    await mailer.close();
    expect(machine.jobs({ onlyFailed: true })).toHaveLength(1);
    const mend = () => operator.delete("notes", "broken").then(() => machine.advance(600_000));
    return { ...begun, mend };
  }

  test("only a caller whom the rule of a kind allows takes, ends and extends its jobs", async () => {
    const { machine, as, boss } = await begin();
    await boss.submit({ type: "Add", kind: "Mail" });
    await expect((await as("pam", "payer")).takeWork("Mail")).rejects.toMatchObject(FORBIDDEN);
    await expect(machine.session({ claims: { role: "payer" }, capabilities: { Mail: 1 } })).rejects.toMatchObject({
      code: "ERR_UNAUTHORIZED",
    });
    const attempt = await (await as("max", "mailer")).takeWork("Mail");
    await boss.submit({ type: "Dismiss", user: "max" });
    await expect(attempt?.done(SENT)).rejects.toMatchObject(FORBIDDEN);
    await expect(attempt?.fail("no")).rejects.toMatchObject(FORBIDDEN);
  });

  test("a result does not count if a command before it in the same entry dismisses its worker", async () => {
    const { machine, as, boss } = await begin();
    await boss.submit({ type: "Add", kind: "Mail" });
    const attempt = await (await as("max", "mailer")).takeWork("Mail");
    await Promise.all([boss.submit({ type: "Dismiss", user: "max" }), attempt?.done(SENT)]);
    expect([machine.tables.notes.size, machine.jobs({ onlyFailed: true }), machine.jobs().length]).toEqual([0, [], 1]);
  });

  test("`done` gets the worker's claims, also when it is called again after the session and an upgrade", async () => {
    const { machine, mend } = await keptResult();
    await machine.upgrade(2);
    await mend();
    expect(machine.tables.notes.get("Mail")).toEqual(note("Mail", "max", "mailer"));
  });

  test("a stored result of a worker who is dismissed meanwhile gives the job to another", async () => {
    const { machine, as, boss, mend } = await keptResult();
    await boss.submit({ type: "Dismiss", user: "max" });
    await mend();
    expect(machine.tables.notes.has("Mail")).toBe(false);
    await (await (await as("mia", "mailer")).takeWork("Mail"))?.done(SENT);
    expect(machine.tables.notes.get("Mail")).toMatchObject({ user: "mia" });
  });

  test("the rollback is refused while a stored result has claims that the older version cannot say", async () => {
    const { machine, mend } = await keptResult(2, "window");
    await expect(machine.upgrade(1)).rejects.toThrow(/the worker's identity for job \d+ does not fit version 1/);
    await mend();
    expect(machine.tables.notes.get("Mail")).toMatchObject({ text: "mailer at window" });
    await machine.upgrade(1);
  });

  test("a stored result follows the rollback if its claims can", async () => {
    const { machine, mend } = await keptResult(2);
    await machine.upgrade(1);
    await mend();
    expect(machine.tables.notes.get("Mail")).toMatchObject({ text: "mailer" });
  });

  test("a rule cannot write, although `done` can", async () => {
    const caller: Handlers<Types>["caller"] = (proven, { user, tables }) => {
      if (user === "max" && tables.notes.has("armed"))
        Reflect.apply(Reflect.get(tables.bans, "put"), undefined, [{ user }]);
      return proven;
    };
    const make = () => office(built, { caller });
    const machine = await testService(make, { codec: built.clientCodec(1), expectedErrors: /cannot change a table/ });
    const boss = await machine.session({ claims: { role: "boss" } });
    await boss.submit({ type: "Add", kind: "Mail" });
    const attempt = await (await machine.session({ user: "max", claims: { role: "mailer" } })).takeWork("Mail");
    await Promise.all([boss.submit({ type: "Put", note: note("armed") }), attempt?.done(SENT)]);
    expect([machine.tables.bans.size, machine.jobs({ onlyFailed: true }).length]).toEqual([0, 1]);
  });
});
