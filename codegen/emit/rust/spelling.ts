import { bytesOfText } from "../../interpret/forms.ts";
import type { Values } from "../../model/conditions.ts";
import { pascalCase } from "../../model/naming.ts";
import type { Property } from "../../plan/checks.ts";
import type { Literal } from "../../plan/literals.ts";
import { lacksText } from "../property-text.ts";
import { cannotExpress } from "../unsupported.ts";
import { binary, cast, not, receiver, reference } from "./expressions.ts";
import { bytesText, floatText, type Lines, quoted } from "./rust-text.ts";
import { keyOf, type Member, numberType, type RustType, type RustTypes } from "./rust-types.ts";

/** An expression of Rust with its type. A variable that holds a reference is `*name`. */
export interface Value {
  readonly text: string;
  readonly type: RustType;
}

/**
 * Prints types and values for one file. `prefix` is the path to the module of the messages: `m::`, or nothing within
 * it.
 */
export class Spelling {
  readonly types: RustTypes;
  readonly #prefix: string;
  readonly #imports = new Set<string>();

  constructor(types: RustTypes, prefix: string) {
    this.types = types;
    this.#prefix = prefix;
  }

  /** The lines that import the names printed so far. */
  get imports(): Lines {
    return [...this.#imports].sort().map((path) => `use ${path};`);
  }

  /**
   * A name of Rust's library or of the runtime. A schema can have a type `Option` of its own, which hides the library's
   * name.
   */
  std(name: keyof typeof imported | keyof typeof prelude): string {
    const path = `${{ ...imported, ...prelude }[name]}::${name}`;
    if (this.#prefix === "" && this.types.declares(name)) return path;
    if (name in imported) this.#imports.add(path);
    return name;
  }

  type(type: RustType, lifetime = "'a"): string {
    const named = (name: string) => (this.types.borrows(type) ? `${name}<${lifetime}>` : name);
    if (type.alias !== undefined) return named(this.#prefix + type.alias);
    switch (type.kind) {
      case "bytes":
      case "text":
        return `${this.std("Cow")}<${lifetime}, ${type.kind === "text" ? "str" : "[u8]"}>`;
      case "uuid":
        return "[u8; 16]";
      case "ipv4":
      case "ipv6":
        return this.std(type.kind === "ipv4" ? "Ipv4Addr" : "Ipv6Addr");
      case "unknownCase":
        return named(this.std("UnknownCase"));
      case "map":
        return `${this.std("BTreeMap")}<${this.type({ kind: "text" }, lifetime)}, ${this.type(type.of, lifetime)}>`;
      case "list":
      case "option":
      case "box":
        return `${this.std(containers[type.kind])}<${this.type(type.of, lifetime)}>`;
      case "custom":
        return `super::functions::${pascalCase(type.name)}`;
      case "item":
        return named(this.path(type));
      default:
        return numberType(type) ?? "bool";
    }
  }

  /** The name of an item, or with `key` of one of its variants or constants. */
  path(type: RustType, key?: string): string {
    const name = this.#prefix + this.types.item(type)?.name;
    return key === undefined ? name : `${name}::${this.types.member(type, key)?.name}`;
  }

  /** A struct with the values of its fields. */
  struct(type: RustType, textOf: (field: Member) => string): string {
    const fields = ((this.types.item(type)?.members ?? []) as readonly Member[]).map((field) => {
      const value = textOf(field);
      return value === field.name ? value : `${field.name}: ${value}`;
    });
    return `${this.path(type)} {${fields.length === 0 ? "" : ` ${fields.join(", ")} `}}`;
  }

  literal(literal: Literal, type: RustType): string {
    const item = this.types.item(type);
    if (type.kind === "box") return `${this.std("Box")}::new(${this.literal(literal, type.of)})`;
    if (item?.kind === "newtype") return `${this.path(type)}(${this.literal(literal, item.members[0].type)})`;
    const of = "of" in type ? type.of : type;
    switch (literal.kind) {
      case "none":
        if (literal.shape.kind === "chosen") throw cannotExpress("Rust", null);
        return this.std("None");
      case "some":
        return `${this.std("Some")}(${this.literal(literal.of, of)})`;
      case "name":
        return this.path(type, literal.name);
      case "variant": {
        const inner = this.types.member(type, literal.name)?.type;
        return this.path(type, literal.name) + (inner === undefined ? "" : `(${this.literal(literal.of, inner)})`);
      }
      case "list":
      case "map": {
        const items =
          "items" in literal
            ? literal.items.map((one) => this.#element(one, of))
            : literal.entries.map(
                ([key, one]) => `(${this.std("Cow")}::Borrowed(${quoted(key)}), ${this.#element(one, of)})`,
              );
        const maker = items.length === 0 ? "new()" : `from([${items.join(", ")}])`;
        return `${this.std(literal.kind === "list" ? "Vec" : "BTreeMap")}::${maker}`;
      }
      case "record": {
        const given = new Map(literal.entries);
        return this.struct(type, (field) => this.literal(given.get(field.key) as Literal, field.type));
      }
      case "untyped":
        throw cannotExpress("Rust", literal.value);
      case "plain":
        return item === undefined ? this.#plain(literal.value, type) : `${this.path(type)}(${literal.value})`;
    }
  }

  /**
   * Prints an element of the array passed to `from`. That function is generic, so Rust cannot infer that bytes must be a
   * slice.
   */
  #element(literal: Literal, type: RustType): string {
    const text = this.literal(literal, type);
    return text.replace(/^((?:Some\()*[\w:]*Borrowed\(b"(?:[^"\\]|\\.)*")/, "$1.as_slice()");
  }

  #plain(value: Extract<Literal, { kind: "plain" }>["value"], type: RustType): string {
    if (value instanceof Uint8Array) return `${this.std("Cow")}::Borrowed(${bytesText(value)})`;
    if (type.kind === "float") return floatText(Number(value), numberType(type));
    if (typeof value !== "string") return String(value);
    if (type.kind === "text") return `${this.std("Cow")}::Borrowed(${quoted(value)})`;
    const bytes = `*${bytesText(bytesOfText(value, type.kind as "uuid" | "ipv4" | "ipv6") ?? [])}`;
    return type.kind === "uuid" ? bytes : `${this.type({ ...type, alias: undefined })}::from(${bytes})`;
  }

  /** A value without the boxes and newtypes around it. */
  opened(value: Value): Value {
    const { text, type } = value;
    const item = this.types.item(type);
    if (type.kind === "box") return this.opened({ text: `*${text}`, type: type.of });
    return item?.kind === "newtype" ? this.opened({ text: `${receiver(text)}.0`, type: item.members[0].type }) : value;
  }

  field(record: Value, key: string): Value {
    const { text, type } = this.opened(record);
    const field = this.types.member(type, key) as Member;
    return { text: `${receiver(text)}.${field.name}`, type: field.type };
  }

  /** The number of an enum or a bool. Other values stay as they are. */
  number(value: Value): Value {
    const item = this.types.item(value.type);
    if (item?.kind === "enum") return { text: `${receiver(value.text)}.number()`, type: item.declared.number };
    return value.type.kind === "bool" ? { text: `u8::from(${value.text})`, type: byteType } : value;
  }

  /** Converts a value to a type that can hold it. The plans assign such values without an explicit conversion. */
  converted(value: Value, to: RustType): string {
    const { text, type: from } = value;
    if (keyOf(from) === keyOf(to)) return text;
    const [source, target] = [this.types.item(from), this.types.item(to)];
    if (to.kind === "box") return `${this.std("Box")}::new(${this.converted(value, to.of)})`;
    if (to.kind === "option" && from.kind === "option" && optionsIn(from) === optionsIn(to))
      return `${receiver(text)}.map(${closureOf(this.converted({ text: "one", type: from.of }, to.of))})`;
    if (to.kind === "option") return `Some(${this.converted(value, to.of)})`;
    if (target?.kind === "newtype") return `${this.path(to)}(${this.converted(value, target.members[0].type)})`;
    if (target?.kind === "union") {
      const fits = ({ type = to }: { type?: RustType | undefined }) =>
        keyOf(this.opened({ text, type }).type) === keyOf(from);
      const variant = this.types.member(to, keyOf(from)) ?? target.members.find(fits);
      if (variant?.type !== undefined) return `${this.path(to, variant.key)}(${this.converted(value, variant.type)})`;
    }
    if (from.kind === "box" || source?.kind === "newtype") return this.converted(this.opened(value), to);
    // The tag of a message is a text in the message, whatever it is on the wire.
    if (to.kind === "text" || to.kind === "bytes") return `wire::tag_${to.kind}(${text})`;
    if (source?.kind === "enum") return this.converted(this.number(value), to);
    const type = numberType(to);
    if (type === undefined) throw new Error(`Rust cannot make ${keyOf(to)} of ${keyOf(from)}`);
    const [own, wanted] = [boundsOf(from), boundsOf(to)];
    const isWider = from.kind !== "offset" && to.kind !== "offset" && own.min >= wanted.min && own.max <= wanted.max;
    return isWider || from.kind === "bool" ? `${type}::from(${text})` : cast(text, type);
  }

  /** The same value, without anything that it borrows. */
  owned({ text, type }: Value): string {
    if (!this.types.borrows(type)) return text;
    const [own, inner] = [receiver(text), "of" in type ? this.owned({ text: "one", type: type.of }) : ""];
    const each = "of" in type && type.of.kind === "item" ? `${this.path(type.of)}::into_owned` : `|one| ${inner}`;
    switch (type.kind) {
      case "option":
        return `${own}.map(${each})`;
      case "list":
        return `${own}.into_iter().map(${each}).collect()`;
      case "map":
        return `${own}.into_iter().map(|(key, one)| (${this.std("Cow")}::Owned(key.into_owned()), ${inner})).collect()`;
      case "box":
        return `${this.std("Box")}::new(${own}.into_owned())`;
      case "bytes":
      case "text":
        return `${this.std("Cow")}::Owned(${own}.into_owned())`;
      default:
        return `${own}.into_owned()`;
    }
  }

  /** A value as what `match`, `==` and patterns look at: a number, a `&str` or a `&[u8]`. */
  subject(value: Value): string {
    const { text, type } = this.number(value);
    if (type.kind === "uuid") return `&*wire::uuid_text(${reference(text)})`;
    if (type.kind === "ipv4" || type.kind === "ipv6") return `&*wire::text_of(${text})`;
    return type.kind === "text" || type.kind === "bytes" ? (borrowedIn(text) ?? `&*${text}`) : text;
  }

  /** The pattern for some values. `undefined` if the type has none of them. */
  pattern({ is = [], ranges = [] }: Values, { type }: Value): string | undefined {
    const item = this.types.item(type);
    const { min, max } = boundsOf(item?.kind === "enum" ? item.declared.number : type);
    const plains = is.flatMap((one) => {
      if (typeof one === "number") return one >= min && one <= max ? [one] : [];
      if (item?.kind === "enum") return item.declared.step.names?.find(({ name }) => name === one)?.number ?? [];
      return type.kind === "bytes" ? bytesText(Buffer.from(one)) : quoted(one);
    });
    const spans = ranges.map((one) => `${Math.max(one.min, Number(min))}..=${Math.min(one.max, Number(max))}`);
    return [...plains, ...spans].join(" | ") || undefined;
  }

  among(value: Value, values: Values, isNot: boolean): string {
    const [subject, pattern] = [this.subject(value), this.pattern(values, value)];
    if (pattern === undefined) return String(isNot);
    if (/^-?\d+$/.test(pattern)) return binary(subject, isNot ? "!=" : "==", pattern);
    return `${isNot ? "!" : ""}matches!(${subject}, ${pattern})`;
  }

  /** The condition that a value lacks a property. */
  lacks(value: Value, property: Property): string {
    const subject = this.subject(value).replace(/^[&*]+/, "");
    return lacksText(property, {
      isNotFinite: `!${subject}.is_finite()`,
      characterCount: `${subject}.chars().count()`,
    });
  }

  /** Compares with a constant, which need not fit the type. */
  compared(value: Value, operator: string, bound: bigint | number | string): string {
    if (typeof bound === "string") return this.among(value, { is: [bound] }, operator === "!=");
    const { text, type } = this.number(value);
    if (type.kind === "float")
      return binary(type.bits === 32 ? `f64::from(${text})` : text, operator, floatText(Number(bound)));
    const { min, max } = boundsOf(type);
    return binary(bound >= min && bound <= max ? text : cast(text, "i128"), operator, String(BigInt(bound)));
  }

  /** The condition that a value does not equal a literal. For `!=` a NaN differs from itself, and -0 is 0. */
  differs(value: Value, literal: Literal): string {
    const { text, type } = this.opened(value);
    const other = this.literal(literal, type);
    if (literal.kind === "none") return `${receiver(text)}.is_some()`;
    if (type.kind === "bool") return other === "true" ? not(text) : text;
    if (type.kind === "float") return `!wire::is_same_float(${text}, ${other})`;
    if (/(?:new\(|Borrowed\(b?"")\)$/.test(other)) return `!${receiver(text)}.is_empty()`;
    if (this.types.has(type, ["float"])) return `wire::differs_in_print(${reference(text)}, &${other})`;
    return /[({]/.test(other) ? `wire::differs(${reference(text)}, &${other})` : binary(text, "!=", other);
  }

  /** A value as errors show it. Numbers go by value, so that they can stay in registers. */
  shown(value: Value): string {
    const { text, type } = value;
    if (type.kind === "uuid") return `wire::uuid_text(${reference(text)})`;
    return type.kind === "text" || type.kind === "bytes"
      ? `wire::shown_${type.kind}(${borrowedIn(text) ?? reference(text)})`
      : text;
  }
}

export const byteType: RustType = { kind: "integer", bits: 8, isSigned: false };

/** The numbers that a type holds on every machine with 32 bits or more. */
function boundsOf(type: RustType): { readonly min: bigint; readonly max: bigint } {
  const { bits, isSigned } = type.kind === "integer" ? type : { bits: 64, isSigned: true };
  if (type.kind === "offset" || type.kind === "bool") return { min: 0n, max: type.kind === "bool" ? 255n : 2n ** 31n };
  const count = 2n ** BigInt(bits);
  return isSigned ? { min: -count / 2n, max: count / 2n - 1n } : { min: 0n, max: count - 1n };
}

/** A function of the variable `one`. */
function closureOf(body: string): string {
  return /^([\w:]+)\(one\)$/.exec(body)?.[1] ?? `|one| ${body}`;
}

function borrowedIn(text: string): string | undefined {
  return /^Cow::Borrowed\((.*)\)$/.exec(text)?.[1];
}

function optionsIn(type: RustType): number {
  return type.kind === "option" ? 1 + optionsIn(type.of) : 0;
}

const containers = { list: "Vec", option: "Option", box: "Box" } as const;

/** The modules of the names that a file imports, and of those that every file has. */
const imported = {
  Box: "alloc::boxed",
  BTreeMap: "alloc::collections",
  Cow: "alloc::borrow",
  Vec: "alloc::vec",
  Ipv4Addr: "core::net",
  Ipv6Addr: "core::net",
  TryFrom: "core::convert",
  UnknownCase: "super::wire",
} as const;

const prelude = {
  Option: "core::option",
  Some: "core::option::Option",
  None: "core::option::Option",
  Result: "core::result",
  Ok: "core::result::Result",
  Err: "core::result::Result",
  Default: "core::default",
  From: "core::convert",
} as const;
