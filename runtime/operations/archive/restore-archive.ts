/** Reads the files of a plan, and fills a store with them. */

import { encodeLogMessage } from "../../../generated/log/codec.ts";
import type { LogEntry, SnapshotRecord } from "../../../generated/log/messages.ts";
import { encodeChunk } from "../../protocol/replicated/entry-format.ts";
import { laterFormat } from "../../protocol/replicated/log-formats.ts";
import type { MachineVersions } from "../../protocol/replicated/machine-versions.ts";
import { type ClockReport, EntryClock } from "../../protocol/server/entry-clock.ts";
import { limits } from "../../protocol/server/limits.ts";
import { idGapSince } from "../../protocol/shared/id-gap.ts";
import { roughDuration } from "../../protocol/shared/rough-duration.ts";
import { type ConsensusEngine, EngineError } from "../../storage/engine/consensus.ts";
import { readLogEntry } from "../../storage/engine/log-reading.ts";
import { readBackup } from "../backup/backup-file.ts";
import { fillStore, type RestoreTarget } from "../backup/fill-store.ts";
import { ahead } from "./ahead.ts";
import type { Archive } from "./archive.ts";
import { REPAIR_ADVICE } from "./history/code-changes.ts";
import type { RestorePlan } from "./history/restore-plan.ts";
import { logPath, newEpoch, type Point, partPathsOf, snapshotPath } from "./names.ts";
import { RestoreSpace } from "./restore-space.ts";
import { DamagedFileError } from "./sealing.ts";
import type { TakeOver } from "./take-over.ts";

export interface ArchiveTarget extends RestoreTarget {
  /** The versions of the code that will start the store, if that is known. */
  readonly versions?: MachineVersions;
  /** Without it, the store is a fork that cannot write to an archive with an owner. */
  readonly takeOver?: TakeOver | undefined;
}

export type Moment = Pick<Point, "index" | "atUnixMs">;

type ArchivedEntry = Moment & Pick<LogEntry, "service" | "records" | "ahead"> & { readonly payload: Uint8Array };

type Print = (line: string) => void;

/** Reads and checks every file of the plan. */
export async function verifyPlan(archive: Archive, plan: RestorePlan, say: Print): Promise<Moment> {
  let service: Chunk["service"];
  for await (const chunk of chunksOf(archive, plan)) service ??= chunk.service;
  const course = new Course(plan, service, undefined, say);
  for await (const entry of entriesOf(archive, plan)) course.add(entry);
  return course.reached;
}

/**
 * The store gets the snapshot and the entries as they were, and the server applies them at its start. One more entry ends all
 * sessions and skips ids. Its new epoch makes the store a history of its own.
 */
export async function restorePlan(
  target: ArchiveTarget,
  archive: Archive,
  plan: RestorePlan,
  say: Print,
): Promise<Moment> {
  const chunks = chunksOf(archive, plan);
  try {
    // The store is not touched before the key is known to fit.
    const first = (await chunks.next()).value as Chunk;
    const course = new Course(plan, first.service, target.versions, say);
    // This machine's clock may be behind.
    const idGapAt = (unixMs: number) =>
      (first.service?.owedGap ?? 0) + idGapSince(course.reached.atUnixMs, Math.max(unixMs, plan.newestUnixMs));
    // A new release can load the snapshot of the last stop, but cannot end sessions in its version. So its leader ends them
    // after the upgrade, as after a restore from a file.
    const isOwed = plan.logs.length === 0 && (first.service?.version ?? 1) < (target.versions?.oldestVersion ?? 0);
    const epoch = newEpoch();
    const engine = await target.engine();
    const space = target.loadTables && (await spaceFor(engine, archive, plan));
    let snapshotByteCount = 0;
    // The snapshot and the entries are read in either order. A restore that fails at a file must leave the owner as it is.
    let unreadCount = 2;
    async function takeOverIfAllRead(): Promise<void> {
      unreadCount -= 1;
      if (unreadCount > 0) return;
      const [{ storeId }, index] = [plan.snapshot.chain, course.reached.index + 1];
      const restoredEpoch = (plan.logs.findLast(({ from }) => from < index)?.file ?? plan.snapshot).epoch;
      await target.takeOver?.({ storeId, index, epoch, restoredEpoch, restoreIndex: isOwed ? undefined : index });
    }
    async function* bytes(): AsyncGenerator<Uint8Array> {
      yield first.encode(isOwed ? idGapAt(Date.now()) : undefined);
      for await (const chunk of chunks) {
        const encoded = chunk.encode();
        snapshotByteCount += encoded.length;
        yield encoded;
      }
      await takeOverIfAllRead();
    }
    async function* payloads(): AsyncGenerator<Uint8Array> {
      await space?.checkBesideState(snapshotByteCount);
      for await (const entry of entriesOf(archive, plan)) {
        course.add(entry);
        yield entry.payload;
      }
      const proposedAt = course.timeAt(Date.now());
      const ending = {
        service: [{ type: "EndSessions", idGap: idGapAt(proposedAt) }],
        ahead: course.codeAhead,
      } as const;
      const last: LogEntry = { type: "LogEntry", proposedAt, records: [], epoch, ...(!isOwed && ending) };
      // The restored log may have any format, so this is the first version of the frame that holds the entry.
      yield encodeLogMessage(last, last.ahead === undefined ? 2 : 4);
      await takeOverIfAllRead();
    }
    await fillStore(engine, bytes(), payloads(), target.hasData, target.loadTables);
    return course.reached;
  } finally {
    await chunks.return(undefined);
  }
}

