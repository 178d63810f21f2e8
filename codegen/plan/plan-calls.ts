/** Decides the rules of each flow for the clients and servers of all languages. */

import { type ByteRange, headerRanges } from "../model/header-ranges.ts";
import type { Family, Mark, Model } from "../model/model.ts";
import { type CallableFlow, callableFlows, type IdRange, type Matching } from "./callable-flows.ts";
import { findMessage } from "./frame-parts.ts";
import { type FieldDeclaration, type RecordDeclaration, type Shapes, shapesOf } from "./shapes.ts";

/** The calls of a client that sends one family. */
export interface FamilyCalls {
  readonly requests: Family;
  readonly answers: Family;
  /** Oldest first. */
  readonly versions: readonly number[];
  readonly flows: readonly PlannedFlow[];
  /** The requests that belong to no call. */
  readonly oneWay: readonly string[];
  /** Present if the family has the question of `calls.versions`. */
  readonly negotiation: Negotiation | undefined;
}

export interface PlannedFlow extends CallableFlow {
  /** Versions that match answers in the same way share a row. */
  readonly rows: readonly FlowRow[];
  /** False if the caller must give the id, because some version has ids that cannot be counted. */
  readonly choosesIds: boolean;
  /** The flow's `cancel`, with the versions that have both of its messages. */
  readonly cancelling: (OwnAnswer & { readonly ask: string }) | undefined;
  readonly failing: OwnAnswer | undefined;
}

export interface FlowRow extends Matching {
  readonly versions: readonly number[];
}

/** An answer that a server sends by itself. It has no required field but the id. */
export interface OwnAnswer {
  readonly answer: string;
  readonly versions: readonly number[];
}

export interface Negotiation {
  readonly ask: string;
  readonly answer: string;
  readonly match: string;
  /** The id of `ask`. It is the greatest one, and no row has it. */
  readonly id: number;
  readonly idType: IdRange["type"];
  /** The bytes of the version and of the id in the header. The answer to an unknown frame repeats them. */
  readonly repeated: readonly ByteRange[];
}

/** Returns the reason instead if the schema can have no calls. */
export function planCalls(model: Model): readonly FamilyCalls[] | string {
  const { flows, omissions } = callableFlows(model);
  if (flows.length === 0) {
    const reasons = omissions.join(" ") || "Add one to flows, such as get: { ask: Get, answer: [Found], match: id }";
    return `the output calls needs a flow that can be called. ${reasons}`;
  }
  const families = [...Map.groupBy(flows, ({ requests }) => requests).values()].map((own) => planFamily(model, own));
  return families.find((one) => typeof one === "string") ?? families.filter((one) => typeof one !== "string");
}

/** The record of a message. Go passes shapes of its own. */
export function recordIn(shapes: Shapes, family: Family, message: string): RecordDeclaration {
  const { variants } = shapes.declared("union", { kind: "union", name: family.typeName });
  const variant = variants.find(({ name }) => name === message);
  if (variant === undefined) throw new Error(`the family ${family.name} has no message ${message}`);
  return variant.record;
}

/** The fields that lead from a message to the value of a mark. */
export function markedFields(shapes: Shapes, record: RecordDeclaration, { path }: Mark): readonly FieldDeclaration[] {
  const fields: FieldDeclaration[] = [];
  for (const name of path)
    fields.push(shapes.declaredField(fields.at(-1)?.shape ?? { kind: "record", name: record.name }, name));
  return fields;
}

function planFamily(model: Model, flows: readonly CallableFlow[]): FamilyCalls | string {
  const [{ requests, answers }] = flows as [CallableFlow];
  const negotiation = negotiationOf(model, flows);
  if (typeof negotiation === "string") return negotiation;
  const ofCalls = flows.flatMap(({ ask, more = [], cancel }) => [ask, ...more, cancel?.ask, negotiation?.ask]);
  const { variants } = shapesOf(model.all).declared("union", { kind: "union", name: requests.typeName });
  return {
    requests,
    answers,
    versions: model.versions.map(({ number }) => number),
    flows: flows.map((flow) => planFlow(model, flow, negotiation !== undefined)),
    oneWay: variants.map(({ name }) => name).filter((name) => !ofCalls.includes(name)),
    negotiation,
  };
}

function planFlow(model: Model, flow: CallableFlow, negotiates: boolean): PlannedFlow {
  const { cancel, failure, requests, answers } = flow;
  const versionsWith = (ask: string, answer: string) =>
    model.versions
      .filter((version) => findMessage(version, answers, answer) && findMessage(version, requests, ask))
      .map(({ number }) => number);
  const rows = new Map<string, FlowRow>();
  for (const [version, own] of flow.matching) {
    const matching = own.ids && negotiates ? { ...own, ids: { ...own.ids, max: own.ids.max - 1 } } : own;
    const key = JSON.stringify(matching);
    rows.set(key, { ...matching, versions: [...(rows.get(key)?.versions ?? []), version] });
  }
  return {
    ...flow,
    rows: [...rows.values()],
    choosesIds: [...rows.values()].every(({ match, ids }) => match === undefined || ids !== undefined),
    cancelling: cancel && { ...cancel, versions: versionsWith(cancel.ask, cancel.answer) },
    failing: failure === undefined ? undefined : { answer: failure, versions: versionsWith(flow.ask, failure) },
  };
}

function negotiationOf(model: Model, flows: readonly CallableFlow[]): Negotiation | string | undefined {
  const pair = model.calls?.versions;
  const [{ requests, match = "" }] = flows as [CallableFlow];
  if (pair === undefined || !findMessage(model.all, requests, pair.ask)) return undefined;
  const [ids] = flows.flatMap(({ matching }) => [...matching.values()].map((one) => one.ids));
  if (ids === undefined || ids.min === ids.max)
    return `calls.versions needs ids that a client can count: make ${match} an integer, such as u32`;
  const { version, id } = headerRanges(model);
  return { ask: pair.ask, answer: pair.answer, match, id: ids.max, idType: ids.type, repeated: [version, id] };
}
