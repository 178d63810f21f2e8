import { rmSync } from "node:fs";
import { join } from "node:path";
import { beforeAll, expect, test } from "vitest";
import { openEtcdSource } from "../../runtime/storage/engine/inspection/etcd-source.ts";
import { freePort } from "../support/child-server.ts";
import { sourceFlags } from "../support/node-flags.ts";
import { operator, operatorToken } from "../support/operator-stage.ts";
import { describeWithEtcd, startEtcd } from "../support/real-etcd.ts";
import { generateReleased, runReleased } from "../support/released-code.ts";
import { root } from "../support/run-program.ts";
import { type Addresses, ServiceProcess } from "../support/running-service.ts";
import { connect } from "./programs/wallet/generated/client.ts";

type Name = "old" | "new";
type Storage = "memory" | "disk";

/** Defines the test that a member of 0.5.0 and one of today run a service with an app, and share its archive. */
export function mixedClusterTests(sources: () => string, storage: Storage): void {
  beforeAll(() => generateReleased(sources(), "wallet/schema.yaml"));

  describeWithEtcd(`its member and today's, with the state in ${storage}`, () => {
    test("each leads, keeps the release, and gives its snapshot and its archive to the other", async () => {
      const folderOf = (name: Name) => (name === "old" ? sources() : root);
      const cluster = await openCluster(sources, storage);
      const { start, end, member, urls, tools } = cluster;
      const payments: object[] = [];
      const payAtBoth = async (occasion: string) => {
        for (const name of ["old", "new"] as const) payments.push(await pay(member(name), `${occasion} ÿ€😀 ${name}`));
      };

      await start("old");
      await start("new");
      for (const [leader, follower] of [["old", "new"] as const, ["new", "old"] as const]) {
        await expect.poll(() => member(leader).process.leads).toBe(true);
        for (const version of ["1", "2"]) {
          // Release 2 needs a stop, so today's member cannot go back while it serves.
          expect(await tools.upgrade(...urls(), "--to", version)).toMatchObject({ code: version === "1" ? 2 : 0 });
          await payAtBoth(`release ${version} under ${leader}`);
        }
        await cluster.truncateLog();
        await end(follower, "SIGKILL");
        rmSync(tools.at(follower), { recursive: true });
        await start(follower);
        await payAtBoth(`a snapshot of ${leader}`);
        await end(leader, "SIGTERM");
        await expect.poll(() => member(follower).process.leads).toBe(true);
        await start(leader);
      }

      const transfers = Array.from(payments, () => ({ times: 1 }));
      for (const name of ["old", "new"] as const) {
        expect(await pay(member(name), "release 1 under old ÿ€😀 old")).toEqual(payments[0]);
        await expect.poll(() => rowsAt(member(name), "events")).toMatchObject(transfers);
        expect(await rowsAt(member(name), "payments")).toMatchObject(payments);
      }
      await end("new", "SIGTERM");
      await end("old", "SIGTERM");
      expect(cluster.divergences()).toEqual([]);

      for (const name of ["old", "new"] as const) {
        const data = tools.at(`restored by ${name}`);
        runReleased(folderOf(name), "cli/main.ts", "restore", tools.at("archive"), "--data", data);
        const alone = startMember(sources, name, { DATA: data, ADDRESS: "tcp://127.0.0.1:0", STATE_STORAGE: storage });
        expect(await rowsAt(await alone.serving(), "payments")).toMatchObject(payments);
      }
    });
  });
}

async function openCluster(sources: () => string, storage: Storage) {
  const { endpoints } = await startEtcd(1);
  const tools = operator();
  const members = `old=tcp://127.0.0.1:${await freePort()},new=tcp://127.0.0.1:${await freePort()}`;
  const processes: ServiceProcess[] = [];
  const running = new Map<Name, Addresses & { readonly process: ServiceProcess }>();
  const member = (name: Name) => running.get(name) ?? expect.unreachable();
  const urls = () => Array.from(running.values(), ({ adminAddress }) => adminAddress);

  async function start(name: Name): Promise<void> {
    const process = startMember(sources, name, {
      ETCD: endpoints.join(),
      MEMBERS: members,
      MEMBER: name,
      STATE_STORAGE: storage,
      SNAPSHOTS: tools.at(name),
      SNAPSHOTS_ADDRESS: `http://127.0.0.1:${await freePort()}`,
      SNAPSHOTS_IN_ETCD: "false",
      BACKUP_TO: tools.at("archive"),
      // As the upgrade notes say. Today's member has that name by default.
      ...(name === "old" && { BACKUP_OWNER: "unnamed" }),
    });
    processes.push(process);
    running.set(name, { process, ...(await process.serving()) });
  }

  async function end(name: Name, signal: "SIGTERM" | "SIGKILL"): Promise<void> {
    expect(await member(name).process.end(signal)).toBe(signal === "SIGTERM" ? 0 : null);
  }

  async function logRange() {
    const source = await openEtcdSource({ endpoints });
    await source.close();
    return { gone: source.snapshot?.index ?? 0, last: source.lastIndex };
  }

  /** Afterwards a member with an empty disk needs the snapshot of the other. */
  async function truncateLog(): Promise<void> {
    const { last } = await logRange();
    const goneAfterSnapshots = async () => {
      // A snapshot needs a new entry, and a session writes one.
      await (await connect(member("old").address)).$close();
      for (const url of urls()) await (await fetch(`${url}/api/snapshot`, { method: "POST", headers })).text();
      return (await logRange()).gone;
    };
    await expect.poll(goneAfterSnapshots, { interval: 500 }).toBeGreaterThanOrEqual(last);
  }

  const divergences = () => processes.flatMap(({ log }) => log.filter(({ event }) => event === "diverged"));
  return { start, end, member, urls, tools, truncateLog, divergences };
}

function startMember(sources: () => string, name: Name, settings: NodeJS.ProcessEnv): ServiceProcess {
  const program = join(name === "old" ? sources() : import.meta.dirname, "programs/wallet/wallet-member.child.ts");
  const anywhere = { HTTP_ADDRESS: "http://127.0.0.1:0", ADMIN_ADDRESS: "http://127.0.0.1:0" };
  return new ServiceProcess([...sourceFlags, program], {
    ...anywhere,
    HAWSER_OPERATOR_TOKEN: operatorToken,
    ...settings,
  });
}

/** The route fails while the leader changes. Its idempotency key makes another attempt safe. */
async function pay({ httpAddress }: Addresses, payee: string): Promise<object> {
  let answer: object = {};
  const attempt = async () => {
    answer = (await (await fetch(`${httpAddress}/pay`, { method: "POST", body: payee })).json()) as object;
    return answer;
  };
  await expect.poll(attempt).toMatchObject({ payee });
  const { type: _, ...payment } = answer as { readonly type?: string };
  return payment;
}

async function rowsAt({ adminAddress }: Addresses, table: string): Promise<unknown> {
  const answer = await fetch(`${adminAddress}/api/rows?table=${table}`, { headers });
  return ((await answer.json()) as { readonly rows: unknown }).rows;
}

const headers = { authorization: `Bearer ${operatorToken}` };
