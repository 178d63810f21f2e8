import type { ErrorObject } from "ajv/dist/2020.js";
import { nearestName } from "../nearest-name.ts";
import type { Span } from "./diagnostics.ts";
import type { SchemaValue } from "./document.ts";
import { bcdHint } from "./rules/foreign-types.ts";
import type { RuleId } from "./rules.ts";
import { child, type SchemaSource } from "./schema-source.ts";

interface ShapeProblem {
  readonly rule: RuleId;
  readonly span: Span;
  readonly message: string;
  readonly hint: string | undefined;
}

/** Translates the errors of the JSON Schema validator for people. */
export function describeShapeErrors(
  errors: readonly ErrorObject[],
  source: SchemaSource,
  ownAdvice: (error: ErrorObject) => string | undefined = () => undefined,
): ShapeProblem[] {
  const cut = new Set(errors.map(subjectOf).filter((pointer) => isCutText(pointer, source)));
  const problems = [...cut].map((pointer) => ({
    rule: "S011" as const,
    span: source.key(pointer),
    message: `the comma before "${nameOf(pointer)}" ends the text`,
    hint: "a text with a comma inside { } needs quotes",
  }));
  const strays = errors.map(subjectOf).filter((pointer) => isMessageWithoutFamily(pointer, source));
  const isInStray = (pointer: string) => strays.some((stray) => pointer.startsWith(`${stray}/`));
  const others = errors.filter(
    (error) => !cut.has(subjectOf(error)) && !isInStray(subjectOf(error)) && !isExplained(error, errors),
  );
  const described = others.map((error) => {
    const problem = describe(error, source);
    return { ...problem, hint: ownAdvice(error) ?? adviceForMembers(error) ?? alternativeFor(error) ?? problem.hint };
  });
  return [...problems, ...described];
}

/** How to describe the same bytes, if the value asks for something that the language lacks. */
function alternativeFor(error: ErrorObject): string | undefined {
  const key = nameOf(error.instancePath);
  if (typeof error.data !== "string") return undefined;
  if (key === "encoding" && error.data.toLowerCase() === "bcd") return bcdHint;
  if (key !== "enum" || definitionNameOf(error) !== "tagType" || !/^[ui]64(le|be)?$/.test(error.data)) return undefined;
  return `an enum has up to 32 bits: write a plain ${error.data}, or enum: u32 beside a field { type: u32, value: 0 } for the upper half`;
}

/** The pointer to the subject of an error: a key or a value. */
function subjectOf(error: ErrorObject): string {
  if (error.keyword === "additionalProperties")
    return child(error.instancePath, String(error.params["additionalProperty"]));
  if (error.propertyName !== undefined) return child(error.instancePath, error.propertyName);
  return error.instancePath;
}

/** YAML reads `{ doc: Bye, now }` as a doc and a key `now` without a value. */
function isCutText(pointer: string, source: SchemaSource): boolean {
  return pointer !== "" && source.isCutByComma(pointer);
}

function isMessageWithoutFamily(pointer: string, source: SchemaSource): boolean {
  return /^\/messages\/[A-Z][^/]*$/.test(pointer) && ["tag", "fields"].some((key) => source.has(child(pointer, key)));
}

/** The cure for a type that has the members of a struct, enum or union, but does not say which of these it is. */
function adviceForMembers({ keyword, instancePath, params, parentSchema, data }: ErrorObject): string | undefined {
  const isAlias = /^\/types\/[^/]+$/.test(instancePath) && parentSchema?.["properties"]?.["before"] !== undefined;
  if (keyword !== "additionalProperties" || !isAlias) return undefined;
  const advice = memberKeys.get(String(params["additionalProperty"]));
  return advice !== undefined && Object.hasOwn(data as object, "type") ? `remove type, and ${advice}` : advice;
}

/** Whether a missing key is present under a misspelled name, which has an error of its own. */
function isExplained(error: ErrorObject, errors: readonly ErrorObject[]): boolean {
  if (error.keyword === "required") {
    const missing = String(error.params["missingProperty"]);
    return errors.some(
      (other) =>
        other.keyword === "additionalProperties" &&
        other.instancePath === error.instancePath &&
        (adviceForMembers(other) !== undefined ||
          meantKey(String(other.params["additionalProperty"]), [missing]) === missing),
    );
  }
  // One problem can cause several errors: an empty text breaks both its minimum length and its pattern, and the
  // meta-schema checks a field's type in two places.
  const first = errors.find((other) => other.instancePath === error.instancePath && isAboutValue(other));
  return isAboutValue(error) && first !== error;
}

/** Whether an error says that a value has the wrong form for its key. */
function isAboutValue({ keyword, propertyName }: ErrorObject): boolean {
  return propertyName === undefined && ["type", "minLength", "pattern"].includes(keyword);
}

