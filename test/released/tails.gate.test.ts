import { lmdbEngine } from "hawser/server/lmdb";
import { describe, expect, onTestFinished, test, vi } from "vitest";
import { DEFAULTS } from "../../runtime/run/options.ts";
import { rollBack } from "../../runtime/run/roll-back.ts";
import { Settings } from "../../runtime/run/settings.ts";
import { describeWithEtcd } from "../support/real-etcd.ts";
import { runHawser } from "../support/run-hawser.ts";
import { club } from "./programs/tails/club/club.ts";
import { gauge } from "./programs/tails/gauge/gauge.ts";
import { kiosk } from "./programs/tails/kiosk/kiosk.ts";
import { library } from "./programs/tails/library/library.ts";
import { failJobs, porter } from "./programs/tails/porter/porter.ts";
import { startProgram } from "./programs/tails/program.ts";
import { vault } from "./programs/tails/vault/vault.ts";
import { prepareStore } from "./service-stores.ts";
import { deployOn, expectStoredAnswers, type OpenTail, openTail } from "./tail-tests.ts";

// Opens the stores that 0.5.0 has left at a kill. README.md says which rule each of their tails breaks.

const slips = [
  { text: "error", count: 1 },
  { text: "filtered", count: 2 },
];

describe("on LMDB", () => {
  test.each(["library-pending-killed", "library-pending-archive"])("%s", pendingLibrary);
  test("library-pending-killed upgrades at its start", async () => {
    await using running = await deployOn(library, "library-pending-killed");
    expect(await running.look()).toMatchObject({ version: 2, rows: { fines: [{ cents: 150 }] } });
    expect(await running.submit(2, { type: "CountTags" })).toMatchObject({ count: 2 });
  });
  test("library-stalled-killed is cancelled by --roll-back after a clean stop", async () => {
    onTestFinished(() => void vi.useRealTimers());
    const { directory } = await prepareStore("0.5.0/tails/library-stalled-killed");
    // The log has calls that the program has served under 0.5.0, and a rollback replays none.
    const running = await startProgram(library, { engine: lmdbEngine({ directory, mustExist: true }) });
    expect(running.server.status().isRewriting).toBe(true);
    await running[Symbol.asyncDispose]();
    const settings = new Settings(["--data", directory, "--roll-back", "--log-level", "error"], {}, DEFAULTS);
    expect(await rollBack({ stateMachine: library.options().stateMachine }, settings)).toBe(1);
    expect((await runHawser(["rows", directory, "fines"])).stdout).toContain('"euros":1.5');
  });
  test("library-stalled-killed, repaired", () => repairedLibrary("library-stalled-killed"));
  test("library-stalled-killed, cancelled", () => cancelledLibrary("library-stalled-killed"));
  test("library-slips-killed", async () => {
    const tail = await openTail(library, "library-slips-killed");
    expect(tail.content.rows["notes"]).toEqual(expect.arrayContaining(slips));
    await expectCommonRules(tail);
    for (const { text } of slips) await expect(tail.running.submit(1, { type: "Note", text })).rejects.toThrow("bug");
  });
  test("gauge-nan-killed", () => unreleasedGauge("gauge-nan-killed"));
  test("gauge-edition-2-killed", () => unreleasedGauge("gauge-edition-2-killed"));
  test("kiosk-draft-killed", unreleasedKiosk);
  test("vault-killed", vaultWithFormerMaps);
  test.each(["porter-killed", "porter-older-formats-killed"])("%s", porterWithoutSystemTables);
});

describeWithEtcd("on etcd", () => {
  test("library-upgraded-etcd", upgradedLibrary);
  test("library-stalled-etcd, repaired", () => repairedLibrary("library-stalled-etcd"));
  test("club-pending-etcd", pendingClub);
  test("porter-etcd", () => porterWithoutSystemTables("porter-etcd"));
  test("gauge-edition-2-etcd", () => unreleasedGauge("gauge-edition-2-etcd"));
});

async function pendingLibrary(fixture: string): Promise<void> {
  const tail = await openTail(library, fixture);
  await expectStoredAnswers(tail);
  await expectCommonRules(tail);
  await expect(tail.running.submit(1, { type: "CountTags" })).rejects.toThrow("at the upgrade");
  await tail.running.submit(1, { type: "Buy", title: "Sanditon" });
  await tail.running.server.upgrade();
  expect((await tail.running.look()).rows).toMatchObject({
    shelves: [{ name: "novels" }, { name: "poems" }],
    books: [{ title: "Persuasion" }, { title: "Emma" }, { title: "Sanditon" }],
    fines: [{ cents: 150 }],
  });
  await tail.expectSameAfterRestart();
}

async function upgradedLibrary(): Promise<void> {
  const tail = await openTail(library, "library-upgraded-etcd");
  await expectStoredAnswers(tail);
  await expectCommonRules(tail);
  await tail.running.submit(2, { type: "Buy", title: "Sanditon" });
  expect(await tail.running.submit(2, { type: "CountTags" })).toMatchObject({ count: 3 });
  await tail.expectSameAfterRestart();
}

