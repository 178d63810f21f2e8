import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { type Item, numberType, type RustType } from "../../emit/rust/rust-types.ts";
import { Spelling } from "../../emit/rust/spelling.ts";
import type { Family, Model } from "../../model/model.ts";
import { pascalCase } from "../../model/naming.ts";
import { lengthField } from "../../plan/frame-length.ts";
import { isVersioned } from "../../plan/frame-parts.ts";
import { copySources } from "../copy-sources.ts";
import { caseLine, type DrivenCodec, type Driver, reportedProblem } from "../driver.ts";
import { RustValues, rustTypesOf } from "./rust-value.ts";

export const rustDriver: Driver = {
  name: "Rust",
  version: ["rustc", "--version"],

  /** The library `schemas` has each codec as a module. The first command compiles it. */
  write(folder, codecs) {
    writeFileSync(join(folder, "schemas.rs"), `extern crate alloc;\n${modulesOf(folder, codecs)}`);
    writeFileSync(join(folder, "codecs.rs"), codecsOf(folder, codecs));
    copySources("rust", ["check.rs", "values.rs"], folder);
    return [
      ["rustc", "--edition=2024", "--cap-lints=allow", "--crate-type=lib", "schemas.rs"],
      ["rustc", "--edition=2024", "--extern", "schemas=libschemas.rlib", "check.rs", "-o", "check.exe"],
    ];
  },

  command: (folder) => [join(folder, "check.exe")],

  request: (codec, one) =>
    caseLine(codec, one, {
      codec: `${codec.name} ${one.family.name}`,
      message: one.message && new RustValues(codec.model, one.family, one.version ?? 1).message(one.message),
    }),

  problem: reportedProblem,
};

/** Declares each codec as a module, whether it was generated as one or as a crate. */
export function modulesOf(folder: string, codecs: readonly DrivenCodec[]): string {
  const rootOf = (path: string) => (existsSync(join(folder, path, "mod.rs")) ? "mod.rs" : "lib.rs");
  return codecs.map(({ name, path }) => `#[path = "${path}/${rootOf(path)}"]\npub mod ${name};\n`).join("");
}

/** Implements the traits of check.rs and values.rs for the types of all codecs. */
function codecsOf(folder: string, codecs: readonly DrivenCodec[]): string {
  const arms: string[] = [];
  const implementations = codecs.flatMap(({ model, name: module, path }) => {
    const [types, prefix] = [rustTypesOf(model), `schemas::${module}::`];
    const spelling = new Spelling(types, prefix);
    const typeOf = (name: string) => spelling.type({ kind: "item", name }, "'static");
    const families = model.all.families.map((family) => {
      const { name = "" } = types.item(types.of({ kind: "union", name: family.typeName })) ?? {};
      arms.push(`"${module} ${family.name}" => super::check::<${typeOf(name)}>(case),`);
      return familyOf(model, family, prefix, prefix + name, typeOf(name));
    });
    const functions = join(folder, path, "functions.rs");
    const own = ownTypesIn(existsSync(functions) ? readFileSync(functions, "utf8") : "");
    const canBuild = (type: RustType): boolean =>
      type.kind === "custom" ? own.canBuild(pascalCase(type.name)) : !("of" in type) || canBuild(type.of);
    return [
      ...families,
      ...types.items.flatMap((item) =>
        item.kind === "alias" ? [] : [builder(typeOf(item.name), itemOf(item, canBuild))],
      ),
      builder(`${prefix}UnknownCase<'static>`, structOf(["tag", "bytes"])),
      ...Array.from(own.structs, ([name, fields]) => builder(`${prefix}functions::${name}`, structOf(fields))),
    ];
  });
  return `#![allow(unused_variables)]
use super::values::{Build, Json};
use super::{Family, Refusal};
pub fn check(case: &Json) -> Result<(), String> { match case.get("codec").text() { ${arms.join("\n")} _ => unreachable!() } }
${implementations.join("\n")}`;
}

