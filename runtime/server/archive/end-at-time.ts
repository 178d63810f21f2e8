/**
 * Finds the state that a service had at a time. It goes by the times of entries, and these need not grow: an operator
 * can set the time back, and a restore continues from an earlier entry. So all chains are read, and their numbers and
 * indexes say what came later.
 */
import { InvalidArgumentError } from "../../protocol/shared/errors.ts";
import { GAP_MIN } from "../../protocol/shared/id-gap.ts";
import { ahead } from "./ahead.ts";
import type { Chain, ChainFiles, LogFile } from "./names.ts";
import { damagedArchive } from "./sealing.ts";
import { continues, type End, type FilesOf } from "./trail.ts";

/** What keeps the archive from showing that one store wrote two entries in a row. A copy counts as a restore. */
type Break = "a restore" | "an unreadable file";

/** Reads the first file of an epoch. Resolves with `undefined` if the store of the entry before it wrote it. */
export type BreakBefore = (log: LogFile, later: readonly LogFile[]) => Promise<Break | undefined>;

/**
 * Returns the end of the file that holds the last change up to the time, even if a restore has since abandoned that history.
 * Rejects if the archive cannot show that no other change came before the time. With `acceptsEnd`, the caller vouches for
 * the time after the archive's end.
 */
export async function endAtTime(
  chains: readonly Chain[],
  filesOf: FilesOf,
  atUnixMs: number,
  breakBefore: BreakBefore,
  acceptsEnd = false,
): Promise<End | undefined> {
  const all: ChainFiles[] = [];
  for await (const files of ahead(chains, LISTINGS_AHEAD, filesOf)) all.push(files);
  const ends = all.map((files) => lastUpTo(files, atUnixMs));
  const position = all.findIndex((files, at) => hadBegun(files, ends[at], atUnixMs));
  let end = ends[position];
  if (end === undefined) return undefined;
  // Later chains may repeat entries that this one lacks, and this chain may itself have only repeated entries of an earlier
  // chain.
  for (const [at, other] of ends.entries())
    if (other !== undefined && (await continues(other, end, chains.slice(at), filesOf))) end = other;
  if (end.atUnixMs <= atUnixMs) await assertNothingBetween(end, all, position, atUnixMs, breakBefore, acceptsEnd);
  return end;
}

/** The last file of a chain that has a state up to the time. */
export function lastUpTo({ snapshot, logs }: ChainFiles, atUnixMs: number): End | undefined {
  const log = logs.findLast((file) => earliestOf(file) <= atUnixMs);
  const isSnapshot = snapshot !== undefined && snapshot.atUnixMs <= atUnixMs && snapshot.index >= (log?.index ?? 0);
  return isSnapshot ? snapshot : log;
}

/**
 * Whether a chain had started by this time. Entries before its snapshot only repeat an earlier chain. Without a
 * snapshot, only the name says when the chain started.
 */
function hadBegun({ chain, snapshot }: ChainFiles, end: End | undefined, atUnixMs: number): boolean {
  if (end === undefined) return false;
  if (snapshot === undefined) return chain.beganAtUnixMs <= atUnixMs;
  return end.index > snapshot.index || (end.index === snapshot.index && snapshot.atUnixMs <= atUnixMs);
}

