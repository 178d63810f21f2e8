import { describeLifetime, describeTag, wireLine } from "../../model/documentation.ts";
import { isTag } from "../../model/frame.ts";
import { typeNamed } from "../../model/measure.ts";
import type { Family, Model, NamedType, NumberStep, Part, Step } from "../../model/model.ts";
import { cycleOf } from "../../model/recursion.ts";
import { stepsIn } from "../../model/step-search.ts";
import { isVersioned } from "../../plan/frame-parts.ts";
import { type Declaration, type RecordDeclaration, type Shapes, shapesOf } from "../../plan/shapes.ts";
import { isYounger, partWireLine, tagDoc, wireParts } from "../wire-docs.ts";
import { Imports } from "./imports.ts";
import { className, fieldNames, memberName } from "./names.ts";
import { docstring, PythonWriter } from "./python-text.ts";
import { isComposite, type TypeContext, typeText, valueText } from "./value-types.ts";

export interface MessagesModule {
  readonly text: string;
  readonly declared: ReadonlySet<string>;
}

/** Emits `messages.py`: dataclasses, enums and names for everything in the schema, with its docs. */
export function emitMessages(model: Model, isKeywordOnly: boolean): MessagesModule {
  const file = new MessagesFile(model, isKeywordOnly);
  file.versions();
  for (const type of model.all.types) file.type(type);
  const families = model.all.families.map(({ typeName }) => shapesOf(model.all).named(typeName));
  for (const family of families) file.classes(family);
  for (const family of families) file.alias(family);
  return file.module();
}

class MessagesFile {
  readonly #model: Model;
  readonly #shapes: Shapes;
  readonly #isKeywordOnly: boolean;
  readonly #writer = new PythonWriter();
  readonly #imports = new Imports();
  /** The names that are declared so far. */
  readonly #known = new Set<string>();
  #isAfterClass = false;

  constructor(model: Model, isKeywordOnly: boolean) {
    this.#isKeywordOnly = isKeywordOnly;
    this.#model = model;
    this.#shapes = shapesOf(model.all);
  }

