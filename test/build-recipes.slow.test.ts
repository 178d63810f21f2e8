import { spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { lacks } from "../verify/conformance/codecs/language.ts";
import { pathWithNpx } from "./support/npx-from-sources.ts";
import { root } from "./support/run-program.ts";

/** The recipes of examples/builds build a program that prints the size of a frame, while the files of its schema change. */
const schema = (imported: string, more = "") => `protocol: lamp
doc: A lamp.
${more}
imports: { "${imported}": [Level] }
frame: { tag: u8 }
messages: { command: { Set: { tag: 1, doc: Sets., fields: { level: Level${more && ", sum: Sum"} } } } }
`;
const level = (type: string) => `doc: Types.\ntypes: { Level: { type: ${type}, example: 1, doc: A level. } }\n`;

const mainInC = `#include "generated/lamp.h"
#include <stdio.h>
int main(void) {
  size_t size;
  lamp_size_of_command_message(&(lamp_command_message){.type = LAMP_SET}, &size, NULL);
  printf("%zu", size);
}
`;

const mainInRust = `fn main() {
    let message = lamp::CommandMessage::from(lamp::Set::default());
    print!("{}", message.to_vec().unwrap().len());
}
`;

/** The block of a page that has this text. */
function recipe(page: string, text: string): string {
  const blocks = [...readFileSync(join(root, "examples/builds", page), "utf8").matchAll(/^```\w+\n(.*?)^```$/gms)];
  const found = blocks.map(([, body = ""]) => body).filter((body) => body.includes(text));
  expect(found).toHaveLength(1);
  return found.join("");
}

class Project {
  readonly folder = mkdtempSync(join(tmpdir(), "hawser with space-"));
  readonly #env = { ...process.env, PATH: pathWithNpx(this.folder), CARGO_NET_OFFLINE: "true" };

  constructor(files: Readonly<Record<string, string>>) {
    onTestFinished(() => rmSync(this.folder, { recursive: true }));
    this.write({ "bin/runs": "", ...files });
  }

  write(files: Readonly<Record<string, string>>): void {
    for (const [name, text] of Object.entries(files)) {
      mkdirSync(dirname(join(this.folder, name)), { recursive: true });
      writeFileSync(join(this.folder, name), text);
    }
  }

  run(command: string): string {
    const { status, stdout, stderr } = spawnSync("sh", ["-c", command], {
      cwd: this.folder,
      env: this.#env,
      encoding: "utf8",
      timeout: 300_000,
    });
    expect(status, `${command}\n${stdout}${stderr}`).toBe(0);
    return stdout;
  }

  /** Builds twice. The second build must neither generate nor link. Returns what the program prints. */
  build(command: string, program: string): string {
    const state = () => ({
      runs: statSync(join(this.folder, "bin/runs")).size,
      linkedAt: statSync(join(this.folder, program)).mtimeMs,
    });
    this.run(command);
    const first = state();
    this.run(command);
    expect(state()).toEqual(first);
    return this.run(`./${program}`);
  }
}

function followChanges(project: Project, build: () => string, odd: string): void {
  const [outer, inner] = ["my types/outer.yaml", `node_modules/units/${odd}.yaml`];
  project.write({
    "lamp.yaml": schema(`./${outer}`),
    [outer]: `doc: Types.\nimports: { "units/${odd}.yaml": [Level as Inner] }\ntypes: { Level: { doc: A level., struct: { inner: Inner } } }\n`,
    [inner]: level("u8"),
  });
  expect(build()).toBe("2");
  project.write({ [inner]: level("u32") });
  expect(build(), "after a change of a nested import").toBe("5");
  project.write({ [inner]: `# This changes no output.\n${level("u32")}` });
  expect(build()).toBe("5");
  project.write({ [outer]: level("u16") });
  rmSync(join(project.folder, inner));
  expect(build(), "after an import was deleted").toBe("3");
}

test.skipIf(lacks("make", "--version"))("the recipe for Make follows the schema", () => {
  const project = new Project({ Makefile: recipe("make-and-cmake.md", "include generated/lamp.d"), "main.c": mainInC });
  const build = () => project.build("make", "main");
  followChanges(project, build, "a #1 $b:c");
  rmSync(join(project.folder, "generated/lamp.c"));
  expect(build(), "after an output was deleted").toBe("3");
});

for (const [generator, program] of [
  ["Unix Makefiles", "make"],
  ["Ninja", "ninja"],
] as const) {
  test.skipIf(lacks("cmake", "--version") || lacks(program, "--version"))(
    `the recipe for CMake follows the schema, with ${generator}`,
    () => {
      const project = new Project({
        "CMakeLists.txt": recipe("make-and-cmake.md", "add_custom_command"),
        "main.c": mainInC,
      });
      project.run(`cmake -B build -G "${generator}"`);
      const build = () => project.build("cmake --build build -j 2", "build/main");
      // The guide names this limit: CMake does not escape a colon for Make.
      followChanges(project, build, program === "make" ? "a #1 $b" : "a #1 $b:c");
    },
  );
}

test.skipIf(lacks("ninja", "--version"))("Ninja reads the depfile itself", () => {
  const rules = `rule hawser
  command = npx hawser generate $in --out generated --emit c --depfile $out
  depfile = $out
  restat = 1
rule cc
  command = cc $in -o $out
build generated/lamp.d | generated/lamp.c generated/lamp.h: hawser lamp.yaml
build main: cc main.c generated/lamp.c | generated/lamp.h
`;
  const project = new Project({ "build.ninja": rules, "main.c": mainInC });
  followChanges(project, () => project.build("ninja", "main"), "a #1 $b:c");
});

test.skipIf(lacks("cargo", "clippy", "--version"))("the recipe for build.rs follows the schema", () => {
  const module = recipe("cargo.md", "include!")
    .replace(/fn main.*/s, "")
    .replaceAll("ntp", "lamp");
  const manifest = '[package]\nname = "app"\nedition = "2024"\n';
  const project = new Project({
    "Cargo.toml": manifest,
    "build.rs": recipe("cargo.md", "--cargo").replace(/"[^"]*ntp\.yaml"/, '"lamp.yaml"'),
    "src/main.rs": module + mainInRust,
  });
  const build = () => project.build("cargo build", "target/debug/app");
  followChanges(project, build, "a #1 $b:c");

  const sum = (more: number) => `pub fn total(data: &[u8]) -> u8 {\n    data.len() as u8 + ${more}\n}\n`;
  const checked = schema("./my types/outer.yaml", "functions: ./own.ts")
    .replace("Sum", '{ type: "check<u8, total, level>", doc: A sum. }')
    .replace("{ tag: u8 }", "{ tag: u8, line: { escaping: slip } }");
  project.write({
    "lamp.yaml": checked,
    "own.rs": sum(1),
    "src/main.rs": module + mainInRust.replace(".len()", "[3]"),
  });
  expect(build()).toBe("3");
  project.write({ "own.rs": sum(2) });
  expect(build(), "after a change of the functions").toBe("4");

  // First the crate has no features, then it is a library without `std`, and then it has all features.
  project.run("cargo clippy -- -D warnings");
  project.write({
    "Cargo.toml": `${manifest}[features]\nstd = []\njson = []\n`,
    "src/lib.rs": `#![no_std]\npub ${module}`,
  });
  project.run("cargo clippy --bins --lib --features json -- -D warnings");
  rmSync(join(project.folder, "src/lib.rs"));
  project.run("cargo clippy --all-features -- -D warnings");
});
