import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeEach, expect, test } from "vitest";
import { billingSchema } from "../support/billing-schema.ts";
import { type Outcome, runHawser } from "../support/run-hawser.ts";

/** The releases of a service, as its author checks and freezes them. */
const folder = mkdtempSync(join(tmpdir(), "hawser-releases-"));
const [file, lockFile] = [join(folder, "billing.yaml"), join(folder, "billing.lock.json")];
afterAll(() => rmSync(folder, { recursive: true }));

const second = billingSchema.replace("frame:", "  2: { status: draft, packing: byte, doc: Second. }\nframe:");
const silent = { exitCode: 0, printed: "" };

function check(text: string, ...options: readonly string[]): Promise<Outcome> {
  writeFileSync(file, text);
  return runHawser(["check", file, ...options]);
}

async function freeze(text: string, version: number): Promise<string> {
  writeFileSync(file, text);
  expect(await runHawser(["freeze", String(version), file, "--write"])).toMatchObject({ exitCode: 0, stderr: "" });
  return readFileSync(file, "utf8");
}

beforeEach(async () => {
  rmSync(lockFile, { force: true });
  await freeze(billingSchema, 1);
});

test.each([
  [/Charge\b/g, "Collect", "workers lose the route /work/Charge, and jobs that wait as Charge must end"],
  [/\b([Cc])harge\b/g, "$1ollect", "workers lose the route /work/Charge"],
  [/Open\b/g, "Start", "HTTP callers lose the route /commands/Open"],
  [/Balance\b/g, "Total", "HTTP callers lose the routes /queries/Balance and /watch/Balance"],
  [/Forbidden/g, "Denied", 'JSON callers lose the type "Forbidden"'],
  [/\baccount\b/g, "owner", 'JSON callers lose the field "account"'],
  [/Small/g, "Basic", 'JSON callers lose the value "Small"'],
  [/credit/g, "funds", "keep credit, or allow it with --allow-source and release a new major version"],
  [/payer/g, "debtor", "pending timers are kept"],
])("the rename of %s says what breaks, and needs one flag", async (name, other, harm) => {
  const renamed = billingSchema.replace(name, other);
  const refused = await check(renamed);
  expect(refused).toMatchObject({ exitCode: 1, stderr: expect.stringContaining(harm) });
  expect(refused.printed).not.toMatch(/C0[^3]/);
  expect(await check(renamed, "--allow-source")).toMatchObject({ exitCode: 0, stderr: "" });
  expect(await check(renamed)).toMatchObject(silent);
});

test("a rename hides no other change of its flow, and the message names the flag that is missing", async () => {
  const changed = billingSchema
    .replace(/Open\b/g, "Start")
    .replace("[Done], refusal: [Forbidden]", "[Done, Forbidden]");
  const { exitCode, stderr } = await check(changed, "--allow-source");
  expect([exitCode, stderr]).toEqual([1, expect.stringContaining("with --allow C060 --because TEXT")]);
});

test("an answer belongs to the versions that it has in the family of its call", async () => {
  await freeze(second.replace("tag: 3,", "tag: 3, removed: 2,"), 2);
  const { flows } = JSON.parse(readFileSync(lockFile, "utf8")).versions[2].projection;
  expect([flows.open.answer, flows.balance.answer]).toEqual([["Done", "Forbidden"], ["Balance"]]);
});

test("two calls cannot share a name", async () => {
  const { stderr } = await check(billingSchema.replace(/Charge\b/g, "Open"));
  expect(stderr).toContain("Open is a message of command and work, so it is not clear which one is meant");
});

test("a new index gives no note, and the note of a new timer ends with the next freeze", async () => {
  const indexed = second.replace("key: [id]", "key: [id], indexes: { byCredit: [credit] }");
  expect(await check(indexed)).toMatchObject(silent);
  const timed = indexed.replace("timers:", "timers:\n  remind: Id");
  expect((await check(timed)).stdout).toMatch(
    /timer remind is new.*since: 2.*hawser freeze 1 .* silences these notes/s,
  );
  expect(await check(await freeze(timed, 2))).toMatchObject(silent);
});

test("a timer gets another key by the way that the advice names", async () => {
  const longer = second.replace("month: Id", "month: Id, year: { type: Id, since: 2, default: 1 }");
  expect((await check(longer)).stderr).toContain("add a new type and a new timer with since, and write removed");
  expect((await check(second.replace("renew: Due", "renew: Id").replace(/ +Due:.*/, ""))).stderr).toContain(
    "write removed: 2, and add a timer",
  );
  const swapped = second.replace("payer: Id, month: Id", "month: Id, payer: Id");
  expect((await check(swapped, "--allow-source")).stderr).toContain("C072");
  const replaced = second.replace("renew: Due", "renew: { key: Due, removed: 2 }\n  renewAll: { key: Id, since: 2 }");
  expect(await check(replaced)).toMatchObject(silent);
  const frozen = await freeze(replaced, 2);
  expect((await check(frozen.replace("since: 2", "since: 3"))).stderr).toContain("V002");
  expect((await check(frozen.replace("since: 2", "removed: 2"))).stderr).toContain("is no longer in this version");
  const retired = frozen.replace("1: { status: frozen", "1: { status: retired");
  expect(await check(retired.replace("renew: { key: Due, removed: 2 }", "").replace(/ +Due:.*/, ""))).toMatchObject(
    silent,
  );
});

test("the notes say that a removed table is still declared, and that programs must give a field with a default", async () => {
  const before = join(folder, "before.yaml");
  const schema = (table: string, field: string) => `
protocol: shop
doc: A service.
versions: { 1: { status: frozen, packing: byte, doc: First. }, 2: { status: draft, packing: byte, doc: Second. } }
frame: { version: u8, tag: u8 }
types:
  Id: { type: u32, example: 7, doc: A number. }
  Order: { doc: A row., struct: { id: Id } }
tables: { orders: { tag: 1, row: Order, key: [id] }, oldDrafts: { tag: 2, row: Order, key: [id]${table} } }
messages:
  command: { Buy: { tag: 1, doc: Buys., fields: { id: Id${field} } } }
  result: { Bought: { tag: 1, doc: Yes. } }
flows: { buy: { ask: Buy, answer: [Bought] } }
`;
  writeFileSync(before, schema("", ""));
  writeFileSync(file, schema(", removed: 2", ", shop: { type: Id, since: 2, default: 1 }"));
  const { stdout } = await runHawser(["diff", before, file]);
  expect(stdout).toContain("row.RowOfOldDrafts is no longer in this version.");
  expect(stdout).toContain("command.Buy.shop is new, and 1 in older versions; TypeScript programs must set it");
});

test("a retired version can be frozen again, with what was deleted from it, and only as it was", async () => {
  const removed = second.replace("tag: 1, doc: Takes", "tag: 1, removed: 2, doc: Takes");
  const withMail = removed.replace("  work:", "  work:\n    Mail: { tag: 2, since: 2, doc: Writes. }");
  const frozen = await freeze(`${withMail}  mail: { ask: Mail, answer: [Done] }\n`, 2);
  const retired = frozen.replace("1: { status: frozen", "1: { status: retired").replace(/ +[Cc]harge:.*\n/g, "");
  const before = join(folder, "retired.yaml");
  writeFileSync(before, await freeze(`${retired}reserved: { work: [1, Charge] }\n`, 2));
  expect(await check(frozen)).toMatchObject(silent);
  expect(await check(frozen, before)).toMatchObject({ exitCode: 0, stderr: "" });
  expect((await check(retired.replace("retired", "frozen"))).stderr).toContain("version 1: work.Charge is deleted");
});
