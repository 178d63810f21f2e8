import { chromiumPath } from "../../test/support/chromium.ts";
import { Arena, type ArenaOptions } from "./arena.ts";
import { ChoreClients } from "./chore-clients.ts";
import { type ChoreHistory, checkChores } from "./chore-verdict.ts";
import { Nemesis, type Strike } from "./nemesis.ts";
import { readEverything } from "./observer.ts";
import type { Porcupine } from "./porcupine.ts";
import {
  checkGentleFaults,
  checkJournal,
  checkStates,
  type Judgement,
  judge,
  type Violation,
  violation,
} from "./verdict.ts";

/** The settings of a run. */
export interface RunOptions extends Pick<ArenaOptions, "etcd" | "record" | "seed" | "directory"> {
  readonly seconds: number;
  readonly clients: number;
  readonly porcupine: Porcupine | undefined;
  readonly interrupted: AbortSignal;
  /** Called at the beginning of each fault. */
  readonly struck: (kind: string) => void;
}

/** The result of a run. */
export interface RunResult {
  readonly strikes: readonly Strike[];
  readonly violations: readonly Violation[];
  /** `undefined` if the run did not finish. */
  readonly judgement: Judgement | undefined;
  readonly journalLength: number;
  /** `undefined` if the run did not finish. */
  readonly chores?: ChoreHistory;
}

/** Causes faults in a cluster for a while, lets it recover, and checks all guarantees. */
export async function runFaults(options: RunOptions): Promise<RunResult> {
  const { etcd, record, seed, directory, porcupine } = options;
  // On CI a missing browser is a failure.
  const hasBrowser = chromiumPath !== undefined || process.env["CI"] === "true";
  const clients = Array.from({ length: options.clients }, (_, at) => {
    return { does: "everything", isImpatient: at % 2 === 1, isPage: at === 0 && hasBrowser } as const;
  });
  await using arena = await Arena.create({
    etcd,
    record,
    seed,
    directory,
    prefix: "run/",
    skipsBarrier: undefined,
    keepsSnapshots: seed % 2 === 0,
    clients,
  });
  const nemesis = new Nemesis(arena, seed, options.interrupted, options.struck);
  let journal: readonly number[] = [];
  let chores: ChoreHistory;
  const states: Violation[] = [];
  try {
    await Promise.all(arena.servers.map((server) => server.start()));
    await arena.startClients();
    await nemesis.recovered();
    chores = await withChores(arena, seed, () => nemesis.run(options.seconds));
    journal = await readEverything(arena);
    const before = await arena.statesAtRest();
    // Check the state again after loading it from the store.
    await Promise.all(arena.servers.map((server) => server.kill()));
    await Promise.all(arena.servers.map((server) => server.start()));
    states.push(...checkStates([...before, ...(await arena.statesAtRest())], arena));
  } catch (error) {
    record.trouble(error instanceof Error ? error.message : String(error));
    const violations = violation("the service comes back", record.troubles);
    return { strikes: nemesis.strikes, violations, judgement: undefined, journalLength: 0 };
  }
  const judgement = await judge(record.history, porcupine);
  const violations = [
    ...judgement.violations,
    ...checkJournal(record.operations, journal),
    ...checkChores(chores),
    ...states,
    ...violation("followers answer reads", record.followerReads.size > 0 ? [] : ["every read went to a leader"]),
    ...checkGentleFaults(record.operations, nemesis.strikes),
    ...violation("no process reports a fault", record.troubles),
  ];
  return { strikes: nemesis.strikes, violations, judgement, journalLength: journal.length, chores };
}

/** Runs the chores during the faults, and ends all calls. The last timer must fire in an idle service, under a new leader. */
async function withChores(arena: Arena, seed: number, faults: () => Promise<void>): Promise<ChoreHistory> {
  await using clients = await ChoreClients.start(arena.choreMembers, seed, arena.record);
  await faults();
  await endOfCalls(Promise.all([arena.stopClients(), clients.stop()]));
  await clients.settle();
  await clients.planLast();
  const { leader } = arena;
  await leader?.kill();
  await leader?.start();
  return await clients.settle();
}

/**
 * Waits until every call has ended. Without faults this takes at most the time in which a client detects that it must
 * send again.
 */
async function endOfCalls(calls: Promise<unknown>): Promise<void> {
  let timer: NodeJS.Timeout | undefined;
  const timeout = new Promise<never>((_, reject) => {
    const text = `calls of clients have no answer ${END_TIMEOUT_MS / 1_000} s after the end of the last fault`;
    timer = setTimeout(() => reject(new Error(text)), END_TIMEOUT_MS);
  });
  await Promise.race([calls, timeout]);
  clearTimeout(timer);
}

/** A client sends a keep-alive after at most 30 s, and waits 5 s for the answer. */
const END_TIMEOUT_MS = 45_000;
