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

export async function httpQueue(place: Place, { handle, completed }: JobHandlers): Promise<Queue> {
  const producer = new Pool(originOf(place), { ...KEEP_ALIVE, connections: WORKER_CONCURRENCY });
  let enqueued = 0;
  async function work(client: Client): Promise<void> {
    for (;;) {
      const job = await post(client, "/work/Job", undefined);
      if (job.status === 204) continue;
      const { key, text } = fieldsOf(job);
      handle(key, text);
      const { "work-id": id, "work-attempt": attempt } = job.headers;
      assertSuccess(await post(client, `/work/Job/${id}/${attempt}/done`, {}));
      completed(key);
    }
  }
  for (const _ of range(WORKER_CONCURRENCY)) void work(new Client(originOf(place), KEEP_ALIVE));
  return {
    enqueue(key, text) {
      enqueued += 1;
      return post(producer, "/commands/Enqueue", { key, text }, key).then(assertSuccess);
    },
    unfinished: async () => enqueued - fieldsOf(await post(producer, "/queries/GetProgress", {})).completed,
  };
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

function fieldsOf(answer: Answer) {
  assertSuccess(answer);
  return JSON.parse(answer.body);
}

function assertSuccess({ status, body }: Answer): void {
  if (status >= 300) throw new Error(`the API has answered ${status}: ${body}`);
}

function originOf({ ports }: Place): string {
  return `http://${HOST}:${ports[0]}`;
}

const JSON_HEADER = ["content-type", "application/json"];
/** Connections must outlast the turns of the other stacks. */
const KEEP_ALIVE = { keepAliveTimeout: 60_000 };
