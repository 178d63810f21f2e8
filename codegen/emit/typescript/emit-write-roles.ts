import type CodeBlockWriter from "code-block-writer";
import type { WriteOperationOf } from "../../plan/encoder-operations.ts";
import { isVarint } from "../../plan/numbers.ts";
import { after, type Position, positionText } from "../arithmetic-text.ts";
import type { Context } from "./codec-file.ts";
import { magicPieces } from "./constant-bytes.ts";
import type { ValueWriter } from "./emit-write-value.ts";
import { setBytes, wireFunction } from "./number-functions.ts";
import { literalText } from "./schema-literals.ts";

/** Emits code that writes a constant. */
export function emitConstantWrite(
  writer: CodeBlockWriter,
  { file, bitOrder }: Context,
  values: ValueWriter,
  { value, constant, wire }: WriteOperationOf<"constant">,
): void {
  const start = values.position;
  if (wire?.kind === "bytes") {
    values.wholeBytes(value.name, (aligned) => {
      for (const piece of magicPieces(wire.bytes))
        writer.writeLine(setBytes(piece, positionText(after(aligned.position, piece.at)), piece.value));
      aligned.skip(wire.bytes.length);
    });
  } else if (wire?.kind === "number" && bitOrder !== undefined)
    values.number(wire.step, `${wire.number}${typeof wire.number === "bigint" ? "n" : ""}`);
  else if (wire?.kind === "number" && !isVarint(wire.step)) {
    const [{ step, number }, at] = [wire, positionText(start)];
    if (step.value === "bigint")
      writer.writeLine(`${wireFunction("write", step)}(target, ${at}, ${number}n, ${value.path});`);
    else writer.writeLine(setBytes(step, at, number));
    values.skip(step.bits / 8);
  } else values.value(value, literalText(file.literal(constant, value.step)));
}

/** Emits code that writes a checksum. `end` is where the fields end. */
export function emitChecksum(
  writer: CodeBlockWriter,
  { file }: Context,
  { value, step, size, function: name, from, isToEnd }: WriteOperationOf<"setChecksum">,
  startOf: (field: string) => Position,
  end: string,
): void {
  const start = startOf(value.name);
  const at = positionText(start);
  const where = `${value.path}, ${at}`;
  const range = [positionText(from === undefined ? after(start, size) : startOf(from)), isToEnd ? end : at];
  if (from !== undefined && isToEnd)
    writer.writeLine(`target.bytes.fill(0, ${at}, ${positionText(after(start, size))});`);
  const sum = `wire.sumOf(${file.checksum(name)}, target.bytes, ${range.join(", ")}, ${where})`;
  if (step.kind === "number") {
    const number = `wire.${step.value === "bigint" ? "sumBigint" : "sumNumber"}(${sum}, ${where})`;
    writer.writeLine(`${wireFunction("write", step)}(target, ${at}, ${number}, ${value.path});`);
  } else writer.writeLine(`wire.writeFixedBytes(target, ${at}, wire.sumBytes(${sum}, ${where}), ${size}, ${where});`);
}
