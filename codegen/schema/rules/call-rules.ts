import { conditionOf } from "../../model/conditions.ts";
import type { MessagePair } from "../document.ts";
import { type FieldSequence, headerOf, tagFieldOf } from "./field-sequences.ts";
import {
  answerNamed,
  checkMatch,
  checkSameMatch,
  type FlowSite,
  type NamedMessage,
  requestNamed,
} from "./flow-sites.ts";
import { checkNegotiation, versionFields } from "./negotiation-rules.ts";
import type { Field, RuleContext } from "./rule-context.ts";
import { propertiesOf } from "./value-fields.ts";

/** An entry of `calls`, or the `cancel` of a flow: messages that hawser sends by itself. */
interface Shared {
  readonly key: "versions" | "cancel" | "failure";
  readonly pointer: string;
  readonly ask?: NamedMessage;
  readonly answer: NamedMessage;
  /** The flows whose calls it belongs to. */
  readonly flows: readonly FlowSite[];
}

/** F012 to F014: hawser can make up the messages of `calls` and `cancel`, and a receiver can find their call. */
export function checkSharedMessages(context: RuleContext, flows: readonly FlowSite[]): void {
  const all = sharedMessages(context, flows);
  for (const shared of all) {
    const { key, pointer, ask, answer } = shared;
    if (answer.message === undefined || (ask !== undefined && ask.message === undefined)) continue;
    if (!checkFlowsOf(context, shared)) continue;
    const isTogether = (other: Shared) =>
      pointer.startsWith("/calls/") ? other === shared : other.ask?.message === ask?.message;
    const together = all.filter(isTogether).flatMap((other) => other.flows);
    checkSameMatch(context, together, (ask ?? answer).message?.owner.name ?? key);
    const messages = ask === undefined ? [answer] : [ask, answer];
    for (const flow of shared.flows) checkMatch(context, flow, messages);
    for (const named of messages) {
      checkOnlyUse(context, named, shared, all, flows);
      checkFields(context, named, shared);
    }
    if (ask?.message === undefined) continue;
    const match = shared.flows[0]?.definition.match;
    if (key === "cancel") checkLifetimes(context, ask.message, answer.message, pointer);
    else if (match !== undefined) checkNegotiation(context, ask.message, answer.message, match);
  }
}

function sharedMessages(context: RuleContext, flows: readonly FlowSite[]): readonly Shared[] {
  const { versions, cancel, failure } = context.document.calls ?? {};
  const pair = (key: Shared["key"], { ask, answer }: MessagePair, pointer: string, own?: FlowSite): Shared => {
    const request = requestNamed(context, ask, `${pointer}/ask`);
    const asking = flows.filter((flow) => flow.ask?.owner.family === request.message?.owner.family);
    const reply = answerNamed(context, answer, `${pointer}/answer`);
    return { key, pointer, ask: request, answer: reply, flows: own === undefined ? asking : [own] };
  };
  const failed = (name: string): Shared => {
    const answer = answerNamed(context, name, "/calls/failure");
    const answered = flows.filter((flow) => answeringFamiliesOf(flow).includes(answer.message?.owner.family));
    return { key: "failure", pointer: answer.pointer, answer, flows: answered };
  };
  return [
    ...(versions === undefined ? [] : [pair("versions", versions, "/calls/versions")]),
    ...(cancel === undefined ? [] : [pair("cancel", cancel, "/calls/cancel")]),
    ...(failure === undefined ? [] : [failed(failure)]),
    ...flows.flatMap((flow) => {
      const own = flow.definition.cancel;
      return own === undefined ? [] : [pair("cancel", own, `${flow.pointer}/cancel`, flow)];
    }),
  ];
}

function answeringFamiliesOf({ answers }: FlowSite): readonly (string | undefined)[] {
  return answers.flatMap(({ message }) => message?.owner.family ?? []);
}

