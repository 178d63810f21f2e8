import { basename, dirname, join, relative, resolve, sep } from "node:path";
import type { GeneratedFile, GenerateOptions } from "../../codegen/emit/generated-file.ts";
import { isPackageName } from "../../codegen/emit/java/names.ts";
import { namedOnly, type OutputName, outputNames, outputSummaries } from "../../codegen/emit/output-names.ts";
import type { PackageLanguageName } from "../../codegen/emit/package-languages.ts";
import { Unsupported } from "../../codegen/emit/unsupported.ts";
import { didYouMean } from "../../codegen/nearest-name.ts";
import { compareOutput, isHandWritten, type OutputChange, writeOutput } from "../../codegen/output.ts";
import type { ProvenSchema } from "../../codegen/proof/failures.ts";
import { isLibrary, type SchemaDocument } from "../../codegen/schema/document.ts";
import {
  type Command,
  CommandError,
  type CommandOutput,
  type ExitCode,
  listItems,
  onlySchema,
  type ParsedOptions,
  parseOptions,
  usageError,
} from "../command.ts";
import { ownFunctions } from "../schema/own-functions.ts";
import { loadProtocolFile, onlyTypesError, printDiagnostics } from "../schema/schema-file.ts";
import { type LoadedSchema, loadSchemaText } from "../schema/schema-state.ts";
import { BuildInputs } from "./build-inputs.ts";
import { lockAllows } from "./lock-check.ts";

const outputList = outputNames.map((name) => `  ${name.padEnd(30)}${outputSummaries[name]}`).join("\n");

export const generateCommand: Command = {
  name: "generate",
  summary: "generate TypeScript and other files from a schema",
  usage: `Generates files from a schema.

Usage:
  hawser generate SCHEMA --out DIR [--emit NAME,…] [--check] [--wire-import MODULE] [--import-extension EXT]
                  [--java-package NAME] [--depfile FILE] [--cargo]

Options:
  --out DIR                     directory for the generated files; created if it does not exist
  --emit NAME,…                 outputs from the list below (default: typescript); all stands for every
                                output except ${namedOnly.join(", ")}; can be repeated
  --check                       write nothing; list files that are not up to date and exit with 1
  --wire-import MODULE          the module with the wire runtime for the codec (default: hawser/wire)
  --import-extension EXT        how generated files import each other: .js (default), none (for Next.js), or .ts (needs
                                allowImportingTsExtensions or rewriteRelativeImportExtensions)
  --java-package NAME           the package for Java, such as com.example.orders (default: the protocol)
  --depfile FILE                list the schema, its imports and its own functions in FILE, for Make, Ninja
                                and CMake. Each successful run writes FILE, so make it the target of your rule
  --cargo                       for build.rs: write Rust as a module for include!, and print
                                cargo:rerun-if-changed for each input

Outputs:
${outputList}

The command only writes files that differ, each atomically. In DIR it only replaces files that hawser has generated, and
only removes files that hawser has generated from a schema of this name.
It generates nothing if the schema's lock refuses a change.

Example:
  hawser generate schema/orders.yaml --out src/generated

  import { decodeClientMessage } from "./generated/codec.js";

Editors check and complete a schema that begins with
  # yaml-language-server: $schema=../node_modules/hawser/schema/meta-schema.json`,

  async run(args, output) {
    const options = {
      ...targetOptions,
      check: { type: "boolean" },
      depfile: { type: "string" },
      cargo: { type: "boolean" },
    } as const;
    const { values, positionals } = parseOptions("generate", args, options);
    const schema = onlySchema("generate", positionals);
    const target = parseTarget("generate", values);
    const { check = false, depfile, cargo: isForCargo } = values;
    if (depfile === "") throw usageError("generate", "--depfile needs the name of a file");
    if (check && depfile !== undefined)
      throw usageError("generate", "--check writes nothing, so it takes no --depfile");
    return generateFiles({ schema, ...target, check, depfile, isForCargo, checksLock: true }, output);
  },
};

/** One schema to generate files from, and where they go. */
export interface GenerateTask extends Omit<GenerateOptions, "sourceName" | "functions" | PackageLanguageName | "c"> {
  /** Path of the schema. */
  readonly schema: string;
  /** Path of the output directory. */
  readonly out: string;
  /** Compares the files instead of writing them. */
  readonly check: boolean;
  /** Path of a file that lists the inputs for Make. */
  readonly depfile?: string | undefined;
  /** A build script runs the command. It includes the module for Rust, and Cargo reads the inputs from standard output. */
  readonly isForCargo?: boolean | undefined;
  /** The lints are known already, so they are not printed. */
  readonly isChecked?: boolean | undefined;
  /** Generates nothing if the schema's lock refuses a change. */
  readonly checksLock?: boolean | undefined;
  /** The schema, if the caller has loaded it already. The result then does not list its imports. */
  readonly loaded?: LoadedSchema | undefined;
  /** Replaces the schema's byte order, for a format that exists in both orders. */
  readonly byteOrder?: "big" | "little" | undefined;
  /** Output files that are not needed there. */
  readonly leaveOut?: string | readonly string[] | undefined;
}

