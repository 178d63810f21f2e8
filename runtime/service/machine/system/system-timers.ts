import { isDeepStrictEqual } from "node:util";
import type { Action, SessionEvents, ZoneRules } from "../../../../generated/tables/messages.ts";
import { hasZoneWaits } from "../../../protocol/replicated/format-features.ts";
import { REWRITE_TIMER } from "../../../protocol/replicated/migrator.ts";
import type { ApplyContext, SessionEndReason, SessionInfo } from "../../../protocol/replicated/state-machine.ts";
import { systemCallsOf, type WithSystemCalls } from "../../../protocol/replicated/system-calls.ts";
import { ownError } from "../../../protocol/shared/own-errors.ts";
import type { Context } from "../service-code.ts";
import { timerNamed } from "../transactions/timer-names.ts";
import type { Transactor } from "../transactions/transactor.ts";
import { shown } from "../upgrades/findings.ts";
import { nextOfCron } from "./cron.ts";
import { type Failures, sessionInfoOf, storedSession } from "./failures.ts";
import { repetitionOf, ruleOf, zoneOf } from "./repetitions.ts";
import type { SystemRow, SystemTables } from "./system-tables.ts";
import type { Repetition, TimerState } from "./system-types.ts";

type Schedule = SystemRow<"Schedule">;

/** Timers that repeat, and timers and events of sessions whose handlers have thrown. */
export class SystemTimers {
  readonly #calls: Transactor;
  readonly #tables: SystemTables;
  readonly #failures: Failures;

  constructor(calls: Transactor, tables: SystemTables, failures: Failures) {
    this.#calls = calls;
    this.#tables = tables;
    this.#failures = failures;
  }

  /**
   * Forgets a timer's schedule and failure, because a handler has set or cancelled it. Returns whether it was waiting
   * for a migration.
   */
  forget(name: string): boolean {
    this.#tables.schedules.delete(name);
    this.#failures.forgetTimer(name);
    return this.#failures.waiting.remove(name);
  }

