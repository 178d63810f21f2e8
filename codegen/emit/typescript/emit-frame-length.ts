import { type LengthField, lengthFields } from "../../plan/frame-length.ts";
import { type CodecFile, throwIf } from "./codec-file.ts";
import { readVarint } from "./emit-varints.ts";
import { numberRead, numberSize } from "./number-functions.ts";

/**
 * Emits functions that say how long the frame at the start of some bytes is, for streams: one for all families if their frames begin alike,
 * else one for each that can say it.
 */
export function emitFrameLengths(file: CodecFile): void {
  for (const { family, place } of lengthFields(file.model))
    emitFrameLength(file, family === undefined ? "frameLength" : `frameLengthOf${family.typeName}`, place);
}

function emitFrameLength(file: CodecFile, name: string, { name: field, offset, number, scale }: LengthField): void {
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
