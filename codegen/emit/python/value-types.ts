import { baseOf } from "../../model/measure.ts";
import type { Extent, Family, Step, VersionModel } from "../../model/model.ts";
import { isRecursive } from "../../model/recursion.ts";
import { stepsIn } from "../../model/steps-in.ts";
import { propertiesOf } from "../../plan/fields.ts";
import { type Literal, literalOf } from "../../plan/literals.ts";
import { nullOf, type Shape, shapesOf } from "../../plan/shapes.ts";
import type { SchemaValue } from "../../schema/document.ts";
import { cannotExpress } from "../unsupported.ts";
import type { Imported } from "./imports.ts";
import { customTypeName, fieldNames, memberName } from "./names.ts";
import { bytesLiteral, quoted } from "./python-text.ts";

/** What the text of a type depends on. */
export interface TypeContext {
  /** All versions in one. */
  readonly all: VersionModel;
  /** The family whose messages a nested message can be. */
  readonly family: Family | undefined;
  /** Is called with every generated type that the text needs, and returns its name. */
  readonly use: (name: string) => string;
  /** The same for names of other modules. */
  readonly need: (name: Imported) => string;
  /** If set, aliases are replaced by their types, as a type checker sees them. */
  readonly withoutAliases?: boolean;
}

type ValueContext = Pick<TypeContext, "all" | "family" | "use">;

/** The type of a step's values as an annotation. */
export function annotation(step: Step, context: TypeContext): string {
  return typeText(shapesOf(context.all).of(step, context.family), context);
}

export function typeText(shape: Shape, context: TypeContext): string {
  const { all, use, need } = context;
  const shapes = shapesOf(all);
  const inner = (one: Shape) => typeText(one, context);
  switch (shape.kind) {
    case "list":
      return `${need("Sequence")}[${inner(shape.of)}]`;
    case "map":
      return `${need("Mapping")}[str, ${inner(shape.of)}]`;
    case "option": {
      const type = inner(shape.of);
      const among = shape.of.kind === "chosen" ? shape.of.among : [shape.of];
      if (shape.none === "absent" && among.some((one) => shapes.resolved(one).kind === "option"))
        return `${type.replace(/ \| None(?= \| [^\]]*$|$)/, "")} | ${need("Null")} | None`;
      return type.split(" | ").includes("None") ? type : `${type} | None`;
    }
    case "chosen":
      return [...new Set(shape.among.flatMap((one) => inner(one).split(" | ")))].join(" | ");
    case "alias":
      if (context.withoutAliases && !isRecursive(shape.name, all)) return inner(shapes.declared("alias", shape).of);
      return use(shape.name);
    case "enum":
      return shapes.declared("enum", shape).step.keepsUnknown ? `${use(shape.name)} | int` : use(shape.name);
    case "custom":
      return `${need("functions")}.${customTypeName(shape.name)}`;
    default:
      return "name" in shape ? use(shape.name) : plainTypes[shape.kind];
  }
}

const plainTypes = {
  ...{ bool: "bool", integer: "int", offset: "int", length: "int", float: "float", bytes: "bytes" },
  ...{ text: "str", uuid: "str", ipv4: "str", ipv6: "str", unknownCase: "UnknownCase" },
};

/** Whether null is a value of a step. If such a value can also be absent, `None` means absent, and `NULL` means null. */
export function canBeNull(step: Step, version: VersionModel): boolean {
  const base = baseOf(step, version);
  const isWrapper = base.kind === "scope" || (base.kind === "choice" && base.by.kind === "part");
  return nullOf(base) !== undefined || (isWrapper && stepsIn(base).some((inner) => canBeNull(inner, version)));
}

/** Whether the values of a step are lists, maps or dataclasses. */
export function isComposite(step: Step, version: VersionModel): boolean {
  const base = baseOf(step, version);
  if (base.kind === "optional" || base.kind === "scope" || base.kind === "lacking")
    return isComposite(base.step, version);
  return base.kind !== "number" && base.kind !== "float" && base.kind !== "bytes";
}

export function hasNull(extent: Extent): boolean {
  return extent.kind === "prefix" && extent.null !== undefined;
}

/**
 * Writes a value of a schema, such as a default, as an expression. `isRounded`: numbers of single precision are as
 * a decoder gives them.
 */
export function valueText(value: SchemaValue, step: Step, context: ValueContext, isRounded = true): string {
  const shapes = shapesOf(context.all);
  return literalText(literalOf(value, shapes.of(step, context.family), shapes), context, isRounded);
}

function literalText(literal: Literal, context: ValueContext, isRounded: boolean): string {
  const { shape } = literal;
  const shapes = shapesOf(context.all);
  const inner = (one: Literal) => literalText(one, context, isRounded);
  switch (literal.kind) {
    case "none":
      return "None";
    case "some":
    case "variant":
      return inner(literal.of);
    case "name":
      return `${context.use(shapes.declared("enum", shape).name)}.${memberName(literal.name)}`;
    case "list":
      return `[${literal.items.map(inner).join(", ")}]`;
    case "map":
      return `{${literal.entries.map(([key, item]) => `${quoted(key)}: ${inner(item)}`).join(", ")}}`;
    case "record": {
      const { name, fields } = shapes.declared("record", shape);
      const entries = new Map(literal.entries);
      const texts = [...fieldNames(fields.map(({ part }) => part))].flatMap(([part, field]) => {
        const one = entries.get(part.name ?? "");
        const isImplied = one?.kind === "none" && part.step.kind === "optional" && part.default === undefined;
        return one === undefined || isImplied ? [] : [`${field}=${inner(one)}`];
      });
      return `${context.use(name)}(${texts.join(", ")})`;
    }
    case "untyped":
      throw cannotExpress("Python", literal.value);
    case "plain": {
      const { value } = literal;
      if (value instanceof Uint8Array) return bytesLiteral(value);
      if (shape.kind === "float")
        return floatText(shape.bits === 32 && isRounded ? Math.fround(Number(value)) : Number(value));
      if (typeof value === "boolean") return value ? "True" : "False";
      return typeof value === "string" ? quoted(value) : String(value);
    }
  }
}

function floatText(number: number): string {
  if (!Number.isFinite(number)) return `float("${String(number).replace("Infinity", "inf").toLowerCase()}")`;
  if (Object.is(number, -0)) return "-0.0";
  const text = String(number);
  return /[.e]/.test(text) ? text : `${text}.0`;
}

/** The names of the fields in Python, by those of the schema. `step` has the fields of every version. */
export function attributesOf(step: Step): ReadonlyMap<string, string> {
  if (step.kind !== "sequence") throw new Error(`a ${step.kind} has no fields`);
  return new Map([...fieldNames(propertiesOf(step))].map(([part, field]) => [part.name ?? "", field]));
}
