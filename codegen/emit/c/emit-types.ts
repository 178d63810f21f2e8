import { describeLifetime, describeTag, wireLine } from "../../model/documentation.ts";
import { isTag } from "../../model/frame.ts";
import type { EnumDeclaration, RecordDeclaration, Shape } from "../../plan/shapes.ts";
import { Unsupported } from "../unsupported.ts";
import { partWireLine, tagDoc, wireParts } from "../wire-docs.ts";
import { CWriter, integerText } from "./c-text.ts";
import type { CTypes, Member } from "./value-types.ts";

/** Emits the types of the header, with the schema's docs. */
export function emitTypes(types: CTypes): string {
  return new TypesFile(types).toString();
}

class TypesFile {
  readonly #types: CTypes;
  readonly #enums = new CWriter();
  readonly #forward = new CWriter();
  readonly #aliases = new CWriter();
  readonly #structs = new CWriter();
  /** By key: false while a struct waits for those that it contains. */
  readonly #isComplete = new Map<string, boolean>();
  /** The types that structs only point to. They can be declared after those structs. */
  readonly #later: Shape[];
  readonly #maps: Shape[] = [];

  constructor(types: CTypes) {
    this.#types = types;
    for (const one of types.declarations) {
      if (one.kind === "enum") this.#enum(one);
      if (one.kind !== "alias") continue;
      this.#aliases.line("");
      this.#aliases.doc(one.doc, wireLine(...wireParts(one.type.step, one.type.unit)));
      const shape = { kind: "alias", name: one.name } as const;
      this.#aliases.line(`typedef ${types.text(types.shapes.resolved(shape))} ${types.text(shape)};`);
    }
    this.#later = types.declarations.map(({ kind, name }) => ({ kind, name }));
    for (const shape of this.#later) this.#struct(shape);
    for (const map of this.#maps)
      this.#define(
        types.itemText(map),
        [],
        [`${types.text({ kind: "text" })} key;`, ...this.#lines([types.value(map)])],
      );
  }

  toString(): string {
    return [this.#enums, "", this.#forward, this.#aliases, this.#structs].map(String).join("\n");
  }

  #enum(shape: EnumDeclaration): void {
    const [writer, types] = [this.#enums, this.#types];
    const { doc, step, number } = shape;
    writer.line("");
    writer.doc(doc, wireLine(step.notation, ...(step.keepsUnknown ? ["other numbers stay as they are"] : [])));
    writer.line(`typedef ${types.text(number)} ${types.text(shape)};`);
    const values = step.names ?? [];
    const each = (line: (name: string, number: string) => string) => {
      for (const one of values) {
        writer.doc(one.doc);
        writer.line(line(types.constant(shape, one.name), integerText(one.number)));
      }
    };
    // The constants of an enum must fit an int.
    if (values.some((one) => Math.abs(one.number) >= 2 ** 31)) each((name, value) => `#define ${name} (${value})`);
    else if (values.length > 0) writer.block("enum", () => each((name, value) => `${name} = ${value},`), "};");
  }

  #struct(wanted: Shape): void {
    const types = this.#types;
    const shape = types.shapes.resolved(wanted);
    if (!["record", "union", "chosen", "option", "list", "map"].includes(shape.kind)) return;
    const key = types.key(shape);
    if (this.#isComplete.get(key) === false)
      throw new Unsupported(`C cannot declare ${key}, which contains itself without a list, struct or union between`);
    if (this.#isComplete.has(key)) return;
    this.#isComplete.set(key, false);
    const members = types.members(shape);
    for (const one of members) if (!one.isBoxed) this.#struct(one.shape);
    this.#isComplete.set(key, true);
    if (shape.kind === "record") this.#record(types.shapes.declared("record", shape));
    else if (shape.kind === "union" || shape.kind === "chosen") this.#union(shape);
    else if (shape.kind === "option") this.#define(types.text(shape), [], ["bool has_value;", ...this.#lines(members)]);
    else {
      this.#define(types.text(shape), [], [`const ${types.itemText(shape)} *items;`, "size_t count;"]);
      this.#later.push(types.shapes.inside(shape));
    }
    if (shape.kind === "map") this.#maps.push(shape);
  }

  #lines(members: readonly Member[], isResolved = true): readonly string[] {
    return members.map(({ name, shape, isBoxed }) => {
      const type = this.#types.text(isResolved ? this.#types.shapes.resolved(shape) : shape);
      return isBoxed ? `const ${type} *${name};` : `${type} ${name};`;
    });
  }

  #define(name: string, docs: readonly (string | undefined)[], body: readonly string[] | (() => void)): void {
    const writer = this.#structs;
    this.#forward.line(`typedef struct ${name} ${name};`);
    writer.line("");
    writer.doc(...docs);
    writer.block(
      `struct ${name}`,
      typeof body === "function" ? body : () => body.map((line) => writer.line(line)),
      "};",
    );
  }

  #record(record: RecordDeclaration): void {
    const writer = this.#structs;
    const { tags } = record;
    const wire = tags && wireLine(...tags.map(describeTag), describeLifetime(record.lifetime));
    const lines = record.fields.flatMap(({ name }) => this.#field(record, name));
    const byName = `${this.#types.names.prefix.toUpperCase()}_WIRE_BY_NAME`;
    const needsNames = record.fields.some(({ isWrapped }) => isWrapped);
    this.#define(this.#types.text(record), [record.doc, wire], () => {
      if (needsNames) writer.line(byName);
      for (const [index, { part, isWrapped }] of record.fields.entries()) {
        if (isTag(part)) writer.doc(tagDoc(tags));
        else writer.doc(part.doc, partWireLine(part, record.lifetime), isWrapped ? WRAPPED_DOC : undefined);
        writer.line(lines[index] as string);
      }
      if (needsNames) writer.line(`${byName}_END`);
      if (lines.length === 0) writer.line("char unused; // C has no struct without members.");
    });
  }

  /** Returns the line of a field, and defines the names of its own that it needs. */
  #field(record: RecordDeclaration, name: string): readonly string[] {
    const [writer, member] = [this.#structs, this.#types.field(record, name)];
    const { types, constants } = this.#types.otherNames(record, name);
    if (types.length === 0) return this.#lines([member], false);
    writer.line("");
    writer.doc(`${record.name}.${name} chooses among the same types as another field.`);
    for (const [own, shared] of types) writer.line(`typedef ${shared} ${own};`);
    for (const [own, shared] of constants) writer.line(`#define ${own} ${shared}`);
    return [`${types.at(-1)?.[0]} ${member.name};`];
  }

  #union(shape: Shape): void {
    const [writer, types] = [this.#structs, this.#types];
    const alternatives = types.alternatives(shape);
    const { doc = "An earlier field says which type this value has.", family = undefined } =
      shape.kind === "union" ? types.shapes.declared("union", shape) : {};
    writer.line("");
    const constants = () =>
      alternatives.map(({ constant }, index) => writer.line(`${constant}${index ? "" : " = 1"},`));
    writer.block("typedef enum", constants, `} ${types.selectorText(shape)};`);
    const about = family === undefined ? doc : `A message of the family ${family.name}.`;
    this.#define(types.text(shape), [about], () => {
      writer.doc("Says which member of `as` has the value. It is not the tag on the wire.");
      writer.line(`${types.selectorText(shape)} type;`);
      writer.block("union", () => this.#lines(alternatives).map((line) => writer.line(line)), "} as;");
    });
  }
}

const WRAPPED_DOC = "Without `has_value`, encoders write the default. Decoders always set it.";
