import { readFileSync } from "node:fs";
import { connect } from "hawser/client";
import { httpApi } from "hawser/http";
import { type ServerOptions, type StateMachine, UnavailableError } from "hawser/server";
import { memoryEngine } from "hawser/server/memory";
import { expect, test, vi } from "vitest";
import { problemKinds } from "../../runtime/operations/monitoring/problems.ts";
import { WorkerMonitor } from "../../runtime/operations/monitoring/worker-monitor.ts";
import { cleanup, serve } from "../support/admin-stage.ts";
import { operator } from "../support/operator-stage.ts";
import { useLimits } from "../support/use-limits.ts";
import { bank } from "./bank.ts";
import { clientCodec } from "./generated/codec.ts";
import { api } from "./generated/http.ts";
import { post } from "./stage.ts";

async function start(options: Partial<ServerOptions> = {}) {
  const { server, admin, telemetry } = await serve({}, { stateMachine: bank(), onReport() {}, ...options });
  const http = httpApi({ server, api });
  cleanup(() => http.stop());
  const url = await http.listen({ address: "http://127.0.0.1:0" });
  const { status } = operator();
  /** Checks that `hawser status`, readiness and the metric agree, and returns what the command says. */
  async function expectProblems(...names: string[]): Promise<string> {
    const { code, printed } = await status(admin.address, "--json");
    const severe = names.filter((name) => name !== "jobs_lack_worker");
    expect(JSON.parse(printed).problems).toMatchObject(severe.map((name) => ({ name })));
    expect(code).toBe(severe.length === 0 ? 0 : 1);
    expect((await status(admin.address, "--strict")).code).toBe(names.length === 0 ? 0 : 1);
    const probe = await fetch(`${admin.address}/readyz`);
    const { problems = [] } = (await probe.json()) as { problems?: string[] };
    expect([probe.status, problems]).toEqual([200, severe]);
    const series = telemetry.text().matchAll(/^hawser_server_status_problems.*problem="(\w+)".* 1$/gm);
    expect(Array.from(series, ([, name]) => name).sort()).toEqual(names.toSorted());
    return printed;
  }
  const deposit = (account: string) => post(`${url}/commands/Deposit`, { account, amount: 1 });
  return { server, url, deposit, expectProblems, members: { a: server.address } };
}

test("full tables are a problem until the limit is raised, and callers can tell them from a refusal", async () => {
  useLimits({ tablesBytesMax: 200 });
  const { url, deposit, expectProblems, members } = await start();
  await deposit("a");
  await deposit("b");
  await expectProblems();
  const full = { code: "ERR_INVALID_REQUEST", outcome: "not-applied", limit: "tablesBytesMax" };
  expect(await deposit("c")).toMatchObject({ status: 409, body: full });
  expect((await post(`${url}/commands/Break`, {})).body).not.toHaveProperty("limit");
  await using client = await connect({ members, codec: clientCodec(2) });
  await expect(client.submit({ type: "Deposit", account: "c", amount: 1 })).rejects.toMatchObject({
    ...full,
    message: "the command was refused: the tables are full: delete rows, or raise limits.tablesBytesMax (200)",
  });
  await using older = await connect({ members, codec: clientCodec(2), protocolVersionMax: 4 });
  const refusal = await older.submit({ type: "Deposit", account: "c", amount: 1 }).catch((error: unknown) => error);
  expect(refusal).toMatchObject({ code: full.code, message: expect.stringMatching(/tablesBytesMax \(200\)$/) });
  expect(await expectProblems("tables_full")).toContain("raise limits.tablesBytesMax");
  useLimits({ tablesBytesMax: 2_000 });
  expect(await deposit("c")).toMatchObject({ status: 200 });
  await expectProblems();
});

