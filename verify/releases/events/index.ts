import { tables } from "../history/records.ts";
import type { World } from "../world/world.ts";
import { switchBranch } from "./branches.ts";
import { randomCall, retryWithKey, tipWithKey, visit } from "./calls.ts";
import { killAndEditUp } from "./edited-up.ts";
import { rollBackWithFault } from "./faulty-rollbacks.ts";
import { deployFault, deployWrongStep, killInStep } from "./faulty-upgrades.ts";
import { lookAtPage } from "./open-page.ts";
import { kill, killAndDeploy, randomDeploy, rollBack, switchVersion, upgradeAndExport } from "./operator.ts";
import { replayUpgrade } from "./replay.ts";
import { exportRows, importRows } from "./rows.ts";
import { tryAndDeploy } from "./trial.ts";
import { workByFrames, workByJson } from "./workers.ts";

export interface Event {
  /** The relative frequency. */
  readonly weight: number;
  /** The frequency right after a change of the version, if it differs. */
  readonly weightAfterChange?: number;
  run(world: World): Promise<void>;
}

const call = (name: string, weight: number): Event => ({ weight, run: (world) => randomCall(world, name) });

export const events: Readonly<Record<string, Event>> = {
  place: call("Place", 24),
  tip: call("Tip", 8),
  cancel: call("Cancel", 4),
  suspend: call("Suspend", 6),
  bill: call("Bill", 14),
  remind: call("Remind", 6),
  get: call("Get", 16),
  quote: call("Quote", 14),
  balance: call("Balance", 10),
  tipped: call("Tipped", 6),
  list: call("List", 6),
  key: { weight: 6, run: tipWithKey },
  retry: { weight: 10, run: retryWithKey },
  visit: { weight: 4, run: visit },
  page: { weight: 6, run: lookAtPage },
  "json-worker": { weight: 10, run: (world) => workByJson(world, world.anyRelease()) },
  "frames-worker": { weight: 4, run: (world) => workByFrames(world, world.anyRelease()) },
  export: { weight: 8, run: (world) => exportRows(world, world.random.pick(["orders", ...tables])) },
  import: { weight: 4, run: importRows },
  deploy: { weight: 4, run: (world) => randomDeploy(world, "at-start") },
  "deploy-manual": { weight: 7, run: (world) => randomDeploy(world, "manual") },
  "upgrade-and-export": { weight: 1, run: upgradeAndExport },
  replay: { weight: 2, run: replayUpgrade },
  switch: { weight: 12, run: switchVersion },
  "roll-back": { weight: 3, run: rollBack },
  "kill-and-deploy": { weight: 1, run: killAndDeploy },
  fault: { weight: 6, run: deployFault },
  "kill-in-step": { weight: 2, run: killInStep },
  "wrong-step": { weight: 2, run: deployWrongStep },
  "faulty-roll-back": { weight: 4, run: rollBackWithFault },
  "edit-up": { weight: 1, run: (world) => killAndEditUp(world, "upgrade") },
  "place-and-edit-up": { weight: 1, run: (world) => killAndEditUp(world, "command") },
  branch: { weight: 4, weightAfterChange: 30, run: switchBranch },
  "try-upgrade": { weight: 2, run: tryAndDeploy },
  kill: { weight: 1, weightAfterChange: 30, run: kill },
};
