import type { Definition, Draw, Makers } from "./draw.ts";
import { digitsExample } from "./own-functions.ts";
import { type Earlier, fieldOf, type Place, type Scalars, type Shape, type Test, use } from "./scalars.ts";

/** Names that generated code could take for its own, and reserved words of its languages. */
const words = [
  ...["value", "length", "size", "end", "bytes", "frame", "offset", "count", "index", "item", "data"],
  ...["start", "at", "key", "error", "used", "bit", "byte", "message", "target", "w", "err", "self", "len", "range"],
  ...["class", "default", "func", "fn", "match", "int", "from", "def", "struct", "unknown", "wire", "result"],
];

const checksums = [
  ...["u8, xor-8", "u8, sum-8/negated", "u16le, crc-16/modbus", "u16be, internet-16", "u24, crc-24/openpgp"],
  ...["u32, crc-32", "u32, adler-32", "u64, crc-64/xz", "u16, fletcher-16"],
  "u8, crc(width=5 poly=0x05 init=0x1f refin=true refout=true xorout=0x1f)",
];

interface Entry extends Earlier {
  readonly shape?: Shape;
  sharesByte?: boolean;
}

/** Draws the types of fields. A type can be a struct, so `composites.ts` in turn uses `Sequence`. */
interface Shapes {
  readonly draw: Draw;
  readonly scalars: Scalars;
  any(place: Place): Shape;
  packed(place: Place): Shape;
  list(place: Place): Shape;
  sized(place: Place): Shape;
  inside(place: Place, isLast: boolean | undefined): Sequence;
  struct(place: Place): Shape;
  structOf(sequence: Sequence): Shape;
}

/** Draws the fields of a message, struct, case, header or trailer. Later fields know the earlier ones, so that most references fit. */
export class Sequence {
  readonly fields: Record<string, Definition> = {};
  readonly own: Entry[] = [];
  /** A valid value, if the fields do not depend on each other. */
  value: Definition | undefined = {};
  readonly #shapes: Shapes;
  readonly #scalars: Scalars;
  readonly #draw: Draw;
  readonly #place: Place;

