/**
 * Counts what a server does for one call, so that its path cannot grow unnoticed. A call that runs alone is slow mostly because its
 * code is not in the processor's caches, so the number of functions matters even if each is short.
 *
 * If a count exceeds its ceiling, first take the new work off the path: most of it need only run when something has changed.
 */
import { spawnSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type Client, connect } from "hawser/client";
import { afterAll, beforeAll, expect, test } from "vitest";
import { type AnyCodec, writeService } from "../support/build-service.ts";
import { Child } from "../support/child-process.ts";

const ROUNDS = 100;
/** Calls are counted for this many rounds at a time. The lowest count has no heartbeat of the client in it. */
const SPAN = 5;
const BATCH = 20;
/** The check of the directory and the two `pread` make sure that the entry has reached a file which the next start will read. */
const COMMAND = { read: 1, pwrite: 1, note: 1, stat: 1, pread: 2, write: 1 };
/** The unflushed write to the file `last-answered`. */
const NOTE = /^pwrite.*, 27, 0\)/;
const QUERY = { read: 1, stat: 1, write: 1 };

test.for([
  ["a lone command", 1_335, COMMAND, 1, () => transfer()],
  ["a command in a batch", 665, COMMAND, BATCH, () => Promise.all(Array.from({ length: BATCH }, transfer))],
  ["a lone query", 445, QUERY, 1, () => client.query({ type: "GetBalance", id: 1 })],
  ["a lone command over HTTP", 1_955, undefined, 1, () => post("/commands/Transfer", { from: 1, to: 2 })],
  ["a lone query over HTTP", 755, undefined, 1, () => post("/queries/GetBalance", { id: 1 })],
] as const)("%s calls at most %i of hawser's functions", async ([, ceiling, systemCalls, count, run]) => {
  const { name, calls } = await measure(run);
  const total = sum(Object.values(calls)) / SPAN / count;
  const byFile = Object.entries(calls)
    .filter(([, all]) => all > 0)
    .map(([file, all]) => `${file} ${all / SPAN / count}`);
  expect.soft(total, byFile.join("\n")).toBeLessThanOrEqual(ceiling);
  expect.soft(total, "lower the ceiling").toBeGreaterThan(0.95 * ceiling);
  // How often `node:http` reads and polls depends on the version of Node, and on how its client sends the body.
  if (systemCalls === undefined || !hasStrace) return;
  // How often the event loop polls depends on when the next request arrives.
  const regular = Object.entries(systemCallsOf(name)).filter(([call, all]) => call !== "epoll" && inEachRound(all) > 0);
  expect(Object.fromEntries(regular.map(([call, all]) => [call, inEachRound(all)]))).toEqual(systemCalls);
});

test("a query does not send the flushes of later commands to a thread", async (context) => {
  if (!hasStrace) context.skip("strace is not installed");
  let round = 0;
  const { name } = await measure(async () => {
    if (round++ % 5 === 0) await client.query({ type: "GetBalance", id: 1 });
    await transfer();
  });
  expect(systemCallsOf(name)["pwrite"]).toBe(ROUNDS);
});

const SCHEMA = `
protocol: bank
doc: A service with two versions, claims and rules.
versions:
  1: { status: draft, packing: byte, doc: First. }
  2: { status: draft, packing: byte, doc: Second. }
frame: { version: u8, tag: u8, maxSize: 64KiB }
systemTables: { since: 1 }
caller: Claims
types:
  Id: { type: u32, example: 1, doc: Names an account. }
  Cents: { type: u53, example: 1, doc: Money. }
  IsTeller: { type: bool, doc: Whether the caller may use the bank. }
  Claims: { doc: The caller., struct: { isTeller: IsTeller } }
  Account: { doc: An account., struct: { id: Id, balance: Cents } }
tables:
  accounts: { tag: 1, row: Account, key: [id] }
messages:
  command:
    Transfer: { tag: 1, doc: Moves a cent., fields: { from: Id, to: Id } }
  result:
    Moved: { tag: 1, doc: Done. }
  query:
    GetBalance: { tag: 1, doc: Reads., fields: { id: Id } }
  queryResult:
    Balance: { tag: 1, doc: The balance., fields: { balance: Cents } }
flows:
  transfer: { ask: Transfer, answer: [Moved] }
  balance: { ask: GetBalance, answer: [Balance] }
`;

