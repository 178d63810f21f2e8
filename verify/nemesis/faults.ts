import { setTimeout as delay } from "node:timers/promises";
import type { EtcdProcess } from "../../examples/cluster/etcd-process.ts";
import type { TcpProxy } from "../../test/support/proxy.ts";
import type { Chance } from "../shared/chance.ts";
import type { Arena } from "./arena.ts";
import type { ServerMember } from "./server-member.ts";

/** The parts of the arena that a fault can use. */
export interface FaultContext {
  readonly arena: Arena;
  readonly chance: Chance;
  /** Waits for a server that leads and knows it. */
  readonly leader: () => Promise<ServerMember>;
  /** Waits for the leading member of etcd. */
  readonly etcdLeader: () => Promise<EtcdProcess>;
  /** Waits for a time between the two limits in milliseconds, or until the run is interrupted. */
  readonly last: (minMs: number, maxMs: number) => Promise<void>;
  /**
   * Marks the beginning of the fault's effect, from which gaps are measured. Faults without a visible effect do not
   * call it.
   */
  readonly strikes: (what: string) => void;
}

/** A fault that begins and ends. */
export interface Fault {
  readonly kind: string;
  /** How often this fault occurs for each occurrence of others. */
  readonly times?: number;
  run(context: FaultContext): Promise<void>;
}

/** After this fault, the time until the next answer is the time of a fail-over. */
export const KILL_OF_THE_LEADER = "kill -9 of the serving server";

const ROLLING_RESTART = "rolling restart of all servers";

/** Whether no call may fail during a fault. */
export function isGentle({ kind }: Pick<Fault, "kind">): boolean {
  return kind === ROLLING_RESTART || kind === move.kind;
}

/** Every run begins with this fault. */
export const move: Fault = {
  kind: "move of the leadership",
  async run(context) {
    const next = await follower(context);
    context.strikes(`to ${next.name}`);
    const isDone = () => context.arena.leader === next;
    // A server may still be catching up after the fault before.
    for (let attempt = 0; !isDone(); attempt++) {
      if (attempt === MOVE_ATTEMPTS_MAX) throw new Error(`server ${next.name} does not lead after ${attempt} moves`);
      (await context.leader()).moveLeadership(next.name);
      for (const end = performance.now() + MOVE_ATTEMPT_MS; !isDone() && performance.now() < end; ) await delay(20);
    }
  },
};

const MOVE_ATTEMPTS_MAX = 3;
const MOVE_ATTEMPT_MS = 6_000;

/**
 * Deploys the next version server by server, and puts it in force while the leader is killed. Every second release is then
 * taken back and put in force again. Every run has this fault, together with another one.
 */
export const release: Fault = {
  kind: "a new release, whose upgrade a kill interrupts",
  async run(context) {
    const { arena, last, strikes } = context;
    const version = arena.version + 1;
    strikes(`version ${version}`);
    for (const server of arena.servers) server.release = version;
    for (const server of arena.servers) {
      await server.kill();
      await server.start();
    }
    const interrupted = await context.leader();
    interrupted.upgrade(version);
    await last(0, 150);
    await interrupted.kill();
    await interrupted.start();
    for (const wanted of version % 2 === 0 ? [version, version - 1, version] : [version])
      await putInForce(context, wanted);
  },
};

/** Asks whoever leads for the upgrade, until one reports success. */
async function putInForce({ arena, leader }: FaultContext, version: number): Promise<void> {
  for (const server of arena.servers) server.upgradedTo = undefined;
  const isDone = () => arena.servers.some(({ upgradedTo }) => upgradedTo === version);
  for (let attempt = 0; !isDone(); attempt++) {
    if (attempt === UPGRADE_ATTEMPTS_MAX)
      throw new Error(`version ${version} is not in force after ${attempt} attempts`);
    (await leader()).upgrade(version);
    // This is longer than an attempt lasts, so that a late one does not undo the next change.
    for (const end = performance.now() + UPGRADE_ATTEMPT_MS; !isDone() && performance.now() < end; ) await delay(20);
  }
  arena.version = version;
}

const UPGRADE_ATTEMPTS_MAX = 10;
const UPGRADE_ATTEMPT_MS = 4_000;

