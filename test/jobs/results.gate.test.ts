/** A job that has had its effect does not run again because of the value that its worker returns. */

import { startServer } from "hawser/server";
import { lmdbEngine } from "hawser/server/lmdb";
import { testService } from "hawser/testing";
import { expect, onTestFinished, test } from "vitest";
import { Deployment } from "../support/deployment.ts";
import { newDirectory } from "../support/directories.ts";
import { post } from "../support/post.ts";
import { Project, type Untyped } from "../support/short-project.ts";

const SCHEMA = `service: office
tables: { ends: { fields: { id: id, text: string } } }
commands: { Add: { args: { job: string } } }
queries: { Ends: { returns: { texts: list<string> } } }
jobs:
  Mail: {}
  Scan: { returns: { pages: int, image: bytes? } }
  Book: { returns: { Booked: {}, Full: {} } }
`;

const ending = {
  attemptsMax: 3,
  retryAfterMs: 1,
  done: (_: unknown, { type }: Untyped, { tables, id }: Untyped) => void tables.ends.insert({ id, text: type }),
  failed: (_: unknown, text: string, { tables, id }: Untyped) => void tables.ends.insert({ id, text }),
};

const handlers = {
  commands: { Add: ({ job }: Untyped, { jobs }: Untyped) => void jobs.add({ type: job }) },
  queries: {
    Ends: (_: unknown, { tables }: Untyped) => ({ texts: tables.ends.range().map(({ text }: Untyped) => text) }),
  },
  jobs: { Mail: ending, Scan: ending, Book: ending },
};

async function office() {
  const build = await (await Project.released(SCHEMA)).build();
  const deployment = new Deployment();
  const deploy = () => deployment.deploy(build.service(handlers), { api: build.api });
  await deploy();
  const ends = async () => (await post(`${deployment.url}/queries/Ends`, {})).body?.["texts"] as string[];

  /** Runs one job to its end. */
  async function run(job: string, work: () => unknown, options: object = {}) {
    let runs = 0;
    const counted = () => {
      runs += 1;
      return work();
    };
    const before = (await ends()).length;
    const worker = await build.connect(deployment.server.address, { jobs: { [job]: counted }, ...options });
    onTestFinished(() => worker.$close());
    await worker.add({ job });
    await expect.poll(ends).toHaveLength(before + 1);
    await worker.$close();
    return { runs, end: (await ends()).at(-1) };
  }
  return { deployment, deploy, ends, run };
}

test("a job without a result ignores its worker's value", async () => {
  const { run } = await office();
  for (const value of [null, 7, "queued", false, new Response(), { type: "email" }, [1]])
    expect(await run("Mail", () => value)).toEqual({ runs: 1, end: "MailResult" });
});

test("an invalid result fails its job at once, and the log replays that", async () => {
  const { run, ends, deploy } = await office();
  const invalid = [
    ["Scan", { pages: "two" }, /the workResult cannot be encoded.*pages/],
    ["Scan", { pages: 1, image: new Uint8Array(3 << 20) }, /limit/],
    ["Book", false, /the workResult cannot be encoded/],
    ["Scan", { type: "Booked" }, /has answered Scan with Booked/],
  ] as const;
  for (const [job, value, problem] of invalid)
    expect(await run(job, () => value)).toEqual({ runs: 1, end: expect.stringMatching(problem) });
  expect(await run("Book", () => ({ type: "Full" }))).toEqual({ runs: 1, end: "Full" });
  expect(await run("Scan", () => Promise.reject(new Error("jammed")))).toEqual({ runs: 3, end: "jammed" });
  const before = await ends();
  await deploy();
  expect(await ends()).toEqual(before);
});

