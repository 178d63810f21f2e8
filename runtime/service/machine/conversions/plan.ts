import type { RemovedFields } from "../../../protocol/shared/removed-fields.ts";
import type { JsonShapes } from "../../../wire/json/shapes.ts";

/** For generated code: the fields that a short-form service has converted or removed in the releases that it serves. */
export interface ConversionPlan {
  readonly converted: readonly ConversionSite[];
  readonly removed: readonly RemovalSite[];
  /** The release that has removed each call or table, by the name of its record. */
  readonly removedMessages: Readonly<Record<string, number>>;
  /** Replaces that of the definition, which holds for code without the author's functions. */
  readonly removedFields: Readonly<Record<string, Readonly<Record<string, RemovedFields>>>>;
  /** The shapes through which each family reaches the sites, with the lifetimes of their fields. */
  readonly shapes: JsonShapes;
  /** The complete shapes of the converted records, in the releases before and after each conversion. */
  readonly shapesIn: Readonly<Record<number, JsonShapes>>;
}

/** For generated code: the fields of one record that one call of the conversion `via` reads and computes. */
export interface ConversionSite {
  readonly record: string;
  readonly since: number;
  readonly via: string;
  readonly from: readonly string[];
  readonly to: readonly string[];
  /** The release removes these source fields or computes them again, so `down` must return them. */
  readonly replaced: readonly string[];
  /** The name under which the functions know each field. */
  readonly keys: Readonly<Record<string, string>>;
  /** One optional field becomes another, so the functions are not called without a value. */
  readonly skipsAbsent: boolean;
}

/** For generated code: a removed field that no conversion reads. */
export interface RemovalSite {
  readonly record: string;
  readonly since: number;
  readonly field: string;
  readonly isOptional: boolean;
  /** Present if the schema allows old callers to lose the field, and to read this value. */
  readonly dropped?: { readonly value: unknown };
  /** What old callers read if 0.5.0 has run this release as a draft without an edition. */
  readonly placeholder?: { readonly value: unknown };
}
