/** Chooses the files of a restore, by their names. A restore to a time may also read the first file of an epoch. */
import { InvalidArgumentError } from "../../protocol/shared/errors.ts";
import { type BreakBefore, earliestOf, endAtTime, lastUpTo } from "./end-at-time.ts";
import {
  type Chain,
  type ChainFiles,
  logPath,
  type Point,
  partPathsOf,
  type SnapshotFile,
  snapshotPath,
} from "./names.ts";
import { damagedArchive } from "./sealing.ts";
import { continues, type End, type FilesOf, type LogPart, Trail } from "./trail.ts";

/** The names in an archive. Chains are listed only when they are needed, because each can have thousands of files. */
export interface Listing {
  chains(): Promise<readonly Chain[]>;
  filesOf(chain: Chain): Promise<ChainFiles>;
  readonly breakBefore: BreakBefore;
}

/** The state to restore. Without `index` and `atUnixMs` it is the newest. */
export interface Wanted {
  readonly index?: number | undefined;
  readonly atUnixMs?: number | undefined;
  /** Whether a time after the end of the archive gives its last state. */
  readonly acceptsEnd?: boolean | undefined;
  /** The name of a chain, or its beginning. Later chains and other writers do not count then. */
  readonly chain?: string | undefined;
}

export interface RestorePlan {
  readonly snapshot: SnapshotFile;
  /** The entries after the snapshot, in their order. */
  readonly logs: readonly LogPart[];
  /** Entries after this time are left out of the last file. */
  readonly untilUnixMs: number;
  /** The time of the archive's newest state. The old store has used ids at least until then. */
  readonly newestUnixMs: number;
}

/**
 * Resolves with `undefined` if the archive has no state. The files with the paths in `damaged` are not used, but the plan still ends
 * where it would with them. Rejects with `ERR_BACKUP_DAMAGED` or `InvalidArgumentError`.
 */
export async function planRestore(
  listing: Listing,
  wanted: Wanted,
  damaged: ReadonlySet<string> = new Set(),
): Promise<RestorePlan | undefined> {
  const all = await listing.chains();
  const chains = wanted.chain === undefined ? all : upTo(all, wanted.chain);
  if (new Set(chains.map(({ storeId }) => storeId)).size > 1) throw ambiguous("it has chains of several stores");
  const listed = new Map<Chain, Promise<ChainFiles>>();
  const filesOf = (chain: Chain): Promise<ChainFiles> => {
    if (!listed.has(chain)) listed.set(chain, listing.filesOf(chain));
    return listed.get(chain) as Promise<ChainFiles>;
  };
  const end = await (wanted.atUnixMs === undefined
    ? endOf(chains, filesOf, wanted.index)
    : endAtTime(chains, filesOf, wanted.atUnixMs, listing.breakBefore, wanted.acceptsEnd));
  if (end === undefined) {
    if (wanted.index === undefined && wanted.atUnixMs === undefined) return undefined;
    throw new InvalidArgumentError("the archive has no state for that entry or time; --list shows what it has");
  }
  if (wanted.chain === undefined) await refuseRivals(chains, end.chain, filesOf);
  if (wanted.chain === undefined && wanted.atUnixMs !== undefined)
    await refuseOverlap(chains, end, filesOf, wanted.atUnixMs);
  if ((wanted.chain ?? wanted.index ?? wanted.atUnixMs) === undefined) await refuseLater(chains, end, filesOf);
  const position = chains.indexOf(end.chain);
  // The next chain may repeat the entries of a damaged file.
  const usable = chains.slice(damaged.size === 0 ? position : Math.max(0, position - 1));
  const soundOf = async (chain: Chain) => without(await filesOf(chain), damaged);
  const path = await leadingTo(end, usable, soundOf, wanted.atUnixMs ?? Number.POSITIVE_INFINITY);
  return { ...path, newestUnixMs: (tipOf(await filesOf(chains[0] as Chain)) ?? end).atUnixMs };
}

