import type { LogRecord } from "../../../generated/log/messages.ts";
import type { SessionId } from "../../../generated/protocol/messages.ts";
import { Fifo } from "../collections/fifo.ts";
import { holdsCommands } from "../server/commands.ts";
import { recordWeight } from "../shared/record-weight.ts";
import type { MemberLimits } from "./limits.ts";

/** Records that are proposed together. */
export interface Batch {
  readonly records: readonly LogRecord[];
  /** When the oldest of them arrived, or a little earlier, in monotonic milliseconds. */
  readonly since: number;
}

/**
 * Records that wait to be proposed. Records that fit into one batch keep their order. If there are more, sessions take
 * turns with one record each. So a session with ten thousand waiting commands delays another session's commands by one
 * batch and not by all of them. The records of one session always keep their order.
 *
 * Bounds: `limits.proposalQueueBytesMax` in total. A batch has at most `limits.batchBytesMax` bytes and
 * `limits.batchRecordsMax` commands, or a single longer record. Every operation takes constant time for each record.
 */
export class ProposalQueue {
  /** Waiting records in the order of their arrival, at most one batch. The list is empty while `#sessionQueues` is in use. */
  #arrived: LogRecord[] = [];
  #arrivedAt = 0;
  #arrivedCommands = 0;
  /** Waiting records by session, in the order of the sessions' turns. No session's queue is empty. */
  readonly #sessionQueues = new Map<SessionId, Fifo<Waiting>>();
  #byteLength = 0;
  readonly #limits: MemberLimits;

  constructor(limits: MemberLimits) {
    this.#limits = limits;
  }

  get isEmpty(): boolean {
    return this.#arrived.length === 0 && this.#sessionQueues.size === 0;
  }

  /** Adds a record. Returns false if the queue is full. `now`: monotonic milliseconds. */
  add(record: LogRecord, now: number): boolean {
    const byteLength = this.#byteLength + recordWeight(record);
    if (byteLength > this.#limits.proposalQueueBytesMax) return false;
    this.#byteLength = byteLength;
    const commands = this.#arrivedCommands + commandCount(record);
    const isFirst = this.#arrived.length === 0;
    if (this.#sessionQueues.size > 0) {
      this.#queue(record, now);
    } else if (isFirst || (byteLength <= this.#limits.batchBytesMax && commands <= this.#limits.batchRecordsMax)) {
      if (isFirst) this.#arrivedAt = now;
      this.#arrived.push(record);
      this.#arrivedCommands = commands;
    } else {
      for (const each of this.#takeArrived()) this.#queue(each, this.#arrivedAt);
      this.#queue(record, now);
    }
    return true;
  }

  /** Takes the next batch. It is empty if no record waits. */
  take(): Batch {
    if (this.#sessionQueues.size > 0) return this.#takeTurns();
    this.#byteLength = 0;
    return { records: this.#takeArrived(), since: this.#arrivedAt };
  }

  /** Returns the sessions that have a waiting record for which `isWanted` is true. */
  sessionsWith(isWanted: (record: LogRecord) => boolean): ReadonlySet<SessionId> {
    const sessionIds = new Set(this.#arrived.filter(isWanted).map(({ sessionId }) => sessionId));
    for (const [sessionId, queue] of this.#sessionQueues) {
      for (const waiting of queue.takeAll()) {
        queue.push(waiting);
        if (isWanted(waiting.record)) sessionIds.add(sessionId);
      }
    }
    return sessionIds;
  }

  /** Removes and returns the commands of some sessions, in order for each session. */
  takeCommandsOf(sessionIds: ReadonlySet<SessionId>): readonly LogRecord[] {
    const taken: LogRecord[] = [];
    const isKept = (record: LogRecord): boolean => {
      if (!holdsCommands(record) || !sessionIds.has(record.sessionId)) return true;
      this.#byteLength -= recordWeight(record);
      taken.push(record);
      return false;
    };
    this.#arrived = this.#arrived.filter(isKept);
    this.#arrivedCommands = this.#arrived.reduce((sum, record) => sum + commandCount(record), 0);
    for (const sessionId of sessionIds) {
      const queue = this.#sessionQueues.get(sessionId);
      if (queue === undefined) continue;
      for (const waiting of queue.takeAll()) if (isKept(waiting.record)) queue.push(waiting);
      if (queue.size === 0) this.#sessionQueues.delete(sessionId);
    }
    return taken;
  }

  /** Drops every waiting record. */
  clear(): void {
    this.#takeArrived();
    this.#sessionQueues.clear();
    this.#byteLength = 0;
  }

  #takeArrived(): readonly LogRecord[] {
    const arrived = this.#arrived;
    this.#arrived = [];
    this.#arrivedCommands = 0;
    return arrived;
  }

  #queue(record: LogRecord, now: number): void {
    const queue = this.#sessionQueues.get(record.sessionId) ?? new Fifo<Waiting>();
    queue.push({ record, since: now });
    this.#sessionQueues.set(record.sessionId, queue);
  }

  #takeTurns(): Batch {
    const records: LogRecord[] = [];
    let since = Number.POSITIVE_INFINITY;
    let byteLength = 0;
    let commands = 0;
    for (const [sessionId, queue] of this.#sessionQueues) {
      const { record, since: recordSince } = queue.first as Waiting;
      byteLength += recordWeight(record);
      commands += commandCount(record);
      const isTooMuch = byteLength > this.#limits.batchBytesMax || commands > this.#limits.batchRecordsMax;
      if (isTooMuch && records.length > 0) break;
      records.push(record);
      since = Math.min(since, recordSince);
      this.#byteLength -= recordWeight(record);
      // A map is iterated in the order of insertion, including entries added meanwhile. So inserting the session's
      // queue again moves its next turn to the end.
      this.#sessionQueues.delete(sessionId);
      queue.shift();
      if (queue.size > 0) this.#sessionQueues.set(sessionId, queue);
    }
    return { records, since };
  }
}

interface Waiting {
  readonly record: LogRecord;
  readonly since: number;
}

function commandCount(record: LogRecord): number {
  return record.type === "Commands" ? record.payloads.length : 1;
}
