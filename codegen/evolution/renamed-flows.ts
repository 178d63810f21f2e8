import {
  answerFamilies,
  askFamilies,
  familiesIn,
  type Renaming,
  renamedFlow,
  renamedPair,
} from "../model/flow-messages.ts";
import type { MessagePair } from "../schema/document.ts";
import type { FlowProjection, VersionProjection } from "./projection.ts";
import { isSameTag } from "./taken.ts";

/**
 * The flows of `before`, with the names that their messages and fields have in `after`. C030 reports each rename, so a flow
 * that only follows a rename counts as unchanged. A flow may be renamed together with its `ask`.
 */
export function renamedFlows(before: VersionProjection, after: VersionProjection): VersionProjection["flows"] {
  const familiesOf = familiesIn(before);
  const flows = Object.entries(before.flows).map(([name, flow]): [string, FlowProjection] => {
    const [family = ""] = askFamilies(flow.ask, familiesOf);
    const renamed = renamedFlow(flow, renaming(before, after, flow.ask));
    const { ask } = renamed;
    const [known = [], present = []] = [before.messages[family]?.[flow.ask], after.messages[family]?.[ask]].map(
      (message) => message?.fields.map((field) => field.name),
    );
    const match =
      flow.match && (present.includes(flow.match) ? flow.match : (present[known.indexOf(flow.match)] ?? flow.match));
    const isGone = ask !== flow.ask && !Object.hasOwn(after.flows, name);
    const successor = Object.keys(after.flows).find(
      (one) => isGone && after.flows[one]?.ask === ask && !Object.hasOwn(before.flows, one),
    );
    return [successor ?? name, { ...renamed, ...(match && { match }) }];
  });
  return Object.fromEntries(flows);
}

/** The messages of `calls.versions` in `before`, under the names that they have in `after`. */
export function renamedNegotiation(before: VersionProjection, after: VersionProjection): MessagePair | undefined {
  const { negotiation } = before;
  return negotiation && renamedPair(negotiation, renaming(before, after, negotiation.ask));
}

function renaming(before: VersionProjection, after: VersionProjection, ask: string): Renaming {
  const familiesOf = familiesIn(before);
  const newName = ([family = ""]: readonly string[], name: string): string => {
    const [known = {}, present = {}] = [before.messages[family], after.messages[family]];
    const tag = known[name]?.tag;
    if (tag === undefined || Object.hasOwn(present, name)) return name;
    const added = Object.entries(present).filter(([other]) => !Object.hasOwn(known, other));
    return added.find(([, other]) => other.tag !== undefined && isSameTag(tag, other.tag))?.[0] ?? name;
  };
  return {
    ask: (name) => newName(askFamilies(name, familiesOf), name),
    answer: (name) => newName(answerFamilies(name, ask, familiesOf), name),
  };
}
