import type CodeBlockWriter from "code-block-writer";
import { canEndEarly } from "../../model/early-ends.ts";
import type { Extent, ListStep, Step } from "../../model/model.ts";
import type { ListPlan } from "../../plan/encoder-operations.ts";
import { anonymousValue, type WireValue } from "../../plan/fields.ts";
import type { Inherited } from "../../plan/inherited.ts";
import { isVarint } from "../../plan/numbers.ts";
import { planList } from "../../plan/plan-encoder.ts";
import { type Position, positionText } from "../arithmetic-text.ts";
import { type CodecFunction, type Context, NameScope, throwIf } from "./codec-file.ts";
import { followedIf, followedText, inheritedNames, inheritedParameters } from "./earlier-parts.ts";
import { emitChecks, unscaledText } from "./emit-checks.ts";
import { catchWithin } from "./emit-try.ts";
import { writeVarint } from "./emit-varints.ts";
import { earlierFields, ValueWriter } from "./emit-write-value.ts";
import { numberSize, setBytes, setNumber } from "./number-functions.ts";
import { typeText } from "./value-type.ts";

/** The function that writes a list or map. */
export function listWriter(
  context: Context,
  value: WireValue,
  list: ListStep,
  name: string,
  inherited: Inherited,
): CodecFunction {
  return {
    parameters: ["target: wire.Slab", "start: number", `value: ${typeText(value.step, context)}`, "path: string"],
    inherited: inheritedParameters(inherited, context),
    returns: "number",
    body: (writer) => {
      const scope = NameScope.with(inheritedNames(inherited));
      const values = new ValueWriter(writer, context, scope, { base: "offset", delta: 0 }, earlierFields(inherited));
      emitNull(writer, context, list.extent);
      if (list.key === undefined) emitList(writer, context, value, list, name, values);
      else emitMap(writer, context, value, { ...list, key: list.key }, name, values);
    },
  };
}

/** Emits the number that stands for null. */
function emitNull(writer: CodeBlockWriter, { file }: Context, extent: Extent): void {
  if (extent.kind !== "prefix" || extent.null === undefined) return;
  const { number, null: none } = extent;
  writer.write("if (value === null)").block(() => {
    if (isVarint(number)) writer.writeLine(`return ${writeVarint(file, number, "start", String(none), "path")};`);
    else {
      writer.writeLine(setBytes(number, "start", none));
      writer.writeLine(`return start + ${numberSize(number)};`);
    }
  });
}

function emitList(
  writer: CodeBlockWriter,
  context: Context,
  value: WireValue,
  list: ListStep,
  name: string,
  values: ValueWriter,
): void {
  throwIf(writer, "!wire.isList(value)", 'wire.invalidValue(path, start, value, "an array")');
  writer.writeLine("const count = value.length;");
  const plan = planList(value.step, context.version);
  emitChecks(writer, plan.checks, counted);
  const first = emitCount(writer, context, list.extent, "count");
  writer.writeLine(`let offset = ${first};`);
  writer.writeLine("let index = 0;");
  catchWithin(writer, "`${path}[${index}]`", () => {
    writer.write("for (; index < count; index++)").block(() => {
      writer.writeLine(`const item = value[index] as ${typeText(list.item, context)};`);
      const isFollowed = followedText(values.fields, [list.extent.kind === "stop" ? "true" : "index + 1 < count"]);
      followedIf(values.fields, isFollowed, () =>
        values.value(anonymousValue(list.item, "element", `${name}Element`), "item"),
      );
      emitElementCheck(writer, plan, values.position);
      if (list.extent.kind === "stop") {
        const error = `wire.invalidValue("", offset, item, "an element that does not begin with the byte ${list.extent.byte}")`;
        throwIf(writer, `target.bytes[offset] === ${list.extent.byte}`, error);
      }
      writer.writeLine(advance(values.position));
    });
  });
  if (list.extent.kind === "stop") {
    writer.writeLine(`target.bytes[offset] = ${list.extent.byte};`);
    writer.writeLine("return offset + 1;");
  } else writer.writeLine("return offset;");
}

const counted = { size: "count", path: "path", at: "start" };

/** Emits code that writes the count of a list, if it has a prefix. Returns where its first entry begins. */
function emitCount(writer: CodeBlockWriter, { file, bitOrder }: Context, extent: Extent, count: string): string {
  if (extent.kind !== "prefix") return "start";
  const { number, scale } = extent;
  if (isVarint(number)) return writeVarint(file, number, "start", unscaledText(count, scale), "path");
  writer.writeLine(setNumber(number, "start", unscaledText(count, scale), bitOrder));
  return `start + ${numberSize(number)}`;
}

function emitElementCheck(writer: CodeBlockWriter, { elementCheck }: ListPlan, end: Position): void {
  if (elementCheck !== undefined)
    emitChecks(writer, [elementCheck], { size: `${positionText(end)} - offset`, path: '""', at: "offset" });
}

function emitMap(
  writer: CodeBlockWriter,
  context: Context,
  value: WireValue,
  map: ListStep & { readonly key: Step },
  name: string,
  values: ValueWriter,
): void {
  const { extent } = map;
  throwIf(writer, "!wire.isRecord(value)", 'wire.invalidValue(path, start, value, "an object with entries")');
  const { checks } = planList(value.step, context.version);
  // The entries begin after a varint, so its number must be known before them. A bit run is written in order too.
  const isCountedFirst = extent.kind === "prefix" && (isVarint(extent.number) || context.bitOrder !== undefined);
  let first = extent.kind === "prefix" ? `start + ${numberSize(extent.number)}` : "start";
  if (isCountedFirst || canEndEarly(map.item, context.version))
    writer.writeLine("const keyCount = Object.keys(value).length;");
  if (isCountedFirst) {
    emitChecks(writer, checks, { ...counted, size: "keyCount" });
    first = emitCount(writer, context, extent, "keyCount");
  }
  writer.writeLine(`let offset = ${first};`);
  writer.writeLine("let count = 0;");
  writer.writeLine("let key: string | undefined;");
  const emitEntries = () => {
    writer.write("for (const entryKey in value)").block(() => {
      writer.writeLine("if (!wire.hasOwn(value, entryKey)) continue;");
      writer.writeLine(`const entryValue = value[entryKey] as ${typeText(map.item, context)};`);
      writer.writeLine("key = entryKey;");
      values.value(anonymousValue(map.key, "entryKey", `${name}Key`), "entryKey");
      // Languages write map entries in different orders, so in a map with several entries none is treated as the last.
      const isFollowed = followedText(values.fields, ["keyCount > 1"]);
      followedIf(values.fields, isFollowed, () =>
        values.value(anonymousValue(map.item, "entryValue", `${name}Value`), "entryValue"),
      );
      writer.writeLine(advance(values.position));
      writer.writeLine("count++;");
    });
  };
  // Entries are counted while they are written, which is faster. A wrong count is still the first error, as the plan says.
  catchWithin(writer, "wire.entryPath(path, key, count)", emitEntries, () => {
    writer.writeLine("count = Object.keys(value).length;");
    if (!isCountedFirst) emitChecks(writer, checks, counted);
  });
  if (!isCountedFirst) {
    emitChecks(writer, checks, counted);
    emitCount(writer, context, extent, "count");
  }
  writer.writeLine("return offset;");
}

function advance(end: Position): string {
  return end.base === "offset" ? `offset += ${end.delta};` : `offset = ${positionText(end)};`;
}
