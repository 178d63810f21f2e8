import { defaultMaxSize } from "../../model/max-size.ts";
import type { Family, Line, Model } from "../../model/model.ts";
import { acronymSnakeCase, pascalCase } from "../../model/naming.ts";
import { isVersioned } from "../../plan/frame-parts.ts";
import { type FrameEnd, familiesWithEnds } from "../../stream/frame-ends.ts";
import { unlistedOf } from "../../stream/frame-marker.ts";
import type { Instruction } from "../../stream/instructions.ts";
import { runtimeSource } from "../runtime-source.ts";
import { apart, block, bytesText, fileText, type Lines, quoted, type RustModule } from "./rust-text.ts";
import type { RustTypes } from "./rust-types.ts";
import { Spelling } from "./spelling.ts";

/** Emits the module `stream` and its runtime, with `decoder()` for each family whose frames have an end. */
export function emitStreams(model: Model, types: RustTypes): readonly RustModule[] {
  const families = familiesWithEnds(model);
  if (families.length === 0) return [];
  const spelling = new Spelling(types, "m::");
  const body = apart([
    ...(model.line === undefined ? [] : lineItems(model.line)),
    ...families.flatMap(({ family, end }) => familyItems(model, family, end, spelling)),
  ]);
  const uses = (prefix: string) => body.some((line) => line.includes(prefix));
  const imports = [
    "use super::messages as m;",
    "use super::stream_cutter::Framing;",
    ...["Order", "Step"].filter((name) => uses(`${name}::`)).map((name) => `use super::stream_finder::${name};`),
    ...(model.line === undefined ? [] : ["use super::stream_line::Line;"]),
    "use super::wire::WireError;",
    ...(uses("Code::") ? ["use super::wire::WireErrorCode as Code;"] : []),
    ...(model.line === undefined ? [] : ["use alloc::vec::Vec;"]),
  ];
  const exports = [
    "pub use super::stream_decoder::{Family, Skipped, StreamDecoder};",
    '#[cfg(feature = "std")]',
    "pub use super::stream_reader::MessageReader;",
  ];
  const head = ["//! Readers that turn the bytes of a stream into messages."];
  const runtime = (name: string) => ({ name, text: runtimeSource(`rust/runtime/${name}.rs`) });
  return [
    { name: "stream", isPublic: true, text: fileText(apart([head, imports, exports, body])) },
    ...["stream_cutter", "stream_decoder", "stream_finder", "stream_line", "stream_search"].map(runtime),
    { ...runtime("stream_reader"), feature: "std" },
  ];
}

function lineItems(line: Line): readonly Lines[] {
  const bytes = line.kind === "hdlc" ? line.escaped : line.kind === "delimiter" ? line.bytes : undefined;
  return [
    [`static LINE: Line = Line::${pascalCase(line.kind)}${bytes === undefined ? "" : `(${bytesText(bytes)})`};`],
    [
      "/// The bytes that carry an encoded frame on the line.",
      "///",
      "/// # Errors",
      "///",
      "/// If the line cannot carry the frame.",
      ...block("pub fn to_line(frame: &[u8]) -> Result<Vec<u8>, WireError>", ["LINE.carrying(frame)"]),
    ],
  ];
}

function familyItems(model: Model, family: Family, end: FrameEnd, spelling: Spelling): readonly Lines[] {
  const type = spelling.types.of({ kind: "union", name: family.typeName });
  const hasVersion = isVersioned(model);
  const decoded = hasVersion ? `(${spelling.type(type)}, m::ProtocolVersion)` : spelling.type(type);
  const message = spelling.owned({ text: hasVersion ? "decoded.0" : "decoded", type });
  const decode = `${spelling.path(type)}::decode(frame)`;
  // The path is qualified, because `Self::Decoded` could also name a message.
  const associated = "<Self as Family>::Decoded";
  const unlisted = unlistedOf(family, model.all);
  const pattern = unlisted && `${spelling.path(type, unlisted.name)} { .. }`;
  const check = pattern ? `|decoded| matches!(decoded${hasVersion ? ".0" : ""}, ${pattern})` : "|_| false";
  return [
    block(`impl ${spelling.type(type, "'static")}`, [
      "/// A decoder for a stream of these messages.",
      ...block("pub fn decoder() -> StreamDecoder<Self>", ["StreamDecoder::new()"]),
    ]),
    block(
      `impl Family for ${spelling.type(type, "'_")}`,
      apart([
        [`type Decoded<'a> = ${decoded};`],
        block(`fn decode_frame(frame: &[u8]) -> Result<${associated}<'_>, WireError>`, [decode]),
        block(`fn owned(decoded: ${associated}<'_>) -> ${associated}<'static>`, [
          hasVersion ? `(${message}, decoded.1)` : message,
        ]),
        block("fn framing() -> &'static Framing", [...framing(end, `|frame| ${decode}.map(${check})`), "&FRAMING"]),
      ]),
    ),
  ];
}

function framing({ instructions, search, line, isOpening, maxSize }: FrameEnd, check: string): Lines {
  const steps = (name: string, all: readonly Instruction[]) => [
    `static ${name}: [Step; ${all.length}] = [`,
    ...all.map((step) => `    ${stepText(step)},`),
    "];",
  ];
  const own = line === undefined ? "&STEPS" : "&[]";
  const fields = {
    steps: own,
    line: line === undefined ? "None" : "Some(&LINE)",
    marker: bytesText(search.marker?.bytes ?? []),
    marker_offset: search.marker?.offset ?? 0,
    checked_bits: search.checkedBits,
    is_opening: isOpening === true,
    max_size: maxSize ?? defaultMaxSize,
    check,
  };
  const values = Object.entries(fields).map(([name, value]) => `${name}: ${value},`);
  return [
    ...(line === undefined ? steps("STEPS", instructions) : []),
    ...block("static FRAMING: Framing = Framing", values, "};"),
  ];
}

function stepText({ op, ...properties }: Instruction): string {
  const fields = Object.entries(properties).map(
    ([name, value]) => `${acronymSnakeCase(name)}: ${valueText(name, value)}`,
  );
  return `Step::${pascalCase(op)}${fields.length === 0 ? "" : ` { ${fields.join(", ")} }`}`;
}

function valueText(name: string, value: unknown): string {
  if (Array.isArray(value)) {
    if (name === "bytes") return bytesText(value);
    return `&[${value.map((one) => (name === "texts" ? `&[${one.join(", ")}]` : `(${one.join(", ")})`)).join(", ")}]`;
  }
  if (typeof value !== "string") return String(value);
  if (name === "code") return `Code::${value.slice("ERR_WIRE".length).toLowerCase().replaceAll(/_(.)/g, capital)}`;
  return name === "order" ? `Order::${pascalCase(value)}` : quoted(value);
}

function capital(_: string, letter: string): string {
  return letter.toUpperCase();
}
