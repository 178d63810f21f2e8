/** Job types that a release renames or removes while their jobs are unfinished. */
import { testService } from "hawser/testing";
import { expect, onTestFinished, test } from "vitest";
import { problemsOf } from "../../runtime/operations/monitoring/problems.ts";
import { Deployment } from "../support/deployment.ts";
import { post } from "../support/post.ts";
import { type Build, Project, type Untyped } from "../support/short-project.ts";

const SCHEMA = `service: office
caller: { role: string }
tables:
  sent: { fields: { id: id } }
commands:
  Add: { args: { id: id, queue: string? } }
  Pay: {}
jobs:
  Charge: {}
  Mail: { args: { ids: list<id> } }
`;
const RENAME = ["  Mail: {", "  SendMail: { was: Mail,"];
const REMOVE = ["  Mail: { args: { ids: list<id> } }\n", ""];

/** `type` is the name of the mail job, if the code handles it. */
function handlersFor(type: string | undefined, options: object = {}): object {
  const mail = {
    attemptsMax: 1,
    combine: (jobs: Untyped[]) => ({ type, ids: jobs.flatMap(({ ids }) => ids) }),
    done({ ids }: Untyped, _: unknown, { tables }: Untyped) {
      for (const id of ids) tables.sent.insert({ id });
    },
    ...options,
  };
  const isStaff = ({ role }: Untyped) => role === "staff";
  return {
    caller: (claims: unknown) => claims ?? { role: "staff" },
    allow: { Add: isStaff, Pay: isStaff, Charge: isStaff, ...(type && { [type]: isStaff }) },
    commands: {
      Add: ({ id, queue }: Untyped, { jobs }: Untyped) =>
        void (queue ? jobs.inOrder(queue, { type, ids: [id] }) : jobs.add({ type, ids: [id] })),
      Pay: (_: unknown, { jobs }: Untyped) => void jobs.add({ type: "Charge" }),
    },
    jobs: { Charge: {}, ...(type && { [type]: mail }) },
  };
}

class Office extends Deployment {
  run(build: Build, type: string | undefined, upgrade?: "manual" | "at-start"): Promise<void> {
    const user = ({ headers }: Untyped) => ({ name: "ann", claims: { role: headers.authorization.split(" ")[1] } });
    return this.deploy(build.service(handlersFor(type), { upgrade }), { api: build.api, user });
  }

  post(path: string, body?: object, role = "staff"): ReturnType<typeof post> {
    return post(this.url + path, body, { authorization: `Bearer ${role}` });
  }

  async add(id: number, queue?: string): Promise<void> {
    expect(await this.post("/commands/Add", { id, queue })).toMatchObject({ status: 200 });
  }

  /** Takes a job, and returns the path of its attempt. */
  async take(route: string, job: object): Promise<string> {
    const { body, headers } = await this.post(route);
    expect(body).toMatchObject(job);
    return `${route}/${headers.get("work-id")}/${headers.get("work-attempt")}`;
  }

  async done(attempt: string): Promise<void> {
    expect(await this.post(`${attempt}/done`, {})).toMatchObject({ status: 204 });
  }

  async worker(build: Build, jobs: object): Promise<Untyped> {
    const client = await build.connect(this.server.address, { jobs });
    onTestFinished(() => client.$client.disconnect());
    return client;
  }

  readonly jobs = (): Untyped[] => [...(this.server.inspect()?.jobs() ?? [])];
  readonly sent = (): number[] => Array.from(this.server.inspect()?.rows("sent") ?? [], ({ id }: Untyped) => id);
  readonly problems = (): string =>
    problemsOf(this.server.problemFacts())
      .map(({ text }) => text)
      .join("\n");
}

async function twoReleases(edits: readonly string[]) {
  const project = await Project.released(SCHEMA);
  const first = await project.build();
  const notes = await project.edit(...edits).release();
  const office = new Office();
  await office.run(first, "Mail");
  return { project, first, second: await project.build(), notes, office };
}

test.each(["at-start", "manual"] as const)("jobs in every state survive a rename, upgraded %s", async (upgrade) => {
  const { second, notes, office } = await twoReleases(RENAME);
  expect(notes).toMatch(/job Mail is now SendMail\s+Its jobs stay/);
  await office.add(1);
  await office.post(`${await office.take("/work/Mail", { ids: [1] })}/failed`, { problem: "bounced" });
  for (const id of [2, 3, 4]) await office.add(id, "ann");
  await office.done(await office.take("/work/Mail", { ids: [2] }));
  const combined = await office.take("/work/Mail", { ids: [3, 4] });
  for (const id of [5, 6]) await office.add(id, "ann");
  await office.add(7);
  await office.server.order({ type: "PauseJobs", capabilities: ["Mail"] }, "ann");

  await office.run(second, "SendMail", upgrade);
  expect(office.jobs().map(({ state, piece }) => `${piece.type} ${state}`)).toEqual(
    ["failed", "running", "waiting", "queued", "queued"].map((state) => `SendMail ${state}`),
  );
  expect(office.server.serviceStatus().work).toEqual([{ capability: "SendMail", delayed: 0, waiting: 1, running: 1 }]);
  expect(office.problems()).toContain("the job type SendMail is paused");
  await office.done(combined);
  if (upgrade === "manual") await office.server.upgrade();
  await office.add(8);
  await office.add(9, "bob");
  await office.server.order({ type: "ChangeJobs", action: "Retry", workIds: [office.jobs()[0].workId] }, "ann");
  expect(await office.post("/work/v2/SendMail?waitMs=50")).toMatchObject({ status: 204 });
  await office.server.order({ type: "ResumeJobs", capabilities: ["SendMail"] }, "ann");
  await office.worker(second, { SendMail() {} });
  await expect.poll(office.sent).toEqual([1, 2, 3, 4, 5, 6, 7, 8, 9]);
});

