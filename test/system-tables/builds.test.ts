/** A new version is built beside the active one, and takes effect at one entry or not at all. */

import { connect } from "hawser/client";
import { createServer, type Server, type ServerOptions, type ServerReport, startServer } from "hawser/server";
import { lmdbEngine } from "hawser/server/lmdb";
import { describe, expect, onTestFinished, test, vi } from "vitest";
import { newestLogFormat } from "../../runtime/protocol/replicated/log-formats.ts";
import { VersionBuild } from "../../runtime/protocol/replicated/version-builds.ts";
import { servingOlder } from "../../verify/shared/batched-migrations.ts";
import { altered } from "../support/altered-engine.ts";
import { build, type Context, clubOf, count, mail, type Own, runner, schemaOf } from "../support/club.ts";
import { newDirectory } from "../support/directories.ts";
import { SharedLog } from "../support/shared-log.ts";
import { copyOfStore } from "../support/store-copy.ts";
import { until } from "../support/until.ts";
import { useLimits } from "../support/use-limits.ts";
import { serve } from "./served-club.ts";

const [first, second] = [await build(schemaOf(1)), await build(schemaOf(2))];
/** A build pauses several times within this many rows. */
const SIZE = 600;
const IDS = Array.from({ length: SIZE }, (_, id) => id);

const fill = ({ tables }: Context) => {
  for (const id of IDS) {
    tables.users.put({ id, mail: `m${id}` });
    tables.counts.put(count(id, { paid: id }));
  }
};

/** Its steps use all that a step can: the old tables, the time, ids, jobs and timers. `onRow` precedes each user. */
function migration(onRow: (id: number) => void = () => {}): Own {
  return {
    migrations: {
      2: {
        down: {},
        up: {
          counts: (row, { tables, id, atUnixMs }) => tables.counts.put({ ...row, owed: id, note: `${atUnixMs}` }),
          users(row, { before, tables, work, timers, atUnixMs }) {
            const id = Number(row["id"]);
            onRow(id);
            tables.people.put({ id: before.counts.get(id)?.["owed"], mail: row["mail"] });
            if (id % 200 > 0) return;
            work.add(mail(id));
            timers.tick.set(id, atUnixMs + 3_600_000);
          },
        },
      },
    },
  };
}

function stateOf(server: Server) {
  const state = server.inspect();
  const rows = (table: string) => [...(state?.rows(table) ?? [])];
  const timers = [...(state?.timers() ?? [])].filter(({ name }) => name.includes("tick"));
  return { counts: rows("counts"), people: rows("people"), jobs: [...(state?.jobs() ?? [])].length, timers };
}

describe.each(["memory", "disk"] as const)("with the state in %s", (stateStorage) => {
  const start = (own: Own, directory: string, more: Partial<ServerOptions> = {}) =>
    serve(second, own, {}, directory, { stateStorage, ...more });
  const startOld = (directory: string) => serve(first, {}, {}, directory, { stateStorage });

  async function oldStore(more: Partial<ServerOptions> = {}): Promise<string> {
    const old = await serve(first, {}, {}, newDirectory(), { stateStorage, ...more });
    await old.run(fill);
    await old.stop();
    return old.directory;
  }

  async function expectOldState(directory: string): Promise<void> {
    const old = await startOld(directory);
    const rows = await old.run(({ tables }) => [tables.users.size, tables.counts.range()]);
    expect(rows).toEqual([SIZE, IDS.map((id) => count(id, { paid: id }))]);
    expect([[...(old.server.inspect()?.jobs() ?? [])], [...(old.server.inspect()?.timers() ?? [])]]).toEqual([[], []]);
    await old.stop();
  }

  test("an error or a kill at any row leaves the store to the old code", async () => {
    const directory = await oldStore();
    for (const last of [0, 257, SIZE - 1]) {
      let killed = "";
      const failing = migration((id) => {
        if (id !== last) return;
        killed = copyOfStore(directory);
        throw new Error("a flaw");
      });
      await expect(start(failing, directory)).rejects.toThrow(`the row [ ${last} ] of users: Error: a flaw`);
      await expectOldState(killed);
    }
    await expectOldState(directory);
  });

  test("a start reports its progress, calls each step once, and needs no step after a kill", async () => {
    const directory = await oldStore();
    useLimits({ buildSliceMs: 0, buildProgressEveryMs: 0 });
    const [seen, doneRows]: [number[], number[]] = [[], []];
    const onReport = (report: ServerReport) => report.type === "versionBuilding" && doneRows.push(report.doneRows);
    const { server } = await start(migration(seen.push.bind(seen)), directory, { onReport });
    expect(seen).toEqual(IDS);
    expect(new Set(doneRows).size).toBeGreaterThan(3);
    expect(doneRows.at(-1)).toBe(2 * SIZE);
    const built = stateOf(server);
    // `before` has the old counts, although their step has run.
    expect(built).toMatchObject({ people: IDS.map(() => ({ id: 0 })), jobs: 3, timers: [{}, {}, {}] });
    await until(() => server.status().isRewriting !== true);

    const failing = migration(() => JSON.parse("{"));
    expect(stateOf((await start(failing, copyOfStore(directory))).server)).toEqual(built);
  });

  test("each slice of a build at a start counts as progress, so the liveness probe passes", async () => {
    const engine = lmdbEngine({ directory: await oldStore() });
    useLimits({ buildSliceMs: 0, buildProgressEveryMs: 0 });
    const steps = new Set<unknown>();
    const onReport = ({ type }: ServerReport) => type === "versionBuilding" && steps.add(server.status().loading?.step);
    const place = { memberId: "a", address: "tcp://127.0.0.1:0", engine, stateStorage };
    await using server = createServer({ ...place, stateMachine: clubOf(second, migration()), onReport });
    await server.start();
    expect([...steps]).toEqual(["upgrading"]);
  });

  test("a process whose build is interrupted does not call the steps again", async () => {
    const directory = await oldStore();
    useLimits({ buildSliceMs: 0 });
    const isCurrent = vi.spyOn(VersionBuild.prototype, "isCurrent", "get").mockReturnValueOnce(false);
    onTestFinished(() => isCurrent.mockRestore());
    const seen: number[] = [];
    await expect(start(migration(seen.push.bind(seen)), directory)).rejects.toThrow("only once: start it again");
    expect(seen).toEqual(IDS);
    expect(stateOf((await start(migration(), directory)).server).people).toHaveLength(SIZE);
  });

  test("a log that is held in format 5 refuses the build, and names the cure", async () => {
    const directory = await oldStore({ logFormatMax: 5 });
    await expect(start(migration(), directory, { logFormatMax: 5 })).rejects.toThrow(
      new RegExp(`needs format ${newestLogFormat}.*LOG_FORMAT_MAX is 5: remove`),
    );
    expect(stateOf((await start(migration(), directory)).server).people).toHaveLength(SIZE);
  });
});

