import { baseOf, checksOf, layoutKey, leastBits } from "../../model/measure.ts";
import type { ChoiceStep, ListStep, SequenceStep, Step } from "../../model/model.ts";
import { type Place, placeText } from "../typescript/codec-file.ts";
import { ownerName, tagOf } from "../typescript/emit-read-types.ts";
import { familyIn, type MessageStep, messagesOf } from "../typescript/frame-parts.ts";
import { isSpread } from "../typescript/number-functions.ts";
import { referencesOf } from "../typescript/references.ts";
import { scaledText } from "../typescript/scaled-text.ts";
import { anonymousValue, scalarSize, type WireValue } from "../typescript/wire-value.ts";
import { emitChecks } from "./checks.ts";
import { type CodecModule, type Surroundings, structCode } from "./codec-module.ts";
import { emitSafeLength, sliceText, spreadText } from "./expressions.ts";
import { LocalNames, snakeCase } from "./names.ts";
import type { PythonWriter } from "./python-text.ts";
import { messageReader } from "./read-messages.ts";
import { PartsReader } from "./read-parts.ts";
import { ValueReader } from "./value-reader.ts";

const start: Place = { base: "at", delta: 0 };

/**
 * Returns the name of the function that reads a list, map, struct or union: `_read_member(data, at, end, path)`. It returns the value and
 * its end, and adds `path` to the path of every error inside. `outer` are the earlier parts whose numbers it takes.
 */
export function compositeReader(
  surroundings: Surroundings,
  value: WireValue,
): { readonly name: string; readonly outer: readonly string[] } {
  const { file, version, family } = surroundings;
  const base = baseOf(value.step, version);
  const outer = [...referencesOf(value.step)];
  const names = new LocalNames();
  const numbers = outer.map((name) => `, ${names.declare(name)}: int`).join("");
  const name = file.function(`_read_${compositeName(surroundings, value)}`, () => ({
    parameters: [`data: bytes, at: int, end: int, path: str${numbers}`],
    returns: `tuple[${file.annotation(value.step, family)}, int]`,
    body: (writer) => {
      if (base.kind === "sequence")
        withinPath(writer, "path", () => emitRecord(writer, surroundings, base, value, outer));
      else if (base.kind === "choice") emitUnion(writer, surroundings, base, value);
      else if (base.kind === "list") emitList(writer, surroundings, base, value, outer);
      else throw new Error(`a ${base.kind} is read where it stands`);
    },
  }));
  return { name, outer };
}

/** The base name of the functions for a value: that of its type if this determines the bytes, else that of the field. */
export function compositeName({ file, version }: Surroundings, value: WireValue): string {
  const name = ownerName(value.step, version);
  if (name !== undefined && value.step.checks === undefined) {
    const { suffix } = file.typeLayout(name, version);
    return file.nameFor(name + suffix, `type ${name} ${suffix}`);
  }
  return file.nameFor(
    value.functionName,
    `field ${value.functionName} ${value.path} ${layoutKey(value.step, version)}`,
  );
}

/** Emits lines whose errors get a path before their own. */
export function withinPath(writer: PythonWriter, path: string, body: () => void): void {
  writer.block("try", body);
  writer.block("except wire.WireError as error", () => writer.line(`raise error.within(${path}) from None`));
}

function emitRecord(
  writer: PythonWriter,
  surroundings: Surroundings,
  { parts }: SequenceStep,
  value: WireValue,
  outer: readonly string[],
): void {
  const { file, version } = surroundings;
  const owner = { pathPrefix: "", functionName: compositeName(surroundings, value), parts };
  const reader = new PartsReader(writer, surroundings, owner, start, outer);
  reader.parts(parts);
  reader.finish();
  const name = ownerName(value.step, version);
  const all = name === undefined ? undefined : baseOf({ kind: "named", name }, file.model.all);
  if (name === undefined || all?.kind !== "sequence") throw new Error(`${value.name} has fields but no name`);
  writer.line(`return ${reader.object(name, all)}, ${placeText(reader.values.place)}`);
}

