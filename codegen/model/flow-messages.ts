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
