import type { SnapshotRecord } from "../../../../generated/log/messages.ts";
import { workKeyOf } from "../../shared/job-notices.ts";
import type { EpochOrigin } from "../clock-ids.ts";
import type { WorkId } from "../state-machine.ts";
import { storeIdOf } from "../store-identity.ts";
import type { JobKeys } from "./job-port.ts";

type KeyPrefix = SnapshotRecord & { readonly type: "KeyPrefix" };

/**
 * The UUIDs with which the default keys of jobs begin. Each epoch has its own, so two copies of a store never give new jobs
 * the same key, even if they give them the same id. Jobs before the first prefix use the store's id.
 *
 * A job keeps its id wherever it is stored, so a range of ids is enough to find its prefix. Ranges are never dropped, because
 * a failed job can be retried years later. That costs one record for each epoch that has added a job.
 */
export class KeyPrefixes {
  #ranges: KeyPrefix[] = [];

  /** The records for a snapshot, oldest first. */
  get records(): readonly KeyPrefix[] {
    return this.#ranges;
  }

  /** Gives all jobs after `lastWorkId` the prefix of a new epoch. */
  begin(lastWorkId: WorkId, { epoch, wallUnixMs }: EpochOrigin): void {
    // A machine that is resumed twice from one image of its memory draws the same epoch, but at another time.
    const time = Math.abs(wallUnixMs).toString(16).padStart(TIME_DIGITS, "0").slice(-TIME_DIGITS);
    const prefix = storeIdOf(epoch).slice(0, -TIME_DIGITS) + time;
    // The last epoch has added no job, so its range is replaced. Otherwise each restart would add a record for good.
    if (this.#ranges.at(-1)?.afterWorkId === lastWorkId) this.#ranges.pop();
    this.add({ type: "KeyPrefix", afterWorkId: lastWorkId, prefix });
  }

  /** Notes that ids are skipped. A range without jobs moves along, so that the next epoch still replaces it. */
  skipped(lastWorkId: WorkId, count: number): void {
    const last = this.#ranges.at(-1);
    if (last?.afterWorkId === lastWorkId) this.#ranges.splice(-1, 1, { ...last, afterWorkId: lastWorkId + count });
  }

  add(record: KeyPrefix): void {
    this.#ranges.push(record);
  }

  clear(): void {
    this.#ranges = [];
  }

  prefixOf(workId: WorkId): string | undefined {
    return this.#ranges.findLast(({ afterWorkId }) => afterWorkId < workId)?.prefix;
  }

  /** Adds to the custom keys of a job those default keys that a worker cannot derive from the store's id. */
  keysOf(workId: WorkId, custom: Partial<JobKeys> | undefined): JobKeys {
    const parts = custom?.parts?.map((part) => ({ ...part, key: part.key ?? this.#keyOf(part.workId) }));
    return { key: custom?.key ?? this.#keyOf(workId), parts };
  }

  #keyOf(workId: WorkId): string | undefined {
    const prefix = this.prefixOf(workId);
    return prefix && workKeyOf(prefix, workId);
  }
}

/** The last group of a UUID. */
const TIME_DIGITS = 12;