/** Returns whether the messages are in the families of their flows, and these flows can have them. */
function checkFlowsOf(context: RuleContext, { key, pointer, ask, answer, flows }: Shared): boolean {
  const report = (at: string, message: string, hint: string) => {
    context.reportValue("F013", at, message, hint);
    return false;
  };
  const { message: first, pointer: at } = ask ?? answer;
  if (flows.length === 0) {
    const message = `no flow ${ask ? "asks" : "is answered"} in ${first?.owner.family}, the family of ${first?.owner.name}`;
    return report(at, message, `name a message of a family that ${ask ? "asks" : "answers"}, or add a flow`);
  }
  return flows.every((flow) => {
    const sides = [
      [ask, flow.ask?.owner.family],
      ...answeringFamiliesOf(flow).map((family) => [answer, family] as const),
    ] as const;
    for (const [named, family] of sides) {
      const owner = named?.message?.owner;
      if (named === undefined || family === undefined || owner?.family === family) continue;
      const message = `${owner?.name} is a message of ${owner?.family}, and the flow ${flow.name} needs one of ${family}`;
      return report(named.pointer, message, `declare it under messages.${family}`);
    }
    if (flow.definition.match !== undefined || (key === "failure" && flow.definition.inOrder === true)) return true;
    if (key === "failure") context.reportKey("F012", flow.pointer, ...withoutOrder(flow.name));
    else {
      const hint = `give the flow a match, or remove ${key}`;
      context.reportKey("F013", pointer, `${key} needs an id, and the flow ${flow.name} has no match`, hint);
    }
    return false;
  });
}

/** The diagnostic F012 for a flow with neither `match` nor `inOrder`. */
export function withoutOrder(flow: string): [message: string, hint: string] {
  return [
    `the flow ${flow} does not say which request an answer belongs to`,
    "add inOrder: true if answers come in the order of the requests, or name the field that they repeat with match",
  ];
}

function checkOnlyUse(
  context: RuleContext,
  named: NamedMessage,
  shared: Shared,
  all: readonly Shared[],
  flows: readonly FlowSite[],
): void {
  const isIt = (other: NamedMessage | undefined) => other?.message === named.message;
  const flow = flows.find(
    ({ ask, more, answers, refusals }) => ask === named.message || [...more, ...answers, ...refusals].some(isIt),
  );
  // Several flows can name one message for the same purpose.
  const [side, otherSide] = named === shared.ask ? (["ask", "answer"] as const) : (["answer", "ask"] as const);
  const other = all
    .slice(0, all.indexOf(shared) + 1)
    .find((one) => isIt(one[otherSide]) || (one.key !== shared.key && isIt(one[side])));
  const use = flow === undefined ? other?.key : `the flow ${flow.name}`;
  if (use === undefined) return;
  const message = `${named.message?.owner.name} is a message of ${use} already`;
  context.reportValue("F013", named.pointer, message, `declare a message that only ${shared.key} uses`);
}

function checkFields(context: RuleContext, named: NamedMessage, { key, answer, flows }: Shared): void {
  const { message, pointer } = named;
  if (message === undefined) return;
  const filled = [flows[0]?.definition.match, ...(key === "versions" && named === answer ? versionFields : [])];
  const tag = tagFieldOf(headerOf(context.groups, message.owner.family));
  const canBeAbsent = ({ site, definition: { when } }: Field) =>
    site.optional || (when !== undefined && conditionOf(when).part !== tag?.name && !conditionOf(when).values);
  const { tag: tags, unknown } = context.document.messages[message.owner.family ?? ""]?.[message.owner.name] ?? {};
  const required = propertiesOf(context, message).find((field) => !filled.includes(field.name) && !canBeAbsent(field));
  if (typeof tags === "object" || unknown !== undefined) {
    const text = `hawser sends ${message.owner.name} by itself, and cannot choose among its tags`;
    context.reportValue("F013", pointer, text, "give it one tag");
  } else if (required !== undefined) {
    const text = `hawser sends ${message.owner.name} by itself, and has no value for "${required.name}"`;
    context.reportValue("F013", pointer, text, "remove the field, make it optional, or make it a constant with value");
  }
}

function checkLifetimes(
  context: RuleContext,
  { owner: ask }: FieldSequence,
  { owner: answer }: FieldSequence,
  at: string,
) {
  if (ask.lifetime.since === answer.lifetime.since && ask.lifetime.removed === answer.lifetime.removed) return;
  const message = `some version has only one of ${ask.name} and ${answer.name}`;
  context.reportKey("F013", at, message, "give both the same since and removed");
}
