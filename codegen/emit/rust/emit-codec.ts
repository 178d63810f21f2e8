import type { Family } from "../../model/model.ts";
import { frameSizeMax } from "../../plan/encoder-rules.ts";
import { headerOf } from "../../plan/frame-header.ts";
import { lengthField } from "../../plan/frame-length.ts";
import { isVersioned } from "../../plan/frame-parts.ts";
import { integerShape } from "../../plan/shapes.ts";
import type { CodecFile } from "./codec-file.ts";
import { lengthOf, readNumber, signedType, wideType } from "./numbers.ts";
import { printDecoder } from "./print-decoder.ts";
import { printEncoder } from "./print-encoder.ts";
import {
  apart,
  block,
  bytesText,
  docLines,
  fileText,
  type Lines,
  matchOf,
  quoted,
  type RustModule,
} from "./rust-text.ts";

/** Emits `codec.rs`: the methods of each family, and the functions that they call. */
export function emitCodec(file: CodecFile): RustModule {
  const entries = file.model.all.families.map((family) => {
    const type = file.spelling.types.of({ kind: "union", name: family.typeName });
    const borrows = file.spelling.types.borrows(type);
    const methods = [decode(file, family, borrows), ...encode(file, family), frameLength(file, family)];
    return block(`impl${borrows ? "<'a>" : ""} ${file.spelling.type(type)}`, apart(methods));
  });
  return { name: "codec", text: fileText(apart([head, ...entries, ...file.items])) };
}

const head: Lines = [
  "//! Decoders and encoders. They make the same checks in the same order as those in other languages.",
  "",
  "// Every schema gets the same forms of functions and checks, also where a shorter one would do.",
  "#![allow(unreachable_code, unreachable_patterns, unused_assignments, unused_comparisons, unused_imports, unused_variables)]",
  `#![allow(${[
    ...[
      "absurd_extreme_comparisons",
      "approx_constant",
      "collapsible_if",
      "disallowed_names",
      "excessive_precision",
      "explicit_counter_loop",
      "len_zero",
      "manual_range_contains",
    ],
    ...[
      "manual_range_patterns",
      "match_single_binding",
      "needless_late_init",
      "needless_lifetimes",
      "ptr_arg",
      "single_match",
    ],
    ...["too_many_arguments", "type_complexity", "useless_conversion"],
  ]
    .map((lint) => `clippy::${lint}`)
    .join(", ")})]`,
  "",
  "use alloc::{borrow::Cow, boxed::Box, collections::BTreeMap, vec::Vec};",
  "use core::net::{Ipv4Addr, Ipv6Addr};",
  "",
  "use super::messages as m;",
  "use super::wire::{self, WireError, Writer};",
];

function decode(file: CodecFile, family: Family, borrows: boolean): Lines {
  const { model, decoders } = file;
  const hasVersion = isVersioned(model);
  const header =
    decoders.header === undefined ? undefined : `${printDecoder(file, decoders.header)}(frame, 0, frame.len())?`;
  const arms = model.versions.map(({ number }, index) => {
    const read = `${printDecoder(file, decoders.entries[family.name]?.[number] ?? "")}(frame, ${headerOf(model).size}, frame.len())`;
    const pattern = index === model.versions.length - 1 ? "_" : String(number);
    return [pattern, [hasVersion ? `Ok((${read}?, m::ProtocolVersion::V${number}))` : read]] as const;
  });
  const body =
    arms.length > 1
      ? matchOf(header ?? "", arms)
      : [...(header === undefined ? [] : [`${header};`]), ...(arms[0]?.[1] ?? [])];
  return [
    ...docLines([
      `Reads the message of one whole frame${hasVersion ? ", and the version in which it was written" : ""}.${borrows ? " Texts and bytes borrow from the frame where they can." : ""}`,
      "# Errors",
      "The bytes are not a message of this family.",
    ]),
    "#[inline]",
    ...block(
      `pub fn decode(frame: &${borrows ? "'a " : ""}[u8]) -> Result<${hasVersion ? "(Self, m::ProtocolVersion)" : "Self"}, WireError>`,
      body,
    ),
  ];
}

