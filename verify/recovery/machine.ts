import { appendFileSync } from "node:fs";
import { join } from "node:path";
import { freePorts } from "../../examples/free-ports.ts";
import { OwnedProcess } from "../../examples/owned-process.ts";
import type { AdminStatus } from "../../runtime/operations/admin/answers.ts";

/** One machine with its volume, over all starts of its server. */
export class Machine {
  readonly name: string;
  /** `DATA`, or in a cluster `SNAPSHOTS`. */
  readonly volume: string;
  readonly addresses: Readonly<Record<"tcp" | "http" | "admin" | "snapshots", string>>;
  process: OwnedProcess | undefined;
  /** What the last process has written to standard error, once it has exited. */
  lastWords: string | undefined;
  /** What the last process has said if its start waits for its archive. */
  archiveWait: string | undefined;

  static async create(name: string, folder: string): Promise<Machine> {
    return new Machine(name, folder, await freePorts(4));
  }

  private constructor(name: string, folder: string, [port, ...httpPorts]: readonly number[]) {
    const [http = "", admin = "", snapshots = ""] = httpPorts.map((httpPort) => `http://127.0.0.1:${httpPort}`);
    this.name = name;
    this.volume = join(folder, name);
    this.addresses = { tcp: `tcp://127.0.0.1:${port}`, http, admin, snapshots };
  }

  get isUp(): boolean {
    return this.process !== undefined && this.lastWords === undefined;
  }

  start(program: string, environment: NodeJS.ProcessEnv, onLine: (line: string) => void): void {
    const errors: string[] = [];
    const log = (line: string) => appendFileSync(`${this.volume}.log`, `${line}\n`);
    this.lastWords = undefined;
    this.archiveWait = undefined;
    this.process = new OwnedProcess({
      program: "node",
      args: [program],
      environment,
      onOutput: (line) => {
        log(line);
        // A wait for another member ends by itself.
        if (line.includes('"archiveAwaited"') && !line.includes("MEMBERS="))
          this.archiveWait = JSON.parse(line).problem;
        onLine(line);
      },
      onError(line) {
        log(line);
        errors.push(line);
      },
    });
    void this.process.ended.then(() => {
      this.lastWords = errors.join("\n");
    });
  }

  /** Unlike `OwnedProcess.stop`, this gives a stop all the time that it needs on a busy machine. */
  async end(signal: "SIGTERM" | "SIGKILL"): Promise<void> {
    const { pid, state, ended } = this.process ?? {};
    if (pid !== undefined && state !== "down") process.kill(pid, signal);
    await ended;
  }

  status(): Promise<AdminStatus | undefined> {
    return ask(`${this.addresses.admin}/api/status`, {});
  }

  /** Resolves with `undefined` unless the call succeeds. */
  post<Answer>(path: string, body: object = {}, key?: string): Promise<Answer | undefined> {
    const headers = {
      "content-type": "application/json",
      ...(key !== undefined && { "idempotency-key": key }),
    };
    return ask(this.addresses.http + path, { method: "POST", headers, body: JSON.stringify(body) });
  }
}

async function ask<Answer>(url: string, request: RequestInit): Promise<Answer | undefined> {
  try {
    const response = await fetch(url, { ...request, signal: AbortSignal.timeout(15_000) });
    const answer = (await response.json()) as Answer;
    return response.ok ? answer : undefined;
  } catch {
    // The server is down or starting, and the caller asks again.
    return undefined;
  }
}
