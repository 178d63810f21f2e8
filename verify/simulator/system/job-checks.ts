import type { Action } from "../../../generated/tables/messages.ts";
import type { JobPort } from "../../../runtime/protocol/replicated/jobs/job-port.ts";
import type { JobSummary } from "../../../runtime/protocol/replicated/system-port.ts";
import { check } from "../violation.ts";
import type { Mail } from "./generated/messages.ts";
import { COMBINE_MAX, type Moment, type Noted, staysAlone } from "./notes.ts";

interface Job {
  readonly workId: number;
  /** The job's position in its ordered queue. */
  readonly place: number;
  readonly line: string | undefined;
  readonly letters: readonly string[];
  readonly key: string | undefined;
  /** The jobs that it was combined from. */
  readonly parts: readonly Job[];
  /** Whether it was a part of a job that was split. */
  readonly isSplit: boolean;
  /**
   * Whether `done` or `failed` has thrown. The job then waits for another call of the handler, and not for a worker.
   */
  awaitsCall: boolean;
  /** Whether it was listed as failed after the last entry, or an attempt or its handler has ended since. */
  mayHaveFailed: boolean;
}

/** The jobs that have not ended, as docs/services/tables.md describes them. */
export class JobChecks {
  readonly #jobs = new Map<number, Job>();
  #lastWorkId = 0;
  /** The jobs that were retried since the last call of `done` or `failed` began. */
  readonly #retried = new Set<number>();
  /** The jobs whose end was accepted, and waits for a migration. Only an operator can cancel them. */
  readonly #ending = new Set<number>();

  get isSettled(): boolean {
    return this.#jobs.size === 0;
  }

  /** No handler sees the id of a combined job being drawn, so the checks must follow each gap. */
  skipIds(count: number): void {
    this.#lastWorkId += count;
  }

  attemptEnded(workId: number): void {
    const job = this.#jobs.get(workId);
    if (job !== undefined) job.mayHaveFailed = true;
  }

