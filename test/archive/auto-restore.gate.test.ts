import { renameSync, rmSync, writeFileSync } from "node:fs";
import { connect } from "hawser/client";
import { type StartedService, startService } from "hawser/run";
import { beforeEach, expect, test } from "vitest";
import { DEFAULTS } from "../../runtime/run/options.ts";
import { Settings } from "../../runtime/run/settings.ts";
import { prepareService } from "../../runtime/run/start-service.ts";
import { cleanup } from "../support/admin-stage.ts";
import { freePort } from "../support/child-server.ts";
import { bytes, desk, text } from "../support/desk.ts";
import { order } from "../support/operator-stage.ts";
import { describeWithEtcd, startEtcd } from "../support/real-etcd.ts";
import { until } from "../support/until.ts";
import { at, files, freshStage, paste, restore, saying, start } from "./stage.ts";

beforeEach(freshStage);

const continuousBackup = () => ({ to: at("archive"), owner: "production", verifyBytesPerSecond: 0 });

function settingsOf(settings: object): object {
  const usual = { address: "tcp://127.0.0.1:0", adminAddress: "off", logLevel: "error", backupTo: at("archive") };
  return { ...usual, autoRestore: true, backupOwner: "production", mustExist: true, ...settings };
}

async function startLost(settings: object, versions: object = { version: 1 }): Promise<StartedService> {
  const started = await startService({ stateMachine: desk(versions), settings: settingsOf(settings) });
  cleanup(() => started.stop());
  return started;
}

/** Begins a start, and resolves when it has logged a problem with this text. */
async function startUntil(settings: object, text: string) {
  const problems: string[] = [];
  const note = ({ problem }: { problem?: unknown }) => void problems.push(`${problem}`);
  const program = { stateMachine: desk({ version: 1 }), logger: { debug() {}, info() {}, warn: note, error: note } };
  const { start, stop } = await prepareService(program, Settings.of(settingsOf(settings), DEFAULTS));
  cleanup(stop);
  const started = start();
  const find = () => problems.find((problem) => problem.includes(text));
  await Promise.race([started, until(() => find() !== undefined)]);
  return { started, stop, problem: find() ?? "" };
}

async function commandsOf(members: Record<string, string>): Promise<string> {
  await using client = await connect({ members });
  return text(await client.query(bytes("")));
}

test("a state that this code could not start is not restored, and the error names the ways out", async () => {
  for (const version of [1, 2]) {
    const options = { stateMachine: desk({ version }), snapshotAtStop: true, continuousBackup: continuousBackup() };
    const { ship, stop } = await start("data", options);
    await ship(`v${version}`);
    await stop();
  }
  const [, ...newer] = files().filter((path) => path.includes("/part-"));
  for (const path of newer) writeFileSync(path, "junk");
  expect(await restore(at("archive"), "--check")).toEqual(saying(1, "only code with both versions 1 and 2"));
  await expect(startLost({ data: at("new") }, { version: 2 })).rejects.toMatchObject({
    code: "ERR_STATE_MACHINE_VERSION",
    message: expect.stringMatching(/oldestVersion.*--at \d+/),
  });
  const { address } = await startLost({ data: at("new") }, { version: 2, oldestVersion: 1 });
  expect(await commandsOf({ a: address })).toBe("v1,v2");
});

