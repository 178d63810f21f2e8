import { charactersOf, escapedUtf8 } from "../../model/encodings.ts";
import { baseOf } from "../../model/measure.ts";
import type { Model, VersionModel } from "../../model/model.ts";
import { compilePattern } from "../../patterns/compile-pattern.ts";
import { parsePattern } from "../../patterns/parse-pattern.ts";
import { planChecksum } from "../../plan/checksums.ts";
import type { DecoderPlan } from "../../plan/decoder-operations.ts";
import type { EncoderProgram, Variable } from "../../plan/encoder-program.ts";
import { planDecoder } from "../../plan/plan-decoder.ts";
import { planEncoderProgram } from "../../plan/plan-encoder-program.ts";
import type { ScalePlan } from "../../plan/scales.ts";
import { shapesOf } from "../../plan/shapes.ts";
import { binary, variable } from "../../plan/terms.ts";
import type { Presentation } from "../../schema/document.ts";
import { docText, JavaWriter, quoted } from "./java-text.ts";
import { bytesText, JavaTypes } from "./java-types.ts";
import { memberName } from "./names.ts";
import { floatText, holderOf, integerText } from "./numbers.ts";

/** Stands for Java's `null` in the plans of encoders. */
export const nullTerm: Variable = variable("null", "", { kind: "unknownCase" });

/** The plans of a schema, and the methods and constants that have been printed from them. */
export class Codec {
  readonly model: Model;
  readonly types: JavaTypes;
  readonly decoderPlan: DecoderPlan;
  readonly encoderPlan: EncoderProgram;
  readonly decoders: Methods = new Methods("WireDecoders");
  readonly encoders: Methods = new Methods("WireEncoders");
  readonly #constants = new Map<string, { readonly name: string; readonly type: string; readonly doc: string }>();

  constructor(model: Model, fieldOrders: Presentation["fieldOrders"]) {
    const types = new JavaTypes(shapesOf(model.all), fieldOrders);
    this.model = model;
    this.types = types;
    this.decoderPlan = planDecoder(model);
    this.encoderPlan = planEncoderProgram(model, types.shapes, {
      holderOf,
      isNull: (value, isElement) =>
        isElement || !types.isPrimitive(value.shape) ? binary(value, "==", nullTerm) : undefined,
    });
  }

  /** The internal classes by their names. */
  classes(): readonly (readonly [string, string])[] {
    // Encoders can call decoders, and both add constants.
    const methods = [...this.encoders.classes(), ...this.decoders.classes()];
    const writer = new JavaWriter();
    writer.block("final class WireConstants", () => {
      for (const [value, { name, type, doc }] of this.#constants) {
        writer.member(docText(doc));
        for (const line of `static final ${type} ${name} = ${value};`.split("\n")) writer.line(line);
      }
      writer.member();
      writer.line("private WireConstants() {}");
    });
    const constants = this.#constants.size === 0 ? [] : [["WireConstants", writer.toString()] as const];
    return [...methods, ...constants];
  }

  constant(kind: string, type: string, value: string, doc = ""): string {
    const found = this.#constants.get(value) ?? { name: `${kind}_${this.#constants.size + 1}`, type, doc };
    this.#constants.set(value, found);
    return `WireConstants.${found.name}`;
  }

  bytes(bytes: Iterable<number>): string {
    return this.constant("BYTES", "byte[]", bytesText(bytes));
  }

  /** The condition that a string does not match a pattern. */
  mismatch(pattern: string, text: string): string {
    const { registers, program } = compilePattern(parsePattern(pattern));
    // No string is long enough to reach a count that a `long` cannot hold.
    const lines = program.map(({ name, operands }) => [name, ...operands.map((n) => Math.min(n, 2 ** 53))].join(" "));
    const value = `new WirePattern(${registers}, ${stepsText(lines)})`;
    return `!${this.constant("PATTERN", "WirePattern", value, pattern)}.matches(${text})`;
  }

