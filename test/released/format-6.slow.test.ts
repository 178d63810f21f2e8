/** A service goes from the real 0.5.0 to log format 6, and 0.5.0 serves the backup that the leader has kept before. */
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { beforeAll, expect, onTestFinished, test, vi } from "vitest";
import { freePort } from "../support/child-server.ts";
import { newDirectory } from "../support/directories.ts";
import { sourceFlags } from "../support/node-flags.ts";
import { operatorToken } from "../support/operator-stage.ts";
import { describeWithEtcd, startEtcd } from "../support/real-etcd.ts";
import {
  describeWithReleasedSources,
  generateReleased,
  release050,
  runReleasedAsync,
} from "../support/released-code.ts";
import { runHawser } from "../support/run-hawser.ts";
import { type Addresses, ServiceProcess } from "../support/running-service.ts";
import { library } from "./programs/tails/library/library.ts";
import { clientOf, type TailContent } from "./programs/tails/program.ts";
import { prepareStore } from "./service-stores.ts";

const KEPT_FILE = "kept/before-log-format-6.backup";

describeWithReleasedSources(release050, "from 0.5.0", (sources) => {
  beforeAll(() => generateReleased(sources(), "tails/library/schema.yaml"));

  async function start(code: "old" | "new", settings: NodeJS.ProcessEnv) {
    const folder = code === "old" ? sources() : import.meta.dirname;
    const process = new ServiceProcess(
      [...sourceFlags, join(folder, "programs/tails/library/library-member.child.ts")],
      {
        ADMIN_ADDRESS: "http://127.0.0.1:0",
        HAWSER_OPERATOR_TOKEN: operatorToken,
        ...settings,
      },
    );
    return { process, ...(await process.serving()) };
  }

  async function serveInOld(backup: string) {
    const data = join(newDirectory(), "data");
    await runReleasedAsync(sources(), "cli/main.ts", "restore", backup, "--data", data);
    return start("old", { DATA: data, ADDRESS: "tcp://127.0.0.1:0" });
  }

  test("a killed store gets format 6, which 0.5.0 refuses, and 0.5.0 serves the kept backup", async () => {
    const { directory, content } = await prepareStore<TailContent>("0.5.0/tails/library-pending-killed");
    vi.useRealTimers();
    const settings = { DATA: directory, ADDRESS: "tcp://127.0.0.1:0" };
    const today = await start("new", settings);
    await expect.poll(() => logFormatAt(today)).toBe(6);
    expect(await today.process.end("SIGTERM")).toBe(0);
    await expect(start("old", settings)).rejects.toThrow("ERR_STORE_VERSION");

    const old = await serveInOld(join(directory, KEPT_FILE));
    for (const table of library.tables) expect(await rowsAt(old, table)).toEqual(content.rows[table]);
    await using client = await clientOf(library, 1, { "node-1": old.address });
    expect(await client.submit({ type: "Draw" })).toMatchObject({ isDrawn: true });
  });

  describeWithEtcd("on etcd", () => {
    test.each(["in etcd", "on the members' disks"])(
      "a cluster with its snapshots %s rolls without a stop",
      async (place) => {
        const { endpoints } = await startEtcd(1);
        const folder = newDirectory();
        const members = { a: `tcp://127.0.0.1:${await freePort()}`, b: `tcp://127.0.0.1:${await freePort()}` };
        const startMember = async (code: "old" | "new", name: keyof typeof members) =>
          start(code, {
            ETCD: endpoints.join(),
            MEMBERS: `a=${members.a},b=${members.b}`,
            MEMBER: name,
            ...(place !== "in etcd" && {
              SNAPSHOTS: join(folder, name),
              SNAPSHOTS_ADDRESS: `http://127.0.0.1:${await freePort()}`,
            }),
          });
        const oldA = await startMember("old", "a");
        await expect.poll(() => oldA.process.leads).toBe(true);
        const oldB = await startMember("old", "b");
        const load = await startLoad(members);
        await using client = await clientOf(library, 2, members);
        const expectFormerRules = async (leader: Addresses) => {
          await load.goesOn();
          expect(await client.submit({ type: "Draw" })).toMatchObject({ isDrawn: true });
          expect(await logFormatAt(leader)).toBe(5);
        };

        // Each hawser leads the other once.
        expect(await oldB.process.end("SIGTERM")).toBe(0);
        const newB = await startMember("new", "b");
        await expectFormerRules(oldA);
        expect(await oldA.process.end("SIGTERM")).toBe(0);
        await expect.poll(() => newB.process.leads).toBe(true);
        await expectFormerRules(newB);
        const oldAgain = await startMember("old", "a");
        await expectFormerRules(newB);
        expect(await oldAgain.process.end("SIGTERM")).toBe(0);

        const beforeSwitch = load.titles.length;
        const newA = await startMember("new", "a");
        for (const member of [newB, newA]) await expect.poll(() => logFormatAt(member)).toBe(6);
        await load.goesOn();
        await load.stop();
        await expect(client.submit({ type: "Draw" })).rejects.toThrow("random");
        for (const member of [newB, newA]) await expect.poll(() => titlesAt(member)).toEqual(load.titles);
        const events = [oldA, oldB, oldAgain, newA, newB].flatMap(({ process }) =>
          process.log.map(({ event }) => event),
        );
        expect(events).not.toContain("diverged");

        const backup = place === "in etcd" ? await fetchKept(endpoints, folder) : join(folder, "b", KEPT_FILE);
        const kept = await titlesAt(await serveInOld(backup));
        expect(kept).toEqual(load.titles.slice(0, Math.max(beforeSwitch, kept.length)));
      },
    );
  });
});

