import { importWithEdits } from "../shared/mutated-copy.ts";
import type { Mutation } from "./mutations.ts";
import type { runWorld } from "./run-world.ts";

/** Loads the simulator with a planted bug. */
export async function withMutation(mutation: Mutation): Promise<typeof runWorld> {
  const world: Record<"runWorld" | "runServiceWorld" | "runSystemWorld", typeof runWorld> = await importWithEdits({
    folder: FOLDER,
    edits: [mutation],
    copied,
    module: "verify/simulator/run-world.ts",
  });
  if (mutation.isOfSystem) return world.runSystemWorld;
  return mutation.isOfService ? world.runServiceWorld : world.runWorld;
}

/** The folder with the planted bugs. */
export const FOLDER = "runtime/protocol";
const copied = [
  "runtime",
  "generated/log",
  "generated/protocol",
  "generated/message-head",
  "generated/tables",
  "generated/work-extension",
  "generated/web-work-extension",
  "test/support/deployed-client.ts",
  "test/support/deployed-server.ts",
  "test/support/seeded-random.ts",
  "verify/shared",
  "verify/simulator",
];
