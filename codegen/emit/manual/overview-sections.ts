import { anchorOfFamily, anchorOfMessage, anchorOfVersion } from "./anchors.ts";
import {
  type Block,
  codeLink,
  joined,
  link,
  type Phrase,
  paragraph,
  type Row,
  row,
  type Section,
  section,
} from "./block.ts";
import { headerOf } from "./frame-header.ts";
import { type ManualSource, messagesOf } from "./manual-source.ts";
import { proseLines } from "./prose.ts";
import { maxSizeText } from "./sizes.ts";
import { changesSection } from "./version-changes.ts";

/** An overview of the families and versions, with links. */
export function overviewBlocks({ model }: ManualSource): Block[] {
  const { families } = model.all;
  const rows = families.map((family) => {
    const { name } = family;
    const links = messagesOf(family).map(
      (message): Phrase => [codeLink(anchorOfMessage(name, message.name), message.name)],
    );
    return row([[link(anchorOfFamily(name), name)]], [joined(links, ", ")]);
  });
  const tags = families.some((family) => headerOf(family).choice !== undefined)
    ? ["Messages of one family are told apart by their tags; two families can use the same ones."]
    : [];
  const size =
    model.maxSize === undefined
      ? []
      : [`A frame has up to ${maxSizeText(model.maxSize)} unless a program sets another limit.`];
  const notes = [...tags, ...size].join(" ");
  return [
    ...proseLines(model.doc).map((phrase) => paragraph(...phrase)),
    ...(notes === "" ? [] : [paragraph(notes)]),
    {
      kind: "table",
      caption: "Families of messages",
      columns: ["Family", "Messages"],
      rows,
      layout: "definitions",
    },
  ];
}

export function versionsSection(source: ManualSource): Section {
  const { versions, retired = [] } = source.model;
  const all = [
    ...retired.map((version) => ({ ...version, status: statusTexts.retired })),
    ...versions.map((version) => ({ ...version, status: version.isDraft ? statusTexts.draft : statusTexts.frozen })),
  ].toSorted((a, b) => a.number - b.number);
  const rows: Row[] = all.map(({ number, status, packing, doc }) => ({
    id: status === statusTexts.retired || number === versions[0]?.number ? anchorOfVersion(number) : undefined,
    depth: 0,
    cells: [[[`Version ${number}`]], [[status]], [[`flags are ${packing}s`]], proseLines(doc)],
  }));
  const changes = versions.slice(1).map((version) => changesSection(version, source));
  const columns = ["Version", "Status", "Packing", "About"];
  return section("versions", "Versions", [
    { kind: "table", caption: "Versions", columns, rows, layout: "definitions" },
    ...changes,
  ]);
}

const statusTexts = {
  draft: "draft: may still change",
  frozen: "frozen: spoken, and does not change",
  retired: "retired: no peer uses it any more",
} as const;

/** Whether a version of the schema writes flags as bits. */
export function hasBits({ model }: ManualSource): boolean {
  return model.versions.some(({ packing }) => packing === "bit");
}
