import type { Values } from "../../model/conditions.ts";
import type { DecoderFunction } from "../../plan/decoder-operations.ts";
import type { Term, Variable } from "../../plan/encoder-program.ts";
import type { Shape } from "../../plan/shapes.ts";
import { cast, integerText, joined, member, operand, quoted } from "./c-text.ts";
import { type CodecFile, patternRefusal } from "./codec-file.ts";
import type { Comparison } from "./literals.ts";
import { lacksProperty } from "./literals.ts";
import { localName, type Scope } from "./names.ts";
import { lengthText } from "./numbers.ts";
import { printDecoder } from "./print-decoder.ts";

/** Prints the terms of one encoder function. */
export class TermPrinter {
  readonly names: Scope;
  readonly #file: CodecFile;
  readonly #owner: string;
  readonly #texts = new Map<Variable, string>();

  /** `owner` is the type or message that the function writes. */
  constructor(file: CodecFile, owner: string) {
    this.names = file.names.locals("w", "data", "value", "memory", "used");
    this.#file = file;
    this.#owner = owner;
  }

  /** Gives a variable a name of its own. */
  declare(variable: Variable): string {
    return this.bind(variable, this.names.fresh(localName(variable.name + variable.role)));
  }

  /** Lets an expression stand for a variable. */
  bind(variable: Variable, text: string): string {
    this.#texts.set(variable, text);
    return text;
  }

  /** A term with the type of a shape. */
  as(term: Term, shape: Shape): string {
    const { types } = this.#file;
    const isSame = term.kind === "literal" || !types.isScalar(shape) || types.key(term.shape) === types.key(shape);
    return isSame ? this.text(term) : cast(types.text(shape), this.text(term));
  }

  /** The condition of a check. An encoder that only counts bytes leaves out the checks that need them. */
  refusal(condition: Term): string {
    return needsBytes(condition) ? joined(["!w->is_full", this.text(condition)], "&&") : this.text(condition);
  }

