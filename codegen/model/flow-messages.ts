import { answeringFamilies, callKinds } from "./service-model.ts";

/** Returns the families that have a message with this name. */
export type FamiliesOf = (name: string) => readonly string[];

/**
 * The families that a flow's `ask` can refer to. If a call (command, query or job) has the name, other messages are
 * ignored.
 */
export function askFamilies(ask: string, familiesOf: FamiliesOf): readonly string[] {
  const all = familiesOf(ask);
  const calls = all.filter((family) => callKinds.some((kind) => kind === family));
  return calls.length > 0 ? calls : all;
}

/** The families that a flow's answer can refer to. For a call, the family that answers its kind takes precedence. */
export function answerFamilies(answer: string, ask: string, familiesOf: FamiliesOf): readonly string[] {
  const all = familiesOf(answer);
  const asking = askFamilies(ask, familiesOf);
  const own = callKinds.map((kind) => asking.includes(kind) && answeringFamilies[kind]);
  const answering = all.find((family) => own.some((one) => one === family));
  return answering === undefined ? all : [answering];
}

export function familiesIn({ messages }: { readonly messages: Readonly<Record<string, object>> }): FamiliesOf {
  return (name) => Object.keys(messages).filter((family) => Object.hasOwn(messages[family] ?? {}, name));
}
