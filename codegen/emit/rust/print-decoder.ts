import { baseOf } from "../../model/measure.ts";
import type { FloatStep, NumberStep, Scale } from "../../model/model.ts";
import { acronymSnakeCase } from "../../model/naming.ts";
import {
  type ControlOperation,
  type DecoderFunction,
  type Expression,
  flattened,
  type Local,
  type Operation,
  type OperationOf,
  type Path,
  type ReadOperation,
  sizeOf,
} from "../../plan/decoder-operations.ts";
import { formSizes } from "../../plan/numbers.ts";
import { integerShape } from "../../plan/shapes.ts";
import { type CodecFile, inlining } from "./codec-file.ts";
import { DecoderTerms } from "./decoder-terms.ts";
import { binary, not, plus, receiver, reference } from "./expressions.ts";
import { lengthOf, lengthType, offsetType, readNumber, signedType, wideType } from "./numbers.ts";
import { block, type Lines, matchOf, quoted } from "./rust-text.ts";
import type { RustType } from "./rust-types.ts";
import type { Spelling, Value } from "./spelling.ts";

/** Prints a function of the plan, and those that it calls. Returns its name. */
export function printDecoder(file: CodecFile, key: string): string {
  const planned = file.decoders.functions[key] as DecoderFunction;
  return file.item(`decode ${key}`, `read_${acronymSnakeCase(planned.name)}`, (name) =>
    new Printer(file, planned).print(name),
  );
}

/** What a read has in common with that of a packed value. */
type Read = Pick<OperationOf<"readNumber">, "into" | "path" | "at">;

class Printer {
  readonly #file: CodecFile;
  readonly #spelling: Spelling;
  readonly #planned: DecoderFunction;
  readonly #terms: DecoderTerms;
  /** The locals that are absent until something sets them. */
  readonly #optionals: ReadonlySet<number>;
  /** The declarations that wait for the `set` after them, by the ids of their locals. */
  readonly #unbound = new Map<number, string>();
  #wrappers = "";

