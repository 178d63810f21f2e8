/** Which store may serve with an archive. Each test follows the advice that the refusal prints. */

import { cpSync, existsSync, mkdirSync, readdirSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { writeFile } from "node:fs/promises";
import { relative } from "node:path";
import { connect, createClient } from "hawser/client";
import { startService } from "hawser/run";
import { limits } from "hawser/server";
import { beforeEach, describe, expect, test, vi } from "vitest";
import { Archive } from "../../runtime/operations/archive/archive.ts";
import { problemOf } from "../../runtime/run/process-control.ts";
import { loggedText } from "../../runtime/shared/telemetry/logged-text.ts";
import { cleanup } from "../support/admin-stage.ts";
import { freePort } from "../support/child-server.ts";
import { copyStore } from "../support/copy-store.ts";
import { bytes, desk, text } from "../support/desk.ts";
import { order } from "../support/operator-stage.ts";
import { describeWithEtcd, startEtcd } from "../support/real-etcd.ts";
import { until } from "../support/until.ts";
import { at, commandsIn, files, freshStage, paste, restore, restored, saying, start } from "./stage.ts";

beforeEach(freshStage);

const UNNAMED = { backupOwner: undefined, autoRestore: false };
const STAGING = { backupOwner: "staging" };

async function launch(settings: object, more: object = {}) {
  const usual = { address: "tcp://127.0.0.1:0", adminAddress: "off", backupTo: at("archive"), backupSameDisk: true };
  const events: unknown[] = [];
  const note = ({ event }: { event?: unknown }) => void events.push(event);
  const started = await startService({
    stateMachine: desk({ version: 1 }),
    logger: { debug: note, info: note, warn: note, error: note },
    settings: { ...usual, autoRestore: true, backupOwner: "production", ...settings },
    ...more,
  });
  cleanup(() => started.stop());
  return { ...started, events };
}

/** Sends a command, waits for the archive, and returns all commands of the store. */
async function ship({ address, server }: Awaited<ReturnType<typeof launch>>, command: string): Promise<string> {
  await using client = await connect({ members: { [server.status().memberId]: address } });
  await order(client, command);
  await until(() => server.status().continuousBackup?.ageMs === 0);
  return text(await client.query(bytes("")));
}

async function serveOnce(data: string, command: string, settings: object = {}): Promise<string> {
  await using started = await launch({ data: at(data), ...settings });
  return await ship(started, command);
}

/** Expects a refused start that leaves the archive as it was. */
async function refused(data: string, code: string, settings: object = {}) {
  const before = files();
  const error = await launch({ data: at(data), ...settings }).catch((thrown) => thrown);
  expect(error.code).toBe(code);
  expect(files()).toEqual(before);
  const backupTakeOver = /start once with BACKUP_TAKE_OVER=([\w-]+)/.exec(error.message)?.[1];
  return { message: error.message as string, takingOver: { ...settings, backupTakeOver } };
}

/** A store cannot tell that its archive is missing if it has not written to one at that place. */
async function forgetArchive(data: string, settings: object): Promise<void> {
  await using started = await launch({ data: at(data), ...settings, backupTo: at(`elsewhere-${data}`) });
  await until(() => started.events.includes("backupBegan"));
  await (await connect({ members: { a: started.address } })).close();
}

const copy = (from: string, to: string) => cpSync(at(from), at(to), { recursive: true });

/** Leaves an empty mount point in the archive's place. The result mounts the disk again. */
function unmount(): () => void {
  renameSync(at("archive"), at("disk"));
  return () => {
    if (existsSync(at("archive"))) renameSync(at("archive"), at("hidden"));
    renameSync(at("disk"), at("archive"));
  };
}

/** An idle leader would notice a change of the archive only at its next check. */
async function stopAfterCommand({ address, server }: Awaited<ReturnType<typeof launch>>): Promise<void> {
  const client = createClient({ members: { a: address } });
  cleanup(() => client.close());
  client.connect().catch(() => {});
  order(client, "late").catch(() => {});
  await server.stopped;
}

describe.each([
  ["with a name", {}],
  ["with the default name", UNNAMED],
])("%s", (_, named) => {
  /** Each start and each stop begins a chain, so the history "a,b" ends with chain 4. */
  async function putBack() {
    await serveOnce("data", "a", named);
    copy("data", "old");
    copy("data", "also-old");
    await serveOnce("data", "b", named);
    return refused("old", "ERR_STORE_OUTDATED", named);
  }

  test("an older copy does not serve, and the printed restore continues the archive's history", async () => {
    const { message } = await putBack();
    expect(message).toMatch(/This store ends with entry \d+ of .*the archive ends with entry \d+ of .*chain 000004/);
    const pasted = await paste(message);
    // If the operator forgets to move the store, these settings must not make it the service.
    await refused("also-old", "ERR_STORE_OUTDATED", { ...named, ...pasted });
    expect(await serveOnce("old", "c", { ...named, ...pasted })).toBe("a,b,c");
    expect(await commandsIn("old.before-2")).toBe("a");
    await refused("data", "ERR_STORE_OUTDATED", named);
  });

  test("the printed code continues the copy's history, and works only once", async () => {
    const { takingOver } = await putBack();
    expect(await serveOnce("old", "c", takingOver)).toBe("a,c");
    for (const data of ["data", "also-old"]) await refused(data, "ERR_STORE_OUTDATED", takingOver);
    expect(await serveOnce("old", "d", takingOver)).toBe("a,c,d");
    expect(await restored()).toBe("a,c,d");
    expect(await restored("--chain", "4")).toBe("a,b");
  });

  test("a volume that was not mounted once is outdated when it returns", async () => {
    await serveOnce("volume", "a", named);
    const { message } = await refused("root-disk", "ERR_STORE_OUTDATED", { ...named, autoRestore: false });
    expect(await serveOnce("root-disk", "b", { ...named, ...(await paste(message)) })).toBe("a,b");
    await refused("volume", "ERR_STORE_OUTDATED", named);
    expect(await serveOnce("root-disk", "c", named)).toBe("a,b,c");
  });

  test("an older copy that has started on an empty mount point exits before it writes to the archive", async () => {
    await putBack();
    await forgetArchive("old", named);
    const before = files();
    const mount = unmount();
    const old = await launch({ data: at("old"), ...named });
    await ship(old, "x");
    mount();
    await expect(stopAfterCommand(old)).rejects.toMatchObject({ code: "ERR_STORE_OUTDATED" });
    expect(files()).toEqual(before);
    expect(await serveOnce("data", "c", named)).toBe("a,b,c");
  });

  test("the right store continues its history when its archive is away for a while", async () => {
    for (const command of "ab") await serveOnce("data", command, named);
    const started = await launch({ data: at("data"), ...named });
    await until(() => started.server.status().continuousBackup?.ageMs === 0);
    const mount = unmount();
    await using client = await connect({ members: { a: started.address } });
    await order(client, "c");
    await expect.poll(() => started.server.status().continuousBackup?.problem).toContain("Mount its disk");
    expect(existsSync(at("archive"))).toBe(false);
    expect(loggedText(started.server.status().continuousBackup?.problem ?? "")).toMatch(/TAKE_OVER=take-\w{12}$/);
    mount();
    await ship(started, "d");
    await expect.poll(() => started.server.status().continuousBackup).toEqual({ ageMs: 0 });
    expect(await restored()).toBe("a,b,c,d");
  });

  test("an archive that is put back to an earlier state gets a snapshot with the next upload", async () => {
    const started = await launch({ data: at("data"), ...named });
    await ship(started, "a");
    const before = new Set(files());
    await ship(started, "b");
    // The end of the client's session must not be on its way, or only the next check would find the loss.
    await until(() => started.events.filter((event) => event === "sessionEnded").length === 2);
    await until(() => started.server.status().continuousBackup?.ageMs === 0);
    for (const path of files()) if (!before.has(path)) rmSync(path);
    await ship(started, "c");
    expect(await restored()).toBe("a,b,c");
  });

  test("an older copy that has filled an emptied archive exits when the deleted chains return", async () => {
    await putBack();
    await forgetArchive("old", named);
    unmount();
    Object.assign(limits, { archiveLookMs: 20 });
    const old = await launch({ data: at("old"), ...named });
    await ship(old, "x");
    copy("disk", "archive");
    await expect(old.server.stopped).rejects.toMatchObject({ code: "ERR_STORE_OUTDATED" });
    await old.stop().catch(() => {});
    const { message, takingOver } = await refused("old", "ERR_STORE_OUTDATED", named);
    expect(message).toMatch(/--chain 00000\S+ --take-over` or `.* --chain 00000\S+ --take-over`/);
    const error = await launch({ data: at("empty") }).catch((thrown) => thrown);
    expect(problemOf(error)).toMatch(
      named === UNNAMED ? /is not restored/ : /no single answer.*\(ERR_INVALID_ARGUMENT\)$/,
    );
    expect(await restored("--chain", "4")).toBe("a,b");
    expect(await serveOnce("old", "y", takingOver)).toBe("a,x,y");
    expect(await restored()).toBe("a,x,y");
  });

  test.each(["idle", "busy"])("so does a copy that is %s, and the real store starts", async (mood) => {
    await serveOnce("data", "a", named);
    copy("data", "snapshot");
    await forgetArchive("snapshot", named);
    await serveOnce("data", "b", named);
    unmount();
    Object.assign(limits, { archiveLookMs: 20 });
    const old = await launch({ data: at("snapshot"), ...named });
    await until(() => old.events.includes("backupBegan"));
    if (mood === "busy") await ship(old, "x");
    copy("disk", "archive");
    await expect(old.server.stopped).rejects.toMatchObject({ code: "ERR_STORE_OUTDATED" });
    expect(await serveOnce("data", "c", named)).toBe("a,b,c");
  });

  test("a clone that goes on before its original has an entry in a new archive is the service", async () => {
    // In a later format the original's first entry follows at once, and records the archive.
    const settings = { ...named, logFormatMax: 5 };
    await serveOnce("data", "a", settings);
    rmSync(at("archive"), { recursive: true });
    Object.assign(limits, { archiveLookMs: 20 });
    const original = await launch({ data: at("data"), ...settings });
    await until(() => original.events.includes("backupBegan"));
    copyStore(at("data"), at("clone"));
    expect(await serveOnce("clone", "x", settings)).toBe("a,x");
    await expect(original.server.stopped).rejects.toMatchObject({ code: "ERR_STORE_OUTDATED" });
    expect(await serveOnce("clone", "y", settings)).toBe("a,x,y");
  });
});

test("another deployment that has started on an empty mount point exits before it writes to the archive", async () => {
  await serveOnce("data", "a");
  copy("data", "clone");
  await forgetArchive("clone", STAGING);
  const before = files();
  const mount = unmount();
  const staging = await launch({ data: at("clone"), ...STAGING });
  await ship(staging, "x");
  mount();
  await expect(stopAfterCommand(staging)).rejects.toMatchObject({ code: "ERR_ARCHIVE_NOT_OWNED" });
  expect(files()).toEqual(before);
});

test("a leader writes nothing if the disk is unmounted just before a chain's first file", async () => {
  await serveOnce("data", "a");
  const { writeOrigin } = Archive.prototype;
  const spy = vi.spyOn(Archive.prototype, "writeOrigin").mockImplementationOnce(function (this: Archive, ...args) {
    renameSync(at("archive"), at("disk"));
    mkdirSync(at("archive"));
    return writeOrigin.apply(this, args);
  });
  cleanup(() => spy.mockRestore());
  const { server } = await launch({ data: at("data") });
  await expect.poll(() => server.status().continuousBackup?.problem).toContain("Mount its disk");
  expect(readdirSync(at("archive"))).toEqual([]);
});

test("an upload does not create the folder of its chain", async () => {
  const upload = new Archive(at("archive"), undefined).write("chain/log", { type: "Entries", payloads: [] });
  await expect(upload).rejects.toThrow("ENOENT");
});

test("a move leaves no gap in the archive", async () => {
  const first = await launch({ data: at("data") });
  await ship(first, "a");
  await first.server.retire();
  await writeFile(at("file"), first.server.backup());
  await first.stop();
  expect(await restore(at("file"), "--data", at("moved"), "--move")).toMatchObject({ code: 0 });
  expect(await serveOnce("moved", "b")).toBe("a,b");
  expect(await restore(at("archive"), "--verify")).toMatchObject({ code: 0 });
  // Without the moved store's snapshot, a restore replays the entry that has retired the first one.
  for (const path of files()) if (/\/000002-.*\/snapshot-/.test(path)) rmSync(path);
  expect(await restored()).toBe("a,b");
});

test("another deployment neither restores itself nor starts from a copy, until it takes over", async () => {
  await serveOnce("data", "a");
  copy("data", "clone");
  for (const data of ["empty", "clone"])
    for (const other of [STAGING, UNNAMED]) await refused(data, "ERR_ARCHIVE_NOT_OWNED", other);
  expect(await serveOnce("data", "b")).toBe("a,b");
  const { takingOver } = await refused("empty", "ERR_ARCHIVE_NOT_OWNED", STAGING);
  await refused("empty", "ERR_ARCHIVE_NOT_OWNED", { ...takingOver, backupOwner: "third" });
  expect(await serveOnce("empty", "c", takingOver)).toBe("a,b,c");
  await refused("data", "ERR_ARCHIVE_NOT_OWNED");
  expect(await restore(at("archive"), "--list")).toEqual(saying(0, "The owner is the deployment staging"));
});

test("an older copy on a new machine is told what it lacks, and can take over", async () => {
  await serveOnce("data", "a");
  copy("data", "snapshot");
  await serveOnce("data", "b");
  const { message, takingOver } = await refused("snapshot", "ERR_ARCHIVE_NOT_OWNED", { backupOwner: "new-machine" });
  expect(message).toMatch(/lacks entries.*AUTO_RESTORE=1 BACKUP_TAKE_OVER.*give up/);
  expect(await serveOnce("snapshot", "c", takingOver)).toBe("a,c");
});

test("a start script takes over only under the recorded name", async () => {
  await serveOnce("data", "a");
  for (const [name, code] of Object.entries({ "": 2, staging: 2, production: 0 })) {
    vi.stubEnv("BACKUP_OWNER", name);
    expect(await restore(at("archive"), "--data", at("new"), "--if-empty", "--take-over")).toMatchObject({ code });
    expect(existsSync(at("archive/owner/000002"))).toBe(code === 0);
  }
});

test("a second start with a mistyped directory does not take over from an idle server", async () => {
  const first = await launch({ data: at("data") });
  await ship(first, "a");
  Object.assign(limits, { archiveEveryMs: 500 });
  await expect(launch({ data: at("typo"), address: first.address })).rejects.toThrow("at this one's address answers");
  expect(await ship(first, "b")).toBe("a,b");
});

test("a copy that has forgotten where it left the archive's history is refused", async () => {
  await serveOnce("data", "a");
  copy("data", "old");
  await serveOnce("data", "b");
  for (let count = 0; count < 70; count++) await commandsIn("old");
  await refused("old", "ERR_STORE_OUTDATED");
});

test("a program without AUTO_RESTORE gets a command for the restore, with the archive's absolute path", async () => {
  await serveOnce("data", "a");
  copy("data", "old");
  await serveOnce("data", "b");
  const continuousBackup = { to: relative(".", at("archive")), owner: "production" };
  const { message } = await start("old", { continuousBackup }).catch((error) => error);
  expect(message).toContain(`&& hawser restore ${at("archive")} --data`);
  await paste(message);
  expect(await serveOnce("old", "c")).toBe("a,b,c");
});

test("a server that finds neither its store nor its archive names both", async () => {
  await expect(launch({ data: at("data"), mustExist: true })).rejects.toMatchObject({
    code: "ERR_STORE_REPLACED",
    message: expect.stringMatching(`${RegExp.escape(at("archive"))} has no state. Mount the disks.* set CREATE_UNTIL`),
  });
});

test("an empty store does not become a second service", async () => {
  await serveOnce("data", "a");
  await refused("empty", "ERR_STORE_OUTDATED", { autoRestore: false });
  expect(await serveOnce("empty", "b")).toBe("a,b");
});

test.each(["archive", "file"])("a restore from the %s is a fork until it takes over", async (source) => {
  const started = await launch({ data: at("data") });
  await ship(started, "a");
  await writeFile(at("file"), started.server.backup());
  await started.stop();
  for (const data of ["fork", "other-fork"]) await restore(at(source), "--data", at(data));
  const { message, takingOver } = await refused("fork", "ERR_ARCHIVE_NOT_OWNED");
  expect(message).toContain("To continue the archive's history");
  expect(await serveOnce("fork", "b", takingOver)).toBe("a,b");
  expect(await serveOnce("fork", "c")).toBe("a,b,c");
  await refused("other-fork", "ERR_ARCHIVE_NOT_OWNED");
  await refused("data", "ERR_STORE_OUTDATED");
});

test("a server that still runs after a takeover stops, and uploads nothing more", async () => {
  const old = await launch({ data: at("data") });
  const client = await connect({ members: { a: old.address } });
  cleanup(() => client.close());
  await ship(old, "a");
  await restore(at("archive"), "--data", at("new"), "--take-over");
  order(client, "late").catch(() => {});
  await expect(old.server.stopped).rejects.toMatchObject({ code: "ERR_STORE_OUTDATED" });
  expect(await restored()).toBe("a");
  expect(await serveOnce("new", "b")).toBe("a,b");
});

test("a takeover at an earlier entry holds if its volume is lost before the first start", async () => {
  const first = await launch({ data: at("data") });
  await ship(first, "a");
  const index = `${first.server.appliedIndex}`;
  await ship(first, "wrong");
  await first.stop();
  await restore(at("archive"), "--data", at("lost"), "--take-over", "--at", index);
  expect(await serveOnce("empty", "b")).toBe("a,b");
  expect(await serveOnce("also-empty", "c")).toBe("a,b,c");
});

test("a restore that fails at its last file has not taken over", async () => {
  const first = await launch({ data: at("data"), backupTo: "off", backupSameDisk: undefined });
  const client = await connect({ members: { a: first.address } });
  for (let count = 0; count < 10; count++) await order(client, "a".repeat(500_000));
  await client.close();
  await first.stop();
  const { server } = await launch({ data: at("data"), backupVerifyRate: 0 });
  await until(() => server.status().continuousBackup?.ageMs === 0);
  await server.stop();
  for (const path of files()) if (path.endsWith("part-1-000002")) writeFileSync(path, "junk");
  expect(await restore(at("archive"), "--data", at("new"), "--take-over")).toMatchObject({ code: 1 });
  expect(readdirSync(at("archive/owner"))).toEqual(["000001"]);
});

test("a deployment's first name needs no takeover, but only the store that serves can set it", async () => {
  await serveOnce("data", "a", UNNAMED);
  await restore(at("archive"), "--data", at("drill"));
  for (const data of ["empty", "drill"]) await refused(data, "ERR_ARCHIVE_NOT_OWNED", STAGING);
  for (const command of "bc") await serveOnce("data", command);
  expect(readdirSync(at("archive/owner"))).toEqual(["000001", "000002"]);
  await refused("data", "ERR_ARCHIVE_NOT_OWNED", UNNAMED);
});

test.each(["has", "lacks"])(
  "a restored copy with the default name stays out of an archive that %s a record",
  async (way) => {
    await serveOnce("data", "real", UNNAMED);
    // Releases up to 0.5.0 wrote none without a name.
    if (way === "lacks") rmSync(at("archive/owner"), { recursive: true });
    await restore(at("archive"), "--data", at("drill"));
    await refused("drill", "ERR_ARCHIVE_NOT_OWNED", UNNAMED);
    await refused("empty", "ERR_STORE_OUTDATED", UNNAMED);
    expect(await serveOnce("data", "more", UNNAMED)).toBe("real,more");
    expect(await restored()).toBe("real,more");
  },
);

test("a server with the default name restores itself only with the printed code", async () => {
  const settings = { backupOwner: undefined };
  await serveOnce("data", "a", settings);
  const { message, takingOver } = await refused("empty", "ERR_ARCHIVE_NOT_OWNED", settings);
  expect(message).toContain("has no BACKUP_OWNER");
  expect(await serveOnce("empty", "b", takingOver)).toBe("a,b");
  await refused("also-empty", "ERR_ARCHIVE_NOT_OWNED", takingOver);
});

test("a damaged record fails the verification, and the owner replaces it", async () => {
  await serveOnce("data", "a");
  writeFileSync(at("archive/owner/000001"), "junk");
  expect(await restore(at("archive"), "--verify")).toEqual(saying(1, "damaged: owner/000001"));
  await refused("empty", "ERR_ARCHIVE_NOT_OWNED");
  await serveOnce("data", "b");
  expect(await restore(at("archive"), "--verify")).toMatchObject({ code: 0 });
  expect(await serveOnce("empty", "c")).toBe("a,b,c");
});

test("the owner stays the owner after it has accepted a divergence", async () => {
  const first = await launch({ data: at("data") }, { snapshotAtStop: false });
  await ship(first, "a");
  await first.stop();
  const changed = () => ({ stateMachine: { ...desk({ version: 1 }), apply: () => bytes("{}") } });
  const { message } = await launch({ data: at("data") }, changed()).catch((error) => error);
  const acceptDivergence = Number(/ACCEPT_DIVERGENCE=(\d+)/.exec(message)?.[1]);
  const second = await launch({ data: at("data"), acceptDivergence }, changed());
  await ship(second, "ignored");
  await second.stop();
  expect(await serveOnce("data", "b")).toBe("b");
});

test("of several takeovers at once, one wins", async () => {
  const archive = new Archive(at("archive"), undefined);
  const before = await archive.ownerRecord();
  const store = { deployment: "production", storeId: crypto.randomUUID(), index: 1, epoch: 1, deposed: [] };
  const outcomes = await Promise.allSettled(Array.from({ length: 8 }, () => archive.replaceOwner(before, store)));
  const won = outcomes.filter((outcome) => outcome.status === "fulfilled");
  expect(won.map(({ value }) => value)).toEqual([await archive.ownerRecord()]);
  expect(readdirSync(at("archive/owner"))).toEqual(["000001"]);
});

test.each(["shop@%m", "$(NAMESPACE)/shop"])("the unexpanded name %s is refused", async (backupOwner) => {
  await refused("data", "ERR_INVALID_ARGUMENT", { backupOwner });
});

test("the parts of a snapshot that never got complete leave the archive", async () => {
  for (const command of "ab") await serveOnce("data", command);
  rmSync(files().find((path) => /000002-.*\/snapshot-/.test(path)) ?? "");
  await serveOnce("data", "c");
  expect(files().flatMap((path) => /archive\/0*(\d+)-.*\/part-/.exec(path)?.[1] ?? [])).toEqual(["1", "4", "6"]);
  expect(await restore(at("archive"), "--verify")).toMatchObject({ code: 0 });
});

describeWithEtcd("a cluster", () => {
  async function newCluster() {
    const etcd = (await startEtcd(1)).endpoints.join();
    const addresses = { a: `tcp://127.0.0.1:${await freePort()}`, b: `tcp://127.0.0.1:${await freePort()}` };
    const members = `a=${addresses.a},b=${addresses.b}`;
    return (member: "a" | "b", more = {}) => launch({ etcd, members, member, address: addresses[member], ...more });
  }

  test("gets its name in a rolling restart, and no member serves after a takeover", async () => {
    Object.assign(limits, { archiveLookMs: 20 });
    const join = await newCluster();
    const unnamed = await join("a", UNNAMED);
    await ship(unnamed, "a");
    const named = await join("b");
    await unnamed.server.moveLeadership();
    await ship(named, "b");
    await unnamed.stop();
    await until(() => named.server.leadership.role === "leader");
    await ship(named, "c");
    const message = expect.stringContaining("needs its own ETCD or ETCD_PREFIX, MEMBERS and CURVE_KEYS");
    await expect(join("a", STAGING)).rejects.toMatchObject({ code: "ERR_ARCHIVE_NOT_OWNED", message });
    const follower = await join("a");
    await restore(at("archive"), "--data", at("new"), "--take-over");
    for (const { server } of [named, follower])
      await expect(server.stopped).rejects.toMatchObject({ code: "ERR_STORE_OUTDATED" });
    await expect(join("b")).rejects.toMatchObject({ code: "ERR_STORE_OUTDATED" });
    expect(await serveOnce("new", "d")).toBe("a,b,c,d");
  });
});
