import { once } from "node:events";
import { createServer, type IncomingMessage } from "node:http";
import { type AddressInfo, connect } from "node:net";
import { expect, onTestFinished, test } from "vitest";
import { deferred } from "../../runtime/shell/deferred.ts";
import { until } from "../support/until.ts";
import { startBank, user } from "./stage.ts";

test("a body in chunks of one byte waits for its caller's admission in few objects, and then arrives intact", async () => {
  const admission = deferred();
  const { http } = await startBank({ user: (visitor) => admission.promise.then(() => user(visitor)) });
  let request: IncomingMessage | undefined;
  const own = createServer((asked, response) => {
    request = asked;
    void http.handle(asked, response);
  }).listen(0, "127.0.0.1");
  onTestFinished(() => own.close().closeAllConnections());
  await once(own, "listening");
  const socket = connect((own.address() as AddressInfo).port, "127.0.0.1");
  const headers = ["Host: localhost", "Authorization: Bearer token-of-ann", "Content-Type: application/json"];
  const chunks = [...`{${" ".repeat(20_000)}}`].map((character) => `1\r\n${character}`);
  const framing = ["Connection: close", "Transfer-Encoding: chunked"];
  socket.write(["POST /commands/Sign HTTP/1.1", ...headers, ...framing, "", ...chunks, "0", "", ""].join("\r\n"));
  await until(() => request?.complete === true);
  expect(Reflect.get(request ?? {}, "readableBuffer").length).toBeLessThan(25);
  admission.resolve();
  expect((await socket.toArray()).join("")).toMatch(/^HTTP\/1\.1 200 /);
});
