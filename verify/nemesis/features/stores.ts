/** The continuous backup, restores and moves, and whether all servers keep running and have the same rows. */

import { createHash } from "node:crypto";
import { readdirSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { copyStore } from "../../../test/support/copy-store.ts";
import { hasConversion } from "../code-under-test.ts";
import type { EventContext } from "../events.ts";
import type { Feature } from "../feature.ts";
import { allCalls, finding, lostIn, now } from "../history.ts";
import type { CommandResult, Testbed } from "../testbed.ts";

interface Seen {
  /** A digest of each server's tables at the end, and again after all have loaded the store anew. */
  readonly digests: string[];
}

export const stores: Feature<Seen> = {
  handlers: {},
  nothingSeen: () => ({ digests: [] }),

  /** Waits until the archive has what the features have set up, so that no restore can undo it. */
  async start(world) {
    const { testbed } = world;
    const { index } = (await world.send({ type: "Note" })).answers[0]!;
    const isShipped = async () =>
      reachedIndex(await testbed.hawserUntilOk(["restore", testbed.archive, "--check"])) >= index;
    await testbed.until("the archive has the first commands", isShipped);
  },

  events: () => [
    { name: "copy-directory", kind: "operation", engine: "lmdb", run: copyDirectory },
    { name: "restore-past-damage", kind: "operation", run: (context) => restore(context, "SIGTERM", true) },
    { name: "lose-store", kind: "operation", run: (context) => restore(context, "SIGKILL") },
    { name: "stop-and-restore", kind: "operation", run: (context) => restore(context, "SIGTERM") },
    { name: "move-store", kind: "operation", run: move },
  ],

  async settle({ testbed, history }, { digests }) {
    digests.push(...(await digestsAtRest(testbed)));
    await Promise.all(testbed.servers.map((server) => server.end("SIGKILL")));
    await testbed.recover();
    digests.push(...(await digestsAtRest(testbed)));
    await testbed.hawserUntilOk(["restore", testbed.archive, "--check"]);
    // A kill or a move may leave a gap, but no damaged file.
    const { output, errors } = await testbed.hawser(["restore", testbed.archive, "--verify"]);
    if (/^damaged/m.test(output) || !output.includes("The newest state is"))
      history.troubles.push(finding(now(), output + errors));
  },

  summary(_, history) {
    const lost = allCalls(history).filter(({ answers }) => answers.some((answer) => lostIn(history, answer)));
    return `stores: ${history.restores.length} restores have taken back ${lost.length} answered commands`;
  },

  checks: {
    "no process fails": {
      find: (_, { troubles }) => troubles,
      corrupt: (_, { troubles }) => troubles.push(finding(0, "server a has ended")),
    },
    "all servers have the same rows": {
      find: ({ digests }) => (new Set(digests).size > 1 ? [finding(now(), "", digests)] : []),
      corrupt: ({ digests }) => digests.push("another"),
    },
    "the archive has all after a clean stop": {
      *find(_, history) {
        for (const call of allCalls(history))
          if (call.answers.some((answer) => lostIn(history, answer)?.isComplete)) yield finding(call.sentAt, "", call);
      },
      corrupt: (_, { restores }) => Object.assign(restores[0]!, { index: 0 }),
    },
  },

  example(example, { digests }) {
    example.command({ type: "Note" });
    example.history.restores.push({ at: 2_000, index: 1, isComplete: true, keptUntil: 1_000 });
    digests.push("same", "same");
  },
};

/** Deletes the store, and restores the newest state of the archive. */
async function restore(context: EventContext, signal: "SIGKILL" | "SIGTERM", isDamaged = false): Promise<void> {
  const { world, testbed } = context;
  const { history } = world;
  const stopMs = await stopAll(testbed, signal);
  const repair = isDamaged ? damageNewestSnapshot(testbed) : undefined;
  const index = reachedIndex(await testbed.restore(testbed.archive, "--take-over"));
  repair?.();
  const kept = allCalls(history).filter(({ answers }) =>
    answers.some((one) => one.index <= index && !lostIn(history, one)),
  );
  const keptUntil = kept.reduce((newest, { sentAt }) => Math.max(newest, sentAt), 0);
  // A shutdown waits for the archive only for a limited time.
  history.restores.push({ at: now(), index, isComplete: signal === "SIGTERM" && stopMs < 5_000, keptUntil });
  while ((history.journal.at(-1)?.index ?? 0) > index) history.journal.pop();
  world.newestSeq = 0;
  await startAll(testbed);
}

/** Damages the newest snapshot, if an older one can replace it. Returns a function that repairs the file. */
function damageNewestSnapshot(testbed: Testbed): (() => void) | undefined {
  const { archive } = testbed;
  const paths = readdirSync(archive, { recursive: true, encoding: "utf8" }).sort();
  const [newest, older] = testbed.archivedSnapshots();
  const part = older && paths.findLast((path) => path.startsWith(`${dirname(newest!)}/part-`));
  if (!part) return undefined;
  const bytes = readFileSync(join(archive, part));
  writeFileSync(join(archive, part), bytes.subarray(0, -1));
  return () => writeFileSync(join(archive, part), bytes);
}

/** Replaces the data directory by a copy. The first start then skips ids, and sessions continue. */
async function copyDirectory({ testbed }: EventContext): Promise<void> {
  const server = await testbed.leader();
  await server.end("SIGKILL");
  const [data, copy] = [testbed.diskOf(server), `${testbed.diskOf(server)}.copy`];
  copyStore(data, copy);
  testbed.wipe(server);
  renameSync(copy, data);
  await testbed.recover();
}

/** Moves the service to a new store. That loses nothing, and sessions continue. */
async function move({ testbed }: EventContext): Promise<void> {
  const file = join(testbed.directory, "final.backup");
  await testbed.hawserUntilOk(["backup", testbed.urls, "--final", "--out", file]);
  await stopAll(testbed, "SIGTERM");
  await testbed.restore(file, "--move");
  await startAll(testbed);
}

/** Returns how long the leader took to stop. */
async function stopAll(testbed: Testbed, signal: "SIGKILL" | "SIGTERM"): Promise<number> {
  const leader = (await testbed.findLeader())?.server;
  if (signal === "SIGTERM") await Promise.all(testbed.servers.map((server) => server !== leader && server.end(signal)));
  const from = now();
  await Promise.all(testbed.servers.map((server) => server.end(signal)));
  const stopMs = now() - from;
  // No answer of the old store may arrive after the restore.
  await delay(200);
  for (const link of testbed.servers.flatMap(({ inbound }) => inbound)) link.cut();
  return stopMs;
}

async function startAll(testbed: Testbed): Promise<void> {
  // All servers get the new code, because the archive may end before the last rollback. With a conversion it
  // ends after the last deploy, and only the deployed code can replay it.
  if (!hasConversion()) for (const server of testbed.servers) server.release = "new";
  // The first server may be the only one that has the snapshot.
  await testbed.recover(testbed.servers.slice(0, 1));
  await testbed.recover();
}

function reachedIndex({ output }: CommandResult): number {
  const index = /state after entry (\d+)/.exec(output.replaceAll(",", ""))?.[1];
  if (index === undefined) throw new Error(`hawser restore names no entry: ${output}`);
  return Number(index);
}

/** A follower may be some entries behind, so this asks again while the digests differ. */
async function digestsAtRest(testbed: Testbed): Promise<readonly string[]> {
  const tables = ["accounts", "totals", "registers", "tickets", (await testbed.version()) === 1 ? "memos" : "notes"];
  let digests: string[] = [];
  const agree = async () => {
    const asked = testbed.servers.map(async (server) => {
      const hash = createHash("sha256");
      // One after the other, because a server refuses more than `adminStreamsMax` lists at once.
      for (const table of tables) {
        const ask = () => testbed.ask(server, `/api/rows.jsonl?table=${table}`);
        hash.update(JSON.stringify(await testbed.until(`${server.name} lists ${table}`, ask)));
      }
      return hash.digest("hex");
    });
    digests = await Promise.all(asked);
    return new Set(digests).size === 1;
  };
  await testbed.until("the servers agree", agree).catch((error: unknown) => {
    if (digests.length === 0) throw error;
  });
  return digests;
}
