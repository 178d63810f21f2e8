import { type Definition, type Draw, doc } from "./draw.ts";
import { digitsExample } from "./own-functions.ts";

/** A type while a schema is drawn. */
export interface Shape {
  readonly type: string;
  /** What stands beside the type, such as constraints. */
  readonly keys?: Definition;
  /** A valid value, if one is known. */
  readonly value?: unknown;
  /** It needs no example. */
  readonly isNamed?: boolean;
  /** Values with which `when` and `by` can compare it. */
  readonly tests?: readonly Test[] | undefined;
  /** The fields of a struct that can decide. */
  readonly members?: readonly Earlier[];
}

export type Test = number | string | boolean;

/** A field, as later ones see it. */
export interface Earlier {
  readonly name: string;
  readonly tests?: readonly Test[] | undefined;
  /** `spent` is a use that takes the field out of the message. */
  readonly uses: ("spent" | "kept")[];
  readonly role?: "count" | "checksum" | "tag" | undefined;
  /** It lies outside the named type that sees it. */
  readonly isOuter?: boolean;
}

/** What is possible where a value stands. */
export interface Place {
  readonly depth: number;
  readonly earlier: readonly Earlier[];
  /** Nothing follows, so it can reach to the end. */
  readonly isLast?: boolean | undefined;
  readonly isFixed?: boolean | undefined;
  readonly canHoldMessages?: boolean;
}

/** Notes that a later field uses an earlier one, and returns its name. */
export function use(earlier: Earlier, isSpent = false): string {
  earlier.uses.push(isSpent && !earlier.isOuter ? "spent" : "kept");
  return earlier.name;
}

export function exampleOf({ value, isNamed }: Shape): Definition {
  return isNamed || value === undefined ? {} : { example: value };
}

export function fieldOf(shape: Shape, more: Definition = {}): Definition {
  return { type: shape.type, ...shape.keys, ...exampleOf(shape), ...more, doc };
}

const encodings = ["ascii", "latin1", "windows-1252", "koi8-r", "utf-16le", "utf-16be", "utf-8-escaped"];
const wideIntegers = ["u8", "i8", "i16", "u24", "i24", "i32", "u40", "i48", "u53", "i53", "u56", "u64", "i64"];

/** Draws numbers, enums and texts. */
export class Scalars {
  readonly #draw: Draw;

  constructor(draw: Draw) {
    this.#draw = draw;
  }