  follow(note: Noted, { hasSwitched }: Moment): void {
    if (note.type === "done" || note.type === "failed") this.#called(note, hasSwitched);
    else if (note.type === "rejected") this.#head(note.workId).awaitsCall = false;
    else if (!note.isKept) return;
    else if (note.type === "add") this.#add(note);
    else if (note.type === "returned" && !this.#retried.has(note.workId)) this.#end(note.workId);
    else if (note.type === "cancel")
      check(
        (!this.#ending.has(note.workId) && this.#end(note.workId)) === note.result,
        "events kept",
        () => `cancel is wrong about job ${note.workId}`,
      );
    else if (note.type === "retry" && note.result) this.#retried.add(this.#head(note.workId).workId);
  }

  /** `hasApplied`: what the operator was told. */
  obey(action: Action, workId: number, hasApplied: boolean): void {
    const job = this.#jobs.get(workId);
    const told = () => `${action} of job ${workId} says ${hasApplied}`;
    if (action === "Split") this.#split(workId, hasApplied);
    else if (action === "Cancel") check(this.#end(workId) === hasApplied, "admin commands", told);
    else if (job !== undefined && action === "Drop" && hasApplied)
      check(job.mayHaveFailed && this.#end(workId), "admin commands", told);
    else if (job?.awaitsCall) check(hasApplied, "admin commands", told);
    else if (job === undefined && action === "Retry") check(!hasApplied, "admin commands", told);
  }

  compare(all: readonly JobSummary[], port: JobPort | undefined): void {
    const listed = all.filter(({ state }) => state !== "handled").sort((a, b) => a.workId - b.workId);
    const [ids, owed] = [listed.map(({ workId }) => workId), [...this.#jobs.keys()].sort((a, b) => a - b)];
    check(ids.join() === owed.join(), "events kept", () => `the jobs [${ids}] are listed, and [${owed}] are owed`);
    this.#ending.clear();
    for (const { workId, state, line, piece, throws, waitsForMigration } of listed) {
      if (waitsForMigration && !throws) this.#ending.add(workId);
      const job = this.#jobs.get(workId) as Job;
      const told = () =>
        `job ${workId} is ${state} in ${line} with ${JSON.stringify(piece)}, not ${JSON.stringify(job)}`;
      const isInPlace = line === job.line && (state === "queued") !== this.#isHead(job);
      check(isInPlace && (piece as Mail).letters.join() === job.letters.join(), "ordered queues", told);
      check(!job.awaitsCall || state === "failed" || waitsForMigration === true, "events kept", told);
      const { key, parts = [] } = port?.keysOf(workId) ?? {};
      const [given, right] = [
        [{ workId, key }, ...parts],
        [job, ...job.parts],
      ].map((jobs) => jobs.map((one) => `${one.workId} ${one.key}`).join());
      check(port === undefined || given === right, "job keys", () => `a worker gets the keys ${given}, not ${right}`);
      job.mayHaveFailed = state === "failed" || (job.awaitsCall && waitsForMigration === true);
    }
  }

  #add({ workId, letter, line, key }: Noted & { type: "add" }): void {
    check(workId > this.#lastWorkId, "unique ids", () => `job ${workId} follows ${this.#lastWorkId}`);
    this.#lastWorkId = workId;
    const job = { workId, place: workId, line, letters: [letter], key, parts: [], isSplit: false };
    this.#jobs.set(workId, { ...job, awaitsCall: false, mayHaveFailed: false });
  }

  #split(workId: number, hasApplied: boolean): void {
    if (!hasApplied) return;
    const { parts, mayHaveFailed } = this.#head(workId);
    check(
      parts.length > 0 && mayHaveFailed,
      "admin commands",
      () => `job ${workId} is split, and is no combined job that has failed`,
    );
    this.#jobs.delete(workId);
    for (const part of parts) this.#jobs.set(part.workId, { ...part, isSplit: true });
  }

  #called({ type, workId, letters, isKept }: Noted & { type: "done" | "failed" }, hasSwitched: boolean): void {
    const job = this.#head(workId);
    check(
      letters.join() === job.letters.join(),
      "ordered queues",
      () => `${type} gets [${letters}] for [${job.letters}]`,
    );
    this.#retried.clear();
    this.#ending.delete(workId);
    job.awaitsCall = !isKept && hasSwitched;
    job.mayHaveFailed ||= job.awaitsCall;
    // Without system tables, a job has ended before `failed` runs.
    if (!hasSwitched && type === "failed") this.#end(workId);
  }

  #head(workId: number): Job {
    const job = this.#jobs.get(workId);
    check(job !== undefined, "events kept", () => `job ${workId} has ended, and is handled again`);
    check(this.#isHead(job), "ordered queues", () => `job ${workId} overtakes an earlier job with the key ${job.line}`);
    return job;
  }

  #isHead(job: Job): boolean {
    return job.line === undefined || this.#lineOf(job)[0] === job;
  }

  #lineOf({ line }: Job): Job[] {
    return line === undefined
      ? []
      : [...this.#jobs.values()].filter((job) => job.line === line).sort((a, b) => a.place - b.place);
  }

  /**
   * Ends a job. Returns false if there is no such job. The next job of its ordered queue may then be combined with the
   * jobs behind it, under a new id.
   */
  #end(workId: number): boolean {
    const job = this.#jobs.get(workId);
    if (job === undefined) return false;
    const [head, next, ...behind] = this.#lineOf(job);
    this.#jobs.delete(workId);
    if (head !== job || next === undefined || behind.length === 0) return true;
    if (next.isSplit || staysAlone(next.letters[0] ?? "")) return true;
    const parts = [next, ...behind.slice(0, COMBINE_MAX - 1)];
    for (const part of parts) this.#jobs.delete(part.workId);
    this.#lastWorkId += 1;
    const letters = parts.flatMap((part) => part.letters);
    this.#jobs.set(this.#lastWorkId, { ...next, workId: this.#lastWorkId, letters, key: undefined, parts });
    return true;
  }
}
