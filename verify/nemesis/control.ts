import { setTimeout as delay } from "node:timers/promises";
import { Arena, type ArenaOptions } from "./arena.ts";
import { isAnswered } from "./history.ts";
import type { Porcupine } from "./porcupine.ts";
import { type Judgement, judge } from "./verdict.ts";

/**
 * The negative control: servers that answer queries without a read barrier, and a partition that makes this visible. If
 * a test cannot find it, its other results prove nothing.
 *
 * The leader is disconnected from etcd. Clients that write use other servers, but clients that read stay with the old
 * leader. It believes to lead for longer than the others wait for its heartbeat.
 */
export async function runControl(
  options: Pick<ArenaOptions, "etcd" | "record" | "seed" | "directory">,
  porcupine: Porcupine | undefined,
): Promise<Judgement> {
  const writers = Array.from({ length: 4 }, () => ({ does: "writes", isImpatient: true, isPage: false }) as const);
  const readers = Array.from({ length: 4 }, () => ({ does: "reads", isImpatient: false, isPage: false }) as const);
  await using arena = await Arena.create({
    ...options,
    prefix: "control/",
    skipsBarrier: "leader",
    keepsSnapshots: false,
    electionTimeoutMs: { a: SLOW_ELECTION_TIMEOUT_MS },
    clients: [...writers, ...readers],
  });
  const { record } = arena;
  const [slow, ...others] = arena.servers;
  await slow?.start();
  await until("server a leads", () => slow?.term !== undefined);
  await Promise.all(others.map((server) => server.start()));
  await arena.startClients();
  await until("clients are answered", () => record.lastAnsweredCall > 0);
  await delay(SETTLED_MS);
  record.note("server a is cut off from etcd; who writes goes elsewhere");
  for (const link of arena.toEtcd("a")) link.set("blackhole");
  for (const link of arena.toServer("a").slice(0, writers.length)) link.set("refuse");
  await until("another server leads", () => others.some(({ term }) => term !== undefined));
  const ledFrom = record.now();
  const written = () => record.operations.filter((one) => one.f !== "read" && isAnswered(one) && one.invoke > ledFrom);
  await until("it is written to", () => written().length >= WRITES);
  await delay(STALE_MS);
  for (const link of [...arena.toEtcd("a"), ...arena.toServer("a")]) {
    link.cut();
    link.set("pass");
  }
  await arena.stopClients();
  return judge(record.operations, porcupine);
}

/** The negative control for reads over HTTP: only followers skip their barrier, and one of them is cut off from etcd. */
export async function runFollowerControl(
  options: Pick<ArenaOptions, "etcd" | "record" | "seed" | "directory">,
  porcupine: Porcupine | undefined,
): Promise<Judgement> {
  await using arena = await Arena.create({
    ...options,
    prefix: "follower-control/",
    skipsBarrier: "follower",
    keepsSnapshots: false,
    clients: [{ does: "writes", isImpatient: true, isPage: false }],
  });
  const { record } = arena;
  await Promise.all(arena.servers.map((server) => server.start()));
  await arena.startClients();
  await until("a follower answers", () => record.followerReads.size > 0);
  const [name = ""] = record.followerReads.keys();
  record.note(`server ${name} is cut off from etcd`);
  for (const link of arena.toEtcd(name)) link.set("blackhole");
  const cutAt = record.now();
  await until(
    "it misses writes",
    () => record.operations.filter((one) => isAnswered(one) && one.invoke > cutAt).length >= WRITES,
  );
  const reads = () => record.followerReads.get(name) ?? 0;
  const before = reads();
  await until("it is read from", () => reads() >= before + STALE_READS);
  for (const link of arena.toEtcd(name)) {
    link.cut();
    link.set("pass");
  }
  await arena.stopClients();
  return judge(record.history, porcupine);
}

async function until(what: string, isSo: () => boolean): Promise<void> {
  for (const end = performance.now() + TIMEOUT_MS; !isSo(); await delay(POLL_MS)) {
    if (performance.now() > end)
      throw new Error(`the negative control waited more than ${TIMEOUT_MS / 1_000} s: ${what}`);
  }
}

/**
 * The election timeout of the server that continues to believe in its leadership. It steps down after twice this time.
 */
const SLOW_ELECTION_TIMEOUT_MS = 5_000;
const SETTLED_MS = 500;
/** Number of writes to the new leader, followed by time to read them from the old one. */
const WRITES = 20;
const STALE_READS = 40;
const STALE_MS = 500;
const TIMEOUT_MS = 30_000;
const POLL_MS = 20;
