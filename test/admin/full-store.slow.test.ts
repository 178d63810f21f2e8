import { connect } from "hawser/client";
import { etcdEngine } from "hawser/server/etcd";
import { expect, test } from "vitest";
import { ask, type Served, serve } from "../support/admin-stage.ts";
import { administer, base64, describeWithEtcd, newPrefix, startEtcd } from "../support/real-etcd.ts";
import { until } from "../support/until.ts";

describeWithEtcd("when etcd has reached its quota", () => {
  test("every member names the cause to probes, to Prometheus and to new clients", async () => {
    const { endpoints } = await startEtcd(1, { flags: ["--quota-backend-bytes", `${4 * 2 ** 20}`] });
    const prefix = newPrefix();
    const members: Record<string, Served> = {};
    for (const memberId of ["a", "b"]) {
      const engine = etcdEngine({ memberId, endpoints, prefix });
      members[memberId] = await serve({}, { memberId, engine, onReport() {} });
    }
    await until(() => Object.values(members).some(({ server }) => server.leadership.role === "leader"));
    const value = base64(new Uint8Array(2 ** 20));
    const put = (key: string) => administer(endpoints[0] ?? "", "kv/put", { key: base64(key), value });
    for (let number = 0; !String(await put(`filler ${number}`).catch(String)).includes("space exceeded"); number++);

    const cause = "the disk is full, or the store has reached its quota";
    for (const [memberId, { admin }] of Object.entries(members)) {
      await expect.poll(async () => (await ask(admin, "/readyz")).body).toContain(`commands are refused: ${cause}`);
      expect(await ask(admin, "/healthz")).toMatchObject({ status: 200 });
      expect((await ask(admin, "/metrics")).body).toContain(`{member="${memberId}",problem="storage_full"} 1`);
    }

    const reasons: string[] = [];
    const log = (fields: object) => void ("reason" in fields && reasons.push(String(fields.reason)));
    const abort = new AbortController();
    const connecting = connect({
      members: Object.fromEntries(Object.entries(members).map(([memberId, { server }]) => [memberId, server.address])),
      logger: { debug: log, info: log, warn: log, error: log },
      signal: abort.signal,
    }).catch(() => {});
    await until(() => reasons.length >= 4);
    abort.abort();
    await connecting;
    expect(reasons.join()).toContain(cause);
    expect(reasons.join()).not.toContain("no leader");
  });
});
