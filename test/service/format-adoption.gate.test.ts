/** A log gets the newest format without its owner, and keeps a backup for a rollback. */
import { existsSync, readdirSync, rmSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { buffer } from "node:stream/consumers";
import { connect } from "hawser/client";
import { type ServerOptions, type ServerReport, startServer } from "hawser/server";
import { lmdbEngine } from "hawser/server/lmdb";
import { describe, expect, onTestFinished, test } from "vitest";
import { LocalCluster } from "../../examples/own-engine/local-cluster.ts";
import { problemsOf } from "../../runtime/server/monitoring/problems.ts";
import { open, type Served, serve } from "../support/admin-stage.ts";
import { altered } from "../support/altered-engine.ts";
import { freePort } from "../support/child-server.ts";
import { bytes, desk, text } from "../support/desk.ts";
import { newDirectory } from "../support/directories.ts";
import { operator, operatorToken, order } from "../support/operator-stage.ts";
import { runHawser } from "../support/run-hawser.ts";

async function start(directory: string, options: Partial<ServerOptions> = {}) {
  const reports: ServerReport[] = [];
  const onReport = (report: ServerReport) => reports.push(report);
  const own = { engine: lmdbEngine({ directory }), stateMachine: desk(), onReport };
  return { ...(await serve({ operatorToken }, { ...own, ...options })), reports };
}

/** A stopped store in format 5, with the command "old". */
async function oldStore(): Promise<string> {
  const directory = newDirectory();
  const served = await start(directory, { logFormatMax: 5 });
  const client = await open(served);
  await order(client, "old");
  await client.close();
  await served.server.stop();
  return directory;
}

const formatOf = ({ server }: Pick<Served, "server">) => server.status().logFormat;
const keptIn = (directory: string) => join(directory, "kept", "before-log-format-6.backup");
const commandsOf = async (served: Served) => text(await (await open(served)).query(bytes("")));
const reasonOf = ({ server }: Pick<Served, "server">) =>
  problemsOf(server.problemFacts()).find(({ name }) => name === "log_format_held")?.text;

test("a new store has format 6 and large ids, and keeps no backup", async () => {
  const directory = newDirectory();
  const served = await start(directory);
  const { id, workId } = await order(await open(served), "work");
  expect(Math.min(id, workId)).toBeGreaterThan(2 ** 41);
  expect([formatOf(served), existsSync(join(directory, "kept"))]).toEqual([6, false]);
});

test("an older store has format 6 at its first call, and its kept backup has format 5", async () => {
  const directory = await oldStore();
  const served = await start(directory);
  expect((await order(await open(served), "new")).id).toBeGreaterThan(2 ** 41);
  expect([formatOf(served), reasonOf(served)]).toEqual([6, undefined]);
  expect(served.reports).toContainEqual(expect.objectContaining({ type: "stateKept" }));
  expect(statSync(keptIn(directory)).mode & 0o777).toBe(0o600);

  const { at, restore } = operator();
  expect(await restore(keptIn(directory), "--data", at("back"))).toMatchObject({ code: 0 });
  const back = await start(at("back"), { logFormatMax: 5 });
  expect([await commandsOf(back), formatOf(back)]).toEqual(["old", 5]);
});

test("hawser compact deletes the kept backup, which may hold erased data", async () => {
  const directory = await oldStore();
  await (await start(directory)).server.stop();
  expect(existsSync(keptIn(directory))).toBe(true);
  expect(await runHawser(["compact", directory])).toMatchObject({ exitCode: 0 });
  expect(readdirSync(join(directory, "kept"))).toEqual([]);
  expect(await commandsOf(await start(directory))).toBe("old");
});

describe("logFormatMax", () => {
  test("keeps format 5, and the status says so", async () => {
    const served = await start(await oldStore(), { logFormatMax: 5 });
    await expect.poll(() => reasonOf(served)).toContain("LOG_FORMAT_MAX is 5");
    await expect(served.server.upgrade({ logFormat: 6 })).rejects.toThrow("LOG_FORMAT_MAX is 5");
    expect(formatOf(served)).toBe(5);
  });

  test("refuses the start on a store in format 6, and names the backup", async () => {
    const directory = await oldStore();
    await (await start(directory)).server.stop();
    await expect(start(directory, { logFormatMax: 5 })).rejects.toMatchObject({
      code: "ERR_STORE_VERSION",
      message: expect.stringContaining("restore the backup before-log-format-6"),
    });
  });

  test.each([1, 4, 7])("%i is refused", async (logFormatMax) => {
    await expect(start(newDirectory(), { logFormatMax: logFormatMax as 5 })).rejects.toThrow("logFormatMax is");
  });
});

describe("if the backup fails", () => {
  async function startBlocked() {
    const directory = await oldStore();
    writeFileSync(join(directory, "kept"), "");
    return { ...(await start(directory)), directory };
  }

  test("the server serves on and says why, until an attempt succeeds", async () => {
    const served = await startBlocked();
    await order(await open(served), "new");
    expect([formatOf(served), reasonOf(served)]).toEqual([5, expect.stringContaining("its backup has failed")]);
    expect(served.reports).toContainEqual(expect.objectContaining({ type: "logFormatHeld", logFormat: 5 }));
    const upgrade = () => operator().upgrade(served.admin.address, "--log-format", "6");
    expect(await upgrade()).toMatchObject({ code: 2, printed: expect.stringContaining("--accept-loss") });

    rmSync(join(served.directory, "kept"));
    expect(await upgrade()).toMatchObject({ code: 0 });
    expect([formatOf(served), reasonOf(served), existsSync(keptIn(served.directory))]).toEqual([6, undefined, true]);
  });

  test("an operator can go on without it", async () => {
    const served = await startBlocked();
    const ran = await operator().upgrade(served.admin.address, "--log-format", "6", "--accept-loss");
    expect([ran.code, formatOf(served), await commandsOf(served)]).toEqual([0, 6, "old"]);
  });
});

test("an engine without a place for the backup keeps its format", async () => {
  const directory = await oldStore();
  const served = await start(directory, { engine: altered(lmdbEngine({ directory }), { keptStates: undefined }) });
  expect([formatOf(served), reasonOf(served)]).toEqual([5, expect.stringContaining("no place for a backup")]);
});

test("hawser upgrade takes no log back", async () => {
  const served = await start(await oldStore());
  const ran = await operator().upgrade(served.admin.address, "--log-format", "5");
  expect(ran).toMatchObject({ code: 2, printed: expect.stringContaining("before-log-format-6") });
});

test("a cluster waits for its last member", async () => {
  const cluster = new LocalCluster(["a", "b"]);
  const members = { a: `tcp://127.0.0.1:${await freePort()}`, b: `tcp://127.0.0.1:${await freePort()}` };
  const kept: string[] = [];
  async function keep(name: string, frames: AsyncIterable<Uint8Array>): Promise<string> {
    await buffer(frames);
    kept.push(name);
    return name;
  }
  async function startMember(memberId: "a" | "b", logFormatMax: 5 | 6) {
    const engine = Object.assign(cluster.engine(memberId), { keptStates: { keep } });
    const own = { memberId, members, address: members[memberId], stateMachine: desk(), onReport() {} };
    const server = await startServer({ ...own, engine, logFormatMax });
    onTestFinished(() => server.stop());
    return { server };
  }
  const [older, first] = await Promise.all([startMember("a", 5), startMember("b", 5)]);
  await (await connect({ members })).close();
  await first.server.stop();
  const b = await startMember("b", 6);
  await expect.poll(() => reasonOf(older) ?? reasonOf(b)).toMatch(/LOG_FORMAT_MAX is 5|it waits until a can read it/);
  expect([formatOf(b), kept]).toEqual([5, []]);
  await older.server.stop();
  const a = await startMember("a", 6);
  await expect.poll(() => [formatOf(a), formatOf(b)]).toEqual([6, 6]);
  expect(kept).toEqual(["before-log-format-6"]);
});
