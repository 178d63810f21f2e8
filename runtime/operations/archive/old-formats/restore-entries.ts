/** Finds the restores and copies in chains without an origin, by reading the first file of each epoch. */
import { readLogEntry } from "../../../storage/engine/log-reading.ts";
import { ahead } from "../ahead.ts";
import type { Archive } from "../archive.ts";
import { type LogFile, logPath } from "../names.ts";
import { DamagedFileError, isForeign } from "../sealing.ts";

/** The epochs that another store may have written than the entry before them. A copy counts as a restore. */
export type Breaks = ReadonlyMap<number, Break>;

type Break = "Restore" | "Unreadable";

export async function breaksIn(archive: Archive, logs: readonly LogFile[]): Promise<Breaks> {
  const starts = logs.filter((log) => log.epoch !== log.epochBefore && log.firstIndex > 1);
  const read = async (epoch: number) => ({ epoch, found: await breakBefore(archive, epoch, starts) });
  const breaks = new Map<number, Break>();
  for await (const { epoch, found } of ahead(new Set(starts.map((log) => log.epoch)), FILES_AHEAD, read))
    if (found !== undefined) breaks.set(epoch, found);
  return breaks;
}

/**
 * A leader ships nothing before it has skipped the ids of a restore or a copy, so its first file tells. If it died during the
 * roll call before that, the file of its successor does.
 */
async function breakBefore(archive: Archive, epoch: number, starts: readonly LogFile[]): Promise<Break | undefined> {
  for (const log of starts.filter((start) => start.epoch === epoch)) {
    try {
      const { payloads } = await archive.read(logPath(log), "Entries");
      const entries = payloads.map((payload, at) => readLogEntry({ index: log.firstIndex + at, term: 0, payload }));
      const types = entries.flatMap(({ service = [] }) => service.map(({ type }) => type));
      if (types.includes("EndSessions") || types.includes("SkipUsedIds")) return "Restore";
      if (!types.includes("RollCall") || entries.some(({ records }) => records.length > 0)) return undefined;
      const later = starts.filter(({ firstIndex }) => firstIndex > log.index);
      const next = later.find((start) => start.epochBefore === epoch && start.firstIndex === log.index + 1);
      return next && (await breakBefore(archive, next.epoch, later));
    } catch (error) {
      // Another chain may repeat the entries.
      if (!(error instanceof DamagedFileError || isForeign(error))) throw error;
    }
  }
  return "Unreadable";
}

const FILES_AHEAD = 8;
