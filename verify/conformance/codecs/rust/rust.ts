import { copyFileSync, existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { basename, join } from "node:path";
import { type Item, numberType } from "../../../../codegen/emit/rust/rust-types.ts";
import { Spelling } from "../../../../codegen/emit/rust/spelling.ts";
import type { Family } from "../../../../codegen/model/model.ts";
import { lengthField } from "../../../../codegen/plan/frame-length.ts";
import { isVersioned } from "../../../../codegen/plan/frame-parts.ts";
import { run, runStep } from "../../run-command.ts";
import { cachedBuild } from "../cached-build.ts";
import { type CodecLanguage, complaintsOf, packageFolder, writePackage } from "../language.ts";
import { type CheckedSchema, root } from "../schemas.ts";
import { RustValues, rustTypesOf } from "./rust-value.ts";

export const rust: CodecLanguage = {
  name: "Rust",
  version: ["rustc", "--version"],

  /** One library without `std` has all schemas as modules. Clippy compiles it, which saves a second pass. */
  async build(folder, schemas) {
    const modules = schemas.map((schema) => {
      const name = packageFolder(schema);
      mkdirSync(join(folder, name));
      writeFileSync(join(folder, name, "mod.rs"), "");
      const path = writePackage("rust", join(folder, name), schema);
      writeFileSync(join(folder, name, "mod.rs"), `pub mod ${basename(path)};\n`);
      return { schema, name, prefix: `schemas::${name}::${basename(path)}::`, functions: join(path, "functions.rs") };
    });
    writeFileSync(
      join(folder, "schemas.rs"),
      `#![no_std]\n${modules.map(({ name }) => `pub mod ${name};\n`).join("")}`,
    );
    writeFileSync(join(folder, "codecs.rs"), codecsOf(modules));
    for (const file of ["check.rs", "values.rs"]) copyFileSync(join(import.meta.dirname, file), join(folder, file));
    // Clippy skips some lints for public items, but a program that has the code as a private module would get them.
    writeFileSync(join(folder, "clippy.toml"), "avoid-breaking-exported-api = false\n");
    const crates = schemas
      .filter(({ file }, index) => index === 0 || file.startsWith("awkward"))
      .map((schema) => writePackage("rust", join(folder, "crates", packageFolder(schema)), schema, true));
    const sources = [import.meta.dirname, ...handWrittenFolders];
    const tools = ["rustc", "clippy-driver", "rustfmt", "cargo"].map((tool) => [tool, "--version"]);
    return {
      complaints: await cachedBuild({ folder, sources, tools, program: "check" }, () => compileAndLint(folder, crates)),
      check: (_, cases) => run(folder, [join(folder, "check"), cases]),
    };
  },

  messageOf: (schema, { family, message, version = 0, isVaried }) => ({
    isVaried,
    codec: `${schema.file} ${family.name}`,
    version,
    message: message && new RustValues(schema.model, family, version || 1).message(message),
  }),
};

async function compileAndLint(folder: string, crates: readonly string[]): Promise<readonly string[]> {
  const clippy = await run(folder, ["clippy-driver", "--edition=2024", "--crate-type=lib", "schemas.rs"]);
  if (clippy.status !== 0) throw new Error(`the codecs for Rust do not compile:\n${clippy.errors.slice(0, 8_000)}`);
  await runStep(folder, ["rustc", "--edition=2024", "--extern", "schemas=libschemas.rlib", "check.rs"]);
  const complaints = [clippy, await run(folder, ["rustfmt", "--edition=2024", "--check", ...writtenByHand()])];
  for (const crate of crates) {
    complaints.push(await run(crate, ["cargo", "fmt", "--check"]));
    complaints.push(
      await run(crate, ["cargo", "clippy", "--quiet", "--offline", "--all-features", "--", "-D", "warnings"]),
    );
  }
  return complaints.flatMap(complaintsOf);
}

const handWrittenFolders = [join(root, "codegen/emit/rust/runtime"), join(root, "schema/protocols")];

function writtenByHand(): readonly string[] {
  return handWrittenFolders.flatMap((folder) =>
    readdirSync(folder).flatMap((file) => (file.endsWith(".rs") ? [join(folder, file)] : [])),
  );
}

interface Module {
  readonly schema: CheckedSchema;
  /** The path of the module in Rust, and the file of the schema's own functions. */
  readonly prefix: string;
  readonly functions: string;
}

/** Implements the traits of check.rs and values.rs for the types of all schemas. */
function codecsOf(modules: readonly Module[]): string {
  const arms: string[] = [];
  const implementations = modules.flatMap(({ schema, prefix, functions }) => {
    const types = rustTypesOf(schema.model);
    const spelling = new Spelling(types, prefix);
    const typeOf = (name: string) => spelling.type({ kind: "item", name }, "'static");
    const families = schema.model.all.families.map((family) => {
      const { name = "" } = types.item(types.of({ kind: "union", name: family.typeName })) ?? {};
      arms.push(`"${schema.file} ${family.name}" => super::check::<${typeOf(name)}>(case),`);
      return familyOf(schema, family, prefix, prefix + name, typeOf(name));
    });
    const structs = existsSync(functions)
      ? readFileSync(functions, "utf8").matchAll(/^pub struct (\w+) \{([^}]*)\}/gm)
      : [];
    return [
      ...families,
      ...types.items.flatMap((item) => (item.kind === "alias" ? [] : [builder(typeOf(item.name), itemOf(item))])),
      builder(`${prefix}UnknownCase<'static>`, structOf(["tag", "bytes"])),
      ...Array.from(structs, ([, name, body = ""]) =>
        builder(`${prefix}functions::${name}`, structOf(body.match(/(?<=pub )[\w#]+/g) ?? [])),
      ),
    ];
  });
  return `#![allow(unused_variables)]
use super::values::{Build, Json};
use super::{Family, Refusal};
pub fn check(case: &Json) -> Result<(), String> { match case.get("codec").text() { ${arms.join("\n")} _ => unreachable!() } }
${implementations.join("\n")}`;
}

function familyOf({ model }: CheckedSchema, family: Family, prefix: string, path: string, type: string): string {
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

function itemOf(item: Item): string {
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
