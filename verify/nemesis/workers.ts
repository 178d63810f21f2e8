/** Workers of every kind: hawser's client, single polls over HTTP, and reservations. They record each run of a job. */
import { setTimeout as delay } from "node:timers/promises";
import { extendAttempt, type WorkAttempt } from "hawser/client";
import type { WorkMessage } from "./generated/world/messages.ts";
import { now } from "./history.ts";
import { meansTryAgain, type World } from "./world.ts";

/** What a worker does with a job. With `misleading` it fails with a message like that of a generated decoder. */
export type Plan = "succeeds" | "fails once" | "fails" | "misleading" | "outlasts" | "is silent once";

/** One started attempt. The job's result is the attempt's index among the runs. */
export interface Run {
  readonly job: WorkMessage;
  readonly worker: string;
  readonly workId: number;
  attempt: number;
  workKey: string;
  beganAt: number;
  endedAt?: number;
  isOk?: boolean;
  /** When the worker asked for an extension that was granted. */
  extendedAt?: number;
  /** When its report over HTTP got the status 204. */
  acceptedAt?: number;
  /** Whether its worker has closed its session meanwhile. */
  isAbandoned?: boolean;
}

export const TIMEOUT_MS = 4_000;
export const EXTENSION_MS = 20_000;

type Attempt = Pick<Run, "workId" | "attempt" | "workKey"> & { readonly receipt?: string | undefined };

export function startWorkers(world: World, runs: Run[]): void {
  world.background(200, () => workNatively(world, runs));
  for (const type of ["Task", "Charge", "Charge", "Export"]) world.background(100, () => reserve(world, runs, type));
  for (const type of ["Task", "Charge"]) world.background(100, () => poll(world, runs, type));
}

/** One worker lives for some seconds, and then drains or just closes. */
async function workNatively(world: World, runs: Run[]): Promise<void> {
  const open = new Set<Run>();
  const work = async (job: WorkMessage, attempt: WorkAttempt) => {
    const [run, number] = begin(runs, job, { ...attempt, workKey: attempt.workKey ?? "" }, "client");
    open.add(run);
    const extend = (ms: number) => extendAttempt(attempt, ms).then(Boolean, () => false);
    const problem = await perform(world, run, extend);
    if (problem !== undefined) throw new Error(problem);
    return { type: "Ok", run: number } as const;
  };
  const worker = await world.connect({
    jobConcurrency: 6,
    jobs: { Task: work, Export: work },
    sessionTimeoutMs: 60_000,
  });
  await delay(world.random.wholeBetween(5_000, 30_000), undefined, { signal: world.signal }).catch(() => {});
  if (world.random.oneIn(2)) return worker.drain();
  const closing = worker.close();
  for (const run of open) run.isAbandoned = run.endedAt === undefined;
  await closing;
}

async function poll(world: World, runs: Run[], type: string): Promise<void> {
  const server = world.anyServer();
  const { status, body, headers } = await world.post<WorkMessage>(server, "web", `/work/${type}?waitMs=2000`, {}, POLL);
  if (status !== 200) return delay(100);
  const [workId = 0, attempt = 0] = ["work-id", "work-attempt"].map((name) => Number(headers?.get(name)));
  const workKey = headers?.get("work-key") ?? "";
  const receipt = headers?.get("work-receipt") ?? undefined;
  workOverHttp(world, runs, body, { workId, attempt, workKey, receipt }, `poll at ${server.name}`).catch(
    world.unexpected,
  );
}

async function reserve(world: World, runs: Run[], type: string): Promise<void> {
  type Reserved = { reservation: string; jobs: (Attempt & { job: WorkMessage })[] };
  const server = world.anyServer();
  const { status, body } = await world.post<Reserved>(
    server,
    "web",
    `/work/${type}/reserve?count=4&waitMs=2000`,
    {},
    POLL,
  );
  // A reservation that lapses makes the server hand its jobs back.
  if (status !== 200 || world.random.oneIn(type === "Export" ? 30 : 5)) return delay(100);
  const request = { reservation: body.reservation, workIds: body.jobs.map(({ workId }) => workId) };
  const begun = await hawserUntilOk(world, () =>
    world.post<Outcomes>(server, "web", `/work/${type}/begin`, request, QUICK),
  );
  for (const [at, { job, ...attempt }] of body.jobs.entries()) {
    if (begun.body.outcomes?.[at]?.status === 200)
      workOverHttp(world, runs, job, attempt, `reservation at ${server.name}`).catch(world.unexpected);
  }
}

async function workOverHttp(world: World, runs: Run[], job: WorkMessage, ids: Attempt, worker: string): Promise<void> {
  const [run, number] = begin(runs, job, ids, worker);
  const { workId, attempt, receipt } = ids;
  const epoch = world.history.restores.length;
  const post = async (path: string, body?: object) => {
    const { status } = await hawserUntilOk(world, async () => {
      // A restored store gives the same attempt to another worker. Only a receipt lets it tell their reports apart.
      const hasReceipt = receipt !== undefined && /(^report|\/failed)$/.test(path);
      if (!hasReceipt && epoch !== world.history.restores.length) return { status: 409 };
      const reply = await world.post<Outcomes>(world.anyServer(), "web", `/work/${job.type}/${path}`, body, QUICK);
      return reply.body.outcomes?.[0] ?? reply;
    });
    return status === 204;
  };
  const problem = await perform(world, run, (ms) => post(`${workId}/${attempt}/extend?timeoutMs=${ms}`));
  if ("plan" in job && job.plan === "is silent once" && attempt === 1) return;
  const result = { run: number };
  const report = problem === undefined ? { result } : { problem };
  const isAccepted = world.random.oneIn(2)
    ? await post("report", { reports: [{ workId, attempt, receipt, ...report }] })
    : await post(`${workId}/${attempt}/${problem ? "failed" : "done"}`, problem ? { problem, receipt } : result);
  if (isAccepted) run.acceptedAt = now();
}

function begin(runs: Run[], job: WorkMessage, { workId, attempt, workKey }: Attempt, worker: string): [Run, number] {
  const run = { job, worker, workId, attempt, workKey, beganAt: now() };
  return [run, runs.push(run) - 1];
}

/** Follows the job's plan, and returns the problem if it fails. */
async function perform(world: World, run: Run, extend: (ms: number) => Promise<boolean>): Promise<string | undefined> {
  const plan = ("plan" in run.job ? run.job.plan : "succeeds") as Plan;
  if (plan === "outlasts") {
    const askedAt = now();
    if (await extend(EXTENSION_MS)) run.extendedAt = askedAt;
    // A shorter extension must not shorten the time limit.
    await extend(1);
    await delay(1.3 * TIMEOUT_MS);
  }
  await delay(world.random.below(100));
  run.endedAt = now();
  run.isOk = plan !== "fails" && plan !== "misleading" && !(plan === "fails once" && run.attempt === 1);
  if (run.isOk) return undefined;
  return plan === "misleading" ? `the provider said: ${run.job.type}.amount is no field, expected sum` : "it fails";
}

async function hawserUntilOk<Reply extends { status: number }>(
  world: World,
  request: () => Promise<Reply>,
): Promise<Reply> {
  for (let tries = 1; ; tries++, await delay(300)) {
    const reply = await request();
    if (!meansTryAgain(reply.status) || tries === 30 || world.signal.aborted) return reply;
  }
}

type Outcomes = { readonly outcomes?: readonly { readonly status: number }[] };

const POLL = { headers: { "work-versions": "1, 2" }, timeoutMs: 6_000 };
const QUICK = { timeoutMs: 4_000 };
