import type { Program, TailContent } from "../tails/program.ts";
import { clientCodec } from "./generated/codec.ts";
import { type Service, service } from "./generated/server.ts";
import type { Crate } from "./generated/types.ts";

/** The service whose state is in the fixtures of 0.6.0. All its callers are in the given team. */
export function orchard(team = "north"): Program {
  return {
    options: () => ({ stateMachine: orchardService(), claims: () => ({ team }) }),
    codecOf: (release) => clientCodec(release as 1 | 2),
    tables: ["crates", "trees"],
  };
}

/** The content of a store when its server ended, and what its clients knew. */
export interface OrchardContent extends TailContent {
  /** The cursor after the first page of crates, and the page that it gave. */
  readonly page: { readonly cursor: string; readonly rows: readonly Crate[] };
  readonly keptStates: readonly { readonly name: string; readonly fromVersion: number; readonly index: number }[];
}

function orchardService(): Service {
  const isPicker = ({ team }: { readonly team: string }) => team !== "";
  return service(
    {
      allow: { Pick: isPicker, Spoil: isPicker, Crates: isPicker, Weigh: isPicker },
      conversions: { toGrams: { up: (kilos) => Math.round(kilos * 1_000), down: (grams) => grams / 1_000 } },
      migrations: {
        // A replay gets the time and the random values of a build from its entry.
        countCrates: {
          up: ({ name }, { before, atUnixMs, random }) => ({
            name,
            crates: before.crates.range({}).filter(({ tree }) => tree === name).length,
            countedAt: atUnixMs,
            code: random.uuid(),
          }),
          down() {},
        },
      },
      commands: {
        Pick({ tree }, { id, random, tables, jobs }) {
          const tag = random.uuid();
          tables.crates.insert({ id, tree, grams: 12_500, tag });
          if (!tables.trees.has(tree)) tables.trees.put({ name: tree });
          jobs.inOrder(tree, { type: "Weigh", crates: [id] });
          return { id, tag };
        },
        // Format 6 takes the returned error for a bug, and stores no row.
        Spoil(_, { tables }) {
          tables.trees.put({ name: "spoilt" });
          return new Error("spoilt") as never;
        },
      },
      queries: { Crates: (request, { tables }) => tables.crates.page(request) },
      jobs: {
        Weigh: {
          combine: (jobs) => ({ type: "Weigh", crates: jobs.flatMap(({ crates }) => crates) }),
          splitOnFailure: true,
        },
      },
    },
    { upgrade: "manual" },
  );
}
