import { connect, type Socket } from "node:net";
import { Readable } from "node:stream";
import { type PeerError, serveStream } from "hawser/calls";
import { MessageReader } from "hawser/wire";
import { expect, onTestFinished, test } from "vitest";
import { until } from "../support/until.ts";
import { useLimits } from "../support/use-limits.ts";
import { files } from "./files.ts";
import { requestCalls } from "./generated/files/calls.ts";
import { encodeRequestMessage } from "./generated/files/codec.ts";
import { requestMessageStream } from "./generated/files/stream.ts";
import { listen } from "./shelf.ts";

const frame = encodeRequestMessage({ type: "Chunk", id: 1, index: 0, data: Buffer.alloc(20_000), done: true }, 1);

test("beyond the limit for all connections, the stream with the oldest unfinished frame is closed", async () => {
  useLimits({ unfinishedFramesBytesMax: 50_000 });
  const errors: PeerError[] = [];
  const accepted: Socket[] = [];
  const port = await listen((socket) => {
    accepted.push(socket);
    return serveStream(requestCalls, socket, files, { onError: (error) => errors.push(error) });
  });
  for (const index of [0, 1, 2]) {
    const socket = connect(port, "127.0.0.1").on("error", () => {});
    onTestFinished(() => void socket.destroy());
    socket.write(frame.subarray(0, -1));
    await until(() => accepted[index]?.bytesRead === frame.length - 1);
  }
  await until(() => errors.length > 0);
  const message = "the unfinished frames of all connections exceed 50000 bytes";
  expect(errors).toMatchObject([{ code: "ERR_PEER_LOST", cause: { message } }]);
  expect(accepted.map(({ destroyed }) => destroyed)).toEqual([true, false, false]);
});

test("single bytes that wait for a reader of messages take few objects", async () => {
  const source = new Readable({ read() {} });
  const reader = new MessageReader(source, requestMessageStream);
  for (const byte of frame) source.push(Buffer.of(byte));
  expect(Reflect.get(source, "readableBuffer").length).toBeLessThan(25);
  expect(await reader.read()).toMatchObject({ message: { type: "Chunk", done: true } });
});
