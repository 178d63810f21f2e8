import { answerFamilies, askFamilies } from "../../model/flow-messages.ts";
import type { Flow, Lifetime, Mark } from "../../model/model.ts";
import { anchorOfFlow, anchorOfMessage } from "./anchors.ts";
import { type Arrow, type Block, code, joined, paragraph, type Section, section } from "./block.ts";
import { type FamilyMessage, isEverywhere, lifetimeText, type ManualSource, messagesNamed } from "./manual-source.ts";
import { proseBlocks } from "./prose.ts";

/** Shows which message asks and which ones answer. */
export function flowsSection(source: ManualSource): Section {
  const flows = Object.entries(source.model.flows);
  if (flows.length === 0)
    return section("flows", "Flows", [paragraph("The schema does not declare any message as the answer to another.")]);
  return section("flows", "Flows", [
    ...negotiationBlocks(source),
    ...flows.map(([name, flow]) => flowSection(name, flow, source)),
  ]);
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
  const blocks = [sequence, ...seriesBlocks(flow), ...refusal, ...pairingBlocks(flow), ...interruptionBlocks(flow)];
  return section(anchorOfFlow(name), name, [...proseBlocks(flow.doc ?? ""), ...blocks]);
}

/** Describes the several requests and answers of a call. */
function seriesBlocks({ ask, more, end = [], endWhen, last, lastWhen, refusal = [], counter, quiet }: Flow): Block[] {
  const anyOf = (names: readonly string[], mark?: Mark) =>
    joined([...names.map((one) => [code(one)]), ...(mark ? [["one with ", code(mark.text)]] : [])], " or ");
  const blocks: Block[] = [];
  if (more !== undefined)
    blocks.push(
      paragraph(code(ask), " is followed by ", ...anyOf(more), ", up to the first ", ...anyOf(end, endWhen), "."),
    );
  if (last !== undefined) {
    const ends = anyOf([...last, ...refusal], lastWhen);
    blocks.push(
      paragraph("Any number of answers can come", ...(ends.length === 0 ? [] : [", up to the first ", ...ends]), "."),
    );
  }
  if (counter !== undefined)
    blocks.push(
      paragraph("Their sender numbers them in ", code(counter), ". It begins with the smallest value, and wraps."),
    );
  if (quiet) blocks.push(paragraph("Any time can pass between two of them."));
  return blocks;
}

function pairingBlocks({ match, inOrder }: Flow): Block[] {
  if (match !== undefined) return [paragraph("An answer belongs to the message with the same ", code(match), ".")];
  return inOrder ? [paragraph("Answers come in the order of the requests.")] : [];
}

function interruptionBlocks({ cancel, failure }: Flow): Block[] {
  return [
    ...(cancel === undefined
      ? []
      : [
          paragraph(
            code(cancel.ask),
            " cancels a call. It then ends with ",
            code(cancel.answer),
            ", unless it has ended already.",
          ),
        ]),
    ...(failure === undefined ? [] : [paragraph("A call whose handler fails ends with ", code(failure), ".")]),
  ];
}

function negotiationBlocks({ model }: ManualSource): Block[] {
  const { ask, answer } = model.calls?.versions ?? {};
  if (ask === undefined || answer === undefined) return [];
  return [
    paragraph(
      ...["A server answers ", code(ask), ", and any frame of an unknown version or tag, with ", code(answer), ". "],
      "That answer names the versions that the server speaks, and repeats the version and the id of the frame.",
    ),
  ];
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