  /** The shape under a name of its own. */
  named(shape: Shape): Shape {
    if (shape.isNamed && Object.keys(shape.keys ?? {}).length === 0) return shape;
    const { fill, terminator: _, ...keys } = shape.keys ?? {};
    const type = fill === undefined ? shape.type : shape.type.replace(/\d/, "2");
    return { ...shape, type: this.#draw.declare({ type, ...keys, ...exampleOf(shape) }), keys: {}, isNamed: true };
  }

  /** The shape without keys beside it, for use inside another type. */
  bare(shape: Shape): Shape {
    return Object.keys(shape.keys ?? {}).length > 0 ? this.named(shape) : shape;
  }

  flag(type = "bool"): Shape {
    return { type, value: this.#draw.chance(0.5), isNamed: this.#draw.chance(0.5), tests: [true, false] };
  }

  integer(given?: string): Shape {
    const draw = this.#draw;
    const type = given ?? draw.order(draw.pick(draw.has("wide") ? wideIntegers : ["u8", "u8", "u16", "i16", "u32"]));
    const [bits, isSigned] = [Number(/\d+/.exec(type)?.[0]), /^[iz]/.test(type)];
    const top = Math.min(100, 2 ** (isSigned ? bits - 1 : bits) - 1);
    const value = Math.min(top, draw.int(0, 2));
    if (bits > 2 && bits < 49 && draw.may("scales", 0.4)) {
      const [scale, offset] = [draw.pick([0.5, 0.1, "1/3", -2, 10, 1e-7]), draw.pick([0, 0, -40, 0.5])];
      const keys = { scale, ...(offset !== 0 && { offset }), ...(draw.may("notes") && { unit: "°C" }) };
      return { type: draw.may("nulls", 0.3) ? `null<${top}, ${type}>` : type, keys, value: offset };
    }
    if (top > 2 && draw.may("nulls", 0.4))
      return { type: `null<${isSigned ? -1 : top}, ${type}>`, value: draw.chance(0.2) ? null : value };
    const ranges = [`${value}..${top}`, `..${top}`, `${value}..`, `${value}..${value}`];
    const limit = draw.pick([...ranges.map((range) => ({ range })), { not: [top] }]);
    const keys = top > 2 && draw.may("constraints") ? { ...limit, ...draw.maybe(0.2, { check: "encode" }) } : {};
    const shape = { type, keys, value, tests: bits < 54 ? [0, 1, 2, 3].filter((one) => one <= top) : undefined };
    if (!draw.may("notes", 0.1)) return shape;
    return this.named({ ...shape, keys: { ...keys, as: draw.pick(["instant", "duration"]), unit: "ms" } });
  }

  varint(): Shape {
    const draw = this.#draw;
    if (draw.chance(0.2)) {
      const longer = draw.pick([["u16", "u32", "u53"], ["none", "u16le"], ["u24"]]);
      return this.named({ type: "u8", keys: { longer, ...draw.maybe(0.5, { overlong: "reject" }) }, value: 1 });
    }
    const shape = this.integer(draw.pick(["v32", "v64", "z32", "z64"]));
    if (!/^[vz]/.test(shape.type)) return shape;
    const form = { ...draw.maybe(0.2, { bytesMax: draw.int(1, 4) }), ...draw.maybe(0.2, { overlong: "reject" }) };
    return { ...shape, keys: { ...shape.keys, ...form } };
  }

  enumeration(given?: string): Shape {
    const draw = this.#draw;
    const type = given ?? draw.order(draw.pick(["u8", "u8", "i8", "u16", "i32"]));
    const tags = [type.startsWith("i") && draw.chance(0.5) ? -1 : 0, 1, ...(/^.2(?!\d)/.test(type) ? [] : [3])];
    const names = ["A", "B", "C"].slice(0, Math.min(tags.length, draw.int(1, 3)));
    const values = names.map((name, index) => [name, { tag: tags[index], ...draw.lifetime(index && 0.4), doc }]);
    const notes = type.endsWith("8") && draw.may("notes", 0.3) ? { reserved: [9, "10..19", "Old"] } : {};
    const definition = {
      enum: type,
      ...draw.maybe(0.4, { unknown: "keep" }),
      values: Object.fromEntries(values),
      ...notes,
    };
    return {
      type: draw.declare(definition),
      value: draw.chance(0.8) ? "A" : draw.pick(names),
      isNamed: true,
      tests: names,
    };
  }

  lengthType(): string {
    const draw = this.#draw;
    if (draw.may("varints", 0.1)) {
      const form = draw.pick([
        { type: "v32", bytesMax: 2 },
        { type: "u8", longer: ["u16", "u32"] },
      ]);
      return draw.declare({ ...form, example: 1 });
    }
    if (draw.may("varints", 0.3)) return draw.pick(["v32", "v32", "z32"]);
    const type = draw.order(draw.pick(["u8", "u8", "u16", "i8", "i16", "u24", "u32", "u53"]));
    return draw.may("extents", 0.4) ? type + draw.pick(["+1", "+4", "-1", "-2", "*2", "*2+4"]) : type;
  }

  /** Where a text or list ends: `u8`, `rest` or `f3`. Examples have two elements, which fits each of them. */
  extent({ isLast, earlier }: Place, more: readonly string[] = []): string {
    const draw = this.#draw;
    if (isLast && draw.may("rest", 0.6)) return "rest";
    const counts = earlier.filter(({ role, uses }) => role === "count" && (uses.length === 0 || draw.chance(0.4)));
    if (counts.length > 0 && draw.chance(0.7))
      return use(draw.pick(counts), true) + (draw.may("extents", 0.3) ? draw.pick(["*2", "+1", "-1"]) : "");
    return more.length > 0 && draw.may("extents", 0.3) ? draw.pick(more) : this.lengthType();
  }

  nullable(shape: Shape): Shape {
    const [, prefix] = /^\w+<([uivz]\d+)/.exec(shape.type) ?? [];
    if (prefix === undefined || !this.#draw.may("nulls", 0.4)) return shape;
    const number = /^[iz]/.test(prefix) ? -1 : prefix === "u8" ? this.#draw.pick([0, 255]) : 0;
    return { ...shape, type: `null<${number}, ${shape.type}>`, tests: undefined };
  }

  text(place: Place, kind: string = this.#draw.pick(["string", "string", "bytes"])): Shape {
    const draw = this.#draw;
    const isText = kind === "string";
    const encoding = isText && draw.may("encodings") ? draw.pick(encodings) : undefined;
    const lengths = ["1..", "..8", "2..4"].map((length) => ({ length }));
    const limit: Definition = draw.pick([
      ...lengths,
      ...(isText ? [{ not: ["x"] }, { pattern: "[a-z]*" }, { characters: "1..2" }] : []),
    ]);
    const keys = { ...(encoding && { encoding }), ...(draw.may("constraints", 0.4) && limit) } as Definition;
    const value = encoding?.includes("16") ? "a" : "ab";
    const odd = draw.has("textCases") ? [draw.pick(["20", "07", "1..2", "true", "a b", "é", ",i", " c", "0x1"])] : [];
    const tests = isText ? [value, "c", ...odd] : undefined;
    if (draw.chance(0.75)) {
      const extent = this.extent(place, value === "a" ? ["zero"] : ["zero", "until 0x0a"]);
      return this.nullable({ type: `${kind}<${extent}>`, keys, value, tests });
    }
    const form: Definition = draw.pick([{}, {}, { fill: 32 }, isText ? { terminator: "none" } : { fill: 0 }]);
    const { length: _, ...others } = keys;
    const size = isText || "fill" in form ? draw.pick([2, 4, 6]) : 2;
    return { type: `${kind}[${size}]`, keys: { ...others, ...form }, value, tests };
  }

  /** Any value that has no others in it. */
  simple(place: Place): Shape {
    const draw = this.#draw;
    const text = () => this.text(place);
    const addresses = [
      { type: "uuid", value: "00112233-4455-6677-8899-aabbccddeeff" },
      { type: "ipv4", value: "192.0.2.1" },
      { type: "ipv6", value: "2001:db8::1" },
    ];
    return draw.oneOf<Shape>({
      any: () => (draw.chance(0.2) ? this.flag() : this.integer()),
      ...{ varints: () => this.varint(), enums: () => this.enumeration(), texts: text, rest: text, counts: text },
      encodings: () => this.text(place, "string"),
      floats: () => ({
        type: draw.order(draw.pick(["f32", "f64"])),
        value: draw.pick([1.5, 0, -2]),
        ...(draw.may("constraints", 0.4) && { keys: { finite: true } }),
      }),
      addresses: () => draw.pick(addresses),
      functions: () => ({ type: "function<digits>", value: digitsExample }),
    });
  }
}
