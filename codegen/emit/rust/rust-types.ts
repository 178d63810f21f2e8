import type { Model } from "../../model/model.ts";
import { pascalCase } from "../../model/naming.ts";
import {
  type AliasDeclaration,
  type Declaration,
  type EnumDeclaration,
  type IntegerShape,
  type RecordDeclaration,
  type Shape,
  type Shapes,
  shapesOf,
  type UnionDeclaration,
} from "../../plan/shapes.ts";
import { PublicNames } from "../public-names.ts";
import { constantName, typeName, valueName, variantName } from "./names.ts";

/** A type of Rust. Declarations call it by its `alias`, if the schema has one. */
export type RustType = { readonly alias?: string | undefined } & (
  | IntegerShape
  | Readonly<
      | { kind: "float"; bits: 32 | 64 }
      | { kind: "bool" | "bytes" | "text" | "uuid" | "ipv4" | "ipv6" | "unknownCase" | "offset" | "length" }
      | { kind: "list" | "map" | "option" | "box"; of: RustType }
      | { kind: "custom" | "item"; name: string }
    >
);

/** A declaration of `messages.rs`. `name` is always the Rust name, and `key` the name in the schema. */
export type Item = { readonly name: string } & Readonly<
  | { kind: "struct"; declared: RecordDeclaration; members: readonly Member[] }
  /** A family or a union. A case without fields has no type. Without `declared`, the types of a field with `by`. */
  | { kind: "union"; declared: UnionDeclaration | undefined; members: readonly Variant[] }
  /** An open enum is a number with constants, so that no value has two representations. */
  | { kind: "enum"; declared: EnumDeclaration; isOpen: boolean; members: readonly Variant[] }
  /** An alias that contains itself is a struct with the one field `0`. */
  | { kind: "alias" | "newtype"; declared: AliasDeclaration; members: readonly [Member] }
>;

export interface Variant {
  readonly key: string;
  readonly name: string;
  readonly type?: RustType | undefined;
}

export interface Member extends Variant {
  readonly type: RustType;
}

/** The types of a schema in Rust. */
export class RustTypes {
  readonly shapes: Shapes;
  /**
   * Fields that choose among the same types share the enum of the first. This maps the names of the other fields' types to
   * the shared enum.
   */
  readonly otherNames: Map<string, string> = new Map();
  readonly #items = new Map<string, Item>();
  readonly #scope = new PublicNames("Rust");
  /** The unions of the records that are cases or messages. */
  readonly #unions = new Map<string, { readonly union: string; readonly key: string }>();
  /** The enums of chosen values, by their types. */
  readonly #choices = new Map<string, string>();
  readonly #members = new Map<string, Variant>();
  readonly #holders = new Map<string, ReadonlySet<string>>();

  constructor({ all }: Model) {
    this.shapes = shapesOf(all);
    const declarations = this.shapes.declarations.flatMap((one): Declaration[] => {
      if (one.kind !== "union") return [one];
      for (const { name, record } of one.variants) this.#unions.set(record.name, { union: one.name, key: name });
      return [one, ...one.variants.map(({ record }) => record).filter(({ fields }) => fields.length > 0)];
    });
    for (const { name } of declarations) this.#scope.claim(typeName(name), `the type ${name}`);
    for (const one of declarations) this.#items.set(typeName(one.name), this.#declare(one));
    this.#boxCycles();
    for (const { name, members } of this.items) for (const one of members) this.#members.set(`${name} ${one.key}`, one);
  }

