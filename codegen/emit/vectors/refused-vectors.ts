import type { WrittenPart } from "../../interpret/frame-recorder.ts";
import type { OwnFunctions } from "../../interpret/functions.ts";
import { readFrame, wireNumber } from "../../interpret/read-frame.ts";
import { hexOf, type ValueRecord } from "../../interpret/value.ts";
import type { WrittenFrame } from "../../interpret/write-frame.ts";
import { deciderText } from "../../model/conditions.ts";
import { versionPartOf } from "../../model/header-version.ts";
import { baseOf, fixedBits } from "../../model/measure.ts";
import type { Model, NumberStep, Step, VersionModel } from "../../model/model.ts";
import { greatest, refusedTag, unusedTag } from "../../model/unused-tag.ts";
import { choiceOf } from "../../plan/frame-parts.ts";
import { refusedValues } from "./broken-values.ts";
import {
  cut,
  type DamagedFrame,
  damagedFrames,
  tooWideFrames,
  withLastBit,
  withNumber,
  withShortLength,
  withSignBit,
} from "./damaged-frames.ts";
import { deepMessages } from "./deep-messages.ts";
import { decidingValues, goldenValues } from "./golden-values.ts";
import { damagedInside, type IntactMessage, trailingInside } from "./inner-damage.ts";
import { NestedMessages, tagBytes } from "./nested-messages.ts";
import { type RefusalRule, refusalRules } from "./refusal-rules.ts";
import { longestSampleSize, sampleSizeMax } from "./sample-values.ts";
import { TypeHomes } from "./type-homes.ts";
import { Variations } from "./variations.ts";
import {
  byTag,
  contentOf,
  encoded,
  isField,
  type VectorMessage,
  type VectorSource,
  vectorSource,
} from "./vector-source.ts";

/** An invalid frame, and the error of a decoder. */
export interface RefusedVector {
  /** `client.Query.payload/length-beyond` */
  readonly id: string;
  readonly family: string;
  readonly version: number;
  readonly hex: string;
  readonly code: string;
  readonly path: string;
  readonly offset: number;
  readonly rule: RefusalRule;
  readonly note: string;
}

/** Frames of one version that break exactly one rule each, as far as possible. */
export function refusedVectors(
  model: Model,
  version: VersionModel,
  functions: OwnFunctions = {},
): readonly RefusedVector[] {
  const source = vectorSource(model, version, functions);
  const maker = new RefusedVectors(source);
  return version.families.flatMap(({ name }) => maker.ofFamily(name));
}

/** The version numbers that a decoder must refuse: zero, the retired ones, and the greatest that a frame can have. */
export function wrongVersionNumbers(model: Model, version: VersionModel): readonly number[] {
  const step = versionStep(version);
  if (step === undefined) return [];
  const oldest = Math.min(...model.versions.map((one) => wireNumber(one) ?? one.number));
  const retired = Array.from({ length: oldest - 1 }, (_, index) => index + 1);
  return [0, ...retired, greatest(step)];
}

function versionStep(version: VersionModel): NumberStep | undefined {
  const step = versionPartOf(version)?.step;
  return step?.kind === "number" ? step : undefined;
}

class RefusedVectors {
  readonly #source: VectorSource;
  readonly #homes: TypeHomes;
  readonly #broken: Variations<RefusalRule>;
  readonly #emptied: Variations<"empty">;
  readonly #cases: Variations<"case">;
  readonly #decided: Variations<"golden">;
  readonly #several: Variations<"golden">;

