import { describeLifetime, describeTag, wireLine } from "../../model/documentation.ts";
import { isTag } from "../../model/frame.ts";
import type { Model } from "../../model/model.ts";
import { isVersioned } from "../../plan/frame-parts.ts";
import { literalOf } from "../../plan/literals.ts";
import { partWireLine, tagDoc, wireParts } from "../wire-docs.ts";
import { headerAccessors } from "./header-accessors.ts";
import { apart, block, docLines, fileText, type Lines, quoted, type RustModule } from "./rust-text.ts";
import type { Item, Member, RustType, RustTypes } from "./rust-types.ts";
import { Spelling } from "./spelling.ts";

type ItemOf<Kind extends Item["kind"]> = Item & { readonly kind: Kind };

/** Emits `messages.rs`: a type for everything in the schema, with its docs. */
export function emitMessages(model: Model, types: RustTypes): RustModule {
  const printer = new ItemPrinter(types);
  const items = [...(isVersioned(model) ? versions(model) : []), ...types.items.flatMap((one) => printer.print(one))];
  const head = [
    "//! The types of the schema.",
    "",
    "// Names, docs, sizes and defaults are those of the schema.",
    allowed,
  ];
  // Unlike `pub type`, this also lets programs import the variants.
  const otherNames = [...types.otherNames].map(([own, shared]) => `pub use self::${shared} as ${own};`);
  return { name: "messages", text: fileText(apart([head, printer.spelling.imports, otherNames, ...items])) };
}

const allowed = `#![allow(${[
  ...["approx_constant", "disallowed_names", "doc_lazy_continuation", "enum_variant_names", "excessive_precision"],
  ...["large_enum_variant", "too_many_arguments", "type_complexity", "upper_case_acronyms"],
]
  .map((lint) => `clippy::${lint}`)
  .join(", ")})]`;

function versions({ versions: all }: Model): readonly Lines[] {
  const variants = all.flatMap(({ number, doc }) => [...docLines([doc]), `V${number} = ${number},`]);
  const latest = ["/// The newest version.", `pub const LATEST: Self = Self::V${all.at(-1)?.number};`];
  const head = [
    "/// A version of the protocol.",
    "#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]",
  ];
  return [
    [...head, "#[repr(u32)]", ...block("pub enum ProtocolVersion", variants)],
    block("impl ProtocolVersion", latest),
  ];
}

class ItemPrinter {
  readonly spelling: Spelling;
  readonly #types: RustTypes;
  readonly #hasDefaults = new Map<string, boolean>();

  constructor(types: RustTypes) {
    this.#types = types;
    this.spelling = new Spelling(types, "");
  }

