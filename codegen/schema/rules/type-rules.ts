import { type Length, parameterizedTypes, primitiveTypes, type TypeExpression } from "../../model/type-expression.ts";
import { typeText } from "../../model/type-notation.ts";
import { didYouMean, nearestName } from "../../nearest-name.ts";
import { isLibrary } from "../document.ts";
import { child } from "../schema-source.ts";
import { phrase, terms } from "../vocabulary.ts";
import { headerOf } from "./field-sequences.ts";
import { foreignTypeHint } from "./foreign-types.ts";
import { integerRangeOf } from "./integer-range.ts";
import { type RuleContext, sitesOfField, type TypeSite, visitType } from "./rule-context.ts";
import { timerKeyTypes } from "./table-rules.ts";
import { valueFields } from "./value-fields.ts";

/** T001 (aliases), T002 to T004 and L001: types exist, are used, and fit their use. */
export function checkTypes(context: RuleContext): void {
  for (const alias of context.aliases.values()) {
    if (!alias.site.optional) continue;
    const message = `only a field can be optional, not the type ${alias.name}`;
    context.reportValue("T001", alias.site.pointer, message, `write the ? where ${alias.name} is used`);
  }
  for (const site of context.sites) checkSite(context, site);
  checkUse(context);
}

function checkSite(context: RuleContext, site: TypeSite): void {
  visitType(site.type, (part) => {
    if (part.kind === "named" && context.typeNamed(part.name) === undefined) {
      const { message, hint } = unknownType(context, part.name);
      context.reportType("T002", site, part, message, hint);
    }
    if (part.kind === "map") {
      const base = context.baseOf(part.key);
      if (base !== undefined && base.type.kind !== "string") {
        const hint = phrase`for other keys write list<L, Entry>, where the ${terms.struct} Entry has a key and a value: the bytes are the same`;
        context.reportType("T003", site, part.key, "a key of a map is a string, or an alias of one", hint);
      }
    }
    if (part.kind === "message") checkMessagePart(context, site, part);
    if ("length" in part) checkNamedLength(context, site, part);
  });
}

/** A named type can be used as a length only if it is an integer. */
function checkNamedLength(
  context: RuleContext,
  site: TypeSite,
  part: TypeExpression & { readonly length: Length },
): void {
  if (typeof part.length !== "object" || context.typeNamed(part.length.name) === undefined) return;
  const base = context.baseOf({ kind: "named", name: part.length.name });
  if (base === undefined || integerRangeOf(base.type) !== undefined) return;
  const message = `${part.length.name} is not an integer, so it cannot be a length`;
  context.reportType("T001", site, part, message, "write an integer type, such as u16");
}

function checkMessagePart(context: RuleContext, site: TypeSite, part: TypeExpression & { kind: "message" }): void {
  if (site.family === undefined) {
    const message = "a named type belongs to no family, so it is not clear which messages this holds";
    context.reportType("T004", site, part, message, `write ${typeText(part)} in the field of a message`);
    return;
  }
  if (headerOf(context.groups, site.family) !== undefined) {
    const message = "frames have a header, and it is not clear which of its fields a nested message would have";
    context.reportType("T004", site, part, message, "use sized<u32, T> with a union, or bytes<u32>");
    return;
  }
  const trailer = context.groups.find(({ kind }) => kind === "tail")?.fields ?? [];
  const value = trailer.find((field) => valueFields(context).has(field));
  if (value !== undefined) {
    const message = `every message has "${value.name}" of the trailer, but one inside another has no trailer`;
    context.reportType("T004", site, part, message, "use sized<u32, T> with a union, or bytes<u32>");
    return;
  }
  const members = context.groups.filter((group) => group.kind === "message" && group.family === site.family);
  if (members.some((member) => !member.fields.some((field) => holdsMessage(field.site.type)))) return;
  const message = `family ${site.family} has no message that can be nested here: only those without message<L> can`;
  context.reportType("T004", site, part, message, "add such a message, or use bytes<u32>");
}

function holdsMessage(type: TypeExpression): boolean {
  let found = false;
  visitType(type, (part) => {
    if (part.kind === "message") found = true;
  });
  return found;
}

function unknownType(context: RuleContext, name: string): { message: string; hint: string } {
  const declared = Object.keys(context.document.types);
  const isMessage = Object.values(context.document.messages).some((family) => Object.hasOwn(family, name));
  if (isMessage) {
    const hint = "give what both share a name under types, or hold any message with message<u32>";
    return { message: `${name} is a message, not a type`, hint };
  }
  const builtIn = [...primitiveTypes, ...Object.keys(parameterizedTypes)];
  const foreign = nearestName(name, declared) === undefined ? foreignTypeHint(name) : undefined;
  const declare = `declare it under types${context.document.imports === undefined ? "" : ", or name it under imports"}`;
  const known = declared.length === 0 ? "no types are declared" : declare;
  const hint = foreign ?? didYouMean(name, [...declared, ...builtIn]) ?? known;
  return { message: `there is no type "${name}"`, hint };
}

function checkUse(context: RuleContext): void {
  // Unused types are not reported after a malformed expression, which may use any type, or in a library.
  if (context.unreadableTypes.length > 0 || isLibrary(context.document)) return;
  const used = new Set<string>();
  const follow = (site: Pick<TypeSite, "type">): void => {
    visitType(site.type, (part) => {
      if (part.kind !== "named" || used.has(part.name)) return;
      used.add(part.name);
      for (const inner of sitesOfType(context, part.name)) follow(inner);
    });
  };
  for (const group of context.groups) {
    if (group.typeName === undefined) for (const site of group.fields.flatMap(sitesOfField)) follow(site);
  }
  for (const name of timerKeyTypes(context)) follow({ type: { kind: "named", name } });
  for (const name of Object.keys(context.document.types)) {
    if (used.has(name)) continue;
    const pointer = child("/types", name);
    // A type that is imported only because another imported type needs it has no position in this file.
    const place = context.source.key(pointer).origin === undefined ? pointer : importOf(context, name);
    if (place !== undefined) context.reportKey("L001", place, `no message uses type ${name}`, "use it, or remove it");
  }
}

/** The pointer to a name among the imports. */
function importOf({ document: { imports = {} } }: RuleContext, name: string): string | undefined {
  const [path, names] = Object.entries(imports).find(([, listed]) => listed.includes(name)) ?? [];
  return path === undefined ? undefined : child(child("/imports", path), names?.indexOf(name) ?? 0);
}

/** The type expressions within a named type. */
export function sitesOfType(context: RuleContext, name: string): TypeSite[] {
  const alias = context.aliases.get(name);
  return [
    ...(alias === undefined ? [] : [alias.site]),
    ...context.groupsOf(name).flatMap((group) => group.fields.flatMap(sitesOfField)),
  ];
}
