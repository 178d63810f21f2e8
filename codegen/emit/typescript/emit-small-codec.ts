import { typeNamed } from "../../model/measure.ts";
import type {
  Checks,
  ChoiceStep,
  Extent,
  Family,
  FloatStep,
  Model,
  NumberStep,
  Part,
  SequenceStep,
  Step,
  VersionModel,
} from "../../model/model.ts";
import { camelCase } from "../../model/naming.ts";
import { substitutesIn } from "../../plan/encoder-rules.ts";
import { headerOf, wireNumberOf } from "../../plan/frame-header.ts";
import { bodyIn, choiceOf } from "../../plan/frame-parts.ts";
import { literalOf } from "../../plan/literals.ts";
import { isVarint } from "../../plan/numbers.ts";
import { type Shape, Shapes } from "../../plan/shapes.ts";
import type { GenerateOptions } from "../generated-file.ts";
import { Unsupported } from "../unsupported.ts";
import { numberName } from "./number-functions.ts";
import { decodedText } from "./schema-literals.ts";
import { printSourceFile } from "./source-file.ts";

/**
 * Emits the text of `web-codec.ts`, the codec for web pages: the layouts of the messages as data, which
 * `runtime/wire/small.ts` interprets. It is slower than `codec.ts`, and much smaller. It has the versions from `since` on,
 * and only the usual features of the schema language. For any other feature it throws `Unsupported`.
 */
export function emitSmallCodec(model: Model, since: number, options: GenerateOptions): string {
  const versions = model.versions.filter(({ number }) => number >= since);
  if (versions.some(({ packing }) => packing === "bit")) throw unsupportedFeature("a bit-packed version");
  if (headerOf(model).version?.bits !== 8) throw unsupportedFeature("a frame without a version of one byte");
  if (versions.some((version) => wireNumberOf(version) !== version.number))
    throw unsupportedFeature("a version with another number on the wire");
  if (versions.some(({ trailing }) => trailing !== versions[0]?.trailing))
    throw unsupportedFeature("versions that treat trailing bytes differently");
  const constants = new Constants();
  const shapes = new Shapes(model.all);
  const magic = JSON.stringify(String.fromCharCode(...headerOf(model).magic));
  const families = model.all.families.map(({ name, typeName }) => {
    const forms = versions.flatMap((version) => {
      const family = version.families.find((candidate) => candidate.name === name);
      return family ? [`${version.number}: ${new VersionForms(model, version, shapes, constants).family(family)}`] : [];
    });
    return `
const ${name}Frames = { magic: ${magic}, versions: { ${forms.join(", ")} } };

export function encode${typeName}(message: ${typeName}, version: ProtocolVersion): wire.EncodedFrame {
  return wire.encode(${name}Frames, message, version);
}

export function decode${typeName}(frame: Uint8Array): { readonly version: ProtocolVersion; readonly message: ${typeName} } {
  return wire.decode(${name}Frames, frame, ${versions[0]?.trailing === "refuse"});
}`;
  });
  const types = model.all.families.map(({ typeName }) => typeName).join(", ");
  return printSourceFile(
    [
      `import * as wire from ${JSON.stringify(options.wireImport)};`,
      `import type { ProtocolVersion } from "./codec${options.importExtension}";`,
      `import type { ${types} } from "./messages${options.importExtension}";`,
      "",
      ...constants.declarations,
      ...families,
    ],
    options,
  );
}

/** The constants of a codec, each after those that it uses. Versions share a constant as long as its value stays the same. */
class Constants {
  readonly declarations: string[] = [];
  readonly #identifiers = new Map<string, string>();
  readonly #lastCases = new Map<string, { readonly identifier: string; readonly cases: Cases }>();

  /** Returns the identifier of the constant. */
  declare(name: string, version: number, value: string): string {
    const key = `${name} = ${value}`;
    const known = this.#identifiers.get(key);
    if (known !== undefined) return known;
    const identifier = `${name}V${version}`;
    this.#identifiers.set(key, identifier);
    this.declarations.push(`const ${identifier} = ${value};`);
    return identifier;
  }

  /** Like `declare`, for a table of cases. It spreads the table of the version before, unless a case is gone. */
  declareCases(name: string, version: number, cases: Cases): string {
    const last = this.#lastCases.get(name);
    const base = last && [...last.cases.keys()].every((key) => cases.has(key)) ? last : undefined;
    const changed = [...cases].flatMap(([key, text]) => (base?.cases.get(key) === text ? [] : text));
    if (base !== undefined && changed.length === 0) return base.identifier;
    const properties = base === undefined ? changed : [`...${base.identifier}`, ...changed];
    const identifier = this.declare(name, version, `${objectText(properties)} as const`);
    this.#lastCases.set(name, { identifier, cases });
    return identifier;
  }
}

/** The printed property of each case, by its name. */
type Cases = ReadonlyMap<string, string>;

/** Prints the forms of one version. */
class VersionForms {
  readonly #model: Model;
  readonly #version: VersionModel;
  readonly #shapes: Shapes;
  readonly #constants: Constants;

