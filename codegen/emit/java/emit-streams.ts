import { defaultMaxSize } from "../../model/max-size.ts";
import type { Family, Line } from "../../model/model.ts";
import { frameEnd } from "../../stream/frame-ends.ts";
import type { Instruction } from "../../stream/instructions.ts";
import { type Codec, stepsText } from "./codec.ts";
import type { JavaWriter } from "./java-text.ts";
import { typeName } from "./names.ts";

/** Writes the methods of a family's interface for streams, if its frames have an end. `result` is the type that `decode` returns. */
export function writeStreamMethods(writer: JavaWriter, codec: Codec, family: Family, result: string): void {
  const end = frameEnd(codec.model, family);
  if ("reason" in end) return;
  const { line, instructions, isOpening = false } = end;
  const maxSize = Math.min(end.maxSize ?? defaultMaxSize, arrayLengthMax);
  const cutter = line === undefined ? finderText(codec, instructions) : lineText(codec, line);
  writer.member(`Returns a decoder for one stream, which accepts frames of up to ${maxSize} bytes.`);
  writer.block(`static StreamDecoder<${result}> decoder()`, () =>
    writer.list("return new StreamDecoder<>(", [cutter, `${typeName(family.typeName)}::decode`, `${maxSize}`], ");"),
  );
  writer.member(
    "Returns a decoder that shares its bytes with another one, for a stream with frames of several families. It begins with the same size limit.",
    isOpening
      ? "If the next bytes are not a frame of this family, it throws and leaves them to the other decoder."
      : "",
  );
  writer.block(`static StreamDecoder<${result}> decoder(StreamDecoder<?> source)`, () =>
    writer.line(`return new StreamDecoder<>(decoder(), source, ${isOpening});`),
  );
  if (line === undefined) return;
  writer.member("Returns the bytes that carry a frame on the line, or throws {@link WireException} if it cannot.");
  writer.block("static byte[] toLine(byte[] frame)", () => writer.line(`return ${cutter}.carry(frame);`));
}

function lineText(codec: Codec, line: Line): string {
  const delimiter = line.kind === "delimiter" ? line.bytes : [{ slip: 0xc0, hdlc: 0x7e, cobs: 0 }[line.kind]];
  const escaped = line.kind === "hdlc" ? line.escaped : [];
  return `new WireLine(WireLine.Kind.${line.kind.toUpperCase()}, ${codec.bytes(delimiter)}, ${codec.bytes(escaped)})`;
}

function finderText(codec: Codec, instructions: readonly Instruction[]): string {
  const lines = instructions.map((instruction) => {
    const operands = operandsOf(instruction);
    const numbers = operands.filter((operand) => typeof operand !== "string").map(Number);
    const texts = operands.filter((operand) => typeof operand === "string");
    return [[instruction.op, ...numbers].join(" "), ...texts.map((text) => text.replaceAll(/\s/g, " "))].join("\t");
  });
  return `new WireFinder(${codec.constant("STEPS", "WireStep[]", stepsText(lines))})`;
}

/** The operands in the order in which `WireFinder` reads them. */
function operandsOf(step: Instruction): readonly (number | boolean | string)[] {
  switch (step.op) {
    case "read":
      return [step.bits, step.isSigned, step.order];
    case "varint":
      return [step.size, step.isSigned, step.path];
    case "expect":
      return [...step.bytes, step.code, step.path];
    case "match":
      return [step.isPrefix, ...step.texts.flatMap((bytes) => [bytes.length, ...bytes])];
    case "scale":
      return [step.times, step.more, step.path];
    case "refuse":
      return [step.code, step.path, step.problem];
    case "branch":
      return [step.target, ...step.ranges.flat()];
    case "repeat":
      return [step.size, step.target];
    default:
      // The others have at most one operand.
      return Object.values(step).filter((value) => typeof value === "number");
  }
}

const arrayLengthMax = 2 ** 31 - 9;
