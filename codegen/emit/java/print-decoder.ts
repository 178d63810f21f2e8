import type { BytesStep, FloatStep, NumberStep, Scale, VersionModel } from "../../model/model.ts";
import { pascalCase } from "../../model/naming.ts";
import {
  type ControlOperation,
  type DecoderFunction,
  distance,
  type Expression,
  type FixedField,
  type Local,
  type Operation,
  type OperationOf,
  type Path,
  sizeOf,
} from "../../plan/decoder-operations.ts";
import { boundedScale, formSizes } from "../../plan/numbers.ts";
import { usedLocals } from "../../plan/prune.ts";
import { positionText } from "../arithmetic-text.ts";
import type { Codec, Method } from "./codec.ts";
import { DecoderExpressions } from "./decoder-expressions.ts";
import { casesPerMethod, type JavaWriter, listText, quoted } from "./java-text.ts";
import { lastUsesBy } from "./last-uses.ts";
import { typeName } from "./names.ts";
import { converted, integerText, lengthText, readText, type Typed } from "./numbers.ts";

/** The name by which `caller` calls a function of the plan. Its arguments begin with a cursor and the frame. */
export function decoderName(
  codec: Codec,
  key: string,
  caller?: Method,
  planned: DecoderFunction = codec.decoderPlan.functions[key] as DecoderFunction,
): string {
  const print = (writer: JavaWriter, method: Method) => new DecoderPrinter(codec, planned, writer, method).print();
  return codec.decoders.use(key, `decode${planned.name}`, print, caller);
}

type Read = Pick<OperationOf<"readBytes">, "into" | "path" | "at">;

class DecoderPrinter {
  readonly #codec: Codec;
  readonly #planned: DecoderFunction;
  readonly #writer: JavaWriter;
  readonly #method: Method;
  readonly #values: DecoderExpressions;
  readonly #defined: Local[] = [];
  #continuations = 0;
  /** The enclosing `try` blocks, outermost first. A local that is used after one is declared before it. */
  readonly #blocks: { readonly usedOutside: ReadonlySet<number>; readonly declarations: string[] }[] = [];

  constructor(codec: Codec, planned: DecoderFunction, writer: JavaWriter, method: Method) {
    this.#codec = codec;
    this.#planned = planned;
    this.#writer = writer;
    this.#method = method;
    this.#values = new DecoderExpressions(codec, planned.family);
  }

  print(): void {
    const { parameters, result, body } = this.#planned;
    const declared = parameters.map((local) => `${this.#values.type(local.type)} ${this.#text(local)}`);
    const head = `static ${this.#values.type(result)} ${this.#method.name}(`;
    this.#writer.block(listText(head, ["WireCursor cursor", "byte[] data", ...declared], ")"), () => this.#tail(body));
  }

