/** Says which fields the rows of a table have in a version of the schema, at any depth. */
import { converted } from "../../../wire/json/converted-values.ts";
import type { JsonField, JsonRecordShape, JsonShapes } from "../../../wire/json/shapes.ts";
import { existsIn, type ServiceDefinition, type TableDefinition } from "../definition.ts";
import { fieldsIn, resolved } from "../inspection/row-shapes.ts";
import { stateJsonOf } from "../inspection/state-json.ts";
import type { Row } from "../tables/stored-table.ts";

export class RowFields {
  readonly #table: TableDefinition;
  readonly #shapes: JsonShapes;
  readonly #topFields: readonly JsonField[];
  /** A conversion reads or computes these, so they are neither lost nor left to a step. */
  readonly #converted: ReadonlySet<JsonField>;

  constructor(definition: ServiceDefinition, table: TableDefinition) {
    const { shapes } = stateJsonOf(definition);
    const [row] = (shapes[table.message] as JsonRecordShape).fields as [JsonField];
    this.#table = table;
    this.#shapes = shapes;
    this.#topFields = (resolved(row.shape, shapes) as JsonRecordShape).fields;
    this.#converted = new Set(
      definition.conversionPlan?.converted.flatMap(({ record, from, to, since }) =>
        this.#fieldsOf(record).filter(
          ({ name, versions }) =>
            (to.includes(name) && versions?.since === since) || (from.includes(name) && versions?.removed === since),
        ),
      ),
    );
  }

  /** The fields that rows have in `to`, and lack in `from`. `fills` limits them to the tables and fields that it names. */
  added(from: number, to: number, fills: readonly string[] = [this.#table.name]): readonly JsonField[] {
    const { name: table } = this.#table;
    const isListed = ({ name }: JsonField) => fills.includes(table) || fills.includes(`${table}.${name}`);
    const isNew = ({ versions }: JsonField) => !existsIn(from, versions ?? {});
    const fields = fieldsIn({ kind: "record", fields: this.#topFields.filter(isListed) }, this.#shapes, isNew);
    return fields.filter((field) => isNew(field) && existsIn(to, field.versions ?? {}) && !this.#converted.has(field));
  }

  /** The names of the new fields at the top of a row that `fills` leaves out. */
  unlisted(from: number, to: number, fills: readonly string[] | undefined): readonly string[] {
    const listed = this.added(from, to, fills);
    const isUnlisted = (field: JsonField) => this.#topFields.includes(field) && !listed.includes(field);
    return this.added(from, to).flatMap((field) => (isUnlisted(field) ? [field.name] : []));
  }

  /** Returns a function that removes from a decoded row the fields of other versions, which have only fallbacks. */
  viewIn(version: number): (row: Row) => Row {
    const belongs = (field: JsonField) => existsIn(version, field.versions ?? {}) || this.#converted.has(field);
    const all = fieldsIn({ kind: "record", fields: this.#topFields }, this.#shapes);
    if (all.every(belongs)) return (row) => row;
    const hiddenIn = cached((fields) => {
      const names = fields.filter(belongs).map(({ name }) => name);
      return fields.map(({ name }) => name).filter((name) => !names.includes(name));
    });
    const isFlat = all.every((field) => belongs(field) || this.#topFields.includes(field)) && !this.#isRecursive;
    return this.#mapping(isFlat, (record, fields) => {
      const hidden = hiddenIn(fields);
      const copy: Record<string, unknown> = {};
      for (const name in record) if (!hidden.includes(name)) copy[name] = record[name];
      return copy;
    });
  }

  /** Returns a function that finds the first of these fields which a row does not give. */
  missingOf(wanted: readonly JsonField[]): (row: Row) => string | undefined {
    let missing: string | undefined;
    const visit = this.#visiting(wanted, (record, { name }) => {
      if (!(name in record)) missing ??= name;
    });
    return (row) => {
      missing = undefined;
      visit(row);
      return missing;
    };
  }

  /** Returns a function that finds an optional field of both versions which has a value in the old row, and which the new row leaves out. */
  forgottenOf(from: number, to: number): (old: Row, row: Row) => string | undefined {
    const kept = fieldsIn({ kind: "record", fields: this.#topFields }, this.#shapes).filter(
      ({ isOptional, versions = {} }) => isOptional && existsIn(from, versions) && existsIn(to, versions),
    );
    const leftOut = new Set<JsonField>();
    let forgotten: string | undefined;
    const visitNew = this.#visiting(kept, (record, field) => {
      if (!(field.name in record)) leftOut.add(field);
    });
    const visitOld = this.#visiting(kept, (record, field) => {
      if (leftOut.has(field) && record[field.name] !== undefined) forgotten ??= field.name;
    });
    return (old, row) => {
      forgotten = undefined;
      visitNew(row);
      if (leftOut.size === 0) return undefined;
      visitOld(old);
      leftOut.clear();
      return forgotten;
    };
  }

  /** Returns a function that calls `visit` for each of these fields in each record of a row. */
  #visiting(wanted: readonly JsonField[], visit: (record: Row, field: JsonField) => void): (row: Row) => void {
    const wantedIn = cached((fields) => fields.filter((field) => wanted.includes(field)));
    const isFlat = wanted.every((field) => this.#topFields.includes(field)) && !this.#isRecursive;
    return this.#mapping(isFlat, (record, fields) => {
      for (const field of wantedIn(fields)) visit(record, field);
      return isFlat ? record : { ...record };
    });
  }

  /** Whether a row can contain another record of its own type. */
  get #isRecursive(): boolean {
    const [first] = this.#topFields;
    return this.#topFields.some(({ shape }) => fieldsIn(shape, this.#shapes).includes(first as JsonField));
  }

  /** `isFlat` skips the walk through the row, which takes longer than most steps. */
  #mapping(isFlat: boolean, map: (record: Row, fields: readonly JsonField[]) => Row): (row: Row) => Row {
    if (isFlat) return (row) => map(row, this.#topFields);
    const record = (value: object, type: string) => map(value as Row, this.#fieldsOf(type));
    return (row) => converted({ row }, this.#shapes, this.#table.message, { record }).row;
  }

  #fieldsOf(type: string): readonly JsonField[] {
    const shape = this.#shapes[type];
    return shape?.kind === "record" ? shape.fields : NO_FIELDS;
  }
}

function cached<Value>(compute: (fields: readonly JsonField[]) => Value): typeof compute {
  const known = new Map<readonly JsonField[], Value>();
  return (fields) => known.getOrInsertComputed(fields, compute);
}

const NO_FIELDS: readonly JsonField[] = [];
