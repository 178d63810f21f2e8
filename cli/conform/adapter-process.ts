import { isUtf8 } from "node:buffer";
import { type ChildProcessByStdio, spawn } from "node:child_process";
import { once } from "node:events";
import type { Readable, Writable } from "node:stream";
import { stripVTControlCharacters } from "node:util";
import { reasonOf } from "../../codegen/output.ts";
import { CommandError, type CommandOutput } from "../command.ts";
import { LineError, linesOf } from "../state/text-lines.ts";
import { AdapterError } from "./answers.ts";
import { shortened } from "./differences.ts";
import { lineBytesMax, noiseLinesMax } from "./limits.ts";

export interface AdapterCommand {
  readonly program: string;
  readonly args: readonly string[];
  readonly timeoutSeconds: number;
}

export class AdapterTimeout extends AdapterError {}

type Child = ChildProcessByStdio<Writable, Readable, null>;

/** One process of an adapter. After an AdapterError its state is unknown, so the caller must kill it. */
export class AdapterProcess {
  readonly #child: Child;
  readonly #timeoutSeconds: number;
  readonly #answers: AsyncGenerator<string, void>;
  /** Resolves with a description of the exit. */
  readonly #exit: Promise<string>;

  static async start(
    { program, args, timeoutSeconds }: AdapterCommand,
    output: CommandOutput,
  ): Promise<AdapterProcess> {
    try {
      const child = spawn(program, args, { stdio: ["pipe", "pipe", "inherit"], detached: hasProcessGroups });
      await once(child, "spawn");
      return new AdapterProcess(child, timeoutSeconds, output);
    } catch (error) {
      throw new CommandError(`cannot start ${program}: ${reasonOf(error)}`, { cause: error });
    }
  }

  private constructor(child: Child, timeoutSeconds: number, output: CommandOutput) {
    this.#child = child;
    this.#timeoutSeconds = timeoutSeconds;
    this.#answers = answerLines(child.stdout, output);
    this.#exit = new Promise((resolve) =>
      child.once("exit", (code, signal) => resolve(signal ? `was killed by ${signal}` : `exited with code ${code}`)),
    );
    // A write fails if the adapter is gone, which `ask` reports together with the exit code.
    child.stdin.on("error", () => {});
    for (const signal of stopSignals) process.on(signal, this.#onSignal);
  }

  /** Sends a line, and returns the line that answers it. Throws AdapterError. */
  ask(request: string): Promise<string> {
    this.send(request);
    return this.#withTimeout("answer", () => this.nextLine());
  }

  send(line: string): void {
    this.#child.stdin.write(`${line}\n`);
  }

  /** Waits without a time limit. Throws AdapterError. */
  async nextLine(): Promise<string> {
    const next = await this.#answers.next();
    if (next.done) throw new AdapterError(`the adapter ${await this.#exit}`);
    return next.value;
  }

  /** Like `awaitExit`, for an adapter that must print nothing more. */
  async finish(): Promise<void> {
    this.#child.stdin.end();
    const next = await this.#withTimeout("exit", () => this.#answers.next());
    if (!next.done) throw new AdapterError(`the adapter printed an extra answer: ${shortened(next.value)}`);
    await this.awaitExit();
  }

  /** Ends the input, and throws AdapterError unless the adapter exits cleanly. Sanitizers report leaks in this way. */
  async awaitExit(): Promise<void> {
    this.#child.stdin.end();
    const exit = await this.#withTimeout("exit", () => this.#exit);
    if (this.#child.exitCode !== 0) throw new AdapterError(`the adapter ${exit}`);
  }

  /** Also kills the adapter's children, because commands such as `go run` start the real program as one. */
  kill(): void {
    for (const signal of stopSignals) process.off(signal, this.#onSignal);
    try {
      if (hasProcessGroups) process.kill(-Number(this.#child.pid), "SIGKILL");
      else this.#child.kill();
    } catch {
      // All processes of the group have exited already.
    }
    this.#child.stdin.destroy();
    this.#child.stdout.destroy();
  }

  /** The adapter has its own process group, so Ctrl+C does not reach it. */
  readonly #onSignal = (signal: NodeJS.Signals): void => {
    this.kill();
    process.kill(process.pid, signal);
  };

  #withTimeout<Result>(verb: string, wait: () => Promise<Result>): Promise<Result> {
    return new Promise((resolve, reject) => {
      const problem = `the adapter did not ${verb} within ${this.#timeoutSeconds} s`;
      const timer = setTimeout(() => reject(new AdapterTimeout(problem)), this.#timeoutSeconds * 1000);
      wait()
        .then(resolve, reject)
        .finally(() => clearTimeout(timer));
    });
  }
}

/** Yields the lines that begin with a brace. It shows the others, such as the banner of a build tool, to the user. */
async function* answerLines(stdout: Readable, output: CommandOutput): AsyncGenerator<string, void> {
  let noiseLines = 0;
  for await (const line of printedLines(stdout)) {
    // A build tool may reset its colours after its last line.
    const start = Math.max(0, line.indexOf("{"));
    const text = stripVTControlCharacters(line.slice(0, start)) + line.slice(start);
    if (text.startsWith("{")) yield text;
    else if (++noiseLines <= noiseLinesMax) output.printError(`adapter: ${shortened(text)}`);
    else if (noiseLines === noiseLinesMax + 1) output.printError("adapter: … (use standard error for longer logs)");
  }
}

/** Yields the lines that are not blank. Only an answer must be UTF-8, because a build tool may print in another encoding. */
async function* printedLines(stdout: Readable): AsyncGenerator<string, void> {
  const problem = `the adapter printed a line that is not UTF-8, or has more than ${lineBytesMax} bytes`;
  try {
    // In Latin-1 each byte is one character.
    for await (const lines of linesOf(stdout.setEncoding("latin1"), lineBytesMax))
      for (const { text } of lines) {
        const bytes = Buffer.from(text, "latin1");
        if (text.includes("{") && !isUtf8(bytes)) throw new AdapterError(problem);
        const line = bytes.toString().trim();
        if (line !== "") yield line;
      }
  } catch (error) {
    throw error instanceof LineError ? new AdapterError(problem) : error;
  }
}

const hasProcessGroups = process.platform !== "win32";
const stopSignals = ["SIGINT", "SIGTERM", "SIGHUP"] as const;
