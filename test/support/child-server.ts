import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { createInterface } from "node:readline";
import { fileURLToPath } from "node:url";
import { sourceFlags } from "./node-flags.ts";

export { freePort } from "../../examples/free-ports.ts";

/** Runs a server program in its own process. It serves when it logs that, or prints a line that is no part of a log. */
export class ChildServer {
  readonly #script: string;
  readonly #args: readonly string[];
  readonly #environment: NodeJS.ProcessEnv;
  #child: ChildProcess | undefined;
  /** The output on standard error over all starts. */
  errors = "";

  constructor(script: URL, args: readonly string[], environment: NodeJS.ProcessEnv = {}) {
    this.#script = fileURLToPath(script);
    this.#args = args;
    this.#environment = environment;
  }

  /** Resolves with that line, when the program serves. */
  async start(): Promise<string> {
    const child = spawn(process.execPath, [...sourceFlags, this.#script, ...this.#args], {
      env: { ...process.env, ...this.#environment },
      stdio: ["ignore", "pipe", "pipe"],
    });
    this.#child = child;
    child.stderr.on("data", (text) => {
      this.errors += text;
    });
    const ended = once(child, "close").then(([code]) => {
      throw new Error(`the server ended with ${code}: ${this.errors}`);
    });
    ended.catch(() => {});
    const serving = new Promise<string>((resolve) => {
      createInterface({ input: child.stdout }).on("line", (line) => {
        if (!line.startsWith('{"time":') || line.includes('"event":"serving"')) resolve(line);
      });
    });
    return Promise.race([serving, ended]);
  }

  /** Sends a signal and waits for the end. Resolves with the exit code, or null after a kill. */
  async end(signal: NodeJS.Signals): Promise<number | null> {
    const child = this.#child;
    if (child === undefined) return null;
    this.#child = undefined;
    const exited = once(child, "exit");
    child.kill(signal);
    const [code] = await exited;
    return code;
  }
}
