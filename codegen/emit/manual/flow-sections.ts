import { answerFamilies, askFamilies } from "../../model/flow-messages.ts";
import type { Flow, Lifetime } from "../../model/model.ts";
import { anchorOfFlow, anchorOfMessage } from "./anchors.ts";
import { type Arrow, type Block, code, joined, paragraph, type Section, section } from "./block.ts";
import { type FamilyMessage, isEverywhere, lifetimeText, type ManualSource, messagesNamed } from "./manual-source.ts";
import { proseBlocks } from "./prose.ts";

/** Shows which message asks and which ones answer. */
export function flowsSection(source: ManualSource): Section {
  const flows = Object.entries(source.model.flows);
  if (flows.length === 0)
    return section("flows", "Flows", [paragraph("The schema does not declare any message as the answer to another.")]);
  return section(
    "flows",
    "Flows",
    flows.map(([name, flow]) => flowSection(name, flow, source)),
  );
}

/** The messages that the names of a flow mean. */
export function messagesOfFlow(
  { ask, answer }: Flow,
  source: ManualSource,
): { readonly ask: FamilyMessage; readonly answers: readonly FamilyMessage[] } {
  const familiesOf = (name: string) => messagesNamed(name, source).map(({ family }) => family.name);
  const found = (name: string, [meant]: readonly string[]) => {
    const message = messagesNamed(name, source).find(({ family }) => family.name === meant);
    if (message === undefined) throw new Error(`a flow names ${name}, which is no message`);
    return message;
  };
  return {
    ask: found(ask, askFamilies(ask, familiesOf)),
    answers: answer.map((name) => found(name, answerFamilies(name, ask, familiesOf))),
  };
}

function flowSection(name: string, flow: Flow, source: ManualSource): Section {
  const match =
    flow.match === undefined
      ? []
      : [paragraph("An answer belongs to the message with the same ", code(flow.match), ".")];
  const { ask, answers } = messagesOfFlow(flow, source);
  const [asker, answerer] = [ask.family.name, answers[0]?.family.name ?? ""];
  const sequence: Block = {
    kind: "sequence",
    caption: `Flow ${name}: ${flow.ask}, then ${flow.answer.join(" or ")}`,
    asker: asker === answerer ? "one side" : asker,
    answerer: asker === answerer ? "the other" : answerer,
    ask: arrowOf(ask, flow, source),
    answers: answers.map((answer) => arrowOf(answer, flow, source)),
  };
  const refusals = (flow.refusal ?? []).map((refusal) => {
    const status = source.model.statuses?.[refusal];
    return [code(refusal), ...(status === undefined ? [] : [` (HTTP status ${status})`])];
  });
  const refusal =
    refusals.length === 0
      ? []
      : [paragraph("After the refusal ", ...joined(refusals, " or "), " nothing has changed.")];
  const ends = [...(flow.last ?? []), ...(flow.refusal ?? [])].map((answer) => [code(answer)]);
  const last =
    flow.last === undefined
      ? []
      : [paragraph("Any number of answers can come, up to the first ", ...joined(ends, " or "), ".")];
  return section(anchorOfFlow(name), name, [...proseBlocks(flow.doc ?? ""), sequence, ...last, ...refusal, ...match]);
}

function arrowOf({ family, message }: FamilyMessage, { match, refusal = [] }: Flow, source: ManualSource): Arrow {
  const { name } = message;
  const target = anchorOfMessage(family.name, name);
  const notes = [
    ...(refusal.includes(name) ? ["refusal"] : []),
    ...(match === undefined ? [] : [match]),
    ...noteOf(message, source),
  ];
  return { message: name, target, note: notes.join(", ") };
}

function noteOf(lifetime: Lifetime, source: ManualSource): readonly string[] {
  return isEverywhere(lifetime, source) ? [] : [`in ${lifetimeText(lifetime, source)}`];
}
