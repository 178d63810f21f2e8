import type { CodeBlockWriter } from "ts-morph";
import { baseOf, checksOf, leastBits } from "../../model/measure.ts";
import type { ListStep, Step } from "../../model/model.ts";
import { type CodecFunction, NameScope, type Place, placeText, type Surroundings, throwIf } from "./codec-file.ts";
import type { Numbers } from "./earlier-parts.ts";
import { emitChecks } from "./emit-checks.ts";
import { ValueReader } from "./emit-read-value.ts";
import { afterSpread, readSpread } from "./emit-spread.ts";
import { catchWithin } from "./emit-try.ts";
import { isSpread, numberRead, numberSize } from "./number-functions.ts";
import { scaledText } from "./scaled-text.ts";
import { typeText } from "./value-type.ts";
import { anonymousValue, scalarSize, type WireValue } from "./wire-value.ts";

/** What a reader of a list is made from. */
interface ListSource {
  readonly surroundings: Surroundings;
  readonly value: WireValue;
  readonly list: ListStep;
  /** The base name of functions that only the list needs. */
  readonly name: string;
  /** Earlier parts that the list uses: parameters of the function. */
  readonly numbers: Numbers;
}

/** The function that reads a list or map, with its parameters but the numbers. */
export function listFunction(source: ListSource, parameters: readonly string[]): CodecFunction {
  const { surroundings, value, list } = source;
  const { kind } = list.extent;
  return {
    parameters,
    returns: typeText(value.step, surroundings),
    body: (writer) => {
      if (kind === "end" || kind === "stop") emitUncounted(writer, source);
      else if (list.key === undefined) emitList(writer, source);
      else emitMap(writer, source, list.key);
    },
  };
}

function emitList(writer: CodeBlockWriter, source: ListSource): void {
  const { surroundings, list, name, numbers } = source;
  const start = emitCount(writer, source, [list.item]);
  // A list that grows is copied several times. The limit keeps a wrong count from reserving much memory.
  writer.writeLine(`const items = new Array<${typeText(list.item, surroundings)}>(Math.min(count, 1024));`);
  writer.writeLine(`let offset = ${start};`);
  writer.writeLine("let index = 0;");
  catchWithin(writer, "`${path}[${index}]`", () => {
    writer.write("for (; index < count; index++)").block(() => {
      // The count was compared with the rest of the frame, so elements of fixed size are known to be complete.
      const checked = scalarSize(list.item, surroundings.version) ?? 0;
      const reader = elementReader(writer, surroundings, numbers, checked);
      const item = reader.value(anonymousValue(list.item, "item", `${name}Element`));
      writer.writeLine(`items[index] = ${item};`);
      writer.writeLine(advance(reader.place));
    });
  });
  emitEnd(writer, surroundings, "items");
}

/** Emits the reader for a list that has no count. One that reaches to the end does not report where it ends. */
function emitUncounted(writer: CodeBlockWriter, source: ListSource): void {
  const { surroundings, value, list, name, numbers } = source;
  if (list.key !== undefined) throw new Error(`${name}: a map has a count`);
  writer.writeLine(`const items: ${elementType(source)}[] = [];`);
  writer.writeLine("let offset = start;");
  const element = () => {
    // The loop condition has checked that there is a first byte.
    const reader = elementReader(writer, surroundings, numbers, 1);
    const item = reader.value(anonymousValue(list.item, "item", `${name}Element`));
    writer.writeLine(`items.push(${item});`);
    writer.writeLine(advance(reader.place));
  };
  const path = "`${path}[${items.length}]`";
  const stop = list.extent.kind === "stop" ? list.extent.byte : undefined;
  if (stop === undefined) {
    catchWithin(writer, path, () => writer.write("while (offset < end)").block(element));
  } else {
    writer
      .write(`while (!wire.isStop(bytes, offset, end, ${stop}, path, start))`)
      .block(() => catchWithin(writer, path, element));
  }
  const checks = checksOf(value.step, surroundings.version);
  emitChecks(writer, "read", checks, { value: "items", size: "items.length", path: "path", at: "start" });
  if (stop !== undefined) writer.writeLine(`${surroundings.file.readEnd()} = offset + 1;`);
  writer.writeLine("return items;");
}

/** The type of an element. Some types need parentheses before the brackets of an array. */
function elementType({ surroundings, list: { item } }: ListSource): string {
  const type = typeText(item, surroundings);
  return type.includes(" | ") || (item.kind === "list" && item.key !== undefined) ? `(${type})` : type;
}

