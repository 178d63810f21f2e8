import { afterAll, beforeAll, describe, expect, onTestFinished, test } from "vitest";
import { type EtcdCluster, freePorts, startEtcdCluster } from "../../examples/cluster/etcd-process.ts";
import { limits } from "../../runtime/limits.ts";
import { portOf } from "../../runtime/storage/engine/etcd/client/addresses.ts";
import { EtcdClient } from "../../runtime/storage/engine/etcd/client/etcd-client.ts";
import { type EtcdEngineOptions, etcdEngine } from "../../runtime/storage/engine/etcd/index.ts";
import { checkEtcdEngineOptions } from "../../runtime/storage/engine/etcd/options.ts";
import { type CheckedStore, checkStore } from "../../runtime/storage/engine/etcd/store-check.ts";
import { TcpProxy } from "../support/proxy.ts";
import { administer, base64, describeWithEtcd, enableUsers, newPrefix, startEtcd } from "../support/real-etcd.ts";
import { committing, startMember } from "./etcd-members.ts";
import { startFakeEtcd } from "./fake-etcd.ts";
import { Recorder, rejectionOf } from "./recorder.ts";

const TRUE_ETCD = [true, false, false, false, true, true];

describe("options", () => {
  const right = { endpoints: ["http://127.0.0.1:2379"], memberId: "a" };

  test.each<[string, object, string]>([
    ["no endpoints", { endpoints: [] }, "endpoints is an array"],
    ["an endpoint without a port", { endpoints: ["http://a"] }, 'an endpoint is "http://a"'],
    ["an endpoint with a path", { endpoints: ["http://a:1/v3"] }, "nothing after it"],
    ["no scheme", { endpoints: ["10.0.0.1:2379"] }, "https://10.0.0.1:2379"],
    ["two schemes", { endpoints: ["http://a:1", "https://b:1"] }, "others with https://"],
    ["certificates without TLS", { tls: {} }, "write https://"],
    ["half a certificate", { endpoints: ["https://a:1"], tls: { cert: "x" } }, "both or none"],
    ["an unknown option of tls", { endpoints: ["https://a:1"], tls: { file: "x" } }, '"file"'],
    ["half a user", { username: "a" }, "username and password"],
    ["a prefix without its slash", { prefix: "hawser" }, 'prefix is "hawser"'],
    ["a prefix of other letters", { prefix: "häwser/" }, "printable ASCII"],
    ["no name", { memberId: "" }, 'memberId is ""'],
    ["a long name", { memberId: "a".repeat(256) }, "256 bytes, the limit is 255"],
    ["an election in no time", { electionTimeoutMs: 100 }, "the least is 400"],
    ["no quota", { storageQuotaBytes: 0 }, "storageQuotaBytes is 0"],
    ["snapshots without a directory", { snapshots: { address: "http://127.0.0.1:1" } }, "snapshots.directory is"],
    ["snapshots without a port", { snapshots: { directory: "d", address: "http://127.0.0.1" } }, "with a port"],
    [
      "snapshots for all to read",
      { snapshots: { directory: "d", address: "http://10.0.0.1:1" } },
      "without encryption",
    ],
    ["snapshots at every address", { snapshots: { directory: "d", address: "https://0.0.0.0:1" } }, "cannot connect"],
    ["the same in IPv6", { snapshots: { directory: "d", address: "https://[0::0]:1" } }, "cannot connect"],
    ["a flag as text", { mustExist: "yes" }, "mustExist is"],
    ["no certificate", { snapshots: { directory: "d", address: "https://a:1" } }, "needs a certificate and its key"],
    [
      "listening without encryption beyond this machine",
      { snapshots: { directory: "d", address: "http://127.0.0.1:1", listen: "http://0.0.0.0:1" } },
      "snapshots.listen is http://0.0.0.0:1, which other machines can reach",
    ],
    ["an unknown option", { hosts: [] }, 'no option "hosts"'],
  ])("%s", (_name, wrong, words) => {
    const options = { ...right, ...wrong };
    expect(() => etcdEngine(options)).toThrow(expect.objectContaining({ code: "ERR_INVALID_ARGUMENT" }));
    expect(() => etcdEngine(options)).toThrow(words);
  });

  test.each([
    ["https://etcd.example:443", 443],
    ["http://etcd.example:80", 80],
    ["https://[::1]:443", 443],
    ["https://etcd.example:80", 80],
  ])("%s keeps its port", (endpoint, port) => {
    const snapshots = { directory: "d", address: "http://127.0.0.1:80/" };
    const checked = checkEtcdEngineOptions({ ...right, endpoints: [endpoint], insecure: true, snapshots });
    expect([checked.client.endpoints, checked.snapshots?.address]).toEqual([[endpoint], "http://127.0.0.1:80"]);
    expect(portOf(new URL(endpoint))).toBe(port);
  });
});

