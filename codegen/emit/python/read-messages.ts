import { fixedBits } from "../../model/measure.ts";
import type { ChoiceStep, Family, Part, Plain, VersionModel } from "../../model/model.ts";
import { after, distanceText, type Place, placeText } from "../typescript/codec-file.ts";
import { hasPlainTag, tagStep } from "../typescript/emit-read-messages.ts";
import { headerOf, wireNumberOf } from "../typescript/frame-header.ts";
import { bodyIn, choiceOf, isVersioned, messageIn, messagesIn } from "../typescript/frame-parts.ts";
import { frameOwner } from "../typescript/framed-messages.ts";
import type { FieldOwner } from "../typescript/wire-value.ts";
import type { CodecModule, Surroundings } from "./codec-module.ts";
import { sliceText } from "./expressions.ts";
import { snakeCase } from "./names.ts";
import { bytesLiteral, type PythonWriter, quoted } from "./python-text.ts";
import { PartsReader } from "./read-parts.ts";

/** The parts that the functions for a message read and write: without a tag that stands alone before its fields. */
export function messageOwner(version: VersionModel, family: Family, name: string, functionName: string): FieldOwner {
  const body = bodyIn(version, family);
  const choice = choiceOf(body);
  if (choice === undefined || !hasPlainTag(body.parts, choice)) return frameOwner(version, family, name, functionName);
  return { pathPrefix: name, functionName, parts: messageIn(version, family, name).parts, isMessage: true };
}

/** Returns the name of the function that reads the fields of a message: `_read_create_session(data, at, end)`. */
export function messageReader({ file, version }: Surroundings, family: Family, name: string): string {
  const layout = file.messageLayout(family, name, version);
  const { typeName } = messageIn(layout.version, family, name).type;
  const functionName = file.nameFor(typeName + layout.suffix, `message ${typeName} ${layout.suffix}`);
  return file.function(`_read_${functionName}`, () => ({
    parameters: ["data: bytes", "at: int", "end: int"],
    returns: file.type(typeName),
    body: (writer) => {
      const owner = messageOwner(layout.version, family, name, functionName);
      const reader = new PartsReader(writer, { file, version: layout.version, family }, owner, {
        base: "at",
        delta: 0,
      });
      reader.all();
      reader.finish();
      const { parts } = frameOwner(file.model.all, family, name, "");
      writer.line(`return ${reader.object(typeName, { kind: "sequence", parts })}`);
    },
  }));
}

/** Emits `decode_client_message`. */
export function emitDecode(file: CodecModule, family: Family): void {
  const type = file.type(family.typeName);
  const isWithVersion = isVersioned(file.model);
  file.function(`decode_${snakeCase(family.typeName)}`, () => ({
    parameters: ["frame: bytes"],
    returns: isWithVersion ? `tuple[${type}, ProtocolVersion]` : type,
    doc: [
      `The message of a frame${isWithVersion ? ", and the version in which it was written" : ""}.`,
      "Raises WireError for bytes that are no message.",
    ],
    body: (writer) => {
      const first = file.model.versions[0];
      if (first === undefined) throw new Error("a schema has at least one version");
      const key = keyOf(file, family, first);
      const header = headerOf(file).size;
      if (key === undefined) emitByTag(writer, file, family);
      else if (key.text === "") {
        const read = messageReader({ file, version: first, family }, family, onlyMessage(first, family));
        writer.line(`return ${read}(frame, 0, len(frame))`);
      } else {
        writer.line(`found = ${readerTable(file, family)}.get(${key.text})`);
        writer.block("if found is None", () => writer.line(`raise ${refusal(file, family)}(frame)`));
        const start = header + (key.isPlain ? key.size : 0);
        if (isWithVersion) {
          writer.line("version, read = found");
          writer.line(`return read(frame, ${start}, len(frame)), version`);
        } else writer.line(`return found(frame, ${start}, len(frame))`);
      }
    },
  }));
}

function onlyMessage(version: VersionModel, family: Family): string {
  const [message] = messagesIn(version, family);
  if (message === undefined) throw new Error(`the family ${family.name} has no message`);
  return message.type.name;
}

/** The bytes of a frame that say how to read it. */
interface Key {
  /** The expression for them; empty if there is only one message and no header. */
  readonly text: string;
  /** The tag stands right before the fields and has so many bytes. */
  readonly isPlain: boolean;
  readonly size: number;
  /** The tag as it stands there; `undefined` if it has only some bits of a byte. */
  readonly bytesOf: ((tag: Plain) => Uint8Array) | undefined;
  /** Where the bits of the tag are in their byte. */
  readonly shift: number;
  readonly mask: number;
}

