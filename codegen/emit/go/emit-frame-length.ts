import { type LengthField, lengthFields } from "../../plan/frame-length.ts";
import { boundedScale } from "../../plan/numbers.ts";
import type { CodecFile } from "./codec-file.ts";
import { quoted } from "./go-text.ts";
import { lengthText, readText } from "./numbers.ts";

/** Emits functions that say how long the frame at the start of some bytes is, for streams. */
export function emitFrameLengths(file: CodecFile): void {
  for (const { family, place } of lengthFields(file.model))
    emitFrameLength(file, `FrameLength${family === undefined ? "" : `Of${file.names.type(family.typeName)}`}`, place);
}

function emitFrameLength(file: CodecFile, name: string, { name: field, offset, number, scale }: LengthField): void {
  const path = quoted(`frame.${field}`);
  const bounded = boundedScale(number, scale);
  file.function(name, () => ({
    doc: [
      `${name} returns the size of the frame at the start of the data, which can be a piece of a stream. It returns 0 if more bytes are needed to tell, and a [*WireError] if no frame can have this length, or if it does not fit an int. It checks neither constants nor a limit. For bytes from a peer, use the decoders of streams, which do.`,
    ],
    parameters: "data []byte",
    returns: "(int, error)",
    body: (writer) => {
      const start = offset + number.bits / 8;
      if (number.coding === "fixed") {
        writer.block(`if len(data) < ${start}`, () => writer.line("return 0, nil"));
        const [text, type] = readText(number, { first: `data[${offset}]`, rest: `data[${offset}:]` });
        writer.line(`length := ${lengthText(text, type, bounded, true)}`);
      } else {
        writer.block(`if !hasVarintAt(data, ${offset}, ${Math.ceil(number.bits / 7)})`, () =>
          writer.line("return 0, nil"),
        );
        const isZigzag = number.coding === "zigzag";
        writer.line(
          `number, start, err := ${isZigzag ? "zigzag" : "varint"}At(data, ${offset}, len(data), ${number.bits}, ${path})`,
        );
        writer.block("if err != nil", () => writer.line("return 0, err"));
        const refuse = (condition: string, reason: string) =>
          writer.block(`if ${condition}`, () =>
            writer.line(`return 0, outOfRange(${path}, ${offset}, shown(number), "${reason}")`),
          );
        const { bytesMax, isShortest } = number;
        if (bytesMax !== undefined) refuse(`start > ${offset + bytesMax}`, `which takes more than ${bytesMax} bytes`);
        if (isShortest) refuse(`start > ${offset + 1} && data[start-1] == 0`, "which is not in its shortest form");
        writer.line(`length := ${lengthText("number", isZigzag ? "int64" : "uint64", bounded, true)}`);
      }
      if (number.isSigned || scale.more > 0)
        writer.block("if length < 0", () =>
          writer.line(`return 0, lengthOutOfRange(${path}, ${offset}, length, "the smallest is 0")`),
        );
      writer.line(`return frameSizeOf(${number.coding === "fixed" ? start : "start"}, length, ${path}, ${offset})`);
    },
  }));
}