test("workers of both releases take a renamed job before, during and after its rollback", async () => {
  const { first, second, office } = await twoReleases(RENAME);
  let id = 0;
  const byFrames = async () => {
    for (const [type, build] of Object.entries({ Mail: first, SendMail: second })) {
      const worker = await office.worker(build, { [type]: (job: Untyped) => void expect(job.type).toBe(type) });
      await office.add(++id);
      await expect.poll(office.sent).toHaveLength(id);
      await worker.$close();
    }
  };
  const byHttp = async () => {
    for (const [name, type] of Object.entries({ Mail: "Mail", "v1/Mail": "Mail", "v2/SendMail": "SendMail" })) {
      const route = `/work/${name}`;
      await office.add(++id);
      expect(await office.post(route, undefined, "guest")).toMatchObject({ status: 403 });
      const attempt = await office.take(route, { type });
      expect(await office.post(`${attempt}/extend?timeoutMs=60000`)).toMatchObject({ status: 204 });
      await office.done(attempt);
      await office.add(++id);
      const { reservation, jobs } = (await office.post(`${route}/reserve?count=1`)).body as Untyped;
      const begun = await office.post(`${route}/begin`, { reservation, workIds: [jobs[0].workId] });
      expect(JSON.stringify(begun.body)).toContain('"status":200');
      await office.done(`${route}/${jobs[0].workId}/1`);
    }
  };
  await office.run(second, "SendMail", "manual");
  await byHttp();
  await byFrames();
  await office.server.upgrade();
  await byHttp();
  await byFrames();
  await office.add(++id, "ann");
  await office.add(++id, "ann");
  await office.server.upgrade({ version: 1 });
  await expect.poll(() => office.server.status().isRewriting).toBeFalsy();
  await office.run(first, "Mail");
  await byFrames();
});

test("a job keeps its first name through two renames and their retirement", async () => {
  const { project, second, office } = await twoReleases(RENAME);
  await office.add(1);
  await office.run(second, "SendMail");
  await project.edit("SendMail: { was: Mail,", "Post: { was: SendMail,", "caller:", "oldest: 2\ncaller:").release();
  const third = await project.build();
  await office.run(third, "Post");
  await office.worker(third, { Post() {} });
  await expect.poll(office.sent).toEqual([1]);
  await project.run("generate", "--out", project.path("python"), "--emit", "python");
  expect(project.read("python/office/service.py")).toContain('("Charge", "Mail",)');
  const { stderr } = await project.edit("  Charge:", "  Mail: {}\n  Charge:").run("check");
  expect(stderr).toContain("Mail was the name of Post");
  expect(stderr).not.toContain("free again");
});

test("the test kit knows a renamed job, with its rule and options", async () => {
  const project = await Project.released(SCHEMA);
  const { service } = await project.edit(...RENAME).build();
  const priority = ({ ids }: Untyped) => ids[0];
  const kit: Untyped = await testService(() => service(handlersFor("SendMail", { priority })));
  const session = await kit.session({ claims: { role: "staff" } });
  await session.submit({ type: "Add", id: 1, queue: "ann" });
  await session.submit({ type: "Add", id: 2 });
  expect([...kit.figures.work.keys()]).toEqual(["SendMail"]);
  const guest = await kit.session({ claims: { role: "guest" } });
  await expect(guest.takeJob("SendMail")).rejects.toThrow("may not do SendMail");
  await (await session.takeJob("SendMail")).done();
  await (await session.takeJob("SendMail")).fail("bounced");
  expect(kit.tables.sent.range()).toEqual([{ id: 2 }]);
  expect(kit.jobs()).toMatchObject([{ state: "failed", piece: { type: "SendMail" } }]);
});

test("release asks whether a new job is a rename", async () => {
  const project = await Project.released(SCHEMA);
  await project.edit("  Mail:", "  SendMail:").generate();
  expect((await project.run("release")).stderr).toContain("Mail is gone and SendMail is new");
  expect(await project.run("release", "--yes")).toMatchObject({ exitCode: 1 });
});

test("an upgrade names the jobs that it would strand", async () => {
  const { first, second, notes, office } = await twoReleases(REMOVE);
  expect(notes).toContain("The upgrade FAILS while such jobs are unfinished");
  await office.add(1, "ann");
  await office.add(2, "ann");
  await expect(office.run(second, undefined)).rejects.toThrow(
    /job \d+ of the removed type Mail.*jobs.Mail and allow.Mail/,
  );
  await office.run(first, "Mail");
  await office.post(`${await office.take("/work/Mail", { ids: [1] })}/failed`, { problem: "bounced" });
  await expect(office.run(second, undefined)).rejects.toThrow(/job \d+2 of the removed type Mail/);
});

test("a store with stranded jobs starts and lists them, and its old workers do their other jobs", async () => {
  const { first, second, office } = await twoReleases(REMOVE);
  await office.add(1);
  await office.run(second, "Mail");
  await office.run(second, undefined);
  const taken: string[] = [];
  const take = ({ type }: Untyped) => void taken.push(type);
  await office.worker(first, { Mail: take, Charge: take });
  expect(await office.post("/work/Mail?waitMs=50", undefined, "guest")).toMatchObject({ status: 204 });
  await office.post("/commands/Pay", {});
  await expect.poll(office.jobs).toMatchObject([{ state: "waiting", attempts: 0 }]);
  expect(taken).toEqual(["Charge"]);
  expect(office.problems()).toContain("jobs of the type Mail wait, and a release has removed that type");
  await office.run(second, "Mail");
  await office.worker(second, { Mail: take });
  await expect.poll(office.sent).toEqual([1]);
});