describe("the start checks the etcd servers at its endpoints", () => {
  test.each<[string, "read" | "write"]>([
    ["3.4.0", "write"],
    ["3.5.27", "write"],
    ["3.5.28", "read"],
    ["3.6.8", "write"],
    ["3.6.9", "read"],
    ["3.7.0-beta.1", "read"],
    ["4.0.0", "read"],
  ])("version %s is asked by a barrier that can %s", async (version, barrier) => {
    expect(await check([await startFakeEtcd({ version, succeeded: TRUE_ETCD })])).toEqual({ barrier });
  });

  test("the oldest member decides, and one that does not answer may be the oldest", async () => {
    const newest = await startFakeEtcd({ version: "3.6.9", succeeded: TRUE_ETCD });
    const older = await startFakeEtcd({ version: "3.5.0", succeeded: TRUE_ETCD });
    const [port = 0] = await freePorts(1);
    expect(await check([newest, older])).toEqual({ barrier: "write" });
    const again = await startFakeEtcd({ version: "3.6.9", succeeded: TRUE_ETCD });
    expect(await check([again, `http://127.0.0.1:${port}`])).toEqual({ barrier: "write" });
  });

  test.each(["3.3.27", "2.3.8", ""])("version %j is too old", async (version) => {
    const endpoint = await startFakeEtcd({ version });
    const error = await rejectionOf(check([endpoint]));
    expect(error).toMatchObject({ code: "ERR_STORE_UNSUITABLE" });
    const words = version === "" ? "unknown" : version;
    expect(error.message).toBe(`etcd at ${endpoint} has version ${words}, at least 3.4 is needed: upgrade etcd`);
  });

  test("a version that tells its status only to root is asked by a barrier that can write", async () => {
    const endpoint = await startFakeEtcd({ version: undefined, succeeded: TRUE_ETCD });
    expect(await check([endpoint])).toEqual({ barrier: "write" });
  });

  test.each(["3.5.0", undefined])("members of two clusters are no cluster (version %s)", async (version) => {
    const a = await startFakeEtcd({ version });
    const b = await startFakeEtcd({ version, clusterId: 2 });
    const error = await rejectionOf(check([a, b]));
    expect(error).toMatchObject({ code: "ERR_STORE_UNSUITABLE" });
    expect(error.message).toContain(`${a} and ${b} belong to different etcd clusters`);
  });

  test.each<[string, readonly boolean[], string]>([
    ["says yes to everything", [true], "made a key that was there already"],
    ["ignores revisions", [true, false, true], "was to have another revision"],
    ["ignores values", [true, false, false, true], "was to have another value"],
    ["says no to everything", [false], "refused to make a key"],
    ["refuses what is right", [true, false], "refused to write over a key"],
  ])("a store that %s is not trusted", async (_name, succeeded, words) => {
    const error = await rejectionOf(check([await startFakeEtcd({ version: "3.5.0", succeeded })]));
    expect(error).toMatchObject({ code: "ERR_STORE_UNSUITABLE" });
    expect(error.message).toContain(words);
  });

  test("nobody at all: every endpoint is named, with its reason", async () => {
    const [first = 0, second = 0] = await freePorts(2);
    const error = await rejectionOf(
      check([`http://127.0.0.1:${first}`, `http://127.0.0.1:${second}`], { timeoutMs: 500 }),
    );
    expect(error).toMatchObject({ code: "ERR_STORE_UNAVAILABLE" });
    for (const port of [first, second]) expect(error.message).toContain(`ECONNREFUSED 127.0.0.1:${port}`);
    expect(error.message).toMatch(/^no endpoint has answered within 500 ms: .*Start etcd, or correct the endpoints$/);
  });
});

