import { fileURLToPath } from "node:url";
import { type CallOptions, type Client, RequestError, SessionError } from "hawser/client";
import { type PageProgram, runInPage } from "../../test/support/page.ts";
import type { clientCodec } from "./generated/codec.ts";

/** What the fault test uses of a client. */
export type RegistersClient = Pick<Client<typeof clientCodec>, "sessionId" | "submit" | "query" | "close">;

/** One call, on its way into the page. */
export interface PageCall {
  readonly id: number;
  readonly method: "submit" | "query";
  readonly value: unknown;
  readonly timeoutMs: number | undefined;
}

export type PageAnswer =
  | { readonly result: unknown }
  | {
      readonly error: {
        readonly name: string;
        readonly code: string;
        readonly outcome: string;
        readonly message: string;
      };
    };

/** A client in a web page, which is used from here. Its times include the way into the page and back. */
export class PageClient implements RegistersClient {
  readonly sessionId: string;
  readonly #program: PageProgram;
  #lastId = 0;

  /** `ended` is called if the session ends by itself. */
  static async connect(
    options: { readonly members: Readonly<Record<string, string>>; readonly capabilities: object },
    ended: (reason: string) => void,
  ): Promise<PageClient> {
    const program = await runInPage(fileURLToPath(new URL("in-page.ts", import.meta.url)));
    const client = new PageClient(program, await run<string>(program, "open", options));
    run<string | undefined>(program, "ended").then(
      (reason) => reason !== undefined && ended(reason),
      () => {},
    );
    return client;
  }

  private constructor(program: PageProgram, sessionId: string) {
    this.#program = program;
    this.sessionId = sessionId;
  }

  submit: RegistersClient["submit"] = (command, options) => this.#call("submit", command, options);

  query: RegistersClient["query"] = (query, options) => this.#call("query", query, options);

  async close(): Promise<void> {
    await run(this.#program, "close");
    await this.#program[Symbol.asyncDispose]();
  }

  async #call<Result>(method: PageCall["method"], value: unknown, options: CallOptions = {}): Promise<Result> {
    this.#lastId += 1;
    const id = this.#lastId;
    const abort = () => void run(this.#program, "abort", id);
    options.signal?.addEventListener("abort", abort, { once: true });
    const call: PageCall = { id, method, value, timeoutMs: options.timeoutMs };
    const answer = await run<PageAnswer>(this.#program, "call", call);
    options.signal?.removeEventListener("abort", abort);
    if ("result" in answer) return answer.result as Result;
    const { name, code, outcome, message } = answer.error;
    const ErrorOf = name === "SessionError" ? SessionError : RequestError;
    throw new ErrorOf(code as never, outcome as never, message);
  }
}

function run<Result>({ page }: PageProgram, name: string, argument?: unknown): Promise<Result> {
  return page.evaluate<Result>(`${name}(${JSON.stringify(argument) ?? ""})`);
}
