import { acronymSnakeCase } from "../../model/naming.ts";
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
import { formSizes, isVarint } from "../../plan/numbers.ts";
import { type CodecFile, inlining } from "./codec-file.ts";
import { EncoderTerms } from "./encoder-terms.ts";
import { binary, receiver, reference } from "./expressions.ts";
import { numberBytes, offsetType, signedType, wideType } from "./numbers.ts";
import { PendingWrites, type Write } from "./pending-writes.ts";
import { block, bytesText, type Lines, matchOf, quoted } from "./rust-text.ts";
import { keyOf, type RustType } from "./rust-types.ts";
import { byteType, type Spelling } from "./spelling.ts";

/** Prints a function of the plan, and those that it calls. Returns its name. */
export function printEncoder(file: CodecFile, key: string): string {
  const planned = file.encoders.functions.get(key) as EncoderFunction;
  return file.item(`encode ${key}`, `write_${acronymSnakeCase(planned.name)}`, (name) =>
    new Printer(file).print(name, planned),
  );
}

class Printer {
  readonly #file: CodecFile;
  readonly #spelling: Spelling;
  readonly #pending = new PendingWrites();
  readonly #terms: EncoderTerms;
  /** The variables that a later statement sets, and the offsets at which a later statement writes a number. */
  readonly #changed = new Set<Term>();
  readonly #patched = new Set<Term>();
  /** The bytes reserved for numbers that are not written yet, by their offsets. */
  readonly #rooms = new Map<Term, Write>();
  /** The offset of the next bytes, if they are reserved for such a number. */
  #nextRoom: Variable | undefined;

  constructor(file: CodecFile) {
    this.#file = file;
    this.#spelling = file.spelling;
    this.#terms = new EncoderTerms(file, this.#pending);
  }

  print(name: string, { kind, value, inherited, usesMemory, body }: EncoderFunction): Lines {
    for (const one of statementsIn(body)) {
      if (one.op === "set") this.#changed.add(one.into);
      if (one.op === "putBits") this.#changed.add(one.used);
      if (one.op === "number" && one.at !== undefined) this.#patched.add(one.at);
    }
    const parameters = [...(this.#isUnit(value) ? [] : [value]), ...inherited].map((one) => {
      const type = this.#type(one);
      const isLent = this.#isLent(one, value);
      return `, ${this.#terms.declare(one, type, isLent)}: ${isLent ? "&" : ""}${this.#spelling.type(type, "'_")}`;
    });
    if (usesMemory && kind === "type") parameters.push(", memory: &mut wire::Memory");
    const memory = usesMemory && kind === "message" ? ["let memory = &mut wire::Memory::new();"] : [];
    const head = `fn ${name}(out: &mut Writer<'_>${parameters.join("")}) -> Result<(), WireError>`;
    const attributes = kind === "message" && isSmall(body) ? ["#[inline]"] : inlining[kind];
    return [...attributes, ...block(head, [...memory, ...this.#block(body, true)])];
  }

  #type({ shape }: Term): RustType {
    return this.#spelling.types.of(shape);
  }

  /** Whether a term is a message or case without fields, which has no struct. */
  #isUnit({ shape }: Term): boolean {
    const found = this.#spelling.types.variantOf(shape);
    return found !== undefined && found.variant.type === undefined;
  }

  #isLent(parameter: Variable, value: Variable): boolean {
    return parameter === value || !this.#spelling.types.isCopy(this.#type(parameter));
  }

