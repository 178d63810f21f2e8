import { pascalCase } from "../../model/naming.ts";
import type { CodecFile } from "./codec-file.ts";

/**
 * Functions that call one of the schema's custom functions and turn what it throws into a `WireError`. Each wrapper calls
 * only one custom function, so that the engine can inline the call.
 */

/** The name of the function that reads a value and stores its end in `readEnd`. */
export function customReader(file: CodecFile, name: string): string {
  return file.function(`read${baseName(file, name)}`, () => ({
    parameters: ["bytes: Uint8Array", "start: number", "end: number", "path: string"],
    returns: `wire.OwnValue<typeof ${file.customFunction(name)}>`,
    body(writer) {
      writer
        .write("try ")
        .inlineBlock(() => {
          writer.writeLine(`const read = ${file.customFunction(name)}.read(bytes, start, end);`);
          writer.writeLine(`${file.readEnd()} = read.end;`);
          writer.writeLine("return read.value;");
        })
        .write(" catch (error)")
        .block(() => writer.writeLine("throw wire.refused(error, path, start);"));
    },
  }));
}

/** The name of the function that writes a value and returns where it ends. */
export function customWriter(file: CodecFile, name: string): string {
  return file.function(`write${baseName(file, name)}`, () => ({
    parameters: [
      "target: wire.Slab",
      "start: number",
      `value: wire.OwnValue<typeof ${file.customFunction(name)}>`,
      "path: string",
    ],
    returns: "number",
    body(writer) {
      const write = `${file.customFunction(name)}.write(value, target.bytes, start, target)`;
      writer
        .write("try ")
        .inlineBlock(() => writer.writeLine(`return wire.writtenEnd(target, start, ${write});`))
        .write(" catch (error)")
        .block(() => writer.writeLine("throw wire.refused(error, path, start);"));
    },
  }));
}

/**
 * The name of the function that gives an upper bound for the bytes of a value; that function returns 0 for a value that the
 * writer will refuse.
 */
export function customSizer(file: CodecFile, name: string): string {
  return file.function(file.nameFor(`sizeMaxOwn${pascalCase(name)}`, `size of own function ${name}`), () => ({
    parameters: [`value: wire.OwnValue<typeof ${file.customFunction(name)}>`],
    returns: "number",
    body(writer) {
      writer
        .write("try ")
        .inlineBlock(() => writer.writeLine(`return ${file.customFunction(name)}.sizeMax(value);`))
        .write(" catch")
        .block(() => writer.writeLine("return 0;"));
    },
  }));
}

function baseName(file: CodecFile, name: string): string {
  return file.nameFor(`Own${pascalCase(name)}`, `own function ${name}`);
}
