import { baseOf } from "../../model/measure.ts";
import type { ListStep, Step, VersionModel } from "../../model/model.ts";
import { nullOf, type Shape } from "../../plan/shapes.ts";
import type { CodecFile, Context } from "./codec-file.ts";

/** What the text of a type depends on. */
export interface TypeContext {
  /** Is called with every generated type that the text needs, and returns its name. */
  readonly use?: (name: string) => string;
  /** Set for a recursive alias, which `Record` cannot express. */
  readonly isRecursive?: boolean;
  /** The type of the values of one of the schema's custom functions. */
  readonly ownType?: (name: string) => string;
}

/** Prints the TypeScript type of a shape. */
export function shapeText(shape: Shape, context: TypeContext = {}): string {
  const { use = String, isRecursive, ownType } = context;
  const inner = (one: Shape) => shapeText(one, context);
  switch (shape.kind) {
    case "integer":
      return shape.isBig ? "bigint" : "number";
    case "list":
      return `ReadonlyArray<${inner(shape.of)}>`;
    case "map":
      return isRecursive
        ? `{ readonly [key: string]: ${inner(shape.of)} }`
        : `Readonly<Record<string, ${inner(shape.of)}>>`;
    case "option":
      return `${inner(shape.of)} | ${shape.none === "null" ? "null" : "undefined"}`;
    case "chosen":
      return [...new Set(shape.among.map(inner))].join(" | ") || "never";
    case "custom":
      return ownType?.(shape.name) ?? `${use("OwnValue")}<typeof functions.${shape.name}>`;
    default:
      return "name" in shape ? use(shape.name) : plainTypes[shape.kind];
  }
}

/** Prints the type of a shape in the codec, and adds the imports that it needs. */
export function codecType(shape: Shape, file: CodecFile): string {
  const ownType = (name: string) => `wire.OwnValue<typeof ${file.customFunction(name)}>`;
  return shapeText(shape, { use: (name) => file.type(name), ownType });
}

/** The same for the values of a step. */
export function typeText(step: Step, { file, family }: Context): string {
  return codecType(file.shapes.of(step, family), file);
}

/** Whether a program sees a bigint. */
export function isBigint(step: Step, version: VersionModel): boolean {
  const base = baseOf(step, version);
  return base.kind === "number" && base.value === "bigint";
}

/** The expression for the count of a list or map. Null has none. */
export function countText(list: string, step: ListStep): string {
  const present = nullOf(step) === undefined ? list : `(${list} ?? [])`;
  return step.key === undefined ? `${present}.length` : `Object.keys(${present}).length`;
}

const plainTypes = {
  ...{ bool: "boolean", float: "number", offset: "number", length: "number", bytes: "Uint8Array" },
  ...{ text: "string", uuid: "string", ipv4: "string", ipv6: "string" },
  unknownCase: "{ readonly type?: never; readonly unknown: number; readonly bytes: Uint8Array }",
};
