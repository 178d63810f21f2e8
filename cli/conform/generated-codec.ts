import { execFile } from "node:child_process";
import { cpSync, existsSync } from "node:fs";
import { basename, dirname, join, posix } from "node:path";
import { promisify } from "node:util";
import { cDriver } from "../../codegen/drivers/c/c-driver.ts";
import { type DrivenCodec, type Driver, inexpressible, requestOf } from "../../codegen/drivers/driver.ts";
import { goDriver } from "../../codegen/drivers/go/go-driver.ts";
import { javaDriver } from "../../codegen/drivers/java/java-driver.ts";
import { pythonDriver } from "../../codegen/drivers/python/python-driver.ts";
import { rustDriver } from "../../codegen/drivers/rust/rust-driver.ts";
import { problemInTypeScript } from "../../codegen/drivers/typescript.ts";
import type { GeneratedFile } from "../../codegen/emit/generated-file.ts";
import type { OutputName } from "../../codegen/emit/output-names.ts";
import { plannedCalls } from "../../codegen/emit/planned-calls.ts";
import { loadCodecFile } from "../../codegen/load-codec.ts";
import type { Model } from "../../codegen/model/model.ts";
import { reasonOf, writeOutput } from "../../codegen/output.ts";
import { isVersioned } from "../../codegen/plan/frame-parts.ts";
import * as wire from "../../runtime/wire/index.ts";
import { CommandError, type CommandOutput } from "../command.ts";
import { generateInMemory } from "../generate/generate.ts";
import { packageOptions } from "../generate/package-options.ts";
import { type Adapter, type LinkName, startAdapter } from "./calls/adapter.ts";
import { callsDrivers } from "./calls/calls-drivers.ts";
import type { CaseCheck } from "./generated-tests.ts";
import type { LanguageName } from "./languages.ts";
import { compilerOutputBytesMax } from "./limits.ts";

export interface GeneratedTarget {
  readonly schema: string;
  readonly language: LanguageName;
  /** The output directory of `hawser generate` whose code is tested. Without one the code is generated now. */
  readonly generated: string | undefined;
  readonly javaPackage: string | undefined;
}

export interface BuiltCodec {
  readonly check: CaseCheck;
  /** Starts the program around the codec. TypeScript runs in this process. */
  readonly command?: readonly string[];
}

/** Builds generated code with its driver in an empty folder. Returns `undefined` after it has printed the schema's errors. */
export async function buildCodec(
  model: Model,
  target: GeneratedTarget,
  folder: string,
  output: CommandOutput,
): Promise<BuiltCodec | undefined> {
  const placed = await placeCode(model, target, [], folder, output);
  if (placed === undefined) return undefined;
  const { codec, out } = placed;
  if (target.language === "typescript") return { check: await typeScriptCheck(model, join(out, "codec.ts")) };
  const driver = drivers[target.language];
  for (const step of driver.write(folder, [codec])) await compile(step, folder, output);
  return { check: driverCheck(driver, codec), command: driver.command(folder, codec) };
}

/** Like `buildCodec`, for the calls. Returns the function that starts an adapter. */
export async function buildCalls(
  model: Model,
  target: GeneratedTarget,
  { link, timeoutSeconds }: { readonly link: LinkName; readonly timeoutSeconds: number },
  folder: string,
  output: CommandOutput,
): Promise<(() => Promise<Adapter>) | undefined> {
  const driver = callsDrivers[target.language];
  if (driver === undefined && target.language !== "typescript")
    throw new CommandError(`--calls needs typescript, python, go or java, because ${target.language} has no calls`);
  const hasZeromq = link === "zeromq" && driver !== undefined;
  const placed = await placeCode(model, target, hasZeromq ? ["calls", "zeromq"] : ["calls"], folder, output);
  if (placed === undefined) return undefined;
  if (driver === undefined) {
    const { typeScriptAdapter } = await import("./calls/typescript-adapter.ts");
    const module = await loadModule(join(placed.out, "calls.ts"));
    return async () => typeScriptAdapter(module);
  }
  const calls = { ...placed.codec, families: plannedCalls(model, { emit: ["calls"] }), hasZeromq };
  for (const step of driver.write(folder, calls)) await compile(step, folder, output);
  const [program = "", ...args] = driver.command(folder, calls);
  return () => startAdapter({ program, args, timeoutSeconds }, output);
}

