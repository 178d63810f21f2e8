import { importWithEdits } from "../shared/mutated-copy.ts";
import type { Mutation } from "./mutations/mutation.ts";
import type { runWorld, singleWorlds } from "./run-world.ts";

/** Loads the simulator with a planted bug. */
export async function withMutation(mutation: Mutation): Promise<typeof runWorld> {
  const world: { runWorld: typeof runWorld; singleWorlds: typeof singleWorlds } = await importWithEdits({
    folder: FOLDER,
    edits: [mutation],
    copied,
    module: "verify/simulator/run-world.ts",
  });
  return mutation.world === undefined ? world.runWorld : world.singleWorlds[mutation.world];
}

/** The folder with the planted bugs. */
export const FOLDER = "runtime/protocol";
const copied = [
  "runtime",
  "generated/log",
  "generated/protocol",
  "generated/message-head",
  "generated/tables",
  "generated/state",
  "generated/work-extension",
  "generated/page-cursor",
  "generated/app-link",
  "generated/suspect-call",
  "generated/last-answered",
  "generated/kept-state",
  "test/support/deployed-client.ts",
  "test/support/deployed-server.ts",
  "test/support/heap-store.ts",
  "test/support/seeded-random.ts",
  "verify/shared",
  "verify/simulator",
];
