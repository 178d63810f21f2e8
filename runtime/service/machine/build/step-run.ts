import { stepFailureStart } from "../../../protocol/shared/old-protocols/error-texts.ts";
import { textOfThrown } from "../../../protocol/shared/thrown-text.ts";
import { withoutRemoved } from "../../../wire/json/converted-values.ts";
import { ConversionError } from "../conversions/conversion-error.ts";
import { existsIn } from "../definition.ts";
import { isSameValue } from "../messages/same-value.ts";
import type { BuildContext } from "../service-code.ts";
import type { TreeKey } from "../tables/keys.ts";
import type { RowText } from "../tables/row-text.ts";
import { type Row, rowIn, type StoredTable } from "../tables/stored-table.ts";
import type { Transactions } from "../transactions/transactions.ts";
import { lineOfFault } from "../upgrades/findings.ts";
import { rewrittenRow, storedRowName } from "../upgrades/row-fit.ts";
import type { Draft } from "./draft.ts";
import { type BuildStep, removesData, type Stage } from "./plan.ts";
import { RowFields } from "./row-fields.ts";
import { StepGuard } from "./step-guard.ts";

/** The row that a step is being called with. */
export interface OwnRow {
  readonly key: TreeKey;
  readonly text: RowText;
  readonly stored: ReturnType<StoredTable["decodeStored"]>;
  /** Whether the table has had a row at this key. A table that is rebuilt gets the old row only if the step needs it there. */
  isInTable: boolean;
  /** Whether the step has given all new fields. */
  isGiven: boolean;
}

/** Calls one migration step with the rows of its table. */
export class StepRun {
  readonly table: StoredTable;
  readonly counts: { readonly name: string; rowsRead: number; rowsChanged: number };
  /** The new fields of the table's rows, at the top or within. */
  readonly addedNames: readonly string[];
  own: OwnRow | undefined;
  /** Without the jobs of `changed`, each of which reports a true change. */
  keylessJobCount = 0;
  readonly #draft: Draft;
  readonly #calls: Transactions;
  readonly #stage: Stage;
  readonly #step: BuildStep;
  readonly #oldView: (row: Row) => Row;
  readonly #missingIn: (row: Row) => string | undefined;
  readonly #forgottenIn: ((old: Row, row: Row) => string | undefined) | undefined;
  /** For each table that the upgrade adds: finds the first field that a row does not give. */
  readonly #missingInNew = new Map<StoredTable, (row: Row) => string | undefined>();
  /** The new fields that keep their fallbacks unless the step gives them. */
  readonly #unlisted: readonly string[];
  /** Why the step must say what becomes of each row. */
  readonly #duty: string | undefined;

  constructor(draft: Draft, calls: Transactions, stage: Stage, step: BuildStep, isUpgrade: boolean) {
    const { definition } = calls.code;
    const fields = new RowFields(definition, step.table);
    // What a rollback forgets shows when it upgrades again.
    const isBound = isUpgrade && !step.isImplicit && existsIn(stage.to, step.table);
    const wanted = isBound ? fields.added(stage.from, stage.to, step.fills) : [];
    this.table = draft.database.table(step.table.name);
    this.counts = { name: step.name, rowsRead: 0, rowsChanged: 0 };
    this.addedNames = fields.added(stage.from, stage.to).map(({ name }) => name);
    this.#draft = draft;
    this.#calls = calls;
    this.#stage = stage;
    this.#step = step;
    this.#oldView = fields.viewIn(stage.from);
    this.#unlisted = isBound ? fields.unlisted(stage.from, stage.to, step.fills) : [];
    this.#missingIn = fields.missingOf(wanted);
    this.#forgottenIn = isBound ? fields.forgottenOf(stage.from, stage.to) : undefined;
    for (const table of isUpgrade ? draft.database.stored : []) {
      if (table.definition.since !== stage.to) continue;
      const ofNew = new RowFields(definition, table.definition);
      this.#missingInNew.set(table, ofNew.missingOf(ofNew.added(NO_VERSION, stage.to, step.fills)));
    }
    if (wanted[0] !== undefined) this.#duty = `${wanted[0].name} would not be filled`;
    else if (isBound && removesData(definition, stage))
      this.#duty = "its release removes data that it may have to move";
    else if (isUpgrade && !existsIn(stage.to, step.table)) this.#duty = "the row would be lost with its table";
  }

