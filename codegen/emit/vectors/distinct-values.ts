/** Lists and maps whose entries differ and are not sorted. Equal entries would hide a codec that reverses, sorts or shares them. */
import { isDeepStrictEqual } from "node:util";
import { isList, isRecord, type Value, type ValueRecord } from "../../interpret/value.ts";
import { type AcceptedValues, acceptedValues, isAcceptedText } from "../../model/accepted-values.ts";
import { baseOf, checksOf } from "../../model/measure.ts";
import type { BytesStep, ListStep, NumberStep, Part, Step } from "../../model/model.ts";
import { physicalOf } from "../../model/scaling.ts";
import { addressSamples, sampleSizeMax } from "./sample-values.ts";
import type { ValueSite } from "./variations.ts";
import { contentOf, isField, type VectorSource } from "./vector-source.ts";

/** Entries of different shapes: a full one, one with absent, null or empty parts, and one with longer lists. */
export function mixedEntries(source: VectorSource, list: ListStep, distinct: readonly Value[]): Value[] {
  const variants = new Variants(source);
  return distinct.slice(0, 1).flatMap((entries) => {
    const pairs = Object.entries(entries as ValueRecord) as [string, Value][];
    const mixed = pairs.map(([key, item], position): [string, Value] => {
      if (position === 1) return [key, variants.emptied(list.item, item)];
      return [key, position === 2 && isList(item) ? [...item, ...item] : item];
    });
    if (isDeepStrictEqual(mixed, pairs)) return [];
    return [isList(entries) ? mixed.map(([, item]) => item) : Object.fromEntries(mixed)];
  });
}

/** Messages in which neighbouring fields of one type differ, so that a codec cannot swap them unnoticed. */
export function distinctFields(source: VectorSource, parts: readonly Part[], example: ValueRecord): ValueRecord[] {
  const variants = new Variants(source);
  const fields = parts.filter(isField);
  const hasEqual = ({ name = "" }: Part) =>
    fields.some((other) => other.name !== name && isDeepStrictEqual(example[other.name ?? ""], example[name]));
  const changed = fields
    .filter(hasEqual)
    .reduce((value, field, position) => variants.ofFields([field], value, position % 3), example);
  return isDeepStrictEqual(changed, example) ? [] : [changed];
}

/** Whether the number before a value can stand for null. */
export function canBeNull(step: Step, source: VectorSource): boolean {
  const base = baseOf(step, source.version);
  if (base.kind === "optional") return canBeNull(base.step, source);
  if (base.kind === "number") return base.null !== undefined;
  if (base.kind !== "bytes" && base.kind !== "list" && base.kind !== "scope") return false;
  return base.extent.kind === "prefix" && base.extent.null !== undefined;
}

/**
 * Candidates for a list or map, the best first. A changed field can make an entry invalid, if other fields depend on it. So the
 * later candidates change one field each.
 */
export function distinctEntries(source: VectorSource, list: ListStep, site: ValueSite, sizes: AcceptedValues): Value[] {
  const { extent } = sizes;
  if (extent === undefined || extent.max < 2n || extent.min > sampleSizeMax) return [];
  const count = extent.max === 2n ? 2 : Math.max(3, Number(extent.min));
  const given = isList(site.value) ? site.value[0] : isRecord(site.value) ? Object.values(site.value)[0] : undefined;
  const example = given ?? source.examples.ofStep(list.item, site.message.family, site.outer);
  if (example === undefined || example === null) return [];
  // Two entries are the highest and the lowest, which is not ascending.
  const ranks = Array.from({ length: count }, (_, position) => (position + (count === 2 ? 1 : 0)) % 3);
  const variants = new Variants(source);
  const content = contentOf(list.item, source.version);
  const fields = content.kind === "sequence" ? content.parts.filter(isField) : [];
  const candidates = [
    ranks.map((rank) => variants.of(list.item, example, rank)),
    ...fields.map((field) => ranks.map((rank) => variants.ofFields([field], example as ValueRecord, rank))),
  ].filter((items) => items.some((item) => !isDeepStrictEqual(item, items[0])));
  if (list.key === undefined) return candidates;
  const keyExample = isRecord(site.value) ? Object.keys(site.value)[0] : undefined;
  const keys = ranks.map((rank) => variants.of(list.key as Step, keyExample ?? "", rank));
  if (new Set(keys).size < count) return [];
  return candidates.map((items) => Object.fromEntries(items.map((item, position) => [keys[position], item])));
}

