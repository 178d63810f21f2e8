import { checksumAlgorithm } from "../../model/checksums.ts";
import { charactersOf, escapedUtf8 } from "../../model/encodings.ts";
import { baseOf } from "../../model/measure.ts";
import type { Model, NumberRange, NumberStep, VersionModel } from "../../model/model.ts";
import type { DecoderPlan, Failure } from "../../plan/decoder-operations.ts";
import type { EncoderProgram, Refusal } from "../../plan/encoder-program.ts";
import type { Literal } from "../../plan/literals.ts";
import { formSizes } from "../../plan/numbers.ts";
import { planDecoder } from "../../plan/plan-decoder.ts";
import { planEncoderProgram } from "../../plan/plan-encoder-program.ts";
import type { ScalePlan } from "../../plan/scales.ts";
import type { Shape } from "../../plan/shapes.ts";
import { fallbackLiteral } from "../../plan/zeroed-shapes.ts";
import { Unsupported } from "../unsupported.ts";
import { address, bareCode, CWriter, floatText, member, quoted, target, wrapped } from "./c-text.ts";
import { checksumParameters, printChecksum } from "./checksums.ts";
import { CLiterals } from "./literals.ts";
import { type CNames, checksumName } from "./names.ts";
import type { CTypes } from "./value-types.ts";

/**
 * Collects the functions and constants of the source, and the declarations of the public ones. Each is emitted only if
 * something uses it.
 */
export class CodecFile {
  readonly model: Model;
  readonly types: CTypes;
  readonly names: CNames;
  readonly literals: CLiterals;
  readonly decoders: DecoderPlan;
  readonly encoders: EncoderProgram;
  /** The type of the state that custom writers share within a message, if they have any. */
  readonly memoryType: string | undefined;
  /** The end of the header. */
  readonly header: CWriter = new CWriter();
  readonly #constants = new Map<string, string>();
  readonly #functions = new Map<string, string>();
  readonly #prototypes = new Set<string>();
  readonly #open = new Map<string, string>();

  constructor(model: Model, types: CTypes, memoryType: string | undefined) {
    this.model = model;
    this.types = types;
    this.names = types.names;
    this.literals = new CLiterals(types, (of, record, name) => this.written(of, record, name));
    this.decoders = planDecoder(model);
    this.encoders = planEncoderProgram(model, types.shapes, { repeatsKeys: true });
    this.memoryType = memoryType;
  }

