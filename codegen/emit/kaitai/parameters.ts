import { stepsWithin } from "../../model/bit-layout.ts";
import { baseOf } from "../../model/measure.ts";
import type { NamedType, OuterPart } from "../../model/model.ts";
import { KnownNumbers } from "./known-numbers.ts";
import type { KsyType } from "./ksy.ts";
import type { KsyFile } from "./ksy-file.ts";
import { fieldId } from "./names.ts";
import { isNarrow } from "./switches.ts";

/** The parameters of a named type: the outer fields that the type uses. `structType` gives the type of such a struct. */
export function parametersOf(
  { version }: KsyFile,
  { outer = [], depth, doc }: NamedType,
  structType: (part: OuterPart) => string,
): { readonly head: Pick<KsyType, "doc" | "params">; readonly known: KnownNumbers } {
  const known = KnownNumbers.apart();
  const params = outer.map((part) => {
    const base = baseOf(part.step, version);
    const id = fieldId(part.name);
    // Callers pass flags, enums and varints as plain numbers.
    const number = { ...plainNumber, bits: isNarrow(base) ? 31 : 64 };
    known.add(part.name, { id, step: base.kind === "number" ? number : base, isNamed: false });
    if (base.kind !== "number") return { id, type: base.kind === "bytes" ? "str" : structType(part) };
    return { id, type: isNarrow(base) ? "s4" : "s8" };
  });
  const limit =
    depth === undefined
      ? ""
      : `\n\nAt most ${depth} of these are inside one another, which Kaitai Struct does not check.`;
  return { head: { doc: doc + limit, ...(params.length === 0 ? {} : { params }) }, known };
}

/** `(revision, _parent.columns)` after the name of a type; empty if it has no parameters. */
export function argumentsOf({ version }: KsyFile, type: NamedType | undefined, known: KnownNumbers): string {
  if (type?.outer === undefined) return "";
  const listedFor = (name: string) =>
    stepsWithin(type.step, version).flatMap((step) => {
      if (!("by" in step) || step.by.kind !== "part" || step.by.part !== name) return [];
      return step.kind === "choice" ? step.cases.flatMap(({ is }) => is) : "is" in step.by ? (step.by.is ?? []) : [];
    });
  const values = type.outer.map(({ name, step }) => {
    const value = known.argument(name, listedFor(name));
    return isNarrow(baseOf(step, version)) ? `${value}.as<s4>` : value;
  });
  return `(${values.join(", ")})`;
}

const plainNumber = {
  kind: "number",
  coding: "fixed",
  isSigned: true,
  order: "big",
  value: "number",
} as const;
