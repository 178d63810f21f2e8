import { afterEach, describe, expect, test } from "vitest";
import { limits } from "../../runtime/limits.ts";
import { generateKeyPair } from "../../runtime/security/keys/key-pair.ts";
import type { LongFrame, Transport } from "../../runtime/transport/transport.ts";
import { createZeromqTransport } from "../../runtime/transport/zeromq/index.ts";
import { createZmtpTransport } from "../../runtime/transport/zmtp/index.ts";
import { Happenings } from "../support/ends.ts";
import { Stage } from "../support/interop.ts";

/** Tests frames above the limit if the server checks how they begin. */
const stage = new Stage();
afterEach(() => stage.clear());

const keys = generateKeyPair();
const curve = { keys, serverKey: keys.publicKey, clientKeys: [keys.publicKey] };
const long = Buffer.alloc(limits.frameBytesMax + 1, "long");

/** A server that skips long frames, or does not, and a client that sends such a frame between two others. */
async function send(transport: Transport, passes: boolean) {
  const received: Happenings<string> = new Happenings();
  const tooLong: LongFrame[] = [];
  const listener = await transport.listen("tcp://127.0.0.1:0", {
    connected() {},
    failed() {},
    received: (_routingId, frame) => received.add(Buffer.from(frame).toString()),
    tooLong(_routingId, frame) {
      tooLong.push({ ...frame, head: Buffer.from(frame.head) });
      return passes;
    },
    lost: () => received.add("lost"),
  });
  stage.defer(() => listener.close());
  const client = stage.connect(transport, listener.address);
  for (const frame of [Buffer.from("before"), long, Buffer.from("after")]) client.connection.send(frame);
  expect(await received.next()).toBe("before");
  return { next: await received.next(), tooLong };
}

describe.each([
  ["zmtp", createZmtpTransport()],
  ["zeromq", createZeromqTransport()],
  ["zeromq with CURVE", createZeromqTransport({ curve })],
])("%s", (_name, transport) => {
  const seen = {
    head: long.subarray(0, limits.frameHeadBytes),
    byteLength: long.byteLength,
    byteLengthMax: limits.frameBytesMax,
  };

  test("the connection goes on without the frame", async () => {
    expect(await send(transport, true)).toEqual({ next: "after", tooLong: [seen] });
  });

  test("or ends with it", async () => {
    expect(await send(transport, false)).toEqual({ next: "lost", tooLong: [seen] });
  });
});

test("with CURVE zmtp ends the connection, for it could not trust the beginning alone", async () => {
  expect(await send(createZmtpTransport({ curve }), true)).toEqual({ next: "lost", tooLong: [] });
});
