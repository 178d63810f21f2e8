/** Converts between the rows that handlers see and the rows of one release, which exports and imports have. */
import { converted } from "../../../wire/json/converted-values.ts";
import type { JsonRecordShape, JsonShapes } from "../../../wire/json/shapes.ts";
import { WireError } from "../../../wire/wire-error.ts";
import { type FamilyCodec, isConverted, type ServiceDefinition, type TableDefinition } from "../definition.ts";
import { tableRowsOf } from "../inspection/row-shapes.ts";
import { stateJsonOf } from "../inspection/state-json.ts";
import { type Row, rowIn } from "../tables/stored-table.ts";
import { fieldsLost, firstLost } from "../upgrades/lost-fields.ts";
import { rowName } from "../upgrades/row-fit.ts";
import { ConversionError } from "./conversion-error.ts";
import type { Fields } from "./field-converter.ts";
import type { ConversionSite } from "./plan.ts";

export class ReleaseRows {
  readonly #definition: ServiceDefinition;
  readonly #table: TableDefinition;
  readonly #codec: FamilyCodec;
  readonly #plain: FamilyCodec;
  /** The conversions of the releases that convert this table, oldest first. */
  readonly #sites: readonly ConversionSite[];

  constructor(definition: ServiceDefinition, table: TableDefinition) {
    this.#definition = definition;
    this.#table = table;
    this.#codec = definition.codecs.row as FamilyCodec;
    this.#plain = this.#codec.unconverted ?? this.#codec;
    this.#sites = (definition.conversionPlan?.converted ?? [])
      .filter(({ since }) => this.converts(since - 1, since))
      .toSorted((a, b) => a.since - b.since);
  }

