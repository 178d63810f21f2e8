/** The server requires a token, or refused the given one. */
export class TokenNeeded extends Error {
  /** Whether a token was given and refused. */
  readonly wasWrong: boolean;

  constructor(wasWrong: boolean) {
    super(wasWrong ? "this is not the token" : "a token is needed");
    this.wasWrong = wasWrong;
  }
}

/** The server has answered with an error. */
export class Refusal extends Error {
  readonly status: number;

  constructor(status: number, message: string) {
    super(message);
    this.status = status;
  }
}

/** Sends requests to the server that delivered the page. */
export class Connection {
  readonly #storageKey: string;
  #token: string | undefined;

  constructor(storageKey: string) {
    this.#storageKey = storageKey;
    this.#token = remembered(storageKey);
  }

  get hasToken(): boolean {
    return this.#token !== undefined;
  }

  /** Sets the token for all later requests. It is stored only for this tab and never appears in an address. */
  setToken(token: string): void {
    this.#token = token;
    try {
      sessionStorage.setItem(this.#storageKey, token);
    } catch {
      // If the browser stores nothing, the page asks for the token again after a reload.
    }
  }

  /** Sends a request. Rejects with `TokenNeeded` or `Refusal`, and with another error if the server gives no answer. */
  get<Answer>(path: string): Promise<Answer> {
    return this.#request(path, {});
  }

  /** Like `get`. */
  post<Answer>(path: string, body: string): Promise<Answer> {
    return this.#request(path, { method: "POST", body });
  }

  async #request<Answer>(path: string, request: RequestInit): Promise<Answer> {
    const token = this.#token;
    const headers = token === undefined ? {} : { Authorization: `Bearer ${sendable(token)}` };
    const signal = AbortSignal.timeout(ANSWER_TIMEOUT_MS);
    const response = await fetch(path, { ...request, headers, cache: "no-store", signal }).catch(noAnswer);
    if (response.status === 401) {
      // The user may have entered another token meanwhile.
      if (this.#token !== token) return this.#request(path, request);
      this.forget();
      throw new TokenNeeded(token !== undefined);
    }
    // An answer that is not JSON is a proxy's, which has not reached the server.
    const answer = await response.json().catch(noAnswer);
    if (!response.ok) throw new Refusal(response.status, String(answer.error ?? `status ${response.status}`));
    return answer;
  }

  forget(): void {
    this.#token = undefined;
    try {
      sessionStorage.removeItem(this.#storageKey);
    } catch {
      // In that case the token was not stored either.
    }
  }
}

/**
 * Makes any text fit into a header, so that the server can say that it is wrong. A valid token stays as it is, and no
 * other text becomes a valid one, because tokens have no percent sign.
 */
function sendable(token: string): string {
  return encodeURI(token.toWellFormed()).slice(0, TOKEN_LENGTH_MAX);
}

function noAnswer(cause: unknown): never {
  throw new Error("the server has not answered", { cause });
}

function remembered(storageKey: string): string | undefined {
  try {
    return sessionStorage.getItem(storageKey) ?? undefined;
  } catch {
    return undefined;
  }
}

const ANSWER_TIMEOUT_MS = 8_000;
/** Longer than any token, and shorter than the server's limit for headers. */
const TOKEN_LENGTH_MAX = 1_024;