  module(): MessagesModule {
    const lines = [`"""The messages of the protocol ${this.#model.protocol}."""`, "", ...this.#imports.lines()];
    return { text: `${lines.join("\n")}\n${this.#writer}\n`, declared: this.#known };
  }

  versions(): void {
    if (!isVersioned(this.#model)) return;
    const numbers = this.#model.versions.map(({ number }) => number).join(", ");
    this.#writer.line("");
    this.#writer.line(
      `ProtocolVersion: ${this.#imports.use("TypeAlias")} = ${this.#imports.use("Literal")}[${numbers}]`,
    );
    this.#docs("Versions of the protocol that this package supports.");
    this.#known.add("ProtocolVersion");
  }

  /**
   * Declares a type after the types that it uses. Otherwise a type checker would mistake a `KeyError` that is declared
   * later for Python's own.
   */
  type(type: NamedType): void {
    if (this.#known.has(className(type.name))) return;
    const cycle = cycleOf(type.name, this.#model.all);
    const together = cycle.length === 0 ? [type] : cycle;
    for (const used of together.flatMap(({ step }) => this.#typesIn(step)))
      if (!together.includes(used)) this.type(used);
    // Classes can refer to later names, because their annotations are lazy. Most aliases are evaluated, so they
    // must wait.
    for (const { name } of together) this.classes(this.#shapes.named(name));
    const waiting = new Set(together);
    const declare = (one: NamedType): void => {
      if (!waiting.delete(one)) return;
      if (one.kind === "alias") for (const used of this.#typesIn(one.step)) declare(used);
      this.alias(this.#shapes.named(one.name));
    };
    for (const one of together) declare(one);
  }

  #typesIn(step: Step): readonly NamedType[] {
    if (step.kind === "named") return [typeNamed(step.name, this.#model.all)];
    return stepsIn(step).flatMap((inner) => this.#typesIn(inner));
  }

  /** Declares an enum, a struct, or the cases of a union. */
  classes(one: Declaration): void {
    if (one.kind === "enum") this.#enum(typeNamed(one.name, this.#model.all), one.step);
    else if (one.kind === "record") this.#record(one, [one.doc], undefined);
    else if (one.kind === "union")
      for (const { record } of one.variants) {
        const wire = wireLine(...(record.tags ?? []).map(describeTag), describeLifetime(record.lifetime));
        this.#record(record, [record.doc, wire], one.family);
      }
  }

  #enum(type: NamedType, step: NumberStep): void {
    const { name, doc } = type;
    this.#begin();
    this.#writer.block(`class ${className(name)}(${this.#imports.use("IntEnum")})`, () => {
      this.#docs(doc, wireLine(step.notation, ...(step.keepsUnknown ? ["other numbers stay as they are"] : [])));
      this.#writer.line("");
      for (const value of step.names ?? []) {
        this.#writer.line(`${memberName(value.name)} = ${value.number}`);
        this.#docs(value.doc, isYounger(value, type) ? wireLine(describeLifetime(value)) : undefined);
      }
    });
    this.#known.add(className(name));
  }

  /** Declares the name of a union, or another name for a type. */
  alias(one: Declaration): void {
    if (one.kind === "union") {
      const names = one.variants.map(({ record }) => className(record.name));
      const type = [...names, ...(one.isOpen ? [this.#imports.use("UnknownCase")] : [])].join(" | ");
      this.#alias(one.name, type, [one.family ? `Every message of the family ${one.family.name}.` : one.doc]);
    } else if (one.kind === "alias") {
      let isLazy = false;
      const use = (used: string) => {
        isLazy ||= !this.#known.has(className(used));
        return className(used);
      };
      const type = typeText(one.of, { ...this.#context(undefined), use });
      this.#alias(one.name, type, [one.doc, wireLine(...wireParts(one.type.step, one.type.unit))], isLazy);
    }
  }

  /** Only an alias that refers to itself or to a later name is a `type` statement, because `isinstance` refuses those. */
  #alias(name: string, type: string, docs: readonly (string | undefined)[], isLazy = false): void {
    if (this.#isAfterClass) this.#writer.line("");
    this.#isAfterClass = false;
    this.#writer.line("");
    const target = isLazy ? `type ${className(name)} =` : `${className(name)}: ${this.#imports.use("TypeAlias")} =`;
    if (target.length + type.length < 118 || type.includes('"')) this.#writer.line(`${target} ${type}`);
    else this.#writer.raw([`${target} (`, `    ${type.replaceAll(" | ", "\n    | ")}`, ")"]);
    this.#docs(...docs);
    this.#known.add(className(name));
  }

  #record(record: RecordDeclaration, docs: readonly string[], family: Family | undefined): void {
    const { name, fields, lifetime } = record;
    const context = this.#context(family);
    this.#begin();
    this.#writer.line(`@${this.#imports.use("dataclass")}(slots=True${this.#isKeywordOnly ? ", kw_only=True" : ""})`);
    this.#writer.block(`class ${className(name)}`, () => {
      this.#docs(...docs);
      const names = fieldNames(fields.map(({ part }) => part));
      if (fields.length > 0) this.#writer.line("");
      const keywordOnly = this.#isKeywordOnly ? undefined : keywordOnlyFrom([...names.keys()]);
      for (const { part, shape } of fields) {
        if (part === keywordOnly) this.#writer.line(`_: ${this.#imports.use("KW_ONLY")}`);
        this.#writer.line(`${names.get(part)}: ${typeText(shape, context)}${this.#default(part, context)}`);
        const wire = partWireLine(part, lifetime);
        if (isTag(part)) this.#docs(tagDoc(record.tags));
        else if (part.doc !== undefined || wire !== undefined) this.#docs(part.doc, wire);
      }
    });
    this.#known.add(className(name));
  }

  /** ` = None` for a field that need not be given. */
  #default(part: Part, context: TypeContext): string {
    if (!hasDefault(part)) return "";
    if (part.default === undefined || part.default === null) return " = None";
    const text = valueText(part.default, part.step, context);
    // Each message needs a list or struct of its own.
    if (!isComposite(part.step, this.#model.all)) return ` = ${text}`;
    return ` = ${this.#imports.use("field")}(default_factory=lambda: ${text})`;
  }

  #context(family: Family | undefined): TypeContext {
    return { all: this.#model.all, family, use: className, need: (name) => this.#imports.use(name) };
  }

  #begin(): void {
    this.#isAfterClass = true;
    this.#writer.line("");
    this.#writer.line("");
  }

  #docs(...paragraphs: readonly (string | undefined)[]): void {
    this.#writer.raw(docstring(...paragraphs));
  }
}

/** Whether a dataclass has a default for a field. */
export function hasDefault({ step, isOptionalLater, default: given }: Part): boolean {
  return step.kind === "optional" || isOptionalLater === true || given !== undefined;
}

/**
 * The first keyword-only field of a dataclass. A dataclass needs one if a field without a default follows one with a
 * default.
 */
export function keywordOnlyFrom(fields: readonly Part[]): Part | undefined {
  const first = fields.findIndex(hasDefault);
  return first !== -1 && fields.slice(first).some((part) => !hasDefault(part)) ? fields[first] : undefined;
}
