import { type HttpApi, type HttpApiOptions, httpApi } from "hawser/http";
import { type Server, type ServerOptions, type ServerReport, startServer } from "hawser/server";
import { memoryEngine } from "hawser/server/memory";
import { onTestFinished } from "vitest";
import { type Answer, post } from "../support/post.ts";
import { bank } from "./bank.ts";
import { api } from "./generated/http.ts";

export { type Answer, post };

export interface Stage {
  readonly server: Server;
  readonly http: HttpApi;
  readonly url: string;
  readonly reports: readonly ServerReport[];
}

/** Starts the bank with its API on loopback, until the end of the test. */
export async function startBank(
  options: Partial<HttpApiOptions> = {},
  own: Partial<ServerOptions> = {},
): Promise<Stage> {
  const reports: ServerReport[] = [];
  const server = await startServer({
    memberId: "a",
    address: "tcp://127.0.0.1:0",
    engine: memoryEngine(),
    stateMachine: bank(),
    onReport: (report) => reports.push(report),
    ...own,
  });
  const http = httpApi({ server, api, ...options });
  onTestFinished(async () => {
    await http.stop();
    await server.stop();
  });
  return { server, http, reports, url: await http.listen({ address: "http://127.0.0.1:0" }) };
}

/** Posts a batch, and returns the outcomes of its items. */
export async function outcomes(
  url: string,
  body: unknown,
  headers: Record<string, string> = {},
): Promise<readonly Outcome[]> {
  const answer = await post(url, body, headers);
  if (answer.status !== 200) throw new Error(`the batch was refused: ${JSON.stringify(answer.body)}`);
  return answer.body?.["outcomes"] as Outcome[];
}

export interface Outcome {
  readonly status: number;
  readonly [field: string]: unknown;
}

/** The id of the job that a poll has taken. */
export const workIdOf = ({ headers }: Pick<Answer, "headers">): number => Number(headers.get("work-id"));

/** The users of tests have the token `token-of-NAME`. */
export const user = ({ token }: { readonly token: string }): string | undefined => /^token-of-(\w+)$/.exec(token)?.[1];

export const as = (name: string): Record<string, string> => ({ authorization: `Bearer token-of-${name}` });

/** The server-sent events of a response, without comments. */
export async function* eventsOf(
  response: Response,
): AsyncGenerator<{ readonly event: string; readonly data: unknown }> {
  let text = "";
  for await (const piece of response.body?.pipeThrough(new TextDecoderStream()) ?? []) {
    const blocks = (text + piece).split("\n\n");
    text = blocks.pop() ?? "";
    for (const block of blocks) {
      const data = /^data: (.*)$/m.exec(block)?.[1];
      if (data !== undefined) yield { event: /^event: (.*)$/m.exec(block)?.[1] ?? "message", data: JSON.parse(data) };
    }
  }
}

/** Opens a watch until the end of the test. `next` gives the data of the next event, or `undefined` at the end. */
export async function watch(
  url: string,
  headers: Record<string, string> = {},
): Promise<{ readonly response: Response; next(): Promise<unknown>; close(): void }> {
  const closing = new AbortController();
  onTestFinished(() => closing.abort());
  const response = await fetch(url, { headers, signal: closing.signal });
  const events = eventsOf(response);
  return { response, next: async () => (await events.next()).value?.data, close: () => closing.abort() };
}
