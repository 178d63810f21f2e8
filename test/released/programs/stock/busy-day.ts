import { setTimeout as delay } from "node:timers/promises";
import { type Client, connect, type WorkHandlers } from "hawser/client";
import { clientCodec } from "./generated/codec.ts";
import type { QueryResultMessage } from "./generated/messages.ts";

export const HOUR_MS = 3_600_000;

/** Limits that a busy day reaches. A leader writes its limits into the log, so a replay needs none of these. */
export const smallLimits = {
  workPendingMax: 4,
  tablesBytesMax: 20_000,
  rowsRewrittenPerEntryMax: 3,
} as const;

type Codec = ReturnType<typeof clientCodec>;
type Members = Readonly<Record<string, string>>;

/** A client of the service, in version 1 of its schema unless it is given another. */
export function clientOf(members: Members, version: 1 | 2 = 1): Promise<Client<Codec>> {
  return connect({ members, codec: clientCodec(version) });
}

export function workerOf(members: Members, work: WorkHandlers<Codec>, options?: object): Promise<Client<Codec>> {
  return connect({ members, codec: clientCodec(1), work, ...options });
}

export function rowsOf(client: Client<Codec>): Promise<QueryResultMessage> {
  return client.query({ type: "Look" });
}

export async function order(
  client: Client<Codec>,
  name: string,
  delayMs = 0,
  timeoutMs: number = HOUR_MS,
): Promise<number> {
  return (await client.submit({ type: "Order", name, delayMs, timeoutMs })).value;
}

/** Posts JSON as the user `name`, whose token is its name. */
export function post(url: string, name: string, body?: object, key?: string): Promise<Response> {
  const headers = { authorization: `Bearer ${name}`, "content-type": "application/json" };
  const init = { method: "POST", headers: { ...headers, ...(key && { "idempotency-key": key }) } };
  return fetch(url, { ...init, body: JSON.stringify(body) ?? null });
}

/**
 * Brings about every outcome that members must agree on: answers, refusals and throws, full tables, repeated keys, timers,
 * each end of an attempt, and a full queue of work. It begins and ends without unfinished work. `day` makes its keys unique.
 */
export async function busyDay(members: Members, httpUrl: string, day: string): Promise<void> {
  await using client = await clientOf(members);
  const before = (await rowsOf(client)).events.length;
  const happened = (beginning: string) =>
    until(async () => (await rowsOf(client)).events.slice(before).some((text) => text.startsWith(beginning)));

  for (const name of ["apples", "pears", "plums", "figs"]) await client.submit({ type: "Add", name, amount: 2 });
  await client.submit({ type: "Add", name: "figs", amount: -1_000 });
  await client.submit({ type: "Mark", name: day, text: "fresh" });
  await mustFail(client.submit({ type: "Break" }));
  await mustFail(client.submit({ type: "Mark", name: "large", text: "x".repeat(smallLimits.tablesBytesMax) }));
  for (let count = 0; count < 2; count++) {
    await client.submit({ type: "Add", name: "pears", amount: 1 }, { idempotencyKey: day });
    await post(`${httpUrl}/commands/Add`, "ann", { name: "plums", amount: 1 }, day);
  }
  await mustFail(client.submit({ type: "Add", name: "pears", amount: 2 }, { idempotencyKey: day }));

  await client.submit({ type: "Remind", name: "forgotten", afterMs: HOUR_MS });
  await client.submit({ type: "Forget", name: "forgotten" });
  for (const name of ["throwing", "now"]) await client.submit({ type: "Remind", name, afterMs: 1 });
  await happened("reminder now");

  // Nobody works yet, so the queue fills. Then `done` of the first job finds no room for its next step.
  const workIds: number[] = [];
  for (const name of ["chained", "rejected", "failing", "cancelled"]) workIds.push(await order(client, name));
  await mustFail(order(client, "one too many"));
  await attemptOverHttp(httpUrl);
  await client.submit({ type: "Cancel", workId: workIds.at(-1) ?? 0 });
  await attemptOverHttp(httpUrl);
  const worker = await workerOf(members, {
    async Ship({ name }, { signal }) {
      if (name === "failing") throw new Error("no van");
      if (name === "slow") await delay(HOUR_MS, undefined, { signal }).catch(() => {});
      return { type: "Shipped" };
    },
  });
  for (const end of ["done next step", "failed rejected", "failed failing"]) await happened(end);
  await order(client, "slow", 1, 50);
  await happened("failed slow");
  await worker.close();

  const leaving = await holderOf(members, () => order(client, "abandoned"));
  await leaving.disconnect();
  await using _successor = await workerOf(members, { Ship: () => ({ type: "Shipped" }) });
  await happened("done abandoned");
}

/** A worker that has begun the job that `add` adds, and never reports. Its session expires soon after its connection. */
export async function holderOf(members: Members, add: () => Promise<unknown>): Promise<Client<Codec>> {
  let hasBegun = false;
  const Ship = () => new Promise<never>(() => (hasBegun = true));
  const holder = await workerOf(members, { Ship }, { sessionTimeoutMs: 1_000, renewSession: true });
  await add();
  await until(() => hasBegun);
  return holder;
}

export async function until(condition: () => boolean | Promise<boolean>): Promise<void> {
  while (!(await condition())) await delay(20);
}

/** Does the job `chained`, and fails at any other. */
async function attemptOverHttp(httpUrl: string): Promise<void> {
  const piece = await post(`${httpUrl}/work/Ship?waitMs=60000`, "worker");
  const attempt = `${httpUrl}/work/Ship/${piece.headers.get("work-id")}/${piece.headers.get("work-attempt")}`;
  if ((await piece.text()).includes("chained")) await post(`${attempt}/done`, "worker", {});
  else await post(`${attempt}/failed`, "worker", { problem: "not today" });
}

async function mustFail(call: Promise<unknown>): Promise<void> {
  const outcome = await call.then(JSON.stringify, (error: { readonly outcome?: string }) => error.outcome);
  if (outcome !== "not-applied") throw new Error(`a command that must be refused has the outcome ${outcome}`);
}
