import { reachable } from "../../model/recursion.ts";
import type { TypeExpression } from "../../model/type-expression.ts";
import type { Constraints } from "../document.ts";
import { child } from "../schema-source.ts";
import { type Phrase, phrase, terms } from "../vocabulary.ts";
import { inlinedStruct } from "./field-sequences.ts";
import { parseRange } from "./integer-range.ts";
import { namesIn } from "./outer-fields.ts";
import { type Field, type ResolvedLifetime, type RuleContext, sitesOfField, visitType } from "./rule-context.ts";
import { sitesOfType } from "./type-rules.ts";

/**
 * A002 and A003. Decoders read a recursive type by recursion, so without a `depth` the sender could overflow their
 * stack. `message<L>` needs no limit, because a nested message cannot contain messages.
 */
export function checkRecursion(context: RuleContext): void {
  checkCycles(context);
  const names = Object.keys(context.document.types);
  const limited = names.filter((name) => depthOf(context, name) !== undefined);
  if (limited.length === 0) return;
  const inner = new Map(names.map((name) => [name, sitesOfType(context, name).flatMap(({ type }) => namesIn(type))]));
  const endings = context.versions.map((version) => endingTypes(context, version));
  for (const name of limited) {
    const cycle = [...reachable(name, inner)].filter((one) => reachable(one, inner).has(name));
    const since = context.typeNamed(name)?.since ?? 1;
    const problem = depthProblem(
      context,
      name,
      cycle,
      endings.slice(since - 1).every((ending) => ending.has(name)),
    );
    if (problem !== undefined) context.reportKey("A003", `${child("/types", name)}/depth`, ...problem);
  }
  checkUses(context);
}

/**
 * The maximum number of named types that are being decoded at once. Each takes up to three stack frames, and Python
 * allows 1,000.
 */
const openTypesMax = 300;

function depthProblem(
  context: RuleContext,
  name: string,
  cycle: readonly string[],
  canEnd: boolean,
): [message: string, hint: Phrase] | undefined {
  if (cycle.length === 0) return [`${name} does not contain itself`, "remove depth"];
  const alias = context.aliases.get(name);
  if (alias !== undefined && !/\b(list|map)\b/.test(String(context.source.dataAt(alias.site.pointer))))
    return [`${name} is only an alias`, phrase`give depth to the ${terms.struct}, union, list or map that it names`];
  if (!canEnd)
    return [
      `every ${name} contains another one, so no value is finite`,
      "let a list be empty, a field absent, or add a case",
    ];
  const levels = cycle.reduce((sum, one) => sum + (depthOf(context, one) ?? 0), 0);
  const most = Math.floor(openTypesMax / cycle.length);
  if (levels <= most) return undefined;
  return [
    `${cycle.length} types nest ${levels} times, too deep for the stack`,
    `their depths together are at most ${most}`,
  ];
}

function depthOf(context: RuleContext, name: string): number | undefined {
  const definition = context.typeNamed(name);
  return definition !== undefined && "depth" in definition ? definition.depth : undefined;
}

/** A002: reports the cycles in which no type has a `depth`. */
function checkCycles(context: RuleContext): void {
  const reported = new Set<string>();
  const done = new Set<string>();
  const search = (name: string, path: readonly string[]): void => {
    for (const site of sitesOfType(context, name)) {
      visitType(site.type, (part) => {
        if (part.kind !== "named" || depthOf(context, part.name) !== undefined) return;
        const start = path.indexOf(part.name);
        if (start < 0) {
          if (!done.has(part.name)) search(part.name, [...path, part.name]);
          return;
        }
        const cycle = [...path.slice(start), part.name];
        const key = cycle.toSorted().join();
        if (reported.has(key)) return;
        reported.add(key);
        const message =
          cycle.length === 2 ? `${part.name} contains itself` : `${part.name} contains itself: ${cycle.join(" → ")}`;
        context.reportType("A002", site, part, message, `say how deep it may nest: add depth: 16 to ${part.name}`);
      });
    }
    done.add(name);
  };
  for (const name of Object.keys(context.document.types)) if (!done.has(name)) search(name, [name]);
}

/** `inline` and `null<n, T>` bypass a type's own function, so its depth would not be counted. */
function checkUses(context: RuleContext): void {
  for (const field of context.groups.flatMap(({ fields }) => fields)) {
    for (const site of field.definition.inline === true ? sitesOfField(field) : []) {
      const name = inlinedStruct(context, site)?.group.name ?? "";
      if (depthOf(context, name) === undefined) continue;
      context.reportType("A003", site, site.type, `${name} has a depth, so it cannot be inlined`, "leave inline out");
    }
  }
  for (const site of context.sites) {
    visitType(site.type, (part) => {
      const aliases = part.kind === "null" ? (context.baseOf(part.content)?.constraints ?? []) : [];
      if (!aliases.some((alias) => "depth" in alias)) return;
      context.reportType("A003", site, part, "the type in it has a depth", "write null<n, T> in that type itself");
    });
  }
}

/** The types of a version that have a value of finite size. */
function endingTypes(context: RuleContext, version: number): ReadonlySet<string> {
  const ending = new Set<string>();
  const isThere = ({ since, removed }: ResolvedLifetime) => since <= version && version < removed;
  const typeEnds = (type: TypeExpression, { count = ".." }: Constraints): boolean => {
    if (type.kind === "named") return ending.has(type.name) || context.typeNamed(type.name) === undefined;
    if (type.kind === "sized") return typeEnds(type.content, {});
    if (type.kind !== "list" && type.kind !== "map") return true;
    const canBeEmpty = typeof type.length !== "number" && (parseRange(count).min ?? 0n) === 0n;
    return canBeEmpty || typeEnds(type.kind === "list" ? type.element : type.value, {});
  };
  const fieldEnds = (field: Field) =>
    !isThere(field.lifetime) ||
    field.definition.when !== undefined ||
    sitesOfField(field).some((site) => site.optional || typeEnds(site.type, field.definition));
  const ends = (name: string): boolean => {
    const alias = context.aliases.get(name);
    if (alias !== undefined) return typeEnds(alias.site.type, alias.constraints);
    const groups = context.groupsOf(name);
    return groups.length === 0 || groups.some(({ lifetime, fields }) => isThere(lifetime) && fields.every(fieldEnds));
  };
  for (let known = -1; known < ending.size;) {
    known = ending.size;
    for (const name of Object.keys(context.document.types)) if (!ending.has(name) && ends(name)) ending.add(name);
  }
  return ending;
}
