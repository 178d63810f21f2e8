import type { CodeBlockWriter } from "ts-morph";
import type { ChoiceStep } from "../../model/model.ts";
import { type Surroundings, throwIf } from "./codec-file.ts";
import { afterSpread, readSpread } from "./emit-spread.ts";
import { isSpread, numberRead, numberSize } from "./number-functions.ts";
import { scaledText } from "./scaled-text.ts";

/**
 * Emits code that reads the size of a case, which stands behind the tag at `start`. Returns the expressions for the start and the end
 * of the case.
 */
export function emitCaseSize(
  writer: CodeBlockWriter,
  { file }: Surroundings,
  { by, size: extent }: ChoiceStep,
): { readonly start: string; readonly end: string } {
  const tagSize = by.kind === "prefix" && by.tag.kind === "number" ? numberSize(by.tag) : 0;
  const content = `start + ${tagSize}`;
  if (extent === undefined) return { start: content, end: "end" };
  if (extent.kind !== "prefix") throw new Error("the size of a case stands before it");
  const { number, scale } = extent;
  let start = `start + ${tagSize + numberSize(number)}`;
  if (isSpread(number)) {
    writer.writeLine(`const caseLength = ${scaledText(readSpread(file, number, content, "end", '""'), scale)};`);
    writer.writeLine(`const caseStart = ${afterSpread(file, number, content)};`);
    start = "caseStart";
  } else {
    const whole = tagSize + numberSize(number);
    throwIf(writer, `end - start < ${whole}`, `wire.truncatedValue("", start, end, ${whole})`);
    writer.writeLine(`const caseLength = ${scaledText(numberRead(number, content, '""'), scale)};`);
  }
  if (number.isSigned || scale.more > 0) {
    throwIf(writer, "caseLength < 0", 'wire.lengthOutOfRange("", start, caseLength, "the smallest is 0")');
  }
  writer.writeLine(`const caseEnd = ${start} + caseLength;`);
  throwIf(writer, "caseEnd > end", 'wire.truncatedValue("", start, end, caseEnd - start)');
  return { start, end: "caseEnd" };
}
