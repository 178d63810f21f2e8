/** Chooses the files of a restore, by their names alone. */
import { InvalidArgumentError } from "../../protocol/shared/errors.ts";
import type { Chain, ChainFiles, LogFile, Point, SnapshotFile } from "./names.ts";
import { damagedArchive } from "./sealing.ts";

/** The names in an archive. Chains are listed only when they are needed, because each can have thousands of files. */
export interface Listing {
  chains(): Promise<readonly Chain[]>;
  filesOf(chain: Chain): Promise<ChainFiles>;
}

/** The state to restore. Without `index` and `atUnixMs` it is the newest. */
export interface Wanted {
  readonly index?: number | undefined;
  readonly atUnixMs?: number | undefined;
  /** The name of a chain, or its beginning. Later chains and other writers do not count then. */
  readonly chain?: string | undefined;
}

export interface RestorePlan {
  readonly snapshot: SnapshotFile;
  /** The entries after the snapshot, in their order. */
  readonly logs: readonly { readonly file: LogFile; readonly from: number; readonly to: number }[];
  /** Entries after this time are left out of the last file. */
  readonly untilUnixMs: number;
}

/** Resolves with `undefined` if the archive has no state. Rejects with `ERR_BACKUP_DAMAGED` or `InvalidArgumentError`. */
export async function planRestore(listing: Listing, wanted: Wanted): Promise<RestorePlan | undefined> {
  const all = await listing.chains();
  const chains = wanted.chain === undefined ? all : upTo(all, wanted.chain);
  if (new Set(chains.map(({ storeId }) => storeId)).size > 1) throw ambiguous("it has chains of several stores");
  const listed = new Map<Chain, Promise<ChainFiles>>();
  const filesOf = (chain: Chain): Promise<ChainFiles> => {
    if (!listed.has(chain)) listed.set(chain, listing.filesOf(chain));
    return listed.get(chain) as Promise<ChainFiles>;
  };
  const end = await endOf(chains, filesOf, wanted);
  if (end === undefined) {
    if (wanted.index === undefined && wanted.atUnixMs === undefined) return undefined;
    throw new InvalidArgumentError("the archive has no state for that entry or time; --list shows what it has");
  }
  const earlier = chains.slice(chains.indexOf(end.chain));
  if (wanted.chain === undefined) await refuseRivals(chains, end.chain, filesOf);
  return { ...(await leadingTo(end, earlier, filesOf)), untilUnixMs: wanted.atUnixMs ?? Number.POSITIVE_INFINITY };
}

/** The last point of a chain. */
export function tipOf({ snapshot, logs }: ChainFiles): End | undefined {
  const last = logs.at(-1);
  return last === undefined || (snapshot !== undefined && snapshot.index >= last.index) ? snapshot : last;
}

type End = Point & { readonly chain: Chain };
type FilesOf = (chain: Chain) => Promise<ChainFiles>;

function upTo(chains: readonly Chain[], name: string): readonly Chain[] {
  const [chosen, other] = chains.filter((chain) => chain.name.startsWith(name) || `${chain.number}` === name);
  if (chosen === undefined || other !== undefined)
    throw new InvalidArgumentError(
      `${chosen ? "several chains have" : "no chain has"} the name ${name}; --list shows them`,
    );
  return [chosen, ...chains.filter(({ number, storeId }) => number < chosen.number && storeId === chosen.storeId)];
}

async function endOf(
  chains: readonly Chain[],
  filesOf: FilesOf,
  { index, atUnixMs }: Wanted,
): Promise<End | undefined> {
  if (atUnixMs !== undefined) return endAt(chains, filesOf, atUnixMs);
  let end: End | undefined;
  for (const chain of chains) {
    const files = await filesOf(chain);
    if (index !== undefined) {
      const log = files.logs.find((file) => file.firstIndex <= index && index <= file.index);
      const file = files.snapshot?.index === index ? files.snapshot : log;
      if (file !== undefined) return { ...file, index };
      continue;
    }
    // A leader that died early may have shipped only repetitions, or nothing.
    const tip = tipOf(files);
    if (end === undefined || (tip?.epoch === end.epoch && tip.index > end.index)) end = tip;
    if (files.snapshot !== undefined) break;
  }
  return end;
}

