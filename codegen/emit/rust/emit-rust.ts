import type { Model } from "../../model/model.ts";
import { distinctScales } from "../../plan/scales.ts";
import { customFunctions } from "../custom-functions.ts";
import type { GeneratedFile, GenerateOptions } from "../generated-file.ts";
import { generatedHeader } from "../generated-header.ts";
import { PublicNames } from "../public-names.ts";
import { runtimeSource } from "../runtime-source.ts";
import { CodecFile, scaleText } from "./codec-file.ts";
import { emitCodec } from "./emit-codec.ts";
import { emitJson } from "./emit-json.ts";
import { emitMessages } from "./emit-messages.ts";
import { emitStreams } from "./emit-streams.ts";
import { constantName, packageName } from "./names.ts";
import { apart, docLines, fileText, type RustModule } from "./rust-text.ts";
import { RustTypes } from "./rust-types.ts";

/** Emits a crate with the name of the protocol, or a module for an existing crate: its types, encoders and decoders. */
export function emitRust(
  model: Model,
  { sourceName, rust = {} }: Pick<GenerateOptions, "sourceName" | "rust">,
): readonly GeneratedFile[] {
  const name = packageName(model.protocol);
  const types = new RustTypes(model);
  const codec = new CodecFile(model, types);
  const printed: readonly RustModule[] = [emitMessages(model, types), emitCodec(codec), ...emitScales(codec)];
  const modules: readonly RustModule[] = [
    ...printed,
    ...emitJson(model, types),
    ...emitStreams(model, types),
    ...[...codec.runtime].map((file) => ({ name: file, text: runtimeSource(`rust/runtime/${file}.rs`) })),
    ...(rust.functions === undefined ? [] : [{ name: "functions", text: rust.functions, isPublic: true }]),
  ];
  const isIncluded = rust.isIncluded === true;
  const isModule = isIncluded || rust.isModule === true;
  const files = [
    ...(isIncluded ? [{ name: "mod", text: includedRoot }] : []),
    { name: isIncluded ? "root" : isModule ? "mod" : "lib", text: rootOf(model, modules, isModule) },
    ...modules.map((one) => ({ ...one, text: isModule ? withAlloc(one.text) : one.text })),
  ].map((one) => ({
    name: `${name}/${one.name}.rs`,
    text: `// ${generatedHeader(sourceName)}\n\n${one.text.trimEnd()}\n`,
  }));
  return isModule
    ? files
    : [{ name: `${name}/Cargo.toml`, text: `# ${generatedHeader(sourceName)}\n\n${manifestOf(name)}` }, ...files];
}

const includedRoot = `// A file for \`include!\` cannot have inner attributes, so they are in root.rs.
#[path = "root.rs"]
mod root;

#[allow(unused_imports)]
pub use self::root::*;
`;

function manifestOf(name: string): string {
  return `[package]
name = "${name}"
version = "0.0.0"
edition = "2024"
rust-version = "1.100"

[lib]
path = "lib.rs"

[features]
default = ["std"]
std = []
json = []
`;
}

/**
 * The root file. It tells rustfmt to skip the generated code, so that a project's format settings cannot change that code.
 */
function rootOf(model: Model, modules: readonly RustModule[], isModule: boolean): string {
  const { values, checksums } = customFunctions(model);
  const hasOwnFunctions = values.length + checksums.length > 0 && !modules.some(({ name }) => name === "functions");
  const declarations = modules
    .toSorted((one, other) => (one.name < other.name ? -1 : 1))
    .flatMap(({ name, isPublic, feature }) => [
      ...(feature === undefined ? [] : [`#[cfg(feature = "${feature}")]`]),
      "#[rustfmt::skip]",
      `${isPublic ? "pub " : ""}mod ${name};`,
    ]);
  const attributes = isModule
    ? [
        "// A program need not use all of the protocol, or have all features.",
        "#![allow(dead_code, unexpected_cfgs, unused_imports)]",
      ]
    : ["#![no_std]"];
  return fileText(
    apart([
      docLines([`The messages of the protocol ${model.protocol}, and their bytes.`, model.doc], "//!"),
      [
        ...attributes,
        "#![forbid(unsafe_code)]",
        "#![allow(clippy::doc_lazy_continuation, clippy::module_inception)]",
        "// `to_vec` and `to_json` take a reference, also if a family is `Copy`, and `from_raw` takes a scale.",
        "#![allow(clippy::wrong_self_convention)]",
      ],
      isModule ? [] : ["extern crate alloc;"],
      declarations,
      hasOwnFunctions ? ["pub mod functions;"] : [],
      ["pub use messages::*;", "pub use wire::{UnknownCase, WireError, WireErrorCode};"],
    ]),
  );
}

/** Adds `extern crate alloc` to a file that needs it, because only the root of a crate can import `alloc` for all files. */
function withAlloc(text: string): string {
  return /\balloc::/.test(text) && !text.includes("extern crate alloc;")
    ? text.replace(BEFORE_IMPORTS, "extern crate alloc;\n\n")
    : text;
}

/** Emits `scales.rs`, through which programs reach raw numbers. */
function emitScales({ model, runtime }: CodecFile): readonly RustModule[] {
  const [scales, scope] = [distinctScales(model.all, constantName), new PublicNames("Rust")];
  if (scales.length === 0) return [];
  runtime.add("scale");
  const constants = scales.map(([name, plan]) => [
    `/// The scale of \`${name}\`: \`${plan.formula}\`.`,
    `pub const ${scope.claim(constantName(name), `the scale of ${name}`)}: Scale = ${scaleText(plan)};`,
  ]);
  const head = [
    "//! Converts between physical values and the raw numbers on the wire.",
    "",
    "pub use super::scale::Scale;",
  ];
  return [{ name: "scales", text: fileText(apart([head, ...constants])), isPublic: true }];
}

/** The place before the first `use` and its attributes, or the end of a file that has none. */
const BEFORE_IMPORTS = /^(?=(?:#\[.*\n)*use )|(?![\s\S])/m;
