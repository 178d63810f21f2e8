import { isList, isRecord, type Value } from "../../interpret/value.ts";
import { type AcceptedValues, acceptedValues, isAcceptedText } from "../../model/accepted-values.ts";
import { usesOfField } from "../../model/field-uses.ts";
import { fixedBits, leastBits } from "../../model/measure.ts";
import type { BytesStep, ChoiceStep, Extent, ListStep, NumberStep, Step } from "../../model/model.ts";
import { physicalOf } from "../../model/scaling.ts";
import { unusedTag } from "../../model/unused-tag.ts";
import { canBeNull, distinctEntries, mixedEntries } from "./distinct-values.ts";
import {
  addressSamples,
  bytesOfSize,
  bytesSamples,
  floatSamples,
  integerSamples,
  longestSampleSize,
  sampleSizeMax,
  signBitCount,
  sizeSamples,
  textOfSize,
  textSamples,
} from "./sample-values.ts";
import type { ValueSite, ValuesHere, Variation } from "./variations.ts";
import { contentOf, numberIn, type VectorSource } from "./vector-source.ts";

/** Valid values of one place, besides its example, with which implementations should be tested. */
export function goldenValues(source: VectorSource): ValuesHere<"golden"> {
  const values = new GoldenValues(source);
  return (site) => values.at(site);
}

/** The numbers, names and flags at which later fields change their type or their presence. */
export function decidingValues(source: VectorSource): ValuesHere<"golden"> {
  const values = new GoldenValues(source);
  return (site) => {
    const base = contentOf(site.step, source.version);
    if (base.kind !== "number" || site.name === undefined) return [];
    if (base.value !== "number") return values.at(site);
    const { decisive } = usesOfField(site.name, site.parts, source.version);
    const { extent, not } = acceptedValues(base, source.version, () => undefined, site.checks);
    const isAccepted = (number: number) =>
      extent !== undefined && number >= extent.min && number <= extent.max && !not.includes(String(number));
    return decisive
      .map(Number)
      .filter(isAccepted)
      .map((number) => golden(String(number), number, "Decides on a later field."));
  };
}

type Golden = Variation<"golden">;

class GoldenValues {
  readonly #source: VectorSource;
  /** The types for which the longest value of a two-byte prefix was already used. */
  readonly #longest = new Set<"string" | "bytes" | "list">();

  constructor(source: VectorSource) {
    this.#source = source;
  }

  at(site: ValueSite): readonly Golden[] {
    const absent = site.isOptional ? [golden("absent", undefined, "Absent.")] : [];
    const base = contentOf(site.step, this.#source.version);
    const isNullable = base.kind === "number" ? base.null !== undefined : canBeNull(site.step, this.#source);
    return [
      ...absent,
      ...(isNullable ? [golden("null", null, "Null.")] : []),
      ...this.#present(site),
      ...invalidCases(base),
    ];
  }

  #present(site: ValueSite): readonly Golden[] {
    const base = contentOf(site.step, this.#source.version);
    switch (base.kind) {
      case "number":
        if (base.value === "boolean") return [golden("true", true, "Set."), golden("false", false, "Not set.")];
        if (base.value === "name") return this.#enumValues(base);
        return integerSamples(base.value === "bigint", this.#accepted(site)).map((sample) => {
          if (base.scaling === undefined) return ofSample(sample);
          const value = physicalOf(Number(sample.value), base.scaling);
          return golden(sample.name, value, `The raw number is ${sample.value}. ${sample.note}`);
        });
      case "float":
        return floatSamples(base.bits)
          .filter(({ value }) => Number.isFinite(value) || !this.#accepted(site).finite)
          .map(ofSample);
      case "bytes":
        return this.#bytes(base, site);
      case "choice":
        return this.#cases(base, site);
      case "list":
        return [
          ...(base.key === undefined ? this.#lists(base, site) : this.#maps(base.key, site)),
          ...this.#unequalEntries(base, site),
        ];
      case "padding":
        return [golden("kept", Uint8Array.of(0xff), "Padding that is not zero is kept.")];
      case "held":
        return this.#source.examples.nestedMessages(site.message.family).map((message) => {
          return golden(String(message["type"]), message, `${String(message["type"])} inside.`);
        });
      default:
        return [];
    }
  }

  #accepted({ step, checks, parts }: ValueSite): AcceptedValues {
    const { version } = this.#source;
    return acceptedValues(contentOf(step, version), version, numberIn(parts, version), checks);
  }

