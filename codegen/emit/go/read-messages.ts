import type { ChoiceStep, Family, Part, VersionModel } from "../../model/model.ts";
import { hasPlainTag, tagStep } from "../typescript/emit-read-messages.ts";
import { headerOf, wireNumberOf } from "../typescript/frame-header.ts";
import { bodyIn, choiceOf, isVersioned, messageIn, messagesIn, messagesOf } from "../typescript/frame-parts.ts";
import { frameOwner } from "../typescript/framed-messages.ts";
import type { FieldOwner } from "../typescript/wire-value.ts";
import type { CodecFile, Surroundings } from "./codec-file.ts";
import { bytesText, type GoWriter, quoted } from "./go-text.ts";
import { readText } from "./numbers.ts";
import { PartsReader } from "./read-parts.ts";
import { plainText, shownPlain, switchText } from "./size-reader.ts";

export type MessageSurroundings = Surroundings & { readonly family: Family };

/** The parts that the functions for a message read and write: without a tag that stands alone before its fields. */
export function messageOwner(version: VersionModel, family: Family, name: string): FieldOwner {
  const body = bodyIn(version, family);
  const choice = choiceOf(body);
  if (choice === undefined || !hasPlainTag(body.parts, choice)) return frameOwner(version, family, name, "");
  return { pathPrefix: name, functionName: "", parts: messageIn(version, family, name).parts, isMessage: true };
}

/** Returns the name of the function that reads the fields of a message: `decodeCreateSession(data, at, end)`. */
export function messageReader({ file, version, family }: MessageSurroundings, name: string): string {
  const layout = file.messageLayout(family, name, version);
  const { typeName } = messageIn(layout.version, family, name).type;
  const functionName = file.nameFor(typeName + layout.suffix, `message ${typeName} ${layout.suffix}`);
  return file.function(`decode${functionName}`, () => ({
    parameters: "data []byte, at, end int",
    returns: `(*${file.names.type(typeName)}, *WireError)`,
    body: (writer) => {
      const owner = messageOwner(layout.version, family, name);
      const reader = new PartsReader(writer, { file, version: layout.version, family }, owner, "message", "nil, ");
      reader.allocate(file.names.type(typeName));
      reader.all();
      reader.finish();
      writer.line("return message, nil");
    },
  }));
}

/** Emits `DecodeClientMessage`. */
export function emitDecode(file: CodecFile, family: Family): void {
  const type = file.names.type(family.typeName);
  const isWithVersion = isVersioned(file.model);
  const { versions } = file.model;
  file.function(`Decode${type}`, () => ({
    doc: [
      `Decode${type} returns the message of a frame${isWithVersion ? ", and the version in which it was written" : ""}. For bytes that are no message it returns a [*WireError]. Bytes in the message are parts of the frame, without copying.`,
    ],
    parameters: "frame []byte",
    returns: isWithVersion ? `(${type}, ProtocolVersion, error)` : `(${type}, error)`,
    body: (writer) => {
      const none = isWithVersion ? "return nil, 0, err" : "return nil, err";
      const header = headerOf(file);
      if (header.size > 0) {
        writer.line(`${isWithVersion ? "version, " : ""}err := ${headerReader(file)}(frame)`);
        writer.block("if err != nil", () => writer.line(none));
      }
      const read = (version: VersionModel) =>
        `${familyReader({ file, version, family })}(frame, ${header.size}, len(frame))`;
      const [first] = versions;
      if (versions.length === 1 && first !== undefined)
        writer.line(`message, ${header.size > 0 ? "failed" : "err"} := ${read(first)}`);
      else {
        writer.line(`var message ${type}`);
        writer.line("switch version {");
        for (const version of versions) {
          writer.line(`case V${version.number}:`);
          writer.indented(() => writer.line(`message, err = ${read(version)}`));
        }
        writer.line("}");
      }
      const name = versions.length === 1 && header.size > 0 ? "failed" : "err";
      writer.block(`if ${name} != nil`, () => writer.line(none.replace("err", name)));
      writer.line(isWithVersion ? "return message, version, nil" : "return message, nil");
    },
  }));
}

