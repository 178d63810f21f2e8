import { describeLifetime, describeTag, wireLine } from "../../model/documentation.ts";
import { isTag } from "../../model/frame.ts";
import type { Model } from "../../model/model.ts";
import { isVersioned } from "../../plan/frame-parts.ts";
import { headerFields } from "../../plan/header-fields.ts";
import type {
  Declaration,
  EnumDeclaration,
  FieldDeclaration,
  RecordDeclaration,
  UnionDeclaration,
} from "../../plan/shapes.ts";
import { partWireLine, tagDoc, wireParts } from "../wire-docs.ts";
import { GoWriter, quoted } from "./go-text.ts";
import type { Library } from "./libraries.ts";
import { free, goName } from "./names.ts";
import type { GoTypes } from "./value-types.ts";

export interface EmittedMessages {
  readonly text: string;
  readonly libraries: ReadonlySet<Library>;
}

/** Emits the declarations of `messages.go`: types and constants for everything in the schema, with its docs. */
export function emitMessages(model: Model, types: GoTypes): EmittedMessages {
  const libraries = new Set<Library>();
  const writer = new GoWriter(libraries);
  const file = new MessagesFile(types, writer);
  if (isVersioned(model)) file.versions(model);
  for (const declaration of types.shapes.declarations) file.declare(declaration);
  return { text: writer.toString(), libraries };
}

class MessagesFile {
  readonly #types: GoTypes;
  readonly #writer: GoWriter;

  constructor(types: GoTypes, writer: GoWriter) {
    this.#types = types;
    this.#writer = writer;
  }

