import type { Limits } from "../../runtime/limits.ts";
import { limits } from "../../runtime/limits.ts";
import type { KeyValue } from "../../runtime/storage/engine/etcd/client/etcd-api.ts";
import { StoreTransactions, snapshotOf } from "../../runtime/storage/engine/etcd/store/store-transactions.ts";
import { decodeIdentity, encodeEntry } from "../../runtime/storage/engine/stored-records.ts";
import { EventQueue } from "../shared/event-queue.ts";
import { Random } from "../shared/random.ts";
import { MemberDisks } from "./member-disks.ts";
import { type Endpoint, type FaultRates, type Link, ModelCluster, type ModelClusterOptions } from "./model-cluster.ts";
import type { ModelDisk } from "./model-disk.ts";
import { check, Oracle, type Violation } from "./oracle.ts";
import type { DiskSettings, ServerWorld } from "./server-world.ts";
import { keys, SimulatedServer } from "./simulated-server.ts";

/** The result of a world. */
export interface WorldResult {
  readonly seed: number;
  readonly violation: Violation | Error | undefined;
  readonly counts: Readonly<Record<string, number>>;
}

/**
 * Runs three members with a model of etcd. Processes pause, crash, stop and restart. Members of etcd die or lose
 * contact, and the network delays, loses and cuts connections. Then all faults end, and the cluster must work again.
 * The same seed gives the same world.
 */
export function runWorld(seed: number, trace?: (line: string) => void): WorldResult {
  const normal = { ...limits };
  const world = new World(seed, trace);
  const { stackTraceLimit } = Error;
  // Failed requests are errors, whose stack traces would take a quarter of the time. They are only needed for a trace.
  if (trace === undefined) Error.stackTraceLimit = 0;
  let violation: Error | undefined;
  try {
    Object.assign(limits, world.limits);
    world.run();
  } catch (error) {
    violation = error instanceof Error ? error : new Error(String(error));
  } finally {
    Error.stackTraceLimit = stackTraceLimit;
    Object.assign(limits, normal);
  }
  return { seed, violation, counts: world.counts };
}

class World implements ServerWorld {
  readonly queue: EventQueue = new EventQueue();
  readonly random: Random;
  readonly cluster: ModelCluster;
  readonly settings: ServerWorld["settings"];
  readonly limits: Partial<Limits>;
  readonly trace: ((line: string) => void) | undefined;
  readonly #truths = new Map<string, Oracle>();
  readonly #serverOf = new Map<number, SimulatedServer>();
  readonly #links: readonly (readonly Link[])[];
  readonly #faults: readonly Fault[];
  /** Probability, after each call of a client, that the leader saves a snapshot. */
  readonly #snapshotting: number;
  /** Where snapshots are stored. In a migration, new processes move step by step from etcd to the members' disks. */
  readonly #keeping: "etcd" | "members" | "migration";
  readonly disks: MemberDisks = new MemberDisks(
    keys,
    () => this.cluster.store,
    (memberId) => this.#servers.find((server) => server.memberId === memberId),
  );
  /** Whether followers get barriers and invitations to lead. */
  readonly #usesFollowers: boolean;
  #storeId = "";
  #nowMs = 0;
  #processes = 0;
  #isQuiet = false;
  readonly #faultCounts: Record<string, number> = {};

