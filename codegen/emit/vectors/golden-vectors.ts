import { isDeepStrictEqual } from "node:util";
import type { MessageExample } from "../../interpret/example-values.ts";
import type { OwnFunctions } from "../../interpret/functions.ts";
import { familyOf, readFrame } from "../../interpret/read-frame.ts";
import { hexOf, jsonOfValue, type ValueRecord } from "../../interpret/value.ts";
import type { WrittenFrame } from "../../interpret/write-frame.ts";
import { caseNamed, endsAtZero, numberRange } from "../../model/measure.ts";
import type { Model, VersionModel } from "../../model/model.ts";
import { leniencies } from "./broken-values.ts";
import { partNames, withPadding } from "./damaged-frames.ts";
import { deepMessages } from "./deep-messages.ts";
import { distinctFields } from "./distinct-values.ts";
import { exampleFrame } from "./example-frame.ts";
import { decidingValues, goldenValues } from "./golden-values.ts";
import { lineBytes } from "./line-bytes.ts";
import { NestedMessages } from "./nested-messages.ts";
import { longestSampleSize, sampleSizeMax, signBitCount } from "./sample-values.ts";
import { TypeHomes } from "./type-homes.ts";
import { type ValueSite, Variations } from "./variations.ts";
import { contentOf, encoded, isField, type VectorMessage, type VectorSource, vectorSource } from "./vector-source.ts";
import { type EncoderRules, encoderRules, isEncoded } from "./written-frames.ts";

/** A message with its bytes, in the form in which JSON has it. */
export interface GoldenVector {
  /** `client.Query.payload/empty` */
  readonly id: string;
  readonly family: string;
  readonly version: number;
  readonly message: unknown;
  readonly hex: string;
  readonly note: string;
  /** Set if encoders never write these bytes, but decoders accept them as this message. */
  readonly decodeOnly?: true;
  /** The bytes on the line of the schema, if it has one that can carry the frame. */
  readonly line?: string;
}

/** Messages of one version with their bytes: every example, and variations of it in one place. */
export function goldenVectors(
  model: Model,
  version: VersionModel,
  functions: OwnFunctions = {},
): readonly GoldenVector[] {
  const source = vectorSource(model, version, functions);
  const vectors = [...source.families.values()].flat().flatMap(goldenVectorsOf(source));
  return vectors.map((vector) => {
    const sent = model.line && lineBytes(model.line, Buffer.from(vector.hex, "hex"));
    return sent === undefined ? vector : { ...vector, line: hexOf(sent) };
  });
}

/**
 * Returns the function that makes the vectors of one message. That function leaves out variations that read back as
 * something else. This check takes half of its time, and is skipped for variations that `isSound` accepts.
 */
export function goldenVectorsOf(
  source: VectorSource,
  isSound?: (vector: GoldenVector) => boolean,
): (message: VectorMessage) => readonly GoldenVector[] {
  const maker = new GoldenVectors(source);
  return (message) => maker.ofMessage(message, isSound);
}

/** A message that may become a vector. */
interface Candidate {
  readonly id: string;
  readonly value: ValueRecord;
  readonly note: string;
  readonly decodeOnly: boolean;
  readonly isDeep?: boolean;
}

/** A message that has become a vector. */
interface Written {
  readonly candidate: Candidate;
  readonly frame: WrittenFrame;
  readonly vector: GoldenVector;
}

class GoldenVectors {
  readonly #source: VectorSource;
  readonly #rules: EncoderRules;
  readonly #homes: TypeHomes;
  readonly #golden: Variations<unknown>;
  readonly #deciding: Variations<unknown>;
  readonly #lenient: Variations<unknown>;