/** `position`: that of the chain that was being written at the time. */
async function assertNothingBetween(
  end: End,
  all: readonly ChainFiles[],
  position: number,
  atUnixMs: number,
  breakBefore: BreakBefore,
  acceptsEnd: boolean,
): Promise<void> {
  const { index } = end;
  const files = all.slice(0, position + 1);
  const logs = files.flatMap((one) => one.logs).filter((log) => log.index > index);
  const snapshots = files.slice(0, -1).flatMap(({ snapshot }) => snapshot ?? []);
  /** The later times at which the archive continues, each with the last entry that must be known before. */
  const later = [
    ...logs.map((log) => ({
      atUnixMs: earliestOf(log),
      after: (log.atUnixMs < log.firstAtUnixMs ? log.index : log.firstIndex) - 1,
    })),
    ...snapshots.map((snapshot) => ({ atUnixMs: snapshot.atUnixMs, after: snapshot.index })),
  ].filter((point) => point.atUnixMs > atUnixMs);
  const [next] = later.sort((a, b) => a.atUnixMs - b.atUnixMs || a.after - b.after);
  const cause = next && (await breakBetween(end, next.after, logs, breakBefore));
  if (next === undefined || cause !== undefined) {
    // An idle service writes no entries, but it begins chains.
    const wasIdle = files.some(
      ({ chain, snapshot }) =>
        snapshot?.index === index &&
        snapshot.epoch === end.epoch &&
        Math.max(chain.beganAtUnixMs, snapshot.atUnixMs) >= atUnixMs,
    );
    if (wasIdle || end.atUnixMs === atUnixMs) return;
    const [what, chain] =
      next === undefined ? ["the archive", ""] : [`the history before ${cause}`, ` --chain ${end.chain.name}`];
    const other = all.slice(position + 1).findLast((one) => one.logs.some((log) => log.atUnixMs >= atUnixMs));
    const isArchiveEnd = next === undefined && other === undefined;
    if (isArchiveEnd && acceptsEnd) return;
    const ifIdle = isArchiveEnd ? ", and so does --accept-end" : "";
    const hint = other
      ? `. An earlier chain has later times, so a clock may have been wrong: try --chain ${other.chain.name}`
      : ifIdle;
    throw new ArchiveEndsError(
      `${what} ends with entry ${index} of ${new Date(end.atUnixMs).toJSON()}, so it may lack changes before that time. --at ${index}${chain} gives its last state${hint}`,
    );
  }
  if (next.after <= index) return;
  const among = `that time may lie among the entries ${index + 1} to ${next.after}`;
  const advice = `--at ${index} gives the state before them`;
  const wasAhead = logs.some((log) => log.firstIndex <= index + 1 && log.firstAtUnixMs > next.atUnixMs);
  if (!wasAhead) throw damagedArchive(`${among}, which it lacks. ${advice}`);
  throw new InvalidArgumentError(`${among}, whose clock was ahead. ${advice}, and --at ${next.after} that after them`);
}

/**
 * `undefined` if the same store went on after the end. A restored store knows nothing of changes that never reached the
 * archive. `nextAfter`: the entry after which the archive continues.
 */
async function breakBetween(
  { index, epoch }: End,
  nextAfter: number,
  logs: readonly LogFile[],
  breakBefore: BreakBefore,
): Promise<Break | undefined> {
  if (nextAfter > index) {
    // The restore of a backup file skips indexes, so these entries never existed. Half of its gap allows for wrong clocks.
    const [first] = logs.toSorted((a, b) => a.firstIndex - b.firstIndex);
    const isJump = first !== undefined && first.epoch !== first.epochBefore && first.firstIndex - index > GAP_MIN / 2;
    return isJump ? breakBefore(first, logs) : undefined;
  }
  if (logs.some((log) => log.epoch === epoch && log.firstIndex <= index + 1)) return undefined;
  let cause: Break | undefined = "a restore";
  for (const log of logs) if (follows(log, { index, epoch })) cause &&= await breakBefore(log, logs);
  return cause;
}

export function follows(log: LogFile, { index, epoch }: Pick<End, "index" | "epoch">): boolean {
  return log.epochBefore === epoch && log.firstIndex === index + 1;
}

/** The time that was asked for lies after all that the archive has of its history. */
export class ArchiveEndsError extends InvalidArgumentError {}

/**
 * The earlier of the times of a file's first and last entry. The last entry is earlier if the time was set back within the
 * file.
 */
export function earliestOf({ firstAtUnixMs, atUnixMs }: LogFile): number {
  return Math.min(firstAtUnixMs, atUnixMs);
}

const LISTINGS_AHEAD = 8;
