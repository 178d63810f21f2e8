import { lifetimeOf } from "../../model/lower-parts.ts";
import type { TypeExpression } from "../../model/type-expression.ts";
import type { AliasDefinition, FieldDefinition } from "../document.ts";
import { formIn } from "../earlier-forms.ts";
import { phrase, terms } from "../vocabulary.ts";
import type { FieldGroup, RuleContext, TypeSite } from "./rule-context.ts";

/** A type that the messages of a version would need, but that only a later version has. */
export interface LaterType {
  readonly site: TypeSite;
  readonly part: TypeExpression & { readonly kind: "named" };
  readonly since: number;
}

/**
 * V008 for the cases of a `by` and for aliases. Only types that an active version reaches are reported, because
 * released schemas may have others.
 */
export function checkLaterTypes(context: RuleContext): void {
  const reported = new Set<TypeExpression>();
  for (const version of context.versions) {
    if (context.document.versions[String(version)]?.status === "retired") continue;
    checkConstants(context, version, reported);
    for (const { site, part, since } of laterTypes(context, version)) {
      if (reported.has(part)) continue;
      reported.add(part);
      const message = phrase`${terms.version} ${version} uses ${part.name} here, which exists only since ${terms.version} ${since}`;
      context.reportType("V008", site, part, message, "write an older since on the type");
    }
  }
}

/** V008 for a constant that names an enum value which the version lacks. */
function checkConstants(context: RuleContext, version: number, reported: Set<TypeExpression>): void {
  let reached: ReadonlySet<TypeSite> | undefined;
  for (const {
    name,
    pointer,
    site,
    definition: { value },
  } of context.groups.flatMap(({ fields }) => fields)) {
    if (typeof value !== "string" || reported.has(site.type)) continue;
    const base = context.baseOf(site.type)?.type;
    if (base?.kind !== "named") continue;
    const type = context.typeNamed(base.name);
    const member = type !== undefined && "enum" in type ? type.values[value] : undefined;
    if (member === undefined || lifetimeOf(member, 1, version).isPresent) continue;
    reached ??= follow(context, version).sites;
    if (!reached.has(site)) continue;
    reported.add(site.type);
    const message = `version ${version} has the constant "${name}", but not the value ${base.name}.${value}`;
    context.reportValue("V008", `${pointer}/value`, message, `give it an integer type and value: ${member.tag}`);
  }
}

export function laterTypes(context: RuleContext, version: number): readonly LaterType[] {
  const hasAll = Object.values(context.document.types).every(({ since = 1 }) => since <= version);
  return hasAll ? [] : follow(context, version).found;
}

/** Follows the fields of a version's messages through all types. */
function follow(context: RuleContext, version: number): { sites: ReadonlySet<TypeSite>; found: readonly LaterType[] } {
  const sinceOf = (name: string) => context.typeNamed(name)?.since ?? 1;
  const hasOtherType = (definition: AliasDefinition | FieldDefinition) =>
    formIn(definition, version).type !== definition.type;
  const sitesIn = (name: string) => {
    const [alias, definition] = [context.aliases.get(name), context.typeNamed(name)];
    if (alias === undefined || definition === undefined) return context.groupsOf(name).flatMap(sitesOf);
    return "type" in definition && hasOtherType(definition) ? [] : [alias.site];
  };
  const sitesOf = ({ fields }: FieldGroup) =>
    fields
      .filter(({ lifetime }) => lifetime.since <= version && version < lifetime.removed)
      .flatMap(({ site, cases, definition }) => (hasOtherType(definition) ? cases : [site, ...cases]));
  const sites = new Set(context.groups.filter(({ typeName }) => typeName === undefined).flatMap(sitesOf));
  const found: LaterType[] = [];
  for (const site of sites)
    for (const part of namesIn(context, site.type)) {
      const since = sinceOf(part.name);
      if (since > version) found.push({ site, part, since });
      else for (const inner of sitesIn(part.name)) sites.add(inner);
    }
  return { sites, found };
}

/**
 * The named types that the model still refers to by name. It inlines the alias of a length, and the `T` of
 * `null<n, T>`.
 */
function namesIn(context: RuleContext, type: TypeExpression): readonly LaterType["part"][] {
  if (type.kind === "named") return [type];
  if (type.kind === "list") return namesIn(context, type.element);
  if (type.kind === "map") return [type.key, type.value].flatMap((one) => namesIn(context, one));
  if (type.kind === "null") return namesIn(context, context.baseOf(type.content)?.type ?? type.content);
  return "content" in type ? namesIn(context, type.content) : [];
}
