import type { Feature } from "../feature.ts";
import { access } from "./access.ts";
import { accounts } from "./accounts.ts";
import { app } from "./app.ts";
import { checkpoints } from "./checkpoints.ts";
import { commands } from "./commands.ts";
import { disk } from "./disk.ts";
import { faultyHandlers } from "./faulty-handlers.ts";
import { jobs } from "./jobs.ts";
import { journal } from "./journal.ts";
import { live } from "./live.ts";
import { memory } from "./memory.ts";
import { reads } from "./reads.ts";
import { registers } from "./registers.ts";
import { sessions } from "./sessions.ts";
import { stores } from "./stores.ts";
import { tenants } from "./tenants.ts";
import { tickets } from "./tickets.ts";
import { timers } from "./timers.ts";

/** Features start and settle in this order. Timers need an idle service at their end, and the journal is read last. */
export const features: readonly Feature[] = [
  accounts,
  tickets,
  access,
  tenants,
  registers,
  reads,
  live,
  memory,
  sessions,
  app,
  jobs,
  timers,
  commands,
  faultyHandlers,
  disk,
  checkpoints,
  stores,
  journal,
];
