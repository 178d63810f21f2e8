/** Servers with their state on disk: kills inside checkpoints and conversions, power cuts, and flipped bits. */
import { closeSync, existsSync, openSync, readdirSync, readFileSync, statSync, writeSync } from "node:fs";
import { basename, join } from "node:path";
import type { Random } from "../../shared/random.ts";
import type { EventContext } from "../events.ts";
import type { Feature } from "../feature.ts";
import { finding, now } from "../history.ts";
import { PowerCut } from "../power-cut.ts";
import type { Server } from "../server.ts";
import type { Testbed } from "../testbed.ts";

interface Seen {
  /** `stops`: how often the server has stopped by itself until it served without the damage. */
  readonly flips: { readonly at: number; readonly file: string; readonly stops: number }[];
  /** Kills at a flush, and the names and ends of files that were lost in them. */
  kills: number;
  losses: number;
}

const operation = { kind: "operation", needsDisk: true, times: 2 } as const;

export const checkpoints: Feature<Seen> = {
  handlers: {},
  nothingSeen: () => ({ flips: [], kills: 0, losses: 0 }),
  async start() {},

  events: (seen) => [
    { name: "kill-in-checkpoint", ...operation, run: (context) => killInCheckpoint(context, seen) },
    { name: "kill-in-conversion", ...operation, run: (context) => killInConversion(context, seen) },
    { name: "kill-in-fetch", ...operation, engine: "etcd", run: (context) => killInFetch(context, seen) },
    { name: "flip-state-bit", ...operation, run: (context) => flipStateBit(context, seen) },
  ],

  summary: ({ flips, kills, losses }) =>
    `checkpoints: ${kills} kills at a flush have lost ${losses} writes, ${flips.length} flipped bits`,

  checks: {
    "a damaged file stops its server once at most": {
      find: ({ flips }) => flips.flatMap((flip) => (flip.stops > 1 ? [finding(flip.at, "", flip)] : [])),
      corrupt: ({ flips }) => Object.assign(flips[0]!, { stops: 2 }),
    },
  },

  example(_, { flips }) {
    flips.push({ at: 0, file: "000012.sst", stops: 1 });
  },
};

async function killInCheckpoint(context: EventContext, seen: Seen): Promise<void> {
  const server = await serverOnDisk(context);
  await server.end("SIGKILL");
  await killAtFlush(context, server, seen);
}

async function killInConversion(context: EventContext, seen: Seen): Promise<void> {
  const { testbed, random, strikes } = context;
  const server = random.pick(testbed.servers);
  // Only a mixed run leaves the server in its new mode.
  for (let conversions = testbed.state === "mixed" ? 1 : 2; conversions > 0; conversions--) {
    await server.end(random.oneOf("SIGKILL", "SIGTERM"));
    server.storage = server.storage === "disk" ? "memory" : "disk";
    strikes(`${server.name} to ${server.storage}`);
    await killAtFlush(context, server, seen);
  }
}

async function killInFetch(context: EventContext, seen: Seen): Promise<void> {
  const { testbed, random, strikes } = context;
  const server = random.pick(testbed.servers);
  strikes(`${server.name}, in ${server.storage}`);
  await Promise.all(testbed.servers.map((holder) => takeSnapshot(testbed, holder)));
  await server.end("SIGKILL");
  testbed.wipe(server);
  await killAtFlush(context, server, seen);
}

/** Starts a server that is killed at a random flush. Half of the kills are power cuts. */
async function killAtFlush({ testbed, random }: EventContext, server: Server, seen: Seen): Promise<void> {
  if (process.platform !== "linux") return testbed.recover();
  // LMDB overwrites its files, so the event `cut-power` has another model for them.
  const disk = testbed.diskOf(server);
  const cut = new PowerCut(testbed.etcd === undefined ? join(disk, "state") : disk, testbed.directory);
  const flushes = server.storage === "disk" ? FLUSHES_ON_DISK : FLUSHES_IN_MEMORY;
  server.start({ ...cut.environment, KILL_AT: String(random.wholeBetween(1, flushes)) });
  server.expectKill();
  let snapshots = 0;
  await testbed.until(`${server.name} is killed or stores snapshots`, async () => {
    if (await takeSnapshot(testbed, server)) snapshots += 1;
    return server.isDown || snapshots === 2;
  });
  if (server.isDown) seen.kills += 1;
  await server.end("SIGKILL");
  if (random.oneIn(2)) seen.losses += cut.loseUnflushed(random);
  await testbed.recover();
}

