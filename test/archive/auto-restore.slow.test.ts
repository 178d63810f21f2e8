import { writeFileSync } from "node:fs";
import { connect } from "hawser/client";
import { type StartedService, startService } from "hawser/run";
import { beforeEach, expect, test } from "vitest";
import { cleanup } from "../support/admin-stage.ts";
import { freePort } from "../support/child-server.ts";
import { bytes, desk, text } from "../support/desk.ts";
import { describeWithEtcd, startEtcd } from "../support/real-etcd.ts";
import { eventually } from "../support/until.ts";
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
    const { ship, stop } = await start("data", { stateMachine: desk({ version }) });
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
});