  /** With `isTail`, the block gives the function's result. No writes are pending before and after it. */
  #block(statements: Block, isTail = false): Lines {
    const last = statements.at(-1);
    const endsItself =
      isTail && (last?.op === "match" || last?.op === "call" || (last?.op === "fail" && last.condition === undefined));
    const lines = statements.flatMap((one) => {
      const before = needsBytes(one) ? this.#pending.flush() : [];
      return [...before, ...this.#statement(one, endsItself && one === last)];
    });
    return endsItself ? lines : [...lines, ...this.#pending.flush(), ...(isTail ? ["Ok(())"] : [])];
  }

  #statement(one: Statement, isTail: boolean): Lines {
    const [terms, spelling] = [this.#terms, this.#spelling];
    switch (one.op) {
      case "let": {
        if (one.value.kind === "here" && this.#patched.has(one.into)) this.#nextRoom = one.into;
        const { text, type } = terms.value(one.value);
        const typed =
          one.value.kind === "literal" || one.value.kind === "constant" ? `: ${spelling.type(type, "'_")}` : "";
        return [`let ${this.#changed.has(one.into) ? "mut " : ""}${terms.declare(one.into, type)}${typed} = ${text};`];
      }
      case "set":
        return [`${terms.text(one.into)} = ${terms.as(one.value, terms.value(one.into).type)};`];
      case "fail": {
        const condition = one.condition && terms.text(one.condition);
        if (condition === "false") return [];
        const error = `Err(${terms.error(one.error)})`;
        if (condition === undefined) return [isTail ? error : `return ${error};`];
        return block(`if ${condition}`, [`return ${error};`]);
      }
      case "if":
        return block(`if ${terms.text(one.condition)}`, this.#block(one.body));
      case "ifPresent": {
        const { text, type } = terms.opened(one.value);
        const head = `if let Some(${terms.declare(one.into, "of" in type ? type.of : type, true)}) = ${reference(text)}`;
        const lines = block(head, this.#block(one.body));
        return one.otherwise.length === 0
          ? lines
          : [...lines.slice(0, -1), ...block("} else", this.#block(one.otherwise))];
      }
      case "switch": {
        const value = terms.value(one.value);
        const cases = one.cases.map((each) => [spelling.pattern(each, value), this.#block(each.body)] as const);
        return matchOf(spelling.subject(value), [...cases, ["_", this.#block(one.otherwise)]]);
      }
      case "match":
        return this.#match(one, isTail);
      case "narrow":
        return this.#narrow(one);
      case "each":
        return this.#each(one);
      case "call":
        return this.#call(one, isTail);
      case "raw": {
        const [scale, value, type] = [this.#file.scale(one.scale), terms.text(one.value), this.#type(one.into)];
        const fitted = `${scale}.fitted(${value}).ok_or_else(|| ${scale}.refusal(${terms.site(one)}, ${value}))?`;
        return [
          `let ${terms.declare(one.into, type)} = ${spelling.converted({ text: fitted, type: signedType }, type)};`,
        ];
      }
      case "encodeText": {
        const bytes = `${this.#file.encoding(one.encoding)}.bytes(${reference(terms.text(one.value))})`;
        return block(
          `let Some(${terms.declare(one.into, { kind: "bytes" })}) = ${bytes} else`,
          [`return Err(${terms.error(one.error)});`],
          "};",
        );
      }
      default:
        return this.#write(one);
    }
  }

  #match(one: StatementOf<"match">, isTail: boolean): Lines {
    const [terms, spelling] = [this.#terms, this.#spelling];
    const { text, type } = terms.opened(one.value);
    // The union of a field has no variable of its own.
    const place = /^\*?\w+$/.test(text) ? text : `*${terms.scope.declare("variant")}`;
    const arms = one.cases.map(({ into, body }) => {
      const { key, type: inner } = spelling.types.variantOf(into.shape)?.variant ?? { key: "", type: this.#type(into) };
      // Each arm shadows the union's variable with its own variant.
      if (inner !== undefined) terms.bind(into, { text: place, type: inner });
      return [
        spelling.path(type, key) + (inner === undefined ? "" : `(${receiver(place)})`),
        this.#block(body, isTail),
      ] as const;
    });
    const error = `Err(wire::invalid_value(${terms.site(one)}, "another type", ${quoted(one.expected)}))`;
    const isPartial = arms.length !== spelling.types.item(type)?.members.length;
    return matchOf(reference(text), [...arms, [isPartial ? "_" : undefined, [isTail ? error : `return ${error};`]]]);
  }

  #narrow(one: StatementOf<"narrow">): Lines {
    const terms = this.#terms;
    const [value, type] = [terms.opened(one.value), this.#type(one.into)];
    const variant =
      keyOf(value.type) === keyOf(type) ? undefined : this.#spelling.types.member(value.type, keyOf(type));
    if (variant === undefined) {
      terms.bind(one.into, value);
      return [];
    }
    const error = `wire::invalid_value(${terms.site(one)}, "another type", ${quoted(`${variant.name}, as ${one.decider} says`)})`;
    const pattern = `${this.#spelling.path(value.type, variant.key)}(${one.isUnused ? "_" : terms.declare(one.into, type, true)})`;
    return block(`let ${pattern} = ${reference(value.text)} else`, [`return Err(${error});`], "};");
  }

  #each({ value, by, into, body, isUnused }: StatementOf<"each">): Lines {
    const terms = this.#terms;
    const { text, type } = terms.opened(value);
    if (isUnused) return block(`for _ in ${reference(text)}`, this.#block(body));
    const isMap = type.kind === "map";
    const [key, item] = [terms.declare(by, this.#type(by), isMap), terms.declare(into, this.#type(into), true)];
    const lines = this.#block(body);
    if (isMap) return block(`for (${key}, ${item}) in ${reference(text)}`, lines);
    if (!lines.some((line) => line.includes(key))) return block(`for ${item} in ${reference(text)}`, lines);
    return block(`for (${key}, ${item}) in ${receiver(text)}.iter().enumerate()`, lines);
  }

  #call({ key, value, inherited, path }: StatementOf<"call">, isTail: boolean): Lines {
    const terms = this.#terms;
    const callee = this.#file.encoders.functions.get(key) as EncoderFunction;
    const parameters = [callee.value, ...callee.inherited];
    const values = [value, ...inherited].flatMap((term, index) => {
      const parameter = parameters[index] as Variable;
      if (this.#isUnit(parameter)) return [];
      if (!this.#isLent(parameter, callee.value)) return terms.as(term, this.#type(parameter));
      // A reference to a box also serves as a reference to its content.
      const { text, type } = terms.value(term);
      return reference(
        keyOf(type.kind === "box" ? type.of : type) === keyOf(this.#type(parameter)) ? text : terms.opened(term).text,
      );
    });
    if (callee.usesMemory && callee.kind === "type") values.push("memory");
    const within = path === undefined || path === "" ? "" : `.map_err(|error| error.within(${terms.path(path)}))`;
    return [`${printEncoder(this.#file, key)}(${["out", ...values].join(", ")})${within}${isTail ? "" : "?;"}`];
  }

  // -------------------------------------------------------------------- bytes

  #write(one: WriteStatement): Lines {
    const terms = this.#terms;
    switch (one.op) {
      case "number":
        return this.#number(one);
      case "bytes": {
        const [bytes, { text, type }] = [terms.bytes(one.value), terms.opened(one.value)];
        if (one.at !== undefined) return [`out.set(${terms.text(one.at)}, ${bytes});`];
        const given =
          one.value.kind === "literal" && one.value.value instanceof Uint8Array ? one.value.value.length : undefined;
        const size = type.kind === "ipv4" ? 4 : type.kind === "uuid" || type.kind === "ipv6" ? 16 : given;
        return this.#hold({ bytes, size: size ?? `${receiver(text)}.len()` });
      }
      case "fill": {
        const size = one.count.kind === "literal" ? Number(one.count.value) : Number.POSITIVE_INFINITY;
        if (size <= 16) return this.#hold({ bytes: bytesText(Array(size).fill(one.byte)), size });
        return [...this.#pending.flush(), `out.fill(${terms.as(one.count, offsetType)}, ${one.byte});`];
      }
      case "trim":
        return [`out.trim(${terms.text(one.from)});`];
      case "word":
        return this.#hold({ bytes: this.#word(one), size: one.size });
      case "bits": {
        const { value, offset, bits } = one.member;
        return [
          `out.set_bits(${terms.text(one.at)}, ${offset}, ${bits}, ${one.order === "big"}, ${this.#wide(value)});`,
        ];
      }
      case "putBits": {
        const used = terms.text(one.used);
        return [`${used} = out.put_bits(${used}, ${one.bits}, ${one.order === "big"}, ${this.#wide(one.value)});`];
      }
      case "setBits":
        return [
          `out.set_bits(${terms.text(one.at)}, ${terms.text(one.used)}, ${one.bits}, ${one.order === "big"}, ${this.#wide(one.value)});`,
        ];
      case "pack":
        return [`out.pack(${terms.text(one.from)}, ${terms.text(one.used)});`];
      case "custom": {
        const at = terms.scope.declare(`${acronymSnakeCase(one.field)}_at`);
        const call = `super::functions::write_${acronymSnakeCase(one.name)}(out, ${reference(terms.text(one.value))}, memory)`;
        return [
          `let ${at} = ${terms.text(one.at)};`,
          `${call}.map_err(|error| wire::refused_by_function(${terms.path(one.path)}, ${at}, error))?;`,
        ];
      }
    }
  }

  /** Variable-size bytes stay pending only while a length that counts them is pending. */
  #hold(write: Write): Lines {
    const before = this.#pending.isFull ? this.#pending.flush() : [];
    if (this.#nextRoom !== undefined) this.#rooms.set(this.#nextRoom, write);
    this.#nextRoom = undefined;
    this.#pending.add(write);
    return typeof write.size === "string" && this.#rooms.size === 0 ? [...before, ...this.#pending.flush()] : before;
  }

  #number({ step, value, at }: StatementOf<"number">): Lines {
    const room = at && this.#rooms.get(at);
    if (at !== undefined) this.#rooms.delete(at);
    const isPending = room !== undefined && this.#pending.has(room);
    // If the number's reserved bytes are already written, the pending bytes come after them and can stay pending.
    const before = () =>
      room === undefined ? this.#pending.flush() : isPending ? this.#pending.flushBefore(room) : [];
    if (step.kind === "float" || !isVarint(step)) {
      const number =
        value.kind === "literal" && value.value === false ? { text: "0", type: byteType } : this.#terms.value(value);
      const bytes = numberBytes(this.#spelling, step, number);
      if (at === undefined) return this.#hold({ bytes, size: step.bits / 8 });
      if (!isPending) return [...before(), `out.set(${this.#terms.text(at)}, ${bytes});`];
      room.bytes = bytes;
      return [];
    }
    // A few fixed-size bytes are written faster together with the reserved bytes than separately.
    const isJoined = isPending && this.#pending.isFixed;
    const number = step.coding === "zigzag" ? `wire::zigzag(${this.#terms.as(value, signedType)})` : this.#wide(value);
    const isPlainVarint = step.coding === "base128" && step.longer === undefined && value.kind !== "literal";
    if (isJoined && isPlainVarint && at !== undefined) {
      // The compiler usually knows the length of fixed-size bytes, and then drops the branch.
      room.bytes = `&[${this.#terms.as(value, byteType)}]`;
      const patch = `out.set_varint(${this.#terms.text(at)}, ${number});`;
      return [...this.#pending.flush(), ...block(`if ${binary(number, ">=", "0x80")}`, [patch])];
    }
    const [name, others] =
      step.longer === undefined ? ["varint", number] : ["longer", `${number}, &[${formSizes(step).join(", ")}]`];
    return [
      ...(isJoined ? this.#pending.flush() : before()),
      at === undefined || (isPending && !isJoined)
        ? `out.${name}(${others});`
        : `out.set_${name}(${this.#terms.text(at)}, ${others});`,
    ];
  }

  #wide(value: Term): string {
    return value.kind === "literal"
      ? String(BigInt.asUintN(64, BigInt(value.value as bigint)))
      : this.#terms.as(value, wideType);
  }

  #word({ size, order, members }: StatementOf<"word">): string {
    const type = size === 1 ? byteType : wideType;
    const placed = ({ value, bits, shift }: Bits) => {
      if (value.kind === "literal")
        return `0x${(BigInt.asUintN(bits, BigInt(value.value as bigint)) << BigInt(shift)).toString(16)}`;
      const { type: own } = this.#spelling.number(this.#terms.value(value));
      let text = this.#terms.as(value, type);
      if (own.kind === "integer" && own.isSigned && bits < size * 8)
        text = binary(text, "&", `0x${(2n ** BigInt(bits) - 1n).toString(16)}`);
      return shift === 0 ? text : binary(text, "<<", String(shift));
    };
    const word = members.length === 0 ? "0" : members.map(placed).reduce((left, right) => binary(left, "|", right));
    return size === 1 ? `&[${word}]` : `&wire::to_${order}::<${size}>(${word})`;
  }
}

function statementsIn(statements: Block): Block {
  return statements.flatMap((one) => {
    const cases = "cases" in one ? one.cases.flatMap(({ body }) => body) : [];
    return [
      one,
      ...statementsIn([...cases, ...("body" in one ? one.body : []), ...("otherwise" in one ? one.otherwise : [])]),
    ];
  });
}

/** Whether a body only checks and appends a few numbers. A call of its function would cost as much as its work. */
function isSmall(body: Block): boolean {
  const writes = body.filter(({ op }) => op !== "let" && op !== "fail");
  return writes.length <= smallWritesMax && writes.every(({ op }) => op === "number" || op === "word" || op === "fill");
}

/** This allows a tag, the reserved bytes of a length, two fields and the length itself. */
const smallWritesMax = 5;

/** Whether all earlier bytes must be in the frame before a statement. */
function needsBytes(one: Statement): boolean {
  const looks = (term: Term | undefined): boolean => {
    if (term === undefined) return false;
    if (term.kind === "binary") return looks(term.left) || looks(term.right);
    return ["written", "byteAt", "isUnreadable"].includes(term.kind) || ("of" in term && looks(term.of));
  };
  if (one.op === "let") return looks(one.value);
  if (one.op === "fail") return looks(one.condition);
  if (one.op === "bytes") return one.at !== undefined;
  return !["set", "raw", "encodeText", "narrow", "number", "fill", "word"].includes(one.op);
}
