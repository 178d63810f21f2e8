import { fieldsOf } from "../../model/measure.ts";
import type { ChoiceStep, Model, NamedType, NumberStep, Part, SequenceStep, Step } from "../../model/model.ts";
import { anchorOfHead, anchorOfMessage, anchorOfType, anchorWithin } from "./anchors.ts";
import {
  type Block,
  badge,
  code,
  codeLink,
  joined,
  type LinkInline,
  namedSection,
  type Phrase,
  paragraph,
  type Section,
  section,
} from "./block.ts";
import { fieldTable, unitName } from "./field-table.ts";
import { headerOf } from "./frame-header.ts";
import { headerGroups } from "./frame-section.ts";
import { groupBy } from "./group-by.ts";
import {
  type Described,
  describedIn,
  hasVersions,
  isVersioned,
  lifetimeBadges,
  lifetimeNumbers,
  type ManualSource,
  messagesOf,
  messageTitle,
  trimmedIn,
  typeIn,
  typeLayouts,
  versionsText,
} from "./manual-source.ts";
import { reservedParagraph, trimmedBlocks } from "./message-sections.ts";
import { numberName, schemaValueText, writtenName } from "./notation.ts";
import { formLines, varintLines } from "./part-roles.ts";
import { proseBlocks, proseLines } from "./prose.ts";
import { registryTable, reservedNames } from "./registry-table.ts";
import { caseRuler, structRuler } from "./ruler.ts";
import { rulerSize } from "./ruler-size.ts";
import { elementChecks, limitLines, scalingLines, typePhrase } from "./type-facts.ts";

/** Describes every named type, in the order of the schema. */
export function typesSection(source: ManualSource): Section {
  const { types } = source.model.all;
  const none = types.length === 0 ? [paragraph("No type has a name of its own.")] : [];
  return section("types", "Types", [...none, ...types.map((type) => typeSection(type, source))]);
}

function typeSection(type: NamedType, source: ManualSource): Section {
  const anchor = anchorOfType(type.name);
  const badges = [badge(kindTexts[type.kind]), ...lifetimeBadges(type, source)];
  const users = usersOf(type, source).map((user): Phrase => [user]);
  const usedBy = users.length === 0 ? [] : [paragraph("Used by ", ...joined(users, ", "), ".")];
  return namedSection(anchor, type.name, badges, [
    ...proseBlocks(type.doc),
    ...placeBlocks(type),
    ...kindBlocks(type, anchor, source),
    ...usedBy,
  ]);
}

/** Describes the outer fields that a type uses, and its maximum nesting depth. */
function placeBlocks({ name, outer = [], depth }: NamedType): Block[] {
  const fields = joined(
    outer.map((part): Phrase => [code(part.name)]),
    ", ",
  );
  return [
    ...(outer.length === 0 ? [] : [paragraph("It depends on earlier fields of what contains it: ", ...fields, ".")]),
    ...(depth === undefined
      ? []
      : [
          paragraph(
            `It contains itself. At most ${depth} values of `,
            code(name),
            " are inside one another, with the outermost.",
          ),
        ]),
  ];
}

/** The parts that the fields of a type can depend on. */
function partsAround({ outer = [] }: NamedType, fields: readonly Part[]): readonly Part[] {
  return [...outer.map((part) => ({ ...part, since: 1 })), ...fields];
}

const kindTexts = { alias: "named type", enum: "enum", union: "union", struct: "struct" } as const;

function kindBlocks(type: NamedType, anchor: string, source: ManualSource): readonly Block[] {
  const { kind, step } = type;
  if (kind === "enum" && step.kind === "number") return enumBlocks(type, step, anchor, source);
  if (kind === "union" && step.kind === "choice") return unionBlocks(type, step, anchor, source);
  if (kind === "struct" && step.kind === "sequence") return structBlocks(type, step, anchor, source);
  return aliasBlocks(type, source);
}

