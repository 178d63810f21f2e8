/** Finds the generated records in which a short-form service converts or removes fields. */
import { type JsonRecord, recordsOf } from "../../../json/records.ts";
import type { Model } from "../../../model/model.ts";
import type { ConvertedFields, SchemaDocument } from "../../../schema/document.ts";
import { type Removal, removalsIn } from "../../../schema/short/records.ts";

export type ConversionSite = ConvertedFields & {
  readonly via: string;
  readonly since: number;
  readonly record: JsonRecord;
};
export type RemovalSite = Removal & { readonly record: JsonRecord };

export interface Sites {
  readonly converted: readonly ConversionSite[];
  readonly removed: readonly RemovalSite[];
}

export function sitesOf(model: Model, document: SchemaDocument | undefined): Sites {
  if (document?.shortForm === undefined) return { converted: [], removed: [] };
  const records = recordsOf(model.all);
  // A shared answer has a record in each of its families, and such a copy can be younger than the change.
  const placed = <Site extends { readonly owner: string; readonly since: number }>(site: Site) =>
    records
      .filter((record) => ownerOf(record, document) === site.owner && record.since < site.since)
      .map((record) => ({ ...site, record }));
  const converted = Object.entries(document.shortForm.conversions ?? {}).flatMap(([via, { since, sites = [] }]) =>
    sites.flatMap((site) => placed({ ...site, via, since })),
  );
  return { converted, removed: removalsIn(document).flatMap(placed) };
}

function ownerOf({ typeName, type, family }: JsonRecord, { messages }: SchemaDocument): string {
  if (type === undefined) return typeName;
  if (family === undefined) return `${typeName.slice(0, -type.length)}.${type}`;
  return `${messages[family.name]?.[type]?.from ?? family.name}.${type}`;
}