test("jobs without a worker are a warning, and a full queue is a problem, until a worker comes", async () => {
  const { server, url, expectProblems, members } = await start({ limits: { workPendingMax: 2 } });
  const addJob = () => post(`${url}/commands/Post`, { account: "a" });
  await addJob();
  expect(await expectProblems("jobs_lack_worker")).toContain("the type Letter wait, and no worker");
  await addJob();
  await expectProblems("jobs_full", "jobs_lack_worker");
  expect(await addJob()).toMatchObject({ status: 409, body: { limit: "workPendingMax" } });
  await using _worker = await connect({
    members,
    codec: clientCodec(2),
    jobs: { Letter: () => ({ type: "Sent", postage: 1 }) },
  });
  await expect.poll(() => server.serviceStatus().work).toEqual([]);
  await expectProblems();
});

test("an HTTP worker counts between two of its requests", async () => {
  const { server, url, expectProblems } = await start();
  for (const account of ["a", "b"]) await post(`${url}/commands/Post`, { account });
  const { headers } = await fetch(`${url}/work/Letter`, { method: "POST" });
  await post(`${url}/work/Letter/${headers.get("work-id")}/1/done`, { postage: 1 });
  expect(server.serviceStatus().work).toMatchObject([{ waiting: 1, running: 0 }]);
  await expectProblems();
});

test("jobs of a type that the service no longer has are named as such", () => {
  const counts = new Map([["Fax", { delayed: 0, waiting: 1, running: 0 }]]);
  const monitor = new WorkerMonitor({ jobs: { counts, paused: new Set() }, jobTypeOf: String } as never, ["Letter"]);
  expect(monitor.strandedJobs(() => false, 0)).toEqual([{ jobType: "Fax", cause: "unknownType" }]);
});

test("a failed snapshot is a problem until one is stored", async () => {
  const engine = memoryEngine();
  const { server, deposit, expectProblems } = await start({ engine });
  await deposit("a");
  vi.spyOn(engine, "saveSnapshot").mockRejectedValueOnce(new Error("too long"));
  await expect(server.snapshot()).rejects.toThrow("too long");
  await expectProblems("snapshots_fail");
  await server.snapshot();
  await expectProblems();
});

test("a query needs no session while the store takes no writes", async () => {
  const engine = memoryEngine();
  const { url, members, expectProblems } = await start({ engine });
  await using client = await connect({ members, codec: clientCodec(2) });
  await client.submit({ type: "Deposit", account: "a", amount: 7 });
  const propose = vi.spyOn(engine, "propose").mockRejectedValue(new UnavailableError("full", { isStorageFull: true }));
  expect(await post(`${url}/queries/GetBalance`, { account: "a" })).toMatchObject({ body: { balance: 7 } });
  await expectProblems("storage_full");
  propose.mockRestore();
});

test("a session from the reserve of a full store fires no timer, which fires once there is space", async () => {
  const engine = memoryEngine();
  engine.proposeFromReserve = engine.propose.bind(engine);
  const propose = vi.spyOn(engine, "propose");
  const timerFired = vi.fn();
  const stateMachine: StateMachine = {
    apply(command, { timers }) {
      timers.set("due", 0);
      propose.mockRejectedValue(new UnavailableError("full", { isStorageFull: true }));
      return command;
    },
    query: (query) => query,
    timerFired,
    snapshot: () => [],
    async restore() {},
  };
  const { server } = await serve({}, { stateMachine, engine, onReport() {} });
  await using writer = await connect({ members: { a: server.address } });
  await writer.submit(Uint8Array.of(1));
  await using reader = await connect({ members: { a: server.address } });
  expect([...(await reader.query(Uint8Array.of(2)))]).toEqual([2]);
  expect(timerFired).not.toHaveBeenCalled();
  propose.mockRestore();
  await expect.poll(() => timerFired.mock.calls.length).toBe(1);
});

test("every problem has a row in the manual", () => {
  const page = readFileSync(new URL("../../docs/operating/problems.md", import.meta.url), "utf8");
  const rows = page.split("\n").filter((line) => line.startsWith("|"));
  const lacking = problemKinds().filter(
    ({ name, code }) => !rows.some((row) => row.includes(`\`${name}\``) && row.includes(`\`${code}\``)),
  );
  expect(lacking).toEqual([]);
});
