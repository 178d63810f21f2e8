import type { Fields } from "../history/forms.ts";
import { importFrom } from "../service/import-from.ts";
import { commands } from "../service/shop.ts";

export interface Caller {
  readonly release: number;
  readonly user: string;
  /** `frames` is the generated client. `events` takes the first answer of a watch over HTTP. */
  readonly way: "frames" | "json" | "events";
}

/** An answer's fields, or the name of a refusal that is the same for all ways. `detail` is only for the trace. */
export interface Outcome {
  readonly answer: Fields | string;
  readonly detail?: string;
}

export interface CallOptions {
  readonly idempotencyKey?: string | undefined;
  readonly timeoutMs: number;
}

export interface WatchState {
  readonly data?: Fields;
  readonly error?: ClientError;
  readonly isStale: boolean;
}

/** The parts of a generated client that the oracle uses. */
export interface Client {
  readonly $client: {
    submit(command: Fields, options: CallOptions): Promise<Fields>;
    query(query: Fields, options: CallOptions): Promise<Fields>;
    close(): Promise<void>;
    drain(): Promise<void>;
  };
  readonly get: { subscribe(args: Fields, listener: (state: WatchState) => void): { readonly state: WatchState } };
}

type ClientError = Error & { readonly code?: unknown };

/** Calls the real server as the clients of any release do. */
export class Callers {
  readonly #folder: string;
  readonly #url: string;

  constructor(folder: string, url: string) {
    this.#folder = folder;
    this.#url = url;
  }

  async connect(release: number, user: string, options: object = {}): Promise<Client> {
    type Generated = { connect(url: string, options: object): Promise<Client> };
    const { connect } = await importFrom<Generated>(this.#folder, `release-${release}/client.ts`);
    return connect(this.#url, { token: user, ...options });
  }

  /** Follows the cursors of a list, and returns all its rows. */
  async call(caller: Caller, name: string, args: Fields, options: CallOptions): Promise<Outcome> {
    const given = name === "List" ? { ...args, limit: PAGE_ROWS } : args;
    const sent =
      caller.way === "frames"
        ? this.#byClient(caller, name, given, options)
        : this.#byHttp(caller, name, given, options);
    const outcome = await sent.catch(outcomeOfError);
    if (name !== "List" || typeof outcome.answer === "string") return outcome;
    const { rows, next } = outcome.answer;
    if (next === undefined) return { answer: { rows } };
    const rest = await this.call(caller, name, { ...args, cursor: next }, options);
    return typeof rest.answer === "string" ? rest : { answer: { rows: [rows, rest.answer["rows"]].flat() } };
  }

  post(path: string, user: string, body: Fields | undefined, options: CallOptions): Promise<Response> {
    return fetch(`${this.#url}/${path}`, { ...requestOf(user, options), method: "POST", body: JSON.stringify(body) });
  }

  async #byClient({ release, user }: Caller, type: string, args: Fields, options: CallOptions): Promise<Outcome> {
    const { timeoutMs } = options;
    const { $client } = await this.connect(release, user, { connectTimeoutMs: timeoutMs });
    const message = { type, ...args };
    try {
      return outcomeOfMessage(
        await (type in commands ? $client.submit(message, options) : $client.query(message, { timeoutMs })),
      );
    } finally {
      await $client.close();
    }
  }

  async #byHttp({ release, user, way }: Caller, name: string, args: Fields, options: CallOptions): Promise<Outcome> {
    const path = `v${release}/${name}`;
    if (way === "json")
      return outcomeOfResponse(
        await this.post(`${name in commands ? "commands" : "queries"}/${path}`, user, args, options),
      );
    const search = new URLSearchParams();
    for (const [field, value] of Object.entries(args))
      search.set(field, typeof value === "string" ? value : JSON.stringify(value));
    const response = await fetch(`${this.#url}/watch/${path}?${search}`, requestOf(user, options));
    if (!response.ok || response.body === null) return outcomeOfResponse(response);
    let text = "";
    for await (const chunk of response.body.pipeThrough(new TextDecoderStream())) {
      text += chunk;
      const data = /^data: (.*)\n/m.exec(text)?.[1];
      if (data !== undefined) return outcomeOfJson(JSON.parse(data));
    }
    return { answer: "a stream without an event" };
  }
}

function requestOf(user: string, { idempotencyKey, timeoutMs }: CallOptions): RequestInit {
  const headers = {
    authorization: `Bearer ${user}`,
    "content-type": "application/json",
    // A kept connection would break at the next deploy.
    connection: "close",
    ...(idempotencyKey && { "idempotency-key": idempotencyKey }),
  };
  return { headers, signal: AbortSignal.timeout(timeoutMs) };
}

export async function outcomeOfResponse(response: Response): Promise<Outcome> {
  return outcomeOfJson(JSON.parse((await response.text()) || "{}"));
}

function outcomeOfJson(body: Fields): Outcome {
  const { code, detail, refusal } = body;
  if (refusal !== undefined) return outcomeOfMessage(refusal as Fields);
  return typeof code === "string" ? { answer: REFUSALS[code] ?? code, detail: String(detail) } : outcomeOfMessage(body);
}

export function outcomeOfMessage({ type, ...fields }: Fields): Outcome {
  return { answer: type === "NotFound" ? type : fields };
}

export function outcomeOfError({ cause, code, name, message }: ClientError): Outcome {
  const kind = typeof code === "string" ? code : name;
  return { answer: typeof cause === "string" ? cause : (REFUSALS[kind] ?? kind), detail: message };
}

const PAGE_ROWS = 7;
const REFUSALS: Readonly<Record<string, string>> = {
  ERR_VERSION_TOO_OLD: "Outdated",
  ERR_VERSION_TOO_NEW: "Ahead",
  ERR_MIGRATING: "Migrating",
  ERR_FORBIDDEN: "Forbidden",
  ERR_UNAUTHORIZED: "Forbidden",
  ERR_IDEMPOTENCY_KEY_REUSED: "KeyReused",
  ERR_INVALID_RESULT: "Unreadable",
  ERR_RESPONSE_EVICTED: "Unreadable",
  ERR_CONNECT_TIMEOUT: "Waiting",
  ERR_TIMEOUT: "Waiting",
  TimeoutError: "Waiting",
};
