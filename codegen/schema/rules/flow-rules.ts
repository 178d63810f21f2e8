import { typeText } from "../../model/type-notation.ts";
import { didYouMean } from "../../nearest-name.ts";
import type { FlowDefinition } from "../document.ts";
import { child } from "../schema-source.ts";
import { type FieldSequence, fieldSequences } from "./field-sequences.ts";
import type { RuleContext } from "./rule-context.ts";
import { propertiesOf } from "./value-fields.ts";

/** F001 to F003: flows name existing messages, and match on a field that all of them have. */
export function checkFlows(context: RuleContext): void {
  for (const [name, flow] of Object.entries(context.document.flows ?? {})) {
    const pointer = child("/flows", name);
    const ask = messageNamed(context, flow.ask, `${pointer}/ask`);
    const answers = flow.answer.map((answer, index) => {
      const at = `${pointer}/answer/${index}`;
      return { message: messageNamed(context, answer, at), pointer: at };
    });
    if (flow.match !== undefined && ask !== undefined) checkMatch(context, flow, flow.match, pointer, ask, answers);
  }
}

function messageNamed(context: RuleContext, name: string, pointer: string): FieldSequence | undefined {
  const messages = fieldSequences(context).filter(({ owner }) => owner.kind === "message");
  const named = messages.filter(({ owner }) => owner.name === name);
  if (named.length === 1) return named[0];
  if (named.length > 1) {
    const families = named.map(({ owner }) => owner.family).join(" and ");
    const message = `${name} is a message of ${families}, so it is not clear which one is meant`;
    context.reportValue("F001", pointer, message, "rename one of them, or leave the flow out");
    return undefined;
  }
  const names = messages.map(({ owner }) => owner.name);
  context.reportValue(
    "F001",
    pointer,
    `there is no message "${name}"`,
    didYouMean(name, names) ?? "declare it under messages",
  );
  return undefined;
}

function checkMatch(
  context: RuleContext,
  flow: FlowDefinition,
  match: string,
  pointer: string,
  ask: FieldSequence,
  answers: readonly { readonly message: FieldSequence | undefined; readonly pointer: string }[],
): void {
  const fields = propertiesOf(context, ask);
  const asked = fields.find((field) => field.name === match);
  if (asked === undefined) {
    const names = fields.map((field) => field.name);
    const hint =
      didYouMean(match, names) ?? (names.length === 0 ? "it has no fields" : `its fields are ${names.join(", ")}`);
    if (ask.isComplete)
      context.reportValue("F002", `${pointer}/match`, `${ask.owner.name} has no field "${match}"`, hint);
    return;
  }
  if (asked.site.optional || asked.definition.when !== undefined) {
    const message = `"${match}" of ${ask.owner.name} can be absent, and then no answer matches`;
    context.reportValue("F003", `${pointer}/match`, message, "match on a field that is not optional");
  }
  for (const { message, pointer: at } of answers) {
    if (message === undefined) continue;
    const field = propertiesOf(context, message).find((one) => one.name === match);
    if (field === undefined) {
      const hint = `${flow.ask} asks with "${match}": add it to ${message.owner.name}, or match on another field`;
      if (message.isComplete) context.reportValue("F002", at, `${message.owner.name} has no field "${match}"`, hint);
    } else if (typeText(field.site.type) !== typeText(asked.site.type) || field.site.optional) {
      const text = `"${match}" is ${typeText(asked.site.type)} in ${ask.owner.name} and ${field.definition.type} in ${message.owner.name}`;
      context.reportValue("F003", at, text, "give both the same type");
    }
  }
}