/** Damages a file of a running or a killed server. The server must name it, unless a compaction has replaced it first. */
async function flipStateBit(context: EventContext, { flips }: Seen): Promise<void> {
  const { testbed, random, strikes } = context;
  const server = await serverOnDisk(context);
  for (const holder of testbed.servers)
    await testbed.until(`${holder.name} stores a snapshot`, () => takeSnapshot(testbed, holder));
  await server.end("SIGKILL");
  const state = join(testbed.diskOf(server), "state");
  // A cluster whose log is in an older format has no checkpoints.
  const path = random.pickIfAny(sortedFilesOf(state));
  if (path === undefined) return;
  const file = basename(path);
  const { ino } = statSync(path);
  using bit = randomBit(path, random);
  if (random.oneIn(2)) await testbed.recover();
  strikes(`${file} of the ${server.isDown ? "killed" : "running"} server`);
  const log = () => readFileSync(join(testbed.directory, `server-${server.name}.log`), "utf8");
  const logged = log().length;
  const isGone = () => sortedFilesOf(state).every((other) => statSync(other, { throwIfNoEntry: false })?.ino !== ino);
  bit.flip();
  server.start();
  server.mayFailWith = "ERR_STORE_FAILED";
  await testbed.until(`${server.name} names ${file}`, () => log().includes(file, logged) || isGone());
  let stops = 0;
  if (testbed.etcd === undefined) {
    // A single server has no other copy, so the operator puts the file back. Nothing may have been lost or changed meanwhile.
    await server.end("SIGKILL");
    bit.flip();
  } else {
    await testbed.until(`${server.name} has replaced ${file}`, async () => {
      if (server.isDown) stops += 1;
      server.start();
      server.mayFailWith = "ERR_STORE_FAILED";
      // Newer checkpoints may do without the file, but a member that has noted the damage is still going to stop.
      return (await takeSnapshot(testbed, server)) && isGone() && !existsSync(join(state, "damage"));
    });
  }
  flips.push({ at: now(), file, stops });
}

/** Keeps the file open, so that the bit can be flipped under whichever names the file has by then. */
function randomBit(path: string, random: Random): Disposable & { flip(): void } {
  const bytes = readFileSync(path);
  const position = random.below(bytes.length);
  const mask = 1 << random.below(8);
  const descriptor = openSync(path, "r+");
  return {
    flip() {
      bytes[position]! ^= mask;
      writeSync(descriptor, bytes, position, 1, position);
    },
    [Symbol.dispose]: () => closeSync(descriptor),
  };
}

/** The paths of RocksDB's sorted files in the newest complete checkpoint. */
function sortedFilesOf(state: string): readonly string[] {
  try {
    const newest = readdirSync(state)
      .filter((name) => name.startsWith("checkpoint-") && readdirSync(join(state, name)).includes("manifest"))
      .sort(new Intl.Collator("en", { numeric: true }).compare)
      .slice(-1);
    const paths = newest.flatMap((name) => readdirSync(join(state, name)).map((file) => join(state, name, file)));
    return paths.filter((path) => path.endsWith(".sst"));
  } catch (error) {
    const { code, path } = error as NodeJS.ErrnoException;
    if (code !== "ENOENT" || path === state) throw error;
    // The server has deleted a checkpoint meanwhile.
    return sortedFilesOf(state);
  }
}

/** Chooses a server, and converts it if necessary. */
async function serverOnDisk({ testbed, random, strikes }: EventContext): Promise<Server> {
  const server =
    random.pickIfAny(testbed.servers.filter(({ storage }) => storage === "disk")) ?? random.pick(testbed.servers);
  strikes(server.name);
  if (server.storage === "disk") return server;
  await server.end("SIGTERM");
  server.storage = "disk";
  await testbed.recover();
  return server;
}

async function takeSnapshot(testbed: Testbed, server: Server): Promise<boolean> {
  return (await testbed.ask(server, "/api/snapshot", "POST")) !== undefined;
}

/** Enough flushes to reach past a start and its first snapshot. */
const FLUSHES_ON_DISK = 40;
const FLUSHES_IN_MEMORY = 6;
