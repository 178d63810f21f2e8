import { checksumAlgorithm } from "../../model/checksums.ts";
import type { BytesStep, FloatStep, NumberStep, Scale, VersionModel } from "../../model/model.ts";
import {
  type ControlOperation,
  type DecoderFunction,
  type Expression,
  type FixedField,
  flattened,
  type Local,
  type Offset,
  type Operation,
  type OperationOf,
  offsetOf,
  type Path,
  sizeOf,
} from "../../plan/decoder-operations.ts";
import { literalOf } from "../../plan/literals.ts";
import { boundedScale } from "../../plan/numbers.ts";
import type { Shape } from "../../plan/shapes.ts";
import { address, type CWriter, cast, member, quoted, signedText, target } from "./c-text.ts";
import type { CodecFile } from "./codec-file.ts";
import { DecoderExpressions } from "./decoder-expressions.ts";
import { valueNames } from "./names.ts";
import { lengthText, readText } from "./numbers.ts";
import { narrowed, type Place, placeOf } from "./places.ts";
import type { CTypes } from "./value-types.ts";

/**
 * Prints a function of the plan, and those that it calls. Returns its name. The printed function fills `value`, which
 * begins as zeros.
 */
export function printDecoder(file: CodecFile, key: string): string {
  const planned = file.decoders.functions[key] as DecoderFunction;
  const name = file.names.internal(`decode ${key}`, `decode_${planned.name}`);
  const x = new DecoderExpressions(file, planned);
  const head = () => {
    const [start, end, ...outer] = planned.parameters.map(
      (one) => `${file.types.text(x.shape(one.type))} ${x.name(one)}`,
    );
    const value = `${file.types.text(x.shape(planned.result))} *value`;
    return `static ptrdiff_t ${name}(${["wire_codec *restrict w", value, start, end, ...outer].join(", ")})`;
  };
  return file.function(name, head, (writer) => new Printer(file, planned, x, writer).print());
}

/** The list that a function fills. No function has two. */
interface List {
  readonly plan: OperationOf<"newList">;
  readonly place: Place;
  readonly type: string;
  /** The names of the pointer to all elements or of the arena's top, and of the pointer to the current one. */
  readonly items: string;
  readonly item: string;
}

class Printer {
  readonly #file: CodecFile;
  readonly #types: CTypes;
  readonly #planned: DecoderFunction;
  readonly #x: DecoderExpressions;
  readonly #writer: CWriter;
  readonly #result: Place;
  /** What the blocks around an operation do with its errors, innermost first. */
  readonly #wrappers: ((failed: string) => string)[] = [];
  #list: List | undefined;
  #isAttempt = false;

  constructor(file: CodecFile, planned: DecoderFunction, x: DecoderExpressions, writer: CWriter) {
    this.#file = file;
    this.#types = file.types;
    this.#planned = planned;
    this.#x = x;
    this.#writer = writer;
    this.#result = { text: target("value"), shape: x.shape(planned.result) };
  }

