import type { EtcdProcess } from "../../examples/cluster/etcd-process.ts";
import type { TcpProxy } from "../../test/support/proxy.ts";
import type { Random } from "../shared/random.ts";
import type { EtcdCluster } from "./etcd-cluster.ts";
import type { EventKind } from "./history.ts";
import type { Server } from "./server.ts";
import type { Testbed } from "./testbed.ts";
import type { World } from "./world.ts";

/** A fault or an operation that happens to the service. The nemesis restarts any servers that the event leaves down. */
export interface Event {
  readonly name: string;
  readonly kind: EventKind;
  /** How often the event occurs in one round of all events. Default: once. */
  readonly times?: number;
  /** The engine on which the event can occur. Default: both. */
  readonly engine?: "lmdb" | "etcd";
  /** Whether the event occurs only in runs with state on disk. */
  readonly needsDisk?: true;
  /** Whether the event keeps all servers and their state, so that it does not disturb a measurement of memory. */
  readonly keepsServers?: true;
  run(context: EventContext): Promise<void>;
}

export interface EventContext {
  readonly world: World;
  readonly testbed: Testbed;
  readonly random: Random;
  /** Waits for a random time between two limits. */
  last(minMs: number, maxMs: number): Promise<void>;
  /** Marks the moment from which the event's effect on clients is measured, and logs what it has hit. */
  strikes(what: string): void;
  /** Draws a further event of one of these kinds, runs it, and waits until the servers are ready. */
  another(...kinds: readonly Event["kind"][]): Promise<void>;
}

type Run = Event["run"];
type Choice<Victim> = (context: EventContext) => Promise<readonly Victim[]>;

const leader: Choice<Server> = async ({ testbed }) => [await testbed.leader()];
const everyServer: Choice<Server> = async ({ testbed }) => testbed.servers;
const follower: Choice<Server> = async ({ testbed, random }) => {
  const leading = await testbed.leader();
  return [random.pick(testbed.servers.filter((server) => server !== leading))];
};
const etcdLeader: Choice<EtcdProcess> = async ({ testbed }) => [
  await testbed.until("a member of etcd leads", () => etcdOf(testbed).leader()),
];
const etcdFollower: Choice<EtcdProcess> = async (context) => {
  const [leading] = await etcdLeader(context);
  return [context.random.pick(etcdOf(context.testbed).members.filter((member) => member !== leading))];
};
const etcdMajority: Choice<EtcdProcess> = async (context) => {
  const [spared] = await etcdFollower(context);
  return etcdOf(context.testbed).members.filter((member) => member !== spared);
};

const toEtcd = ({ links }: Server) => links.etcd;
const inbound = ({ inbound }: Server) => inbound;
const fromMembers = ({ links }: Server) => [links.members];
const fault = { kind: "fault" } as const;
const clusterFault = { kind: "fault", engine: "etcd" } as const;
const linkFault = { kind: "fault", keepsServers: true } as const;
const etcdFault = { ...clusterFault, keepsServers: true } as const;

/** The faults of processes, links and clocks. Features add the events of operators. */
export const commonEvents: readonly Event[] = [
  { name: "kill-leader", ...fault, times: 3, run: kill(leader) },
  { name: "kill-follower", ...clusterFault, run: kill(follower) },
  { name: "kill-all", ...clusterFault, run: kill(everyServer) },
  { name: "lose-follower-disk", ...clusterFault, run: kill(follower, true) },
  { name: "pause-leader", ...linkFault, run: pause(leader) },
  { name: "pause-follower", ...etcdFault, run: pause(follower) },
  { name: "two-leaders-by-pause", ...clusterFault, run: twoLeaders(true) },
  { name: "two-leaders-by-partition", ...clusterFault, times: 2, run: twoLeaders(false) },
  { name: "rolling-restart", kind: "gentle", run: rollingRestart },
  { name: "move-leadership", kind: "gentle", engine: "etcd", keepsServers: true, times: 2, run: moveLeadership },
  { name: "pause-during-move", ...etcdFault, run: together(moveLeadership, after(500, 2_000, pause(leader))) },
  { name: "step-clock", ...linkFault, times: 2, run: stepClock },
  { name: "kill-etcd-leader", ...etcdFault, run: killEtcd(etcdLeader) },
  { name: "kill-etcd-follower", ...etcdFault, run: killEtcd(etcdFollower) },
  { name: "kill-etcd-majority", ...etcdFault, run: killEtcd(etcdMajority) },
  { name: "kill-both-leaders", ...clusterFault, run: together(kill(leader), killEtcd(etcdLeader)) },
  { name: "pause-etcd-leader", ...etcdFault, run: pause(etcdLeader) },
  { name: "pause-etcd-follower", ...etcdFault, run: pause(etcdFollower) },
  { name: "pause-etcd-majority", ...etcdFault, run: pause(etcdMajority) },
  { name: "isolate-etcd-leader", ...etcdFault, run: isolateEtcd(etcdLeader) },
  { name: "isolate-etcd-follower", ...etcdFault, run: isolateEtcd(etcdFollower) },
  { name: "cut-within-etcd", ...etcdFault, run: async ({ testbed }) => etcdOf(testbed).cut() },
  { name: "partition-leader-from-etcd", ...etcdFault, run: breakLinks("blackhole", leader, toEtcd) },
  { name: "partition-leader-from-some-etcd", ...etcdFault, run: breakLinks("blackhole", leader, toEtcd, 0.4) },
  { name: "partition-follower-from-etcd", ...etcdFault, run: breakLinks("blackhole", follower, toEtcd) },
  { name: "partition-leader-from-members", ...etcdFault, run: breakLinks("blackhole", leader, fromMembers) },
  { name: "partition-leader-from-callers", ...linkFault, run: breakLinks("blackhole", leader, inbound, 0.6) },
  { name: "refuse-callers", ...linkFault, run: breakLinks("refuse", leader, inbound) },
  { name: "lose-answers-to-callers", ...linkFault, times: 2, run: breakLinks("hold responses", leader, inbound) },
  { name: "lose-answers-of-etcd", ...etcdFault, times: 2, run: breakLinks("hold responses", leader, toEtcd) },
  { name: "cut-callers", ...linkFault, run: cut(inbound) },
  { name: "cut-etcd", ...etcdFault, run: cut(toEtcd) },
];

