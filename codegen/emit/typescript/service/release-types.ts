import { commentText } from "../../../model/documentation.ts";
import { lowerAll } from "../../../model/lower.ts";
import type { Lifetime } from "../../../model/model.ts";
import { isRecursive } from "../../../model/recursion.ts";
import { type Declaration, type RecordDeclaration, shapesOf } from "../../../plan/shapes.ts";
import type { SchemaDocument } from "../../../schema/document.ts";
import { documentIn } from "../../../schema/earlier-forms.ts";
import { usesInAllTables } from "../../../schema/short/uses.ts";
import { shapeText } from "../value-type.ts";
import { replacedValues } from "./conversions.ts";

/**
 * The types of a short-form service as one release has them, under their current names. The codecs have the fields of
 * all releases, and these types hide the others. With `isOnlyRows` it leaves out the types that no table uses.
 */
export function releaseTypes(document: SchemaDocument, release: number, isOnlyRows = false): readonly string[] {
  const forms = documentIn(document, release, { keepsNames: true, isOnlyVersion: true });
  const all = lowerAll(forms);
  const useOf = usesInAllTables(document);
  const replaced = replacedValues(document);
  const has = ({ since, removed = Infinity }: Lifetime) => since <= release && release < removed;
  // An adopted schema may have removed a value without a replacement, and old clients can still send that value.
  const isSent = (type: string, name: string) => useOf(type).sent.size > 0 && replaced[type]?.[name] === undefined;
  // A migration may pass on a value that its release replaces, because the replacement happens after the migration.
  const isPassedOn = (type: string, name: string) => {
    const since = replaced[type]?.[name]?.since ?? Infinity;
    return since <= release && Object.values(document.shortForm?.migrations ?? {}).some((one) => one.since === since);
  };
  const isSeen = (type: string, name: string, lifetime: Lifetime) =>
    has(lifetime) || (isOnlyRows ? isPassedOn : isSent)(type, name);

  const record = ({ name, doc, fields }: RecordDeclaration, type?: string) => [
    "",
    ...docLines(doc),
    `export interface ${name} {`,
    ...(type === undefined ? [] : [`  readonly type: "${type}";`]),
    ...fields
      .filter(({ part }) => has(part))
      .flatMap(({ name: field, shape, part }) => [
        ...docLines(part.doc, "  "),
        `  readonly ${field}${shape.kind === "option" && shape.none === "absent" ? "?" : ""}: ${shapeText(shape)};`,
      ]),
    "}",
  ];
  const union = ({ name, doc }: Declaration, members: readonly string[], more: readonly string[] = []) => [
    "",
    ...docLines([doc, ...more].join("\n").trim()),
    `export type ${name} = ${members.join(" | ") || "never"};`,
  ];
  return shapesOf(all).typesFirst.flatMap((one) => {
    if (isOnlyRows && useOf(one.name).tables.size === 0) return [];
    if (one.kind === "record") return record(one);
    if (one.kind === "alias") return union(one, [shapeText(one.of, { isRecursive: isRecursive(one.name, all) })]);
    if (one.kind === "enum") {
      const values = (one.step.names ?? []).filter((value) => isSeen(one.name, value.name, value));
      const unknown = one.step.keepsUnknown ? ["{ readonly unknown: number }"] : [];
      const docs = values.flatMap(({ name, doc }) => (doc === "" ? [] : `- \`${name}\`: ${doc}`));
      return union(one, [...values.map(({ name }) => `"${name}"`), ...unknown], docs);
    }
    if (one.family !== undefined && !CALLS.test(one.family.name)) return [];
    // A removed call keeps its types, because its handler may stay for old clients.
    const variants = one.variants.filter(({ name, record }) => one.family || isSeen(one.name, name, record.lifetime));
    const records = variants.flatMap((variant) => record(variant.record, variant.name));
    const unknown = one.isOpen ? [shapeText({ kind: "unknownCase" })] : [];
    return one.family
      ? records
      : [...union(one, [...variants.map(({ record }) => record.name), ...unknown]), ...records];
  });
}

export function docLines(doc: string | undefined, margin = ""): readonly string[] {
  return doc ? [commentText(doc).replace(/^/gm, margin)] : [];
}

const CALLS = /^(command|result|query|queryResult|work|workResult)$/;
