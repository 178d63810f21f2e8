/** The server requires a token, or refused the given one. */
export class TokenNeeded extends Error {
  /** Whether a token was given and refused. */
  readonly wasWrong: boolean;

  constructor(wasWrong: boolean) {
    super(wasWrong ? "this is not the token" : "a token is needed");
    this.wasWrong = wasWrong;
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

  /** Sends a request. Rejects with `TokenNeeded`, and with other errors if there is no valid answer in time. */
  get<Answer>(path: string): Promise<Answer> {
    return this.#request(path, {});
  }

  /** Like `get`. */
  post<Answer>(path: string, body: string): Promise<Answer> {
    return this.#request(path, { method: "POST", body });
  }

  async #request<Answer>(path: string, request: RequestInit): Promise<Answer> {
    const headers: Record<string, string> = this.#token === undefined ? {} : { Authorization: `Bearer ${this.#token}` };
    const response = await fetch(path, {
      ...request,
      headers,
      cache: "no-store",
      signal: AbortSignal.timeout(ANSWER_TIMEOUT_MS),
    });
    if (response.status === 401) {
      const wasWrong = this.#token !== undefined;
      this.forget();
      throw new TokenNeeded(wasWrong);
    }
    const answer = await response.json();
    if (!response.ok) throw new Error(String(answer.error ?? `the server answered ${response.status}`));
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

function remembered(storageKey: string): string | undefined {
  try {
    return sessionStorage.getItem(storageKey) ?? undefined;
  } catch {
    return undefined;
  }
}

const ANSWER_TIMEOUT_MS = 8_000;