/** Changes every part of an example. The ranks 0, 1 and 2 give a middle, a high and a low value. */
class Variants {
  readonly #source: VectorSource;

  constructor(source: VectorSource) {
    this.#source = source;
  }

  of(step: Step, example: Value, rank: number): Value {
    if (example === null) return example;
    const { version } = this.#source;
    const content = contentOf(step, version);
    if (content.kind === "sequence" && isRecord(example)) return this.ofFields(content.parts, example, rank);
    if (content.kind === "choice" && isRecord(example)) {
      const chosen = content.cases.find(
        (one) => one.step.kind === "sequence" && one.step.type?.name === example["type"],
      );
      return chosen === undefined ? example : this.of(chosen.step, example, rank);
    }
    if (content.kind === "list") {
      if (isList(example)) return example.map((item) => this.of(content.item, item, rank));
      const entries = isRecord(example) ? Object.entries(example) : [];
      return Object.fromEntries(entries.map(([key, item]) => [key, this.of(content.item, item as Value, rank)]));
    }
    const accepted = acceptedValues(content, version, () => undefined, checksOf(step, version));
    const [low, middle = low, high = middle] = ascending(content, example, accepted);
    return [middle, high, low][rank] ?? example;
  }

  /** The example without all that its type lets it lack. */
  emptied(step: Step, example: Value): Value {
    const { version } = this.#source;
    const content = contentOf(step, version);
    if (canBeNull(step, this.#source)) return null;
    if (content.kind === "list") {
      const mayBeEmpty = acceptedValues(content, version, () => undefined, checksOf(step, version)).extent?.min === 0n;
      return mayBeEmpty ? (content.key === undefined ? [] : {}) : example;
    }
    if (content.kind !== "sequence" || !isRecord(example)) return example;
    const changed = content.parts.filter(isField).map(({ name = "", step: field }) => {
      const value = example[name];
      const isAbsent = value === undefined || baseOf(field, version).kind === "optional";
      return [name, isAbsent ? undefined : this.emptied(field, value)] as const;
    });
    return { ...example, ...Object.fromEntries(changed) };
  }

  ofFields(parts: readonly Part[], example: ValueRecord, rank: number): ValueRecord {
    const changed = parts.filter(isField).flatMap(({ name = "", step }) => {
      const value = example[name];
      return value === undefined ? [] : [[name, this.of(step, value, rank)] as const];
    });
    return { ...example, ...Object.fromEntries(changed) };
  }
}

/** Up to three accepted values of a step without parts. */
function ascending(step: Step, example: Value, accepted: AcceptedValues): readonly Value[] {
  if (step.kind === "number") return numbers(step, accepted);
  if (step.kind === "float") return [1.5, 2.5, 3.5];
  return step.kind === "bytes" ? textsOrBytes(step, example, accepted) : [];
}

function numbers({ value, names = [], scaling }: NumberStep, { extent, not }: AcceptedValues): readonly Value[] {
  if (value === "boolean") return [false, true];
  if (value === "name") return names.map(({ name }) => name);
  if (extent === undefined) return [];
  const wanted = extent.max < 3n ? extent.max - 2n : 1n;
  const first = wanted > extent.min ? wanted : extent.min;
  const raw = [0n, 1n, 2n, 3n]
    .map((more) => first + more)
    .filter((one) => one <= extent.max && !not.includes(`${one}`));
  if (scaling !== undefined) return raw.map((one) => physicalOf(Number(one), scaling));
  return value === "bigint" ? raw : raw.map(Number);
}

/** They keep the example's length, which another field may state. */
function textsOrBytes({ form }: BytesStep, example: Value, accepted: AcceptedValues): readonly Value[] {
  if (form === "bytes") return [1, 2, 3].map((byte) => new Uint8Array((example as Uint8Array).length || 1).fill(byte));
  if (form !== "utf8") return [addressSamples[form].zeros, addressSamples[form].order, addressSamples[form].ones];
  const start = [...String(example)].slice(0, -1).join("");
  const triples = ["abc", "ABC", "123"].map((endings) => Array.from(endings, (ending) => start + ending));
  return triples.find((texts) => texts.every((text) => isAcceptedText(text, accepted))) ?? [];
}
