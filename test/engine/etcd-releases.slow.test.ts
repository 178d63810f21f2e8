import { mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Readable } from "node:stream";
import { connect } from "hawser/client";
import {
  limits,
  type Server,
  type ServerOptions,
  type ServerReport,
  type StateMachine,
  startServer,
} from "hawser/server";
import { etcdEngine } from "hawser/server/etcd";
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from "vitest";
import { type EtcdCluster, freePorts, startEtcdCluster } from "../../examples/cluster/etcd-process.ts";
import { decodeFileMessage } from "../../generated/member-snapshots/codec.ts";
import { administer, base64, describeWithEtcd, newPrefix } from "../support/real-etcd.ts";

// Tests new releases of a state machine, and members that diverge, on three servers.

describeWithEtcd("releases on a cluster", () => {
  const normal = { ...limits };
  let etcd: EtcdCluster;
  beforeAll(async () => {
    // On a busy machine etcd's answers can miss their short deadlines for seconds, which would count as a failed snapshot.
    Object.assign(limits, { readNotesEveryMs: 50, etcdAttemptTimeoutMs: 5_000, etcdSettleTimeoutMs: 120_000 });
    etcd = await startEtcdCluster(1);
  });
  afterAll(async () => {
    Object.assign(limits, normal);
    await etcd?.end();
  });

  describe.each(["etcd", "disks"] as const)("with snapshots in %s", (place) => {
    test("a follower that diverges stops, and gets the leader's state at its next start", async () => {
      const cluster = await newCluster(place);
      await cluster.start("a", till({ version: 1 }));
      await cluster.leader();
      const wrong = await cluster.start("b", till({ version: 1 }, 7));
      expect(await cluster.pay()).toBe("10");
      await expect(wrong.stopped).rejects.toMatchObject({ code: "ERR_DIVERGED" });
      await expect.poll(() => cluster.reported("memberDiverged")).toMatchObject([{ memberId: "b" }]);
      const leader = await cluster.leader();
      // This only waits for the snapshot that the leader takes by itself, because no entry has changed the state since.
      await leader.snapshot();
      const healed = till({ version: 1 }, 7);
      await cluster.start("b", healed);
      expect(totalOf(healed)).toBe("10");
    });

    test("a follower without a version stops too, and passes nothing on", async () => {
      const { cluster, wrong } = await withDivergedMember(place);
      await expect(wrong.stopped).rejects.toMatchObject({ code: "ERR_DIVERGED" });
      await cluster.stop("b");
      await cluster.stop("a");
      await cluster.start("a", till());
      expect(await cluster.pay()).toBe("20");
      const healed = till();
      await cluster.start("c", healed);
      expect(totalOf(healed)).toBe("20");
      expect(cluster.reported("snapshotFailed")).toEqual([]);
    });

    test.each(["together", "the leader first", "the leader last"])(
      "after all have stopped, %s, a new version needs no old behaviour",
      async (order) => {
        // A busy machine must not turn this small state into a large one, for which the leader does not wait.
        change({ handOverSnapshotTimeoutMs: 60_000 });
        const cluster = await newCluster(place);
        const servers = await Promise.all(NAMES.map((name) => cluster.start(name, till({ version: 1 }))));
        expect(await cluster.pay()).toBe("10");
        const leader = await cluster.leader();
        await expect.poll(() => servers.map((each) => each.appliedIndex - leader.appliedIndex)).toEqual([0, 0, 0]);
        const others = servers.filter((server) => server !== leader);
        if (order === "together") await Promise.all(servers.map((server) => server.stop()));
        for (const server of order === "the leader last" ? [...others, leader] : [leader, ...others])
          await server.stop();
        await Promise.all(NAMES.map((name) => cluster.start(name, till({ version: 2 }))));
        expect(await cluster.pay()).toBe("30");
        expect([...cluster.reported("snapshotFailed"), ...cluster.reported("diverged")]).toEqual([]);
      },
    );

    test("a rolling upgrade switches at one entry when all members can, and can be taken back", async () => {
      const cluster = await newCluster(place);
      const roll = async (names: readonly string[], versions: Partial<StateMachine>) => {
        for (const name of names) await cluster.start(name, till(versions));
      };
      await roll(NAMES, { version: 1 });
      await cluster.pay();
      await roll(["a", "b"], { version: 2, oldestVersion: 1 });
      expect(await cluster.pay()).toBe("20");
      await expect((await cluster.leader()).upgrade({ version: 2 })).rejects.toThrow(
        /c cannot run it|cannot run version/,
      );
      await roll(["c"], { version: 2, oldestVersion: 1 });
      await (await cluster.leader()).upgrade();
      expect(await cluster.pay()).toBe("40");
      await (await cluster.leader()).upgrade({ version: 1 });
      await roll(NAMES, { version: 1 });
      expect(await cluster.pay()).toBe("50");
      expect([...cluster.reported("snapshotFailed"), ...cluster.reported("diverged")]).toEqual([]);
    });

    test.each([true, false])(
      "a leader hands over although its last snapshot takes long (with a client: %s)",
      async (hasClient) => {
        const cluster = await newCluster(place);
        let finish = () => {};
        const finished = new Promise<void>((resolve) => {
          finish = resolve;
        });
        async function* snapshot(): AsyncGenerator<Uint8Array> {
          await finished;
          yield Buffer.from("10");
        }
        const old = await cluster.start("a", till({ version: 1, snapshot }));
        await cluster.leader();
        const next = await cluster.start("b", till({ version: 1 }));
        await cluster.pay();
        await using _client = hasClient ? await connect({ members: cluster.members }) : undefined;
        // With these limits a stop that waits for the snapshot would never hand over.
        change({ stopSnapshotTimeoutMs: 3_600_000, snapshotSilenceMaxMs: 3_600_000 });
        onTestFinished(finish);
        const stopped = old.stop();
        await expect.poll(() => next.leadership.role).toBe("leader");
        expect(await cluster.pay()).toBe("20");
        finish();
        await stopped;
      },
    );
  });

  test("a member that diverges deletes the snapshots with its wrong state, and a new member gets the right one", async () => {
    // The wrong member stores a snapshot after each entry, so it has one before the check of that entry arrives.
    change({ lastCheckAfterMs: 3_600_000 });
    const cluster = await threeMembers("disks", { snapshotEntries: 1 });
    await using client = await connect({ members: cluster.members });
    await client.submit(Buffer.of());
    const wrong = cluster.server("c");
    await expect.poll(() => wrong.appliedIndex).toBe(cluster.server("a").appliedIndex);
    const { index } = await wrong.snapshot();
    expect(cluster.snapshotIndexes("c")).toContain(index);
    await client.submit(Buffer.of());
    await expect.poll(() => wrong.status().divergedIndex).toBe(index);
    await expect.poll(() => cluster.snapshotIndexes("c").filter((each) => each >= index)).toEqual([]);
    await cluster.server("a").snapshot();
    await cluster.wipe("b");
    const fresh = till();
    await cluster.start("b", fresh);
    expect(totalOf(fresh)).toBe("20");
    expect(cluster.reported("snapshotFailed")).toEqual([]);
  });

  test("a leader whose last snapshot outlasts its hand-over raises no alarm", async () => {
    const cluster = await newCluster("etcd");
    const engine = etcdEngine({ endpoints: etcd.endpoints, prefix: cluster.prefix, memberId: "a" });
    const save = engine.saveSnapshot.bind(engine);
    // The whole state is read in time, as a large one is, and only its writing takes long.
    engine.saveSnapshot = async (index, chunks) => {
      const read = await Readable.from(chunks).toArray();
      await expect.poll(() => engine.leadership.role).toBe("follower");
      return save(index, Readable.from(read));
    };
    const leader = await cluster.start("a", till({ version: 1 }), { engine });
    await cluster.leader();
    await cluster.start("b", till({ version: 1 }));
    await using client = await connect({ members: cluster.members });
    await client.submit(Buffer.of());
    await leader.stop();
    expect(cluster.reported("snapshotFailed")).toEqual([]);
    expect(cluster.reported("snapshotSkipped")).toHaveLength(1);
  });

  test("a leader that began with the newest snapshot needs no other one for a member that has diverged", async () => {
    const { cluster } = await withDivergedMember("etcd");
    await cluster.stop("b");
    await (await connect({ members: cluster.members })).close();
    await cluster.stop("a");
    const next = await cluster.start("b", till());
    await expect.poll(() => cluster.reported("memberDiverged").length).toBeGreaterThan(1);
    await next.snapshot();
    await next.stop();
    expect(cluster.reported("snapshotFailed")).toEqual([]);
  });

  test("an upgrade without a version fails while the leader is the member with the old code", async () => {
    const cluster = await newCluster("etcd");
    const leader = await cluster.start("a", till({ version: 1 }));
    await cluster.leader();
    for (const name of ["b", "c"]) await cluster.start(name, till({ version: 2, oldestVersion: 1 }));
    await expect(leader.upgrade()).rejects.toMatchObject({
      code: "ERR_MEMBERS_NOT_READY",
      message: expect.stringContaining("b has version 2"),
    });
    expect(await leader.upgrade({ version: 1 })).toMatchObject({ version: 1 });
  });

  test("a member that stopped before the others gets another one's snapshot", async () => {
    const cluster = await newCluster("disks");
    const [first, ...others] = await Promise.all(NAMES.map((name) => cluster.start(name, till({ version: 1 }))));
    await first?.stop();
    await cluster.pay();
    const leader = await cluster.leader();
    await expect.poll(() => others.map((each) => each.appliedIndex - leader.appliedIndex)).toEqual([0, 0]);
    await Promise.all(others.map((server) => server.stop()));
    await Promise.all(["b", "c"].map((name) => cluster.start(name, till({ version: 2 }))));
    const machine = till({ version: 2 });
    await cluster.start("a", machine);
    expect(totalOf(machine)).toBe("10");
  });

  test("a member of a former store leaves no note in an emptied etcd", async () => {
    const prefix = newPrefix();
    const engine = etcdEngine({ endpoints: etcd.endpoints, prefix, memberId: "ä/1" });
    onTestFinished(() => engine.stop());
    await engine.start({ onEntry() {}, onLeadership() {}, async onSnapshot() {}, onFatal() {} });
    await engine.notes?.post(Buffer.from("x"));
    expect(await engine.notes?.read()).toEqual(new Map([["ä/1", Buffer.from("x")]]));
    const range = { key: base64(prefix), range_end: base64(`${prefix}~`) };
    await administer(etcd.endpoints[0] ?? "", "kv/deleterange", range);
    // The engine may have noticed the loss by now, and ended.
    await engine.notes?.post(Buffer.from("y")).catch(() => {});
    expect(await administer(etcd.endpoints[0] ?? "", "kv/range", range)).not.toHaveProperty("kvs");
  });

  /** Changes limits until the end of the test. */
  function change(changed: Partial<typeof limits>): void {
    const before = { ...limits };
    Object.assign(limits, changed);
    onTestFinished(() => void Object.assign(limits, before));
  }

  /** Starts three members without a version. a leads, and c adds 7 too much. */
  async function threeMembers(place: "etcd" | "disks", optionsOfC: Partial<ServerOptions> = {}) {
    const cluster = await newCluster(place);
    await cluster.start("a", till());
    await cluster.leader();
    await cluster.start("b", till());
    await cluster.start("c", till({}, 7), optionsOfC);
    return cluster;
  }

  async function withDivergedMember(place: "etcd" | "disks") {
    const cluster = await threeMembers(place);
    await cluster.pay();
    await expect.poll(() => cluster.reported("memberDiverged")).toMatchObject([{ memberId: "c" }]);
    return { cluster, wrong: cluster.server("c") };
  }

  async function newCluster(place: "etcd" | "disks") {
    const prefix = newPrefix();
    const directory = mkdtempSync(join(tmpdir(), "hawser-releases-"));
    const ports = await freePorts(NAMES.length);
    const members = Object.fromEntries(NAMES.map((name, at) => [name, `tcp://127.0.0.1:${ports[at]}`]));
    const servers = new Map<string, Server>();
    const reports: ServerReport[] = [];
    onTestFinished(async () => {
      await Promise.all([...servers.values()].map((server) => server.stop()));
      rmSync(directory, { recursive: true });
    });
    const leaders = () => [...servers.values()].filter(({ leadership }) => leadership.role === "leader");
    return {
      members,
      prefix,
      server: (memberId: string) => servers.get(memberId) as Server,
      stop: (memberId: string) => servers.get(memberId)?.stop(),
      async wipe(memberId: string): Promise<void> {
        await servers.get(memberId)?.stop();
        rmSync(join(directory, memberId), { recursive: true });
      },
      snapshotIndexes: (memberId: string) =>
        readdirSync(join(directory, memberId))
          .filter((name) => name.endsWith(".manifest"))
          .map((name) => decodeFileMessage(readFileSync(join(directory, memberId, name))).message)
          .flatMap((message) => ("index" in message ? message.index : [])),
      reported: (type: ServerReport["type"]) => reports.filter((report) => report.type === type),
      /** Stops the member if it runs, and starts it with this code. */
      async start(memberId: string, stateMachine: StateMachine, more: Partial<ServerOptions> = {}): Promise<Server> {
        await servers.get(memberId)?.stop();
        const own = { directory: join(directory, memberId), address: "http://127.0.0.1:0", inEtcd: false };
        const snapshots = place === "disks" ? own : undefined;
        // A long time, so that a busy machine does not change the leader in the middle of a test.
        const engine = etcdEngine({
          endpoints: etcd.endpoints,
          prefix,
          memberId,
          snapshots,
          electionTimeoutMs: ELECTION_TIMEOUT_MS,
        });
        const onReport = (report: ServerReport) => reports.push(report);
        const server = await startServer({
          memberId,
          address: members[memberId] ?? "",
          members,
          engine,
          stateMachine,
          onReport,
          ...more,
        });
        servers.set(memberId, server);
        return server;
      },
      async leader(): Promise<Server> {
        await expect.poll(leaders).toHaveLength(1);
        return leaders()[0] as Server;
      },
      /** Sends one command in a session of its own, and returns the total. */
      async pay(): Promise<string> {
        await using client = await connect({ members, connectTimeoutMs: 300_000 });
        return Buffer.from(await client.submit(Buffer.of())).toString();
      },
    };
  }
});

/** A till that takes 10 for each command in version 1, and 20 in version 2. `mistake`: what wrong code adds to that. */
function till(more: Partial<StateMachine> = {}, mistake = 0): StateMachine {
  let total = 0;
  const told = () => Buffer.from(String(total));
  return {
    apply(_command, { version }) {
      total += 10 * version + mistake;
      return told();
    },
    query: told,
    snapshot: () => [told()],
    async restore(chunks) {
      for await (const chunk of chunks) total = Number(Buffer.from(chunk).toString());
    },
    ...more,
  };
}

function totalOf(machine: StateMachine): string {
  return String((machine.query as () => Uint8Array)());
}

const ELECTION_TIMEOUT_MS = 10_000;
const NAMES: readonly string[] = ["a", "b", "c"];
