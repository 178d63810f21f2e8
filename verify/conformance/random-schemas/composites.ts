import { type Draw, doc } from "./draw.ts";
import { type Place, Scalars, type Shape } from "./scalars.ts";
import { Sequence } from "./sequence.ts";

/** Draws any value, also those that contain others. */
export class Shapes {
  readonly draw: Draw;
  readonly scalars: Scalars;

  constructor(draw: Draw) {
    this.draw = draw;
    this.scalars = new Scalars(draw);
  }

  any(place: Place): Shape {
    const { draw, scalars } = this;
    if (place.isFixed) {
      return draw.oneOf<Shape>({
        ...{ any: () => scalars.integer(), enums: () => scalars.enumeration() },
        ...{ floats: () => ({ type: "f32", value: 1.5 }), texts: () => ({ type: "bytes[2]", value: "ab" }) },
      });
    }
    const again = draw.chance(0.06) ? draw.pick(Object.keys(draw.types)) : undefined;
    if (again !== undefined) return { type: again, isNamed: true };
    const struct = () => this.struct(place);
    const shape =
      place.depth < 3 && draw.chance(0.55 / (1 + place.depth / 2))
        ? draw.oneOf<Shape>({
            ...{ any: () => scalars.simple(place), lists: () => this.list(place), maps: () => this.#map(place) },
            ...{ sized: () => this.sized(place), structs: struct, outer: struct },
            ...{ unions: () => this.#union(place), recursion: () => this.#recursive(place) },
          })
        : scalars.simple(place);
    return draw.chance(0.15) ? scalars.named(shape) : shape;
  }

  /** A value that can start at any bit of a bit-packed version. */
  packed(place: Place): Shape {
    const { draw, scalars } = this;
    const prefix = draw.pick(["u8", "u16", "i32"]);
    const fields = () => this.inside(place, false).packedFields().finished();
    const item = () => scalars.named(this.packed({ ...place, depth: place.depth + 1 })).type;
    const key = () => scalars.named({ type: "string<u8>", value: "ab" }).type;
    const unionCase = (tag: number) => [
      draw.name("C"),
      { tag, doc, ...draw.lifetime(tag && 0.4), ...(draw.chance(0.7) && { fields: fields().fields }) },
    ];
    const cases = () => Object.fromEntries(draw.times(1, 3, unionCase));
    const simple: (() => Shape)[] = [
      () => scalars.flag(),
      () => scalars.integer(),
      () => scalars.nullable({ type: `${draw.pick(["string", "bytes"])}<${prefix}>`, value: "ab" }),
      () => ({ type: draw.pick(["f32", "f64"]), value: 1.5 }),
      () => scalars.simple(place),
    ];
    const composite: (() => Shape)[] = [
      () => this.structOf(fields()),
      () => ({ type: `list<${prefix}, ${item()}>`, isNamed: true }),
      () => ({ type: `map<${prefix}, ${key()}, ${item()}>`, isNamed: true }),
      () => ({ type: draw.declare({ union: prefix, cases: cases() }), isNamed: true }),
    ];
    return draw.pick(draw.chance(0.7 - place.depth / 4) ? composite : simple)();
  }

  list(place: Place): Shape {
    const { draw, scalars } = this;
    const item = scalars.bare(this.any({ ...place, depth: place.depth + 1, isLast: false }));
    const isFixed = draw.chance(0.2);
    const type = isFixed
      ? `list[2, ${item.type}]`
      : `list<${scalars.extent(place, ["until 0xff", "zero"])}, ${item.type}>`;
    const keys = !isFixed && draw.may("constraints") ? { count: draw.pick(["1..", "..3", "2..2"]) } : {};
    const value = item.value === undefined ? undefined : [item.value, item.value];
    return scalars.nullable({ type, keys, value, isNamed: item.isNamed === true && draw.chance(0.5) });
  }

  #key(): Shape {
    const keys = this.draw.may("constraints") ? { length: "1..4" } : {};
    return this.scalars.named({ type: `string<${this.scalars.lengthType()}>`, keys, value: "ab" });
  }

  #map(place: Place): Shape {
    const { scalars } = this;
    const [key, item] = [this.#key(), scalars.bare(this.any({ ...place, depth: place.depth + 1, isLast: false }))];
    const type = `map<${scalars.extent({ ...place, isLast: false })}, ${key.type}, ${item.type}>`;
    return scalars.nullable({ type, value: item.value === undefined ? undefined : { ab: item.value } });
  }

  sized(place: Place): Shape {
    const { draw, scalars } = this;
    const around = (content: Shape) => `sized<${scalars.extent({ ...place, isLast: false })}, ${content.type}>`;
    if (draw.chance(0.2)) {
      const content = draw.chance(0.5) ? scalars.bare(scalars.integer()) : this.struct({ ...place, isFixed: true });
      const keys = { trailingZeros: "omit", ...draw.maybe(0.4, { bytesMin: 1 }) };
      return { ...content, type: around(content), keys, tests: undefined, members: [] };
    }
    const content = scalars.bare(this.any({ ...place, depth: place.depth + 1, isLast: true }));
    return scalars.nullable({ type: around(content), value: content.value, isNamed: content.isNamed === true });
  }

  /** The fields of a named type, which sees those around it only now and then. */
  inside({ depth, earlier, isFixed }: Place, isLast: boolean | undefined): Sequence {
    const outer = this.draw.may("outer", 0.7) ? earlier.map((one) => ({ ...one, isOuter: true })) : [];
    return new Sequence(this, { depth: depth + 1, earlier: outer, isLast, isFixed });
  }

  struct(place: Place): Shape {
    return this.structOf(this.inside(place, place.isLast).filled());
  }

  structOf({ fields, value, own }: Sequence): Shape {
    return {
      type: this.draw.declare({ struct: fields }),
      value,
      isNamed: true,
      members: own.filter(({ tests }) => tests),
    };
  }

  #union(place: Place): Shape {
    const { draw } = this;
    const unknown = draw.pick([{}, { unknown: "keep" }, { unknown: "keep", invalid: "keep" }]);
    const size = draw.chance(0.4) ? { size: this.scalars.lengthType(), ...unknown } : undefined;
    const cases = draw.times(1, 3, (tag) => {
      const sequence = draw.chance(0.3) ? undefined : this.inside(place, size !== undefined || place.isLast).filled();
      const definition = { tag, ...draw.lifetime(tag && 0.4), doc, ...(sequence && { fields: sequence.fields }) };
      return { name: draw.name("C"), definition, value: sequence === undefined ? {} : sequence.value };
    });
    const union = draw.order(draw.pick(["u8", "u8", "i8", "u16"]));
    const type = draw.declare({
      union,
      ...size,
      cases: Object.fromEntries(cases.map((one) => [one.name, one.definition])),
    });
    const [first] = cases;
    return { type, value: first?.value && { type: first.name, ...first.value }, isNamed: true };
  }

  #recursive(place: Place): Shape {
    const { draw } = this;
    const name = draw.name("T");
    const { fields } = this.inside({ ...place, depth: 1 }, false).filled();
    const forms = [`list<u8, ${name}>`, `${name}?`, `map<u8, ${this.#key().type}, ${name}>`, `sized<u16, ${name}>?`];
    const again = { type: draw.pick(forms), doc };
    const cases = {
      [draw.name("C")]: { tag: 0, doc, fields },
      [draw.name("C")]: { tag: 1, doc, fields: { next: draw.chance(0.5) ? again : { type: name, doc } } },
    };
    const content = draw.chance(0.5) ? { struct: { next: again, ...fields } } : { union: "u8", cases };
    return { type: draw.declare({ depth: draw.int(1, 4), ...content }, name), isNamed: true };
  }
}