/** Refuses entries that cannot fit. Their files are compressed, so only reading them shows their size. */
async function spaceFor(
  engine: ConsensusEngine,
  archive: Archive,
  plan: RestorePlan,
): Promise<RestoreSpace | undefined> {
  if (!engine.isSingleMember || engine.stateHome === undefined) return undefined;
  const space = new RestoreSpace(engine.stateHome.directory);
  for await (const { payload } of entriesOf(archive, plan)) space.add(payload);
  space.checkAlone();
  return space;
}

/** Gives a store that never serves the snapshot and the entries, and nothing more. */
export async function copyPlan(
  engine: ConsensusEngine,
  archive: Archive,
  plan: RestorePlan,
  loadTables: RestoreTarget["loadTables"],
): Promise<void> {
  async function* bytes(): AsyncGenerator<Uint8Array> {
    for await (const chunk of chunksOf(archive, plan)) yield chunk.encode();
  }
  async function* payloads(): AsyncGenerator<Uint8Array> {
    for await (const { payload } of entriesOf(archive, plan)) yield payload;
  }
  await fillStore(engine, bytes(), payloads(), undefined, loadTables);
}

interface Chunk {
  /** With `owedGap`, the store's first leader ends the sessions and skips as many ids. */
  encode(owedGap?: number): Uint8Array;
  /** Only the first chunk has it. */
  readonly service: (SnapshotRecord & { readonly type: "Service" }) | undefined;
}

/** What a snapshot and its entries say about the service's time and version, without the service's code. */
class Course {
  reached: Moment;
  /** Describes the code that made the last calls. The same code must apply the entry that ends the sessions. */
  codeAhead: LogEntry["ahead"];
  readonly #version: number;
  readonly #codeVersions: MachineVersions | undefined;
  readonly #print: Print;
  /** Whether an entry so far has called the state machine. */
  #hasCalls = false;
  #limits: Readonly<Record<string, number>> | undefined;

