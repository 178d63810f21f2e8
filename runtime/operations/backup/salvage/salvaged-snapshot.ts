import { gapToClock } from "../../../protocol/replicated/clock-ids.ts";
import { keySnapshot } from "../../../protocol/replicated/keys/idempotency-keys.ts";
import { formatOfSnapshot } from "../../../protocol/replicated/log-formats.ts";
import { snapshotChunks } from "../../../server/snapshots/snapshot.ts";
import { type Catalog, type SnapshotRecord, StateChunks } from "../../../storage/engine/inspection/index.ts";
import type { LocalSnapshot } from "../../../storage/engine/inspection/log-source.ts";
import { chunksWithRows } from "../../../storage/state/files/with-rows.ts";
import { DamagedCheckpoint } from "./damaged-checkpoint.ts";
import type { Loss, SalvageObserver } from "./losses.ts";
import { readableRecords } from "./readable-records.ts";

/** A full snapshot of what is readable. It has no indexes, counts or sums, so a restore computes those from what is left. */
export class SalvagedSnapshot {
  /** These are complete once `chunks` has ended. */
  readonly losses: Loss[] = [];
  catalog: Catalog | undefined;
  readonly #snapshot: LocalSnapshot;
  readonly #observer: SalvageObserver;

  constructor(snapshot: LocalSnapshot, damaged: SalvageObserver["damaged"]) {
    this.#snapshot = snapshot;
    this.#observer = { damaged, lost: (loss) => this.losses.push(loss) };
  }

  async *chunks(): AsyncGenerator<Uint8Array> {
    const { onDisk } = this.#snapshot;
    const checkpoint = onDisk && (await DamagedCheckpoint.open(onDisk, this.#observer));
    try {
      const { appliedIndex, head, own } = await this.#readHead();
      const application = checkpoint === undefined ? own : withReadableRows(own, checkpoint);
      yield* snapshotChunks({
        appliedIndex,
        format: formatOfSnapshot(head.find((record) => record.type === "Service")),
        sessions: withReadableKeys(head, checkpoint),
        application: this.#fitting(application),
      });
    } finally {
      checkpoint?.close();
    }
  }

  /** Reads the records before the state machine's own chunks. */
  async #readHead() {
    const records = readableRecords(this.#snapshot, this.#observer);
    const head: SnapshotRecord[] = [];
    let appliedIndex = 0;
    let next = await records.next();
    for (; !next.done && next.value.type !== "State" && next.value.type !== "End"; next = await records.next()) {
      if (next.value.type === "Start") appliedIndex = next.value.appliedIndex;
      else if (next.value.type !== "Checkpoint") head.push(next.value);
    }
    async function* own(): AsyncGenerator<Uint8Array> {
      for (; !next.done; next = await records.next()) if (next.value.type === "State") yield next.value.chunk;
    }
    const hasGap = this.losses.some(({ type }) => type === "records");
    return { appliedIndex, head: hasGap ? repairedHead(head, Date.now()) : head, own: own() };
  }

  async *#fitting(chunks: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
    const reader = new StateChunks();
    for await (const chunk of chunks) {
      const message = reader.read(chunk);
      if (message?.type === "Catalog") this.catalog = message;
      // This digest follows the rows. If it covers lost ones, a start would blame the code's conversions.
      if (message?.type !== "Unconverted" || this.losses.length === 0) yield chunk;
    }
  }
}

function* withReadableKeys(
  head: readonly SnapshotRecord[],
  checkpoint: DamagedCheckpoint | undefined,
): Generator<SnapshotRecord> {
  yield* head;
  if (checkpoint !== undefined) yield* keySnapshot(checkpoint.keys());
}

async function* withReadableRows(
  chunks: AsyncIterable<Uint8Array>,
  checkpoint: DamagedCheckpoint,
): AsyncGenerator<Uint8Array> {
  const own: Uint8Array[] = [];
  for await (const chunk of chunks) own.push(chunk);
  yield* chunksWithRows(own, checkpoint.summary.tables, (table) => checkpoint.rows(table));
}

/**
 * Makes the records before the state machine's own chunks safe to restore, after some of them were lost. A job may name a lost
 * session as its holder, because a restore takes all jobs back.
 */
function repairedHead(head: readonly SnapshotRecord[], nowUnixMs: number): readonly SnapshotRecord[] {
  // The sessions of a retired store could continue, and would repeat the commands whose answers are lost.
  const records = head.map((record) => (record.type === "Service" ? { ...record, isRetired: false } : record));
  if (records.some(({ type }) => type === "WorkEnd")) return records;
  const afterJobs = records.findIndex(({ type }) => type === "Timer" || type === "Key" || type === "SkippedCall");
  const end: SnapshotRecord = { type: "WorkEnd", lastWorkId: unusedJobId(records, nowUnixMs) };
  return records.toSpliced(afterJobs < 0 ? records.length : afterJobs, 0, end);
}

/** Finished and lost jobs may have had higher ids than the remaining ones, so the ids continue from the clock. */
function unusedJobId(records: readonly SnapshotRecord[], nowUnixMs: number): number {
  let [knownId, previousUnixMs] = [0, 0];
  for (const record of records) {
    if (record.type === "Service") previousUnixMs = record.newestAt;
    else if (record.type === "Work") knownId = Math.max(knownId, record.workId);
    else if (record.type === "KeyPrefix") knownId = Math.max(knownId, record.afterWorkId);
  }
  return knownId + gapToClock(knownId, { epoch: 0, wallUnixMs: Math.max(nowUnixMs, previousUnixMs), previousUnixMs });
}
