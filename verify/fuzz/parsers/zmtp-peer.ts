import assert from "node:assert/strict";
import { nullMechanism } from "../../../runtime/transport/zmtp/null-mechanism.ts";
import type * as zmtp from "../../../runtime/transport/zmtp/peer.ts";
import { zmtpFrame, zmtpGreeting, zmtpReady } from "../../../test/support/zmtp-bytes.ts";
import type { Parser } from "../parser-targets.ts";

const delimiter = zmtpFrame(Buffer.alloc(0), 1);
const ping = zmtpFrame(Buffer.from("\x04PING\0\x01"), 4);
const message = zmtpFrame(Buffer.from("hello"));
const tooLong = zmtpFrame(Buffer.alloc(40));
const frameBytesMax = 32;

/** One connection of a listener that accepts CLIENT and DEALER peers. */
const listener: Parser<typeof zmtp> = {
  name: "zmtp.listener",
  module: "runtime/transport/zmtp/peer.ts",
  seeds: [
    [zmtpReady("CLIENT"), message, ping, tooLong, message],
    [zmtpReady("DEALER"), message, ping, tooLong, message],
    [zmtpReady("DEALER"), delimiter, ping, message, delimiter, tooLong, delimiter, message],
  ].map((frames) => Buffer.concat([zmtpGreeting(), ...frames])),
  dictionary: ["DEALER", "CLIENT", "Identity", delimiter, ping, message],
  run(exports, input) {
    assert.deepEqual(eventsOf(exports, input, 3), eventsOf(exports, input, input.length));
  },
  isRefusal: () => false,
};

/** The events must not depend on the size of the chunks. */
function eventsOf({ Peer }: typeof zmtp, input: Uint8Array, chunkBytes: number): readonly string[] {
  const events: string[] = [];
  const limits = { frameBytesMax, handshakeTimeoutMs: 1000, heartbeatIntervalMs: 1000 };
  const effects: zmtp.PeerEffects = {
    write: (bytes) => events.push(`write ${bytes.join()}`),
    ready: () => events.push("ready"),
    tooLong: () => true,
  };
  const peer = new Peer({ ...limits, socketType: "SERVER", mechanism: nullMechanism, acceptDealers: true }, effects, 0);
  try {
    for (let start = 0; start < input.length; start += chunkBytes) {
      peer.receive(Buffer.from(input.subarray(start, start + chunkBytes)));
      for (let frame = peer.next(0); frame !== undefined; frame = peer.next(0)) {
        if (frame === null) continue;
        assert(events.includes("ready") && frame.length <= frameBytesMax);
        events.push(`message ${frame.join()}`);
      }
    }
  } catch (error) {
    if (!(error instanceof Error && error.name === "ZmtpError")) throw error;
    events.push(error.message);
  }
  return events;
}

export const parsers: readonly Parser[] = [listener];
