import { describe, expect, test } from "vitest";
import { describeWithEtcd } from "../support/real-etcd.ts";
import { club } from "./programs/tails/club/club.ts";
import { gauge } from "./programs/tails/gauge/gauge.ts";
import { kiosk } from "./programs/tails/kiosk/kiosk.ts";
import { library } from "./programs/tails/library/library.ts";
import { failJobs, porter } from "./programs/tails/porter/porter.ts";
import { expectStoredAnswers, openTail } from "./tail-tests.ts";

// Opens the stores that 0.5.0 has left at a kill. README.md says which rule each of their tails breaks.

describe("on LMDB", () => {
  test.each(["library-pending-killed", "library-pending-archive"])("%s", pendingLibrary);
  test("library-stalled-killed, repaired", () => repairedLibrary("library-stalled-killed"));
  test("library-stalled-killed, cancelled", () => cancelledLibrary("library-stalled-killed"));
  test("gauge-nan-killed", () => unreleasedGauge("gauge-nan-killed"));
  test("gauge-edition-2-killed", () => gaugeWithoutItsKey("gauge-edition-2-killed"));
  test("kiosk-draft-killed", unreleasedKiosk);
  test("porter-killed", () => porterWithoutSystemTables("porter-killed"));
});

describeWithEtcd("on etcd", () => {
  test("library-upgraded-etcd", upgradedLibrary);
  test("library-stalled-etcd, repaired", () => repairedLibrary("library-stalled-etcd"));
  test("club-pending-etcd", pendingClub);
  test("porter-etcd", () => porterWithoutSystemTables("porter-etcd"));
  test("gauge-edition-2-etcd", () => gaugeWithoutItsKey("gauge-edition-2-etcd"));
});

async function pendingLibrary(fixture: string): Promise<void> {
  const tail = await openTail(library, fixture);
  await expectStoredAnswers(tail);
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
  await tail.running.submit(2, { type: "Buy", title: "Sanditon" });
  expect(await tail.running.submit(2, { type: "CountTags" })).toMatchObject({ count: 3 });
  await tail.expectSameAfterRestart();
}

async function repairedLibrary(fixture: string): Promise<void> {
  const tail = await openTail(library, fixture);
  const { running } = tail;
  expect(running.server.status().isRewriting).toBe(true);
  await running.post("rows/delete?table=notes", ["stall"]);
  await running.post("timers/retry", "rewrite rows");
  await expect.poll(() => running.server.status().isRewriting, { timeout: 30_000 }).toBeFalsy();
  expect((await running.look()).rows["books"]).toMatchObject([{ title: "Persuasion", tags: ["after 4 changes"] }]);
  await expectStoredAnswers(tail);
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
  await tail.running.submit(1, { type: "Divide", dividend: 3, divisor: 4 });
  const { ratios = [] } = tail.content.rows;
  expect((await tail.running.look()).rows["ratios"]).toMatchObject([...ratios, { value: 0.75 }]);
  await tail.expectSameAfterRestart();
}

/** Only the key `edition` of an unreleased schema says by which rules its log was written. */
async function gaugeWithoutItsKey(fixture: string): Promise<void> {
  await expect(openTail(gauge, fixture)).rejects.toMatchObject({ code: "ERR_DIVERGED" });
}

async function unreleasedKiosk(): Promise<void> {
  const tail = await openTail(kiosk, "kiosk-draft-killed");
  // The other call has sent a removed field, which a new call may not.
  const current = tail.content.calls.filter(({ release }) => release === 2);
  await expectStoredAnswers(tail, current);
  await tail.running.submit(2, { type: "Sell", euros: 4 });
  expect((await tail.running.look()).rows["sales"]).toMatchObject([150, 200, 300, 400].map((cents) => ({ cents })));
  await tail.expectSameAfterRestart();
}

async function porterWithoutSystemTables(fixture: string): Promise<void> {
  const tail = await openTail(porter, fixture);
  await expectStoredAnswers(tail);
  await tail.running.submit(1, { type: "Accept", name: "box" });
  await failJobs(tail.running.server);
  const events = async () => (await tail.running.look()).rows["events"];
  await expect.poll(events).toEqual(expect.arrayContaining([{ text: "failed box" }, { text: "reminded box" }]));
  await tail.expectSameAfterRestart();
}