  print(): void {
    const operations = flattened(this.#planned.body).toReversed();
    for (const one of operations) if (one.op === "return") this.#place(one.value, this.#result);
    for (const one of operations) if (one.op === "newList") this.#prepareList(one);
    // The operations go backwards, so the first one that has a local stays in the map.
    const firstAt = new Map(operations.map((one, at) => ["into" in one ? one.into?.id : undefined, -at]));
    const isEarlier = (value: Expression, other: Local) =>
      value.kind === "local" && (firstAt.get(value.id) ?? 0) < (firstAt.get(other.id) ?? 0);
    for (const one of operations) {
      // A value cannot live in a local that is declared after it.
      if (one.op === "set" && !isEarlier(one.value, one.into)) this.#place(one.value, this.#own(one.into));
      if (one.op === "append") for (const [local, place] of this.#entry(one)) this.#place(local, place);
    }
    this.#writer.line("const uint8_t *data = w->data;");
    this.#all(this.#planned.body);
  }

  // ------------------------------------------------------------------ places

  /** Stores a local directly in its final place, so that nothing is copied and little is on the stack. */
  #place(value: Expression, wanted: Place): void {
    if (value.kind !== "record" && (value.kind !== "local" || typeof value.type === "string")) return;
    const place = narrowed(this.#types, wanted, this.#x.shapeOf(value));
    if (place === undefined || place.isBoxed) return;
    if (value.kind === "record") for (const [one, field] of this.#fields(value, place)) this.#place(one, field);
    else if (!this.#x.placed.has(value.id) && !this.#planned.parameters.some(({ id }) => id === value.id))
      this.#x.placed.set(value.id, place.text);
  }

  #fields({ fields }: Expression & { kind: "record" }, place: Place): readonly (readonly [Expression, Place])[] {
    return fields.flatMap(({ part, value }) =>
      value === undefined ? [] : [[value, placeOf(place, this.#types.field(place.shape, part.name ?? ""))] as const],
    );
  }

  #own(local: Local): Place {
    return { text: this.#x.name(local), shape: this.#x.shapeOf(local) };
  }

  /** Marks a place as holding a value of a shape, and returns where that value is. */
  #enter(wanted: Place, shape: Shape): Place {
    const place = narrowed(this.#types, wanted, shape) ?? wanted;
    for (const mark of place.marks ?? []) this.#writer.line(mark);
    return { ...place, marks: [] };
  }

  #assign(wanted: Place, value: Expression): void {
    const isNone =
      value.kind === "constant" && literalOf(value.value, wanted.shape, this.#types.shapes).kind === "none";
    if (isNone || (value.kind === "literal" && value.value === null)) return;
    const shape = this.#x.shapeOf(value);
    const place = this.#enter(wanted, shape);
    if (value.kind === "record") {
      for (const [one, field] of this.#fields(value, place)) this.#assign(field, one);
      return;
    }
    const text = this.#x.text(value);
    if (place.isBoxed) {
      const type = this.#types.text(shape);
      this.#writer.line(`${place.text} = wire_boxed(w, ${address(text)}, sizeof(${type}), _Alignof(${type}));`);
      this.#requireRoom(`${place.text} == NULL`);
    } else if (text !== place.text) this.#writer.line(`${place.text} = ${this.#converted(text, shape, place.shape)};`);
  }

  #converted(text: string, from: Shape | undefined, to: Shape): string {
    const types = this.#types;
    if (from !== undefined && types.key(from) === types.key(to)) return text;
    if (types.isScalar(to)) return /^(?:\d+|true|false)$/.test(text) ? text : cast(types.text(to), text);
    const { kind } = types.shapes.resolved(to);
    // A tag of bytes is a text in a message.
    const isView = kind === "text" || kind === "bytes";
    if (!isView || from === undefined || from.kind === "offset") return text;
    const range = /^wire_(?:text|bytes)\((.*)\)$/.exec(text)?.[1];
    return `wire_${kind}(${range ?? `${member(text, "data")}, (ptrdiff_t)${member(text, "size")}`})`;
  }

  #define(into: Local | undefined, text: string, from?: Shape): void {
    if (into === undefined) return;
    const { text: name, shape } = this.#own(into);
    const type = this.#x.placed.has(into.id) ? "" : `const ${this.#types.text(shape)} `;
    this.#writer.line(`${type}${name} = ${this.#converted(text, from, shape)};`);
  }

  /** Returns the memory of a local that is filled later. */
  #declare(into: Local | undefined, shape: Shape): Place {
    const place = into === undefined ? { text: this.#x.names.fresh("ignored"), shape } : this.#own(into);
    const zero = this.#types.isScalar(place.shape) ? "0" : "{0}";
    if (into === undefined || !this.#x.placed.has(into.id))
      this.#writer.line(`${this.#types.text(place.shape)} ${place.text} = ${zero};`);
    return place;
  }

  // ------------------------------------------------------------------- lists

  #prepareList(plan: OperationOf<"newList">): void {
    const shape: Shape = { kind: plan.isMap ? "map" : "list", of: this.#x.shape(plan.item) };
    const place = narrowed(this.#types, this.#own(plan.into), shape) as Place;
    const [items, item] = [this.#x.names.fresh(plan.count ? "all" : "top"), this.#x.names.fresh("element")];
    this.#list = { plan, place, type: this.#types.itemText(shape), items, item };
  }

  #entry({ key, value }: OperationOf<"append">): readonly (readonly [Local, Place])[] {
    const { item, place } = this.#list as List;
    const whole = { text: target(item), shape: this.#types.shapes.inside(place.shape) };
    if (key === undefined) return [[value, whole]];
    return [
      [key, { text: `${item}->key`, shape: { kind: "text" } }],
      [value, placeOf(whole, this.#types.value(place.shape))],
    ];
  }

  #loop({ index, condition, body }: OperationOf<"loop">): void {
    const [writer, x] = [this.#writer, this.#x];
    const { plan, place, type, items, item } = this.#list as List;
    const [layout, count, i] = [`sizeof(${type}), _Alignof(${type})`, member(place.text, "count"), x.name(index)];
    const first = body.findIndex(({ op }) => op === "within" || op === "declare");
    this.#enter(place, place.shape);
    if (plan.count === undefined) writer.line(`const size_t ${items} = w->top;`);
    else {
      writer.line(`${count} = (size_t)${x.name(plan.count)};`);
      writer.line(`${type} *${items} = ${count} == 0 ? NULL : wire_take(w, ${count}, ${layout});`);
      this.#requireRoom(`${count} > 0 && ${items} == NULL`);
    }
    const hasMore = plan.count ? `${i} < (ptrdiff_t)${x.name(plan.count)}` : condition ? x.condition(condition) : "";
    writer.block(`for (ptrdiff_t ${i} = 0; ${hasMore}; ${i}++)`, () => {
      this.#all(body.slice(0, first));
      writer.line(`${type} *${item} = ${plan.count ? `&${items}[${i}]` : `wire_push(w, ${layout})`};`);
      if (plan.count === undefined) {
        this.#requireRoom(`${item} == NULL`);
        writer.line(`${count} = (size_t)${i} + 1;`);
      }
      this.#all(body.slice(first));
    });
    const all = plan.count ? items : `wire_settle(w, ${items}, ${count}, ${layout})`;
    writer.line(`${member(place.text, "items")} = ${all};`);
  }

  // ------------------------------------------------------------------ errors

  #failIf(condition: string | undefined, failed: string): void {
    const leave = this.#isAttempt
      ? `{ (void)${failed}; goto invalid; }`
      : `return ${this.#wrappers.reduce((inner, wrap) => wrap(inner), failed)};`;
    if (condition !== "false") this.#writer.line(condition === undefined ? leave : `if (${condition}) ${leave}`);
  }

  #failure(name: Parameters<CodecFile["failure"]>[0], { path, at }: { path: Path; at: Offset }): string {
    const failed = this.#file.failure(name, this.#x.text(at), typeof path === "string" ? path : "");
    return typeof path === "string" ? failed : this.#within(failed, path);
  }

  #requireRoom(isMissing: string): void {
    this.#failIf(isMissing, this.#file.failure("noRoom", "start", ""));
  }

  #within(failed: string, path: Path): string {
    if (typeof path === "string") return path === "" ? failed : `wire_in(w, ${failed}, ${quoted(path)})`;
    if (path.kind === "own") return failed;
    return `wire_in_${path.kind}(w, ${failed}, ${this.#x.name(path.kind === "element" ? path.index : path.key)})`;
  }

  #wrapped(wrap: (failed: string) => string, body: readonly Operation[]): void {
    this.#wrappers.unshift(wrap);
    this.#all(body);
    this.#wrappers.shift();
  }

  /** A call that returns the end of what it has read, or has recorded an error. */
  #try(call: string, next: Local | undefined, path: Path): void {
    this.#define(next, call, { kind: "offset" });
    this.#failIf(`${next === undefined ? call : this.#x.name(next)} < 0`, this.#within("WIRE_FAILED", path));
  }

  #need(at: Offset, end: Offset, fields: readonly FixedField[]): void {
    const [first, ...others] = fields;
    if (first === undefined) return;
    const list = (texts: readonly unknown[]) => quoted(texts.join());
    const paths = list(fields.map(({ path }) => (typeof path === "string" ? path : "")));
    const cut = `wire_cut(w, ${this.#x.text(at)}, ${this.#x.text(end)}, ${list(fields.map(({ size }) => size))}, ${paths})`;
    this.#failIf(
      this.#file.literals.compare(this.#x.distance(at, end), { kind: "offset" }, "<", sizeOf(fields)),
      others.length === 0 ? this.#failure("truncatedValue", { path: first.path, at }) : cut,
    );
  }

  // -------------------------------------------------------------- operations

  #all(operations: readonly Operation[]): void {
    for (const one of operations) this.#operation(one);
  }

  #operation(one: Operation): unknown {
    const [x, file] = [this.#x, this.#file];
    const offset: Shape = { kind: "offset" };
    switch (one.op) {
      case "need":
        return this.#need(one.at, one.end, one.fields);
      case "span":
        this.#failIf(`${x.distance(one.from, one.end)} < ${x.name(one.length)}`, this.#failure("truncatedValue", one));
        this.#define(one.into, x.text({ kind: "advance", from: one.from, length: one.length }), offset);
        return this.#need(offsetOf(one.into), one.end, one.following);
      case "find":
        return this.#find(one, x.name(one.into));
      case "readNumber":
        return this.#number(one, readText(one.step, "data", x.text(one.at)), one.scale);
      case "readVarint": {
        const { step, into, scale } = one;
        const [wide, isZigzag] = [x.names.fresh("wide"), step.coding === "zigzag"];
        const [name, form] = step.longer === undefined ? ["varint", step.bits] : ["longer", file.forms(step)];
        this.#writer.line(`uint64_t ${wide};`);
        this.#try(`wire_${name}(w, ${x.text(one.at)}, ${x.text(one.end)}, ${form}, &${wide})`, one.next, one.path);
        const number = isZigzag ? `wire_from_zigzag(${wide})` : wide;
        const isHuge = !isZigzag && (step.bits > 56 || step.longer !== undefined);
        const length = lengthText(
          isHuge ? number : cast("int64_t", number),
          isHuge,
          scale && boundedScale(step, scale),
        );
        return this.#define(into, into?.type === "length" ? length : number);
      }
      case "readBytes":
        return this.#bytes(one, one, `data + ${x.text(one.from)}`, x.distance(one.from, one.to));
      case "readTerminatedString": {
        const stop = x.names.fresh("stop");
        this.#find(one, stop);
        this.#bytes(
          one,
          { form: "utf8" },
          `data + ${x.text(one.at)}`,
          `${stop} - ${x.name(one.at.base)}${signedText(-one.at.delta)}`,
        );
        return this.#define(one.next, `${stop} + 1`, offset);
      }
      case "readPacked":
        return this.#packed(one);
      case "enum": {
        const version = file.model.versions.find(({ number }) => number === this.#planned.version) as VersionModel;
        const isUnnamed = file.isUnnamed(x.name(one.number), x.shapeOf(one.number), one.name, version);
        if (!one.keepsUnknown) this.#failIf(isUnnamed, this.#failure("unknownDiscriminator", one));
        return this.#define(one.into, x.name(one.number));
      }
      case "custom": {
        const value = address(this.#declare(one.into, { kind: "custom", name: one.name }).text);
        const call = `${valueNames(one.name)[1]}(w, ${x.text(one.at)}, ${x.text(one.end)}, ${value})`;
        const code = `w->code == ${file.code("no_room")} ? w->code : ${file.code("invalid_value")}`;
        this.#define(one.next, call, offset);
        return this.#failIf(
          `${one.next === undefined ? call : x.name(one.next)} < 0`,
          this.#within(`wire_refuse(w, ${code}, ${x.text(one.at)})`, one.path),
        );
      }
      default:
        return this.#control(one);
    }
  }

  #control(one: ControlOperation): unknown {
    const [writer, x] = [this.#writer, this.#x];
    switch (one.op) {
      case "call":
        return this.#call(one);
      case "checksum":
        return this.#checksum(one);
      case "let":
        if (one.value.kind === "capacity" && one.value.bits % 8 === 0) x.short.add(one.into.id);
        return this.#define(
          one.into,
          x.text(one.value),
          one.value.kind === "capacity" ? undefined : x.shapeOf(one.value),
        );
      case "declare":
        if (one.value?.kind === "offset") return writer.line(`ptrdiff_t ${x.name(one.into)} = ${x.text(one.value)};`);
        return this.#declare(one.into, x.shape(one.into.type));
      case "set":
        return this.#assign(this.#own(one.into), one.value);
      case "newList":
        return this.#declare(one.into, x.shape(one.into.type));
      case "append":
        return this.#entry(one).map(([local, place]) => this.#assign(place, local));
      case "endMap": {
        const { place, type } = this.#list as List;
        const entries = `${member(place.text, "items")}, (size_t)${x.name(one.count)}, sizeof(${type})`;
        return this.#failIf(`wire_read_repeated_key(w, ${entries})`, this.#failure(one.error.name, one.error));
      }
      case "fail":
        return this.#failIf(one.condition && x.condition(one.condition), this.#failure(one.error.name, one.error));
      case "if":
        return writer.choose([[x.condition(one.condition), () => this.#all(one.body)]]);
      case "zeroExtended": {
        const frame = x.names.fresh("frame");
        writer.line(`const uint8_t *${frame} = data;`);
        writer.line(`w->data = data = wire_zero_extended(w, ${x.text(one.from)}, ${x.text(one.to)}, ${one.size});`);
        this.#requireRoom("data == NULL");
        this.#wrapped((failed) => `wire_shifted(w, ${failed}, ${x.text(one.from)})`, one.body);
        return writer.line(`w->data = data = ${frame};`);
      }
      case "switch": {
        const [value, shape] = [x.name(one.value), x.shapeOf(one.value)];
        return writer.choose(
          one.cases.map((each) => [this.#file.literals.among(value, shape, each), () => this.#all(each.body)]),
          () => this.#all(one.otherwise),
        );
      }
      case "loop":
        return this.#loop(one);
      case "attempt":
        return this.#attempt(one);
      case "breakIf":
        return writer.line(`if (${x.condition(one.condition)}) break;`);
      case "within":
        return this.#wrapped((failed) => this.#within(failed, one.path), one.body);
      case "return":
        this.#assign(this.#result, one.value);
        return writer.line(`return ${one.end === undefined ? "0" : x.text(one.end)};`);
      default:
        return one satisfies never;
    }
  }

  #call({ key, at, end, outer, isTail, into, next, path }: OperationOf<"call">): void {
    const x = this.#x;
    const callee = this.#file.decoders.functions[key] as DecoderFunction;
    const shape = x.shape(callee.result);
    const value = this.#enter(isTail ? this.#result : this.#declare(into, shape), shape);
    const others = outer.map((one, index) =>
      this.#converted(x.text(one), x.shapeOf(one), x.shape((callee.parameters[index + 2] as Local).type)),
    );
    const call = `${printDecoder(this.#file, key)}(${["w", address(value.text), x.text(at), x.text(end), ...others].join(", ")})`;
    if (isTail) this.#writer.line(`return ${call};`);
    else this.#try(call, next, path);
  }

  #attempt({ body, value, end }: OperationOf<"attempt">): void {
    const writer = this.#writer;
    const before = this.#x.names.fresh("before");
    writer.line(`const wire_codec ${before} = *w;`);
    this.#isAttempt = true;
    writer.block("", () => this.#all(body));
    this.#isAttempt = false;
    writer.line("invalid:");
    this.#failIf(`w->code == ${this.#file.code("no_room")}`, "WIRE_FAILED");
    writer.line(`*w = ${before};`);
    this.#control({ op: "return", value, end });
  }

  #checksum(one: OperationOf<"checksum">): void {
    const [x, file] = [this.#x, this.#file];
    const { name, from, to, ownSize, found } = one;
    const hole = ownSize === undefined ? undefined : `${cast("size_t", x.distance(from, one.at))}, ${ownSize}`;
    let bytes = `wire_bytes(${x.range(from, to)})`;
    if (hole !== undefined && checksumAlgorithm(name) === undefined) {
      const copy = x.names.fresh("zeroed");
      this.#writer.line(`const uint8_t *${copy} = wire_zeroed(w, ${bytes}, ${hole});`);
      this.#requireRoom(`${copy} == NULL`);
      bytes = `wire_bytes(${copy}, ${x.distance(from, to)})`;
    }
    const [own, isBytes] = [x.name(found), !this.#types.isScalar(x.shapeOf(found))];
    const sum = file.checksum(name, bytes, isBytes, hole);
    const isWrong = isBytes ? `!wire_same_bytes(${own}, ${sum})` : `(uint64_t)${own} != ${sum}`;
    this.#failIf(isWrong, this.#failure("invalidValue", one));
  }

  #find(one: OperationOf<"find" | "readTerminatedString">, name: string): void {
    const end = this.#x.text(one.end);
    this.#writer.line(`const ptrdiff_t ${name} = wire_find(data, ${this.#x.text(one.at)}, ${end}, ${one.byte});`);
    this.#failIf(`${name} == ${end}`, this.#failure("truncatedValue", one));
  }

  #number(
    one: Pick<OperationOf<"readNumber">, "into" | "path" | "at"> & { step: NumberStep | FloatStep },
    text: string,
    scale?: Scale,
  ): unknown {
    const { into, step } = one;
    if (step.kind === "float") return this.#define(into, text, { kind: "float", bits: step.bits });
    const refuseIf = (condition: string) => this.#failIf(condition, this.#failure("outOfRange", one));
    if (step.value === "boolean") refuseIf(`${text} > 1`);
    else if (step.value === "number" && step.bits > 53)
      refuseIf(`${text} > WIRE_SAFE_MAX${step.isSigned ? ` || ${text} < -WIRE_SAFE_MAX` : ""}`);
    if (into?.type === "length" && scale === undefined && step.bits <= 16) {
      this.#x.short.add(into.id);
      return this.#define(into, `(ptrdiff_t)wire_length(${text})`, { kind: "offset" });
    }
    const isHuge = step.bits > 16 && step.bits !== 32 && !step.isSigned;
    return this.#define(
      into,
      into?.type === "length" ? lengthText(text, isHuge, scale && boundedScale(step, scale)) : text,
    );
  }

  #bytes(
    one: Pick<OperationOf<"readBytes">, "into" | "path" | "at">,
    { form, encoding }: Pick<BytesStep, "form" | "encoding">,
    data: string,
    size: string,
  ): unknown {
    const { into } = one;
    if (encoding !== undefined) {
      const text = address(this.#declare(into, { kind: "text" }).text);
      const read = `${this.#file.encoding(encoding)}, wire_bytes(${data}, ${size}), ${this.#x.text(one.at)}, ${text}`;
      return this.#try(`wire_read_text(w, ${read})`, undefined, one.path);
    }
    if (form === "utf8")
      this.#failIf(`!wire_is_utf8(${data}, ${cast("size_t", size)})`, this.#failure("invalidUtf8", one));
    if (into === undefined) return undefined;
    const { kind } = this.#types.shapes.resolved(this.#x.shapeOf(into));
    if (kind === "text" || kind === "bytes") return this.#define(into, `wire_${kind}(${data}, ${size})`);
    const bytes = member(this.#declare(into, this.#x.shapeOf(into)).text, "bytes");
    return this.#writer.line(`memcpy(${bytes}, ${data}, sizeof ${bytes});`);
  }

  #packed(one: OperationOf<"readPacked">): unknown {
    const x = this.#x;
    const { step, from, end } = one;
    const bit = x.text(one.bit);
    const byAlignment = (aligned: string, shifted: string) => {
      if (one.bit.kind !== "literal") return `${bit} == 0 ? ${aligned} : ${shifted}`;
      return bit === "0" ? aligned : shifted;
    };
    const [size, data] = [x.text(one.size), x.names.fresh("unpacked")];
    const isCut = byAlignment(`${x.distance(from, end)} < ${size}`, `${x.distance(from, end)} <= ${size}`);
    this.#failIf(isCut, this.#failure("truncatedValue", one));
    const isKept = step.kind === "bytes" && (step.form === "bytes" || step.form === "utf8");
    const room = isKept ? `wire_take_bytes(w, (size_t)${size})` : `(uint8_t[${size}]){0}`;
    const source = `data + ${x.text(from)}`;
    const unpacked = byAlignment(source, `wire_unpacked(${room}, ${source}, ${bit}, (ptrdiff_t)${size})`);
    this.#writer.line(`const uint8_t *${data} = ${unpacked};`);
    if (isKept && bit !== "0") this.#requireRoom(`${data} == NULL`);
    if (step.kind === "bytes") return this.#bytes(one, step, data, `(ptrdiff_t)${size}`);
    return this.#number({ ...one, step }, readText(step, data, "0"));
  }
}
