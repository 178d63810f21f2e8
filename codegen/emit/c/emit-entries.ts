import { byteCount } from "../../model/max-size.ts";
import { checksOf } from "../../model/measure.ts";
import type { Family, VersionModel } from "../../model/model.ts";
import { acronymSnakeCase } from "../../model/naming.ts";
import { planBounds } from "../../plan/bounds.ts";
import type { DecoderFunction } from "../../plan/decoder-operations.ts";
import type { EncoderEntry } from "../../plan/encoder-program.ts";
import { frameSizeMax } from "../../plan/encoder-rules.ts";
import { headerOf } from "../../plan/frame-header.ts";
import { isVersioned } from "../../plan/frame-parts.ts";
import { distinctScales } from "../../plan/scales.ts";
import type { Shape } from "../../plan/shapes.ts";
import { familiesWithEnds } from "../../stream/frame-ends.ts";
import { address, floatText, sized, target } from "./c-text.ts";
import type { CodecFile } from "./codec-file.ts";
import { narrowed, type Place } from "./places.ts";
import { printDecoder } from "./print-decoder.ts";
import { printEncoder } from "./print-encoder.ts";
import type { CTypes } from "./value-types.ts";

/** The public names of a family. */
export function familyNames(types: CTypes, { typeName }: Family): Readonly<Record<FamilyName, string>> {
  const { names } = types;
  const verb = (name: string) => names.lower(`the function ${name} of ${typeName}`, `${name}_${typeName}`);
  const macro = (name: string) => names.upper(`the ${name} of ${typeName}`, `${typeName}_${name}`);
  // The names of a schema's types were public first, so on a clash the function gets another name.
  const sizeOf = acronymSnakeCase(`size_of_${typeName}`);
  const isTaken = types.declarations.some(({ name }) => acronymSnakeCase(name) === sizeOf);
  return {
    type: types.text({ kind: "union", name: typeName }),
    ...{
      decode: verb("decode"),
      encode: verb("encode"),
      sizeOf: names.lower(`the function size_of of ${typeName}`, isTaken ? `${sizeOf}_` : sizeOf),
      next: verb("next"),
      find: verb("find"),
      open: verb("open_with"),
    },
    ...{
      frameMax: macro("frame_max"),
      lineMax: macro("line_max"),
      searchBytes: macro("search_bytes"),
      searchCandidates: macro("search_candidates"),
      arenaFor: macro("arena_for"),
      arenaMax: macro("arena_max"),
    },
  };
}

type FamilyName =
  | "type"
  | "decode"
  | "encode"
  | "sizeOf"
  | "next"
  | "find"
  | "open"
  | "frameMax"
  | "lineMax"
  | "searchBytes"
  | "searchCandidates"
  | "arenaFor"
  | "arenaMax";

export function versionType({ names }: CTypes): string {
  return names.lower("the type of versions", "protocol_version");
}

/** The last parameters of a function that gives a message. */
export function messageParameters(file: CodecFile, family: Family): readonly string[] {
  return [
    `${file.runtime("arena")} *arena`,
    `${familyNames(file.types, family).type} *message`,
    ...(isVersioned(file.model) ? [`${versionType(file.types)} *version`] : []),
    `${file.runtime("error")} *error`,
  ];
}

export function emitVersions(file: CodecFile): void {
  const { header, model } = file;
  if (!isVersioned(model)) return;
  header.line("");
  header.doc("A version of the protocol.");
  header.line(`typedef uint32_t ${versionType(file.types)};`);
  for (const { number, doc } of model.versions) {
    header.doc(doc);
    header.line(`#define ${versionName(file, number)} ${number}u`);
  }
}

function versionName({ names }: CodecFile, number: number): string {
  return names.upper(`the version ${number}`, `v${number}`);
}

/** Emits the constants through which programs reach raw numbers. */
export function emitScales(file: CodecFile): void {
  for (const [name, { parameters, formula }] of distinctScales(file.model.all, acronymSnakeCase)) {
    const macro = file.names.upper(`the scale of ${name}`, `${name}_scale`);
    file.header.line("");
    file.header.doc(`Initializes the ${file.runtime("scale")} of ${name}, whose value is ${formula}.`);
    file.header.line(`#define ${macro} {${parameters.map(floatText).join(", ")}}`);
  }
}