function kill(choice: Choice<Server>, losesDisk = false): Run {
  return async (context) => {
    const servers = await chooseVictims(context, choice);
    await Promise.all(servers.map((server) => server.end("SIGKILL")));
    if (losesDisk) for (const server of servers) context.testbed.wipe(server);
    await context.last(0, 3_000);
    for (const server of servers) server.start();
  };
}

function pause(choice: Choice<Server | EtcdProcess>): Run {
  return async (context) => {
    const victims = await chooseVictims(context, choice);
    for (const victim of victims) victim.pause();
    await context.last(500, 5_000);
    for (const victim of victims) victim.resume();
  };
}

/** Keeps some callers connected to the old leader, which then acts without knowing that it was replaced. */
function twoLeaders(isPaused: boolean): Run {
  return async (context) => {
    const { testbed, random, last } = context;
    const [old] = (await chooseVictims(context, leader)) as [Server];
    const refused = [old.links.members, random.pick(old.links.clients)];
    if (isPaused) old.pause();
    else for (const link of old.links.etcd) link.set("blackhole");
    for (const link of refused) link.set("refuse");
    // Another fault at the same time may prevent a successor.
    const others = testbed.servers.filter((server) => server !== old);
    for (let polls = 0; polls < 60 && (await testbed.findLeader(others)) === undefined; polls++) await last(100, 100);
    await last(300, isPaused ? 1_000 : 4_000);
    for (const link of [...refused, ...old.links.etcd]) link.set("pass");
    old.resume();
    // A follower that loads the log again must find the same state as the others.
    await after(50, 300, kill(follower))(context);
  };
}

async function rollingRestart({ testbed }: EventContext): Promise<void> {
  for (const server of testbed.servers) {
    await server.end("SIGTERM");
    await testbed.recover();
  }
}

async function moveLeadership(context: EventContext): Promise<void> {
  const [next] = (await chooseVictims(context, follower)) as [Server];
  await context.testbed.hawserUntilOk(["leader", context.testbed.urls, "--to", next.name]);
}

/** Steps a wall clock. The service's time follows a step of seconds, and must not follow a step of an hour. */
async function stepClock({ testbed, random, last, strikes }: EventContext): Promise<void> {
  const offsetMs = random.oneOf(1, -1) * random.oneOf(random.wholeBetween(1_000, 8_000), 3_600_000);
  const servers = random.oneIn(2) ? testbed.servers : [await testbed.leader()];
  strikes(`${namesOf(servers)} by ${offsetMs} ms`);
  for (const server of servers) server.order({ type: "setClock", offsetMs });
  await last(1_000, 5_000);
  for (const server of servers) server.order({ type: "setClock", offsetMs: 0 });
}

function killEtcd(choice: Choice<EtcdProcess>): Run {
  return async (context) => {
    const members = await chooseVictims(context, choice);
    await Promise.all(members.map((member) => member.kill()));
    await context.last(500, 4_000);
    for (const member of members) if (member.state === "down") member.start();
  };
}

function isolateEtcd(choice: Choice<EtcdProcess>): Run {
  return async (context) => {
    for (const { name } of await chooseVictims(context, choice)) etcdOf(context.testbed).isolate(name);
    await context.last(1_000, 5_000);
    etcdOf(context.testbed).heal(context.random.oneIn(2));
  };
}

/** Breaks some of a server's links for a while. Data that they have held back is then lost, or arrives late. */
function breakLinks(
  mode: Parameters<TcpProxy["set"]>[0],
  choice: Choice<Server>,
  linksOf: (server: Server) => readonly TcpProxy[],
  share = 1,
): Run {
  return async (context) => {
    const links = (await chooseVictims(context, choice)).flatMap(linksOf).filter(() => context.random.happens(share));
    for (const link of links) link.set(mode);
    await context.last(500, 5_000);
    if (mode === "hold responses" || context.random.oneIn(2)) for (const link of links) link.cut();
    for (const link of links) link.set("pass");
  };
}

function cut(linksOf: (server: Server) => readonly TcpProxy[]): Run {
  return async ({ testbed, random, last }) => {
    for (let times = random.wholeBetween(1, 4); times > 0; times--) {
      for (const link of testbed.servers.flatMap(linksOf)) link.cut();
      await last(20, 300);
    }
  };
}

function together(...runs: readonly Run[]): Run {
  return async (context) => void (await Promise.all(runs.map((run) => run(context))));
}

function after(minMs: number, maxMs: number, run: Run): Run {
  return (context) => context.last(minMs, maxMs).then(() => run(context));
}

async function chooseVictims<Victim extends { readonly name: string }>(
  context: EventContext,
  choice: Choice<Victim>,
): Promise<readonly Victim[]> {
  const victims = await choice(context);
  context.strikes(namesOf(victims));
  return victims;
}

function namesOf(victims: readonly { readonly name: string }[]): string {
  return victims.map(({ name }) => name).join(", ");
}

function etcdOf({ etcd }: Testbed): EtcdCluster {
  if (etcd === undefined) throw new Error("the event must name the engine etcd");
  return etcd;
}
