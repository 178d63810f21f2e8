import { join } from "node:path";
import { asCaller } from "hawser/run";
import { createZmtpTransport } from "hawser/transport/zmtp";
import { expect, test } from "vitest";
import { encodeIntroduction } from "../../runtime/security/access/app-identity.ts";
import { writeKeyFiles } from "../../runtime/security/keys/key-file-writing.ts";
import { generateKeyPair } from "../../runtime/security/keys/key-pair.ts";
import { freePort } from "../support/child-server.ts";
import { newDirectory } from "../support/directories.ts";
import { SharedLog } from "../support/shared-log.ts";
import { type Build, Project, type Untyped } from "../support/short-project.ts";
import { eventually, until } from "../support/until.ts";
import { post } from "./post.ts";
import { Barrier, receiptOf, routes, type StageOptions, start, textAt } from "./stage.ts";

/** Two members, of which `a` leads. */
async function cluster(ofA: StageOptions, ofB: StageOptions) {
  const log = new SharedLog("a");
  const members = `a=tcp://127.0.0.1:${await freePort()},b=tcp://127.0.0.1:${await freePort()}`;
  const startMember = (member: string, options: StageOptions) =>
    start({
      ...options,
      engine: log.member(member),
      settings: { ...options.settings, member, members, address: undefined },
    });
  return { log, a: await startMember("a", ofA), b: await startMember("b", ofB) };
}

function withKeys() {
  const directory = newDirectory();
  const server = generateKeyPair();
  const client = generateKeyPair();
  const curveKeys = writeKeyFiles(server, { directory, name: "server", force: false }).secretPath;
  const curveClients = writeKeyFiles(client, { directory, name: "client", force: false }).publicPath;
  return { settings: { curveKeys, curveClients }, curve: { keys: client, serverKey: server.publicKey } };
}

test.each([true, false])("a follower's job and routes outlast changes of leader (keys: %s)", async (hasKeys) => {
  const settings = hasKeys ? withKeys().settings : {};
  const barrier = new Barrier();
  const { log, a, b } = await cluster(
    { settings, routes },
    {
      settings,
      routes,
      jobs: { Deliver: (_, attempt) => barrier.wait(attempt, { receipt: `attempt ${attempt.attempt}` }) },
    },
  );
  const first = await textAt(`${b.url}/send?x`);
  expect(first).toContain("app as System");
  await until(() => barrier.signals.length === 1);
  await log.lead("b");
  expect([await textAt(`${a.url}/send?x`), await textAt(`${b.url}/send?x`)]).toEqual([first, first]);
  await log.lead("a");
  barrier.open();
  expect([await textAt(`${b.url}/receipt?x`), barrier.signals.length]).toEqual(["attempt 1", 1]);
});

test("a client with a listed key cannot introduce itself as the app", async () => {
  const { settings, curve } = withKeys();
  const { a } = await cluster({ settings, routes }, { settings, routes });
  const frame = encodeIntroduction(post(), { role: "System" });
  await new Promise((lost) =>
    createZmtpTransport({ curve })
      .connect(a.address, { received() {}, lost })
      .send(frame),
  );
  expect(a.logged("malformedFrame")).toHaveLength(1);
});

test("an app that a row shuts out comes back when the row is gone", async () => {
  const { a, b } = await cluster({}, { routes, jobs: { Deliver: () => ({ receipt: "ok" }) } });
  const ann = await a.connect();
  await textAt(`${b.url}/send?x`);
  await receiptOf(ann, "x");
  await ann.ban({ owner: "app", isOn: true });
  await until(() => b.logged("workerFailed").length > 0);
  expect((await fetch(`${b.url}/send?y`)).ok).toBe(false);
  await ann.ban({ owner: "app", isOn: false });
  await eventually(async () => expect((await fetch(`${b.url}/send?y`)).status).toBe(200));
  expect(await receiptOf(ann, "y")).toBe("ok");
});

const FIRST = `service: notes
caller: { role: Role }
types: { Role: { enum: [User, System] } }
commands:
  Who: { returns: { claims: string } }
queries:
  WhoAsks: { returns: { claims: string } }
jobs:
  Ping: {}
`;

async function twoReleases(): Promise<readonly [Build, Build]> {
  const project = await Project.released(FIRST);
  const first = await project.build();
  await project.edit("role: Role", "role: Role, team: string?", "System]", "System, Robot]").release();
  return [first, await project.build()];
}

