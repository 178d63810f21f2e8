import { randomBytes } from "node:crypto";
import { cpSync, globSync, mkdtempSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Fields } from "../history/forms.ts";
import { BRANCH, type Project } from "../service/project.ts";
import {
  type Code,
  type Order,
  type Reply,
  runTask,
  type ServerProcess,
  type StartOrder,
  type TaskOutcome,
} from "./server-process.ts";
import { Violation } from "./violation.ts";

/** One store on LMDB and its addresses, on which releases take turns. */
export class Deployment {
  code: Code = { release: 1, upgrade: "at-start" };
  active = 1;
  /** The previous version, if its rows were still being rewritten at the server's last reply. */
  rewritingFrom: number | undefined;
  newestDeployed = 1;
  readonly url: string;
  readonly #adminUrl: string;
  #data: string;
  readonly #project: Project;
  readonly #server: ServerProcess;
  readonly #trace: string[];

  constructor(project: Project, server: ServerProcess, ports: readonly number[], trace: string[]) {
    this.url = `http://127.0.0.1:${ports[0]}`;
    this.#adminUrl = `http://127.0.0.1:${ports[1]}`;
    this.#data = mkdtempSync(join(project.folder, "data-"));
    this.#project = project;
    this.#server = server;
    this.#trace = trace;
  }

  async start(code: Code): Promise<Reply["error"]> {
    const error = await this.send(this.#startOrder(code));
    if (error !== undefined) return error;
    this.code = code;
    this.newestDeployed = Math.max(this.newestDeployed, code.release);
    return undefined;
  }

  async send(order: Order): Promise<Reply["error"]> {
    const { error, active, isRewriting, logged } = await this.#server.send(order);
    this.#trace.push(...logged.map((text) => `    the server logs: ${text}`));
    if (active !== undefined) {
      this.rewritingFrom = isRewriting ? (this.rewritingFrom ?? this.active) : undefined;
      this.active = active;
    }
    return error;
  }

  async rollBack(code: Code = this.code): Promise<Reply["error"]> {
    return (await runTask(this.#startOrder(code), ["--roll-back"])).error;
  }

  /** Takes a backup, and runs the code with `--try-upgrade` on it. That code has the settings of the running server. */
  async tryUpgrade(code: Code): Promise<TaskOutcome> {
    const backup = `${this.#data}.backup`;
    const outcome = await this.hawser("backup", "--out", backup);
    if (typeof outcome === "string") throw new Violation("confirmed refusals", `a backup fails: ${outcome}`);
    return runTask(this.#startOrder(code), ["--try-upgrade", backup]);
  }

  /** Starts code that kills its own process. Returns whether it did, or the start has failed before. */
  async startUntilKilled(code: Code): Promise<boolean> {
    return (await runTask(this.#startOrder(code), [])).signal === "SIGKILL";
  }

  kill(): Promise<void> {
    return this.#server.kill();
  }

  /** Runs a command of operators, and returns its error or the JSON lines that it has printed. */
  async hawser(command: "rows" | "jobs" | "backup", ...args: readonly string[]): Promise<Fields[] | string> {
    const tokenFile = `${this.#data}.token`;
    writeFileSync(tokenFile, operatorToken, { mode: 0o600 });
    const target = [this.#adminUrl, "--token-file", tokenFile];
    return this.#linesOf([command, ...target, ...args]);
  }

  /** The path of the newest state that was kept before a change from this version. */
  newestKeptState(from: number): string | undefined {
    const folder = join(this.#data, this.#server.isOnDisk ? "state" : "", "kept");
    const names = globSync(`version-${from}-to-*.{backup,state}`, { cwd: folder });
    const entryOf = (name: string) => Number(name.match(/entry-(\d+)/)?.[1]);
    const newest = names.sort((one, other) => entryOf(one) - entryOf(other)).at(-1);
    return newest && join(folder, newest);
  }

  async hasUpgradeInLog(): Promise<boolean> {
    const { stdout } = await this.#project.hawser(["log", this.#data, "--json"]);
    return stdout.includes('"Version"');
  }

  rowsIn(place: string, table: string): Promise<Fields[] | string> {
    return this.#linesOf(["rows", place, table, "--with-version"]);
  }

  /** Lets `run` use a copy of the stopped store, and then forgets the copy and what was deployed on it. */
  async onCopy(run: () => Promise<void>): Promise<void> {
    const [data, code, active] = [this.#data, this.code, this.active];
    this.#data = mkdtempSync(`${data}-copy-`);
    cpSync(data, this.#data, { recursive: true });
    await run();
    [this.#data, this.code, this.active, this.rewritingFrom] = [data, code, active, undefined];
  }

  async #linesOf(args: readonly string[]): Promise<Fields[] | string> {
    const { exitCode, stdout, stderr } = await this.#project.hawser(args);
    if (exitCode !== 0) return stderr.trim();
    return stdout.split("\n").flatMap((line) => (line.startsWith("{") ? [JSON.parse(line)] : []));
  }

  #startOrder(code: Code): StartOrder {
    const { sources } = this.#project;
    const other = code.isOtherBranch ? this.#project.history.otherBranch() : undefined;
    const history = other ?? this.#project.history;
    const folder = join(this.#project.folder, other === undefined ? "" : BRANCH);
    const addresses = { address: "tcp://127.0.0.1:0", httpAddress: this.url, adminAddress: this.#adminUrl };
    const stateStorage = this.#server.isOnDisk === (code.hasOtherStorage === true) ? "memory" : "disk";
    const settings = { ...addresses, stateStorage, data: this.#data, operatorToken } as const;
    return { type: "start", sources, folder, plan: history.plan, code, settings };
  }
}

const operatorToken = randomBytes(32).toString("hex");
