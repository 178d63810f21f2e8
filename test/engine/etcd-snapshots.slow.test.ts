import { cpSync, readdirSync, renameSync, rmSync } from "node:fs";
import { readFile, truncate, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { afterAll, beforeAll, expect, onTestFinished, test } from "vitest";
import { type EtcdCluster, startEtcdCluster } from "../../examples/cluster/etcd-process.ts";
import { limits } from "../../runtime/limits.ts";
import type { LoadProgress } from "../../runtime/storage/engine/consensus.ts";
import { decodeCopyRecord } from "../../runtime/storage/engine/etcd/store/copy-records.ts";
import { copyStore } from "../support/copy-store.ts";
import { newDirectory } from "../support/directories.ts";
import { type DiskCall, disturbDisk } from "../support/disk-faults.ts";
import { administer, base64, describeWithEtcd, newPrefix } from "../support/real-etcd.ts";
import { payloadsOf } from "./data-directory.ts";
import { leaderOf, leading, type StartedMember, startMember } from "./etcd-members.ts";
import { bytes, Recorder, rejectionOf } from "./recorder.ts";

// Tests snapshots on the members' own disks: the promises, the log that is cut, and members that get a snapshot.

describeWithEtcd("snapshots on the members' disks", () => {
  const normal = { ...limits };
  let etcd: EtcdCluster;
  beforeAll(async () => {
    Object.assign(limits, { etcdCutIntervalMs: 50, etcdCopyRetryMs: 50 });
    etcd = await startEtcdCluster(1);
  });
  afterAll(async () => {
    Object.assign(limits, normal);
    await etcd?.end();
  });

  test("two members have what the log no longer has; a new member and one with an empty disk get it there", async () => {
    const service = newService();
    const members = await Promise.all(["a", "b", "c"].map((memberId) => service.start(memberId, false)));
    const leader = await leaderOf(members);
    await round(leader, members, "first", 30);
    await round(leader, members, "second", 20);
    // The piece before the last snapshot stays for members that were away for a short time.
    await service.until("log/", (keys) => keys[0] === "log/0000000000000031");
    expect(await service.keys("chunk/")).toEqual([]);

    const late = await service.start("d", false);
    expect(loadedBy(late)).toEqual(["snapshot 51", "entry 52"]);
    expect(late.application.payloads).toEqual(leader.application.payloads);

    const [follower] = members.filter((member) => member !== leader);
    if (follower === undefined) throw new Error("there is no follower");
    const { memberId } = follower;
    await follower.engine.stop();
    await propose(leader, ["meanwhile"]);
    const again = await service.start(memberId, false);
    expect(loadedBy(again)).toEqual(["snapshot 51", "entry 52", "entry 53"]);
    expect(again.application.payloads).toEqual(leader.application.payloads);

    await again.engine.stop();
    rmSync(service.directoryOf(memberId), { recursive: true });
    const robbed = await service.start(memberId, false);
    expect(robbed.application.payloads).toEqual(leader.application.payloads);
    await service.until("snapshots/", (keys) => keys.length === 4);
  });

  test("a state that is too long for etcd gets to a new member", async () => {
    const service = newService();
    const members = await Promise.all(["a", "b"].map((memberId) => service.start(memberId, false)));
    const leader = await leaderOf(members);
    const chunk = Buffer.alloc(1024 * 1024, "x");
    Object.assign(limits, { etcdSnapshotBytesMax: 3 * chunk.length });
    onTestFinished(() => void Object.assign(limits, { etcdSnapshotBytesMax: normal.etcdSnapshotBytesMax }));
    const count = limits.etcdSnapshotBytesMax / chunk.length + 1;
    async function* chunks(): AsyncGenerator<Uint8Array> {
      for (let number = 0; number < count; number++) yield chunk;
    }
    for (const name of ["first", "second"]) await round(leader, members, name, 1, chunks);
    await service.until("log/", (keys) => keys[0] === "log/0000000000000002");
    const late = await service.start("c", false);
    expect(loadedBy(late)).toEqual(["snapshot 3", "entry 4"]);
    expect(late.application.payloads).toHaveLength(count + 1);
    expect(late.application.payloads[count - 1]?.length).toBe(chunk.length);
  });

  test("a damaged file is never loaded; the member gets another copy", async () => {
    const service = newService();
    const members = await Promise.all(["a", "b", "c"].map((memberId) => service.start(memberId, false)));
    const leader = await leaderOf(members);
    for (const name of ["first", "second", "third"]) await round(leader, members, name, 10);
    await service.until("log/", (keys) => keys[0] === "log/0000000000000022");
    const [victim] = members.filter((member) => member !== leader);
    if (victim === undefined) throw new Error("there is no follower");
    await victim.engine.stop();
    await damage(service.directoryOf(victim.memberId));
    const again = await service.start(victim.memberId, false);
    expect(again.application.payloads).toEqual(leader.application.payloads);
    expect(service.reports).toContainEqual({ type: "snapshotDamaged", index: 32 });
  });

  test("without a member that has the snapshot, a start fails and says whose is missing", async () => {
    const service = newService();
    const members = await Promise.all(["a", "b"].map((memberId) => service.start(memberId, false)));
    const leader = await leaderOf(members);
    for (const name of ["first", "second", "third"]) await round(leader, members, name, 10);
    await service.until("log/", (keys) => keys[0] !== "log/0000000000000001");
    for (const { engine } of members) await engine.stop();
    const application = new Recorder();
    const error = await rejectionOf(service.start("c", false, impatient(application)));
    expect(error).toMatchObject({ code: "ERR_SNAPSHOT_MISSING" });
    expect(error.message).toMatch(/cannot give it: a \(http:.*ECONNREFUSED.*\), b \(http:/);
    expect(application.payloads).toEqual([]);
    // A truncated file does not count either.
    const directory = service.directoryOf("a");
    for (const name of readdirSync(directory)) if (name.endsWith(".parts")) await truncate(join(directory, name), 5);
    await service.start("b", false);
    const again = await service.start("a", false);
    expect(again.application.payloads).toEqual(leader.application.payloads);
  });

  test("when all disks are lost, the state comes back from a copy of any member's directory", async () => {
    const service = newService();
    const members = await Promise.all(["a", "b"].map((memberId) => service.start(memberId, false)));
    const leader = await leaderOf(members);
    for (const name of ["first", "second", "third"]) await round(leader, members, name, 10);
    await service.until("log/", (keys) => keys[0] === "log/0000000000000022");
    const backup = service.directoryOf("backup");
    copyStore(service.directoryOf("a"), backup);
    for (const { engine, memberId } of members) {
      await engine.stop();
      rmSync(service.directoryOf(memberId), { recursive: true });
    }
    const starts = ["a", "b"].map((memberId) => service.start(memberId, false, impatient(new Recorder())));
    const errors = await Promise.all(starts.map(rejectionOf));
    expect(errors.map(({ code }) => code)).toEqual(["ERR_SNAPSHOT_MISSING", "ERR_SNAPSHOT_MISSING"]);
    cpSync(backup, service.directoryOf("b"), { recursive: true });
    const back = await service.start("b", false);
    expect(back.application.payloads).toEqual(leader.application.payloads);
    expect((await service.start("a", false)).application.payloads).toEqual(leader.application.payloads);
  });

  test("a store with snapshots in etcd moves to the members' disks, and back", async () => {
    const service = newService();
    const old = await service.start("old", "no directory");
    await leading(old);
    await propose(old, payloadsOf("old", 20));
    await save(old);
    const members = await Promise.all(["a", "b"].map((memberId) => service.start(memberId, undefined)));
    await old.engine.stop();
    let leader = await leaderOf(members);
    await round(leader, members, "both", 10);
    // A member without a directory still finds everything in etcd.
    const follower = await service.start("old", "no directory");
    expect(follower.application.payloads).toEqual(leader.application.payloads);
    expect(await service.keys("chunk/")).toHaveLength(1);

    for (const { engine } of members) await engine.stop();
    await follower.engine.stop();
    const moved = await Promise.all(["a", "b"].map((memberId) => service.start(memberId, false)));
    leader = await leaderOf(moved);
    await service.until("chunk/", (keys) => keys.length === 0);
    for (const name of ["first", "second"]) await round(leader, moved, name, 10);
    expect(await rejectionOf(service.start("old", "no directory"))).toMatchObject({ code: "ERR_STORE_VERSION" });

    for (const { engine } of moved) await engine.stop();
    const back = await service.start("a", true);
    await leading(back);
    await propose(back, ["back"]);
    await save(back);
    const last = await service.start("old", "no directory");
    expect(last.application.payloads).toEqual(back.application.payloads);
  });

  /** Three members whose newest snapshots are of entries 12, 14 and 16. They have stopped, and the log begins after 10. */
  async function stoppedWithDifferentSnapshots() {
    const service = newService();
    const members = await Promise.all(["a", "b", "c"].map((memberId) => service.start(memberId, false)));
    const leader = await leaderOf(members);
    await round(leader, members, "first", 10);
    await service.until("snapshots/", (keys) => keys.length === 3);
    for (const member of members) await round(leader, [member], member.memberId, 1);
    await service.until("log/", (keys) => keys[0] === "log/0000000000000011");
    await expect.poll(() => service.promised()).toEqual({ a: 12, b: 14, c: 16 });
    for (const { engine } of members) await engine.stop();
    /** Runs `act` while a member has an empty directory, as when its volume is not mounted. */
    const unmounted = async (memberId: string, act: () => Promise<unknown>) => {
      renameSync(service.directoryOf(memberId), service.directoryOf("volume"));
      await act();
      rmSync(service.directoryOf(memberId), { recursive: true });
      renameSync(service.directoryOf("volume"), service.directoryOf(memberId));
    };
    return { service, unmounted, payloads: leader.application.payloads };
  }

  test("a snapshot is still accepted after a start with an empty directory", async () => {
    const { service, unmounted, payloads } = await stoppedWithDifferentSnapshots();
    await unmounted("a", async () => {
      const error = await rejectionOf(service.start("a", false, impatient(new Recorder())));
      expect(error).toMatchObject({ code: "ERR_SNAPSHOT_MISSING" });
    });
    expect((await service.start("a", false)).application.payloads).toEqual(payloads);
  });

  test("a snapshot is still accepted after its member has fetched and promised an older one", async () => {
    const { service, unmounted, payloads } = await stoppedWithDifferentSnapshots();
    await unmounted("c", async () => {
      const members = [await service.start("a", false), await service.start("c", false)];
      await expect.poll(() => service.promised()).toMatchObject({ c: 12 });
      for (const { engine } of members) await engine.stop();
    });
    const back = await service.start("c", false);
    expect([loadedBy(back)[0], back.application.payloads]).toEqual(["snapshot 16", payloads]);
    await service.until("snapshots/", (keys) => keys.length === 3);
  });

  test("the log is not cut on the word of members that have stopped, and the leader says so", async () => {
    const { service } = await stoppedWithDifferentSnapshots();
    const application = new Recorder();
    const alone = await service.start("a", false, application);
    await leading(alone);
    await round(alone, [alone], "alone", 3);
    await expect.poll(() => service.promised()).toMatchObject({ a: 20 });
    await expect
      .poll(() => application.reports.at(-1))
      .toMatchObject({ problem: expect.stringMatching(/confirm.*c \(.*ECONNREFUSED/) });
    expect(alone.engine.figures?.()).toMatchObject({ lacksCopies: true });
    expect((await service.keys("log/"))[0]).toBe("log/0000000000000011");
    await service.start("b", false);
    await service.until("log/", (keys) => keys[0] === "log/0000000000000013");
    expect(alone.engine.figures?.()).toMatchObject({ lacksCopies: false });
  });

  test("running members find their files damaged, withdraw them, and write new ones for a new member", async () => {
    const service = newService();
    const applications = [new Recorder(), new Recorder()];
    const members = await Promise.all(applications.map((each, at) => service.start(`m${at}`, false, each)));
    const leader = await leaderOf(members);
    for (const name of ["first", "second"]) await round(leader, members, name, 10);
    await service.until("log/", (keys) => keys[0] === "log/0000000000000011");
    await expect.poll(() => service.promised()).toEqual({ m0: 21, m1: 21 });
    const asked = applications.map(
      (each) => new Promise((requestSnapshot) => Object.assign(each, { requestSnapshot })),
    );
    for (const { memberId } of members) await damage(service.directoryOf(memberId));
    await Promise.all(asked);
    for (const { reports } of applications) expect(reports).toContainEqual({ type: "snapshotDamaged", index: 21 });
    await expect.poll(() => service.promised()).toEqual({});
    const steps: string[] = [];
    const application = Object.assign(new Recorder(), { onProgress: ({ step }: LoadProgress) => steps.push(step) });
    const late = service.start("late", false, application);
    await expect
      .poll(() => application.reports)
      .toMatchObject([{ type: "snapshotMissing", problem: expect.stringMatching(/lost.*m0, m1/) }]);
    await round(leader, members, "again", 1);
    await late;
    await application.until(() => application.payloads.includes("after again"));
    expect(application.payloads).toEqual(leader.application.payloads);
    expect(steps).toEqual(["fetching", "checking"]);
  });

  test.each<[DiskCall, string, string]>([
    ["write", "ENOSPC", "new"],
    ["flush", "EIO", "new"],
    ["open", "EMFILE", "b"],
  ])("a start whose disk fails each %s with %s says so at once, and ends", async (failing, code, memberId) => {
    const { service, payloads } = await stoppedWithDifferentSnapshots();
    await service.start("a", false);
    const directory = service.directoryOf(memberId);
    let isFailing = true;
    disturbDisk(directory, (call) => (isFailing && call === failing ? code : undefined));
    const application = impatient(new Recorder());
    const error = await rejectionOf(service.start(memberId, false, application));
    expect(error).toMatchObject({ code: "ERR_DATA_DIRECTORY_UNUSABLE" });
    for (const words of [code, directory]) expect(error.message).toContain(words);
    expect(application.reports.filter(({ type }) => type !== "engineProblem")).toMatchObject([
      { type: "snapshotMissing", problem: expect.stringContaining(code) },
    ]);
    isFailing = false;
    expect((await service.start(memberId, false)).application.payloads).toEqual(payloads);
  });

  test("the limit of snapshots is measured after a failure too", async () => {
    Object.assign(limits, { etcdCutIntervalMs: 3_600_000 });
    onTestFinished(() => void Object.assign(limits, { etcdCutIntervalMs: 50 }));
    const service = newService();
    const member = await service.start("a", false);
    await leading(member);
    await propose(member, ["x"]);
    expect(member.engine.snapshotBytesMax).toBeGreaterThan(0);
    rmSync(service.directoryOf("a"), { recursive: true });
    expect(await rejectionOf(save(member))).toMatchObject({ code: "ENOENT" });
    expect(member.engine.snapshotBytesMax).toBe(0);
  });

  /** A service with a directory for each member. */
  function newService() {
    const prefix = newPrefix();
    const directory = newDirectory();
    const reports: unknown[] = [];
    const keys = async (below: string): Promise<readonly string[]> => {
      const range = { key: base64(`${prefix}${below}`), range_end: base64(`${prefix}${below}~`), keys_only: true };
      const { kvs = [] } = (await administer(etcd.endpoints[0] ?? "", "kv/range", range)) as {
        readonly kvs?: readonly { readonly key: string }[];
      };
      return kvs.map(({ key }) => Buffer.from(key, "base64").toString().slice(prefix.length));
    };
    const directoryOf = (memberId: string) => join(directory, memberId);
    return {
      reports,
      keys,
      directoryOf,
      /** The index of the snapshot that each member promises. */
      async promised(): Promise<Readonly<Record<string, number>>> {
        const below = `${prefix}snapshots/`;
        const range = { key: base64(below), range_end: base64(`${below}~`) };
        const { kvs = [] } = (await administer(etcd.endpoints[0] ?? "", "kv/range", range)) as {
          readonly kvs?: readonly { readonly key: string; readonly value: string }[];
        };
        const promises = kvs.flatMap(({ key, value }) => {
          const record = decodeCopyRecord(Buffer.from(value, "base64"));
          const memberId = Buffer.from(key, "base64").toString().slice(below.length);
          return record.type === "copy" && !record.isLost ? [[memberId, record.index]] : [];
        });
        return Object.fromEntries(promises);
      },
      start(
        memberId: string,
        inEtcd: boolean | undefined | "no directory",
        application?: Recorder,
      ): Promise<StartedMember> {
        // An earlier start may have been `impatient`.
        Object.assign(limits, { etcdStartTimeoutMs: normal.etcdStartTimeoutMs });
        const onReport = (report: unknown) => void reports.push(report);
        const options = { endpoints: etcd.endpoints, prefix, memberId, onReport };
        if (inEtcd === "no directory") return startMember(options, application);
        const snapshots = { directory: directoryOf(memberId), address: "http://127.0.0.1:0", inEtcd };
        return startMember({ ...options, snapshots }, application);
      },
      async until(below: string, holds: (found: readonly string[]) => boolean): Promise<void> {
        await expect.poll(async () => holds(await keys(below))).toBe(true);
      },
    };
  }
});

/** Lets a start end soon after it has reported that it lacks a snapshot. Until then it has its whole time. */
function impatient(application: Recorder): Recorder {
  application.onReport = (report) => {
    application.reports.push(report);
    if (report.type === "snapshotMissing") Object.assign(limits, { etcdStartTimeoutMs: 300 });
  };
  return application;
}

/** Changes one bit in each snapshot of a directory. */
async function damage(directory: string): Promise<void> {
  for (const name of readdirSync(directory).filter((each) => each.endsWith(".parts"))) {
    const content = await readFile(join(directory, name));
    content[content.length - 1] = (content.at(-1) ?? 0) ^ 1;
    await writeFile(join(directory, name), content);
  }
}

/** The snapshot and the entries that a member's application has got. */
function loadedBy({ application }: StartedMember): readonly string[] {
  return application.events.filter((event) => /^(snapshot|entry) /.test(event));
}

/** Proposes entries, saves a snapshot on every member, and proposes one more entry, after which the snapshots count. */
async function round(
  leader: StartedMember,
  members: readonly StartedMember[],
  name: string,
  count: number,
  chunks?: () => AsyncIterable<Uint8Array>,
): Promise<void> {
  await propose(leader, payloadsOf(name, count));
  const { length } = leader.application.payloads;
  await Promise.all(members.map(({ application }) => application.until(() => application.payloads.length === length)));
  await Promise.all(members.map((member) => save(member, chunks)));
  await propose(leader, [`after ${name}`]);
}

async function propose({ engine }: StartedMember, payloads: readonly string[]): Promise<void> {
  await Promise.all(payloads.map((payload) => engine.propose(bytes(payload))));
  await engine.readBarrier();
}

async function save(
  { engine, application }: StartedMember,
  chunks: () => AsyncIterable<Uint8Array> = () => application.chunks(),
): Promise<void> {
  await engine.saveSnapshot(application.payloads.length, chunks());
}