  print(item: Item): readonly Lines[] {
    const type: RustType = { kind: "item", name: item.name };
    if (item.kind === "enum") return this.#enum(item, type);
    if (item.kind === "union") return this.#union(item, type);
    if (item.kind === "struct") return this.#struct(item, type);
    const { spelling } = this;
    const [{ doc, type: named }, [{ type: inner }]] = [item.declared, item.members];
    const docs = docLines([doc, inCode(wireLine(...wireParts(named.step, named.unit)))]);
    if (item.kind === "alias") return [[...docs, `pub type ${spelling.type(type)} = ${spelling.type(inner)};`]];
    return [
      [...docs, this.#derive(type), `pub struct ${spelling.type(type)}(pub ${spelling.type(inner)});`],
      this.#intoOwned(type, () => [`${item.name}(${spelling.owned({ text: "self.0", type: inner })})`]),
    ];
  }

  #struct({ declared, members }: ItemOf<"struct">, type: RustType): readonly Lines[] {
    const { spelling } = this;
    const fields = declared.fields.flatMap(({ part }, index) => {
      const { name, type: own } = members[index] as Member;
      const docs = isTag(part) ? [tagDoc(declared.tags)] : [part.doc, inCode(partWireLine(part, declared.lifetime))];
      const lines = docLines(docs);
      return [...(lines.length > 0 ? lines : docLines([this.#docOf(own)])), `pub ${name}: ${spelling.type(own)},`];
    });
    const hasDefault = this.#hasDefault(type);
    const defaults = new Map(members.map((one, index) => [one, this.#defaultOf(one, declared.fields[index])]));
    const needed = members.filter(
      (one, index) => declared.fields[index]?.part.default === undefined && !this.#hasDefault(one.type),
    );
    const isDerived = hasDefault && [...defaults.values()].every((text) => text === undefined);
    const value = () =>
      spelling.struct(type, (one) =>
        needed.includes(one) ? one.name : (defaults.get(one) ?? `${spelling.std("Default")}::default()`),
      );
    const ownDefault = () =>
      block(
        `impl ${spelling.std("Default")} for ${spelling.type(type, "'_")}`,
        block("fn default() -> Self", [value()]),
      );
    const maker = () => {
      const parameters = needed.map((one) => `${one.name}: ${spelling.type(one.type)}`).join(", ");
      const head = needed.some((one) => this.#types.borrows(one.type))
        ? `impl<'a> ${spelling.type(type)}`
        : `impl ${spelling.type(type, "'_")}`;
      return block(head, [
        "/// Takes the fields whose types have no `Default`. The others get their defaults.",
        ...block(`pub fn new(${parameters}) -> Self`, [value()]),
      ]);
    };
    const owned = (field: Member) => spelling.owned({ text: `self.${field.name}`, type: field.type });
    return [
      [
        ...docLines([declared.doc]),
        this.#derive(type, isDerived),
        ...block(`pub struct ${spelling.type(type)}`, fields),
      ],
      hasDefault && !isDerived ? ownDefault() : [],
      hasDefault ? [] : maker(),
      this.#intoOwned(type, () => [spelling.struct(type, owned)]),
    ];
  }

  /** A field needs no doc in the schema if its type has one. */
  #docOf(type: RustType): string {
    if (type.alias === undefined && "of" in type) return this.#docOf(type.of);
    const item = this.#types.item(type.alias === undefined ? type : { kind: "item", name: type.alias });
    return item?.declared?.doc || "See its type.";
  }

  /** Whether a type has a default. Unions and the values of custom functions have no obvious default. */
  #hasDefault(type: RustType): boolean {
    const item = this.#types.item(type);
    if (item?.kind !== "struct")
      return item === undefined ? !["custom", "box"].includes(type.kind) : item.kind === "enum";
    const known =
      this.#hasDefaults.get(item.name) ??
      item.members.every(
        (one, index) => item.declared.fields[index]?.part.default !== undefined || this.#hasDefault(one.type),
      );
    this.#hasDefaults.set(item.name, known);
    return known;
  }

  /** The default of a field, unless the default of its type is sufficient. */
  #defaultOf({ type }: Member, field: ItemOf<"struct">["declared"]["fields"][number] | undefined): string | undefined {
    if (field?.part.default === undefined)
      return type.kind === "ipv4" || type.kind === "ipv6" ? `${this.spelling.type(type)}::UNSPECIFIED` : undefined;
    const literal = literalOf(field.part.default, field.shape, this.#types.shapes);
    const text = this.spelling.literal(literal, type);
    const isUsual = literal.kind === "none" || /^(?:0|0\.0|false|[\w:]+::(?:new\(|Borrowed\(b?"")\))$/.test(text);
    if (isUsual) return type.kind === "item" ? text : undefined;
    // If the default is the first value of a closed enum, it equals the type's own default.
    const item = this.#types.item(type);
    const isFirst =
      item?.kind === "enum" && !item.isOpen && literal.kind === "name" && literal.name === item.members[0]?.key;
    return isFirst ? undefined : text;
  }

  #union({ name, declared, members }: ItemOf<"union">, type: RustType): readonly Lines[] {
    const { spelling } = this;
    const variants = members.flatMap((one, index) => {
      const record = declared?.variants[index]?.record;
      const wire = record && wireLine(...(record.tags ?? []).map(describeTag), describeLifetime(record.lifetime));
      const other = declared
        ? "A case that the schema does not list."
        : `A \`${spelling.type(one.type ?? type, "'_")}\`.`;
      return [
        ...docLines([record?.doc ?? other, inCode(wire)]),
        `${one.name}${one.type ? `(${spelling.type(one.type)})` : ""},`,
      ];
    });
    const doc = declared?.family ? `A message of the family ${declared.family.name}.` : declared?.doc;
    const own = spelling.type(type);
    const conversions = members.flatMap(({ name: variant, type: inner }) => {
      if (inner === undefined) return [];
      const from = spelling.type(inner);
      const head = `impl${this.#types.borrows(inner) ? "<'a>" : ""} ${spelling.std("From")}<${from}>`;
      const method = block(`fn from(value: ${from}) -> Self`, [`Self::${variant}(value)`]);
      // No conversion is emitted for a custom function's type, because another variant can have the same type.
      return !declared && this.#types.has(type, ["custom"])
        ? []
        : [block(`${head} for ${spelling.type(type, this.#types.borrows(inner) ? "'a" : "'_")}`, method)];
    });
    const arms = members.map((one) => {
      const [pattern, value] = one.type
        ? ["(value)", `(${spelling.owned({ text: "value", type: one.type })})`]
        : ["", ""];
      return `Self::${one.name}${pattern} => ${name}::${one.name}${value},`;
    });
    return [
      [
        ...docLines([doc ?? "A value whose type an earlier field chooses."]),
        this.#derive(type),
        ...block(`pub enum ${own}`, variants),
      ],
      this.#intoOwned(type, () => block("match self", arms)),
      declared === undefined ? [] : headerAccessors(spelling, type, declared),
      ...conversions,
    ];
  }

  #enum({ name, declared, isOpen, members }: ItemOf<"enum">, type: RustType): readonly Lines[] {
    const { spelling } = this;
    const { doc, step } = declared;
    const number = spelling.type(declared.number);
    const values = (step.names ?? []).map((one, index) => ({ ...one, own: members[index]?.name }));
    const docs = docLines([
      doc,
      inCode(wireLine(step.notation)),
      isOpen ? "Numbers without a name stay as they are." : "",
    ]);
    const derive = `#[derive(Clone, Copy, ${isOpen ? "" : "Debug, "}Default, PartialEq, Eq, PartialOrd, Ord, Hash)]`;
    const lines = values.flatMap((one, index) => [
      ...docLines([one.doc]),
      ...(index === 0 && !isOpen ? ["#[default]"] : []),
      isOpen ? `pub const ${one.own}: Self = Self(${one.number});` : `${one.own} = ${one.number},`,
    ]);
    const names = values.map(
      (one) => `Self::${one.own} => ${isOpen ? `${spelling.std("Some")}(${quoted(one.name)})` : quoted(one.name)},`,
    );
    const methods = [
      [
        "/// The number on the wire.",
        ...block(`pub const fn number(self) -> ${number}`, [isOpen ? "self.0" : `self as ${number}`]),
      ],
      [
        `/// The name in the schema${isOpen ? ", if the number has one" : ""}.`,
        ...block(
          `pub const fn name(self) -> ${isOpen ? `${spelling.std("Option")}<&'static str>` : "&'static str"}`,
          block("match self", [
            ...names,
            ...(isOpen && values.length < 2 ** declared.number.bits ? [`_ => ${spelling.std("None")},`] : []),
          ]),
        ),
      ],
    ];
    const format = (trait: string, body: string) =>
      block(
        `impl core::fmt::${trait} for ${name}`,
        block("fn fmt(&self, f: &mut core::fmt::Formatter<'_>) -> core::fmt::Result", [body]),
      );
    if (isOpen)
      return [
        [...docs, derive, `pub struct ${name}(pub ${number});`],
        block(`impl ${name}`, apart([lines, ...methods])),
        ...["Debug", "Display"].map((trait) => format(trait, "super::wire::name_or_number(f, self.name(), self.0)")),
      ];
    const arms = values.map((one) => `${one.number} => ${spelling.std("Ok")}(Self::${one.own}),`);
    if (values.length < 2 ** declared.number.bits) arms.push(`_ => ${spelling.std("Err")}(number),`);
    const tryFrom = block(
      `fn try_from(number: ${number}) -> ${spelling.std("Result")}<Self, ${number}>`,
      block("match number", arms),
    );
    return [
      [...docs, derive, `#[repr(${number})]`, ...block(`pub enum ${name}`, lines)],
      block(`impl ${name}`, apart(methods)),
      format("Display", "f.pad(self.name())"),
      block(`impl ${spelling.std("TryFrom")}<${number}> for ${spelling.type(type)}`, [
        "/// The number that has no name.",
        `type Error = ${number};`,
        "",
        ...tryFrom,
      ]),
    ];
  }

  #derive(type: RustType, hasDefault = false): string {
    const exact = this.#types.has(type, ["float", "custom"]) ? [] : ["Eq", "Hash"];
    const copy = this.#types.isCopy(type) ? ["Copy"] : [];
    return `#[derive(${["Clone", ...copy, "Debug", ...(hasDefault ? ["Default"] : []), "PartialEq", ...exact].join(", ")})]`;
  }

  #intoOwned(type: RustType, body: () => Lines): Lines {
    if (!this.#types.borrows(type)) return [];
    return block(`impl ${this.spelling.type(type, "'_")}`, [
      "/// Copies what the value borrows, so that it can outlive its frame.",
      ...block(`pub fn into_owned(self) -> ${this.spelling.type(type, "'static")}`, body()),
    ]);
  }
}

/** Marks schema notation as code, because Markdown preserves its brackets only in code. */
function inCode(line: string | undefined): string | undefined {
  return line?.replace(/^Wire: ([^`]*[<[][^`]*)\.$/, "Wire: `$1`.");
}
