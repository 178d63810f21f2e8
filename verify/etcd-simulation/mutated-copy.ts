import { importWithEdits } from "../shared/mutated-copy.ts";
import type { Mutation } from "./mutations.ts";
import type { runWorld } from "./world.ts";

/** Loads the simulation with a planted bug. */
export async function withMutation({ edits }: Mutation): Promise<typeof runWorld> {
  const world: { readonly runWorld: typeof runWorld } = await importWithEdits({
    folder: FOLDER,
    edits,
    copied,
    module: "verify/etcd-simulation/world.ts",
  });
  return world.runWorld;
}

/** The folder with the planted bugs. */
export const FOLDER = "runtime/storage/engine/etcd";
const copied = ["runtime", "generated", "test/support/seeded-random.ts", "verify/etcd-simulation", "verify/shared"];
