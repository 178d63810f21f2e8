/** `--roll-back`, and code that cannot run beside its predecessor, with the services' own programs. */

import { setTimeout as delay } from "node:timers/promises";
import { type StateMachine, startServer } from "hawser/server";
import { etcdEngine } from "hawser/server/etcd";
import { lmdbEngine } from "hawser/server/lmdb";
import { expect, onTestFinished, test } from "vitest";
import { FOR_ROLLBACK } from "../../runtime/protocol/replicated/migrator.ts";
import { DEFAULTS } from "../../runtime/run/options.ts";
import { replayArchive } from "../../runtime/run/replay-archive.ts";
import { rollBack } from "../../runtime/run/roll-back.ts";
import { Settings } from "../../runtime/run/settings.ts";
import { freePort } from "../support/child-server.ts";
import { describeWithEtcd, startEtcd } from "../support/real-etcd.ts";
import { runHawser } from "../support/run-hawser.ts";
import { Shop, type ShopServer, twoMembers } from "../support/shop-releases.ts";
import { Project, type Untyped } from "../support/short-project.ts";
import { handlers, issue, tracker } from "./tracker.ts";

const TIMEOUT_MS = 240_000;
const POLLING = { timeout: 30_000 };
const ROLLED_BACK = /^0 Release 1 is active/;

async function add(server: ShopServer, id: number, cents = 2000): Promise<void> {
  await expect.poll(async () => (await server.call("commands/Add", { id, cents })).status, POLLING).toBe(200);
}

const priceOf = async (server: ShopServer, id: number) => (await server.call("queries/Price", { id })).body?.["cents"];

test(
  "a default deploy is rolled back, also after a kill, or the obstacle is named",
  async () => {
    const shop = Shop.released();
    const back = [...shop.alone, "--roll-back"];
    expect(await shop.run("second", back)).toMatch(/^1 .*has no store/);
    expect(await shop.run("first", back)).toMatch(/^1 .*the first release/);
    let server = await shop.serve("first", shop.alone);
    for (const id of [1, 2, 3]) await add(server, id);
    await server.stop();
    server = await shop.serve("second", shop.alone);
    await add(server, 4, 150);
    expect(await shop.run("second", back)).toMatch(/^1 .*ERR_DATA_DIRECTORY_IN_USE/);
    await server.stop();
    expect(await shop.run("first", shop.alone)).toMatch(/^2 .*--roll-back/);
    expect(await shop.run("second", back)).toMatch(/^1 .*version 2 stays active.*the row \[ 4 \] of items/);

    server = await shop.serve("second", shop.alone);
    await add(server, 4, 300);
    await server.call("commands/Peek");
    await server.call("commands/Remind", { afterMs: 1000 });
    await server.child.kill();
    expect(await shop.run("second", back)).toMatch(/^1 .*tag.*--accept-loss/);
    back.push("--accept-loss");
    expect(await shop.run("second", back, "KILL_AT_ITEM=3")).toMatch(/^SIGKILL/);
    expect(await shop.run("first", shop.alone)).toMatch(/^2 .*--roll-back/);
    const archive = ["--backup-to", new Project("").path("archive")];
    for (let run = 0; run < 2; run++) {
      expect(await shop.run("second", [...back, ...archive])).toMatch(ROLLED_BACK);
      expect(await shop.run("first", [...archive, "--replay-archive"])).toMatch(/^0 /);
    }

    server = await shop.serve("first", shop.alone);
    expect([await priceOf(server, 1), await priceOf(server, 4)]).toEqual([2000, 300]);
    const notes = async () => (await server.call("queries/Notes")).body?.["texts"];
    await expect.poll(notes, POLLING).toContain("code 1 in 1");
    expect(await notes()).not.toContain("code 2 in 1");
  },
  TIMEOUT_MS,
);

test(
  "a release with a migration does not replay the log of its predecessor, even with a manual upgrade",
  async () => {
    const shop = Shop.released();
    const server = await shop.serve("first", shop.alone);
    expect((await server.call("commands/Peek")).status).toBe(200);
    await server.child.kill();
    expect(await shop.run("manual", shop.alone)).toMatch(/^2 .*stop it cleanly.*This release needs a stop/);
    await (await shop.serve("first", shop.alone)).stop();
    await (await shop.serve("manual", shop.alone)).stop();
    expect(await shop.run("first", shop.alone)).toMatch(/^2 .*--roll-back/);
  },
  TIMEOUT_MS,
);

