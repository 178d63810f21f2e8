/** The history of a short file is the long form of its last release, in a file beside it. */
import { Document, isCollection, isMap, isScalar, type Scalar, type YAMLMap, type YAMLSeq } from "yaml";
import { claimsFamily } from "../caller-claims.ts";
import type { SchemaDocument } from "../document.ts";
import { definitionAt, inKeyOrder } from "../format/key-order.ts";
import { rowFamily } from "../table-rows.ts";
import { noDoc } from "./short-document.ts";

/** `schema.history.yaml` for `schema.yaml` */
export function historyPathOf(schema: string): string {
  return `${schema.replace(/\.ya?ml$/, "")}.history.yaml`;
}

/**
 * The file with the history as it was before the last release, from which an amendment starts again. The history itself cannot
 * be taken back, because it has lost the former names of tables and types, and whatever `oldest` has retired.
 */
export function previousPathOf(schema: string): string {
  return historyPathOf(schema).replace(/history\.yaml$/, "previous.yaml");
}

/** A loaded schema without what the loader has added, so that it can be written to a file. */
export function asWritten({ imports: _, ...document }: SchemaDocument): SchemaDocument {
  const families = Object.entries(document.messages)
    .filter(([family]) => family !== rowFamily && family !== claimsFamily)
    .map(([family, members]) => {
      const own = Object.entries(members).map(([name, message]) => {
        const { fields: _fields, examples: _examples, ...shared } = message;
        return [name, message.from === undefined ? message : shared];
      });
      return [family, Object.fromEntries(own)];
    });
  const timers = Object.entries(document.timers ?? {}).map(([name, timer]) => [
    name,
    typeof timer === "string" ? { key: timer } : timer,
  ]);
  const written = { ...document, messages: Object.fromEntries(families) };
  return withDocs(timers.length === 0 ? written : { ...written, timers: Object.fromEntries(timers) }, "", noDoc);
}

/** Replaces one text by another in all docs. */
export function withDocs(document: SchemaDocument, from: string, to: string): SchemaDocument {
  const replaced = (value: unknown, path: readonly string[]): unknown => {
    if (typeof value !== "object" || value === null || Array.isArray(value)) return value;
    const entries = Object.entries(value).map(([key, inner]) => {
      const isDoc = key === "doc" && inner === from && (path.length === 0 || definitionAt(path) !== undefined);
      return [key, isDoc ? to : replaced(inner, [...path, key])];
    });
    return Object.fromEntries(entries);
  };
  return replaced(document, []) as SchemaDocument;
}

/** The schema after a release: all versions are frozen, and the keys that only a draft needs are removed. */
export function asReleased(loaded: SchemaDocument): SchemaDocument {
  const document = asWritten(loaded);
  const {
    was: _was,
    fallbacks: _fallbacks,
    presentation: _presentation,
    replacements = {},
    ...record
  } = document.shortForm ?? { format: 1 };
  const released = Object.entries(replacements).flatMap(([name, all]) => {
    const values = Reflect.get(document.types[name] ?? {}, "values") ?? {};
    const known = Object.entries(all).filter(([value]) => Object.hasOwn(values, value));
    return known.length === 0 ? [] : [[name, Object.fromEntries(known)]];
  });
  const versions = Object.entries(document.versions).map(([number, version]) => [
    number,
    version.status === "draft" ? { ...version, status: "frozen" } : version,
  ]);
  const shortForm = { ...record, ...(released.length > 0 && { replacements: Object.fromEntries(released) }) };
  return { ...document, versions: Object.fromEntries(versions), shortForm };
}

export function historyText(released: SchemaDocument): string {
  const head =
    "# The long form of the last release. `hawser release` writes it. Keep it under version control, and do not edit it.";
  return `${head}\n${longText(released)}`;
}

/** Whether two histories have the same text. It does not print them, which is slow for a long history. */
export function isSameHistory(one: SchemaDocument, other: SchemaDocument): boolean {
  const textOf = (history: SchemaDocument) =>
    JSON.stringify(ordered(history, []), (_, value) =>
      // JSON has no bigints, and writes NaN, the infinities and -0 as other values.
      typeof value === "bigint" || typeof value === "number"
        ? [Object.is(value, -0) ? "-0" : String(value), null]
        : value,
    );
  return textOf(one) === textOf(other);
}

/** Prints the long form. Each field, value and table gets one line, so that a reviewer sees what a release has changed. */
export function longText(document: SchemaDocument): string {
  return yamlText(ordered(document, []) as object, (path) => {
    const kind = definitionAt(path);
    return (kind !== undefined && !["type", "message", "case"].includes(kind)) || FLOW_KEYS.test(path.join("/"));
  });
}

function ordered(value: unknown, path: readonly string[]): unknown {
  if (typeof value !== "object" || value === null || Array.isArray(value)) return value;
  const entries = inKeyOrder(path, Object.entries(value), ([key]) => key);
  return Object.fromEntries(entries.map(([key, inner]) => [key, ordered(inner, [...path, key])]));
}

const FLOW_KEYS = /^(systemTables|strict|editions|shortForm\/(?!records\/)\w+\/\w+|types\/\w+\/(before|example))$/;

/** Writes data as YAML. Lists, and the mappings at the paths that `isFlow` selects, take one line. */
export function yamlText(
  data: object,
  isFlow: (path: readonly string[]) => boolean,
  commentAt: (path: readonly string[]) => string | undefined = () => undefined,
): string {
  const document = new Document(data, { aliasDuplicateObjects: false });
  const visit = (node: YAMLMap | YAMLSeq, path: readonly string[]) => {
    const children = node.items.map((item, index) => {
      const { key, value } = isMap(node) ? (item as YAMLMap["items"][number]) : { key: item, value: item };
      return { key: key as Scalar, value, here: [...path, String(isMap(node) ? (key as Scalar).value : index)] };
    });
    node.flow = isMap(node) ? isFlow(path) : !children.some(({ here }) => commentAt(here));
    for (const { key, value, here } of children) {
      if (isMap(node) && isScalar(key) && /^[1-9]\d*$/.test(String(key.value))) key.value = Number(key.value);
      const comment = commentAt(here);
      if (comment) key.commentBefore = comment.replace(/^/gm, "# ");
      if (isCollection(value)) visit(value, here);
    }
  };
  visit(document.contents as YAMLMap, []);
  return document.toString({ lineWidth: 0 });
}
