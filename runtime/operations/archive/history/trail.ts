import type { Position } from "../../../../generated/chain-origin/messages.ts";
import { type LogFile, logPath, type SnapshotFile, snapshotPathsOf } from "../names.ts";
import { type ChainNode, epochAt } from "./tree.ts";

/** The entries of a file that a restore takes. */
export interface LogPart {
  readonly file: LogFile;
  readonly from: number;
  readonly to: number;
}

/** A snapshot, and the entries after it in their order. */
export interface Trail {
  readonly snapshot: SnapshotFile;
  readonly logs: readonly LogPart[];
}

/** No usable file has the entries after `lastKnown`, up to `lacking`. */
export interface BrokenTrail {
  readonly lastKnown: number;
  readonly lacking: number;
}

/** Follows the entries back from `end` to the newest snapshot whose index is at most `snapshotIndexMax`. */
export type FindTrail = (end: Position, snapshotIndexMax: number) => Trail | BrokenTrail;

/** `unusable` has paths of files, and names of whole chains. Any chain may supply an entry, because its epoch identifies it. */
export function trailsIn(all: readonly ChainNode[], unusable: ReadonlySet<string>): FindTrail {
  const usable = all.filter(({ chain }) => !unusable.has(chain.name));
  const snapshots = usable
    .flatMap(({ snapshot }) => snapshot ?? [])
    .filter((snapshot) => !snapshotPathsOf(snapshot).some((path) => unusable.has(path)))
    .sort((a, b) => b.index - a.index);
  const files = usable
    .flatMap(({ logs }) => (unusable.size === 0 ? logs : logs.filter((log) => !unusable.has(logPath(log)))))
    .sort((a, b) => b.firstIndex - a.firstIndex);

  return ({ epoch, index }, snapshotIndexMax) => {
    const nearestSnapshot = () =>
      snapshots.find((found) => found.epoch === epoch && found.index <= Math.min(index, snapshotIndexMax));
    const logs: LogPart[] = [];
    let snapshot = nearestSnapshot();
    for (const file of files) {
      if (snapshot?.index === index) break;
      if (file.epoch !== epoch || file.firstIndex > index || file.index < index) continue;
      const from = Math.max(file.firstIndex, (snapshot?.index ?? 0) + 1);
      logs.push({ file, from, to: index });
      index = from - 1;
      if (from > file.firstIndex || file.epochBefore === epoch) continue;
      epoch = file.epochBefore;
      snapshot = nearestSnapshot();
    }
    if (snapshot?.index === index) return { snapshot, logs: logs.reverse() };
    const epochs = all.find(({ history }) => epochAt(history, index) === epoch)?.history.epochs ?? [];
    return { lastKnown: lastBefore(index, epochs, [...files, ...snapshots]), lacking: index };
  };
}

/** The last entry before `index` that the files have of the history with these epochs. */
function lastBefore(index: number, epochs: readonly Position[], files: readonly (LogFile | SnapshotFile)[]): number {
  const ends = new Map(epochs.map(({ epoch }, position) => [epoch, epochs[position + 1]?.index ?? index]));
  return files.reduce((last, file) => {
    const end = Math.min(index, ends.get(file.epoch) ?? epochs[0]?.index ?? index) - 1;
    const first = "firstIndex" in file ? file.firstIndex : file.index;
    return first <= end ? Math.max(last, Math.min(file.index, end)) : last;
  }, 0);
}
