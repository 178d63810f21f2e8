import type { Family, Part, Step } from "../../model/model.ts";
import { anchorOfFamily, anchorOfHead, anchorWithin } from "./anchors.ts";
import {
  type Block,
  code,
  joined,
  link,
  type Phrase,
  paragraph,
  type Row,
  row,
  type Section,
  section,
} from "./block.ts";
import { fieldRow } from "./field-table.ts";
import { type FrameHead, headerOf } from "./frame-header.ts";
import { groupBy } from "./group-by.ts";
import { isVersioned, type ManualSource } from "./manual-source.ts";
import { numberName } from "./notation.ts";
import { proseLines } from "./prose.ts";
import { byteCount } from "./sizes.ts";
import { streamBlocks } from "./stream-blocks.ts";

/** Describes the bytes before and after the fields of every message. */
export function frameSection(source: ManualSource): Section {
  const { families, trailing } = source.model.all;
  const after =
    trailing === "skip" ? "a decoder ignores what is there" : "nothing: a decoder refuses a frame with further bytes";
  const heads = headerGroups(source);
  const blocks =
    heads.length > 0
      ? heads.flatMap((group) => headBlocks(group, group.length < families.length, after, source))
      : classicBlocks(families[0], after, source);
  const isCounted = heads.some(([family]) => family !== undefined && headerOf(family).shared.some(isLength));
  const extent = isCounted
    ? "A message contains its own length, so the next one can follow it directly."
    : "A message is one frame of the transport, from its first byte to its last.";
  const introduction = paragraph(`${extent} ${orderTexts[source.model.all.byteOrder]}`);
  return section("frame", "The frame", [introduction, ...blocks, ...streamBlocks(source.model)]);
}

/** Families with the same head, if the schema has heads. Each group has one table, with the ids of its first family. */
export function headerGroups({ model }: ManualSource): readonly (readonly Family[])[] {
  const headed = model.all.families.filter((family) => !isClassic(headerOf(family)));
  const keyOf = (family: Family) => {
    const { opening, choice, following, tail } = headerOf(family);
    const parts = [...opening, ...following, ...tail].map((part) => [part?.name, part?.doc, part?.step.notation]);
    const by = choice?.by;
    return JSON.stringify([parts, by?.kind === "prefix" ? [by.name, by.doc, by.tag.notation] : []]);
  };
  return [...groupBy(headed, keyOf).values()];
}

function isClassic({ opening, choice, shared }: FrameHead): boolean {
  const tag = choice?.by.kind === "prefix" ? choice.by : undefined;
  const isOwnTag = (tag?.name ?? "tag") !== "tag" || tag?.doc !== undefined;
  return !isOwnTag && shared.length === opening.filter(({ place }) => place === undefined).length;
}

function isLength({ role }: Part): boolean {
  return role?.kind === "length";
}

function headBlocks(families: readonly Family[], isNamed: boolean, after: string, source: ManualSource): Block[] {
  const [family] = families;
  if (family === undefined) throw new Error("a group has at least one family");
  const { opening, choice, following, tail, shared } = headerOf(family);
  const anchor = anchorOfHead(family.name);
  const rowOf = (part: Part): Row => fieldRow(anchor, part, { since: 1, fields: shared }, source);
  const by = choice?.by;
  const tag =
    by?.kind === "prefix"
      ? [tagRow(by.name ?? "tag", by.tag, by.doc ?? "Which message of the family it is.", anchor)]
      : [];
  const names = families.map(({ name }): Phrase => [link(anchorOfFamily(name), name)]);
  const introduction = paragraph("Frames of ", ...joined(names, ", "), ":");
  const table: Block = {
    kind: "table",
    caption: `Parts of a frame${isNamed ? ` of ${families.map(({ name }) => name).join(", ")}` : ""}`,
    columns: ["Part", "Type", "Limits and versions", "Meaning"],
    rows: [
      ...opening.map(rowOf),
      ...tag,
      ...following.map((part) => (part === undefined ? differingRow : rowOf(part))),
      row([["fields"]], [], [], [["those of the message, in the order of the tables below"]]),
      ...tail.map(rowOf),
      row([["behind"]], [], [], [[after]]),
    ],
    layout: "definitions",
  };
  return isNamed ? [introduction, table] : [table];
}

const differingRow: Row = row([["by message"]], [], [], [["see the first fields of each message"]]);

function tagRow(name: string, { notation = "" }: Step, doc: string, anchor: string): Row {
  const cells = [[[code(name)]], [[code(notation)]], [["the tag"]], proseLines(doc)];
  return { id: anchorWithin(anchor, name), depth: 0, cells };
}

/** Magic, version and tag. */
function classicBlocks(family: Family | undefined, after: string, source: ManualSource): Block[] {
  const { versions } = source.model;
  const rows: Row[] = (family?.frame.parts ?? []).flatMap(({ role, step }) => {
    if (role?.kind === "magic") {
      const hex = Buffer.from(role.value, "latin1")
        .toString("hex")
        .replace(/..(?!$)/g, "$& ");
      return [row([["magic"]], [[byteCount(role.value.length)]], [[code(hex), ", in ASCII ", code(role.value)]])];
    }
    if (role?.kind !== "version" || step.kind !== "number") return [];
    const numbers = joined(
      versions.map((version): Phrase => [code(String(wireNumber(version.families[0]) ?? version.number))]),
      ", ",
    );
    return [row([["version"]], [[byteCount(step.bits / 8)]], [[code(numberName(step)), ": ", ...numbers]])];
  });
  const by = family === undefined ? undefined : headerOf(family).choice?.by;
  if (by?.kind === "prefix") {
    const { tag } = by;
    const size = tag.kind === "number" ? byteCount(tag.bits / 8) : "1 length byte, then that many bytes";
    const text = tag.kind === "number" ? "" : ", printable ASCII";
    const type = tag.kind === "number" ? numberName(tag) : "string<u8>";
    rows.push(row([["tag"]], [[size]], [[code(type), `: which message of the family it is${text}`]]));
  }
  rows.push(row([["fields"]], [["see the message"]], [["one after the other, in the order of the tables below"]]));
  rows.push(row([["behind"]], [[""]], [[after]]));
  const columns = ["Part", "Size", "Holds"];
  return [
    ...(isVersioned(source) ? [] : [paragraph("A frame does not contain its version.")]),
    { kind: "table", caption: "Parts of a frame", columns, rows, layout: "definitions" },
  ];
}

/** The number with which the frames of a version begin. */
function wireNumber(family: Family | undefined): number | undefined {
  const role = family?.frame.parts.map((part) => part.role).find((one) => one?.kind === "version");
  return role?.kind === "version" ? role.value : undefined;
}

const orderTexts = {
  big: "Numbers are big-endian: the most significant byte comes first.",
  little: "Numbers are little-endian: the least significant byte comes first, in tags, lengths and counts too.",
} as const;
