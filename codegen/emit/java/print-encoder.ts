import { pascalCase } from "../../model/naming.ts";
import { unsigned } from "../../plan/decode-fields.ts";
import { withoutUnused } from "../../plan/encoder-body.ts";
import type {
  Bits,
  Block,
  EncoderFunction,
  Statement,
  StatementOf,
  Term,
  Variable,
  WriteStatement,
} from "../../plan/encoder-program.ts";
import { reservedSizeOf } from "../../plan/numbers.ts";
import { unary } from "../../plan/terms.ts";
import { type Codec, type Method, nullTerm } from "./codec.ts";
import { EncoderTerms } from "./encoder-terms.ts";
import { type Branch, casesPerMethod, enclosed, type JavaWriter, listText, quoted } from "./java-text.ts";
import { lastUsesBy } from "./last-uses.ts";
import { writeText } from "./numbers.ts";
import { catchHead } from "./print-decoder.ts";

/** The name by which `caller` calls a function of the plan. Its arguments begin with the writer and the value. */
export function encoderName(
  codec: Codec,
  key: string,
  caller?: Method,
  planned: EncoderFunction = codec.encoderPlan.functions.get(key) as EncoderFunction,
): string {
  const print = (writer: JavaWriter, method: Method) => new EncoderPrinter(codec, planned, writer, method).print();
  return codec.encoders.use(key, `encode${planned.name}`, print, caller);
}

/** The statement that appends constant bytes. */
export function appendText(codec: Codec, bytes: Uint8Array): string {
  if (bytes.length === 0 || bytes.length > 8) return `out.bytes(${codec.bytes(bytes)});`;
  return writeText(unsigned(bytes.length * 8), `0x${Buffer.from(bytes).toString("hex")}${bytes.length < 4 ? "" : "L"}`);
}

class EncoderPrinter {
  readonly #codec: Codec;
  readonly #planned: EncoderFunction;
  readonly #writer: JavaWriter;
  readonly #method: Method;
  readonly #terms: EncoderTerms;

  constructor(codec: Codec, planned: EncoderFunction, writer: JavaWriter, method: Method) {
    this.#codec = codec;
    this.#planned = planned;
    this.#writer = writer;
    this.#method = method;
    this.#terms = new EncoderTerms(codec);
  }

  print(): void {
    const { kind, value, inherited, usesMemory, body } = this.#planned;
    const memory = "Map<String, Integer> memory";
    const parameters = ["WireWriter out", ...[value, ...inherited].map((variable) => this.#declaration(variable))];
    if (usesMemory && kind === "type") parameters.push(memory);
    this.#writer.block(listText(`static void ${this.#method.name}(`, parameters, ")"), () => {
      if (usesMemory && kind === "message") this.#writer.line(`${memory} = new HashMap<>();`);
      const lastUses = lastUsesIn(body);
      let variables = [...inherited];
      for (const [index, statement] of body.entries()) {
        variables = variables.filter((variable) => (lastUses.get(variable) ?? -1) >= index);
        if (this.#writer.isFull && this.#continueWith(body.slice(index), variables)) return;
        this.#statement(statement, body);
        if (statement.op === "let" || statement.op === "raw" || statement.op === "encodeText")
          variables.push(statement.into);
      }
    });
  }

  /** Calls another method for the last statements. Returns false if they need more variables than it can have parameters. */
  #continueWith(body: Block, inherited: readonly Variable[]): boolean {
    const shapes = inherited.map(({ shape }) => shape);
    if (!this.#codec.types.fitsParameters(shapes, 3)) return false;
    const rest = { ...this.#planned, kind: "type", inherited, body } as const;
    this.#writer.line(this.#callText(`rest of ${this.#method.name}`, rest, [rest.value, ...inherited]));
    return true;
  }

  #declaration(variable: Variable): string {
    return `${this.#codec.types.local(variable.shape)} ${this.#terms.declare(variable)}`;
  }

  #define(variable: Variable, value: string): void {
    this.#writer.line(`${this.#declaration(variable)} = ${value};`);
  }

