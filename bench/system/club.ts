import type { StateMachine } from "hawser/server";
import { type Migrations, service } from "hawser/service";
import { definition, type Types } from "./generated/service.ts";

/** A service whose timers always throw, and whose jobs have one attempt. Version 2 gives the members another key, and the fees a field. */
export function club(version: 1 | 2 = 2): StateMachine {
  return service(
    definition,
    {
      commands: {
        Add({ kind, first, count }, { tables, timers, work }) {
          for (let id = first; id < first + count; id++) {
            // The addresses sort differently from the ids, as real ones do.
            const mail = `member-${(id * 7_919) % 1_000_003}-${id}@example.com`;
            if (kind === "Member") tables.byNumber.put({ id, mail, name: `Member ${id}` });
            else if (kind === "Fee")
              tables.fees.put({ id, member: (id * 7_919) % 50_021, cents: 500, note: "monthly" });
            else if (kind === "QueuedJob") work.inOrder("letters", { type: "Mail", to: mail });
            else if (kind === "Job") work.add({ type: "Mail", to: mail });
            else if (kind === "Timer") timers.reminder.set(id, 0);
            else timers.reminder.repeat(id, { cron: "30 2 1 1 *", zone: "Europe/Berlin" });
          }
          return { type: "Done" };
        },
      },
      timers: {
        reminder() {
          throw new Error("the reminder cannot be written");
        },
      },
      work: { Mail: { attemptsMax: 1 } },
      ...(version === 2 && { migrations }),
    },
    { version, schemaVersionOf: (one) => one },
  );
}

const migrations: Migrations<Types> = {
  2: {
    up: {
      byNumber: (member, { tables }) => tables.byMail.put(member),
      fees: (fee, { tables }) => tables.fees.put({ ...fee, currency: "EUR" }),
    },
  },
};