/** Emits the maximum count or length that each field's constraints allow, so that programs can size their arrays. */
export function emitFieldBounds({ header, model, names, types }: CodecFile): void {
  for (const record of types.declarations) {
    for (const { name, part } of record.kind === "record" ? record.fields : []) {
      const checks = checksOf(part.step.kind === "optional" ? part.step.step : part.step, model.all);
      for (const [kind, unit] of [
        ["count", "elements"],
        ["length", "bytes on the wire"],
      ] as const) {
        const most = Math.min(...checks.map((one) => Number(one[kind]?.max ?? sizeMax)));
        if (most >= sizeMax) continue;
        header.line("");
        header.doc(`${record.name}.${name} has at most this many ${unit}.`);
        header.line(
          `#define ${names.upper(`the greatest ${kind} of ${record.name}.${name}`, `${record.name}_${name}_${kind}_max`)} ${most}u`,
        );
      }
    }
  }
}

/** Emits the macros that say how large the frames and the arena of a family can get. */
export function emitBounds(file: CodecFile, family: Family): void {
  const { header, model, types } = file;
  const names = familyNames(types, family);
  const define = (doc: string, macro: string, value: string) => {
    header.line("");
    header.doc(doc);
    header.line(`#define ${macro} ${value}`);
  };
  const [small, large] = [4, 8].map((pointer) =>
    planBounds(model, family, model.maxSize === undefined ? undefined : byteCount(model.maxSize), {
      sizeOf: (shape: Shape) => types.sizeOf(shape, pointer),
      isBoxed: (shape: Shape) => types.isBoxed(shape),
      keySize: 2 * pointer,
      padding: 7,
    }),
  ) as [Bounds, Bounds];
  const byPointer = (of: (bounds: Bounds) => number) =>
    of(small) === of(large) ? `${of(small)}u` : `(sizeof(void *) <= 4 ? ${of(small)}u : ${of(large)}u)`;
  const { frameMax } = large;
  const allowed = model.maxSize === undefined ? "" : " that the schema's maxSize allows";
  if (frameMax < sizeMax)
    define(`A buffer of this size holds every frame of a ${names.type}${allowed}.`, names.frameMax, `${frameMax}u`);
  if (frameMax < sizeMax / 2 && model.line !== undefined) {
    const { line } = model;
    const escaped = line.kind === "cobs" ? frameMax + Math.floor(frameMax / 254) + 2 : 2 * frameMax + 2;
    const size = line.kind === "delimiter" ? frameMax + line.bytes.length : escaped;
    define("A buffer of this size holds every such frame as it is on the line.", names.lineMax, `${size}u`);
  }
  const isSearched = model.line === undefined && familiesWithEnds(model).some((one) => one.family.name === family.name);
  // One more than `wire_kept_bytes`, because a full buffer is compacted at once.
  const searchBytes = 8 * frameMax + 129;
  if (isSearched && searchBytes < sizeMax) {
    define(
      `With a buffer of this size, ${names.find} keeps the frames that confirm a place.`,
      names.searchBytes,
      `${searchBytes}u`,
    );
    // A candidate can be pending at each byte of the largest frame, plus one where the reader lost sync.
    define(
      `With this many candidates, ${names.find} tracks every position at which a frame may begin.`,
      names.searchCandidates,
      `${frameMax + 1}u`,
    );
  }
  if (large.arena.fixed + large.arena.perByte < sizeMax) {
    const sum = `(${byPointer(({ arena }) => arena.fixed)} + ${byPointer(({ arena }) => arena.perByte)} * (size_t)(frame_size))`;
    define(
      `No valid frame of a ${names.type} with this size takes more of the arena.`,
      `${names.arenaFor}(frame_size)`,
      sum,
    );
  }
  if (large.arena.max < sizeMax)
    define(
      `No valid frame of a ${names.type}${allowed} takes more of the arena.`,
      names.arenaMax,
      // The size is at least 1, because C has no empty arrays.
      byPointer(({ arena }) => Math.max(1, arena.max)),
    );
}

type Bounds = ReturnType<typeof planBounds>;

/** A larger bound would be useless, and would not fit a 32-bit machine. */
const sizeMax = 2 ** 30;

