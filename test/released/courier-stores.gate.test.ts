import { readdirSync } from "node:fs";
import { join } from "node:path";
import type { ServerReport } from "hawser/server";
import { lmdbEngine } from "hawser/server/lmdb";
import { afterEach, describe, expect, test, vi } from "vitest";
import { newDirectory } from "../support/directories.ts";
import { serveOlderVersions } from "../support/older-versions.ts";
import { runHawser } from "../support/run-hawser.ts";
import { contentOf, unpack } from "./open-store.ts";
import { courier } from "./programs/courier/courier.ts";
import { ARCHIVE_KEY, type CourierContent, type Depot, openDepot } from "./programs/courier/depot.ts";
import { addedMessages, archiveIn, chunksIn, kindsIn, prepareStore, printed, setClock } from "./service-stores.ts";

// Opens the stores, the backup and the archives of a service with system tables that 0.2.0 has written. A start fails with
// `ERR_DIVERGED` if today's rules give one entry another digest than those of 0.2.0.

const archives = ["archive", "encrypted-archive"];

afterEach(() => {
  vi.useRealTimers();
  vi.unstubAllEnvs();
});

test.each(["stopped", "killed", "backup", ...archives])("courier-%s has everything, and goes on", async (kind) => {
  const { directory, content, isRestored } = await storeOf(kind);
  const { customers, events, timers } = content;
  // A restore ends the session of the worker, which gets its attempt back.
  const jobs = content.jobs.map((job) =>
    isRestored && job.state === "running" ? { workId: job.workId, state: "waiting", attempts: 0 } : job,
  );
  await withDepot(directory, false, async ({ look }) => {
    await expect.poll(look, soon).toMatchObject({ customers, events, jobs, timers });
  });
  setClock(content.atUnixMs + 400 * 86_400_000);
  await withDepot(directory, true, (depot) => expectToGoOn(depot, content));
});

describe.each(archives)("courier-%s", (kind) => {
  const [noon, evening] = contentOf<CourierContent>(`0.2.0/courier-${kind}`).earlier;
  test.each([
    ["an entry", String(noon?.index), noon],
    ["a time", new Date(evening?.atUnixMs ?? 0).toJSON(), evening],
  ])("is restored to %s", async (_, at, moment) => {
    serveOlderVersions();
    const { directory } = await storeOf(kind, "--at", at);
    await withDepot(directory, false, async ({ look }) => {
      expect(await look()).toMatchObject({ customers: moment?.customers, events: moment?.events });
    });
  });

  test("has two chains, and says whether it is encrypted", async () => {
    const archive = archiveIn(unpack(`0.2.0/courier-${kind}`));
    expect(readdirSync(archive)).toHaveLength(2);
    const { stderr } = await runHawser(["restore", archive, "--check"]);
    expect(stderr).toEqual(kind === "archive" ? "" : expect.stringContaining("is encrypted"));
  });
});

test.each(["stopped", "killed", "backup", ...archives])("the snapshot of courier-%s has each kind", async (kind) => {
  const { directory, content } = await storeOf(kind);
  const kinds = [...kindsIn(await printed("log", directory, "--snapshot", "--json")), ...(await chunksIn(directory))];
  // The leader answers a wanted zone with its next entry, so only the digests of a log cover that row. The snapshots of
  // `killed` and of an archive are older than the stop of the migration.
  const absent = ["WantedZone", ...(kind === "stopped" || kind === "backup" ? [] : ["Migration"])];
  const wanted = [...addedMessages(2, "tables"), ...addedMessages(2, "system")].filter(
    (name) => !absent.includes(name),
  );
  expect(kinds).toEqual(expect.arrayContaining([...wanted, "Done", "Failed", "Every", "Cron", "claims", "events"]));
  // The catalog alone lets an operator read the rows, but not those that entries after the snapshot have changed.
  const isComplete = kind === "stopped" || kind === "backup";
  const source = isComplete ? directory : join(newDirectory(), "backup");
  if (!isComplete) {
    const refusal = { exitCode: 2, stdout: "", stderr: expect.stringContaining("has changes after its snapshot") };
    expect(await runHawser(["rows", directory, "events", "--mid-migration"])).toMatchObject(refusal);
    await runHawser(["salvage", directory, "--out", source]);
  }
  expect(content.events).toEqual(expect.arrayContaining(await printed("rows", source, "events", "--mid-migration")));
});

