/** The client of hawser's HTTP API and of Fastify: JSON by undici's lowest interface, on a connection that stays open. */
import { Client, type Dispatcher } from "undici";
import { HOST, type Place, REFUSED } from "../task.ts";
import { ROUTES } from "./routes.ts";
import { CallError, type Connect } from "./task.ts";

export function byHttp({ ports }: Place): Connect {
  return async (token) => {
    // The connection must outlast the turns of the other stacks.
    const client = new Client(`http://${HOST}:${ports[0]}`, { keepAliveTimeout: 60_000 });
    const usual = ["content-type", "application/json", "authorization", `Bearer ${token}`];
    function post(path: string, fields: object, key?: string): Promise<Answer> {
      const headers = key === undefined ? usual : [...usual, "idempotency-key", key];
      return new Promise((resolve, reject) => {
        client.dispatch({ method: "POST", path, headers, body: JSON.stringify(fields) }, new Answer(resolve, reject));
      });
    }
    return {
      open: async (first, count) => fieldsOf(await post(ROUTES.Open, { first, count })),
      async transfer(key, from, to, amount) {
        const answer = await post(ROUTES.Transfer, { from, to, amount }, key);
        return answer.status === 409 ? REFUSED : fieldsOf(answer).balance;
      },
      get: async (id) => fieldsOf(await post(ROUTES.GetAccount, { id })).account,
      list: async (from, limit) => fieldsOf(await post(ROUTES.ListAccounts, { from, limit })).accounts,
      close: () => client.close(),
    };
  };
}

/** Collects an answer without a stream. The bodies are ASCII, so a chunk never ends within a character. */
class Answer implements Dispatcher.DispatchHandler {
  status = 0;
  body = "";
  readonly #resolve: (answer: Answer) => void;
  readonly #reject: (error: Error) => void;

  constructor(resolve: (answer: Answer) => void, reject: (error: Error) => void) {
    this.#resolve = resolve;
    this.#reject = reject;
  }

  /** undici recognises the present form of handlers by this method. */
  onRequestStart(): void {}

  onResponseStart(_: unknown, status: number): void {
    this.status = status;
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
  if (status >= 500) throw new Error(`the API has answered ${status}: ${body}`);
  const fields = JSON.parse(body);
  if (status >= 300) throw new CallError(fields.code);
  return fields;
}
