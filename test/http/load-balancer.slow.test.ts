import { spawn, spawnSync } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { request } from "node:http";
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { expect, onTestFinished, test } from "vitest";
import { endWithThisProcess } from "../../examples/owned-process.ts";
import { writeKeyFiles } from "../../runtime/security/keys/key-file-writing.ts";
import { generateKeyPair } from "../../runtime/security/keys/key-pair.ts";
import { freePort } from "../support/child-server.ts";
import { newDirectory } from "../support/directories.ts";
import { sourceFlags } from "../support/node-flags.ts";
import { describeWithEtcd, startEtcd } from "../support/real-etcd.ts";
import { ServiceProcess } from "../support/running-service.ts";
import { writeSecret } from "../support/secret-file.ts";
import { post } from "./stage.ts";

/** Runs the settings and the HAProxy of the manual, without TLS. */
const page = readFileSync(join(import.meta.dirname, "../../docs/operating/cluster.md"), "utf8");
const section = page.slice(page.indexOf("## Behind a load balancer"));
const [settingLines = "", configuration = ""] = [...section.matchAll(/```\w+\n(.*?)\n```/gs)].map(([, text]) => text);
const haproxy = ["haproxy", "/usr/sbin/haproxy"].find((path) => spawnSync(path, ["-v"]).status === 0);
const ann = { authorization: `Bearer ${"a".repeat(16)}` };

async function startBalancer(file: string, ports: readonly number[]) {
  const [port, statsPort] = [await freePort(), await freePort()];
  const local = configuration
    .replaceAll("60s", "1h")
    .replace(/bind .*/, `bind 127.0.0.1:${port}`)
    .replace(/10\.0\.0\.(\d):8080/g, (_, number) => `127.0.0.1:${ports[number - 1]}`);
  writeFileSync(file, `global\n maxconn 200\n${local}\nlisten stats\n bind 127.0.0.1:${statsPort}\n stats uri /\n`);
  const child = spawn(haproxy ?? "haproxy", ["-db", "-q", "-f", file], { stdio: "inherit" });
  endWithThisProcess(child);
  onTestFinished(() => void child.kill());
  const stats = async () => (await fetch(`http://127.0.0.1:${statsPort}/;csv`)).text();
  const hasAll = () => expect.poll(async () => (await stats()).match(/^members,[abc],.*,UP,.*L7OK/gm)).toHaveLength(3);
  return { url: `http://127.0.0.1:${port}`, hasAll };
}

async function startCluster() {
  const { endpoints } = await startEtcd(1);
  const directory = newDirectory();
  writeSecret(join(directory, "users"), `ann ${"a".repeat(16)}\n`);
  const keyFile = (name: string) => writeKeyFiles(generateKeyPair(), { directory, name, force: false }).secretPath;
  const [oldKeys, newKeys] = [keyFile("old"), keyFile("new")];
  const ports = [await freePort(), await freePort(), await freePort()];
  const MEMBERS = (await Promise.all([0, 1, 2].map(async (at) => `m${at}=tcp://127.0.0.1:${await freePort()}`))).join();
  const start = (at: number, keys: object) =>
    new ServiceProcess([...sourceFlags, join(import.meta.dirname, "bank.child.ts")], {
      ...Object.fromEntries(settingLines.split("\n").map((line) => line.split("="))),
      ETCD: endpoints.join(),
      MEMBER: `m${at}`,
      MEMBERS,
      HTTP_ADDRESS: "http://127.0.0.1",
      PORT: `${ports[at]}`,
      HTTP_USERS: join(directory, "users"),
      HTTP_WORKERS: "ann",
      HAWSER_ADMIN_TOKEN: "a".repeat(16),
      ...keys,
    });
  const members = [0, 1, 2].map((at) => start(at, { CURVE_KEYS: oldKeys }));
  const balancer = await startBalancer(join(directory, "haproxy.cfg"), ports);
  await balancer.hasAll();
  const restart = async (at: number, keys: object) => {
    expect(await members[at]?.end("SIGTERM")).toBe(0);
    members[at] = start(at, keys);
    await members[at].serving();
    return members[at];
  };
  return { ...balancer, members, restart, oldKeys, newKeys };
}

/** Eight callers that repeat nothing. The returned function stops them, and checks that every request has succeeded once. */
function keepCalling(url: string): () => Promise<void> {
  const failures: unknown[] = [];
  let [isOver, count] = [false, 0];
  onTestFinished(() => {
    isOver = true;
  });
  const call = async (path: string, body: object) => {
    const answer = await post(`${url}/${path}`, body, ann).catch((error) => ({ status: 0, body: `${error}` }));
    if (answer.status !== 200) failures.push(answer.body);
    return answer.body;
  };
  const callers = Array.from({ length: 8 }, async () => {
    for (; !isOver; count += 1) {
      await call("commands/Deposit", { account: "ann", amount: 1 });
      await call("queries/GetMine", {});
      await delay(50);
    }
  });
  return async () => {
    isOver = true;
    await Promise.all(callers);
    expect(failures).toEqual([]);
    expect(count).toBeGreaterThan(8);
    expect(await call("queries/GetMine", {})).toMatchObject({ balance: count });
  };
}

describeWithEtcd("behind haproxy, which must be installed,", () => {
  const withHaproxy = test.skipIf(haproxy === undefined && process.env["CI"] !== "true");

  withHaproxy("three rounds of restarts change the servers' key, and no request fails", async () => {
    const { url, hasAll, restart, oldKeys, newKeys } = await startCluster();
    const check = keepCalling(url);
    for (const [CURVE_KEYS, CURVE_OTHER_KEYS] of [
      [oldKeys, newKeys],
      [newKeys, oldKeys],
      [newKeys, ""],
    ]) {
      for (const at of [0, 1, 2]) {
        await restart(at, { CURVE_KEYS, CURVE_OTHER_KEYS });
        await hasAll();
      }
    }
    await check();
  });

  withHaproxy("a poll ends with its worker, and a member that starts with a wrong key gets no request", async () => {
    const { url, members, restart, newKeys } = await startCluster();
    const metricsOf = async (member: ServiceProcess) =>
      (await fetch(`${(await member.serving()).adminAddress}/metrics`, { headers: ann })).text();
    const isPolled = async () => (await Promise.all(members.map(metricsOf))).join().includes('kind="poll"} 1');
    const poll = request(`${url}/work/Letter?waitMs=300000`, { method: "POST", headers: ann })
      .on("error", () => {})
      .end();
    await expect.poll(isPolled).toBe(true);
    poll.destroy();
    await expect.poll(isPolled).toBe(false);

    const check = keepCalling(url);
    const stranger = await restart(
      members.findIndex(({ leads }) => !leads),
      { CURVE_KEYS: newKeys },
    );
    await stranger.logs("leaderUnreachable");
    await check();
  });
});