  constructor(model: Model, version: VersionModel, shapes: Shapes, constants: Constants) {
    this.#model = model;
    this.#version = version;
    this.#shapes = shapes;
    this.#constants = constants;
  }

  /** The form of a family's messages. */
  family(family: Family): string {
    const { name, typeName, frame, held } = family;
    const choice = choiceOf(frame);
    if (choice === undefined) throw unsupportedFeature("messages without a tag");
    if (bodyIn(this.#version, family).parts.length > 1) throw unsupportedFeature("a header with fields");
    const formOf = (cases: readonly string[]) => `wire.messages<${typeName}>("${typeName}", ${objectText(cases)})`;
    const all = this.#cases(choice, family);
    if (held === undefined) return this.#constant(`${name}_messages`, formOf([...all.values()]));
    // The messages that hold others seldom change, so versions share them as a function of those others.
    const nested = this.#cases(held, family);
    const holding = [...all].flatMap(([key, text]) => (nested.get(key) === text ? [] : text));
    const holder = this.#constant(`${name}_holder`, `(nested: wire.Cases) => ${formOf(["...nested", ...holding])}`);
    const table = this.#constants.declareCases(`${name}_nested`, this.#version.number, nested);
    return this.#constant(`${name}_messages`, `${holder}(${table})`);
  }

  /** The form of a step. Only steps of messages have a family. */
  #form(step: Step, family?: Family): string {
    requireExpressible(step);
    switch (step.kind) {
      case "named":
        return this.#named(step.name);
      case "number":
        if (step.names !== undefined) break;
        return limitedForm(numberForm(step), step.checks, "range");
      case "float":
        return numberForm(step);
      case "bytes": {
        const size = sizeForm(step, "length");
        if (step.form === "utf8") return `wire.text(${size})`;
        if (step.form === "bytes") return `wire.bytes(${size})`;
        break;
      }
      case "list": {
        const { key, item } = step;
        const size = sizeForm(step, "count");
        const each = this.#form(item, family);
        return key === undefined ? `wire.list(${size}, ${each})` : `wire.record(${size}, ${this.#form(key)}, ${each})`;
      }
      case "optional":
        if (step.by.kind !== "prefix") break;
        if (step.by.number.trueByte !== undefined) throw unsupportedFeature("frame.trueByte");
        return `wire.optional(${this.#form(step.step, family)})`;
      case "scope":
        return `wire.sized(${sizeForm(step, "length")}, ${this.#form(step.step, family)})`;
      case "held":
        if (family?.held === undefined) break;
        return `wire.messages("${family.typeName}", nested)`;
      case "sequence":
        return `wire.struct(${this.#fields(step, family)})`;
      default:
    }
    throw unsupportedFeature(step.notation ?? step.kind);
  }

  #named(name: string): string {
    const { step, depth } = typeNamed(name, this.#version);
    if (depth !== undefined) throw unsupportedFeature("a type that contains itself");
    const constant = camelCase(name);
    requireExpressible(step);
    if (step.kind === "choice")
      return this.#constant(constant, `wire.union("${name}", ${objectText([...this.#cases(step).values()])})`);
    if (step.kind !== "number" || step.names === undefined) return this.#constant(constant, this.#form(step));
    // Decoders take the first name of a number, so the substitutes come last.
    const substitutes = substitutesIn(this.#model, this.#version, name);
    const numbers = [
      ...step.names.map((each) => `${each.name}: ${each.number}`),
      ...substitutes.map(({ lacking, written }) => `${lacking.name}: ${written.number}`),
    ];
    const keepsUnknown = step.keepsUnknown ? ", true" : "";
    return this.#constant(
      constant,
      `wire.names(${numberForm(step)}, "${name}", { ${numbers.join(", ")} }${keepsUnknown})`,
    );
  }

  /** The cases of a union. */
  #cases({ by, cases, size, keepsUnknown }: ChoiceStep, family?: Family): Cases {
    if (size !== undefined) throw unsupportedFeature("a union with a size");
    const hasTag = by.kind === "prefix" && by.tag.kind === "number" && by.tag.bits === 8 && keepsUnknown !== true;
    if (!hasTag || by.tag.isSigned)
      throw unsupportedFeature("a union without a tag of one byte, or with unknown cases");
    const entries = cases.map(({ is, step }) => {
      if (is.length !== 1) throw unsupportedFeature("a message with several tags");
      if (step.kind !== "sequence" || step.type === undefined) throw unsupportedFeature("a case without a name");
      return [step.type.name, `${step.type.name}: [${is.join()}, ${this.#fields(step, family)}]`] as const;
    });
    return new Map(entries);
  }

