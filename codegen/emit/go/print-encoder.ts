import { pascalCase } from "../../model/naming.ts";
import type {
  Bits,
  Block,
  EncoderFunction,
  Statement,
  StatementOf,
  Term,
  WriteStatement,
} from "../../plan/encoder-program.ts";
import { amongText, goOperators, hasRanges } from "../among-text.ts";
import type { CodecFile } from "./codec-file.ts";
import { type GoWriter, quoted } from "./go-text.ts";
import { std, unmarked } from "./libraries.ts";
import { appendText, byteOrder, setText } from "./numbers.ts";
import { indexed, TermPrinter } from "./print-terms.ts";
import { receiver } from "./value-types.ts";

/** Prints a function of the plan, and those that it calls. Returns its name. */
export function printEncoder(file: CodecFile, key: string): string {
  const planned = file.encoders.functions.get(key) as EncoderFunction;
  return file.function(`encode${file.nameFor(planned.name, key)}`, () => {
    const { kind, value, inherited, usesMemory, body } = planned;
    const terms = new TermPrinter(file);
    const star = isRecord(file, value) ? "*" : "";
    terms.bind(value, star + value.name);
    const parameters = [
      `b []byte, ${value.name} ${star}${file.types.text(value.shape)}`,
      ...(usesMemory && kind === "type" ? ["memory map[string]int"] : []),
      ...inherited.map((one) => `${terms.declare(one)} ${file.types.text(one.shape)}`),
    ];
    return {
      parameters: parameters.join(", "),
      returns: kind === "family" ? "([]byte, *WireError)" : "(_ []byte, err *WireError)",
      body: (writer) => {
        if (usesMemory && kind === "message") writer.line("memory := map[string]int{}");
        new Printer(file, writer, terms).all(body);
        if (kind !== "family") writer.line("return b, nil");
      },
    };
  });
}

/** Whether a term is a struct, which functions take by pointer. */
function isRecord({ types }: CodecFile, { shape }: Term): boolean {
  return types.shapes.resolved(shape).kind === "record";
}

class Printer {
  readonly #file: CodecFile;
  readonly #writer: GoWriter;
  readonly #terms: TermPrinter;

  constructor(file: CodecFile, writer: GoWriter, terms: TermPrinter) {
    this.#file = file;
    this.#writer = writer;
    this.#terms = terms;
  }

  all(block: Block): void {
    for (const one of block) this.#statement(one);
  }

  #statement(one: Statement): unknown {
    const [writer, terms, { types }] = [this.#writer, this.#terms, this.#file];
    switch (one.op) {
      case "let": {
        const text = terms.text(one.value);
        const typed = one.value.kind === "literal" ? `${types.text(one.into.shape)}(${text})` : text;
        return writer.line(`${terms.declare(one.into)} := ${typed}`);
      }
      case "set":
        return writer.line(`${terms.text(one.into)} = ${terms.text(one.value)}`);
      case "fail":
        return this.#refuse(one.condition && terms.text(one.condition), terms.error(one.error));
      case "if":
        return writer.block(`if ${terms.text(one.condition)}`, () => this.all(one.body));
      case "ifPresent": {
        const value = terms.text(one.value);
        terms.bind(one.into, types.needsPointer(one.into.shape) ? `*${value}` : value);
        if (one.otherwise.length === 0) return writer.block(`if ${value} != nil`, () => this.all(one.body));
        return writer.either(
          `${value} == nil`,
          () => this.all(one.otherwise),
          () => this.all(one.body),
        );
      }
      case "switch": {
        const [value, isRanged] = [terms.text(one.value), hasRanges(one.cases)];
        const cases = one.cases.map((each) => {
          const labels = isRanged
            ? [amongText(value, each, goOperators)]
            : each.is?.map((plain) => JSON.stringify(plain));
          return [`case ${labels?.join(", ")}`, () => this.all(each.body)] as const;
        });
        return writer.choose(isRanged ? "" : value, [...cases, ["default", () => this.all(one.otherwise)]]);
      }
      case "match":
        return this.#match(one);
      case "narrow":
        return this.#narrow(one);
      case "each":
        return this.#each(one);
      case "call":
        return this.#call(one);
      case "raw": {
        const [scale, value] = [this.#file.scale(one.scale), terms.text(one.value)];
        const [number, fits] = ["Rounded", "Fits"].map((role) => terms.names.declare(one.into.name, role));
        writer.line(`${number}, ${fits} := ${scale}.fitted(${value})`);
        this.#refuse(`!${fits}`, `${scale}.refusal(${terms.site(one)}, ${value})`);
        return writer.line(`${terms.declare(one.into)} := ${this.#file.types.text(one.into.shape)}(${number})`);
      }
      case "encodeText": {
        const [data, fits] = [terms.declare(one.into), terms.names.declare(one.into.name, "Fits")];
        writer.line(`${data}, ${fits} := ${this.#file.encoding(one.encoding)}.bytes(${terms.text(one.value)})`);
        return this.#refuse(`!${fits}`, terms.error(one.error));
      }
      default:
        return this.#write(one);
    }
  }

  #refuse(condition: string | undefined, error: string): void {
    const leave = () => this.#writer.line(`return b, ${error}`);
    if (condition === undefined) leave();
    else this.#writer.block(`if ${condition}`, leave);
  }

