import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join, parse } from "node:path";
import type { CommandOutput, ExitCode } from "../cli/command.ts";
import { changeVerbs, generateInMemory } from "../cli/generate/generate.ts";
import { checkLock } from "../cli/schema/check.ts";
import { compareOutput, isHandWritten } from "../codegen/output.ts";
import { adminPageModule, bundleAdminPage } from "./admin-page.ts";
import { applyChanges, type FileChange } from "./apply-changes.ts";
import { BuildRecord, type Digests, digestsOf } from "./build-record.ts";
import { etcdDefinition, etcdDefinitionModule } from "./etcd-definition.ts";
import { RecordedVectors } from "./recorded-vectors.ts";
import { type ProjectTask, projectTasks } from "./tasks.ts";
import { bundleThreadProgram, threadFolders } from "./thread-programs.ts";

export interface ProjectOptions {
  /** Compares the files instead of writing them. */
  readonly check?: boolean;
  /** Generates only what the package needs. */
  readonly isPackageOnly?: boolean;
  /** Is called before each task that must run. */
  readonly onTask?: (task: ProjectTask) => void;
}

/**
 * Generates everything in this repository that is derived from a schema, and bundles the admin page and the programs of
 * threads. With `check` it only compares them. The working directory is the root of the repository.
 *
 * The files of schemas are generated in memory first, so a failure changes none. Tasks whose files are unchanged since their
 * last run are skipped, and so are the vectors of unchanged versions. `check` skips nothing.
 */
export async function generateProject(options: ProjectOptions, output: CommandOutput): Promise<ExitCode> {
  const { check = false, isPackageOnly = false, onTask } = options;
  const record = new BuildRecord("generated/.codegen-record.json");
  if ((await generateValidators(check, record, output)) !== 0) return 1;
  const generator = digestsOf(GENERATOR_SOURCES);
  const vectors = new RecordedVectors(record, generator);
  const changes = await abandonedFiles();
  const inputsByTask = new Map<ProjectTask, Digests>();
  for (const complete of projectTasks) {
    const emit = isPackageOnly ? complete.packageEmit : complete.emit;
    if (emit === undefined) continue;
    const task = { ...complete, emit, earlierVectors: check ? undefined : vectors.inFolder(complete.out) };
    const knownInputs = { ...generator, ...digestsOf(filesOfSchema(task.schema)) };
    if (!check && [complete, task].some((one) => record.isCurrent(nameOf(one), knownInputs))) continue;
    onTask?.(task);
    const plan = await planTask(task, output);
    if (plan === undefined) {
      output.printError("no file was changed");
      return 1;
    }
    // The files of the outputs that were left out only look like leftovers.
    changes.push(...plan.changes.filter(({ kind }) => kind !== "leftover" || emit === complete.emit));
    inputsByTask.set(task, { ...plan.inputs, ...knownInputs });
  }
  changes.push(...planModule(adminPageModule, await bundleAdminPage()));
  changes.push(...planModule(etcdDefinitionModule, etcdDefinition()));
  if (check) return reportDifferences(changes.length > 0 ? changes : await planThreadPrograms(), output);

  await write(changes, output);
  // The programs of threads import generated code, so they are bundled only after it is written.
  await write(await planThreadPrograms(), output);
  for (const [task, inputs] of inputsByTask) record.add(nameOf(task), inputs, [task.out]);
  vectors.addComputed();
  if (inputsByTask.size > 0) await record.save();
  return 0;
}

/** Every task loads the validators of schemas, so they are written before the other files are generated. */
async function generateValidators(check: boolean, record: BuildRecord, output: CommandOutput): Promise<ExitCode> {
  const inputs = digestsOf(VALIDATOR_SOURCES);
  if (!check && record.isCurrent(VALIDATORS, inputs)) return 0;
  const { compileValidators } = await import("./compile-validators.ts");
  const changes = [...(await compileValidators())].flatMap(([name, text]) => planModule(join(VALIDATORS, name), text));
  if (check) return reportDifferences(changes, output);
  await write(changes, output);
  record.add(VALIDATORS, inputs, [VALIDATORS]);
  await record.save();
  return 0;
}

