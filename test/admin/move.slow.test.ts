import { connect } from "hawser/client";
import { type ConsensusEngine, limits, type ServerOptions } from "hawser/server";
import { etcdEngine } from "hawser/server/etcd";
import { lmdbEngine } from "hawser/server/lmdb";
import { expect, test } from "vitest";
import { cleanup, open, type Served, serve } from "../support/admin-stage.ts";
import { Certificates, pemOf } from "../support/certificates.ts";
import { freePort } from "../support/child-server.ts";
import { bytes, desk, text } from "../support/desk.ts";
import { operator, operatorToken, order } from "../support/operator-stage.ts";
import { administer, base64, describeWithEtcd, enableUsers, newPrefix, startEtcd } from "../support/real-etcd.ts";
import { writeSecret } from "../support/secret-file.ts";

const start = (memberId: string, engine: ConsensusEngine, more: Partial<ServerOptions> = {}) =>
  serve({ operatorToken }, { memberId, engine, stateMachine: desk({ version: 1 }), ...more });
const isLeader = ({ server }: Served) => server.leadership.role === "leader";

describeWithEtcd("a restore into etcd", () => {
  test("a service moves from LMDB to etcd and back, and a busy client keeps its session", async () => {
    const { endpoints } = await startEtcd(1);
    const { at, backup, restore } = operator();
    const prefix = newPrefix();
    await enableUsers(endpoints[0] as string, prefix);
    writeSecret(at("password"), "secret\n");
    const inEtcd = [
      "--etcd",
      endpoints.join(),
      "--prefix",
      prefix,
      "--user",
      "hawser",
      "--password-file",
      at("password"),
    ];
    const member = (memberId: string) =>
      etcdEngine({ endpoints, prefix, memberId, username: "hawser", password: "secret", mustExist: true });

    const address = `tcp://127.0.0.1:${await freePort()}`;
    const first = await start("a", lmdbEngine({ directory: at("first") }), { address });
    const client = await connect({ members: { a: address }, requestTimeoutMs: 300_000 });
    cleanup(() => client.close());
    const { sessionId } = client;
    const received: string[] = [];
    void (async () => {
      for await (const request of client.serverRequests) received.push(text(request.payload));
    })().catch(() => {});
    const ids: number[] = [];
    let isBusy = true;
    const busy = Array.from({ length: 3 }, async () => {
      while (isBusy) ids.push((await order(client, "send")).id);
    });
    const goesOn = async () => {
      const count = ids.length;
      await expect.poll(() => ids.length).toBeGreaterThan(count + 10);
    };
    await goesOn();

    expect(await backup(first.admin.address, "--final", "--out", at("1"))).toMatchObject({ code: 0 });
    await first.server.stop();
    expect(await restore(at("1"), "--move", ...inEtcd)).toMatchObject({ code: 0 });
    const a = await start("a", member("a"), { address });
    await goesOn();
    const b = await start("b", member("b"));
    expect(await restore(at("1"), "--move", ...inEtcd)).toEqual({
      code: 2,
      printed: expect.stringContaining("not empty"),
    });
    await expect.poll(() => b.server.leadership).toEqual({ role: "follower", leader: "a" });
    expect(await backup(b.admin.address, "--out", at("2"))).toEqual({
      code: 2,
      printed: expect.stringContaining("the leader a"),
    });

    expect(await backup(b.admin.address, a.admin.address, "--final", "--out", at("2"))).toMatchObject({ code: 0 });
    await b.server.stop();
    await a.server.stop();
    expect(await restore(at("2"), "--move", "--data", at("last"))).toMatchObject({ code: 0 });
    await start("a", lmdbEngine({ directory: at("last") }), { address });
    await goesOn();
    isBusy = false;
    await Promise.all(busy);

    expect(client.sessionId).toBe(sessionId);
    expect(new Set(ids).size).toBe(ids.length);
    expect(text(await client.query(bytes(""))).split(",")).toHaveLength(ids.length);
    await expect.poll(() => received).toEqual(ids.map((_, index) => `request ${index + 1}`));
  });

  test("a state that etcd cannot take is refused at once, and goes onto a disk with a certificate of its own", async () => {
    const { etcdSnapshotBytesMax } = limits;
    cleanup(() => Object.assign(limits, { etcdSnapshotBytesMax }));
    Object.assign(limits, { etcdSnapshotBytesMax: 100 });
    const { certFile, keyFile } = new Certificates().sign("member");
    const { endpoints } = await startEtcd(1);
    const { at, backup, restore } = operator();
    const old = await serve({ operatorToken }, { stateMachine: desk({ version: 1 }) });
    await order(await open(old), "kept");
    await backup(old.admin.address, "--out", at("backup"));
    const refusal = (part: string) => ({ code: 2, printed: expect.stringContaining(part) });
    const intoEtcd = [at("backup"), "--etcd", endpoints.join()];
    expect(await restore(...intoEtcd)).toEqual(refusal("etcd takes a state of up to 100 bytes"));
    const everything = { key: base64("\0"), range_end: base64("\0") };
    expect(await administer(endpoints.join(), "kv/range", everything)).not.toHaveProperty("kvs");
    const address = "https://127.0.0.1:0";
    const ontoDisk = [...intoEtcd, "--snapshots", at("a"), "--member", "a", "--snapshots-address", address];
    expect(await restore(...ontoDisk)).toEqual(refusal("needs --snapshots-cert and --snapshots-key"));
    expect(await restore(...ontoDisk, "--snapshots-cert", certFile, "--snapshots-key", keyFile)).toMatchObject({
      code: 0,
    });
    const snapshots = {
      directory: at("a"),
      address,
      tls: { cert: pemOf(certFile), key: pemOf(keyFile) },
      inEtcd: false,
    };
    const restored = await start("a", etcdEngine({ endpoints, memberId: "a", snapshots }));
    expect(text(await (await open(restored)).query(bytes("")))).toBe("kept");
  });

  test("a cluster and its restored copy are told apart by their followers too", async () => {
    const { endpoints } = await startEtcd(1);
    const { at, backup, restore } = operator();
    const member = (prefix: string, memberId: string) => start(memberId, etcdEngine({ endpoints, prefix, memberId }));
    const a = await member("old/", "a");
    await order(await open(a), "kept");
    const b = await member("old/", "b");
    expect(await backup(a.admin.address, b.admin.address, "--out", at("1"))).toMatchObject({ code: 0 });
    await restore(at("1"), "--etcd", endpoints.join(), "--prefix", "new/");
    const c = await member("new/", "c");
    await expect.poll(() => isLeader(c)).toBe(true);
    expect(await backup(b.admin.address, c.admin.address, "--out", at("2"))).toEqual({
      code: 2,
      printed: expect.stringContaining("two stores, of which one was restored"),
    });
  });

  test("members that keep snapshots on their disks get the backup from the first one, over TLS", async () => {
    const certificates = new Certificates();
    const { certFile, keyFile } = certificates.sign("etcd");
    const ca = certificates.ca.certFile;
    const flags = ["--cert-file", certFile, "--key-file", keyFile, "--trusted-ca-file", ca, "--client-cert-auth"];
    const { endpoints } = await startEtcd(1, { clientScheme: "https", flags });
    const tls = { ca: pemOf(ca), cert: pemOf(certFile), key: pemOf(keyFile) };
    const withTls = ["--cacert", ca, "--cert", certFile, "--key", keyFile];
    const { at, backup, restore } = operator();
    const prefix = newPrefix();
    const old = await serve({ operatorToken }, { stateMachine: desk({ version: 1 }) });
    await order(await open(old), "kept");
    await backup(old.admin.address, "--out", at("backup"));
    const address = "https://127.0.0.1:0";
    const onDisk = ["--snapshots", at("a"), "--member", "a", "--snapshots-address", address];
    expect(
      await restore(at("backup"), "--etcd", endpoints.join(), "--prefix", prefix, ...withTls, ...onDisk),
    ).toMatchObject({
      code: 0,
    });
    const members: Served[] = [];
    for (const memberId of ["a", "b", "c"]) {
      const snapshots = { directory: at(memberId), address, inEtcd: false };
      members.push(await start(memberId, etcdEngine({ endpoints, prefix, memberId, tls, snapshots })));
    }
    await members.shift()?.server.stop();
    await expect.poll(() => members.some(isLeader)).toBe(true);
    const leader = members.find(isLeader) as Served;
    expect(text(await (await open(leader)).query(bytes("")))).toBe("kept");
    expect(leader.server.sessionCount).toBe(1);
  });
});
