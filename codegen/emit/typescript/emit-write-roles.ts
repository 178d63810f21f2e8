import type { CodeBlockWriter } from "ts-morph";
import { baseOf } from "../../model/measure.ts";
import { bytesOf, numberOf } from "../../plan/constants.ts";
import type { WriteOperationOf } from "../../plan/encoder-operations.ts";
import { scalarSize, type WireValue } from "../../plan/fields.ts";
import type { SchemaValue } from "../../schema/document.ts";
import { after, type Position, positionText } from "../arithmetic-text.ts";
import type { Context } from "./codec-file.ts";
import { magicPieces } from "./constant-bytes.ts";
import type { ValueWriter } from "./emit-write-value.ts";
import { setFunction, wireFunction } from "./number-functions.ts";
import { literalOf } from "./schema-literals.ts";

/** Emits code that writes what is always the same. */
export function emitConstantWrite(
  writer: CodeBlockWriter,
  { version }: Context,
  values: ValueWriter,
  value: WireValue,
  constant: SchemaValue,
): void {
  const base = baseOf(value.step, version);
  const start = values.position;
  const size = scalarSize(base, version);
  const isText = base.kind === "bytes" && (base.form === "bytes" || base.form === "utf8");
  if (size === undefined || (base.kind !== "number" && !isText)) {
    values.value(value, literalOf(constant, value.step, version));
    return;
  }
  if (base.kind === "number") {
    const number = numberOf(constant, value.step, version);
    const at = positionText(start);
    if (base.value === "bigint")
      writer.writeLine(`${wireFunction("write", base)}(target, ${at}, ${number}n, ${value.path});`);
    else writer.writeLine(`${setFunction(base)}(target, ${at}, ${number});`);
  } else if (base.kind === "bytes") {
    const bytes = new Uint8Array(size).fill(base.fill ?? 0);
    bytes.set(bytesOf(constant));
    for (const piece of magicPieces(bytes)) {
      writer.writeLine(`wire.setU${piece.bits}(target, ${positionText(after(start, piece.at))}, ${piece.value});`);
    }
  }
  values.goTo(after(start, size));
}

/** Emits code that writes a checksum. `end` is where the fields end. */
export function emitChecksum(
  writer: CodeBlockWriter,
  { file, version }: Context,
  { value, step, function: name, from, isToEnd }: WriteOperationOf<"setChecksum">,
  startOf: (field: string) => Position,
  end: string,
): void {
  const start = startOf(value.name);
  const size = scalarSize(step, version) ?? 0;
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