async function repairedLibrary(fixture: string): Promise<void> {
  const tail = await openTail(library, fixture);
  const { running } = tail;
  expect(running.server.status().isRewriting).toBe(true);
  // The dry run of this migration had the former rules, so they hold until it ends.
  expect(running.server.status().logFormat).toBe(5);
  await running.post("rows/delete?table=notes", ["stall"]);
  await running.post("timers/retry", "rewrite rows");
  await expect.poll(() => running.server.status().isRewriting, { timeout: 30_000 }).toBeFalsy();
  expect((await running.look()).rows["books"]).toMatchObject([{ title: "Persuasion", tags: ["after 4 changes"] }]);
  await expectStoredAnswers(tail);
  await expectCommonRules(tail);
  await running.submit(2, { type: "Buy", title: "Sanditon" });
  await tail.expectSameAfterRestart();
}

async function cancelledLibrary(fixture: string): Promise<void> {
  const tail = await openTail(library, fixture);
  await tail.running.server.upgrade({ version: 1 });
  expect((await tail.running.look()).rows).toMatchObject({
    shelves: [{ label: "novels" }, { label: "poems" }],
    books: [{ title: "Persuasion" }],
    fines: [{ euros: 1.5 }],
  });
  await expectStoredAnswers(tail);
  await tail.running.submit(1, { type: "Buy", title: "Sanditon" });
  await tail.expectSameAfterRestart();
}

async function pendingClub(): Promise<void> {
  const tail = await openTail(club, "club-pending-etcd");
  await expectStoredAnswers(tail);
  await tail.running.server.upgrade();
  await tail.running.submit(2, { type: "Join" });
  expect((await tail.running.look()).rows["ranks"]).toMatchObject([{ seen: 1 }, { seen: 1 }, { seen: 0 }]);
  await tail.expectSameAfterRestart();
}

async function unreleasedGauge(fixture: string): Promise<void> {
  const tail = await openTail(gauge, fixture);
  await expectStoredAnswers(tail);
  await expect(tail.running.submit(1, { type: "Divide", dividend: 0, divisor: 0 })).rejects.toThrow(
    "row.value does not fit",
  );
  await tail.running.submit(1, { type: "Divide", dividend: 3, divisor: 4 });
  const { ratios = [] } = tail.content.rows;
  expect((await tail.running.look()).rows["ratios"]).toMatchObject([...ratios, { value: 0.75 }]);
  await tail.expectSameAfterRestart();
}

async function unreleasedKiosk(): Promise<void> {
  const tail = await openTail(kiosk, "kiosk-draft-killed");
  // The other call has sent a removed field, which a new call may not.
  const current = tail.content.calls.filter(({ release }) => release === 2);
  // The bytes of release 2 lack that field. Only the decoder of 0.5.0 has added a default for it.
  const withoutDefault = current.map((call) => ({ ...call, answer: { ...Object(call.answer), remark: undefined } }));
  await expectStoredAnswers(tail, withoutDefault);
  await expect(tail.running.submit(1, { type: "Sell", euros: 5, remark: "lost" })).rejects.toThrow("dropped");
  await tail.running.submit(2, { type: "Sell", euros: 4 });
  expect((await tail.running.look()).rows["sales"]).toMatchObject([150, 200, 300, 400].map((cents) => ({ cents })));
  await tail.expectSameAfterRestart();
}

async function porterWithoutSystemTables(fixture: string): Promise<void> {
  const tail = await openTail(porter, fixture);
  await expectStoredAnswers(tail);
  const { server } = tail.running;
  await expect.poll(() => server.status().logFormat).toBe(6);
  expect(server.serviceStatus().systemTables, "the replay").toMatchObject({ failedTimers: 0, failedJobs: 0 });
  for (const name of ["broken", "box"]) await tail.running.submit(1, { type: "Accept", name });
  await failJobs(server);
  await expect.poll(() => server.serviceStatus().systemTables).toMatchObject({ failedTimers: 1, failedJobs: 1 });
  const events = async () => (await tail.running.look()).rows["events"];
  await expect.poll(events).toEqual(expect.arrayContaining([{ text: "failed box" }, { text: "reminded box" }]));
  await tail.expectSameAfterRestart();
}

async function vaultWithFormerMaps(): Promise<void> {
  const tail = await openTail(vault, "vault-killed");
  const { running, content } = tail;
  expect(content.rows["safes"]).toContainEqual({ name: "cellar", grants: { ann: 2 } });
  expect(content.rows["events"]).toContainEqual({ text: "constructor has opened attic" });
  await expect.poll(() => running.server.status().logFormat).toBe(6);
  await expectStoredAnswers(tail, content.calls.toSpliced(1, 1));

  expect(await running.submit(1, { type: "Open", name: "cellar", user: "constructor" })).toEqual({ type: "Denied" });
  const repeating = { type: "Share", name: "loft", grants: { ann: 1, an2: 2 } };
  await expect(running.submit(1, repeating)).rejects.toThrow("not valid");
  // The stored result of the job has a repeated key, and its handler succeeds at its next retry.
  await running.submit(1, { type: "Share", name: "archive", grants: {} });
  const safes = async () => (await running.look()).rows["safes"];
  await expect.poll(safes, { timeout: 30_000 }).toContainEqual({ name: "reviewed", grants: { ann: 2 } });
  expect((await running.look()).rows["events"]).toEqual(content.rows["events"]);
  await tail.expectSameAfterRestart();
}

/** The leader adopts format 6 by itself, and then refuses a call of `library` that its tail could still make. */
async function expectCommonRules({ running }: OpenTail): Promise<void> {
  await expect.poll(() => running.server.status().logFormat, { timeout: 30_000 }).toBe(6);
  await expect(running.submit(1, { type: "Draw" })).rejects.toThrow("random");
}
