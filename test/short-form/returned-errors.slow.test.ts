import { inspect } from "node:util";
import { runInNewContext } from "node:vm";
import { startServer } from "hawser/server";
import { lmdbEngine } from "hawser/server/lmdb";
import { memoryEngine } from "hawser/server/memory";
import { expect, onTestFinished, test } from "vitest";
import { newDirectory } from "../support/directories.ts";
import { Project, type Untyped } from "../support/short-project.ts";

const schema = `service: shop
tables: { payments: { fields: { id: int } } }
commands: { Pay: { args: { id: int }, refuses: Declined } }
`;

function Pay({ id }: Untyped, { tables }: Untyped) {
  tables.payments.put({ id });
  if (id === 4) return runInNewContext("new Error('declined')");
  return Object.assign(new Error("declined"), id === 3 ? { type: "Declined" } : {});
}

test("a command that returns an error changes nothing, but one of format 5 replays as it was answered", async () => {
  const build = await new Project(schema).build();
  const directory = newDirectory();
  async function start(logFormatMax?: 5) {
    const options = { memberId: "a", address: "tcp://127.0.0.1:0", snapshotAtStop: false, onReport() {} };
    const stateMachine = build.service({ commands: { Pay } });
    const server = await startServer({ ...options, engine: lmdbEngine({ directory }), stateMachine, logFormatMax });
    const client = await build.connect(server.address);
    const stop = () => client.$client.close().then(() => server.stop());
    onTestFinished(stop);
    return { server, client, stop };
  }
  const old = await start(5);
  expect(await old.client.pay({ id: 1 })).toEqual({ type: "PayResult" });
  await old.stop();

  const { server, client } = await start();
  await expect.poll(() => server.status().logFormat).toBe(6);
  await expect(client.pay({ id: 2 })).rejects.toThrow("the service has a bug");
  await expect(client.pay({ id: 4 }), "an error of another realm").rejects.toThrow("the service has a bug");
  expect(await client.pay({ id: 3 })).toEqual({ type: "Declined" });
  expect([...(server.inspect()?.rows("payments") ?? [])]).toEqual([{ id: 1 }]);
});

test.each<[string, unknown, string?]>([
  ["an error", new Error("the provider is down")],
  ["an error of another realm", runInNewContext("new Error('the provider is down')")],
  ["a response with the status 500", new Response(null, { status: 500 })],
  ["a response with the status 204", new Response(null, { status: 204 }), "done"],
])("a job whose worker returns %s", async (_, error, end = "Mail returned an error") => {
  const build = await new Project("service: post\ncommands: { Send: {} }\njobs: { Mail: {} }\n").build();
  const ends: string[] = [];
  const Send = (_: unknown, { jobs }: Untyped) => void jobs.add({ type: "Mail" });
  const Mail = { done: () => void ends.push("done"), failed: (_: unknown, problem: string) => void ends.push(problem) };
  const stateMachine = build.service({ commands: { Send }, jobs: { Mail } });
  const member = { memberId: "a", address: "tcp://127.0.0.1:0", engine: memoryEngine(), onReport() {} };
  await using server = await startServer({ ...member, stateMachine });
  const client = await build.connect(server.address, { jobs: { Mail: () => error } });
  onTestFinished(() => client.$client.disconnect());
  await client.send();
  await expect.poll(() => ends[0]).toBeDefined();
  expect(ends[0]).toContain(end);
});

test.each<[string, (jobs: Untyped) => unknown]>([
  ["a delay in the place of a job's options", (jobs) => jobs.add({ type: "Mail" }, 60_000)],
  ["a time in that place", (jobs) => jobs.add({ type: "Mail" }, new Date(0))],
  ["a text as the id of a job", (jobs) => jobs.cancel(String(jobs.add({ type: "Mail" })))],
  ["an error that a handler in changed returns", () => new Error("over the limit")],
])("%s fails its command, except in format 5", async (_, act) => {
  const build = await new Project(`${schema}jobs: { Mail: {} }\n`).build();
  for (const logFormatMax of [5, undefined] as const) {
    const stateMachine = build.service({
      commands: { Pay: ({ id }: Untyped, { tables }: Untyped) => void tables.payments.put({ id }) },
      changed: { payments: (_: unknown, { jobs }: Untyped) => act(jobs) },
      jobs: { Mail: { done() {} } },
    });
    const member = { memberId: "a", address: "tcp://127.0.0.1:0", engine: memoryEngine(), onReport() {} };
    await using server = await startServer({ ...member, stateMachine, logFormatMax });
    const client = await build.connect(server.address);
    onTestFinished(() => client.$client.disconnect());
    if (logFormatMax === 5) await client.pay({ id: 1 });
    else await expect(client.pay({ id: 1 })).rejects.toThrow("the service has a bug");
    expect([...(server.inspect()?.rows("payments") ?? [])]).toEqual(logFormatMax === 5 ? [{ id: 1 }] : []);
  }
});

test("a handler done that returns an error changes nothing", async () => {
  const build = await new Project(`${schema}jobs: { Mail: {} }\n`).build();
  const done = (_: unknown, __: unknown, { tables }: Untyped) => Pay({ id: 1 }, { tables });
  const stateMachine = build.service({
    commands: { Pay: (_: unknown, { jobs }: Untyped) => void jobs.add({ type: "Mail" }) },
    jobs: { Mail: { done } },
  });
  const reports: string[] = [];
  const onReport = (report: unknown) => void reports.push(inspect(report));
  await using server = await startServer({
    memberId: "a",
    address: "tcp://127.0.0.1:0",
    engine: memoryEngine(),
    stateMachine,
    onReport,
  });
  const client = await build.connect(server.address, { jobs: { Mail() {} } });
  onTestFinished(() => client.$client.disconnect());
  await client.pay({ id: 1 });
  await expect.poll(() => reports.join()).toContain("jobs.Mail.done returned an error");
  expect([...(server.inspect()?.rows("payments") ?? [])]).toEqual([]);
});