function emitUnion(writer: PythonWriter, surroundings: Surroundings, step: ChoiceStep, value: WireValue): void {
  const { file, version, family } = surroundings;
  const tag = tagOf(step);
  const size = tag.bits / 8;
  const type = ownerName(value.step, version) ?? "union";
  const name = compositeName(surroundings, value);
  writer.raiseIf(`end - at < ${size}`, `wire.truncated_value(path, at, end, ${size})`);
  const reader = new ValueReader(writer, surroundings, new LocalNames(), start);
  writer.line(`tag = ${reader.numberText(tag)}`);
  withinPath(writer, "path", () => {
    let [first, last] = [`at + ${size}`, "end"];
    if (step.size !== undefined) {
      [first, last] = emitCaseSize(writer, surroundings, step, size);
      writer.line(`value: ${file.annotation(value.step, family)}`);
    }
    const cases = messagesOf(step);
    for (const [index, unionCase] of cases.entries()) {
      writer.block(`if tag == ${step.cases[index]?.is[0]}`, () => {
        const read = caseReader(surroundings, unionCase, name, value.step);
        if (step.size === undefined) writer.line(`return ${read}(data, ${first}, ${last})`);
        else {
          writer.line(`value, stop = ${read}(data, ${first}, ${last})`);
          writer.raiseIf(`stop != ${last}`, `wire.trailing_bytes("", stop, ${last})`);
          writer.line("return value, stop");
        }
      });
    }
    if (step.keepsUnknown) writer.line(`return wire.UnknownCase(tag, data[${sliceText(first, last)}]), ${last}`);
    else writer.line(`raise wire.unknown_tag("", at, tag, "${type}")`);
  });
}

/** Emits code that reads the size of a case. Returns the expressions for its start and end. */
function emitCaseSize(
  writer: PythonWriter,
  surroundings: Surroundings,
  { size: extent }: ChoiceStep,
  tagSize: number,
): [string, string] {
  if (extent?.kind !== "prefix") throw new Error("the size of a case stands before it");
  const { number, scale } = extent;
  const at = `at + ${tagSize}`;
  if (isSpread(number)) {
    writer.line(`length, first = ${spreadText(surroundings, number, at, "end", '""')}`);
  } else {
    const whole = tagSize + number.bits / 8;
    writer.raiseIf(`end - at < ${whole}`, `wire.truncated_value("", at, end, ${whole})`);
    const reader = new ValueReader(writer, surroundings, new LocalNames(), { base: "at", delta: tagSize });
    writer.line(`length = ${reader.numberText(number)}`);
    emitSafeLength(writer, number, "length", '""', at);
    writer.line(`first = at + ${whole}`);
  }
  if (scale.times !== 1 || scale.more !== 0) writer.line(`length = ${scaledText("length", scale)}`);
  if (number.isSigned || scale.more > 0)
    writer.raiseIf("length < 0", 'wire.bad_length("", at, length, "the smallest is 0")');
  writer.line("last = first + length");
  writer.raiseIf("last > end", 'wire.truncated_value("", at, end, last - at)');
  return ["first", "last"];
}

/** The function that reads the fields of a case. */
function caseReader(surroundings: Surroundings, unionCase: MessageStep, unionName: string, union: Step): string {
  const { file } = surroundings;
  const { typeName } = unionCase.type;
  const name = caseName(file, unionName, unionCase);
  return file.function(`_read_${name}`, () => ({
    parameters: ["data: bytes", "at: int", "end: int"],
    returns: `tuple[${file.type(typeName)}, int]`,
    body: (writer) => {
      const owner = { pathPrefix: "", functionName: name, parts: unionCase.parts };
      const reader = new PartsReader(writer, surroundings, owner, start);
      reader.parts(unionCase.parts);
      reader.finish();
      const object = reader.object(typeName, caseOfAll(file, union, typeName));
      writer.line(`return ${object}, ${placeText(reader.values.place)}`);
    },
  }));
}

/** The base name of the functions for a case of a union. */
export function caseName(file: CodecModule, unionName: string, { type }: MessageStep): string {
  return file.nameFor(`${unionName}_${snakeCase(type.name)}`, `case ${unionName} ${type.name}`);
}

/** A case with the fields of every version. */
function caseOfAll({ model: { all } }: CodecModule, union: Step, typeName: string): SequenceStep {
  const base = baseOf(union, all);
  const found = base.kind === "choice" ? messagesOf(base).find(({ type }) => type.typeName === typeName) : undefined;
  if (found === undefined) throw new Error(`no version has ${typeName}`);
  return found;
}

