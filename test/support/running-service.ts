import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { createInterface } from "node:readline";
import { onTestFinished } from "vitest";
import { endWithThisProcess } from "../../examples/owned-process.ts";
import { eventually, until } from "./until.ts";

/** A line of the log that `runService` writes. */
export interface LogLine {
  readonly [field: string]: unknown;
  readonly event?: string;
}

/** The addresses that a server logs when it serves. */
export interface Addresses {
  readonly address: string;
  readonly httpAddress: string;
  readonly adminAddress: string;
}

/** A program that calls `runService`, in a process that ends with the test. */
export class ServiceProcess {
  /** Every line of standard output. A line that is no JSON fails the test. */
  readonly log: LogLine[] = [];
  readonly ended: Promise<{ readonly code: number | null; readonly stderr: string }>;
  readonly #pid: number | undefined;
  readonly #kill: (signal: NodeJS.Signals) => void;

  /** `args`: those of Node. */
  constructor(args: readonly string[], environment: NodeJS.ProcessEnv = {}, cwd?: string) {
    const child = spawn(process.execPath, args, { env: { ...process.env, ...environment }, cwd });
    endWithThisProcess(child);
    let stderr = "";
    child.stderr.on("data", (text) => {
      stderr += text;
    });
    createInterface({ input: child.stdout }).on("line", (line) => this.log.push(JSON.parse(line)));
    this.ended = once(child, "close").then(([code]) => ({ code, stderr }));
    this.#pid = child.pid;
    this.#kill = (signal) => child.kill(signal);
    onTestFinished(async () => void (await this.end("SIGKILL")));
  }

  /** Rejects with the program's message if it ends first. */
  async serving(): Promise<Addresses> {
    let problem: string | undefined;
    void this.ended.then(({ stderr }) => {
      problem = `the server has ended: ${stderr}`;
    });
    const line = await eventually(() => problem ?? this.#find("serving"));
    if (typeof line === "string") throw new Error(line);
    return line as unknown as Addresses;
  }

  logs(event: string): Promise<LogLine> {
    return eventually(() => this.#find(event));
  }

  get leads(): boolean {
    return this.log.findLast(({ event }) => event === "leading" || event === "following")?.event === "leading";
  }

  signal(signal: NodeJS.Signals): void {
    this.#kill(signal);
  }

  /** Sends `SIGSTOP`, and resolves when the process has stopped. */
  async freeze(): Promise<void> {
    this.#kill("SIGSTOP");
    await until(() => execFileSync("ps", ["-o", "stat=", "-p", `${this.#pid}`], { encoding: "utf8" }).includes("T"));
  }

  /** Resolves with the exit code, or with `null` after a kill. */
  async end(signal: NodeJS.Signals): Promise<number | null> {
    this.#kill(signal);
    return (await this.ended).code;
  }

  #find(event: string): LogLine {
    const line = this.log.find((one) => one.event === event);
    if (line === undefined) throw new Error(`no event ${event} in ${JSON.stringify(this.log)}`);
    return line;
  }
}
