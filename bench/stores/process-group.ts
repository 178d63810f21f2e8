import { chmodSync, mkdirSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { removeWithThisProcess } from "../../examples/owned-process.ts";
import { ClientProcess } from "./client-process.ts";
import type { Stack, WorkloadName } from "./plan.ts";
import { type RunningServer, servers } from "./servers.ts";

/** More flags for Node, such as `--cpu-prof`. */
export interface NodeFlags {
  readonly server: readonly string[];
  readonly client: readonly string[];
}

/** A stack whose server and client run. */
export interface RunningStack {
  readonly stack: Stack;
  readonly server: RunningServer;
  readonly client: ClientProcess;
}

/** Processes that run at the same time, and their data. None of them outlives this process, however it exits. */
export class ProcessGroup {
  readonly #directory = mkdtempSync(join(tmpdir(), "hawser-stores-"));
  readonly #keepDirectory = removeWithThisProcess(this.#directory);
  readonly #flags: NodeFlags;
  readonly #jobConcurrency: number | undefined;
  readonly #clients: ClientProcess[] = [];
  readonly #stops: (() => Promise<unknown>)[] = [];
  readonly #starts: Promise<unknown>[] = [];
  #ending: Promise<void> | undefined;

  constructor(flags: NodeFlags, jobConcurrency: number | undefined) {
    this.#flags = flags;
    this.#jobConcurrency = jobConcurrency;
    // PostgreSQL may run as another user.
    chmodSync(this.#directory, 0o711);
  }

  /** Each stack gets a new server. */
  async start(workload: WorkloadName, stack: Stack, shortKeyMs?: number): Promise<RunningStack> {
    const client = new ClientProcess(`${workload} on ${stack.name}`, this.#flags.client);
    this.#clients.push(client);
    const server = await this.#startServer(stack, shortKeyMs);
    await client.call("open", workload, stack.name, { ...server.place, shortKeyMs });
    return { stack, server, client };
  }

  /** Stops the processes and removes their data. It may be called twice. */
  end(): Promise<void> {
    this.#ending ??= this.#end();
    return this.#ending;
  }

  async #end(): Promise<void> {
    await Promise.all(this.#clients.map((client) => client.stop()));
    await Promise.allSettled(this.#starts);
    for (let stop = this.#stops.pop(); stop !== undefined; stop = this.#stops.pop()) await stop();
    rmSync(this.#directory, { recursive: true, force: true, maxRetries: 5 });
    this.#keepDirectory();
  }

  #startServer({ server, name }: Stack, shortKeyMs?: number): Promise<RunningServer> {
    const directory = join(this.#directory, name);
    mkdirSync(directory);
    const started = servers[server]({
      directory,
      shortKeyMs,
      nodeFlags: this.#flags.server,
      jobConcurrency: this.#jobConcurrency,
      defer: (stop) => this.#stops.push(stop),
    });
    this.#starts.push(started);
    return started;
  }
}
