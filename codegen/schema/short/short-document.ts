import { parseDocument } from "yaml";
import type { FieldDefinition, SchemaValue } from "../document.ts";

/** A file in the short form as it is written. It has the shape of `shortForm` in schema/meta-schema.json. */
export interface ShortDocument {
  readonly service: string;
  /** The last release. `hawser release` writes it, so that a lost or stale history is noticed. */
  readonly release?: number;
  /** The oldest release that is still served. */
  readonly oldest?: number;
  /** Only says by which rules 0.5.0 has written the log of a draft. The history records it for releases. */
  readonly edition?: number;
  /** The same as `edition: 1`. */
  readonly strict?: boolean;
  readonly imports?: Readonly<Record<string, readonly string[]>>;
  readonly caller?: string | ShortFields;
  readonly types?: Readonly<Record<string, string | ShortType>>;
  readonly tables?: Readonly<Record<string, ShortTable>>;
  readonly timers?: Readonly<Record<string, string | ShortTimer>>;
  readonly commands?: ShortCalls;
  readonly queries?: ShortCalls;
  readonly jobs?: ShortCalls;
  /** The table of each migration. */
  readonly migrations?: Readonly<Record<string, string | ShortMigration>>;
  /** By `Type.field`: the value that old callers read in a removed field. What they send there is ignored. */
  readonly dropped?: Readonly<Record<string, SchemaValue>>;
  readonly statuses?: Readonly<Record<string, number>>;
}

export interface ShortMigration {
  readonly table: string;
  /** The tables and the `table.field` that it fills. */
  readonly fills?: readonly string[];
}

export interface Renamed {
  /** The former name. `null` states that the member is new. */
  readonly was?: string | null;
}

/** The keys that a field or a named type passes on to the long form. */
export const formKeys = [
  "range",
  "length",
  "characters",
  "count",
  "finite",
  "pattern",
  "not",
  "unit",
  "scale",
  "offset",
  "encoding",
  "example",
] as const;

/** A type with its limits. */
export type Form = Pick<FieldDefinition, "type" | (typeof formKeys)[number]>;

export interface ShortField extends Omit<Form, "finite">, Renamed {
  /** Whether NaN and infinities are refused. A `number` refuses them, unless it was released with them. */
  readonly finite?: boolean;
  /** The value of a new field in old rows and calls. */
  readonly fallback?: SchemaValue;
  /** The fields of the last release from which the conversion `via` computes this field. */
  readonly from?: string | readonly string[];
  readonly via?: string;
  /** The former unit, named type or plain type of a number whose values stay right with the current one. */
  readonly sameAs?: string;
}

export type ShortFields = Readonly<Record<string, string | ShortField>>;

/** A named type. It has one of `type`, `enum`, `cases` and `fields`; only an answer may have none. */
export interface ShortType extends Partial<Omit<ShortField, "fallback" | "from" | "via">> {
  readonly enum?: readonly (string | Readonly<Record<string, ShortValue>>)[];
  readonly cases?: Readonly<Record<string, ShortFields | null>>;
  readonly fields?: ShortFields;
  readonly depth?: number;
}

export interface ShortValue extends Renamed {
  /** The value that older clients see in its place. With `null` their calls fail. */
  readonly fallback?: string | null;
  /** The removed values that become this one. */
  readonly replaces?: string | readonly string[];
}

export interface ShortTable extends Renamed {
  readonly row?: string;
  readonly fields?: ShortFields;
  readonly key?: string | readonly string[];
  readonly indexes?: Readonly<
    Record<string, string | readonly string[] | { readonly unique: string | readonly string[] }>
  >;
}

export interface ShortTimer extends Renamed, Pick<ShortField, "sameAs"> {
  readonly key: string;
}

export type ShortCalls = Readonly<Record<string, ShortCall | null>>;

export interface ShortCall extends Renamed {
  readonly args?: ShortFields;
  readonly returns?: ShortAnswer | readonly ShortAnswer[];
  readonly refuses?: ShortAnswer | readonly ShortAnswer[];
  /** The type of the rows, for a query that answers with a page of a list. */
  readonly pages?: string;
}

/** A name, fields without a name, or names with their fields. */
export type ShortAnswer = string | ShortFields | Readonly<Record<string, ShortFields | null>>;

/** The section of the short form for each family of calls. */
export const sectionOf = { command: "commands", query: "queries", work: "jobs" } as const;

/** A placeholder, because the long form requires docs everywhere. The loader treats it as no doc. */
export const noDoc = "-";

/** Whether a text is in the short form, also if its YAML has errors. */
export function isShortText(text: string): boolean {
  const document = parseDocument(text, { uniqueKeys: false });
  return document.has("service") && !document.has("protocol");
}

export function listOf<Item>(value: Item | readonly Item[] | undefined): readonly Item[] {
  return value === undefined ? [] : ([value].flat() as Item[]);
}

/** An own property. Schemas may use names such as `constructor`. */
export function own<Value>(record: Readonly<Record<string, Value>> | undefined, key: string): Value | undefined {
  return record !== undefined && Object.hasOwn(record, key) ? record[key] : undefined;
}

/** The properties among `keys` that have a value. */
export function picked<From extends object, Key extends keyof From>(
  from: From | undefined,
  ...keys: readonly Key[]
): Partial<Pick<From, Key>> {
  const entries = keys.flatMap((key) => (from?.[key] === undefined ? [] : [[key, from[key]]]));
  return Object.fromEntries(entries);
}

/** `a, b and c` */
export function listText(names: Iterable<string>): string {
  const all = [...names];
  return all.length < 2 ? all.join() : `${all.slice(0, -1).join(", ")} and ${all.at(-1)}`;
}