  constructor(file: CodecFile, planned: DecoderFunction) {
    this.#file = file;
    this.#spelling = file.spelling;
    this.#planned = planned;
    this.#terms = new DecoderTerms(file, planned.family);
    this.#optionals = new Set(
      flattened(planned.body).flatMap((one) => (one.op === "set" && one.isOptional ? [one.into.id] : [])),
    );
  }

  print(name: string): Lines {
    const parameters = this.#planned.parameters.map((one) => {
      const type = this.#terms.type(one.type);
      const isLent = this.#isLent(this.#planned, type);
      return `, ${this.#terms.declare(one, type, isLent)}: ${isLent ? `&${this.#spelling.type(type, "'_")}` : this.#spelling.type(type)}`;
    });
    const signature = `${parameters.join("")}) -> ${this.#result("'a")}`;
    const head = signature.includes("'a") ? `<'a>(data: &'a [u8]${signature}` : `(data: &[u8]${signature}`;
    const { result, isNested, returnsEnd, body } = this.#planned;
    const kind = isNested || returnsEnd ? "type" : result.kind === "sequence" ? "message" : "family";
    return [...inlining[kind], ...block(`fn ${name}${head}`, this.#all(body, true))];
  }

  #result(lifetime: string): string {
    const type = this.#spelling.type(this.#terms.type(this.#planned.result), lifetime);
    return `Result<${this.#planned.returnsEnd ? `(${type}, usize)` : type}, WireError>`;
  }

  /** A message's function takes ownership of the header's fields. Other functions only borrow earlier fields. */
  #isLent({ isNested, returnsEnd }: DecoderFunction, type: RustType): boolean {
    return (isNested || returnsEnd) && !this.#spelling.types.isCopy(type);
  }

  /** With `isTail`, the last operation gives the function's result. */
  #all(operations: readonly Operation[], isTail = false): Lines {
    return operations.flatMap((one, index) => this.#operation(one, isTail && index === operations.length - 1));
  }

  #operation(one: Operation, isTail: boolean): Lines {
    const terms = this.#terms;
    const x = (value: Expression) => terms.text(value);
    const [path, at] = "path" in one && "at" in one ? [terms.path(one.path), x(one.at)] : ["", ""];
    switch (one.op) {
      case "need": {
        const error = `wire::truncated(${x(one.at)}, ${x(one.end)}, ${terms.parts(one.fields)})`;
        return this.#failIf(`${x(one.end)} < ${x({ ...one.at, delta: one.at.delta + sizeOf(one.fields) })}`, error);
      }
      case "span": {
        const [range, length] = [`${x(one.from)}, ${x(one.end)}`, x(one.length)];
        const error = `wire::truncated_content(${path}, ${at}, ${range}, ${length}, ${terms.parts(one.following)})`;
        return [
          ...this.#failIf(`wire::distance(${range}) < ${plus(length, sizeOf(one.following))}`, error),
          ...(one.isUnused
            ? []
            : this.#define(one.into, terms.value({ kind: "advance", from: one.from, length: one.length }))),
        ];
      }
      case "find":
        return this.#define(one.into, { text: this.#find(one), type: offsetType });
      case "readNumber":
        return this.#number(one, one.step, readNumber(one.step, terms.data, at), one.scale);
      case "readVarint":
        return this.#varint(one);
      case "readBytes":
        return this.#bytes(one);
      case "readTerminatedString": {
        const stop: Local = { kind: "local", id: -1, name: `${one.into.name}Stop`, type: "offset" };
        const to = { kind: "offset", base: stop, delta: 0 } as const;
        return [
          ...this.#define(stop, { text: this.#find(one), type: offsetType }),
          ...this.#bytes({ ...one, op: "readBytes", form: "utf8", from: one.at, to }),
          ...this.#define(one.next, terms.value({ ...to, delta: 1 })),
        ];
      }
      case "readPacked":
        return this.#packed(one);
      case "enum":
        return this.#enum(one);
      case "custom": {
        const call = `super::functions::read_${acronymSnakeCase(one.name)}(${terms.data}, ${at}, ${x(one.end)})`;
        const names = [
          terms.declare(one.into, { kind: "custom", name: one.name }),
          terms.declare(one.next, offsetType),
        ];
        const error = `wire::refused_by_function(${path}, ${at}, error)${this.#wrappers}`;
        return [`let (${names.join(", ")}) = ${call}.map_err(|error| ${error})?;`];
      }
      default:
        return this.#control(one, isTail);
    }
  }

  #control(one: ControlOperation, isTail: boolean): Lines {
    const terms = this.#terms;
    switch (one.op) {
      case "call":
        return this.#call(one, isTail);
      case "checksum":
        return this.#checksum(one);
      case "let":
        if (one.value.kind !== "member") {
          const isLiteral = one.value.kind === "literal";
          return this.#define(
            one.into,
            isLiteral ? { text: terms.text(one.value), type: terms.type(one.into.type) } : terms.value(one.value),
            isLiteral,
          );
        }
        terms.bind(one.into, terms.value(one.value));
        return [];
      case "declare": {
        const { type } = this.#spelling.opened({ text: "", type: terms.type(one.into.type) });
        if (one.isSetAtOnce) {
          this.#unbound.set(one.into.id, terms.declare(one.into, type));
          return [];
        }
        const value = this.#optionals.has(one.into.id) ? "None" : one.value && terms.text(one.value);
        return [
          value === undefined
            ? `let ${terms.declare(one.into, type)};`
            : `let mut ${terms.declare(one.into, type)} = ${value};`,
        ];
      }
      case "set": {
        const { text, type } = terms.value(one.into);
        if (one.value.kind === "offset" && one.value.base.id === one.into.id) return [`${text} += ${one.value.delta};`];
        const target = this.#unbound.has(one.into.id) ? `let ${this.#unbound.get(one.into.id)}` : text;
        return [
          `${target} = ${one.isOptional && "of" in type ? `Some(${terms.as(one.value, type.of)})` : terms.as(one.value, type)};`,
        ];
      }
      case "newList":
        return this.#newList(one);
      case "append":
        return this.#append(one);
      case "endMap":
        return this.#endMap(one);
      case "fail":
        if (isTail) return [`Err(${terms.error(one.error)}${this.#wrappers})`];
        return this.#failIf(one.condition && terms.condition(one.condition), terms.error(one.error));
      case "if":
        return block(`if ${terms.condition(one.condition)}`, this.#all(one.body));
      case "switch": {
        const value = terms.value(one.value);
        const cases = one.cases.map(
          (each) => [this.#spelling.pattern(each, value), this.#all(each.body, isTail)] as const,
        );
        return matchOf(this.#spelling.subject(value), [...cases, ["_", this.#all(one.otherwise, isTail)]]);
      }
      case "loop":
        return this.#loop(one);
      case "breakIf":
        return block(`if ${terms.condition(one.condition)}`, ["break;"]);
      case "within":
        return this.#wrapped(this.#within(one.path), terms.data, one.body, isTail);
      case "zeroExtended": {
        const whole = terms.scope.declare("whole");
        const copy = `let ${whole} = &wire::zero_extended::<${one.size}>(${terms.slice(one.from, one.to)})[..];`;
        return [copy, ...this.#wrapped(`.shifted(${terms.text(one.from)})`, whole, one.body, false)];
      }
      case "attempt": {
        const attempt = terms.scope.declare("attempt");
        const body = block(`let ${attempt} = || -> ${this.#result("'a")}`, this.#all(one.body, true), "};");
        return [...body, returned(`Ok(${attempt}().unwrap_or(${this.#returned(one)}))`, isTail)];
      }
      case "return":
        return [returned(`Ok(${this.#returned(one)})`, isTail)];
    }
  }

  #returned({ value, end }: Pick<OperationOf<"return">, "value" | "end">): string {
    const text = this.#terms.as(value, this.#terms.type(this.#planned.result));
    return end === undefined ? text : `(${text}, ${this.#terms.text(end)})`;
  }

  #wrapped(wrapper: string, data: string, body: readonly Operation[], isTail: boolean): Lines {
    const before = [this.#wrappers, this.#terms.data] as const;
    [this.#wrappers, this.#terms.data] = [wrapper + this.#wrappers, data];
    const lines = this.#all(body, isTail);
    [this.#wrappers, this.#terms.data] = before;
    return lines;
  }

  #newList({ into, item, isMap, count, reserveMax }: OperationOf<"newList">): Lines {
    const terms = this.#terms;
    const name = terms.declare(into, { kind: isMap ? "map" : "list", of: terms.type(item) });
    if (isMap || count === undefined) return [`let mut ${name} = ${isMap ? "BTreeMap" : "Vec"}::new();`];
    return [
      `let mut ${name} = Vec::with_capacity(${terms.text(count)}${reserveMax === undefined ? "" : `.min(${reserveMax})`} as usize);`,
    ];
  }

  #append({ list, key, value }: OperationOf<"append">): Lines {
    const terms = this.#terms;
    const { text, type } = terms.value(list);
    const item = terms.as(value, "of" in type ? type.of : type);
    return [key === undefined ? `${text}.push(${item});` : `${text}.insert(${terms.text(key)}, ${item});`];
  }

  #endMap({ map, count, error }: OperationOf<"endMap">): Lines {
    const terms = this.#terms;
    return this.#failIf(`${terms.value(map).text}.len() != ${terms.text(count)} as usize`, terms.error(error));
  }

  #loop({ index, condition, body }: OperationOf<"loop">): Lines {
    const terms = this.#terms;
    const name = terms.declare(index, lengthType);
    if (condition?.kind === "compare" && condition.left.kind === "local" && condition.left.id === index.id)
      return block(`for ${name} in 0..${terms.text(condition.right)}`, this.#all(body));
    const isOver =
      condition?.kind === "compare"
        ? terms.condition({ ...condition, operator: ">=" })
        : condition && not(terms.condition(condition));
    return block(`for ${name} in 0_usize..`, [
      ...(isOver === undefined ? [] : block(`if ${isOver}`, ["break;"])),
      ...this.#all(body),
    ]);
  }

  #call({ key, at, end, outer, isTail: isLast, into, next, path }: OperationOf<"call">, isTail: boolean): Lines {
    const terms = this.#terms;
    const callee = this.#file.decoders.functions[key] as DecoderFunction;
    const values = [at, end, ...outer].map((one, index) => {
      const type = terms.type(callee.parameters[index]?.type ?? "offset");
      if (!this.#isLent(callee, type)) return terms.as(one, type);
      const value = terms.value(one);
      const isSame = terms.as(one, type) === value.text;
      return reference(
        isSame ? value.text : this.#spelling.converted({ ...value, text: `${receiver(value.text)}.clone()` }, type),
      );
    });
    const call = `${printDecoder(this.#file, key)}(${[terms.data, ...values].join(", ")})`;
    if (isLast) return [returned(call, isTail)];
    const type = terms.type(callee.result);
    const name = terms.declare(into, type);
    const line = `let ${callee.returnsEnd ? `(${name}, ${terms.declare(next, offsetType)})` : name} = ${this.#try(call, this.#within(path))};`;
    const { text } = terms.kept({ text: name, type });
    return text === name || into === undefined
      ? [line]
      : [line, `let ${name}: ${this.#spelling.type(type, "'static")} = ${text};`];
  }

  #checksum({ name, found, from, to, ownSize, path, at }: OperationOf<"checksum">): Lines {
    const terms = this.#terms;
    const [value, sum] = [terms.value(found), terms.scope.declare(`${acronymSnakeCase(found.name)}_sum`)];
    let covered = terms.slice(from, to);
    if (ownSize !== undefined) {
      this.#file.runtime.add("checksums");
      covered = `&super::checksums::zeroed(${covered}, ${binary(terms.text(at), "-", terms.text(from))}, ${ownSize})`;
    }
    const where = `${terms.path(path)}, ${terms.text(at)}, ${this.#spelling.shown(value)}`;
    const check =
      value.type.kind === "bytes"
        ? this.#failIf(`${value.text}[..] != ${sum}[..]`, `wire::wrong_bytes(${where}, wire::shown_bytes(&${sum}))`)
        : this.#failIf(`${terms.as(found, wideType)} != u64::from(${sum})`, `wire::invalid_value(${where}, ${sum})`);
    return [`let ${sum} = ${this.#file.checksum(name, covered)};`, ...check];
  }

  // -------------------------------------------------------------------- reads

  #find({ at, end, byte, path }: OperationOf<"find" | "readTerminatedString">): string {
    const terms = this.#terms;
    return this.#try(`wire::find(${terms.data}, ${terms.text(at)}, ${terms.text(end)}, ${byte}, ${terms.path(path)})`);
  }

  #number({ into, path, at }: Read, step: NumberStep | FloatStep, value: Value, scale?: Scale): Lines {
    const terms = this.#terms;
    if (step.kind === "float") return this.#define(into, value);
    const isFlag = step.value === "boolean";
    if (!isFlag && (step.value !== "number" || step.bits <= 53))
      return this.#define(into, this.#narrowed(into, step, value, scale));
    const number = terms.scope.declare(`${acronymSnakeCase(into?.name ?? "unused")}_raw`);
    const where = `${terms.path(path)}, ${terms.text(at)}, ${number}`;
    const check = isFlag
      ? this.#failIf(`${number} > 1`, `wire::out_of_range(${where}, "a flag is 0 or 1")`)
      : this.#failIf(
          `${number}${step.isSigned ? ".unsigned_abs()" : ""} > wire::SAFE_MAX`,
          `wire::unsafe_integer(${where}.into())`,
        );
    return [
      `let ${number} = ${value.text};`,
      ...check,
      ...this.#define(into, this.#narrowed(into, step, { ...value, text: number }, scale)),
    ];
  }

  /** A number as the type of its step, or as a length. */
  #narrowed(into: Local | undefined, step: NumberStep, value: Value, scale: Scale | undefined): Value {
    if (step.value === "boolean") return { text: binary(value.text, "!=", "0"), type: { kind: "bool" } };
    const number = { text: this.#spelling.converted(value, integerShape(step)), type: integerShape(step) };
    return into?.type === "length" ? lengthOf(this.#spelling, number, scale) : number;
  }

  #varint({ into, next, step, scale, path, at, end }: OperationOf<"readVarint">): Lines {
    const terms = this.#terms;
    const [name, form] =
      step.longer === undefined ? ["varint", step.bits] : ["longer", `&[${formSizes(step).join(", ")}]`];
    const call = this.#try(
      `wire::${name}(${terms.data}, ${terms.text(at)}, ${terms.text(end)}, ${form}, ${terms.path(path)})`,
    );
    const text = into === undefined ? "_" : terms.scope.declare(`${acronymSnakeCase(into.name)}_raw`);
    const value =
      step.coding === "zigzag" ? { text: `wire::unzigzag(${text})`, type: signedType } : { text, type: wideType };
    return [
      `let (${text}, ${terms.declare(next, offsetType)}) = ${call};`,
      ...this.#define(into, this.#narrowed(into, step, value, scale)),
    ];
  }

  #enum({ into, name, number, keepsUnknown, path, at }: OperationOf<"enum">): Lines {
    const [terms, spelling, { model }] = [this.#terms, this.#spelling, this.#file];
    const [type, value] = [terms.type({ kind: "named", name }), terms.value(number)];
    if (keepsUnknown) return this.#define(into, { text: `${spelling.path(type)}(${value.text})`, type });
    const version = model.versions.find((one) => one.number === this.#planned.version) ?? model.all;
    const { lacking = [] } = baseOf({ kind: "named", name }, version) as NumberStep;
    const error = `wire::unknown_discriminator(${terms.path(path)}, ${terms.text(at)}, ${value.text}, ${quoted(name)})`;
    const own = terms.declare(into ?? { ...number, id: -1 }, type);
    return [
      ...block(
        `let Ok(${own}) = ${spelling.path(type)}::try_from(${value.text}) else`,
        this.#failIf(undefined, error),
        "};",
      ),
      ...(lacking.length === 0 ? [] : this.#failIf(spelling.among({ text: own, type }, { is: lacking }, false), error)),
    ];
  }

  #bytes({ into, form, encoding, from, to, path, at }: OperationOf<"readBytes">): Lines {
    const terms = this.#terms;
    const [slice, where] = [terms.slice(from, to), `${terms.path(path)}, ${terms.text(at)}`];
    if (form === "bytes") return this.#define(into, terms.value({ kind: "slice", from, to }));
    if (form !== "utf8") return this.#define(into, arrayOf(form, `${terms.data}, ${terms.text(from)}`));
    const read =
      encoding === undefined
        ? `wire::text(${slice}, ${where})`
        : `${this.#file.encoding(encoding)}.text(${slice}).ok_or_else(|| wire::invalid_text(${where}, ${quoted(encoding)}))`;
    return this.#define(into, terms.kept({ text: this.#try(read), type: { kind: "text" } }));
  }

  #packed(one: Extract<ReadOperation, { op: "readPacked" }>): Lines {
    const [terms, { step, into }] = [this.#terms, one];
    const bits = `${terms.data}, ${terms.text(one.from)}, ${terms.text(one.bit)}, ${terms.text(one.end)}`;
    const [bytes, where] = [
      terms.scope.declare(`${acronymSnakeCase(into?.name ?? "unused")}_bytes`),
      `${terms.path(one.path)}, ${terms.text(one.at)}`,
    ];
    const unpack = `let ${bytes} = ${this.#try(`wire::unpack(${bits}, ${terms.text(one.size)}, ${where})`)};`;
    if (step.kind !== "bytes")
      return [unpack, ...this.#number(one, step, readNumber(step, step.bits === 8 ? bytes : `&${bytes}`, "0"))];
    if (step.encoding !== undefined) {
      const error = `wire::invalid_text(${where}, ${quoted(step.encoding)})`;
      const text = this.#try(`${this.#file.encoding(step.encoding)}.text(&${bytes}).ok_or_else(|| ${error})`);
      return [unpack, ...this.#define(into, { text: `wire::owned_text(${text})`, type: { kind: "text" } })];
    }
    if (step.form === "bytes") return [unpack, ...this.#define(into, { text: bytes, type: { kind: "bytes" } })];
    if (step.form !== "utf8") return [unpack, ...this.#define(into, arrayOf(step.form, `&${bytes}, 0`))];
    return [
      unpack,
      ...this.#define(into, { text: this.#try(`wire::unpacked_text(${bytes}, ${where})`), type: { kind: "text" } }),
    ];
  }

  // ------------------------------------------------------------------ helpers

  /** A value that nothing uses is left out, unless reading it can fail. */
  #define(into: Local | undefined, { text, type }: Value, isTyped = false): Lines {
    if (into === undefined) return text.includes(")?") ? [`let _: ${this.#spelling.type(type, "'_")} = ${text};`] : [];
    if (/^[a-z]\w*$/.test(text) && !isTyped) {
      this.#terms.bind(into, { text, type });
      return [];
    }
    return [`let ${this.#terms.declare(into, type)}${isTyped ? `: ${this.#spelling.type(type)}` : ""} = ${text};`];
  }

  #failIf(condition: string | undefined, error: string): Lines {
    const lines = [`return Err(${error}${this.#wrappers});`];
    return condition === undefined ? lines : block(`if ${condition}`, lines);
  }

  #try(call: string, wrapper = ""): string {
    return wrapper + this.#wrappers === "" ? `${call}?` : `${call}.map_err(|error| error${wrapper}${this.#wrappers})?`;
  }

  #within(path: Path): string {
    const text = this.#terms.path(path);
    return text === '""' ? "" : `.within(${text})`;
  }
}

function returned(text: string, isTail: boolean): string {
  return isTail ? text : `return ${text};`;
}

function arrayOf(form: "uuid" | "ipv4" | "ipv6", source: string): Value {
  const array = `wire::array::<${form === "ipv4" ? 4 : 16}>(${source})`;
  return { text: form === "uuid" ? array : `Ipv${form.at(-1)}Addr::from(${array})`, type: { kind: form } };
}
