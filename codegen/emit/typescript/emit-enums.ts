import { integerBounds } from "../../model/accepted-values.ts";
import { typeNamed } from "../../model/measure.ts";
import type { NumberStep, VersionModel } from "../../model/model.ts";
import { typeLayoutIn } from "../../plan/layouts.ts";
import { type CodecFile, type CodecFunction, throwIf } from "./codec-file.ts";
import { substituted } from "./written-values.ts";

/**
 * Returns the name of the function that finds the name for a number on the wire: `readRejectionReason(tag, path,
 * offset)`.
 */
export function readEnumName(file: CodecFile, name: string, version: VersionModel): string {
  const layout = typeLayoutIn(file.model, version, name);
  return file.function(`read${enumName(file, name, layout.suffix)}`, () => enumReader(file, name, layout.version));
}

/** Returns the name of the function that finds the number for a name: `tagOfRejectionReason(value, path, offset)`. */
export function tagOfEnumName(file: CodecFile, name: string, version: VersionModel): string {
  const layout = typeLayoutIn(file.model, version, name);
  return file.function(`tagOf${enumName(file, name, layout.suffix)}`, () => enumWriter(file, name, layout.version));
}

/** Returns the name of the function that gives the number for a value that is checked already, in any version. */
export function numberOfEnumName(file: CodecFile, name: string): string {
  const { names = [], keepsUnknown } = enumStep(name, file.model.all);
  return file.function(`numberOfEnum${name}`, () => ({
    parameters: [`value: ${file.type(name)}`],
    returns: "number",
    body: (writer) =>
      writer.write("switch (value)").block(() => {
        for (const one of names)
          writer.writeLine(`case "${one.name}":`).indent(() => writer.writeLine(`return ${one.number};`));
        if (keepsUnknown) writer.writeLine("default:").indent(() => writer.writeLine("return value.unknown;"));
      }),
  }));
}

function enumName(file: CodecFile, name: string, suffix: string): string {
  return file.nameFor(name + suffix, `type ${name} ${suffix}`);
}

function enumReader(file: CodecFile, name: string, version: VersionModel): CodecFunction {
  const { names = [], keepsUnknown } = enumStep(name, version);
  return {
    parameters: ["tag: number", "path: string", "offset: number"],
    returns: file.type(name),
    unused: () => (keepsUnknown ? ["path", "offset"] : []),
    body: (writer) =>
      writer.write("switch (tag)").block(() => {
        for (const value of names) {
          writer.writeLine(`case ${value.number}:`).indent(() => writer.writeLine(`return "${value.name}";`));
        }
        writer.writeLine("default:").indent(() => {
          if (keepsUnknown) writer.writeLine("return { unknown: tag };");
          else writer.writeLine(`throw wire.unknownDiscriminator(path, offset, tag, "${name}");`);
        });
      }),
  };
}

function enumWriter(file: CodecFile, name: string, version: VersionModel): CodecFunction {
  const step = enumStep(name, version);
  const numbers = new Map(step.names?.map((value) => [value.name, value.number]));
  return {
    parameters: [`value: ${file.type(name)}`, "path: string", "offset: number"],
    returns: "number",
    body: (writer) => {
      const older = substituted(file, version, "value", { kind: "enum", name });
      if (older !== "value") writer.writeLine(`value = ${older};`);
      if (step.keepsUnknown) {
        const { min, max } = integerBounds(step);
        writer.write("if (wire.isUnknownTag(value))").block(() => {
          throwIf(
            writer,
            `!Number.isInteger(value.unknown) || value.unknown < ${min} || value.unknown > ${max}`,
            `wire.invalidValue(\`\${path}.unknown\`, offset, value.unknown, "an integer from ${min} to ${max}")`,
          );
          writer.writeLine("return value.unknown;");
        });
      }
      writer.write("switch (value)").block(() => {
        for (const value of enumStep(name, file.model.all).names ?? []) {
          // Every version of an enum that keeps unknown numbers has every number.
          const number = step.keepsUnknown ? value.number : numbers.get(value.name);
          writer.writeLine(`case "${value.name}":`).indent(() => {
            if (number !== undefined) writer.writeLine(`return ${number};`);
            else writer.writeLine(`throw wire.notInVersion(path, offset, value, ${version.number});`);
          });
        }
        writer.writeLine("default:").indent(() => {
          writer.writeLine(`throw wire.invalidValue(path, offset, value, "a value of ${name}");`);
        });
      });
    },
  };
}

function enumStep(name: string, version: VersionModel): NumberStep {
  const { step } = typeNamed(name, version);
  if (step.kind !== "number") throw new Error(`${name} is not an enum`);
  return step;
}
