import type { Action, Period } from "../../../generated/tables/messages.ts";
import type { TimerSummary } from "../../../runtime/protocol/replicated/system-port.ts";
import { check } from "../violation.ts";
import type { Moment, Noted, Rule } from "./notes.ts";
import { nextNight } from "./zones.ts";

interface Timer {
  readonly rule?: Rule | undefined;
  /** `undefined` while the log lacks the rules of the zone. */
  dueAt: number | undefined;
  /** When the timer got its time. */
  readonly since: number;
  /** How often its handler has thrown, and when it may be called again. */
  throws: number;
  notBefore: number;
}

/** The calls that the service owes for its timers and sessions, as docs/services/tables.md describes them. */
export class TimerChecks {
  /** The zone as the log has it. */
  periods: readonly Period[] | undefined;
  readonly #timers = new Map<number, Timer>();
  readonly #sessionEvents = new Map<string, string[]>();

  /** Whether all remaining timers repeat, and none is late. */
  isSettled(now: number): boolean {
    const timers = [...this.#timers.values()];
    return this.#sessionEvents.size === 0 && timers.every(({ rule, dueAt = 0 }) => rule !== undefined && dueAt > now);
  }

  owe(sessionId: string, event: "created" | "ended"): void {
    this.#sessionEvents.set(sessionId, [...(this.#sessionEvents.get(sessionId) ?? []), event]);
  }

  follow(note: Noted, moment: Moment): void {
    const { now, hasSwitched } = moment;
    if (note.type === "fired") this.#fired(note, moment);
    else if (note.type === "session" && (note.isKept || !hasSwitched)) this.#told(note);
    else if (!note.isKept) return;
    else if (note.type === "set") this.#timers.set(note.key, { dueAt: note.at, since: now, throws: 0, notBefore: 0 });
    else if (note.type === "repeat" && this.#timers.get(note.key)?.rule !== note.rule)
      this.#plan(note.key, note.rule, now, now);
    else if (note.type === "cancelTimer")
      check(this.#timers.delete(note.key) === note.result, "events kept", () => `cancel is wrong about ${note.key}`);
  }

  /** `hasApplied`: what the operator was told. */
  obey(action: Action, name: string, hasApplied: boolean, now: number): void {
    const key: number = JSON.parse(name)[1];
    const timer = this.#timers.get(key);
    const applies = timer !== undefined && (action === "Cancel" || timer.throws > 0);
    // A timer that waits for its zone fails without a call of its handler.
    const mayHaveFailed = timer !== undefined && timer.dueAt === undefined;
    check(applies === hasApplied || mayHaveFailed, "admin commands", () => `${action} of ${name} says ${hasApplied}`);
    if (timer === undefined || !hasApplied) return;
    if (action === "Retry") timer.notBefore = 0;
    else if (action === "Drop" && timer.rule !== undefined) this.#plan(key, timer.rule, timer.dueAt ?? now, now);
    else this.#timers.delete(key);
  }

  compare(listed: readonly TimerSummary[]): void {
    const ticks = listed.filter(({ kind }) => kind === "tick");
    const sessions = listed.filter(({ kind }) => kind.startsWith("session"));
    // The creation and the end of one session may both wait for a migration, so a session can be listed twice.
    const names = [...ticks.map(({ key }) => String(key)), ...new Set(sessions.map(({ key }) => String(key)))].sort();
    const owed = [...this.#timers.keys(), ...this.#sessionEvents.keys()].map(String).sort();
    check(names.join() === owed.join(), "events kept", () => `[${names}] are listed, and [${owed}] are owed`);
    for (const { key, dueAtUnixMs, throws = 0 } of ticks) {
      const timer = this.#timers.get(key as number) as Timer;
      // A timer that waits for its zone has no fixed time. New rules can postpone its first call, even after a failure.
      if (timer.dueAt === undefined && dueAtUnixMs !== undefined) timer.throws = 0;
      if (dueAtUnixMs !== undefined) this.#checkTime(key, timer, dueAtUnixMs);
      check(timer.rule === "nightly" || throws === timer.throws, "events kept", () => {
        return `timer ${key} has thrown ${timer.throws} times, and is listed with ${throws}`;
      });
    }
  }

  #fired({ key, dueAt, isKept }: Noted & { type: "fired" }, { now, hasSwitched }: Moment): void {
    const timer = this.#timers.get(key);
    check(timer !== undefined, "events kept", () => `timer ${key} fires, and is not set`);
    check(now >= dueAt && now >= timer.notBefore, "timers", () => `timer ${key} fires too early`);
    if (!isKept && hasSwitched) {
      if (timer.dueAt !== undefined) this.#checkTime(key, timer, dueAt);
      timer.notBefore = now + Math.min(1_000 * 2 ** timer.throws, 300_000);
      timer.throws += 1;
      return;
    }
    this.#checkTime(key, timer, dueAt);
    if (timer.rule === undefined) this.#timers.delete(key);
    else this.#plan(key, timer.rule, dueAt, now);
  }

  #checkTime(key: unknown, timer: Timer, dueAt: number): void {
    timer.dueAt ??= this.periods && nextNight(this.periods, timer.since);
    check(dueAt === timer.dueAt, timer.rule === undefined ? "timers" : "repetitions", () => {
      return `timer ${key} is due at ${timer.dueAt}, and the service says ${dueAt}`;
    });
  }

  /** Schedules the first time of a repeating timer after `now`. Intervals count from `last`. */
  #plan(key: number, rule: Rule, last: number, now: number): void {
    const dueAt =
      rule === "nightly" ? this.periods && nextNight(this.periods, now) : now + rule - ((now - last) % rule);
    this.#timers.set(key, { rule, dueAt, since: now, throws: 0, notBefore: 0 });
  }

  #told({ sessionId, event }: Noted & { type: "session" }): void {
    const owed = this.#sessionEvents.get(sessionId) ?? [];
    check(owed.shift() === event, "events kept", () => `${sessionId} is ${event} out of turn`);
    if (owed.length === 0) this.#sessionEvents.delete(sessionId);
  }
}
