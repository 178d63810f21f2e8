import { answerFamilies, askFamilies, familiesIn } from "../../model/flow-messages.ts";
import { camelCase } from "../../model/naming.ts";
import { answeringFamilies, callKinds, describesService } from "../../model/service-model.ts";
import { typeText } from "../../model/type-notation.ts";
import { didYouMean } from "../../nearest-name.ts";
import type { FlowDefinition, MessageDefinition } from "../document.ts";
import { child } from "../schema-source.ts";
import { originalIn } from "../shared-answers.ts";
import { inShortForm, messageOf, phrase } from "../vocabulary.ts";
import { type FieldSequence, fieldSequences } from "./field-sequences.ts";
import type { RuleContext } from "./rule-context.ts";
import { propertiesOf } from "./value-fields.ts";

/** F001 to F008: flows name existing messages, match on a field that all of them have, and cover a service. */
export function checkFlows(context: RuleContext): void {
  const isService = describesService(context.document);
  const familiesOf = familiesIn(context.document);
  for (const [name, flow] of Object.entries(context.document.flows ?? {})) {
    const pointer = child("/flows", name);
    const ask = messageNamed(context, flow.ask, askFamilies(flow.ask, familiesOf), `${pointer}/ask`);
    const answers = (["answer", "refusal"] as const).flatMap((key) =>
      (flow[key] ?? []).map((answer, index) => {
        const at = `${pointer}/${key}/${index}`;
        return {
          message: messageNamed(context, answer, answerFamilies(answer, flow.ask, familiesOf), at),
          pointer: at,
        };
      }),
    );
    checkRefusals(context, flow, pointer, ask);
    checkLast(context, flow, `${pointer}/last`);
    if (isService) checkFamilies(context, ask, answers);
    if (flow.match !== undefined && ask !== undefined) checkMatch(context, flow, flow.match, pointer, ask, answers);
  }
  if (isService) checkCalls(context);
  for (const [family, members] of Object.entries(context.document.messages)) {
    for (const [name, message] of Object.entries(members)) checkShared(context, family, name, message);
  }
}

function checkShared(context: RuleContext, family: string, name: string, message: MessageDefinition): void {
  const { from, since = 1, removed = Number.POSITIVE_INFINITY } = message;
  if (from === undefined) return;
  const { messages } = context.document;
  const pointer = child(child("/messages", family), name);
  for (const key of ["fields", "examples"].filter((one) => context.source.has(`${pointer}/${one}`)))
    context.reportKey("F007", `${pointer}/${key}`, `${name} has its ${key} from ${from}`, `remove from, or ${key}`);
  const original = originalIn(messages, from, name);
  if (original === undefined) {
    const home = Object.keys(messages).find((one) => originalIn(messages, one, name));
    const hint = home === undefined ? "remove from, and write its fields" : `write from: ${home}`;
    context.reportValue("F007", `${pointer}/from`, `no family ${from} has the fields of ${name}`, hint);
  } else if (since < (original.since ?? 1) || removed > (original.removed ?? removed)) {
    const key = since < (original.since ?? 1) ? "since" : "removed";
    context.reportValue(
      "F007",
      `${pointer}/${key}`,
      `${from}.${name} has ${key}: ${original[key]}`,
      `leave ${key} out`,
    );
  }
}

/** A message that a flow names; `undefined` if F001 has reported it. */
interface Answer {
  readonly message: FieldSequence | undefined;
  readonly pointer: string;
}

function checkRefusals(context: RuleContext, flow: FlowDefinition, pointer: string, ask: FieldSequence | undefined) {
  for (const [index, refusal] of (flow.refusal ?? []).entries()) {
    const at = `${pointer}/refusal/${index}`;
    if (flow.answer.includes(refusal)) {
      context.reportValue("F004", at, `${refusal} is an answer of this flow already`, "list it once");
    } else if (ask?.owner.family === "work") {
      const hint = "list it under answer; a worker throws an error to get another attempt";
      context.reportValue("F004", at, `${flow.ask} is a job, and jobs have no refusals`, hint);
    }
  }
}

function checkLast(context: RuleContext, { ask, answer, last }: FlowDefinition, pointer: string): void {
  if (last === undefined) return;
  if (describesService(context.document)) {
    context.reportKey("F008", pointer, `a service answers ${ask} only once`, "remove last");
  } else if (answer.every((name) => last.includes(name))) {
    const hint = "list the earlier answers under answer, or remove last";
    context.reportKey("F008", pointer, "no answer can come before the last one", hint);
  }
  for (const [index, name] of last.entries()) {
    if (answer.includes(name)) continue;
    const hint = didYouMean(name, answer) ?? "list it there too; a refusal always ends its flow";
    context.reportValue("F008", `${pointer}/${index}`, `${name} is not listed under answer`, hint);
  }
}

function checkFamilies(context: RuleContext, ask: FieldSequence | undefined, answers: readonly Answer[]): void {
  const kind = callKinds.find((one) => one === ask?.owner.family);
  if (kind === undefined) return;
  const family = answeringFamilies[kind];
  for (const { message, pointer } of answers) {
    if (message === undefined || message.owner.family === family) continue;
    const text = `${message.owner.name} is a message of ${message.owner.family}, and ${family} answers ${kind}`;
    context.reportValue("F006", pointer, text, `declare the answer under messages.${family}`);
  }
}

function checkCalls(context: RuleContext): void {
  const flows = Object.entries(context.document.flows ?? {});
  for (const kind of callKinds) {
    for (const name of Object.keys(context.document.messages[kind] ?? {})) {
      const [first, ...others] = flows.filter(([, { ask }]) => ask === name).map(([flow]) => flow);
      if (first === undefined) {
        const hint = `add to flows: ${camelCase(name)}: { ask: ${name}, answer: [...] }`;
        context.reportKey("F005", `/messages/${kind}/${name}`, `no flow lists the answers to ${name}`, hint);
      }
      for (const other of others) {
        const message = `${name} is already the ask of the flow ${first}`;
        context.reportValue("F005", `${child("/flows", other)}/ask`, message, "list all its answers in one flow");
      }
    }
  }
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

function checkMatch(
  context: RuleContext,
  flow: FlowDefinition,
  match: string,
  pointer: string,
  ask: FieldSequence,
  answers: readonly Answer[],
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
    } else if (typeText(field.site.type) !== typeText(asked.site.type)) {
      const text = `"${match}" is ${asked.definition.type} in ${ask.owner.name} and ${field.definition.type} in ${message.owner.name}`;
      context.reportValue("F003", at, text, "give both the same type");
    } else if (field.site.optional) {
      const text = `"${match}" of ${message.owner.name} can be absent, and then the answer matches no call`;
      context.reportValue("F003", at, text, "match on a field that is not optional");
    }
  }
}
