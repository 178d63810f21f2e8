import assert from "node:assert/strict";
import { duplexPair } from "node:stream";
import { test } from "node:test";
import { connectStream, serveStream } from "hawser/calls";
import { sensorCalls } from "./generated/calls.ts";
import { decodeSensorMessage, encodeSensorMessage } from "./generated/codec.ts";
import type { SensorMessage } from "./generated/messages.ts";
import { sensorMessageStream } from "./generated/stream.ts";

const reading: SensorMessage = { type: "Reading", id: 7, room: "lab", celsius: 21.5 };
// 12 more bytes: version 1, id 7, tag 3, the three bytes of "lab", and 215 tenths of a degree.
const frame = Uint8Array.of(0, 0, 0, 12, 1, 0, 0, 0, 7, 3, 3, 0x6c, 0x61, 0x62, 0x00, 0xd7);

test("a reading becomes its bytes, and the bytes become the reading", () => {
  assert.deepEqual([...encodeSensorMessage(reading, 1)], [...frame]);
  // A field of a later version is decoded as `undefined`, so only the fields of this reading are compared.
  assert.partialDeepStrictEqual(decodeSensorMessage(frame), { message: reading, version: 1 });
});

test("a frame that ends early is refused, and the error names the field", () => {
  assert.throws(() => decodeSensorMessage(frame.subarray(0, -1)), {
    code: "ERR_WIRE_TRUNCATED",
    path: "frame.length",
  });
});

test("a stream gives whole messages, wherever its chunks end", async () => {
  const messages = [];
  const chunks = [frame.subarray(0, 3), frame.subarray(3), frame];
  for await (const { message } of sensorMessageStream.read(chunks)) messages.push(message);
  assert.equal(messages.length, 2);
  assert.partialDeepStrictEqual(messages, [reading, reading]);
});

test("a sensor calls a station, here over a pair of streams in place of a socket", async () => {
  const [sensorSide, stationSide] = duplexPair();
  const rooms: string[] = [];
  serveStream(sensorCalls, stationSide, {
    report({ room }) {
      rooms.push(room);
      return { type: "Stored" };
    },
  });
  const station = connectStream(sensorCalls, sensorSide);
  const answer = await station.report({ room: "lab", celsius: 21.5 });
  await station.close();
  assert.equal(answer.type, "Stored");
  assert.deepEqual(rooms, ["lab"]);
});
