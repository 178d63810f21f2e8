import type { Event, Session, SessionEvents } from "../../../../generated/tables/messages.ts";
import { userOf } from "../../../protocol/replicated/session.ts";
import type { ApplyContext, SessionInfo } from "../../../protocol/replicated/state-machine.ts";
import { entryRefusedError } from "../../../protocol/replicated/state-machine-event.ts";
import { type ErrorPlace, isInRefusedEntry, systemCallsOf } from "../../../protocol/replicated/system-calls.ts";
import { backoffMs } from "../../../protocol/shared/doubling.ts";
import { DATE_MS_MAX } from "../../../protocol/shared/limits.ts";
import { isLockedTable } from "../../../protocol/shared/locked-tables.ts";
import { escapedEnding } from "../../../protocol/shared/old-protocols/error-texts.ts";
import { textOfThrown } from "../../../protocol/shared/thrown-text.ts";
import type { WaitingEvents } from "../old-formats/batches/waiting-events.ts";
import type { Context } from "../service-code.ts";
import type { Transactor } from "../transactions/transactor.ts";
import type { SystemTables } from "./system-tables.ts";

/** What `reject` throws. It is not a failure of the handler, so `Failures.attempt` rethrows it. */
export class Rejection extends Error {
  override readonly name = "Rejection";
}

/** Runs the handlers of events, stores their errors, and sets the timers for their retries. */
export class Failures {
  readonly waiting: WaitingEvents;
  readonly #calls: Transactor;
  readonly #tables: SystemTables;

  constructor(calls: Transactor, tables: SystemTables, waiting: WaitingEvents) {
    this.waiting = waiting;
    this.#calls = calls;
    this.#tables = tables;
  }

  /**
   * Runs `handle`. If `handle` throws, its changes are undone, `keep` runs in a transaction of its own, and the error is
   * reported. If `handle` has only hit a locked table, the event that `toWait` returns waits for the migration instead.
   */
  attempt(
    context: ApplyContext,
    where: ErrorPlace,
    handle: (own: Context) => unknown,
    keep: (error: unknown) => void,
    toWait?: () => readonly [name: string, event: Event],
  ): void {
    try {
      if (isInRefusedEntry(context)) throw entryRefusedError(context.index);
      this.#calls.run(context, handle);
    } catch (error) {
      if (error instanceof Rejection && where.event === "workDone") throw error;
      const waits = toWait !== undefined && this.waiting.isAccepting && isLockedTable(error);
      this.#calls.run(context, () => (waits ? this.waiting.add(...toWait()) : keep(error)));
      // A locked table is not the handler's fault, and is unlocked soon.
      if (!isLockedTable(error)) systemCallsOf(context).report({ ...where, isKept: true }, error);
    }
  }

  /**
   * Stores an error, and sets the timer with this name for the next try. `failedCount`: how many of its kind have failed.
   * The pauses grow with that count, because otherwise the retries would take all of the server's time and keep healthy
   * timers waiting.
   */
  tryLater(name: string, throws: number, failedCount: number, error: unknown): void {
    const { context } = this.#calls;
    const { problems } = this.#tables;
    const longestMs = isLockedTable(error) ? CLOSED_PAUSE_MAX_MS : PAUSE_MAX_MS;
    const grownMs = backoffMs(throws - 1, FIRST_PAUSE_MS, longestMs);
    const pauseMs = Math.max(grownMs, Math.floor(failedCount / TRIES_PER_MS));
    const system = systemCallsOf(context);
    // A handler is refused or skipped because it stops the process, which a retry would do too.
    const awaitsOperator = isInRefusedEntry(context) || system.skipped.wasSkipped(context.id);
    system.keepTimer(name, awaitsOperator ? NEVER : context.atUnixMs + pauseMs);
    problems.delete(name);
    if (problems.stored.bytes >= PROBLEM_BYTES_MAX) return;
    const text = shortened(textOfThrown(error));
    problems.put({ name, text: isLockedTable(error) ? text : escapedEnding(text) });
  }

  /** Stores a timer as failed. If it has failed before, it keeps the time at which it was due. */
  keepTimer(name: string, dueAt: number, error: unknown, events?: SessionEvents): void {
    const { failedTimers } = this.#tables;
    const earlier = failedTimers.get(name);
    const throws = (earlier?.throws ?? 0) + 1;
    const failedAt = this.#calls.context.atUnixMs;
    failedTimers.put({ name, dueAt: earlier?.dueAt ?? dueAt, failedAt, throws, events: events ?? earlier?.events });
    this.tryLater(name, throws, failedTimers.size, error);
  }

  /** Returns false if the timer has not failed. */
  forgetTimer(name: string): boolean {
    if (!this.#tables.failedTimers.delete(name)) return false;
    this.#tables.problems.delete(name);
    return true;
  }
}

// This and `sessionInfoOf` list each field, because they run for each job and a spread with a rest takes microseconds.
export function storedSession({ sessionId, capabilities, owner, sessionIndex, createdAtUnixMs }: SessionInfo): Session {
  return { sessionId, capabilities, owner, sessionIndex, createdAt: createdAtUnixMs };
}

export function sessionInfoOf({ sessionId, capabilities, owner, sessionIndex, createdAt }: Session): SessionInfo {
  return Object.freeze({
    sessionId,
    capabilities,
    owner,
    user: userOf(owner),
    sessionIndex,
    createdAtUnixMs: createdAt,
  });
}

function shortened(text: string): string {
  return (text.length > PROBLEM_LENGTH_MAX ? `${text.slice(0, PROBLEM_LENGTH_MAX)}…` : text).toWellFormed();
}

/** The retry time of a failure that only an operator can retry. */
export const NEVER: number = DATE_MS_MAX;

const FIRST_PAUSE_MS = 1_000;
const PAUSE_MAX_MS = 5 * 60_000;
const CLOSED_PAUSE_MAX_MS = 8_000;
/** Retries at this rate take about a quarter of a processor. */
const TRIES_PER_MS = 4;
const PROBLEM_LENGTH_MAX = 1_000;
/** Beyond this, a failure is stored without its error text. The event still has the text. */
const PROBLEM_BYTES_MAX = 32 * 2 ** 20;