/** Where frames have their tag; `undefined` if it has no fixed place. */
function keyOf(file: CodecModule, family: Family, version: VersionModel): Key | undefined {
  const header = headerOf(file).size;
  const headText = header === 0 ? "" : `frame[:${header}]`;
  const body = bodyIn(version, family);
  const choice = choiceOf(body);
  const none = { isPlain: false, size: 0, shift: 0, mask: 0 };
  if (choice === undefined) return { ...none, text: headText, bytesOf: () => new Uint8Array() };
  const tag = tagStep(choice);
  const before = fixedBits({ kind: "sequence", parts: body.parts.slice(0, -1) }, version);
  const bits = fixedBits(tag);
  if (before === undefined || bits === undefined) return undefined;
  const first = header + Math.floor(before / 8);
  if (before % 8 === 0 && bits % 8 === 0) {
    const size = bits / 8;
    const isPlain = hasPlainTag(body.parts, choice);
    const text =
      first === header
        ? `frame[:${first + size}]`
        : [headText, `frame[${first}:${first + size}]`].filter(Boolean).join(" + ");
    return { ...none, text, isPlain, size, bytesOf: (plain) => tagBytes(tag, plain, size) };
  }
  if (header > 0 || tag.kind !== "number" || (before % 8) + bits > 8) return undefined;
  const shift = tag.order === "little" ? before % 8 : 8 - (before % 8) - bits;
  return { ...none, text: `frame[${first}:${first + 1}]`, bytesOf: undefined, shift, mask: 2 ** bits - 1 };
}

export function tagBytes(tag: ReturnType<typeof tagStep>, plain: Plain, size: number): Uint8Array {
  if (tag.kind === "bytes") {
    const bytes = new Uint8Array(size).fill(tag.fill ?? 0);
    bytes.set(Buffer.from(String(plain), "latin1"));
    return bytes;
  }
  const bytes = Uint8Array.from({ length: size }, (_, index) =>
    Number(BigInt.asUintN(8, BigInt(plain) >> BigInt(8 * index))),
  );
  return tag.order === "little" ? bytes : bytes.reverse();
}

/** What begins the frames of a version. */
export function headerBytes(file: CodecModule, version: VersionModel): Uint8Array {
  const { magic, version: number } = headerOf(file);
  const own = number === undefined ? new Uint8Array() : tagBytes(number, wireNumberOf(version), number.bits / 8);
  return Uint8Array.of(...magic, ...own);
}

/** The readers of all messages, by the bytes that say which one it is. */
function readerTable(file: CodecModule, family: Family): string {
  const name = `_${snakeCase(family.typeName).toUpperCase()}_READERS`;
  const type = file.type(family.typeName);
  const isWithVersion = isVersioned(file.model);
  const entries = file.model.versions.flatMap((version) =>
    casesOf(version, family).flatMap(({ is, name: message }) => {
      const read = messageReader({ file, version, family }, family, message);
      const value = isWithVersion ? `(${version.number}, ${read})` : read;
      const key = keyOf(file, family, version);
      return is.map((plain) => {
        const bytes = key?.bytesOf?.(plain);
        return `${bytes === undefined ? plain : bytesLiteral([...headerBytes(file, version), ...bytes])}: ${value}`;
      });
    }),
  );
  const reader = isWithVersion ? `tuple[ProtocolVersion, _Reader[${type}]]` : `_Reader[${type}]`;
  const [first] = file.model.versions;
  const key = first === undefined ? undefined : keyOf(file, family, first);
  if (key === undefined || key.bytesOf !== undefined) return file.table(name, `dict[bytes, ${reader}]`, entries);
  const byTag = file.table(`${name}_BY_TAG`, `dict[int, ${reader}]`, entries);
  return file.table(name, `dict[bytes, ${reader}]`, [`**wire.by_bits(${key.shift}, ${key.mask}, ${byTag})`]);
}

interface MessageCase {
  readonly name: string;
  /** Its tags; one empty text if there is only this message. */
  readonly is: readonly Plain[];
}

export function casesOf(version: VersionModel, family: Family): readonly MessageCase[] {
  const choice = choiceOf(bodyIn(version, family));
  return messagesIn(version, family).map(({ type }, index) => ({
    name: type.name,
    is: choice === undefined ? [""] : (choice.cases[index]?.is ?? []),
  }));
}

/** The function that says why no reader takes a frame. */
function refusal(file: CodecModule, family: Family): string {
  const name = snakeCase(family.typeName);
  return file.function(`_refuse_${name}`, () => ({
    parameters: ["data: bytes"],
    returns: "wire.WireError",
    doc: ["Says why a frame is none of this family."],
    body: (writer) => {
      const { versions } = file.model;
      emitHeader(writer, file);
      for (const [index, version] of versions.entries()) {
        const emit = () => {
          const choice = choiceOf(bodyIn(version, family));
          if (choice === undefined) writer.line('raise AssertionError("a frame with this header has a reader")');
          else {
            const { local, at, path } = emitTag(writer, file, family, version, choice, headerOf(file).size);
            writer.line(`return wire.unknown_tag(${path}, ${at}, ${local}, "${family.typeName}")`);
          }
        };
        if (index < versions.length - 1) writer.block(`if version == ${wireNumberOf(version)}`, emit);
        else emit();
      }
    },
  }));
}