  rows(): Iterable<[TreeKey, RowText]> {
    return this.#step.rebuilds ? this.#draft.empty(this.table) : this.table.rows.tree.walk();
  }

  /** Throws if the step fails, or would lose something. */
  call(key: TreeKey, walked: RowText, context: BuildContext): void {
    const { table, counts } = this;
    const { database } = this.#draft;
    const { rebuilds } = this.#step;
    // An earlier call may have changed a row of a table that keeps its fields.
    const text = rebuilds ? walked : table.rows.get(key);
    if (text === undefined) return;
    const { changeCount } = database;
    let isDeleted = false;
    try {
      const stored = table.decodeStored(text);
      if (rebuilds) this.#draft.uncount(table, text, rowIn(stored.message));
      this.own = { key, text, stored, isInTable: !rebuilds, isGiven: false };
      // The handler `changed` must get the old row as `before`.
      if (table.isFollowed) this.placeOldRow();
      const { keylessJobCount } = this.#calls.actions;
      isDeleted = this.#run(this.own, context) === null;
      this.keylessJobCount += this.#calls.actions.keylessJobCount - keylessJobCount;
      if (this.#restoresFields && table.isFollowed) this.#draft.checkChange = this.#refuseOldTables;
      this.#calls.followChanges(context, this.#demandChoice);
      database.rethrowClosed();
    } catch (thrown) {
      throw this.failure(text, thrown);
    } finally {
      this.own = undefined;
      database.guard = undefined;
      this.#draft.checkChange = undefined;
    }
    counts.rowsRead += 1;
    if (database.changeCount > changeCount || isDeleted) counts.rowsChanged += 1;
  }

  failure(text: RowText, thrown: unknown): Error {
    const cause = this.#draft.database.forgetClosed() ?? thrown;
    const start = stepFailureStart(this.#step.name, storedRowName(this.table, text));
    // A release cannot both migrate and convert a table, so a `down` gets this error only for a removed field.
    const lacksField = cause instanceof ConversionError && this.#restoresFields;
    const problem = lacksField
      ? `release ${this.#stage.to} needs ${this.addedNames.join(" and ")}: return the row with the removed fields`
      : textOfThrown(cause) + lineOfFault(cause);
    return new Error(start + problem, { cause });
  }

  get #restoresFields(): boolean {
    return this.#stage.to < this.#stage.from && this.addedNames.length > 0;
  }

  /** The row as the previous release has stored it. */
  oldRow({ text }: OwnRow): Row {
    return this.#oldView(this.table.decode(text));
  }

  /** Lets the table treat the step's own row like any other, for `patch` and `delete`. */
  placeOldRow(): void {
    const own = this.own as OwnRow;
    if (!own.isInTable) this.table.replace(own.key, undefined, own.text, undefined, undefined, own.stored.version);
    own.isInTable = true;
  }

  /** Fails the build unless the first write of the step's own row has each new field, and each that has had a value. */
  checkGiven(row: Row): void {
    const own = this.own as OwnRow;
    if (own.isGiven) return;
    own.isGiven = true;
    const missing = this.#missingIn(row);
    if (missing !== undefined) throw this.#notGiven(missing);
    const forgotten = this.#forgottenIn?.(rowIn(own.stored.message), row);
    if (forgotten === undefined) return;
    const problem = `it leaves out ${forgotten}, whose value would be lost: spread the old row, or give that field as undefined`;
    throw this.#draft.database.failCall(new Error(problem));
  }

  #notGiven(field: string): Error {
    const cure = this.#step.returnsRow ? ", or list the fields that it fills in fills" : "";
    return this.#draft.database.failCall(
      new Error(`it gives no ${field}: give each new field, even as undefined${cure}`),
    );
  }

  /** Returns the step's result. */
  #run(own: OwnRow, context: BuildContext): unknown {
    const { table } = this;
    const { database } = this.#draft;
    const { handler, returnsRow, isImplicit } = this.#step;
    let isWritten = false;
    const guard = new StepGuard(table, own.key, own.text, (target, _key, _text, given) => {
      const missing = this.#missingInNew.get(target)?.(given);
      if (missing !== undefined) throw this.#notGiven(`${target.definition.name}.${missing}`);
      if (target !== table) return;
      this.checkGiven(given);
      isWritten = true;
      own.isInTable = true;
    });
    database.guard = guard;
    const argument = this.#oldView(rowIn(own.stored.message));
    const result = isImplicit ? undefined : this.#calls.call(handler, argument, { ...context, id: context.newId() });
    database.rethrowClosed();
    const left = own.isInTable ? table.rows.get(own.key) : undefined;
    const isSettled = isWritten || (own.isInTable && left === undefined);
    const isKept = existsIn(this.#stage.to, table.definition);
    if (returnsRow && result === null) {
      if (isWritten && left !== undefined) throw new Error(`it writes its row, and then returns null: ${ONLY_ONE}`);
      database.deleteAt(table, own.key);
    } else if (returnsRow && typeof result === "object" && isKept) {
      // An arrow function without braces returns that result.
      if (guard.foreign?.row === result)
        throw new Error(`it returns the result of ${guard.foreign.table.definition.name}.patch: return its own row`);
      const action = isWritten ? "writes" : "deletes";
      database.put(table, this.#withNewValues(this.#withFallbacks(result as Row, own)));
      if (isSettled && table.rows.get(own.key) !== left)
        throw new Error(`it ${action} its row, and then returns another: ${ONLY_ONE}`);
    } else if (!isSettled && (isKept || !guard.hasPut)) this.#keep(own, argument, isKept);
    database.guard = undefined;
    return result;
  }

  /** The step has said nothing of its own row. */
  #keep(own: OwnRow, argument: Row, isKept: boolean): void {
    const { database } = this.#draft;
    const { rebuilds, replacesValues, returnsRow } = this.#step;
    if (this.#duty !== undefined) {
      const ofKept = returnsRow
        ? "return the new row, even if it is unchanged, or null"
        : "put the new row, or delete it";
      throw new Error(`${this.#duty}: ${isKept ? ofKept : "put a copy into another table, or delete it"}`);
    }
    if (returnsRow && isKept && !isSameValue(argument, this.oldRow(own)))
      throw new Error("it changes its argument and returns nothing, so the change would be lost: return the row");
    if (!rebuilds && !(replacesValues && isKept)) return;
    const { changeCount } = database;
    // The step may have changed its argument.
    const row = rewrittenRow(this.table, this.table.decodeStored(own.text), this.#stage.to);
    database.put(this.table, this.#withNewValues(row));
    if (!replacesValues) database.changeCount = changeCount;
  }

  #withFallbacks(row: Row, { stored }: OwnRow): Row {
    if (this.#unlisted.length === 0) return row;
    const fallbacks = rowIn(stored.message);
    return { ...row, ...Object.fromEntries(this.#unlisted.map((name) => [name, row[name] ?? fallbacks[name]])) };
  }

  #withNewValues(row: Row): Row {
    const { removals } = this.#draft.database.definition;
    if (!this.#step.replacesValues || removals === undefined) return row;
    const message = { type: this.table.definition.message, row };
    return withoutRemoved(message, removals, "row", { fields: 0, values: this.#stage.to }).row;
  }

  /** Upgrading again would repair what the handler derives from fallbacks, so the comparison could not show it. */
  readonly #refuseOldTables = ({ definition, isSystem }: StoredTable): void => {
    if (isSystem || !existsIn(this.#stage.to, definition)) return;
    const { name } = this.table.definition;
    const problem = `changed.${name} does not know the restored ${this.addedNames.join(" and ")}, and would write ${definition.name} from fallbacks`;
    const advice = `build this release again with changed: { ${name}: "skip" }, and let down correct that table if it must`;
    throw this.#draft.database.failCall(new Error(`${problem}: ${advice}`));
  };

  /** Only the author knows whether a total has counted a row already. */
  readonly #demandChoice = (table: string): void => {
    if (this.#step.isImplicit || this.#stage.changed[table] !== undefined) return;
    const choice = `changed: { ${table}: "skip" }`;
    const advice = `write ${choice} beside up if what that handler keeps is right already, or "run" if it must see the migration`;
    throw new Error(`it changes ${table}, so changed.${table} could count a row twice: ${advice}`);
  };
}

/** Each field is new when compared with this version. */
const NO_VERSION = 0;
const ONLY_ONE = "do only one of the two";
