import { type StartedService, type StartServiceOptions, startService } from "hawser/run";
import { memoryEngine } from "hawser/server/memory";
import { onTestFinished } from "vitest";
import { type Client, connect } from "./generated/client.ts";
import { api } from "./generated/http.ts";
import type { AppOptions } from "./generated/server.ts";
import { post } from "./post.ts";

export interface Stage extends StartedService {
  readonly url: string;
  /** The fields of the log's lines with this event. */
  logged(event: string): readonly object[];
  connect(user?: string): Promise<Client>;
}

export type StageOptions = AppOptions & Partial<StartServiceOptions>;

/** Starts the service with an app. A token is the name of its user. */
export async function start(options: StageOptions): Promise<Stage> {
  const lines: { event?: string }[] = [];
  const log = (fields: object) => void lines.push(fields);
  const started = await startService({
    stateMachine: post(),
    api,
    webSocket: true,
    engine: memoryEngine(),
    logger: { debug: log, info: log, warn: log, error: log },
    user: ({ token }) => (token ? { name: token, claims: { role: "User" } } : undefined),
    runAs: { role: "System" },
    ...options,
    settings: {
      address: "tcp://127.0.0.1:0",
      httpAddress: "http://127.0.0.1:0",
      adminAddress: "off",
      ...options.settings,
    },
  });
  onTestFinished(() => started.stop());
  const url = started.httpAddress ?? "";
  return {
    ...started,
    url,
    logged: (event) => lines.filter((line) => line.event === event),
    async connect(token = "ann") {
      const client = await connect(url, { token });
      onTestFinished(() => client.$close());
      return client;
    },
  };
}

/** `/send?TEXT` sends a letter once, and answers with its id and its sender. */
export const routes: NonNullable<AppOptions["routes"]> = {
  async "public /send"(request, { client }) {
    const text = new URL(request.url).search.slice(1);
    const { id } = await client.send({ text }, { idempotencyKey: text });
    return Response.json({ id, by: (await client.read({ text })).by });
  },
  async "public /receipt"(request, { client }) {
    return new Response(await receiptOf(client, new URL(request.url).search.slice(1)));
  },
};

export async function receiptOf(client: Client, text: string): Promise<string> {
  for await (const { receipt } of client.read.watch({ text })) if (receipt !== undefined) return receipt;
  throw new Error("the watch has ended");
}

export async function textAt(url: string, init?: RequestInit): Promise<string> {
  return (await fetch(url, init)).text();
}

/** Holds the functions that wait at it, until the test opens it. */
export class Barrier {
  /** The signals of the functions that have arrived. */
  readonly signals: AbortSignal[] = [];
  open!: () => void;
  readonly #opened = new Promise<void>((resolve) => {
    this.open = resolve;
  });

  async wait<Result>({ signal }: { readonly signal: AbortSignal }, result: Result): Promise<Result> {
    this.signals.push(signal);
    await this.#opened;
    return result;
  }
}
