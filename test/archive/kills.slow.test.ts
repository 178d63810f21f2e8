import { join } from "node:path";
import { connect } from "hawser";
import { expect, test, vi } from "vitest";
import { freePort } from "../support/child-server.ts";
import { bytes, text } from "../support/desk.ts";
import { sourceFlags } from "../support/node-flags.ts";
import { operator } from "../support/operator-stage.ts";
import { describeWithEtcd, startEtcd } from "../support/real-etcd.ts";
import { ServiceProcess } from "../support/running-service.ts";
import { describeWithS3, s3Server } from "../support/s3-server.ts";
import { until } from "../support/until.ts";

/** Continuous backups of real processes that are killed: to a real server of S3, and from a cluster. */
const launch = (settings: NodeJS.ProcessEnv) =>
  new ServiceProcess([...sourceFlags, join(import.meta.dirname, "server.child.ts")], settings);

/** Sends the numbers 1, 2, 3 … as commands, each after the answer to the one before. */
async function counting(members: Record<string, string>) {
  const client = await connect({ members, renewSession: true });
  let [answered, isOver] = [0, false];
  const loop = (async () => {
    for (; !isOver; answered++) await client.submit(bytes(`${answered + 1}`), { idempotencyKey: `${answered + 1}` });
  })();
  return {
    async more(count: number) {
      const wanted = answered + count;
      await until(() => answered >= wanted);
    },
    async end(): Promise<string> {
      isOver = true;
      await loop;
      await client.close();
      return Array.from({ length: answered }, (_, index) => index + 1).join();
    },
  };
}

async function metricOf(server: ServiceProcess, name: string): Promise<number> {
  const metrics = await (await fetch(`${(await server.serving()).adminAddress}/metrics`)).text();
  return Number(new RegExp(`^hawser_server_backup_${name}\\{.*\\} (\\S+)$`, "m").exec(metrics)?.[1]);
}

async function commandsOf(settings: NodeJS.ProcessEnv): Promise<string> {
  await using client = await connect({ members: { a: (await launch(settings).serving()).address } });
  return text(await client.query(bytes("")));
}

describeWithS3("real processes", (kind) => {
  test("every command is restored after kills of the server and of S3, and commands go on while S3 hangs or is away", async () => {
    const { at, restore } = operator();
    const s3 = await s3Server(kind, at("s3"));
    vi.stubEnv("HAWSER_BACKUP_KEY", "0123456789abcdef0123456789abcdef");
    const settings = { DATA: at("data"), ADDRESS: `tcp://127.0.0.1:${await freePort()}`, BACKUP_TO: s3.address };
    expect((await restore(s3.address, "--data", at("data"), "--if-empty", "--if-archived")).printed).toContain(
      "nothing is restored",
    );
    let server = launch(settings);
    await server.serving();
    const caller = await counting({ a: settings.ADDRESS });
    await caller.more(100);
    await server.end("SIGKILL");
    server = launch(settings);
    await caller.more(100);
    s3.signal("SIGSTOP");
    await expect.poll(() => metricOf(server, "age_seconds")).toBeGreaterThan(3);
    await caller.more(100);
    // A kill would cost moto its files.
    if (kind === "moto") s3.signal("SIGCONT");
    else {
      await s3.kill();
      await server.logs("backupFailed");
      await caller.more(100);
      s3.start();
      await server.logs("backupResumed");
    }
    const commands = await caller.end();
    await expect.poll(() => metricOf(server, "age_seconds")).toBe(0);
    await server.end("SIGKILL");

    expect(await restore(s3.address, "--data", at("restored"))).toMatchObject({ code: 0 });
    expect(await commandsOf({ DATA: at("restored") })).toBe(commands);
    const missing = await restore(s3.address.replace("backups", "bakups"), "--data", at("other"), "--if-archived");
    expect(missing).toEqual({ code: 2, printed: expect.stringContaining("bucket does not exist") });
    if (kind === "moto") return;
    vi.stubEnv("AWS_SECRET_ACCESS_KEY", "wrong");
    expect(await restore(s3.address, "--check")).toEqual({ code: 2, printed: expect.stringContaining("signature") });
  });
});

describeWithEtcd("a cluster", () => {
  test("ships every command over a killed leader, and its archive fills a new prefix or a directory", async () => {
    const { at, restore } = operator();
    const ETCD = (await startEtcd(1)).endpoints.join();
    const members = { a: `tcp://127.0.0.1:${await freePort()}`, b: `tcp://127.0.0.1:${await freePort()}` };
    const shared = { ETCD, MEMBERS: `a=${members.a},b=${members.b}`, BACKUP_TO: at("archive") };
    const servers = Object.entries(members).map(([MEMBER, ADDRESS]) => launch({ ...shared, MEMBER, ADDRESS }));
    await Promise.all(servers.map((server) => server.serving()));
    const caller = await counting(members);
    await caller.more(50);
    const [first, second] = (servers[0]?.leads ? servers : servers.toReversed()) as [ServiceProcess, ServiceProcess];
    await expect.poll(async () => (await restore(at("archive"), "--check")).code).toBe(0);
    await caller.more(50);
    await first.end("SIGKILL");
    await caller.more(50);
    const commands = await caller.end();
    await expect.poll(() => metricOf(second, "age_seconds")).toBe(0);
    await second.end("SIGKILL");

    expect((await restore(at("archive"), "--list")).printed).not.toContain("a gap");
    const script = () => restore(at("archive"), "--etcd", ETCD, "--prefix", "new/", "--if-empty");
    expect((await script()).printed).toContain("The store has the state");
    expect(
      await commandsOf({ ETCD, ETCD_PREFIX: "new/", MEMBER: "a", MEMBERS: `a=${members.a}`, ADDRESS: members.a }),
    ).toBe(commands);
    expect((await script()).printed).toContain("The store has data");
    expect((await restore(at("archive"), "--data", at("restored"))).code).toBe(0);
    expect(await commandsOf({ DATA: at("restored") })).toBe(commands);
  });
});
