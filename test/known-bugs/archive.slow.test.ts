import { existsSync, readdirSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { connect } from "hawser/client";
import { type StartedService, startService } from "hawser/run";
import { beforeEach, expect } from "vitest";
import { cleanup } from "../support/admin-stage.ts";
import { freePort } from "../support/child-server.ts";
import { bytes, desk, text } from "../support/desk.ts";
import { newDirectory } from "../support/directories.ts";
import { order } from "../support/operator-stage.ts";
import { describeWithEtcd, startEtcd } from "../support/real-etcd.ts";
import { runHawser } from "../support/run-hawser.ts";
import { until } from "../support/until.ts";
import { useLimits } from "../support/use-limits.ts";
import { knownBug } from "./known-bug.ts";
import { stallSnapshotUploads } from "./stalled-uploads.ts";

let folder: string;
const at = (name: string) => join(folder, name);

beforeEach(() => {
  folder = newDirectory();
  useLimits({ archiveEveryMs: 1, archiveLookMs: 20 });
});

async function launch(settings: object): Promise<StartedService> {
  const own = { address: "tcp://127.0.0.1:0", adminAddress: "off", backupTo: at("archive"), backupSameDisk: true };
  const logger = { debug() {}, info() {}, warn() {}, error() {} };
  const started = await startService({ stateMachine: desk({ version: 1 }), logger, settings: { ...own, ...settings } });
  cleanup(() => started.stop().catch(() => {}));
  return started;
}

const clientOf = ({ server, address }: StartedService) => connect({ members: { [server.status().memberId]: address } });

async function send(service: StartedService, command: string): Promise<number> {
  await using client = await clientOf(service);
  return (await order(client, command)).index;
}

async function ship(service: StartedService, command: string): Promise<void> {
  await send(service, command);
  await until(() => service.server.status().continuousBackup?.ageMs === 0);
}

async function commandsOf(service: StartedService): Promise<string> {
  await using client = await clientOf(service);
  return text(await client.query(bytes("")));
}

/** The commands of a server that has restored itself; `undefined` if it refuses to. */
function autoRestored(settings: object): Promise<string | undefined> {
  return launch({ autoRestore: true, mustExist: true, ...settings }).then(commandsOf, () => undefined);
}

knownBug("first-snapshot", "the disk of a new service is lost", async () => {
  const failUploads = stallSnapshotUploads();
  const service = await launch({ data: at("data") });
  await send(service, "a");
  const logFile = new RegExp(`log-\\d+-${service.server.appliedIndex}-[^.]*$`);
  const files = () => readdirSync(at("archive"), { recursive: true, encoding: "utf8" });
  await until(() => existsSync(at("archive")) && files().some((name) => logFile.test(name)));
  failUploads();
  await service.stop();
  const { exitCode, printed } = await runHawser(["restore", at("archive"), "--data", at("new")]);
  return () => expect(exitCode, printed).toBe(0);
});

knownBug("unnamed-archive", "a restored copy runs with the settings of production", async () => {
  const production = await launch({ data: at("data") });
  await ship(production, "real");
  await runHawser(["restore", at("archive"), "--data", at("drill")]);
  await production.stop();
  const drill = await launch({ data: at("drill") }).catch(() => undefined);
  if (drill !== undefined) await ship(drill, "test").then(drill.stop);
  const commands = await autoRestored({ data: at("new") });
  return () => expect(commands).toBe("real");
});

describeWithEtcd("a cluster", () => {
  async function twoMembers() {
    const etcd = (await startEtcd(1)).endpoints.join();
    const [a, b] = [`tcp://127.0.0.1:${await freePort()}`, `tcp://127.0.0.1:${await freePort()}`];
    const shared = { etcd, members: `a=${a},b=${b}` };
    return { a: { ...shared, member: "a", address: a }, b: { ...shared, member: "b", address: b } };
  }

  async function withOwnSnapshots(settings: { readonly member: string }): Promise<object> {
    const snapshotsAddress = `http://127.0.0.1:${await freePort()}`;
    return {
      ...settings,
      snapshots: at(settings.member),
      snapshotsAddress,
      snapshotsInEtcd: false,
      backupOwner: "shop",
    };
  }

  knownBug("entries-left-behind", "the member that was down starts first", async () => {
    const members = await twoMembers();
    const [a, b] = [await withOwnSnapshots(members.a), await withOwnSnapshots(members.b)];
    const [leader, follower] = [await launch(a), await launch(b)];
    await ship(leader, "early");
    await follower.stop();
    renameSync(at("archive"), at("away"));
    writeFileSync(at("archive"), "");
    await send(leader, "late");
    await leader.stop();
    rmSync(at("archive"));
    renameSync(at("away"), at("archive"));
    const commands = await autoRestored({ ...b, etcdPrefix: "new/" });
    return () => expect(["early,late", undefined]).toContainEqual(commands);
  });

  knownBug("outdated-cluster", "the follower takes over from the leader that has exited", async () => {
    const { a, b } = await twoMembers();
    const former = await launch(a);
    await ship(former, "early");
    await former.stop();
    const successor = await launch({ data: at("data"), autoRestore: true });
    await ship(successor, "late");
    await successor.stop();
    renameSync(at("archive"), at("disk"));
    const [leader, follower] = [await launch(a), await launch(b)];
    await until(() => leader.server.status().continuousBackup?.ageMs === 0);
    renameSync(at("archive"), at("hidden"));
    renameSync(at("disk"), at("archive"));
    await expect(leader.server.stopped).rejects.toMatchObject({ code: "ERR_STORE_OUTDATED" });
    const status = () => follower.server.status();
    await until(() => status().phase !== "serving" || status().continuousBackup?.problem !== undefined);
    const commands = status().phase === "serving" ? await commandsOf(follower) : undefined;
    return () => expect(commands).toBeUndefined();
  });
});
