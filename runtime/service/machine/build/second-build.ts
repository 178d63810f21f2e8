/** Checks a build by a second one. No rule about the author's functions could show what these checks do. */

import type { ApplyContext } from "../../../protocol/replicated/state-machine.ts";
import { existsIn } from "../definition.ts";
import type { ServiceCode } from "../service-code.ts";
import type { Database } from "../tables/database.ts";
import { ACCEPT_LOSS } from "../upgrades/row-fit.ts";
import type { Draft } from "./draft.ts";
import type { SlicedTask } from "./sliced-task.ts";
import { TableBuild } from "./table-build.ts";
import { differencesOf } from "./table-differences.ts";

export interface FirstBuild {
  readonly code: ServiceCode;
  readonly present: Database;
  /** The tables after the build. */
  readonly draft: Draft;
  readonly from: number;
  readonly to: number;
}

/** Gets the draft of the second build. */
type Watch = (draft: Draft) => void;

/** A rollback loses nothing if upgrading again gives the present rows. Returns the losses. */
export function* lossesOf(rollback: FirstBuild, context: ApplyContext, watch: Watch): SlicedTask<string[]> {
  const { code, present, draft, from, to } = rollback;
  const [newer, older] = [code.schemaVersionOf(from), code.schemaVersionOf(to)];
  const again = new TableBuild(code, draft.database, to, from, context);
  const { database } = again.draft;
  try {
    watch(again.draft);
    for (const table of database.stored) if (!existsIn(older, table.definition)) again.draft.empty(table);
    try {
      yield* again.run();
    } catch (error) {
      return [`upgrading again would fail, so values may be lost: ${(error as Error).message}; ${ACCEPT_LOSS}`];
    }
    const losses = yield* differencesOf(present, database, [draft, again.draft], newer);
    const ofRows = `upgrading again would not give the present rows: ${losses}; ${KEEP_IN_DOWN}, or, ${ACCEPT_LOSS}`;
    const ofJobs = `upgrading again would add its jobs a second time, ${again.keylessJobCount} in all; if they may run twice, add --accept-loss`;
    return [...(losses === undefined ? [] : [ofRows]), ...(again.keylessJobCount === 0 ? [] : [ofJobs])];
  } finally {
    again.draft.release();
  }
}

/** A step that remembers rows in a variable, as in a set of those it has seen, would spoil the build that follows a trial. */
export function* repeatProblems(trial: FirstBuild, context: ApplyContext, watch: Watch): SlicedTask<string[]> {
  const { code, present, draft, from, to } = trial;
  const again = new TableBuild(code, present, from, to, context);
  try {
    watch(again.draft);
    yield* again.run();
    const version = code.schemaVersionOf(to);
    const changes = yield* differencesOf(draft.database, again.draft.database, [draft, again.draft], version);
    return changes === undefined ? [] : [`a second run gives other rows: ${changes}; ${USE_TABLES}`];
  } catch (error) {
    return [`a second run fails: ${(error as Error).message}; ${USE_TABLES}`];
  } finally {
    again.draft.release();
  }
}

const KEEP_IN_DOWN = "let a down move such values into the fields of the previous release";
const USE_TABLES = "a migration must keep what it remembers in tables, not in variables";