  constructor(shapes: Shapes, place: Place) {
    [this.#shapes, this.#scalars, this.#draw, this.#place] = [shapes, shapes.scalars, shapes.draw, place];
  }

  /** Adds a few fields of any kind, and gives some of them versions. */
  filled(): this {
    const wanted = this.#draw.int(1, this.#place.depth === 0 ? 4 : 2);
    for (let made = 0; made < wanted || this.own.length === 0; made++) this.any(made >= wanted - 1);
    if (!this.#place.isFixed) this.#addVersions();
    return this.finished();
  }

  /** A mere length or flag leaves the message, and so has no example. */
  finished(): this {
    for (const { name, uses } of this.own) {
      if (uses.length === 0 || uses.includes("kept")) continue;
      for (const key of ["example", "default", "elsewhere", "ignorable", "since", "removed"])
        delete this.fields[name]?.[key];
      this.value = undefined;
    }
    return this;
  }

  add(shape: Shape, more: Definition = {}, role?: Earlier["role"]): Entry {
    // The frame has parts of these names.
    const choices = this.#draw.int(0, 3) === 0 ? ["tag", "version", "signature"] : words;
    const word = this.#draw.may("names", 0.6) ? this.#draw.pick(choices) : undefined;
    const isTaken =
      word === undefined || word in this.fields || this.#place.earlier.some((one) => one.name === word && !one.isOuter);
    const name = isTaken ? this.#draw.name("f") : word;
    this.fields[name] = fieldOf(shape, more);
    const isThere = !["when", "by", "value"].some((key) => key in more) && !shape.type.endsWith("?");
    if (shape.value === undefined || !isThere || role === "count") this.value = undefined;
    else if (this.value !== undefined) this.value[name] = shape.value;
    const entry = { name, shape, uses: [], tests: isThere ? shape.tests : undefined, role };
    const members = isThere && !("inline" in more) ? (shape.members ?? []) : [];
    this.own.push(entry, ...members.map(({ name: inner, tests }) => ({ name: `${name}.${inner}`, tests, uses: [] })));
    return entry;
  }

  /** Adds a field that needs no example. */
  addType(type: string, more: Definition = {}, role?: Earlier["role"]): Entry {
    return this.add({ type, isNamed: true }, more, role);
  }

  /** Adds one field, or a few that belong together. */
  any(isLast = false): void {
    const [draw, shapes, { depth, isFixed, canHoldMessages }] = [this.#draw, this.#shapes, this.#place];
    const here = () => this.#here(isLast);
    const value = () => this.add(shapes.any(here()));
    const constants = [
      ["u8", 22],
      [draw.order("u16"), 258],
      ["bytes[2]", "ok"],
      ["string[2]", "ok"],
      ["u64", 1],
      ["bool", true],
    ] as const;
    const [type, constant] = draw.pick(constants);
    const fixed: Makers<unknown> = {
      ...{
        any: value,
        structs: value,
        bits: () => this.bits(),
        constants: () => this.addType(type, { value: constant }),
      },
      checksums: () => {
        this.checksum(isLast || isFixed === true);
        if (!isLast) value();
      },
    };
    const others: Partial<Makers<unknown>> = {
      optional: (shape = shapes.any(this.#here(false))) => this.add({ ...shape, type: `${shape.type}?` }),
      when: (when = this.#condition()) => this.add(shapes.any(here()), { when }),
      by: () => this.#choice((by) => (by.role === "tag" && draw.may("inline") ? undefined : this.#caseShape(isLast))),
      counts: () => this.#counted(),
      ...(draw.isPacked && { packing: () => this.packedValues() }),
      bitValues: () => (draw.chance(0.15) ? this.#amongBits() : this.#bitValues()),
      align: () => this.addType(`align<${draw.pick([2, 4, 8])}>`, draw.maybe(0.3, { padding: "keep" })),
      lengths: () => isLast || depth === 0 || this.addType(`length<${this.#scalars.lengthType()}>`),
      inline: () => depth < 3 && this.add({ ...shapes.struct(here()), value: undefined }, { inline: true }),
      ...(canHoldMessages && {
        held: () => this.addType(draw.pick(["message<u16>", "list<u8, message<u8>>", "message<v32>?"])),
      }),
      ...(here().isLast && {
        whenRest: () => this.#whenRest(),
      }),
    };
    draw.oneOf(isFixed ? fixed : { ...fixed, ...others });
  }

  /** Adds flags, the values that a bit-packed version allows after them, and the padding behind them. */
  packedValues(): void {
    const first = this.own.length;
    this.packedFields();
    this.addType("align<1>");
    for (const entry of this.own.slice(first)) entry.sharesByte = true;
  }

  /** Like `packedValues`, but the fields can end inside a byte. */
  packedFields(): this {
    const draw = this.#draw;
    const value = () => this.#shapes.packed(this.#here(false));
    const optional = (shape = value()) => this.add({ ...shape, type: `${shape.type}?` });
    draw.times(1, 3, () =>
      draw.oneOf<unknown>({
        any: () => this.add(value()),
        packing: () => (draw.chance(0.6) ? optional() : this.add(this.#scalars.flag())),
        when: (when = this.#condition()) => this.add(value(), { when }),
        by: () => this.#choice(() => this.#scalars.named(value())),
        constants: () =>
          draw.chance(0.5) ? this.addType("bytes[2]", { value: "ok" }) : this.addType("bool", { value: true }),
      }),
    );
    return this;
  }

  /** Puts any field inside a byte. The rules must refuse most of these. */
  #amongBits(): void {
    this.add({ type: "u3", value: 1 });
    this.any(false);
    this.add({ type: "u5", value: 1 });
  }

  /** Nothing follows an own function, because it would have to read no bytes as an empty value. */
  #whenRest(): void {
    const next = () => this.#shapes.any(this.#here(false));
    const first = next();
    this.add(first, { when: "rest" });
    if (this.#draw.int(1, 2) === 2 && first.value !== digitsExample) this.add(next(), { when: "rest" });
  }

  /** Adds numbers that have so many bits together. */
  bits(total: number = this.#draw.pick([8, 8, 16, 24, 32, 72]), canHaveOrder: boolean = total % 8 === 0): void {
    const [draw, scalars, first] = [this.#draw, this.#scalars, this.own.length];
    const suffix = canHaveOrder && !draw.isPacked && draw.may("orders", 0.4) ? draw.pick(["le", "be"]) : "";
    for (let left = total; left > 0;) {
      const width = Math.min(left === 53 ? 52 : left, draw.pick([1, 1, 2, 3, 4, 5, 7, 8, 12, 16, 33, 57]));
      const type = `${width > 1 && draw.chance(0.25) ? "i" : "u"}${width}${suffix}`;
      const isSmall = width > 1 && width < 33;
      if (width === 1 && draw.chance(0.7)) this.add(scalars.flag(`bit${suffix}`));
      else if (draw.may("constants", 0.25)) this.addType(type, { value: draw.int(0, 1) });
      else if (isSmall && width > 2 && !this.#place.isFixed && draw.may("counts", 0.3)) this.#count(type);
      else this.add(isSmall && draw.may("enums", 0.3) ? scalars.enumeration(type) : scalars.integer(type));
      left -= width;
    }
    for (const one of this.own.slice(first)) one.sharesByte = true;
  }

  checksum(isLast: boolean): void {
    const draw = this.#draw;
    const starts = this.#here(false).earlier.filter((one) => !one.isOuter && !one.name.includes("."));
    const from = draw.pick(starts)?.name;
    const covers = from !== undefined && (isLast || draw.chance(0.6)) ? `, ${from}${draw.pick(["", "", ".."])}` : "";
    const sum = draw.may("functions", 0.3) ? "u8, ownSum" : draw.pick(checksums);
    if (covers !== "" || !isLast) this.addType(`check<${sum}${covers}>`, {}, "checksum");
  }

  #here(isLast: boolean): Place {
    return { ...this.#place, earlier: [...this.#place.earlier, ...this.own], isLast: isLast && this.#place.isLast };
  }

  #count(given?: string): Entry {
    const draw = this.#draw;
    const type =
      given ?? (draw.may("varints", 0.15) ? "v32" : draw.order(draw.pick(["u8", "u8", "u16", "i16", "u32"])));
    return this.add({ type, value: 2, tests: [0, 1, 2] }, {}, "count");
  }

  #counted(): void {
    const [draw, shapes] = [this.#draw, this.#shapes];
    this.#count();
    if (draw.chance(0.3)) this.add(this.#scalars.integer());
    const here = this.#here(false);
    this.add(draw.pick([() => this.#scalars.text(here), () => shapes.list(here), () => shapes.sized(here)])());
  }

  /** Adds structs, lists, conditions and choices that do not fill whole bytes, and the padding behind them. */
  #bitValues(): void {
    const [draw, first] = [this.#draw, this.own.length];
    if (draw.chance(0.5)) this.bits(draw.int(1, 12), false);
    for (let count = draw.int(1, 2); count > 0; count--) this.#bitValue();
    if (draw.chance(0.3)) this.bits(draw.int(1, 20), false);
    this.addType("align<1>");
    for (const one of this.own.slice(first)) one.sharesByte = true;
  }

  #bitValue(): void {
    const [draw, scalars] = [this.#draw, this.#scalars];
    const struct = () => {
      const inner = this.#shapes.inside(this.#here(false), false);
      inner.bits(draw.pick([1, 3, 4, 12, 13, 24, 58, 70]), false);
      if (this.#place.depth < 2 && draw.chance(0.3)) inner.#bitValue();
      if (draw.chance(0.1)) inner.addType("align<1>");
      return this.#shapes.structOf(inner.finished());
    };
    const small = () =>
      draw.chance(0.5) ? struct() : scalars.named(scalars.integer(draw.pick(["u3", "i5", "u12", "u8"])));
    const list = (extent: string, { type, value } = small()) => ({
      type: extent === "2" ? `list[2, ${type}]` : `list<${extent}, ${type}>`,
      value: value === undefined ? undefined : [value, value],
      isNamed: true,
    });
    const selector = () => this.add({ type: draw.pick(["u2", "u4"]), value: 1, tests: [0, 1, 2] });
    draw.pick([
      () => this.add(struct()),
      () => this.add(list(draw.pick(["2", "u8", "u8+1"]))),
      () => this.add(list(use(this.#count(draw.pick(["u3", "u5", "u8"])), true))),
      (when = this.#condition(draw.chance(0.5) ? selector() : this.add(scalars.flag("bit")))) =>
        this.add(small(), { when }),
      (shape = small()) => this.add({ ...shape, type: `${shape.type}?` }),
      () => this.#choice(small, selector()),
    ])();
  }

  #decider(): Earlier {
    const [draw, scalars] = [this.#draw, this.#scalars];
    const known = this.#here(false).earlier.filter(({ tests }) => tests);
    if (known.length > 0 && draw.chance(0.7)) return draw.pick(known);
    const number = { type: "u8", value: 1, tests: [0, 1, 2] };
    const shape = draw.oneOf<Shape>({
      any: () => draw.pick([scalars.flag(), number]),
      enums: () => scalars.enumeration(),
      textCases: () => scalars.text({ depth: 0, earlier: [] }, "string"),
    });
    return this.add(shape.tests ? shape : number);
  }

  #condition(earlier: Earlier = this.#decider()): string {
    const [draw, { tests = [], role }] = [this.#draw, earlier];
    const test = draw.pick(tests);
    if (typeof test !== "string" && draw.chance(0.35))
      return use(earlier, typeof test === "boolean" || role === "count");
    if (typeof test === "boolean") return `${use(earlier)}=true`;
    const forms = [`=${listed([test])}`, `=${listed([test])}`, `!=${listed([test])}`, `=${listed(tests.slice(-2))}`];
    return (
      use(earlier) + draw.pick(typeof test === "number" ? [...forms, `>=${test}`, `<${test + 1}`, "!=1..2"] : forms)
    );
  }

  #caseShape(isLast: boolean): Shape {
    return this.#scalars.named(this.#shapes.any({ ...this.#here(isLast), depth: this.#place.depth + 1 }));
  }

  /** Adds a field with `by`. Without a shape from `shapeFor`, its cases are inlined structs. */
  #choice(shapeFor: (by: Earlier) => Shape | undefined, decider: Earlier = this.#decider()): void {
    const draw = this.#draw;
    const by = typeof decider.tests?.[0] === "boolean" ? this.add({ type: "u8", value: 1, tests: [0, 1, 2] }) : decider;
    const { tests = [] } = by;
    const other = shapeFor(by);
    const one = () => (other && shapeFor(by)) ?? this.#shapes.struct(this.#here(false));
    const some = tests.filter((_, index) => index === 0 || draw.chance(0.6)).map(String);
    const keys = typeof tests[0] === "number" && draw.chance(0.3) ? ["0", "1..2"] : some;
    const cases = Object.fromEntries(keys.map((key) => [key, one().type]));
    const { name } = this.add(other ?? one(), { by: use(by), cases, ...(other === undefined && { inline: true }) });
    if (draw.chance(0.3)) delete this.fields[name]?.["type"];
  }

  /** The last fields are new in some version, any field can be removed, and new fields can take the bits of a constant. */
  #addVersions(): void {
    const [draw, { fields }] = [this.#draw, this];
    if (draw.last === 1) return;
    const entries = this.own.filter(({ name }) => name in fields);
    const canLack = ({ name, shape, uses, sharesByte }: Entry) =>
      !sharesByte &&
      !uses.includes("spent") &&
      (shape?.value !== undefined || shape?.type.endsWith("?") || "value" in (fields[name] ?? {}));
    const firstNew = Math.max(
      draw.chance(0.7) ? draw.int(1, entries.length) : entries.length,
      entries.findLastIndex((one) => !canLack(one)) + 1,
    );
    const since = draw.int(2, draw.last);
    for (const [index, entry] of entries.entries()) {
      const { name, shape, uses } = entry;
      const field = fields[name] as Definition;
      const life =
        index >= firstNew
          ? { since }
          : draw.maybe(uses.length === 0 ? 0.12 : 0.02, { removed: draw.int(2, draw.last) });
      if (Object.keys(life).length === 0 || !canLack(entry)) continue;
      Object.assign(field, life);
      if ("value" in field) continue;
      const value = "when" in field && draw.chance(0.6) ? null : shape?.value;
      const isPlain = uses.length === 0 && Object.keys(field).every((key) => !["when", "by", "inline"].includes(key));
      const lack =
        isPlain && draw.chance(0.25)
          ? { elsewhere: "absent", ...draw.maybe(0.3, { default: value }) }
          : { default: value };
      Object.assign(field, shape?.type.endsWith("?") ? {} : lack, draw.maybe(0.4, { ignorable: true }));
    }
    if (this.#place.isLast || !draw.may("constants", 0.3)) return;
    this.addType("u8", { value: 0, removed: since });
    this.add(this.#scalars.flag("bit"), { since, default: false });
    this.addType("u7", { value: 0, since });
  }
}

/** Values as a condition lists them. */
function listed(tests: readonly Test[]): string {
  const needsQuotes = tests.some((test) => /^[ ,]/.test(String(test)));
  return tests.map((test) => (needsQuotes ? JSON.stringify(test) : test)).join(",");
}
