import type { FloatStep, NumberStep } from "../../model/model.ts";
import type {
  Bits,
  Block,
  EncoderFunction,
  Site,
  Statement,
  StatementOf,
  Term,
  WritePath,
  WriteStatement,
} from "../../plan/encoder-program.ts";
import { isVarint, orderedSize } from "../../plan/numbers.ts";
import { address, type CWriter, cast, member, quoted, target } from "./c-text.ts";
import type { CodecFile } from "./codec-file.ts";
import { valueNames } from "./names.ts";
import { putText } from "./numbers.ts";
import { TermPrinter } from "./print-terms.ts";

/** Prints a function of the plan, and those that it calls. Returns its name. */
export function printEncoder(file: CodecFile, key: string): string {
  const planned = file.encoders.functions.get(key) as EncoderFunction;
  const { kind, value, inherited, body } = planned;
  const name = file.names.internal(`encode ${key}`, `encode_${planned.name}`);
  const terms = new TermPrinter(file, planned.name);
  const memory = planned.usesMemory ? file.memoryType : undefined;
  const head = () => {
    terms.bind(value, target("value"));
    const parameters = [
      `wire_codec *restrict w, const ${file.types.text(value.shape)} *value`,
      ...(memory !== undefined && kind === "type" ? [`${memory} *memory`] : []),
      ...inherited.map((one) => `${file.types.text(one.shape)} ${terms.declare(one)}`),
    ];
    return `static ptrdiff_t ${name}(${parameters.join(", ")})`;
  };
  return file.function(name, head, (writer) => {
    if (memory !== undefined && kind === "message") writer.line(`${memory} *memory = &(${memory}){0};`);
    if (file.types.isBoxed(value.shape))
      writer.line(`if (value == NULL) return ${file.failure("invalidValue", "wire_here(w)", "")};`);
    new Printer(file, writer, terms).all(body);
    if (kind !== "family") writer.line("return 0;");
  });
}

class Printer {
  readonly #file: CodecFile;
  readonly #writer: CWriter;
  readonly #terms: TermPrinter;

  constructor(file: CodecFile, writer: CWriter, terms: TermPrinter) {
    this.#file = file;
    this.#writer = writer;
    this.#terms = terms;
  }

  all(block: Block): void {
    for (const one of block) this.#statement(one);
  }

  #statement(one: Statement): unknown {
    const [writer, terms, file] = [this.#writer, this.#terms, this.#file];
    const { types } = file;
    switch (one.op) {
      case "let":
        return writer.line(
          `${types.text(one.into.shape)} ${terms.declare(one.into)} = ${terms.as(one.value, one.into.shape)};`,
        );
      case "set":
        return writer.line(`${terms.text(one.into)} = ${terms.as(one.value, one.into.shape)};`);
      case "fail":
        return this.#refuse(one.condition && terms.refusal(one.condition), one.error.name, one.error);
      case "if":
        return writer.choose([[terms.text(one.condition), () => this.all(one.body)]]);
      case "ifPresent": {
        const value = terms.text(one.value);
        terms.bind(one.into, types.read(value, types.value(one.value.shape)));
        const otherwise = one.otherwise.length === 0 ? undefined : () => this.all(one.otherwise);
        return writer.choose([[member(value, "has_value"), () => this.all(one.body)]], otherwise);
      }
      case "switch":
        return writer.choose(
          one.cases.map((each) => [terms.among(one.value, each), () => this.all(each.body)]),
          () => this.all(one.otherwise),
        );
      case "match":
        return this.#match(one);
      case "narrow": {
        const [value, chosen] = [terms.text(one.value), types.alternative(one.value.shape, one.into.shape)];
        terms.bind(one.into, types.read(value, chosen));
        return this.#refuse(`${member(value, "type")} != ${chosen.constant}`, "invalidValue", one);
      }
      case "each":
        return this.#each(one);
      case "call":
        return this.#call(one);
      case "raw": {
        const [wide, code] = [terms.names.fresh("raw"), terms.names.fresh("code")];
        const call = `${file.runtime("to_raw")}(${file.scale(one.scale)}, ${terms.text(one.value)}, &${wide})`;
        writer.line(`int64_t ${wide};`);
        writer.line(`const ${file.runtime("code")} ${code} = ${call};`);
        const failed = this.#within(`wire_refuse(w, ${code}, ${terms.text(one.at)})`, one.path);
        writer.line(`if (${code} != ${file.code("ok")}) return ${failed};`);
        return terms.bind(one.into, cast(types.text(one.into.shape), wide));
      }
      case "encodeText": {
        const bytes = terms.declare(one.into);
        writer.line(`${file.runtime("bytes")} ${bytes};`);
        const call = `wire_encode_text(w, ${file.encoding(one.encoding)}, ${terms.text(one.value)}, &${bytes})`;
        return this.#refuse(`!${call}`, one.error.name, one.error);
      }
      default:
        return this.#write(one);
    }
  }

