import { copyOfPayload } from "../../../protocol/replicated/application-bytes.ts";
import { hasJobParts, hasKeyPrefixes } from "../../../protocol/replicated/format-features.ts";
import { planOf } from "../../../protocol/replicated/jobs/job.ts";
import type { WorkId } from "../../../protocol/replicated/state-machine.ts";
import { systemCallsOf } from "../../../protocol/replicated/system-calls.ts";
import { partBytes } from "../../../protocol/shared/frame-draft.ts";
import { DEFAULT_KEY_BYTES_MAX } from "../../../protocol/shared/job-notices.ts";
import { limits as sharedLimits } from "../../../protocol/shared/limits.ts";
import { ownError } from "../../../protocol/shared/own-errors.ts";
import type { Message } from "../definition.ts";
import type { Transactor } from "../transactions/transactor.ts";
import type { SystemRow, SystemTables } from "./system-tables.ts";

/** The job that becomes the head of an ordered queue, and the queued jobs that it combines. */
interface NextHead {
  readonly capability: string;
  readonly payload: Uint8Array;
  readonly parts: readonly SystemRow<"Queued">[];
}

/**
 * Ordered queues ("lines"): jobs that run one after the other. Only the head of a queue is a job of the replicated
 * state, and the rest are rows, so a queue may be very long.
 */
export class OrderedQueues {
  readonly #calls: Transactor;
  readonly #tables: SystemTables;
  readonly #checkCapacity: (byteLength: number, capability: string) => void;

  /** `checkRoom` throws if the replicated state has no capacity for another job. */
  constructor(calls: Transactor, tables: SystemTables, checkRoom: (byteLength: number, capability: string) => void) {
    this.#calls = calls;
    this.#tables = tables;
    this.#checkCapacity = checkRoom;
  }

