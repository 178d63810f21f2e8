import { fileURLToPath } from "node:url";
import { type CallOptions, RequestError, SessionError } from "hawser/client";
import { chromiumPath } from "../../test/support/chromium.ts";
import { type PageProgram, runInPage } from "../../test/support/page.ts";
import { tokenOf } from "./testbed.ts";
import type { World, WorldClient } from "./world.ts";

/** What the registers use of a client. */
export type RegistersClient = Pick<WorldClient, "submit" | "query">;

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

/** Opens a client in a web page, over WebSocket. Without Chromium it returns `undefined`, or fails on CI. */
export async function openPage(world: World): Promise<RegistersClient | undefined> {
  if (chromiumPath === undefined && process.env["CI"] !== "true") return undefined;
  const program = await runInPage(fileURLToPath(new URL("in-page.ts", import.meta.url)));
  world.atEnd(async () => program[Symbol.asyncDispose]());
  const addresses = world.testbed.servers.map(({ name, links }) => [name, `ws://127.0.0.1:${links.http.port}/hawser`]);
  await run(program, "open", { members: Object.fromEntries(addresses), token: tokenOf("page") });
  return new PageClient(program);
}

/** The times of its calls include the round trip into the page. */
class PageClient implements RegistersClient {
  readonly #program: PageProgram;
  #lastId = 0;

  constructor(program: PageProgram) {
    this.#program = program;
  }

  submit: RegistersClient["submit"] = (command, options) => this.#call("submit", command, options);

  query: RegistersClient["query"] = (query, options) => this.#call("query", query, options);

  async #call<Result>(method: PageCall["method"], value: unknown, options: CallOptions = {}): Promise<Result> {
    this.#lastId += 1;
    const id = this.#lastId;
    const abort = () => void run(this.#program, "abort", id).catch(() => {});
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