/** Buys one book after the other. No command is sent again by the test, so `stop` rejects if the client fails one. */
async function startLoad(members: Readonly<Record<string, string>>) {
  const client = await clientOf(library, 2, members);
  onTestFinished(() => client.disconnect());
  const titles: string[] = [];
  let isStopping = false;
  async function buyBooks(): Promise<void> {
    while (!isStopping) {
      const title = `book ${titles.length}`;
      await client.submit({ type: "Buy", title });
      titles.push(title);
      // The admin endpoint lists a limited number of rows.
      await delay(titles.length < 500 ? 50 : 1_000);
    }
  }
  const running = buyBooks();
  running.catch(() => {});
  return {
    titles,
    async goesOn(): Promise<void> {
      const count = titles.length;
      await Promise.race([running, expect.poll(() => titles.length).toBeGreaterThan(count + 10)]);
    },
    stop(): Promise<void> {
      isStopping = true;
      return running;
    },
  };
}

async function fetchKept(endpoints: readonly string[], folder: string): Promise<string> {
  const file = join(folder, "backup");
  const args = ["backup", "--kept", "before-log-format-6", "--etcd", endpoints.join(), "--out", file];
  expect(await runHawser(args)).toMatchObject({ exitCode: 0 });
  return file;
}

async function logFormatAt({ adminAddress }: Addresses): Promise<number> {
  const metrics = await (await fetch(`${adminAddress}/metrics`)).text();
  return Number(/^hawser_server_log_format\S* (\d+)$/m.exec(metrics)?.[1] ?? expect.unreachable(metrics));
}

async function titlesAt(member: Addresses): Promise<readonly unknown[]> {
  return (await rowsAt(member, "books")).map((row) => row["title"]);
}

async function rowsAt({ adminAddress }: Addresses, table: string): Promise<TailContent["rows"][string]> {
  const headers = { authorization: `Bearer ${operatorToken}` };
  const response = await fetch(`${adminAddress}/api/rows?table=${table}&limit=1000`, { headers });
  return ((await response.json()) as { readonly rows: TailContent["rows"][string] }).rows;
}