  constructor(source: VectorSource) {
    this.#source = source;
    this.#rules = encoderRules(source.model, source.version);
    const homes = new TypeHomes(source);
    const held = new NestedMessages(source);
    this.#homes = homes;
    this.#golden = new Variations(source, homes, goldenValues(source));
    this.#deciding = new Variations(source, homes, decidingValues(source), true);
    this.#lenient = new Variations(source, homes, (site) => [
      ...leniencies(site, source).map((one) => ({
        ...one,
        note: `${one.note} An encoder refuses it, a decoder does not.`,
      })),
      ...held.lenient(site),
      ...notANumber(site, source),
    ]);
  }

  ofMessage(message: VectorMessage, isSound?: (vector: GoldenVector) => boolean): readonly GoldenVector[] {
    const { family } = message;
    const examples = this.#source.examples.ofMessage(family, message.name);
    const example = exampleFrame(this.#source, message);
    if ("problem" in example) return [];
    const { frame, ...usual } = example;
    const name = `${family}.${message.name}`;
    const candidates = [
      ...examples.map((example) => ofExample(name, example)),
      ...this.#otherTags(name, message, usual.value),
      ...this.#presences(name, message, usual.value),
      ...distinctFields(this.#source, message.parts, usual.value).map((value) => {
        return { id: `${name}/distinct`, value, note: "Fields with equal examples differ.", decodeOnly: false };
      }),
      ...[...this.#golden.ofMessage(message, usual.value), ...deepMessages(this.#source, this.#homes, message, 0)].map(
        ({ id, value, note, kind }) => ({ id: name + id, value, note, decodeOnly: false, isDeep: kind === "depth" }),
      ),
      ...this.#lenient
        .ofMessage(message, usual.value)
        .map(({ id, value, note }) => ({ id: name + id, value, note, decodeOnly: true })),
    ];
    const deciding = this.#deciding
      .ofMessage(message, usual.value)
      .map(({ id, value, note }) => ({ id: name + id, value, note, decodeOnly: false }));
    const taken = new Set<string>();
    const written = [...candidates, ...deciding].flatMap((candidate: Candidate): readonly Written[] => {
      if (taken.has(candidate.id)) return [];
      const varied = encoded(this.#source, family, candidate.value);
      const isLong = candidate.isDeep || LONG_SAMPLES.some((end) => candidate.id.endsWith(end));
      const growthMax = isLong ? longestSampleSize + 1 : sampleSizeMax;
      if (varied === undefined || varied.bytes.length > frame.bytes.length + growthMax) return [];
      const { bytes } = varied;
      // A variation can read back differently because of the other fields, for example as another case or as absent.
      const vector = this.#vector(family, candidate, bytes);
      if (!isSound?.(vector) && !this.#isRead(family, bytes, candidate.value, !candidate.decodeOnly)) return [];
      taken.add(candidate.id);
      return [{ candidate, frame: varied, vector }];
    });
    return [
      ...written.map(({ vector }) => vector),
      ...this.#afterZero(message, written),
      ...this.#ignored(message, usual.value, frame),
      ...this.#overlong(message, written),
    ];
  }

  /** Messages in which one number has needless bytes. Each number is stretched once, in the first vector that has it. */
  #overlong(message: VectorMessage, written: readonly Written[]): readonly GoldenVector[] {
    const { family, name } = message;
    const vectors = new Map<string, GoldenVector>();
    for (const { candidate, frame } of written.filter(({ candidate }) => !candidate.isDeep && !candidate.decodeOnly)) {
      for (const index of frame.stretchable) {
        const part = frame.parts[index];
        if (part === undefined || !this.#homes.isHome(message, part.owner)) continue;
        const place = `${part.id.replaceAll(/\[\d+\]/g, "")} ${partNames[part.kind]}`;
        if (vectors.has(place)) continue;
        const { value } = candidate;
        const bytes = encoded(this.#source, family, value, undefined, index)?.bytes;
        // The further bytes can break a constraint, such as that of a length around them.
        if (bytes === undefined || !this.#isRead(family, bytes, value)) continue;
        const id = `${family}.${name}${part.id}/overlong-${partNames[part.kind]}`;
        const note = "A number in more bytes than it needs.";
        vectors.set(place, this.#vector(family, { id, value, note, decodeOnly: true }, bytes));
      }
    }
    return [...vectors.values()];
  }

  /** The message for unlisted tags, with the tags at both ends of the type's range. */
  #otherTags(name: string, { family, name: message }: VectorMessage, usual: ValueRecord): readonly Candidate[] {
    const choice = familyOf(this.#source.version, family).frame.parts.at(-1)?.step;
    if (choice?.kind !== "choice" || choice.by.kind !== "prefix" || !caseNamed(choice, message)?.isOther) return [];
    const { name: field = "tag", tag } = choice.by;
    const tags = tag.kind === "number" ? Object.values(numberRange(tag)).map(Number) : ["\u00ff"];
    return tags.map((value) => {
      const id = `${name}.${field}/${typeof value === "number" ? value : "not-ascii"}`;
      return { id, value: { ...usual, [field]: value }, note: "Another tag that is not listed.", decodeOnly: false };
    });
  }

  /** The message without optional values, and with one of them alone if there are more than two. */
  #presences(name: string, message: VectorMessage, usual: ValueRecord): readonly Candidate[] {
    const optional = message.parts
      .filter((part) => part.step.kind === "optional" && isField(part))
      .flatMap(({ name: field = "" }) => (usual[field] === undefined ? [] : [field]));
    if (optional.length < 2) return [];
    const bare = { ...usual, ...Object.fromEntries(optional.map((field) => [field, undefined])) };
    const none = { id: `${name}/bare`, value: bare, note: "Without anything optional.", decodeOnly: false };
    if (optional.length < 3) return [none];
    const alone = optional.map((field) => {
      const value = { ...bare, [field]: usual[field] };
      return { id: `${name}.${field}/alone`, value, note: "The only optional one that is there.", decodeOnly: false };
    });
    return [none, ...alone];
  }

  /** Messages with old bytes after the zero that ends a `string[n]`, as programs in C leave them. The text must be short enough. */
  #afterZero({ family, name }: VectorMessage, written: readonly Written[]): readonly GoldenVector[] {
    const vectors = new Map<string, GoldenVector>();
    for (const { candidate, frame } of written) {
      for (const { kind, id, step, bit, bitCount } of frame.parts) {
        const base = kind === "content" && step !== undefined ? contentOf(step, this.#source.version) : undefined;
        if (base?.kind !== "bytes" || !endsAtZero(base) || vectors.has(id)) continue;
        // Other variations can have many more texts than the example.
        const isExample = candidate.id === `${family}.${name}`;
        if (!isExample && !candidate.id.startsWith(`${family}.${name}${id}/`)) continue;
        const { value } = candidate;
        const bytes = frame.bytes.with((bit + bitCount) / 8 - 1, 0xff);
        if (!this.#isRead(family, bytes, value)) continue;
        const note = "What follows the first zero is ignored.";
        const one = { id: `${family}.${name}${id}/after-zero`, value, note, decodeOnly: true };
        vectors.set(id, this.#vector(family, one, bytes));
      }
    }
    return [...vectors.values()];
  }

  /** Messages with extra bytes after the last field, if the frame allows them. */
  #ignored(message: VectorMessage, value: ValueRecord, frame: WrittenFrame): readonly GoldenVector[] {
    const { family } = message;
    const name = `${family}.${message.name}`;
    if (this.#source.version.trailing === "refuse") return [];
    const note = "What comes after the last field is ignored.";
    const longer = encoded(this.#source, family, value, Uint8Array.of(0x00, 0xff))?.bytes;
    const trailing = { id: `${name}/trailing`, value, note, decodeOnly: true };
    const padding = frame.parts.findLast(({ kind, id }) => kind === "padding" && id === "");
    const packed = { ...trailing, id: `${name}/padding`, note: "Bits after the last field are ignored." };
    return [
      [trailing, longer] as const,
      [packed, padding && withPadding(frame, padding)] as const,
      // Extra bytes can make another message, such as one with a longer `rest`, and a checksum can cover the padding.
    ].flatMap(([one, bytes]) =>
      bytes && this.#isRead(family, bytes, value) ? [this.#vector(family, one, bytes)] : [],
    );
  }

  /** Whether bytes are valid, and mean the value. With `isWritten` the constraints of encoders count too. */
  #isRead(family: string, bytes: Uint8Array, value: ValueRecord, isWritten = false): boolean {
    const read = readFrame(bytes, this.#source.model, family, this.#source.functions, isWritten).value;
    return read !== undefined && isDeepStrictEqual(jsonOfValue(read), jsonOfValue(value));
  }

  #vector(family: string, { id, value, note, decodeOnly }: Candidate, bytes: Uint8Array): GoldenVector {
    const message = jsonOfValue(value);
    const vector = { id, family, version: this.#source.version.number, message, hex: hexOf(bytes), note };
    return decodeOnly || !isEncoded(this.#rules, bytes, value) ? { ...vector, decodeOnly: true } : vector;
  }
}

function ofExample(message: string, { name, value }: MessageExample): Candidate {
  return {
    id: name === undefined ? message : `${message}.${name}`,
    value,
    note: name === undefined ? "The example." : `The example ${name}.`,
    decodeOnly: false,
  };
}

/** NaN has many bit patterns, and encoders may choose different ones. */
function notANumber({ step, checks }: ValueSite, { version }: VectorSource): ReturnType<typeof leniencies> {
  if (contentOf(step, version).kind !== "float" || checks.some(({ finite }) => finite)) return [];
  return [{ id: "/nan", value: Number.NaN, note: "No number, with the usual bits.", kind: "range" }];
}

const LONG_SAMPLES = ["/longest", `/${signBitCount}`];
