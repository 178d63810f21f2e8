import type { Operator, Refusal, Site, Term, Variable, WritePath } from "../../plan/encoder-program.ts";
import { amongText, goOperators } from "../among-text.ts";
import type { CodecFile } from "./codec-file.ts";
import { bytesText, quoted } from "./go-text.ts";
import { std } from "./libraries.ts";
import { LocalNames } from "./names.ts";
import { lengthText } from "./numbers.ts";
import { printDecoder } from "./print-decoder.ts";
import { lacksProperty, receiver } from "./value-types.ts";

/** Prints the terms of one encoder function. The variable `b` has the frame from its first byte on. */
export class TermPrinter {
  readonly names: LocalNames;
  readonly #file: CodecFile;
  readonly #texts = new Map<Variable, string>();

  constructor(file: CodecFile) {
    this.#file = file;
    this.names = new LocalNames(file.names);
  }

  /** Gives a variable a name of its own. */
  declare(variable: Variable): string {
    return this.bind(variable, this.names.declare(variable.name, variable.role));
  }

  /** Lets an expression stand for a variable. */
  bind(variable: Variable, text: string): string {
    this.#texts.set(variable, text);
    return text;
  }

  /**
   * `depth` is 1 for a whole expression, and more in operands and arguments. The depth determines whether gofmt puts spaces
   * around operators.
   */
  text(term: Term, depth = 1): string {
    const { types } = this.#file;
    const inner = (one: Term) => this.text(one, depth + 1);
    switch (term.kind) {
      case "variable":
        return this.#texts.get(term) ?? fail(`${term.name} is used before it is declared`);
      case "field":
        if (term.of.shape.kind !== "unknownCase")
          return types.written(receiver(inner(term.of)), term.of.shape, term.name, (one) => this.#file.fallback(one));
        if (term.shape.kind !== "integer") return `${receiver(inner(term.of))}.Data`;
        return term.shape.isSigned ? `int64(${receiver(inner(term.of))}.Tag)` : `${receiver(inner(term.of))}.Tag`;
      case "literal":
        if (term.value instanceof Uint8Array) return bytesText(term.value);
        return typeof term.value === "string" ? quoted(term.value) : String(term.value);
      case "constant":
        return types.literal(term.literal);
      case "here":
        return "len(b)";
      case "written":
        return term.to === undefined ? `b[${inner(term.from)}:]` : `slice(b, ${inner(term.from)}, ${inner(term.to)})`;
      case "isUnreadable":
        return `isRefused(${printDecoder(this.#file, term.decoder)}(b, ${inner(term.from)}, len(b)))`;
      case "byteAt":
        return `b[${inner(term.at)}]`;
      case "binary":
        return this.#binary(term, depth);
      case "checksum":
        return `${this.#file.checksum(term.name)}(${this.text(term.of, depth)})`;
      default:
        return this.#ofOne(term, this.text(term.of, depth), depth);
    }
  }

  #ofOne(
    term: Exclude<Extract<Term, { of: Term }>, { kind: "field" | "checksum" }>,
    of: string,
    depth: number,
  ): string {
    const { types } = this.#file;
    const shape = types.shapes.resolved(term.of.shape);
    switch (term.kind) {
      case "size":
        return `len(${of})`;
      case "isPresent":
        return `${of} != nil`;
      case "isAbsent":
        return `${of} == nil`;
      case "number":
        return shape.kind === "bool" ? `bit(${of})` : of;
      case "text":
        return types.compared(of, shape);
      case "shown":
        return types.shown(of, shape);
      case "length":
        return term.scale === undefined ? `int64(${of})` : lengthText(of, types.text(shape), term.scale, depth === 1);
      case "isMalformed":
        if (shape.kind === "ipv4") return `!${receiver(of)}.Is4()`;
        // An address with a zone, as in fe80::1%eth0, is refused, because the wire format cannot carry the zone.
        if (shape.kind === "ipv6") return `!${receiver(of)}.Is6() || ${receiver(of)}.Zone() != ""`;
        return `!${std.utf8}.ValidString(${of})`;
      case "among":
        return amongText(of, { ...term.values, isNot: term.isNot }, goOperators);
      case "hasByte":
        return `${shape.kind === "text" ? std.strings : std.bytes}.IndexByte(${this.text(term.of, depth + 1)}, ${term.byte}) >= 0`;
      case "endsWith":
        return `len(${of}) > 0 && ${indexed(of)}[len(${of})-1] == ${term.byte}`;
      case "lacks":
        return lacksProperty(term.property, of);
      case "mismatch":
        return `!${this.#file.pattern(term.pattern)}.MatchString(${of})`;
      case "differs":
        return types.differs(of, term.literal);
      case "isVariant":
        return `hasType[*${types.text(term.variant)}](${of})`;
      case "isUnnamed":
        return `!${this.#file.knownNames(types.shapes.declared("enum", shape).name, term.version)}(${of})`;
    }
  }

  #binary({ left, operator, right }: Extract<Term, { kind: "binary" }>, depth: number): string {
    const own = precedences[operator];
    const side = (one: Term, isRight: boolean) => {
      const other = precedenceOf(one);
      const isEnclosed = other < own || (other === own && (isRight || own === comparison));
      if (isEnclosed) return `(${this.text(one, depth)})`;
      return this.text(one, other === own && !isRight ? depth : depth + 1);
    };
    const space = own <= comparison || depth === 1 ? " " : "";
    return `${side(left, false)}${space}${operator}${space}${side(right, true)}`;
  }

  path(path: WritePath): string {
    if (typeof path === "string") return quoted(path);
    if (path.kind === "field") return `${this.path(path.of)}+${quoted(path.path)}`;
    return `${path.kind === "element" ? "index" : "entry"}(${this.path(path.of)}, ${this.text(path.by)})`;
  }

  /** The first two arguments of an error. */
  site({ path, at }: Site): string {
    return `${this.path(path)}, ${this.text(at, 2)}`;
  }

  error(error: Refusal): string {
    const details = error.details.map((one) => `, ${this.text(one, 2)}`).join("");
    return `${error.name.replace("Utf8", "UTF8")}(${this.site(error)}${details})`;
  }
}

/** An expression that an index or a type assertion can follow. */
export function indexed(text: string): string {
  return text.startsWith("*") ? `(${text})` : text;
}

function precedenceOf(term: Term): number {
  if (term.kind === "binary") return precedences[term.operator];
  if (term.kind === "isPresent" || term.kind === "isAbsent") return comparison;
  return term.kind === "among" ? precedences["||"] : Number.POSITIVE_INFINITY;
}

function fail(problem: string): never {
  throw new Error(problem);
}

const comparison = 3;
const precedences: Readonly<Record<Operator, number>> = {
  ...{ "||": 1, "&&": 2, "+": 4, "-": 4, "/": 5, "%": 5 },
  ...{ "<": comparison, ">": comparison, ">=": comparison, "==": comparison, "!=": comparison },
};
