/** The data from which `hawser/calls` runs the flows. */

import type { Mark } from "../../../model/model.ts";
import type { Negotiation, PlannedFlow } from "../../../plan/plan-calls.ts";

export function flowRows(flow: PlannedFlow): readonly string[] {
  const { partial, lastWhen, more, end = [], endWhen } = flow;
  const conversation = {
    partial: partial.length === 0 ? undefined : partial,
    lastWhen: lastWhen && markOf(lastWhen),
    more: more && { types: more, end, endWhen: endWhen && markOf(endWhen) },
    counter: flow.counting,
    cancel: flow.cancelling,
    failure: flow.failing,
    isQuiet: flow.quiet || undefined,
  };
  return flow.rows.map(({ match, ids, versions }) => {
    const row = {
      method: methodName(flow),
      ask: flow.ask,
      answers: flow.answer,
      match,
      ids,
      ...conversation,
      versions,
    };
    return `    ${JSON.stringify(row)},`;
  });
}

export function negotiationText({ id, idType, ...fields }: Negotiation): string {
  const literal = { number: `${id}`, bigint: `${id}n`, string: `"${id}"` }[idType];
  return `${JSON.stringify(fields).slice(0, -1)},"id":${literal}}`;
}

/** Names of flows have no underscore, so the suffix cannot cause another clash. `await` would call a method `then`. */
export function methodName({ name }: Pick<PlannedFlow, "name">): string {
  const isTaken = ["send", "close", "closed", "then", "toJSON"].includes(name) || name in Object.prototype;
  return isTaken ? `${name}_` : name;
}

function markOf({ path, is, ranges, isNot }: Mark): Omit<Mark, "text"> {
  return { path, is, ranges, isNot };
}
