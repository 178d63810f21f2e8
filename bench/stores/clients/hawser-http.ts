/** hawser's HTTP API with JSON, by undici's lowest interface, on connections that stay open. */
import { Client, type Dispatcher, Pool } from "undici";
import {
  ACCOUNTS,
  type Bank,
  HOST,
  type JobHandlers,
  type Place,
  type Queue,
  REFUSED,
  range,
  WORKER_CONCURRENCY,
} from "../task.ts";
import { gather } from "./gather.ts";

export async function httpBank(place: Place): Promise<Bank> {
  const reader = new Pool(originOf(place), { connections: 4 });
  const balance = async (client: Dispatcher, id: number): Promise<number> =>
    fieldsOf(await post(client, "/queries/GetBalance", { id })).balance;
  return {
    async connect() {
      const client = new Client(originOf(place), KEEP_ALIVE);
      await balance(client, 0);
      return {
        async transfer(key, from, to, amount) {
          const answer = await post(client, "/commands/Transfer", { from, to, amount }, key);
          const isRefused = answer.status === 409 && JSON.parse(answer.body).code === "ERR_REFUSED";
          return isRefused ? REFUSED : fieldsOf(answer).balance;
        },
        close: () => client.close(),
      };
    },
    balances: () => Promise.all(range(ACCOUNTS).map((id) => balance(reader, id))),
  };
}

/** The producer and the workers use the routes for batches. */
export async function httpQueue(place: Place, { handle, completed }: JobHandlers): Promise<Queue> {
  const producer = new Pool(originOf(place), KEEP_ALIVE);
  let enqueued = 0;
  async function work(client: Client): Promise<void> {
    for (;;) {
      const taken = await post(client, `/work/Job/reserve?count=${WORKER_CONCURRENCY / WORKERS}`, undefined);
      if (taken.status === 204) continue;
      const { reservation, jobs }: Reservation = fieldsOf(taken);
      await postBatch(client, "/work/Job/begin", { reservation, workIds: jobs.map(({ workId }) => workId) });
      for (const { job } of jobs) handle(job.key, job.text);
      const reports = jobs.map(({ workId, attempt }) => ({ workId, attempt, result: {} }));
      await postBatch(client, "/work/Job/report", { reports });
      for (const { job } of jobs) completed(job.key);
    }
  }
  for (const _ of range(WORKERS)) void work(new Client(originOf(place), KEEP_ALIVE));
  const submit = gather(async (commands: object[]) => {
    const batches = range(Math.ceil(commands.length / BATCH_ITEMS_MAX)).map((at) => ({
      commands: commands.slice(at * BATCH_ITEMS_MAX, (at + 1) * BATCH_ITEMS_MAX),
    }));
    return (await Promise.all(batches.map((batch) => postBatch(producer, "/commands/batch", batch)))).flat();
  });
  return {
    enqueue(key, text) {
      enqueued += 1;
      return submit({ idempotencyKey: key, command: { type: "Enqueue", key, text } });
    },
    unfinished: async () => enqueued - fieldsOf(await post(producer, "/queries/GetProgress", {})).completed,
  };
}

interface Reservation {
  readonly reservation: string;
  readonly jobs: readonly {
    readonly workId: number;
    readonly attempt: number;
    readonly job: { readonly key: string; readonly text: string };
  }[];
}

/** Throws unless each item has succeeded. */
async function postBatch(client: Dispatcher, path: string, fields: object): Promise<readonly unknown[]> {
  const { outcomes }: { outcomes: { readonly status: number }[] } = fieldsOf(await post(client, path, fields));
  const failed = outcomes.find(({ status }) => status >= 300);
  if (failed !== undefined) throw new Error(`the API has answered an item with ${JSON.stringify(failed)}`);
  return outcomes;
}

function post(client: Dispatcher, path: string, fields: object | undefined, key?: string): Promise<Answer> {
  const headers = key === undefined ? JSON_HEADER : [...JSON_HEADER, "idempotency-key", key];
  const body = fields === undefined ? null : JSON.stringify(fields);
  return new Promise((resolve, reject) => {
    client.dispatch({ method: "POST", path, headers, body }, new Answer(resolve, reject));
  });
}

/** Collects an answer without a stream. The bodies are ASCII, so a chunk never ends within a character. */
class Answer implements Dispatcher.DispatchHandler {
  status = 0;
  headers: Readonly<Record<string, unknown>> = {};
  body = "";
  readonly #resolve: (answer: Answer) => void;
  readonly #reject: (error: Error) => void;

  constructor(resolve: (answer: Answer) => void, reject: (error: Error) => void) {
    this.#resolve = resolve;
    this.#reject = reject;
  }

  /** undici recognises the present form of handlers by this method. */
  onRequestStart(): void {}

  onResponseStart(_: unknown, status: number, headers: Answer["headers"]): void {
    this.status = status;
    this.headers = headers;
  }

  onResponseData(_: unknown, chunk: Buffer): void {
    this.body += chunk.toString();
  }

  onResponseEnd(): void {
    this.#resolve(this);
  }

  onResponseError(_: unknown, error: Error): void {
    this.#reject(error);
  }
}

function fieldsOf({ status, body }: Answer) {
  if (status >= 300) throw new Error(`the API has answered ${status}: ${body}`);
  return JSON.parse(body);
}

function originOf({ ports }: Place): string {
  return `http://${HOST}:${ports[0]}`;
}

/** They share the places for jobs. */
const WORKERS = 2;
const BATCH_ITEMS_MAX = 256;
const JSON_HEADER = ["content-type", "application/json"];
/** Connections must outlast the turns of the other stacks. */
const KEEP_ALIVE = { keepAliveTimeout: 60_000 };
