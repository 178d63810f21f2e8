/**
 * Checks `from`, `via` and `dropped`. In the bytes a conversion is a removed field and a new one. The history ties the two
 * together, and neither gets a default.
 */
import { didYouMean } from "../../nearest-name.ts";
import { type ConvertedFields, indexesOf, type SchemaDocument, type ShortFormRecord } from "../document.ts";
import { child } from "../schema-source.ts";
import type { Declarations, Field } from "./declarations.ts";
import type { NextRelease } from "./next-release.ts";
import {
  type DeclaredRecord,
  type DefinedFields,
  declaredRecords,
  labelOf,
  liveField,
  removalsIn,
  useKeyOf,
} from "./records.ts";
import { listOf, listText, own } from "./short-document.ts";
import { type Use, usesIn, usesInAllTables } from "./uses.ts";

interface NewSite extends ConvertedFields {
  readonly via: string;
  readonly at: string;
  readonly to: string[];
}

/** A `via` may stay in the file after its release, and never applies again. */
export function hasNewConversion({ via }: Field, { shortForm }: SchemaDocument): boolean {
  return via !== undefined && own(shortForm?.conversions, via) === undefined;
}

/** The conversions that the next release adds. */
export class DeclaredConversions {
  readonly #history: SchemaDocument;
  readonly #next: NextRelease;
  readonly #useOf: (owner: string) => Use;
  readonly #sites: NewSite[] = [];

  /** `history` has the current names. Reports problems to the file's sink. */
  constructor(history: SchemaDocument, today: Declarations, next: NextRelease) {
    this.#history = history;
    this.#next = next;
    this.#useOf = usesIn(history);
    const records = declaredRecords(history, today);
    for (const record of records)
      for (const field of record.fields) {
        if (hasNewConversion(field, history)) this.#add(record, field, field.via as string);
        else this.#checkLeftovers(record, field);
      }
    for (const record of records) for (const field of record.fields) this.#checkRename(record, field, records);
  }

  get isEmpty(): boolean {
    return this.#sites.length === 0;
  }

  computes(owner: string, field: string): boolean {
    return this.#sites.some((site) => site.owner === owner && site.to.includes(field));
  }

  reads(owner: string, field: string): boolean {
    return this.#sites.some((site) => site.owner === owner && site.from.includes(field));
  }

