import { once } from "node:events";
import { connect, constants, createServer, type ServerHttp2Stream } from "node:http2";
import type { AddressInfo } from "node:net";
import { buffer } from "node:stream/consumers";
import { expect, onTestFinished, test } from "vitest";
import { decoded } from "../../support/decoded.ts";
import { shippedCodecs } from "../../support/shipped-codecs.ts";
import { recordingProxy } from "./recording-proxy.ts";

const content = Buffer.from("Some text. ".repeat(20_000));

/** A request with a long header and an upload, a pushed and a refused stream, and a ping. */
async function recordedSession() {
  const server = createServer();
  server.on("stream", (stream: ServerHttp2Stream, headers) => {
    stream.on("error", () => {});
    if (headers[":path"] === "/refused") return stream.close(constants.NGHTTP2_REFUSED_STREAM);
    stream.pushStream({ ":path": "/pushed" }, (_error, pushed) => pushed.respond({}, { endStream: true }));
    stream.respond();
    stream.pipe(stream);
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => void server.close());
  const recording = await recordingProxy((server.address() as AddressInfo).port);
  const client = connect(`http://127.0.0.1:${recording.port}`);
  client.on("stream", (pushed) => pushed.resume());
  const echo = client.request({ ":method": "POST", "x-long": "~".repeat(20_000) }).end(content);
  expect(content.equals(await buffer(echo))).toBe(true);
  await once(client.request({ ":path": "/refused" }), "error");
  await new Promise((resolve) => client.ping(resolve));
  client.close();
  await expect.poll(() => new Promise((resolve) => server.getConnections((_, count) => resolve(count)))).toBe(0);
  return recording;
}

test("decode reads a session of Node's HTTP/2 with its default settings, as a capture and as two raw streams", async () => {
  const { capture, sent } = await recordedSession();
  const read = async (bytes: Uint8Array) => {
    const { lines, notes, exitCode } = await decoded(await shippedCodecs("http2"), bytes);
    expect([notes, exitCode]).toEqual([[], 0]);
    return lines;
  };
  const lines = await read(capture());
  const types = "Continuation Data GoAway Headers Ping Preface PushPromise RstStream Settings WindowUpdate";
  expect([...new Set(lines.map(({ message }) => message["type"]))].sort()).toEqual(types.split(" "));
  for (const [side, chunks] of Object.entries(sent)) {
    const client = lines.find(({ family }) => family === "preface")?.from;
    const messages = lines
      .filter(({ from }) => (from === client) === (side === "client"))
      .map(({ message }) => message);
    expect((await read(Buffer.concat(chunks))).map(({ message }) => message)).toEqual(messages);
    expect(messages.map(({ data = "" }) => data).join("") === content.toString("hex"), side).toBe(true);
  }
});
