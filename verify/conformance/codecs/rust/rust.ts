import { readdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { modulesOf, rustDriver } from "../../../../codegen/drivers/rust/rust-driver.ts";
import { run, runStep } from "../../run-command.ts";
import { cachedBuild } from "../cached-build.ts";
import { type CodecLanguage, complaintsOf, packageFolder, writeCodec, writePackage } from "../language.ts";
import { root } from "../schemas.ts";

export const rust: CodecLanguage = {
  name: rustDriver.name,
  version: rustDriver.version,
  driver: rustDriver,

  /** One library without `std` has all schemas as modules. Clippy compiles it, which saves a second pass. */
  async build(folder, schemas) {
    const codecs = schemas.map((schema) => writeCodec("rust", folder, schema, "mod.rs"));
    const [, ...steps] = rustDriver.write(folder, codecs);
    writeFileSync(join(folder, "schemas.rs"), `#![no_std]\n${modulesOf(folder, codecs)}`);
    // Clippy skips some lints for public items, but a program that has the code as a private module would get them.
    writeFileSync(join(folder, "clippy.toml"), "avoid-breaking-exported-api = false\n");
    const crates = schemas
      .filter(({ file }, index) => index === 0 || file.startsWith("awkward"))
      .map((schema) => writePackage("rust", join(folder, "crates", packageFolder(schema)), schema, true));
    const sources = [import.meta.dirname, ...handWrittenFolders];
    const tools = ["rustc", "clippy-driver", "rustfmt", "cargo"].map((tool) => [tool, "--version"]);
    const inputs = { folder, sources, tools, program: "check.exe" };
    return { complaints: await cachedBuild(inputs, () => compileAndLint(folder, steps, crates)), codecs };
  },
};

async function compileAndLint(
  folder: string,
  steps: readonly (readonly string[])[],
  crates: readonly string[],
): Promise<readonly string[]> {
  const clippy = await run(folder, ["clippy-driver", "--edition=2024", "--crate-type=lib", "schemas.rs"]);
  if (clippy.status !== 0) throw new Error(`the codecs for Rust do not compile:\n${clippy.errors.slice(0, 8_000)}`);
  for (const step of steps) await runStep(folder, step);
  const complaints = [clippy, await run(folder, ["rustfmt", "--edition=2024", "--check", ...writtenByHand()])];
  for (const crate of crates) {
    complaints.push(await run(crate, ["cargo", "fmt", "--check"]));
    complaints.push(
      await run(crate, ["cargo", "clippy", "--quiet", "--offline", "--all-features", "--", "-D", "warnings"]),
    );
  }
  return complaints.flatMap(complaintsOf);
}

const handWrittenFolders = ["codegen/emit/rust/runtime", "schema/protocols"].map((path) => join(root, path));

function writtenByHand(): readonly string[] {
  return handWrittenFolders.flatMap((folder) =>
    readdirSync(folder).flatMap((file) => (file.endsWith(".rs") ? [join(folder, file)] : [])),
  );
}
