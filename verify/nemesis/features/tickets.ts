/** A table whose keys are `context.id`, into which an operator imports rows with ids that the service has not reached. */
import { type Feature, record } from "../feature.ts";
import { entriesOf, finding } from "../history.ts";

export const tickets: Feature = {
  handlers: {
    commands: {
      Issue({ op }, context) {
        const { id, tables } = context;
        const replaces = tables.tickets.has(id);
        tables.tickets.put({ id, owner: "command" });
        for (const old of tables.tickets.range({ limit: Math.max(0, tables.tickets.size - 2 * IMPORTED) }))
          tables.tickets.delete(old.id);
        return record(context, "Issue", op, Number(replaces));
      },
    },
  },
  nothingSeen: () => undefined,

  async start({ workload }) {
    workload.push(() => ({ type: "Issue" }));
  },

  events: () => [
    {
      name: "import-ids",
      kind: "operation",
      async run({ world, testbed }) {
        const first = (world.history.journal.at(-1)?.id ?? 0) + 1;
        const rows = Array.from({ length: IMPORTED }, (_, at) => `{"id":${first + at},"owner":"import"}\n`);
        await testbed.hawserUntilOk(["rows", testbed.urls, "tickets", "--put", "--new"], rows.join(""));
      },
    },
  ],

  summary: (_, history) => `tickets: ${entriesOf(history, "Issue").length} issued`,

  checks: {
    "a new id replaces no imported row": {
      find: (_, history) =>
        entriesOf(history, "Issue").flatMap((entry) => (entry.n === 1 ? [finding(entry.readAt, "", entry)] : [])),
      corrupt: (_, { journal }) => Object.assign(journal[0]!, { n: 1 }),
    },
  },

  example: (example) => example.command({ type: "Issue" }),
};

/** More ids than the service uses while the import starts. */
const IMPORTED = 1_500;
