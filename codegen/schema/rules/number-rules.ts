import { checksumAlgorithm } from "../../model/checksums.ts";
import { integerName, numberStep } from "../../model/integers.ts";
import type { NumberStep } from "../../model/model.ts";
import { type Length, parseFieldType, type TypeExpression, TypeSyntaxError } from "../../model/type-expression.ts";
import { typeText } from "../../model/type-notation.ts";
import { child } from "../schema-source.ts";
import { type Phrase, phrase, terms, typePhrase } from "../vocabulary.ts";
import { type RuleContext, visitType } from "./rule-context.ts";

/** A diagnostic: the message describes the problem, and the hint says what to write instead. */
export type Problem = readonly [message: Phrase, hint: Phrase];

/** P009: an integer that is used as a length, tag, checksum or element has a suitable type. */
export function checkNumbers(context: RuleContext): void {
  for (const site of context.sites) {
    visitType(site.type, (part) => {
      const problem =
        ("length" in part ? lengthProblem(context, part.length, part.kind === "length") : undefined) ??
        contentProblem(context, part);
      if (problem !== undefined) context.reportType("P009", site, part, ...problem);
    });
  }
  for (const [name, definition] of Object.entries(context.document.types)) {
    const report = (key: string, problem: Problem | undefined) => {
      if (problem !== undefined) context.reportValue("P009", `${child("/types", name)}/${key}`, ...problem);
    };
    if ("union" in definition) {
      report(
        "union",
        partOfByte(
          integerNamed(context, definition.union),
          `write two fields: kind: ${definition.union}, and one with by: kind and a struct of integers for each case`,
        ),
      );
      const size = definition.size === undefined ? undefined : parseLength(definition.size);
      if (size !== undefined) report("size", lengthProblem(context, size));
    } else if ("type" in definition && definition.longer !== undefined) {
      for (const one of [definition.type, ...definition.longer]) {
        const integer = integerNamed(context, one);
        report("longer", partOfByte(integer, "read the whole byte by function<name>") ?? tooWide(integer));
      }
    }
  }
}

/** An integer type, with aliases and `null<n, T>` resolved. */
export interface Integer {
  readonly name: string;
  readonly step: NumberStep;
  /** Whether its size depends on its value. */
  readonly varies: boolean;
}

/** The integer that a type stands for; `undefined` for other types. */
export function integerOf(context: RuleContext, type: TypeExpression): Integer | undefined {
  const outer = context.baseOf(type);
  const base = outer?.type.kind === "null" ? context.baseOf(outer.type.content) : outer;
  if (base === undefined || !("name" in base.type) || base.type.kind === "function") return undefined;
  const definition = context.typeNamed(base.type.name);
  const name = definition !== undefined && "enum" in definition ? definition.enum : base.type.name;
  const step = numberStep(integerName(name), { bytes: "big", bits: "big" });
  return step && { name, step, varies: step.coding !== "fixed" || base.longer !== undefined };
}

/** The integer of a length prefix; `undefined` for other lengths. */
export function integerOfLength(context: RuleContext, length: Length): Integer | undefined {
  return integerNamed(context, typeof length === "object" ? length.name : String(length));
}

/** Parses the `size` of a union as a length; `undefined` if it is not a valid one. */
export function parseLength(text: string): Length | undefined {
  try {
    const { type } = parseFieldType(`bytes<${text}>`);
    return type.kind === "bytes" ? type.length : undefined;
  } catch (error) {
    if (error instanceof TypeSyntaxError) return undefined;
    throw error;
  }
}

/**
 * Refuses a bigint type, because codecs count and compare with safe integers. A narrower type has the same bytes for
 * such values.
 */
export function tooWide(integer: Integer | undefined): Problem | undefined {
  if (integer?.step.value !== "bigint") return undefined;
  const { name, step } = integer;
  const narrower = name.replace("64", step.coding === "fixed" ? "53" : "32");
  const hint =
    narrower === name ? "use at most 53 bits" : phrase`write ${typePhrase(narrower)}: its numbers have the same bytes`;
  return [`${name} is a bigint, and lengths, tags and conditions are safe integers`, hint];
}

function integerNamed(context: RuleContext, name: string): Integer | undefined {
  return integerOf(context, { kind: context.aliases.has(name) ? "named" : "simple", name });
}

/** `isField`: it is a `length<L>`, which can share a byte with the fields before it. */
function lengthProblem(context: RuleContext, length: Length, isField = false): Problem | undefined {
  const integer = integerOfLength(context, length);
  if (integer?.varies === true && typeof length === "object" && length.times !== 1)
    return [`${length.name} has no fixed size, so it cannot have a factor`, "give it a fixed size, such as u16"];
  const hint = "give the number a field of its own, and name it: bytes<size> or list<count, T>";
  return (isField ? undefined : partOfByte(integer, hint)) ?? tooWide(integer);
}

function contentProblem(context: RuleContext, type: TypeExpression): Problem | undefined {
  const hint = phrase`put it into a ${terms.struct} whose fields fill whole bytes`;
  switch (type.kind) {
    case "map":
      return partOfByte(integerOf(context, type.value), hint);
    case "sized":
      return partOfByte(integerOf(context, type.content), hint) ?? rangeProblem(context, type.length);
    case "length":
      return rangeProblem(context, type.length);
    case "tag":
      return tooWide(integerOf(context, type.content));
    case "check":
      return checksumProblem(context, type.content, type.function);
    default:
      return undefined;
  }
}

/**
 * Why a length type with a `range` cannot measure a structure; `undefined` if it has no range. Such a range can limit only
 * a string, bytes or a list, because the size of anything else follows from its parts.
 */
function rangeProblem(context: RuleContext, length: Length): Problem | undefined {
  if (typeof length !== "object" || !context.aliases.has(length.name)) return undefined;
  const constraints = context.baseOf({ kind: "named", name: length.name })?.constraints ?? [];
  if (constraints.every(({ range }) => range === undefined)) return undefined;
  return [`the range of ${length.name} cannot limit a structure`, "limit its texts and lists by length and count"];
}

function checksumProblem(context: RuleContext, type: TypeExpression, name: string): Problem | undefined {
  const integer = integerOf(context, type);
  const isFixed = integer === undefined ? context.baseOf(type)?.type.kind === "fixedBytes" : !integer.varies;
  const width = checksumAlgorithm(name)?.width;
  const bits = width && Math.ceil(width / 8) * 8;
  const hint = bits === undefined ? "write an integer such as u16, or bytes[n]" : `write u${bits}`;
  const step = integer?.step;
  const fits = bits === undefined || (step?.bits === bits && !step.isSigned && (bits < 64 || step.value === "bigint"));
  if (step !== undefined && step.bits === width && width !== bits)
    return [
      `a checksum takes whole bytes, and ${typeText(type)} has ${width} bits`,
      `${hint}, whose high bits are then zeros`,
    ];
  return isFixed && fits ? partOfByte(integer, hint) : [`${typeText(type)} cannot hold the checksum ${name}`, hint];
}

function partOfByte(integer: Integer | undefined, hint: Phrase): Problem | undefined {
  if (integer === undefined || integer.step.bits % 8 === 0) return undefined;
  return [`${integer.name} does not fill whole bytes, and only fields can share a byte`, hint];
}
