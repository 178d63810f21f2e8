/**
 * Tests that the files of vectors cannot hold: what an encoder makes of a message that no decoder gives, and what a version does
 * with the parts of other versions. The latter change with each new version, and the vectors of a frozen version must not.
 */
import { isDeepStrictEqual } from "node:util";
import { withNumber } from "../../codegen/emit/vectors/damaged-frames.ts";
import { exampleFrame } from "../../codegen/emit/vectors/example-frame.ts";
import type { RefusedVector } from "../../codegen/emit/vectors/refused-vectors.ts";
import { encoded, type VectorMessage, type VectorSource } from "../../codegen/emit/vectors/vector-source.ts";
import { encoderRules, isEncoded } from "../../codegen/emit/vectors/written-frames.ts";
import { ExampleValues } from "../../codegen/interpret/example-values.ts";
import { readFrame, wireNumber } from "../../codegen/interpret/read-frame.ts";
import { hexOf, isList, isRecord, jsonOfValue, type Value, type ValueRecord } from "../../codegen/interpret/value.ts";
import { versionPartOf } from "../../codegen/model/header-version.ts";
import { baseOf, fieldsOf, isProperty, typeNamed } from "../../codegen/model/measure.ts";
import type { Part, Step } from "../../codegen/model/model.ts";
import { physicalOf, rawOf } from "../../codegen/model/scaling.ts";
import { serviceOf } from "../../codegen/model/service-model.ts";
import { fallbackOf, frameSizeMax, substitutesIn } from "../../codegen/plan/encoder-rules.ts";
import { enumNameOf } from "../../codegen/plan/type-names.ts";

/** A message for an encoder. It has no JSON of its own in its version, so it is given as an example with one change. */
export interface EditedExample {
  readonly id: string;
  readonly family: string;
  readonly version: number;
  readonly note: string;
  /** The changed message, as vectors have it. */
  readonly message: unknown;
  /** Absent if the encoder must refuse the message. */
  readonly hex?: string;
  readonly edit: Edit;
}

export interface Edit {
  readonly example: ValueRecord;
  /** The version of which it is an example. */
  readonly version: number;
  /** Empty if the example stays as it is. */
  readonly path: Path;
  readonly value?: Value | undefined;
}

type Path = readonly string[];

/** A place in an example. */
interface Site {
  readonly path: Path;
  readonly step: Step;
  readonly value: Value | undefined;
  /** Absent for the element of a list. */
  readonly field?: { readonly part: Part; readonly siblings: readonly Part[] };
}

/** An encoder gets `value`, and must write `written`. Without that it must refuse. */
interface Change {
  readonly name: string;
  readonly note: string;
  readonly value?: Value;
  readonly written?: Value;
}

/** The tests for the encoders of one version. `others` are the other versions. A service has rules of its own. */
export function editedExamples(source: VectorSource, others: readonly VectorSource[]): readonly EditedExample[] {
  if (serviceOf(source.model) !== undefined) return [];
  const version = source.version.number;
  const seen = new Set<Step>();
  let needsLargeFrame = others.every((other) => other.version.number < version);
  const own = examplesOf(source).flatMap(({ message: { family, name, parts }, value: example, frame }) => {
    const testsOf = ({ path }: Site, { name: change, note, value, written }: Change): EditedExample[] => {
      const id = `${family}.${name}.${path.join(".")}/${change}`;
      const message = jsonOfValue(withValue(example, path, value));
      const test = { id, family, version, note, message, edit: { example, version, path, value } };
      if (written === undefined) return [test];
      // Other fields can depend on the changed one.
      const expected = withValue(example, path, written);
      const bytes = validFrame(source, family, expected);
      const isWritten = bytes !== undefined && isEncoded(encoderRules(source.model, source.version), bytes, expected);
      return isWritten ? [{ ...test, hex: hexOf(bytes) }] : [];
    };
    return sitesIn(parts, example, [], source, seen).flatMap((site) => {
      const large = needsLargeFrame ? tooLarge(site, source, family, example, frame.bytes.length) : [];
      needsLargeFrame &&= large.length === 0;
      const changes = [leftOut(site, source), lackingField(site, source, family), lackingValues(site, source)];
      return [...changes.flat(), ...betweenSteps(site, source), ...large].flatMap((one) => testsOf(site, one));
    });
  });
  const foreign = foreignExamples(source, others).map(({ message: { family, name }, value, other }) => {
    const edit = { example: value, version: other.version.number, path: [] };
    const id = `${family}.${name}/${OTHER_VERSION}`;
    return { id, family, version, note: "This version lacks the message.", message: jsonOfValue(value), edit };
  });
  return [...own, ...foreign];
}

