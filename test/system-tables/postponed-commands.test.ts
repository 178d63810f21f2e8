import { setImmediate as nextTurn } from "node:timers/promises";
import { connect } from "hawser/client";
import { type ConsensusEngine, startServer } from "hawser/server";
import { expect, onTestFinished, test } from "vitest";
import { servingOlder } from "../../verify/shared/batched-migrations.ts";
import { build, clubOf, count, type Own, runner, schemaOf } from "../support/club.ts";
import { SharedLog } from "../support/shared-log.ts";
import { slowed } from "../support/slowed-engine.ts";

const built = await build(schemaOf(2));
const own: Own = { migrations: { 2: { up: { users: (row, { tables }) => tables.people.put(row) }, down: {} } } };

/** An engine whose commits return some turns before their entries are applied. */
function late(engine: ConsensusEngine): ConsensusEngine {
  const wrapped = slowed(engine, nextTurn);
  wrapped.start = (application) =>
    engine.start({
      ...application,
      async onEntry(entry) {
        for (let turn = 0; turn < 4; turn++) await nextTurn();
        return application.onEntry(entry);
      },
    });
  return wrapped;
}

test.each([
  [false, false],
  [false, true],
  [true, false],
  [true, true],
])(
  "commands keep their order through a migration; in batches: %s, a change of leader: %s",
  async (hasBatches, changes) => {
    const log = new SharedLog("a");
    const posted = new Map<string, Uint8Array>();
    // A cluster without notes refuses upgrades.
    const withNotes = (memberId: string) =>
      Object.assign(late(log.member(memberId)), {
        notes: { post: async (note: Uint8Array) => void posted.set(memberId, note), read: async () => new Map(posted) },
      });
    const start = async (memberId: string) => {
      const server = await startServer({
        memberId,
        address: "tcp://127.0.0.1:0",
        engine: withNotes(memberId),
        stateMachine: servingOlder(clubOf(built, own, { oldestVersion: 1, hasBatches })),
        limits: { rowsRewrittenPerEntryMax: 1, batchRecordsMax: 2, runCommandsMax: 2 },
        onReport() {},
      });
      onTestFinished(() => server.stop());
      return server;
    };
    const [a, b] = [await start("a"), await start("b")];
    // A cluster without keys that serves HTTP admits every client as a gateway.
    const members = { a: a.address, b: b.address };
    for (const server of [a, b]) {
      server.setMembers(members);
      server.openGateway();
    }
    await a.upgrade({ version: 1 }).catch(() => "the log takes no snapshot");
    await using client = await connect({ members, codec: built.clientCodec(1) });
    const run = runner((command) => client.submit(command));
    await run(({ tables }) => Array.from({ length: 40 }, (_, id) => tables.users.put({ id, mail: `m${id}` })));
    const upgrade = a.upgrade().catch(() => "the log takes no snapshot");
    const calls = [];
    for (let number = 0; number < 120; number++) {
      calls.push(
        run(({ tables, version }) => {
          // Only every seventh command uses the closed table, so the others could pass it.
          if (number % 7 === 3) tables[version === 1 ? "users" : "people"].has(version === 1 ? 0 : "m0");
          tables.counts.put(count(tables.counts.size, { paid: number, owed: version }));
        }),
      );
      await nextTurn();
      // The upgrade first asks the members, which takes longer than these turns.
      while (number === 20 && a.status().version !== 2) await nextTurn();
      if (changes && number === 60) await log.lead("b");
    }
    await Promise.all([upgrade, ...calls]);
    const rows = [...((changes ? b : a).inspect()?.rows("counts") ?? [])];
    expect(rows.map(({ paid }) => paid)).toEqual(calls.map((_, number) => number));
    expect(rows.filter(({ owed }) => owed === 2).length).toBeGreaterThan(60);
  },
);