  /** A switch over the pointer in an interface. It refuses other types, nil, and pointers that are nil. */
  #match(one: StatementOf<"match">): void {
    const union = this.#terms.text(one.value);
    const local = /^\w+$/.test(union) ? union : this.#terms.names.declare("union", "Case");
    const error = (shown: string) => `invalidValue(${this.#terms.site(one)}, ${shown}, ${quoted(one.expected)})`;
    const cases = one.cases.map(({ into, body }) => {
      const print = () => {
        this.#terms.bind(into, `*${local}`);
        this.#refuse(`${local} == nil`, error('"nil"'));
        this.all(body);
      };
      return [`case *${this.#file.types.text(into.shape)}`, print] as const;
    });
    // Printing the value itself would move every message to the heap.
    const other = () => this.#refuse(undefined, error(`otherType(${local} == nil)`));
    this.#writer.choose(`${local} := ${indexed(union)}.(type)`, [...cases, ["default", other]]);
  }

  #narrow(one: StatementOf<"narrow">): void {
    const [terms, { types }] = [this.#terms, this.#file];
    const value = terms.text(one.value);
    if (types.text(types.shapes.resolved(one.value.shape)) !== "any") return void terms.bind(one.into, value);
    const [local, fits] = [one.isUnused ? "_" : terms.declare(one.into), terms.names.declare(one.into.name, "Fits")];
    const type = types.text(one.into.shape);
    this.#writer.line(`${local}, ${fits} := ${indexed(value)}.(${type})`);
    const expected = quoted(`${unmarked(type)}, as ${one.decider} says`);
    this.#refuse(`!${fits}`, `invalidValue(${terms.site(one)}, otherType(${value} == nil), ${expected})`);
  }

  #each({ value, by, into, body, isUnused, isItemUnused }: StatementOf<"each">): void {
    const [writer, terms] = [this.#writer, this.#terms];
    if (isUnused) {
      writer.block(`for range ${terms.text(value)}`, () => this.all(body));
      return;
    }
    const [list, key] = [terms.text(value), terms.declare(by)];
    const item = `${indexed(list)}[${key}]`;
    if (by.shape.kind === "offset") {
      terms.bind(into, item);
      writer.block(`for ${key} := range ${list}`, () => this.all(body));
      return;
    }
    const few = terms.names.declare(by.name, "Few");
    writer.line("// Most maps are small: their keys need no memory of their own.");
    writer.line(`var ${few} [16]string`);
    writer.block(`for _, ${key} := range sortedKeys(${few}[:0], ${list})`, () => {
      if (!isItemUnused) writer.line(`${terms.declare(into)} := ${item}`);
      this.all(body);
    });
  }

  #call({ key, value, inherited, path }: StatementOf<"call">): void {
    const callee = this.#file.encoders.functions.get(key) as EncoderFunction;
    const text = this.#terms.text(value);
    const pointer = text.startsWith("*") ? text.slice(1) : `&${text}`;
    const others = [
      ...(callee.usesMemory && callee.kind === "type" ? ["memory"] : []),
      ...inherited.map((one) => this.#terms.text(one, 2)),
    ];
    const call = `${printEncoder(this.#file, key)}(${["b", isRecord(this.#file, callee.value) ? pointer : text, ...others].join(", ")})`;
    const error = path === undefined ? "err" : `within(err, ${this.#terms.path(path)})`;
    if (callee.kind === "message") this.#writer.line(`return ${call}`);
    else this.#refuse(`b, err = ${call}; err != nil`, error);
  }

  // -------------------------------------------------------------------- bytes

  #write(one: WriteStatement): unknown {
    const [writer, terms] = [this.#writer, this.#terms];
    const x = (term: Term) => terms.text(term, 2);
    switch (one.op) {
      case "number":
        return writer.line(this.#number(one));
      case "bytes":
        return one.at === undefined ? this.#bytes(one.value) : writer.line(`copy(b[${x(one.at)}:], ${x(one.value)})`);
      case "fill": {
        const { count, byte } = one;
        if (count.kind !== "literal" || Number(count.value) > 8)
          return writer.line(`b = withFill(b, ${x(count)}, ${byte})`);
        return writer.line(`b = append(b, ${Array(Number(count.value)).fill(byte).join(", ")})`);
      }
      case "trim":
        return writer.line(`b = b[:trimEnd(b, ${x(one.from)}, len(b), 0)]`);
      case "word": {
        const { size, order, members } = one;
        const word = members.map((member) => this.#inWord(member, size === 1 ? "byte" : "uint64")).join("|") || "0";
        return writer.line(size === 1 ? `b = append(b, ${word})` : `b = with${pascalCase(order)}(b, ${word}, ${size})`);
      }
      case "bits": {
        const { size, order, member } = one;
        const [at, wide] = [x(one.at), this.#asNumber(member.value, "uint64")];
        if (size > 8) return writer.line(`${order}SetBits(b[${at}:], ${member.offset}, ${member.bits}, ${wide})`);
        if (size > 1) return writer.line(`${order}Or(b[${at}:], ${wide}<<${member.shift}, ${size})`);
        return writer.line(`b[${at}] |= byte(${x(member.value)} << ${member.shift})`);
      }
      case "putBits": {
        const [used, wide] = [x(one.used), this.#asNumber(one.value, "uint64")];
        return writer.line(`b, ${used} = with${pascalCase(one.order)}Bits(b, ${used}, ${one.bits}, ${wide})`);
      }
      case "setBits":
        return writer.line(
          `${one.order}SetBits(b[${x(one.at)}:], ${x(one.used)}, ${one.bits}, ${this.#asNumber(one.value, "uint64")})`,
        );
      case "pack":
        return writer.line(`b = packed(b, ${x(one.from)}, ${x(one.used)})`);
      case "custom": {
        const [frame, refused] = ["Frame", "Refused"].map((role) => terms.names.declare(one.field, role));
        writer.line(`${frame}, ${refused} := append${pascalCase(one.name)}(b, ${x(one.value)}, memory)`);
        this.#refuse(`${refused} != nil`, `refusedByFunction(${terms.site(one)}, ${refused})`);
        return writer.line(`b = ${frame}`);
      }
    }
  }

  #number({ step, value, at }: StatementOf<"number">): string {
    const { types } = this.#file;
    const text = this.#terms.text(value, 2);
    if (step.kind === "float")
      return `b = ${byteOrder(step.order)}.AppendUint${step.bits}(b, ${std.math}.Float${step.bits}bits(${text}))`;
    if (at !== undefined) return setText(step, this.#terms.text(at, 2), text);
    const shape = types.shapes.resolved(value.shape);
    if (shape.kind === "bool") return appendText(step, `bit(${text})`, "uint8");
    if (value.kind !== "literal") return appendText(step, text, types.text(shape));
    // The constant is made unsigned here, because Go refuses to convert a negative constant to an unsigned type.
    const isFixed = step.coding === "fixed" && step.longer === undefined;
    return appendText(step, isFixed ? String(BigInt.asUintN(step.bits, BigInt(text))) : text, "uint8");
  }

  #bytes(value: Term): void {
    const { kind } = this.#file.types.shapes.resolved(value.shape);
    let text = this.#terms.text(value, 2);
    if (kind === "ipv4" || kind === "ipv6") {
      const local = this.#terms.names.declare("name" in value ? value.name : "address", "Bytes");
      this.#writer.line(`${local} := ${receiver(text)}.As${kind === "ipv4" ? 4 : 16}()`);
      text = local;
    }
    const isArray = kind === "uuid" || kind === "ipv4" || kind === "ipv6";
    this.#writer.line(`b = append(b, ${isArray ? `${receiver(text)}[:]` : text}...)`);
  }

  #inWord({ value, bits, shift }: Bits, type: string): string {
    const { shapes } = this.#file.types;
    const shape = shapes.resolved(value.shape);
    const number = shape.kind === "enum" ? shapes.declared("enum", shape).number : shape;
    const mask = number.kind === "integer" && number.isSigned ? `&${2n ** BigInt(bits) - 1n}` : "";
    const text = value.kind === "literal" ? this.#terms.text(value) : this.#asNumber(value, type);
    return `${text}${mask}${shift === 0 ? "" : `<<${shift}`}`;
  }

  #asNumber(value: Term, type: string): string {
    const text = this.#terms.text(value, 2);
    return `${type}(${this.#file.types.shapes.resolved(value.shape).kind === "bool" ? `bit(${text})` : text})`;
  }
}
