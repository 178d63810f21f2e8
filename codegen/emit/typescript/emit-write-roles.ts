import type { CodeBlockWriter } from "ts-morph";
import { baseOf } from "../../model/measure.ts";
import { bytesOf, numberOf } from "../../plan/constants.ts";
import { scalarSize, type WireValue } from "../../plan/fields.ts";
import type { SchemaValue } from "../../schema/document.ts";
import { after, positionText } from "../arithmetic-text.ts";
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
  const start = values.place;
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

/** Emits code that writes a checksum at `at`. `range` has the start and the end of the bytes that it covers. */
export function emitSum(
  writer: CodeBlockWriter,
  { file, version }: Context,
  value: WireValue,
  name: string,
  at: string,
  range: string,
): void {
  const base = baseOf(value.step, version);
  const place = `${value.path}, ${at}`;
  const sum = `wire.sumOf(${file.checksum(name)}, target.bytes, ${range}, ${place})`;
  if (base.kind === "number") {
    const convert = base.value === "bigint" ? "sumBigint" : "sumNumber";
    writer.writeLine(
      `${wireFunction("write", base)}(target, ${at}, wire.${convert}(${sum}, ${place}), ${value.path});`,
    );
  } else {
    const size = scalarSize(base, version);
    writer.writeLine(`wire.writeFixedBytes(target, ${at}, wire.sumBytes(${sum}, ${place}), ${size}, ${place});`);
  }
}