describeWithEtcd("members that keep snapshots on their disks", () => {
  test("all come back after the loss of etcd, one of them restores, and one survives the loss of its disk", async () => {
    const { ship, stop } = await start("data", { continuousBackup: continuousBackup() });
    await ship("a");
    await stop();
    const etcd = (await startEtcd(1)).endpoints.join();
    const members: Record<string, string> = {};
    for (const name of "abc") members[name] = `tcp://127.0.0.1:${await freePort()}`;
    const list = Object.entries(members).map((pair) => pair.join("="));
    const starting = Object.entries(members).map(async ([member, address]) => {
      const snapshotsAddress = `http://127.0.0.1:${await freePort()}`;
      const own = { member, address, snapshots: at(`snapshots-${member}`), snapshotsAddress, snapshotsInEtcd: false };
      return startLost({ etcd, members: list.join(), ...own });
    });
    const started = await Promise.all(starting);
    expect(await commandsOf(members)).toBe("a");
    for (const { server } of started) expect(server.status().phase).toBe("serving");
    expect((await restore(at("archive"), "--etcd", etcd, "--if-empty")).printed).toContain("The store has data");

    // The log still begins with the restore's entry, so a member that loses its disk cannot replay it.
    await started[2]?.stop();
    const emptyDisk = {
      snapshots: at("empty-disk"),
      snapshotsAddress: `http://127.0.0.1:${await freePort()}`,
      snapshotsInEtcd: false,
    };
    const again = await startLost({
      etcd,
      members: list.join(),
      member: "c",
      address: members["c"] as string,
      ...emptyDisk,
    });
    expect(again.server.status().phase).toBe("serving");
  });

  /** The archive and the snapshot of the member b have the command "early", and that of a also has "late". Then etcd is lost. */
  async function loseEtcd() {
    const etcd = (await startEtcd(1)).endpoints.join();
    const members = { a: `tcp://127.0.0.1:${await freePort()}`, b: `tcp://127.0.0.1:${await freePort()}` };
    const ownSettings = async (member: "a" | "b") => ({
      etcd,
      member,
      members: `a=${members.a},b=${members.b}`,
      address: members[member],
      snapshots: at(member),
      snapshotsAddress: `http://127.0.0.1:${await freePort()}`,
      snapshotsInEtcd: false,
    });
    const former = { a: await ownSettings("a"), b: await ownSettings("b") };
    const leader = await startLost({ ...former.a, mustExist: false });
    const client = await connect({ members: { a: members.a } });
    const follower = await startLost(former.b);
    await order(client, "early");
    await until(() => leader.server.status().continuousBackup?.ageMs === 0);
    await follower.stop();
    renameSync(at("archive"), at("away"));
    writeFileSync(at("archive"), "");
    await order(client, "late");
    await client.close();
    await leader.stop();
    rmSync(at("archive"));
    renameSync(at("away"), at("archive"));
    return { former, members, a: { ...former.a, etcdPrefix: "new/" }, b: { ...former.b, etcdPrefix: "new/" } };
  }

  test("wait for each other, and restore the snapshot of the member that is ahead of the archive", async () => {
    const { former, members, a, b } = await loseEtcd();
    const first = await startUntil(b, "waits for a");
    const services = await Promise.all([startLost(a), first.started]);
    expect(await commandsOf(members)).toBe("early,late");
    await Promise.all(services.map(({ stop }) => stop()));

    const { code, message } = await startLost(former.a).catch((error) => error);
    expect(code).toBe("ERR_STORE_OUTDATED");
    const [, etcdPrefix] = /ETCD_PREFIX=(\S+) AUTO_RESTORE=1\./.exec(message) ?? [];
    await Promise.all([a, b].map((member) => startLost({ ...member, etcdPrefix })));
    expect(await commandsOf(members)).toBe("early,late");
    const choice = await restore(at("a"), "--check");
    expect(choice).toEqual(saying(2, "has snapshots of several stores"));
  });

  test("wait for the member on whose disk a restore has put the state", async () => {
    const { members, a, b } = await loseEtcd();
    const own = ["--snapshots", a.snapshots, "--member", "a", "--snapshots-address", a.snapshotsAddress];
    await restore(at("archive"), "--etcd", a.etcd, "--prefix", a.etcdPrefix, ...own, "--take-over");
    const first = await startUntil(b, "only on the disk of a");
    await Promise.all([startLost(a), first.started]);
    expect(await commandsOf(members)).toBe("early");
  });

  test("go on without a member that is gone, as the waiting one says", async () => {
    const { members, b } = await loseEtcd();
    const waiting = await startUntil(b, "waits for a");
    await waiting.stop();
    await startLost({ ...b, members: /MEMBERS=(\S+)/.exec(waiting.problem)?.[1] });
    expect(await commandsOf({ b: members.b })).toBe("early");
  });

  test("do not begin a new service beside an archive that seems empty, and the printed command restores a snapshot", async () => {
    const { members, a } = await loseEtcd();
    rmSync(at("archive"), { recursive: true });
    const { code, message } = await startLost({ ...a, mustExist: false }).catch((error) => error);
    expect(code).toBe("ERR_ARCHIVE_OUTDATED");
    await paste(message);
    const waiting = await startUntil(a, "If its files are lost");
    await waiting.stop();
    await startLost({ ...a, backupTakeOver: /BACKUP_TAKE_OVER=([\w-]+)/.exec(waiting.problem)?.[1] });
    expect(await commandsOf({ a: members.a })).toBe("early,late");
  });
});
