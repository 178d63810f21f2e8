import { type ChildProcess, spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { cpus } from "node:os";
import { fileURLToPath } from "node:url";
import type { Answers, PeerRequest, Ready } from "./requests.ts";

/** A process of a benchmark that answers requests. All of these processes end with this one. */
export class Peer<Asked extends { readonly kind: string } = PeerRequest, Answered = Answers> {
  /** The port at which it listens; 0 if it does not listen. */
  readonly port: number;
  readonly #child: ChildProcess;

  private constructor(child: ChildProcess, port: number) {
    this.#child = child;
    this.port = port;
  }

  /** Starts a script, given relative to this folder, and waits until it is ready. */
  static async start<Asked extends { readonly kind: string } = PeerRequest, Answered = Answers>(
    script: string,
    ...args: readonly (string | number)[]
  ): Promise<Peer<Asked, Answered>> {
    const path = fileURLToPath(new URL(script, import.meta.url));
    const command = [process.execPath, ...process.execArgv, "--expose-gc", path, ...args.map(String)];
    const [program = "", ...rest] = [...placement(script), ...command];
    const child = spawn(program, rest, {
      stdio: ["ignore", "inherit", "inherit", "ipc"],
      // Hides the zeromq package's warning about draft sockets, which every process would print.
      env: { ...process.env, NODE_NO_WARNINGS: "1" },
    });
    alive.add(child);
    child.once("exit", () => alive.delete(child));
    const { port = 0 }: Ready = await nextMessage(child, script);
    return new Peer<Asked, Answered>(child, port);
  }

  /** Sends a request. Only one at a time is allowed. */
  async ask<Kind extends Asked["kind"] & keyof Answered>(
    request: Asked & { readonly kind: Kind },
  ): Promise<Answered[Kind]> {
    const answer = nextMessage<Answered[Kind]>(this.#child, request.kind);
    this.#child.send(request);
    return answer;
  }

  /** Pauses the process, so that it does not affect the measurement. */
  pause(): void {
    this.#child.kill("SIGSTOP");
  }

  resume(): void {
    this.#child.kill("SIGCONT");
  }

  async stop(): Promise<void> {
    if (!alive.has(this.#child)) return;
    const exited = once(this.#child, "exit");
    this.#child.kill("SIGKILL");
    await exited;
  }
}

/** Makes sure that no process of the benchmark remains, not even a paused or a busy one. */
export function killPeersAtExit(): void {
  process.on("exit", () => {
    for (const child of alive) child.kill("SIGKILL");
  });
  for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"] as const) process.on(signal, () => process.exit(130));
}

/**
 * Gives the server its own core, and the other processes the remaining ones. Otherwise the results would depend on the
 * scheduler. If this is impossible, the system decides.
 */
export function placement(script: string): readonly string[] {
  const cores = cpus().length;
  if (cores < 2 || spawnSync("taskset", ["--version"]).status !== 0) return [];
  const isOnServerCore = script.includes("server.child");
  return ["taskset", "--cpu-list", isOnServerCore ? "0" : `1-${cores - 1}`];
}

async function nextMessage<Message>(child: ChildProcess, about: string): Promise<Message> {
  const waiting = new AbortController();
  const { signal } = waiting;
  try {
    return await Promise.race([
      once(child, "message", { signal }).then(([message]) => message as Message),
      once(child, "exit", { signal }).then(([code]): never => {
        throw new Error(`a process ended with ${code} instead of answering: ${about}`);
      }),
    ]);
  } finally {
    waiting.abort();
  }
}

const alive = new Set<ChildProcess>();
