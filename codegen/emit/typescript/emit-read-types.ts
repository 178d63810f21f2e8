import type { CodeBlockWriter } from "ts-morph";
import { baseOf, layoutKey, typeNamed } from "../../model/measure.ts";
import type { ChoiceStep, NumberStep, Part, SequenceStep, Step, VersionModel } from "../../model/model.ts";
import {
  type CodecFile,
  type CodecFunction,
  type CompositeFunction,
  NameScope,
  placeText,
  type Surroundings,
  throwIf,
} from "./codec-file.ts";
import type { Numbers } from "./earlier-parts.ts";
import { emitFieldReads } from "./emit-read.ts";
import { listFunction } from "./emit-read-lists.ts";
import { emitCaseSize } from "./emit-read-size.ts";
import { catchWithin } from "./emit-try.ts";
import { type MessageStep, messagesOf } from "./frame-parts.ts";
import { numberRead, numberSize } from "./number-functions.ts";
import { referencesOf } from "./references.ts";
import { typeText } from "./value-type.ts";
import type { WireValue } from "./wire-value.ts";

const readerParameters = ["bytes: Uint8Array", "start: number", "end: number", "path: string"];

/**
 * Returns the name of the function that reads a list, map, struct or union: `readCapabilities(bytes, start, end,
 * path)`. The function stores the end of the value in `readEnd`, and adds `path` to the path of every error inside.
 */
export function compositeReader(surroundings: Surroundings, value: WireValue): CompositeFunction {
  const base = baseOf(value.step, surroundings.version);
  const name = compositeName(surroundings, value);
  const outer = [...referencesOf(value.step)];
  const numbers = outerNumbers(outer);
  const parameters = [...readerParameters, ...[...numbers.values()].map((part) => `${part.value}: number`)];
  const read = surroundings.file.function(`read${name}`, () => {
    switch (base.kind) {
      case "sequence":
        return structReader(surroundings, value, base, name, numbers, parameters);
      case "choice":
        return unionReader(surroundings, value, base, name);
      case "list":
        return listFunction({ surroundings, value, list: base, name, numbers }, parameters);
      default:
        throw new Error(`${base.kind} is read where it stands`);
    }
  });
  return { name: read, outer };
}

/** Earlier parts as parameters of a function. */
export function outerNumbers(names: readonly string[]): Numbers {
  const scope = new NameScope();
  return new Map(names.map((name) => [name, { value: scope.declare(name) }]));
}

/**
 * The base name of the functions for a value: the name of its type if that determines the bytes, else the name of the
 * field. It ends with the suffix of the layout.
 */
export function compositeName({ file, version }: Surroundings, value: WireValue): string {
  const name = ownerName(value.step, version);
  if (name !== undefined && value.step.checks === undefined) {
    const { suffix } = file.typeLayout(name, version);
    return file.nameFor(name + suffix, `type ${name} ${suffix}`);
  }
  // The cases of a field have its name and path, and bytes of their own.
  return file.nameFor(
    value.functionName,
    `field ${value.functionName} ${value.path} ${layoutKey(value.step, version)}`,
  );
}

/** The name of the type that determines the bytes: that of a struct or union itself, not of other names for it. */
export function ownerName(step: Step, version: VersionModel): string | undefined {
  if (step.kind !== "named") return undefined;
  const { kind } = baseOf(step, version);
  const inner =
    kind === "sequence" || kind === "choice" ? ownerName(typeNamed(step.name, version).step, version) : undefined;
  return inner ?? step.name;
}

/** The base name of the functions for a case of a union. */
export function caseName(file: CodecFile, unionName: string, { type }: MessageStep): string {
  return file.nameFor(unionName + type.name, `case ${unionName} ${type.name}`);
}

function structReader(
  surroundings: Surroundings,
  value: WireValue,
  { parts }: SequenceStep,
  name: string,
  numbers: Numbers,
  parameters: readonly string[],
): CodecFunction {
  return {
    parameters,
    returns: baseTypeText(surroundings, value),
    body: (writer) =>
      catchWithin(writer, "path", () => emitObject(writer, surroundings, parts, name, undefined, numbers)),
  };
}

