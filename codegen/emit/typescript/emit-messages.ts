import { type InterfaceDeclarationStructure, StructureKind } from "ts-morph";
import { comment, commentText, describeLifetime, describeTag, wireLine } from "../../model/documentation.ts";
import { isTag } from "../../model/frame.ts";
import { typeNamed } from "../../model/measure.ts";
import type { ChoiceStep, Model, VersionModel } from "../../model/model.ts";
import { camelCase } from "../../model/naming.ts";
import { isRecursive } from "../../model/recursion.ts";
import {
  type Declaration,
  type EnumDeclaration,
  type RecordDeclaration,
  shapesIn,
  shapesOf,
  type UnionDeclaration,
  type Variant,
} from "../../plan/shapes.ts";
import { tagOf } from "../../plan/tags.ts";
import { usesFunctions } from "../../plan/uses-functions.ts";
import type { GenerateOptions } from "../generated-file.ts";
import { partWireLine, wireParts } from "../wire-docs.ts";
import { functionsModule } from "./functions-module.ts";
import { type NarrowedTypes, narrowedTypes } from "./narrowed-types.ts";
import { printStructures, type Statement } from "./structures.ts";
import { shapeText } from "./value-type.ts";

/** Emits the text of `messages.ts`: readonly types for everything in the schema, with its docs. */
export function emitMessages(model: Model, options: GenerateOptions): string {
  const { all } = model;
  const statements = shapesOf(all).typesFirst.flatMap((one) => statementsOf(one, all));
  const narrowed = narrowedTypes(model, options);
  const declared = statements.map((statement) => withCases(statement, narrowed, all));
  return printStructures([...imports(model, options), ...declared, ...narrowed.statements], options);
}

/** Gives an interface the parameter by which its exact type narrows some fields, and makes those with a default optional. */
function withCases(statement: Statement, narrowed: NarrowedTypes, all: VersionModel): Statement {
  if (typeof statement !== "object" || statement.kind !== StructureKind.Interface) return statement;
  const { name, properties = [] } = statement;
  const { fields } = shapesOf(all).declared("record", { kind: "record", name });
  const optional = new Set(fields.filter((field) => narrowed.mayBeLeftOut(field)).map((field) => field.name));
  return {
    ...statement,
    typeParameters: narrowed.parameters(name),
    properties: properties.map((one) => {
      const type = narrowed.property(name, one.name, String(one.type));
      return optional.has(one.name)
        ? { ...one, hasQuestionToken: true, type: `${type} | undefined` }
        : { ...one, type };
    }),
  };
}

/** What the values of the schema's custom functions need. */
function imports(model: Model, options: GenerateOptions): readonly string[] {
  const { all } = model;
  const steps = [...all.types.map(({ step }) => step), ...all.families.map(({ frame }) => frame)];
  if (!steps.some((step) => usesFunctions(step, all))) return [];
  return [
    `import type { OwnValue } from ${JSON.stringify(options.wireImport)};`,
    `import type * as functions from ${JSON.stringify(functionsModule(model, options))};`,
  ];
}

function statementsOf(one: Declaration, all: VersionModel): Statement[] {
  if (one.kind === "enum") return enumStatements(one);
  if (one.kind === "union") return unionStatements(one, all);
  if (one.kind === "record") return [recordInterface(one)];
  const docs = commentText(one.doc, wireLine(...wireParts(one.type.step, one.type.unit)));
  return [typeStatement(one.name, [shapeText(one.of, { isRecursive: isRecursive(one.name, all) })], docs)];
}

function enumStatements({ name, doc, step }: EnumDeclaration): string[] {
  const { names = [], keepsUnknown, notation } = step;
  const unknown = keepsUnknown ? ["{ readonly unknown: number }"] : [];
  const values = names.map((value) => {
    return `- \`${value.name}\`: ${value.doc} ${wireLine(describeTag(value.number), describeLifetime(value))}`;
  });
  const docs = commentText(doc, "", ...values, "", wireLine(notation));
  const key = keepsUnknown ? `Extract<${name}, string>` : name;
  const tags = [
    `\n${commentText(`The number on the wire of each ${name}.`)}`,
    `export const ${camelCase(name)}Tags: Readonly<Record<${key}, number>> = {`,
    ...names.map((value) => `  ${value.name}: ${value.number},`),
    "};",
  ];
  return [
    typeStatement(name, [...names.map((value) => JSON.stringify(value.name)), ...unknown], docs),
    tags.join("\n"),
  ];
}

function unionStatements(union: UnionDeclaration, all: VersionModel): Statement[] {
  const { name, doc, family, variants } = union;
  const members = shapesIn(union).map((shape) => shapeText(shape));
  const cases = variants.map((variant) => recordInterface(variant.record, variant));
  if (family !== undefined)
    return [...cases, typeStatement(name, members, commentText(`Every message of the family \`${family.name}\`.`))];
  const { notation } = tagOf(typeNamed(name, all).step as ChoiceStep);
  return [
    typeStatement(name, members, commentText(doc, wireLine(`${notation} tag, then the fields of the case`))),
    ...cases,
  ];
}

/** The interface of a struct. That of a message or of a union's case is identified by `type`. */
function recordInterface(record: RecordDeclaration, variant?: Variant): InterfaceDeclarationStructure {
  const { doc, lifetime, fields, tags = [] } = record;
  const properties = fields.map(({ name, shape, part }) => {
    const listed = isTag(part) ? tags.map((plain) => JSON.stringify(plain)).join(" | ") : "";
    const docs = isTag(part) ? comment("The tag of the message.") : comment(part.doc, partWireLine(part, lifetime));
    const hasQuestionToken = shape.kind === "option" && shape.none === "absent";
    return { name, isReadonly: true, hasQuestionToken, type: listed || shapeText(shape), docs };
  });
  return {
    kind: StructureKind.Interface,
    isExported: true,
    name: record.name,
    docs: comment(doc, variant && wireLine(...tags.map(describeTag), describeLifetime(lifetime))),
    properties: [
      ...(variant ? [{ name: "type", isReadonly: true, type: JSON.stringify(variant.name) }] : []),
      ...properties,
    ],
  };
}

/** `export type Name = A | B`, with its comment. Several members get one line each. */
function typeStatement(name: string, members: readonly string[], docs: string): string {
  const [only] = members;
  const text = members.length === 1 ? ` ${only}` : members.map((member) => `\n  | ${member}`).join("");
  return `\n${docs}\nexport type ${name} =${text};`;
}