describeWithEtcd("the start, with etcd", () => {
  let etcd: EtcdCluster;
  beforeAll(async () => {
    etcd = await startEtcdCluster(1);
  });
  afterAll(() => etcd?.end());

  test("etcd passes the test of its guard, and keeps nothing of it", async () => {
    const prefix = newPrefix();
    await check(etcd.endpoints, { prefix });
    const range = { key: base64(prefix), range_end: base64(`${prefix}~`) };
    expect(await administer(etcd.endpoints[0] ?? "", "kv/range", range)).not.toHaveProperty("kvs");
  });

  test("a new store is reported, and is not made at all with mustExist", async () => {
    const options = { endpoints: etcd.endpoints, prefix: newPrefix() };
    const error = await starting({ ...options, mustExist: true }).start;
    expect(error).toMatchObject({ code: "ERR_STORE_REPLACED" });
    expect(error.message).toContain(`${options.prefix}store is missing`);
    const [first, second] = [new Recorder(), new Recorder()];
    await committing(await startMember(options, first), "a");
    await startMember({ ...options, memberId: "b", mustExist: true }, second);
    expect(first.reports).toEqual([{ type: "storeCreated", place: `the prefix ${options.prefix} in etcd` }]);
    expect([second.reports, second.payloads]).toEqual([[], ["a"]]);
  });

  test("waits for an etcd that is not there yet", async () => {
    const [port = 0] = await freePorts(1);
    const checked = check([`http://127.0.0.1:${port}`], { timeoutMs: 20_000 });
    const proxy = await TcpProxy.start(Number(new URL(etcd.endpoints[0] ?? "").port), { port });
    onTestFinished(() => proxy.close());
    expect(await checked).toHaveProperty("barrier");
  });

  test("stop ends the wait, and start rejects", async () => {
    const [port = 0] = await freePorts(1);
    const { engine, start } = starting({ endpoints: [`http://127.0.0.1:${port}`] });
    await engine.stop();
    expect(await start).toMatchObject({ code: "ERR_UNAVAILABLE" });
  });

  test("an etcd that goes away during the start ends it in time, and one that is back goes on with it", async () => {
    const prefix = newPrefix();
    const first = await startMember({ endpoints: etcd.endpoints, prefix });
    await committing(first, "a");
    const { etcdStartTimeoutMs } = limits;
    onTestFinished(() => void Object.assign(limits, { etcdStartTimeoutMs }));
    Object.assign(limits, { etcdStartTimeoutMs: 5_000 });
    const proxy = await TcpProxy.start(Number(new URL(etcd.endpoints[0] ?? "").port));
    onTestFinished(() => proxy.close());
    /** Starts a member whose etcd disappears as soon as the log is loaded. */
    const startCut = async () => {
      const application = new Recorder();
      application.beforeApply = () => proxy.set("refuse");
      const engine = etcdEngine({ endpoints: [`http://127.0.0.1:${proxy.port}`], memberId: "b", prefix });
      onTestFinished(() => engine.stop());
      const start = engine.start(application);
      start.catch(() => {});
      await application.until(() => application.payloads.length === 1);
      return { start };
    };
    const gone = await startCut();
    const error = await rejectionOf(gone.start);
    expect(error).toMatchObject({ code: "ERR_STORE_UNAVAILABLE" });
    expect(error.message).toMatch(
      /^etcd has kept the start waiting for 5000 ms: .*No connection established.*A majority/,
    );
    Object.assign(limits, { etcdStartTimeoutMs });
    proxy.set("pass");
    const back = await startCut();
    proxy.set("pass");
    await back.start;
  });

  test("a cluster without a majority is no store to start on", async () => {
    const cluster = await startEtcd(3);
    await Promise.all([cluster.member("b").kill(), cluster.member("c").kill()]);
    const error = await rejectionOf(check(cluster.endpoints, { timeoutMs: 3_000 }));
    expect(error).toMatchObject({ code: "ERR_STORE_UNAVAILABLE" });
    expect(error.message).toMatch(/^etcd has taken no write within 3000 ms: .*A majority of its members must run$/);
  });

  test("a wrong password is told at once", async () => {
    const { endpoints } = await startEtcd(1);
    const [endpoint = ""] = endpoints;
    await enableUsers(endpoint, "hawser/");
    const { start } = starting({ endpoints, username: "hawser", password: "wrong" });
    const error = await start;
    expect(error).toMatchObject({ code: "ERR_STORE_DENIED" });
    expect(error.message).toContain("Correct username and password");
    const { start: unnamed } = starting({ endpoints });
    expect(await unnamed).toMatchObject({ code: "ERR_STORE_DENIED" });
  });
});

async function check(
  endpoints: readonly string[],
  { prefix = "test/", timeoutMs = 30_000 }: { readonly prefix?: string; readonly timeoutMs?: number } = {},
): Promise<Pick<CheckedStore, "barrier">> {
  const client = new EtcdClient({ endpoints, tls: {}, user: undefined });
  onTestFinished(() => client.close());
  const { barrier } = await checkStore({ client, prefix, timeoutMs, signal: new AbortController().signal });
  return { barrier };
}

/** Starts an engine that is expected to fail. */
function starting(options: Partial<EtcdEngineOptions> & Pick<EtcdEngineOptions, "endpoints">) {
  const engine = etcdEngine({ memberId: "a", ...options });
  onTestFinished(() => engine.stop());
  return { engine, start: rejectionOf(engine.start(new Recorder())) };
}
