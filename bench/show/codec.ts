import { count, factor, table } from "../markdown.ts";
import type { Contest } from "./contests.ts";
import type { Show } from "./show.ts";

export interface CodecMeasurements {
  readonly libraries: readonly LibraryMeasurements[];
  readonly protocols: readonly MessageMeasurements[];
}

export interface LibraryMeasurements {
  readonly library: string;
  readonly ownsResult: boolean;
  readonly strictness: Strictness;
  readonly cases: readonly CaseMeasurements[];
}

/** How many invalid inputs a library refuses. Omitted checks save time. */
export interface Strictness {
  /** Messages that break the schema: a field is missing, has the wrong type or is out of range. */
  readonly wrongMessages: Share;
  /** Frames that are truncated at every possible place. */
  readonly cutFrames: Share;
}

interface Share {
  readonly refused: number;
  readonly all: number;
}

interface CaseMeasurements {
  readonly name: string;
  /** The size of the frame; for the mixed stream, the average size. */
  readonly bytes: number;
  readonly encodeNs: number;
  readonly decodeNs: number;
}

/** A message of an existing protocol, by hawser and by a package. What one of them cannot do is missing. */
export interface MessageMeasurements {
  readonly protocol: string;
  readonly package: string;
  readonly message: string;
  readonly hawser: Partial<Record<Part, number>>;
  readonly rival: Partial<Record<Part, number>>;
}

export const codec: Show<CodecMeasurements> = {
  result: ({ libraries }) => streamTable(libraries),
  details: ({ libraries, protocols }) =>
    protocols.length === 0 ? casesTable(libraries) : `${casesTable(libraries)}\n\n${protocolsTable(protocols)}`,
};

/** The README's comparison: encoding and decoding together, beside the library that comes closest or wins. */
export function codecHeadline({ libraries }: CodecMeasurements): readonly Contest[] {
  const own = caseOf(libraryOf(libraries, "hawser"), STREAM);
  const contests = libraries.filter(isRival).map((other) => {
    const { encodeNs, decodeNs } = caseOf(other, STREAM);
    const ownEncodeNs = encodeNs / factorOf(libraries, other, STREAM, "encodeNs");
    return {
      task: "[A codec](bench/README.md#codec): mixed messages, each encoded and decoded",
      ours: 1e9 / (ownEncodeNs + own.decodeNs),
      rival: other.library,
      theirs: 1e9 / (encodeNs + decodeNs),
    };
  });
  return contests.toSorted((a, b) => a.ours / a.theirs - b.ours / b.theirs).slice(0, 1);
}

function streamTable(libraries: readonly LibraryMeasurements[]): string {
  const rows = libraries
    .filter(({ library }) => library !== "hawser-into")
    .map((each) => {
      const { library, strictness } = each;
      const measurements = caseOf(each, STREAM);
      const time = (part: Part): string =>
        library === "hawser"
          ? `${count(measurements[part])} ns`
          : `× ${factor(factorOf(libraries, each, STREAM, part))}`;
      const refused = [strictness.wrongMessages, strictness.cutFrames].map(
        (share) => `${count(share.refused)} of ${count(share.all)}`,
      );
      return [library, ...parts.map(time), count(measurements.bytes), ...refused];
    });
  return table(["library", "encode", "decode", "bytes", "refuses wrong messages", "refuses cut frames"], rows);
}

function casesTable(libraries: readonly LibraryMeasurements[]): string {
  const others = libraries.filter(isRival);
  const rows = libraryOf(libraries, "hawser").cases.map((own) => {
    const cells = parts.flatMap((part) => {
      const [fastest] = others
        .map((each) => ({ name: each.library, times: factorOf(libraries, each, own.name, part) }))
        .sort((one, other) => one.times - other.times);
      return [`${count(own[part])} ns`, fastest === undefined ? "" : `${fastest.name} × ${factor(fastest.times)}`];
    });
    return [own.name, ...cells];
  });
  return table(["message", "hawser encodes in", "fastest other", "hawser decodes in", "fastest other"], rows);
}

function protocolsTable(messages: readonly MessageMeasurements[]): string {
  const rows = messages.map(({ protocol, package: name, message, hawser, rival }) => {
    const cells = parts.flatMap((part) => {
      const [own, other] = [hawser[part], rival[part]];
      return own === undefined || other === undefined ? ["", ""] : [`${count(own)} ns`, `× ${factor(other / own)}`];
    });
    return [`${protocol}: ${message}`, name, ...cells];
  });
  const heads = ["message", "package", "hawser encodes in", "the package", "hawser decodes in", "the package"];
  return table(heads, rows, 2);
}

/**
 * How many times as long a library takes as hawser. One that writes every message into the same buffer is compared with hawser's
 * function that does so too.
 */
function factorOf(
  libraries: readonly LibraryMeasurements[],
  other: LibraryMeasurements,
  name: string,
  part: Part,
): number {
  const same = libraryOf(libraries, other.ownsResult || part === "decodeNs" ? "hawser" : "hawser-into");
  return caseOf(other, name)[part] / caseOf(same, name)[part];
}

/** The handwritten codec shows the floor, and is nothing that a program could choose. */
function isRival({ library }: LibraryMeasurements): boolean {
  return !library.startsWith("hawser") && library !== "handwritten";
}

function libraryOf(libraries: readonly LibraryMeasurements[], name: string): LibraryMeasurements {
  const found = libraries.find(({ library }) => library === name);
  if (found === undefined) throw new Error(`${name} has no figures`);
  return found;
}

function caseOf({ library, cases }: LibraryMeasurements, name: string): CaseMeasurements {
  const found = cases.find((each) => each.name === name);
  if (found === undefined) throw new Error(`${library} has no figures for ${name}`);
  return found;
}

type Part = "encodeNs" | "decodeNs";

const parts: readonly Part[] = ["encodeNs", "decodeNs"];
const STREAM = "mixed stream";
