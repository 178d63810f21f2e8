/** A server that only applies the entries of an archive, and adds none. */

import type { Archive } from "../operations/archive/archive.ts";
import type { RestorePlan } from "../operations/archive/history/restore-plan.ts";
import { copyPlan } from "../operations/archive/restore-archive.ts";
import { createServer, type Server } from "../server/server.ts";
import type { ConsensusEngine } from "../storage/engine/consensus.ts";
import { lmdbEngine } from "../storage/engine/lmdb/index.ts";
import type { ProgramOptions } from "./options.ts";
import type { Settings } from "./settings.ts";
import { tableLoaderOf } from "./start-service.ts";
import { StoreCopy } from "./store-copy.ts";

export interface Replay {
  readonly program: ProgramOptions;
  readonly settings: Settings;
  readonly archive: Archive;
}

/** Calls `use` with a server that has not started, on a temporary store that has exactly the plan's entries. */
export async function withServerOn<Result>(
  plan: RestorePlan,
  { program, settings, archive }: Replay,
  use: (server: Server) => Promise<Result>,
): Promise<Result> {
  const copy = new StoreCopy("replay");
  let server: Server | undefined;
  try {
    await copyPlan(lmdbEngine({ directory: copy.directory }), archive, plan, tableLoaderOf(settings, program));
    const options = copy.serverOptions(program, settings);
    // A state that has diverged must never become a snapshot or a backup.
    server = createServer({
      ...options,
      acceptDivergence: undefined,
      engine: neverLeading(options.engine),
    });
    return await use(server);
  } finally {
    await server?.stop();
    copy.remove();
  }
}

/** A leader would add entries, for example for timers that are due. */
function neverLeading(engine: ConsensusEngine): ConsensusEngine {
  const start = engine.start.bind(engine);
  engine.start = (application) => start({ ...application, onLeadership() {} });
  return engine;
}
