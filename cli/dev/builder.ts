import { dirname, resolve } from "node:path";
import { sourceOfGenerated } from "../../codegen/emit/generated-header.ts";
import { OutputError } from "../../codegen/output.ts";
import { CommandError, type CommandOutput } from "../command.ts";
import { readTextFile } from "../schema/schema-file.ts";
import { compile, linkedImports, possibleImports } from "./compile.ts";
import { textIfAny } from "./file-watch.ts";
import { Generator } from "./generator.ts";
import type { Program } from "./program.ts";
import { checkTypes } from "./type-check.ts";

/** Turns the sources of a project into a program. */
export class Builder {
  readonly #entry: string;
  readonly #output: CommandOutput;
  readonly #generator: Generator;
  #sources: readonly string[] = [];
  #hasChecked = true;

  constructor(entry: string, output: CommandOutput) {
    this.#entry = entry;
    this.#output = output;
    this.#generator = new Generator(output);
  }

  /** The files whose change calls for another build. Generated files are not among them, or each build would cause the next. */
  get inputs(): readonly string[] {
    const sources = [resolve(this.#entry), ...this.#sources].filter((file) => !this.isGenerated(file));
    return [resolve("package.json"), resolve("tsconfig.json"), ...this.#generator.inputs, ...sources];
  }

  /** The folders of the outputs, and the generated files that the server imports. */
  get outputs(): readonly string[] {
    return [
      ...this.#generator.tasks.map(({ out }) => resolve(out)),
      ...this.#sources.filter((file) => this.isGenerated(file)),
    ];
  }

  isGenerated(file: string): boolean {
    return this.#generator.tasks.some(({ out }) => resolve(out) === dirname(file)) && isFromGenerator(file);
  }

  /** Returns `undefined` after it has printed the errors. */
  async build(): Promise<Program | undefined> {
    try {
      return await this.#build();
    } catch (error) {
      // A file can disappear at any moment, as during a change of branch.
      const isOfFile = error instanceof Error && "syscall" in error;
      if (!(error instanceof CommandError || error instanceof OutputError || isOfFile)) throw error;
      this.#output.printError(`hawser: ${error.message}`);
      return undefined;
    }
  }

  async #build(): Promise<Program | undefined> {
    const { print, printError, paintError } = this.#output;
    if (!(await this.#generator.run(await readScripts()))) return undefined;
    const isColourful = paintError("error", "") !== "";
    const [types, compiled] = await Promise.all([
      checkTypes(this.#entry, isColourful),
      compile(this.#entry, isColourful),
    ]);
    if (types === undefined && this.#hasChecked)
      print("Types are not checked: that needs typescript and a tsconfig.json.");
    this.#hasChecked = types !== undefined;
    if (typeof compiled === "string" || types?.errors !== undefined) {
      this.#sources = possibleImports([resolve(this.#entry), ...this.#sources, ...(types?.inputs ?? [])]);
      printError(types?.errors ?? String(compiled));
      return undefined;
    }
    const modules = Object.keys(compiled.imports).map((path) => resolve(path));
    this.#sources = [...modules, ...linkedImports(modules), ...(types?.inputs ?? [])];
    // Only runService takes the store from hawser dev. Another program would use its real data.
    if (!Object.values(compiled.modules).some((code) => /\brunService\b/.test(code)))
      throw new CommandError(`${this.#entry} does not call runService, so hawser dev cannot give it a store`);
    const services = this.#generator.tasks.map(({ out }) => resolve(out, "service.ts"));
    const definitions = Object.keys(compiled.modules).filter((path) => services.includes(resolve(path)));
    const generated = Object.keys(compiled.modules).filter((path) => this.isGenerated(resolve(path)));
    return { ...compiled, generated, definitions };
  }
}

async function readScripts(): Promise<Readonly<Record<string, unknown>>> {
  const text = await readTextFile("package.json");
  try {
    return Object(JSON.parse(text)?.scripts);
  } catch (cause) {
    throw new CommandError(`package.json is not JSON: ${(cause as Error).message}`, { cause });
  }
}

/** A project may keep modules of its own in the folder of an output. */
function isFromGenerator(file: string): boolean {
  return sourceOfGenerated(textIfAny(file)) !== undefined;
}
