import { limits } from "../limits.ts";
import type { EtcdConnection } from "./etcd-connection.ts";
import { EtcdRequestError, neverSent } from "./etcd-failure.ts";
import { methods } from "./etcd-messages.ts";

/**
 * Gets and keeps the token for a user name and a password. etcd deletes tokens that were not used for a while, and all
 * tokens when users or roles change. A new token is requested then.
 *
 * Errors: `EtcdRequestError`, always with the outcome `refused`, because the request that needed the token was not
 * sent.
 */
export class EtcdAuthentication {
  readonly #name: string;
  readonly #password: string;
  /** `undefined`: the token must be requested. `""`: etcd has no users yet and accepts every call. */
  #token: string | undefined;
  #asking: { readonly connection: EtcdConnection; readonly answer: Promise<string> } | undefined;

  constructor(name: string, password: string) {
    this.#name = name;
    this.#password = password;
  }

  get lastToken(): string | undefined {
    return this.#token || undefined;
  }

  /** Returns a token. Requests one over `connection` if there is none. */
  async token(connection: EtcdConnection, timeoutMs: number): Promise<string | undefined> {
    if (this.#token !== undefined) return this.#token === "" ? undefined : this.#token;
    if (this.#asking?.connection !== connection) {
      this.#asking = { connection, answer: this.#ask(connection) };
    }
    const { answer } = this.#asking;
    const token = await inTime(answer, timeoutMs, connection.endpoint);
    return token === "" ? undefined : token;
  }

  /** Drops a token that etcd refused, unless there is a newer one. */
  forget(token: string | undefined): void {
    if ((token ?? "") === this.#token) this.#token = undefined;
  }

  async #ask(connection: EtcdConnection): Promise<string> {
    const request = { name: this.#name, password: this.#password };
    try {
      const { token } = await connection.call(methods.authenticate, request, limits.etcdAuthenticationTimeoutMs);
      this.#token = token;
    } catch (error) {
      if (!(error instanceof EtcdRequestError)) throw error;
      if (!error.message.includes("authentication is not enabled")) {
        throw new EtcdRequestError({ ...error.failure, outcome: "refused" });
      }
      this.#token = "";
    } finally {
      if (this.#asking?.connection === connection) this.#asking = undefined;
    }
    return this.#token;
  }
}

/**
 * Waits for an answer until a time limit. The request for the token continues after that, so the next call may find its
 * answer.
 */
async function inTime<Value>(answer: Promise<Value>, timeoutMs: number, endpoint: string): Promise<Value> {
  let timer: NodeJS.Timeout | undefined;
  const timeout = new Promise<never>((_resolve, reject) => {
    const late = `etcd at ${endpoint}: no answer to the user name and the password within ${timeoutMs} ms`;
    timer = setTimeout(() => reject(neverSent(late)), timeoutMs);
  });
  try {
    return await Promise.race([answer, timeout]);
  } finally {
    clearTimeout(timer);
  }
}
