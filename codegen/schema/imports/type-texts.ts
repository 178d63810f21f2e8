import { parseFieldType, TypeSyntaxError } from "../../model/type-expression.ts";
import type { FieldDefinitions, MessageDefinition, TypeDefinition } from "../document.ts";
import { visitType } from "../rules/rule-context.ts";

/** What a schema can import. */
export type Definition = TypeDefinition | MessageDefinition;

/** The names of the types that a definition uses. */
export function typesUsedBy(definition: Definition): readonly string[] {
  const names: string[] = [];
  for (const text of typeTextsOf(definition)) {
    try {
      visitType(parseFieldType(text).type, (part) => {
        if (part.kind === "named") names.push(part.name);
      });
    } catch (error) {
      // T001 reports it later.
      if (!(error instanceof TypeSyntaxError)) throw error;
    }
  }
  return names;
}

export function usesFunctions(definition: Definition): boolean {
  return typeTextsOf(definition).some((text) =>
    /\bfunction *<|\bcheck *<[^,]*, *(?!crc32\b)[a-z][A-Za-z0-9]* *[,>]/.test(text),
  );
}

/** Whether a definition has numbers that do not fill whole bytes. */
export function hasBitFields(definition: Definition): boolean {
  const widths = typeTextsOf(definition).flatMap((text) => [...text.matchAll(/\b(?:[ui]([0-9]+)|bit)\b/g)]);
  return widths.some(([, bits = "1"]) => bits !== "53" && Number(bits) % 8 !== 0);
}

/** Whether a definition has a `bool` or a `T?`. */
export function hasFlags(definition: Definition): boolean {
  return typeTextsOf(definition).some((text) => /\bbool\b|\?/.test(text));
}

/** Adds an explicit byte order to every number type that has none. */
export function withByteOrder<One extends Definition>(definition: One, order: "big" | "little"): One {
  const suffix = order === "big" ? "be" : "le";
  return withTypeTexts(definition, (text) =>
    text.replace(/\b(?:[ui](?:16|24|32|40|48|53|56|64)|f32|f64)\b/g, `$&${suffix}`),
  );
}

/** A copy that uses types by their new names. */
export function withTypeNames<One extends Definition>(definition: One, names: ReadonlyMap<string, string>): One {
  return withTypeTexts(definition, (text) => text.replace(/"[^"]*"|\b[A-Z]\w*/g, (word) => names.get(word) ?? word));
}

function typeTextsOf(definition: Definition): readonly string[] {
  const texts: string[] = [];
  withTypeTexts(definition, (text) => {
    texts.push(text);
    return text;
  });
  return texts;
}

type Change = (text: string) => string;

/** A copy in which every type expression is changed. */
function withTypeTexts<One extends Definition>(definition: One, change: Change): One {
  const changed = mapped(definition, (value, key) => {
    if (typeof value === "string") return ["type", "enum", "union", "size"].includes(key) ? change(value) : value;
    if (key === "before") return changedFields(value as FieldDefinitions, change);
    if (key === "longer") return (value as readonly string[]).map(change);
    if (key === "struct" || key === "fields") return changedFields(value as FieldDefinitions, change);
    return key === "cases" ? mapped(value as object, (one) => withTypeTexts(one as Definition, change)) : value;
  });
  return changed as One;
}

function changedFields(fields: FieldDefinitions, change: Change): object {
  return mapped(fields, (field) => {
    if (typeof field === "string") return change(field);
    return mapped(field as object, (value, key) => {
      if (key === "type") return change(String(value));
      if (key === "before") return changedFields(value as FieldDefinitions, change);
      return key === "cases" ? mapped(value as object, (text) => change(String(text))) : value;
    });
  });
}

function mapped(mapping: object, change: (value: unknown, key: string) => unknown): object {
  return Object.fromEntries(Object.entries(mapping).map(([key, value]) => [key, change(value, key)]));
}
