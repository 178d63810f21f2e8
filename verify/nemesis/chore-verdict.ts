import { WORK_OPTIONS } from "./chores.ts";
import type { ChoreEvent } from "./generated/messages.ts";
import { type Violation, violation } from "./verdict.ts";

/** What the state machine has noted of the chores, and what their clients have seen. */
export interface ChoreHistory {
  readonly events: readonly ChoreEvent[];
  /** Every answer to `Plan`. */
  readonly answers: readonly { readonly serial: number; readonly id: number }[];
  /** Every call of a worker's handler. `succeeds`: whether it gives a result within the time limit. */
  readonly attempts: readonly { readonly serial: number; readonly attempt: number; readonly succeeds: boolean }[];
  /** The numbers of events that each watch has yielded. */
  readonly watched: readonly (readonly number[])[];
}

/** Checks the promises of idempotency keys, timers, work and watches. */
export function checkChores({ events, answers, attempts, watched }: ChoreHistory): readonly Violation[] {
  const chores = choresOf(events);
  const broken = (promise: string, isWrong: (chore: Chore) => boolean) =>
    violation(
      promise,
      [...chores.values()].filter(isWrong).map((chore) => JSON.stringify(chore)),
    );
  const firstIds = new Map(answers.toReversed().map(({ serial, id }) => [serial, id]));
  const names = attempts.map(({ serial, attempt }) => `${serial}/${attempt}`);
  const good = new Set(names.filter((_, at) => attempts[at]?.succeeds));
  const once = new Set<string>();
  const { attemptsMax } = WORK_OPTIONS;
  return [
    broken("a key lets its command be applied once", ({ planned }) => planned.length !== 1),
    violation(
      "a key gives the first answer",
      answers
        .filter(({ serial, id }) => id !== firstIds.get(serial) || !chores.has(serial))
        .map((answer) => JSON.stringify(answer)),
    ),
    broken("a timer fires once, unless it is cancelled", ({ timer }) => timer.length !== 1),
    broken("no timer fires early, and no command sees one that is overdue", ({ planned, timer }) =>
      timer.some(({ kind, value }) => (kind === "Fired") !== value >= (planned[0]?.value ?? 0)),
    ),
    broken("a job ends once", ({ work }) => work.length !== 1),
    broken("work is done by a worker's result, or fails in its last attempt", ({ work }) =>
      work.some(({ serial, kind, value }) =>
        kind === "Done" ? !good.has(`${serial}/${value}`) : value !== attemptsMax,
      ),
    ),
    violation(
      "each attempt runs once, up to the limit",
      names.filter((name, at) => once.size === once.add(name).size || (attempts[at]?.attempt ?? 0) > attemptsMax),
    ),
    violation(
      "a watch never goes back",
      watched.flatMap((counts) =>
        counts.flatMap((count, at) => (count < (counts[at - 1] ?? 0) ? [`${count} after ${counts[at - 1]}`] : [])),
      ),
    ),
    violation(
      "a watch ends with the newest answer",
      watched
        .filter((counts) => counts.at(-1) !== events.length)
        .map((counts) => `${counts.at(-1)}, not ${events.length}`),
    ),
  ].flat();
}

/** The chores whose timer or work has not ended. */
export function unfinished(events: readonly ChoreEvent[]): readonly unknown[] {
  return [...choresOf(events).values()].filter(({ timer, work }) => timer.length === 0 || work.length === 0);
}

type Chore = Readonly<Record<"planned" | "timer" | "work", ChoreEvent[]>>;

function choresOf(events: readonly ChoreEvent[]): ReadonlyMap<number, Chore> {
  const chores = new Map<number, Chore>();
  for (const event of events) {
    const chore = chores.get(event.serial) ?? { planned: [], timer: [], work: [] };
    chores.set(event.serial, chore);
    chore[PARTS[event.kind]].push(event);
  }
  return chores;
}

const PARTS = { Planned: "planned", Fired: "timer", Cancelled: "timer", Done: "work", Failed: "work" } as const;