function without(files: ChainFiles, damaged: ReadonlySet<string>): ChainFiles {
  if (damaged.size === 0) return files;
  const { chain, snapshot, logs } = files;
  const paths = snapshot === undefined ? [] : [snapshotPath(snapshot), ...partPathsOf(snapshot)];
  const isSound = !paths.some((path) => damaged.has(path));
  return { chain, snapshot: isSound ? snapshot : undefined, logs: logs.filter((log) => !damaged.has(logPath(log))) };
}

/** The last point of a chain. */
export function tipOf({ snapshot, logs }: ChainFiles): End | undefined {
  const last = logs.at(-1);
  return last === undefined || (snapshot !== undefined && snapshot.index >= last.index) ? snapshot : last;
}

function upTo(chains: readonly Chain[], name: string): readonly Chain[] {
  const [chosen, other] = chains.filter((chain) => chain.name.startsWith(name) || `${chain.number}` === name);
  if (chosen === undefined || other !== undefined)
    throw new InvalidArgumentError(
      `${chosen ? "several chains have" : "no chain has"} the name ${name}; --list shows them`,
    );
  return [chosen, ...chains.filter(({ number, storeId }) => number < chosen.number && storeId === chosen.storeId)];
}

async function endOf(chains: readonly Chain[], filesOf: FilesOf, index?: number): Promise<End | undefined> {
  if (index !== undefined) return endOfEntry(chains, filesOf, index);
  let end: End | undefined;
  for (const [position, chain] of chains.entries()) {
    const files = await filesOf(chain);
    // A leader that died early may have uploaded only repeated entries, or nothing.
    const tip = tipOf(files);
    if (end === undefined || (tip && (await continues(tip, end, chains.slice(position), filesOf)))) end = tip;
    if (files.snapshot !== undefined) break;
  }
  return end;
}

/** After a restore several histories have the same index. The newest history that is known to have the entry is used. */
async function endOfEntry(chains: readonly Chain[], filesOf: FilesOf, index: number): Promise<End | undefined> {
  const newest = await endOf(chains, filesOf);
  const trail = new Trail(newest);
  const ends: End[] = [];
  for (const chain of chains) {
    const files = await filesOf(chain);
    const log = files.logs.find((file) => file.firstIndex <= index && index <= file.index);
    const file = files.snapshot?.index === index ? files.snapshot : log;
    if (file !== undefined) ends.push({ ...file, index });
    trail.extend(files);
    const own = ends.find((end) => trail.has(end));
    if (own !== undefined) return own;
  }
  if (new Set(ends.map(({ epoch }) => epoch)).size > 1) throw ambiguous(`several histories have entry ${index}`);
  if (ends.length > 0 && index > (newest?.index ?? 0)) throw ambiguous(`only an abandoned history has entry ${index}`);
  return ends[0];
}

/** Refuses a chain that was written at the same time as one of another history, because either may be the service's. */
async function refuseRivals(chains: readonly Chain[], chosen: Chain, filesOf: FilesOf): Promise<void> {
  const position = chains.indexOf(chosen);
  const [before, beforeThat] = chains.slice(position + 1);
  const takesTurns = before !== undefined && before.writer !== chosen.writer && beforeThat?.writer === chosen.writer;
  if (takesTurns) throw twoWriters(chosen, before);
  for (const [newer, older] of [
    [chosen, before],
    [chains[position - 1], chosen],
  ]) {
    if (newer === undefined || older === undefined || newer.writer === older.writer) continue;
    const [files, tip] = [await filesOf(newer), tipOf(await filesOf(older))];
    if (tip === undefined || tip.atUnixMs < newer.beganAtUnixMs + SECOND_MS) continue;
    // With a clock that differs, the successor of a leader only seems to begin early. It then has that leader's last entry.
    const hasTip = (file: Point) => file.epoch === tip.epoch && file.index >= tip.index;
    const own = files.snapshot === undefined ? files.logs : [files.snapshot, ...files.logs];
    if (own.length > 0 && !own.some(hasTip)) throw twoWriters(newer, older);
  }
}

/**
 * Refuses an end behind which a chain with a lower number continues. A leader that finds the archive empty numbers its chains
 * from 1 again, and the former files may come back. A restore from an entry with a wrong clock can look the same.
 */
