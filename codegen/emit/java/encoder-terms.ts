import type { Operator, Refusal, Site, Term, Variable, WritePath } from "../../plan/encoder-program.ts";
import { type Codec, nullTerm } from "./codec.ts";
import { enclosed, quoted } from "./java-text.ts";
import { LocalNames } from "./names.ts";
import { integerText, lengthText } from "./numbers.ts";
import { decoderName } from "./print-decoder.ts";
import { Subject } from "./subject.ts";

/** Prints the terms of one encoder function. The writer `out` has the frame from its first byte on. */
export class EncoderTerms {
  readonly names: LocalNames = new LocalNames();
  /** The variables in scope that have the size of a string in UTF-8, by the string's expression. */
  utf8Sizes: ReadonlyMap<string, string> = new Map();
  readonly #codec: Codec;
  readonly #texts = new Map<Variable, string>([[nullTerm, "null"]]);

  constructor(codec: Codec) {
    this.#codec = codec;
  }

  declare(variable: Variable): string {
    return this.bind(variable, this.names.declare(variable.name, variable.role));
  }

  /** Lets an expression stand for a variable. */
  bind(variable: Variable, text: string): string {
    this.#texts.set(variable, text);
    return text;
  }

  subject(term: Term): Subject {
    // The number of a flag is an `int`, although its shape is that of a length.
    if (term.kind === "number" && this.#kindOf(term.of) === "bool") return this.subject(term.of);
    return new Subject(this.#codec.types, this.text(term), term.shape, "program");
  }

  text(term: Term): string {
    switch (term.kind) {
      case "variable": {
        const text = this.#texts.get(term);
        if (text === undefined) throw new Error(`${term.name} is used before it is declared`);
        return text;
      }
      case "field":
        return this.#codec.types.field(this.text(term.of), term.name, term.shape);
      case "literal":
        if (term.value instanceof Uint8Array) return this.#codec.bytes(term.value);
        if (typeof term.value === "string") return quoted(term.value);
        return typeof term.value === "bigint" ? integerText(term.value) : String(term.value);
      case "constant":
        return this.#codec.types.literal(term.literal);
      case "here":
        return "out.size()";
      case "written":
        return `slice(${this.#range(term)})`;
      case "isUnreadable":
        return `WireCursor.refuses(cursor -> ${decoderName(this.#codec, term.decoder)}(cursor, ${this.#range(term)}))`;
      case "byteAt":
        return `u8(out.array(), ${this.text(term.at)})`;
      case "binary":
        return this.#binary(term);
      case "checksum":
        if (term.of.kind !== "written") throw new Error("a checksum covers bytes of the frame");
        return this.#codec.checksum(term.name, this.#range(term.of));
      default:
        return this.#unary(term);
    }
  }

  #range({ from, to }: { readonly from: Term; readonly to?: Term }): string {
    return `out.array(), ${this.text(from)}, ${to === undefined ? "out.size()" : this.text(to)}`;
  }

  #kindOf({ shape }: Term): Term["shape"]["kind"] {
    return this.#codec.types.resolved(shape).kind;
  }

  #unary(term: Exclude<Extract<Term, { of: Term }>, { kind: "field" | "checksum" }>): string {
    const { types } = this.#codec;
    const subject = this.subject(term.of);
    const { text } = subject;
    const kind = this.#kindOf(term.of);
    switch (term.kind) {
      case "size":
        if (kind === "text") return this.utf8Sizes.get(text) ?? `utf8Bytes(${text}).length`;
        return kind === "bytes" ? `${text}.length` : `${text}.size()`;
      case "isPresent":
        return `${text}.isPresent()`;
      case "isAbsent":
        return `${text}.isEmpty()`;
      case "number":
      case "text":
        return subject.plain;
      case "shown":
        return subject.shown;
      case "length":
        return enclosed(lengthText(subject, subject.isUnsignedLong, term.scale));
      case "isMalformed":
        if (kind === "text") return `${this.utf8Sizes.get(text)} < 0`;
        return kind === "ipv6" ? `WireAddresses.hasZone(${text})` : "false";
      case "among":
        return subject.among(term.values, term.isNot);
      case "hasByte":
      case "endsWith":
        if (term.kind === "hasByte" && kind === "text" && term.byte < 0x80) return `${text}.indexOf(${term.byte}) >= 0`;
        return `${term.kind}(${kind === "text" ? `utf8Bytes(${text})` : text}, ${term.byte})`;
      case "lacks":
        return subject.lacks(term.property);
      case "mismatch":
        return this.#codec.mismatch(term.pattern, text);
      case "differs":
        return subject.differs(term.literal);
      case "isVariant":
        return `${text} instanceof ${types.local(term.variant)}`;
      case "isUnnamed":
        return this.#codec.isUnnamed(types.shapes.declared("enum", term.of.shape).name, term.version, subject.plain);
    }
  }

  #binary({ left, operator, right }: Extract<Term, { kind: "binary" }>): string {
    const own = precedences[operator];
    if (own === comparison && right.kind === "literal" && !(right.value instanceof Uint8Array))
      return this.subject(left).compare(operator, right.value);
    if (own === comparison && right.kind === "constant" && right.literal.kind === "name")
      return this.subject(left).compare(operator, right.literal.name);
    const operand = (term: Term, least: number) => {
      const bindsTighter = term.kind === "binary" && precedences[term.operator] >= least;
      return bindsTighter ? this.text(term) : enclosed(this.text(term));
    };
    return `${operand(left, own === comparison ? own + 1 : own)} ${operator} ${operand(right, own + 1)}`;
  }

  path(path: WritePath): string {
    if (typeof path === "string") return quoted(path);
    if (path.kind === "field") return `${this.path(path.of)} + ${quoted(path.path)}`;
    return `${path.kind}(${this.path(path.of)}, ${this.text(path.by)})`;
  }

  /** The first two arguments of an error. */
  site({ path, at }: Site): string {
    return `${this.path(path)}, ${this.text(at)}`;
  }

  error(error: Refusal): string {
    return `${error.name}(${[this.site(error), ...error.details.map((detail) => this.text(detail))].join(", ")})`;
  }
}

const comparison = 3;
const precedences: Readonly<Record<Operator, number>> = {
  ...{ "||": 1, "&&": 2, "+": 4, "-": 4, "/": 5, "%": 5 },
  ...{ "<": comparison, ">": comparison, ">=": comparison, "==": comparison, "!=": comparison },
};
