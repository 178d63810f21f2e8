import { createServer, type IncomingMessage } from "node:http";
import { duplexPair } from "node:stream";
import { expect, test } from "vitest";
import { deferred } from "../../runtime/shared/shell/deferred.ts";
import { until } from "../support/until.ts";
import { as, startBank, user } from "./stage.ts";

const BODY = `{${" ".repeat(5_000)}}`;

test("a body in chunks of one byte waits for its caller's admission in few objects, and then arrives intact", async () => {
  const admission = deferred();
  const { http } = await startBank({ user: (visitor) => admission.promise.then(() => user(visitor)) });
  let request: IncomingMessage | undefined;
  const own = createServer((asked, response) => {
    request = asked;
    void http.handle(asked, response);
  });
  // Node joins the chunks that arrive in one read, so each needs a read of its own.
  const [near, far] = duplexPair();
  own.emit("connection", Object.assign(far, { remoteAddress: "127.0.0.1" }));
  const headers = ["Host: localhost", "Authorization: Bearer token-of-ann", "Content-Type: application/json"];
  const framing = ["Connection: close", "Transfer-Encoding: chunked"];
  const chunks = [...BODY].map((character) => `1\r\n${character}`);
  for (const line of ["POST /commands/Sign HTTP/1.1", ...headers, ...framing, "", ...chunks, "0", ""])
    await new Promise((written) => near.write(`${line}\r\n`, written));
  await until(() => request?.complete === true);
  expect(Reflect.get(request ?? {}, "readableBuffer").length).toBeLessThan(25);
  admission.resolve();
  expect((await near.toArray()).join("")).toMatch(/^HTTP\/1\.1 200 /);
});

test("no chunk of a standard request's body is kept, so its memory may be used again", async () => {
  const { http } = await startBank({ user });
  const chunk = Buffer.alloc(1);
  function* chunks(): Generator<Uint8Array> {
    for (const character of BODY) yield chunk.fill(character);
  }
  const headers = { "content-type": "application/json", ...as("ann") };
  const init = { method: "POST", headers, body: ReadableStream.from(chunks()), duplex: "half" } as const;
  expect((await http.fetch(new Request("http://localhost/commands/Sign", init))).status).toBe(200);
});
