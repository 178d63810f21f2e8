import { type Service, type ServiceContext, type ServiceDefinition, service } from "hawser/service";
import { definition, type Types } from "./generated/service.ts";

/**
 * The service whose state is in the fixtures of 8c7fee1. Its versions 2 and 3 have version 2 of the schema, and the change
 * to version 3 throws. `onCall` gets a line for each call of a handler that the log causes.
 *
 * The name of a job says what `done` does with it: it rejects `rejected`, and adds another job after `chained`.
 */
export function stock(
  version: number,
  onCall: (call: string) => void = () => {},
  schema: ServiceDefinition<Types> = definition,
): Service<Types> {
  const called = ({ index, id, version, atUnixMs }: ServiceContext<Types>, what: string) =>
    onCall(`${index} ${id} v${version} ${atUnixMs} ${what}`);
  const note = (context: ServiceContext<Types>, text: string) => {
    called(context, text);
    context.tables.events.put({ id: context.id, text });
  };
  return service(
    schema,
    {
      commands: {
        Add({ name, amount }, context) {
          called(context, `add ${amount} ${name} for ${context.session.user}`);
          const count = (context.tables.items.get(name)?.count ?? 0) + amount;
          context.tables.items.put({ name, count: Math.max(0, count), note: context.version > 1 ? "new" : undefined });
          return count < 0 ? { type: "Short" } : numberOf(count);
        },
        Mark({ name, text }, context) {
          called(context, `mark ${name}`);
          context.tables[context.version > 1 ? "labels" : "oldLabels"].put({ name, text });
          return numberOf(0);
        },
        Remind({ name, afterMs }, context) {
          called(context, `remind ${name}`);
          context.timers.reminder.set(name, context.atUnixMs + afterMs);
          return numberOf(0);
        },
        Forget({ name }, context) {
          called(context, `forget ${name}`);
          return numberOf(Number(context.timers.reminder.cancel(name)));
        },
        Order({ name, delayMs, timeoutMs }, context) {
          called(context, `order ${name}`);
          return numberOf(context.work.add({ type: "Ship", name }, { delayMs, timeoutMs }));
        },
        Cancel({ workId }, context) {
          called(context, `cancel ${workId}`);
          return numberOf(Number(context.work.cancel(workId)));
        },
        Break(_, context) {
          note(context, "break");
          context.timers.reminder.set("broken", 0);
          context.work.add({ type: "Ship", name: "broken" });
          throw new Error("broken on purpose");
        },
      },
      queries: {
        Look: (_, { tables }) => ({
          type: "Rows",
          items: tables.items.byCount.range(),
          labels: [...tables.oldLabels.range(), ...tables.labels.range()],
          events: tables.events.range().map(({ text }) => text),
        }),
      },
      timers: {
        reminder(name, context) {
          note(context, `reminder ${name}`);
          if (name === "throwing") throw new Error("a reminder that throws");
        },
      },
      work: {
        Ship: {
          attemptsMax: 2,
          retryAfterMs: 1,
          done({ name }, _result, context) {
            note(context, `done ${name}`);
            if (name === "rejected") throw new Error("a result that is rejected");
            if (name === "chained") context.work.add({ type: "Ship", name: "next step" });
          },
          failed: ({ name }, problem, context) => note(context, `failed ${name}: ${problem}`),
        },
      },
      versionChanged(from, context) {
        const { tables, version } = context;
        note(context, `version ${from} to ${version}`);
        if (version === 3) throw new Error("a change that throws");
        if (from === 1) for (const label of tables.oldLabels.range()) tables.labels.put(label);
        if (version === 1) for (const label of tables.labels.range()) tables.oldLabels.put(label);
      },
    },
    { version, oldestVersion: 1, schemaVersionOf: (version) => Math.min(version, 2) },
  );
}

function numberOf(value: number) {
  return { type: "Number", value } as const;
}
