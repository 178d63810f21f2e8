import { type ChildProcess, fork } from "node:child_process";
import { randomBytes } from "node:crypto";
import { existsSync, readFileSync, realpathSync, rmSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { relative, resolve } from "node:path";
import { fileURLToPath } from "node:url";
import { isDeepStrictEqual } from "node:util";
import { CommandError, type CommandOutput, type ExitCode } from "../command.ts";
import { Builder } from "./builder.ts";
import { Companion } from "./companion.ts";
import { claimDevFolder, devFolder, untilStoreIsFree } from "./dev-folder.ts";
import { FileWatch } from "./file-watch.ts";
import { siblingModule } from "./load-program.ts";
import { LoopCore, type LoopEffect, type LoopEvent, type ProgramId } from "./loop-core.ts";
import type { Program } from "./program.ts";
import { Reporter } from "./reporter.ts";
import { seedFiles, seedStore } from "./seed.ts";
import type { ServerNotice, ServerRequest, Serving } from "./server-messages.ts";

export interface LoopOptions {
  /** The module that calls `runService`, and its flags. */
  readonly entry: string;
  readonly args: readonly string[];
  /** The modules that run beside the server. */
  readonly companions: readonly string[];
  readonly seeds: readonly string[];
  readonly reset: boolean;
  readonly acceptsLoss: boolean;
  readonly inspect: boolean;
}

/** Runs the edit-and-restart loop in the working directory, until a signal stops it. */
export async function runLoop(options: LoopOptions, output: CommandOutput): Promise<ExitCode> {
  checkProject(options);
  const lock = await claimDevFolder();
  try {
    await untilStoreIsFree();
    const stores = [devFolder.data, devFolder.uncarried];
    if (options.reset) for (const path of stores) rmSync(path, { recursive: true, force: true });
    if (!stores.some((path) => existsSync(path))) writeFileSync(devFolder.unseeded, "");
    if (options.seeds.length > 0 && !existsSync(devFolder.unseeded))
      output.print("The store already exists, so it is not seeded. --reset starts with a new one.");
    await new Loop(options, output).run();
    return 0;
  } finally {
    await lock.release();
  }
}

function checkProject({ entry, companions, seeds }: LoopOptions): void {
  if (!existsSync("package.json")) throw new CommandError("dev runs in the folder of a project's package.json");
  const isModule = (path: string) => /\.(m?ts|tsx)$/.test(path) && existsSync(path);
  if (!isModule(entry))
    throw new CommandError(`${entry} is not a TypeScript module: name the one that calls runService`);
  const wrong = companions.find((path) => !isModule(path));
  if (wrong !== undefined) throw new CommandError(`--run takes a TypeScript module, and ${wrong} is not one`);
  seedFiles(seeds);
  // The runService of another copy would not know of this command, and would use the project's real data.
  if (hawserFrom(resolve(entry)) !== hawserFrom(import.meta.url))
    throw new CommandError(`${entry} does not import this hawser: run npm install, and then npx hawser dev`);
}

function hawserFrom(module: string): string | undefined {
  try {
    return realpathSync(createRequire(module).resolve("hawser/package.json"));
  } catch {
    return undefined;
  }
}

/** The shell of `LoopCore`: files, processes, signals and the clock. */
class Loop {
  readonly #options: LoopOptions;
  readonly #output: CommandOutput;
  readonly #core = new LoopCore();
  readonly #builder: Builder;
  readonly #reporter: Reporter;
  readonly #companions: readonly Companion[];
  readonly #watch = new FileWatch(() => this.#saved());
  readonly #token = process.env["HAWSER_OPERATOR_TOKEN"] || ownToken();
  readonly #programs = new Map<ProgramId, Program>();
  #programCount = 0;
  /** The program that can replay the log of the store. */
  #replaying: Program | undefined;
  readonly #processes = new Map<number, ChildProcess>();
  /** A spare process that has already loaded hawser, because that takes longer than the rest of a server's startup. */
  #spare: ChildProcess | undefined;
  #serving: Serving | undefined;
  #seeding: Promise<void> = Promise.resolve();
  #stopped: Promise<void> | undefined;
  #firstSignalAt: number | undefined;
  #timer: NodeJS.Timeout | undefined;
  #end = (): void => {};
  #fail = (_: unknown): void => {};

  constructor(options: LoopOptions, output: CommandOutput) {
    this.#options = options;
    this.#output = output;
    // Ctrl+C also kills the compilers of a build, which is not an error in the project.
    const printError = (line: string) => this.#firstSignalAt === undefined && output.printError(line);
    this.#builder = new Builder(options.entry, { ...output, printError });
    this.#reporter = new Reporter(output, this.#tokenOptions);
    const saved = () => this.#saved();
    this.#companions = options.companions.map(
      (entry, at) => new Companion(entry, at + 1, { ...output, printError }, saved),
    );
  }

  async run(): Promise<void> {
    const quit = () => {
      // Ctrl+C comes twice under npm: from the terminal, and from npm.
      const isEcho = this.#firstSignalAt !== undefined && performance.now() - this.#firstSignalAt < 1_000;
      this.#firstSignalAt ??= performance.now();
      if (isEcho) return;
      this.#stopped = this.#stopCompanions();
      this.#step({ type: "quit" });
    };
    for (const signal of SIGNALS) process.on(signal, quit);
    // An npm that is killed passes no signal on.
    const parent = process.env["npm_lifecycle_event"] === undefined ? undefined : process.ppid;
    const isOrphan = () => parent !== undefined && process.ppid !== parent && this.#firstSignalAt === undefined;
    const orphanWatch = setInterval(() => isOrphan() && quit(), 500);
    try {
      await new Promise<void>((resolve, reject) => {
        [this.#end, this.#fail] = [resolve, reject];
        this.#saved();
      });
    } finally {
      for (const signal of SIGNALS) process.off(signal, quit);
      clearInterval(orphanWatch);
      clearTimeout(this.#timer);
      this.#watch.close();
      for (const child of [this.#spare, ...this.#processes.values()]) child?.kill("SIGKILL");
      await Promise.all([this.#stopped, this.#stopCompanions()]);
    }
  }

  async #stopCompanions(): Promise<void> {
    await Promise.all(this.#companions.map((companion) => companion.stop()));
  }

  #saved(): void {
    this.#reporter.saved();
    this.#step({ type: "saved" });
  }

  #step(event: LoopEvent): void {
    for (const effect of this.#core.step(event, performance.now())) this.#perform(effect);
    clearTimeout(this.#timer);
    const { nextDeadline } = this.#core;
    if (nextDeadline === undefined) return;
    this.#timer = setTimeout(() => this.#step({ type: "timePassed" }), nextDeadline - performance.now());
  }

  #perform(effect: LoopEffect): void {
    const acceptsLoss = this.#options.acceptsLoss && this.#core.isFirstStart;
    if (effect.type === "build") this.#build().catch(this.#fail);
    else if (effect.type === "launch") this.#launch(effect.process, effect.program);
    else if (effect.type === "start")
      this.#tell(effect.process, { type: "start", purpose: effect.purpose, acceptsLoss });
    else if (effect.type === "stop") this.#tell(effect.process, { type: "stop" });
    else if (effect.type === "kill") this.#processes.get(effect.process)?.kill("SIGKILL");
    else if (effect.type === "say") this.#reporter.say(effect.news);
    else if (effect.type === "ready") this.#seeding = this.#seeding.then(() => this.#ready()).catch(this.#fail);
    else this.#end();
  }

  async #build(): Promise<void> {
    this.#spare ??= this.#fork();
    const began = Date.now();
    const program = await this.#builder.build();
    const seeds = existsSync(devFolder.unseeded) ? this.#options.seeds : [];
    this.#watch.watch([...this.#builder.inputs, ...seeds, ...seedFilesIfAny(seeds)], began);
    this.#watch.require(this.#builder.outputs);
    this.#step({ type: "built", program: program && this.#idOf(program) });
  }

  #idOf(program: Program): ProgramId {
    for (const [id, known] of this.#programs) if (isDeepStrictEqual(known, program)) return id;
    for (const id of this.#programs.keys()) if (!this.#core.needs(id)) this.#programs.delete(id);
    this.#programs.set(++this.#programCount, program);
    return this.#programCount;
  }

  async #ready(): Promise<void> {
    const { seeds } = this.#options;
    const adminAddress = this.#serving?.adminAddress;
    if (seeds.length === 0) rmSync(devFolder.unseeded, { force: true });
    else if (existsSync(devFolder.unseeded) && adminAddress === undefined)
      this.#output.printError("hawser: --seed needs the admin endpoint, which is off");
    else if (existsSync(devFolder.unseeded))
      await seedStore(seeds, [adminAddress ?? "", ...this.#tokenOptions], this.#output);
    this.#reporter.ready();
    const isGenerated = (file: string) => this.#builder.isGenerated(file);
    for (const companion of this.#companions) companion.update(this.#serving as Serving, isGenerated).catch(this.#fail);
  }

  #launch(id: number, programId: ProgramId | "stored"): void {
    const program = programId === "stored" ? this.#replaying : this.#programs.get(programId);
    const child = this.#spare ?? this.#fork();
    this.#spare = undefined;
    this.#processes.set(id, child);
    child.on("message", (news: ServerNotice) => this.#hear(id, news));
    child.once("exit", (code, signal) => {
      this.#processes.delete(id);
      this.#reporter.ended(code);
      if (signal !== null && !child.killed && signal !== "SIGINT") this.#output.printError(`The server got ${signal}.`);
      this.#step({ type: "ended", process: id });
    });
    const { args, inspect } = this.#options;
    if (program === undefined) child.kill("SIGKILL");
    else
      this.#tell(id, { type: "load", program, args, token: this.#token, inspect, onlyReplays: programId === "stored" });
  }

  #hear(process: number, news: ServerNotice): void {
    this.#reporter.hear(news);
    const { type } = news;
    if (type === "serving") this.#serving = news;
    if (type === "needsReplay") this.#replaying = news.program;
    if (type === "loaded" || type === "needsReplay" || type === "serving" || type === "alive")
      this.#step({ type, process });
    if (type === "serving") this.#spare ??= this.#fork();
  }

  #fork(): ChildProcess {
    const child = fork(fileURLToPath(siblingModule("server-process")));
    return child.on("error", this.#fail).once("exit", () => {
      if (this.#spare === child) this.#spare = undefined;
    });
  }

  /** A process that has just exited cannot receive messages, and its exit is reported as a separate event. */
  #tell(process: number, order: ServerRequest): void {
    this.#processes.get(process)?.send(order, () => {});
  }

  get #tokenOptions(): readonly string[] {
    return process.env["HAWSER_OPERATOR_TOKEN"] ? [] : ["--token-file", relative(".", devFolder.token)];
  }
}

function ownToken(): string {
  if (!existsSync(devFolder.token)) writeFileSync(devFolder.token, randomBytes(32).toString("hex"), { mode: 0o600 });
  return readFileSync(devFolder.token, "utf8").trim();
}

/** Errors are ignored here, because the import reports what is wrong with a seed. */
function seedFilesIfAny(seeds: readonly string[]): readonly string[] {
  try {
    return seedFiles(seeds);
  } catch {
    return [];
  }
}

const SIGNALS = ["SIGINT", "SIGTERM", "SIGHUP"] as const;
