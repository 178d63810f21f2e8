import { setTimeout as delay } from "node:timers/promises";
import { connect, extendAttempt, type WorkAttempt } from "hawser/client";
import { onTestFinished } from "vitest";
import type { AnyMessage } from "../support/build-service.ts";
import { until } from "../support/until.ts";
import { built, type PostOffice, SENT } from "./post-office.ts";

/** An attempt that a worker has started, and that the test ends. */
export interface Started extends Pick<WorkAttempt, "workId" | "attempt" | "workKey" | "partKeys"> {
  readonly to: unknown;
  /** Only a native worker hears of a cancel. */
  readonly signal?: AbortSignal;
  done(): void;
  fail(problem: string): void;
  extend(timeoutMs: number): Promise<unknown>;
}

export interface TestWorker {
  /** All attempts so far, in the order of their starts. */
  readonly started: readonly Started[];
  /** Waits for the next attempt that this function has not returned yet. */
  next(): Promise<Started>;
}

export type StartWorker = (office: PostOffice, options?: { slots?: number; type?: string }) => Promise<TestWorker>;

/** The three ways in which a job reaches a worker. */
export const workerKinds: Readonly<Record<"native" | "poll" | "reservation", StartWorker>> = {
  async native({ server }, { slots = 1, type = "Mail" } = {}) {
    const started: Started[] = [];
    const handler = ({ to }: AnyMessage, attempt: WorkAttempt) =>
      new Promise<AnyMessage>((resolve, reject) => {
        const ends = { done: () => resolve(SENT), fail: (problem: string) => reject(new Error(problem)) };
        started.push({ ...attempt, to, ...ends, extend: (ms) => extendAttempt(attempt, ms) });
      });
    const options = { members: { a: server.address }, codec: built.clientCodec(1), jobConcurrency: slots };
    const client = await connect({ ...options, jobs: { [type]: handler } });
    onTestFinished(() => client.close());
    return workerOf(started);
  },

  poll: overHttp(async (base, signal) => {
    const answer = await fetch(`${base}?waitMs=60000`, { method: "POST", signal });
    if (answer.status !== 200) return undefined;
    const [workId, attempt] = ["work-id", "work-attempt"].map((name) => Number(answer.headers.get(name)));
    const partKeys = JSON.parse(answer.headers.get("work-part-keys") ?? "null") ?? undefined;
    return { workId, attempt, workKey: answer.headers.get("work-key"), partKeys, job: await answer.json() };
  }),

  reservation: overHttp(async (base, signal) => {
    const answer = await fetch(`${base}/reserve?count=1&waitMs=60000`, { method: "POST", signal });
    if (answer.status !== 200) return undefined;
    const { reservation, jobs } = (await answer.json()) as { reservation: string; jobs: [{ workId: number }] };
    const begun = await post(`${base}/begin`, { reservation, workIds: [jobs[0].workId] });
    const { outcomes } = (await begun.json()) as { outcomes?: [{ status: number }] };
    return outcomes?.[0].status === 200 ? jobs[0] : undefined;
  }),
};

function post(url: string, body?: object): Promise<Response> {
  const json = { headers: { "content-type": "application/json" }, body: JSON.stringify(body) };
  return fetch(url, { method: "POST", ...(body && json) });
}

/** Each slot takes a job, waits for the test, and repeats its report until a server has answered it. */
function overHttp(take: (base: string, signal: AbortSignal) => Promise<object | undefined>): StartWorker {
  return async ({ url }, { slots = 1, type = "Mail" } = {}) => {
    const started: Started[] = [];
    const stopping = new AbortController();
    const { signal } = stopping;
    onTestFinished(() => stopping.abort());
    const base = `${url}/work/${type}`;
    const insist = async (path: string, body?: object) => {
      while (!signal.aborted && ((await post(path, body).catch(() => undefined))?.status ?? 503) >= 500)
        await delay(20);
    };
    const work = async () => {
      const taken = (await take(base, signal).catch(() => undefined)) as (Started & { job: AnyMessage }) | undefined;
      if (taken === undefined) return delay(20);
      const path = `${base}/${taken.workId}/${taken.attempt}`;
      const [end, body] = await new Promise<readonly [string, object]>((resolve) => {
        const ends = { done: () => resolve(["done", {}]), fail: (problem: string) => resolve(["failed", { problem }]) };
        started.push({
          ...taken,
          to: taken.job["to"],
          ...ends,
          extend: (ms) => insist(`${path}/extend?timeoutMs=${ms}`),
        });
      });
      return insist(`${path}/${end}`, body);
    };
    const loop = async () => {
      while (!signal.aborted) await work();
    };
    for (let slot = 0; slot < slots; slot++) void loop();
    return workerOf(started);
  };
}

function workerOf(started: readonly Started[]): TestWorker {
  let count = 0;
  return {
    started,
    async next() {
      const at = count++;
      await until(() => started.length > at);
      return started[at] as Started;
    },
  };
}
