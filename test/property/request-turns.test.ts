import { duplexPair } from "node:stream";
import { setImmediate as nextTurn } from "node:timers/promises";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { createHttpServer } from "../../runtime/transport/network/http-server.ts";

/** Bodies are made of what also ends a head. */
const text = fc.string({ unit: fc.constantFrom("\r", "\n", "\r\n", "\r\n\r\n", "0", "a"), minLength: 1, maxLength: 6 });
const request = fc.record({
  before: fc.constantFrom("", "", "\r\n", "\r\n\r\n"),
  framing: fc.constantFrom("none", "length", "chunks", "chunks and a trailer"),
  pieces: fc.array(text, { maxLength: 3 }),
  offersUpgrade: fc.boolean(),
  /** Node answers an unknown expectation by itself. */
  handling: fc.constantFrom("read", "read", "ignore the body", "unknown expectation"),
});
type Request = typeof request extends fc.Arbitrary<infer Value> ? Value : never;

const bodyOf = ({ framing, pieces }: Request) => (framing === "none" ? "" : pieces.join(""));

function bytesOf(request: Request, index: number): string {
  const { before, framing, pieces, offersUpgrade, handling } = request;
  const lines = [`${before}POST /${index} HTTP/1.1`, "Host: localhost"];
  if (offersUpgrade) lines.push("Connection: Upgrade", "Upgrade: h2c");
  if (handling === "unknown expectation") lines.push("Expect: more");
  if (framing === "none") return [...lines, "", ""].join("\r\n");
  if (framing === "length")
    return [...lines, `Content-Length: ${bodyOf(request).length}`, "", bodyOf(request)].join("\r\n");
  const chunks = pieces.flatMap((piece) => [piece.length.toString(16), piece]);
  const trailer = framing === "chunks" ? [] : ["Sum: 1"];
  return [...lines, "Transfer-Encoding: chunked", "", ...chunks, "0", ...trailer, "", ""].join("\r\n");
}

function answerTo(request: Request, index: number): string {
  if (request.handling === "unknown expectation") return "417 Exp";
  return `</${index} ${request.handling === "read" ? Buffer.from(bodyOf(request)).toString("hex") : ""}>`;
}

test("pipelined requests are answered in order, one at a time, wherever their bytes are cut", async () => {
  const cuts = fc.array(fc.oneof(fc.integer({ min: 1, max: 3 }), fc.integer({ min: 1, max: 300 })), { maxLength: 60 });
  const property = fc.asyncProperty(fc.array(request, { maxLength: 8 }), cuts, async (requests, lengths) => {
    let queuedCount = 0;
    const server = createHttpServer({}, false).on("request", async (asked, response) => {
      if (response.socket === null) queuedCount += 1;
      await nextTurn();
      const isRead = requests[Number(asked.url?.slice(1))]?.handling === "read";
      response.end(`<${asked.url} ${isRead ? Buffer.concat(await asked.toArray()).toString("hex") : ""}>`);
    });
    const [near, far] = duplexPair();
    server.emit("connection", far);
    const received = near.toArray();
    let rest = `${requests.map(bytesOf).join("")}GET /last HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n`;
    for (const length of [...lengths, rest.length]) {
      far.push(Buffer.from(rest.slice(0, length)));
      rest = rest.slice(length);
      if (length % 2 === 0) await nextTurn();
    }
    expect((await received).join("").match(/<.*?>|417 Exp/g)).toEqual([...requests.map(answerTo), "</last >"]);
    expect(queuedCount).toBe(0);
    far.destroy();
  });
  await fc.assert(property);
});