  encoding(name: string): string {
    const characters = name === escapedUtf8 ? undefined : charactersOf(name);
    const other = name === escapedUtf8 ? "EscapedUtf8()" : `Utf16(${name === "utf-16le"})`;
    const value = characters === undefined ? other : `SingleByte(${quoted(String.fromCharCode(...characters))})`;
    return this.constant("ENCODING", "WireEncoding", `new WireEncoding.${value}`, name);
  }

  scale({ parameters, formula }: ScalePlan): string {
    const value = `new WireScale(${parameters.map((number) => floatText(number, 64)).join(", ")})`;
    return this.constant("SCALE", "WireScale", value, formula);
  }

  /** Computes a checksum. `range` is an array and two offsets. */
  checksum(name: string, range: string): string {
    const plan = planChecksum(name);
    if (plan.kind === "own") return `Functions.${memberName(name)}(slice(${range}))`;
    const parameters = plan.parameters.map((value) => (typeof value === "boolean" ? value : integerText(value)));
    const value = plan.kind === "crc32" ? "crc32()" : `${plan.maker}(${parameters.join(", ")})`;
    return `${this.constant("CHECKSUM", "WireChecksum", `WireChecksum.${value}`, name)}.of(${range})`;
  }

  /** The condition that a number has no name in a version of an enum. */
  isUnnamed(name: string, version: VersionModel, number: string): string {
    const base = baseOf({ kind: "named", name }, version);
    const numbers = (base.kind === "number" ? (base.names ?? []) : []).map((value) => value.number);
    const sorted = [...new Set(numbers)].sort((left, right) => left - right);
    const first = sorted[0] ?? 0;
    const last = sorted.at(-1) ?? -1;
    if (last - first + 1 === sorted.length)
      return `${number} < ${integerText(first)} || ${number} > ${integerText(last)}`;
    const value = `${stepsText([`numbers ${sorted.join(" ")}`])}[0].numbers()`;
    return `Arrays.binarySearch(${this.constant("NUMBERS", "long[]", value, name)}, ${number}) < 0`;
  }
}

/** The expression for the instructions in some lines. `WireStep` describes their form. */
export function stepsText(lines: readonly string[]): string {
  return `WireStep.parse(${quoted(lines.join("\n"))})`;
}

/** The name of a static method, and of the class that has it. */
export interface Method {
  readonly owner: string;
  readonly name: string;
}

/** Static methods. A class file has at most 65,535 constants, so a large schema gets several classes. */
class Methods {
  readonly #className: string;
  readonly #methods = new Map<string, Method & { readonly print: (writer: JavaWriter, method: Method) => void }>();
  readonly #names = new Set<string>();

  constructor(className: string) {
    this.#className = className;
  }

  /** Returns the name by which `caller` calls the method with this key. The method is printed later, once. */
  use(key: string, wanted: string, print: (writer: JavaWriter, method: Method) => void, caller?: Method): string {
    let method = this.#methods.get(key);
    if (method === undefined) {
      let name = wanted;
      for (let number = 2; this.#names.has(name); number++) name = `${wanted}_${number}`;
      const index = Math.floor(this.#methods.size / methodsPerClass);
      method = { owner: this.#className + (index === 0 ? "" : index + 1), name, print };
      this.#names.add(name);
      this.#methods.set(key, method);
    }
    return method.owner === caller?.owner ? method.name : `${method.owner}.${method.name}`;
  }

  classes(): readonly (readonly [string, string])[] {
    const bodies = new Map<string, string[]>();
    // The map grows while methods call further ones.
    for (const method of this.#methods.values()) {
      const writer = new JavaWriter();
      method.print(writer, method);
      bodies.set(method.owner, [...(bodies.get(method.owner) ?? []), writer.toString()]);
    }
    return [...bodies].map(([name, methods]) => {
      const lines = [`private ${name}() {}`, ...methods].join("\n\n").split("\n");
      return [name, `final class ${name} {\n${lines.map((line) => line && `  ${line}`).join("\n")}\n}`];
    });
  }
}

const methodsPerClass = 32;
