import { acronymSnakeCase } from "../../model/naming.ts";
import { planChecksum } from "../../plan/checksums.ts";
import type { Refusal, Site, Term, Variable, WritePath } from "../../plan/encoder-program.ts";
import type { CodecFile } from "./codec-file.ts";
import { binary, not, receiver, reference } from "./expressions.ts";
import { LocalScope, valueName } from "./names.ts";
import { lengthOf, lengthType, offsetType, signedType } from "./numbers.ts";
import type { PendingWrites } from "./pending-writes.ts";
import { printDecoder } from "./print-decoder.ts";
import { bytesText, quoted } from "./rust-text.ts";
import type { RustType } from "./rust-types.ts";
import type { Value } from "./spelling.ts";

/** Prints the terms of one encoder function. The variable `out` has the frame. */
export class EncoderTerms {
  readonly scope: LocalScope = new LocalScope("out", "error", "memory", "used");
  readonly #file: CodecFile;
  readonly #pending: PendingWrites;
  readonly #values = new Map<Variable, Value>();

  constructor(file: CodecFile, pending: PendingWrites) {
    this.#file = file;
    this.#pending = pending;
  }

  /** Gives a variable a name of its own, and returns it. */
  declare(variable: Variable, type: RustType, isReference = false): string {
    const name = this.scope.declare(valueName(variable.name + variable.role));
    this.bind(variable, { text: isReference ? `*${name}` : name, type });
    return name;
  }

  bind(variable: Variable, value: Value): void {
    this.#values.set(variable, value);
  }

  text(term: Term): string {
    return this.value(term).text;
  }

  /** A literal takes the type that its place wants. */
  as(term: Term, type: RustType): string {
    const isNumber = term.kind === "literal" && typeof term.value === "bigint";
    return isNumber ? this.text(term) : this.#file.spelling.converted(this.value(term), type);
  }

  /** A term without the boxes and newtypes around it, as the plan sees it. */
  opened(term: Term): Value {
    return this.#file.spelling.opened(this.value(term));
  }

  /** A text, bytes, a UUID or an address as a slice. */
  bytes(term: Term): string {
    const { text, type } = this.opened(term);
    if (term.kind === "literal" || term.kind === "written") return text;
    if (type.kind === "text") return `${receiver(text)}.as_bytes()`;
    return type.kind === "ipv4" || type.kind === "ipv6" ? `&${receiver(text)}.octets()` : reference(text);
  }

  value(term: Term): Value {
    const { spelling } = this.#file;
    const type = spelling.types.of(term.shape);
    const is = (text: string) => ({ text, type });
    switch (term.kind) {
      case "variable":
        return this.#values.get(term) as Value;
      case "field": {
        if (term.of.shape.kind !== "unknownCase") return spelling.field(this.value(term.of), term.name);
        const text = `${receiver(this.text(term.of))}.${term.name}`;
        return is(term.name === "tag" ? spelling.converted({ text, type: signedType }, type) : text);
      }
      case "literal":
        if (term.value instanceof Uint8Array) return is(bytesText(term.value));
        return is(typeof term.value === "string" ? quoted(term.value) : String(term.value));
      case "constant":
        return is(spelling.literal(term.literal, type));
      case "here":
        return is(this.#pending.here);
      case "written":
        return is(
          `&out.written()[${this.text(term.from)}..${term.to === undefined || term.to.kind === "here" ? "" : this.text(term.to)}]`,
        );
      case "isUnreadable":
        return is(
          `${printDecoder(this.#file, term.decoder)}(out.written(), ${this.text(term.from)}, out.offset()).is_err()`,
        );
      case "byteAt":
        return is(`out.written()[${this.text(term.at)}]`);
      case "binary":
        return this.#binary(term, type);
      case "checksum": {
        const sum = this.#file.checksum(term.name, this.text(term.of));
        return is(type.kind === "integer" && planChecksum(term.name).kind === "own" ? `u64::from(${sum})` : sum);
      }
      case "number":
        return spelling.number(this.value(term.of));
      case "text":
        return this.value(term.of);
      case "length":
        return term.scale === undefined
          ? is(this.as(term.of, lengthType))
          : lengthOf(spelling, this.value(term.of), term.scale);
      default:
        return is(this.#ofOne(term));
    }
  }

  #ofOne(term: Extract<Term, { of: Term }>): string {
    const { spelling } = this.#file;
    const of = this.opened(term.of);
    switch (term.kind) {
      case "size":
        return `${receiver(of.text)}.len()`;
      case "isPresent":
        return `${receiver(of.text)}.is_some()`;
      case "isAbsent":
        return `${receiver(of.text)}.is_none()`;
      case "shown":
        return spelling.shown(of);
      case "among":
        return spelling.among(of, term.values, term.isNot);
      case "hasByte":
        return `${receiver(this.bytes(term.of))}.contains(&${term.byte})`;
      case "endsWith":
        return `${receiver(this.bytes(term.of))}.last() == Some(&${term.byte})`;
      case "lacks":
        return this.#file.spelling.lacks(of, term.property);
      case "mismatch":
        return this.#file.mismatch(term.pattern, of);
      case "isVariant": {
        const { key = "", type } = spelling.types.variantOf(term.variant)?.variant ?? {};
        return `matches!(${reference(of.text)}, ${spelling.path(of.type, key)}${type === undefined ? "" : "(_)"})`;
      }
      case "differs":
        return spelling.differs(of, term.literal);
      default:
        // No check is needed: Rust's types rule out non-Unicode texts, addresses of another kind, and enum values without a
        // name.
        return "false";
    }
  }

  #binary({ left, operator, right }: Term & { kind: "binary" }, type: RustType): Value {
    if (type.kind === "text") return { text: `format_args!("{}{}", ${this.text(left)}, ${this.text(right)})`, type };
    const sum = operator === "/" && left.kind === "binary" && left.operator === "+" ? left : undefined;
    if (sum?.left.kind === "variable" && Number(this.text(sum.right)) + 1 === Number(this.text(right)))
      return { text: `${this.text(sum.left)}.div_ceil(${this.text(right)})`, type };
    const [one, other] = [this.value(left), this.value(right)];
    if (type.kind !== "bool")
      return { text: binary(one.text, operator, other.text), type: left.kind === "literal" ? other.type : one.type };
    if (right.kind === "literal" && (typeof right.value === "bigint" || typeof right.value === "string"))
      return { text: this.#file.spelling.compared(one, operator, right.value), type };
    if (operator === "==" && other.text === "false") return { text: not(one.text), type };
    if (operator === "!=" && one.type.kind === "bool" && other.text.startsWith("!"))
      return { text: binary(one.text, "==", not(other.text)), type };
    return { text: binary(one.text, operator, other.text), type };
  }

  path(path: WritePath): string {
    if (typeof path === "string") return quoted(path);
    if (path.kind === "field") return `&wire::field(${this.path(path.of)}, ${quoted(path.path)})`;
    const by = this.text(path.by);
    return `&wire::${path.kind}(${this.path(path.of)}, ${path.kind === "entry" ? reference(by) : by})`;
  }

  /** The first two arguments of an error. */
  site({ path, at }: Site): string {
    return `${this.path(path)}, ${this.as(at, offsetType)}`;
  }

  error(error: Refusal): string {
    // A number without a type would be an i32.
    const details = error.details.map((one) => this.text(one).replace(/^-?\d{10,}$/, "$&_i128"));
    return `wire::${acronymSnakeCase(error.name)}(${[this.site(error), ...details].join(", ")})`;
  }
}
