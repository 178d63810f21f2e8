import { mapValues } from "../map-values.ts";
import type { CallsDefinition, Ending, FlowDefinition, MessagePair, SchemaDocument } from "../schema/document.ts";
import { frameOf } from "./frame.ts";
import type { Model } from "./model.ts";
import { answeringFamilies, callKinds } from "./service-model.ts";

/** Returns the families that have a message with this name. */
export type FamiliesOf = (name: string) => readonly string[];

/**
 * The families that a flow's `ask` can refer to. If a call (command, query or job) has the name, other messages are
 * ignored. Of the families `request` and `response`, the first one asks and the second one answers.
 */
export function askFamilies(ask: string, familiesOf: FamiliesOf): readonly string[] {
  const all = familiesOf(ask);
  const calls = all.filter((family) => callKinds.some((kind) => kind === family));
  return calls.length > 0 ? calls : sideOf(all, "request");
}

/** The families that a flow's answer can refer to. For a call, the family that answers its kind takes precedence. */
export function answerFamilies(answer: string, ask: string, familiesOf: FamiliesOf): readonly string[] {
  const all = familiesOf(answer);
  const asking = askFamilies(ask, familiesOf);
  const own = callKinds.map((kind) => asking.includes(kind) && answeringFamilies[kind]);
  const answering = all.find((family) => own.some((one) => one === family));
  return answering === undefined ? sideOf(all, "response") : [answering];
}

/** Protocols such as Modbus have one name for a request and its response. */
function sideOf(families: readonly string[], side: "request" | "response"): readonly string[] {
  return families.toSorted().join() === "request,response" ? [side] : families;
}

export function familiesIn({ messages }: { readonly messages: Readonly<Record<string, object>> }): FamiliesOf {
  return (name) => Object.keys(messages).filter((family) => Object.hasOwn(messages[family] ?? {}, name));
}

export function familiesInModel({ all }: Model): FamiliesOf {
  return (message) => all.families.filter((family) => frameOf(family).messages.has(message)).map(({ name }) => name);
}

/** A flow with what it takes from the schema's `calls`. */
export type ResolvedFlow = FlowDefinition & Pick<CallsDefinition, "failure">;

/** `calls.cancel` is for the flows that ask in its family, and `calls.failure` for those that are answered in its. */
export function resolvedFlows(document: SchemaDocument): Readonly<Record<string, ResolvedFlow>> {
  const { flows = {}, calls: { cancel, failure } = {} } = document;
  const familiesOf = familiesIn(document);
  return mapValues(flows, (flow) => {
    const asking = (name: string) => askFamilies(name, familiesOf).join();
    const answering = (name: string) => answerFamilies(name, flow.ask, familiesOf).join();
    return {
      ...(cancel !== undefined && asking(cancel.ask) === asking(flow.ask) && { cancel }),
      ...flow,
      ...(failure !== undefined && flow.answer.some((one) => answering(one) === answering(failure)) && { failure }),
    };
  });
}

/** The messages that an ending lists. A condition lists none. */
export function namesOfEnding(ending: Ending | undefined): readonly string[] {
  return ending === undefined || "when" in ending ? [] : ending;
}

export function conditionOfEnding(ending: Ending | undefined): string | undefined {
  return ending !== undefined && "when" in ending ? ending.when : undefined;
}

/** Gives new names to the requests and to the answers of a flow. */
export type Renaming = Readonly<Record<keyof MessagePair, (name: string) => string>>;

export function renamedFlow<Flow extends ResolvedFlow>(flow: Flow, renaming: Renaming): Flow {
  const { more, end, refusal, last, cancel, failure } = flow;
  const ending = (one: Ending, rename: (name: string) => string) => ("when" in one ? one : one.map(rename));
  return {
    ...flow,
    ask: renaming.ask(flow.ask),
    answer: flow.answer.map(renaming.answer),
    ...(more && { more: more.map(renaming.ask) }),
    ...(end && { end: ending(end, renaming.ask) }),
    ...(refusal && { refusal: refusal.map(renaming.answer) }),
    ...(last && { last: ending(last, renaming.answer) }),
    ...(cancel && { cancel: renamedPair(cancel, renaming) }),
    ...(failure && { failure: renaming.answer(failure) }),
  };
}

export function renamedPair({ ask, answer }: MessagePair, renaming: Renaming): MessagePair {
  return { ask: renaming.ask(ask), answer: renaming.answer(answer) };
}
