import { posix } from "node:path";
import { claimsFamily } from "./caller-claims.ts";
import type { SchemaDocument } from "./document.ts";
import { definitionAt, inKeyOrder, type SchemaPath } from "./format/key-order.ts";
import { type LoadResult, loadSchema } from "./load.ts";
import { rowFamily } from "./table-rows.ts";

/**
 * The text of a schema that a store records: one line in the schema language, with the imported definitions, and only
 * the docs and examples that the rules require. Stores record a schema instead of a model, because every later release
 * can read the language.
 */
export function storedSchemaText({ imports: _, functions, ...document }: SchemaDocument): string {
  const hasRows = Object.keys(document.tables ?? {}).length > 0;
  const derived = [...(hasRows ? [rowFamily] : []), ...(document.caller === undefined ? [] : [claimsFamily])];
  const families = Object.entries(document.messages).filter(([family]) => !derived.includes(family));
  // The folders of an imported module depend on where packages are installed.
  const module = functions === undefined ? {} : { functions: `./${posix.basename(functions)}` };
  // Earlier releases cannot read these three keys. A service removes the first two while its log has format 5.
  const laterKeys = { checkedSince: undefined, statedFinite: undefined };
  const shortForm = document.shortForm && { ...laterKeys, ...document.shortForm, presentation: undefined };
  // Their tools cannot read these keys either. Only `hawser recover` needs them, and only for the short form.
  const [strict, editions] = shortForm ? [document.strict, document.editions] : [];
  const whole = { ...document, shortForm, strict, editions, messages: Object.fromEntries(families), ...module };
  // `hawser recover` rebuilds the history from a short-form service's text, so that text keeps everything except docs.
  return valueText(whole, [], document.shortForm === undefined ? shortened : withoutDoc);
}

/** Loads the text of `storedSchemaText`. It reads no file, whatever the text says. */
export function loadStoredSchema(text: string): LoadResult {
  const path = "the stored schema";
  const read = () => {
    throw new Error("a stored schema has no imports");
  };
  return loadSchema(text, path, { path, read }, { isStored: true });
}

/** JSON, with the notations of YAML for the numbers that JSON lacks. */
function valueText(value: unknown, path: SchemaPath, shorten: typeof shortened): string {
  if (typeof value === "bigint") return String(value);
  if (typeof value === "number") return numberText(value);
  if (typeof value !== "object" || value === null) return JSON.stringify(value);
  if (Array.isArray(value))
    return `[${value.map((item, at) => valueText(item, [...path, String(at)], shorten)).join()}]`;
  const entries = Object.entries(shorten(value as Mapping, path)).filter(([, entry]) => entry !== undefined);
  return `{${entries.map(([key, entry]) => `${JSON.stringify(key)}:${valueText(entry, [...path, key], shorten)}`).join()}}`;
}

function numberText(value: number): string {
  if (Number.isNaN(value)) return ".nan";
  if (!Number.isFinite(value)) return value < 0 ? "-.inf" : ".inf";
  if (Object.is(value, -0)) return "-0.0";
  // Digits alone would be loaded as a bigint.
  return Math.abs(value) > Number.MAX_SAFE_INTEGER ? value.toExponential() : String(value);
}

type Mapping = Readonly<Record<string, unknown>>;

function withoutDoc(mapping: Mapping, path: SchemaPath): Mapping {
  if (path.length > 0 && definitionAt(path) === undefined) return mapping;
  const shared = "from" in mapping && { fields: undefined, examples: undefined };
  const entries = Object.entries({ ...mapping, ...("doc" in mapping && { doc: "-" }), ...shared });
  // The keys are sorted, so that the text is the same for the short form and for what `hawser expand` prints.
  return Object.fromEntries(inKeyOrder(path, entries, ([key]) => key));
}

/** Shortens only definitions. In other mappings `doc` and `example` can be names that the author chose. */
function shortened(mapping: Mapping, path: SchemaPath): Mapping {
  switch (path.length === 0 ? "schema" : definitionAt(path)) {
    case "schema":
    case "version":
    case "case":
      return { ...mapping, doc: "-", examples: undefined };
    case "value":
      // Drop `olderAs`: in a service it affects only answers, and earlier releases cannot read a schema that has it.
      return { ...mapping, doc: "-", olderAs: undefined };
    case "message":
      return { ...mapping, doc: "-", examples: undefined, ...("from" in mapping && { fields: undefined }) };
    case "type":
      return { ...mapping, doc: "-", example: "type" in mapping ? mapping["example"] : undefined };
    case "field":
      return shortenedField(mapping);
    case "flow":
    case "table":
    case "timer":
      return { ...mapping, doc: undefined };
    default:
      return mapping;
  }
}

/**
 * Shortens a field. A named type supplies the field's doc, and also its example unless the field has a key that may refuse
 * that example.
 */
function shortenedField({ doc, example, ...field }: Mapping): Mapping {
  if (!/^[A-Z]\w*\??$/.test(String(field["type"])))
    return { ...field, example, doc: doc === undefined ? undefined : "-" };
  return Object.keys(field).every((key) => KEYS_WITHOUT_EFFECT.includes(key)) ? field : { ...field, example };
}

const KEYS_WITHOUT_EFFECT = [
  "type",
  "since",
  "removed",
  "deprecated",
  "default",
  "elsewhere",
  "ignorable",
  "unit",
  "when",
];