  versions({ versions }: Model): void {
    this.#writer.begin("ProtocolVersion is a version of the protocol.");
    this.#writer.line("type ProtocolVersion uint32");
    this.#writer.begin("Versions of the protocol that this package supports.");
    this.#constants(
      "ProtocolVersion",
      versions.map(({ number, doc }) => ({ constant: `V${number}`, number, doc })),
    );
  }

  declare(one: Declaration): void {
    if (one.kind === "enum") this.#enum(one);
    else if (one.kind === "record") this.#record(one, [one.doc]);
    else if (one.kind === "union") this.#union(one);
    else {
      this.#writer.begin(one.doc, wireLine(...wireParts(one.type.step, one.type.unit)));
      this.#writer.line(`type ${this.#types.text(one)} ${one.isCircular ? "" : "= "}${this.#types.text(one.of)}`);
    }
  }

  #union(union: UnionDeclaration): void {
    const { doc, family, variants, isOpen } = union;
    const name = this.#types.text(union);
    const types = variants.map(({ record }) => `[*${this.#types.text(record)}]`);
    if (isOpen) types.push("[*UnknownCase] for a case that the schema does not list");
    if (family === undefined) this.#writer.begin(doc, `It is one of ${types.join(", ")}.`);
    else this.#writer.begin(`${name} is a message of the family ${family.name}: ${types.join(", ")}.`);
    const accessors = accessorsOf(union, this.#types);
    if (accessors.length === 0) this.#writer.line(`type ${name} interface{ is${name}() }`);
    else this.#interface(name, accessors);
    for (const { record } of variants) {
      const { tags = [] } = record;
      this.#record(record, [record.doc, wireLine(...tags.map(describeTag), describeLifetime(record.lifetime))]);
      this.#marker(this.#types.text(record), name);
      for (const accessor of accessors) this.#accessor(record, accessor);
    }
    if (isOpen) this.#marker("UnknownCase", name);
  }

  #interface(name: string, accessors: readonly Accessor[]): void {
    this.#writer.block(`type ${name} interface`, () => {
      this.#writer.line(`is${name}()`);
      for (const { method, field, type } of accessors) {
        this.#writer.begin(`${method} returns the field ${field.name} of the header.`);
        this.#writer.line(`${method}() ${type}`);
      }
    });
  }

  #accessor(record: RecordDeclaration, { method, field, type }: Accessor): void {
    const value = field.isWrapped
      ? this.#types.written("m", record, field.name)
      : `m.${this.#types.field(record, field.name)}`;
    this.#writer.begin(`${method} returns the field ${field.name} of the header.`);
    this.#writer.block(`func (m *${this.#types.text(record)}) ${method}() ${type}`, () =>
      this.#writer.line(`return ${value}`),
    );
  }

  #marker(type: string, owner: string): void {
    this.#writer.line("");
    this.#writer.line(`func (*${type}) is${owner}() {}`);
  }

  #enum(shape: EnumDeclaration): void {
    const { doc, step, number } = shape;
    const type = this.#types.text(shape);
    this.#writer.begin(doc, wireLine(step.notation, ...(step.keepsUnknown ? ["other numbers stay as they are"] : [])));
    this.#writer.line(`type ${type} ${this.#types.text(number)}`);
    const values = (step.names ?? []).map((value) => ({
      ...value,
      constant: this.#types.literal({ kind: "name", name: value.name, shape }),
    }));
    if (values.length > 0) {
      this.#writer.begin(`Values of [${type}].`);
      this.#constants(type, values);
    }
    this.#writer.begin("String is the name of the value, or its number if it has no name.");
    this.#writer.block(`func (v ${type}) String() string`, () => {
      if (values.length > 0)
        this.#writer.choose(
          "v",
          values.map((value) => [`case ${value.constant}`, () => this.#writer.line(`return ${quoted(value.name)}`)]),
        );
      this.#writer.line("return shown(v)");
    });
  }

  #record(record: RecordDeclaration, docs: readonly string[]): void {
    const head = `type ${this.#types.text(record)} struct`;
    this.#writer.begin(...docs);
    if (record.fields.length === 0) return void this.#writer.line(`${head}{}`);
    this.#writer.block(head, () => {
      for (const [index, { name, shape, part, isWrapped }] of record.fields.entries()) {
        if (index > 0) this.#writer.line("");
        if (isTag(part)) this.#writer.doc(tagDoc(record.tags));
        else this.#writer.doc(part.doc, partWireLine(part, record.lifetime), isWrapped ? WRAPPED_DOC : undefined);
        this.#writer.line(`${this.#types.field(record, name)} ${this.#types.text(shape)}`);
      }
      // A literal without names would get past the suffix of a field that accepts nil in its plain form too.
      const { shapes } = this.#types;
      if (!record.fields.some(({ shape, isWrapped }) => isWrapped && this.#types.canBeNil(shapes.inside(shape))))
        return;
      this.#writer.begin("Literals must name their fields.");
      this.#writer.line("_ struct{}");
    });
  }

  #constants(type: string, values: readonly Readonly<{ constant: string; number: number; doc: string }>[]): void {
    this.#writer.line("const (");
    this.#writer.indented(() => {
      for (const [index, { constant, number, doc }] of values.entries()) {
        if (index > 0) this.#writer.line("");
        this.#writer.doc(doc);
        this.#writer.line(`${constant} ${type} = ${number}`);
      }
    });
    this.#writer.line(")");
  }
}

/** A method of a family's interface that returns a field of the header. */
interface Accessor {
  readonly method: string;
  readonly field: FieldDeclaration;
  /** The type of its result. A field in which nil stands for the default gives that default. */
  readonly type: string;
}

function accessorsOf(union: UnionDeclaration, types: GoTypes): readonly Accessor[] {
  // `UnknownCase` has no header.
  if (union.isOpen) return [];
  // A struct cannot have a field and a method of one name. The field keeps it, because programs already use that.
  const taken = new Set(
    union.variants.flatMap(({ record }) => record.fields.map(({ name }) => types.field(record, name))),
  );
  return headerFields(union).map((field) => ({
    method: free(`Get${goName(field.name)}`, taken),
    field,
    type: types.text(field.isWrapped ? types.shapes.inside(field.shape) : field.shape),
  }));
}

const WRAPPED_DOC = "Encoders write the default for nil. Decoders never give nil.";
