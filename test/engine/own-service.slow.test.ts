import { connect } from "hawser/client";
import { type SettingValues, type StartServiceOptions, startService } from "hawser/run";
import { memoryEngine } from "hawser/server/memory";
import { expect, onTestFinished, test } from "vitest";
import { LocalCluster } from "../../examples/own-engine/local-cluster.ts";
import { seats } from "../../examples/own-engine/seats.ts";
import { api } from "../../examples/seats/generated/http.ts";
import { freePort } from "../support/child-server.ts";
import { desk } from "../support/desk.ts";
import { operator, operatorToken } from "../support/operator-stage.ts";
import { root, runProgram } from "../support/run-program.ts";
import { eventually, until } from "../support/until.ts";

const LOCAL = {
  httpAddress: "http://127.0.0.1:0",
  adminAddress: "http://127.0.0.1:0",
  logLevel: "error",
  operatorToken,
};

async function start(options: Partial<StartServiceOptions>, settings: SettingValues) {
  const started = await startService({ stateMachine: seats(), ...options, settings });
  onTestFinished(started.stop);
  return started;
}

async function threeMembers(): Promise<string> {
  return `a=tcp://127.0.0.1:${await freePort()},b=tcp://127.0.0.1:${await freePort()},c=tcp://127.0.0.1:${await freePort()}`;
}

test("a cluster on a Raft serves HTTP at every member, and the commands of operators", async () => {
  const { at, backup, status, upgrade } = operator();
  const cluster = new LocalCluster(["a", "b", "c"]);
  const settings = { ...LOCAL, members: await threeMembers(), backupTo: at("archive") };
  const services = await Promise.all(
    ["a", "b", "c"].map((member) => start({ api, engine: cluster.engine(member) }, { ...settings, member })),
  );
  const answers = [];
  for (const { httpAddress, adminAddress } of services) {
    await expect.poll(async () => (await fetch(`${adminAddress}/readyz`)).status).toBe(200);
    const request = {
      method: "POST",
      headers: { "content-type": "application/json" },
      body: '{"seat":"A1","user":"ann"}',
    };
    answers.push(await (await fetch(`${httpAddress}/commands/Hold`, request)).text());
  }
  expect(answers).toEqual(["HoldResult", "SeatTaken", "SeatTaken"].map((type) => expect.stringContaining(type)));
  await until(() => services.some(({ server }) => server.status().continuousBackup?.ageMs === 0));
  const endpoints = services.map(({ adminAddress = "" }) => adminAddress);
  expect(await status(...endpoints)).toMatchObject({ code: 0 });
  expect(await backup(...endpoints, "--out", at("backup"))).toMatchObject({ code: 0 });
  expect(await upgrade(...endpoints)).toMatchObject({ code: 0 });
});

test("with notes, an upgrade on a Raft waits for the last old member", async () => {
  const cluster = new LocalCluster(["a", "b", "c"]);
  const settings = { members: await threeMembers(), adminAddress: "off", logLevel: "error" };
  const startMember = (member: string, version: number) =>
    start(
      { stateMachine: desk({ version, oldestVersion: 1 }), engine: cluster.engine(member) },
      { ...settings, member },
    );
  const pair = await Promise.all([startMember("a", 1), startMember("b", 1)]);
  // The first entry activates the version of its leader.
  await (await connect({ members: { a: pair[0].address } })).close();
  const { server } = await startMember("c", 2);
  await eventually(() =>
    Promise.any([...pair.map((old) => old.server), server].map((member) => member.moveLeadership({ to: "c" }))),
  );
  await until(() => server.leadership.role === "leader");
  for (const old of pair) {
    await expect(server.upgrade()).rejects.toMatchObject({ code: "ERR_MEMBERS_NOT_READY" });
    await old.stop();
    await startMember(old.server.status().memberId, 2);
  }
  expect(await server.upgrade()).toMatchObject({ version: 2 });
});

test("a single server needs no members, and accepts switches that are off", async () => {
  const settings = { address: "tcp://127.0.0.1:0", adminAddress: "off", logLevel: "error", mustExist: false };
  const { server } = await start({ engine: memoryEngine() }, settings);
  expect(server.status()).toMatchObject({ memberId: "node-1", phase: "serving" });
});

test.each<SettingValues>([
  { data: "data" },
  { etcd: "unused" },
  { etcdPrefix: "p/" },
  { snapshots: "s" },
  { electionTimeoutMs: 500 },
  { mustExist: true },
  { autoRestore: true },
])("the setting %o conflicts with an engine", async (settings) => {
  const message = `settings.${Object.keys(settings)[0]} is for hawser's engines, and this program has the option "engine"`;
  await expect(start({ engine: memoryEngine() }, settings)).rejects.toThrow(message);
});

test("half a membership, and a value that is no engine, are refused", async () => {
  await expect(start({ engine: memoryEngine() }, { member: "a" })).rejects.toThrow(
    "a cluster needs settings.member and settings.members",
  );
  for (const engine of [null, "raft", () => undefined])
    await expect(start({ engine: engine as never }, {})).rejects.toMatchObject({
      code: "ERR_INVALID_ARGUMENT",
      message: expect.stringContaining("engine"),
    });
});

test("the short form's run gives its flags to the engine, logs that notes are missing, and offers no flags of etcd", async () => {
  const run = (...args: string[]) => runProgram("test/engine/own-service.child.ts", args, root);
  const { status, stdout } = run("--member", "b", "--members", await threeMembers(), "--data", "raft");
  expect(status).toBe(0);
  expect(stdout).toContain('{"memberId":"b","memberIds":["a","b","c"],"directory":"raft"}');
  expect(stdout).toContain("upgrades will be refused");
  const help = run("--help").stdout;
  expect(help).toContain("--members");
  expect(help).not.toContain("--etcd");
});