export const faults: readonly Fault[] = [
  move,
  {
    kind: "move of the leadership, and SIGSTOP of one of its two servers",
    async run(context) {
      const [from, to] = [await context.leader(), await follower(context)];
      const stopped = context.chance.oneOf(from, to);
      context.strikes(`${from.name} to ${to.name}, ${stopped.name} stops`);
      from.moveLeadership(to.name);
      await context.last(0, 100);
      stopped.pause();
      await context.last(500, 3_000);
      stopped.resume();
    },
  },
  {
    kind: KILL_OF_THE_LEADER,
    times: 4,
    async run({ leader, last, strikes }) {
      const server = await leader();
      strikes(server.name);
      await server.kill();
      await last(500, 3_000);
      await server.start();
    },
  },
  {
    kind: "kill -9 of a server that follows",
    async run(context) {
      const server = await follower(context);
      context.strikes(server.name);
      await server.kill();
      await context.last(200, 3_000);
      await server.start();
    },
  },
  {
    kind: "loss of a server with its disk",
    async run(context) {
      const server = await follower(context);
      context.strikes(server.name);
      await server.kill();
      server.loseDisk();
      await context.last(200, 3_000);
      await server.start();
    },
  },
  {
    kind: "kill -9 of all servers",
    async run({ arena, last, strikes }) {
      strikes("a, b, c");
      await Promise.all(arena.servers.map((server) => server.kill()));
      await last(0, 500);
      await Promise.all(arena.servers.map((server) => server.start()));
    },
  },
  {
    kind: "SIGSTOP of the serving server",
    async run({ leader, last, strikes }) {
      const server = await leader();
      strikes(server.name);
      server.pause();
      await last(500, 5_000);
      server.resume();
    },
  },
  {
    kind: "two leaders: the serving server stopped until another one leads",
    times: 2,
    async run(context) {
      const server = await context.leader();
      context.strikes(server.name);
      server.pause();
      await untilReplaced(context, server, []);
      server.resume();
      await restartOne(context);
    },
  },
  {
    kind: "SIGSTOP of a server that follows",
    async run(context) {
      const server = await follower(context);
      context.strikes(server.name);
      server.pause();
      await context.last(500, 5_000);
      server.resume();
    },
  },
  {
    kind: ROLLING_RESTART,
    async run({ arena, last, strikes }) {
      strikes("a, b, c");
      for (const server of arena.servers) {
        await server.stop();
        await server.start();
        await last(300, 1_000);
      }
    },
  },
  {
    kind: "kill -9 of etcd's leader",
    times: 2,
    async run({ etcdLeader, last, strikes }) {
      const member = await etcdLeader();
      strikes(member.name);
      await member.kill();
      await last(500, 3_000);
      start(member);
    },
  },
  {
    kind: "kill -9 of a member of etcd that follows",
    async run(context) {
      const member = await etcdFollower(context);
      context.strikes(member.name);
      await member.kill();
      await context.last(500, 3_000);
      start(member);
    },
  },
  {
    kind: "SIGSTOP of etcd's leader",
    async run({ etcdLeader, last, strikes }) {
      const member = await etcdLeader();
      strikes(member.name);
      member.pause();
      await last(1_000, 4_000);
      member.resume();
    },
  },
  {
    kind: "SIGSTOP of a member of etcd that follows",
    async run(context) {
      const member = await etcdFollower(context);
      context.strikes(member.name);
      member.pause();
      await context.last(1_000, 4_000);
      member.resume();
    },
  },
  {
    kind: "loss of etcd's majority",
    async run({ arena, etcdLeader, chance, last, strikes }) {
      const first = await etcdLeader();
      const others = arena.etcd.members.filter((member) => member !== first);
      const lost = [first, chance.pick(others)];
      const isPause = chance.oneIn(2);
      strikes(`${isPause ? "SIGSTOP" : "kill -9"} ${lost.map(({ name }) => name).join(", ")}`);
      if (isPause) for (const member of lost) member.pause();
      else await Promise.all(lost.map((member) => member.kill()));
      await last(1_000, 6_000);
      for (const member of lost) isPause ? member.resume() : start(member);
    },
  },
  {
    kind: "kill -9 of the serving server and of etcd's leader",
    async run({ leader, etcdLeader, last, strikes }) {
      const [server, member] = [await leader(), await etcdLeader()];
      strikes(`server ${server.name}, etcd ${member.name}`);
      await Promise.all([server.kill(), member.kill()]);
      await last(500, 3_000);
      start(member);
      await member.serving();
      await server.start();
    },
  },
  {
    kind: "partition of etcd's leader from its peers",
    async run({ arena, etcdLeader, chance, last, strikes }) {
      const member = await etcdLeader();
      strikes(member.name);
      arena.etcd.isolate(member.name);
      await last(1_000, 5_000);
      arena.etcd.heal(chance.oneIn(2));
    },
  },
  {
    kind: "partition of a member of etcd from its peers",
    async run(context) {
      const member = await etcdFollower(context);
      context.strikes(member.name);
      context.arena.etcd.isolate(member.name);
      await context.last(1_000, 5_000);
      context.arena.etcd.heal(context.chance.oneIn(2));
    },
  },
  {
    kind: "partition of the serving server from etcd",
    times: 2,
    async run(context) {
      const server = await context.leader();
      context.strikes(server.name);
      await partition(context, context.arena.toEtcd(server.name), 1_000, 5_000);
    },
  },
  {
    kind: "partition of a server from one member of etcd",
    async run(context) {
      const server = await context.leader();
      const member = context.chance.pick(context.arena.etcd.members);
      context.strikes(`server ${server.name}, etcd ${member.name}`);
      await partition(context, context.arena.toEtcd(server.name, member.name), 1_000, 4_000);
    },
  },
  {
    kind: "partition of clients from the serving server",
    async run(context) {
      const server = await context.leader();
      const links = context.arena.toServer(server.name).filter(() => context.chance.oneIn(2));
      context.strikes(`${links.length} clients, server ${server.name}`);
      await partition(context, links, 500, 4_000);
    },
  },
  {
    kind: "clients refused by the serving server",
    async run({ arena, leader, last, strikes }) {
      const server = await leader();
      strikes(server.name);
      for (const link of arena.toServer(server.name)) link.set("refuse");
      await last(200, 2_000);
      for (const link of arena.toServer(server.name)) link.set("pass");
    },
  },
  {
    kind: "two leaders: the serving server alone with half of its clients",
    times: 3,
    async run(context) {
      const { arena } = context;
      const server = await context.leader();
      context.strikes(server.name);
      await untilReplaced(context, server, arena.toEtcd(server.name));
      await restartOne(context);
    },
  },
  {
    kind: "lost answers of etcd to the serving server",
    times: 2,
    async run(context) {
      const server = await context.leader();
      context.strikes(server.name);
      await loseAnswers(context, context.arena.toEtcd(server.name));
    },
  },
  {
    kind: "lost answers of the serving server to its clients",
    times: 2,
    async run(context) {
      const server = await context.leader();
      context.strikes(server.name);
      await loseAnswers(context, context.arena.toServer(server.name));
    },
  },
  {
    kind: "cut connections between servers and etcd",
    async run(context) {
      const { arena } = context;
      context.strikes("all");
      await cut(
        context,
        arena.servers.flatMap(({ name }) => arena.toEtcd(name)),
      );
    },
  },
  {
    kind: "cut connections between clients and servers",
    async run(context) {
      context.strikes("all");
      await cut(context, context.arena.toServer());
    },
  },
  {
    kind: "cut connections between members of etcd",
    async run({ arena, last, strikes }) {
      strikes("all");
      arena.etcd.cut();
      await last(0, 300);
      arena.etcd.cut();
    },
  },
];