  constructor(seed: number, trace: ((line: string) => void) | undefined) {
    this.random = new Random(seed);
    this.trace = trace;
    this.#usesFollowers = seed % 4 === 3;
    const { random } = this;
    this.settings = {
      electionTimeoutMs: random.oneOf(400, 1_000),
      barrier: random.oneOf("write", "read"),
      applyMs: random.oneOf(0, 0.5, 5, 30),
      needsEntry: seed % 3 > 0,
    };
    this.limits = {
      etcdPageEntriesMax: random.oneOf(2, 16, 1_024),
      proposalBytesMax: random.oneOf(1_000, 5_000, limits.proposalBytesMax),
      etcdStartTimeoutMs: 2_000,
      // The time for which the simulated shell waits for a chunk of a snapshot.
      etcdPatienceMs: 1_000,
      etcdCutIntervalMs: random.oneOf(20, 300),
      etcdCopyRetryMs: 100,
      etcdFetchPatienceMs: 2_000,
    };
    this.#keeping = random.oneOf("etcd", "etcd", "members", "migration");
    const etcd: ModelClusterOptions = {
      version: random.oneOf("3.4", "3.6"),
      hasLearner: random.happens(0.2),
      faultRates: drawFaultRates(random),
    };
    this.cluster = new ModelCluster(this, etcd, (keyValue) => this.#put(keyValue));
    this.#links = [0, 1, 2].map(() => this.cluster.endpoints.map(() => ({ isBlackholed: false, losesAnswers: false })));
    const variety = random.oneOf(0.2, 0.6);
    this.#faults = faults.filter(({ rarity = 1 }) => random.happens(variety / rarity));
    this.#snapshotting = random.oneOf(0.01, 0.1);
  }

  readonly nowMs = (): number => this.#nowMs;

  get counts(): Readonly<Record<string, number>> {
    const told = [...this.#truths.values()].map(({ counts }) => counts);
    const sums: Record<string, number> = { ...this.#faultCounts };
    for (const counts of told) {
      for (const [name, count] of Object.entries(counts)) sums[name] = (sums[name] ?? 0) + count;
    }
    return sums;
  }

  readonly oracleOf = (storeId: string): Oracle => {
    const oracle = this.#truths.get(storeId) ?? new Oracle(keys);
    this.#truths.set(storeId, oracle);
    return oracle;
  };

  run(): void {
    for (const member of [0, 1, 2]) this.#after(this.random.between(0, 500), () => this.#start(member));
    this.#operate();
    this.#disturb();
    this.#runUntil(this.random.between(4_000, 12_000));
    this.#heal();
    this.#runUntil(this.#nowMs + HEALING_MS);
    const { lastIndex } = this.oracleOf(this.#storeId);
    this.#leader?.propose();
    this.#runUntil(this.#nowMs + 1_500);
    check(
      this.oracleOf(this.#storeId).lastIndex > lastIndex,
      "liveness",
      () => "nothing was committed after the faults",
    );
    this.#isQuiet = true;
    // No entry follows this loss, so no newer snapshot can hide it if the member fails to withdraw its promise.
    const damaged = this.disks.rot("m0", this.#nowMs);
    if (damaged !== undefined) this.disks.reached("m0")?.holds(damaged, true);
    const endMs = this.#nowMs + QUIET_MAX_MS;
    do this.#runUntil(this.#nowMs + QUIET_MS);
    while (this.#nowMs < endMs && !this.#hasApplied);
    this.#checkEnd();
    if (this.#usesFollowers) this.#checkMoves();
  }

  /**
   * Checks two handovers without faults: the invited member must lead next, and then the former leader again. A
   * withdrawn invitation must change nothing, and a member with a bad disk must leave the leadership to another.
   */
  #checkMoves(): void {
    const first = this.#leader as SimulatedServer;
    const second = this.random.pick(this.#servers.filter((server) => server !== first));
    const expectLeader = (expected: SimulatedServer) => {
      this.#runUntil(this.#nowMs + 1_000);
      check(!this.#servers.some(({ isInviting }) => isInviting), "hand-over", () => "an invitation does not end");
      check(this.#leader === expected, "hand-over", () => `${this.#leader?.memberId} leads, not ${expected.memberId}`);
    };
    for (const next of [second, first]) {
      this.#leader?.invite(next.memberId, 500);
      expectLeader(next);
    }
    second.pause();
    first.invite(second.memberId, 50);
    this.#after(200, () => second.resume());
    first.propose();
    expectLeader(first);
    second.hasBadDisk = true;
    first.invite(second.memberId, 500);
    expectLeader(first);
    const third = this.#servers.find((server) => server !== first && server !== second) as SimulatedServer;
    first.handOver();
    expectLeader(third);
  }

  get #servers(): readonly SimulatedServer[] {
    return [...this.#serverOf.values()];
  }

  /** Whether every application has applied the whole log, however slow it is. */
  get #hasApplied(): boolean {
    const { lastIndex } = this.oracleOf(this.#storeId);
    return this.#servers.every(({ appliedIndex }) => appliedIndex === lastIndex);
  }

  get #leader(): SimulatedServer | undefined {
    return this.#servers.find(({ leadership, isAlive }) => isAlive && leadership.role === "leader");
  }

  #runUntil(untilMs: number): void {
    for (let nextMs = this.queue.nextAtMs; nextMs !== undefined && nextMs <= untilMs; nextMs = this.queue.nextAtMs) {
      const next = this.queue.pop();
      this.#nowMs = Math.max(this.#nowMs, next?.atMs ?? 0);
      next?.run();
    }
    this.#nowMs = untilMs;
  }

  /** Makes calls of clients in bursts, mostly to the leader and sometimes to others. */
  #operate(): void {
    if (this.#isQuiet) return;
    const { random } = this;
    const leader = this.#leader;
    const server = random.happens(0.2) ? random.pickIfAny(this.#servers) : leader;
    const count = random.happens(0.1) ? 1 + random.below(12) : 1;
    for (let call = 0; call < count; call++) {
      if (random.happens(0.6)) server?.propose();
      else server?.readBarrier();
    }
    if (this.#usesFollowers) {
      random.pickIfAny(this.#servers)?.readBarrier(true);
      if (!this.#isHealing && random.happens(0.02)) leader?.invite(`m${random.below(3)}`, random.oneOf(10, 1_000));
    }
    if (random.happens(this.#snapshotting)) leader?.saveSnapshot();
    if (this.#keeping !== "etcd" && random.happens(this.#snapshotting)) random.pickIfAny(this.#servers)?.saveSnapshot();
    this.#after(random.around(this.#isHealing ? 100 : 15), () => this.#operate());
  }

  #disturb(): void {
    const fault = this.random.pickIfAny(this.#faults);
    if (this.#isQuiet || fault === undefined) return;
    this.#count(fault.name);
    this.trace?.(`${this.#nowMs.toFixed(1)} ${fault.name}`);
    fault.strike(this.#target());
    this.#after(this.random.around(400), () => {
      if (!this.#isHealing) this.#disturb();
    });
  }

  #isHealing = false;

  #target(): FaultTarget {
    const { random, cluster } = this;
    const member = random.below(3);
    const leading = this.#servers.find(({ leadership }) => leadership.role === "leader");
    return {
      random,
      cluster,
      server: (random.happens(0.5) ? leading : undefined) ?? this.#serverOf.get(member),
      endpoint: random.pickIfAny(cluster.endpoints) as Endpoint,
      link: this.#links[member]?.[random.below(cluster.endpoints.length)] ?? {
        isBlackholed: false,
        losesAnswers: false,
      },
      after: (delayMs, run) => this.#after(delayMs, run),
      replaceStore: () => this.#replaceStore(),
      loseDisk: () => {
        if (this.#keeping !== "etcd") this.disks.lose(`m${member}`);
      },
      disk: this.disks.of(`m${member}`),
      damageFile: () => void this.disks.rot(`m${member}`, this.#nowMs),
    };
  }

  #heal(): void {
    this.#isHealing = true;
    this.trace?.(`${this.#nowMs.toFixed(1)} everything heals`);
    this.cluster.faultRates = { delayMs: 1, straggling: 0, loss: 0, lateness: 0, breaking: 0 };
    this.cluster.store.space = "free";
    for (const link of this.#links.flat()) {
      link.isBlackholed = false;
      link.losesAnswers = false;
    }
    this.cluster.heal();
    this.cluster.beforeWatch = undefined;
    for (const member of [0, 1, 2]) this.disks.of(`m${member}`).isFull = false;
    for (const server of this.#servers) server.resume();
  }

  /** Starts a process for a member, and a new one some time after it has ended. */
  #start(member: number): void {
    this.#processes += 1;
    const memberId = `m${member}`;
    const processId = `${memberId}.${this.#processes}`;
    const server = new SimulatedServer(this, memberId, processId, this.#links[member] ?? [], this.#diskOf(member));
    this.#serverOf.set(member, server);
    let waitsSinceMs = this.#nowMs;
    const restart = (): void => {
      const waits = server.state === "running" && !server.hasStarted && this.cluster.isAway;
      if (!waits) waitsSinceMs = this.#nowMs;
      const waitedMs = this.#nowMs - Math.max(waitsSinceMs, server.answeredAtMs);
      check(waitedMs < START_MAX_MS, "start ends", () => `${memberId} waits for etcd, and neither serves nor ends`);
      if (server.isAlive) this.#after(200, restart);
      else this.#after(this.#isHealing ? 50 : this.random.around(500), () => this.#start(member));
    };
    restart();
  }

  #put(keyValue: KeyValue): void {
    if (keyValue.key === keys.store) this.#storeId = decodeIdentity(keyValue.value);
    this.oracleOf(this.#storeId).put(keyValue);
    this.disks.put(keyValue);
  }

  /** The disk settings of a member's next process. A migration goes on only when all processes are new. */
  #diskOf(member: number): DiskSettings | undefined {
    if (this.#keeping === "etcd") return undefined;
    const disk = this.disks.of(`m${member}`);
    if (this.#keeping === "members") return { disk, inEtcd: false, ...this.#refusalOf(member) };
    const hasCut = snapshotOf(this.cluster.store.get(keys.snapshot)).cut !== undefined;
    if (!hasCut && this.#nowMs < 1_500) return undefined;
    return { disk, inEtcd: this.#nowMs < 3_000 ? undefined : this.random.oneOf(undefined, false, false, true) };
  }

  /** For every second restart, pretends that the previous process could not apply its next entry. */
  #refusalOf(member: number): Pick<DiskSettings, "refusedIndex" | "storeId" | "healsTo"> {
    const former = this.#serverOf.get(member);
    if (former?.storeId !== this.#storeId || this.#processes % 2 === 0) return {};
    const refusedIndex = former.appliedIndex + 1;
    return { refusedIndex, storeId: this.#storeId, healsTo: this.disks.offers(refusedIndex) ? refusedIndex : 0 };
  }

  /** Empties etcd. The next store may be longer, and have later revisions, than the old one. */
  #replaceStore(): void {
    const { random, cluster } = this;
    const { revision } = cluster.store;
    const { lastIndex } = this.oracleOf(this.#storeId);
    this.#storeId = "";
    const store = cluster.newStore((keyValue) => this.#put(keyValue));
    if (random.happens(0.7)) {
      const storeId = `99999999-0000-4000-8000-${Math.floor(random.next() * 1e12)
        .toString()
        .padStart(12, "0")}`;
      store.transact(transactions.create(storeId));
      store.skipTo(revision + random.below(3) - 1);
      const grounds = { storeId, term: 0, heartbeatRevision: 0, head: 0 };
      const term = store.transact(transactions.claim(grounds, { memberId: "stranger", claim: 1 }));
      if (term === "noSpace") return;
      for (let index = 1; index <= lastIndex + 2; index++) {
        const entry = { index, term: term.revision, payload: Buffer.from(`strange ${index}`) };
        store.transact(transactions.append(transactions.guard(storeId, term.revision), index - 1, encodeEntry(entry)));
      }
    }
    cluster.replaceStore(store);
  }

  /** Checks the error of a member that has ended by itself. Only one reason is allowed. */
  readonly failed = (memberId: string, storeId: string | undefined, error: Error): void => {
    const code = "code" in error ? error.code : undefined;
    const isReplaced = storeId !== this.#storeId && code === "ERR_STORE_REPLACED";
    const server = this.#servers.find((each) => each.memberId === memberId);
    const hasWaited = server?.hasStarted !== true && ENDS_OF_A_START.includes(code);
    const isOutdated = server?.keepsSnapshots === false && code === "ERR_STORE_VERSION";
    check(isReplaced || hasWaited || isOutdated, "no failure", () => `${memberId} has failed: ${error.stack}`);
  };

  #checkEnd(): void {
    const oracle = this.oracleOf(this.#storeId);
    const running = this.#servers.filter(({ isAlive }) => isAlive);
    check(running.length === 3, "liveness", () => `${running.length} members run at the end`);
    const leaders = running.filter(({ leadership }) => leadership.role === "leader");
    check(leaders.length === 1, "liveness", () => `${leaders.length} members lead at the end`);
    for (const { memberId, storeId, appliedIndex, hasStarted, lostFiles } of running) {
      this.disks.checkWithdrawn(memberId, lostFiles);
      check(storeId === this.#storeId && hasStarted, "liveness", () => `${memberId} has no part in the store`);
      const { lastIndex } = oracle;
      check(appliedIndex === lastIndex, "liveness", () => `${memberId} has applied ${appliedIndex} of ${lastIndex}`);
    }
    const isOpen = (id: string) => running.some(({ processId }) => id.startsWith(`${processId}#`));
    const open = [...oracle.openProposals, ...oracle.openBarriers].find(isOpen);
    check(open === undefined, "liveness", () => `${open} is not settled at the end`);
  }

  #count(name: string): void {
    this.#faultCounts[name] = (this.#faultCounts[name] ?? 0) + 1;
  }

  #after(delayMs: number, run: () => void): void {
    this.queue.push(this.#nowMs + delayMs, run);
  }
}

/** The objects that a fault affects. */
interface FaultTarget {
  readonly random: Random;
  readonly cluster: ModelCluster;
  readonly server: SimulatedServer | undefined;
  readonly endpoint: ModelCluster["endpoints"][number];
  readonly link: Link;
  readonly after: (delayMs: number, run: () => void) => void;
  readonly replaceStore: () => void;
  readonly loseDisk: () => void;
  readonly disk: ModelDisk;
  readonly damageFile: () => void;
}

interface Fault {
  readonly name: string;
  /** How many times rarer this fault is than the others, in number of worlds. */
  readonly rarity?: number;
  readonly strike: (target: FaultTarget) => void;
}

const faults: readonly Fault[] = [
  {
    name: "pause",
    strike: ({ server, random, after }) => {
      server?.pause();
      after(random.around(random.oneOf(100, 1_500, 4_000)), () => server?.resume());
    },
  },
  { name: "crash", strike: ({ server }) => server?.crash() },
  { name: "stop", strike: ({ server, random }) => (random.happens(0.5) ? server?.stop() : server?.handOver()) },
  {
    name: "etcd member dies",
    strike: ({ endpoint, cluster, random, after }) => {
      cluster.kill(endpoint);
      after(random.around(800), () => {
        endpoint.isDown = false;
        cluster.show(endpoint);
      });
    },
  },
  {
    name: "etcd is away",
    rarity: 3,
    strike: ({ cluster, random, after }) => {
      for (const endpoint of cluster.endpoints) cluster.kill(endpoint);
      after(random.around(2_000), () => cluster.heal());
    },
  },
  {
    name: "etcd member is isolated",
    strike: ({ endpoint, cluster, random, after }) => {
      cluster.isolate(endpoint);
      after(random.around(random.oneOf(1_000, 5_000)), () => {
        endpoint.isIsolated = false;
        cluster.show(endpoint);
      });
    },
  },
  {
    name: "blackhole",
    strike: ({ link, random, after }) => {
      link.isBlackholed = true;
      after(random.around(1_500), () => {
        link.isBlackholed = false;
      });
    },
  },
  {
    name: "answers are lost",
    strike: ({ link, random, after }) => {
      link.losesAnswers = true;
      after(random.around(1_500), () => {
        link.losesAnswers = false;
      });
    },
  },
  { name: "cut", strike: ({ link, cluster }) => cluster.cut(link) },
  {
    name: "no space",
    rarity: 3,
    strike: ({ cluster, random, after }) => {
      const { store } = cluster;
      store.space = "crossing";
      after(random.around(5), () => {
        if (store.space === "crossing") store.space = "full";
      });
      after(random.around(1_000), () => {
        store.space = "free";
      });
    },
  },
  { name: "a disk is lost", strike: ({ loseDisk }) => loseDisk() },
  { name: "a file is damaged", strike: ({ damageFile }) => damageFile() },
  {
    name: "a disk is full",
    strike: ({ disk, loseDisk, random, after }) => {
      if (disk.isFull) return;
      disk.isFull = true;
      loseDisk();
      after(random.around(8_000), () => {
        disk.isFull = false;
      });
    },
  },
  { name: "another store", rarity: 6, strike: ({ replaceStore }) => replaceStore() },
  {
    name: "another store for a watch",
    rarity: 6,
    strike: ({ cluster, replaceStore }) => {
      cluster.beforeWatch = replaceStore;
    },
  },
];

function drawFaultRates(random: Random): FaultRates {
  return {
    delayMs: random.oneOf(0.5, 2, 10),
    straggling: random.oneOf(0, 0.01, 0.05),
    loss: random.oneOf(0, 0.01, 0.05),
    lateness: random.oneOf(0, 0.01, 0.05),
    breaking: random.oneOf(0, 0.02, 0.1),
  };
}

const ENDS_OF_A_START: readonly unknown[] = [
  "ERR_STORE_UNAVAILABLE",
  "ERR_SNAPSHOT_MISSING",
  "ERR_DATA_DIRECTORY_UNUSABLE",
];
const transactions = new StoreTransactions(keys);
/** The time limit in these worlds, plus an attempt in progress at that time, plus the interval of checks. */
const START_MAX_MS = 2_000 + 1_000 + 200;
/** Longer than the result of an append can be uncertain, and than any pause of a fault. */
const HEALING_MS = 9_000;
const QUIET_MS = 2_500;
/** A slow application applies some tens of entries in a second. */
const QUIET_MAX_MS = 30_000;
