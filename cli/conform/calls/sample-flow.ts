import type { Mark } from "../../../codegen/model/model.ts";
import type { IdRange } from "../../../codegen/plan/callable-flows.ts";
import type { FlowRow, PlannedFlow } from "../../../codegen/plan/plan-calls.ts";
import type { FamilyMessages, Message } from "./family-messages.ts";

/** A flow of the newest version, with messages for each of its steps. Their ids and counters are not set yet. */
export interface SampleFlow {
  readonly plan: PlannedFlow;
  readonly match: string | undefined;
  readonly ids: IdRange | undefined;
  readonly ask: Message;
  /** Further requests that do not end the requests, and one that does. */
  readonly more: readonly Message[];
  readonly end: Message | undefined;
  /** Answers that do not end the call, and one of each type that does. */
  readonly partial: readonly Message[];
  readonly last: readonly Message[];
  readonly stop: Message | undefined;
  readonly stopped: Message | undefined;
  readonly failure: Message | undefined;
}

/** Returns `undefined` if the vectors lack a message that a call needs. */
export function sampleFlow(
  plan: PlannedFlow,
  { match, ids }: FlowRow,
  requests: FamilyMessages,
  answers: FamilyMessages,
): SampleFlow | undefined {
  const [ask] = requests.all(plan.ask);
  const more = split(requests, plan.more ?? [], (type) => plan.end?.includes(type) === true, plan.endWhen);
  const answer = split(answers, plan.answer, (type) => !plan.partial.includes(type), plan.lastWhen);
  const [end] = more.last;
  if (ask === undefined || (plan.more !== undefined && end === undefined)) return undefined;
  if (answer.last.length + answer.others.length === 0) return undefined;
  // hawser sends these by itself, and leaves out all that it can.
  const own = (messages: FamilyMessages, type: string | undefined) =>
    type !== undefined && messages.all(type).length > 0 ? { type } : undefined;
  const stopped = own(answers, plan.cancel?.answer);
  const stop = stopped && own(requests, plan.cancel?.ask);
  const failure = own(answers, plan.failure);
  return {
    plan,
    match,
    ids,
    ask,
    more: more.others,
    end,
    partial: answer.others,
    last: answer.last,
    stop,
    stopped,
    failure,
  };
}

function split(
  messages: FamilyMessages,
  types: readonly string[],
  isLast: (type: string) => boolean,
  mark: Mark | undefined,
): { readonly others: readonly Message[]; readonly last: readonly Message[] } {
  const those = (type: string, areLast: boolean) => {
    if (mark !== undefined && !isLast(type)) return messages.marked(type, mark, areLast);
    return isLast(type) === areLast ? messages.all(type) : [];
  };
  return {
    others: types.flatMap((type) => those(type, false)),
    last: types.flatMap((type) => those(type, true).slice(0, 1)),
  };
}

/** The message with the id of a call. `position` counts the call's further requests, or its answers. */
export function inCall({ plan, match }: SampleFlow, message: Message, id: unknown, position?: number): Message {
  const { counting, more = [] } = plan;
  const withId = match === undefined ? message : { ...message, [match]: id };
  if (counting === undefined || position === undefined) return withId;
  if (![...counting.answers, ...more].includes(message.type)) return withId;
  const count = counting.min + (position % (counting.max - counting.min + 1));
  return { ...withId, [counting.field]: numberAs(counting, count) };
}

export function idIn({ match }: SampleFlow, message: Message): unknown {
  return match === undefined ? undefined : message[match];
}

/** The id at a position of the flow's range. A flow without a range has the id of its example. */
export function idAt(flow: SampleFlow, position: number): unknown {
  return flow.ids === undefined ? idIn(flow, flow.ask) : numberAs(flow.ids, flow.ids.min + position);
}

export function idCount({ ids }: SampleFlow): number {
  return ids === undefined ? 1 : ids.max - ids.min + 1;
}

export function numberAs({ type }: Pick<IdRange, "type">, number: number): unknown {
  return { number: Number, bigint: BigInt, string: String }[type](number);
}
