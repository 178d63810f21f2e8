import { acceptedValues, isAcceptedText } from "../model/accepted-values.ts";
import { answerFamilies, askFamilies, familiesInModel } from "../model/flow-messages.ts";
import { isTag } from "../model/frame.ts";
import { baseOf } from "../model/measure.ts";
import type { Family, Flow, Model, Part, VersionModel } from "../model/model.ts";
import { propertiesOf } from "./fields.ts";
import { familyIn, findMessage } from "./frame-parts.ts";
import { framedMessage } from "./framed-messages.ts";

/** A flow that gets a method. */
export interface CallableFlow extends Flow {
  readonly name: string;
  readonly requests: Family;
  readonly answers: Family;
  /** The answers that do not end the flow. */
  readonly partial: readonly string[];
  /** How answers are matched, in each version that has the request and one of its answers. */
  readonly matching: ReadonlyMap<number, Matching>;
  /** The values of the flow's `counter`, and the answers that have it. */
  readonly counting: (IdRange & { readonly field: string; readonly answers: readonly string[] }) | undefined;
}

/** Without `match` only the order pairs answers with calls. Without `ids` the caller gives each id. */
export interface Matching {
  readonly match?: string;
  readonly ids?: IdRange | undefined;
}

export interface IdRange {
  readonly type: "number" | "bigint" | "string";
  readonly min: number;
  readonly max: number;
}

/** Sorts the flows into those that get a method, and a sentence for each of the others. */
export function callableFlows(model: Model): { readonly flows: CallableFlow[]; readonly omissions: string[] } {
  const flows: CallableFlow[] = [];
  const omissions: string[] = [];
  for (const [name, flow] of Object.entries(model.flows)) {
    const resolved = resolveFlow(model, name, flow);
    const result = typeof resolved === "string" ? resolved : (conflictOf(resolved, flows) ?? resolved);
    if (typeof result === "string") omissions.push(`The flow ${name} has no method, because ${result}.`);
    else flows.push(result);
  }
  return { flows, omissions };
}

/** Returns the reason if the flow cannot have a method. */
function resolveFlow(model: Model, name: string, flow: Flow): CallableFlow | string {
  const { all } = model;
  const familiesOf = familiesInModel(model);
  const [asking] = askFamilies(flow.ask, familiesOf);
  const [answering, other] = new Set(flow.answer.flatMap((answer) => answerFamilies(answer, flow.ask, familiesOf)));
  if (asking === undefined || answering === undefined) return notInAnyVersion;
  if (other !== undefined) return `it has answers in ${answering} and ${other}, and a client reads one family`;
  const twin = Object.keys(model.flows).find((key) => key !== name && model.flows[key]?.ask === flow.ask);
  if (twin !== undefined) return `${twin} also asks with ${flow.ask}; list all answers in one flow`;
  if (flow.match === undefined && !flow.inOrder)
    return "nothing says which call an answer belongs to; add match, or inOrder: true";

  const requests = familyIn(all, asking);
  const answers = familyIn(all, answering);
  const isLast = (answer: string) => (flow.last ?? flow.answer).includes(answer) || flow.refusal?.includes(answer);
  const matching = new Map<number, Matching>();
  for (const version of model.versions) {
    const present = flow.answer.filter((answer) => findMessage(version, answers, answer));
    // In a version without its last answer the call could never end.
    const canEnd = flow.last?.length === 0 ? present.length > 0 : present.some(isLast);
    if (!canEnd || !findMessage(version, requests, flow.ask)) continue;
    const parts = [
      fieldPart(version, requests, flow.ask, flow.match),
      ...present.map((answer) => fieldPart(version, answers, answer, flow.match)),
    ].filter((part) => part !== undefined);
    if (flow.match === undefined || parts.length === 0) matching.set(version.number, {});
    else if (parts.length <= present.length)
      return `some of its messages lack ${flow.match} in version ${version.number}`;
    else matching.set(version.number, { match: flow.match, ids: idRange(parts, version, FIRST_ID) });
  }
  if (matching.size === 0) return notInAnyVersion;
  const answer = flow.answer.filter((message) => findMessage(all, answers, message));
  const partial = answer.filter((message) => !isLast(message));
  const resolved = { ...flow, answer, partial, name, requests, answers, matching };
  return { ...resolved, counting: countingOf(all, resolved) };
}

