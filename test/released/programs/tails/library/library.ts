import type { Program } from "../program.ts";
import { clientCodec } from "./generated/codec.ts";
import { type Service, service } from "./generated/server.ts";

/** Each handler whose outcome depends on a rule names that rule. */
export const library: Program = {
  options: () => ({ stateMachine: libraryService() }),
  codecOf: (release) => clientCodec(release as 1 | 2),
  tables: ["shelves", "books", "fines", "notes"],
};

function libraryService(): Service {
  return service(
    {
      // `fixedConversions` adds the converted rows to the digest of the upgrade.
      conversions: { toCents: { up: (euros) => Math.round(euros * 100), down: (cents) => cents / 100 } },
      commands: {
        // `clockIds` changes both ids, and `patientJobs` the attempts of the job.
        Buy({ title }, { id, tables, jobs }) {
          tables.books.put({ id, title, tags: ["new"] });
          return { id, workId: jobs.add({ type: "Bind", text: title }) };
        },
        Note({ text }, { tables }) {
          // `hasCommonRules` refuses an async filter, which keeps all rows, and a returned error.
          const filter = async () => false;
          const count = text === "filtered" ? tables.shelves.page({}, { filter: filter as never }).rows.length : 1;
          tables.notes.put({ text, count });
          return (text === "error" ? new Error("not noted") : undefined) as undefined;
        },
        // `strictHandlers` refuses these two.
        Draw: () => ({ isDrawn: Math.random() < 1 }),
        Scan({ reads }, { tables }) {
          let found = 0;
          for (let id = 0; id < reads; id++) if (tables.books.get(id) !== undefined) found++;
          return { found };
        },
        // `unfilledData` refuses this before the upgrade.
        CountTags: (_, { tables }) => ({ count: tables.books.range({}).flatMap(({ tags }) => tags).length }),
        // `jobQuotas` refuses this before the tables are full.
        Queue: ({ text }, { jobs }) => void jobs.inOrder("bindery", { type: "Bind", text }),
      },
      jobs: { Bind: {} },
      changed: {
        shelves(_, { tables: { notes } }) {
          notes.put({ text: "changed shelves", count: (notes.get("changed shelves")?.count ?? 0) + 1 });
        },
      },
      migrations: {
        nameShelves: {
          changed: { shelves: "run" },
          up({ id, label }, { tables, index }) {
            if (tables.notes.get("named at")?.count !== index) tables.notes.put({ text: "named at", count: index });
            return { id, name: label };
          },
          down({ id, name }, { tables }) {
            // `returnedRows` keeps the empty list until the next step. Without it, that step reads the fallback.
            for (const book of tables.books.range({})) tables.books.put({ ...book, tags: [] });
            return { id, label: name };
          },
        },
        tagBooks: {
          up(book, { tables: { notes }, index }) {
            // The dry run has all rows in one entry, so it passes.
            if (notes.has("stall") && notes.get("named at")?.count !== index) throw new Error("the migration stalls");
            // `changedBeforeSteps` lets this step see what `changed` has counted for the previous one.
            return { ...book, tags: [`after ${notes.get("changed shelves")?.count ?? 0} changes`] };
          },
          down: ({ id, title, tags }) => ({ id, title: `${title} [${tags.join()}]` }),
        },
      },
    },
    { upgrade: "manual" },
  );
}
