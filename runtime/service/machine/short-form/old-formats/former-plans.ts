/** Works out how each edition ran the release before the newest, because the entries before format 6 replay in that way. */
import type { AheadCode } from "../../../../protocol/replicated/migrator.ts";
import type { ServiceDefinition } from "../../definition.ts";
import type { FormerPlan, ReleasePlan } from "../../old-formats/unfilled/plans.ts";
import type { OwnMigration } from "../migration-steps.ts";
import type { ShortForm } from "../short-handlers.ts";

export interface NewestRelease {
  readonly definition: ServiceDefinition;
  readonly shortForm: ShortForm;
  readonly migrations: readonly OwnMigration[];
  /** The service's handlers of that name. */
  readonly changed: object;
  readonly isRollingBack: boolean;
  /** The release's plan, if it guards any table. */
  awaitedIf(replacesData: boolean): ReleasePlan | undefined;
}

/** By edition. */
export function formerPlansOf(release: NewestRelease): readonly FormerPlan[] {
  return [0, 1, 2].map((edition) => formerPlanOf(release, edition));
}

function formerPlanOf(release: NewestRelease, edition: number): FormerPlan {
  const { shortForm, migrations } = release;
  const awaited = release.awaitedIf(edition > 0 && migrations.some(({ replacesData }) => replacesData));
  // Many services have a `versionChanged` that fills nothing of their newest release, so its refusals began an edition later.
  const refuses = REFUSALS[edition + (migrations.length > 0 ? 1 : 0)] ?? "all";
  const isGuessed = awaited !== undefined && awaited.release < (shortForm.guardedSince ?? Number.POSITIVE_INFINITY);
  const guessed = isGuessed ? guessedPlan(awaited, release) : undefined;
  const ahead = aheadCodeOf(release, edition, { awaited, refuses });
  return { awaited, ahead, refuses, guessed, moved: new Set(awaited && movedTables(awaited)) };
}

function aheadCodeOf(
  { definition, shortForm, isRollingBack }: NewestRelease,
  edition: number,
  { awaited, refuses }: Pick<FormerPlan, "awaited" | "refuses">,
): AheadCode | undefined {
  if (isRollingBack) return { mode: "RollingBack" };
  if (edition > 0 ? shortForm.isExclusive : shortForm.wasExclusiveWithoutEdition) return { mode: "Exclusive" };
  if (awaited === undefined) return undefined;
  const { movesData } = awaited;
  const mayRefuse = movesData || refuses === "all" || (refuses === "rules" && definition.callerSince !== undefined);
  return mayRefuse ? { mode: "Shared" } : undefined;
}

/** hawser 0.4.0 guessed from the number of a migration's parameters which tables it fills. */
function guessedPlan(plan: ReleasePlan, { migrations, changed }: NewestRelease): ReleasePlan {
  const guardsAll =
    plan.movesRows || migrations.some(({ up, table }) => up !== undefined && (up.length !== 1 || table in changed));
  const isGuarded = (name: string) => guardsAll || migrations.some(({ table }) => table === name);
  return { ...plan, hasVersionChanged: false, tables: new Map([...plan.tables].filter(([name]) => isGuarded(name))) };
}

function movedTables({ tables, sources, movesRows }: ReleasePlan): readonly string[] {
  return [...tables].flatMap(([name, { isNew, isReadOnly }]) =>
    (isNew ? movesRows : isReadOnly && sources.includes(name)) ? name : [],
  );
}

const REFUSALS = ["none", "rules", "all"] as const;
