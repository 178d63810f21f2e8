import type { FrameReading } from "../../interpret/read-frame.ts";
import type { Ruler } from "./ruler.ts";

/**
 * The content of a manual, before it becomes Markdown or HTML. Both are printed from the same blocks, so they say the
 * same.
 *
 * Strings are plain text. The printers escape them, so nothing in a schema can become markup.
 */
export type Inline = string | CodeInline | LinkInline | BadgeInline;

/** Text in a code font: bytes, parts of a schema or of a program. */
export interface CodeInline {
  readonly kind: "code";
  readonly text: string;
}

/** A link to the section or row with this id in the same manual. */
export interface LinkInline {
  readonly kind: "link";
  readonly target: string;
  readonly text: string;
  /** Whether the text is code. */
  readonly isCode: boolean;
}

/** A short label, such as `since version 2`. */
export interface BadgeInline {
  readonly kind: "badge";
  readonly text: string;
}

export type Phrase = readonly Inline[];

/** Lines below one another, such as the paragraphs of a doc. */
export type Lines = readonly Phrase[];

export type Block =
  Section | Paragraph | Listing | Table | RulerBlock | RulerKey | ExampleBlock | SequenceBlock | IndexBlock;

export interface Section {
  readonly kind: "section";
  /** Made from names in the schema, so links keep working while the schema grows. */
  readonly id: string;
  readonly title: string;
  /** Whether the title is a name in the schema. */
  readonly isCode: boolean;
  readonly badges: readonly BadgeInline[];
  readonly blocks: readonly Block[];
}

export interface Paragraph {
  readonly kind: "paragraph";
  readonly phrase: Phrase;
}

/** An unordered list. */
export interface Listing {
  readonly kind: "listing";
  readonly items: Lines;
}

export interface Table {
  readonly kind: "table";
  /** Describes the table to readers who cannot see its context. */
  readonly caption: string;
  readonly columns: readonly string[];
  readonly rows: readonly Row[];
  /**
   * `definitions`: the last column is prose, and rows may be stacked on a narrow page. `grid`: rows are never stacked.
   */
  readonly layout: "definitions" | "grid";
}

export interface Row {
  /** The target of links to this row. `undefined` if the thing has a section of its own. */
  readonly id: string | undefined;
  /** Nesting level below the rows above; mostly 0. */
  readonly depth: number;
  /** One cell for each column. The first one is the heading of the row. */
  readonly cells: readonly Lines[];
}

/** A picture of bytes and bits. */
export interface RulerBlock {
  readonly kind: "ruler";
  readonly caption: string;
  readonly ruler: Ruler;
}

/** Explains the colours and borders of rulers, if there are any. */
export interface RulerKey {
  readonly kind: "key";
}

/** A frame with an explanation of each part. */
export interface ExampleBlock {
  readonly kind: "example";
  readonly caption: string;
  readonly frame: Uint8Array;
  readonly reading: FrameReading;
}

/** A diagram of one exchange: the message that asks, and the possible answers. */
export interface SequenceBlock {
  readonly kind: "sequence";
  readonly caption: string;
  readonly asker: string;
  readonly answerer: string;
  readonly ask: Arrow;
  /** The possible answers, of which one is sent. */
  readonly answers: readonly Arrow[];
}

export interface Arrow {
  readonly message: string;
  /** Id of the message's section. */
  readonly target: string;
  /** A note below the diagram: how the messages belong together, and which versions have them. */
  readonly note: string;
}

/** Names, each with links to all places that define it. */
export interface IndexBlock {
  readonly kind: "index";
  readonly entries: readonly IndexEntry[];
}

export interface IndexEntry {
  readonly name: string;
  readonly places: readonly IndexPlace[];
}

export interface IndexPlace {
  readonly target: string;
  /** Describes the place, such as `field of client.Query`. */
  readonly text: string;
}

export function code(text: string): CodeInline {
  return { kind: "code", text };
}

export function link(target: string, text: string): LinkInline {
  return { kind: "link", target, text, isCode: false };
}

/** A link whose text is a name in the schema. */
export function codeLink(target: string, text: string): LinkInline {
  return { kind: "link", target, text, isCode: true };
}

export function badge(text: string): BadgeInline {
  return { kind: "badge", text };
}

export function paragraph(...phrase: Phrase): Paragraph {
  return { kind: "paragraph", phrase };
}

export function section(id: string, title: string, blocks: readonly Block[]): Section {
  return { kind: "section", id, title, isCode: false, badges: [], blocks };
}

/** The section of something that has a name in the schema. */
export function namedSection(
  id: string,
  name: string,
  badges: readonly BadgeInline[],
  blocks: readonly Block[],
): Section {
  return { kind: "section", id, title: name, isCode: true, badges, blocks };
}

export function row(...cells: readonly Lines[]): Row {
  return { id: undefined, depth: 0, cells };
}

/** Joins phrases with a separator. */
export function joined(phrases: readonly Phrase[], separator: string): Phrase {
  return phrases.flatMap((phrase, index) => (index === 0 ? phrase : [separator, ...phrase]));
}
