import { type ChildProcess, spawn } from "node:child_process";
import { createInterface } from "node:readline";
import { fileURLToPath } from "node:url";
import { sourceFlags } from "./node-flags.ts";
import { WAIT_SECONDS } from "./until.ts";

/** Runs a test program (`*.child.ts`, by its path in `test/`) in its own process, and reads its output line by line. */
export class Child {
  readonly lines: string[] = [];
  readonly process: ChildProcess;
  /** The output on standard error. */
  errors = "";
  readonly #watchers: { readonly prefix: string; resolve(line: string): void; reject(error: Error): void }[] = [];
  readonly #ended: Promise<{ readonly code: number | null; readonly signal: NodeJS.Signals | null }>;

  /** `shell` is a command that ends in `exec "$@"`. It starts the program with other limits. */
  constructor(program: string, args: readonly string[], shell?: string) {
    const path = fileURLToPath(new URL(program, new URL("../", import.meta.url)));
    const node = [process.execPath, ...sourceFlags, path, ...args];
    const [command = "", ...rest] = shell === undefined ? node : ["/bin/sh", "-c", shell, "sh", ...node];
    this.process = spawn(command, rest, { stdio: ["pipe", "pipe", "pipe"] });
    this.process.stderr?.on("data", (bytes: Buffer) => {
      this.errors += bytes.toString();
    });
    const { stdout } = this.process;
    if (stdout === null) throw new Error("the child has no standard output");
    createInterface({ input: stdout }).on("line", (line) => this.#said(line));
    this.#ended = new Promise((resolve, reject) => {
      this.process.on("error", reject);
      // "close" comes after the last output; at "exit" some output of a killed child can still be in the pipe.
      this.process.on("close", (code, signal) => {
        resolve({ code, signal });
        for (const watcher of this.#watchers.splice(0)) {
          watcher.reject(
            new Error(`the child ended (${code ?? signal}) before it said "${watcher.prefix}": ${this.errors}`),
          );
        }
      });
    });
  }

  /** Resolves with the first line that begins with `prefix`, even if it came earlier. Rejects after a minute. */
  said(prefix: string): Promise<string> {
    const line = this.lines.find((candidate) => candidate.startsWith(prefix));
    if (line !== undefined) return Promise.resolve(line);
    return new Promise((resolve, reject) => {
      this.#watchers.push({ prefix, resolve, reject });
      const message = `waited ${WAIT_SECONDS} s in vain for the child to say "${prefix}"`;
      setTimeout(() => reject(new Error(`${message}: ${this.errors}`)), WAIT_SECONDS * 1_000).unref();
    });
  }

  /** Writes a line to the child's standard input. */
  tell(line: string): void {
    this.process.stdin?.write(`${line}\n`);
  }

  /** Kills the child, and waits until all of its output is in `lines`. */
  async kill(): Promise<void> {
    this.process.kill("SIGKILL");
    await this.#ended;
  }

  ended(): Promise<{ readonly code: number | null; readonly signal: NodeJS.Signals | null }> {
    return this.#ended;
  }

  #said(line: string): void {
    this.lines.push(line);
    for (const watcher of this.#watchers.filter(({ prefix }) => line.startsWith(prefix))) {
      this.#watchers.splice(this.#watchers.indexOf(watcher), 1);
      watcher.resolve(line);
    }
  }
}