  constructor(
    { snapshot, code }: RestorePlan,
    service: Chunk["service"],
    codeVersions: MachineVersions | undefined,
    say: Print,
  ) {
    this.reached = snapshot;
    this.#version = service?.version ?? 1;
    const version = code?.exclusiveVersion ?? 0;
    if (version > this.#version) this.codeAhead = { version, mode: "Exclusive" };
    this.#limits = service?.limits;
    this.#codeVersions = codeVersions;
    this.#print = say;
    this.#refuseOlderCode(this.#version);
  }

  add({ index, atUnixMs, service = [], records, ahead: codeAhead }: ArchivedEntry): void {
    const namesCode = codeAhead !== undefined || records.length > 0 || service.some(({ type }) => type === "Version");
    if (namesCode) this.codeAhead = codeAhead;
    this.reached = { index, atUnixMs };
    for (const record of service) {
      if (record.type === "Limits") this.#limits = record.values;
      if (record.type !== "Version" || record.version === this.#version) continue;
      this.#refuseOlderCode(record.version);
      // New code can load an older snapshot and upgrade it, as it does at a deploy.
      if (record.version > this.#version && !this.#hasCalls) continue;
      const versions = `${Math.min(record.version, this.#version)} and ${Math.max(record.version, this.#version)}`;
      const problem = `Entry ${index} changes the version after the snapshot, so only code with both versions ${versions} can start this state. If none has (by oldestVersion), ${REPAIR_ADVICE}. --at ${index - 1} gives the state before the change, and loses the later entries.`;
      // Fails before the store is filled, because a filled store is not restored again, and neither release could start
      // it.
      if (this.#version < (this.#codeVersions?.oldestVersion ?? 0))
        throw new EngineError("ERR_STATE_MACHINE_VERSION", problem);
      this.#print(problem);
    }
    this.#hasCalls ||= records.length > 0 || service.some(({ type }) => CALLING_RECORDS.has(type));
  }

  /** A store that this code cannot start must not be filled, and must not take over. */
  #refuseOlderCode(needed: number): void {
    const own = this.#codeVersions?.version ?? needed;
    if (needed <= own) return;
    const problem = `the archive's state needs version ${needed}, and this code has version ${own}`;
    const advice = `start the newer code. If version ${needed} was rolled back, run its code once with the server's settings and --repair-archive`;
    throw new EngineError("ERR_STATE_MACHINE_VERSION", `${problem}: ${advice}`);
  }

  /** The time that a server would give its first entry. It allows for a clock that the log has noted as ahead. */
  timeAt(wallUnixMs: number): number {
    const report = (found: ClockReport) => {
      if (found.type === "timeSkipped")
        this.#print(
          `By this machine's clock ${roughDuration(found.skippedMs)} have passed since, and the service's time follows it.`,
        );
    };
    const replicated = { newestUnixMs: this.reached.atUnixMs, service: { limits: this.#limits } };
    const clock = new EntryClock({ replicated, limits, report }, 0);
    clock.loaded(wallUnixMs, 0);
    return clock.next(wallUnixMs, 0);
  }
}

/** The plan's snapshot, as the bytes of a backup. */
export async function* snapshotBytes(archive: Archive, { snapshot }: RestorePlan): AsyncGenerator<Uint8Array> {
  await archive.read(snapshotPath(snapshot), "BackupComplete");
  yield* ahead(partPathsOf(snapshot), PARTS_AHEAD, async (path) => (await archive.read(path, "BackupPart")).bytes);
}

async function* chunksOf(archive: Archive, plan: RestorePlan): AsyncGenerator<Chunk, undefined> {
  const { snapshot } = plan;
  for await (const { records, format, info } of readBackup(snapshotBytes(archive, plan))) {
    if (info.index !== snapshot.index)
      throw new DamagedFileError(snapshotPath(snapshot), "has the parts of another snapshot");
    yield {
      encode(owedGap) {
        // The restored store must serve, even if the snapshot is from a store that has since handed over to another
        // one.
        const changes = { isRetired: false, ...(owedGap !== undefined && { owedGap }) };
        const own = records.map((record) => (record.type === "Service" ? { ...record, ...changes } : record));
        // The restored store needs a record `Service`, which format 1 does not have.
        return encodeChunk(own, laterFormat(format, 2));
      },
      service: records[1]?.type === "Service" ? records[1] : undefined,
    };
  }
}

/** The entries after the plan's snapshot. */
export async function* entriesOf(archive: Archive, plan: RestorePlan): AsyncGenerator<ArchivedEntry> {
  const files = ahead(plan.logs, LOGS_AHEAD, async (log) => ({
    ...log,
    ...(await archive.read(logPath(log.file), "Entries")),
  }));
  for await (const { file, from, to, payloads } of files) {
    if (payloads.length !== file.index - file.firstIndex + 1)
      throw new DamagedFileError(logPath(file), "lacks entries");
    const entries = payloads.slice(from - file.firstIndex, to - file.firstIndex + 1).map((bytes, at) => {
      const entry = { index: from + at, term: 0, payload: Buffer.from(bytes) };
      const { proposedAt, ...content } = readLogEntry(entry);
      return { ...content, ...entry, atUnixMs: proposedAt };
    });
    // An earlier entry can have a later time, if an operator has set the time back since.
    const isLast = file === plan.logs.at(-1)?.file;
    yield* isLast
      ? entries.slice(0, entries.findLastIndex(({ atUnixMs }) => atUnixMs <= plan.untilUnixMs) + 1)
      : entries;
  }
}

const CALLING_RECORDS: ReadonlySet<string> = new Set(["EndSessions", "Wake", "Version"]);
/** A part has up to 4 MiB, so fewer parts than log files are read ahead. */
const PARTS_AHEAD = 4;
const LOGS_AHEAD = 16;
