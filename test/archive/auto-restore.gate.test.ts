import { renameSync, rmSync, writeFileSync } from "node:fs";
import { connect } from "hawser/client";
import { type StartedService, startService } from "hawser/run";
import { beforeEach, expect, test } from "vitest";
import { cleanup } from "../support/admin-stage.ts";
import { freePort } from "../support/child-server.ts";
import { bytes, desk, text } from "../support/desk.ts";
import { order } from "../support/operator-stage.ts";
import { describeWithEtcd, startEtcd } from "../support/real-etcd.ts";
import { eventually, until } from "../support/until.ts";
import { at, files, freshStage, restore, saying, start } from "./stage.ts";

beforeEach(freshStage);

async function startLost(settings: object, versions: object = { version: 1 }): Promise<StartedService> {
  const usual = { address: "tcp://127.0.0.1:0", adminAddress: "off", logLevel: "error", backupTo: at("archive") };
  const all = { ...usual, autoRestore: true, mustExist: true, ...settings };
  const started = await startService({ stateMachine: desk(versions), settings: all });
  cleanup(() => started.stop());
  return started;
}

async function commandsOf(members: Record<string, string>): Promise<string> {
  await using client = await connect({ members });
  return text(await client.query(bytes("")));
}

test("a state that this code could not start is not restored, and the error names the ways out", async () => {
  for (const version of [1, 2]) {
    const { ship, stop } = await start("data", { stateMachine: desk({ version }), snapshotAtStop: true });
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
    const { ship, stop } = await start("data");
    await ship("a");
    await stop();
    const etcd = (await startEtcd(1)).endpoints.join();
    const members: Record<string, string> = {};
    for (const name of "abc") members[name] = `tcp://127.0.0.1:${await freePort()}`;
    const list = Object.entries(members).map((pair) => pair.join("="));
    const starting = Object.entries(members).map(async ([member, address]) => {
      const snapshotsAddress = `http://127.0.0.1:${await freePort()}`;
      const own = { member, address, snapshots: at(`snapshots-${member}`), snapshotsAddress, snapshotsInEtcd: false };
      // As a supervisor does.
      return eventually(() => startLost({ etcd, members: list.join(), ...own }));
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

  /** The archive has the command "a", and the snapshot of the member a also has "late". Then etcd is lost. */
  async function loseEtcd() {
    const etcd = (await startEtcd(1)).endpoints.join();
    const address = `tcp://127.0.0.1:${await freePort()}`;
    const snapshotsAddress = `http://127.0.0.1:${await freePort()}`;
    const own = { etcd, member: "a", members: `a=${address}`, address, snapshots: at("a"), snapshotsAddress };
    const settings = { ...own, snapshotsInEtcd: false, backupOwner: "production" };
    const { server, stop } = await startLost({ ...settings, mustExist: false });
    const client = await connect({ members: { a: address } });
    await order(client, "a");
    await until(() => server.status().continuousBackup?.ageMs === 0);
    renameSync(at("archive"), at("away"));
    writeFileSync(at("archive"), "");
    await order(client, "late");
    await client.close();
    await stop();
    rmSync(at("archive"));
    renameSync(at("away"), at("archive"));
    const lost = { ...settings, etcdPrefix: "new/" };
    const { code, message } = await startLost(lost).catch((error) => error);
    expect(code).toBe("ERR_ARCHIVE_OUTDATED");
    const [fromSnapshot = [], fromArchive = []] = [...message.matchAll(/hawser restore (.*?)\. /g)].map(([, args]) =>
      args.split(" "),
    );
    return { settings, lost, members: { a: address }, fromSnapshot, fromArchive };
  }

  test("do not restore an archive that is behind, and the printed command restores their snapshot", async () => {
    const { lost, members, fromSnapshot } = await loseEtcd();
    expect(await restore(...fromSnapshot)).toMatchObject({ code: 0 });
    const { message } = await startLost(lost).catch((error) => error);
    await startLost({ ...lost, backupTakeOver: /BACKUP_TAKE_OVER=([\w-]+)/.exec(message)?.[1] });
    expect(await commandsOf(members)).toBe("a,late");
  });

  test("are warned of the entries that a restore of the archive has left behind", async () => {
    const { settings, lost, members, fromArchive } = await loseEtcd();
    expect(await restore(...fromArchive)).toMatchObject({ code: 0 });
    const events: unknown[] = [];
    const note = ({ event }: { event?: unknown }) => void events.push(event);
    const logger = { debug: note, info: note, warn: note, error: note };
    const started = await startService({
      stateMachine: desk({ version: 1 }),
      logger,
      settings: { ...lost, adminAddress: "off", backupTo: at("archive") },
    });
    cleanup(() => started.stop());
    expect(await commandsOf(members)).toBe("a");
    expect(events).toContain("entriesLeftBehind");
    await started.stop();
    expect(await restore(at("a"), "--check")).toEqual(saying(0, `backup of entry ${started.server.appliedIndex},`));
    await expect(startLost(settings)).rejects.toThrow(/--prefix NEW_PREFIX --snapshots SNAPSHOTS --member MEMBER/);
  });
});