function encode(file: CodecFile, family: Family): readonly Lines[] {
  const hasVersion = isVersioned(file.model);
  const entries = file.encoders.entries.get(family.name) ?? [];
  const maxSize = frameSizeMax(file.model);
  const check = maxSize === undefined ? "" : `.and_then(|()| out.require_size(${maxSize}))`;
  const arms = entries.map(({ version, header, key }) => {
    const write = `${printEncoder(file, key)}(out, self)${check}.map_err(|error| out.refuse(error, ${version}))`;
    return [
      `m::ProtocolVersion::V${version}`,
      [...(header.length === 0 ? [] : [`out.put(${bytesText(header)});`]), write],
    ] as const;
  });
  const [parameter, argument, how] = hasVersion
    ? [", version: m::ProtocolVersion", ", version", ", as a version writes it"]
    : ["", "", ""];
  const refusal = `The message breaks the schema${hasVersion ? ", or the version has no place for a part of it" : ""}.`;
  return [
    [
      ...docLines([`Appends the frame of the message${how}.`, "# Errors", `${refusal} \`bytes\` is then as it was.`]),
      "#[inline]",
      ...block(`pub fn encode(&self, bytes: &mut Vec<u8>${parameter}) -> Result<(), WireError>`, [
        "let out = &mut Writer::new(bytes);",
        ...(hasVersion ? matchOf("version", arms) : (arms[0]?.[1] ?? [])),
      ]),
    ],
    [
      ...docLines([
        `Returns the frame of the message${how}. \`encode\` is faster with a vector that is used again.`,
        "# Errors",
        refusal,
      ]),
      ...block(`pub fn to_vec(&self${parameter}) -> Result<Vec<u8>, WireError>`, [
        "let mut bytes = Vec::with_capacity(64);",
        `self.encode(&mut bytes${argument})?;`,
        "Ok(bytes)",
      ]),
    ],
  ];
}

function frameLength({ model, spelling }: CodecFile, family: Family): Lines {
  const place = lengthField(model, family);
  if (place === undefined) return [];
  const { offset, number, scale } = place;
  const [path, isFixed] = [quoted(`frame.${place.name}`), number.coding === "fixed"];
  const start = isFixed ? String(offset + number.bits / 8) : "start";
  const isShort = isFixed
    ? `data.len() < ${start}`
    : `!wire::has_varint(data, ${offset}, ${Math.ceil(number.bits / 7)})`;
  const refuse = (condition: string, reason: string) =>
    block(`if ${condition}`, [`return Err(wire::out_of_range(${path}, ${offset}, number, "${reason}"));`]);
  const { bytesMax, isShortest } = number;
  const varint = [
    `let (number, start) = wire::varint(data, ${offset}, data.len(), ${number.bits}, ${path})?;`,
    ...(bytesMax === undefined
      ? []
      : refuse(`start > ${offset + bytesMax}`, `which takes more than ${bytesMax} bytes`)),
    ...(isShortest ? refuse(`start > ${offset + 1} && data[start - 1] == 0`, "which is not in its shortest form") : []),
  ];
  const raw =
    number.coding === "zigzag"
      ? { text: "wire::unzigzag(number)", type: signedType }
      : { text: "number", type: wideType };
  const type = integerShape(number);
  const length = lengthOf(
    spelling,
    { text: spelling.converted(isFixed ? readNumber(number, "data", String(offset)) : raw, type), type },
    scale,
  );
  return [
    ...docLines([
      "Returns the size of the frame at the start of some bytes of a stream, or `None` if more bytes are needed to tell. It checks neither constants nor a limit. For bytes from a peer, use the readers of streams, which do.",
      "# Errors",
      "No frame can have this length, or it does not fit a `usize`.",
    ]),
    ...block("pub fn frame_length(data: &[u8]) -> Result<Option<usize>, WireError>", [
      ...block(`if ${isShort}`, ["return Ok(None);"]),
      ...(isFixed ? [] : varint),
      `wire::frame_size(${start}, ${length.text}, ${path}, ${offset})`,
    ]),
  ];
}
