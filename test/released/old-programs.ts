import { execFile, spawnSync } from "node:child_process";
import { cpSync, existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { promisify } from "node:util";
import { generateCommand } from "../../cli/generate/generate.ts";
import { plain } from "../../codegen/paint.ts";
import { type Packages, type Release, runReleased } from "./released-code.ts";

/**
 * Compiles the programs of a release with today's package, under the rules of that release: its examples, the programs in
 * its documents, and those of its tests that use only the entry points. Returns the compiler's output.
 *
 * They are compiled twice: with the code that the release has generated, and in `anew` with that of today's generator.
 */
export async function compileOldPrograms(
  { command, internals, guidesSchema }: Release,
  { sources, today }: Packages,
): Promise<string> {
  const tests = testsOfEntryPoints(sources, internals);
  const include: string[] = [];
  for (const place of [".", "anew"]) {
    const folder = join(today, place);
    cpSync(join(sources, "examples"), join(folder, "examples"), { recursive: true });
    for (const file of tests) cpSync(join(sources, file), join(folder, file));
    const schema = writeDocumentPrograms(sources, join(folder, "documents"), guidesSchema);
    const args = ["--out", join(folder, "documents/generated")];
    if (schema !== undefined && place === ".") runReleased(sources, command, "generate", schema, ...args);
    if (schema !== undefined && place === "anew") await generateToday(schema, ...args);
    include.push(...["examples", "documents", "test"].map((name) => `${place}/${name}`));
  }
  for (const name of ["examples", "test"]) await generateAnew(sources, join(today, "anew"), name);

  // Pages have rules of their own, for browsers.
  const exclude = ["**/examples/*/page"];
  const config = join(today, "tsconfig.programs.json");
  writeFileSync(config, JSON.stringify({ extends: join(sources, "tsconfig.json"), compilerOptions, include, exclude }));
  return compile(config);
}

/** Compiles one file of `programs/` with one of the packages, under the rules of the release. Returns the compiler's output. */
export function compileProgram(packages: Packages, name: "released" | "today", file: string): string {
  const config = join(packages[name], "tsconfig.program.json");
  const rules = join(packages.sources, "tsconfig.json");
  writeFileSync(config, JSON.stringify({ extends: rules, compilerOptions, include: [file], exclude: [] }));
  return compile(config);
}

const compilerOptions = { customConditions: [], isolatedDeclarations: false, declaration: false, incremental: false };

/** Runs the compiler on a project, and returns its output. */
export function compile(project: string): string {
  const tsc = join(import.meta.dirname, "../../node_modules/typescript/bin/tsc");
  const { stdout, stderr } = spawnSync(process.execPath, [tsc, "-p", project, "--pretty", "false"], {
    encoding: "utf8",
  });
  return stdout + stderr;
}

/** Runs today's `hawser generate`. */
export async function generateToday(...args: readonly string[]): Promise<void> {
  const output = { print() {}, printError: console.error, paint: plain, paintError: plain };
  const exitCode = await generateCommand.run(args, output);
  if (exitCode !== 0) throw new Error(`hawser generate ${args.join(" ")} has ended with ${exitCode}`);
}

/** Returns the file with the schema that the programs need, if they import generated code. */
function writeDocumentPrograms(sources: string, folder: string, guidesSchema: string | undefined): string | undefined {
  mkdirSync(folder);
  // A tutorial builds a project of its own, step by step.
  const documents =
    guidesSchema === undefined
      ? ["README.md", ...readdirSync(join(sources, "docs")).map((name) => `docs/${name}`)]
      : filesIn(sources, "docs", /^docs\/(?!tutorials\/)/);
  for (const document of documents.filter((name) => name.endsWith(".md"))) {
    const programs = readFileSync(join(sources, document), "utf8").matchAll(/```ts\n([\s\S]*?)```/g);
    for (const [index, [, program = ""]] of [...programs].entries()) {
      writeFileSync(join(folder, `${document.replaceAll("/", "-")}-${index + 1}.ts`), program);
    }
  }
  if (guidesSchema !== undefined) return join(sources, guidesSchema);
  const readme = readFileSync(join(sources, "README.md"), "utf8");
  if (!readme.includes('from "./generated/')) return undefined;
  writeFileSync(join(folder, "readme.yaml"), /```yaml\n([\s\S]*?)```/.exec(readme)?.[1] ?? "");
  return join(folder, "readme.yaml");
}

/** The files below `test` that import none of hawser's sources by a path, and use no internals, neither themselves nor through others. */
function testsOfEntryPoints(sources: string, internals: RegExp | undefined): readonly string[] {
  const importsOf = (file: string) =>
    Array.from(readFileSync(join(sources, file), "utf8").matchAll(/(?:from |import\(?) ?"(\.[^"]*)"/g), ([, path]) =>
      join(dirname(file), path ?? ""),
    );
  const isPublic = (file: string) => !internals?.test(readFileSync(join(sources, file), "utf8"));
  const kept = new Map(
    filesIn(sources, "test", /\.ts$/)
      .filter(isPublic)
      .map((file) => [file, importsOf(file)]),
  );
  for (let before = 0; before !== kept.size; ) {
    before = kept.size;
    for (const [file, imports] of kept) {
      if (!imports.every((path) => kept.has(path) || path.startsWith("examples/"))) kept.delete(file);
    }
  }
  return [...kept.keys()];
}

/** Replaces the generated TypeScript below a folder. Its schema is beside it or its `src` in the sources, or among the shipped ones. */
async function generateAnew(sources: string, place: string, folder: string): Promise<void> {
  for (const codec of filesIn(place, folder, /\/generated\/codec\.ts$/)) {
    const name = /^\/\/ Generated from (\S+)/.exec(readFileSync(join(place, codec), "utf8"))?.[1] ?? "";
    const nearby = ["../..", "../../.."].map((up) => join(sources, codec, up, name));
    const out = join(place, dirname(codec));
    const outputs = existsSync(join(out, "calls.ts")) ? ["--emit", "typescript,calls"] : [];
    rmSync(out, { recursive: true });
    const schema = nearby.find(existsSync) ?? join(sources, "schema/protocols", name);
    await generateToday(schema, "--out", out, "--import-extension", ".ts", ...outputs);
  }
}

function filesIn(place: string, folder: string, pattern: RegExp): readonly string[] {
  const names = readdirSync(join(place, folder), { recursive: true, encoding: "utf8" });
  return names.map((name) => join(folder, name)).filter((file) => pattern.test(file));
}

/**
 * Codecs with their vectors, all generated by the released code: the released codecs with today's `hawser/wire`, and
 * today's codecs.
 */
export function codecsWithVectors({ sources, today }: Packages): readonly string[] {
  const generated = join(sources, "generated");
  return readdirSync(generated).flatMap((name) => {
    const vectors = join(generated, name, "vectors");
    if (!existsSync(vectors)) return [];
    const codec = join(today, `${name}.ts`);
    const text = readFileSync(join(generated, name, "codec.ts"), "utf8");
    writeFileSync(codec, text.replace("../../runtime/wire/index.ts", "hawser/wire"));
    return [codec, vectors, join(today, "node_modules/hawser/dist/generated", name, "codec.js"), vectors];
  });
}

/** Runs a program with the package beside it. Returns its output, and rejects if the program fails. */
export async function runBeside(folder: string, program: string, ...args: readonly string[]): Promise<string> {
  const all = ["--import", "tsx", program, ...args];
  return (await promisify(execFile)(process.execPath, all, { cwd: folder })).stdout;
}