/** Returns the name of the function that checks what begins every frame: `decodeHeader(data)`. */
function headerReader(file: CodecFile): string {
  const { magic, version } = headerOf(file);
  const { versions } = file.model;
  return file.function(`decode${file.nameFor("Header", "header")}`, () => ({
    parameters: "data []byte",
    returns: version === undefined ? "*WireError" : "(ProtocolVersion, *WireError)",
    body: (writer) => {
      const none = version === undefined ? "" : "0, ";
      if (magic.length > 0)
        writer.block(`if err := checkMagic(data, ${bytesText(magic)}); err != nil`, () =>
          writer.line(`return ${none}err`),
        );
      if (version === undefined) {
        writer.line("return nil");
        return;
      }
      const at = magic.length;
      writer.block(`if len(data) < ${at + version.bits / 8}`, () =>
        writer.line(`return 0, truncated(${at}, len(data), part{"frame.version", ${version.bits / 8}})`),
      );
      const [text] = readText(version, { first: `data[${at}]`, rest: `data[${at}:]` });
      const known = versions.map(wireNumberOf).join(", ");
      writer.choose(`version := ${text}; version`, [
        ...versions.map(
          (one) => [`case ${wireNumberOf(one)}`, () => writer.line(`return V${one.number}, nil`)] as const,
        ),
        [
          "default",
          () => writer.line(`return 0, unsupportedVersion("frame.version", ${at}, shown(version), ${quoted(known)})`),
        ],
      ]);
    },
  }));
}

/** Returns the name of the function that reads a message of a family behind magic and version. */
function familyReader(surroundings: MessageSurroundings): string {
  const { file, version, family } = surroundings;
  const type = file.names.type(family.typeName);
  const suffix = file.model.versions.length === 1 ? "" : `V${version.number}`;
  return file.function(
    `decode${file.nameFor(`${family.typeName}${suffix}`, `family ${family.name} ${suffix}`)}`,
    () => ({
      parameters: "data []byte, at, end int",
      returns: `(${type}, *WireError)`,
      body: (writer) => {
        const body = bodyIn(version, family);
        const choice = choiceOf(body);
        if (choice === undefined) {
          const [only] = messagesIn(version, family);
          if (only === undefined) throw new Error(`the family ${family.name} has no message`);
          writer.line(`return ${messageReader(surroundings, only.type.name)}(data, at, end)`);
        } else if (hasPlainTag(body.parts, choice))
          emitMessageCases(writer, surroundings, choice, '"frame.tag"', family.typeName);
        else emitHeadedCases(writer, surroundings, choice);
      },
    }),
  );
}

/** Emits code that reads a tag that stands alone, and the message behind it. */
export function emitMessageCases(
  writer: GoWriter,
  surroundings: MessageSurroundings,
  choice: ChoiceStep,
  path: string,
  expected: string,
): void {
  const tag = tagStep(choice);
  const size = tag.kind === "number" ? tag.bits / 8 : 1;
  writer.block(`if end-at < ${size}`, () => writer.line(`return nil, truncated(at, end, part{${path}, ${size}})`));
  let fields = `at+${size}`;
  if (tag.kind === "number") writer.line(`tag := ${readText(tag)[0]}`);
  else {
    writer.line("tagEnd := at + 1 + int(data[at])");
    writer.block("if tagEnd > end", () =>
      writer.line(`return nil, truncated(at, end, part{${path}, int64(tagEnd - at)})`),
    );
    writer.line("tag := string(data[at+1 : tagEnd])");
    fields = "tagEnd";
  }
  emitCases(writer, surroundings, choice, "tag", (plain) => JSON.stringify(plain), fields);
  const shown = tag.kind === "number" ? "shown(tag)" : "shownText(tag)";
  writer.line(`return nil, unknownTag(${path}, at, ${shown}, ${quoted(expected)})`);
}

/** Emits code that reads the head of a frame up to its tag, and then the message from the start of the head on. */
function emitHeadedCases(writer: GoWriter, surroundings: MessageSurroundings, choice: ChoiceStep): void {
  const { version, family } = surroundings;
  const tag = tagStep(choice);
  const name = choice.by.kind === "prefix" ? (choice.by.name ?? "tag") : "tag";
  const part: Part = { name, step: tag.kind === "bytes" ? { ...tag, form: "bytes" } : tag, since: 1 };
  const parts = [...bodyIn(version, family).parts.slice(0, -1), part];
  writer.line("start := at");
  const owner = { pathPrefix: "frame", functionName: "", parts, tag: part };
  const reader = new PartsReader(writer, surroundings, owner, "", "nil, ");
  reader.parts(parts);
  const earlier = reader.values.earlierPart(name);
  emitCases(writer, surroundings, choice, switchText(earlier), (plain) => plainText(plain, earlier), "start");
  writer.line(
    `return nil, unknownTag(${quoted(`frame.${name}`)}, ${reader.startOf(name)}, ${shownPlain(earlier)}, ${quoted(family.typeName)})`,
  );
}

function emitCases(
  writer: GoWriter,
  surroundings: MessageSurroundings,
  choice: ChoiceStep,
  tag: string,
  plain: (plain: string | number) => string,
  fields: string,
): void {
  writer.line(`switch ${tag} {`);
  for (const [index, { type }] of messagesOf(choice).entries()) {
    writer.line(`case ${choice.cases[index]?.is.map(plain).join(", ")}:`);
    writer.indented(() => writer.line(`return ${messageReader(surroundings, type.name)}(data, ${fields}, end)`));
  }
  writer.line("}");
}