  #bytes(base: BytesStep, site: ValueSite): readonly Golden[] {
    const { form, extent, fill } = base;
    if (form !== "bytes" && form !== "utf8") return addresses(addressSamples[form]);
    if (form === "bytes" && extent.kind === "fixed" && fill === undefined) {
      return [
        golden("zeros", new Uint8Array(extent.count), "Zeros."),
        golden("ones", new Uint8Array(extent.count).fill(0xff), "Every bit is set."),
      ];
    }
    const accepted = this.#accepted(site);
    const samples =
      form === "utf8"
        ? textSamples(accepted, String(site.value), prefixSize(extent))
        : bytesSamples(accepted, prefixSize(extent));
    return [...samples.map(ofSample), ...this.#atPrefixEnd(base, site, accepted)];
  }

  /** The longest value that a two-byte length allows. It is used only once per version, to keep the files small. */
  #atPrefixEnd({ form, extent }: BytesStep, site: ValueSite, accepted: AcceptedValues): readonly Golden[] {
    const kind = form === "bytes" ? "bytes" : "string";
    const isReachable = accepted.extent !== undefined && accepted.extent.max === BigInt(longestSampleSize);
    if (prefixSize(extent) !== 2 || !isReachable || this.#longest.has(kind)) return [];
    const value =
      kind === "bytes" ? bytesOfSize(longestSampleSize) : textOfSize(longestSampleSize, String(site.value), accepted);
    if (value === undefined) return [];
    this.#longest.add(kind);
    return [golden("longest", value, `The longest, ${longestSampleSize}: every bit of the length is set.`)];
  }