/** Frames that would be valid, but their version lacks their message. */
export function foreignFrames(source: VectorSource, others: readonly VectorSource[]): readonly RefusedVector[] {
  const { model, version, functions } = source;
  const step = versionPartOf(version)?.step;
  return foreignExamples(source, others).flatMap(({ message: { family, name }, frame }) => {
    const part = frame.parts.find(({ kind }) => kind === "version");
    if (part === undefined || step?.kind !== "number") return [];
    const bytes = withNumber(frame, part, step, wireNumber(version) ?? version.number);
    const { problem, hasHiddenProblem } = readFrame(bytes, model, family, functions);
    if (problem?.code !== "ERR_WIRE_UNKNOWN_DISCRIMINATOR" || hasHiddenProblem) return [];
    const { code, path, offset } = problem;
    const test = { id: `${family}.${name}/${OTHER_VERSION}`, family, version: version.number, hex: hexOf(bytes) };
    return [{ ...test, code, path, offset, rule: "tag", note: "This version lacks the message." }];
  });
}

/** A copy of a message, or of its JSON, with another value at a path. */
export function withValue<Whole>(whole: Whole, [key, ...rest]: Path, value: unknown): Whole {
  if (key === undefined) return whole;
  const inner = rest.length === 0 ? value : withValue(Reflect.get(Object(whole), key), rest, value);
  return (Array.isArray(whole) ? whole.with(Number(key), inner) : { ...whole, [key]: inner }) as Whole;
}

function examplesOf(source: VectorSource, isWanted = (_: VectorMessage) => true) {
  return [...source.families.values()]
    .flat()
    .filter(isWanted)
    .flatMap((message) => {
      const example = exampleFrame(source, message);
      return "problem" in example ? [] : [{ ...example, message }];
    });
}

/** The examples of the messages that a version lacks in a family that it has. */
function foreignExamples({ families }: VectorSource, others: readonly VectorSource[]) {
  const isLacking = ({ family, name }: VectorMessage) =>
    families.get(family)?.every((one) => one.name !== name) === true;
  const all = others.flatMap((other) => examplesOf(other, isLacking).map((example) => ({ ...example, other })));
  return [...new Map(all.map((one) => [`${one.message.family}.${one.message.name}`, one])).values()];
}

/** The fields of a value, also in its structs and in the first elements of its lists. A shared struct is visited once. */
function sitesIn(parts: readonly Part[], owner: ValueRecord, at: Path, source: VectorSource, seen: Set<Step>): Site[] {
  const inside = ({ path, step, value }: Site): Site[] => {
    const base = baseOf(step, source.version);
    if (base.kind === "optional" || base.kind === "scope") return inside({ path, step: base.step, value });
    if (base.kind === "list" && isList(value) && value.length > 0) {
      const element = { path: [...path, "0"], step: base.item, value: value[0] };
      return [element, ...inside(element)];
    }
    if (base.kind !== "sequence" || !isRecord(value) || seen.has(base)) return [];
    return sitesIn(fieldsOf(base), value, path, source, seen.add(base));
  };
  // A field with an earlier form can have another name in the JSON of this version.
  const fields = parts.filter((part) => isProperty(part) && part.earlier === undefined);
  return fields.flatMap((part) => {
    const { name = "", step } = part;
    const site = { path: [...at, name], step, value: owner[name], field: { part, siblings: parts } };
    return [site, ...inside(site)];
  });
}

function leftOut({ field, step }: Site, { examples }: VectorSource): readonly Change[] {
  // The JSON of a version requires a field that has its default only for its removal.
  const fallback = field?.part.removed === undefined ? field && fallbackOf(field.part, field.siblings) : undefined;
  // Only TypeScript has the defaults of chosen types, and the drivers of generated code take a missing option for an absent one.
  if (fallback === undefined || ["lacking", "optional", "choice"].includes(step.kind)) return [];
  const written = examples.given(step, fallback);
  return written === undefined ? [] : [{ name: "default", note: "Left out, so its default is written.", written }];
}