function familyOf(model: Model, family: Family, prefix: string, path: string, type: string): string {
  const refusal =
    'map_err(|error| (format!("{} {} {}", error.code(), error.path(), error.offset()), error.to_string()))';
  const versions = model.versions.map(({ number }) => `${number} => ${prefix}ProtocolVersion::V${number},`);
  const [read, number, version] = isVersioned(model)
    ? ["(message, version)", "version as u32", `, match version { ${versions.join(" ")} _ => unreachable!() }`]
    : ["message", "0", ""];
  const length =
    lengthField(model, family) === undefined ? "None" : `Some(${path}::frame_length(data).unwrap_or(None))`;
  return `impl Family for ${type} {
    fn decode(frame: &[u8]) -> Result<(Self, u32), Refusal> {
      ${path}::decode(frame).map(|${read}| (message${type === path ? "" : ".into_owned()"}, ${number})).${refusal}
    }
    fn encode(&self, bytes: &mut Vec<u8>, version: u32) -> Result<(), Refusal> { ${path}::encode(self, bytes${version}).${refusal} }
    fn frame_length(data: &[u8]) -> Option<Option<usize>> { ${length} }
  }`;
}

function builder(type: string, value: string): string {
  return `impl Build for ${type} { fn build(json: &Json) -> Option<Self> { ${value} } }`;
}

function itemOf(item: Item, canBuild: (type: RustType) => boolean): string {
  if (item.members.some(({ type }) => type !== undefined && !canBuild(type))) return "None";
  if (item.kind === "struct") return structOf(item.members.map(({ name }) => name));
  if (item.kind === "enum" && !item.isOpen)
    return `Self::try_from(${numberType(item.declared.number)}::build(json)?).ok()`;
  if (item.kind !== "union") return "Build::build(json).map(Self)";
  const arms = item.members.map(
    ({ name, type }) => `"${name}" => Some(Self::${name}${type ? "(Build::build(value)?)" : ""}),`,
  );
  return `let Json::Object(entries) = json else { return None }; let (key, value) = entries.iter().next()?;
    match key.as_str() { ${arms.join("\n")} _ => None }`;
}

function structOf(fields: readonly string[]): string {
  return `Some(Self { ${fields.map((name) => `${name}: Build::build(json.get("${name}"))?`).join(", ")} })`;
}

/** The types of the custom functions in Rust. Schemas do not declare them, so they come from the source. */
interface OwnTypes {
  /** The structs that values.rs can build, with their fields. */
  readonly structs: ReadonlyMap<string, readonly string[]>;
  readonly canBuild: (type: string) => boolean;
}

function ownTypesIn(source: string): OwnTypes {
  const code = source.replaceAll(/\/\/.*/g, "");
  const aliases = Array.from(code.matchAll(/^pub type (\w+) = (.*);/gm), ([, name = "", type = ""]) => ({
    name,
    type,
  }));
  const structs = Array.from(code.matchAll(/^pub struct (\w+) \{((?:\s*pub [\w#]+: [\w<>]+,?)*)\s*\}/gm), (found) => {
    const [, name = "", body = ""] = found;
    return { name, type: body.replaceAll(/pub [\w#]+:|,/g, ""), fields: body.match(/(?<=pub )[\w#]+/g) ?? [] };
  });
  const known = new Set(BUILT_IN);
  const canBuild = (type: string) => type.split(/[\s<>]+/).every((word) => word === "" || known.has(word));
  // A type can use one that comes later in the source.
  for (let size = 0; size < known.size;) {
    size = known.size;
    for (const { name, type } of [...aliases, ...structs]) if (canBuild(type)) known.add(name);
  }
  const buildable = structs.filter(({ name }) => known.has(name));
  return { structs: new Map(buildable.map(({ name, fields }) => [name, fields])), canBuild };
}

/** The types for which values.rs implements `Build`. */
const BUILT_IN = "bool u8 u16 u32 u64 usize i8 i16 i32 i64 f32 f64 String Ipv4Addr Ipv6Addr Vec Option Box".split(" ");