/** Generates the files of a schema, or compares them with the existing files and prints the differences. */
export async function generateFiles(task: GenerateTask, output: CommandOutput): Promise<ExitCode> {
  const generated = await generateInMemory(task, output);
  if (generated === undefined) return 1;
  const { document, files, inputs } = generated;
  if (task.isForCargo) for (const line of inputs.cargoLines()) output.print(line);
  if (!task.check) {
    for (const change of await writeOutput(task.out, files, document.protocol))
      output.print(`${changeVerbs[change.kind]} ${fileText(change)}`);
    // The depfile comes last, so the rule of a build runs again after any failure.
    const outputs = files.map(({ name }) => join(task.out, name));
    if (task.depfile !== undefined) await inputs.writeDepfile(task.depfile, outputs);
    return 0;
  }
  const changes = await compareOutput(task.out, files, document.protocol);
  for (const change of changes) output.printError(`${change.kind} ${fileText(change)}`);
  if (changes.length > 0)
    output.printError(`${task.out} is out of date with ${task.schema}; generate it again without --check`);
  return changes.length === 0 ? 0 : 1;
}

/** What writing does to a file that differs. */
export const changeVerbs: Readonly<Record<OutputChange["kind"], string>> = {
  leftover: "removed",
  missing: "created",
  stale: "updated",
};

interface Generated {
  readonly document: SchemaDocument;
  readonly files: readonly GeneratedFile[];
  readonly inputs: BuildInputs;
}

/** Generates the files of a schema without writing them. Prints the schema's errors, and then returns `undefined`. */
export async function generateInMemory(
  task: Omit<GenerateTask, "check">,
  output: CommandOutput,
): Promise<Generated | undefined> {
  const inputs = new BuildInputs(task.schema);
  const loaded = task.loaded ?? (await loadProtocolFile(task.schema, output, (path) => inputs.add(path)));
  if (loaded === undefined) return undefined;
  if (isLibrary(loaded.document)) throw onlyTypesError(task.schema);
  if (task.checksLock && !(await lockAllows(loaded, output))) return undefined;
  const document = inByteOrder(loaded.document, task.byteOrder);
  const { generate } = await import("../../codegen/generate.ts");
  const { emit, wireImport, importExtension, javaPackage, earlierVectors, isForRuntime } = task;
  const hasExamples = emit.includes("vectors") || emit.includes("manual");
  const functions = await ownFunctions(task.schema, hasExamples ? document.functions : undefined);
  const { seriousLints } = await import("../../codegen/schema-warnings.ts");
  const { exampleWarnings } = await import("../../codegen/example-warnings.ts");
  const schema = { document, text: loaded.text, file: task.schema };
  const warnings = await orDiagnostics(schema, output, (one) => [
    ...(task.isChecked ? [] : seriousLints(schema)),
    ...(emit.includes("vectors") ? exampleWarnings({ ...schema, document: one }, functions) : []),
  ]);
  if (warnings === undefined) return undefined;
  if (warnings.length > 0) await printDiagnostics(warnings, output);
  const { copyOfInstalledFunctions } = await import("./installed-functions.ts");
  const hasTypeScript = emit.includes("typescript") || emit.includes("arbitraries");
  const copy = hasTypeScript ? await copyOfInstalledFunctions(task.schema, document.functions, task.out) : undefined;
  if (document.functions !== undefined && (hasExamples || copy))
    inputs.add(resolve(task.schema, "..", document.functions));
  const schemaFolder = copy ? "." : relative(task.out, dirname(task.schema)).replaceAll(sep, "/");
  const sourceName = basename(task.schema);
  const { packageOptions } = await import("./package-options.ts");
  const packages = packageOptions(document, task, output.printError, (path) => inputs.add(path));
  const isCatalogTaken = await isHandWritten(join(task.out, "catalog.ts"));
  const imports = { wireImport, importExtension, schemaFolder, javaPackage, isForRuntime };
  const options = { emit, ...imports, sourceName, functions, earlierVectors, isCatalogTaken, ...packages };
  const generated = await orDiagnostics(schema, output, (one) =>
    copy ? [...generate({ ...one, functions: `./${copy.name}` }, options), copy] : generate(one, options),
  );
  if (generated === undefined) return undefined;
  if (emit.includes("calls")) await warnOfOmittedFlows(document, output);
  const wanted = generated.filter(({ name }) => ![task.leaveOut].flat().includes(name));
  const files = await withoutTaken(wanted, task.out, output);
  return { document, files, inputs };
}

