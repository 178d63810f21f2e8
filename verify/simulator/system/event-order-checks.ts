import type { Inspection, JobSummary, TimerSummary } from "../../../runtime/protocol/replicated/system-port.ts";
import { check } from "../violation.ts";
import type { Noted } from "./notes.ts";

/** Checks that timers and jobs which wait for a migration run in their order, and before the tables open. */
export class EventOrderChecks {
  /** For each waiting timer or job: the value of `#entries` when it was first listed as waiting. */
  #since = new Map<string, number>();
  #entries = 0;
  /** The greatest value in `#since` among the timers and jobs that have run in the present entry. */
  #newestRun = 0;

  get hasWaiting(): boolean {
    return this.#since.size > 0;
  }

  follow(note: Noted): void {
    const name = note.type === "fired" ? `timer ${note.key}` : "letters" in note ? `job ${note.workId}` : "";
    const since = this.#since.get(name);
    if (since === undefined) return;
    check(since >= this.#newestRun, "events in order", () => `${name} runs after an event that came later`);
    this.#newestRun = since;
    this.#since.delete(name);
  }

  compare(timers: readonly TimerSummary[], jobs: readonly JobSummary[], inspection: Inspection): void {
    const names = [
      ...timers.flatMap(({ kind, key, waitsForMigration }) =>
        waitsForMigration && kind === "tick" ? `timer ${key}` : [],
      ),
      ...jobs.flatMap(({ workId, waitsForMigration }) => (waitsForMigration ? `job ${workId}` : [])),
    ];
    this.#entries += 1;
    this.#since = new Map(names.map((name) => [name, this.#since.get(name) ?? this.#entries]));
    for (const [name, since] of this.#since)
      check(since >= this.#newestRun, "events in order", () => `${name} still waits, and a later event has run`);
    this.#newestRun = 0;
    const isClosed = inspection.tables().some(({ name, isClosed }) => name === "items" && isClosed);
    check(isClosed || !this.hasWaiting, "events in order", () => `the tables are open, and [${names}] still wait`);
  }
}
