import { callerMutations } from "./mutations/callers.ts";
import { clientMutations } from "./mutations/client.ts";
import { clusterMutations } from "./mutations/cluster.ts";
import { diskMutations } from "./mutations/disk.ts";
import { jobMutations } from "./mutations/jobs.ts";
import { memberMutations } from "./mutations/member.ts";
import type { Mutation } from "./mutations/mutation.ts";
import { releaseMutations } from "./mutations/releases.ts";
import { replicatedMutations } from "./mutations/replicated.ts";
import { serverMutations } from "./mutations/server.ts";
import { serviceMutations } from "./mutations/service.ts";
import { systemMutations } from "./mutations/system.ts";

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
  ...diskMutations,
];
