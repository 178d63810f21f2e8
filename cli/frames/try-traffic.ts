import type { Difference } from "../../codegen/try/difference.ts";
import { tryFrame } from "../../codegen/try/try-frame.ts";
import { WireError } from "../../runtime/wire/index.ts";
import { orWireError, type Reading } from "../../runtime/wire/stream/frame-format.ts";
import type { Place } from "../capture/findings.ts";
import type { OpenedInput } from "../capture/read-input.ts";
import type { CommandOutput, ExitCode } from "../command.ts";
import { countText } from "../schema/schema-file.ts";
import { type FamilyCodecs, typeOf } from "./family-codecs.ts";
import { frameHex } from "./frame-hex.ts";
import { ignoredLines, placeText, readTraffic, type TrafficListener } from "./traffic.ts";
import type { TrafficOptions } from "./traffic-options.ts";

/** Decodes and encodes every frame of a capture or raw stream, and says how many round-trip unchanged. */
export async function tryTraffic(
  input: OpenedInput,
  codecs: FamilyCodecs,
  options: TrafficOptions & { readonly isJson: boolean },
  output: CommandOutput,
): Promise<ExitCode> {
  const tally = new Tally(codecs);
  const ignored = await readTraffic(input, codecs, options, tally, output);
  const { counts } = tally;
  const [messages, differences] = [[...tally.messages.values()], [...tally.differences.values()]];
  const json = { ...counts, messages, differences, skips: tally.skips, leftOut: Object.fromEntries(ignored) };
  output.print(options.isJson ? JSON.stringify(json, undefined, 2) : report(tally, ignored, output.paint));
  return isFine(counts) ? 0 : 1;
}

interface Counts {
  total: number;
  /** Written again as the same bytes. */
  whole: number;
  /** Read, and written as other bytes or not at all. */
  changed: number;
  refused: number;
  /** Places at which bytes were missing, or belonged to no frame. */
  skipped: number;
}

interface MessageCount {
  readonly family: string;
  readonly message: string;
  readonly isUnlisted: boolean;
  total: number;
  whole: number;
}

/** The first frame with a difference, and how many have it at the same field. */
interface Example extends Difference {
  readonly place: string;
  readonly family: string;
  readonly hex: string;
  count: number;
}

/** Counts frames. It keeps only the first examples, so a larger input needs no more memory. */
class Tally implements TrafficListener {
  readonly counts: Counts = { total: 0, whole: 0, changed: 0, refused: 0, skipped: 0 };
  readonly messages = new Map<string, MessageCount>();
  readonly differences = new Map<string, Example>();
  readonly skips: string[] = [];
  readonly #codecs: FamilyCodecs;

  constructor(codecs: FamilyCodecs) {
    this.#codecs = codecs;
  }

  frame(place: Place, reading: Reading): void {
    const { family, bytes, result } = reading;
    this.counts.total++;
    if (result instanceof WireError) {
      this.counts.refused++;
      this.#note(place, reading, result);
      return;
    }
    const message = typeOf(result.message);
    const key = `${family} ${message}`;
    const count = this.messages.get(key) ?? { family, message, isUnlisted: result.isUnlisted, total: 0, whole: 0 };
    this.messages.set(key, count);
    count.total++;
    const written = orWireError(() => this.#codecs.named(family).encode(result.message, result.version));
    if (!(written instanceof WireError) && Buffer.compare(written, bytes) === 0) {
      this.counts.whole++;
      count.whole++;
      return;
    }
    this.counts.changed++;
    if (written instanceof WireError) this.#note(place, reading, written, "is read, but cannot be written: it ");
    else this.#noteOtherBytes(place, reading, message);
  }

  skipped(place: Place, what: string): void {
    if (this.counts.skipped++ < examplesMax) this.skips.push(`${placeText(place)}: ${what}`);
  }

  proceed(): Promise<boolean> {
    return Promise.resolve(true);
  }

  /** Only the interpreter knows which field a byte belongs to. */
  #noteOtherBytes(place: Place, reading: Reading, message: string): void {
    const { model, functions } = this.#codecs;
    const frame = { family: reading.family, name: "", bytes: reading.bytes, meaning: undefined };
    const { difference = { path: message, problem: "is written as other bytes" } } = tryFrame(frame, model, functions);
    this.#note(place, reading, { ...difference, offset: difference.byte });
  }

  #note(
    place: Place,
    { family, bytes }: Reading,
    { path, problem, offset }: Difference & { readonly offset: number | undefined },
    lead = "",
  ): void {
    const key = `${family} ${path.replaceAll(/\[.*?\]/g, "[]")} ${lead}${problem.replaceAll(/".*"|\b[\da-f]+\b/g, "")}`;
    const known = this.differences.get(key);
    if (known !== undefined) known.count++;
    else if (this.differences.size < examplesMax) {
      const example = { place: placeText(place), family, path, problem: lead + problem, byte: offset };
      this.differences.set(key, { ...example, hex: frameHex(bytes), count: 1 });
    }
  }
}

function report(tally: Tally, ignored: ReadonlyMap<string, number>, paint: CommandOutput["paint"]): string {
  const { counts, skips } = tally;
  const messages = [...tally.messages.values()];
  const width = (cell: (count: MessageCount) => string) => Math.max(...messages.map((count) => cell(count).length));
  const [familyWidth, messageWidth] = [width(({ family }) => family), width(({ message }) => message)];
  const rows = messages.map(({ family, message, isUnlisted, total, whole }) => {
    const sign = whole === total ? paint("added", "✓") : paint("error", "✗");
    const count = `${whole} of ${total}${isUnlisted ? ", which the schema keeps without knowing them" : ""}`;
    return `${sign} ${family.padEnd(familyWidth)}  ${paint("name", message.padEnd(messageWidth))}  ${count}`;
  });
  const examples = [...tally.differences.values()].flatMap(({ place, family, path, problem, byte, hex, count }) => [
    `${paint("error", "✗")} ${place}${count === 1 ? "" : `, and ${count - 1} more`}`,
    `    ${path} ${problem}${byte === undefined ? "" : ` (byte ${byte})`}`,
    `    ${family}: ${hex}`,
  ]);
  const more = counts.skipped > skips.length ? [`and ${counts.skipped - skips.length} more such places`] : [];
  const verdict = [
    `${counts.whole} of ${countText(counts.total, "frame")} ${counts.total === 1 ? "round-trips" : "round-trip"} unchanged`,
    ...(counts.changed > 0 ? [`${counts.changed} changed`] : []),
    ...(counts.refused > 0 ? [`${counts.refused} refused`] : []),
    ...(counts.skipped > 0 ? [`${countText(counts.skipped, "place")} skipped`] : []),
  ].join(", ");
  return [
    rows,
    examples,
    [...skips, ...more, ...ignoredLines(ignored)],
    [paint(isFine(counts) ? "added" : "error", verdict)],
  ]
    .filter((lines) => lines.length > 0)
    .map((lines) => lines.join("\n"))
    .join("\n\n");
}

function isFine({ total, whole, skipped }: Counts): boolean {
  return total > 0 && whole === total && skipped === 0;
}

/** The limit on examples. Nobody reads more than this before fixing the schema. */
const examplesMax = 20;
