import type { CaseFigures, LibraryFigures } from "../charts/recorded.ts";

/** Prints one table for each case. Ratios are factors of the time that hawser takes for the same. */
export function printCases(figures: readonly LibraryFigures[]): void {
  for (const { name } of figures[0]?.cases ?? []) {
    console.log(name);
    console.table(
      figures.map((each) => {
        const { library, ownsResult } = each;
        const { bytes, encodeNs, decodeNs, roundTripNs } = caseOf(figures, library, name);
        return {
          library,
          "encode ns": Math.round(encodeNs),
          "decode ns": Math.round(decodeNs),
          "round trip ns": Math.round(roundTripNs),
          "encode to hawser": factorOf(figures, each, name, "encodeNs").toFixed(2),
          "decode to hawser": factorOf(figures, each, name, "decodeNs").toFixed(2),
          "round trip to hawser": factorOf(figures, each, name, "roundTripNs").toFixed(2),
          bytes,
          "owns result": ownsResult ? "yes" : "no",
        };
      }),
    );
  }
}

/** The tables for bench/README.md: every library for three cases, and the fastest ones for every case. */
export function caseTables(figures: readonly LibraryFigures[]): string {
  return `${librariesTable(figures)}\n\n${casesTable(figures)}`;
}

/** The factors of hawser's time for encoding and decoding, and the refused inputs of each library. */
function librariesTable(figures: readonly LibraryFigures[]): string {
  const heads = shown.map((name) => `${name}: encode | decode | bytes`).join(" | ");
  const rows = figures.map((each) => {
    const { library, strictness } = each;
    const { wrongMessages, cutFrames } = strictness;
    const cells = shown.map((name) => {
      const { encodeNs, decodeNs, bytes } = caseOf(figures, library, name);
      if (isHawser(library)) return `${nanoseconds(encodeNs)} | ${nanoseconds(decodeNs)} | ${bytes}`;
      const factor = (part: "encodeNs" | "decodeNs") => times(factorOf(figures, each, name, part));
      return `${factor("encodeNs")} | ${factor("decodeNs")} | ${bytes}`;
    });
    const cut = `${((100 * cutFrames.refused) / cutFrames.all).toFixed(cutFrames.refused === cutFrames.all ? 0 : 1)} %`;
    return `| ${library} | ${cells.join(" | ")} | ${wrongMessages.refused} of ${wrongMessages.all} | ${cut} |`;
  });
  return [
    `| library | ${heads} | refuses: wrong messages | cut frames |`,
    `| --- |${" ---: |".repeat(shown.length * 3 + 2)}`,
    ...rows,
  ].join("\n");
}

/**
 * hawser and the fastest other library for each case. If the other one is more than a twentieth faster, a footnote
 * lists the checks that it omits.
 */
function casesTable(figures: readonly LibraryFigures[]): string {
  const notes: string[] = [];
  const names = (figures[0]?.cases ?? []).map(({ name }) => name);
  const rows = names.map((name) => {
    const cells = (["encodeNs", "decodeNs"] as const).map((part) => {
      const fastest = fastestOther(figures, name, part);
      const factor = factorOf(figures, fastest, name, part);
      const cell = `${nanoseconds(caseOf(figures, "hawser", name)[part])} | ${fastest.library} ${times(factor)}`;
      if (factor >= aheadMin) return cell;
      notes.push(part === "encodeNs" ? encodeNote(fastest) : decodeNote(fastest));
      return `${cell} [${notes.length}]`;
    });
    return `| ${name} | ${cells.join(" | ")} |`;
  });
  const footnotes = notes.map((note, index) => `[${index + 1}] ${note}`);
  return [
    "| message | hawser encodes in | fastest other library | hawser decodes in | fastest other library |",
    "| --- | ---: | ---: | ---: | ---: |",
    ...rows,
    ...(footnotes.length === 0 ? [] : ["", footnotes.join("  \n")]),
  ].join("\n");
}

function encodeNote({ library, strictness: { wrongMessages } }: LibraryFigures): string {
  return `${library} refuses ${wrongMessages.refused} of ${wrongMessages.all} wrong messages, hawser all.`;
}

function decodeNote({ library, strictness: { cutFrames } }: LibraryFigures): string {
  const [refused, all] = [cutFrames.refused, cutFrames.all].map((count) => count.toLocaleString("en"));
  return `${library} refuses ${refused} of ${all} frames that end too early, hawser all.`;
}

function fastestOther(figures: readonly LibraryFigures[], name: string, part: "encodeNs" | "decodeNs"): LibraryFigures {
  const others = figures.filter(({ library }) => !library.startsWith("hawser") && !library.startsWith("hand"));
  const factor = (each: LibraryFigures) => factorOf(figures, each, name, part);
  const [fastest] = others.toSorted((a, b) => factor(a) - factor(b));
  if (fastest === undefined) throw new Error("no library stands beside hawser");
  return fastest;
}

/**
 * How many times as long a library takes as hawser. One that writes every message into the same buffer is compared with hawser's
 * function that does so too.
 */
function factorOf(
  figures: readonly LibraryFigures[],
  { library, ownsResult }: LibraryFigures,
  name: string,
  part: "encodeNs" | "decodeNs" | "roundTripNs",
): number {
  const same = ownsResult || part === "decodeNs" ? "hawser" : "hawser-into";
  return caseOf(figures, library, name)[part] / caseOf(figures, same, name)[part];
}

function isHawser(library: string): boolean {
  return library === "hawser" || library === "hawser-into";
}

function caseOf(figures: readonly LibraryFigures[], library: string, name: string): CaseFigures {
  const found = figures.find(({ library: measured }) => measured === library)?.cases.find((each) => each.name === name);
  if (found === undefined) throw new Error(`${library} has no figures for ${name}`);
  return found;
}

function times(factor: number): string {
  return `× ${factor.toFixed(2)}`;
}

function nanoseconds(value: number): string {
  return `${Math.round(value).toLocaleString("en")} ns`;
}

/** A library below this factor of hawser's time gets a footnote. */
const aheadMin = 0.95;

const shown = ["mixed stream", "ClientRequest 128 B", "batch of 100"];
