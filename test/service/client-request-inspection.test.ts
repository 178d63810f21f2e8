import { inspect } from "node:util";
import { expect, test } from "vitest";
import { open, serve, submit } from "./scenarios/stage.ts";

/** What `console.log` prints for a server request with the payload "news". */
async function printedWith(decode: (bytes: Uint8Array) => unknown): Promise<string> {
  const client = await open((await serve()).address, { codec: { serverRequest: { decode } } as never });
  await submit(client, `send ${client.sessionId} news`);
  for await (const request of client.serverRequests) return inspect(request);
  throw new Error("the client ended without a request");
}

test("console.log shows the decoded payload of a server request", async () => {
  const printed = await printedWith((bytes) => ({ text: Buffer.from(bytes).toString() }));
  expect(printed).toContain("requestId: 1");
  expect(printed).toContain("payload: { text: 'news' }");
});

test("console.log shows the codec's error instead of throwing it", async () => {
  const printed = await printedWith(() => {
    throw new Error("unknown tag");
  });
  expect(printed).toContain("payloadError: Error: unknown tag");
});