function emitList(
  writer: PythonWriter,
  surroundings: Surroundings,
  list: ListStep,
  value: WireValue,
  outer: readonly string[],
): void {
  const { file, version, family } = surroundings;
  const { extent, item, key } = list;
  const names = new LocalNames();
  const numbers = new Map(outer.map((name) => [name, names.declare(name)]));
  const functionName = compositeName(surroundings, value);
  const checks = checksOf(value.step, version);
  const emitCountChecks = (size: string) =>
    emitChecks(file, writer, "read", checks, { value: "items", size, path: "path", at: "at" });
  const element = (checked: number, elementNames: LocalNames) =>
    new ValueReader(writer, surroundings, elementNames, { base: "offset", delta: 0 }, { numbers, checked });
  const items = `items: list[${file.annotation(item, family)}] = []`;
  const readItem = (checked: number) => {
    const reader = element(checked, names);
    const local = reader.value(anonymousValue(item, "item", `${functionName}_element`), [], { local: "item" });
    writer.line(`items.append(${local})`);
    writer.line(advance(reader.place));
  };
  if (extent.kind === "end" || extent.kind === "stop") {
    if (key !== undefined) throw new Error(`${value.name}: a map has a count`);
    writer.line(items);
    writer.line("offset = at");
    withinPath(writer, 'f"{path}[{len(items)}]"', () => {
      if (extent.kind === "end") {
        const end = extent.before === 0 ? "end" : `end - ${extent.before}`;
        writer.block(`while offset < ${end}`, () => readItem(1));
        return;
      }
      // At the end there is a byte less than the list needs. That is an error of the list, not of an element.
      writer.block(`while offset < end and data[offset] != ${extent.byte}`, () => readItem(1));
    });
    if (extent.kind === "stop") writer.raiseIf("offset >= end", "wire.truncated_value(path, at, end, offset - at + 1)");
    emitCountChecks("len(items)");
    writer.line(`return items, offset${extent.kind === "stop" ? " + 1" : ""}`);
    return;
  }
  const first = emitCount(writer, surroundings, list, value, numbers);
  emitCountChecks("count");
  const least = leastBits(item, version) + (key === undefined ? 0 : leastBits(key, version));
  if (least > 0) {
    const room = `(end - ${placeText(first).replace(" + ", " - ")})`;
    const most = least % 8 === 0 ? `${room} // ${least / 8}` : `${room} * 8 // ${least}`;
    const condition = least === 8 ? `count > ${room.slice(1, -1)}` : `count > ${most}`;
    writer.raiseIf(condition, `wire.truncated_entries(path, at, count, ${least === 8 ? room.slice(1, -1) : most})`);
  }
  const code = key === undefined ? plainCode(item, surroundings) : undefined;
  if (code !== undefined) {
    const format = `f"${code.order === "little" ? "<" : ">"}{count}${code.code}"`;
    writer.line(
      `return list(struct.unpack_from(${format}, data, ${placeText(first)})), ${placeText(first)} + count * ${code.size}`,
    );
    return;
  }
  writer.line(key === undefined ? items : `entries: dict[str, ${file.annotation(item, family)}] = {}`);
  writer.line(`offset = ${placeText(first)}`);
  if (key === undefined) {
    // The count was compared with the rest of the frame, so elements of fixed size are known to be complete.
    withinPath(writer, 'f"{path}[{len(items)}]"', () =>
      writer.block("for _ in range(count)", () => readItem(scalarSize(item, version) ?? 0)),
    );
    writer.line("return items, offset");
    return;
  }
  writer.line("index = 0");
  writer.line("key: str | None = None");
  withinPath(writer, "wire.entry(path, key, index)", () =>
    writer.block("for index in range(count)", () => {
      writer.line("key = None");
      const keyReader = element(0, names);
      const keyLocal = keyReader.value(anonymousValue(key, "entryKey", `${functionName}_key`));
      writer.line(`key = ${keyLocal}`);
      const valueReader = new ValueReader(writer, surroundings, names, keyReader.place, { numbers });
      const local = valueReader.value(anonymousValue(item, "entryValue", `${functionName}_value`));
      writer.line(`entries[${keyLocal}] = ${local}`);
      writer.line(advance(valueReader.place));
    }),
  );
  writer.line("return entries, offset");
}

/** The code of elements that are read at once, because every number stands for itself. */
function plainCode(item: Step, { version }: Surroundings) {
  const base = baseOf(item, version);
  const isPlain =
    (base.kind === "number" &&
      base.null === undefined &&
      (base.value === "bigint" || (base.value === "number" && base.bits <= 32))) ||
    base.kind === "float";
  const code = isPlain && checksOf(item, version).length === 0 ? structCode(base) : undefined;
  return code === undefined || !isPlain ? undefined : { code, order: base.order, size: base.bits / 8 };
}