export function emitDecode(file: CodecFile, family: Family): void {
  const { model, types, decoders } = file;
  const isWithVersion = isVersioned(model);
  const doc = `Decodes one whole frame. Texts and bytes of the message point into the frame or the arena, and lists into the arena. \`arena\` can be NULL if the message needs none${isWithVersion ? ", and so can `version`" : ""}. After an error the arena is as it was, and the message must not be used.`;
  const parameters = ["const uint8_t *frame", "size_t size", ...messageParameters(file, family)];
  file.publicFunction(familyNames(types, family).decode, doc, parameters, (writer) => {
    const read = (version: VersionModel) => {
      const key = decoders.entries[family.name]?.[version.number] ?? "";
      const whole: Place = { text: target("message"), shape: { kind: "union", name: family.typeName } };
      const place = narrowed(
        types,
        whole,
        types.shapes.of((decoders.functions[key] as DecoderFunction).result, family),
      ) as Place;
      for (const mark of place.marks ?? []) writer.line(mark);
      writer.line(
        `result = ${printDecoder(file, key)}(w, ${address(place.text)}, ${headerOf(model).size}, (ptrdiff_t)size);`,
      );
    };
    writer.line("wire_codec codec, *w = &codec;");
    writer.line("wire_begin_decoding(w, frame, arena, error);");
    writer.line("memset(message, 0, sizeof *message);");
    writer.line(`ptrdiff_t result = size > WIRE_SIZE_MAX ? ${file.failure("tooLarge", "0", "frame")} : 0;`);
    if (decoders.header !== undefined || isWithVersion) writer.line(`uint32_t number = ${model.versions[0]?.number};`);
    if (decoders.header !== undefined)
      writer.line(`if (result == 0) result = ${printDecoder(file, decoders.header)}(w, &number, 0, (ptrdiff_t)size);`);
    if (isWithVersion) writer.line("if (version != NULL) *version = number;");
    const isIn = ({ number }: VersionModel) => (isWithVersion ? ` && number == ${versionName(file, number)}` : "");
    writer.choose(model.versions.map((version) => [`result == 0${isIn(version)}`, () => read(version)]));
    writer.line("return wire_end_decoding(w, result, arena);");
  });
}

export function emitEncode(file: CodecFile, family: Family): void {
  const isWithVersion = isVersioned(file.model);
  const names = familyNames(file.types, family);
  const entries = file.encoders.entries.get(family.name) ?? [];
  const maxSize = frameSizeMax(file.model);
  const doc = `Writes the frame of a message${isWithVersion ? ", as a version has it," : ""} into \`room\` bytes, and gives its size. It may change all of these bytes, so the message must not point into them.`;
  const parameters = [
    `const ${names.type} *message`,
    ...(isWithVersion ? [`${versionType(file.types)} version`] : []),
    ...["uint8_t *frame", "size_t room", "size_t *size", `${file.runtime("error")} *error`],
  ];
  file.publicFunction(names.encode, doc, parameters, (writer) => {
    const write = ({ header, key }: EncoderEntry) => {
      if (header.length > 0) writer.line(`wire_put(w, ${sized(header)});`);
      const call = `${printEncoder(file, key)}(w, message)`;
      const result = maxSize === undefined ? call : `wire_limit_frame(w, ${call}, UINT64_C(${maxSize}))`;
      writer.line(`return wire_end_encoding(w, ${result}, size);`);
    };
    writer.line("wire_codec codec, *w = &codec;");
    writer.line("wire_begin_encoding(w, frame, room, error);");
    if (!isWithVersion) return write(entries[0] as EncoderEntry);
    writer.choose(entries.map((entry) => [`version == ${versionName(file, entry.version)}`, () => write(entry)]));
    writer.line(`return wire_end_encoding(w, ${file.failure("unsupportedVersion", "0", "version")}, size);`);
  });
}

/**
 * An encoder without a buffer counts its bytes, so the size needs no separate code for each message. With `readsFrame`
 * custom writers look at earlier bytes, so only a real frame gives the right size.
 */
export function emitSizeOf(file: CodecFile, family: Family, readsFrame: boolean): void {
  const isWithVersion = isVersioned(file.model);
  const names = familyNames(file.types, family);
  const room = file.code("size_of_room");
  const how = readsFrame
    ? `The schema's custom functions read the frame, so it encodes into ${room} bytes of the stack, and gives NO_ROOM for a larger frame.`
    : "It refuses what the encoder refuses, except by checks that need the bytes of the frame.";
  const doc = `Gives the size of the frame that ${names.encode} writes for a message. ${how}`;
  const parameters = [
    `const ${names.type} *message`,
    ...(isWithVersion ? [`${versionType(file.types)} version`] : []),
    ...["size_t *size", `${file.runtime("error")} *error`],
  ];
  file.publicFunction(names.sizeOf, doc, parameters, (writer) => {
    if (readsFrame) writer.line(`uint8_t frame[${room}];`);
    const frame = readsFrame ? "frame, sizeof frame" : "(uint8_t *)(uintptr_t)wire_no_bytes, 0";
    writer.line(`return ${names.encode}(message, ${isWithVersion ? "version, " : ""}${frame}, size, error);`);
  });
}
