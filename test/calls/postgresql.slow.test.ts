import { once } from "node:events";
import { connect, type Socket } from "node:net";
import { connectStream } from "hawser/calls";
import { beforeAll, describe, expect, test } from "vitest";
import { authenticate } from "../../examples/postgresql/authentication.ts";
import { PostgresClient, type PostgresOptions } from "../../examples/postgresql/client.ts";
import { encodeOpeningMessage } from "../../examples/postgresql/generated/codec.ts";
import { backendMessageStream } from "../../examples/postgresql/generated/stream.ts";
import type { MessageSocket } from "../../examples/postgresql/message-socket.ts";
import { findPostgres, startPostgres } from "../../examples/postgresql/postgres-server.ts";
import { frontendCalls } from "./generated/rows/calls.ts";

const isMissing = process.env["CI"] === undefined && findPostgres() === undefined;

describe.skipIf(isMissing)("the rows of a real PostgreSQL (needs postgresql)", () => {
  let options: PostgresOptions;
  beforeAll(async () => {
    const server = await startPostgres();
    options = server.options;
    return () => server[Symbol.asyncDispose]();
  });

  test("queries get their own answers, also after an error and after a loop that left early", async () => {
    const notices: string[] = [];
    await using client = connectStream(frontendCalls, await logIn(options), {
      onMessage: ({ type }) => notices.push(type),
    });
    for await (const answer of client.query({ query: "SELECT generate_series(1, 100000)" })) {
      if (answer.type === "DataRow") break;
    }
    const queries = ["SELECT 1 UNION SELECT 2", "SELECT nothing", "", "DO $$ BEGIN RAISE NOTICE 'hi'; END $$"];
    const results = queries.map(async (query) => {
      const types: string[] = [];
      for await (const { type } of client.query({ query })) types.push(type);
      return types.join(" ");
    });
    expect(await Promise.all(results)).toEqual([
      "RowDescription DataRow DataRow CommandComplete ReadyForQuery",
      "ErrorResponse ReadyForQuery",
      "EmptyQueryResponse ReadyForQuery",
      "CommandComplete ReadyForQuery",
    ]);
    expect(notices).toEqual(["NoticeResponse"]);
  });

  test("the server waits for a loop that pauses, and then sends every row", async () => {
    const socket = await logIn(options);
    await using client = connectStream(frontendCalls, socket);
    const answers = client.query({ query: "SELECT n, repeat('x', 1000) FROM generate_series(1, 100000) n" });
    const observer = new PostgresClient(options);
    const waiting = () => observer.query("SELECT 1 FROM pg_stat_activity WHERE wait_event = 'ClientWrite'");
    await expect.poll(async () => socket.isPaused() && (await waiting()).rows.length).toBe(1);
    await observer.close();
    expect(socket.bytesRead).toBeLessThan(2e6);

    const numbers: number[] = [];
    for await (const answer of answers) {
      if (answer.type === "DataRow") numbers.push(Number(Buffer.from(answer.columns[0] ?? [])));
    }
    expect(numbers).toEqual(Array.from({ length: 100_000 }, (_, index) => index + 1));
  });
});

/** The login has other frames than the calls, so it comes before the socket is handed over. */
async function logIn({ host, port, database, ...credentials }: PostgresOptions): Promise<Socket> {
  const socket = connect(port, host);
  const decoder = backendMessageStream.decoder();
  const messages: Pick<MessageSocket, "send" | "next"> = {
    send: (...frames) => void socket.write(Buffer.concat(frames)),
    async next() {
      for (;;) {
        const message = decoder.read();
        if (message !== undefined) return message;
        decoder.push((await once(socket, "data"))[0]);
      }
    },
  };
  const parameters = Object.entries({ user: credentials.user, database }).map(([name, value]) => ({ name, value }));
  messages.send(encodeOpeningMessage({ type: "StartupMessage", minorVersion: 0, parameters }));
  await authenticate(messages as MessageSocket, credentials);
  while ((await messages.next()).type !== "ReadyForQuery");
  return socket;
}
