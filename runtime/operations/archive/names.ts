/**
 * The names in an archive. A folder is a *chain*: entries from one leadership, and usually a snapshot. Its name
 * is unique, so two servers never write the same file. A write that has failed may still arrive, so a name never gets
 * other bytes.
 *
 *     000017-20300101T120000Z-STORE-WRITER/
 *       origin                                        what the chain continues, and why it began
 *       part-ATTEMPT-000001 …                         the snapshot
 *       snapshot-INDEX-EPOCH-TIME-ATTEMPT-PARTS       its marker, written when all parts of that attempt are stored
 *       log-FIRST-LAST-BEFORE-EPOCH-FIRSTTIME-TIME    entries of one epoch; BEFORE is the epoch of the entry before them
 *     owner/000001 …                                  which store is the service; the highest number counts
 *
 * Two stores with the same epoch at an index have the same entries up to there. So the names alone say which files
 * continue each other, and files of two histories never fit together.
 */

import { randomInt } from "node:crypto";

export interface Chain {
  readonly name: string;
  /** Higher than that of all chains which the archive had when this one began. So the order depends on no clock. */
  readonly number: number;
  readonly beganAtUnixMs: number;
  readonly storeId: string;
  /** A random name of the leadership that writes it. */
  readonly writer: string;
}

/** The state after an entry. */
export interface Point {
  readonly index: number;
  readonly epoch: number;
  readonly atUnixMs: number;
}

export interface SnapshotFile extends Point {
  readonly chain: Chain;
  readonly attempt: number;
  readonly partCount: number;
}

/** A file of log entries. Its point is that of its last entry. */
export interface LogFile extends Point {
  readonly chain: Chain;
  readonly firstIndex: number;
  readonly firstAtUnixMs: number;
  readonly epochBefore: number;
}

/** The epoch of a leadership or a restore. Names have it as a safe integer, and 0 stands for format 1. */
export function newEpoch(): number {
  return randomInt(1, 2 ** 48);
}

export function chainOf(number: number, nowUnixMs: number, storeId: string, writer: string): Chain {
  const time = new Date(nowUnixMs).toISOString().replace(/[-:]|\.\d+/g, "");
  const name = `${padded(number, 6)}-${time}-${storeId}-${writer}`;
  return { name, number, beganAtUnixMs: Math.floor(nowUnixMs / 1_000) * 1_000, storeId, writer };
}

/** The chains among these names, newest first. */
export function chainsIn(names: readonly string[]): readonly Chain[] {
  const chains = names.flatMap((name): Chain[] => {
    const [, number, time = "", storeId = "", writer = ""] = CHAIN.exec(name) ?? [];
    const beganAtUnixMs = Date.parse(time.replace(/(....)(..)(..T..)(..)/, "$1-$2-$3:$4:"));
    return Number.isNaN(beganAtUnixMs) ? [] : [{ name, number: Number(number), beganAtUnixMs, storeId, writer }];
  });
  // Two servers can choose the same number. The name then decides, so that every reader gets the same order.
  return chains.sort((a, b) => b.number - a.number || (a.name < b.name ? 1 : -1));
}

export function partPath({ chain, attempt }: Pick<SnapshotFile, "chain" | "attempt">, number: number): string {
  return `${chain.name}/${PART_PREFIX}${attempt}-${padded(number, 6)}`;
}

export function partPathsOf(snapshot: SnapshotFile): readonly string[] {
  return Array.from({ length: snapshot.partCount }, (_, index) => partPath(snapshot, index + 1));
}

export function snapshotPath({ chain, index, epoch, atUnixMs, attempt, partCount }: SnapshotFile): string {
  return `${chain.name}/${SNAPSHOT_PREFIX}${[index, epoch, atUnixMs, attempt, partCount].join("-")}`;
}

/** The marker and the parts. */
export function snapshotPathsOf(snapshot: SnapshotFile): readonly string[] {
  return [snapshotPath(snapshot), ...partPathsOf(snapshot)];
}

export function originPath(chain: Chain): string {
  return `${chain.name}/${ORIGIN}`;
}

export function ownerPath(number: number): string {
  return `${OWNER_FOLDER}/${padded(number, 6)}`;
}

/** The highest number among the names in the owner's folder, or 0. */
export function lastOwnerNumberIn(names: readonly string[]): number {
  return names.reduce((last, name) => (/^\d{6,15}$/.test(name) ? Math.max(last, Number(name)) : last), 0);
}

export function logPath(file: LogFile): string {
  const numbers = [file.index, file.epochBefore, file.epoch, file.firstAtUnixMs, file.atUnixMs];
  return `${file.chain.name}/log-${padded(file.firstIndex, 12)}-${numbers.join("-")}`;
}

export interface ChainFiles {
  readonly chain: Chain;
  /** `undefined` if the snapshot is not complete. */
  readonly snapshot: SnapshotFile | undefined;
  /** In the order of their entries. */
  readonly logs: readonly LogFile[];
}

export function lastFileOf({ snapshot, logs }: ChainFiles): SnapshotFile | LogFile | undefined {
  const last = logs.at(-1);
  return last === undefined || (snapshot !== undefined && snapshot.index >= last.index) ? snapshot : last;
}

/** Leaves out the names that no server writes, such as those of temporary files. */
export function filesIn(chain: Chain, names: readonly string[]): ChainFiles {
  const logs: LogFile[] = [];
  let snapshot: SnapshotFile | undefined;
  for (const name of names) {
    const numbers = name.split("-").slice(1).map(Number);
    if (!numbers.every((number) => Number.isSafeInteger(number))) continue;
    if (/^snapshot(-\d+){4}-\d{1,6}$/.test(name)) {
      const [index = 0, epoch = 0, atUnixMs = 0, attempt = 0, partCount = 0] = numbers;
      // A repair beside a running leader leaves two snapshots.
      if (index >= (snapshot?.index ?? 0)) snapshot = { chain, index, epoch, atUnixMs, attempt, partCount };
    } else if (/^log(-\d+){6}$/.test(name)) {
      const [firstIndex = 0, index = 0, epochBefore = 0, epoch = 0, firstAtUnixMs = 0, atUnixMs = 0] = numbers;
      if (firstIndex <= index) logs.push({ chain, firstIndex, index, epochBefore, epoch, firstAtUnixMs, atUnixMs });
    }
  }
  return { chain, snapshot, logs: logs.sort((a, b) => a.firstIndex - b.firstIndex || a.index - b.index) };
}

/** The attempt of `--repair-archive`. Leaders count theirs from 1. */
export const REPAIR_ATTEMPT = 0;
export const OWNER_FOLDER = "owner";
export const ORIGIN = "origin";
export const SNAPSHOT_PREFIX = "snapshot-";
export const PART_PREFIX = "part-";

function padded(number: number, digits: number): string {
  return String(number).padStart(digits, "0");
}

const CHAIN = /^(\d{6,15})-(\d{8}T\d{6}Z)-([0-9a-f-]{36})-([0-9a-f]{12})$/;
