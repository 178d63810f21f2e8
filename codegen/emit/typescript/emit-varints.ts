import type { NumberStep, Scale } from "../../model/model.ts";
import { type CodecFile, throwIf } from "./codec-file.ts";
import { catchBeginning } from "./emit-try.ts";
import { numberRead, numberSize, setBytes, wireFunction } from "./number-functions.ts";

/** The expression that reads a varint. It checks that the bytes are there. */
export function readVarint(file: CodecFile, number: NumberStep, at: string, end: string, path: string): string {
  const name = number.longer === undefined ? `wire.read${codingName(number)}` : longerReader(file, number);
  return `${name}(bytes, ${at}, ${end}, ${path})`;
}

/** The expression for the end of a varint that was read. */
export function afterVarint(file: CodecFile, number: NumberStep, at: string): string {
  return number.longer === undefined ? `wire.afterV(bytes, ${at})` : `${longerEnd(file, number)}(bytes, ${at})`;
}

/** The expression that writes a varint and returns its end. */
export function writeVarint(file: CodecFile, number: NumberStep, at: string, value: string, path: string): string {
  const name = number.longer === undefined ? `wire.write${codingName(number)}` : longerWriter(file, number);
  return `${name}(target, ${at}, ${value}, ${path})`;
}

/**
 * The expression that writes a varint at `at` as the length prefix of the bytes up to `end`. Those bytes begin after the
 * varint's shortest form, and are moved if the varint needs more space. The expression returns their new end.
 */
export function setVarintLength(file: CodecFile, number: NumberStep, at: string, end: string, scale: Scale): string {
  const name = number.longer === undefined ? `wire.setLength${codingName(number)}` : longerLength(file, number);
  return `${name}(target, ${at}, ${end}, ${scale.more})`;
}

/** `V32`, `Z64` */
function codingName({ coding, bits }: NumberStep): string {
  return `${coding === "zigzag" ? "Z" : "V"}${bits > 32 ? 64 : 32}`;
}

function longerName(file: CodecFile, number: NumberStep): string {
  const next = number.longer?.map((one) => one?.bits ?? "None").join("");
  const orders = [number, ...(number.longer ?? [])].map((one) => one?.order);
  return file.nameFor(`U${number.bits}Or${next}`, `longer ${JSON.stringify([number.bits, orders, next])}`);
}

/** The markers of a number with `longer` forms, each with the form that follows it. */
function announced(number: NumberStep): readonly { readonly first: number; readonly next: NumberStep | null }[] {
  const { longer = [], bits } = number;
  return longer.map((next, index) => ({ first: 2 ** bits - longer.length + index, next }));
}

function longerReader(file: CodecFile, number: NumberStep): string {
  const size = numberSize(number);
  return file.function(`read${longerName(file, number)}`, () => ({
    doc: ["Reads a number. The greatest values are markers that give the size of the number after them."],
    parameters: ["bytes: Uint8Array", "start: number", "end: number", "path: string"],
    returns: "number",
    body: (writer) => {
      throwIf(writer, `end - start < ${size}`, `wire.truncatedValue(path, start, end, ${size})`);
      writer.writeLine(`const first = ${numberRead(number, "start", "path")};`);
      writer.write("switch (first)").block(() => {
        for (const { first, next } of announced(number)) {
          writer.writeLine(`case ${first}:`).indent(() => {
            if (next === null) {
              writer.writeLine('throw wire.outOfRange(path, start, first, "which is not allowed");');
              return;
            }
            const whole = size + numberSize(next);
            throwIf(writer, `end - start < ${whole}`, `wire.truncatedValue(path, start, end, ${whole})`);
            writer.writeLine(`return ${numberRead(next, `start + ${size}`, "path")};`);
          });
        }
        writer.writeLine("default:").indent(() => writer.writeLine("return first;"));
      });
    },
  }));
}

function longerEnd(file: CodecFile, number: NumberStep): string {
  const size = numberSize(number);
  return file.function(`after${longerName(file, number)}`, () => ({
    doc: ["Where such a number ends."],
    parameters: ["bytes: Uint8Array", "start: number"],
    returns: "number",
    body: (writer) =>
      writer.write(`switch (${numberRead(number, "start", '""')})`).block(() => {
        for (const { first, next } of announced(number)) {
          if (next === null) continue;
          const whole = size + numberSize(next);
          writer.writeLine(`case ${first}:`).indent(() => writer.writeLine(`return start + ${whole};`));
        }
        writer.writeLine("default:").indent(() => writer.writeLine(`return start + ${size};`));
      }),
  }));
}

function longerLength(file: CodecFile, number: NumberStep): string {
  const size = numberSize(number);
  return file.function(`setLength${longerName(file, number)}`, () => ({
    doc: [`Writes the length of the bytes from \`start + ${size}\` to \`end\`, and moves them if it needs more room.`],
    parameters: ["target: wire.Target", "start: number", "end: number", "more: number"],
    returns: "number",
    body: (writer) => {
      writer.writeLine(`const length = end - start - ${size} + more;`);
      const all = announced(number);
      writer.write(`if (length < ${all[0]?.first ?? 0})`).block(() => {
        writer.writeLine(setBytes(number, "start", "length"));
        writer.writeLine("return end;");
      });
      const last = all.findLast(({ next }) => next !== null);
      for (const { first, next } of all) {
        if (next === null) continue;
        const emit = () => {
          const whole = size + numberSize(next);
          writer.writeLine(`target.bytes.copyWithin(start + ${whole}, start + ${size}, end);`);
          writer.writeLine(setBytes(number, "start", first));
          writer.writeLine(setBytes(next, `start + ${size}`, "length"));
          writer.writeLine(`return end + ${numberSize(next)};`);
        };
        if (next === last?.next) emit();
        else writer.write(`if (length <= ${2 ** next.bits - 1})`).block(emit);
      }
    },
  }));
}

function longerWriter(file: CodecFile, number: NumberStep): string {
  const size = numberSize(number);
  return file.function(`write${longerName(file, number)}`, () => ({
    doc: ["Writes a number in its shortest form, and returns where it ends."],
    parameters: ["target: wire.Target", "start: number", "value: number", "path: string"],
    returns: "number",
    body: (writer) => {
      const all = announced(number);
      const least = all[0]?.first ?? 0;
      writer.write(`if (typeof value === "number" && value >= 0 && value < ${least})`).block(() => {
        writer.writeLine(`${wireFunction("write", number)}(target, start, value, path);`);
        writer.writeLine(`return start + ${size};`);
      });
      const last = all.findLast(({ next }) => next !== null);
      catchBeginning(writer, "start", () => {
        for (const { first, next } of all) {
          if (next === null) continue;
          const emit = () => {
            writer.writeLine(`${wireFunction("write", next)}(target, start + ${size}, value, path);`);
            writer.writeLine(setBytes(number, "start", first));
            writer.writeLine(`return start + ${size + numberSize(next)};`);
          };
          if (next === last?.next) emit();
          else writer.write(`if (value <= ${2 ** next.bits - 1})`).block(emit);
        }
      });
    },
  }));
}