function aliasBlocks({ unit, as, step, example }: NamedType, source: ManualSource): Block[] {
  const meaning = as === undefined ? "" : as === "instant" ? ", a moment" : ", a duration";
  const limits = [...(step.checks ?? []), ...elementChecks(step)].flatMap(limitLines);
  const items: Phrase[] = [
    ["On the wire: ", ...typePhrase(step, source)],
    ...(step.kind === "function" ? [["Read and written by the function ", code(step.name)]] : []),
    ...(step.kind === "number" ? [...longerPhrases(step), ...varintLines(step)] : []),
    ...formLines(step),
    ...scalingLines(step, source).map((line): Phrase => ["Scale: ", ...line]),
    ...limits.map((line): Phrase => ["Limit: ", ...line]),
    ...(unit === undefined ? [] : [[`Unit: ${unitName(unit)}${meaning}`]]),
    ...(example === undefined ? [] : [["Example: ", code(schemaValueText(example))]]),
  ];
  return [{ kind: "listing", items }];
}

/** Describes the markers of a number with `longer` forms. */
function longerPhrases({ bits, longer = [] }: NumberStep): Phrase[] {
  const first = 2 ** bits - longer.length;
  return longer.map((next, index) => {
    const number = `${first + index} (0x${(first + index).toString(16)})`;
    if (next === null) return [`${number} is refused`];
    return [`${number} says that the number follows as `, code(numberName(next))];
  });
}

function enumBlocks(type: NamedType, step: NumberStep, anchor: string, source: ManualSource): Block[] {
  const { reserved = [] } = type;
  const taken = (step.names ?? []).map((value) => ({
    tags: [value.number],
    name: [[code(value.name)]],
    versions: hasVersions(source) ? lifetimeNumbers(value, source) : undefined,
    meaning: proseLines(value.doc),
    id: anchorWithin(anchor, value.name),
  }));
  const unknown = step.keepsUnknown
    ? "A decoder keeps the number of a value that is not listed."
    : "A decoder refuses what is not listed for its version.";
  return [
    paragraph("On the wire: the tag as ", code(writtenName(step)), `. ${unknown}`),
    registryTable(`Values of ${type.name}`, taken, reserved, step),
    ...reservedParagraph(reservedNames(reserved)),
  ];
}

function unionBlocks(type: NamedType, step: ChoiceStep, anchor: string, source: ManualSource): Block[] {
  const { reserved = [] } = type;
  const cases = describedIn(step);
  const taken = cases.map((one) => ({
    tags: one.tags,
    name: [[one.fields.length === 0 ? code(one.name) : codeLink(anchorWithin(anchor, one.name), one.name)]],
    versions: hasVersions(source) ? lifetimeNumbers(one, source) : undefined,
    meaning: proseLines(one.doc),
    id: one.fields.length === 0 ? anchorWithin(anchor, one.name) : undefined,
  }));
  const tag = step.by.kind === "prefix" && step.by.tag.kind === "number" ? step.by.tag : undefined;
  const size = step.size?.kind === "prefix" ? [", its length as ", code(numberName(step.size.number))] : [];
  const unknown = step.keepsUnknown
    ? "A decoder keeps a tag that is not listed, and the bytes after it."
    : "A decoder refuses a tag that is not listed for its version.";
  return [
    paragraph(
      "On the wire: the tag as ",
      code(tag === undefined ? "" : numberName(tag)),
      ...size,
      `, then the fields of the case. ${unknown}${step.keepsInvalid ? " It keeps a case whose bytes are invalid in the same way." : ""}`,
    ),
    registryTable(`Cases of ${type.name}`, taken, reserved, tag),
    ...reservedParagraph(reservedNames(reserved)),
    ...cases.filter(({ fields }) => fields.length > 0).map((one) => caseSection(type, one, anchor, source)),
  ];
}

