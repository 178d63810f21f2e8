import type { SchemaDocument } from "../document.ts";
import { typesUsedBy } from "../imports/type-texts.ts";
import { definedRecords } from "./records.ts";
import { own } from "./short-document.ts";

export interface ServedConversion {
  readonly via: string;
  readonly since: number;
}

/** For each type that occurs in the arguments or results of a conversion that is still in use: the latest such conversion. */
export function conversionsByType(history: SchemaDocument): ReadonlyMap<string, ServedConversion> {
  const records = definedRecords(history);
  const found = new Map<string, ServedConversion>();
  for (const [via, { since, sites = [] }] of Object.entries(history.shortForm?.conversions ?? {})) {
    const fields = sites.flatMap(({ owner, from, to }) =>
      [...from, ...to].flatMap((name) => records.get(owner)?.[name] ?? []),
    );
    const names = new Set(fields.flatMap(({ type }) => typesUsedBy({ type, doc: "" })));
    for (const name of names) {
      if ((found.get(name)?.since ?? 0) < since) found.set(name, { via, since });
      const type = own(history.types, name);
      for (const inner of type === undefined ? [] : typesUsedBy(type)) names.add(inner);
    }
  }
  return found;
}