function emitHeader(writer: PythonWriter, file: CodecModule): void {
  const { magic, version, size } = headerOf(file);
  if (size === 0) {
    writer.line("end = len(data)");
    return;
  }
  const numbers = file.model.versions.map(wireNumberOf);
  const known = numbers.length === 1 ? `(${numbers[0]},)` : `(${numbers.join(", ")})`;
  const header = `${bytesLiteral(magic)}, ${(version?.bits ?? 0) / 8}, "${version?.order ?? "big"}"`;
  writer.line(`${numbers.length > 1 ? "version = " : ""}wire.check_header(data, ${header}, ${known})`);
  writer.line("end = len(data)");
}

/** Emits code that reads the head of a frame up to the tag. */
function emitTag(
  writer: PythonWriter,
  file: CodecModule,
  family: Family,
  version: VersionModel,
  choice: ChoiceStep,
  start: number,
): { readonly local: string; readonly at: string; readonly path: string; readonly next: string } {
  const tag = tagStep(choice);
  const name = choice.by.kind === "prefix" ? (choice.by.name ?? "tag") : "tag";
  const path = quoted(`frame.${name}`);
  const opening = bodyIn(version, family).parts.slice(0, -1);
  const part: Part = { name, step: tag, since: 1 };
  const parts = tag.kind === "number" ? [...opening, part] : opening;
  const owner = { pathPrefix: "frame", functionName: "", parts, tag: part };
  writer.line(`at = ${start}`);
  const place: Place = { base: "at", delta: 0 };
  const reader = new PartsReader(writer, { file, version, family }, owner, place);
  reader.parts(parts);
  const { values } = reader;
  if (tag.kind === "number") {
    const local = values.numbers.get(name) ?? name;
    return { local, at: reader.startOf(name), path, next: placeText(values.place) };
  }
  const at = placeText(values.place);
  if (tag.extent.kind === "fixed") {
    const { count } = tag.extent;
    writer.raiseIf(
      `${distanceText(values.end, values.place)} < ${count}`,
      `wire.truncated_value(${path}, ${at}, ${values.end}, ${count})`,
    );
    const next = placeText(after(values.place, count));
    const fill = bytesLiteral([tag.fill ?? 0]);
    writer.line(`tag = data[${sliceText(at, next)}].rstrip(${fill}).decode("latin-1")`);
    return { local: "tag", at, path, next };
  }
  writer.raiseIf(
    `${distanceText(values.end, values.place)} < 1`,
    `wire.truncated_value(${path}, ${at}, ${values.end}, 1)`,
  );
  writer.line(`tag_end = ${placeText(after(values.place, 1))} + data[${at}]`);
  writer.raiseIf(
    `tag_end > ${values.end}`,
    `wire.truncated_value(${path}, ${at}, ${values.end}, ${distanceText("tag_end", values.place)})`,
  );
  writer.line(`tag = data[${sliceText(placeText(after(values.place, 1)), "tag_end")}].decode("latin-1")`);
  return { local: "tag", at, path, next: "tag_end" };
}

/** Emits the choice between messages whose tag has no fixed place. */
function emitByTag(writer: PythonWriter, file: CodecModule, family: Family): void {
  const { versions } = file.model;
  writer.line("data = frame");
  emitHeader(writer, file);
  for (const [index, version] of versions.entries()) {
    const emit = () => {
      const body = bodyIn(version, family);
      const choice = choiceOf(body);
      if (choice === undefined) throw new Error("only one of several messages has a tag");
      const header = headerOf(file).size;
      const { local, at, path, next } = emitTag(writer, file, family, version, choice, header);
      const suffix = versions.length === 1 ? "" : `_V${version.number}`;
      const type = file.type(family.typeName);
      const entries = casesOf(version, family).flatMap(({ is, name }) =>
        is.map((plain) => `${JSON.stringify(plain)}: ${messageReader({ file, version, family }, family, name)}`),
      );
      const tagType = typeof choice.cases[0]?.is[0] === "string" ? "str" : "int";
      const name = `_${snakeCase(family.typeName).toUpperCase()}_READERS${suffix}`;
      writer.line(`read = ${file.table(name, `dict[${tagType}, _Reader[${type}]]`, entries)}.get(${local})`);
      writer.raiseIf("read is None", `wire.unknown_tag(${path}, ${at}, ${local}, "${family.typeName}")`);
      const message = `read(data, ${hasPlainTag(body.parts, choice) ? next : header}, end)`;
      writer.line(`return ${message}${isVersioned(file.model) ? `, ${version.number}` : ""}`);
    };
    if (index < versions.length - 1) writer.block(`if version == ${wireNumberOf(version)}`, emit);
    else emit();
  }
}
