import { sequencesOf } from "../../model/measure.ts";
import type { ChoiceStep, OuterPart } from "../../model/model.ts";
import { snakeCase } from "../../model/naming.ts";
import { KnownNumbers } from "./known-numbers.ts";
import type { KsyAttribute } from "./ksy.ts";
import { type KsyFile, namedKey } from "./ksy-file.ts";
import { UniqueNames, valueId } from "./names.ts";
import { numberType, oneOf } from "./number-types.ts";
import { parametersOf } from "./parameters.ts";
import type { PlacedValue } from "./placed-value.ts";
import { sizeOf } from "./sizes.ts";
import { switchOn } from "./switches.ts";

/** The type of a union: its tag, the length of the case if the schema has one, and the fields of the case. */
export function unionType(
  file: KsyFile,
  { composite }: PlacedValue,
  step: ChoiceStep,
  structType: (part: OuterPart) => string,
): string {
  if (composite === undefined || step.by.kind !== "prefix" || step.by.tag.kind !== "number")
    throw new Error("a union is a named type with a number as its tag");
  const { name } = composite;
  const { tag } = step.by;
  const key = namedKey({ kind: "union", name });
  const unionName = snakeCase(name);
  return file.type(key, `u_${unionName}`, () => {
    const type = numberType(file, tag);
    const { head, known } = parametersOf(file, composite, structType);
    if (step.cases.length === 0) return { ...head, seq: [{ id: "tag", type, valid: oneOf([]) }] };
    const cases = step.cases.flatMap((one) =>
      sequencesOf(one.step).map((sequence) => ({ sequence, tag: one.is[0] ?? 0 })),
    );
    const names = new UniqueNames();
    const ids = cases.map(({ sequence }) => names.take(valueId(sequence.type?.name ?? "")));
    const isSigned = cases.some(({ tag: number }) => Number(number) < 0);
    const tags = isSigned
      ? undefined
      : file.enum(key, `e_${unionName}`, () =>
          Object.fromEntries(
            cases.map(({ sequence, tag: number }, index) => [
              number,
              { id: ids[index] ?? "", doc: sequence.type?.doc ?? "" },
            ]),
          ),
        );
    const bodies = cases.flatMap(({ sequence, tag: number }, index) => {
      const parts = sequence.parts.filter((part) => part.step.kind !== "lacking");
      if (parts.length === 0 || sequence.type === undefined) return [];
      const owner = {
        key: `${key} case ${sequence.type.name}`,
        name: `c_${unionName}_${snakeCase(sequence.type.name)}`,
      };
      const body = file.type(owner.key, owner.name, () => ({
        doc: sequence.type?.doc ?? "",
        seq: file.attributes({ parts, known: known.inner(), owner }),
      }));
      return [[step.keepsUnknown || tags === undefined ? String(number) : `${tags}::${ids[index]}`, body] as const];
    });
    // Targets cannot represent unknown values of an enum.
    const listed =
      tags === undefined
        ? { valid: oneOf(cases.map((one) => one.tag)) }
        : { enum: tags, valid: oneOf(ids.map((id) => `${tags}::${id}`)) };
    const named = step.keepsUnknown ? {} : listed;
    const { sizes, where } =
      step.size === undefined
        ? { sizes: [], where: {} }
        : sizeOf(file, KnownNumbers.apart(), { id: "len_body", extent: step.size, checks: [] });
    const body: KsyAttribute = {
      id: "body",
      ...where,
      ...(step.keepsInvalid && {
        doc: "Decoders keep an invalid case as bytes. Kaitai Struct cannot, and may fail here.",
      }),
      type: switchOn(file, "tag", "enum" in named ? "enum" : tag, bodies),
    };
    return {
      ...head,
      seq: [{ id: "tag", type, ...named }, ...sizes, ...(bodies.length === 0 && step.size === undefined ? [] : [body])],
    };
  });
}
