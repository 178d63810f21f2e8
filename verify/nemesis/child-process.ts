import { type ChildProcess, spawn } from "node:child_process";
import { closeSync, openSync, readFileSync, rmSync } from "node:fs";
import { createRequire } from "node:module";
import { join } from "node:path";
import { endWithThisProcess } from "../../examples/cluster/etcd-process.ts";

/** The settings of a process of the nemesis. */
export interface ChildProcessOptions<Message> {
  /** The program, by its path in this folder. */
  readonly script: string;
  /** The program's only argument, as JSON. */
  readonly settings: object;
  /** The file to which its output is appended. */
  readonly log: string;
  /** Variables beside those of this process. */
  readonly environment?: Readonly<Record<string, string>>;
  readonly received: (message: Message) => void;
  /** Called when the process has ended, for any reason. */
  readonly ended: (how: string) => void;
}

/** Runs a program of the nemesis in its own process. The process ends with this one, however this one ends. */
export class NemesisChild<Message, Order extends object> {
  readonly #child: ChildProcess;
  readonly #log: string;
  readonly #exited: Promise<string>;

  constructor({ script, settings, log, environment, received, ended }: ChildProcessOptions<Message>) {
    const args = [bundleOf(script), JSON.stringify(settings)];
    const output = openSync(log, "a");
    // The process is detached, so that Ctrl+C only reaches the parent.
    const child = spawn(process.execPath, args, {
      stdio: ["ignore", output, output, "ipc"],
      detached: true,
      env: { ...process.env, ...environment },
    });
    closeSync(output);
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

  /** The end of its output. */
  get outputTail(): string {
    return readFileSync(this.#log, "utf8").trim().slice(-OUTPUT_TAIL_MAX);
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

/** A bundle starts several times faster than the sources, so a run spends its time on events. */
function bundleOf(script: string): string {
  // The bundle must lie within the package, to find its manifest and its dependencies.
  const outfile = join(import.meta.dirname, "generated", `${process.pid}-${script.replaceAll("/", "-")}.mjs`);
  if (bundles.has(outfile)) return outfile;
  const require = createRequire(import.meta.url);
  const { dependencies, peerDependencies, devDependencies } = require("hawser/package.json");
  const packages = Object.keys({ ...dependencies, ...peerDependencies, ...devDependencies });
  (require("esbuild") as typeof import("esbuild")).buildSync({
    entryPoints: [join(import.meta.dirname, script)],
    outfile,
    bundle: true,
    platform: "node",
    target: "node26",
    format: "esm",
    conditions: ["hawser-source"],
    external: [...packages, "*/page-client.ts"],
    logLevel: "error",
  });
  bundles.add(outfile);
  process.once("exit", () => rmSync(outfile));
  return outfile;
}

const bundles = new Set<string>();
const OUTPUT_TAIL_MAX = 1_000;
