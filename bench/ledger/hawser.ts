import { execFileSync } from "node:child_process";
import { randomUUID } from "node:crypto";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { OwnedProcess } from "../../examples/owned-process.ts";
import { processorUs } from "../stores/meters.ts";
import { range } from "../stores/task.ts";
import { type Client, connect } from "./generated/client.ts";
import { anyUpTo, CONNECTIONS, type Ledger, PAYERS, ROWS_PER_FILL, type Teller } from "./task.ts";

export interface HawserSetup {
  readonly storage: "memory" | "disk";
  readonly directory: string;
  readonly port: number;
  readonly nodeFlags: readonly string[];
}

/** A server in a process of its own, and its clients. */
export class HawserLedger implements Ledger {
  readonly name: string;
  tellers: readonly Teller[] = [];
  readonly #setup: HawserSetup;
  #clients: readonly Client[] = [];
  #server: OwnedProcess | undefined;

  constructor(setup: HawserSetup) {
    this.#setup = setup;
    this.name = setup.storage === "disk" ? "hawser on disk" : "hawser in memory";
  }

  get client(): Client {
    return this.#clients[0] as Client;
  }

  /** Returns the seconds from the start of Node until the server serves. */
  async start(): Promise<number> {
    const { storage, directory, port, nodeFlags } = this.#setup;
    const address = `tcp://127.0.0.1:${port}`;
    const flags = ["--data", directory, "--address", address, "--state-storage", storage];
    const args = [...HEAP_FLAGS[storage], ...nodeFlags, join(import.meta.dirname, "server.child.ts"), ...flags];
    const startedAt = performance.now();
    await new Promise<void>((resolve, reject) => {
      const onOutput = (line: string) => (line === "hawser is ready" ? resolve() : console.error(line));
      this.#server = new OwnedProcess({ program: process.execPath, args, onOutput, onError: console.error });
      void this.#server.ended.then(() => reject(new Error(`${this.name} has ended`)));
    });
    const seconds = (performance.now() - startedAt) / 1_000;
    if (this.#clients.length === 0)
      this.#clients = await Promise.all(range(CONNECTIONS).map(() => connect(address, { requestTimeoutMs: 600_000 })));
    this.tellers = this.#clients.map(
      (client) => (idempotencyKey, from, to, ref) => client.transfer({ from, to, amount: 1, ref }, { idempotencyKey }),
    );
    return seconds;
  }

  /** The clients stay, and send their open calls again after the next start. */
  async kill(): Promise<void> {
    await this.#server?.kill();
  }

  async stop(): Promise<void> {
    await Promise.all(this.#clients.map((client) => client.$close()));
    this.#clients = [];
    if (this.#server?.state === "up") process.kill(this.#server.pid as number, "SIGTERM");
    await this.#server?.ended;
  }

  processorUs(): number {
    return processorUs([this.#server?.pid ?? 0]);
  }

  peakResidentBytes(): number {
    return 1024 * Number(/^VmHWM:\s+(\d+)/m.exec(readFileSync(`/proc/${this.#server?.pid}/status`, "utf8"))?.[1]);
  }

  async fill(count: number): Promise<void> {
    let left = count;
    const fillOn = async () => {
      while (left > 0) {
        const refs = range(Math.min(left, ROWS_PER_FILL)).map(() => randomUUID());
        left -= refs.length;
        await this.client.fill({ from: anyUpTo(PAYERS), refs }, { idempotencyKey: randomUUID() });
      }
    };
    await Promise.all(range(256).map(fillOn));
  }

  totals(): ReturnType<Ledger["totals"]> {
    return this.client.getTotals();
  }

  /** Call it while the server is stopped or idle. Hard links count once. */
  async fileBytes(): Promise<number> {
    return 1024 * Number.parseInt(execFileSync("du", ["-sk", this.#setup.directory], { encoding: "utf8" }), 10);
  }

  /** Drops the files of a stopped server from the system's cache. */
  evict(): void {
    const drop = ["dd", "if={}", "iflag=nocache", "count=0", "status=none"];
    execFileSync("find", [this.#setup.directory, "-name", "*.sst", "-exec", ...drop, ";"]);
  }
}

const HEAP_FLAGS = {
  disk: ["--max-old-space-size=256", "--max-semi-space-size=16"],
  memory: ["--max-old-space-size=8192"],
};