  get(name: string): TimerState | undefined {
    const event = this.#failures.waiting.get(name)?.event;
    const atUnixMs = event?.type === "Timer" ? event.dueAt : systemCallsOf(this.#calls.context).timerAt(name);
    return atUnixMs === undefined ? undefined : timerStateOf(this.#tables, name, atUnixMs);
  }

  repeat(name: string, repetition: Repetition): void {
    const { atUnixMs: now, timers } = this.#calls.context;
    const rule = ruleOf(repetition);
    const first = "everyMs" in repetition ? repetition.firstAtUnixMs : undefined;
    const present = this.#tables.schedules.get(name);
    if (present !== undefined && isDeepStrictEqual(repetitionOf(present.rule), repetitionOf(rule))) {
      if (rule.type === "Cron" || first === undefined) return;
      if (present.at >= first && (present.at - first) % rule.everyMs === 0) return;
    }
    if (rule.type === "Cron" && nextOfCron(rule.cron, undefined, now) === undefined)
      throw ownError(
        new RangeError(`the cron expression ${shown(rule.cron)} never fires`),
        "the cron expression never fires",
      );
    const begun = { name, rule, at: first ?? now, awaitsZone: false };
    const schedule = first === undefined ? this.#after(begun, now) : begun;
    if (schedule === undefined) return;
    const timerAt = systemCallsOf(this.#calls.context).timerAt(name);
    // Both writes can hit a limit, and a handler may catch the error, so the first is undone if the second fails.
    timers.set(name, this.#timeOf(schedule));
    try {
      this.#tables.schedules.put(schedule);
    } catch (error) {
      if (timerAt === undefined) timers.cancel(name);
      else timers.set(name, timerAt);
      throw error;
    }
    this.#failures.forgetTimer(name);
    this.#failures.waiting.remove(name);
  }

  fired(name: string, context: ApplyContext & Partial<WithSystemCalls>): void {
    const { definition, functions } = this.#calls.code;
    const failed = this.#tables.failedTimers.get(name);
    const stored = {
      schedule: this.#tables.schedules.get(name),
      dueAtUnixMs: failed?.dueAt ?? context.dueAtUnixMs ?? context.atUnixMs,
    };
    let { schedule, dueAtUnixMs } = stored;
    const handle = (own: Context) => {
      // The transaction may run twice.
      ({ schedule, dueAtUnixMs } = stored);
      this.#failures.waiting.checkOpen(name, "timer");
      this.#failures.forgetTimer(name);
      if (failed?.events !== undefined) return this.#tell(failed.events, own);
      if (schedule !== undefined) {
        // The time has gone back: a restore moves timers with the time, but leaves these rows unchanged. A cron
        // schedule keeps to its calendar.
        if (schedule.at > own.atUnixMs) {
          const isDue = schedule.rule.type === "Every" || (failed !== undefined && !schedule.awaitsZone);
          const at = Math.min(dueAtUnixMs, own.atUnixMs);
          schedule = isDue ? { ...schedule, at } : this.#after(schedule, own.atUnixMs);
        } else if (schedule.awaitsZone) schedule = this.#inZone(schedule);
        if (schedule === undefined || schedule.awaitsZone || schedule.at > own.atUnixMs)
          return this.#plan(name, schedule);
        dueAtUnixMs = schedule.at;
        // The next time is set first, so that the handler can move or cancel it.
        this.#plan(name, this.#after(schedule, own.atUnixMs));
      }
      const { kind, key } = timerNamed(name, definition.timers);
      return this.#calls.call(functions.timers.get(kind), key, Object.assign(own, { dueAtUnixMs }));
    };
    const keep = (error: unknown) => {
      if (schedule?.awaitsZone) this.#rulesOf(schedule);
      this.#failures.keepTimer(name, dueAtUnixMs, error);
    };
    this.#failures.attempt(context, { event: "timerFired", timer: name }, handle, keep, () => [
      name,
      { type: "Timer", dueAt: dueAtUnixMs },
    ]);
  }

  /**
   * Handles the start of a session, or with `endReason` its end. If the start has failed or is still waiting, the end waits
   * behind it.
   */
  sessionChanged(info: SessionInfo, endReason: SessionEndReason | undefined, context: ApplyContext): void {
    const name = `session ${info.sessionId}`;
    const { waiting } = this.#failures;
    const failed = this.#tables.failedTimers.get(name);
    const session = storedSession(info);
    const events = { session, isNew: endReason === undefined || failed !== undefined, endReason };
    const event = { type: "Session", session, endReason } as const;
    const handle = (own: Context) => {
      if (failed !== undefined) return this.#tables.failedTimers.put({ ...failed, events });
      return waiting.isAccepting && waiting.get(name) ? waiting.add(name, event) : this.#tell(events, own);
    };
    const keep = (error: unknown) => this.#failures.keepTimer(name, context.atUnixMs, error, events);
    const where = { call: endReason ? "sessionEnded" : "sessionCreated" } as const;
    this.#failures.attempt(context, where, handle, keep, () => [name, event]);
  }

  /** Returns false if the action does not apply to the timer. */
  applyAdminCommand(action: Action, name: string): boolean {
    const { context } = this.#calls;
    const hasFailed = this.#tables.failedTimers.get(name) !== undefined;
    if (action === "Retry") {
      if (hasFailed && this.#failures.waiting.get(name) === undefined)
        systemCallsOf(context).keepTimer(name, context.atUnixMs);
      return hasFailed;
    }
    if (name === REWRITE_TIMER)
      throw new Error(
        "a migration cannot be dropped: repair its row or its code and retry it, or cancel it with hawser upgrade --to",
      );
    if (!hasFailed && (action === "Drop" || !name.startsWith("["))) return false;
    const schedule = action === "Drop" ? this.#tables.schedules.get(name) : undefined;
    this.#failures.forgetTimer(name);
    const wasSet = context.timers.cancel(name) || this.#failures.waiting.remove(name);
    this.#plan(name, schedule && this.#after(schedule, context.atUnixMs));
    return wasSet;
  }

  putZone(zone: string, rules: ZoneRules | undefined): void {
    this.#tables.wantedZones.delete(zone);
    if (rules !== undefined) this.#tables.zones.put({ zone, rules });
  }

  #tell({ session, isNew, endReason }: SessionEvents, own: Context): unknown {
    const { functions } = this.#calls.code;
    const info = sessionInfoOf(session);
    if (isNew) this.#calls.call(functions.sessionCreated, info, own);
    return endReason && this.#calls.call(functions.sessionEnded, info, endReason, own);
  }

  /** The schedule at its first time after `unixMs`; `undefined` if it has no more. */
  #after(schedule: Schedule, unixMs: number): Schedule | undefined {
    const { rule, at: last } = schedule;
    if (rule.type === "Every")
      return { ...schedule, at: last + Math.max(1, Math.floor((unixMs - last) / rule.everyMs) + 1) * rule.everyMs };
    const rules = this.#rulesOf(schedule);
    if (rules === undefined && zoneOf(rule) !== undefined) return { ...schedule, at: unixMs, awaitsZone: true };
    const at = nextOfCron(rule.cron, rules?.periods, unixMs);
    return at === undefined ? undefined : { ...schedule, at, awaitsZone: false };
  }

  #inZone(schedule: Schedule): Schedule | undefined {
    // A busy leader may write other entries first.
    const isUnanswered = this.#tables.wantedZones.get(zoneOf(schedule.rule) ?? "") !== undefined;
    if (isUnanswered && hasZoneWaits(systemCallsOf(this.#calls.context).logFormat())) return schedule;
    const next = this.#after(schedule, schedule.at);
    if (next?.awaitsZone)
      throw ownError(
        new Error(`the leader does not know the time zone ${zoneOf(schedule.rule)}`),
        "the leader does not know the time zone of the timer",
      );
    return next;
  }

  /** The rules of a schedule's time zone. Asks the leader for new rules if they are missing or will run out. */
  #rulesOf({ rule }: Schedule): ZoneRules | undefined {
    const zone = zoneOf(rule);
    if (zone === undefined) return undefined;
    const now = this.#calls.context.atUnixMs;
    const kept = this.#tables.zones.get(zone)?.rules;
    // Rules that were written while the time was wrong may say nothing about the present.
    const rules =
      kept !== undefined && now < kept.until && kept.periods.some(({ from }) => from <= now) ? kept : undefined;
    if ((rules?.until ?? 0) < now + RENEWED_BEFORE_MS) this.#tables.wantedZones.put({ zone });
    return rules;
  }

  #plan(name: string, schedule: Schedule | undefined): void {
    if (schedule === undefined) {
      this.#tables.schedules.delete(name);
      return;
    }
    this.#tables.schedules.put(schedule);
    systemCallsOf(this.#calls.context).keepTimer(name, this.#timeOf(schedule));
  }

  #timeOf({ at, awaitsZone }: Schedule): number {
    return awaitsZone ? this.#calls.context.atUnixMs + ZONE_WAIT_MS : at;
  }
}

/** `atUnixMs`: the time of the timer in the replicated state. */
export function timerStateOf(tables: SystemTables, name: string, atUnixMs: number): TimerState {
  const [failed, schedule] = [tables.failedTimers.get(name), tables.schedules.get(name)];
  const plannedAt = schedule === undefined ? (failed?.dueAt ?? atUnixMs) : Math.min(schedule.at, atUnixMs);
  const dueAtUnixMs = schedule?.awaitsZone ? undefined : plannedAt;
  return { dueAtUnixMs, repeats: schedule && repetitionOf(schedule.rule), throws: failed?.throws ?? 0 };
}

/** How long a schedule waits for its time zone's rules. The leader writes them in its next entry. */
const ZONE_WAIT_MS = 1_000;
const RENEWED_BEFORE_MS = 10 * 365 * 86_400_000;
