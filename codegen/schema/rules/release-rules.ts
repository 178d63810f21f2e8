import type { Lifetime, SchemaDocument } from "../document.ts";
import { child } from "../schema-source.ts";
import type { Field, RuleContext } from "./rule-context.ts";
import { valueFields } from "./value-fields.ts";

/**
 * S012 and L002: what a release needs, and a draft may leave out. These rules apply to the definitions of the versions
 * before `firstDraft`.
 */
export function checkReleased(context: RuleContext, firstDraft: number): void {
  for (const [number, version] of Object.entries(context.document.versions)) {
    if (Number(number) >= firstDraft || Object.hasOwn(version, "packing")) continue;
    context.reportKey("S012", child("/versions", number), `"${number}" lacks "packing"`, "one of bit, byte");
  }
  for (const { pointer, title, since } of withoutDoc(context.document)) {
    // The copy of a shared answer is not in the file, and its original has the problem too.
    if (since >= firstDraft || !context.source.has(pointer)) continue;
    context.reportKey("S012", pointer, `${title} lacks "doc"`, "say what it is, in a sentence");
  }
  for (const { name, pointer, definition, lifetime } of fieldsWithoutDoc(context)) {
    if (lifetime.since >= firstDraft) continue;
    const message = `"${name}" has no doc, only the type ${definition.type}`;
    context.reportKey("L002", pointer, message, "add a doc, or give the type a name that has one");
  }
}

/** The schema itself, a version, a type, a value of an enum, a case of a union, or a message. */
interface Definition {
  readonly pointer: string;
  /** How a diagnostic names it. */
  readonly title: string;
  readonly since: number;
  readonly hasDoc: boolean;
}

/** The definitions that have no doc, except fields. */
export function withoutDoc(document: SchemaDocument): readonly Definition[] {
  const versions = Object.entries(document.versions).map(([number, version]) =>
    definitionOf("/versions", number, version, Number(number)),
  );
  const types = Object.entries(document.types).flatMap(([name, type]) => {
    const own = definitionOf("/types", name, type);
    if ("enum" in type) return [own, ...definitionsOf(`${own.pointer}/values`, type.values, own.since)];
    return "union" in type ? [own, ...definitionsOf(`${own.pointer}/cases`, type.cases, own.since)] : [own];
  });
  const messages = Object.entries(document.messages).flatMap(([family, members]) =>
    definitionsOf(child("/messages", family), members),
  );
  const schema = { pointer: "", title: "the schema", since: 1, hasDoc: Object.hasOwn(document, "doc") };
  return [schema, ...versions, ...types, ...messages].filter(({ hasDoc }) => !hasDoc);
}

/** Constants, lengths and padding need no doc, because their role explains them. A named type has its own. */
export function fieldsWithoutDoc(context: RuleContext): readonly Field[] {
  return context.groups
    .flatMap(({ fields }) => fields)
    .filter(({ definition, site }) => definition.doc === undefined && !definition.inline && site.type.kind !== "named")
    .filter((field) => valueFields(context).has(field));
}

type Documented = Lifetime & { readonly doc: string };

function definitionsOf(pointer: string, members: Readonly<Record<string, Documented>>, earliest = 1): Definition[] {
  return Object.entries(members).map(([name, member]) => definitionOf(pointer, name, member, earliest));
}

function definitionOf(container: string, name: string, written: Documented, earliest = 1): Definition {
  const since = Math.max(written.since ?? earliest, earliest);
  return { pointer: child(container, name), title: `"${name}"`, since, hasDoc: Object.hasOwn(written, "doc") };
}
