import { beforeEach, expect, test } from "vitest";
import { serveOlderVersions } from "../support/older-versions.ts";
import { edited, newStore, release } from "./billing.ts";

// Tests that callers and rows of version 1 go on when version 2 adds a field with `when`, or removes one.

const invoice = /Invoice: .*/;
const withField = (field: string, of: 1 | 2) =>
  edited(invoice, `Invoice: { doc: A bill., struct: { id: N, state: State, kind: N, ${field} } }`, of);
const old = await withField("", 1);
const bills = [0, 1].map((kind) => ({ invoice: { id: kind, state: "Open", kind } }));

// The releases of this service have `versionChanged`.
beforeEach(serveOlderVersions);

test.each([
  ["a condition", "when: kind=1", 1],
  // Version 1 would turn an absent value into the default, so this field refuses the rollback.
  ["when: rest", "when: rest", 2],
])("a new field with %s takes the JSON of old callers, and their keys", async (_, when, back) => {
  const start = newStore();
  const before = await start(release(old));
  const answers = [];
  for (const bill of bills) answers.push(await before.post("/commands/Bill", bill, `bill-${bill.invoice.id}`));
  await before.stop();
  const built = await withField(`days: { type: N, ${when}, since: 2, default: 5 }`, 2);
  const running = await start(release(built, { oldestVersion: 1 }));
  for (const version of [1, 2, back]) {
    await running.server.upgrade({ version });
    for (const [index, bill] of bills.entries()) {
      const repeated = await running.post("/commands/Bill", bill, `bill-${index}`);
      expect(repeated).toMatchObject({ status: 200, body: answers[index]?.body });
      expect((await running.post("/commands/Bill", bill, `bill-${1 - index}`)).status).toBe(422);
      await running.submit({ type: "Bill", ...bill });
    }
  }
});

test("a value in a new field with a condition still refuses the rollback", async () => {
  const built = await withField("days: { type: N, when: kind=1, since: 2, default: 5, ignorable: true }", 2);
  const running = await newStore()(release(built, { oldestVersion: 1 }));
  await running.submit({ type: "Bill", invoice: { id: 1, state: "Open", kind: 1, days: 6 } });
  await expect(running.server.upgrade({ version: 1 })).rejects.toThrow("days: 5 in place of 6");
});

test("a key gives its first answer to the same JSON after an upgrade that drops one of its fields", async () => {
  const built = await withField("days: { type: N, removed: 2, default: 5, ignorable: true }", 2);
  const running = await newStore()(release(built, { oldestVersion: 1 }));
  await running.server.upgrade({ version: 1 });
  const bill = (days: number) => ({ invoice: { id: 1, state: "Open", kind: 0, days } });
  const { body } = await running.post("/commands/Bill", bill(7), "bill");
  await running.server.upgrade();
  expect(await running.post("/commands/Bill", bill(7), "bill")).toMatchObject({ status: 200, body });
  expect((await running.post("/commands/Bill", bill(8), "bill")).status).toBe(422);
});

test("a waiting job whose new field with a condition is absent goes back to version 1", async () => {
  const fields = "Charges., fields: { n: N, fee: { type: N, when: n=9, since: 2, default: 5 }";
  const running = await newStore()(release(await edited(/Charges., fields: { n: N/, fields, 2), { oldestVersion: 1 }));
  await running.submit({ type: "Order", n: 7 });
  await running.server.upgrade({ version: 1 });
  expect(await running.work("Charge")).toMatchObject({ n: 7 });
});

test("old callers' JSON lacks a new field that its condition demands", async () => {
  const start = newStore();
  const before = await start(release(old));
  const { body } = await before.post("/commands/Bill", bills[1], "bill");
  await before.stop();
  const built = await withField("days: { type: N, when: kind=1, since: 2, default: null, ignorable: true }", 2);
  const running = await start(release(built, { oldestVersion: 1 }));
  expect(await running.post("/commands/Bill", bills[1], "bill")).toMatchObject({ status: 200, body });
  expect((await running.post("/commands/Bill", bills[1], "another")).status).toBe(200);
  const needless = { invoice: { id: 2, state: "Open", kind: 0, days: 3 } };
  expect((await running.post("/commands/Bill", needless, "needless")).status).toBe(400);
});

test("a key gives its first answer to a frame of version 1, after JSON that ended before a new field", async () => {
  const built = await withField("days: { type: N, when: rest, since: 2, default: 5 }", 2);
  const running = await newStore()(release(built, { oldestVersion: 1 }));
  expect((await running.post("/commands/Bill", bills[0], "bill")).status).toBe(200);
  const inVersion1 = (bill: object | undefined) => {
    const bytes = built.definition.codecs.command?.encode({ type: "Bill", ...bill }, 1) ?? [];
    const frame = Buffer.from(bytes).toString("hex");
    return running.post("/commands/batch", { commands: [{ idempotencyKey: "bill", frame }] });
  };
  expect(JSON.stringify((await inVersion1(bills[0])).body)).toContain('"status":200');
  expect(JSON.stringify((await inVersion1(bills[1])).body)).toContain('"status":422');
});

test("a new caller that forgets a field is refused, because the older version would drop its others", async () => {
  const fields = [
    "days: { type: N, when: kind=1, since: 2, default: null }",
    "note: { type: N?, since: 2, ignorable: true }",
  ];
  const running = await newStore()(release(await withField(fields.join(", "), 2), { oldestVersion: 1 }));
  const invoice = { id: 1, state: "Open", kind: 1, note: 3 };
  expect(await running.post("/commands/Bill", { invoice }, "bill")).toMatchObject({
    status: 400,
    body: { field: "invoice.days" },
  });
  expect((await running.post("/commands/Bill", { invoice: { ...invoice, days: 2 } }, "bill")).status).toBe(200);
});
