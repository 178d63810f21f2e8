import type { ServerReport } from "hawser/server";
import { etcdEngine } from "hawser/server/etcd";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { type EtcdCluster, findEtcd, startEtcdCluster } from "../../examples/cluster/etcd-process.ts";
import { ask, open, type Served, serve } from "../support/admin-stage.ts";
import { eventually } from "../support/until.ts";

/**
 * Tests wrong settings of servers that share an etcd. Each is reported, and clients of the correct servers are not
 * affected.
 */
describe.skipIf(!hasEtcd())("servers that share an etcd", () => {
  let etcd: EtcdCluster;
  beforeAll(async () => {
    etcd = await startEtcdCluster(1);
  });
  afterAll(() => etcd.end());

  test("another service under the same prefix is refused, and told what to do", async () => {
    const { right, goesOn } = await startLeader("service/");
    const members = [{ x: "tcp://127.0.0.1:7009" }, { a: "tcp://127.0.0.1:7009" }];
    for (const others of members) {
      const refused = start("service/", Object.keys(others)[0] ?? "", others);
      await expect(refused).rejects.toMatchObject({
        code: "ERR_STORE_UNSUITABLE",
        message:
          "the prefix service/ in etcd belongs to another service, with the members a at tcp://127.0.0.1:7001, b at tcp://127.0.0.1:7002. " +
          "Give this service a prefix of its own. If it is the same service, and all its members have moved, delete the key service/hosts and start again",
      });
    }
    await goesOn();
    expect(await ask(right.served.admin, "/readyz")).toMatchObject({ status: 200 });
  });

  test("a member that does not know its leader is not ready, and says why", async () => {
    const { goesOn } = await startLeader("stranger/");
    const { served, reports } = await start("stranger/", "b", { b: MEMBERS.b });
    await eventually(() => expect(reports).toContainEqual({ type: "ledByStranger", leader: "a" }));
    expect(await ask(served.admin, "/readyz")).toMatchObject({
      status: 503,
      body: expect.stringContaining("the option members lacks it"),
    });
    await goesOn();
    served.server.setMembers(MEMBERS);
    expect(await ask(served.admin, "/readyz")).toMatchObject({ status: 200 });
  });

  test("a second process under one name is not ready, says why, and leads when the first one has ended", async () => {
    const { right, goesOn } = await startLeader("name/");
    const { served, reports } = await start("name/", "a", MEMBERS);
    await eventually(() => expect(reports).toContainEqual({ type: "nameTaken" }));
    expect(await ask(served.admin, "/readyz")).toMatchObject({
      status: 503,
      body: expect.stringContaining("another process runs under the name of this member"),
    });
    await goesOn();
    expect(right.reports).not.toContainEqual({ type: "nameTaken" });
    await right.served.server.stop();
    await eventually(() => expect(served.server.leadership.role).toBe("leader"));
    expect(await ask(served.admin, "/readyz")).toMatchObject({ status: 200 });
  });

  test("without etcd nobody is ready, whoever led, and with it all are again", async () => {
    await startLeader("gone/");
    const { served } = await start("gone/", "b", MEMBERS);
    const readiness = () => ask(served.admin, "/readyz");
    await eventually(async () => expect(await readiness()).toMatchObject({ status: 200 }));
    await Promise.all(etcd.members.map((member) => member.kill()));
    const gone = { status: 503, body: expect.stringContaining("cannot reach the store of the log") };
    await eventually(async () => expect(await readiness()).toMatchObject(gone));
    await Promise.all(etcd.members.map((member) => member.restart()));
    await eventually(async () => expect(await readiness()).toMatchObject({ status: 200 }));
  });

  /** The leader of a service, and a function that checks whether it serves clients. */
  async function startLeader(prefix: string) {
    const right = await start(prefix, "a", MEMBERS);
    await eventually(() => expect(right.served.server.leadership.role).toBe("leader"));
    const client = await open(right.served);
    const goesOn = async () => expect(await client.submit(Buffer.from("add x"))).toBeInstanceOf(Uint8Array);
    return { right, goesOn };
  }

  async function start(prefix: string, memberId: string, members: Readonly<Record<string, string>>) {
    const reports: ServerReport[] = [];
    const engine = etcdEngine({ endpoints: etcd.endpoints, prefix, memberId });
    const served: Served = await serve({}, { memberId, engine, members, onReport: (report) => reports.push(report) });
    return { served, reports };
  }
});

/** The configured members. The servers really listen at other addresses. */
const MEMBERS = { a: "tcp://127.0.0.1:7001", b: "tcp://127.0.0.1:7002" };

function hasEtcd(): boolean {
  try {
    return findEtcd() !== "";
  } catch {
    return false;
  }
}
