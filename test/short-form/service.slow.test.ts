/** The generated server and client of a short-form service, through its releases. */

import { spawnSync } from "node:child_process";
import { join } from "node:path";
import { startService } from "hawser";
import { service } from "hawser/service";
import { testService } from "hawser/testing";
import { describe, expect, test } from "vitest";
import { serveOlderVersions } from "../support/older-versions.ts";
import { post } from "../support/post.ts";
import { Project, type Untyped } from "../support/short-project.ts";
import { deployed } from "./deployed.ts";
import { handlers, issue, tracker } from "./tracker.ts";

test("a client is refused a job type that the service lacks, and an address without a scheme", async () => {
  const { first, connect } = await deployed();
  await expect(connect(first, { jobs: { mail() {} } })).rejects.toThrow(
    "has mail, but the service's job types are: Mail",
  );
  await expect(first.connect("127.0.0.1:1")).rejects.toThrow('such as "https://host" or "tcp://host:7000"');
});

test("a client needs only a URL, and a server warns of changes that are not released", async () => {
  const project = new Project(tracker);
  const run = async () => {
    const build = await project.build();
    const warnings: string[] = [];
    const logger = { debug() {}, info() {}, error() {}, warn: (_: object, text: string) => warnings.push(text) };
    const settings = {
      data: project.path("data"),
      address: "tcp://127.0.0.1:0",
      httpAddress: "http://127.0.0.1:0",
      adminAddress: "http://127.0.0.1:0",
    };
    const started = await startService({
      stateMachine: build.service(handlers),
      api: build.api,
      webSocket: true,
      logger,
      settings,
    });
    for (const url of [
      started.httpAddress,
      `${started.httpAddress}/`,
      [`${started.httpAddress?.replace("http", "ws")}/hawser`],
    ]) {
      const client = await build.connect(url as string);
      expect(await client.put({ issue: { ...issue, id: 13 } })).toEqual({ type: "Locked" });
      await client.put({ issue });
      for await (const { issues } of client.list.watch()) {
        expect(issues).toEqual([issue]);
        break;
      }
      await client.$close();
    }
    await expect(build.connect(started.server.address, { token: "a" })).rejects.toThrow(
      "token needs a URL that begins with http or ws",
    );
    await started.stop();
    return warnings.filter((text) => text.includes("not released")).length;
  };
  expect(await run()).toBe(1);
  await project.release();
  expect(await run()).toBe(0);
});

test("a test needs no codec, and the only result of a job no type", async () => {
  const build = await (await Project.released(tracker)).build();
  const machine: Untyped = await testService(() => build.service(handlers));
  const ann = await machine.session();
  await ann.submit({ type: "Put", issue });
  await ann.submit({ type: "Remind", id: 1 });
  await machine.advance(1_000);
  const attempt = await ann.takeJob("Mail");
  expect([attempt.piece, await attempt.done(), machine.jobs()]).toEqual([
    { type: "Mail", id: 1, status: "Doing" },
    true,
    [],
  ]);
});

test("a removed call is refused as outdated, unless its handler stays", async () => {
  const { deployment, old, deploy, next } = await deployed();
  const second = await next("  Remind: { args: { id: id } }\n", "");
  await deploy(second, {});
  expect(await old.remind({ id: 1 })).toEqual({ type: "RemindResult" });
  const commands = { Put: handlers.commands.Put };
  await deploy(second, { commands });
  await expect(old.remind({ id: 1 })).rejects.toMatchObject({ cause: "Outdated", outcome: "not-applied" });
  expect((await post(`${deployment.url}/commands/v1/Remind`, { id: 1 })).status).toBe(410);
  expect(() => second.service({ ...handlers, commands }, { upgrade: "manual" })).toThrow(
    "the handler commands.Remind is missing",
  );
  expect(() => second.service({ ...handlers, commands: { Put: 1 } })).toThrow("commands.Put");
});

test("a renamed timer keeps its timers, and a removed one ends them", async () => {
  const { old, deploy, connect, next, deployment } = await deployed();
  await old.remind({ id: 1 });
  const second = await next("reminder: id", "nudge: { key: id, was: reminder }");
  const fired: number[] = [];
  const Remind = ({ id }: Untyped, { timers }: Untyped) => timers.nudge.repeat(id, { everyMs: 1_000 });
  await deploy(second, {
    timers: { nudge: (id: number) => fired.push(id) },
    commands: { ...handlers.commands, Remind },
  });
  await (await connect(second)).remind({ id: 1 });
  await expect.poll(() => fired).toContain(1);
  expect([...(deployment.server.inspect()?.timers() ?? [])].length).toBe(1);
  const third = await next("timers:\n  nudge: { key: id, was: reminder }\n", "");
  await deploy(third, { timers: undefined, commands: { ...handlers.commands, Remind() {} } });
  await expect.poll(() => [...(deployment.server.inspect()?.timers() ?? [])].length).toBe(0);
});

