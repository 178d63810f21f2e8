import type { CodeBlockWriter } from "ts-morph";
import { baseOf } from "../../model/measure.ts";
import type { SchemaValue } from "../../schema/document.ts";
import { after, placeText, type Surroundings, throwIf } from "./codec-file.ts";
import { magicPieces } from "./constant-bytes.ts";
import type { ValueReader } from "./emit-read-value.ts";
import { bytesLiteral, bytesOf, differsFromValue, literalOf } from "./schema-literals.ts";
import type { WireValue } from "./wire-value.ts";

/** Emits a check that a value is what it always is. */
export function emitConstant(
  writer: CodeBlockWriter,
  { version }: Surroundings,
  value: WireValue,
  constant: SchemaValue,
  local: string,
  at: string,
): void {
  const expected = JSON.stringify(literalOf(constant, value.step, version).replace(/(?<=\d)n$/, ""));
  const error = `wire.invalidValue(${value.path}, ${at}, ${local}, ${expected})`;
  throwIf(writer, differsFromValue(local, constant, value.step, version), error);
}

/** Emits a check that the next bytes are what they always are, without a view of them. */
export function emitConstantBytes(
  writer: CodeBlockWriter,
  values: ValueReader,
  value: WireValue,
  constant: SchemaValue,
  size: number,
): void {
  const at = placeText(values.place);
  const start = values.take(size, `wire.truncatedValue(${value.path}, ${at}, ${values.end}, ${size})`);
  const bytes = bytesOf(constant);
  const differs = magicPieces(bytes).map(
    (piece) => `wire.readU${piece.bits}(bytes, ${placeText(after(start, piece.at))}) !== ${piece.value}`,
  );
  const found = `bytes.subarray(${at}, ${placeText(after(start, size))})`;
  throwIf(writer, differs.join(" || "), `wire.wrongBytes(${value.path}, ${at}, ${found}, ${bytesLiteral(bytes)})`);
}

/** Emits a check of a sum over the bytes of a range. */
export function emitChecksum(
  writer: CodeBlockWriter,
  { file, version }: Surroundings,
  value: WireValue,
  name: string,
  local: string,
  at: string,
  [start, end]: readonly [string, string],
): void {
  const sum = `wire.sumOf(${file.checksum(name)}, bytes, ${start}, ${end}, ${value.path}, ${at})`;
  const verify = baseOf(value.step, version).kind === "bytes" ? "requireBytes" : "requireSum";
  writer.writeLine(`wire.${verify}(${local}, ${sum}, ${value.path}, ${at});`);
}
