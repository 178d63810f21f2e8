/** The data from which `hawser/calls` runs the flows. */

import { headerRanges } from "../../../model/header-ranges.ts";
import type { Mark, Model } from "../../../model/model.ts";
import { findMessage } from "../../../plan/frame-parts.ts";
import { Unsupported } from "../../unsupported.ts";
import type { CallableFlow } from "./callable-flows.ts";

/** Versions that match in the same way share a row. With `negotiates`, the greatest id is left for the question for the versions. */
export function flowRows(model: Model, flow: CallableFlow, negotiates: boolean): readonly string[] {
  const rows = new Map<string, { readonly versions: number[] }>();
  for (const [version, { match, ids }] of flow.matching) {
    const matching = { match, ids: ids && negotiates ? { ...ids, max: ids.max - 1 } : ids };
    const row = {
      method: methodName(flow),
      ask: flow.ask,
      answers: flow.answer,
      ...matching,
      ...conversationOf(model, flow),
    };
    const key = JSON.stringify(matching);
    rows.set(key, { ...row, versions: [...(rows.get(key)?.versions ?? []), version] });
  }
  return [...rows.values()].map((row) => `    ${JSON.stringify(row)},`);
}

/** `undefined` unless the family of these flows has the question of `calls.versions`. */
export function negotiationOf(
  model: Model,
  flows: readonly CallableFlow[],
): { readonly ask: string; readonly text: string } | undefined {
  const pair = model.calls?.versions;
  const [first] = flows;
  if (pair === undefined || first === undefined || !findMessage(model.all, first.requests, pair.ask)) return undefined;
  const ranges = flows.flatMap(({ matching }) => [...matching.values()].map(({ ids }) => ids));
  const [ids] = ranges;
  if (ids === undefined || ids.min === ids.max) {
    throw new Unsupported(
      `calls.versions needs ids that a client can count: make ${first.match} an integer, such as u32`,
    );
  }
  const { version, id } = headerRanges(model);
  const literal = { number: `${ids.max}`, bigint: `${ids.max}n`, string: `"${ids.max}"` }[ids.type];
  const fields = JSON.stringify({ ask: pair.ask, answer: pair.answer, match: first.match, repeated: [version, id] });
  return { ask: pair.ask, text: `${fields.slice(0, -1)},"id":${literal}}` };
}

/** Names of flows have no underscore, so the suffix cannot cause another clash. `await` would call a method `then`. */
export function methodName({ name }: CallableFlow): string {
  const isTaken = ["send", "close", "closed", "then", "toJSON"].includes(name) || name in Object.prototype;
  return isTaken ? `${name}_` : name;
}

function conversationOf(model: Model, flow: CallableFlow): object {
  const { partial, lastWhen, more, end = [], endWhen, cancel, failure, requests, answers } = flow;
  const versionsWith = (answer: string, ask = flow.ask) =>
    model.versions
      .filter((version) => findMessage(version, answers, answer) && findMessage(version, requests, ask))
      .map(({ number }) => number);
  return {
    partial: partial.length === 0 ? undefined : partial,
    lastWhen: lastWhen && markOf(lastWhen),
    more: more && { types: more, end, endWhen: endWhen && markOf(endWhen) },
    counter: flow.counting,
    cancel: cancel && { ...cancel, versions: versionsWith(cancel.answer, cancel.ask) },
    failure: failure && { answer: failure, versions: versionsWith(failure) },
    isQuiet: flow.quiet || undefined,
  };
}

function markOf({ path, is, ranges, isNot }: Mark): Omit<Mark, "text"> {
  return { path, is, ranges, isNot };
}