/** The service's last change up to a time, also if a restore has abandoned that history since. */
async function endAt(chains: readonly Chain[], filesOf: FilesOf, atUnixMs: number): Promise<End | undefined> {
  // The first chain after that time may repeat entries that the one before it lacks.
  const from = Math.max(
    0,
    chains.findLastIndex(({ beganAtUnixMs }) => beganAtUnixMs > atUnixMs),
  );
  let best: { readonly end: End; readonly knownUnixMs: number } | undefined;
  for (const chain of chains.slice(from)) {
    const { snapshot, logs } = await filesOf(chain);
    const begun = logs.filter(({ firstAtUnixMs }) => firstAtUnixMs <= atUnixMs);
    for (const end of snapshot && snapshot.atUnixMs <= atUnixMs ? [snapshot, ...begun] : begun) {
      const knownUnixMs = Math.min(end.atUnixMs, atUnixMs);
      const isLater = best === undefined || (knownUnixMs - best.knownUnixMs || end.index - best.end.index) > 0;
      if (isLater) best = { end, knownUnixMs };
    }
    if (snapshot !== undefined && chain.beganAtUnixMs + SECOND_MS <= atUnixMs && best !== undefined) break;
  }
  return best?.end;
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

/** Follows the entries back from `end` to a snapshot. */
async function leadingTo(
  end: End,
  chains: readonly Chain[],
  filesOf: FilesOf,
): Promise<Omit<RestorePlan, "untilUnixMs">> {
  /** Newest first. They lead from `epoch` and `index` to the end. */
  const path: RestorePlan["logs"][number][] = [];
  let { epoch, index } = end;
  const known: { readonly files: ChainFiles; readonly byEnd: ReadonlyMap<number, LogFile> }[] = [];
  const holds = (file: LogFile | undefined) => file?.epoch === epoch && file.firstIndex <= index && index <= file.index;
  const holder = (): LogFile | undefined =>
    known.map(({ byEnd }) => byEnd.get(index)).find(holds) ?? known.flatMap(({ files }) => files.logs).find(holds);
  const isOnPath = (point: Point | undefined): boolean =>
    (point?.epoch === epoch && point.index === index) ||
    path.some(({ file, from, to }) => file.epoch === point?.epoch && from <= point.index && point.index <= to);
  for (const chain of chains) {
    const files = await filesOf(chain);
    known.push({ files, byEnd: new Map(files.logs.map((log) => [log.index, log])) });
    for (let file = holder(); file !== undefined; file = holder()) {
      path.push({ file, from: file.firstIndex, to: index });
      [epoch, index] = [file.epochBefore, file.firstIndex - 1];
    }
    const snapshot = known.map((one) => one.files.snapshot).find(isOnPath);
    if (snapshot === undefined) continue;
    const after = path.filter(({ to }) => to > snapshot.index).reverse();
    return { snapshot, logs: after.map((log) => ({ ...log, from: Math.max(log.from, snapshot.index + 1) })) };
  }
  const lack = index === 0 ? "a snapshot" : `entry ${index}, and any snapshot from there`;
  throw damagedArchive(`it lacks ${lack} up to entry ${end.index}. --list shows what --at can restore`);
}

function twoWriters(one: Chain, other: Chain): InvalidArgumentError {
  return ambiguous(`two servers with different histories have written ${one.name} and ${other.name} at the same time`);
}

function ambiguous(problem: string): InvalidArgumentError {
  return new InvalidArgumentError(
    `the archive has no single answer, because ${problem}: see --list, and choose by --chain`,
  );
}

/** The name of a chain has whole seconds. */
const SECOND_MS = 1_000;
