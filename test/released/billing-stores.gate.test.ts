import { copyFileSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { ServerReport } from "hawser/server";
import { lmdbEngine } from "hawser/server/lmdb";
import { afterEach, describe, expect, onTestFinished, test, vi } from "vitest";
import { newDirectory } from "../support/directories.ts";
import { serveOlderVersions } from "../support/older-versions.ts";
import { runHawser } from "../support/run-hawser.ts";
import { type BillingContent, FEE, openOffice } from "./programs/billing/billing.ts";
import { addedMessages, chunksIn, kindsIn, prepareStore, printed } from "./service-stores.ts";

// Opens the stores, the backup and the archive that 0.3.0 has written in format 3, each in a migration that has stalled. A start
// fails with `ERR_DIVERGED` if today's rules give one entry another digest than those of 0.3.0.

afterEach(() => {
  vi.useRealTimers();
});

describe.each(["stopped", "killed", "backup", "archive"])("billing-%s", (kind) => {
  test("has everything, and what was owed happens once after the migration", async () => {
    const { office, content } = await open(kind);
    await office.order("rows/delete?table=events", ["stall"]);
    await office.order("timers/retry", "rewrite rows");
    await expect.poll(() => office.server.status().isRewriting, soon).toBeFalsy();
    const failed = content.jobs.filter(({ state }) => state === "failed").map(({ workId }) => workId);
    await office.order("jobs/retry", ...failed);
    const keys: string[] = [];
    const client = await office.connect({
      jobs: {
        Export(_, { workKey = "", partKeys = [workKey] }) {
          keys.push(...partKeys);
          return {};
        },
      },
    });
    onTestFinished(() => client.$client.disconnect());

    const parts = ["joined", "split"].flatMap((line) =>
      ["monday b", "monday c", "tuesday b", "tuesday c"].map((part) => `${line} ${part}`),
    );
    const owed = [...waiting(content), ...parts.map((part) => `exported ${part}`)];
    await expect.poll(async () => (await office.look()).events, soon).toEqual(eventsAfter(content, owed));
    expect(keys.toSorted()).toEqual(parts);
    const invoices = content.invoices.map((invoice) => ({ ...invoice, cents: invoice.cents + FEE }));
    await expect.poll(() => office.server.status().logFormat, soon).toBe(6);
    await expect(client.invoices({ cursor: content.cursor })).rejects.toThrow("start again without a cursor");
    const { next: cursor } = await client.invoices({ limit: 1 });
    expect((await client.invoices({ cursor })).rows).toEqual(invoices.slice(1));
  });

  test("undoes its migration, and keeps each idempotency key in its tenant", async () => {
    serveOlderVersions();
    const { office, content } = await open(kind);
    await office.order("rows/delete?table=events", ["stall"]);
    await office.server.upgrade({ version: 1 });
    const { events, timers } = await office.look();
    expect([events, timers]).toEqual([eventsAfter(content, waiting(content)), []]);
    const client = await office.connect();
    expect((await client.invoices({})).rows).toEqual(content.invoices);
    const retry = { idempotencyKey: "night" };
    expect(await client.bill({ cents: 100 }, retry)).toMatchObject({ id: content.keys["night"] });
    await client.$client.close();
    office.tenant = "globex";
    const other = await office.connect();
    // The key is new in this tenant, and too short for a new key of an anonymous caller.
    await expect(other.bill({ cents: 100 }, retry)).rejects.toThrow("use a random UUID");
    await other.$client.close();
  });
});

test.each(["stopped", "backup"])("the snapshot of billing-%s has each kind", async (kind) => {
  const { directory } = await prepareStore(`0.3.0/billing-${kind}`);
  const kinds = [...kindsIn(await printed("log", directory, "--snapshot", "--json")), ...(await chunksIn(directory))];
  const fields = ["tenant", "format", "isOrdered", "isSplit"];
  expect(kinds).toEqual(expect.arrayContaining([...addedMessages(3, "system"), "JobRate", "Timer", "Job", ...fields]));
});

test("the log of billing-killed has each kind", async () => {
  const { directory } = await prepareStore("0.3.0/billing-killed");
  const entries = JSON.stringify(await printed("log", directory, "--json"));
  const records = ["SkipIds", "SkipUsedIds", "BeginAttempts", "EndAttempt", "JobLimits", "Split", "Ordered", "Undo"];
  expect([...records, "tenant"].filter((name) => !entries.includes(`"${name}"`))).toEqual([]);
});

describe("the history of billing", () => {
  const names = ["schema.yaml", "schema.history.yaml", "schema.lock.json"];
  const textsIn = (folder: string) => names.map((name) => readFileSync(join(folder, name), "utf8"));

  test("has nothing to release, and continues with a third release", async () => {
    const folder = copyOf(names);
    const schema = join(folder, "schema.yaml");
    expect(await runHawser(["check", schema])).toMatchObject({ exitCode: 0, stderr: "" });
    const before = textsIn(folder);
    await runHawser(["release", schema, "--yes"]);
    expect(textsIn(folder)).toEqual(before);
    writeFileSync(schema, readFileSync(schema, "utf8").replace("status: Status }", "status: Status, note: string? }"));
    expect((await runHawser(["release", schema, "--yes"])).printed).toContain("Release 3 of billing\n  + Invoice.note");
  });

  test("is recovered from a store", async () => {
    const { directory } = await prepareStore("0.3.0/billing-stopped");
    const folder = copyOf(["schema.yaml"]);
    expect(await runHawser(["recover", join(folder, "schema.yaml"), directory])).toMatchObject({ exitCode: 0 });
    // A store keeps no docs.
    const withoutDocs = (texts: readonly string[]) => texts.map((text) => text.replace(/\bdoc: .*/g, ""));
    const recovered = withoutDocs(textsIn(folder));
    const released = withoutDocs(textsIn(join(import.meta.dirname, "programs/billing")));
    expect(recovered.slice(0, 2)).toEqual(released.slice(0, 2));
    const records = { 2: { changes: [{ kind: "migration", name: "addFee", table: 11301 }] } };
    // A lock of 0.3.0 also has `systemTablesSince`, which is part of its digest `source`.
    const lockIn = (text = "") =>
      JSON.parse(text, (key, value) => (key === "systemTablesSince" || key === "source" ? undefined : value));
    expect(lockIn(recovered[2])).toEqual({ ...lockIn(released[2]), lock: 4, records });
  });
});

async function open(kind: string) {
  const { directory, content } = await prepareStore<BillingContent>(`0.3.0/billing-${kind}`);
  const reports: ServerReport[] = [];
  const engine = lmdbEngine({ directory, mustExist: true });
  const office = await openOffice({ engine, onReport: (report) => reports.push(report) });
  onTestFinished(async () => {
    await office[Symbol.asyncDispose]();
    expect(reports.filter(({ type }) => type === "diverged")).toEqual([]);
  });
  const { events, jobs, timers } = content;
  await expect.poll(office.look, soon).toMatchObject({ events, jobs, timers });
  return { office, content };
}

/** The events that wait for the migration. */
function waiting({ keys }: BillingContent): readonly string[] {
  return ["began night", `charged ${keys["night"]}`, "reminded 103"];
}

function eventsAfter({ events }: BillingContent, owed: readonly string[]) {
  const texts = [...events.map(({ text }) => text).filter((text) => text !== "stall"), ...owed];
  return texts.toSorted().map((text) => ({ text, times: 1 }));
}

function copyOf(names: readonly string[]): string {
  const folder = newDirectory();
  for (const name of names) copyFileSync(join(import.meta.dirname, "programs/billing", name), join(folder, name));
  return folder;
}

const soon = { timeout: 30_000 };