  /** Prints the last operations of the function. Those that do not fit go into another method. */
  #tail(operations: readonly Operation[]): void {
    for (const [index, operation] of operations.entries()) {
      const later = operations.slice(index + 1);
      if (this.#writer.isFull && later.length > 0 && this.#continueWith([operation, ...later])) return;
      if (operation.op === "within" && later.length === 0)
        this.#within(operation.path, () => this.#tail(operation.body), operation.body);
      else if (operation.op === "switch" && operation.cases.length > casesPerMethod) {
        const rest = { ...operation, cases: operation.cases.slice(casesPerMethod) };
        const first = { cases: operation.cases.slice(0, casesPerMethod), otherwise: [rest] };
        this.#values.subject(operation.value).select<readonly Operation[]>(this.#writer, first, (body) => {
          if (body !== first.otherwise || !this.#continueWith([rest, ...later])) this.#all(body);
        });
      } else this.#operation(operation);
    }
  }

  /** Returns false if the operations need more locals than a method can have parameters. */
  #continueWith(body: readonly Operation[]): boolean {
    const used = lastUsesIn(body);
    const parameters = [...this.#planned.parameters, ...this.#defined].filter(({ id }) => used.has(id));
    const shapes = parameters.map(({ type }) => this.#values.shape(type));
    if (!this.#codec.types.fitsParameters(shapes, 2)) return false;
    const key = `rest ${this.#continuations++} of ${this.#method.name}`;
    const name = decoderName(this.#codec, key, this.#method, { ...this.#planned, parameters, body });
    this.#writer.leave(`return ${name}(cursor, ${this.#values.place(...parameters)});`);
    return true;
  }

  #text(value: Expression): string {
    return this.#values.text(value);
  }

  #all(operations: readonly Operation[]): void {
    for (const operation of operations) this.#operation(operation);
  }

  #operation(operation: Operation): unknown {
    const values = this.#values;
    switch (operation.op) {
      case "need": {
        const isShort = `${this.#text(distance(operation.at, operation.end))} < ${integerText(sizeOf(operation.fields))}`;
        return this.#writer.throwIf(isShort, this.#truncated(operation, [], operation.fields));
      }
      case "span":
        return this.#span(operation);
      case "find":
        return this.#define(operation.into, this.#find(operation));
      case "readNumber":
        return this.#number(operation, operation.step, values.place(operation.at), operation.scale);
      case "readVarint":
        return this.#varint(operation);
      case "readBytes":
        return this.#bytes(operation, operation, values.place(operation.from), this.#text(operation.to));
      case "readTerminatedString": {
        const stop = this.#temporary("int", operation.into, "Stop", this.#find(operation));
        this.#bytes(operation, { form: "utf8" }, values.place(operation.at), stop);
        return this.#define(operation.next, `${stop} + 1`);
      }
      case "readPacked": {
        const { step, into, from, bit, end, size } = operation;
        const unpack = `unpack(${values.place(from, bit, end, size)}, ${values.site(operation)})`;
        const bytes = this.#temporary("byte[]", into, "Bytes", unpack);
        if (step.kind === "bytes") return this.#bytes(operation, step, `${bytes}, 0`, `${bytes}.length`);
        return this.#number(operation, step, `${bytes}, 0`);
      }
      case "enum":
        return this.#enum(operation);
      case "custom": {
        const { into, next, name, at, end, path } = operation;
        const reader = `Functions::read${pascalCase(name)}`;
        this.#evaluate(into, `cursor.custom(${reader}, ${values.place(at, end)}, ${values.path(path)})`);
        return this.#define(next, "cursor.next");
      }
      default:
        return this.#control(operation);
    }
  }

  #control(operation: ControlOperation): unknown {
    const writer = this.#writer;
    const values = this.#values;
    switch (operation.op) {
      case "call":
        return this.#call(operation);
      case "checksum":
        return this.#checksum(operation);
      case "let":
      case "declare": {
        const { into, value } = operation;
        return this.#define(into, value ? this.#text(value) : this.#codec.types.initial(values.shape(into.type)));
      }
      case "set":
        return this.#set(operation);
      case "newList":
        return this.#newList(operation);
      case "append":
        return this.#append(operation);
      case "endMap": {
        const keyCount = this.#text({ kind: "count", list: operation.map });
        return writer.throwIf(`${keyCount} != ${this.#text(operation.count)}`, values.error(operation.error));
      }
      case "fail":
        return writer.throwIf(
          operation.condition && values.condition(operation.condition),
          values.error(operation.error),
        );
      case "if":
        return writer.block(`if (${values.condition(operation.condition)})`, () => this.#all(operation.body));
      case "switch":
        return values.subject(operation.value).select(writer, operation, (body) => this.#all(body));
      case "loop": {
        const index = this.#text(operation.index);
        const condition = operation.condition === undefined ? "" : values.condition(operation.condition);
        return writer.block(`for (int ${index} = 0; ${condition}; ${index}++)`, () => this.#all(operation.body));
      }
      case "breakIf":
        return writer.block(`if (${values.condition(operation.condition)})`, () => writer.line("break;"));
      case "within":
        return this.#within(operation.path, () => this.#all(operation.body), operation.body);
      case "zeroExtended":
        return this.#zeroExtended(operation);
      case "attempt":
        return writer.chain(["try", () => this.#all(operation.body)], [catchHead, () => this.#return(operation)]);
      case "return":
        return this.#return(operation);
      default:
        return operation satisfies never;
    }
  }

  // ------------------------------------------------------------------- locals

  #define(into: Local | undefined, value: string): void {
    if (into === undefined) return;
    this.#defined.push(into);
    const declaration = `${this.#values.type(into.type)} ${this.#text(into)}`;
    const block = this.#blocks.find(({ usedOutside }) => usedOutside.has(into.id));
    block?.declarations.push(`${declaration};`);
    this.#writer.line(`${block === undefined ? declaration : this.#text(into)} = ${value};`);
  }

  /** Makes a call that can fail, even if nothing uses its result. */
  #evaluate(into: Local | undefined, call: string): void {
    if (into === undefined) this.#writer.line(`${call};`);
    else this.#define(into, call);
  }

  #temporary(type: string, of: Local | undefined, role: string, value: string): string {
    const name = this.#values.names.declare(of?.name ?? "unused", role);
    this.#writer.line(`${type} ${name} = ${value};`);
    return name;
  }

  #set({ into, value, isOptional }: OperationOf<"set">): void {
    const { types } = this.#codec;
    const shape = types.resolved(this.#values.shape(into.type));
    let text = this.#text(value);
    if (isOptional) text = `Optional.of(${types.wrapped(text, types.shapes.inside(shape))})`;
    else if (shape.kind === "chosen" && value.kind === "local")
      text = types.wrapped(text, this.#values.shape(value.type));
    this.#writer.line(`${this.#text(into)} = ${text};`);
  }

  // -------------------------------------------------------------------- reads

  #truncated(
    { at, end }: OperationOf<"need" | "span">,
    first: readonly string[],
    fields: readonly FixedField[],
  ): string {
    const others = fields.map(({ path, size }) => `${this.#values.path(path)}, ${integerText(size)}`);
    return `truncated(${[this.#text(at), this.#text(end), ...first, ...others].join(", ")})`;
  }

  #span(span: OperationOf<"span">): void {
    const { into, path, at, from, end, length, following, isUnused } = span;
    const room = positionText({ base: this.#text(distance(from, end)), delta: -sizeOf(following) });
    const size = `${this.#text(distance(at, from))} + ${this.#text(length)}`;
    const error = this.#truncated(span, [this.#values.path(path), size], following);
    this.#writer.throwIf(`${room} < ${this.#text(length)}`, error);
    if (!isUnused) this.#define(into, this.#text({ kind: "advance", from, length }));
  }

  #find({ at, end, byte, path }: OperationOf<"find" | "readTerminatedString">): string {
    return `find(${this.#values.place(at, end)}, ${byte}, ${this.#values.path(path)})`;
  }

  #number(read: Read, step: NumberStep | FloatStep, place: string, scale?: Scale): void {
    const { text, type } = readText(step, place);
    const site = this.#values.site(read);
    if (step.kind === "float") this.#define(read.into, text);
    else if (step.value === "boolean") this.#evaluate(read.into, `flag(${text}, ${site})`);
    else if (step.value === "number" && step.bits > 53) {
      const checked = `${step.isSigned ? "safeSigned" : "safeUnsigned"}(${text}, ${site})`;
      this.#evaluate(read.into, this.#integer(read.into, step, { text: checked, type }, scale));
    } else this.#define(read.into, this.#integer(read.into, step, { text, type }, scale));
  }

  #varint({ step, into, next, scale, at, end, path }: OperationOf<"readVarint">): void {
    const range = this.#values.place(at, end);
    const text =
      step.longer === undefined
        ? `cursor.${step.coding === "zigzag" ? "zigzag" : "varint"}(${range}, ${step.bits}, ${this.#values.path(path)})`
        : `cursor.longer(${range}, ${this.#values.path(path)}, ${formSizes(step).join(", ")})`;
    this.#evaluate(into, this.#integer(into, step, { text, type: "long" }, scale));
    this.#define(next, "cursor.next");
  }

  #integer(into: Local | undefined, step: NumberStep, number: Typed, scale: Scale | undefined): string {
    if (into === undefined) return number.text;
    if (into.type !== "length") return converted(number, this.#values.type(into.type));
    return lengthText(number, step.bits === 64 && !step.isSigned, scale && boundedScale(step, scale));
  }

  #bytes(read: Read, { form, encoding }: Pick<BytesStep, "form" | "encoding">, place: string, to: string): void {
    const { into } = read;
    const site = this.#values.site(read);
    const slice = `slice(${place}, ${to})`;
    if (encoding !== undefined)
      this.#evaluate(into, `${this.#codec.encoding(encoding)}.read(${slice}, ${site}, ${quoted(encoding)})`);
    else if (form === "utf8") this.#evaluate(into, `utf8(${place}, ${to}, ${site})`);
    else this.#define(into, form === "bytes" ? slice : `WireAddresses.${form}(${place})`);
  }

  #enum({ into, name, number, keepsUnknown, path, at }: OperationOf<"enum">): void {
    const version = this.#codec.model.versions.find((each) => each.number === this.#planned.version) as VersionModel;
    const { text, shown } = this.#values.subject(number);
    if (!keepsUnknown) {
      const error = `unknownDiscriminator(${this.#values.site({ path, at })}, ${shown}, ${quoted(name)})`;
      this.#writer.throwIf(this.#codec.isUnnamed(name, version, text), error);
    }
    this.#define(into, `${typeName(name)}.of(${text})`);
  }

  #checksum({ name, found, from, to, ownSize, path, at }: OperationOf<"checksum">): void {
    let range = this.#values.place(from, to);
    if (ownSize !== undefined)
      range = `zeroed(${range}, ${this.#text(at)}, ${ownSize}), 0, ${this.#text(distance(from, to))}`;
    const { text, type, shown } = this.#values.subject(found);
    const site = this.#values.site({ path, at });
    const sum = this.#temporary(type === "byte[]" ? type : "long", found, "Sum", this.#codec.checksum(name, range));
    if (type === "byte[]")
      this.#writer.throwIf(`!Arrays.equals(${text}, ${sum})`, `wrongBytes(${site}, ${text}, ${sum})`);
    else this.#writer.throwIf(`${text} != ${sum}`, `invalidValue(${site}, ${shown}, Long.toUnsignedString(${sum}))`);
  }

  // -------------------------------------------------------------------- lists

  #isNullable(list: Local): boolean {
    return this.#codec.types.resolved(this.#values.shape(list.type)).kind === "option";
  }

  #newList({ into, isMap, count, reserveMax }: OperationOf<"newList">): void {
    let capacity = "";
    if (count !== undefined)
      capacity = `(int) ${reserveMax === undefined ? this.#text(count) : `Math.min(${this.#text(count)}, ${reserveMax})`}`;
    const list = isMap ? "new LinkedHashMap<>()" : `new ArrayList<>(${capacity})`;
    this.#define(into, this.#isNullable(into) ? `Optional.of(${list})` : list);
  }

  #append({ list, value, key }: OperationOf<"append">): void {
    const { types } = this.#codec;
    const inner = types.shapes.inside(this.#values.shape(list.type));
    const isNullable = this.#isNullable(list);
    const item = types.wrapped(this.#text(value), isNullable ? types.shapes.inside(inner) : inner);
    const call = key === undefined ? `add(${item})` : `put(${this.#text(key)}, ${item})`;
    this.#writer.line(`${this.#text(list)}${isNullable ? ".get()" : ""}.${call};`);
  }

  // ------------------------------------------------------------------ control

  #call({ key, at, end, outer, isTail, into, next, path }: OperationOf<"call">): void {
    const call = `${decoderName(this.#codec, key, this.#method)}(cursor, ${this.#values.place(at, end, ...outer)})`;
    if (isTail) this.#writer.leave(`return ${call};`);
    else this.#within(path, () => this.#evaluate(into, call), []);
    this.#define(next, "cursor.next");
  }

  #within(path: Path, print: () => void, body: readonly Operation[]): void {
    const outer = this.#values.path(path);
    if (outer === '""') print();
    else this.#rethrowing(`within(${outer})`, print, body);
  }

  #zeroExtended({ from, to, size, body }: OperationOf<"zeroExtended">): void {
    const values = this.#values;
    const frame = values.data;
    const copy = values.names.declare("extended");
    this.#writer.line(`byte[] ${copy} = zeroExtended(${values.place(from, to)}, ${size});`);
    values.data = copy;
    this.#rethrowing(`shifted(${this.#text(from)})`, () => this.#all(body), body);
    values.data = frame;
  }

  /** Prints `body` in a `try` whose `catch` adjusts the error with the method call `adjustment`. */
  #rethrowing(adjustment: string, print: () => void, body: readonly Operation[]): void {
    const writer = this.#writer;
    const insert = writer.bookmark();
    this.#blocks.push({ usedOutside: usedLocals(this.#planned.body, body), declarations: [] });
    writer.chain(["try", print], [catchHead, () => writer.leave(`throw refusal.${adjustment};`)]);
    for (const declaration of this.#blocks.pop()?.declarations ?? []) insert(declaration);
  }

  #return({ value, end }: OperationOf<"return" | "attempt">): void {
    if (end !== undefined) this.#writer.line(`cursor.next = ${this.#text(end)};`);
    this.#writer.leave(`return ${this.#text(value)};`);
  }
}

export const catchHead = "catch (WireException refusal)";

const lastUsesIn = lastUsesBy((operation: Operation) => usedLocals([operation]));
