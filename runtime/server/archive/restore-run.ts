/**
 * Runs a complete restore from an archive: it plans, reads, replaces damaged files by others, and tells the operator
 * what it does.
 */
import { NotLeaderError } from "../../engine/consensus.ts";
import type { RestoreTarget } from "../backup/fill-store.ts";
import type { Archive } from "./archive.ts";
import { logPath } from "./names.ts";
import { type Reached, restorePlan, verifyPlan } from "./restore-archive.ts";
import { planRestore, type RestorePlan, type Wanted } from "./restore-plan.ts";
import { DamagedFileError, isForeign } from "./sealing.ts";

export interface RestoredState extends Reached {
  /** The last entry in the snapshot. A server replays the later ones. */
  readonly snapshotIndex: number;
  readonly damagedCount: number;
}

/**
 * Fills a store, or without one only reads the files of the state. Resolves with `undefined` if the archive has no
 * state. Rejects with `ERR_BACKUP_DAMAGED` if no intact files lead to the state.
 */
export async function restoreState(
  archive: Archive,
  wanted: Wanted,
  target: RestoreTarget | undefined,
  say: (line: string) => void,
): Promise<RestoredState | undefined> {
  const damaged = new Set<string>();
  let plan = await planRestore(archive, wanted);
  for (let lostClaimCount = 0; plan !== undefined; ) {
    await announce(archive, plan, say);
    try {
      const reached = await (target ? restorePlan(target, archive, plan, say) : verifyPlan(archive, plan, say));
      return { ...reached, snapshotIndex: plan.snapshot.index, damagedCount: damaged.size };
    } catch (error) {
      if (error instanceof NotLeaderError && ++lostClaimCount < CLAIMS_MAX) {
        say("The restore has lost its claim on the store, and starts over.");
        continue;
      }
      if (isForeign(error)) {
        plan = await withOneKey(archive, wanted, plan, damaged);
        if (plan === undefined) throw error;
        continue;
      }
      if (!(error instanceof DamagedFileError) || damaged.has(error.path)) throw error;
      damaged.add(error.path);
      plan = await planRestore(archive, wanted, damaged).catch((cause: Error) => {
        cause.message = `${error.problem}. Without it, ${cause.message}`;
        throw cause;
      });
      say(`${error.problem}, so other files are taken.`);
    }
  }
  return undefined;
}

/** A chain with a new key repeats the last entries of the chain before it. Plans again without such copies, if that is possible. */
async function withOneKey(
  archive: Archive,
  wanted: Wanted,
  { snapshot, logs }: RestorePlan,
  damaged: ReadonlySet<string>,
): Promise<RestorePlan | undefined> {
  const others = new Set(logs.map(({ file }) => file.chain).filter((chain) => chain !== snapshot.chain));
  if (others.size === 0) return undefined;
  const unusable = new Set(damaged);
  for (const chain of others) for (const log of (await archive.filesOf(chain)).logs) unusable.add(logPath(log));
  const plan = await planRestore(archive, wanted, unusable).catch(() => undefined);
  return plan?.logs.every(({ file }) => file.chain === plan.snapshot.chain) ? plan : undefined;
}

async function announce(archive: Archive, plan: RestorePlan, say: (line: string) => void): Promise<void> {
  const { snapshot, logs } = plan;
  say(`Reading the snapshot of entry ${snapshot.index} in ${snapshot.chain.name}; files of entries: ${logs.length}.`);
  const firstIndex = await startWithoutSnapshot(archive, plan);
  if (firstIndex === undefined) return;
  const advice = `If that was a release, no code may start this store; --at ${firstIndex - 1} then gives the state before it.`;
  say(`A new leader began at entry ${firstIndex}, and its snapshot is missing. ${advice}`);
}

/** The first entry of the first leader after the one that stored the plan's snapshot. */
async function startWithoutSnapshot(archive: Archive, { snapshot, logs }: RestorePlan): Promise<number | undefined> {
  const starts = logs.filter(
    ({ file }) => file.chain !== snapshot.chain && file.epoch !== file.epochBefore && file.firstIndex > snapshot.index,
  );
  if (starts.length === 0) return undefined;
  // A later chain may repeat the entries of the snapshot's own leader.
  const own = new Set((await archive.filesOf(snapshot.chain)).logs.map(({ epoch }) => epoch));
  return starts.find(({ file }) => !own.has(file.epoch))?.file.firstIndex;
}

const CLAIMS_MAX = 5;