/** Generates the code into the folder, or copies it there. TypeScript's can stay where it is, which is `out`. */
async function placeCode(
  model: Model,
  { schema, language, generated, javaPackage }: GeneratedTarget,
  further: readonly OutputName[],
  folder: string,
  output: CommandOutput,
): Promise<{ readonly codec: DrivenCodec; readonly out: string } | undefined> {
  if (language !== "typescript") await requireCompiler(drivers[language]);
  const own = join(folder, OUT);
  const imports = { wireImport: "hawser/wire", importExtension: ".js", javaPackage } as const;
  const task = { schema, out: generated ?? own, emit: [language, ...further], isChecked: true, ...imports };
  const made = await generateInMemory(task, output);
  if (made === undefined) return undefined;
  const { document, files } = made;
  if (generated === undefined) await writeOutput(own, files);
  else requireFiles(generated, files);
  if (generated !== undefined && language !== "typescript") copyCodec(generated, files, own);
  const path = posix.join(OUT, posix.dirname(files[0]?.name ?? ""));
  const functionsInC = packageOptions(document, task, () => {}).c?.functions;
  return { codec: { model, name: "tested", path, functionsInC }, out: task.out };
}

async function requireCompiler({ name, version: [program = "", ...args] }: Driver): Promise<void> {
  await promisify(execFile)(program, args).catch((cause: unknown) => {
    throw new CommandError(`testing ${name} needs ${program} on the PATH, but it does not run: ${reasonOf(cause)}`, {
      cause,
    });
  });
}

/** Any one file is enough, because a project can leave some out. The compiler names others that are missing. */
function requireFiles(generated: string, files: readonly GeneratedFile[]): void {
  if (files.some(({ name }) => existsSync(join(generated, name)))) return;
  throw new CommandError(`${generated} has no ${files[0]?.name}: --generated takes the --out of hawser generate`);
}

/** A package is copied whole, because it can have custom functions. What Cargo has built there is large, and not needed. */
function copyCodec(from: string, files: readonly GeneratedFile[], to: string): void {
  const paths = new Set(files.map(({ name }) => (name.includes("/") ? dirname(name) : name)));
  for (const path of paths) {
    const filter = (source: string) => source === join(from, path) || basename(source) !== "target";
    cpSync(join(from, path), join(to, path), { recursive: true, dereference: true, filter });
  }
}

async function compile([program = "", ...args]: readonly string[], cwd: string, output: CommandOutput): Promise<void> {
  try {
    // A workspace of Go around the folder would not contain its module.
    const env = { ...process.env, GOWORK: "off" };
    await promisify(execFile)(program, args, { cwd, env, maxBuffer: compilerOutputBytesMax });
  } catch (cause) {
    const { stdout = "", stderr = reasonOf(cause) } = cause as { readonly stdout?: string; readonly stderr?: string };
    output.printError(`${stdout}${stderr}`.trimEnd());
    throw new CommandError(`${program} cannot build the generated code`, { cause });
  }
}

function driverCheck(driver: Driver, codec: DrivenCodec): CaseCheck {
  return async (one, ask) => {
    const request = requestOf(driver, codec, one);
    return request === undefined ? inexpressible : driver.problem(codec, one, await ask(request));
  };
}

function loadModule(path: string): Promise<Readonly<Record<string, unknown>>> {
  return loadCodecFile(path, wire).catch((cause: unknown) => {
    throw new CommandError(`cannot load ${path}: ${reasonOf(cause)}`, { cause });
  });
}

async function typeScriptCheck(model: Model, path: string): Promise<CaseCheck> {
  const exported = await loadModule(path);
  const call = (name: string, ...args: unknown[]) => (exported[name] as (...args: unknown[]) => unknown)(...args);
  return async (one) => {
    const { typeName } = one.family;
    const decode = (frame: Uint8Array) => {
      const read = call(`decode${typeName}`, frame);
      return isVersioned(model) ? (read as { readonly message: unknown }).message : read;
    };
    const encode = (message: unknown, version: number) => call(`encode${typeName}`, message, version) as Uint8Array;
    return problemInTypeScript(model, { decode, encode }, one);
  };
}

const drivers = { python: pythonDriver, go: goDriver, rust: rustDriver, java: javaDriver, c: cDriver } as const;

/** The output directory within the folder of a build. */
const OUT = "generated";