test("old JSON callers keep the names of calls, answers and values, also in a batch and without a version", async () => {
  const { deployment, deploy, next } = await deployed();
  const second = await next(
    "  Put: {",
    "  Save: { was: Put,",
    "Doing",
    "Active: { was: Doing }",
    "  List: {",
    "  All: { was: List,",
  );
  const { Put: Save, Remind } = handlers.commands;
  await deploy(second, { commands: { Save, Remind }, queries: { All: handlers.queries.List } });
  const call = async (path: string, body: object = {}) => (await post(`${deployment.url}/${path}`, body)).body;
  expect(await call("commands/Put", { issue })).toEqual({ type: "PutResult" });
  expect(await call("commands/v1/batch", { commands: [{ command: { type: "Put", issue } }] })).toMatchObject({
    outcomes: [{ status: 200 }],
  });
  expect(await call("queries/v1/List")).toEqual({ type: "ListResult", issues: [issue] });
  expect(await call("queries/v2/All")).toEqual({ type: "AllResult", issues: [{ ...issue, status: "Active" }] });
  const paths = async (name: string) =>
    Object.keys(((await (await fetch(`${deployment.url}/${name}`)).json()) as Untyped).paths).join();
  expect([await paths("openapi.v1.json"), await paths("openapi.v2.json")]).toEqual([
    expect.stringContaining("/v1/Put"),
    expect.stringContaining("/v2/Save"),
  ]);
});

test("a replaced value leaves rows, old calls and waiting jobs", async () => {
  const { old, deploy, connect, next, deployment } = await deployed();
  await old.remind({ id: 1 });
  await expect.poll(() => [...(deployment.server.inspect()?.jobs() ?? [])].length).toBeGreaterThan(0);
  const second = await next("Open, Doing", "Open: { replaces: Doing }");
  expect(() => second.service(handlers, { upgrade: "manual" })).toThrow("release 2 replaces Status.Doing");
  expect(() => service(second.api.definition, handlers as never)).toThrow("call service of the generated server.ts");
  await deploy(second, {});
  await old.put({ issue: { ...issue, id: 2 } });
  const statuses: string[] = [];
  const client = await connect(second, { jobs: { Mail: ({ status }: Untyped) => void statuses.push(status) } });
  expect((await client.list()).issues.map(({ status }: Untyped) => status)).toEqual(["Open", "Open"]);
  await expect.poll(() => statuses[0]).toBe("Open");
  // The next release can run this one again.
  const third = await next("points: u8", "points: u8\n      owner: string?");
  expect(third.service(handlers, { upgrade: "manual" }).oldestVersion).toBe(2);
});

describe("a migration", () => {
  const moveNotes = [
    "      note: string?\n",
    "",
    "timers:",
    "  notes: { fields: { id: id, text: string } }\n\nmigrations: { moveNotes: issues, dropNotes: notes }\ndropped: { Issue.note: null }\n\ntimers:",
  ];
  const migrations = {
    moveNotes: {
      up({ note, ...rest }: Untyped, { tables }: Untyped) {
        tables.notes.put({ id: rest.id, text: note });
        return { ...rest, points: rest.points + 1 };
      },
      down: (row: Untyped, { tables }: Untyped) => ({
        ...row,
        points: row.points - 1,
        note: tables.notes.get(row.id).text,
      }),
    },
    dropNotes: { down: ({ id }: Untyped, { tables }: Untyped) => tables.notes.delete(id) },
  };

  test("gets the row of the release before, also when the store skips releases", async () => {
    const { deploy, connect, next } = await deployed();
    await next(...moveNotes);
    const third = await next(
      "points: u8",
      "size: { type: int, was: points }\n      owner: { type: string, fallback: nobody }",
    );
    const up = ({ note, ...rest }: Untyped, { tables }: Untyped) => {
      tables.notes.put({ id: rest.id, text: note });
      return { id: rest.id, title: tables.notes.get(rest.id).text, status: rest.status, size: rest.size + 1 };
    };
    await deploy(third, { migrations: { moveNotes: up, dropNotes: {} } });
    expect((await (await connect(third)).list()).issues).toStrictEqual([
      { id: 1, title: "a note", status: "Doing", size: 4, owner: "nobody" },
    ]);
  });

  test("that fails is named as its author named it", async () => {
    const { deploy, next } = await deployed();
    const up = () => JSON.parse("{");
    await expect(deploy(await next(...moveNotes), { migrations: { ...migrations, moveNotes: up } })).rejects.toThrow(
      "migrations.moveNotes fails at the row [ 1 ] of issues: SyntaxError",
    );
  });

  test("is undone by a rollback, after which the old code starts", async () => {
    serveOlderVersions();
    const { deployment, first, old, deploy, next } = await deployed();
    const second = await next(...moveNotes);
    await deploy(second, { migrations }, { upgrade: "manual" });
    expect((await old.list()).issues).toEqual([issue]);
    await deployment.server.upgrade();
    expect((await old.list()).issues).toEqual([{ ...issue, note: undefined, points: 4 }]);
    await deployment.server.upgrade({ version: 1 });
    await deploy(first, {});
    expect((await old.list()).issues).toEqual([issue]);
    // These refusals need the same build, which takes seconds.
    const make = (own: object, upgrade?: string) => () =>
      second.service({ ...handlers, migrations: { ...migrations, ...own } }, { upgrade: upgrade as never });
    expect(make({}, "later")).toThrow('upgrade is "later"');
    expect(make({ other() {} })).toThrow("migrations.other is not in the generated code");
    expect(make({ moveNotes: { up: 1 } })).toThrow("migrations.moveNotes.up is 1");
  });

  test("that is dropped from the code keeps an older store from starting, and never runs twice", async () => {
    const { project, first, old, deploy, next } = await deployed();
    const second = await next(...moveNotes);
    expect(() => second.service(handlers)).toThrow("the handler migrations.dropNotes is missing");
    const third = await next("migrations: { moveNotes: issues, dropNotes: notes }", "");
    await expect(deploy(third, {})).rejects.toThrow(
      "this code no longer has the migration moveNotes: deploy release 2 first",
    );
    await deploy(first, {});
    expect((await old.list()).issues).toEqual([issue]);
    project.edit("timers:", "migrations: { moveNotes: issues }\ntimers:");
    expect((await project.run("check")).stderr).toContain("release 2 has had a migration moveNotes");
  });
});