  constructor(source: VectorSource) {
    this.#source = source;
    this.#homes = new TypeHomes(source);
    const held = new NestedMessages(source);
    this.#broken = new Variations<RefusalRule>(source, this.#homes, (site) => [
      ...refusedValues(site, source),
      ...held.refused(site),
    ]);
    this.#emptied = new Variations<"empty">(source, this.#homes, ({ step }) => {
      const base = contentOf(step, source.version);
      return base.kind === "list" ? [{ id: "", value: base.key ? {} : [], note: "", kind: "empty" }] : [];
    });
    this.#decided = new Variations(source, this.#homes, decidingValues(source), true);
    const golden = goldenValues(source);
    this.#several = new Variations(source, this.#homes, (site) => {
      const isList = contentOf(site.step, source.version).kind === "list";
      return isList ? golden(site).filter(({ id }) => id === "/several") : [];
    });
    this.#cases = new Variations<"case">(source, this.#homes, ({ step, message, outer }) => {
      const base = contentOf(step, source.version);
      if (base.kind !== "choice" || base.by.kind === "part") return [];
      return base.cases.flatMap((one) => {
        const name = one.step.kind === "sequence" ? (one.step.type?.name ?? "") : "";
        const value = source.examples.ofCase(base, name, message.family, outer);
        return value === undefined ? [] : [{ id: "", value, note: "", kind: "case" as const }];
      });
    });
  }

  ofFamily(family: string): readonly RefusedVector[] {
    const messages = this.#source.families.get(family) ?? [];
    const frames = [
      ...this.#headers(family, messages),
      ...messages.flatMap((message) => this.#bodies(family, message)),
    ];
    const seen = new Set<string>();
    return frames.flatMap((frame) => {
      const vector = this.#vector(family, frame);
      if (vector === undefined || seen.has(vector.hex)) return [];
      seen.add(vector.hex);
      return [vector];
    });
  }

  /** Defects before the fields of a message. */
  #headers(family: string, messages: readonly VectorMessage[]): readonly DamagedFrame[] {
    const { examples, version } = this.#source;
    const [example] = byTag(messages).flatMap(({ name }) => examples.ofMessage(family, name)[0] ?? []);
    const frame = example && encoded(this.#source, family, example.value);
    if (frame === undefined) return [];
    const parts = frame.parts.slice(0, headerLength(frame));
    const cut = parts.flatMap((part) => damagedFrames(frame, part, version));
    const short = parts.flatMap((part) => withShortLength(frame, part, version));
    const empty = { id: "/empty", rule: "truncated" as const, bytes: new Uint8Array(0), note: "Nothing." };
    return [...cut, empty, ...parts.flatMap((part) => this.#wrongHeader(frame, part, family)), ...short];
  }

  #wrongHeader(frame: WrittenFrame, part: WrittenPart, family: string): readonly DamagedFrame[] {
    const { kind, bit, bitCount } = part;
    const start = bit / 8;
    const end = start + bitCount / 8;
    const replace = (id: string, rule: RefusalRule, bytes: Iterable<number>, note: string): DamagedFrame => {
      const all = [...frame.bytes.slice(0, start), ...bytes, ...frame.bytes.slice(end)];
      return { id, rule, note, bytes: Uint8Array.from(all) };
    };
    if (kind === "magic") {
      const magic = frame.bytes.slice(start, end);
      magic[magic.length - 1] = (magic.at(-1) ?? 0) ^ 1;
      return [replace("/magic", "magic", magic, "The last byte of the magic is another.")];
    }
    if (kind === "version") return this.#wrongVersions(frame, part);
    const found = this.#source.version.families.find(({ name }) => name === family);
    const choice = kind === "tag" && found !== undefined ? choiceOf(found.frame) : undefined;
    const tag = choice && refusedTag(choice);
    if (choice?.by.kind !== "prefix" || tag === undefined) return [];
    const step = choice.by.tag;
    const note = "A tag that no message has.";
    if (step.kind === "number" && step.bits % 8 !== 0)
      return [{ id: "/tag", rule: "tag", bytes: withNumber(frame, part, step, Number(tag)), note }];
    return [replace("/tag", "tag", tagBytes(step, tag), note)];
  }

  #wrongVersions(frame: WrittenFrame, part: WrittenPart): readonly DamagedFrame[] {
    const { model, version } = this.#source;
    const step = versionStep(version);
    if (step === undefined) return [];
    const numbers = wrongVersionNumbers(model, version);
    const retired = numbers.slice(1, -1);
    return numbers.map((number) => {
      const note = retired.includes(number) ? "A version that is retired." : "A version that is none.";
      return { id: `/version-${number}`, rule: "version", bytes: withNumber(frame, part, step, number), note };
    });
  }

  #bodies(family: string, message: VectorMessage): readonly DamagedFrame[] {
    const { examples, version } = this.#source;
    const [example] = examples.ofMessage(family, message.name);
    const frame = example && encoded(this.#source, family, example.value);
    if (example === undefined || frame === undefined) return [];
    const intact = { family, value: example.value, frame };
    const parts = this.#partsToDamage(message, intact);
    const withParts = (damage: typeof damagedFrames) =>
      parts.flatMap(({ whole, part }) => damage(whole.frame, part, version).map((one) => ({ ...one, whole, part })));
    const [damaged, tooWide] = [withParts(damagedFrames).filter(isFirst()), withParts(tooWideFrames)];
    const misread = [...tooWide, ...this.#signedCounts(message, example.value)];
    const inside = [
      ...[...damaged, ...tooWide].flatMap((one) => damagedInside(this.#source, one.whole, one.part, one)),
      ...trailingInside(this.#source, intact),
    ];
    const values = [
      ...this.#broken.ofMessage(message, example.value),
      ...deepMessages(this.#source, this.#homes, message, 1),
    ];
    const broken = values.flatMap(({ id, value, note, kind }) => {
      const bytes = encoded(this.#source, family, value)?.bytes;
      const growthMax = kind === "depth" ? longestSampleSize : sampleSizeMax;
      const isLong = bytes === undefined || bytes.length > frame.bytes.length + growthMax;
      return isLong ? [] : [{ id, rule: kind, bytes, note }];
    });
    const longer = Uint8Array.from([...frame.bytes, 0]);
    const trailing = {
      id: "/trailing",
      rule: "trailing" as const,
      bytes: longer,
      note: "A byte after the last field.",
    };
    const dependent = [...this.#unused(message, example.value), ...this.#withoutCase(message, frame)];
    return [
      ...damaged,
      ...broken,
      ...dependent,
      trailing,
      ...misread,
      ...inside,
      ...this.#cutLists(message, example.value),
      ...withParts(withShortLength),
    ].map((one) => ({
      ...one,
      id: `.${message.name}${one.id}`,
    }));
  }

  /** The parts of the example, and those that only another case or another deciding value has. */
  #partsToDamage(
    message: VectorMessage,
    intact: IntactMessage,
  ): readonly { whole: IntactMessage; part: WrittenPart }[] {
    const variations = [this.#cases, this.#decided].flatMap((all) => [...all.ofMessage(message, intact.value)]);
    const others = variations.flatMap(({ id, value }) => {
      const frame = encoded(this.#source, message.family, value);
      return frame === undefined ? [] : [{ family: message.family, value, frame, name: id.split("/").at(-1) }];
    });
    const seen = new Map<string, Set<Step | undefined>>();
    return [{ ...intact, name: "" }, ...others].flatMap((whole) => {
      return whole.frame.parts.slice(headerLength(whole.frame)).flatMap((part) => {
        const key = `${part.kind} ${part.id}`;
        const steps = seen.get(key) ?? new Set();
        if (steps.has(part.step) || !this.#homes.isHome(message, part.owner)) return [];
        seen.set(key, steps.add(part.step));
        // The cases of a `by` share the field's name.
        return [{ whole, part: steps.size === 1 ? part : { ...part, id: `${part.id}(${whole.name})` } }];
      });
    });
  }

  /** A decoder compares a count with the bytes that are left, so only a cut in a later element reaches that element's checks. */
  #cutLists(message: VectorMessage, example: ValueRecord): readonly DamagedFrame[] {
    const { family } = message;
    return this.#several.ofMessage(message, example).flatMap(({ id, value }) => {
      const frame = encoded(this.#source, family, value);
      if (frame === undefined) return [];
      const list = id.slice(0, id.lastIndexOf("/"));
      const elements = frame.parts.filter((part) => part.id.startsWith(`${list}[`));
      const last = elements.at(-1)?.id.slice(0, elements.at(-1)?.id.indexOf("]", list.length));
      return elements
        .filter((part) => part.id.startsWith(`${last}]`))
        .flatMap((part) => {
          const cuts = cut(frame, part).map((one) => ({ ...one, id: `${one.id}-last` }));
          return [...cuts, ...cuts.flatMap((one) => damagedInside(this.#source, { family, value, frame }, part, one))];
        });
    });
  }

  #signedCounts(message: VectorMessage, example: ValueRecord): readonly DamagedFrame[] {
    return this.#emptied.ofMessage(message, example).flatMap(({ id, value }) => {
      const frame = encoded(this.#source, message.family, value);
      const part = frame?.parts.find((one) => one.kind === "count" && one.id === id);
      return frame && part ? withSignBit(frame, part, this.#source.version) : [];
    });
  }

  /** Frames in which a length, count or flag is set although nothing uses it. */
  #unused({ family, parts }: VectorMessage, example: ValueRecord): readonly DamagedFrame[] {
    const { model, version, functions, examples } = this.#source;
    const computed = parts.filter(({ role }) => role?.kind === "used");
    if (computed.length === 0) return [];
    // An absent field can need another number in the field that controls its presence.
    const without = parts.flatMap(({ name = "", step }) => {
      if (step.kind !== "optional") return step.kind === "list" && !step.key ? [{ ...example, [name]: [] }] : [];
      const absent = { ...example, [name]: undefined };
      const decider = parts.find((one) => step.by.kind === "part" && one.name === step.by.part && isField(one));
      const base = decider && baseOf(decider.step, version);
      if (base?.kind !== "number") return [absent];
      const values = base.names?.map((one) => one.name) ?? [0, 1, 2];
      return values.map((value) => ({ ...absent, [decider?.name ?? ""]: examples.given(base, value) }));
    });
    const frames = [example, ...without].flatMap((value) => encoded(this.#source, family, value) ?? []);
    return computed.flatMap(({ name, step }) => {
      const damaged = frames.flatMap((frame) => {
        const part = frame.parts.find(({ kind, id }) => kind === "used" && id === `.${name}`);
        const bytes = part && withLastBit(frame, part, baseOf(step, version));
        const problem = bytes && readFrame(bytes, model, family, functions).problem;
        return bytes && problem?.path.endsWith(`.${name}`) ? [bytes] : [];
      });
      const note = "Nothing uses this number, and it is not the one that encoders write then.";
      return damaged.slice(0, 1).map((bytes) => ({ id: `.${name}/unused`, rule: "unused" as const, bytes, note }));
    });
  }

  /** Frames in which a field has a number for which a later field has no case. */
  #withoutCase({ parts }: VectorMessage, frame: WrittenFrame): readonly DamagedFrame[] {
    return parts.flatMap(({ name, step }) => {
      const choice = step.kind === "optional" ? step.step : step;
      if (choice.kind !== "choice" || choice.by.kind !== "part" || choice.otherwise !== undefined) return [];
      const decider = `.${deciderText(choice.by)}`;
      const part = frame.parts.find(({ id }) => id === decider);
      const number = part?.step && baseOf(part.step, this.#source.version);
      if (part === undefined || number?.kind !== "number" || fixedBits(number) === undefined) return [];
      const taken = choice.cases.flatMap(({ is, ranges = [] }) => [...is.map(Number), ...ranges.map(({ max }) => max)]);
      const tag = unusedTag(taken, number);
      if (tag === undefined) return [];
      const note = `No case has the number ${tag}.`;
      return [{ id: `.${name}/case`, rule: "case" as const, bytes: withNumber(frame, part, number, tag), note }];
    });
  }

  /** Returns `undefined` if the frame is valid after all, or breaks another rule too. */
  #vector(family: string, { id, rule, bytes, note }: DamagedFrame): RefusedVector | undefined {
    const { model, functions, version } = this.#source;
    const { problem, hasHiddenProblem } = readFrame(bytes, model, family, functions);
    if (problem?.code !== refusalRules[rule] || hasHiddenProblem) return undefined;
    const { code, path, offset } = problem;
    const frame = { id: family + id, family, version: version.number, hex: hexOf(bytes) };
    return { ...frame, code, path, offset, rule, note };
  }
}

/** The number of parts up to the tag, which belong to all messages; without a tag, of magic and version. */
function headerLength({ parts }: WrittenFrame): number {
  const tag = parts.findIndex(({ kind, id }) => kind === "tag" && id === "");
  return tag === -1 ? parts.filter(({ kind }) => kind === "magic" || kind === "version").length : tag + 1;
}

/** Try one kind of invalid UTF-8 per string, and all kinds on one string per message. */
function isFirst(): (frame: DamagedFrame) => boolean {
  const seen = new Set<string>();
  return ({ id }) => {
    const way = id.slice(id.lastIndexOf("/"));
    if (!way.startsWith("/utf8-")) return true;
    if (seen.has(way)) return false;
    seen.add(way);
    return true;
  };
}
