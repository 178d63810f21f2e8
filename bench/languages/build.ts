import { execFileSync } from "node:child_process";
import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";

/** Runs a program with arguments, and returns what it prints. */
export type Program = (args: readonly string[]) => string;

const here = import.meta.dirname;
const go = join(here, "go");
const python = join(here, "python");
const rust = join(here, "rust");
const interpreter = join(python, "generated/venv/bin/python");

/** Builds the program for Go, with the code of all compilers. */
export function buildGo(): Program {
  hawser(go, "go");
  const plugin = "generated/protoc-gen-go";
  run(go, "go", "build", "-o", plugin, "google.golang.org/protobuf/cmd/protoc-gen-go");
  const out = ["--go_out=.", "--go_opt=module=hawser.bench/languages"];
  protoc(go, `--plugin=protoc-gen-go=${plugin}`, ...out);
  run(go, "go", "build", "-o", "generated/languages", ".");
  return (args) => run(go, "generated/languages", ...args);
}

/** Makes what the program for Python imports. */
export function buildPython(): Program {
  hawser(python, "python");
  protoc(python, "--python_out=generated");
  return (args) => run(python, interpreter, "compare.py", ...args);
}

/** Builds the program for Rust. Cargo fetches the crates that it is compared with. */
export function buildRust(): Program {
  hawser(rust, "rust");
  hawser(rust, "rust", "protocols/mqtt.yaml");
  run(rust, "cargo", "build", "--quiet", "--release", "--locked", "--target-dir", "generated/target");
  return (args) => run(rust, "generated/target/release/languages", ...args);
}

/** Generates code into `generated` of a folder. A relative `file` is one of schema/. */
export function hawser(folder: string, emit: string, file = "messages.yaml"): void {
  const schema = resolve(here, "../../schema", file);
  const args = ["generate", schema, "--out", join(folder, "generated"), "--emit", emit];
  run(here, process.execPath, ...process.execArgv, join(here, "../../cli/main.ts"), ...args);
}

/** protobuf's compiler is in a package for Python. */
function protoc(folder: string, ...args: readonly string[]): void {
  installPython();
  run(folder, interpreter, "-m", "grpc_tools.protoc", "-I", here, ...args, "messages.proto");
}

/** Returns the interpreter that has the packages. */
export function installPython(): string {
  const needed = readFileSync(join(python, "requirements.txt"), "utf8");
  const done = join(python, "generated/requirements.txt");
  if (existsSync(done) && readFileSync(done, "utf8") === needed) return interpreter;
  mkdirSync(join(python, "generated"), { recursive: true });
  run(python, "python3", "-m", "venv", "generated/venv");
  run(python, interpreter, "-m", "pip", "install", "--quiet", "--disable-pip-version-check", "-r", "requirements.txt");
  writeFileSync(done, needed);
  return interpreter;
}

export function run(folder: string, command: string, ...args: readonly string[]): string {
  return execFileSync(command, args, {
    cwd: folder,
    encoding: "utf8",
    stdio: ["ignore", "pipe", "inherit"],
    maxBuffer: 2 ** 26,
  });
}
