import { type ChildProcess, fork } from "node:child_process";
import { once } from "node:events";
import { resolve } from "node:path";
import { fileURLToPath } from "node:url";
import { isDeepStrictEqual } from "node:util";
import type { CommandOutput } from "../command.ts";
import { compile, possibleImports } from "./compile.ts";
import { FileWatch } from "./file-watch.ts";
import { siblingModule } from "./load-program.ts";
import type { Program } from "./program.ts";
import type { Serving } from "./server-messages.ts";
import { checkTypes } from "./type-check.ts";

/**
 * A module that runs beside the server, such as a worker. The module is built after the server is ready, so that its build
 * does not delay a restart. It restarts only when its own code has changed, or at the next save after it has exited.
 */
export class Companion {
  readonly #entry: string;
  /** Distinguishes its files in `.hawser` from those of the other companions. */
  readonly #number: number;
  readonly #output: CommandOutput;
  readonly #watch: FileWatch;
  #running: { readonly child: ChildProcess; readonly setup: object } | undefined;
  #serving: Serving | undefined;
  #updates: Promise<void> = Promise.resolve();
  #isStopped = false;

  /** `onSave` is called when one of its sources has changed. The loop then calls `update` once the server is ready. */
  constructor(entry: string, number: number, output: CommandOutput, onSave: () => void) {
    this.#entry = entry;
    this.#number = number;
    this.#output = output;
    this.#watch = new FileWatch(onSave);
  }

  /** `isGenerated` names the files that the loop writes itself. */
  update(serving: Serving, isGenerated: (file: string) => boolean): Promise<void> {
    this.#serving = serving;
    this.#updates = this.#updates.then(() => this.#update(isGenerated));
    return this.#updates;
  }

  async stop(): Promise<void> {
    this.#isStopped = true;
    this.#watch.close();
    await this.#end();
  }

  async #update(isGenerated: (file: string) => boolean): Promise<void> {
    if (this.#isStopped) return;
    const [entry, began] = [this.#entry, Date.now()];
    const isColourful = this.#output.paintError("error", "") !== "";
    const [types, compiled] = await Promise.all([
      checkTypes(entry, isColourful, this.#number),
      compile(entry, isColourful),
    ]);
    if (this.#isStopped) return;
    const sources = possibleImports([resolve(entry), ...(types?.inputs ?? [])]);
    this.#watch.watch(
      sources.filter((file) => !isGenerated(file)),
      began,
    );
    if (typeof compiled === "string" || types?.errors !== undefined) {
      this.#output.printError(types?.errors ?? String(compiled));
      this.#output.printError(this.#running ? `The last good ${entry} keeps running.` : `${entry} is not running.`);
      return;
    }
    const program: Program = { ...compiled, generated: [], definitions: [] };
    const addresses = { ADDRESS: this.#serving?.address, HTTP_ADDRESS: this.#serving?.httpAddress };
    const setup = { program, addresses };
    if (isDeepStrictEqual(setup, this.#running?.setup)) return;
    await this.#end();
    if (this.#isStopped) return;
    // Only the loop reads the terminal.
    const child = fork(fileURLToPath(siblingModule("companion-process")), {
      env: { ...process.env, ...addresses },
      stdio: ["ignore", "inherit", "inherit", "ipc"],
    });
    this.#running = { child, setup };
    child.send(program, () => {});
    child.once("exit", (code, signal) => {
      if (this.#running?.child !== child) return;
      this.#running = undefined;
      // Ctrl+C reaches every process of the terminal.
      if (signal !== "SIGINT" && code !== 0)
        this.#output.printError(`${entry} exited with ${signal ?? `code ${code}`}. The next save starts it again.`);
    });
  }

  async #end(): Promise<void> {
    const child = this.#running?.child;
    this.#running = undefined;
    if (child === undefined) return;
    const timer = setTimeout(() => child.kill("SIGKILL"), STOP_MAX_MS);
    if (child.connected) child.disconnect();
    await once(child, "exit");
    clearTimeout(timer);
  }
}

/** A worker has this long to finish its jobs. The server then gives them to the next worker. */
const STOP_MAX_MS = 3_000;
