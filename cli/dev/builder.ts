import { createHash } from "node:crypto";
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { dirname, join, relative, resolve, sep } from "node:path";
import { sourceOfGenerated } from "../../codegen/emit/generated-header.ts";
import { OutputError } from "../../codegen/output.ts";
import { CommandError, type CommandOutput } from "../command.ts";
import { readTextFile } from "../schema-file.ts";
import { compile, compiledPath } from "./compiler.ts";
import { Generator } from "./generator.ts";
import type { Program } from "./program.ts";

/** Turns the sources of a project into a program. */
export class Builder {
  readonly #entry: string;
  readonly #output: CommandOutput;
  readonly #generator: Generator;
  #sources: readonly string[] = [];
  #lacksSources = false;

  constructor(entry: string, output: CommandOutput) {
    this.#entry = entry;
    this.#output = output;
    this.#generator = new Generator(output);
  }

  /** The files whose change calls for another build. Generated files are not among them, or each build would cause the next. */
  get inputs(): readonly string[] {
    const outs = this.#generator.tasks.map(({ out }) => resolve(out));
    const isGenerated = (file: string) => outs.includes(dirname(file)) && isFromGenerator(file);
    const sources = [resolve(this.#entry), ...this.#sources].filter((file) => !isGenerated(file));
    // An import that is missing is in no list of the compiler, so its creation shows only in a folder.
    const folders = this.#lacksSources ? foldersAround(sources).filter((folder) => !outs.includes(folder)) : [];
    return [resolve("package.json"), ...this.#generator.inputs, ...sources, ...folders];
  }

  /** Returns `undefined` after it has printed the errors. */
  async build(): Promise<Program | undefined> {
    try {
      return await this.#build();
    } catch (error) {
      if (!(error instanceof CommandError || error instanceof OutputError)) throw error;
      this.#output.printError(`hawser: ${error.message}`);
      return undefined;
    }
  }

  async #build(): Promise<Program | undefined> {
    const { scripts = {}, type } = await readPackage();
    if (type !== "module" && !this.#entry.endsWith(".mts"))
      throw new CommandError('dev needs "type": "module" in package.json');
    if (!(await this.#generator.run(scripts))) return undefined;
    const { modules, inputs } = await compile(this.#entry, this.#output);
    // A compiler that stops at its configuration lists no sources.
    this.#sources = modules === undefined ? [...new Set([...this.#sources, ...inputs])] : inputs;
    this.#lacksSources = modules === undefined;
    if (modules === undefined) return undefined;
    // Only runService takes the store from hawser dev. Another program would use its real data.
    if (!Object.values(modules).some((code) => /\brunService\b/.test(code)))
      throw new CommandError(`${this.#entry} does not call runService, so hawser dev cannot give it a store`);
    const definitions = this.#generator.tasks.map(({ out }) => relative(".", join(out, "service.js")));
    const others = createHash("sha256");
    for (const file of inputs)
      if (/\.([cm]?js|json)$/.test(file) && existsSync(file)) others.update(readFileSync(file));
    return {
      entry: relative(".", compiledPath(this.#entry)),
      modules,
      definitions: definitions.filter((path) => path in modules),
      othersDigest: others.digest("hex"),
    };
  }
}

async function readPackage(): Promise<{ readonly scripts?: Record<string, unknown>; readonly type?: unknown }> {
  const text = await readTextFile("package.json");
  try {
    return Object(JSON.parse(text));
  } catch (cause) {
    throw new CommandError(`package.json is not JSON: ${(cause as Error).message}`, { cause });
  }
}

/** A project may keep modules of its own in the folder of an output. */
function isFromGenerator(file: string): boolean {
  return !existsSync(file) || sourceOfGenerated(readFileSync(file, "utf8")) !== undefined;
}

/** The folders of these files, and all folders below them. The project's own folder is too busy, with logs and data. */
function foldersAround(files: readonly string[]): readonly string[] {
  const folders = new Set(
    files.map(dirname).filter((folder) => folder.startsWith(resolve() + sep) && existsSync(folder)),
  );
  for (const folder of folders) {
    for (const entry of readdirSync(folder, { withFileTypes: true }))
      if (entry.isDirectory() && !/^(\.|node_modules$)/.test(entry.name)) folders.add(join(folder, entry.name));
  }
  return [...folders];
}