  /** `checkQuota` is called if the job must wait behind another, and refuses it by throwing. */
  add(orderingKey: string, capability: string, payload: Uint8Array, checkQuota: () => void): WorkId {
    if (typeof orderingKey !== "string" || orderingKey.length > ORDERING_KEY_LENGTH_MAX || !orderingKey.isWellFormed())
      throw ownError(
        new TypeError(`the name of a line must be a text of at most ${ORDERING_KEY_LENGTH_MAX} characters`),
        `the ordering key of a job must be a string of at most ${ORDERING_KEY_LENGTH_MAX} characters`,
      );
    // A job that waits behind a head is only a row, so it counts against the tables and not against the limits on jobs.
    const isBusy = this.#tables.heads.get(orderingKey) !== undefined;
    if (isBusy) checkQuota();
    else this.#checkCapacity(payload.length, capability);
    const workId = systemCallsOf(this.#calls.context).reserveWorkId();
    if (isBusy) this.#tables.queued.put({ line: orderingKey, workId, piece: payload });
    else this.#begin(orderingKey, workId, capability, payload);
    return workId;
  }

  /** Removes a job that waits behind a head. Returns false if there is none. */
  remove(workId: WorkId): boolean {
    const job = this.#tables.queued.firstInIndex(workId);
    if (job !== undefined) this.#tables.jobDetails.delete(workId);
    return job !== undefined && this.#tables.queued.delete(job.line, workId);
  }

  /**
   * The parts of a combined job, in order. Other jobs have none, and neither do jobs that were combined in format 2 of the
   * log.
   */
  partsOf(workId: WorkId): readonly SystemRow<"JobPart">[] {
    const { heads, jobParts } = this.#tables;
    const orderingKey = jobParts.size === 0 ? undefined : heads.firstInIndex(workId)?.line;
    return orderingKey === undefined ? [] : [...jobParts.all({ prefix: [orderingKey] })];
  }

  /**
   * Puts the parts of a combined job back at the front of their queue, where each runs alone. Returns false if the job has
   * no parts.
   */
  split(workId: WorkId, freesRoom: boolean): boolean {
    const { queued, jobParts, jobDetails } = this.#tables;
    const parts = this.partsOf(workId);
    for (const part of parts) {
      jobParts.delete(part.line, part.workId);
      queued.put(part);
      jobDetails.put({ workId: part.workId, key: jobDetails.get(part.workId)?.key, isSplit: true });
    }
    if (parts.length > 0) this.release(workId, freesRoom);
    return parts.length > 0;
  }

  /**
   * Notes that a job has ended, and starts the next job of its queue if it was the head. `freesRoom`: whether the job
   * leaves the replicated state in this call. Otherwise the next job needs capacity; if there is none, this throws and
   * changes nothing.
   */
  release(workId: WorkId, freesRoom: boolean): void {
    const { heads, queued, jobParts, jobDetails } = this.#tables;
    const orderingKey = heads.firstInIndex(workId)?.line;
    const first = orderingKey === undefined ? undefined : queued.first({ prefix: [orderingKey] });
    const next = first && this.#nextHead(first);
    if (next !== undefined && !freesRoom) this.#checkCapacity(next.payload.length, next.capability);
    jobDetails.delete(workId);
    if (orderingKey === undefined) return;
    for (const part of this.partsOf(workId)) {
      jobParts.delete(orderingKey, part.workId);
      jobDetails.delete(part.workId);
    }
    if (first === undefined || next === undefined) {
      heads.delete(orderingKey);
      return;
    }
    const system = systemCallsOf(this.#calls.context);
    const isCombined = next.parts.length > 1;
    for (const part of next.parts) queued.delete(orderingKey, part.workId);
    if (isCombined && hasJobParts(system.logFormat())) for (const part of next.parts) jobParts.put(part);
    // A combined job gets a new id. With the id of a part, cancelling that part would end the others too.
    this.#begin(orderingKey, isCombined ? system.reserveWorkId() : first.workId, next.capability, next.payload);
  }

  #begin(orderingKey: string, workId: WorkId, capability: string, payload: Uint8Array): void {
    const { code, context } = this.#calls;
    this.#tables.heads.put({ line: orderingKey, workId });
    systemCallsOf(context).resume({
      workId,
      capability,
      payload,
      begun: 0,
      ...planOf(code.jobOptionsIn(this.#calls, code.jobNames.current(capability))),
    });
  }

  #nextHead(first: SystemRow<"Queued">): NextHead {
    const { code, schemaVersion, context } = this.#calls;
    const { line: orderingKey, workId } = first;
    const codec = code.messages.codec("work");
    const payload = code.messages.nearest("work", first.piece, schemaVersion);
    const job = codec.decode(payload.slice()).message;
    const alone = { capability: code.jobNames.capability(job.type), payload, parts: [first] };
    const handler = code.handlers.work?.[job.type];
    const { queued, jobDetails } = this.#tables;
    // The parts of a job that was split run alone, or they would be combined again and fail in the same way.
    if (handler?.combine === undefined || jobDetails.get(workId)?.isSplit === true) return alone;
    const [jobs, parts] = [[job], [first]];
    // In format 3 the worker gets the ids and keys of the parts in the frame of the job.
    const format = systemCallsOf(context).logFormat();
    const defaultKeyBytes = hasKeyPrefixes(format) ? DEFAULT_KEY_BYTES_MAX : 0;
    const keyBytesMax = hasJobParts(format) ? KEY_BYTES_MAX : Number.POSITIVE_INFINITY;
    for (let [bytes, keyBytes] = [payload.length, 0]; jobs.length < (handler.combineMax ?? 100);) {
      const next = queued.first({ prefix: [orderingKey], after: [orderingKey, parts.at(-1)?.workId] });
      if (next === undefined) break;
      bytes += next.piece.length;
      const key = jobDetails.get(next.workId)?.key;
      keyBytes += partBytes(key) + (key === undefined ? defaultKeyBytes : 0);
      if (bytes > sharedLimits.payloadBytesMax / 2 || keyBytes > keyBytesMax) break;
      // Decoders return views, which `combine` may change.
      const { message } = codec.decode(next.piece.slice());
      if (message.type !== job.type) break;
      jobs.push(message);
      parts.push(next);
    }
    if (jobs.length === 1) return alone;
    try {
      const combined = this.#calls.call(code.functions.combine.get(job.type), jobs) as Message;
      const bytes = copyOfPayload(codec.encode(combined, schemaVersion), "the combined job");
      return { capability: code.jobNames.capability(combined.type), payload: bytes, parts };
    } catch (cause) {
      // The queue continues without combining, only more slowly.
      const error = new Error(`work.${job.type}.combine has failed, so job ${workId} runs alone`, { cause });
      const place = { event: "workDone", workId, capability: alone.capability, isKept: true, runsAlone: true } as const;
      systemCallsOf(context).report(place, error);
      return alone;
    }
  }
}

const ORDERING_KEY_LENGTH_MAX = 1_024;
/** A frame has this much space beside the longest job. It is enough for 3,000 parts without custom keys. */
const KEY_BYTES_MAX = 200_000;