function describe(error: ErrorObject, source: SchemaSource): ShapeProblem {
  const pointer = error.instancePath;
  switch (error.keyword) {
    case "additionalProperties":
      return describeUnknownKey(error, source);
    case "required":
      return describeMissingKey(error, source);
    case "enum": {
      const allowed: readonly string[] = error.params["allowedValues"];
      const message = `${nameIn(pointer)} cannot be ${show(error.data)}`;
      const why = pointer.startsWith("/statuses/") ? ", which do not make clients retry or ask for a new token" : "";
      const hint = `one of ${allowed.join(", ")}${why}`;
      return { rule: "S013", span: source.value(pointer), message, hint };
    }
    case "pattern":
      if (error.propertyName !== undefined) return describeName(error.propertyName, error, source);
      if (/^[A-Za-z]+Name$/.test(definitionNameOf(error))) return describeName(String(error.data), error, source);
  }
  return { rule: "S010", span: source.value(pointer), message: messageOf(error), hint: hintOf(error) };
}

function describeUnknownKey(error: ErrorObject, source: SchemaSource): ShapeProblem {
  const name = String(error.params["additionalProperty"]);
  const span = source.key(child(error.instancePath, name));
  const known = Object.keys(error.parentSchema?.["properties"] ?? {});
  const kinds = ["type", "enum", "union", "struct"];
  const message = `unknown key "${name}"`;
  if (/^\/types\/[^/]+$/.test(error.instancePath) && kinds.includes(name)) {
    const hint = `a type has one of ${kinds.join(", ")}, and this one has another already`;
    return { rule: "S011", span, message, hint };
  }
  if (known.includes("range") && constantKeys.has(name)) {
    return { rule: "S011", span, message, hint: "a constant has value: and the value" };
  }
  const meant = meantKey(name, known);
  const advice = meant === undefined ? adviceFor(name, known) : undefined;
  const hint = meant === undefined ? (advice ?? `known here: ${known.join(", ")}`) : `did you mean "${meant}"?`;
  return { rule: "S011", span, message, hint };
}

function describeMissingKey(error: ErrorObject, source: SchemaSource): ShapeProblem {
  const missing = String(error.params["missingProperty"]);
  const span = source.key(error.instancePath);
  if (missing === "type" && /^\/types\/[^/]+$/.test(error.instancePath)) {
    const message = `type "${nameOf(error.instancePath)}" has no definition`;
    return { rule: "S012", span, message, hint: "give it one of type, enum, union, struct" };
  }
  const where = error.instancePath === "" ? "the schema" : `"${nameOf(error.instancePath)}"`;
  const { description, enum: choices } = error.parentSchema?.["properties"]?.[missing] ?? {};
  let hint: string | undefined;
  if (Array.isArray(choices)) hint = `one of ${choices.join(", ")}`;
  else if (typeof description === "string") hint = hintFrom(description);
  return { rule: "S012", span, message: `${where} lacks "${missing}"`, hint };
}

function describeName(name: string, error: ErrorObject, source: SchemaSource): ShapeProblem {
  const pointer = subjectOf(error);
  const span = error.propertyName === undefined ? source.value(pointer) : source.key(pointer);
  if (/^\/messages\/[^/]+\/unknown$/.test(pointer)) {
    const hint = 'to keep other messages, add one like Unlisted: { unknown: keep, doc: "…" }';
    return { rule: "S014", span, message: '"unknown" is a key of a message, not of its family', hint };
  }
  if (isMessageWithoutFamily(pointer, source)) {
    const hint = `put it under the name of the side that sends it, as in client: { ${name}: … }`;
    return { rule: "S014", span, message: `the message "${name}" has no family`, hint };
  }
  if (/^[a-z]\w*\?$/.test(name)) {
    const hint = `to make a field optional, put the ? after its type, as in ${name.slice(0, -1)}: string?`;
    return { rule: "S014", span, message: `"${name}" cannot be a name here`, hint };
  }
  const upper = String(error.schema).startsWith("^[A-Z]");
  const suggestion = error.params["pattern"]?.startsWith("^[1-9]") ? undefined : camelCased(name, upper);
  const description = typeof error.parentSchema?.["description"] === "string" ? error.parentSchema["description"] : "";
  const fits = suggestion !== undefined && new RegExp(String(error.schema), "u").test(suggestion);
  const hint = fits ? `write ${suggestion}: ${hintFrom(description)}` : hintFrom(description);
  const what = suggestion === undefined ? "version" : "name";
  return { rule: "S014", span, message: `"${name}" cannot be a ${what} here`, hint };
}

function messageOf(error: ErrorObject): string {
  const name = nameIn(error.instancePath);
  switch (error.keyword) {
    case "type": {
      const types: readonly string[] = [error.params["type"]].flat();
      const expected = types.map((type) => kinds[type] ?? type).join(" or ");
      return `${name} must be ${expected}, not ${kindOf(error.data)}`;
    }
    case "minLength":
    case "minItems":
    case "minProperties":
      return `${name} is empty`;
    case "maxLength":
      return `${name} has more than ${error.params["limit"]} characters`;
    case "maxItems":
      return `${name} has more than ${error.params["limit"]} entries`;
    case "minimum":
      return `${name} is ${show(error.data)}, the least is ${error.params["limit"]}`;
    case "maximum":
      return `${name} is ${show(error.data)}, the greatest is ${error.params["limit"]}`;
    case "uniqueItems": {
      const items: readonly unknown[] = Array.isArray(error.data) ? error.data : [];
      return `${name} names ${show(items[error.params["i"]])} twice`;
    }
  }
  return `${name} cannot be ${show(error.data)}`;
}

