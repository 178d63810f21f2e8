import type { Family } from "../../model/model.ts";
import { frameSizeMax } from "../../plan/encoder-rules.ts";
import { headerOf } from "../../plan/frame-header.ts";
import { isVersioned } from "../../plan/frame-parts.ts";
import { headerFields } from "../../plan/header-fields.ts";
import { shapesIn, type UnionDeclaration } from "../../plan/shapes.ts";
import type { Codec } from "./codec.ts";
import { writeStreamMethods } from "./emit-streams.ts";
import { docText, JavaWriter, listText } from "./java-text.ts";
import { memberName, typeName } from "./names.ts";
import { catchHead, decoderName } from "./print-decoder.ts";
import { appendText, encoderName } from "./print-encoder.ts";

/** Emits the sealed interface of a union or a family. That of a family has the entry points of the codec, and permits `subsets`. */
export function emitUnion(codec: Codec, union: UnionDeclaration, subsets: readonly string[]): string {
  const { family } = union;
  const name = typeName(union.name);
  const permitted = [...shapesIn(union).map((shape) => codec.types.local(shape)), ...subsets];
  const writer = new JavaWriter();
  writer.doc([family === undefined ? docText(union.doc) : `A message of the family {@code ${family.name}}.`]);
  // A sealed interface needs at least one class.
  const sealed = listText(`public sealed interface ${name} permits `, permitted, "");
  writer.block(permitted.length === 0 ? `public interface ${name}` : sealed, () => {
    if (family === undefined) return;
    const result = isVersioned(codec.model) ? `Versioned<${name}>` : name;
    writeEncode(writer, codec, family);
    writeDecode(writer, codec, family, result);
    writeStreamMethods(writer, codec, family, result);
    writeAccessors(writer, codec, union);
  });
  return writer.toString();
}

/** The records have these methods already, except for one whose name a static method of the interface has. */
function writeAccessors(writer: JavaWriter, { types }: Codec, union: UnionDeclaration): void {
  for (const { name, shape, part } of headerFields(union)) {
    const type = types.stored(shape);
    writer.member(`Returns the field {@code ${name}} of the frame's header.`, docText(part.doc));
    if (name !== "decoder") {
      writer.line(`${type} ${memberName(name)}();`);
      continue;
    }
    writer.block(`default ${type} decoder_()`, () => {
      writer.line("return switch (this) {");
      for (const { record } of union.variants) writer.line(`  case ${typeName(record.name)} one -> one.decoder();`);
      writer.line("};");
    });
  }
}

function writeEncode(writer: JavaWriter, codec: Codec, family: Family): void {
  const hasVersion = isVersioned(codec.model);
  const entries = codec.encoderPlan.entries.get(family.name) ?? [];
  const branches = entries.map(({ version, header, key }) => {
    const print = () => {
      if (header.length > 0) writer.line(appendText(codec, header));
      writer.line(`${encoderName(codec, key)}(out, this);`);
    };
    return [`version == ProtocolVersion.V${version}`, print] as const;
  });
  const known = entries.map(({ version }) => version).join(", ");
  const write = () => writer.firstOf(branches.slice(0, -1), () => branches.at(-1)?.[1]());
  const rethrow = () => writer.leave(`throw refusal.inVersion(${hasVersion ? "version.number()" : known});`);
  writer.doc(["Returns the frame of this message."], ["@throws WireException if a value is null or breaks the schema"]);
  writer.block(`default byte[] encode(${hasVersion ? "ProtocolVersion version" : ""})`, () => {
    if (hasVersion)
      writer.throwIf("version == null", `WireErrors.unsupportedVersion("version", 0, "null", "${known}")`);
    writer.line("WireWriter out = new WireWriter();");
    writer.chain(["try", write], [catchHead, rethrow]);
    const maxSize = frameSizeMax(codec.model);
    if (maxSize !== undefined)
      writer.throwIf(
        `out.size() > ${maxSize}L`,
        `WireErrors.frameTooLarge("has " + out.size() + " bytes, maxSize is ${maxSize}")`,
      );
    writer.line("return out.finish();");
  });
}

function writeDecode(writer: JavaWriter, codec: Codec, family: Family, result: string): void {
  const { model, decoderPlan } = codec;
  const call = (key: string, start: number) => `${decoderName(codec, key)}(cursor, frame, ${start}, frame.length)`;
  const branches = model.versions.map(({ number }) => {
    const message = call(decoderPlan.entries[family.name]?.[number] ?? "", headerOf(model).size);
    const value = isVersioned(model) ? `new Versioned<>(${message}, ProtocolVersion.V${number})` : message;
    return [`version == ${number}`, () => writer.leave(`return ${value};`)] as const;
  });
  writer.member();
  writer.doc(
    ["Returns the message of a frame. The message shares no memory with the frame."],
    ["@throws WireException if the bytes are not exactly one message"],
  );
  writer.block(`static ${result} decode(byte[] frame)`, () => {
    writer.line("WireCursor cursor = new WireCursor();");
    if (decoderPlan.header !== undefined)
      writer.line(`${branches.length > 1 ? "long version = " : ""}${call(decoderPlan.header, 0)};`);
    writer.firstOf(branches.slice(0, -1), () => branches.at(-1)?.[1]());
  });
}