test.each(["killed", ...archives])("the log of courier-%s has each kind", async (kind) => {
  // The first chain of an archive has the busy entries.
  const evening = contentOf<CourierContent>(`0.2.0/courier-${kind}`).earlier.at(-1);
  const { directory, content } = await storeOf(kind, ...(evening ? ["--at", String(evening.index)] : []));
  const actions = ["ChangeJobs", "ChangeTimers"].flatMap((type) =>
    ["Retry", "Cancel", "Drop"].map((action) => `${type} ${action}`),
  );
  expect(kindsIn(await printed("log", directory, "--json"))).toEqual(
    expect.arrayContaining([...addedMessages(2, "order"), ...actions, "Put", "was", "onlyNew", "Delete", "ExtendWork"]),
  );
  expect(content.timers).toContainEqual(expect.objectContaining({ kind: "migration", state: "failed" }));
});

/** With fixed handlers and after more than a year, everything that was owed happens once. */
async function expectToGoOn({ connect, order, look }: Depot, content: CourierContent): Promise<void> {
  const retryTimers = () => order("timers/retry", ...content.timers.map(({ name }) => name));
  // The order ends the wait for the report of the overdue attempt.
  await retryTimers();
  await expect.poll(async () => (await look()).events, soon).toContainEqual({ text: "moved bob tuesday", times: 1 });
  // Handlers that have met the migration's closed tables would otherwise wait for some seconds.
  await retryTimers();
  await order("jobs/retry", ...content.jobs.flatMap(({ workId, state }) => (state === "failed" ? [workId] : [])));
  await using worker = await connect({ jobs: { Carry: () => ({ type: "Receipt", signature: "new" }) } });
  await worker.submit({ type: "Note", text: "mended" });
  const bells = content.timers.filter(({ kind, dueAtUnixMs }) => kind === "bell" && dueAtUnixMs !== undefined);
  const owed = [
    ...bells.map(({ key, dueAtUnixMs }) => `bell ${key} of ${dueAtUnixMs}`),
    ...["monday", "tuesday"].flatMap((day) => [
      ...[`began broken ${day}`, `ended broken ${day}: ClientShutdown`, `done broken ${day}: kept of north`],
      ...["failing head", "second", "third"].map((name) => `done ${name} ${day}: new of north`),
      `moved bob ${day}`,
    ]),
    ...["done long: new of north", "mended"],
  ];
  const texts = [...content.events.map(({ text }) => text), ...owed].sort();
  const events = texts.map((text) => ({ text, times: 1 }));
  await expect.poll(look, soon).toMatchObject({ events, jobs: [] });

  const { timers, atUnixMs } = await look();
  const again = timers.filter(({ dueAtUnixMs = 0 }) => dueAtUnixMs > atUnixMs).map(({ key }) => key);
  expect(again.sort(), "the repetitions").toEqual(
    ["every", "utc", "zoned"].flatMap((name) => [`${name} monday`, `${name} tuesday`]),
  );
}

function storeOf(kind: string, ...choices: readonly string[]) {
  if (kind === "encrypted-archive") vi.stubEnv("HAWSER_BACKUP_KEY", ARCHIVE_KEY);
  return prepareStore<CourierContent>(`0.2.0/courier-${kind}`, ...choices);
}

async function withDepot(directory: string, isMended: boolean, use: (depot: Depot) => Promise<void>): Promise<void> {
  const reports: ServerReport[] = [];
  await using depot = await openDepot({
    engine: lmdbEngine({ directory, mustExist: true }),
    stateMachine: courier(3, isMended),
    onReport: (report) => reports.push(report),
  });
  await use(depot);
  expect(reports.filter(({ type }) => type === "diverged")).toEqual([]);
}

/** Ends before the next try of a failed handler, which would change the content. */
const soon = { timeout: 60_000 };