  #refuse(condition: string | undefined, name: Parameters<CodecFile["failure"]>[0], { path, at }: Site): void {
    if (condition === "false") return;
    const failed = this.#file.failure(name, this.#terms.text(at), typeof path === "string" ? path : "");
    const leave = `return ${typeof path === "string" ? failed : this.#within(failed, path)};`;
    this.#writer.line(condition === undefined ? leave : `if (${condition}) ${leave}`);
  }

  #within(failed: string, path: WritePath): string {
    if (typeof path === "string") return path === "" ? failed : `wire_in(w, ${failed}, ${quoted(path)})`;
    if (path.kind === "field") return this.#within(this.#within(failed, path.path), path.of);
    return this.#within(`wire_in_${path.kind}(w, ${failed}, ${this.#terms.text(path.by)})`, path.of);
  }

  #match(one: StatementOf<"match">): void {
    const [writer, { types }] = [this.#writer, this.#file];
    const value = this.#terms.text(one.value);
    writer.block(`switch (${member(value, "type")})`, () => {
      for (const { into, body } of one.cases) {
        const chosen = types.alternative(one.value.shape, into.shape);
        this.#terms.bind(into, types.read(value, chosen));
        writer.block(`case ${chosen.constant}:`, () => {
          this.all(body);
          if (!this.#leaves(body.at(-1))) writer.line("break;");
        });
      }
      writer.block("default:", () => this.#refuse(undefined, "invalidValue", one));
    });
  }

  #leaves(last: Statement | undefined): boolean {
    if (last?.op === "call") return this.#file.encoders.functions.get(last.key)?.kind === "message";
    return last?.op === "fail" && last.condition === undefined;
  }

  #each({ value, by, into, body, path, at }: StatementOf<"each">): void {
    const [terms, { types }] = [this.#terms, this.#file];
    const [list, index] = [terms.text(value), terms.names.fresh("index")];
    const item = `${member(list, "items")}[${index}]`;
    const isMap = by.shape.kind === "text";
    if (isMap) {
      const entries = `${member(list, "items")}, ${member(list, "count")}, sizeof *${member(list, "items")}`;
      this.#refuse(`wire_has_repeated_key(${entries}, NULL, 0)`, "repeatedKey", { path, at });
    }
    terms.bind(by, isMap ? `${item}.key` : index);
    terms.bind(into, isMap ? types.read(item, types.value(value.shape)) : item);
    const head = `for (ptrdiff_t ${index} = 0; ${index} < (ptrdiff_t)${member(list, "count")}; ${index}++)`;
    this.#writer.block(head, () => this.all(body));
  }

  #call({ key, value, inherited, path }: StatementOf<"call">): void {
    const [terms, file] = [this.#terms, this.#file];
    const callee = file.encoders.functions.get(key) as EncoderFunction;
    const others = [
      ...(callee.usesMemory && callee.kind === "type" && file.memoryType !== undefined ? ["memory"] : []),
      ...inherited.map((one, index) => terms.as(one, callee.inherited[index]?.shape ?? one.shape)),
    ];
    const call = `${printEncoder(file, key)}(${["w", address(terms.text(value)), ...others].join(", ")})`;
    if (callee.kind === "message") this.#writer.line(`return ${call};`);
    else this.#writer.line(`if (${call} < 0) return ${this.#within("WIRE_FAILED", path ?? "")};`);
  }

  // -------------------------------------------------------------------- bytes

  #write(one: WriteStatement): unknown {
    const [writer, terms] = [this.#writer, this.#terms];
    const x = (term: Term) => terms.text(term);
    switch (one.op) {
      case "number":
        return writer.line(`${this.#number(one.step, x(one.value), one.at && x(one.at))};`);
      case "bytes": {
        const { data, size } = terms.view(one.value);
        if (one.at === undefined && size === "1") return writer.line(`wire_put8(w, (uint8_t)${data}[0]);`);
        if (one.at === undefined) return writer.line(`wire_put(w, ${data}, ${size});`);
        return writer.line(`wire_insert(w, ${x(one.at)}, ${size}, ${data}, ${size});`);
      }
      case "fill":
        return writer.line(`wire_fill(w, ${terms.as(one.count, { kind: "offset" })}, ${one.byte});`);
      case "trim":
        return writer.line(`wire_trim(w, ${x(one.from)});`);
      case "word": {
        const word = one.members.map((each) => this.#inWord(each, one.size > 4 ? "uint64_t" : "uint32_t")).join(" | ");
        return writer.line(`${putText({ bits: one.size * 8, order: one.order }, word || "0")};`);
      }
      case "bits": {
        const { size, order, member } = one;
        const offset =
          size > 8 ? member.offset : order === "little" ? member.shift : size * 8 - member.shift - member.bits;
        const value = cast("uint64_t", x(member.value));
        return writer.line(
          `wire_set_bits(w, ${x(one.at)}, ${offset}, ${member.bits}, ${order === "little"}, ${value});`,
        );
      }
      case "putBits":
      case "setBits": {
        const number = `${x(one.used)}, ${one.bits}, ${one.order === "little"}, ${cast("uint64_t", x(one.value))}`;
        if (one.op === "setBits") return writer.line(`wire_set_bits(w, ${x(one.at)}, ${number});`);
        return writer.line(`${x(one.used)} = wire_put_bits(w, ${number});`);
      }
      case "pack":
        return writer.line(`wire_pack(w, ${x(one.from)}, ${x(one.used)});`);
      case "custom": {
        const [start, memory] = [terms.names.fresh("start"), this.#file.memoryType === undefined ? "" : ", memory"];
        writer.line(`const ptrdiff_t ${start} = ${x(one.at)};`);
        const failed = this.#within(`wire_refuse(w, ${this.#file.code("invalid_value")}, ${start})`, one.path);
        return writer.line(`if (!${valueNames(one.name)[2]}(w, ${address(x(one.value))}${memory})) return ${failed};`);
      }
    }
  }

  #number(step: NumberStep | FloatStep, value: string, at: string | undefined): string {
    if (step.kind === "float") return putText(step, `wire_bits${step.bits}(${value})`);
    const wide = step.coding === "zigzag" ? `wire_to_zigzag(${cast("int64_t", value)})` : cast("uint64_t", value);
    if (!isVarint(step))
      return at === undefined ? putText(step, value) : `wire_set(w, ${at}, ${wide}, ${orderedSize(step)})`;
    const [name, forms] = step.longer === undefined ? ["varint", ""] : ["longer", `, ${this.#file.forms(step)}`];
    return at === undefined ? `wire_put_${name}(w, ${wide}${forms})` : `wire_set_${name}(w, ${at}, ${wide}${forms})`;
  }

  #inWord({ value, bits, shift }: Bits, type: string): string {
    const { shapes } = this.#file.types;
    const shape = shapes.resolved(value.shape);
    const number = shape.kind === "enum" ? shapes.declared("enum", shape).number : shape;
    const whole = cast(type, this.#terms.text(value));
    const own = number.kind === "integer" && number.isSigned ? `(${whole} & ${2n ** BigInt(bits) - 1n}u)` : whole;
    return shift === 0 ? own : `${own} << ${shift}`;
  }
}