function appOf({ service, api }: Build, runAs: object | undefined, pings: unknown[] = [], newFields = {}): Untyped {
  const Who = (_: unknown, { caller, jobs }: Untyped) => {
    jobs.add({ type: "Ping" });
    return { claims: JSON.stringify(caller ?? null) };
  };
  const WhoAsks = (_: unknown, { caller }: Untyped) => ({ claims: JSON.stringify(caller ?? null), ...newFields });
  const rules = runAs && { allow: { Who: () => true, WhoAsks: () => true, Ping: () => true } };
  return {
    stateMachine: service(
      { ...rules, commands: { Who }, queries: { WhoAsks }, jobs: { Ping: {} } },
      { upgrade: "manual" },
    ),
    api,
    runAs,
    jobs: { Ping: (job: unknown) => void pings.push(job) },
    routes: {
      "public /": async (_: Request, { client }: Untyped) => new Response((await client.who()).claims),
      async "public /caller"(request: Request) {
        const caller: Untyped = await asCaller(request);
        return Response.json([(await caller.who()).claims, (await caller.whoAsks()).claims]);
      },
    },
  };
}

test("members of two releases keep their own claims, whichever leads", async () => {
  const [first, second] = await twoReleases();
  const pings: unknown[] = [];
  const { log, a, b } = await cluster(
    { ...appOf(first, { role: "User" }), jobs: undefined },
    appOf(second, { role: "System" }, pings),
  );
  for (const leader of ["a", "b"]) {
    await log.lead(leader);
    expect([await textAt(a.url), await textAt(b.url)]).toEqual(['{"role":"User"}', '{"role":"System"}']);
  }
  await until(() => pings.length === 4);
});

test("a route calls as its caller on each member of two releases, whichever leads", async () => {
  const [first, second] = await twoReleases();
  const { settings } = withKeys();
  const { log, a, b } = await cluster(
    { ...appOf(first, { role: "System" }), settings },
    { ...appOf(second, { role: "System" }), settings },
  );
  const init = { method: "POST", headers: { authorization: "Bearer ann" } };
  for (const leader of ["a", "b"]) {
    await log.lead(leader);
    for (const { url } of [a, b]) {
      expect(JSON.parse(await textAt(`${url}/caller`, init))).toEqual(['{"role":"User"}', '{"role":"User"}']);
      expect((await fetch(`${url}/caller`, { method: "POST" })).status).toBe(401);
    }
  }
});

test("before a manual upgrade, a query as the caller has the new fields that `client` gets", async () => {
  const project = await Project.released(FIRST);
  const stored = { engine: undefined, settings: { data: project.path("data") } };
  const old = await start({ ...appOf(await project.build(), { role: "System" }), ...stored });
  await textAt(old.url);
  await old.stop();
  await project
    .edit("WhoAsks: { returns: { claims: string", "WhoAsks: { returns: { claims: string, note: string?")
    .release();
  const bothAsk = async (request: Request, { client }: Untyped) => {
    const caller: Untyped = await asCaller(request);
    return Response.json([(await client.whoAsks()).note, (await caller.whoAsks()).note]);
  };
  const options = appOf(await project.build(), { role: "System" }, [], { note: "new" });
  const { url, server } = await start({ ...options, ...stored, routes: { "public /": bothAsk } });
  expect(await textAt(url, { headers: { authorization: "Bearer ann" } })).toBe('["new","new"]');
  expect(server.status().version).toBe(1);
});

test("claims that need a pending upgrade are refused until it is active", async () => {
  const [first, second] = await twoReleases();
  const stored = { engine: undefined, settings: { data: join(first.folder, "data") } };
  const old = await start({ ...appOf(first, { role: "System" }), ...stored, jobs: undefined });
  await textAt(old.url);
  await old.stop();
  const pings: unknown[] = [];
  const { url, server, logged } = await start({ ...appOf(second, { role: "Robot", team: "x" }, pings), ...stored });
  await until(() => logged("workerFailed").length > 0);
  expect([(await fetch(url)).status, pings]).toEqual([503, []]);
  await server.upgrade();
  expect(await textAt(url)).toBe('{"role":"Robot","team":"x"}');
  await until(() => pings.length === 2);
});

test("a service without claims or users has an app too", async () => {
  const build = await (await Project.released(FIRST.replace(/caller.*\ntypes.*\n/, ""))).build();
  const pings: unknown[] = [];
  const options = () => ({ ...appOf(build, undefined, pings), user: undefined });
  const { b } = await cluster({ ...options(), jobs: undefined }, options());
  expect(await textAt(b.url)).toBe("null");
  await until(() => pings.length === 1);
  expect(await textAt(`${b.url}/caller`, { method: "POST" })).toBe('["null","null"]');
  await expect(start({ ...options(), runAs: {} })).rejects.toThrow("the schema has no caller");
});