function lackingField({ field, step }: Site, { model }: VectorSource, family: string): readonly Change[] {
  if (field === undefined || step.kind !== "lacking" || field.part.isIgnorable) return [];
  const own = step.step.kind === "optional" ? step.step.step : step.step;
  if (own.kind === "choice" || own.kind === "padding") return [];
  const values = new ExampleValues(model.all);
  const { example, default: preset = null } = field.part;
  const fallback = values.given(own, preset);
  const candidates = [
    example === undefined ? values.ofStep(own, family) : values.given(own, example),
    typeof fallback === "boolean" ? !fallback : undefined,
  ];
  const value = candidates.find((one) => one !== undefined && isPlain(one) && !isDeepStrictEqual(one, fallback));
  return value === undefined ? [] : [{ name: OTHER_VERSION, note: "This version would lose the field.", value }];
}

/** Two structs can differ only in fields that one of them leaves to their defaults. */
function isPlain(value: Value): boolean {
  return isList(value) ? value.every(isPlain) : !isRecord(value);
}

function lackingValues({ step, value }: Site, { model, version }: VectorSource): readonly Change[] {
  const type = value === undefined ? undefined : enumNameOf(step.kind === "optional" ? step.step : step, version);
  const base = type === undefined ? undefined : typeNamed(type, version).step;
  if (type === undefined || base?.kind !== "number") return [];
  const substitutes = substitutesIn(model, version, type);
  return (base.lacking ?? []).flatMap((lacking): Change[] => {
    const written = substitutes.find((one) => one.lacking.name === lacking)?.written.name;
    const change = { name: `${lacking}/${OTHER_VERSION}`, value: lacking };
    if (written !== undefined) return [{ ...change, note: `This version gets ${written} instead.`, written }];
    return base.keepsUnknown ? [] : [{ ...change, note: "This version lacks the value." }];
  });
}

/** Values beyond an even raw number, so that neither cutting off nor rounding to even gives the right one. */
function betweenSteps({ step, value }: Site, { version }: VectorSource): readonly Change[] {
  const base = baseOf(step.kind === "optional" ? step.step : step, version);
  if (base.kind !== "number" || base.scaling === undefined || typeof value !== "number") return [];
  const { scaling } = base;
  const raw = rawOf(value, scaling);
  const [even, outwards] = [raw - (raw % 2), raw < 0 ? -1 : 1];
  const written = physicalOf(even + outwards, scaling);
  const changes = [
    { name: "between", note: "The nearest step is written.", value: physicalOf(even + 0.75 * outwards, scaling) },
    { name: "tie", note: "A tie rounds away from raw 0.", value: physicalOf(even + 0.5 * outwards, scaling) },
  ];
  // A tie is only certain if its decimal digits end.
  const isExact = (number: number) => Number(number.toPrecision(12)) === number;
  return changes
    .filter((one) => (one.name !== "tie" || isExact(one.value)) && rawOf(one.value, scaling) === even + outwards)
    .map((one) => ({ ...one, written }));
}

/** A text or bytes that make a valid frame just larger than `maxSize`. */
function tooLarge(site: Site, source: VectorSource, family: string, example: ValueRecord, size: number): Change[] {
  const sizeMax = frameSizeMax(source.model) ?? Infinity;
  const { value: given, step, path } = site;
  const base = baseOf(step.kind === "optional" ? step.step : step, source.version);
  if (sizeMax > TESTED_SIZE_MAX || size > sizeMax || base.kind !== "bytes" || base.extent.kind === "fixed") return [];
  const more = "a".repeat(sizeMax + 1 - size);
  const value = given instanceof Uint8Array ? new Uint8Array(Buffer.concat([given, Buffer.from(more)])) : given + more;
  const frame = given === undefined ? undefined : validFrame(source, family, withValue(example, path, value));
  if (frame === undefined || frame.length <= sizeMax) return [];
  return [{ name: "max-size", note: `The frame has ${frame.length} bytes, and maxSize is ${sizeMax}.`, value }];
}

function validFrame(source: VectorSource, family: string, value: ValueRecord): Uint8Array | undefined {
  const bytes = encoded(source, family, value)?.bytes;
  const read = bytes && readFrame(bytes, source.model, family, source.functions, true).value;
  return read !== undefined && isDeepStrictEqual(jsonOfValue(read), jsonOfValue(value)) ? bytes : undefined;
}

/** Ends the ids of the tests that a codec for only one version cannot pass. */
const OTHER_VERSION = "other-version";

/** The largest `maxSize` that is tested, in bytes. The message goes to an adapter as one line. */
const TESTED_SIZE_MAX = 2 ** 20;
