import { conditionOf, type FieldPath, fieldPathOf, type Listed, valuesOfCases } from "../../model/conditions.ts";
import { bodyOf, frameOf } from "../../model/frame.ts";
import type { ProjectedVersion } from "../projected-version.ts";
import type { FieldProjection, VersionProjection } from "../projection.ts";

/**
 * Whether releases before 0.3.0 may have computed other digests for a version, because they misread it. They split the
 * texts of `when` and `cases` as if the field were a number, gave a trailer that begins inside a byte a fractional
 * size, and left magic and version out of the digest of a family with its own header.
 */
export function wasMisread({ projection, version }: ProjectedVersion): boolean {
  const parts = version.families.flatMap((family) =>
    [...frameOf(family).messages.values()].flatMap((one) => one.parts),
  );
  if (parts.some((part) => bodyOf(part)?.some(({ place }) => place === "tail"))) return true;
  const { magic, version: number, heads } = projection.frame;
  // If the first family has its own header, those releases wrote no magic and version at all, so the family's bytes have
  // really changed.
  if (heads !== undefined && (magic ?? number) !== undefined && heads[version.families[0]?.name ?? ""] === undefined)
    return true;
  const fields = fieldsIn(projection);
  const isText = (type: string): boolean => {
    const named = projection.types[type];
    return named !== undefined && "type" in named ? isText(named.type) : type.includes("string");
  };
  const textNames = new Set(fields.filter(({ type }) => isText(type)).map(({ name }) => name));
  const differs = (decider: FieldPath, listed: Listed | undefined) =>
    textNames.has(decider.path.at(-1) ?? decider.part) &&
    JSON.stringify(listed?.plains) !== JSON.stringify(listed?.texts);
  return fields.some(({ when, by, cases }) => {
    const condition = when === undefined ? undefined : conditionOf(when);
    return (
      (condition && differs(condition, condition.values)) || (by && differs(fieldPathOf(by), valuesOfCases(cases)))
    );
  });
}

function fieldsIn({ frame, messages, types }: VersionProjection): readonly FieldProjection[] {
  const cases = Object.values(types).flatMap((type) => ("union" in type ? Object.values(type.cases) : []));
  return [
    ...[frame.head ?? [], frame.tail ?? [], ...Object.values(frame.heads ?? {})].flat(),
    ...[...Object.values(messages).flatMap((family) => Object.values(family)), ...cases].flatMap(
      ({ fields }) => fields,
    ),
    ...Object.values(types).flatMap((type) => ("struct" in type ? type.struct : [])),
  ];
}