test.each([0, 1])(
  "an exclusive release starts from the archive that it has written before its upgrade, with %i calls after the snapshot",
  async (callCount) => {
    const shop = Shop.released();
    const folder = new Project("");
    const archive = folder.path("archive");
    let server = await shop.serve("first", shop.alone);
    await add(server, 1);
    await server.stop();
    server = await shop.serve("manual", [...shop.alone, "--backup-to", archive]);
    await expect.poll(async () => (await runHawser(["restore", archive, "--check"])).exitCode, POLLING).toBe(0);
    if (callCount > 0) expect((await server.call("commands/Peek")).status).toBe(200);
    await server.stop();

    const restored = ["--data", folder.path("restored")];
    expect(await runHawser(["restore", archive, ...restored])).toMatchObject({ exitCode: 0 });
    server = await shop.serve("manual", [...restored, "--address", "tcp://127.0.0.1:0"]);
    expect((await server.call("commands/Peek")).status).toBe(200);
  },
  TIMEOUT_MS,
);

test("a rollback needs no handler of a removed call, upgrades no older store, and names a release that it cannot undo", async () => {
  const project = await Project.released(tracker.replace("commands:\n", "commands:\n  Gone: {}\n"));
  const directory = project.path("data");
  const machine = async (own: object = handlers) => (await project.build()).service(own);
  // The program's app plays no part in a rollback.
  const app = { jobs: {}, jobConcurrency: 2, routes: { "public /": () => new Response() } };
  const goBack = async () =>
    rollBack({ stateMachine: await machine(), ...app }, Settings.of({ data: directory, logLevel: "error" }, DEFAULTS));
  const engine = lmdbEngine({ directory });
  await project.edit("  Gone: {}\n", "").release();
  const server = await startServer({
    memberId: "a",
    address: "tcp://127.0.0.1:0",
    engine,
    stateMachine: await machine(),
  });
  await server.upgrade();
  await server.stop();
  expect(await goBack()).toBe(1);
  await project.release("--bump");
  await expect(goBack()).rejects.toThrow("version 1 is active, so there is nothing to roll back");
  await project.edit("Open, Doing", "Open: { replaces: Doing }").release();
  await expect(goBack()).rejects.toThrow(/replaces Status.Doing.*restore a backup/);
});

test(
  "the old code starts from the archive of a rollback, even if a timer is due before that program ends",
  async () => {
    const project = await Project.released(tracker);
    const first = await project.build();
    await project.release("--bump");
    const second = await project.build();
    const backupTo = project.path("archive");
    const start = async (stateMachine: StateMachine) => {
      const engine = lmdbEngine({ directory: project.path("data") });
      const options = { engine, stateMachine, continuousBackup: { to: backupTo }, onReport() {} };
      const server = await startServer({ memberId: "a", address: "tcp://127.0.0.1:0", ...options });
      onTestFinished(() => server.stop());
      return server;
    };
    const replay = () =>
      replayArchive(
        { stateMachine: first.service(handlers) },
        Settings.of({ backupTo, logLevel: "error" }, DEFAULTS),
        () => {},
      );
    let server = await start(second.service(handlers));
    const client = await second.connect(server.address);
    await client.put({ issue });
    await client.remind({ id: issue.id });
    await client.$close();
    await server.stop();

    server = await start((second.service(handlers) as Untyped)[FOR_ROLLBACK]());
    await server.rollBackAlone(1, false);
    // The reminder is due meanwhile.
    await delay(2_500);
    await server.stop();
    expect(await replay()).toBeUndefined();
    server = await start(first.service(handlers));
    await expect.poll(() => server.status().continuousBackup, POLLING).toMatchObject({ ageMs: 0 });
    await server.stop();
    expect(await replay()).toBeUndefined();
    expect(await runHawser(["restore", backupTo, "--verify"])).toMatchObject({ exitCode: 0 });
  },
  TIMEOUT_MS,
);

