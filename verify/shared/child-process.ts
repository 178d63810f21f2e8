import { type ChildProcess, spawn } from "node:child_process";
import { closeSync, openSync, readFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { endWithThisProcess } from "../../examples/cluster/etcd-process.ts";
import { sourceFlags } from "../../test/support/node-flags.ts";

/** The settings of a process of the fault test. */
export interface ChildProcessOptions<Message> {
  /** The program, by its path in `verify/`. */
  readonly script: string;
  /** The program's only argument, as JSON. */
  readonly settings: object;
  /** The file to which standard error is appended. */
  readonly log: string;
  readonly received: (message: Message) => void;
  /** Called when the process has ended, for any reason. */
  readonly ended: (how: string) => void;
}

/** Runs a program of the fault test in its own process. The process ends with this one, however this one ends. */
export class NemesisChild<Message, Order extends object> {
  readonly #child: ChildProcess;
  readonly #log: string;
  readonly #exited: Promise<string>;

  constructor({ script, settings, log, received, ended }: ChildProcessOptions<Message>) {
    const program = fileURLToPath(new URL(script, new URL("../", import.meta.url)));
    const args = [...sourceFlags, program, JSON.stringify(settings)];
    const errors = openSync(log, "a");
    // The process is detached, so that Ctrl+C only reaches the parent.
    const child = spawn(process.execPath, args, { stdio: ["ignore", "ignore", errors, "ipc"], detached: true });
    closeSync(errors);
    endWithThisProcess(child);
    this.#child = child;
    this.#log = log;
    this.#exited = new Promise((resolve) => {
      child.once("exit", (code, signal) => resolve(signal ?? `exit code ${code}`));
    });
    child.on("message", (message) => received(message as Message));
    // Errors of messages to an ended process are ignored.
    child.on("error", () => {});
    void this.#exited.then(ended);
  }

  /** The last output on standard error. */
  get lastWords(): string {
    return readFileSync(this.#log, "utf8").trim().slice(-LAST_WORDS_MAX);
  }

  order(order: Order): void {
    if (this.#child.connected) this.#child.send(order, () => {});
  }

  signal(signal: NodeJS.Signals): void {
    this.#child.kill(signal);
  }

  /** Resolves with the signal or the exit code when the process has ended. */
  get exited(): Promise<string> {
    return this.#exited;
  }
}

const LAST_WORDS_MAX = 2_000;
