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
import { choiceOf } from "../../plan/frame-parts.ts";
import type { GenerateOptions } from "../generated-file.ts";
import { wireFunction } from "./number-functions.ts";
import { printSourceFile } from "./source-file.ts";

/**
 * Emits the text of `codec.ts` for web pages: the forms of the messages as data, which `runtime/wire/small.ts` follows. It is
 * slower than the other codec, and far less to load. It knows what the schemas of hawser's own client have, in one version:
 * `test/codegen/small-codec.test.ts` compares the two codecs.
 */
export function emitSmallCodec(model: Model, typesFrom: string, options: GenerateOptions): string {
  const [version, ...others] = model.versions;
  if (version === undefined || others.length > 0) throw new Error("a small codec has one version");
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
    throw new Error(`small codecs do not know this step: ${step.notation ?? step.kind}`);
  }

  #named(name: string): string {
    const { step } = typeNamed(name, this.#version);
    const constant = camelCase(name);
    if (step.kind === "choice")
      return this.#constant(constant, `wire.union("${name}", ${objectText(this.#cases(step))})`);
    if (step.kind !== "number" || step.names === undefined) return this.#constant(constant, this.#form(step));
    const numbers = step.names.map((each) => `${each.name}: ${each.number}`);
    return this.#constant(constant, `wire.names(${numberForm(step)}, "${name}", { ${numbers.join(", ")} })`);
  }

  /** The cases of a union. */
  #cases({ by, cases, keepsUnknown }: ChoiceStep, family?: Family): string[] {
    const hasTag = by.kind === "prefix" && by.tag.kind === "number" && by.tag.bits === 8 && keepsUnknown !== true;
    if (!hasTag) throw new Error("small codecs need a byte before each union, and refuse unknown ones");
    return cases.map(({ is, step }) => {
      if (step.kind !== "sequence" || step.type === undefined)
        throw new Error("small codecs need a name for each case");
      return `${step.type.name}: [${is.join()}, ${this.#fields(step, family)}]`;
    });
  }

  #fields({ parts }: SequenceStep, family?: Family): string {
    const fields = parts.map(({ name, step, role }) => {
      if (name === undefined || role !== undefined) throw new Error("small codecs need a value for each field");
      const form = this.#form(step, family);
      return name === form ? form : `${name}: ${form}`;
    });
    return fields.length === 0 ? "{}" : `{ ${fields.join(", ")} }`;
  }

  /** A constant stands behind those that its form uses. */
  #constant(name: string, form: string): string {
    this.#constants.set(name, form);
    return name;
  }
}

function objectText(properties: readonly string[]): string {
  return `{\n${properties.map((each) => `  ${each},\n`).join("")}}`;
}

type SizedStep = Extract<Step, { readonly extent: Extent }>;

/** The number before a value that says its size, with the bounds of the size. */
function sizeForm({ extent, checks }: SizedStep, bound: "length" | "count"): string {
  if (extent.kind === "fixed") return `wire.always(${extent.count})`;
  if (extent.kind !== "prefix") throw new Error(`small codecs know no size by ${extent.kind}`);
  const { number } = extent;
  const form = numberForm(number);
  return number.isSigned ? `wire.limited(${form}, 0)` : limitedForm(form, checks, bound);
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
  return wireFunction("read", step).replace(/read./, (found) => found.charAt(4).toLowerCase());
}
