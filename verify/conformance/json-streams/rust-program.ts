import { copyFileSync, mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { packageFolder, writePackage } from "../codecs/language.ts";
import type { CheckedSchema } from "../codecs/schemas.ts";
import { runStep } from "../run-command.ts";

/**
 * Builds a program of this folder, and returns its path. It includes `families.rs`, which has a module for each schema and the `table`.
 * Clippy must accept all of it, and an overflow is a panic.
 */
export async function buildInRust(
  folder: string,
  source: string,
  schemas: readonly CheckedSchema[],
  table: string,
  flags: readonly string[],
): Promise<string> {
  mkdirSync(folder, { recursive: true });
  const modules = schemas.map((schema) => {
    const out = join(folder, packageFolder(schema));
    mkdirSync(out);
    // The generator writes a module beside this file, and no crate.
    writeFileSync(join(out, "mod.rs"), "");
    const path = join(writePackage("rust", out, schema, true), "mod.rs");
    return `#[path = ${JSON.stringify(path)}]\nmod ${packageFolder(schema)};\n`;
  });
  writeFileSync(join(folder, "families.rs"), `${modules.join("")}${table}\n`);
  copyFileSync(join(import.meta.dirname, source), join(folder, "main.rs"));
  await runStep(folder, ["rustfmt", "--check", "--edition=2024", join(import.meta.dirname, source)]);
  await runStep(folder, ["clippy-driver", "--edition=2024", "-Dwarnings", '--cfg=feature="std"', ...flags, "main.rs"]);
  return join(folder, "main");
}