function hintOf(error: ErrorObject): string | undefined {
  if (error.keyword === "uniqueItems") return "remove the duplicate";
  if (error.keyword === "type" && typeof error.data === "string" && [error.params["type"]].flat().includes("integer")) {
    if (/^[0-9]+$/.test(error.data)) return "leave the quotes out";
  }
  if (/^min(Properties|Items)$/.test(error.keyword) && nameOf(error.instancePath) === "fields") return "leave it out";
  const description = error.parentSchema?.["description"];
  return typeof description === "string" ? hintFrom(description) : undefined;
}

/** Keys of other languages, and their names in this one. */
const otherLanguageKeys: ReadonlyMap<string, string> = new Map(
  Object.entries({
    description: 'write "doc"',
    comment: 'write "doc"',
    id: 'write "tag"',
    number: 'write "tag"',
    value: 'write "tag"',
    struct: 'write "fields"',
    request: 'write "ask"',
    response: 'write "answer"',
    min: "write range: 1..",
    max: "write range: ..9",
    minLength: "write length: 1.. for bytes, or characters: 1..",
    maxLength: "write length: ..9 for bytes, or characters: ..9",
    optional: "an optional field has a type with a question mark: T?",
    required: "every field is required, unless its type ends in a question mark",
    nullable: "an optional field has a type with a question mark: T?",
    regex: 'write "pattern"',
    factor: 'write "scale"',
    resolution: 'write "scale"',
    bitOrder: "the type says the order: u12le, i12be",
    byteOrder: "the type says the order: u16le, i12be",
    aliases: "an alias is a type with the key type",
  }),
);

const memberKeys: ReadonlyMap<string, string> = new Map([
  ["fields", "write struct in place of fields"],
  ["values", "add enum: u8, or another type for the tags"],
  ["cases", "add union: u8, or another type for the tags"],
]);

/** Keys that people write for a field with one fixed value. */
const constantKeys: ReadonlySet<string> = new Set(["const", "constant", "equals", "fixed"]);

/** The advice for a key of another language. It must not recommend a key that is unknown in this place too. */
function adviceFor(name: string, known: readonly string[]): string | undefined {
  const advice = otherLanguageKeys.get(name);
  const key = /^write "?([a-zA-Z]+)/.exec(advice ?? "")?.[1];
  return key === undefined || known.includes(key) ? advice : undefined;
}

const kinds: Readonly<Record<string, string>> = {
  object: "a mapping",
  array: "a list",
  string: "a text",
  integer: "a whole number",
  boolean: "true or false",
};

function kindOf(value: unknown): string {
  if (value === null) return "empty";
  if (Array.isArray(value)) return "a list";
  if (typeof value === "string") return `the text ${show(value)}`;
  return typeof value === "object" ? "a mapping" : show(value);
}

/** A value in the notation of schemas, shortened if it is long. */
function show(value: unknown): string {
  const text = JSON.stringify(value as SchemaValue) ?? String(value);
  return text.length > 60 ? `${text.slice(0, 57)}...` : text;
}

function meantKey(name: string, known: readonly string[]): string | undefined {
  const advice = /^write "([a-z]+)"$/.exec(otherLanguageKeys.get(name) ?? "")?.[1];
  return advice !== undefined && known.includes(advice) ? advice : nearestName(name, known);
}

/** `my_field` → `myField`, or `MyField`. */
function camelCased(name: string, upper: boolean): string {
  const words = name.split(/[^A-Za-z0-9]+/).filter((word) => word !== "");
  return words
    .map(
      (word, index) =>
        (index === 0 && !upper ? word.charAt(0).toLowerCase() : word.charAt(0).toUpperCase()) + word.slice(1),
    )
    .join("");
}

/** The definition in the meta-schema that an error comes from; empty if there is none. */
function definitionNameOf(error: ErrorObject): string {
  return /#\/\$defs\/([A-Za-z]+)\/[a-z]+$/i.exec(error.schemaPath)?.[1] ?? "";
}

function nameIn(pointer: string): string {
  const name = nameOf(pointer);
  return /^[0-9]+$/.test(name)
    ? `entry ${Number(name) + 1} of "${nameOf(pointer.slice(0, pointer.lastIndexOf("/")))}"`
    : `"${name}"`;
}

function nameOf(pointer: string): string {
  return pointer
    .slice(pointer.lastIndexOf("/") + 1)
    .replaceAll("~1", "/")
    .replaceAll("~0", "~");
}

/** The first sentence of a description, as a hint. */
function hintFrom(description: string): string {
  const sentence = description.split(/\.(?: |$)/)[0] ?? description;
  return /^[A-Z][a-z ]/.test(sentence) ? sentence.charAt(0).toLowerCase() + sentence.slice(1) : sentence;
}
