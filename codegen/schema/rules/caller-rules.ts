import { numberStep } from "../../model/integers.ts";
import { callKinds, refusalsOfCalls } from "../../model/service-model.ts";
import type { TypeExpression } from "../../model/type-expression.ts";
import { typeText } from "../../model/type-notation.ts";
import { didYouMean } from "../../nearest-name.ts";
import { claimsFamily } from "../caller-claims.ts";
import { child } from "../schema-source.ts";
import type { Problem } from "./number-rules.ts";
import { type Field, type RuleContext, sitesOfField } from "./rule-context.ts";
import { isScaled } from "./scale-rules.ts";
import { valueFields } from "./value-fields.ts";

/** D008 to D011: the keys `caller` and `statuses`. The rules for messages check the versions of the claims, which are a message. */
export function checkCallers(context: RuleContext): void {
  const { caller, statuses } = context.document;
  if (caller !== undefined) {
    checkCaller(context, caller);
    checkClaimsFamily(context);
    for (const field of claimsOf(context)) checkClaim(context, field);
  }
  if (statuses !== undefined) checkStatuses(context, Object.keys(statuses));
}

/** The fields of the struct that `caller` names. */
export function claimsOf(context: RuleContext): readonly Field[] {
  const groups = context.groupsOf(context.document.caller ?? "");
  return groups.flatMap(({ kind, fields }) => (kind === "struct" ? fields : []));
}

function checkCaller(context: RuleContext, caller: string): void {
  if (!callKinds.some((kind) => Object.hasOwn(context.document.messages, kind))) {
    const message = "caller is for services, and this schema has no commands, queries or work";
    context.reportKey("D008", "/caller", message, "remove it");
  }
  const type = context.typeNamed(caller);
  // T002 reports a type that does not exist.
  if (type === undefined || "struct" in type) return;
  const hint = `name a struct with a field for each claim, such as struct: { role: ${caller} }`;
  context.reportValue("D008", "/caller", `${caller} is not a struct, so its values have no claims by name`, hint);
}

function checkClaimsFamily(context: RuleContext): void {
  const { messages, frame } = context.document;
  const pointer = child("/messages", claimsFamily);
  // An imported family has no place of its own, but its messages have.
  const written = [pointer, ...Object.keys(messages[claimsFamily] ?? {}).map((name) => child(pointer, name))];
  const place = written.find((one) => context.source.has(one));
  if (place !== undefined) {
    const message = `the family "${claimsFamily}" holds the claims of callers, so a schema with caller cannot declare it`;
    context.reportKey("D009", place, message, "rename the family");
  }
  if (frame.head !== undefined || frame.heads !== undefined || frame.tail !== undefined) {
    const message = "claims are stored as a frame, so a schema with caller has no header or trailer of its own";
    context.reportKey("D009", "/caller", message, "write frame: { version: u8, tag: u8 }");
  }
}

function checkClaim(context: RuleContext, field: Field): void {
  const problem = jsonProblemOf(context, field, new Set());
  if (problem === undefined) return;
  const [what, hint] = problem;
  const message = `the claim "${field.name}" has ${what}, and claims come from JSON, in a token or a file`;
  context.reportValue("D010", field.site.pointer, message, hint);
}

/** The first value in a field that JSON cannot give as it is. `seen` has the named types that were searched already. */
function jsonProblemOf(context: RuleContext, field: Field, seen: Set<string>): Problem | undefined {
  const inType = (type: TypeExpression): Problem | undefined => {
    if (type.kind === "bytes" || type.kind === "fixedBytes") return ["bytes", "make it a string, or a uuid"];
    if (type.kind === "primitive" || type.kind === "simple") {
      const step = numberStep(type.name, { bytes: "big", bits: "big" });
      if (step?.value !== "bigint") return undefined;
      return [`the type ${typeText(type)}, which is a bigint`, `make it ${step.isSigned ? "i53" : "u53"}, or a string`];
    }
    if (type.kind === "list") return inType(type.element);
    if (type.kind === "map") return inType(type.value);
    if ("content" in type) return inType(type.content);
    if (type.kind !== "named" || seen.has(type.name) || isScaled(context, type)) return undefined;
    seen.add(type.name);
    const alias = context.aliases.get(type.name);
    if (alias !== undefined) return inType(alias.site.type);
    const fields = context.groupsOf(type.name).flatMap((group) => group.fields);
    return fields.map((inner) => jsonProblemOf(context, inner, seen)).find(Boolean);
  };
  if (!valueFields(context).has(field) || isScaled(context, field.site.type, field.definition)) return undefined;
  return sitesOfField(field)
    .map(({ type }) => inType(type))
    .find(Boolean);
}

function checkStatuses(context: RuleContext, names: readonly string[]): void {
  const { flows = {} } = context.document;
  const refusals = refusalsOfCalls(context.document);
  for (const name of names.filter((one) => !refusals.includes(one))) {
    const [flow] = Object.entries(flows).find(([, { answer }]) => answer.includes(name)) ?? [];
    const known = refusals.length === 0 ? "list it under refusal in a flow" : `the refusals are ${refusals.join(", ")}`;
    const [message, hint] =
      flow === undefined
        ? [`no command or query has the refusal "${name}"`, didYouMean(name, refusals) ?? known]
        : [
            `${name} is an answer of the flow ${flow}, and only refusals have a status`,
            "move it to refusal, or remove it here",
          ];
    context.reportKey("D011", child("/statuses", name), message, hint);
  }
}