test("--replay-archive is refused where it would have no effect", () => {
  expect(() => new Settings(["--roll-back", "--replay-archive"], {}, DEFAULTS)).toThrow("exclude each other");
});

describeWithEtcd("a cluster", () => {
  test(
    "rolls forward a release that only adds data, and refuses nothing that the old member applies",
    async () => {
      const project = await Project.released(tracker);
      const first = await project.build();
      await project.edit("points: u8", "points: u8\n      rank: u8?").release();
      const second = await project.build();
      const own = { ...handlers, changed: { issues: ({ row }: Untyped) => row.rank } };
      const { endpoints } = await startEtcd(1);
      const members = { a: `tcp://127.0.0.1:${await freePort()}`, b: `tcp://127.0.0.1:${await freePort()}` };
      const start = (memberId: "a" | "b", stateMachine: StateMachine = second.service(own, { upgrade: "manual" })) =>
        startServer({
          memberId,
          members,
          address: members[memberId],
          engine: etcdEngine({ endpoints, memberId }),
          stateMachine,
          onReport() {},
        });
      await using old = await start("a", first.service(handlers));
      const client = await first.connect(Object.values(members));
      onTestFinished(() => client.$client.disconnect());
      await client.put({ issue });
      await using leader = await start("b");
      await old.moveLeadership({ to: "b" });
      for (const id of [2, 3]) await client.put({ issue: { ...issue, id } });
      await expect.poll(() => old.inspect()?.tables(), POLLING).toMatchObject([{ rows: 3 }]);
      await old.stop();
      await using _follower = await start("a");
      await client.put({ issue: { ...issue, id: 4 } });
      await leader.upgrade();
      await client.put({ issue: { ...issue, id: 5 } });
      expect(leader.inspect()?.tables()).toMatchObject([{ rows: 5 }]);
    },
    TIMEOUT_MS,
  );

  test(
    "admits only one of two releases at a time if the second has a migration",
    async () => {
      const shop = Shop.released();
      const flags = await twoMembers();
      for (const [running, joining] of [
        ["first", "manual"],
        ["manual", "first"],
      ] as const) {
        const a = await shop.serve(running, flags.a);
        await expect.poll(() => a.child.lines.join(), POLLING).toContain('"leading"');
        expect((await a.call("commands/Peek")).status).toBe(200);
        expect(await shop.run(joining, flags.b)).toMatch(/^[12] .*needs version \d of the state machine/);
        const b = await shop.serve(running, flags.b);
        expect((await b.call("commands/Peek")).status).toBe(200);
        await b.stop();
        await a.stop();
      }
    },
    TIMEOUT_MS,
  );

  test.each(["in etcd", "on the members", "only on the members"])(
    "with snapshots %s is rolled back once its members have stopped",
    async (place) => {
      const shop = Shop.released();
      const members = await twoMembers();
      const ownSnapshots = async (name: string) => [
        "--snapshots",
        `${shop.folder}/${name}`,
        "--snapshots-address",
        `http://127.0.0.1:${await freePort()}`,
        ...(place === "only on the members" ? ["--snapshots-in-etcd=false"] : []),
      ];
      const flagsOf = async (name: "a" | "b") => [
        ...members[name],
        ...(place === "in etcd" ? [] : await ownSnapshots(name)),
      ];
      const flags = { a: await flagsOf("a"), b: await flagsOf("b") };
      let a = await shop.serve("first", flags.a);
      await add(a, 1);
      await a.stop();
      a = await shop.serve("second", flags.a);
      await add(a, 2, 300);
      await (await shop.serve("second", flags.b)).stop();
      expect(await shop.run("second", [...flags.b, "--roll-back"])).toMatch(/^1 .*a still leads: stop all members/);
      await a.stop();
      expect(await shop.run("second", [...flags.a, "--roll-back"])).toMatch(ROLLED_BACK);
      a = await shop.serve("first", flags.a);
      const b = await shop.serve("first", flags.b);
      await a.stop();
      await expect.poll(() => priceOf(b, 2), POLLING).toBe(300);
    },
    TIMEOUT_MS,
  );
});