  get definitions(): readonly string[] {
    return [...this.#constants.values(), ...this.#prototypes, ...this.#functions.values()];
  }

  /** Returns the name of a function, and prints the function on first use, after the functions that it calls. */
  function(name: string, head: () => string, body: (writer: CWriter) => void): string {
    const open = this.#open.get(name);
    if (open !== undefined) this.#prototypes.add(`${open};`);
    if (open !== undefined || this.#functions.has(name)) return name;
    const [writer, signature] = [new CWriter(), head()];
    this.#open.set(name, signature);
    writer.block(signature, () => body(writer));
    this.#open.delete(name);
    this.#functions.set(name, withUnusedMarked(writer.toString()));
    return name;
  }

  /** Prints a function that returns a code, and declares it in the header. */
  publicFunction(name: string, doc: string, parameters: readonly string[], body: (writer: CWriter) => void): void {
    const head = `${this.runtime("code")} ${name}(${parameters.join(", ")})`;
    this.header.line("");
    this.header.doc(doc);
    this.header.line(`${head};`);
    this.function(name, () => head, body);
  }

  /** A public type or function of the runtime. */
  runtime(name: string): string {
    return `${this.names.prefix}_wire_${name}`;
  }

  /** A public constant of the runtime, such as a code. */
  code(name: string): string {
    return this.runtime(name).toUpperCase();
  }

  /** The call that records an error. */
  failure(name: Failure["name"] | Refusal["name"] | "noRoom", at: string, path: string): string {
    return `wire_fail(w, ${this.code(codes[name])}, ${at}, ${quoted(path)})`;
  }

  /** The name of a constant of the source. */
  constant(role: string, type: string, initializer: string): string {
    const identity = `${type} ${initializer}`;
    const name = this.names.internal(`constant ${identity}`, `wire_${role}_${this.#constants.size + 1}`);
    this.#constants.set(identity, `static const ${type} ${name} = ${initializer};`);
    return name;
  }

  /** An expression with the value of a literal. */
  literal(literal: Literal): string {
    const text = this.literals.initializer(literal);
    return this.types.isScalar(literal.shape) ? text : this.constant("constant", this.types.text(literal.shape), text);
  }

  /** The expression for a field as encoders write it: with its default in place of an empty option. It has an address. */
  written(of: string, record: Shape, name: string): string {
    const { types } = this;
    const value = types.read(of, types.field(record, name));
    const fallback = fallbackLiteral(types.shapes, record, name);
    if (fallback === undefined) return value;
    const option = target(`(${member(value, "has_value")} ? ${address(value)} : &${this.literal(fallback)})`);
    return types.shapes.declaredField(record, name).isWrapped
      ? types.read(option, types.value(fallback.shape))
      : option;
  }

  scale({ parameters }: ScalePlan): string {
    return `&${this.constant("scale", this.runtime("scale"), `{${parameters.map(floatText).join(", ")}}`)}`;
  }

  encoding(encoding: string): string {
    const half = charactersOf(encoding);
    const unit = half !== undefined || encoding === escapedUtf8 ? 0 : encoding === "utf-16le" ? -2 : 2;
    const table = half === undefined ? "NULL" : `(const uint16_t[]){${half.join(", ")}}`;
    return `&${this.constant("encoding", "wire_encoding", `{${table}, ${unit}}`)}`;
  }

  forms(step: NumberStep): string {
    const [size, ...sizes] = formSizes(step);
    const forms = `{${size}, ${sizes.length}, (const signed char[]){${sizes.join(", ")}}}`;
    return `&${this.constant("forms", "wire_forms", forms)}`;
  }

  /** The checksum of some bytes, as a number or with `isBytes` as bytes. Only built-in checksums take a hole. */
  checksum(name: string, bytes: string, isBytes: boolean, hole = "0, 0"): string {
    const algorithm = checksumAlgorithm(name);
    if (algorithm === undefined && !isBytes) return `${checksumName(name)}(${bytes})`;
    if (algorithm === undefined) return `wire_own_sum(${checksumName(name)}, ${bytes}, (uint8_t[WIRE_SUM_MAX]){0})`;
    const own = this.names.internal(`checksum ${name}`, `wire_checksum_${/^[A-Za-z0-9]*/.exec(name)?.[0]}`);
    const head = () => `static uint64_t ${own}(${this.runtime("bytes")} ${checksumParameters})`;
    return `${this.function(own, head, (writer) => printChecksum(writer, algorithm))}(${bytes}, ${hole})`;
  }

  /** The condition that a version has no name for the number of an enum. */
  isUnnamed(value: string, shape: Shape, name: string, version: VersionModel): string {
    const base = baseOf({ kind: "named", name }, version);
    const numbers = (base.kind === "number" ? (base.names ?? []) : []).map(({ number }) => number);
    const ranges: NumberRange[] = [];
    for (const number of numbers.toSorted((one, other) => one - other)) {
      const joined = number <= (ranges.at(-1)?.max ?? Number.NEGATIVE_INFINITY) + 1 ? ranges.pop() : undefined;
      ranges.push({ min: joined?.min ?? number, max: number });
    }
    const is = ranges.filter(({ min, max }) => min === max).map(({ min }) => min);
    return this.literals.among(value, shape, { is, ranges: ranges.filter(({ min, max }) => min < max) }, true);
  }
}

export function patternRefusal(pattern: string, owner: string): Unsupported {
  return new Unsupported(
    `C cannot check the pattern ${pattern} in ${owner}; remove it from the schema, and check the text in the program`,
  );
}

/**
 * Adds `(void)name;` for the variables and parameters that a function never reads. The plan has some variables only for
 * error messages, which C leaves out.
 */
function withUnusedMarked(code: string): string {
  const [head = "", ...lines] = code.split("\n");
  const readsIn = (text: string) => new Set(bareCode(text).match(/(?<![\w.]|->)[a-z]\w*\b(?!(?:\.\w+)* = )/g));
  const reads = readsIn(lines.join("\n"));
  const body = lines.flatMap((line) => {
    const [, indent, name = ""] = /^( *)(?:const )?\w+ \*?(\w+) = /.exec(line) ?? [];
    if (name === "" || reads.has(name)) return [line];
    return name === "data" ? [] : [line, `${indent}(void)${name};`];
  });
  const used = readsIn(body.join("\n"));
  const parameters = [...head.matchAll(/(\w+)[,)]/g)].filter(([, name = ""]) => name !== "void" && !used.has(name));
  return [head, ...parameters.map(([, name]) => `  (void)${name};`), ...body.map(wrapped)].join("\n");
}

const codes: Readonly<Record<Failure["name"] | Refusal["name"] | "noRoom", string>> = {
  truncatedValue: "truncated",
  truncatedEntries: "truncated",
  trailingBytes: "trailing_bytes",
  unknownDiscriminator: "unknown_discriminator",
  noTypeFor: "unknown_discriminator",
  outOfRange: "out_of_range",
  lengthOutOfRange: "out_of_range",
  countOutOfRange: "out_of_range",
  invalidValue: "invalid_value",
  repeatedKey: "invalid_value",
  wrongBytes: "invalid_value",
  otherSize: "invalid_value",
  otherNumber: "invalid_value",
  wrongPresence: "invalid_value",
  badSignature: "bad_signature",
  unsupportedVersion: "unsupported_version",
  invalidUtf8: "invalid_utf8",
  tooLarge: "too_large",
  tooDeep: "too_deep",
  notInVersion: "not_in_version",
  noRoom: "no_room",
};
