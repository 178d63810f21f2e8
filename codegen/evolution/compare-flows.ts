import { askFamilies, conditionOfEnding, familiesIn, namesOfEnding, resolvedFlows } from "../model/flow-messages.ts";
import type { Ending, SchemaDocument } from "../schema/document.ts";
import { child } from "../schema/schema-source.ts";
import type { Baseline } from "./baseline.ts";
import { type Comparison, isVersionless } from "./comparison.ts";
import type { Findings, Place } from "./findings.ts";
import { OldClient, subjectOf } from "./old-clients.ts";
import type { FlowProjection, VersionProjection } from "./projection.ts";
import { renamedFlows, renamedNegotiation } from "./renamed-flows.ts";
import { isService } from "./service-changes.ts";

/** C060 and C062. */
export function compareFlows(comparison: Comparison): void {
  const { before, after, findings } = comparison;
  const known = renamedFlows(before.projection, after.projection);
  for (const [name, from] of Object.entries(known)) {
    const place = { label: `flow ${name}`, pointer: child("/flows", name) };
    const to = Object.hasOwn(after.projection.flows, name) ? after.projection.flows[name] : undefined;
    if (to === undefined) {
      findings.report("C060", "warning", place, "is deleted", answersHint);
      continue;
    }
    for (const change of brokenPromises(from, to)) findings.report("C060", "refused", place, change, promiseHint);
    for (const change of otherChanges(from, to)) findings.report("C060", "warning", place, change, answersHint);
    compareOwnMessages(comparison, place, from, to);
    reportNewAnswers(comparison, place, from, to);
  }
  for (const name of Object.keys(after.projection.flows)) {
    if (Object.hasOwn(known, name)) continue;
    findings.report("C060", "note", { label: `flow ${name}`, pointer: child("/flows", name) }, "is new");
  }
  compareNegotiation(comparison);
}

/**
 * C060: a message that peers send without an answer does not become a request. A program has either a handler for it or one for
 * the flow, so it would fail with the others. A schema without flows can gain them, because it had no typed calls.
 */
export function checkNewRequests(
  baseline: Baseline,
  frozen: VersionProjection,
  document: SchemaDocument,
  findings: Findings,
): void {
  if (isService(document)) return;
  const requestsOf = ({ ask, more }: Pick<FlowProjection, "ask" | "more">) => [ask, ...namesOfEnding(more)];
  // A version lacks the flows whose answers are newer, so all released versions count.
  const released = [...baseline.versions.values()].filter(({ status }) => status !== "draft");
  const known = new Set(released.flatMap(({ projection }) => Object.values(projection.flows).flatMap(requestsOf)));
  if (known.size === 0) return;
  for (const [name, flow] of Object.entries(resolvedFlows(document))) {
    const place = { label: `flow ${name}`, pointer: child("/flows", name) };
    const families = askFamilies(flow.ask, familiesIn(document));
    for (const request of requestsOf(flow)) {
      if (known.has(request) || !familiesIn(frozen)(request).some((family) => families.includes(family))) continue;
      const hint = `declare a new message in place of ${request}, which older peers send and handle without a flow`;
      findings.report("C060", "refused", place, `has the request ${request}, which had no flow`, hint);
    }
  }
}

/**
 * C014: a handler that sets a field which its caller's version lacks fails after it has run, unless the field is
 * `ignorable`. But without some fields, such as a price's currency, the answer would be wrong. So the author must choose.
 */
export function checkAnswerFields(
  baseline: Baseline,
  document: SchemaDocument,
  number: number,
  findings: Findings,
): void {
  if (isService(document)) return;
  const reported = new Set<string>();
  const newClient = new OldClient(document, number);
  for (const [older, { status }] of baseline.versions) {
    if (status === "draft" || document.versions[older]?.status !== "frozen") continue;
    const client = new OldClient(document, older);
    for (const [name, flow] of Object.entries(document.flows ?? {})) {
      for (const change of client.answerChanges(flow)) {
        const { kind, version, isIgnorable, pointer } = change;
        const isLacked = kind === "added" || (kind === "removed" && newClient.canCall(flow));
        if (!isLacked || version !== number || isIgnorable !== undefined || reported.has(pointer)) continue;
        reported.add(pointer);
        const place = { label: `field ${subjectOf(change)}`, pointer };
        const [state, lacking, clients] = kind === "added" ? ["new", older, "older"] : ["removed", number, "newer"];
        const problem = `is ${state}, and a value in it fails the call ${name} of version ${lacking} after its handler has run`;
        const hint = `add ignorable: true if ${clients} clients can do without it; otherwise add ignorable: false, and let handlers check the version`;
        findings.report("C014", "refused", place, problem, hint);
      }
    }
  }
}

const answersHint = "the bytes are unchanged, but programs may wait for an answer that the old flow promised";
const promiseHint = "put it back, and add a new flow with a new request; peers rely on how a call goes on and ends";

