import { answerFamilies, askFamilies, familiesIn } from "../../model/flow-messages.ts";
import { typeText } from "../../model/type-notation.ts";
import { didYouMean } from "../../nearest-name.ts";
import type { FlowDefinition } from "../document.ts";
import { child } from "../schema-source.ts";
import { inShortForm, messageOf, phrase } from "../vocabulary.ts";
import { type FieldSequence, fieldSequences } from "./field-sequences.ts";
import type { RuleContext } from "./rule-context.ts";
import { propertiesOf } from "./value-fields.ts";

/** A flow with the messages that its names mean. */
export interface FlowSite {
  readonly name: string;
  readonly pointer: string;
  readonly definition: FlowDefinition;
  readonly ask: FieldSequence | undefined;
  readonly more: readonly NamedMessage[];
  /** Without the refusals. */
  readonly answers: readonly NamedMessage[];
  readonly refusals: readonly NamedMessage[];
}

/** The place where a flow names a message. `message` is `undefined` if F001 has reported the name. */
export interface NamedMessage {
  readonly message: FieldSequence | undefined;
  readonly pointer: string;
}

/** Looks up the messages of all flows, and reports F001. */
export function flowSites(context: RuleContext): readonly FlowSite[] {
  return Object.entries(context.document.flows ?? {}).map(([name, definition]) => {
    const pointer = child("/flows", name);
    const { ask, more = [] } = definition;
    const answers = (key: "answer" | "refusal") =>
      (definition[key] ?? []).map((one, index) => answerNamed(context, one, `${pointer}/${key}/${index}`, ask));
    return {
      name,
      pointer,
      definition,
      ask: requestNamed(context, ask, `${pointer}/ask`).message,
      more: more.map((one, index) => requestNamed(context, one, `${pointer}/more/${index}`)),
      answers: answers("answer"),
      refusals: answers("refusal"),
    };
  });
}

export function requestNamed(context: RuleContext, name: string, pointer: string): NamedMessage {
  return { pointer, message: messageNamed(context, name, askFamilies(name, familiesIn(context.document)), pointer) };
}

export function answerNamed(context: RuleContext, name: string, pointer: string, ask = ""): NamedMessage {
  const families = answerFamilies(name, ask, familiesIn(context.document));
  return { pointer, message: messageNamed(context, name, families, pointer) };
}

function messageNamed(
  context: RuleContext,
  name: string,
  families: readonly string[],
  pointer: string,
): FieldSequence | undefined {
  const messages = fieldSequences(context).filter(({ owner }) => owner.kind === "message");
  const named = messages.filter(({ owner }) => owner.name === name && families.includes(owner.family ?? ""));
  if (named.length === 1) return named[0];
  if (named.length > 1) {
    const kinds = {
      long: `a message of ${families.join(" and ")}`,
      short: families.map((family) => inShortForm(messageOf(family))).join(" and "),
    };
    const message = phrase`${name} is ${kinds}, so it is not clear which one is meant`;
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

/** F002 and F003: the other messages of a call have the field of `match` as its `ask` has it. */
export function checkMatch(
  context: RuleContext,
  { definition: flow, pointer, ask }: FlowSite,
  others: readonly NamedMessage[],
): void {
  const { match } = flow;
  if (match === undefined || ask === undefined) return;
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
  for (const { message, pointer: at } of others) {
    if (message === undefined) continue;
    const field = propertiesOf(context, message).find((one) => one.name === match);
    if (field === undefined) {
      const hint = `${flow.ask} asks with "${match}": add it to ${message.owner.name}, or match on another field`;
      if (message.isComplete) context.reportValue("F002", at, `${message.owner.name} has no field "${match}"`, hint);
    } else if (typeText(field.site.type) !== typeText(asked.site.type)) {
      const text = `"${match}" is ${asked.definition.type} in ${ask.owner.name} and ${field.definition.type} in ${message.owner.name}`;
      context.reportValue("F003", at, text, "give both the same type");
    } else if (field.site.optional) {
      const text = `"${match}" of ${message.owner.name} can be absent, and then the answer matches no call`;
      context.reportValue("F003", at, text, "match on a field that is not optional");
    }
  }
}

/** F012: a receiver finds the call of a message before it knows the flow, so flows that share one must match alike. */
export function checkSameMatch(context: RuleContext, [first, ...others]: readonly FlowSite[], shared: string): void {
  const keyOf = ({ definition: { match } }: FlowSite) => (match === undefined ? "inOrder: true" : `match: ${match}`);
  if (first === undefined) return;
  for (const other of others.filter((one) => keyOf(one) !== keyOf(first))) {
    const message = `${other.name} and ${first.name} share ${shared}, but find their calls in different ways`;
    context.reportKey("F012", other.pointer, message, `write ${keyOf(first)}, as ${first.name} does`);
  }
}
