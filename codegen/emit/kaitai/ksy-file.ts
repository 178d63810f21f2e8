import type { Family, Model, NamedType, Part, VersionModel } from "../../model/model.ts";
import type { KnownNumbers } from "./known-numbers.ts";
import type { KsyAttribute, KsyEnum, KsyType } from "./ksy.ts";
import { UniqueNames } from "./names.ts";

/** The key and name of a type that is generated for one place. */
export interface Owner {
  readonly key: string;
  readonly name: string;
}

/** What a type consists of. */
export interface Content {
  readonly parts: readonly Part[];
  /** The numbers that its parts can use. */
  readonly known: KnownNumbers;
  readonly owner: Owner;
  /** Whether zeros fill the last byte, as at the end of a message. */
  readonly isMessage?: boolean;
}

/** Makes the attributes of a type. Nested types need this function too. */
export type AttributesOf = (file: KsyFile, content: Content) => readonly KsyAttribute[];

/** The file for one language avoids what that language cannot compile or gets wrong, even where that changes the reader. */
export type Target = "any" | "java" | "javascript" | "rust";

/** Collects the parts of a .ksy file. Types and enums are created when they are first needed. */
export class KsyFile {
  readonly version: VersionModel;
  readonly family: Family;
  /** The order of bytes that types have without a suffix. */
  readonly order: "big" | "little";
  readonly target: Target;
  readonly #names = new UniqueNames();
  readonly #nameByKey = new Map<string, string>();
  readonly #types = new Map<string, KsyType>();
  readonly #enums = new Map<string, KsyEnum>();

  readonly #attributesOf: AttributesOf;

  constructor({ all }: Model, version: VersionModel, family: Family, attributesOf: AttributesOf, target: Target) {
    this.target = target;
    this.version = version;
    this.family = family;
    this.order = all.byteOrder;
    this.#attributesOf = attributesOf;
  }

  attributes(content: Content): readonly KsyAttribute[] {
    return this.#attributesOf(this, content);
  }

  /** Types in the order in which they were first needed, so a message comes before its parts. */
  get types(): Readonly<Record<string, KsyType>> {
    return this.#inOrder(this.#types);
  }

  get enums(): Readonly<Record<string, KsyEnum>> {
    return this.#inOrder(this.#enums);
  }

  /** Returns the name of the type for a key, and creates the type at the first call. A type can refer to itself. */
  type(key: string, name: string, make: () => KsyType): string {
    return this.#once(`type ${key}`, name, this.#types, make);
  }

  enum(key: string, name: string, make: () => KsyEnum): string {
    return this.#once(`enum ${key}`, name, this.#enums, make);
  }

  #once<Made>(key: string, wanted: string, made: Map<string, Made>, make: () => Made): string {
    const known = this.#nameByKey.get(key);
    if (known !== undefined) return known;
    const name = this.#names.take(wanted);
    this.#nameByKey.set(key, name);
    made.set(name, make());
    return name;
  }

  #inOrder<Made>(made: ReadonlyMap<string, Made>): Readonly<Record<string, Made>> {
    const named = [...this.#nameByKey.values()].flatMap((name) => {
      const found = made.get(name);
      return found === undefined ? [] : [[name, found] as const];
    });
    return Object.fromEntries(named);
  }
}

/** A key that separates the schema's named types from types that were made for values without a name. */
export function namedKey({ kind, name }: Pick<NamedType, "kind" | "name">): string {
  return `${kind} ${name}`;
}