  get items(): readonly Item[] {
    return [...this.#items.values()];
  }

  item(type: RustType): Item | undefined {
    return type.kind === "item" ? this.#items.get(type.name) : undefined;
  }

  /** A field, case or value by its name in the schema. The variants of a chosen value have `keyOf` their types. */
  member(type: RustType, key: string): Variant | undefined {
    return type.kind === "item" ? this.#members.get(`${type.name} ${key}`) : undefined;
  }

  /** The union and the variant, if a record is a message or a case. */
  variantOf(record: Shape): { readonly union: RustType; readonly variant: Variant } | undefined {
    const found = record.kind === "record" ? this.#unions.get(record.name) : undefined;
    if (found === undefined) return undefined;
    const union = this.of({ kind: "union", name: found.union });
    return { union, variant: this.member(union, found.key) as Variant };
  }

  /** The enum of a chosen value is named after its `place`, such as `Record.data`. */
  of(shape: Shape, place?: string): RustType {
    switch (shape.kind) {
      case "list":
      case "map":
      case "option":
        return { kind: shape.kind, of: this.of(shape.of, place) };
      case "chosen":
        return this.#chosen(shape.among, place);
      case "alias": {
        const [{ of, isCircular }, name] = [this.shapes.declared("alias", shape), typeName(shape.name)];
        return isCircular ? { kind: "item", name } : { ...this.of(of), alias: name };
      }
      case "record":
      case "union":
      case "enum":
        return { kind: "item", name: typeName(shape.name) };
      default:
        return shape as RustType;
    }
  }

  /** Whether a value can have parts of a frame in it, so that its type has a lifetime. */
  borrows(type: RustType): boolean {
    return this.has(type, ["bytes", "text", "map", "unknownCase"]);
  }

  isCopy(type: RustType): boolean {
    return !this.borrows(type) && !this.has(type, ["list", "box", "custom"]);
  }

  /** Whether a type has one of these kinds in it, at any depth. */
  has(type: RustType, kinds: readonly RustType["kind"][]): boolean {
    if (type.kind !== "item") return kinds.includes(type.kind) || ("of" in type && this.has(type.of, kinds));
    let holders = this.#holders.get(kinds.join());
    if (holders === undefined) {
      const direct = this.items.filter((item) => typesIn(item, true).some(({ kind }) => kinds.includes(kind)));
      holders = withUsers(direct, this.#users(true));
      this.#holders.set(kinds.join(), holders);
    }
    return holders.has(type.name);
  }

  /** Whether the schema has a type of this name, which then hides Rust's type. */
  declares(name: string): boolean {
    return this.#items.has(name) || this.otherNames.has(name);
  }

  #declare(declared: Declaration): Item {
    const [name, scope] = [typeName(declared.name), new PublicNames("Rust")];
    const claim = (own: string, key: string) => scope.claim(own, `${declared.name}.${key}`);
    switch (declared.kind) {
      case "record": {
        const members = declared.fields.map(({ name: key, shape }) => {
          return { key, name: claim(valueName(key), key), type: this.of(shape, `${declared.name}.${key}`) };
        });
        return { kind: "struct", name, declared, members };
      }
      case "union": {
        const members: Variant[] = declared.variants.map(({ name: key, record }) => {
          return {
            key,
            name: claim(variantName(key), key),
            type: record.fields.length === 0 ? undefined : this.of(record),
          };
        });
        if (declared.isOpen)
          members.push({
            key: "",
            name: scope.claim("Unknown", `the unknown case of ${declared.name}`),
            type: { kind: "unknownCase" },
          });
        return { kind: "union", name, declared, members };
      }
      case "enum": {
        const { keepsUnknown, names = [] } = declared.step;
        const isOpen = keepsUnknown === true;
        const members = names.map(({ name: key }) => ({
          key,
          name: claim(isOpen ? constantName(key) : variantName(key), key),
        }));
        return { kind: "enum", name, declared, isOpen, members };
      }
      case "alias": {
        const members = [{ key: "", name: "0", type: this.of(declared.of) }] as const;
        return { kind: declared.isCircular ? "newtype" : "alias", name, declared, members };
      }
    }
  }

  /** One variant for each type that Rust tells apart. It has the name of an alias, unless several aliases have that type. */
  #chosen(among: readonly Shape[], place: string | undefined): RustType {
    const types = new Map<string, RustType>();
    for (const type of among.map((one) => this.of(one)))
      types.set(keyOf(type), types.has(keyOf(type)) ? { ...type, alias: undefined } : type);
    const [first] = types.values();
    if (types.size === 1 && first !== undefined) return first;
    const identity = [...types].map(([key, type]) => `${key} ${type.alias}`).join();
    const shared = this.#choices.get(identity);
    if (shared !== undefined && place === undefined) return { kind: "item", name: shared };
    const name = typeName((place ?? "Choice").split(".").map(pascalCase).join(""));
    this.#scope.claim(name, `the choice of ${place ?? identity}`);
    if (shared !== undefined) {
      this.otherNames.set(name, shared);
      return { kind: "item", name: shared, alias: name };
    }
    const scope = new PublicNames("Rust");
    const members = [...types].map(([key, type]) => ({
      key,
      name: scope.claim(wordFor(type), `the case ${key} of ${name}`),
      type,
    }));
    this.#choices.set(identity, name);
    this.#items.set(name, { kind: "union", name, declared: undefined, members });
    return { kind: "item", name };
  }