async function warnOfOmittedFlows(document: SchemaDocument, output: CommandOutput): Promise<void> {
  const { callableFlows } = await import("../../codegen/plan/callable-flows.ts");
  const { lowerSchema } = await import("../../codegen/model/lower.ts");
  for (const omission of callableFlows(lowerSchema(document)).omissions) output.printError(`warning: ${omission}`);
}

/**
 * What a language cannot do is an error in the command's input. Any other error is printed at the messages that cause
 * it.
 */
async function orDiagnostics<Result>(
  { document, text, file }: Omit<ProvenSchema, "source">,
  output: CommandOutput,
  generate: (document: SchemaDocument) => Result,
): Promise<Result | undefined> {
  try {
    return generate(document);
  } catch (error) {
    if (error instanceof Unsupported) throw new CommandError(`${file}: ${error.message}`, { cause: error });
    const loaded = await loadSchemaText(text, file, output);
    const { diagnosticsOf, failuresOf } = await import("../../codegen/proof/failures.ts");
    const failures = failuresOf(document, error, generate, "no code can be generated");
    if (loaded !== undefined) await printDiagnostics(diagnosticsOf(loaded, failures), output);
    return undefined;
  }
}

/** Leaves out the files for JSON and streams if the program has its own files with those names. Codecs work without them. */
async function withoutTaken(
  files: readonly GeneratedFile[],
  out: string,
  output: CommandOutput,
): Promise<readonly GeneratedFile[]> {
  const taken: string[] = [];
  for (const { name } of files) {
    const isNeeded = name === "json.ts" ? files.some((file) => file.name === "http.ts") : name !== "stream.ts";
    if (isNeeded || !(await isHandWritten(join(out, name)))) continue;
    output.printError(
      `warning: ${join(out, name)} was not generated, and stays as it is; move it away to get the generated one`,
    );
    taken.push(name);
  }
  return files.filter(({ name }) => !taken.includes(name));
}

function inByteOrder(document: SchemaDocument, byteOrder: GenerateTask["byteOrder"]): SchemaDocument {
  return byteOrder === undefined ? document : { ...document, frame: { ...document.frame, byteOrder } };
}

/** Two schemas with one output directory replace each other's files, which should not go unnoticed. */
function fileText({ path, otherSchema }: OutputChange): string {
  return otherSchema === undefined ? path : `${path}, which was generated from ${otherSchema}`;
}

/** The options that say where generated files go and what they import. */
export const targetOptions = {
  out: { type: "string" },
  emit: { type: "string", multiple: true },
  "wire-import": { type: "string" },
  "import-extension": { type: "string" },
  "java-package": { type: "string" },
} as const;

/** Reads the options of `targetOptions`. `command` is named in errors. */
export function parseTarget(
  command: string,
  values: ParsedOptions<typeof targetOptions>["values"],
): Omit<GenerateTask, "schema" | "check"> {
  const { out } = values;
  if (!out) throw usageError(command, `${command} needs --out DIR`);
  const extension = values["import-extension"] ?? ".js";
  if (extension !== ".js" && extension !== ".ts" && extension !== "none") {
    throw new CommandError(`--import-extension is .js, .ts or none, not "${extension}"`);
  }
  const importExtension = extension === "none" ? "" : extension;
  const wireImport = values["wire-import"] ?? "hawser/wire";
  if (!/^[^\s"'`\\]+$/.test(wireImport))
    throw new CommandError(`--wire-import is a module, such as hawser/wire, not "${wireImport}"`);
  const emit = parseEmit(listItems(values.emit) ?? ["typescript"]);
  const javaPackage = values["java-package"];
  if (javaPackage === undefined) return { out, emit, wireImport, importExtension };
  if (!emit.includes("java")) throw usageError(command, "--java-package needs --emit java");
  requireJavaPackage(javaPackage);
  return { out, emit, wireImport, importExtension, javaPackage };
}

export function requireJavaPackage(name: string): void {
  if (isPackageName(name)) return;
  throw new CommandError(`--java-package is a name without reserved words, such as com.example.orders, not "${name}"`);
}

function parseEmit(words: readonly string[]): readonly OutputName[] {
  const names = words.flatMap((word) => {
    if (word === "all") return outputNames.filter((name) => !namedOnly.includes(name));
    const name = outputNames.find((candidate) => candidate === word);
    if (name !== undefined) return name;
    const suggestion = didYouMean(word, outputNames);
    const problem = `--emit takes ${outputNames.join(", ")} or all, not "${word}"`;
    throw new CommandError(suggestion === undefined ? problem : `${problem}; ${suggestion}`);
  });
  return [...new Set(names)];
}