test("the types have today's shape, and a migration has those before and after", async () => {
  const project = await Project.released(tracker.replace("\ntypes:", "caller: { isAdmin: boolean }\ntypes:"));
  project.edit(
    "      note: string?\n",
    "      size: { type: int, was: null, fallback: 0 }\n",
    "Open, Doing",
    "Open: { replaces: Doing }",
  );
  await project
    .edit("  Remind: { args: { id: id } }\n", "", "timers:", "migrations: { measure: issues }\ntimers:")
    .release();
  await project.run(
    "generate",
    "--out",
    project.path("generated"),
    "--import-extension",
    ".ts",
    "--emit",
    "typescript,react",
  );
  project.write(PROGRAM, "program.ts");
  const compilerOptions = { incremental: false, noImplicitReturns: false, noUnusedLocals: false };
  project.write(
    JSON.stringify({ extends: "../../tsconfig.json", compilerOptions, include: ["."], exclude: [] }),
    "tsconfig.json",
  );
  const tsc = join(import.meta.dirname, "../../node_modules/typescript/bin/tsc");
  expect(spawnSync(process.execPath, [tsc, "-p", project.folder], { encoding: "utf8" }).stdout).toBe("");
});

const PROGRAM = `
import { testService } from "hawser/testing";
import { connect } from "./generated/client.ts";
import { useWatch } from "./generated/react.ts";
import { type Handlers, service } from "./generated/server.ts";

const handlers: Handlers = {
  allow: { Put: ({ isAdmin }) => isAdmin, List: () => true, Mail: () => true },
  commands: {
    Put({ issue }, { tables, jobs }) {
      // @ts-expect-error
      issue.note;
      // @ts-expect-error
      if (issue.status === "Doing") return { type: "Locked" };
      tables.issues.put(issue);
      jobs.add({ type: "Mail", id: issue.id, status: "Open" });
    },
  },
  queries: { List: (_, { tables }) => ({ issues: tables.issues.byStatus.range({ prefix: ["Open"] }) }) },
  timers: { reminder: (id, { jobs }) => jobs.cancel(id) },
  jobs: { Mail: { done: ({ id }, _, { jobs }) => jobs.cancel(id) } },
  migrations: { measure: ({ note, status, ...rest }) => ({ ...rest, status: status === "Doing" ? "Closed" : status, size: note?.length ?? 0 }) },
};
// The release replaces Doing after the migration.
service({ ...handlers, migrations: { measure: (row) => ({ ...row, size: 0 }) } });
// @ts-expect-error
service({ ...handlers, migrations: { measure: (row) => ({ ...row, status: "Open" }) } });
// @ts-expect-error
service({ ...handlers, queries: { List() {} } });
// @ts-expect-error
service({ ...handlers, commands: { async Put() {} } });
service({ ...handlers, commands: { ...handlers.commands, Remind() {} } });

const client = await connect("https://example.org", { token: "a", jobs: { async Mail({ status }) { status satisfies "Open" | "Closed"; } } });
const { issues } = await client.list();
// @ts-expect-error
issues[0]?.note;
// @ts-expect-error
await client.put({});
// @ts-expect-error
client.remind;
useWatch({ type: "List" }).data?.issues[0]?.size satisfies number | undefined;
const machine = await testService(() => service(handlers));
const ann = await machine.session({ user: "ann", claims: { isAdmin: true } });
(await ann.query({ type: "List" })).issues[0]?.size satisfies number | undefined;
await (await ann.takeJob("Mail"))?.done();
`;