  /** The released conversions and the new ones. The order in the file has no effect. */
  merged(): NonNullable<ShortFormRecord["conversions"]> {
    const all = { ...this.#history.shortForm?.conversions };
    const orderOf = ({ via, owner, from }: NewSite) => `${via} ${owner} ${from}`;
    for (const { via, owner, from, to } of this.#sites.toSorted((a, b) => (orderOf(a) < orderOf(b) ? -1 : 1))) {
      const sites = [...(own(all, via)?.sites ?? []), { owner, from, to: to.toSorted() }];
      all[via] = { since: this.#next.number, sites };
    }
    return all;
  }

  /** Checks what only the complete release shows. */
  checkRelease(long: SchemaDocument): void {
    const next = this.#next;
    const migrated = migratedTables(long, next.number);
    for (const { owner, at } of this.#sites) {
      const table = [...this.#useOf(useKeyOf(owner)).tables].find((name) => migrated.includes(name));
      if (table === undefined || own(long.tables, table)?.removed !== undefined) continue;
      const message = `this release also migrates the rows of ${table}, or replaces an enum value in them`;
      next.refuse(at, message, "release and deploy one of the two changes first");
    }
    const removed = removalsIn(long)
      .filter(({ owner }) => !Object.hasOwn(next.file.imported, useKeyOf(owner)))
      .map(({ owner, name }) => labelOf(owner, name));
    for (const label of Object.keys(next.file.document.dropped ?? {}).filter((key) => !removed.includes(key))) {
      const hint = didYouMean(label, removed) ?? "delete this entry";
      next.refuse(child("/dropped", label), `${label} is not a removed field that old callers need a value for`, hint);
    }
  }

  #add(record: DeclaredRecord, field: Field, via: string): void {
    const { owner, fields } = record;
    const { name, at } = field;
    const renames = [...(this.#next.renames.get(owner) ?? [])];
    const currentName = (source: string) => renames.find(([, former]) => former === source)?.[0] ?? source;
    const from = [...new Set(listOf(field.from ?? name).map(currentName))].toSorted();
    const replaced = from.filter((source) => source === name || !fields.some((other) => other.name === source));
    const siblings = this.#sites.filter((site) => site.owner === owner);
    const site = siblings.find((other) => other.via === via && other.from.join() === from.join());
    const rival = siblings.find((other) => other !== site && replaced.some((source) => other.from.includes(source)));
    const problem = this.#fieldProblem(record, field, from) ?? this.#keyProblem(owner, replaced);
    if (problem !== undefined) this.#next.refuse(at, ...problem);
    else if (rival !== undefined) {
      const message = `${name} and ${listText(rival.to)} replace the same field, which only one down can restore`;
      this.#next.refuse(at, message, "give them the same from and via");
    } else if (site === undefined) this.#sites.push({ owner, via, at, from, to: [name] });
    else site.to.push(name);
  }

  #fieldProblem({ owner, released }: DeclaredRecord, field: Field, from: readonly string[]): Problem {
    const { name, form, fallback } = field;
    const missing = from.find((source) => liveField(released, source) === undefined);
    if (missing !== undefined) {
      const isDone = (site: ConvertedFields) =>
        site.owner === owner && site.to.includes(name) && site.from.includes(missing);
      const [via] =
        Object.entries(this.#history.shortForm?.conversions ?? {}).find(([, { sites }]) => sites?.some(isDone)) ?? [];
      if (via !== undefined)
        return [
          `${via} has converted ${labelOf(owner, missing)} already`,
          `keep the name ${via}, or remove from and via`,
        ];
      const names = Object.keys(released).filter((other) => liveField(released, other));
      const hint =
        names.length === 0
          ? "remove from and via, because no release has values here. If a server has stored some, run hawser recover with its data instead"
          : `write from with one of its fields: ${names.join(", ")}`;
      return [`the last release has no ${labelOf(owner, missing)} to convert`, hint];
    }
    const old = liveField(released, name);
    if (old === undefined)
      return fallback === undefined ? undefined : [`${name} gets its old values from via`, "remove fallback"];
    const hasOtherUnit = old.unit !== form.unit;
    if (old.type !== `${form.type}?` || hasOtherUnit) {
      const message = `${labelOf(owner, name)} needs a new name, because code for its old values would still compile`;
      const hint = `write NEW: { type: …, from: ${field.was ?? name}, via: ${field.via} } without was. A field keeps its name only if it just loses its ?`;
      return [message, hint];
    }
    return from.includes(name) ? undefined : [`${name} would lose the values that it has`, "add it to from"];
  }

  #keyProblem(owner: string, replaced: readonly string[]): Problem {
    const { keys, claims } = this.#useOf(useKeyOf(owner));
    if (claims.size > 0) return ["a claim cannot be converted, because tokens have no release", "add a new claim"];
    const tables = Object.entries(this.#history.tables ?? {}).flatMap(([name, table]) => {
      const unique = indexesOf(table).flatMap(([, index]) => (index.unique && !index.removed ? index.fields : []));
      return table.row === owner && [...table.key, ...unique].some((field) => replaced.includes(field)) ? name : [];
    });
    if (keys.size + tables.length === 0) return undefined;
    const message = `a key or a unique index of ${listText([...keys, ...tables])} cannot be converted, because two values could become one`;
    return [message, "add a field, table or timer with a new name, and fill it in a migration"];
  }

  /** If rows convert `euros` to `cents` and a command only renames it, an old caller's 5 euros are stored as 5 cents. */
  #checkRename({ owner, released }: DeclaredRecord, { name, at }: Field, records: readonly DeclaredRecord[]): void {
    const former = this.#next.renames.get(owner)?.get(name);
    if (former === undefined || this.computes(owner, name)) return;
    const typeIn = (fields: DefinedFields, field: string) => liveField(fields, field)?.type.replace(/\?$/, "");
    const alike = records.filter((other) => typeIn(other.released, former) === typeIn(released, name));
    const site = this.#sites
      .filter(({ from, to }) => from.join() === former && to.join() === name)
      .find((candidate) => alike.some((other) => other.owner === candidate.owner));
    if (site === undefined) return;
    this.#next.refuse(
      at,
      `${labelOf(owner, name)} would keep the values of ${former}, although ${site.via} converts them for ${labelOf(site.owner, name)}`,
      `write from: ${former}, via: ${site.via} in place of was. If these values are right, rename the field in another release`,
    );
  }

  #checkLeftovers({ owner, released }: DeclaredRecord, { name, at, from, via }: Field): void {
    if (via === undefined) {
      if (from !== undefined) this.#next.refuse(at, `${name} has from, so it needs via`, FROM_HINT, "H001");
      return;
    }
    const { since, sites } = own(this.#history.shortForm?.conversions, via) ?? {};
    const isItsOwn = sites?.some((site) => site.owner === owner && site.to.includes(name)) ?? liveField(released, name);
    if (!isItsOwn) this.#next.refuse(at, `${via} is a conversion of release ${since}`, "give this one a new name");
  }
}

type Problem = readonly [message: string, hint: string] | undefined;

/** The tables over which a release runs a migration step, which is also how it replaces enum values. */
function migratedTables(long: SchemaDocument, release: number): readonly string[] {
  const useOf = usesInAllTables(long);
  const migrations = Object.values(long.shortForm?.migrations ?? {}).filter(({ since }) => since === release);
  const enums = Object.entries(long.types).filter(
    ([, type]) => "enum" in type && Object.values(type.values).some(({ removed }) => removed === release),
  );
  return [...migrations.map(({ table }) => table), ...enums.flatMap(([name]) => [...useOf(name).tables])];
}

const FROM_HINT = "add via with a name for the conversion. If only the name changes, write was in place of from";
