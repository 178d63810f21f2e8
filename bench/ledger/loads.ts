import { randomUUID } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";
import { percentile } from "../measure.ts";
import { progress } from "../report.ts";
import type { LedgerReads, SteadyLoad } from "../show/ledger.ts";
import { callAt, poissonTimes } from "../stores/arrivals.ts";
import { range } from "../stores/task.ts";
import type { HawserLedger } from "./hawser.ts";
import { anyUpTo, type Ledger, PAYERS, type Teller } from "./task.ts";

/** Transfers over all connections until `during` has ended, and returns the rate. */
export function saturate(ledger: Ledger, during: () => Promise<unknown>): Promise<number> {
  return checked(ledger, async (transfer) => {
    const startedAt = performance.now();
    let isOver = false;
    let count = 0;
    const ended = during().finally(() => {
      isOver = true;
    });
    const transferOn = async (teller: Teller) => {
      for (; !isOver; count++) await transfer(teller);
    };
    await Promise.all([ended, ...ledger.tellers.map(transferOn)]);
    return (1_000 * count) / (performance.now() - startedAt);
  });
}

/** Transfers at random moments, whether or not earlier calls have ended. */
export function steadily(ledger: Ledger, perSecond: number, minutes: number): Promise<SteadyLoad> {
  const { name, tellers } = ledger;
  return checked(ledger, async (transfer) => {
    const times = poissonTimes(perSecond, minutes * 60_000, 1);
    const usBefore = ledger.processorUs();
    progress(`${name}: ${minutes} minutes at a steady rate`);
    const { latencyMs } = await callAt(times, (index) => transfer(tellers[index % tellers.length] as Teller));
    const serverUs = (ledger.processorUs() - usBefore) / times.length;
    const perMinute = Math.ceil(times.length / Math.ceil(minutes));
    const p99s = range(Math.ceil(minutes)).map((minute) =>
      percentile(latencyMs.subarray(minute * perMinute, (minute + 1) * perMinute), 0.99),
    );
    progress(`p99 of each minute: ${p99s.map((ms) => ms.toFixed(1)).join(" ")}`);
    const [p50Ms = 0, p99Ms = 0, maxMs = 0] = [0.5, 0.99, 1].map((share) => percentile(latencyMs, share));
    return { name, perSecond, minutes, serverUs, p50Ms, p99Ms, worstP99Ms: Math.max(...p99s), maxMs };
  });
}

/** The server's processor time for each read. A query makes many, so that its own cost does not hide theirs. */
export async function measureReads(ledger: HawserLedger, rows: number, durationMs: number): Promise<LedgerReads> {
  const { client } = ledger;
  const some = (last: number) => range(READS_PER_QUERY).map(() => anyUpTo(last));
  const timeOf = async (expected: number, query: () => Promise<{ readonly found: number }>) => {
    const turn = async () => {
      const usBefore = ledger.processorUs();
      let count = 0;
      for (const endsAt = performance.now() + durationMs; performance.now() < endsAt; count++)
        if ((await query()).found !== expected) throw new Error(`${ledger.name} has not found ${expected} rows`);
      return (ledger.processorUs() - usBefore) / count;
    };
    await turn();
    return turn();
  };
  const get = async (last: number) =>
    (await timeOf(READS_PER_QUERY, () => client.getEntries({ ids: some(last) }))) / READS_PER_QUERY;
  const list = async (last: number) =>
    (await timeOf(20 * READS_PER_QUERY, () => client.listEntries({ payers: some(last), limit: 20 }))) / READS_PER_QUERY;
  return {
    hotGetUs: await get(5_000),
    anyGetUs: await get(rows),
    hotListUs: await list(100),
    anyListUs: await list(PAYERS),
    countUs: await timeOf(100_000, () => client.countEntries({ from: 1, to: 100_000 })),
  };
}

/** The time on the clock for a row whose file is not in the system's cache. */
export async function coldGetUs(ledger: HawserLedger, rows: number): Promise<number> {
  await ledger.stop();
  ledger.evict();
  await ledger.start();
  const startedAt = performance.now();
  await ledger.client.getEntries({ ids: range(READS_PER_QUERY).map(() => anyUpTo(rows)) });
  return (1_000 * (performance.now() - startedAt)) / READS_PER_QUERY;
}

/** Waits until compaction, a vacuum or a snapshot has ended, so that it does not slow the next store's turn. */
export async function settle(ledger: Ledger): Promise<void> {
  for (let before = 0; ledger.processorUs() - before > 100_000; await sleep(500)) before = ledger.processorUs();
}

/** Throws unless the store has applied each transfer exactly once. */
async function checked<Result>(
  ledger: Ledger,
  run: (transfer: (teller: Teller) => Promise<unknown>) => Promise<Result>,
): Promise<Result> {
  const before = await ledger.totals();
  let count = 0;
  const result = await run((teller) => {
    count += 1;
    return teller(randomUUID(), anyUpTo(PAYERS), PAYERS + anyUpTo(PAYERS), randomUUID());
  });
  const after = await ledger.totals();
  if (after.entries !== before.entries + count || after.turnover !== before.turnover + count)
    throw new Error(
      `${ledger.name} went from ${JSON.stringify(before)} to ${JSON.stringify(after)} in ${count} transfers`,
    );
  await settle(ledger);
  return result;
}

const READS_PER_QUERY = 200;
