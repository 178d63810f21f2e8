import { baseOf, fixedBits } from "../../model/measure.ts";
import type { Family, Model, NumberStep, Part, Scale, VersionModel } from "../../model/model.ts";
import { type CodecFile, throwIf } from "./codec-file.ts";
import { readSpread } from "./emit-spread.ts";
import { headerOf } from "./frame-header.ts";
import { messagesIn } from "./frame-parts.ts";
import { frameOwner } from "./framed-messages.ts";
import { numberRead, numberSize } from "./number-functions.ts";
import { isThere } from "./wire-value.ts";

/** Where frames have the length of all that follows. */
export interface LengthPlace {
  readonly name: string;
  /** The bytes before the number. */
  readonly offset: number;
  readonly number: NumberStep;
  readonly scale: Scale;
}

/**
 * Emits functions that say how long the frame at the start of some bytes is, for streams: one for all families if their frames begin alike,
 * else one for each that can say it.
 */
export function emitFrameLengths(file: CodecFile): void {
  for (const { family, place } of lengthPlaces(file.model))
    emitFrameLength(file, family === undefined ? "frameLength" : `frameLengthOf${family.typeName}`, place);
}

/** Where frames have their length: one place without a family if the frames of all begin alike, else one for each that has it. */
export function lengthPlaces(
  model: Model,
): readonly { readonly family: Family | undefined; readonly place: LengthPlace }[] {
  const places = model.all.families.map((family) => ({ family, place: lengthPlace(model, family) }));
  const found = places.flatMap(({ family, place }) => (place === undefined ? [] : [{ family, place }]));
  const [first] = found;
  const isSame = found.every(({ place }) => JSON.stringify(place) === JSON.stringify(first?.place));
  return first !== undefined && isSame && found.length === places.length
    ? [{ family: undefined, place: first.place }]
    : found;
}

function emitFrameLength(file: CodecFile, name: string, { name: field, offset, number, scale }: LengthPlace): void {
  const path = JSON.stringify(`frame.${field}`);
  const { times, more } = scale;
  file.function(name, () => ({
    isExported: true,
    doc: [
      "How many bytes the frame has that begins `bytes`, which can be a piece of a stream. `undefined` while too few bytes are there to say.",
      "Throws WireError if no frame can have this length.",
    ],
    parameters: ["bytes: Uint8Array"],
    returns: "number | undefined",
    body: (writer) => {
      const at = String(offset);
      let content = String(offset + numberSize(number));
      if (number.coding === "fixed") {
        writer.writeLine(`if (bytes.length < ${content}) return undefined;`);
        writer.writeLine(`const length = ${numberRead(number, at, path)};`);
      } else {
        writer.writeLine(`if (!wire.hasV(bytes, ${at}, ${Math.ceil(number.bits / 7)})) return undefined;`);
        writer.writeLine(`const length = ${readSpread(file, number, at, "bytes.length", path)};`);
        content = `wire.afterV(bytes, ${at})`;
      }
      const count = times === 1 ? "length" : `length * ${times}`;
      if (number.isSigned || more > 0) {
        const error = `wire.lengthOutOfRange(${path}, ${at}, ${count}${more === 0 ? "" : ` - ${more}`}, "the smallest is 0")`;
        throwIf(writer, `${count} < ${more}`, error);
      }
      const before = number.coding === "fixed" ? offset + numberSize(number) - more : undefined;
      if (before === undefined) writer.writeLine(`return ${content} + ${count}${more === 0 ? "" : ` - ${more}`};`);
      else writer.writeLine(`return ${before === 0 ? "" : `${before} + `}${count};`);
    },
  }));
}

/** The place that all messages of a family have in common, in every version. */
function lengthPlace(model: Model, family: Family): LengthPlace | undefined {
  const places = model.versions.flatMap((version) =>
    messagesIn(version, family).map(({ type }) => {
      const { parts } = frameOwner(version, family, type.name, "");
      return placeIn(parts, version, headerOf({ model }).size);
    }),
  );
  const [first] = places;
  return places.every((place) => JSON.stringify(place) === JSON.stringify(first)) ? first : undefined;
}

function placeIn(parts: readonly Part[], version: VersionModel, start: number): LengthPlace | undefined {
  let bits = start * 8;
  for (const { name = "", role, step } of parts.filter(isThere)) {
    const base = baseOf(step, version);
    if (role?.kind === "length" && base.kind === "number") {
      const { notation: _, checks: __, ...number } = base;
      return base.longer === undefined ? { name, offset: bits / 8, number, scale: role.scale } : undefined;
    }
    const size = fixedBits(step, version);
    if (size === undefined) return undefined;
    bits += size;
  }
  return undefined;
}