  #all(block: Block): void {
    const { utf8Sizes } = this.#terms;
    for (const statement of block) this.#statement(statement, block);
    this.#terms.utf8Sizes = utf8Sizes;
  }

  #statement(statement: Statement, block: Block): unknown {
    const writer = this.#writer;
    const terms = this.#terms;
    const { types } = this.#codec;
    switch (statement.op) {
      case "let": {
        const { into, value } = statement;
        const isPlaceholder = value.kind === "literal" && types.resolved(into.shape).kind === "enum";
        return this.#define(into, isPlaceholder ? "null" : terms.text(value));
      }
      case "set":
        return writer.line(`${terms.text(statement.into)} = ${terms.text(statement.value)};`);
      case "fail":
        return this.#fail(statement);
      case "if":
        return writer.block(`if (${terms.text(statement.condition)})`, () => this.#all(statement.body));
      case "ifPresent":
        return this.#ifPresent(statement);
      case "switch":
        return terms.subject(statement.value).select(writer, statement, (body) => this.#all(body));
      case "match":
        return this.#match(statement);
      case "narrow":
        return this.#narrow(statement);
      case "each":
        return this.#each(statement);
      case "call":
        return this.#call(statement);
      case "raw": {
        const scale = this.#codec.scale(statement.scale);
        const value = terms.text(statement.value);
        writer.throwIf(`!${scale}.fits(${value})`, `${scale}.refusal(${terms.site(statement)}, ${value})`);
        return this.#define(statement.into, `(${types.local(statement.into.shape)}) ${scale}.nearest(${value})`);
      }
      case "encodeText":
        this.#define(
          statement.into,
          `${this.#codec.encoding(statement.encoding)}.bytes(${terms.text(statement.value)})`,
        );
        return writer.throwIf(`${terms.text(statement.into)} == null`, terms.error(statement.error));
      case "custom": {
        const call = `Functions.write${pascalCase(statement.name)}(out, ${terms.text(statement.value)}, memory);`;
        const start = terms.names.declare(statement.field, "Start");
        writer.line(`int ${start} = ${terms.text(statement.at)};`);
        const refuse = () => writer.leave(`throw refusedByFunction(${terms.path(statement.path)}, ${start}, refusal);`);
        return writer.chain(["try", () => writer.line(call)], ["catch (RuntimeException refusal)", refuse]);
      }
      default:
        return writer.line(this.#write(statement, block));
    }
  }

  #fail({ condition, error }: StatementOf<"fail">): void {
    const terms = this.#terms;
    // A path with an index costs time, so only a constant one is passed before the test.
    if (condition?.kind === "binary" && condition.right === nullTerm && typeof error.path === "string")
      return void this.#writer.line(`requireValue(${terms.text(condition.left)}, ${terms.site(error)});`);
    // One pass over a string finds both lone surrogates and its size.
    if (condition?.kind === "isMalformed" && this.#codec.types.resolved(condition.of.shape).kind === "text") {
      const text = terms.text(condition.of);
      const size = terms.names.declare("name" in condition.of ? condition.of.name : "text", "Size");
      this.#writer.line(`int ${size} = utf8Size(${text});`);
      terms.utf8Sizes = new Map(terms.utf8Sizes).set(text, size);
    }
    const test = condition && terms.text(condition);
    if (test !== "false") this.#writer.throwIf(test, terms.error(error));
  }

  #ifPresent({ value, into, body, otherwise }: StatementOf<"ifPresent">): void {
    const optional = this.#terms.text(value);
    const head = `if (${optional}.isPresent())`;
    const present = () => {
      this.#define(into, this.#codec.types.unwrapped(`${optional}.get()`, into.shape));
      this.#all(body);
    };
    if (otherwise.length === 0) this.#writer.block(head, present);
    else this.#writer.chain([head, present], ["else", () => this.#all(otherwise)]);
  }

  #match(match: StatementOf<"match">): void {
    const planned = this.#planned;
    const value = this.#terms.text(match.value);
    const count = planned.body.length === 1 && planned.body[0] === match ? casesPerMethod : match.cases.length;
    const branches = match.cases.slice(0, count).map(({ into, body }): Branch => {
      const type = this.#codec.types.local(into.shape);
      const name = this.#terms.bind(into, this.#terms.names.declare(type));
      return [`${value} instanceof ${type} ${name}`, () => this.#all(body)];
    });
    this.#writer.firstOf(branches, () => {
      if (match.cases.length <= count)
        return this.#writer.leave(`throw wrongType(${this.#terms.site(match)}, ${value}, ${quoted(match.expected)});`);
      const rest = [{ ...match, cases: match.cases.slice(count) }];
      if (!this.#continueWith(rest, planned.inherited)) this.#all(rest);
    });
  }

  #narrow(narrow: StatementOf<"narrow">): void {
    const { types } = this.#codec;
    const { into, decider } = narrow;
    const value = this.#terms.text(narrow.value);
    if (types.resolved(narrow.value.shape).kind !== "chosen") return void this.#terms.bind(into, value);
    const type = types.boxed(into.shape);
    const error = `wrongType(${this.#terms.site(narrow)}, ${value}, ${quoted(`${type}, as ${decider} says`)})`;
    this.#writer.throwIf(`!${enclosed(types.hasShape(value, into.shape))}`, error);
    const cast = type.includes("<") ? `cast(${value})` : `(${type}) ${value}`;
    if (!narrow.isUnused) this.#define(into, types.unwrapped(cast, into.shape));
  }

  #each({ value, by, into, body }: StatementOf<"each">): void {
    const { types } = this.#codec;
    const writer = this.#writer;
    const items = this.#terms.text(value);
    const key = this.#terms.declare(by);
    const name = this.#terms.declare(into);
    const item = `${types.boxed(into.shape)} ${name}`;
    this.#terms.bind(into, types.unwrapped(name, into.shape));
    if (by.shape.kind === "text") {
      writer.block(`for (String ${key} : sortedKeys(${items}))`, () => {
        writer.line(`${item} = ${items}.get(${key});`);
        this.#all(body);
      });
      return;
    }
    // An iterator is linear for linked lists too, such as those of Scala.
    writer.line(`int ${key} = 0;`);
    writer.block(`for (${item} : ${items})`, () => {
      this.#all(body);
      writer.line(`${key}++;`);
    });
  }

  #call({ key, value, inherited, path }: StatementOf<"call">): void {
    const writer = this.#writer;
    const call = this.#callText(key, this.#codec.encoderPlan.functions.get(key) as EncoderFunction, [
      value,
      ...inherited,
    ]);
    if (path === undefined || path === "") return void writer.line(call);
    const rethrow = () => writer.leave(`throw refusal.within(${this.#terms.path(path)});`);
    writer.chain(["try", () => writer.line(call)], [catchHead, rethrow]);
  }

  #callText(key: string, callee: EncoderFunction, values: readonly Term[]): string {
    const texts = values.map((value) => this.#terms.text(value));
    if (callee.usesMemory && callee.kind === "type") texts.push("memory");
    return `${encoderName(this.#codec, key, this.#method, callee)}(out, ${texts.join(", ")});`;
  }

  // -------------------------------------------------------------------- bytes

  #write(statement: Exclude<WriteStatement, { op: "custom" }>, block: Block): string {
    const text = (term: Term) => this.#terms.text(term);
    const number = (term: Term) => this.#terms.subject(term).plain;
    switch (statement.op) {
      case "number":
        return writeText(statement.step, number(statement.value), statement.at && text(statement.at));
      case "bytes":
        if (statement.at !== undefined) return `out.bytesAt(${text(statement.at)}, ${text(statement.value)});`;
        return this.#bytes(statement.value, block.slice(block.indexOf(statement)));
      case "fill":
        return `out.fill(${text(statement.count)}, ${statement.byte});`;
      case "trim":
        return `out.trimZeros(${text(statement.from)});`;
      case "word": {
        const word = statement.members.map((member) => this.#inWord(member)).join(" | ");
        return writeText(unsigned(statement.size * 8, statement.order), word || "0");
      }
      case "bits": {
        const { offset, bits, value } = statement.member;
        return `out.${statement.order}BitsAt(${text(statement.at)}, ${offset}, ${bits}, ${number(value)});`;
      }
      case "putBits": {
        const { used, order, bits, value } = statement;
        return `${text(used)} = out.${order}Bits(${text(used)}, ${bits}, ${number(value)});`;
      }
      case "setBits": {
        const { at, used, order, bits, value } = statement;
        return `out.${order}BitsAt(${text(at)}, ${text(used)}, ${bits}, ${number(value)});`;
      }
      case "pack":
        return `out.pack(${text(statement.from)}, ${text(statement.used)});`;
    }
  }

  #bytes(value: Term, later: Block): string {
    if (value.kind === "literal" && value.value instanceof Uint8Array) return appendText(this.#codec, value.value);
    const { kind } = this.#codec.types.resolved(value.shape);
    const text = this.#terms.text(value);
    if (kind === "text") return `out.utf8(${text}, ${this.#terms.text(unary("size", value))});`;
    if (kind === "uuid") return `out.bytes(WireAddresses.bytes(${text}));`;
    if (kind !== "bytes") return `out.bytes(${text}.getAddress());`;
    const following = later.reduce((sum, statement) => sum + fixedSizeOf(statement), 0);
    return `out.bytes(${text}${following === 0 ? "" : `, ${following}`});`;
  }

  #inWord({ value, bits, shift }: Bits): string {
    const masked = `(${this.#terms.subject(value).plain} & 0x${(2n ** BigInt(bits) - 1n).toString(16)}L)`;
    return shift === 0 ? masked : `${masked} << ${shift}`;
  }
}

/** How many bytes a statement certainly appends, as far as that is obvious. */
function fixedSizeOf(statement: Statement): number {
  if (statement.op === "word") return statement.size;
  if (statement.op === "fill" && statement.count.kind === "literal") return Number(statement.count.value);
  if (statement.op !== "number" || statement.at !== undefined) return 0;
  return statement.step.kind === "float" ? statement.step.bits / 8 : reservedSizeOf(statement.step);
}

const lastUsesIn = lastUsesBy((statement: Statement) => {
  // The plan has no unused `let`, so the variables in its value count.
  const read = new Set<unknown>(statement.op === "let" ? [statement.into] : []);
  withoutUnused([statement], read);
  return read;
});
