import { seededRandom } from "../../../test/support/seeded-random.ts";

/** A part of a schema, as YAML has it. */
export type Definition = Record<string, unknown>;

/** Each schema uses a random part of these, so that rare pairs meet and one fault does not hide all others. */
// biome-ignore format: a table
const features = [
  "wide", "varints", "floats", "addresses", "constraints", "scales", "nulls", "texts", "encodings", "extents", "lists",
  "maps", "sized", "enums", "structs", "unions", "recursion", "optional", "bits", "bitValues", "when", "by", "counts",
  "outer", "constants", "checksums", "align", "lengths", "inline", "held", "rest", "whenRest", "versions", "packing",
  "header", "trailer", "splitBytes", "orders", "tags", "unlisted", "line", "service", "names", "textCases", "functions",
  "notes", "mutation", "trueByte",
] as const;

export type Feature = (typeof features)[number];

/** Makers of something, by the feature that each needs. `any` needs none. */
export type Makers<Result> = { readonly any: () => Result } & { readonly [Name in Feature]?: () => Result };

export const doc = "d";

/** The chances of one schema, and what all of its parts share. */
export class Draw {
  readonly types: Record<string, Definition> = {};
  /** The newest version. */
  readonly last: number;
  readonly isService: boolean;
  readonly hasHeader: boolean;
  readonly isPacked: boolean;
  /** The order of bits, if it is the same for bytes. Only then can wide numbers lie among bits that move. */
  readonly orders: Definition;
  readonly #random: () => number;
  readonly #features: ReadonlySet<Feature>;
  #count = 0;

  constructor(seed: number, without: readonly string[]) {
    this.#random = seededRandom(Math.imul(seed, 0x9e3779b1));
    const share = this.pick([0.2, 0.35, 0.5]);
    this.#features = new Set(features.filter((name) => this.chance(share) && !without.includes(name)));
    this.isService = this.may("service");
    this.hasHeader = !this.isService && this.may("header", this.has("versions") ? 0.4 : 0.9);
    this.last = this.has("versions") ? this.int(2, 3) : 1;
    this.isPacked = this.may("packing");
    const [bytes, bits] = [this.may("orders"), this.may("orders")];
    const isLittle = this.has("bitValues") ? bytes : bits;
    this.orders = { ...(bytes && { byteOrder: "little" }), ...(isLittle && { bitOrder: "little" }) };
  }

  chance(share: number): boolean {
    return this.#random() < share;
  }

  int(min: number, max: number): number {
    return min + Math.floor(this.#random() * (max - min + 1));
  }

  pick<const Item>(items: readonly Item[]): Item {
    return items[this.int(0, items.length - 1)] as Item;
  }

  times<Item>(min: number, max: number, make: (index: number) => Item): Item[] {
    return Array.from({ length: this.int(min, max) }, (_, index) => make(index));
  }

  maybe(share: number, keys: Definition): Definition {
    return this.chance(share) ? keys : {};
  }

  has(feature: Feature): boolean {
    return this.#features.has(feature);
  }

  may(feature: Feature, share = 0.5): boolean {
    return this.has(feature) && this.chance(share);
  }

  oneOf<Result>(makers: Makers<Result>): Result {
    return this.pick(Object.entries(makers).filter(([name]) => name === "any" || this.has(name as Feature)))[1]();
  }

  /** A name that nothing else has. */
  name(prefix: string): string {
    return `${prefix}${++this.#count}`;
  }

  declare(definition: Definition, name: string = this.name("T")): string {
    this.types[name] = { ...definition, doc };
    return name;
  }

  /** A number's type, now and then with an order of its own. */
  order(type: string): string {
    return this.may("orders", 0.3) && type.length > 2 ? type + this.pick(["le", "be"]) : type;
  }

  lifetime(share: number): Definition {
    if (this.last === 1 || !this.chance(share)) return this.may("notes", 0.1) ? { deprecated: this.last } : {};
    return { [this.pick(["since", "since", "removed"])]: this.int(2, this.last) };
  }
}

/** Every mapping and list in a document, with its path. */
export function* nodesOf(node: unknown, path: readonly string[] = []): Generator<[Definition, readonly string[]]> {
  if (typeof node !== "object" || node === null) return;
  yield [node as Definition, path];
  for (const [key, inner] of Object.entries(node)) yield* nodesOf(inner, [...path, key]);
}

/** Deletes the types that nothing uses, and the module of functions if none is used. The rules refuse both. */
export function withoutUnused({ types = {}, functions, ...others }: Definition): Definition {
  const all = types as Readonly<Record<string, Definition>>;
  const namesIn = (node: unknown) => JSON.stringify(node ?? {}).match(/\bT\d+\b/g) ?? [];
  const used = new Set<string>(namesIn(others));
  for (const name of used) for (const inner of namesIn(all[name])) used.add(inner);
  const kept = Object.entries(all).filter(([name]) => used.has(name));
  const schema = kept.length === 0 ? others : { ...others, types: Object.fromEntries(kept) };
  return /function<|ownSum/.test(JSON.stringify(schema)) ? { ...schema, functions } : schema;
}