  #fields({ parts }: SequenceStep, family?: Family): string {
    const fields = parts.flatMap((part) => {
      const { name, step, role, isOptionalLater, isAbsentElsewhere } = part;
      if (name === undefined || role !== undefined) throw unsupportedFeature("a field that the encoder computes");
      if (isOptionalLater && !isAbsentElsewhere) throw unsupportedFeature(`a field that becomes optional: ${name}`);
      const form = step.kind === "lacking" ? this.#absentForm(part) : this.#form(step, family);
      return form === undefined ? [] : [`${name}: ${form}`];
    });
    return fields.length === 0 ? "{}" : `{ ${fields.join(", ")} }`;
  }

  /** The form of a field that only other versions have; `undefined` if it can be left out. */
  #absentForm({ name, step, default: preset, isIgnorable }: Part): string | undefined {
    if (preset === undefined) return isIgnorable ? undefined : "wire.absent()";
    const literal = literalOf(preset, this.#shapes.of(step), this.#shapes);
    const text = decodedText(literal);
    if (isIgnorable) return `wire.ignored(() => (${text}))`;
    // `absent` compares by identity.
    if (literal.kind !== "name" && !primitiveShapes.has(literal.shape.kind))
      throw unsupportedFeature(`the default of ${name}, unless it is ignorable`);
    return `wire.absent(${text})`;
  }

  #constant(name: string, form: string): string {
    return this.#constants.declare(name, this.#version.number, form);
  }
}

/** Throws if a step has a feature that `small.ts` would silently ignore. */
function requireExpressible(step: Step): void {
  const { checks = [] } = step;
  const extent = "extent" in step ? step.extent : undefined;
  const prefix = extent?.kind === "prefix" ? extent : undefined;
  const number = step.kind === "number" ? step : prefix?.number;
  const isLong = number?.value === "bigint";
  const constructs = {
    "a pattern": checks.some(({ pattern }) => pattern !== undefined),
    "characters or finite": checks.some(({ characters, finite }) => characters ?? finite),
    "not, except for a bigint on both sides": checks.some(({ not, encodeOnly }) => not && (!isLong || encodeOnly)),
    "a range of a bigint or a float": (isLong || step.kind === "float") && checks.some(({ range }) => range),
    "a number with longer forms": number?.longer !== undefined,
    "a length that is a bigint": prefix !== undefined && isLong,
    "a constraint on a named type": step.kind === "named" && checks.length > 0,
    "a scaled length": prefix !== undefined && (prefix.scale.times !== 1 || prefix.scale.more !== 0),
    null: prefix?.null !== undefined || number?.null !== undefined,
    "a scale or an offset": number?.scaling !== undefined,
    "a varint": number !== undefined && isVarint(number),
    "an encoding": step.kind === "bytes" && step.encoding !== undefined,
    "missing zeros": step.kind === "scope" && step.trimmed !== undefined,
    "a filled size": step.kind === "bytes" && step.fill !== undefined,
  };
  const [found] = Object.entries(constructs).find(([, isUsed]) => isUsed) ?? [];
  if (found !== undefined) throw unsupportedFeature(`${found}: ${step.notation ?? step.kind}`);
}

function unsupportedFeature(what: string): Error {
  return new Unsupported(`a small codec cannot express ${what}`);
}

function objectText(properties: readonly string[]): string {
  return `{\n${properties.map((each) => `  ${each},\n`).join("")}}`;
}

type SizedStep = Extract<Step, { readonly extent: Extent }>;

/** A length prefix, with the bounds of the size. */
function sizeForm({ extent, checks }: SizedStep, bound: "length" | "count"): string {
  if (extent.kind === "fixed") return `wire.always(${extent.count})`;
  if (extent.kind !== "prefix") throw unsupportedFeature("a size that is neither fixed nor a prefix");
  const { number } = extent;
  const form = numberForm(number);
  return limitedForm(number.isSigned ? `wire.limited(${form}, 0)` : form, checks, bound);
}

function limitedForm(form: string, checks: readonly Checks[] = [], bound: "range" | "length" | "count"): string {
  return checks.reduce((inner, { [bound]: range, not = [], encodeOnly }) => {
    const others = not.reduce<string>((each, value) => `wire.except(${each}, ${value}n)`, inner);
    if (range === undefined) return others;
    const bounds = [
      range.min ?? (bound === "range" ? "-Infinity" : 0),
      ...(range.max === undefined ? [] : [range.max]),
    ];
    return `wire.${encodeOnly === true ? "limitedWhenWritten" : "limited"}(${others}, ${bounds.join(", ")})`;
  }, form);
}

/** `wire.u16` */
function numberForm(step: NumberStep | FloatStep): string {
  if (step.kind === "number" && step.trueByte !== undefined) throw unsupportedFeature("frame.trueByte");
  const name = numberName(step).toLowerCase();
  if (!smallNumbers.has(name)) throw unsupportedFeature(step.notation ?? name);
  return `wire.${name}`;
}

/** The numbers that `small.ts` has. */
const smallNumbers: ReadonlySet<string> = new Set("bool u8 u16 u32 u53 u64 i8 i16 i32 i53 i64 f64".split(" "));

const primitiveShapes: ReadonlySet<Shape["kind"]> = new Set(["bool", "integer", "text"]);
