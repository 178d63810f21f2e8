import { baseOf, fixedBits } from "../model/measure.ts";
import type { Family, Model, NumberStep, Part, Scale, VersionModel } from "../model/model.ts";
import { isInVersion } from "./fields.ts";
import { headerOf } from "./frame-header.ts";
import { messagesIn } from "./frame-parts.ts";
import { framedMessage } from "./framed-messages.ts";

/** The position and type of a frame's `length<L>` field. */
export interface LengthField {
  readonly name: string;
  /** The offset of the field in bytes. */
  readonly offset: number;
  readonly number: NumberStep;
  readonly scale: Scale;
}

/**
 * The length fields of a schema's frames. Returns one entry without a family if all families have the same field, and
 * otherwise one entry for each family that has one.
 */
export function lengthFields(
  model: Model,
): readonly { readonly family: Family | undefined; readonly place: LengthField }[] {
  const places = model.all.families.map((family) => ({ family, place: lengthField(model, family) }));
  const found = places.flatMap(({ family, place }) => (place === undefined ? [] : [{ family, place }]));
  const [first] = found;
  const isSame = found.every(({ place }) => JSON.stringify(place) === JSON.stringify(first?.place));
  return first !== undefined && isSame && found.length === places.length
    ? [{ family: undefined, place: first.place }]
    : found;
}

/** The length field of a family, if it is the same in all messages and versions. */
export function lengthField(model: Model, family: Family): LengthField | undefined {
  const places = model.versions.flatMap((version) =>
    messagesIn(version, family).map(({ type }) => {
      const { parts } = framedMessage(version, family, type.name);
      return lengthFieldIn(parts, version, headerOf(model).size);
    }),
  );
  const [first] = places;
  return places.every((place) => JSON.stringify(place) === JSON.stringify(first)) ? first : undefined;
}

function lengthFieldIn(parts: readonly Part[], version: VersionModel, start: number): LengthField | undefined {
  let bits = start * 8;
  for (const { name = "", role, step } of parts.filter(isInVersion)) {
    const base = baseOf(step, version);
    if (role?.kind === "length" && base.kind === "number") {
      const { notation: _, checks: __, ...number } = base;
      const hasBytes = base.longer === undefined && bits % 8 === 0 && base.bits % 8 === 0;
      return hasBytes ? { name, offset: bits / 8, number, scale: role.scale } : undefined;
    }
    const size = fixedBits(step, version);
    if (size === undefined) return undefined;
    bits += size;
  }
  return undefined;
}