async function refuseLater(chains: readonly Chain[], end: End, filesOf: FilesOf): Promise<void> {
  for (const chain of chains.slice(chains.indexOf(end.chain) + 1)) {
    // A number that occurs twice shows such a leader, whatever the clocks were.
    const hasTwin = chains.some((other) => other !== chain && other.number === chain.number);
    if (!hasTwin && chain.beganAtUnixMs + SECOND_MS <= end.atUnixMs) continue;
    const files = await filesOf(chain);
    const isLater = (files.snapshot?.index ?? 0) >= end.index && (tipOf(files)?.index ?? 0) > end.index;
    if (isLater) throw ambiguous(`${chain.name} has later entries than ${end.chain.name}, which has a higher number`);
  }
}

/**
 * Refuses a time that an abandoned history has too. The old store may have served after the restore was made, or the restoring
 * machine's clock may have been behind.
 */
async function refuseOverlap(chains: readonly Chain[], end: End, filesOf: FilesOf, atUnixMs: number): Promise<void> {
  for (const chain of chains.slice(chains.indexOf(end.chain) + 1)) {
    const files = await filesOf(chain);
    const other = end.chain.beganAtUnixMs > atUnixMs ? tipOf(files) : lastUpTo(files, atUnixMs);
    if (other === undefined || other.epoch === end.epoch || other.atUnixMs <= Math.min(end.atUnixMs, atUnixMs))
      continue;
    const [earlier, later] = other.index < end.index ? [other, end] : [end, other];
    if (!(await continues(later, earlier, chains, filesOf)))
      throw ambiguous(`the histories of ${chain.name} and ${end.chain.name} both have that time`);
  }
}

/** Follows the entries back from `end` to a snapshot that is not later than `untilUnixMs`. */
async function leadingTo(
  end: End,
  chains: readonly Chain[],
  filesOf: FilesOf,
  untilUnixMs: number,
): Promise<Omit<RestorePlan, "newestUnixMs">> {
  const trail = new Trail(end);
  const snapshots: SnapshotFile[] = [];
  const known: Point[] = [];
  // Several files of another chain may replace the one that has the time, and the last of those then lie after it.
  const isNeeded = ({ file }: LogPart) => end.atUnixMs <= untilUnixMs || earliestOf(file) <= untilUnixMs;
  for (const chain of chains) {
    const files = await filesOf(chain);
    trail.extend(files);
    known.push(...files.logs, ...(files.snapshot === undefined ? [] : [files.snapshot]));
    if (files.snapshot !== undefined) snapshots.push(files.snapshot);
    // Only this file is cut by time. A snapshot before it is earlier, even if its clock was ahead.
    const last = trail.logs.find(isNeeded) ?? { from: 0, to: 0 };
    const snapshot = snapshots.find((one) => (one.atUnixMs <= untilUnixMs || one.index < last.from) && trail.has(one));
    if (snapshot === undefined) continue;
    const after = trail.logs.filter(({ to }) => to > snapshot.index && to <= last.to).reverse();
    return {
      snapshot,
      logs: after.map((log) => ({ ...log, from: Math.max(log.from, snapshot.index + 1) })),
      untilUnixMs,
    };
  }
  const before = known.reduce((last, { index }) => (index < trail.index ? Math.max(last, index) : last), 0);
  const last = Number.isFinite(untilUnixMs) ? "that time" : `entry ${end.index}`;
  if (before === 0) throw damagedArchive(`it lacks a snapshot up to ${last}. --list shows what it has`);
  throw damagedArchive(
    `it lacks entry ${trail.index} and all back to ${before + 1}, and any snapshot from there up to ${last}. --at ${before} gives the state before them`,
  );
}

function twoWriters(one: Chain, other: Chain): InvalidArgumentError {
  return ambiguous(
    `two servers with different histories have written ${one.name} and ${other.name} side by side, or one of them had a wrong clock`,
  );
}

function ambiguous(problem: string): InvalidArgumentError {
  return new InvalidArgumentError(
    `the archive has no single answer, because ${problem}: see --list, and choose by --chain. The event backupBegan in the log of a server names its chains`,
  );
}

/** The name of a chain has whole seconds. */
export const SECOND_MS = 1_000;
