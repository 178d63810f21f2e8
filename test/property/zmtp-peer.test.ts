import * as fc from "fast-check";
import { expect, test } from "vitest";
import { limits } from "../../runtime/limits.ts";
import { flag, frameOf } from "../../runtime/transport/zmtp/framing.ts";
import { nullMechanism } from "../../runtime/transport/zmtp/null-mechanism.ts";
import { Peer, type SocketType } from "../../runtime/transport/zmtp/peer.ts";
import { ZmtpError } from "../../runtime/transport/zmtp/zmtp-error.ts";
import { tries } from "../support/effort.ts";
import { greeting, ping } from "../support/zmtp.ts";
import { zmtpReady } from "../support/zmtp-bytes.ts";

/** One end of a connection, with its messages to send and its received ones. */
class End {
  readonly peer: Peer;
  readonly received: string[] = [];
  /** Bytes that are on the way to the other end. */
  sent: Buffer = Buffer.alloc(0);
  isReady = false;
  #waiting: readonly string[];

  constructor(socketType: SocketType, messages: readonly string[], acceptDealers = false) {
    this.#waiting = messages;
    const write = (bytes: Uint8Array): void => {
      this.sent = Buffer.concat([this.sent, bytes]);
    };
    const ready = (): void => {
      this.isReady = true;
      for (const message of this.#waiting) write(frameOf(0, Buffer.from(message)));
      this.#waiting = [];
    };
    this.peer = new Peer({ ...settings, socketType, acceptDealers }, { write, ready }, 0);
  }

  /** Reads up to `bytes` bytes from the other end. */
  receive(from: End, bytes: number): void {
    const piece = from.sent.subarray(0, bytes);
    from.sent = from.sent.subarray(bytes);
    if (piece.byteLength > 0) this.peer.receive(piece);
    for (let message = this.peer.next(0); message !== undefined; message = this.peer.next(0)) {
      if (message !== null) this.received.push(Buffer.from(message).toString());
    }
  }
}

const settings = {
  mechanism: nullMechanism,
  frameBytesMax: 1_000,
  handshakeTimeoutMs: limits.handshakeTimeoutMs,
  heartbeatIntervalMs: limits.heartbeatIntervalMs,
};

test("a client and a server understand each other, however slowly and unevenly bytes travel", async () => {
  const messages = fc.array(fc.string({ maxLength: 300 }), { maxLength: 5 });
  const steps = fc.array(fc.tuple(fc.boolean(), fc.integer({ min: 1, max: 80 })), { maxLength: 60 });
  await fc.assert(
    fc.property(messages, messages, steps, fc.boolean(), (fromClient, fromServer, moves, acceptDealers) => {
      const client = new End("CLIENT", fromClient);
      const server = new End("SERVER", fromServer, acceptDealers);
      for (const [toServer, bytes] of moves) {
        if (toServer) server.receive(client, bytes);
        else client.receive(server, bytes);
      }
      while (client.sent.byteLength + server.sent.byteLength > 0) {
        server.receive(client, 10_000);
        client.receive(server, 10_000);
      }
      expect([client.isReady, server.isReady]).toEqual([true, true]);
      expect([server.received, client.received]).toEqual([fromClient, fromServer]);
    }),
    { numRuns: tries(50) },
  );
});

test.each(["CLIENT", "DEALER"])("whatever comes from a %s, it is understood or refused", async (socketType) => {
  const isDealer = socketType === "DEALER";
  const conversation = Buffer.concat([
    greeting,
    zmtpReady(socketType),
    ping,
    ...(isDealer ? [delimiter] : []),
    frameOf(0, Buffer.from("hello")),
    ping,
    clientReady,
  ]);
  const change = fc.record({
    at: fc.nat(conversation.byteLength),
    insert: fc.uint8Array({ maxLength: 20 }),
    skip: fc.nat(9),
  });
  await fc.assert(
    fc.property(
      fc.array(change, { maxLength: 3 }),
      fc.integer({ min: 1, max: 64 }),
      fc.nat(200_000),
      (changes, cut, at) => {
        let bytes = conversation;
        for (const { at: place, insert, skip } of changes) {
          bytes = Buffer.concat([bytes.subarray(0, place), insert, bytes.subarray(place + skip)]);
        }
        const server = new End("SERVER", [], isDealer);
        const guest = { sent: bytes } as End;
        try {
          while (guest.sent.byteLength > 0) server.receive(guest, cut);
          server.peer.deadline(at);
        } catch (error) {
          expect(error).toBeInstanceOf(ZmtpError);
          expect((error as ZmtpError).message).toMatch(/^(the peer(?:'s)?|no handshake|a SERVER talks) /);
        }
      },
    ),
    { numRuns: tries(500) },
  );
});

test("a command is given one at a time, so that a flood of them leaves the others their turn", () => {
  const server = new End("SERVER", []);
  server.receive({ sent: Buffer.concat([greeting, clientReady]) } as End, 1_000);
  server.sent = Buffer.alloc(0);
  server.peer.receive(Buffer.concat([ping, ping, ping]));
  for (let count = 1; count <= 3; count++) {
    expect(server.peer.next(0)).toBeNull();
    expect(server.sent.byteLength).toBe(count * "\x04\x05\x04PONG".length);
  }
  expect(server.peer.next(0)).toBeUndefined();
});

test("a DEALER's messages arrive up to the first one with another envelope, however the bytes are split", async () => {
  const envelopes = {
    bare: [],
    delimited: [delimiter],
    twice: [delimiter, delimiter],
    routed: [frameOf(flag.more, Buffer.from("id"))],
  };
  const form = fc.constantFrom("bare", "bare", "delimited", "delimited", "twice", "routed");
  const messages = fc.array(fc.record({ form, text: fc.string(), hasPing: fc.boolean() }), { minLength: 1 });
  await fc.assert(
    fc.property(messages, fc.integer({ min: 1, max: 80 }), (sent, cut) => {
      const frames = sent.flatMap(({ form, text, hasPing }) => [
        ...envelopes[form],
        ...(hasPing ? [ping] : []),
        frameOf(0, Buffer.from(text)),
      ]);
      const dealer = { sent: Buffer.concat([greeting, zmtpReady("DEALER"), ...frames]) } as End;
      const server = new End("SERVER", [], true);
      const receiveAll = () => {
        while (dealer.sent.byteLength > 0) server.receive(dealer, cut);
      };
      // A probe is empty and bare, and says nothing about the form of later messages.
      const decidesAt = sent.findIndex(({ form, text }) => form !== "bare" || text !== "");
      const agreed = sent[decidesAt]?.form === "delimited" ? "delimited" : "bare";
      const wrongAt = sent.findIndex(({ form }, index) => index >= decidesAt && form !== agreed);
      if (wrongAt < 0) receiveAll();
      else expect(receiveAll).toThrow(ZmtpError);
      expect(server.received).toEqual(sent.slice(0, wrongAt < 0 ? undefined : wrongAt).map(({ text }) => text));
      expect(server.sent.includes("ROUTER")).toBe(true);
      if (wrongAt !== decidesAt) expect(server.peer.needsDelimiter).toBe(agreed === "delimited");
    }),
    { numRuns: tries(200) },
  );
});

const delimiter = frameOf(flag.more, Buffer.alloc(0));
const clientReady: Buffer = Buffer.from("\x04\x1c\x05READY\x0bSocket-Type\x00\x00\x00\x06CLIENT", "latin1");

test("a server for DEALERs sends only its signature until the peer has sent something", () => {
  const server = new End("SERVER", [], true);
  expect(server.sent).toHaveLength(10);
  server.receive(new End("CLIENT", []), 1);
  expect(server.sent).toEqual(new End("SERVER", []).sent);
});