test.each([
  [6, ["1", "2+3"], ["2+3"]],
  [5, ["1", "2+3", "2", "3"], []],
] as const)("in log format %i, a combined job with an invalid result runs %j", async (logFormatMax, runs, failures) => {
  const schema = `service: office
commands: { Add: {} }
jobs: { Scan: { args: { name: string }, returns: { pages: int } } }
`;
  const build = await (await Project.released(schema)).build();
  const ran: string[] = [];
  // The first call of a handler runs twice.
  const failed = new Map<number, string>();
  let isBroken = true;
  const Scan = {
    splitOnFailure: true,
    combine: (jobs: Untyped[]) => ({ type: "Scan", name: jobs.map(({ name }) => name).join("+") }),
    failed({ name }: Untyped, _: string, { id }: Untyped) {
      if (isBroken) throw new TypeError("a bug");
      failed.set(id, name);
    },
  };
  const Add = (_: unknown, { jobs }: Untyped) => {
    for (const name of ["1", "2", "3"]) jobs.inOrder("only", { type: "Scan", name });
  };
  const directory = newDirectory();
  const start = async () => {
    const server = await startServer({
      memberId: "a",
      address: "tcp://127.0.0.1:0",
      engine: lmdbEngine({ directory }),
      stateMachine: build.service({ commands: { Add }, jobs: { Scan } }),
      logFormatMax,
      onReport() {},
    });
    onTestFinished(() => server.stop());
    const scan = ({ name }: Untyped) => ({ pages: ran.push(name) && name.includes("+") ? "many" : 1 });
    const worker = await build.connect(server.address, { jobs: { Scan: scan } });
    onTestFinished(() => worker.$close());
    return { server, worker };
  };
  const first = await start();
  await first.worker.add();
  await expect.poll(() => [ran, first.server.serviceStatus().work]).toEqual([runs, []]);
  await first.worker.$close();
  await first.server.stop();

  // The stored failure is tried again after the restart, and must still be final then.
  isBroken = false;
  await start();
  await expect.poll(() => [...failed.values()]).toEqual(failures);
  expect(ran).toEqual(runs);
});

test("an older worker retries an invalid result, because it cannot say that its failure is final", async () => {
  const retried = { runs: 3, end: expect.stringContaining("cannot be encoded") };
  const { run, deploy, ends } = await office();
  expect(await run("Scan", () => ({}), { protocolVersionMax: 5 })).toEqual(retried);
  await deploy();
  expect(await ends()).toHaveLength(1);
});

test("a job has 20 attempts by default", async () => {
  const build = await (await Project.released(SCHEMA)).build();
  const machine = await testService(() => build.service({ ...handlers, jobs: { Mail: {}, Scan: {}, Book: {} } }));
  const session: Untyped = await machine.session();
  await session.submit({ type: "Add", job: "Mail" });
  let count = 0;
  for (; await (await session.takeJob("Mail"))?.fail("the provider is down"); count++) await machine.advance(3_600_000);
  expect(count).toBe(20);
});

test("a worker over HTTP says that its result is invalid", async () => {
  const { deployment, ends } = await office();
  const send = (path: string, body?: object) => post(deployment.url + path, body);
  const take = async () => {
    await send("/commands/Add", { job: "Scan" });
    return Number((await send("/work/Scan")).headers.get("work-id"));
  };
  const failure = { problem: "no pages", isResultInvalid: true };
  const first = await take();
  expect(await send(`/work/Scan/${first}/1/done`, {})).toMatchObject({ status: 400 });
  expect(await send(`/work/Scan/${first}/1/failed`, { ...failure, isResultInvalid: 1 })).toMatchObject({
    status: 400,
    body: { field: "isResultInvalid" },
  });
  expect(await send(`/work/Scan/${first}/1/failed`, failure)).toMatchObject({ status: 204 });
  const attempt = { workId: await take(), attempt: 1 };
  const reports = [
    { ...attempt, result: { pages: 1 }, isResultInvalid: true },
    { ...attempt, ...failure },
  ];
  expect((await send("/work/Scan/report", { reports })).body?.["outcomes"]).toMatchObject([
    { status: 400 },
    { status: 204 },
  ]);
  expect(await ends()).toEqual(["no pages", "no pages"]);
});
