import { commentText } from "../../model/documentation.ts";
import type { Model } from "../../model/model.ts";
import { camelCase } from "../../model/naming.ts";
import { isVersioned } from "../../plan/frame-parts.ts";
import { type FrameEnd, frameEnd } from "../../stream/frame-ends.ts";
import type { Instruction } from "../../stream/instructions.ts";
import type { GeneratedFile, GenerateOptions } from "../generated-file.ts";
import { decodesInPlace } from "./emit-frame-length.ts";
import { narrowedTypes } from "./narrowed-types.ts";
import { printSourceFile } from "./source-file.ts";

/** Emits `stream.ts`, if the frames of a family have an end: `clientMessageStream` and so on, which read streams of bytes. */
export function emitStream(model: Model, options: GenerateOptions): readonly GeneratedFile[] {
  const ends = model.all.families.map((family) => ({ family, end: frameEnd(model, family) }));
  if (ends.every(({ end }) => "reason" in end)) return [];
  const readers = ends.map(({ family, end }) => {
    const { name, typeName } = family;
    if ("reason" in end) return `\n// The family ${name} has no reader, because ${end.reason}.`;
    const message = isVersioned(model)
      ? `codec.Decoded${typeName}`
      : `messages.${narrowedTypes(model, options).exact(typeName)}`;
    return `
${commentText(`Reads the messages of the family \`${name}\` from a stream of bytes.`)}
export const ${camelCase(typeName)}Stream: wire.MessageStream<${message}> = /* @__PURE__ */ wire.messageStream(
  {
${endLines(end)
  .map((text) => `    ${text}`)
  .join("\n")}
  },
  codec.decode${typeName},${decodesInPlace(model, family) ? `\n  codec.decode${typeName}At,` : ""}
);`;
  });
  const imports = [
    `import * as wire from ${JSON.stringify(options.wireImport)};`,
    `import * as codec from "./codec${options.importExtension}";`,
    ...(isVersioned(model) ? [] : [`import type * as messages from "./messages${options.importExtension}";`]),
  ];
  return [{ name: "stream.ts", text: printSourceFile([...imports, ...lineTexts(model), ...readers], options) }];
}

function lineTexts({ line }: Model): readonly string[] {
  if (line === undefined) return [];
  return [
    `
const line: wire.Line = ${JSON.stringify(line)};

${commentText("The bytes that carry an encoded frame on the line. Throws WireError if the line cannot carry it.")}
export function toLine(frame: Uint8Array): wire.EncodedFrame {
  return wire.frameOnLine(line, frame);
}`,
  ];
}

function endLines({ maxSize, line, isOpening, instructions, search }: FrameEnd): readonly string[] {
  const traits = [
    ...(maxSize === undefined ? [] : [`maxSize: ${maxSize},`]),
    ...(isOpening ? ["isOpening: true,"] : []),
  ];
  if (line !== undefined) return [...traits, "line,", "instructions: [],"];
  const searchLines = Object.entries(search).map(([name, value]) => `${name}: ${JSON.stringify(value)},`);
  return [...traits, ...instructionLines(instructions), "search: {", ...searchLines.map((text) => `  ${text}`), "},"];
}

function instructionLines(instructions: readonly Instruction[]): readonly string[] {
  return ["instructions: [", ...instructions.map((instruction) => `  ${JSON.stringify(instruction)},`), "],"];
}
