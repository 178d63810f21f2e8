/** The part of `hawser restore` that reads the archive of a continuous backup. */
import type { ConsensusEngine } from "../runtime/engine/consensus.ts";
import { Archive } from "../runtime/server/archive/archive.ts";
import type { ChainFiles } from "../runtime/server/archive/names.ts";
import { restorePlan, verifyPlan } from "../runtime/server/archive/restore-archive.ts";
import { planRestore, type RestorePlan, type Wanted } from "../runtime/server/archive/restore-plan.ts";
import { CommandError, type CommandOutput, type ExitCode } from "./command.ts";
import { secretOfServer } from "./store-options.ts";

interface Choices {
  readonly at?: string | undefined;
  readonly chain?: string | undefined;
  readonly list?: boolean | undefined;
  readonly "if-archived"?: boolean | undefined;
}

const CLOCKS_APART_MS = 60_000;

/** Without an engine it only checks. */
export async function restoreArchive(
  source: string,
  engine: ConsensusEngine | undefined,
  choices: Choices,
  output: CommandOutput,
): Promise<ExitCode> {
  const wanted = { ...wantedAt(choices.at), chain: choices.chain };
  // A mistyped year or zone would restore the very state that the operator wants to leave out.
  if (wanted.atUnixMs !== undefined && wanted.atUnixMs > Date.now() + CLOCKS_APART_MS)
    throw new CommandError(
      `--at is ${timeOf(wanted.atUnixMs)}, which is in the future: give an earlier time or an entry, or no --at for the newest state`,
    );
  // The key is read as the server reads it, so that the same variable or file gives the same key.
  const key = secretOfServer("backupKey");
  const archive = new Archive(source, key);
  try {
    if (choices.list) {
      const chains = await archive.chains();
      for (const chain of chains.toReversed()) output.print(describeChain(await archive.filesOf(chain)));
      if (chains.length === 0) output.print(`${archive.name} has no chain.`);
      return 0;
    }
    const plan = await planRestore(archive, wanted);
    if (plan === undefined) {
      const problem = `${archive.name} has no state of a continuous backup`;
      if (!choices["if-archived"])
        throw new CommandError(`${problem}: give the place of BACKUP_TO, or one backup file`);
      output.print(`${problem}, so nothing is restored.`);
      return 0;
    }
    const { snapshot, logs } = plan;
    output.print(
      `Reading the snapshot of entry ${snapshot.index} in ${snapshot.chain.name}; files of entries: ${logs.length}.`,
    );
    const firstIndex = await startWithoutSnapshot(archive, plan);
    if (firstIndex !== undefined) {
      const advice = `If that was a release, no code may start this store; --at ${firstIndex - 1} then gives the state before it.`;
      output.print(`A new leader began at entry ${firstIndex}, and its snapshot is missing. ${advice}`);
    }
    const reached = await (engine === undefined ? verifyPlan(archive, plan) : restorePlan(engine, archive, plan));
    const state = `the state after entry ${reached.index} of ${timeOf(reached.atUnixMs)}`;
    if (engine === undefined) output.print(`The archive has ${state}, and its files are whole.`);
    else
      output.print(`The store has ${state}. Start the servers now, with the code of that time; all sessions then end.`);
    return 0;
  } finally {
    archive.close();
  }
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

/** A time must name its zone, because a wrong guess would restore a state that is hours away. */
function wantedAt(text: string | undefined): Wanted {
  if (text === undefined) return {};
  if (/^\d{1,15}$/.test(text)) return { index: Number(text) };
  const [, date, time, zone = ""] =
    /^(\d{4}-\d\d-\d\d)[T ](\d\d:\d\d(?::\d\d(?:\.\d+)?)?) ?(Z|UTC|[+-]\d\d(?::?\d\d)?)$/i.exec(text) ?? [];
  const offset = /\d/.test(zone) ? zone.padEnd(5, "0") : "Z";
  const atUnixMs = Date.parse(`${date}T${time}${offset}`);
  // `Date.parse` takes the 30th of February for a day in March.
  if (!Number.isNaN(atUnixMs) && new Date(`${date}`).toJSON().startsWith(`${date}`)) return { atUnixMs };
  throw new CommandError(
    `--at is ${JSON.stringify(text)}, it must be an entry, or a time with a zone such as 2026-01-01T12:00:00Z`,
  );
}

function describeChain({ chain, snapshot, logs }: ChainFiles): string {
  const runs: { first: (typeof logs)[number]; last: (typeof logs)[number] }[] = [];
  for (const log of logs) {
    const run = runs.at(-1);
    if (run === undefined || log.firstIndex > run.last.index + 1) runs.push({ first: log, last: log });
    else run.last = log;
  }
  const lines = runs.map(
    ({ first, last }) =>
      `entries ${first.firstIndex} to ${last.index}, ${timeOf(first.firstAtUnixMs)} to ${timeOf(last.atUnixMs)}`,
  );
  const start = snapshot ? `snapshot of entry ${snapshot.index}, ${timeOf(snapshot.atUnixMs)}` : "no complete snapshot";
  return [chain.name, start, lines.join("\n  a gap\n  ")].filter((line) => line !== "").join("\n  ");
}

function timeOf(unixMs: number): string {
  return new Date(unixMs).toJSON();
}