function countingOf(all: VersionModel, flow: Omit<CallableFlow, "counting">): CallableFlow["counting"] {
  const { counter: field, more = [], partial, refusal = [] } = flow;
  if (field === undefined) return undefined;
  const answers = partial.length === 0 ? [] : flow.answer.filter((answer) => !refusal.includes(answer));
  const parts = [
    ...more.map((message) => fieldPart(all, flow.requests, message, field)),
    ...answers.map((answer) => fieldPart(all, flow.answers, answer, field)),
  ];
  const range = idRange(
    parts.filter((part) => part !== undefined),
    all,
    0,
  );
  return range && { ...range, field, answers };
}

const notInAnyVersion = "no version has both its request and an answer";

function conflictOf(flow: CallableFlow, earlier: readonly CallableFlow[]): string | undefined {
  for (const other of earlier.filter(({ requests }) => requests === flow.requests)) {
    if (other.answers !== flow.answers) {
      return `${other.name} is answered in ${other.answers.name}, and a client reads one family`;
    }
    const shared = flow.answer.find((answer) => other.answer.includes(answer));
    if (shared !== undefined && other.match !== flow.match) {
      return `${shared} also answers ${other.name}, which has another match, so it could reach the wrong call`;
    }
  }
  return undefined;
}

/** A field of the frame's header or of the message; `undefined` if the version does not transmit it. */
function fieldPart(
  version: VersionModel,
  family: Family,
  message: string,
  field: string | undefined,
): Part | undefined {
  const { parts } = framedMessage(version, family, message);
  return propertiesOf({ kind: "sequence", parts }).find(({ name, step }) => name === field && step.kind !== "lacking");
}

/** The ids that all messages of a flow accept; `undefined` if counting does not give valid ids. */
function idRange(parts: readonly Part[], version: VersionModel, least: number): IdRange | undefined {
  const [first] = parts;
  if (first === undefined || isTag(first)) return undefined;
  const base = baseOf(first.step, version);
  const accepted = parts.map(({ step }) => acceptedValues(step, version, () => undefined));
  if (base.kind === "bytes" && base.form === "utf8") {
    const takesDigits = accepted.every(
      (values) =>
        values.patterns.length + values.not.length === 0 &&
        ["1", String(textIdMax)].every((text) => isAcceptedText(text, values)),
    );
    return takesDigits ? { type: "string", min: 1, max: textIdMax } : undefined;
  }
  if (base.kind !== "number" || base.scaling || (base.value !== "number" && base.value !== "bigint")) return undefined;
  const min = Math.max(least, ...accepted.map(({ extent }) => Number(extent?.min)));
  const max = Math.min(Number.MAX_SAFE_INTEGER, ...accepted.map(({ extent }) => Number(extent?.max)));
  const refused = accepted.flatMap(({ not }) => not.map(Number));
  const range = longestRun(min, max, refused);
  return range && { type: base.value, ...range };
}

/** The longest range from `min` to `max` without a refused number. */
function longestRun(min: number, max: number, refused: readonly number[]): Omit<IdRange, "type"> | undefined {
  const gaps = refused.filter((id) => id >= min && id <= max).toSorted((a, b) => a - b);
  const starts = [min, ...gaps.map((gap) => gap + 1)];
  const runs = starts.map((start, index) => ({ min: start, max: (gaps[index] ?? max + 1) - 1 }));
  return runs.filter((run) => run.min <= run.max).toSorted((a, b) => b.max - b.min - (a.max - a.min))[0];
}

/** Many protocols use 0 for messages that answer nothing. */
const FIRST_ID = 1;
const textIdMax = 99_999_999;