function unionReader(surroundings: Surroundings, value: WireValue, step: ChoiceStep, name: string): CodecFunction {
  const tag = tagOf(step);
  const tagSize = numberSize(tag);
  const type = baseTypeText(surroundings, value);
  return {
    parameters: readerParameters,
    returns: type,
    body: (writer) => {
      throwIf(writer, `end - start < ${tagSize}`, `wire.truncatedValue(path, start, end, ${tagSize})`);
      writer.writeLine(`const tag = ${numberRead(tag, "start", "path")};`);
      catchWithin(writer, "path", () => {
        if (step.size !== undefined || step.keepsUnknown) {
          emitSizedCases(writer, surroundings, step, name, type);
          return;
        }
        writer.write("switch (tag)").block(() => {
          for (const [index, unionCase] of messagesOf(step).entries()) {
            writer.writeLine(`case ${step.cases[index]?.is[0]}:`).indent(() => {
              if (unionCase.parts.length > 0) {
                writer.writeLine(
                  `return ${caseReader(surroundings, unionCase, name)}(bytes, start + ${tagSize}, end);`,
                );
                return;
              }
              writer.writeLine(`${surroundings.file.readEnd()} = start + ${tagSize};`);
              writer.writeLine(`return { type: "${unionCase.type.name}" };`);
            });
          }
          writer.writeLine("default:").indent(() => {
            writer.writeLine(`throw wire.unknownDiscriminator("", start, tag, "${type}");`);
          });
        });
      });
    },
  };
}

/** Emits the cases of a union that has a size, or keeps what it does not know. */
function emitSizedCases(
  writer: CodeBlockWriter,
  surroundings: Surroundings,
  step: ChoiceStep,
  name: string,
  type: string,
): void {
  const { file } = surroundings;
  const { start, end } = emitCaseSize(writer, surroundings, step);
  writer.writeLine(`let value: ${type};`);
  writer.write("switch (tag)").block(() => {
    for (const [index, unionCase] of messagesOf(step).entries()) {
      writer.writeLine(`case ${step.cases[index]?.is[0]}:`).indent(() => {
        if (unionCase.parts.length > 0) {
          writer.writeLine(`value = ${caseReader(surroundings, unionCase, name)}(bytes, ${start}, ${end});`);
        } else {
          writer.writeLine(`${file.readEnd()} = ${start};`);
          writer.writeLine(`value = { type: "${unionCase.type.name}" };`);
        }
        writer.writeLine("break;");
      });
    }
    writer.writeLine("default:").indent(() => {
      if (!step.keepsUnknown) {
        writer.writeLine(`throw wire.unknownDiscriminator("", start, tag, "${type}");`);
        return;
      }
      writer.writeLine(`${file.readEnd()} = ${end};`);
      writer.writeLine(`value = { unknown: tag, bytes: wire.readBytes(bytes, ${start}, ${end}) };`);
    });
  });
  if (step.size !== undefined)
    throwIf(writer, `${file.readEnd()} !== ${end}`, `wire.trailingBytes("", ${file.readEnd()}, ${end})`);
  writer.writeLine("return value;");
}

/** The function that reads the fields of a case. */
function caseReader(surroundings: Surroundings, unionCase: MessageStep, unionName: string): string {
  const { file } = surroundings;
  const name = caseName(file, unionName, unionCase);
  return file.function(`read${name}`, () => ({
    parameters: readerParameters.slice(0, 3),
    returns: file.type(unionCase.type.typeName),
    body: (body) => emitObject(body, surroundings, unionCase.parts, name, unionCase.type.name),
  }));
}

/** Emits code that reads the fields of a struct or case, and that makes an object of them. */
function emitObject(
  writer: CodeBlockWriter,
  surroundings: Surroundings,
  parts: readonly Part[],
  functionName: string,
  discriminator: string | undefined,
  numbers: Numbers = new Map(),
): void {
  const owner = { pathPrefix: "", functionName, parts };
  const start = { base: "start", delta: 0 };
  const { properties, values } = emitFieldReads(writer, surroundings, owner, start, true, { numbers });
  const type = discriminator === undefined ? [] : [`type: "${discriminator}"`];
  writer.writeLine(`${surroundings.file.readEnd()} = ${placeText(values.place)};`);
  writer.writeLine(`return { ${[...type, ...properties].join(", ")} };`);
}

/** The tag of a union. */
export function tagOf({ by }: ChoiceStep): NumberStep {
  if (by.kind !== "prefix" || by.tag.kind !== "number") throw new Error("a union has a number as its tag");
  return by.tag;
}

/** The type of a struct or union, not another name for it. */
export function baseTypeText(surroundings: Surroundings, { step }: WireValue): string {
  const name = ownerName(step, surroundings.version);
  return name === undefined ? typeText(step, surroundings) : surroundings.file.type(name);
}
