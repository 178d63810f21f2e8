import { type Condition, conditionOf, isSetBy } from "../../model/conditions.ts";
import { conditionOfEnding, namesOfEnding } from "../../model/flow-messages.ts";
import { didYouMean } from "../../nearest-name.ts";
import { Decisions } from "./decisions.ts";
import type { SequenceEntry } from "./field-sequences.ts";
import { checkSameMatch, type FlowSite, type NamedMessage } from "./flow-sites.ts";
import { integerOf, type Problem } from "./number-rules.ts";
import { commonField } from "./required-fields.ts";
import type { RuleContext } from "./rule-context.ts";
import { isScaled } from "./scale-rules.ts";

/** F008 to F012, for a flow of a protocol: its several requests and answers, their ends, and their counter. */
export function checkConversation(context: RuleContext, flow: FlowSite, flows: readonly FlowSite[]): void {
  const { definition, pointer, more, answers } = flow;
  checkLast(context, flow);
  checkMore(context, flow, flows);
  checkEnd(context, flow);
  checkMark(context, conditionOfEnding(definition.last), `${pointer}/last/when`, answers);
  checkMark(context, conditionOfEnding(definition.end), `${pointer}/end/when`, more);
  for (const key of ["counter", "quiet"] as const) {
    if (!definition[key] || definition.more !== undefined || definition.last !== undefined) continue;
    const message = `${key} has no effect on a flow with one request and one answer`;
    context.reportKey("F011", `${pointer}/${key}`, message, `remove ${key}`);
  }
  checkCounter(context, flow, more);
  if (definition.last !== undefined) checkCounter(context, flow, answers);
  if (definition.inOrder === true && definition.match !== undefined) {
    const message = `answers find their call by ${definition.match}, and not by their order`;
    context.reportKey("F012", `${pointer}/inOrder`, message, "remove inOrder");
  }
}

function checkLast(context: RuleContext, { definition: { answer, last }, pointer }: FlowSite): void {
  const names = namesOfEnding(last);
  if (answer.every((name) => names.includes(name))) {
    const hint = "list the earlier answers under answer, or remove last";
    context.reportKey("F008", `${pointer}/last`, "no answer can come before the last one", hint);
  }
  for (const [index, name] of names.entries()) {
    if (answer.includes(name)) continue;
    const hint = didYouMean(name, answer) ?? "list it there too; a refusal always ends its flow";
    context.reportValue("F008", `${pointer}/last/${index}`, `${name} is not listed under answer`, hint);
  }
}

function checkMore(context: RuleContext, flow: FlowSite, flows: readonly FlowSite[]): void {
  for (const { message, pointer } of flow.more) {
    if (message === undefined || flow.ask === undefined) continue;
    const [{ name, family }, asking] = [message.owner, flow.ask.owner];
    const started = flows.find(({ ask }) => ask === message);
    if (family !== asking.family) {
      const text = `${name} is a message of ${family}, and ${asking.name} one of ${asking.family}`;
      context.reportValue("F009", pointer, text, `declare it under messages.${asking.family}`);
    } else if (started !== undefined) {
      const text = `${name} starts a call of ${started.name}, so it cannot continue one`;
      context.reportValue("F009", pointer, text, "declare another message for the further requests");
    }
    const first = flows.find(({ more }) => more.some((one) => one.message === message));
    if (first !== undefined) checkSameMatch(context, [first, flow], name);
  }
}

function checkEnd(context: RuleContext, { definition: { more, end }, pointer }: FlowSite): void {
  if (more === undefined) {
    if (end !== undefined)
      context.reportKey("F009", `${pointer}/end`, "no request follows ask", "list the further ones under more");
    return;
  }
  const names = namesOfEnding(end);
  if (names.length === 0 && conditionOfEnding(end) === undefined) {
    const hint = `write end: [${more.at(-1)}], or a condition such as end: { when: done=true }`;
    context.reportKey("F009", `${pointer}/more`, "no message ends the requests", hint);
  }
  for (const [index, name] of names.entries()) {
    if (more.includes(name)) continue;
    const hint = didYouMean(name, more) ?? "list it there too";
    context.reportValue("F009", `${pointer}/end/${index}`, `${name} is not listed under more`, hint);
  }
}

function checkMark(context: RuleContext, when: string | undefined, pointer: string, marked: readonly NamedMessage[]) {
  if (when === undefined) return;
  const report = (...problem: Problem) => context.reportValue("F010", pointer, ...problem);
  const condition = conditionOf(when);
  const [entry] = commonField(context, marked, [condition.part, ...condition.path], report);
  for (const problem of entry === undefined ? [] : markProblems(context, entry, when, condition)) report(...problem);
}

function markProblems(
  context: RuleContext,
  entry: SequenceEntry,
  when: string,
  condition: Condition,
): readonly Problem[] {
  const name = [condition.part, ...condition.path].join(".");
  const decisions = new Decisions(context, entry);
  if (decisions.isFlag)
    return isSetBy(condition) === undefined ? [[`"${name}" is true or false`, `write when: ${name}=true`]] : [];
  const { names } = decisions;
  // Programs see the names of an enum, and a number can get a name later.
  if (
    names !== undefined &&
    !condition.values?.plains.every((value) => typeof value === "string" && !value.includes(".."))
  )
    return [[`"${name}" is an enum, so the condition lists names`, `write when: ${name}=${names.at(-1)}`]];
  return decisions.problems(condition.values, /^[^=]*[<>]/.test(when));
}

/** `counted` are the messages of one sender. */
function checkCounter(context: RuleContext, { definition, pointer }: FlowSite, counted: readonly NamedMessage[]): void {
  const { counter, match, last, end } = definition;
  if (counter === undefined) return;
  const report = (...problem: Problem) => context.reportValue("F011", `${pointer}/counter`, ...problem);
  const entries = commonField(context, counted, [counter], report);
  const marks = [last, end].flatMap((ending) => conditionOfEnding(ending) ?? []).map((when) => conditionOf(when).part);
  if (entries.length === 0) return;
  if (counter === match || marks.includes(counter))
    report(`the flow uses "${counter}" for something else`, "add a field that only counts, such as index: u32");
  else if (!entries.every((entry) => canCount(context, entry)))
    report(`"${counter}" cannot count`, "give it an unsigned integer type, without scale, offset or not");
  else if (new Set(entries.map(({ field }) => field.definition.range)).size > 1)
    report(`"${counter}" has different ranges, so it would wrap at different numbers`, "give all the same range");
}

function canCount(context: RuleContext, { field: { site, definition } }: SequenceEntry): boolean {
  const base = context.baseOf(site.type);
  if (base === undefined) return true;
  return (
    base.type.kind !== "named" &&
    integerOf(context, site.type)?.step.isSigned === false &&
    !/^bit/.test(integerOf(context, site.type)?.name ?? "") &&
    !isScaled(context, site.type, definition) &&
    [definition, ...base.constraints].every(({ not }) => not === undefined)
  );
}
