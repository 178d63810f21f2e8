import { existsSync, readdirSync } from "node:fs";
import { join, resolve } from "node:path";
import { lockPathOf } from "../../codegen/evolution/lock.ts";
import { readImportedFile } from "../../codegen/schema/imports/import-source.ts";
import { CommandError, type CommandOutput, onlySchema, parseOptions } from "../command.ts";
import { type GenerateTask, generateFiles, parseTarget, targetOptions } from "../generate/generate.ts";
import { checkLoaded } from "../schema/check.ts";
import { readTextFile } from "../schema/schema-file.ts";
import { type LoadedSchema, loadSchemaText } from "../schema/schema-state.ts";
import { fingerprintOf } from "./file-watch.ts";
import { generateArguments, generatingScripts } from "./script-commands.ts";

/** Checks the schemas of a project and generates their outputs, unless nothing has changed since the last time. */
export class Generator {
  /** The files that the outputs come from. */
  inputs: readonly string[] = [];
  tasks: readonly GenerateTask[] = [];
  readonly #output: CommandOutput;
  /** The state of all inputs and outputs after the last success. */
  #done: string | undefined;

  constructor(output: CommandOutput) {
    // Normal output is dropped, or the list of written files and the notes of the check would be printed at each save.
    this.#output = { ...output, print() {} };
  }

  /** Returns false after it has printed the errors of a schema. Throws a CommandError or an OutputError. */
  async run(scripts: Readonly<Record<string, unknown>>): Promise<boolean> {
    this.tasks = tasksOf(scripts);
    if (this.#state(this.inputs.map(fingerprintOf)) === this.#done) return true;
    this.#done = undefined;
    const schemas = [...new Set(this.tasks.map(({ schema }) => schema))];
    const fingerprints = new Map<string, string>();
    const found = (path: string) => fingerprints.set(resolve(path), fingerprintOf(path));
    const loaded = new Map<string, LoadedSchema | undefined>();
    try {
      for (const schema of schemas) loaded.set(schema, await loadWithInputs(schema, found, this.#output));
    } finally {
      this.inputs = [...fingerprints.keys()];
    }
    const permissions = { rules: [], source: false, because: undefined };
    const check = { older: [], permissions, isBrief: true };
    for (const schema of loaded.values())
      if (schema === undefined || (await checkLoaded(schema, check, this.#output)) !== 0) return false;
    for (const task of this.tasks) {
      const checked = { ...task, isChecked: true, loaded: loaded.get(task.schema) };
      if ((await generateFiles(checked, this.#output)) !== 0) return false;
    }
    this.#done = this.#state([...fingerprints.values()]);
    return true;
  }

  #state(inputStamps: readonly string[]): string {
    const filesIn = (folder: string) =>
      existsSync(folder) ? readdirSync(folder).map((name) => join(folder, name)) : [];
    return JSON.stringify([this.tasks, inputStamps, this.tasks.flatMap(({ out }) => filesIn(out).map(fingerprintOf))]);
  }
}

/** The scripts are the one place where a project says what it generates. */
function tasksOf(scripts: Readonly<Record<string, unknown>>): readonly GenerateTask[] {
  const tasks = generatingScripts(scripts).flatMap((name) => {
    const commands = generateArguments(String(scripts[name]));
    if (commands === undefined)
      throw new CommandError(`the script ${name} needs a shell for the arguments of hawser generate: write them out`);
    return commands.flatMap((args) => {
      if (args.includes("--check")) return [];
      const { values, positionals } = parseOptions("generate", args, targetOptions);
      return [{ schema: onlySchema("generate", positionals), ...parseTarget("generate", values), check: false }];
    });
  });
  if (tasks.length > 0) return tasks;
  throw new CommandError(
    'package.json needs a script generate that calls hawser generate, such as "generate": "hawser generate schema.yaml --out src/generated"',
  );
}

/** `found` is called with each file before the file is read, even if the file is missing. */
async function loadWithInputs(
  schema: string,
  found: (path: string) => void,
  output: CommandOutput,
): Promise<LoadedSchema | undefined> {
  found(schema);
  found(lockPathOf(schema));
  const read = (path: string) => {
    found(path);
    return readImportedFile(path);
  };
  const loaded = await loadSchemaText(await readTextFile(schema), schema, output, { path: schema, read });
  if (loaded?.document.functions !== undefined) found(resolve(schema, "..", loaded.document.functions));
  return loaded;
}
