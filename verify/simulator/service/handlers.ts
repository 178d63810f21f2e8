import type { Handlers, JobHandler, ServiceCommandContext } from "../../../runtime/service/machine/index.ts";
import type { JobDone, Step, WorkMessage } from "./generated/messages.ts";
import type { Types } from "./generated/service.ts";

type Ending = JobHandler<Types, { readonly ask: WorkMessage; readonly answer: JobDone }>;

/** How the jobs of both types end. */
export const ending: Required<Pick<Ending, "done" | "failed">> = {
  done({ slot, behaviour }, _, { tables, attempt, session, reject }) {
    tables.items.put({ slot, colour: attempt % COLOURS, owner: session.owner ?? "" });
    if (behaviour === "Rejected" && attempt === 1) reject("the result is rejected");
  },
  failed: ({ slot }, _, { tables }) => tables.items.delete(slot),
};

/** The behaviour of the depot. Members run it on real tables, and `PlainState` runs it on maps. */
export const handlers: Handlers<Types> = {
  commands: {
    Change({ steps, ending }, context) {
      const { id } = context;
      const returned = steps.map((step) => Number(take(step, context) ?? 0));
      if (ending === "Throw") throw new Error("the command is refused");
      if (ending === "Refuse") return { type: "Refused", id };
      return { type: "Changed", id: ending === "Overflow" ? -1 : id, returned };
    },
  },
  queries: {
    GetItem: ({ slot }, { tables }) => ({ type: "Items", items: [tables.items.get(slot) ?? []].flat() }),
    GetPage({ colour, from, limit, reverse }, { tables }) {
      const items =
        colour === undefined
          ? tables.items.range({ from: [from], limit, reverse })
          : tables.items.byColour.range({ prefix: [colour], from: [colour, from], limit, reverse });
      return { type: "Items", items };
    },
    GetMine({ slot }, context) {
      const { items } = context.tables;
      return {
        type: "Items",
        items: items.has(slot) ? items.byOwner.range({ prefix: [context.session.owner ?? ""] }) : [],
      };
    },
    GetSize: (_, { tables }) => ({ type: "Size", size: tables.items.size }),
  },
  timers: {
    ripen(slot, { tables, timers, atUnixMs }) {
      const { colour, owner } = tables.items.get(slot) ?? { colour: 0, owner: "" };
      tables.items.put({ slot, colour: (colour + 1) % COLOURS, owner });
      if (colour === 0) timers.ripen.set(slot, atUnixMs);
      if (slot === 1) timers.ripen.cancel(2);
    },
  },
  work: { Job: ending, Chore: ending },
};

/**
 * With few slots and colours, commands, timers and watches often collide. A slot has one digit, so timers sort by it.
 */
export const SLOTS = 8;
export const COLOURS = 3;

function take(step: Step, context: ServiceCommandContext<Types>): unknown {
  const { tables, timers, work, session, atUnixMs, id } = context;
  switch (step.type) {
    case "Put":
      return tables.items.put({ slot: step.slot, colour: step.colour, owner: session.owner ?? "" });
    case "Delete":
      return tables.items.delete(step.slot);
    case "SetTimer":
      return timers.ripen.set(step.slot, Math.floor((atUnixMs + step.afterMs) / ROUND_MS) * ROUND_MS);
    case "CancelTimer":
      return timers.ripen.cancel(step.slot);
    case "AddJob": {
      const { type: _, slot, behaviour, isChore, ...options } = step;
      return work.add({ type: isChore ? "Chore" : "Job", slot, behaviour }, options);
    }
    case "CancelJob":
      return work.cancel(step.workId);
    case "Tell":
      return context.send(session.sessionId, { type: "Told", id });
  }
}

/** Rounding gives timers equal times, and times in the past. */
const ROUND_MS = 250;