/** Emits `count`, and returns where the entries begin. */
function emitCount(
  writer: PythonWriter,
  surroundings: Surroundings,
  { extent }: ListStep,
  value: WireValue,
  numbers: ReadonlyMap<string, string>,
): Place {
  let first = start;
  let canBeNegative = true;
  if (extent.kind === "fixed") {
    writer.line(`count = ${extent.count}`);
    canBeNegative = false;
  } else if (extent.kind === "part") {
    writer.line(`count = ${scaledText(numbers.get(extent.part) ?? extent.part, extent.scale)}`);
  } else if (extent.kind === "prefix") {
    const { number, scale } = extent;
    if (isSpread(number)) {
      writer.line(`count, first = ${spreadText(surroundings, number, "at", "end", "path")}`);
      first = { base: "first", delta: 0 };
    } else {
      const size = number.bits / 8;
      writer.raiseIf(`end - at < ${size}`, `wire.truncated_value(path, at, end, ${size})`);
      writer.line(`count = ${new ValueReader(writer, surroundings, new LocalNames(), start).numberText(number)}`);
      emitSafeLength(writer, number, "count", "path", "at");
      first = { base: "at", delta: size };
    }
    if (extent.null !== undefined)
      writer.block(`if count == ${extent.null}`, () => writer.line(`return None, ${placeText(first)}`));
    if (scale.times !== 1 || scale.more !== 0) writer.line(`count = ${scaledText("count", scale)}`);
    canBeNegative = number.isSigned || scale.more > 0;
  } else throw new Error(`${value.name} has no count`);
  if (canBeNegative) writer.raiseIf("count < 0", 'wire.bad_count(path, at, count, "the smallest is 0")');
  return first;
}

function advance(place: Place): string {
  return place.base === "offset" ? `offset += ${place.delta}` : `offset = ${placeText(place)}`;
}

/** Returns the name of the function that reads a message inside another one. */
export function heldReader(surroundings: Surroundings): string {
  const { file, version, family } = surroundings;
  if (family === undefined) throw new Error("only the field of a message can hold a message");
  const suffix = file.model.versions.length === 1 ? "" : `V${version.number}`;
  const { held } = familyIn(version, family.name);
  if (held?.by.kind !== "prefix") throw new Error(`no message of ${family.name} holds others`);
  const { tag } = held.by;
  const name = file.nameFor(`Inner${family.typeName}${suffix}`, `inner ${family.name} ${suffix}`);
  return file.function(`_read_${name}`, () => ({
    parameters: ["data: bytes", "at: int", "end: int", "path: str"],
    returns: file.type(family.typeName),
    doc: [
      "Reads a message inside another one.",
      "Those that hold messages cannot be held, so that nothing nests deeper.",
    ],
    body: (writer) =>
      withinPath(writer, "path", () => {
        const size = tag.kind === "number" ? tag.bits / 8 : 1;
        writer.raiseIf(`end - at < ${size}`, `wire.truncated_value(".tag", at, end, ${size})`);
        let fields = `at + ${size}`;
        if (tag.kind === "number") {
          const reader = new ValueReader(writer, surroundings, new LocalNames(), start);
          writer.line(`tag = ${reader.numberText(tag)}`);
        } else {
          writer.line("tag_end = at + 1 + data[at]");
          writer.raiseIf("tag_end > end", 'wire.truncated_value(".tag", at, end, tag_end - at)');
          writer.line('tag = data[at + 1 : tag_end].decode("latin-1")');
          fields = "tag_end";
        }
        const readers = messagesOf(held).map((message, index) => {
          const read = messageReader(surroundings, family, message.type.name);
          return `${JSON.stringify(held.cases[index]?.is[0])}: ${read}`;
        });
        writer.line(`read = _${name.toUpperCase()}_READERS.get(tag)`);
        file.table(
          `_${name.toUpperCase()}_READERS`,
          `dict[${tag.kind === "number" ? "int" : "str"}, _Reader[${file.type(family.typeName)}]]`,
          readers,
        );
        writer.raiseIf("read is None", `wire.unknown_tag(".tag", at, tag, "${family.typeName} that another can hold")`);
        writer.line(`return read(data, ${fields}, end)`);
      }),
  }));
}