  /** Whether this code has both releases, and a conversion of the table lies between them. */
  converts(first: number, second: number): boolean {
    const { versions } = this.#definition;
    const older = Math.min(first, second);
    if (!versions.includes(first) || !versions.includes(second) || older < this.#table.since) return false;
    return isConverted(this.#definition, "row", this.#table.message, older, Math.max(first, second));
  }

  /** A stored row with the values that it has in a release. It may also have fields of other releases. */
  exported(frame: Uint8Array, release: number): Row {
    const { version, message } = this.#codec.decodeUpTo?.(frame, release) ?? this.#codec.decode(frame);
    if (version <= release) return rowIn(message);
    return rowIn(this.#plain.decode(this.#codec.encode(this.#codec.decode(frame).message, release)).message);
  }

  /** The first of these releases that has the row's converted fields. Throws if none has. */
  releaseOf(row: Row, releases: readonly [number, ...number[]]): number {
    const release = releases.find((candidate) => this.#foreignField(row, candidate) === undefined);
    if (release !== undefined) return release;
    const { field, home } = this.#foreignField(row, releases[0]) as ForeignField;
    throw new Error(
      `${this.#nameOf(row)} has ${field}, which version ${releases[0]} lacks. ` +
        `If it is a row of version ${home}, give --rows-version ${home}, or in a test { version: ${home} }`,
    );
  }

  /** The frame of a row of this release. Throws if the row does not fit. */
  #frameOf(row: Row, release: number): Uint8Array {
    const frame = this.#plain.encode(this.#messageOf(row), release);
    const lacking = fieldsLost(this.#definition, this.#table, release, this.#definition.versions);
    const lost = firstLost(lacking, row, rowIn(this.#plain.decode(frame).message));
    if (lost === undefined) return frame;
    throw new Error(`${this.#nameOf(row)} would lose its ${lost}, because version ${release} has no place for it`);
  }

  /** A row of `release` as handlers see it, for a table in the release `target`. Throws if a value would be lost. */
  imported(row: Row, release: number, target: number, { mayRound }: { readonly mayRound?: boolean } = {}): Row {
    if (this.#sites.length === 0) return row;
    try {
      if (this.#sites.every(({ since }) => since <= release)) {
        this.#plain.encode(this.#messageOf(row), release);
        return row;
      }
      this.#refuseRemovedValues(row, release, target);
      const frame = this.#frameOf(row, release);
      const raised = rowIn(this.#codec.decode(frame).message);
      const rounding = mayRound ? undefined : this.#codec.rounding?.(frame);
      if (rounding !== undefined) throw new Error(`${this.#nameOf(row)} would lose a value: ${rounding}`);
      return this.#mapRecords(raised, (fields, record) => {
        for (const field of Object.keys(fields)) if (this.#removalOf(record, field) <= target) delete fields[field];
      });
    } catch (cause) {
      throw this.#explained(cause, row, release);
    }
  }

  /** The fields that a file of `release` gives no value in `target`, if it lacks these columns. */
  absentFields(columns: readonly string[], release: number, target: number): readonly string[] {
    if (this.#definition.conversionPlan === undefined) return columns;
    const record = tableRowsOf(this.#shapes)?.[this.#table.name] ?? "";
    const absent = new Set(columns);
    for (const { from, to } of this.#sites.filter((site) => site.record === record && release < site.since)) {
      const lacksSource = from.some((field) => absent.has(field));
      for (const field of to) absent[lacksSource ? "add" : "delete"](field);
    }
    return [...absent].filter((field) => target < this.#removalOf(record, field));
  }

  /** The conversions up to `release` of which a row shows no trace, so that it may as well be from before them. */
  undetectable(row: Row, release: number): readonly string[] {
    const names: string[] = [];
    this.#visitSites(row, ({ since, via, to, skipsAbsent, from }, fields) => {
      const staysAbsent = skipsAbsent && from.every((field) => fields[field] === undefined);
      if (since <= release && !staysAbsent && to.every((field) => fields[field] === undefined))
        names.push(`conversions.${via}`);
    });
    return names;
  }

  #explained(cause: unknown, row: Row, release: number): unknown {
    if (cause instanceof ConversionError)
      return new Error(`${this.#nameOf(row)} cannot be converted from version ${release}: ${cause.reason}`, { cause });
    if (!(cause instanceof WireError)) return cause;
    const path = cause.path.replace(`${this.#table.message}.row`, this.#table.name);
    const advice =
      cause.code === "ERR_WIRE_NOT_IN_VERSION" ? `. If the row is not of version ${release}, give --rows-version` : "";
    return new Error(`${path}: ${cause.problem}${advice}`, { cause });
  }

  #foreignField(row: Row, release: number): ForeignField | undefined {
    let found: ForeignField | undefined;
    this.#visitSites(row, ({ since, from, to, replaced }, fields) => {
      const isLater = release < since;
      const foreign = isLater
        ? to.filter((name) => !from.includes(name))
        : replaced.filter((name) => !to.includes(name));
      const field = foreign.find((name) => fields[name] !== undefined);
      const home = isLater ? since : since - 1;
      const isFarther = found === undefined || Math.abs(home - release) > Math.abs(found.home - release);
      if (field !== undefined && isFarther) found = { field, home };
    });
    return found;
  }

  /** A file is like an old caller: it may lose a value only if the schema lists the field as dropped. */
  #refuseRemovedValues(row: Row, release: number, target: number): void {
    this.#mapRecords(row, (fields, record) => {
      const given = new Set(Object.keys(fields).filter((field) => fields[field] !== undefined));
      for (const site of this.#sites) {
        if (site.record !== record || site.since <= release || !site.replaced.some((name) => given.has(name))) continue;
        for (const field of site.replaced) given.delete(field);
        for (const field of site.to) given.add(field);
      }
      for (const field of given) {
        const since = this.#removalOf(record, field);
        const site = this.#definition.conversionPlan?.removed.find(
          (other) => other.record === record && other.field === field,
        );
        if (since > target || site?.dropped !== undefined) continue;
        const cure = site === undefined ? "leave the field out" : `list ${record}.${field} as dropped in the schema`;
        throw new Error(`${this.#nameOf(row)} would lose its ${field}, which version ${since} has removed: ${cure}`);
      }
    });
  }

  #visitSites(row: Row, visit: (site: ConversionSite, fields: Fields) => void): void {
    if (this.#sites.length === 0) return;
    this.#mapRecords(row, (fields, record) => {
      for (const site of this.#sites) if (site.record === record) visit(site, fields);
    });
  }

  /** Copies a row. `edit` gets the copy of each record in it, with the name of its type. */
  #mapRecords(row: Row, edit: (fields: Fields, record: string) => void): Row {
    const record = (fields: object, name: string) => {
      const copy = { ...fields };
      edit(copy, name);
      return copy;
    };
    return rowIn(converted(this.#messageOf(row), this.#shapes, "RowMessage", { record }));
  }

  #removalOf(record: string, field: string): number {
    const { fields } = this.#shapes[record] as JsonRecordShape;
    return fields.find(({ name }) => name === field)?.versions?.removed ?? Number.POSITIVE_INFINITY;
  }

  #messageOf(row: Row) {
    return { type: this.#table.message, row };
  }

  #nameOf(row: Row): string {
    return rowName({ definition: this.#table }, row);
  }

  get #shapes(): JsonShapes {
    return stateJsonOf(this.#definition).shapes;
  }
}

/** A field that a release lacks, and the nearest release that has it. */
interface ForeignField {
  readonly field: string;
  readonly home: number;
}