  #enumValues(step: NumberStep): readonly Golden[] {
    const names = step.names ?? [];
    const named = names.map(({ name }) => golden(name, name, `The value ${name}.`));
    const numbers = names.map(({ number }) => number);
    const unknown = step.keepsUnknown === true ? unusedTag(numbers, step) : undefined;
    if (unknown === undefined) return named;
    return [...named, golden("unknown", { unknown }, "A value that is not listed is kept.")];
  }

  #cases(union: ChoiceStep, { message, outer }: ValueSite): readonly Golden[] {
    const cases = union.cases.flatMap(({ step }) => {
      const name = step.kind === "sequence" ? step.type?.name : undefined;
      const value = name === undefined ? undefined : this.#source.examples.ofCase(union, name, message.family, outer);
      return name === undefined || value === undefined ? [] : [golden(name, value, `The case ${name}.`)];
    });
    if (union.keepsUnknown !== true || union.by.kind !== "prefix" || union.by.tag.kind !== "number") return cases;
    const unknown = unusedTag(
      union.cases.map(({ is }) => Number(is[0])),
      union.by.tag,
    );
    if (unknown === undefined) return cases;
    const value = { unknown, bytes: Uint8Array.of(1, 2, 3) };
    return [...cases, golden("unknown", value, "A case that is not listed is kept.")];
  }

  #unequalEntries(list: ListStep, site: ValueSite): readonly Golden[] {
    const distinct = distinctEntries(this.#source, list, site, this.#accepted(site));
    return [
      ...distinct.map((value) => golden("distinct", value, "The entries differ, and are not sorted.")),
      ...mixedEntries(this.#source, list, distinct).map((value) =>
        golden("mixed", value, "The entries differ in shape."),
      ),
    ];
  }

  #lists({ extent: end, item }: ListStep, site: ValueSite): readonly Golden[] {
    const { extent } = this.#accepted(site);
    if (extent === undefined) return [];
    const elements = this.#elements(item, site);
    const ofCount = (count: number) =>
      Array.from({ length: count }, (_, index) => elements[index % elements.length] ?? 0);
    const several = Math.max(3, elements.length);
    const isSeveral = extent.min <= several && extent.max >= several;
    const counts = sizeSamples(extent, prefixSize(end)).filter(({ value: count }) => {
      return (
        count === 0 || (elements.length > 0 && (count * leastBits(item, this.#source.version)) / 8 <= sampleSizeMax)
      );
    });
    return [
      ...counts.map((sample) => golden(sample.name, ofCount(sample.value), sample.note)),
      ...(isSeveral && elements.length > 0 ? [golden("several", ofCount(several), `${several} elements.`)] : []),
      ...(elements.length > 0 && this.#takesSignBit(end, item, extent)
        ? [golden(String(signBitCount), ofCount(signBitCount), "The sign bit of the count is set.")]
        : []),
    ];
  }

  /** Whether this is the one list of the version that is so long. Only small numbers keep the files small enough. */
  #takesSignBit(end: Extent, item: Step, { min, max }: NonNullable<AcceptedValues["extent"]>): boolean {
    const content = contentOf(item, this.#source.version);
    const isSmall = content.kind === "number" && content.value === "number" && (fixedBits(content) ?? 64) <= 16;
    if (prefixSize(end) !== 2 || !isSmall || min > signBitCount || max < signBitCount) return false;
    if (this.#longest.has("list")) return false;
    this.#longest.add("list");
    return true;
  }

  /** Different elements for a list. The first one is that of the example. */
  #elements(step: Step, list: ValueSite): readonly Value[] {
    const base = contentOf(step, this.#source.version);
    if (base.kind === "held") return this.#source.examples.nestedMessages(list.message.family);
    const given = isList(list.value) ? list.value : [];
    const first = given[0] ?? this.#source.examples.ofStep(step, list.message.family, list.outer);
    if (first === undefined) return [];
    const isNamed = (base.kind === "number" && base.value === "name") || base.kind === "choice";
    if (!isNamed) return given.length === 0 ? [first] : given;
    const others = this.#present({ ...list, step, checks: [], value: first });
    return [first, ...others.flatMap(({ value }) => value ?? [])];
  }

  #maps(keyStep: Step, site: ValueSite): readonly Golden[] {
    const { value } = site;
    const { extent } = this.#accepted(site);
    const entries = isRecord(value) ? Object.entries(value) : [];
    const [first] = entries;
    if (extent === undefined) return [];
    const empty = extent.min === 0n ? [golden("empty", {}, "Empty.")] : [];
    if (first === undefined) return empty;
    const [key, item] = first;
    const one = extent.min <= 1n ? [golden("one", Object.fromEntries([first]), "One entry.")] : [];
    const { version } = this.#source;
    const keyType = acceptedValues(keyStep, version, () => undefined);
    const special = isAcceptedText(PROTO, keyType) ? [Object.fromEntries([[PROTO, item], ...entries.slice(1)])] : [];
    const few = [...empty, ...one, ...special.map((map) => golden("proto", map, "A key like any other."))];
    const keys = ["b", "a", "C", key + key].filter(
      (candidate) => candidate !== key && isAcceptedText(candidate, keyType),
    );
    const several = Object.fromEntries([first, ...keys.map((other) => [other, item] as const)]);
    const count = Object.keys(several).length;
    if (count < 2 || count < extent.min || count > extent.max) return few;
    return [...few, golden("several", several, "Several entries, written in this order.")];
  }
}

/**
 * Bytes that may be invalid for each case. Among candidates with the same name, the first that reads back as bytes becomes
 * a vector.
 */
function invalidCases(step: Step): readonly Golden[] {
  if (step.kind !== "choice" || !step.keepsInvalid) return [];
  return step.cases.flatMap(({ is: [tag = 0] }) =>
    [1, 0, 17].map((size) => {
      const value = { unknown: tag, bytes: new Uint8Array(size).fill(0xff) };
      return golden(`invalid-${tag}-${size < 2 ? "short" : "long"}`, value, "A case with invalid bytes is kept.");
    }),
  );
}

function ofSample({ name, value, note }: { name: string; value: Value; note: string }): Golden {
  return golden(name, value, note);
}

function golden(name: string, value: Value | undefined, note: string): Golden {
  return { id: `/${name}`, value, note, kind: "golden" };
}

/** The size of the number before a text, bytes or a list; 0 if there is none. */
function prefixSize(extent: Extent): number {
  return extent.kind === "prefix" ? extent.number.bits / 8 : 0;
}

function addresses({ zeros, ones, order }: Readonly<Record<"zeros" | "ones" | "order", string>>): readonly Golden[] {
  return [
    golden("zeros", zeros, "Every bit is clear."),
    golden("ones", ones, "Every bit is set."),
    golden("order", order, "The bytes are as they are written."),
  ];
}

/** In JavaScript, an assignment to this key sets the prototype. */
const PROTO = "__proto__";
