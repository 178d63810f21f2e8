/** The process of a world's server. It starts one release after another, because only a kill needs a new process. */

import { readFileSync } from "node:fs";
import { join } from "node:path";
import { setImmediate as nextTurn } from "node:timers/promises";
import { inspect } from "node:util";
import type { StartedService } from "hawser";
import type { ConsensusEngine } from "../../../runtime/storage/engine/consensus.ts";
import { importFrom } from "../service/import-from.ts";
import { loadHawser, programOf } from "./program.ts";
import type { Order, Reply, StartOrder } from "./server-process.ts";

let running: StartedService | undefined;
let saveSnapshot: ConsensusEngine["saveSnapshot"] | undefined;
const logged: string[] = [];

process.on("disconnect", () => process.exit());
process.on("message", async (order: Order) => {
  const error = await carryOut(order).catch((thrown) => ({ code: String(thrown.code), text: String(thrown.message) }));
  const { version, isRewriting = false } = running?.server.status() ?? {};
  process.send?.({ error, active: version, isRewriting, logged: logged.splice(0) } satisfies Reply);
});

async function carryOut(order: Order): Promise<undefined> {
  if (order.type === "start") await start(order);
  if (order.type === "activate" && running !== undefined) await activate(running, order.version);
  if (order.type === "stop") {
    const stopping = running?.stop();
    running = undefined;
    await stopping;
  }
}

async function start(order: StartOrder): Promise<void> {
  const { startService } = await loadHawser(order);
  await setSnapshotFault(order);
  const error = (fields: object, text: string) =>
    void logged.push(`${text} ${inspect(fields, { breakLength: Infinity })}`);
  const logger = { debug() {}, info() {}, warn() {}, error };
  running = await startService({ ...(await programOf(order)), logger, settings: order.settings });
}

/** The engine is made from the settings, so the fault is injected into its class. */
async function setSnapshotFault({ sources, settings, code }: StartOrder): Promise<void> {
  type Module = typeof import("../../../runtime/storage/engine/lmdb/index.ts");
  // The file has another path in older releases.
  const { exports } = JSON.parse(readFileSync(join(sources, "package.json"), "utf8"));
  const { lmdbEngine } = await importFrom<Module>(sources, exports["./server/lmdb"]["hawser-source"]);
  const engines: ConsensusEngine = Object.getPrototypeOf(lmdbEngine({ directory: settings.data }));
  saveSnapshot ??= engines.saveSnapshot;
  engines.saveSnapshot = code.failsSnapshots ? () => Promise.reject(new Error("an injected fault")) : saveSnapshot;
}

/** Returns as soon as the version is active, while its rows are still being rewritten. */
async function activate({ server }: StartedService, version: number): Promise<void> {
  const upgrade = server.upgrade({ version });
  do await Promise.race([upgrade, nextTurn()]);
  while (server.status().version !== version);
}