  /** The pointer to the bytes of a text, bytes, a UUID or an address, and their number. */
  view(term: Term): { readonly data: string; readonly size: string } {
    if (term.kind === "literal" && term.value instanceof Uint8Array)
      return { data: quoted(term.value), size: `${term.value.length}` };
    const [text, { kind }] = [this.text(term), this.#file.types.shapes.resolved(term.shape)];
    if (kind === "text" || kind === "bytes") return { data: member(text, "data"), size: member(text, "size") };
    return { data: member(text, "bytes"), size: kind === "ipv4" ? "4" : "16" };
  }

  among(term: Term, values: Values, isNot = false): string {
    return this.#file.literals.among(this.text(term), comparedShape(term), values, isNot);
  }

  text(term: Term): string {
    const { types } = this.#file;
    switch (term.kind) {
      case "variable": {
        const text = this.#texts.get(term);
        if (text === undefined) throw new Error(`${term.name} is used before it is declared`);
        return text;
      }
      case "field": {
        const of = this.text(term.of);
        if (term.of.shape.kind !== "unknownCase") return this.#file.written(of, term.of.shape, term.name);
        return term.shape.kind === "integer" ? cast(types.text(term.shape), member(of, "tag")) : member(of, "bytes");
      }
      case "literal":
        return typeof term.value === "bigint" ? integerText(term.value) : String(term.value);
      case "constant":
        return this.#file.literal(term.literal);
      case "here":
        return "wire_here(w)";
      case "written":
        return `wire_written(w, ${this.text(term.from)}, ${term.to === undefined ? "wire_here(w)" : this.text(term.to)})`;
      case "isUnreadable":
        return `${printRefusal(this.#file, term.decoder)}(w, ${this.text(term.from)})`;
      case "byteAt":
        return `wire_written_at(w, ${this.text(term.at)})`;
      case "binary":
        return this.#binary(term);
      case "checksum":
        return this.#file.checksum(term.name, this.text(term.of), term.shape.kind === "bytes");
      default:
        return this.#ofOne(term, this.text(term.of));
    }
  }

  #ofOne(term: Exclude<Extract<Term, { of: Term }>, { kind: "field" | "checksum" }>, of: string): string {
    const { types, literals } = this.#file;
    const shape = types.shapes.resolved(term.of.shape);
    const { data, size } = this.view(term.of);
    switch (term.kind) {
      case "size":
        return `(ptrdiff_t)${shape.kind === "list" || shape.kind === "map" ? member(of, "count") : size}`;
      case "isPresent":
        return member(of, "has_value");
      case "isAbsent":
        return `!${member(of, "has_value")}`;
      case "number":
      case "text":
      case "shown":
        return of;
      case "length": {
        const isHuge = shape.kind === "integer" && shape.bits === 64 && !shape.isSigned;
        if (term.scale !== undefined) return lengthText(of, isHuge, term.scale);
        return `wire_length(${isHuge ? cast("int64_t", of) : of})`;
      }
      case "isMalformed":
        return shape.kind === "text" ? `!wire_is_utf8(${data}, ${size})` : "false";
      case "among":
        return this.among(term.of, term.values, term.isNot);
      case "hasByte":
        return `wire_has(${data}, ${size}, ${term.byte})`;
      case "endsWith":
        return `${size} > 0 && (uint8_t)${data}[${size} - 1] == ${term.byte}`;
      case "lacks":
        return lacksProperty(term.property, of);
      case "mismatch":
        throw patternRefusal(term.pattern, this.#owner + ("name" in term.of ? `.${term.of.name}` : ""));
      case "differs":
        return literals.differs(of, term.literal);
      case "isVariant":
        return `${member(of, "type")} == ${types.alternative(term.of.shape, term.variant).constant}`;
      case "isUnnamed":
        return this.#file.isUnnamed(of, shape, types.shapes.declared("enum", shape).name, term.version);
    }
  }

  #binary({ left, operator, right }: Extract<Term, { kind: "binary" }>): string {
    const [one, other] = [this.text(left), this.text(right)];
    if (operator === "&&" || operator === "||") return joined([one, other], operator);
    if (right.kind === "literal" && typeof right.value !== "boolean" && comparisons.includes(operator))
      return this.#file.literals.compare(one, comparedShape(left), operator as Comparison, right.value);
    // Compilers take a negation before a comparison for a mistake.
    return `${one.startsWith("!") ? `(${one})` : operand(one)} ${operator} ${operand(other)}`;
  }
}

/** Prints the function that tries a union's decoder on the last bytes of an encoder. A value that needs a larger arena is refused. */
function printRefusal(file: CodecFile, key: string): string {
  const { name: union, result } = file.decoders.functions[key] as DecoderFunction;
  const name = file.names.internal(`refusal ${key}`, `refuses_${union}`);
  const head = () => `static bool ${name}(const wire_codec *frame, ptrdiff_t start)`;
  return file.function(name, head, (writer) => {
    writer.line("uint64_t memory[64];");
    writer.line(`const ${file.runtime("arena")} arena = {memory, sizeof memory, 0};`);
    writer.line(`${file.types.text(file.types.shapes.of(result))} value;`);
    writer.line("wire_codec decoder;");
    writer.line("wire_begin_decoding(&decoder, frame->memory, &arena, NULL);");
    writer.line(`return ${printDecoder(file, key)}(&decoder, &value, start, wire_here(frame)) < 0;`);
  });
}

/** Whether a term looks at a byte of the frame, at a checksum, or into a text in another encoding. */
function needsBytes(term: Term): boolean {
  if (term.kind === "variable") return term.role === "Checksum";
  if (term.kind === "binary") return needsBytes(term.left) || needsBytes(term.right);
  if ((term.kind === "hasByte" || term.kind === "endsWith") && term.of.kind === "variable")
    return term.of.role === "Data";
  return term.kind === "byteAt" || term.kind === "isUnreadable" || ("of" in term && needsBytes(term.of));
}

/** The shape to compare a term in: C compares a value as it is, and converts the other side. */
function comparedShape(term: Term): Shape {
  return term.kind === "text" || term.kind === "number" ? term.of.shape : term.shape;
}

const comparisons: readonly string[] = ["<", ">", ">=", "==", "!="];
