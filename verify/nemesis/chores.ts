import { type ApplyContext, jobsOf, type QueryContext, type TypedCommandContext } from "hawser/server";
import type { serverCodec } from "./generated/codec.ts";
import type {
  ChoreEvent,
  CommandMessage,
  QueryMessage,
  QueryResultMessage,
  ResultMessage,
  SnapshotMessage,
} from "./generated/messages.ts";

/** What an event needs of its context. */
export type EventContext = Pick<ApplyContext, "index" | "version" | "atUnixMs" | "changed">;

/** The options of every job. The time limit is shorter than most faults. */
export const WORK_OPTIONS = { attemptsMax: 4, timeoutMs: 1_000, retryAfterMs: 100 } as const;

/**
 * The part of the state machine that has timers and work. It only lists what happens, and checks nothing: a timer that fires
 * twice appears twice.
 */
export class Chores {
  readonly events: ChoreEvent[] = [];
  readonly #noted: (event: ChoreEvent, context: EventContext) => void;

  constructor(noted: (event: ChoreEvent, context: EventContext) => void) {
    this.#noted = noted;
  }

  apply(
    command: CommandMessage & { type: "Plan" | "Cancel" },
    context: TypedCommandContext<typeof serverCodec>,
  ): ResultMessage {
    const { serial } = command;
    const { id, atUnixMs, timers } = context;
    if (command.type === "Cancel") {
      if (timers.cancel(String(serial))) this.note({ serial, kind: "Cancelled", value: atUnixMs }, context);
      return { type: "Written" };
    }
    timers.set(String(serial), atUnixMs + command.afterMs);
    jobsOf(context).add("Chore", () => ({ type: "Chore", serial, job: command.job }), WORK_OPTIONS);
    this.note({ serial, kind: "Planned", value: atUnixMs + command.afterMs }, context);
    return { type: "Planned", id };
  }

  timerFired(name: string, context: EventContext): void {
    this.note({ serial: Number(name), kind: "Fired", value: context.atUnixMs }, context);
  }

  note(event: ChoreEvent, context: EventContext): void {
    this.events.push(event);
    context.changed("events");
    this.#noted(event, context);
  }

  query(query: QueryMessage & { type: "ReadEvents" | "CountEvents" }, { dependOn }: QueryContext): QueryResultMessage {
    dependOn("events");
    if (query.type === "CountEvents") return { type: "EventCount", count: this.events.length };
    return { type: "Events", events: this.events.slice(query.from, query.from + PART) };
  }

  *snapshot(): Generator<SnapshotMessage> {
    for (let from = 0; from < this.events.length; from += PART) {
      yield { type: "EventsPart", events: this.events.slice(from, from + PART) };
    }
  }
}

/** This many events fit a chunk of a snapshot, and an answer. */
const PART = 5_000;
