import { typeNamed } from "../../model/measure.ts";
import type {
  Checks,
  ChoiceStep,
  Extent,
  Family,
  Model,
  NumberStep,
  SequenceStep,
  Step,
  VersionModel,
} from "../../model/model.ts";
import { camelCase } from "../../model/naming.ts";
import { headerOf, wireNumberOf } from "../../plan/frame-header.ts";
import { bodyIn, choiceOf } from "../../plan/frame-parts.ts";
import { isVarint } from "../../plan/numbers.ts";
import type { GenerateOptions } from "../generated-file.ts";
import { numberName } from "./number-functions.ts";
import { printSourceFile } from "./source-file.ts";

/**
 * Emits the text of `codec.ts` for web pages: the layouts of the messages as data, which `runtime/wire/small.ts`
 * interprets. It is slower than the other codec, and much smaller. It supports only the features that the schemas of
 * hawser's own client use, in one version. `test/codegen/small-codec.test.ts` compares the two codecs.
 */
export function emitSmallCodec(model: Model, typesFrom: string, options: GenerateOptions): string {
  const [version, ...others] = model.versions;
  if (version === undefined || others.length > 0) throw new Error("a small codec has one version");
  if (version.packing === "bit") throw unsupportedFeature("a bit-packed version");
  if (headerOf(model).version?.bits !== 8) throw unsupportedFeature("a frame without a version of one byte");
  const file = new SmallCodec(version);
  const families = version.families.map((family) => file.family(family));
  const types = version.families.map(({ typeName }) => typeName).join(", ");
  const magic = JSON.stringify(String.fromCharCode(...headerOf(model).magic));
  return printSourceFile(
    [
      `import * as wire from ${JSON.stringify(options.wireImport)};`,
      `import type { ${types} } from ${JSON.stringify(typesFrom)};`,
      "",
      `const header = wire.header(${magic}, ${wireNumberOf(version)});`,
      ...file.constants,
      ...families,
    ],
    options,
  );
}

/** Collects the constants of a codec, each before those that use it. */
class SmallCodec {
  readonly #version: VersionModel;
  readonly #constants = new Map<string, string>();

  constructor(version: VersionModel) {
    this.#version = version;
  }

  get constants(): readonly string[] {
    return [...this.#constants].map(([declared, form]) => `const ${declared} = ${form};`);
  }

  /** The functions of a family. */
  family(family: Family): string {
    const { name, typeName, frame, held } = family;
    const choice = choiceOf(frame);
    if (choice === undefined) throw new Error(`a small codec needs a tag before the messages of ${name}`);
    if (bodyIn(this.#version, family).parts.length > 1) throw unsupportedFeature("a header with fields");
    const inside = this.#cases(held ?? { ...choice, cases: [] }, family);
    this.#constants.set(`${name}MessagesInside: wire.Cases`, objectText(inside));
    const others = this.#cases(choice, family).filter((one) => !inside.includes(one));
    const messages = this.#constant(
      `${name}Messages`,
      `wire.messages<${typeName}>("${typeName}", ${objectText([`...${name}MessagesInside`, ...others])})`,
    );
    const { number, trailing } = this.#version;
    return `
export function encode${typeName}(message: ${typeName}): Uint8Array {
  return wire.encode(header, ${messages}, message);
}

export function decode${typeName}(frame: Uint8Array): { readonly version: ${number}; readonly message: ${typeName} } {
  return { version: ${number}, message: wire.decode(header, ${messages}, frame, ${trailing === "refuse"}) };
}`;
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
        return `wire.optional(${this.#form(step.step, family)})`;
      case "scope":
        return `wire.sized(${sizeForm(step, "length")}, ${this.#form(step.step, family)})`;
      case "held":
        if (family?.held === undefined) break;
        return `wire.messages("${family.typeName}", ${family.name}MessagesInside)`;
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
      return this.#constant(constant, `wire.union("${name}", ${objectText(this.#cases(step))})`);
    if (step.kind !== "number" || step.names === undefined) return this.#constant(constant, this.#form(step));
    const numbers = step.names.map((each) => `${each.name}: ${each.number}`);
    return this.#constant(constant, `wire.names(${numberForm(step)}, "${name}", { ${numbers.join(", ")} })`);
  }

  /** The cases of a union. */
  #cases({ by, cases, size, keepsUnknown }: ChoiceStep, family?: Family): string[] {
    if (size !== undefined) throw unsupportedFeature("a union with a size");
    const hasTag = by.kind === "prefix" && by.tag.kind === "number" && by.tag.bits === 8 && keepsUnknown !== true;
    if (!hasTag || by.tag.isSigned)
      throw new Error("small codecs need a byte before each union, and refuse unknown ones");
    return cases.map(({ is, step }) => {
      if (is.length !== 1) throw unsupportedFeature("a message with several tags");
      if (step.kind !== "sequence" || step.type === undefined)
        throw new Error("small codecs need a name for each case");
      return `${step.type.name}: [${is.join()}, ${this.#fields(step, family)}]`;
    });
  }

  #fields({ parts }: SequenceStep, family?: Family): string {
    const fields = parts.filter(isPresent).map(({ name, step, role }) => {
      if (name === undefined || role !== undefined) throw new Error("small codecs need a value for each field");
      const form = this.#form(step, family);
      return name === form ? form : `${name}: ${form}`;
    });
    return fields.length === 0 ? "{}" : `{ ${fields.join(", ")} }`;
  }

  /** A constant comes after those that its form uses. */
  #constant(name: string, form: string): string {
    this.#constants.set(name, form);
    return name;
  }
}

/**
 * An optional field of a later version is left out. Callers of a small codec must not set such a field if its value
 * must not be lost.
 */
function isPresent({ step, default: preset }: SequenceStep["parts"][number]): boolean {
  return step.kind !== "lacking" || preset !== undefined;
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
    "not, except for a bigint on both sides": checks.some(({ not, encodeOnly }) => not && (!isLong || encodeOnly)),
    "a constraint on a named type": step.kind === "named" && checks.length > 0,
    "a scaled length": prefix !== undefined && (prefix.scale.times !== 1 || prefix.scale.more !== 0),
    null: prefix?.null !== undefined || number?.null !== undefined,
    "a scale or an offset": number?.scaling !== undefined,
    "a varint": number !== undefined && isVarint(number),
    "an encoding": step.kind === "bytes" && step.encoding !== undefined,
    "missing zeros": step.kind === "scope" && step.trimmed !== undefined,
    "a filled size": step.kind === "bytes" && step.fill !== undefined,
    "an enum that keeps unknown values": number?.keepsUnknown === true,
  };
  const [found] = Object.entries(constructs).find(([, isUsed]) => isUsed) ?? [];
  if (found !== undefined) throw unsupportedFeature(`${found}: ${step.notation ?? step.kind}`);
}

function unsupportedFeature(what: string): Error {
  return new Error(`a small codec cannot express ${what}`);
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
    const bounds = [range.min ?? 0, ...(range.max === undefined ? [] : [range.max])];
    return `wire.${encodeOnly === true ? "limitedWhenWritten" : "limited"}(${others}, ${bounds.join(", ")})`;
  }, form);
}

/** `wire.u16` */
function numberForm(step: NumberStep): string {
  const name = numberName(step).toLowerCase();
  if (!smallNumbers.has(name)) throw unsupportedFeature(step.notation ?? name);
  return `wire.${name}`;
}

/** The numbers that `small.ts` has. */
const smallNumbers: ReadonlySet<string> = new Set(["u8", "u16", "u32", "i32", "i53", "u53", "i64"]);
