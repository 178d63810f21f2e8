import { fieldsOf } from "../../model/measure.ts";
import type { Family, Plain } from "../../model/model.ts";
import { containsMessages } from "../../model/step-search.ts";
import { anchorOfFamily, anchorOfFlow, anchorOfMessage } from "./anchors.ts";
import {
  type Block,
  badge,
  code,
  joined,
  link,
  namedSection,
  type Phrase,
  paragraph,
  type Section,
  section,
} from "./block.ts";
import { fieldTable } from "./field-table.ts";
import { messagesOfFlow } from "./flow-sections.ts";
import { headerOf } from "./frame-header.ts";
import {
  type Described,
  type FamilyMessage,
  hasVersions,
  isVersioned,
  lifetimeBadges,
  lifetimeNumbers,
  type ManualSource,
  messageLayouts,
  messageLink,
  messagesOf,
  versionsText,
} from "./manual-source.ts";
import { tagRuns } from "./notation.ts";
import { trimmedText } from "./part-roles.ts";
import { proseBlocks, proseLines } from "./prose.ts";
import { registryTable, reservedNames } from "./registry-table.ts";
import { messageRuler } from "./ruler.ts";
import { rulerSize } from "./ruler-size.ts";
import type { WorkedExamples } from "./worked-examples.ts";

/** Describes every message of every family, after the family's tags. */
export function messagesSection(source: ManualSource, examples: WorkedExamples): Section {
  const families = source.model.all.families.map((family) => familySection(family, source, examples));
  return section("messages", "Messages", families);
}

function familySection(family: Family, source: ManualSource, examples: WorkedExamples): Section {
  return section(anchorOfFamily(family.name), `Family ${family.name}`, [
    ...tagBlocks(family, source),
    ...messagesOf(family).map((message) => messageSection(family, message, source, examples)),
  ]);
}

/** The tags of a family, if it has any. */
function tagBlocks(family: Family, source: ManualSource): Block[] {
  const { choice } = headerOf(family);
  const { reserved = [] } = family;
  if (choice?.by.kind !== "prefix") return [];
  const { tag } = choice.by;
  const taken = messagesOf(family).map((message) => ({
    tags: message.tags,
    name: [[messageLink(family, message, source)]],
    versions: hasVersions(source) ? lifetimeNumbers(message, source) : undefined,
    meaning: proseLines(message.doc),
    id: undefined,
  }));
  const other = taken[messagesOf(family).findIndex(({ isUnlisted }) => isUnlisted)]?.name;
  const step = tag.kind === "number" ? tag : undefined;
  const names = step === undefined ? [] : reservedNames(reserved);
  return [
    registryTable(`Tags of the family ${family.name}`, taken, reserved, step, other),
    ...reservedParagraph(names),
  ];
}

/** Lists the names that must not be used again. */
export function reservedParagraph(names: readonly string[]): Block[] {
  if (names.length === 0) return [];
  return [
    paragraph(
      "Reserved names: ",
      ...joined(
        names.map((name): Phrase => [code(name)]),
        ", ",
      ),
      ".",
    ),
  ];
}

function messageSection(family: Family, message: Described, source: ManualSource, examples: WorkedExamples): Section {
  const anchor = anchorOfMessage(family.name, message.name);
  const { fields, doc, isUnlisted } = message;
  const badges = [badge(`family ${family.name}`), ...tagBadges(message), ...lifetimeBadges(message, source)];
  const holds =
    "It contains messages of its family, each as its tag and its fields, without magic and version. A message that contains others cannot itself be nested.";
  const isHolding = fields.some(({ step }) => containsMessages(step, source.model.all));
  const owner = { ...message, around: [...headerOf(family).shared, ...fields] };
  return namedSection(anchor, message.name, badges, [
    ...proseBlocks(doc),
    ...(isUnlisted
      ? [
          paragraph(
            "It has every tag that no other message of its version has. The message keeps its tag, so it can be written again.",
          ),
        ]
      : []),
    ...(isHolding ? [paragraph(holds)] : []),
    ...flowBlocks(family, message, source),
    ...(fields.length === 0 ? [paragraph("It has no fields.")] : [fieldTable(message.name, anchor, owner, source)]),
    ...trimmedBlocks(message),
    ...rulerBlocks(family, message, source),
    ...examples.blocksOf(family, message),
  ]);
}

/**
 * Describes the trimmed groups of inlined fields. Such a group has no table row of its own that could mention the trimming.
 */
export function trimmedBlocks({ trimmed }: Pick<Described, "trimmed">): Block[] {
  return trimmed.map((scope) => {
    const names = fieldsOf({ kind: "sequence", parts: [{ step: scope, since: 1 }] }).map(
      ({ name = "" }): Phrase => [code(name)],
    );
    return paragraph("One length counts ", ...joined(names, ", "), `: ${trimmedText(scope.trimmed)}.`);
  });
}

function tagBadges({ tags, isUnlisted }: Described): ReturnType<typeof badge>[] {
  if (isUnlisted) return [badge("every other tag")];
  if (tags.length === 0) return [];
  return [
    badge(
      `${tags.length === 1 ? "tag" : "tags"} ${tagRuns(tags)
        .map(([first, last]) => (last === undefined ? tagText(first) : `${tagText(first)} to ${tagText(last)}`))
        .join(", ")}`,
    ),
  ];
}

/** `3`, `12 (0x0c)`, `"PING"` */
function tagText(tag: Plain): string {
  if (typeof tag === "string") return JSON.stringify(tag);
  return tag < 10 ? String(tag) : `${tag} (0x${tag.toString(16).padStart(2, "0")})`;
}

function rulerBlocks(family: Family, message: Described, source: ManualSource): Block[] {
  return messageLayouts(family, message, source).flatMap((versions) => {
    const [first] = versions;
    const inFirst = first?.families.find(({ name }) => name === family.name);
    if (first === undefined || inFirst === undefined) return [];
    const ruler = messageRuler(inFirst, message.name, first);
    const where = isVersioned(source) ? ` in ${versionsText(versions)}` : "";
    return [{ kind: "ruler", caption: `${message.name}${where} (${rulerSize(ruler)})`, ruler }];
  });
}

/** Shows the flows in which a message asks or answers. */
function flowBlocks(family: Family, message: Described, source: ManualSource): Block[] {
  const isThis = (one: FamilyMessage) => one.family.name === family.name && one.message.name === message.name;
  const others = (messages: readonly FamilyMessage[]): Phrase =>
    joined(
      messages.map((found): Phrase => [messageLink(found.family, found.message, source)]),
      " or ",
    );
  const items = Object.entries(source.model.flows).flatMap(([name, one]): Phrase[] => {
    if (one.ask !== message.name && !one.answer.includes(message.name)) return [];
    const flow = link(anchorOfFlow(name), name);
    const { ask, answers } = messagesOfFlow(one, source);
    return [
      ...(isThis(ask) ? [["Flow ", flow, ": answered by ", ...others(answers), "."]] : []),
      ...(answers.some(isThis) ? [["Flow ", flow, ": answers ", ...others([ask]), "."]] : []),
    ];
  });
  return items.length === 0 ? [] : [{ kind: "listing", items }];
}