/** The changes after which two peers would disagree on the messages of a call, or on its end. */
function brokenPromises(from: FlowProjection, to: FlowProjection): string[] {
  const isLast = (flow: FlowProjection, answer: string) =>
    isRefusal(flow, answer) || flow.last === undefined || namesOfEnding(flow.last).includes(answer);
  const turned = to.answer.filter((one) => from.answer.includes(one) && isLast(from, one) !== isLast(to, one));
  const [markBefore, mark] = [conditionOfEnding(from.last), conditionOfEnding(to.last)];
  return [
    ...(markBefore === mark
      ? turned.map((answer) => `${isLast(to, answer) ? "now" : "no longer"} ends with ${answer}`)
      : difference("last", endingText(from.last), endingText(to.last))),
    ...difference("more", endingText(from.more), endingText(to.more)),
    ...difference("end", endingText(from.end), endingText(to.end)),
    ...difference("counter", from.counter, to.counter),
  ];
}

function otherChanges(from: FlowProjection, to: FlowProjection): string[] {
  const gone = from.answer.filter((answer) => !to.answer.includes(answer));
  const moved = to.answer.filter((one) => from.answer.includes(one) && isRefusal(from, one) !== isRefusal(to, one));
  return [
    ...moved.map((answer) => `${isRefusal(to, answer) ? "now" : "no longer"} has ${answer} as a refusal`),
    ...(from.ask === to.ask ? [] : [`was asked by ${from.ask} and is asked by ${to.ask}`]),
    ...(gone.length === 0 ? [] : [`no longer has the answer ${gone.join(", ")}`]),
    ...(from.match === to.match
      ? []
      : [`matched on ${from.match ?? "nothing"} and matches on ${to.match ?? "nothing"}`]),
  ];
}

/** `cancel` and `failure` can be added, but only with messages to which no older peer gives another meaning. `failure` also needs a new version. */
function compareOwnMessages(comparison: Comparison, place: Place, from: FlowProjection, to: FlowProjection): void {
  const { before, findings } = comparison;
  const serversFirst = isVersionless(comparison)
    ? "deploy the servers first, because older ones refuse the request"
    : undefined;
  const namesOf = ({ cancel, failure }: FlowProjection) => ({
    cancel: cancel && [cancel.ask, cancel.answer],
    failure: failure === undefined ? undefined : [failure],
  });
  for (const key of ["cancel", "failure"] as const) {
    const [known, present] = [namesOf(from)[key], namesOf(to)[key]];
    const [change] = difference(key, known?.join(" and "), present?.join(" and "));
    if (change === undefined) continue;
    if (known !== undefined) findings.report("C060", "refused", place, change, "put it back; peers rely on it");
    else if (key === "failure" && isVersionless(comparison))
      findings.report(
        "C060",
        "refused",
        place,
        change,
        "remove failure, because older clients cannot read a new answer",
      );
    else if (present?.every((name) => familiesIn(before.projection)(name).length === 0))
      findings.report("C060", "note", place, change, serversFirst);
    else findings.report("C060", "refused", place, change, `declare new messages for ${key}, and name those`);
  }
}

function reportNewAnswers(comparison: Comparison, place: Place, from: FlowProjection, to: FlowProjection): void {
  const { before, after, findings } = comparison;
  const added = to.answer.filter((answer) => !from.answer.includes(answer));
  if (added.length === 0) return;
  const change = `has the new answer ${added.join(", ")}`;
  const isUnknown = added.some((answer) => familiesIn(before.projection)(answer).length === 0);
  // In a service's client, the answers of a call are part of its return type.
  const isTyped = ["command", "query"].some((family) => Object.hasOwn(after.projection.messages[family] ?? {}, to.ask));
  if (isVersionless(comparison) && (isUnknown || isTyped)) {
    const hint = "older clients cannot read it; take it out of this flow, and add a new flow with a new request";
    findings.report("C060", isUnknown ? "refused" : "warning", place, change, hint);
  } else if (isTyped)
    findings.report("C060", "warning", place, change, "older clients do not expect it; add a message with since");
  else findings.report("C060", "note", place, change);
}

function compareNegotiation({ before, after, findings }: Comparison): void {
  const [known, present] = [renamedNegotiation(before.projection, after.projection), after.projection.negotiation].map(
    (pair) => pair && `${pair.ask} and ${pair.answer}`,
  );
  if (known === present) return;
  const place = { label: "calls.versions", pointer: "/calls/versions" };
  const hint =
    known === undefined
      ? "remove calls.versions; servers of a frozen version would not answer it"
      : "put it back; peers of all versions rely on it";
  findings.report("C062", "refused", place, `was ${known ?? "absent"} and is ${present ?? "absent"}`, hint);
}

function isRefusal({ refusal = [] }: FlowProjection, answer: string): boolean {
  return refusal.includes(answer);
}

function endingText(ending: Ending | undefined): string | undefined {
  return ending && ("when" in ending ? `{ when: ${ending.when} }` : `[${ending.toSorted().join(", ")}]`);
}

function difference(key: string, known: string | undefined, present: string | undefined): string[] {
  const text = (value: string | undefined) => (value === undefined ? `no ${key}` : `${key}: ${value}`);
  return known === present ? [] : [`had ${text(known)} and has ${text(present)}`];
}
