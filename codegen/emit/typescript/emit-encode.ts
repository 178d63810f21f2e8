import type CodeBlockWriter from "code-block-writer";
import type { Family, VersionModel } from "../../model/model.ts";
import { pascalCase } from "../../model/naming.ts";
import { omitsZeros } from "../../model/shared-lengths.ts";
import { headerOf, wireNumberOf } from "../../plan/frame-header.ts";
import { isVersioned } from "../../plan/frame-parts.ts";
import { type CodecFile, throwIf } from "./codec-file.ts";
import { emitTry } from "./emit-try.ts";
import { messageWriter } from "./emit-write-messages.ts";

/** Emits `encodeClientMessage`, `encodeClientMessageInto` and `byteLengthOfClientMessage`. */
export function emitEncode(file: CodecFile, family: Family, maxSize: number | undefined): void {
  const { typeName } = family;
  const inVersion = isVersioned(file.model) ? ", as a version writes it" : "";
  const parameters = messageParameters(file, family);
  const values = isVersioned(file.model) ? "message, version" : "message";
  const emitBody = (writer: CodeBlockWriter, opening: string, ending: (end: string) => string): void => {
    writer.writeLine(`const slab = wire.${opening};`);
    writer.writeLine(`return slab.${ending(`${frameWriter(file, family, maxSize)}(slab, ${values})`)};`);
  };
  file.function(`encode${typeName}`, () => ({
    isExported: true,
    doc: [
      `The frame of a message${inVersion}.`,
      "Throws WireError where the message breaks the schema. The result shares its memory with other results but no bytes; it is the caller's to keep and to change.",
    ],
    parameters,
    returns: "wire.EncodedFrame",
    body: (writer) => emitBody(writer, "openSlab()", (end) => `take(${end})`),
  }));
  file.function(`encode${typeName}Into`, () => ({
    isExported: true,
    doc: [
      `Writes the frame of a message${inVersion}${inVersion && ","} into \`target\` from \`offset\` on, and returns where it ends.`,
      "Throws WireError where the message breaks the schema or the frame does not fit; what is in `target` from `offset` on is undefined then.",
    ],
    parameters: [...parameters, "target: Uint8Array", "offset: number"],
    returns: "number",
    body(writer) {
      // Omitted zeros are written and then taken off, so in place they would overwrite what follows the frame.
      if (omitsZeros(family.frame, file.model.all))
        writer.writeLine(`return wire.copyInto(encode${typeName}(${values}), target, offset);`);
      else emitBody(writer, "openSlabIn(target, offset)", (end) => `endIn(${end}, target, offset)`);
    },
  }));
  file.function(`byteLengthOf${typeName}`, () => ({
    isExported: true,
    doc: [`How many bytes the frame of a message has${inVersion}. Throws WireError like \`encode${typeName}\`.`],
    parameters,
    returns: "number",
    body: (writer) => emitBody(writer, "openSlab()", (end) => `measure(${end})`),
  }));
}

function messageParameters(file: CodecFile, { typeName }: Family): readonly string[] {
  return [`message: ${file.type(typeName)}`, ...(isVersioned(file.model) ? ["version: ProtocolVersion"] : [])];
}

/** The function that chooses the version's writer, and counts the offsets of errors from the start of the frame. */
function frameWriter(file: CodecFile, family: Family, maxSize: number | undefined): string {
  const { versions } = file.model;
  const write = (version: VersionModel): string => {
    const number = headerOf(file.model).version === undefined ? "" : `, ${wireNumberOf(version)}`;
    return `${messageWriter(file, family, version)}(target, message${number})`;
  };
  const refusal = `wire.unsupportedVersion("version", target.used, version, "${versions.map((one) => one.number).join(", ")}")`;
  const emitWrite = (writer: CodeBlockWriter): void => {
    const [only] = versions;
    if (only !== undefined && versions.length === 1) {
      if (isVersioned(file.model)) throwIf(writer, `version !== ${only.number}`, refusal);
      writer.writeLine(`const end = ${write(only)};`);
    } else {
      writer.writeLine("let end: number;");
      writer.write("switch (version)").block(() => {
        for (const version of versions)
          writer
            .writeLine(`case ${version.number}:`)
            .indent(() => writer.writeLine(`end = ${write(version)};\nbreak;`));
        writer.writeLine("default:").indent(() => writer.writeLine(`throw ${refusal};`));
      });
    }
    writer.writeLine(`return ${maxSize === undefined ? "end" : `wire.checkedFrameEnd(target.used, end, ${maxSize})`};`);
  };
  const error = versions.length > 1 ? "wire.forVersion(error, version)" : "error";
  return file.function(`write${pascalCase(family.name)}Frame`, () => ({
    parameters: ["target: wire.Slab", ...messageParameters(file, family)],
    returns: "number",
    body: (writer) => emitTry(writer, `target.failure(${error})`, () => emitWrite(writer)),
  }));
}
