import type { AheadCode } from "../../../../protocol/replicated/migrator.ts";
import type { JsonField, JsonShapes } from "../../../../wire/json/shapes.ts";

/** Describes the data that the migrations of a short-form service fill. */
export interface MigrationPlans {
  /** One plan for each release with migrations. */
  readonly releases: readonly ReleasePlan[];
  /** Whether this code can also run the release before its own. */
  readonly runsPrevious: boolean;
  /** The newest release's plan, if `runsPrevious`. `versionChanged` can fill data too, so it may have no migration. */
  readonly awaited?: ReleasePlan | undefined;
  /** By edition: what replaces `awaited` and `ahead` in a log before format 6. */
  readonly former?: readonly FormerPlan[];
  readonly ahead?: AheadCode | undefined;
  /** The shapes of the rows. */
  readonly shapes: JsonShapes;
}

export interface ReleasePlan {
  readonly release: number;
  /** The migrations that have no `down`. */
  readonly withoutDown: readonly { readonly name: string; readonly isDropped?: boolean }[];
  /** The tables whose rows the migrations get. */
  readonly sources: readonly string[];
  /** Whether the service has that handler, which can fill a table although the sources are empty. */
  readonly hasVersionChanged: boolean;
  /** Whether the release removes a source. */
  readonly movesRows: boolean;
  /** Whether the migrations read a table or a field that the release removes. */
  readonly movesData: boolean;
  /** By name. A table without a plan does not depend on the migrations. */
  readonly tables: ReadonlyMap<string, TablePlan>;
  /** The tables whose handlers `changed` are not called for the migrations. */
  readonly skipped: readonly string[];
}

/** How the code of one edition ran the release before its own. */
export interface FormerPlan {
  readonly awaited: ReleasePlan | undefined;
  readonly ahead: AheadCode | undefined;
  /** Which handlers failed if they used unfilled data. */
  readonly refuses: "all" | "rules" | "none";
  /** Replaces `awaited` and `refuses` if hawser 0.4.0 or earlier has made the release. */
  readonly guessed: ReleasePlan | undefined;
  /** The tables whose data the migrations move. Even 0.3.0 refused every command that used them. */
  readonly moved: ReadonlySet<string>;
}

export interface TablePlan {
  /** The table gets its rows from a migration. */
  readonly isNew: boolean;
  /** A row that this release's code writes would lack a field that a migration has yet to read. */
  readonly isReadOnly: boolean;
  /** The new fields that a migration may fill, at any depth, and the indexes on them. */
  readonly unfilledFields: ReadonlySet<JsonField>;
  readonly unfilledIndexes: readonly string[];
}

/** The plans of the releases that a change of version enters or leaves. */
export function plansBetween(plans: MigrationPlans | undefined, from: number, to: number): readonly ReleasePlan[] {
  return plans?.releases.filter(({ release }) => Math.min(from, to) < release && release <= Math.max(from, to)) ?? [];
}
