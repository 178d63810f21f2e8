import { isDeepStrictEqual } from "node:util";
import type { OwnFunctions } from "../../interpret/functions.ts";
import { readFrame } from "../../interpret/read-frame.ts";
import { isList, isRecord, jsonOfValue, type Value, type ValueRecord } from "../../interpret/value.ts";
import { type AcceptedValues, acceptedValues } from "../../model/accepted-values.ts";
import { encodeText } from "../../model/encodings.ts";
import { endsAtZero } from "../../model/measure.ts";
import type { BytesStep, Model, Step, VersionModel } from "../../model/model.ts";
import { outside } from "./broken-values.ts";
import { exampleFrame } from "./example-frame.ts";
import type { RefusalRule } from "./refusal-rules.ts";
import { bytesOfSize, longestSampleSize, sampleSizeMax } from "./sample-values.ts";
import { TypeHomes } from "./type-homes.ts";
import { type ValueSite, type Variation, Variations } from "./variations.ts";
import { contentOf, encoded, numberIn, type VectorSource, vectorSource } from "./vector-source.ts";

/** A message that encoders must refuse, in the form in which JSON has it. */
export interface UnencodableVector {
  /** `client.Query.payload/length-above` */
  readonly id: string;
  readonly family: string;
  readonly version: number;
  readonly message: unknown;
  readonly rule: RefusalRule | "terminator";
  readonly note: string;
}

type Misfit = Variation<UnencodableVector["rule"]>;

/** Messages of one version in which one value breaks a constraint, or does not fit its place on the wire. */
export function unencodableVectors(
  model: Model,
  version: VersionModel,
  functions: OwnFunctions = {},
): readonly UnencodableVector[] {
  const source = vectorSource(model, version, functions);
  const longKinds = new Set<string>();
  const variations = new Variations(source, new TypeHomes(source), (site) => misfits(site, source, longKinds));
  return [...source.families.values()].flat().flatMap((message) => {
    const { family, name } = message;
    const example = exampleFrame(source, message);
    if ("problem" in example) return [];
    return variations
      .ofMessage(message, example.value)
      .filter(({ value }) => !isEncodable(source, family, value))
      .map(({ id, value, kind: rule, note }) => {
        return {
          id: `${family}.${name}${id}`,
          family,
          version: version.number,
          message: jsonOfValue(value),
          rule,
          note,
        };
      });
  });
}

function isEncodable(source: VectorSource, family: string, value: ValueRecord): boolean {
  const bytes = encoded(source, family, value)?.bytes;
  const read = bytes && readFrame(bytes, source.model, family, source.functions, true).value;
  return read !== undefined && isDeepStrictEqual(jsonOfValue(read), jsonOfValue(value));
}

function misfits(site: ValueSite, { version }: VectorSource, longKinds: Set<string>): readonly Misfit[] {
  const base = contentOf(site.step, version);
  const accepted = acceptedValues(base, version, numberIn(site.parts, version), site.checks);
  const { extent, encoding } = accepted;
  const least = extent === undefined || (base.kind !== "number" && extent.min === 0n) ? 0n : extent.min - 1n;
  const wider: AcceptedValues = {
    extent: extent && { min: least, max: extent.max + 1n },
    not: [],
    patterns: [],
    ...(encoding && { encoding }),
  };
  const isSmall = ({ value }: Misfit) => JSON.stringify(jsonOfValue(value ?? null)).length <= sampleJsonMax;
  return [
    ...[...outside(site, base, accepted, wider), ...overfullMap(base, site.value, accepted)].filter(isSmall),
    ...(base.kind === "bytes" ? foreignContent(base, site.value) : []),
    ...(extent?.max === BigInt(longestSampleSize) ? beyondTwoBytes(base, site.value, longKinds) : []),
  ];
}

function overfullMap(base: Step, value: Value, { extent }: AcceptedValues): readonly Misfit[] {
  const entries = base.kind === "list" && isRecord(value) ? Object.entries(value) : [];
  const [key, item] = entries[0] ?? [];
  if (extent === undefined || key === undefined || entries.length > extent.max || extent.max >= sampleSizeMax)
    return [];
  const more = Array.from({ length: Number(extent.max) + 1 }, (_, index) => [`${key}${index}`, item]);
  return [
    { id: "/count-above", value: Object.fromEntries(more), kind: "count", note: `The largest is ${extent.max}.` },
  ];
}

/** A text with a character that its encoding lacks, or that would end it. */
function foreignContent(step: BytesStep, example: Value): readonly Misfit[] {
  if (step.form !== "utf8" || typeof example !== "string") return [];
  const terminator = step.extent.kind === "stop" ? step.extent.byte : endsAtZero(step) ? 0 : undefined;
  const withFirst = (character: string) => character + [...example].slice(1).join("");
  const found: Misfit[] = [];
  if (terminator !== undefined && terminator < 0x80) {
    const value = withFirst(String.fromCharCode(terminator));
    found.push({ id: "/terminator", value, kind: "terminator", note: "The text has the byte that ends it." });
  }
  if (encodeText("中", step.encoding) === undefined) {
    const note = `${step.encoding} lacks the first character.`;
    found.push({ id: "/encoding", value: withFirst("中"), kind: "encoding", note });
  }
  return found;
}

/** A value whose length would wrap to zero in two bytes. A version has only one of each kind, to keep its file small. */
function beyondTwoBytes(base: Step, example: Value, longKinds: Set<string>): readonly Misfit[] {
  const size = longestSampleSize + 1;
  const kind = base.kind === "bytes" ? base.form : base.kind;
  const [first] = isList(example) ? example : [];
  if (longKinds.has(kind) || (base.kind !== "bytes" && typeof first !== "number")) return [];
  longKinds.add(kind);
  const note = `The largest is ${longestSampleSize}.`;
  if (base.kind !== "bytes") return [{ id: "/count-above", value: Array(size).fill(1), kind: "count", note }];
  return [
    { id: "/length-above", value: kind === "bytes" ? bytesOfSize(size) : "a".repeat(size), kind: "length", note },
  ];
}

/** Characters of a value's JSON. It allows 256 small structs, which overflow a count of one byte. */
const sampleJsonMax = 4 * sampleSizeMax;