  /** A type can contain itself only behind a pointer, so each field that leads back to its struct gets a box. */
  #boxCycles(): void {
    const users = this.#users(false);
    const left = new Map(this.items.map((item) => [item.name, typesIn(item, false).filter(isItem).length]));
    // Removes the items that contain only non-recursive types, which leaves few items to search from.
    const plain = [...left].filter(([, count]) => count === 0).map(([name]) => name);
    for (const name of plain)
      for (const user of users.get(name) ?? [])
        if (left.set(user, (left.get(user) ?? 0) - 1).get(user) === 0) plain.push(user);
    for (const item of this.items) {
      if (left.get(item.name) === 0 || (item.kind !== "struct" && item.kind !== "newtype")) continue;
      const around = withUsers([item], users);
      const boxed = (type: RustType): RustType => {
        if (type.kind !== "option") return isItem(type) && around.has(type.name) ? { kind: "box", of: type } : type;
        const of = boxed(type.of);
        return of === type.of ? type : { kind: "option", of };
      };
      const members = item.members.map((one) => ({ ...one, type: boxed(one.type) }));
      this.#items.set(item.name, { ...item, members } as Item);
    }
  }

  /** For each item, the items that contain it in a member. */
  #users(isDeep: boolean): ReadonlyMap<string, readonly string[]> {
    const users = new Map(this.items.map(({ name }) => [name, [] as string[]]));
    for (const item of this.items)
      for (const { name } of typesIn(item, isDeep).filter(isItem)) users.get(name)?.push(item.name);
    return users;
  }
}

/** A key that is equal for types that Rust does not tell apart. */
export function keyOf(type: RustType): string {
  if ("of" in type) return `${type.kind}<${keyOf(type.of)}>`;
  return "name" in type ? `${type.kind} ${type.name}` : (numberType(type) ?? type.kind);
}

/** `u32`, or `undefined` for a type that is no number. */
export function numberType(type: RustType): string | undefined {
  if (type.kind === "integer") return `${type.isSigned ? "i" : "u"}${type.bits}`;
  if (type.kind === "float") return `f${type.bits}`;
  return type.kind === "offset" ? "usize" : type.kind === "length" ? "i64" : undefined;
}

/** The types of an item's members, and those in their options. With `isDeep` also those behind pointers. */
function typesIn({ members }: Item, isDeep: boolean): readonly RustType[] {
  const within = (type: RustType): RustType[] =>
    "of" in type && (isDeep || type.kind === "option") ? [type, ...within(type.of)] : [type];
  return members.flatMap(({ type }) => (type === undefined ? [] : within(type)));
}

function withUsers(items: readonly Item[], users: ReadonlyMap<string, readonly string[]>): ReadonlySet<string> {
  const found = new Set(items.map(({ name }) => name));
  for (const name of found) for (const user of users.get(name) ?? []) found.add(user);
  return found;
}

function isItem(type: RustType): type is RustType & { readonly name: string } {
  return type.kind === "item";
}

/** The name of a variant that holds a type: `U8`, `TextList`. */
function wordFor(type: RustType): string {
  if (type.alias !== undefined) return type.alias;
  if (type.kind === "option") return `Optional${wordFor(type.of)}`;
  if ("of" in type) return wordFor(type.of) + pascalCase(type.kind);
  return pascalCase("name" in type ? type.name : (numberType(type) ?? type.kind));
}