/** Another fault at the same time may have killed the same member and already restarted it. */
function start(member: EtcdProcess): void {
  if (member.state === "down") member.start();
}

async function follower({ arena, leader, chance }: FaultContext): Promise<ServerMember> {
  const serving = await leader();
  return chance.pick(arena.servers.filter((server) => server !== serving));
}

async function etcdFollower({ arena, etcdLeader, chance }: FaultContext): Promise<EtcdProcess> {
  const leading = await etcdLeader();
  return chance.pick(arena.etcd.members.filter((member) => member !== leading));
}

/**
 * Holds the links of the leader, and keeps half of the clients away from it, until another server serves them. The old
 * leader then sends requests without knowing that it was replaced.
 */
async function untilReplaced(
  { arena, chance, last }: FaultContext,
  server: ServerMember,
  held: readonly TcpProxy[],
): Promise<void> {
  const { term = 0 } = server;
  const refused = arena.toServer(server.name).filter(() => chance.oneIn(2));
  for (const link of held) link.set("blackhole");
  for (const link of refused) link.set("refuse");
  for (let looks = 0; looks < REPLACED_LOOKS_MAX && (arena.leader?.term ?? 0) <= term; looks++) await last(20, 40);
  await last(100, 600);
  for (const link of [...held, ...refused]) link.set("pass");
}

/** Restarts a follower, so that it loads the log. The stored state must equal that of the others. */
async function restartOne(context: FaultContext): Promise<void> {
  await context.last(50, 300);
  const server = await follower(context);
  await server.kill();
  await server.start();
}

/** After the partition, held data is lost with its connections or arrives late. */
async function partition(
  { chance, last }: FaultContext,
  links: readonly TcpProxy[],
  minMs: number,
  maxMs: number,
): Promise<void> {
  for (const link of links) link.set("blackhole");
  await last(minMs, maxMs);
  const isLost = chance.oneIn(2);
  for (const link of links) {
    if (isLost) link.cut();
    link.set("pass");
  }
}

/** Requests arrive and take effect, but their answers are lost, and then the connections close. */
async function loseAnswers({ last }: FaultContext, links: readonly TcpProxy[]): Promise<void> {
  for (const link of links) link.set("hold responses");
  await last(100, 2_000);
  for (const link of links) {
    link.cut();
    link.set("pass");
  }
}

async function cut({ chance, last }: FaultContext, links: readonly TcpProxy[]): Promise<void> {
  for (let times = chance.wholeBetween(1, 4); times > 0; times--) {
    for (const link of links) link.cut();
    await last(20, 300);
  }
}

/** About five seconds of checks. If no server can take over because of another fault, this fault ends. */
const REPLACED_LOOKS_MAX = 160;
