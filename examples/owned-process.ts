import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { Socket } from "node:net";
import { createInterface } from "node:readline";

/** The program to start, and the callbacks for its output. */
export interface OwnedProcessOptions {
  readonly program: string;
  readonly args: readonly string[];
  /** Default: the environment of this process. */
  readonly environment?: NodeJS.ProcessEnv;
  onOutput?(line: string): void;
  onError?(line: string): void;
}

/** A child process that can be killed and paused. It ends with this process, however this one ends. */
export class OwnedProcess {
  readonly #child: ChildProcess;
  /** Resolves when the process has ended and all of its output was passed on. */
  readonly ended: Promise<void>;
  #isPaused = false;

  constructor({ program, args, environment, onOutput, onError }: OwnedProcessOptions) {
    const takesMessages = isWindows && program === process.execPath;
    const child = spawn(program, takesMessages ? ["--import", MESSAGES_AS_SIGNALS, ...args] : args, {
      stdio: ["ignore", "pipe", "pipe", ...(takesMessages ? (["ipc"] as const) : [])],
      env: environment ?? process.env,
      // The child leaves the terminal, so that Ctrl+C reaches only this process, which then stops its children properly.
      detached: !isWindows,
      windowsHide: true,
    });
    if (child.stdout) createInterface({ input: child.stdout }).on("line", (line) => onOutput?.(line));
    if (child.stderr) createInterface({ input: child.stderr }).on("line", (line) => onError?.(line));
    child.on("error", (error) => onError?.(error.message));
    this.#child = child;
    this.ended = new Promise((resolve) => child.once("close", () => resolve()));
    endWithThisProcess(child);
  }

  get pid(): number | undefined {
    return this.#child.pid;
  }

  get state(): ProcessState {
    const { pid, exitCode, signalCode } = this.#child;
    if (pid === undefined || exitCode !== null || signalCode !== null) return "down";
    return this.#isPaused ? "paused" : "up";
  }

  /** SIGKILL: the process cannot react. */
  async kill(): Promise<void> {
    await this.#end("SIGKILL");
  }

  /** SIGTERM: the process shuts down. It is killed if that takes longer than five seconds. */
  async stop(): Promise<void> {
    this.resume();
    const impatience = setTimeout(() => this.#child.kill("SIGKILL"), STOP_TIMEOUT_MS);
    await this.#end("SIGTERM");
    clearTimeout(impatience);
  }

  /** SIGSTOP: the process is suspended and its connections stay open. Windows has no such signal, so nothing happens there. */
  pause(): void {
    this.#isPaused = !isWindows && this.#child.kill("SIGSTOP");
  }

  /** SIGCONT: the process continues. */
  resume(): void {
    if (this.#isPaused) this.#child.kill("SIGCONT");
    this.#isPaused = false;
  }

  async #end(signal: NodeJS.Signals): Promise<void> {
    if (this.state === "down") return;
    const exited = once(this.#child, "exit");
    // The callback takes the error of a child that has just ended.
    if (signal === "SIGTERM" && this.#child.connected) this.#child.send(signal, () => {});
    else this.#child.kill(signal);
    await exited;
  }
}

export type ProcessState = "up" | "paused" | "down";

/** Kills a child when this process ends. */
export function endWithThisProcess(child: ChildProcess): void {
  // Windows does this by itself for children that are not detached.
  if (child.pid === undefined || isWindows) return;
  const forget = startWatcher("/bin/sh", "-c", 'read -r _; kill -9 "$0"', String(child.pid));
  child.once("exit", forget);
}

/**
 * Removes a directory after this process has ended, and the processes that write there. The returned function cancels
 * that.
 */
export function removeWithThisProcess(directory: string): () => void {
  if (!isWindows) return startWatcher("/bin/sh", "-c", 'read -r _; until rm -rf "$0"; do sleep 0.1; done', directory);
  const remove = "fs.rmSync(process.argv[1], { recursive: true, force: true, maxRetries: 20 })";
  return startWatcher(process.execPath, "-e", `process.stdin.resume().on("close", () => ${remove})`, directory);
}

/**
 * Starts a program that acts when its standard input closes. That happens when this process ends, even by SIGKILL,
 * which nothing within this process could notice. The returned function ends the program before it acts.
 */
function startWatcher(program: string, ...args: readonly string[]): () => void {
  const watcher = spawn(program, args, { stdio: ["pipe", "ignore", "ignore"], detached: true, windowsHide: true });
  watcher.unref();
  if (watcher.stdin instanceof Socket) watcher.stdin.unref();
  return () => void watcher.kill("SIGKILL");
}

const STOP_TIMEOUT_MS = 5_000;
const isWindows = process.platform === "win32";
/** On Windows every signal kills at once. So a child that runs Node gets the signal as a message, and emits it itself. */
const MESSAGES_AS_SIGNALS =
  "data:text/javascript,process.on('message', (signal) => process.emit(signal) || process.exit(1)).channel.unref()";
