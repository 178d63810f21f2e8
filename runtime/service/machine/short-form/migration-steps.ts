import { refusePromise } from "../../../protocol/replicated/application-bytes.ts";
import { InvalidArgumentError } from "../../../protocol/shared/errors.ts";
import { checkKeys, describe } from "../../../shared/shell/check-options.ts";
import { withoutRemoved, withRemovedFields } from "../../../wire/json/converted-values.ts";
import { withTraits } from "../calls/handler-table.ts";
import { checkChoices } from "../check-service.ts";
import {
  existsIn,
  type FamilyCodec,
  isConverted,
  type ServiceDefinition,
  type TableDefinition,
} from "../definition.ts";
import type { Context } from "../service-code.ts";
import { keyPartsOf, type Row, rowIn } from "../tables/stored-table.ts";
import type { ShortForm } from "./short-handlers.ts";

type Step = (row: Row, context: Context) => unknown;

/** A migration of the schema with its handler. */
export type OwnMigration = ShortForm["migrations"][number] & {
  readonly up?: Step;
  readonly down?: Step;
  readonly changed?: Readonly<Record<string, unknown>>;
};

interface Steps {
  readonly up: Record<string, Step>;
  down: Record<string, Step> | undefined;
  readonly changed: Record<string, unknown>;
}

/**
 * The `migrations` of an ordinary service, by release: the author's own steps in their order, then the steps that need no
 * code.
 */
export function migrationsOf(
  definition: ServiceDefinition,
  shortForm: ShortForm,
  given: Readonly<Record<string, unknown>>,
): Readonly<Record<number, Steps>> {
  const releases: Record<number, Steps> = {};
  const stepsOf = (release: number) => (releases[release] ??= { up: {}, down: {}, changed: {} });
  const tableNamed = (name: string) => definition.tables.find((one) => one.name === name) as TableDefinition;
  const rows = new Rows(definition, shortForm);
  for (const migration of ownMigrations(shortForm, given)) {
    const { name, since, up, down, fills } = migration;
    const [table, steps] = [tableNamed(migration.table), stepsOf(since)];
    const replacesValues = shortForm.replacedRows.some((one) => one.table === table.name && one.since === since);
    const traits = { name: `migrations.${name}`, returnsRow: true };
    addChoices(definition, steps.changed, migration);
    const isNew = !existsIn(since - 1, table);
    if (up !== undefined && isNew && !migration.isDropped)
      throw new InvalidArgumentError(
        `migrations.${name} has an up that would never run, because the table ${table.name} is new: delete it, and move its code to a migration of the table that has the rows`,
      );
    if (up !== undefined && !isNew)
      steps.up[table.name] = withTraits(rows.step(table, up, since), { ...traits, fills, replacesValues });
    // One migration without `down` prevents the rollback of its whole release.
    if (down === undefined) steps.down = undefined;
    else if (steps.down && existsIn(since, table))
      steps.down[table.name] = withTraits(rows.step(table, down, since - 1), {
        ...traits,
        name: `${traits.name}.down`,
      });
  }
  for (const { table: name, since } of shortForm.replacedRows) {
    const table = tableNamed(name);
    if (existsIn(since - 1, table) && existsIn(since, table))
      stepsOf(since).up[name] ??= withTraits(rows.step(table, undefined, since), {
        isImplicit: true,
        replacesValues: true,
      });
  }
  // In the log of 0.5.0 a step has deleted these rows.
  for (const table of definition.tables) {
    const remove: Step = (row, { tables }) => tables[table.name]?.delete(...keyPartsOf(table, row));
    if (table.removed !== undefined && table.removed > (definition.versions[0] ?? 1))
      stepsOf(table.removed).up[table.name] ??= withTraits(remove, { isImplicit: true });
  }
  return releases;
}

function addChoices(
  definition: ServiceDefinition,
  choices: Steps["changed"],
  { name, changed = {} }: OwnMigration,
): void {
  checkChoices(definition, `migrations.${name}.changed`, changed);
  for (const [table, choice] of Object.entries(changed)) {
    if ((choices[table] ?? choice) !== choice)
      throw new InvalidArgumentError(
        `migrations.${name}.changed.${table} is ${describe(choice)}, but another migration of its release says the opposite`,
      );
    choices[table] = choice;
  }
}

/** Throws `InvalidArgumentError` unless there is exactly one handler for each migration of the schema. */
export function ownMigrations(
  { migrations }: ShortForm,
  given: Readonly<Record<string, unknown>>,
): readonly OwnMigration[] {
  const order = Object.keys(given);
  const unknown = order.find((name) => !migrations.some((one) => one.name === name && !one.isDropped));
  if (unknown !== undefined)
    throw new InvalidArgumentError(
      `migrations.${unknown} is not in the generated code: generate again if you have added it, or delete the handler if oldest has retired its release`,
    );
  const sorted = migrations.toSorted((a, b) => order.indexOf(a.name) - order.indexOf(b.name));
  return sorted.map((migration) => {
    const { name, since, isDropped } = migration;
    const refuse = () => {
      throw new Error(`this code no longer has the migration ${name}: deploy release ${since} first`);
    };
    const handler = isDropped ? refuse : given[name];
    if (handler === undefined) throw new InvalidArgumentError(`the handler migrations.${name} is missing`);
    const steps = typeof handler === "function" ? { up: handler } : (handler as object);
    checkKeys(steps, ["up", "down", "changed"], `migrations.${name}`);
    for (const [way, step] of Object.entries(steps)) {
      if (way !== "changed" && typeof step !== "function")
        throw new InvalidArgumentError(`migrations.${name}.${way} is ${describe(step)}, it must be a function`);
    }
    const { up, down, changed } = steps as Required<OwnMigration>;
    return { ...migration, up, down, changed };
  });
}

class Rows {
  readonly #definition: ServiceDefinition;
  readonly #codec: FamilyCodec | undefined;
  readonly #shortForm: ShortForm;

  constructor(definition: ServiceDefinition, shortForm: ShortForm) {
    this.#definition = definition;
    this.#codec = definition.codecs.row;
    this.#shortForm = shortForm;
  }

  /** A step that stores what `convert` returns as a row of `release`, without the values that this release has replaced. */
  step(table: TableDefinition, convert: Step | undefined, release: number): Step {
    const { removals, replacedRows } = this.#shortForm;
    // The step expects the rows of its own release, and the codec gives only converted ones.
    if (isConverted(this.#definition, "row", table.message, release))
      return () => {
        throw new Error(`a later release converts the rows of ${table.name}: deploy release ${release} first`);
      };
    const hasReplaced = replacedRows.some((one) => one.table === table.name && one.since === release);
    return (given, context) => {
      // A build stores the result itself. Only the batches that 0.5.0 has begun lack `before`.
      if (Object.hasOwn(context, "before")) return convert?.(given, context);
      const whole = { type: table.message, row: given };
      const returned = convert?.(rowIn(removals ? withRemovedFields(whole, removals, "row", 0) : whole), context);
      refusePromise(returned, "a migration");
      const stored = context.tables[table.name];
      // The result of `delete` is a boolean.
      const row = typeof returned === "object" ? returned : hasReplaced && stored?.get(...keyPartsOf(table, given));
      if (!row || this.#codec === undefined) return undefined;
      const message = { type: table.message, row };
      const replaced = removals ? withoutRemoved(message, removals, "row", { fields: 0, values: release }) : message;
      // The decoder adds the fields of later releases, which an older migration does not know.
      stored?.put<never>(rowIn(this.#codec.decode(this.#codec.encode(replaced, release)).message));
      return undefined;
    };
  }
}
