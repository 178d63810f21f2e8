/** A service meets stored data, or an entry, that other code has written. */
import { expect, test, vi } from "vitest";
import { encodeTablesMessage } from "../../generated/tables/codec.ts";
import { UnavailableError } from "../../runtime/protocol/member/engine-errors.ts";
import { type Migrator, migratorOf, REWRITE_TIMER } from "../../runtime/protocol/replicated/migrator.ts";
import type { SystemPort } from "../../runtime/protocol/replicated/system-port.ts";
import { stateJsonOf } from "../../runtime/service/machine/inspection/state-json.ts";
import type { ServiceCatalog } from "../../runtime/service/machine/upgrades/layouts.ts";
import { beginTest } from "../../runtime/service/testing/test-machine.ts";
import type { TestMember } from "../../runtime/service/testing/test-member.ts";
import { build, clubOf, count, schemaOf } from "../support/club.ts";

const built = await build(schemaOf(2));
const { definition } = built;
const changed = (changes: object) => ({ ...built, definition: { ...definition, ...changes } });
const own = { work: { Mail: { done() {}, failed() {} } } };
const codeWith = (changes: object = {}) => clubOf(changed(changes), own, { oldestVersion: 1 });
const systemOf = (code: object) => migratorOf(code as never)?.system as SystemPort;
const withoutCounts = { tables: definition.tables.filter(({ name }) => name !== "counts") };
const put = (ids: readonly number[]) =>
  ({ type: "ChangeRows", table: "counts", changes: ids.map((id) => ({ put: count(id) })), onlyNew: false }) as const;

async function begin(make = () => codeWith()) {
  const options = { codec: built.clientCodec(1), version: 1, limits: { rowsRewrittenPerEntryMax: 1 }, twin: false };
  const { begun, ...stage } = beginTest(make, options as never);
  await begun;
  return stage;
}

async function storeWithCount(): Promise<TestMember> {
  const { log } = await begin();
  await log.order(put([1]));
  return log.member;
}

/** Restores a member's snapshot into code whose definition has these changes. */
async function restoredInto(changes: object, { stateMachine, replicated }: TestMember) {
  async function* chunks() {
    yield* stateMachine.snapshot({ version: replicated.service.version } as never) as Iterable<Uint8Array>;
  }
  const code = codeWith(changes);
  await code.restore(chunks());
  return code;
}

test.each([
  ["lacks their table", withoutCounts, "no table for the row"],
  ["has no tables", { tables: [], codecs: { ...definition.codecs, row: undefined } }, "has no tables"],
])("stored rows are refused by code that %s", async (_, changes, text) => {
  await expect(restoredInto(changes, await storeWithCount())).rejects.toThrow(text);
});

test("a command in the log that is newer than the active version is not misread, because all code refuses it", async () => {
  const catalog = definition.catalog as ServiceCatalog;
  const commands = catalog.commands?.map((layout) => ({ ...layout, values: [] }));
  const system = systemOf(await restoredInto({ catalog: { ...catalog, commands } }, await storeWithCount()));
  const command = built.clientCodec(2).command.encode({ type: "Run", n: 0 });
  expect([1, 2].map((active) => system.misreading(command, active))).toEqual([undefined, expect.any(String)]);
});

test("an admin command for a table that this code lacks is refused", async () => {
  const { log } = await begin(() => codeWith(withoutCounts));
  const encoded = systemOf(codeWith()).encode(put([1]), 1);
  vi.spyOn(systemOf(log.member.stateMachine), "encode").mockReturnValue(encoded);
  await expect(log.order(put([1]))).rejects.toThrow("lacks the table");
});

test("an admin command whose entry the member has not applied itself does not get the outcome of an earlier one", async () => {
  const { log } = await begin();
  await log.order(put([1]));
  // This is what a member sees that gets the entry within a snapshot.
  const { lastAdminCommand } = log.member.replicated;
  Object.defineProperty(log.member.replicated, "lastAdminCommand", { get: () => lastAdminCommand, set() {} });
  await expect(log.order(put([2]))).rejects.toThrow(UnavailableError);
});

test("a rollback is not refused for an idempotency key that stores no answer", async () => {
  const { machine, log } = await begin();
  await machine.upgrade(2);
  const keys = () => [{ name: "k", result: undefined, expiresAt: 1 } as never];
  const stored = log.member.replicated.storedMessages(0);
  vi.spyOn(log.member.replicated, "storedMessages").mockReturnValue({ ...stored, keys });
  await expect(machine.upgrade(1)).resolves.toBeUndefined();
});

test("the rows of a service without jobs have their JSON", () => {
  const codecs = { ...definition.codecs, work: undefined, workResult: undefined };
  const json = stateJsonOf(changed({ codecs }).definition as never);
  expect(json.readRow("counts", json.rowText("counts", count(1))).row).toEqual(count(1));
});

test("in format 6, a rewriting goes on that began without system tables", async () => {
  const { log } = await begin();
  const code = codeWith();
  const { message } = definition.tables.find(({ name }) => name === "counts") ?? {};
  const row = (id: number, version: number) =>
    definition.codecs.row?.encode({ type: message, row: count(id) } as never, version) as Uint8Array;
  async function* halfRewritten() {
    yield encodeTablesMessage({ type: "Rows", rows: [row(1, 2), row(2, 1), row(3, 1)] }, 1);
    yield encodeTablesMessage({ type: "Rewriting", after: row(1, 1) }, 1);
  }
  await code.restore(halfRewritten(), { version: 2 });
  const remainingProblems = () => migratorOf(code)?.remainingProblems(2);
  expect(await remainingProblems()).toHaveLength(1);
  // A build gets the context that an entry of its version would have.
  const build = vi.spyOn(migratorOf(log.member.stateMachine) as Migrator, "build");
  log.member.replicated.builds.begin(2, { at: 0, index: 1, seed: new Uint8Array(16) });
  for (const _ of [2, 3]) code.timerFired?.(REWRITE_TIMER, build.mock.lastCall?.[0].context as never);
  expect(await remainingProblems()).toEqual([]);
});
