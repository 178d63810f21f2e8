import type { CodeBlockWriter } from "ts-morph";
import type { BytesStep, ChoiceStep, Family, NumberStep, Part, VersionModel } from "../../model/model.ts";
import { type CodecFile, type Surroundings, throwIf } from "./codec-file.ts";
import { fieldsReader } from "./emit-read-fields.ts";
import { emitFrame } from "./emit-read-frames.ts";
import { catchWithin } from "./emit-try.ts";
import { bodyIn, choiceOf, familyIn, type MessageStep, messagesOf } from "./frame-parts.ts";
import { isSpread, wireFunction } from "./number-functions.ts";
import { checksumStarts } from "./references.ts";

/**
 * Returns the name of the function that reads a message of a family behind magic and version: `readClientMessage(bytes, start,
 * end)`.
 */
export function messageReader(file: CodecFile, family: Family, version: VersionModel): string {
  const surroundings = { file, family, version };
  const choice = choiceOf(bodyIn(version, family));
  if (choice === undefined) {
    const [only] = messagesOf(bodyIn(version, family));
    if (only === undefined) throw new Error(`the family ${family.name} has no message`);
    return fieldsReader(surroundings, only);
  }
  const suffix = file.model.versions.length === 1 ? "" : `V${version.number}`;
  return file.function(`read${file.nameFor(family.typeName + suffix, `family ${family.name} ${suffix}`)}`, () => {
    const isPlain = hasPlainTag(bodyIn(version, family).parts, choice);
    return {
      doc: [isPlain ? "Reads a message from its tag on." : "Reads a message from the head of its frame on."],
      parameters: ["bytes: Uint8Array", "start: number", "end: number"],
      returns: file.type(family.typeName),
      body: (writer) => {
        if (isPlain) emitDispatch(writer, surroundings, '"frame.tag"', choice, "");
        else emitFrame(writer, surroundings, choice);
      },
    };
  });
}

/**
 * Whether a frame begins with a tag that fills whole bytes, and each message has one. The tag is then written and read apart from the
 * fields.
 */
export function hasPlainTag(parts: readonly Part[], choice: ChoiceStep): boolean {
  const { by, cases } = choice;
  if (parts.length > 1 || by.kind === "part" || by.name !== "tag") return false;
  if (by.tag.kind === "number" ? by.tag.bits % 8 !== 0 || isSpread(by.tag) : by.tag.extent.kind !== "prefix")
    return false;
  let isOneEach = oneTagEach.get(choice);
  if (isOneEach === undefined) {
    isOneEach = cases.every(
      ({ is, step }) => is.length <= 1 && !(step.kind === "sequence" && checksumStarts(step.parts).has("tag")),
    );
    oneTagEach.set(choice, isOneEach);
  }
  return isOneEach;
}

/** Whether each message has one tag, which no checksum covers. Every message asks, and the answer takes a look at all of them. */
const oneTagEach = new WeakMap<ChoiceStep, boolean>();

/** Returns the name of the function that reads a message inside another one. */
export function innerMessageReader(surroundings: Surroundings): string {
  const { file, version, family } = surroundings;
  if (family === undefined) throw new Error("only the field of a message can hold a message");
  const suffix = file.model.versions.length === 1 ? "" : `V${version.number}`;
  const { held } = familyIn(version, family.name);
  if (held === undefined) throw new Error(`no message of ${family.name} holds others`);
  return file.function(
    `read${file.nameFor(`Inner${family.typeName}${suffix}`, `inner ${family.name} ${suffix}`)}`,
    () => ({
      doc: [
        "Reads a message inside another one. Those that hold messages cannot be held, so that nothing nests deeper.",
      ],
      parameters: ["bytes: Uint8Array", "start: number", "end: number", "path: string"],
      returns: file.type(family.typeName),
      body: (writer) =>
        catchWithin(writer, "path", () =>
          emitDispatch(writer, { ...surroundings, family }, '".tag"', held, " that another can hold"),
        ),
    }),
  );
}

function emitDispatch(
  writer: CodeBlockWriter,
  surroundings: Surroundings & { readonly family: Family },
  path: string,
  choice: ChoiceStep,
  where: string,
): void {
  const fieldsStart = emitTag(writer, choice, path);
  writer.write("switch (tag)").block(() => {
    for (const [index, message] of messagesOf(choice).entries()) {
      writer.writeLine(`case ${JSON.stringify(choice.cases[index]?.is[0])}:`).indent(() => {
        if (message.parts.length === 0) emitEmptyMessage(writer, surroundings, message, fieldsStart);
        else writer.writeLine(`return ${fieldsReader(surroundings, message)}(bytes, ${fieldsStart}, end);`);
      });
    }
    writer.writeLine("default:").indent(() => {
      writer.writeLine(
        `throw wire.unknownDiscriminator(${path}, start, tag, "${surroundings.family.typeName}${where}");`,
      );
    });
  });
}

/** Emits `const tag`, and returns the expression for the start of the fields. */
function emitTag(writer: CodeBlockWriter, choice: ChoiceStep, path: string): string {
  const tag = tagStep(choice);
  const size = tag.kind === "number" ? tag.bits / 8 : 1;
  throwIf(writer, `end - start < ${size}`, `wire.truncatedValue(${path}, start, end, ${size})`);
  if (tag.kind === "number") {
    writer.writeLine(`const tag = ${wireFunction("read", tag)}(bytes, start);`);
    return `start + ${size}`;
  }
  writer.writeLine("const tagEnd = start + 1 + wire.readU8(bytes, start);");
  throwIf(writer, "tagEnd > end", `wire.truncatedValue(${path}, start, end, tagEnd - start)`);
  writer.writeLine("const tag = wire.readTextTag(bytes, start + 1, tagEnd);");
  return "tagEnd";
}

/** The tag that tells messages apart. */
export function tagStep({ by }: ChoiceStep): NumberStep | BytesStep {
  if (by.kind === "part") throw new Error("messages have a tag of their own");
  return by.tag;
}

function emitEmptyMessage(
  writer: CodeBlockWriter,
  { version }: Surroundings,
  { type }: MessageStep,
  fieldsStart: string,
): void {
  if (version.trailing === "refuse") {
    throwIf(writer, `${fieldsStart} !== end`, `wire.trailingBytes("${type.name}", ${fieldsStart}, end)`);
  }
  writer.writeLine(`return { type: "${type.name}" };`);
}