describe("in a cluster", () => {
  /** Two members with the new code, which is told that it may serve version 1, so that the test can begin the upgrade. */
  async function startPair(onRow: (memberId: string, id: number) => void) {
    useLimits({ buildSliceMs: 0 });
    const [log, posted] = [new SharedLog("a"), new Map<string, Uint8Array>()];
    async function start(memberId: string) {
      const own = migration((id) => onRow(memberId, id));
      const stateMachine = servingOlder(clubOf(second, own, { oldestVersion: 1 }));
      const notes = { post: async (note: Uint8Array) => void posted.set(memberId, note), read: async () => posted };
      const place = {
        memberId,
        address: "tcp://127.0.0.1:0",
        engine: altered(log.member(memberId), { notes, async saveSnapshot() {} }),
      };
      const server = await startServer({ ...place, stateMachine, onReport() {} });
      onTestFinished(() => server.stop());
      return server;
    }
    const [a, b] = [await start("a"), await start("b")];
    const members = { a: a.address, b: b.address };
    for (const server of [a, b]) server.setMembers(members);
    await a.upgrade({ version: 1 });
    const client = await connect({ members, codec: second.clientCodec(1) });
    onTestFinished(() => client.close());
    const run = runner((command) => client.submit(command));
    await run(fill);
    const settled = () => until(() => [a, b].every((server) => server.status().appliedIndex === log.length));
    return { log, a, b, run, settled };
  }

  test("a command waits for the switch, and a follower builds the leader's state before it applies that command", async () => {
    let sent: Promise<unknown> | undefined;
    const [seen, versions]: [string[], number[]] = [[], []];
    const { a, b, run, settled } = await startPair((memberId, id) => {
      seen.push(memberId);
      if (id === 0) sent ??= Promise.resolve().then(() => run(({ tables }) => versions.push(tables.people.size)));
    });
    await a.upgrade();
    await sent;
    await settled();
    expect(versions).toEqual([SIZE, SIZE]);
    expect(seen).toEqual(["a", "b"].flatMap((memberId) => IDS.map(() => memberId)));
    expect(stateOf(b)).toEqual(stateOf(a));
  });

  test("a leader that is replaced during its build changes nothing, and the next one upgrades", async () => {
    let replaced: Promise<void> | undefined;
    const { log, a, b, run, settled } = await startPair((_, id) => {
      if (id === 0) replaced ??= Promise.resolve().then(() => log.lead("b"));
    });
    const before = stateOf(a);
    await expect(a.upgrade()).rejects.toThrow("stopped leading");
    await replaced;
    await run(({ tables }) => tables.users.delete(0));
    await settled();
    expect([stateOf(a), a.status().version, b.status().version]).toEqual([before, 1, 1]);
    await b.upgrade();
    await settled();
    expect(stateOf(b).people).toHaveLength(SIZE - 1);
    expect(stateOf(a)).toEqual(stateOf(b));
  });
});