const hasStrace = process.platform === "linux" && ("CI" in process.env || spawnSync("strace", ["-V"]).status === 0);
let generated: string;
let folder: string;
let child: Child;
let client: Client<AnyCodec>;
let url: string;
let lastNumber = 0;

beforeAll(async () => {
  generated = writeService(SCHEMA);
  folder = mkdtempSync(join(tmpdir(), "hawser-cost-"));
  // Without `-f` only the thread of the event loop is traced.
  const shell = hasStrace ? `exec env UV_USE_IO_URING=0 strace -o '${join(folder, "trace")}' "$@"` : undefined;
  child = new Child("service/command-cost.child.ts", [generated, join(folder, "data")], shell);
  const [, address = "", http = ""] = (await child.said("listening")).split(" ");
  const { clientCodec } = await import(join(generated, "codec.ts"));
  client = await connect({ members: { bank: address }, codec: clientCodec(2) });
  url = http;
});

afterAll(async () => {
  await client?.close();
  child.process.stdin?.end();
  await child.ended();
  for (const path of [generated, folder]) rmSync(path, { recursive: true });
});

function transfer(): Promise<unknown> {
  return client.submit({ type: "Transfer", from: 1, to: 2 }, { idempotencyKey: nextKey() });
}

async function post(path: string, body: object): Promise<void> {
  const headers = { "content-type": "application/json", authorization: "Bearer t", "idempotency-key": nextKey() };
  const response = await fetch(url + path, { method: "POST", headers, body: JSON.stringify(body) });
  expect(response.status, await response.text()).toBe(200);
}

/** Keys that expire together are sorted, so rising ones give the same count in each round. */
function nextKey(): string {
  return String(++lastNumber).padStart(36, "0");
}

async function measure(run: () => Promise<unknown>): Promise<{ name: string; calls: Record<string, number> }> {
  const name = `mark${++lastNumber}`;
  const mark = async (place: string, rounds: number) => {
    for (let round = 0; round < rounds; round++) await run();
    child.tell(`${name}-${place}`);
    return JSON.parse((await child.said(`${name}-${place} `)).replace(/^\S+/, ""));
  };
  await mark("pause", 2);
  await mark("warm", ROUNDS);
  const spans: Record<string, number>[] = [];
  for (let done = SPAN; done <= ROUNDS; done += SPAN) spans.push(await mark(done < ROUNDS ? `${done}` : "end", SPAN));
  const [calls = {}] = spans.sort((one, other) => sum(Object.values(one)) - sum(Object.values(other)));
  return { name, calls };
}

/** Leaves out what happens only now and then, such as a heartbeat or a mark. */
function inEachRound(count: number): number {
  return Math.floor(count / ROUNDS);
}

/** The system calls between the two marks of a measurement, by the names that they have on all processors. */
function systemCallsOf(name: string): Record<string, number> {
  const lines = readFileSync(join(folder, "trace"), "utf8").split("\n");
  const at = (place: string) => lines.findIndex((line) => line.startsWith(`read(0, "${name}-${place}`));
  expect(at("end")).toBeGreaterThan(at("warm"));
  const counts: Record<string, number> = {};
  for (const line of lines.slice(at("warm"), at("end"))) {
    const call = NOTE.test(line) ? "note" : (/^(?:epoll|pread|pwrite|stat|\w+)/.exec(line)?.[0] ?? line);
    counts[call] = (counts[call] ?? 0) + 1;
  }
  return counts;
}

function sum(numbers: readonly number[]): number {
  return numbers.reduce((total, number) => total + number, 0);
}
