import { listedNumbersMax, numbersOf } from "../../model/conditions.ts";
import { typeText } from "../../model/type-notation.ts";
import { didYouMean } from "../../nearest-name.ts";
import type { MessageDefinition, ReservedEntry } from "../document.ts";
import { child } from "../schema-source.ts";
import { showPlain } from "./decisions.ts";
import { headerOf, tagFieldOf } from "./field-sequences.ts";
import { integerRangeOf } from "./integer-range.ts";
import type { RuleContext } from "./rule-context.ts";

type Tag = number | string;

/** A set of members with distinct tags: the values of an enum, the cases of a union, or the messages of a family. */
interface TagGroup {
  /** A description for "tag 9 is reserved in ...". */
  readonly label: string;
  /** An integer type, or one for texts. */
  readonly tagType: string;
  readonly pointer: string;
  readonly members: Readonly<Record<string, Pick<MessageDefinition, "tag" | "from">>>;
  readonly reserved: readonly ReservedEntry[];
  readonly reservedPointer: string;
}

/** U001 to U003: tags are unique, fit their type and are not reserved. */
export function checkTags(context: RuleContext): void {
  for (const group of tagGroupsOf(context)) {
    checkReserved(context, group);
    checkMembers(context, group);
  }
  const families = Object.keys(context.document.messages);
  for (const family of families) checkTagless(context, family);
  for (const family of Object.keys(context.document.reserved ?? {})) {
    if (families.includes(family)) continue;
    const hint = didYouMean(family, families) ?? `families are ${families.join(", ")}`;
    context.reportKey("U003", child("/reserved", family), `there is no family "${family}"`, hint);
  }
}

/** U002: if frames have no tag, the family has one message, without a `tag`. Otherwise every message has a `tag`. */
function checkTagless(context: RuleContext, family: string): void {
  const { messages, versions } = context.document;
  const members = Object.entries(messages[family] ?? {});
  const hasTags = tagTypeOf(context, family) !== undefined;
  for (const [index, [name, { tag, unknown }]] of members.entries()) {
    if (unknown !== undefined) continue;
    const pointer = child(child("/messages", family), name);
    if (hasTags && tag === undefined) {
      context.reportKey("U002", pointer, `${name} has no tag, so decoders cannot identify it`, "add tag: and a number");
    } else if (!hasTags && (tag !== undefined || index > 0)) {
      const message = `frames have no tag, so decoders cannot tell ${tag === undefined ? "the messages apart" : `that this is ${name}`}`;
      const hint = Object.values(versions).every(({ status }) => status === "draft")
        ? "add tag: u8 to the frame, or keep one message in the family, without a tag"
        : "a frozen frame cannot get a tag, so give each new message a family of its own, and no tag";
      context.reportKey("U002", pointer, message, hint);
    }
  }
}

function* tagGroupsOf(context: RuleContext): Generator<TagGroup> {
  const { types, messages, reserved = {} } = context.document;
  const reservedOf = (family: string) => Object.entries(reserved).find(([name]) => name === family)?.[1] ?? [];
  for (const [name, type] of Object.entries(types)) {
    const pointer = child("/types", name);
    const shared = { label: name, reservedPointer: `${pointer}/reserved` };
    if ("enum" in type) {
      const members = { tagType: type.enum, pointer: `${pointer}/values`, members: type.values };
      yield { ...shared, ...members, reserved: type.reserved ?? [] };
    } else if ("union" in type) {
      const members = { tagType: type.union, pointer: `${pointer}/cases`, members: type.cases };
      yield { ...shared, ...members, reserved: type.reserved ?? [] };
    }
  }
  for (const [family, members] of Object.entries(messages)) {
    const tagType = tagTypeOf(context, family);
    if (tagType === undefined) continue;
    yield {
      label: `family ${family}`,
      tagType,
      pointer: child("/messages", family),
      members,
      reserved: reservedOf(family),
      reservedPointer: child("/reserved", family),
    };
  }
}

/** The type of a family's tags; `undefined` if its frames have none. */
export function tagTypeOf({ document, groups }: RuleContext, family: string): string | undefined {
  const head = headerOf(groups, family);
  const type = tagFieldOf(head)?.site.type;
  return type?.kind === "tag" ? typeText(type.content) : head === undefined ? document.frame.tag : undefined;
}

function isText(tagType: string): boolean {
  return tagType.startsWith("string");
}

function tagMaxOf(tagType: string): number {
  return Number(integerRangeOf({ kind: "simple", name: tagType })?.max ?? Number.POSITIVE_INFINITY);
}

function tagMinOf(tagType: string): number {
  return Number(integerRangeOf({ kind: "simple", name: tagType })?.min ?? 0);
}

function checkMembers(context: RuleContext, group: TagGroup): void {
  const owners = new Map<Tag, string>();
  const members = Object.entries(group.members).flatMap(([name, { tag = [] }]) =>
    [tag].flat().map((one) => [name, one] as const),
  );
  const used = new Set(members.map(([, tag]) => tag));
  for (const [name, tag] of members) {
    const pointer = child(group.pointer, name);
    const owner = owners.get(tag);
    const hint = () => sharedTagHint(context, group, name) ?? freeTagHint(group, used);
    if (owner !== undefined) {
      const message = `tag ${showPlain(tag)} is already used by ${owner} (line ${context.lineOf(child(group.pointer, owner))})`;
      context.reportValue("U001", `${pointer}/tag`, message, hint());
    } else {
      owners.set(tag, name);
    }
    checkFit(context, group, `${pointer}/tag`, tag, name);
    if (group.reserved.some((entry) => reserves(group, entry, tag))) {
      const message = `tag ${showPlain(tag)} is reserved in ${group.label}: a removed definition had it`;
      context.reportValue("U003", `${pointer}/tag`, message, hint());
    }
    if (group.reserved.includes(name)) {
      context.reportKey("U003", pointer, `the name ${name} is reserved in ${group.label}`, "choose another name");
    }
  }
}

