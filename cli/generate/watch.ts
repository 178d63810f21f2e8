import { setTimeout as sleep } from "node:timers/promises";
import { OutputError } from "../../codegen/output.ts";
import { type Command, CommandError, type CommandOutput, type ExitCode, onlySchema, parseOptions } from "../command.ts";
import { type GenerateTask, generateFiles, parseTarget, targetOptions } from "./generate.ts";

export const watchCommand: Command = {
  name: "watch",
  summary: "generate files after each change of a schema",
  usage: `Generates files from a schema, and again after each change of it or of a file that it imports. Runs until Ctrl-C.

Usage:
  hawser watch SCHEMA --out DIR [--emit NAME,…] [--wire-import MODULE] [--import-extension EXT] [--java-package NAME]

The options are those of hawser generate. If the schema has errors, the command reports them and does not change the
files until they are corrected.

Example:
  hawser watch schema/orders.yaml --out src/generated`,

  async run(args, output) {
    const { values, positionals } = parseOptions("watch", args, targetOptions);
    const schema = onlySchema("watch", positionals);
    const task = { schema, ...parseTarget("watch", values), check: false };
    const end = new AbortController();
    const stop = (): void => end.abort();
    for (const signal of endSignals) process.once(signal, stop);
    // The reader of the output is gone.
    process.stdout.once("error", stop);
    try {
      return await watchSchema(task, output, end.signal);
    } finally {
      for (const signal of endSignals) process.off(signal, stop);
      process.stdout.off("error", stop);
    }
  },
};

const endSignals = ["SIGINT", "SIGTERM"] as const;

/**
 * Generates at each change until `end` is aborted. A problem at the start ends the command; a later one is only
 * printed.
 */
async function watchSchema(task: GenerateTask, output: CommandOutput, end: AbortSignal): Promise<ExitCode> {
  const { SchemaWatcher } = await import("./schema-watcher.ts");
  const watcher = new SchemaWatcher(task.schema, end);
  try {
    await watcher.hasChanged();
    report(await generateFiles(task, output), task, output);
    output.print(`watching ${task.schema}`);
    for await (const _ of watcher.events()) {
      await sleep(settlingMs, undefined, { signal: end });
      try {
        if (await watcher.hasChanged()) report(await generateFiles(task, output), task, output);
      } catch (error) {
        showProblem(error, output);
      }
    }
    return 0;
  } catch (error) {
    if (end.aborted) return 0;
    throw error;
  } finally {
    watcher.close();
  }
}

function report(exitCode: ExitCode, { schema, out }: GenerateTask, output: CommandOutput): void {
  if (exitCode === 0) output.print(`${out} is up to date with ${schema}`);
  else output.printError(`${out} stays as it is until ${schema} is fixed`);
}

function showProblem(error: unknown, output: CommandOutput): void {
  if (!(error instanceof CommandError) && !(error instanceof OutputError)) throw error;
  output.printError(`hawser: ${error.message}`);
}

/** Milliseconds to wait after an event: some programs empty a file before they write it. */
const settlingMs = 50;
