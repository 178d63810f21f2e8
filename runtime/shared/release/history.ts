import type { EditionKeys } from "./old-editions.ts";
import type { ByName, StoredRecords } from "./record.ts";

/** The parts of a schema in the long form that records are made from. The generator has it loaded, and a store has it as JSON. */
export interface History extends EditionKeys {
  readonly versions: ByName<{ readonly status: string }>;
  readonly systemTables?: { readonly since: number };
  readonly types?: ByName<Definition>;
  readonly messages: ByName<ByName<Definition>>;
  readonly tables?: ByName<{ readonly tag: number; readonly row: string }>;
  readonly timers?: ByName<string | { readonly key: string }>;
  readonly shortForm?: {
    readonly formerNames?: ByName<ByName<ByName<string>>>;
    readonly migrations?: ByName<{
      readonly since: number;
      readonly table: string;
      readonly fills?: readonly string[];
    }>;
    readonly conversions?: ByName<{ readonly since: number; readonly sites?: readonly ConversionSite[] }>;
    readonly records?: StoredRecords;
    readonly checkedSince?: number;
  };
}

/** A type, message, case or field. */
export interface Definition {
  readonly since?: number;
  readonly type?: string | undefined;
  readonly unit?: string | undefined;
  readonly before?: object;
  readonly removed?: number;
  readonly dropped?: { readonly since: number; readonly value: unknown };
  /** A shared answer names the family that defines its fields, because a stored schema has them only there. */
  readonly from?: string;
  readonly struct?: ByName<Definition | string>;
  readonly fields?: ByName<Definition | string>;
  readonly cases?: ByName<Definition | string>;
}

interface ConversionSite {
  readonly owner: string;
  readonly from: readonly string[];
  readonly to: readonly string[];
}

/** The `schema` of a catalog is JSON, except that it writes NaN and infinities as YAML does. No caller needs those values. */
export function historyIn(schema: string): History {
  // The pattern matches strings first and puts them back, so that `.inf` within a text stays as it is.
  return JSON.parse(schema.replace(/("(?:[^"\\]|\\.)*")|-?\.inf|\.nan/g, (_, text) => text ?? "null"));
}

export function definitionOf(written: Definition | string): Definition {
  return typeof written === "string" ? { type: written } : written;
}

/** The oldest release that a schema still serves. */
export function oldestServed({ versions }: Pick<History, "versions">): number {
  return Object.values(versions).filter(({ status }) => status === "retired").length + 1;
}
