/**
 * 0.5.0 generated a draft without an edition by other rules, and its owner may have deployed it. That draft is the release
 * in `checkedSince`. These functions say what the service needs to replay its log.
 */
import type { SchemaDocument, SchemaValue } from "../../document.ts";
import { formIn } from "../../earlier-forms.ts";
import type { Declarations, Field } from "../declarations.ts";
import { changesOutcomes, newestRelease } from "../exclusive.ts";
import { declaredRecords, definedRecords, type Removal, removalsIn } from "../records.ts";
import { emptyValue } from "../sample-values.ts";

/** What old callers got for a removed field without `dropped`; `undefined` if they were refused, as they are today. */
export function placeholderOf(
  document: SchemaDocument,
  { since, field }: Removal,
): { readonly value: SchemaValue | undefined } | undefined {
  const { shortForm, strict, types } = document;
  if (since !== shortForm?.checkedSince || field.dropped?.since === since || converts(document, since))
    return undefined;
  if (strict !== undefined && strict.since <= since) return undefined;
  const form = formIn(field, 1);
  return { value: field.default ?? (form.type.endsWith("?") ? undefined : emptyValue(form, types)) };
}

/** Whether the newest release could not run beside its predecessor even without an edition. */
export function wasExclusiveWithoutEdition(document: SchemaDocument): boolean {
  const release = newestRelease(document);
  const wasRefused = (removal: Removal) => placeholderOf(document, removal) === undefined;
  return (
    converts(document, release) ||
    removalsIn(document).some((removal) => wasRefused(removal) && changesOutcomes(removal, document, release))
  );
}

/** The aliases and each `owner.field` that are finite by more than today's default. Without an edition, only these refused NaN. */
export function statedFiniteIn(document: SchemaDocument, today: Declarations): readonly string[] {
  const aliases = [...today.types.values()].filter((type) => type.kind === "type");
  const declared = new Map<string, Field>(aliases.map((alias) => [alias.name, alias]));
  for (const { owner, fields } of declaredRecords(document, today))
    for (const field of fields) declared.set(`${owner}.${field.name}`, field);
  // The long form may write a field's alias out, and then the field has the `finite` of that alias.
  const isByDefault = (path: string): boolean => {
    const field = declared.get(path);
    if (field === undefined) return false;
    return field.form.finite ? field.isFiniteByDefault === true : isByDefault(field.form.type.replace(/[\s?]/g, ""));
  };
  const finiteAliases = Object.entries(document.types).flatMap(([name, type]) =>
    "type" in type && type.finite ? [name] : [],
  );
  const finiteFields = [...definedRecords(document)].flatMap(([owner, fields]) =>
    Object.entries(fields).flatMap(([name, { finite }]) => (finite ? [`${owner}.${name}`] : [])),
  );
  return [...finiteAliases, ...finiteFields].filter((path) => !isByDefault(path)).toSorted();
}

function converts({ shortForm }: SchemaDocument, release: number): boolean {
  return Object.values(shortForm?.conversions ?? {}).some(({ since }) => since === release);
}