async function write(changes: readonly FileChange[], output: CommandOutput): Promise<void> {
  await applyChanges(changes);
  for (const { kind, path } of changes) output.print(`${changeVerbs[kind]} ${path}`);
}

interface TaskPlan {
  readonly changes: readonly FileChange[];
  readonly inputs: Digests;
}

async function planTask(task: ProjectTask, output: CommandOutput): Promise<TaskPlan | undefined> {
  // A forgotten `since` changes the frozen versions, and clients and servers of one checkout would not notice.
  if (task.listsVersions && (await checkLock(task.schema, output)) !== 0) return undefined;
  const generated = await generateInMemory({ ...task, isChecked: true }, output);
  if (generated === undefined) return undefined;
  const { document, inputs } = generated;
  const { runtimeModules } = await import("./runtime-modules.ts");
  const files = [...generated.files, ...runtimeModules(task, document, output.printError)];
  const texts = new Map(files.map(({ name, text }) => [join(task.out, name), text]));
  const differences = await compareOutput(task.out, files, document.protocol);
  const changes = differences.map(({ kind, path }) => ({ kind, path, text: texts.get(path) }));
  return { changes, inputs: digestsOf(inputs.paths) };
}

async function planThreadPrograms(): Promise<readonly FileChange[]> {
  const changes: FileChange[] = [];
  for (const folder of threadFolders)
    changes.push(...planModule(`${folder}/generated/thread.ts`, await bundleThreadProgram(folder)));
  return changes;
}

function planModule(path: string, text: string): readonly FileChange[] {
  if (!existsSync(path)) return [{ kind: "missing", path, text }];
  return readFileSync(path, "utf8") === text ? [] : [{ kind: "stale", path, text }];
}

/** Files that tasks of another commit have left in `generated/`. Git ignores them, but the compiler would not. */
async function abandonedFiles(): Promise<FileChange[]> {
  const changes: FileChange[] = [];
  if (!existsSync("generated")) return changes;
  for (const entry of readdirSync("generated", { withFileTypes: true })) {
    const folder = `generated/${entry.name}`;
    if (!entry.isDirectory() || projectTasks.some(({ out }) => out === folder)) continue;
    for (const name of readdirSync(folder)) {
      const path = join(folder, name);
      if (name.endsWith(".ts") && !(await isHandWritten(path)))
        changes.push({ kind: "leftover", path, text: undefined });
    }
  }
  return changes;
}

function reportDifferences(changes: readonly FileChange[], output: CommandOutput): ExitCode {
  if (changes.length === 0) return 0;
  for (const { kind, path } of changes) output.printError(`${kind} ${path}`);
  output.printError("npm run codegen brings these files up to date");
  return 1;
}

/** A schema and the files that are named after it. A history, for example, becomes an input as soon as it exists. */
function filesOfSchema(schema: string): readonly string[] {
  const { dir, name } = parse(schema);
  const siblings = existsSync(dir) ? readdirSync(dir) : [];
  return siblings.filter((sibling) => sibling.startsWith(`${name}.`)).map((sibling) => join(dir, sibling));
}

function nameOf({ schema, out, emit }: ProjectTask): string {
  return `${schema} to ${out} as ${emit.join(", ")}`;
}

const VALIDATORS = "codegen/generated";
const VALIDATOR_SOURCES = [
  "schema/meta-schema.json",
  "codegen/evolution/lock-shape.ts",
  "scripts/compile-validators.ts",
  "package-lock.json",
];
const GENERATOR_SOURCES = [
  "codegen",
  "cli/generate",
  "scripts",
  "cli/schema",
  "schema/meta-schema.json",
  "package-lock.json",
];