/** U002, for the tag of a member or of a reserved entry. */
function checkFit(context: RuleContext, { tagType }: TagGroup, pointer: string, tag: Tag, name: string): void {
  if (isText(tagType)) {
    const size = Number(/\[([0-9]+)\]/.exec(tagType)?.[1] ?? 255);
    if (typeof tag === "string") {
      if (tag.length <= size) return;
      const characters = size === 1 ? "1 character" : `${size} characters`;
      context.reportValue(
        "U002",
        pointer,
        `tag ${showPlain(tag)} does not fit ${tagType}`,
        `the most is ${characters}`,
      );
      return;
    }
    const message = `tag ${tag} is a number, and the tags of messages are texts here (${tagType})`;
    context.reportValue("U002", pointer, message, `write a text, such as ${name.toUpperCase().slice(0, size)}`);
  } else if (typeof tag === "string" && numbersOf(tag) !== undefined) {
    const hint = "write both ends, the lower one first; unknown: keep takes all tags that are left";
    context.reportValue("U002", pointer, `${tag} is not a range of 1 to ${listedNumbersMax} tags`, hint);
  } else if (typeof tag === "string") {
    const message = `tag ${showPlain(tag)} is a text, and the tags of messages are numbers here (${tagType})`;
    const hint = /^[0-9]+$/.test(tag) ? "leave the quotes out" : "write a number, or tag: string<u8> in the frame";
    context.reportValue("U002", pointer, message, hint);
  } else if (tag > tagMaxOf(tagType)) {
    const message = `tag ${tag} does not fit ${tagType}`;
    context.reportValue("U002", pointer, message, `the greatest is ${tagMaxOf(tagType)}`);
  } else if (tag < tagMinOf(tagType)) {
    const signed =
      tagMinOf(tagType) === 0 ? `, and a signed type such as ${tagType.replace(/^./, "i")} has negative tags` : "";
    context.reportValue(
      "U002",
      pointer,
      `tag ${tag} does not fit ${tagType}`,
      `the least is ${tagMinOf(tagType)}${signed}`,
    );
  }
}

function checkReserved(context: RuleContext, group: TagGroup): void {
  for (const [index, entry] of group.reserved.entries()) {
    const pointer = child(group.reservedPointer, index);
    // If tags are texts, every reserved text can be a tag.
    if (isText(group.tagType)) {
      checkFit(context, group, pointer, entry, "OLD");
      continue;
    }
    const ends = reservedRange(entry);
    if (ends === undefined) {
      if (!/^[A-Z][A-Za-z0-9]*$/.test(String(entry))) {
        const message = `${showPlain(entry)} is not a tag, a range of tags or a name`;
        context.reportValue("S010", pointer, message, "write 9, 10..19 or OldName");
      }
    } else if (ends.first > ends.last) {
      context.reportValue("R002", pointer, `the range ${entry} is empty`, `write ${ends.last}..${ends.first}`);
    } else {
      checkFit(context, group, pointer, ends.first < tagMinOf(group.tagType) ? ends.first : ends.last, "");
    }
  }
}

function reservedRange(entry: ReservedEntry): { first: number; last: number } | undefined {
  if (typeof entry === "number") return { first: entry, last: entry };
  const [first, last] = entry.split("..").map(Number);
  return first === undefined || last === undefined || Number.isNaN(last) ? undefined : { first, last };
}

function reserves(group: TagGroup, entry: ReservedEntry, tag: Tag): boolean {
  if (isText(group.tagType)) return entry === tag;
  const ends = reservedRange(entry);
  return ends !== undefined && typeof tag === "number" && tag >= ends.first && tag <= ends.last;
}

/** An answer that a flow shares with another family keeps its tag, so that tag must be free in both families. */
function sharedTagHint(context: RuleContext, group: TagGroup, name: string): string | undefined {
  const from = group.members[name]?.from;
  if (from === undefined || context.source.has(child(group.pointer, name))) return undefined;
  const sharing = [...tagGroupsOf(context)].filter(
    ({ pointer, members }) => pointer.startsWith("/messages/") && Object.hasOwn(members, name),
  );
  const used = new Set(sharing.flatMap(({ members }) => Object.values(members).flatMap(({ tag = [] }) => tag)));
  const free = freeTagHint({ ...group, reserved: sharing.flatMap(({ reserved }) => reserved) }, used);
  return `flows share ${name} with ${group.label}: ${free ?? "change a tag"}; or declare ${name} there, with its own tag and from: ${from}`;
}

function freeTagHint(group: TagGroup, used: ReadonlySet<Tag>): string | undefined {
  if (isText(group.tagType)) return "choose another text";
  const free = freeTag(group, tagMaxOf(group.tagType), used);
  return free === undefined ? undefined : `${free} is free`;
}

/** The lowest tag from 1 on that was never used. */
function freeTag(group: TagGroup, max: number, used: ReadonlySet<Tag>): number | undefined {
  for (let tag = 1; tag <= Math.min(max, used.size + 1024); tag++) {
    if (!used.has(tag) && !group.reserved.some((entry) => reserves(group, entry, tag))) return tag;
  }
  return undefined;
}
