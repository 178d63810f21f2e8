import type { TypeExpression } from "../../model/type-expression.ts";
import { fieldSequences } from "./field-sequences.ts";
import type { Problem } from "./number-rules.ts";
import type { Field, RuleContext } from "./rule-context.ts";

/** K020: a bit-packed version writes bools and presence flags as bits, so only the fields of messages can have them. */
export function checkPackedFlags(context: RuleContext): void {
  for (const version of context.versions) {
    if (context.document.versions[String(version)]?.packing !== "bit") continue;
    for (const { owner, entries } of fieldSequences(context)) {
      for (const { field, isScoped } of entries) {
        const isThere = field.lifetime.since <= version && version < field.lifetime.removed;
        const problem = isThere && !isScoped ? flagProblem(context, field, owner.kind, version) : undefined;
        if (problem !== undefined) context.reportKey("K020", field.pointer, ...problem);
      }
    }
  }
}

function flagProblem(context: RuleContext, { site, name }: Field, owner: string, version: number): Problem | undefined {
  const isFlag = isBool(context, site.type);
  if ((site.optional || isFlag) && owner !== "message") {
    const what = site.optional ? "optional" : "a bool";
    const message = `"${name}" is ${what}, which version ${version} writes as a bit; a ${owner} cannot hold one`;
    return [message, "write flags directly in a message, or use a u8 or an enum"];
  }
  if (holdsBools(context, site.type))
    return [`"${name}" holds bools, which version ${version} writes as bits`, "use u8 elements"];
  if (!site.optional || !isFlag) return undefined;
  const message = `"${name}" is an optional bool, which version ${version} would write as one bit or as two`;
  return [message, "use an enum, so that the later fields have fixed bit offsets"];
}

function holdsBools(context: RuleContext, type: TypeExpression, seen: Set<TypeExpression> = new Set()): boolean {
  const base = context.baseOf(type)?.type;
  const inner = base?.kind === "list" ? base.element : base?.kind === "map" ? base.value : undefined;
  if (inner === undefined || seen.has(inner)) return false;
  return isBool(context, inner) || holdsBools(context, inner, seen.add(inner));
}

function isBool(context: RuleContext, type: TypeExpression): boolean {
  const base = context.baseOf(type)?.type;
  return base?.kind === "primitive" && base.name === "bool";
}
