import type { Edit } from "../shared/mutated-copy.ts";
import { callerMutations } from "./mutations/callers.ts";
import { clientMutations } from "./mutations/client.ts";
import { clusterMutations } from "./mutations/cluster.ts";
import { jobMutations } from "./mutations/jobs.ts";
import { memberMutations } from "./mutations/member.ts";
import { releaseMutations } from "./mutations/releases.ts";
import { replicatedMutations } from "./mutations/replicated.ts";
import { serverMutations } from "./mutations/server.ts";
import { serviceMutations } from "./mutations/service.ts";
import { systemMutations } from "./mutations/system.ts";
import type { singleWorlds } from "./run-world.ts";

/** A bug that is planted in a copy of the sources, to test whether the simulator finds it. `file` starts at `runtime/protocol`. */
export interface Mutation extends Edit {
  readonly name: string;
  /** Describes the bug for the table in verify/README.md. */
  readonly doc: string;
  /** A world that has shown this bug. It is tried first, which saves the search while it still does. */
  readonly seed?: number;
  /** The only world that can show the bug, so that the others are skipped. */
  readonly world?: keyof typeof singleWorlds;
}

/** Bugs of kinds that are common in such systems, one for each mechanism behind a guarantee. */
export const mutations: readonly Mutation[] = [
  ...replicatedMutations,
  ...serverMutations,
  ...clientMutations,
  ...memberMutations,
  ...releaseMutations,
  ...serviceMutations,
  ...jobMutations,
  ...systemMutations,
  ...callerMutations,
  ...clusterMutations,
];
