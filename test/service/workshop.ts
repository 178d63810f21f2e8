import { type Client, type ConnectOptions, connect, type WorkerOptions } from "hawser/client";
import {
  type CommandContext,
  jobsOf,
  type QueryContext,
  type ServerOptions,
  type StateMachine,
  startServer,
  type WorkContext,
} from "hawser/server";
import { memoryEngine } from "hawser/server/memory";
import { onTestFinished } from "vitest";
import { TcpProxy } from "../support/proxy.ts";

/**
 * An application with a counter and work. Commands: `add`, `work CAPABILITY TEXT OPTIONS` with the options as JSON,
 * and `cancel ID`. Queries: `count`, and `below N`, which is refused when the counter has reached N.
 */
export class Workshop implements StateMachine {
  count = 0;
  /** How each job has ended. */
  readonly ends: string[] = [];

  apply(command: Uint8Array, { work, changed }: CommandContext): Uint8Array {
    const [verb, name = "", text = "", options = ""] = textOf(command).split(" ");
    if (verb === "work") return bytesOf(jobsOf({ work }).add(name, () => bytesOf(text), JSON.parse(options)));
    if (verb === "cancel") return bytesOf(work.cancel(Number(name)));
    changed("count");
    return bytesOf(++this.count);
  }

  query(query: Uint8Array, context?: QueryContext): Uint8Array {
    const [verb, bound] = textOf(query).split(" ");
    context?.dependOn("count");
    if (verb === "below" && this.count >= Number(bound)) throw new Error(`the count is ${this.count}`);
    return bytesOf(this.count);
  }

  workDone(payload: Uint8Array, result: Uint8Array, { attempt }: WorkContext): void {
    this.ends.push(`${textOf(payload)} done in attempt ${attempt}: ${textOf(result)}`);
  }

  workFailed(payload: Uint8Array, problem: string, { attempt }: WorkContext): void {
    this.ends.push(`${textOf(payload)} failed in attempt ${attempt}: ${problem}`);
  }

  *snapshot(): Generator<Uint8Array> {
    yield bytesOf(this.count);
  }

  async restore(chunks: AsyncIterable<Uint8Array>): Promise<void> {
    for await (const chunk of chunks) this.count = Number(textOf(chunk));
  }
}

/** A running workshop. Everything ends with the test. */
export interface OpenWorkshop {
  readonly machine: Workshop;
  readonly proxy: TcpProxy;
  /** Connects to the server itself. */
  open(options?: Partial<ConnectOptions> & WorkerOptions): Promise<Client>;
  /** Connects through `proxy`. */
  openBehindProxy(options?: Partial<ConnectOptions> & WorkerOptions): Promise<Client>;
  sessionCount(): number;
}

/** Starts a server over TCP. */
export async function openWorkshop(options: Partial<ServerOptions> = {}): Promise<OpenWorkshop> {
  const machine = new Workshop();
  const address = "tcp://127.0.0.1:0";
  const server = await startServer({
    memberId: "a",
    address,
    engine: memoryEngine(),
    stateMachine: machine,
    ...options,
  });
  onTestFinished(() => server.stop());
  const proxy = await TcpProxy.start(Number(new URL(server.address).port));
  onTestFinished(() => proxy.close());
  const opener = (a: string) => async (own?: Partial<ConnectOptions> & WorkerOptions) => {
    const client = await connect({ members: { a }, ...own });
    onTestFinished(() => client.close());
    return client;
  };
  const sessionCount = () => server.sessions().length;
  return { machine, proxy, open: opener(server.address), openBehindProxy: opener(proxy.address), sessionCount };
}

export function bytesOf(value: unknown): Uint8Array {
  return new TextEncoder().encode(String(value));
}

export function textOf(bytes: Uint8Array): string {
  return new TextDecoder().decode(bytes);
}
