/** The data from which the runtime of Python runs the flows. */

import { byteCount, defaultMaxSize } from "../../model/max-size.ts";
import type { Family, Mark, Model } from "../../model/model.ts";
import { snakeCase } from "../../model/naming.ts";
import type { IdRange } from "../../plan/callable-flows.ts";
import { isVersioned } from "../../plan/frame-parts.ts";
import type { FamilyCalls, FlowRow, PlannedFlow } from "../../plan/plan-calls.ts";
import { frameEnd } from "../../stream/frame-ends.ts";
import { type CallMessages, handlerName, methodName } from "./call-messages.ts";
import { endTableName } from "./emit-streams.ts";
import { type PythonWriter, quoted } from "./python-text.ts";

export function writeCallTable(writer: PythonWriter, model: Model, calls: FamilyCalls, messages: CallMessages): void {
  const { versions, requests, answers, flows, oneWay } = calls;
  const rows = flows.flatMap((flow) => flow.rows.map((row) => flowText(flow, row, messages)));
  const handlers = oneWay.map((type) => `${messages.requestTypes([type])}: "${handlerName(calls, type)}"`);
  const fields = {
    versions: `[${versions.join(", ")}]`,
    requests: codecText(model, requests),
    answers: codecText(model, answers),
    flows: `[${rows.join(", ")}]`,
    one_way: `{${handlers.join(", ")}}`,
    negotiation: negotiationText(calls, messages),
  };
  writer.raw(["", ""]);
  writer.line(`${messages.tableName} = ${construction("Calls", fields)}`);
}

function codecText(model: Model, family: Family): string {
  const [name, end] = [snakeCase(family.typeName), frameEnd(model, family)];
  const [encode, decode] = [`_codec.encode_${name}`, `_codec.decode_${name}`];
  return construction("Codec", {
    // Without the brackets, a long line would be broken at the lambda's comma.
    encode: isVersioned(model) ? encode : `(lambda message, _version: ${encode}(message))`,
    decode: isVersioned(model) ? decode : `lambda frame: (${decode}(frame), ${model.versions.at(-1)?.number})`,
    frame_end: "reason" in end ? quoted(end.reason) : `_streams.${endTableName(family)}`,
    max_size: String(model.maxSize === undefined ? defaultMaxSize : byteCount(model.maxSize)),
  });
}

function flowText(flow: PlannedFlow, { versions, match, ids }: FlowRow, messages: CallMessages): string {
  const { partial, more = [], end = [], counting, cancelling, failing } = flow;
  const requestSet = (types: readonly string[]) => `{${messages.requestTypes(types, ", ")}}`;
  const answerSet = (types: readonly string[]) => `{${messages.answerTypes(types, ", ")}}`;
  const counted = [messages.requestTypes(more, ", "), messages.answerTypes(counting?.answers ?? [], ", ")];
  const endless = more.filter((type) => !end.includes(type));
  /** A message is the last one unless it has one of these types, and no mark. */
  const lastUnless = (types: string, family: Family, names: readonly string[], mark: Mark | undefined) => {
    if (names.length === 0) return "lambda message: True";
    return `lambda message: not isinstance(message, ${types})${mark ? ` or ${messages.markText(family, names, mark)}` : ""}`;
  };
  return construction("Flow", {
    method: `"${methodName(flow)}"`,
    versions: `{${versions.join(", ")}}`,
    ask: messages.requestTypes([flow.ask]),
    answers: answerSet(flow.answer),
    match: match && messages.attributeOf(flow, match),
    ids: ids && numbersText(ids),
    is_last:
      partial.length === 0
        ? undefined
        : lastUnless(messages.answerTypes(partial), flow.answers, partial, flow.lastWhen),
    more: flow.more && requestSet(more),
    is_end: flow.more && lastUnless(messages.requestTypes(endless), flow.requests, endless, flow.endWhen),
    counter:
      counting &&
      `_flows.Counter(${messages.attributeOf(flow, counting.field)}, ${numbersText(counting)}, [${counted.filter(Boolean).join(", ")}])`,
    stop: cancelling && messages.requestTypes([cancelling.ask]),
    stopped: cancelling && messages.answerTypes([cancelling.answer]),
    stop_versions: cancelling && `[${cancelling.versions.join(", ")}]`,
    failure: failing && messages.answerTypes([failing.answer]),
    failure_versions: failing && `[${failing.versions.join(", ")}]`,
    is_quiet: flow.quiet ? "True" : undefined,
  });
}

function negotiationText({ negotiation, flows: [flow] }: FamilyCalls, messages: CallMessages): string | undefined {
  if (negotiation === undefined || flow === undefined) return undefined;
  const { ask, answer, match, id, idType, repeated } = negotiation;
  return construction("Negotiation", {
    ask: messages.requestTypes([ask]),
    answer: messages.answerTypes([answer]),
    match: messages.attributeOf(flow, match),
    id: idType === "string" ? `"${id}"` : String(id),
    repeated: `[${repeated.map(({ start, end }) => `slice(${start}, ${end})`).join(", ")}]`,
  });
}

function numbersText({ min, max, type }: IdRange): string {
  return `_flows.Numbers(${min}, ${max}${type === "string" ? ", str" : ""})`;
}

function construction(type: string, fields: Readonly<Record<string, string | undefined>>): string {
  const given = Object.entries(fields).filter(([, value]) => value !== undefined);
  return `_flows.${type}(${given.map(([name, value]) => `${name}=${value}`).join(", ")})`;
}
