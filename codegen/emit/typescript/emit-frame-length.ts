import type { Family, Model } from "../../model/model.ts";
import { stepSearch } from "../../model/step-search.ts";
import { headerOf } from "../../plan/frame-header.ts";
import { type LengthField, lengthField, lengthFields } from "../../plan/frame-length.ts";
import { isVersioned } from "../../plan/frame-parts.ts";
import { type CodecFile, throwIf } from "./codec-file.ts";
import { readVarint } from "./emit-varints.ts";
import { numberRead, numberSize } from "./number-functions.ts";
import { printDecoder } from "./print-decoder.ts";

/**
 * Emits functions that say how long the frame at the start of some bytes is, for streams: one function for all families if
 * their frames begin alike, else one for each family whose frame length can be determined.
 */
export function emitFrameLengths(file: CodecFile): void {
  for (const { family, place } of lengthFields(file.model))
    emitFrameLength(file, family === undefined ? "frameLength" : `frameLengthOf${family.typeName}`, place);
  for (const family of file.model.all.families) if (decodesInPlace(file.model, family)) emitDecodeAt(file, family);
}

/**
 * Whether a family has `decodeClientMessageAt`. It reads one layout, so a version rules it out. So do padding, functions
 * and magic, which count from the start of the bytes.
 */
export function decodesInPlace(model: Model, family: Family): boolean {
  const hasLength = lengthField(model, family) !== undefined;
  return hasLength && headerOf(model).size === 0 && !isVersioned(model) && !countsFromStart(family.frame, model.all);
}

const countsFromStart = stepSearch(({ kind }) => kind === "padding" || kind === "function");

function emitDecodeAt(file: CodecFile, { name, typeName }: Family): void {
  const type = file.type(file.narrowed.exact(typeName));
  file.function(`decode${typeName}At`, () => ({
    isExported: true,
    doc: [
      `Like \`decode${typeName}\` for the frame from \`start\` to \`end\`, without the cost of a view. Readers of streams use it.`,
    ],
    parameters: ["bytes: Uint8Array", "start: number", "end: number"],
    returns: type,
    body: (writer) => {
      const [entry = ""] = Object.values(file.plan.entries[name] ?? {});
      writer
        .write("try ")
        .inlineBlock(() =>
          writer.writeLine(
            `return ${printDecoder(file, entry)}(bytes, start, end)${type === typeName ? "" : ` as ${type}`};`,
          ),
        )
        .write(" catch")
        .block(() => {
          writer.writeLine("// The offsets of errors count from the start of the frame.");
          writer.writeLine(`return decode${typeName}(bytes.subarray(start, end));`);
        });
    },
  }));
}

function emitFrameLength(file: CodecFile, name: string, { name: field, offset, number, scale }: LengthField): void {
  const path = JSON.stringify(`frame.${field}`);
  const { times, more } = scale;
  file.function(name, () => ({
    isExported: true,
    doc: [
      "The size of the frame at the start of `bytes`, which can be a piece of a stream. `undefined` if more bytes are needed to tell.",
      "Throws WireError if no frame can have this length.",
      "It checks neither constants nor `maxSize`. For bytes from a peer, use the readers in `stream.ts`, which do.",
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
        writer.writeLine(`const length = ${readVarint(file, number, at, "bytes.length", path)};`);
        content = `wire.afterV(bytes, ${at})`;
        const refuse = (condition: string, reason: string) =>
          throwIf(writer, condition, `wire.outOfRange(${path}, ${at}, length, "${reason}")`);
        const { bytesMax, isShortest } = number;
        if (bytesMax !== undefined)
          refuse(`${content} > ${offset + bytesMax}`, `which takes more than ${bytesMax} bytes`);
        if (isShortest)
          refuse(`${content} > ${offset + 1} && bytes[${content} - 1] === 0`, "which is not in its shortest form");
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
