import { defaultMaxSize } from "../../model/max-size.ts";
import type { Family, Line } from "../../model/model.ts";
import { isVersioned } from "../../plan/frame-parts.ts";
import { type FrameEnd, familiesWithEnds } from "../../stream/frame-ends.ts";
import { unlistedOf } from "../../stream/frame-marker.ts";
import { sized } from "./c-text.ts";
import type { CodecFile } from "./codec-file.ts";
import { familyNames, messageParameters } from "./emit-entries.ts";
import { printFinder, slotsOf } from "./print-finder.ts";

/** Emits the readers of the families whose frames have an end. Returns how many slots their finders need, or 0 without such a family. */
export function emitStreams(file: CodecFile): number {
  const { model } = file;
  const families = familiesWithEnds(model);
  for (const { family, end } of families) emitReaders(file, family, end);
  if (model.line !== undefined) emitToLine(file, model.line);
  const depth = model.all.types.reduce((sum, type) => sum + (type.depth ?? 0), 0);
  return families.reduce((most, { end }) => Math.max(most, 1, slotsOf(end.instructions, depth)), 0);
}

function emitReaders(file: CodecFile, family: Family, end: FrameEnd): void {
  const names = familyNames(file.types, family);
  const [more, line] = [file.code("more"), end.line && lineText(file, end.line)];
  const parameters = [`${file.runtime("reader")} *reader`, ...messageParameters(file, family)];
  const version = isVersioned(file.model) ? "version" : "NULL";
  const waits = `After ${file.code("no_room")} empty the arena and call again: a frame is passed over only if the arena was empty.`;
  const emit = (name: string, doc: string, call: string) =>
    file.publicFunction(name, doc, parameters, (writer) => {
      writer.line(
        `const wire_call call = {reader, ${familyFunction(file, family, end)}(), arena, message, ${version}, error};`,
      );
      writer.line(`return ${call};`);
    });
  emit(
    names.next,
    `Gives the next message of a stream, or ${more}. After a bad frame whose end is known the next call goes on. Otherwise it returns the same error. ${waits}`,
    line ? `wire_next_on_line(&call, ${line}, WIRE_STRICT)` : "wire_next(&call, false)",
  );
  emit(
    names.find,
    `Gives the next valid message of a stream that can be damaged, or ${more}. It skips all other bytes, and counts them in the reader. ${waits}${line ? "" : ` A reader without candidates gives ${file.code("invalid_value")}.`}`,
    line ? `wire_next_on_line(&call, ${line}, WIRE_SKIPPING)` : "wire_next_valid(&call)",
  );
  if (end.isOpening)
    emit(
      names.open,
      `Like ${names.next}, but bytes that are not such an opening frame stay in the reader.`,
      line ? `wire_next_on_line(&call, ${line}, WIRE_OPENING)` : "wire_next(&call, true)",
    );
}

/** Prints the function that returns what readers know of a family. */
function familyFunction(
  file: CodecFile,
  family: Family,
  { instructions, search, line, maxSize = defaultMaxSize }: FrameEnd,
): string {
  const { names, types } = file;
  const { typeName } = family;
  const own = familyNames(types, family);
  const define = (role: string, head: string, ...lines: readonly string[]) => {
    const name = names.internal(`${role} of ${typeName}`, `wire_${role}_${typeName}`);
    return file.function(
      name,
      () => `static ${head.replace("@", name)}`,
      (writer) => lines.map((one) => writer.line(one)),
    );
  };
  const decode = define(
    "decode",
    `${file.runtime("code")} @(const uint8_t *frame, size_t size, ${file.runtime("arena")} *arena, void *message, void *version, ${file.runtime("error")} *error)`,
    `return ${own.decode}(frame, size, arena, message, ${isVersioned(file.model) ? "version, " : ""}error);`,
  );
  const members: unknown[] = [decode, Math.min(maxSize, 2 ** 31 - 1)];
  if (line === undefined) {
    const unlisted = unlistedOf(family, file.model.all)?.typeName;
    const other = unlisted && types.alternative({ kind: "union", name: typeName }, { kind: "record", name: unlisted });
    const isOther = other && `return ((const ${own.type} *)message)->type == ${other.constant};`;
    const { offset = 0, bytes = [] } = search.marker ?? {};
    members.push(
      printFinder(file, typeName, instructions),
      isOther ? define("is_unlisted", "bool @(const void *message)", isOther) : "NULL",
      ...[bytesText(bytes), offset, search.checkedBits],
    );
  }
  return define(
    "family",
    "const wire_family *@(void)",
    `static const wire_family family = {${members.join(", ")}};`,
    "return &family;",
  );
}

function lineText(file: CodecFile, line: Line): string {
  const delimiter = line.kind === "delimiter" ? line.bytes : [{ slip: 0xc0, hdlc: 0x7e, cobs: 0 }[line.kind]];
  const fromLine = line.kind === "delimiter" ? "NULL" : `wire_from_${line.kind}`;
  return `&${file.constant("line", "wire_line", `{${bytesText(delimiter)}, ${fromLine}}`)}`;
}

function emitToLine(file: CodecFile, line: Line): void {
  const frame = "wire_bytes(frame, (ptrdiff_t)frame_size)";
  const call =
    line.kind === "cobs"
      ? `wire_put_cobs(&w, ${frame})`
      : line.kind === "delimiter"
        ? `wire_put_delimited(&w, ${frame}, wire_bytes(${sized(line.bytes)}))`
        : `wire_put_escaped(&w, ${frame}, ${line.kind === "slip"}, wire_bytes(${sized(line.kind === "hdlc" ? line.escaped : [])}))`;
  const doc = "Writes the bytes that carry an encoded frame on the line. `line` and `frame` must not overlap.";
  const parameters = ["const uint8_t *frame", "size_t frame_size", "uint8_t *line", "size_t room", "size_t *size"];
  file.publicFunction(file.runtime("to_line"), doc, [...parameters, `${file.runtime("error")} *error`], (writer) => {
    writer.line("wire_codec w;");
    writer.line("wire_begin_encoding(&w, line, room, error);");
    writer.line(`return wire_end_encoding(&w, ${call}, size);`);
  });
}

function bytesText(bytes: readonly number[]): string {
  return `{(const uint8_t *)${sized(bytes)}}`;
}
