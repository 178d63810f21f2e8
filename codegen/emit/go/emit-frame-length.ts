import { type LengthField, lengthFields } from "../../plan/frame-length.ts";
import type { CodecFile } from "./codec-file.ts";
import { quoted } from "./go-text.ts";
import { emitScaled, lengthText, readText } from "./numbers.ts";

/** Emits functions that say how long the frame at the start of some bytes is, for streams. */
export function emitFrameLengths(file: CodecFile): void {
  for (const { family, place } of lengthFields(file.model))
    emitFrameLength(file, `FrameLength${family === undefined ? "" : `Of${file.names.type(family.typeName)}`}`, place);
}

function emitFrameLength(file: CodecFile, name: string, { name: field, offset, number, scale }: LengthField): void {
  const path = quoted(`frame.${field}`);
  file.function(name, () => ({
    doc: [
      `${name} returns how many bytes the frame has that begins the data, which can be a piece of a stream. It returns 0 while too few bytes are there to say, and a [*WireError] if no frame can have this length.`,
    ],
    parameters: "data []byte",
    returns: "(int, error)",
    body: (writer) => {
      const start = offset + number.bits / 8;
      if (number.coding === "fixed") {
        writer.block(`if len(data) < ${start}`, () => writer.line("return 0, nil"));
        const [text, type] = readText(number, { first: `data[${offset}]`, rest: `data[${offset}:]` });
        writer.line(`length := ${lengthText(text, type)}`);
      } else {
        writer.block(`if !hasV(data, ${offset}, ${Math.ceil(number.bits / 7)})`, () => writer.line("return 0, nil"));
        const isZigzag = number.coding === "zigzag";
        writer.line(
          `number, start, err := read${isZigzag ? "Z" : "V"}(data, ${offset}, len(data), ${number.bits}, ${path})`,
        );
        writer.block("if err != nil", () => writer.line("return 0, err"));
        writer.line(`length := ${lengthText("number", isZigzag ? "int64" : "uint64")}`);
      }
      emitScaled(writer, "length", scale);
      if (number.isSigned || scale.more > 0)
        writer.block("if length < 0", () =>
          writer.line(`return 0, badLength(${path}, ${offset}, length, "the smallest is 0")`),
        );
      writer.line(`return ${number.coding === "fixed" ? start : "start"} + int(length), nil`);
    },
  }));
}
