import { appendFileSync, writeFileSync } from "node:fs";
import { isAnswered, type Operation, toLine } from "./history.ts";
import type { Checkpoint } from "./registers.ts";

/**
 * The observations of a run: the history, the states that members reported, and events that must not happen. The
 * history and all events are also written to files.
 */
export class RunRecord {
  readonly historyFile: string;
  readonly eventsFile: string;
  readonly operations: Operation[] = [];
  /** These are kept apart, because followers answer without a leader, which would hide the gaps of the service. */
  readonly httpReads: Operation[] = [];
  /** Number of reads over HTTP that each server has answered as a follower. */
  readonly followerReads: Map<string, number> = new Map();
  /** Events that must not happen, such as a server that ended by itself, or a lost session. */
  readonly troubles: string[] = [];
  /** The time of the latest call that was answered. */
  lastAnsweredCall = 0;
  /** Number of times that a server loaded a snapshot to catch up. */
  snapshotsLoaded = 0;
  readonly #epoch = monotonicUs();
  readonly #checkpoints = new Map<number, { readonly digest: number; readonly member: string }>();

  constructor(directory: string) {
    this.historyFile = `${directory}/history.jsonl`;
    this.eventsFile = `${directory}/events.txt`;
    writeFileSync(this.historyFile, "");
    writeFileSync(this.eventsFile, "");
  }

  /** Time 0 of the history, on the machine's monotonic clock. */
  get epoch(): number {
    return this.#epoch;
  }

  now(): number {
    return monotonicUs() - this.#epoch;
  }

  add(operations: readonly Operation[]): void {
    for (const operation of operations) {
      this.operations.push(operation);
      if (isAnswered(operation)) this.lastAnsweredCall = Math.max(this.lastAnsweredCall, operation.invoke);
    }
    appendFileSync(this.historyFile, operations.map(toLine).join(""));
  }

  addHttpRead(read: Operation): void {
    this.httpReads.push(read);
    appendFileSync(this.historyFile, toLine(read));
  }

  get history(): readonly Operation[] {
    return [...this.operations, ...this.httpReads];
  }

  /** Writes an event to the log for people. */
  note(text: string): void {
    appendFileSync(this.eventsFile, `${(this.now() / 1e6).toFixed(3)} ${text}\n`);
  }

  trouble(text: string): void {
    this.note(`TROUBLE ${text}`);
    this.troubles.push(text);
  }

  /** Records a member's state after an entry. All members must have the same state there. */
  reached(member: string, { index, digest }: Checkpoint): void {
    const other = this.#checkpoints.get(index);
    if (other === undefined) this.#checkpoints.set(index, { digest, member });
    else if (other.digest !== digest) {
      this.trouble(`after entry ${index} the state of ${member} is ${digest}, that of ${other.member} ${other.digest}`);
    }
  }

  /** The number of states that were compared, or can be. */
  get checkpoints(): number {
    return this.#checkpoints.size;
  }
}

function monotonicUs(): number {
  return Number(process.hrtime.bigint() / 1_000n);
}
