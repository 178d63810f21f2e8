import type { CodeBlockWriter } from "ts-morph";
import { checksOf } from "../../model/measure.ts";
import type { Extent, ListStep, Step } from "../../model/model.ts";
import { anonymousValue, type WireValue } from "../../plan/fields.ts";
import { isVarint } from "../../plan/numbers.ts";
import { type Position, positionText } from "../arithmetic-text.ts";
import { type CodecFunction, type Context, NameScope, throwIf } from "./codec-file.ts";
import { emitChecks } from "./emit-checks.ts";
import { catchWithin } from "./emit-try.ts";
import { writeSpread } from "./emit-varints.ts";
import { ValueWriter } from "./emit-write-value.ts";
import { emitNumber, emitNumberChecks } from "./later-numbers.ts";
import { numberSize, setFunction } from "./number-functions.ts";
import { typeText } from "./value-type.ts";

/** The function that writes a list or map. */
export function listWriter(context: Context, value: WireValue, list: ListStep, name: string): CodecFunction {
  return {
    parameters: ["target: wire.Target", "start: number", `value: ${typeText(value.step, context)}`, "path: string"],
    returns: "number",
    body: (writer) => {
      emitNull(writer, context, list.extent);
      if (list.key === undefined) emitList(writer, context, value, list, name);
      else emitMap(writer, context, value, { ...list, key: list.key }, name);
    },
  };
}

/** Emits the number that stands for null. */
function emitNull(writer: CodeBlockWriter, { file }: Context, extent: Extent): void {
  if (extent.kind !== "prefix" || extent.null === undefined) return;
  const { number, null: none } = extent;
  writer.write("if (value === null)").block(() => {
    if (isVarint(number)) writer.writeLine(`return ${writeSpread(file, number, "start", String(none), "path")};`);
    else {
      writer.writeLine(`${setFunction(number)}(target, start, ${none});`);
      writer.writeLine(`return start + ${numberSize(number)};`);
    }
  });
}

function emitList(writer: CodeBlockWriter, context: Context, value: WireValue, list: ListStep, name: string): void {
  throwIf(writer, "!wire.isList(value)", 'wire.invalidValue(path, start, value, "an array")');
  writer.writeLine("const count = value.length;");
  const first = emitCount(writer, context, value, list.extent);
  writer.writeLine(`let offset = ${first};`);
  writer.writeLine("let index = 0;");
  catchWithin(writer, "`${path}[${index}]`", () => {
    writer.write("for (; index < count; index++)").block(() => {
      writer.writeLine(`const item = value[index] as ${typeText(list.item, context)};`);
      const values = new ValueWriter(writer, context, new NameScope(), { base: "offset", delta: 0 });
      values.value(anonymousValue(list.item, "element", `${name}Element`), "item");
      if (list.extent.kind === "stop") {
        const error = `wire.invalidValue("", offset, item, "an element that does not begin with the byte ${list.extent.byte}")`;
        throwIf(writer, `target.bytes[offset] === ${list.extent.byte}`, error);
      }
      writer.writeLine(advance(values.place));
    });
  });
  if (list.extent.kind === "stop") {
    writer.writeLine(`wire.setU8(target, offset, ${list.extent.byte});`);
    writer.writeLine("return offset + 1;");
  } else writer.writeLine("return offset;");
}

/** Emits the count of a list. Returns where its first entry begins. */
function emitCount(writer: CodeBlockWriter, context: Context, value: WireValue, extent: Extent): string {
  if (extent.kind === "fixed") {
    throwIf(writer, `count !== ${extent.count}`, `wire.countOutOfRange(path, start, count, "not ${extent.count}")`);
  }
  if (extent.kind !== "prefix") {
    emitCountChecks(writer, context, value);
    return "start";
  }
  const { number, scale } = extent;
  const counted = { path: "path", at: "start", length: "count", unit: "entries" } as const;
  if (isVarint(number)) {
    const said = emitNumberChecks(writer, number, scale, counted);
    emitCountChecks(writer, context, value);
    return writeSpread(context.file, number, "start", said, "path");
  }
  emitNumber(writer, number, scale, counted, "start", () => emitCountChecks(writer, context, value));
  return `start + ${numberSize(number)}`;
}

function emitMap(
  writer: CodeBlockWriter,
  context: Context,
  value: WireValue,
  map: ListStep & { readonly key: Step },
  name: string,
): void {
  const { extent } = map;
  throwIf(writer, "!wire.isRecord(value)", 'wire.invalidValue(path, start, value, "an object with entries")');
  const isAhead = extent.kind === "prefix" && isVarint(extent.number);
  let first = extent.kind === "prefix" ? `start + ${numberSize(extent.number)}` : "start";
  if (isAhead) {
    writer.writeLine("const keyCount = Object.keys(value).length;");
    const counted = { path: "path", at: "start", length: "keyCount", unit: "entries" } as const;
    const said = emitNumberChecks(writer, extent.number, extent.scale, counted);
    first = writeSpread(context.file, extent.number, "start", said, "path");
  }
  writer.writeLine(`let offset = ${first};`);
  writer.writeLine("let count = 0;");
  writer.writeLine("let key: string | undefined;");
  const emitEntries = () => {
    writer.write("for (const entryKey in value)").block(() => {
      writer.writeLine("if (!wire.hasOwn(value, entryKey)) continue;");
      writer.writeLine(`const entryValue = value[entryKey] as ${typeText(map.item, context)};`);
      const values = new ValueWriter(writer, context, new NameScope(), { base: "offset", delta: 0 });
      writer.writeLine("key = entryKey;");
      values.value(anonymousValue(map.key, "entryKey", `${name}Key`), "entryKey");
      values.value(anonymousValue(map.item, "entryValue", `${name}Value`), "entryValue");
      writer.writeLine(advance(values.place));
      writer.writeLine("count++;");
    });
  };
  const counted = { path: "path", at: "start", length: "count", unit: "entries" } as const;
  // Entries are counted while they are written, which is faster. A wrong count is still the first error, as in other languages.
  catchWithin(writer, "wire.entryPath(path, key, count)", emitEntries, () => {
    writer.writeLine("count = Object.keys(value).length;");
    if (extent.kind === "prefix" && !isAhead) emitNumberChecks(writer, extent.number, extent.scale, counted);
    emitCountChecks(writer, context, value);
  });
  if (extent.kind === "prefix" && !isAhead) {
    const check = () => emitCountChecks(writer, context, value);
    emitNumber(writer, extent.number, extent.scale, counted, "start", check);
  } else emitCountChecks(writer, context, value);
  writer.writeLine("return offset;");
}

function emitCountChecks(writer: CodeBlockWriter, { version }: Context, value: WireValue): void {
  const checks = checksOf(value.step, version);
  emitChecks(writer, "write", checks, { value: "value", size: "count", path: "path", at: "start" });
}

function advance(place: Position): string {
  return place.base === "offset" ? `offset += ${place.delta};` : `offset = ${positionText(place)};`;
}