function emitMap(writer: CodeBlockWriter, source: ListSource, keyStep: Step): void {
  const { surroundings, list, name, numbers } = source;
  const first = emitCount(writer, source, [keyStep, list.item]);
  writer.writeLine(`const entries: Record<string, ${typeText(list.item, surroundings)}> = {};`);
  const keyBase = baseOf(keyStep, surroundings.version);
  const isSizedText = keyBase.kind === "bytes" && keyBase.form === "utf8" && keyBase.extent.kind !== "stop";
  if (isSizedText) writer.writeLine("const recentKeys = wire.keysForMap();");
  writer.writeLine(`let offset = ${first};`);
  writer.writeLine("let index = 0;");
  writer.writeLine("let key: string | undefined;");
  catchWithin(writer, "wire.entryPath(path, key, index)", () => {
    writer.write("for (; index < count; index++)").block(() => {
      writer.writeLine("key = undefined;");
      const scope = new NameScope();
      const keyReader = new ValueReader(writer, surroundings, scope, "", { base: "offset", delta: 0 }, { numbers });
      const key = { ...anonymousValue(keyStep, "entryKey", `${name}Key`), isKey: true };
      const keyLocal = keyReader.value(key);
      writer.writeLine(`key = ${keyLocal};`);
      const valueReader = new ValueReader(writer, surroundings, scope, "", keyReader.place, { numbers });
      const valueLocal = valueReader.value(anonymousValue(list.item, "entryValue", `${name}Value`));
      writer.writeLine(`wire.setEntry(entries, ${keyLocal}, ${valueLocal});`);
      writer.writeLine(advance(valueReader.place));
    });
  });
  emitEnd(writer, surroundings, "entries");
}

/**
 * Emits `const count`, and a check that the frame is long enough for this many entries. Returns where the entries begin.
 */
function emitCount(writer: CodeBlockWriter, source: ListSource, entry: readonly Step[]): string {
  const { surroundings, value } = source;
  const { first, isSigned } = emitCountRead(writer, source);
  if (isSigned) throwIf(writer, "count < 0", `wire.countOutOfRange(path, start, count, "the smallest is 0")`);
  const checks = checksOf(value.step, surroundings.version);
  emitChecks(writer, "read", checks, { value: "count", size: "count", path: "path", at: "start" });
  const entrySize = entry.reduce((size, step) => size + leastBits(step, surroundings.version), 0) / 8;
  if (entrySize === 0) return placeText(first);
  const room = `end - ${placeText(first).replace(" + ", " - ")}`;
  writer.writeLine(`const countMax = ${entrySize === 1 ? room : `(${room}) / ${entrySize}`};`);
  throwIf(writer, "count > countMax", "wire.truncatedEntries(path, start, count, countMax)");
  return placeText(first);
}

function emitCountRead(
  writer: CodeBlockWriter,
  { surroundings: { file }, list, numbers }: ListSource,
): { readonly first: Place; readonly isSigned: boolean } {
  const { extent } = list;
  const start = { base: "start", delta: 0 };
  if (extent.kind === "fixed") {
    writer.writeLine(`const count = ${extent.count};`);
    return { first: start, isSigned: false };
  }
  if (extent.kind === "part") {
    const number = numbers.get(extent.part)?.value ?? extent.part;
    writer.writeLine(`const count = ${scaledText(number, extent.scale)};`);
    return { first: start, isSigned: true };
  }
  if (extent.kind !== "prefix") throw new Error(`a list with ${extent.kind} has no count`);
  const { number, scale } = extent;
  let first: Place;
  if (isSpread(number)) {
    writer.writeLine(`const count = ${scaledText(readSpread(file, number, "start", "end", "path"), scale)};`);
    writer.writeLine(`const first = ${afterSpread(file, number, "start")};`);
    first = { base: "first", delta: 0 };
  } else {
    const size = numberSize(number);
    throwIf(writer, `end - start < ${size}`, `wire.truncatedValue(path, start, end, ${size})`);
    writer.writeLine(`const count = ${scaledText(numberRead(number, "start", "path"), scale)};`);
    first = { base: "start", delta: size };
  }
  if (extent.null !== undefined) {
    writer.write(`if (count === ${extent.null * scale.times - scale.more})`).block(() => {
      writer.writeLine(`${file.readEnd()} = ${placeText(first)};`);
      writer.writeLine("return null;");
    });
  }
  return { first, isSigned: number.isSigned || scale.more > 0 };
}

/** Reads an element of a list. `checked` is the number of bytes that were already checked. */
function elementReader(
  writer: CodeBlockWriter,
  surroundings: Surroundings,
  numbers: Numbers,
  checked: number,
): ValueReader {
  const start = { base: "offset", delta: 0 };
  return new ValueReader(writer, surroundings, new NameScope(), "", start, { checked, numbers });
}

function emitEnd(writer: CodeBlockWriter, { file }: Surroundings, result: string): void {
  writer.writeLine(`${file.readEnd()} = offset;`);
  writer.writeLine(`return ${result};`);
}

function advance(place: Place): string {
  return place.base === "offset" ? `offset += ${place.delta};` : `offset = ${placeText(place)};`;
}