function caseSection(union: NamedType, one: Described, owner: string, source: ManualSource): Section {
  const anchor = anchorWithin(owner, one.name);
  const name = `${union.name}.${one.name}`;
  const rulers = typeLayouts(union, source).flatMap((versions): Block[] => {
    const [first] = versions;
    const step = first === undefined ? undefined : typeIn(first, union.name);
    if (first === undefined || step?.kind !== "choice") return [];
    if (describedIn(step).every((other) => other.name !== one.name)) return [];
    const ruler = caseRuler(step, one.name, first);
    return [{ kind: "ruler", caption: `${name}${inVersions(versions, source)} (${rulerSize(ruler)})`, ruler }];
  });
  const badges = [badge(`tag ${one.tags.join(", ")}`), ...lifetimeBadges(one, source)];
  return namedSection(anchor, name, badges, [
    fieldTable(name, anchor, { ...one, around: partsAround(union, one.fields) }, source),
    ...trimmedBlocks(one),
    ...rulers,
  ]);
}

function structBlocks(type: NamedType, step: SequenceStep, anchor: string, source: ManualSource): Block[] {
  const rulers = typeLayouts(type, source).flatMap((versions): Block[] => {
    const [first] = versions;
    const inFirst = first === undefined ? undefined : typeIn(first, type.name);
    if (first === undefined || inFirst?.kind !== "sequence") return [];
    const ruler = structRuler(inFirst, first);
    return [{ kind: "ruler", caption: `${type.name}${inVersions(versions, source)} (${rulerSize(ruler)})`, ruler }];
  });
  return [
    fieldTable(
      type.name,
      anchor,
      { ...type, fields: fieldsOf(step), around: partsAround(type, fieldsOf(step)) },
      source,
    ),
    ...trimmedBlocks({ trimmed: trimmedIn(step) }),
    ...rulers,
  ];
}

function inVersions(versions: Parameters<typeof versionsText>[0], source: ManualSource): string {
  return isVersioned(source) ? ` in ${versionsText(versions)}` : "";
}

/** The fields and types that use a type directly, and not through another named type. */
function usersOf({ name }: NamedType, source: ManualSource): readonly LinkInline[] {
  let users = usersByType.get(source.model);
  if (users === undefined) {
    users = groupBy(allUses(source), ({ used }) => used);
    usersByType.set(source.model, users);
  }
  return (users.get(name) ?? []).map(({ user }) => user);
}

interface Use {
  readonly used: string;
  readonly user: LinkInline;
}

const usersByType = new WeakMap<Model, ReadonlyMap<string, readonly Use[]>>();

/** What uses types, in the order of the schema. */
function allUses(source: ManualSource): Use[] {
  const { families, types } = source.model.all;
  const usesBy = (step: Step, user: LinkInline) => [...namedIn(step)].map((used) => ({ used, user }));
  const usesByFields = (fields: readonly Part[], owner: string, anchor: string) =>
    fields.flatMap(({ name = "", step }) => usesBy(step, codeLink(anchorWithin(anchor, name), `${owner}.${name}`)));
  const heads = headerGroups(source).flatMap(([family]) =>
    family === undefined ? [] : usesByFields(headerOf(family).shared, "frame", anchorOfHead(family.name)),
  );
  const messages = families.flatMap((family) =>
    messagesOf(family).flatMap((message) =>
      usesByFields(message.fields, messageTitle(family, message, source), anchorOfMessage(family.name, message.name)),
    ),
  );
  const inTypes = types.flatMap(({ name, kind, step }) => {
    const anchor = anchorOfType(name);
    if (kind === "alias") return usesBy(step, codeLink(anchor, name));
    if (step.kind === "sequence") return usesByFields(fieldsOf(step), name, anchor);
    return describedIn(step).flatMap((one) =>
      usesByFields(one.fields, `${name}.${one.name}`, anchorWithin(anchor, one.name)),
    );
  });
  return [...heads, ...messages, ...inTypes];
}

/** The named types that a step uses directly. */
function namedIn(step: Step): ReadonlySet<string> {
  switch (step.kind) {
    case "named":
      return new Set([step.name]);
    case "list":
      return new Set([...(step.key === undefined ? [] : namedIn(step.key)), ...namedIn(step.item)]);
    case "optional":
    case "scope":
      return namedIn(step.step);
    case "choice": {
      const steps = [...step.cases.map((one) => one.step), ...(step.otherwise === undefined ? [] : [step.otherwise])];
      return new Set(steps.flatMap((one) => [...namedIn(one)]));
    }
    default:
      return new Set();
  }
}
