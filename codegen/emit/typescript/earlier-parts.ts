import type { Values } from "../../model/conditions.ts";
import { baseOf } from "../../model/measure.ts";
import type { Decider, Plain, Presence, Step } from "../../model/model.ts";
import { pascalCase } from "../../model/naming.ts";
import { bytesFollow, type Inherited, Nesting } from "../../plan/inherited.ts";
import { enumNameOf } from "../../plan/type-names.ts";
import { amongText, anyText, typeScriptOperators } from "../among-text.ts";
import { depthText } from "../arithmetic-text.ts";
import type { Context } from "./codec-file.ts";
import { numberOfEnumName } from "./emit-enums.ts";
import { typeText } from "./value-type.ts";
import { writtenField } from "./written-values.ts";

/** The expressions by which generated code refers to an earlier part. */
export interface EarlierPart {
  /** The expression for its value. */
  readonly value: string;
  /** The variable with the number of an enum, if there is one. */
  readonly number?: string | undefined;
}

/** What the code knows about the place of a value: the earlier parts by name, and how deep it is. */
export interface Place {
  readonly earlier: Map<string, EarlierPart>;
  readonly nesting: Nesting<string>;
}

/** The place at the start of a function. */
export function placeOf({ fields, depths }: Inherited): Place {
  return {
    earlier: new Map([...fields.keys()].map((name) => [name, { value: outerName(name) }])),
    nesting: new Nesting(depths.map((type) => [type, depthName(type)])),
  };
}

/** The parameters for what a function inherits, as `name: Type`. */
export function inheritedParameters({ fields, depths }: Inherited, context: Context): readonly string[] {
  return [
    ...[...fields].map(([name, step]) => `${outerName(name)}: ${typeText(step, context)}`),
    ...depths.map((type) => `${depthName(type)}: number`),
  ];
}

export function inheritedNames({ fields, depths }: Inherited): readonly string[] {
  return [...[...fields.keys()].map(outerName), ...depths.map(depthName)];
}

/** The arguments for them, each after a comma. */
export function inheritedArguments({ fields, depths }: Inherited, place: Place): string {
  const values = [...fields.keys()].map((name) => earlierIn(place, name).value);
  return [...values, ...depths.map((type) => depthText(place.nesting.depthOf(type)))].map((one) => `, ${one}`).join("");
}

export function earlierIn({ earlier }: Place, name: string): EarlierPart {
  const found = earlier.get(name) ?? (name === bytesFollow ? { value: "false" } : undefined);
  if (found === undefined) throw new Error(`the field ${name} is used before it is written`);
  return found;
}

/** The condition that bytes follow a value: those that come next in its function, or with `isOpen` those after the function's value. */
export function followedText(place: Place, own: readonly string[], isOpen = true): string {
  return anyText([...own, ...(isOpen ? [earlierIn(place, bytesFollow).value] : [])], "||", ["false", "true"]);
}

/** Emits a value after which bytes follow under a condition. */
export function followedIf(place: Place, condition: string, emit: () => void): void {
  const outer = earlierIn(place, bytesFollow);
  place.earlier.set(bytesFollow, { value: condition });
  emit();
  place.earlier.set(bytesFollow, outer);
}

/**
 * The value that selects a case or controls a condition, in the form in which it is compared with the schema's numbers and
 * texts.
 */
export interface Deciding {
  readonly text: string;
  readonly isFlag: boolean;
}

/** `step` is the type of the earlier part. */
export function decidingText({ file, version }: Context, by: Decider, earlier: EarlierPart, step: Step): Deciding {
  const type = by.decider ?? step;
  let [value, shape] = [earlier.value, file.shapes.of(step)];
  for (const name of by.path ?? []) {
    value = writtenField(file, version, `${value}.${name}`, shape, name);
    shape = file.shapes.field(shape, name);
  }
  const [base, enumName] = [baseOf(type, version), enumNameOf(type, version)];
  const text = earlier.number ?? (enumName === undefined ? value : `${numberOfEnumName(file, enumName)}(${value})`);
  return { text, isFlag: base.kind === "number" && base.value === "boolean" };
}

/** The condition on an earlier part under which a value is present. */
export function isMet(by: Extract<Presence, { readonly kind: "part" }>, { text, isFlag }: Deciding): string {
  const { is, ranges, isNot } = by;
  if (ranges !== undefined) return amongText(text, by, typeScriptOperators);
  if (is === undefined) return isFlag ? text : `${text} !== 0`;
  const conditions = is.map((plain) => `${text} ${isNot ? "!==" : "==="} ${plainText(plain, isFlag)}`);
  return conditions.join(isNot ? " && " : " || ");
}

/** A number or text of the schema as code compares it. */
function plainText(plain: Plain, isFlag: boolean): string {
  return isFlag ? String(plain !== 0) : JSON.stringify(plain);
}

/** Widens the literal type of a message's tag, because the compiler refuses to compare it with the tag of another message. */
export function widenedTag(text: string, isNumber: boolean): string {
  return `(${text} as ${isNumber ? "number" : "string"})`;
}

/**
 * The subject of a `switch`. Without the cast the compiler would refuse a case that an enclosing condition excludes. If the
 * default throws, it would also narrow the subject to the listed cases, and refuse a later comparison with another value.
 */
export function unnarrowed(text: string, cases: readonly Values[], kind?: "boolean" | "bigint"): string {
  const isText = cases.some(({ is }) => typeof is?.[0] === "string");
  return `(${text} as ${kind ?? (isText ? "string" : "number")})`;
}

export function outerName(field: string): string {
  return `outer${pascalCase(field)}`;
}

export function depthName(type: string): string {
  return `depthOf${type}`;
}
