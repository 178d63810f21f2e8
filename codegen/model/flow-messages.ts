import { answeringFamilies, callKinds } from "./service-model.ts";

/** The families that have a message of a name. */
export type FamiliesOf = (name: string) => readonly string[];

/** The families in which the message that asks can be. A call comes before messages of its name that are no calls. */
export function askFamilies(ask: string, familiesOf: FamiliesOf): readonly string[] {
  const all = familiesOf(ask);
  const calls = all.filter((family) => callKinds.some((kind) => kind === family));
  return calls.length > 0 ? calls : all;
}

/** The families in which an answer can be. The answer to a call is looked up first in the family that answers its kind. */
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
