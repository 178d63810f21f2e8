import { describe, expect, test } from "vitest";
import * as log from "../../generated/log/codec.ts";
import { WireError } from "../../runtime/wire/index.ts";
import { tries } from "../support/effort.ts";
import { RandomMessages } from "../support/random-message.ts";
import { type Codec, codecs } from "../support/schema-codecs.ts";
import { anySeed } from "../support/seed.ts";
import { seededRandom } from "../support/seeded-random.ts";

/**
 * Tests the guarantees of codecs with random messages of every family of every schema here, and with many more invalid
 * frames. `HAWSER_SEED=…` repeats a run.
 */
const seed = anySeed();

const ROUND_TRIPS = tries(200);
/** Number of frames for each version of each family. */
const BAD_FRAMES = tries(2_200);

describe.each(codecs)("$family.name $version.number", (codec) => {
  const { family, version, encode, encodeInto, byteLength, decode } = codec;
  test(`messages survive (HAWSER_SEED=${seed})`, () => {
    const messages = new RandomMessages(seededRandom(seed), version);
    for (let count = 0; count < ROUND_TRIPS; count++) {
      const message = messages.message(family.name);
      const frame = encode(message);
      expect(decode(frame)).toEqual(message);
      // Decoding also works for a frame in the middle of other bytes.
      const around = Buffer.concat([Buffer.alloc(3, 0xff), frame, Buffer.alloc(9, 0xff)]);
      expect(decode(around.subarray(3, 3 + frame.length))).toEqual(message);
    }
  });

  test(`bytes give a message or one WireError (HAWSER_SEED=${seed})`, () => {
    const random = seededRandom(seed ^ 0x5eed);
    const messages = new RandomMessages(random, version);
    let refused = 0;
    for (let count = 0; count < BAD_FRAMES; count++) {
      const frame = damaged(encode(messages.message(family.name)), messages);
      const outcome = attempt(decode, frame);
      if (outcome.error === undefined) expectStable(frame, codec);
      else {
        refused += 1;
        expectWireError(outcome.error, frame);
      }
    }
    expect(refused).toBeGreaterThan(BAD_FRAMES / 10);
  });

  test(`messages are written where the caller says, and nowhere else (HAWSER_SEED=${seed})`, () => {
    const messages = new RandomMessages(seededRandom(seed ^ 0x1470), version);
    for (let count = 0; count < tries(50); count++) {
      const message = messages.message(family.name);
      const frame = encode(message);
      expect(byteLength(message)).toBe(frame.length);
      // Test with space for the longest form, and with exactly enough space.
      for (const room of [4 * frame.length + 64, frame.length]) {
        const target = new Uint8Array(7 + room).fill(0xee);
        const end = encodeInto(message, target, 7);
        expect(Buffer.compare(target.subarray(7, end), frame)).toBe(0);
        expect(target.subarray(0, 7)).toEqual(new Uint8Array(7).fill(0xee));
      }
      const tooShort = new Uint8Array(7 + frame.length - 1);
      expect(() => encodeInto(message, tooShort, 7)).toThrow(
        `frame has ${frame.length} bytes, the target has room for ${frame.length - 1}`,
      );
    }
  });

  test("a frame that ends early is refused", () => {
    const messages = new RandomMessages(seededRandom(seed + 1), version);
    for (let count = 0; count < tries(30); count++) {
      const frame = encode(messages.message(family.name));
      const end = messages.integer(0, frame.length - 1);
      expectWireError(attempt(decode, frame.subarray(0, end)).error, frame.subarray(0, end));
    }
  });
});

test("a count or length that the frame cannot hold costs no memory", () => {
  const frame = Buffer.from("01010000000000000001ffffffff00", "hex"); // A log entry that announces 4,294,967,295 records.
  const before = process.memoryUsage().arrayBuffers + process.memoryUsage().heapUsed;
  for (let count = 0; count < 1_000; count++) {
    expect(attempt(log.decodeLogMessage, frame).error).toMatchObject({
      code: "ERR_WIRE_TRUNCATED",
      path: "LogEntry.records",
    });
  }
  expect(process.memoryUsage().arrayBuffers + process.memoryUsage().heapUsed - before).toBeLessThan(64 * 1024 * 1024);
});

/** Damages a frame: truncates it, changes, removes, inserts or appends bytes, or replaces it by random bytes. */
function damaged(frame: Uint8Array, messages: RandomMessages): Uint8Array {
  const at = messages.integer(0, frame.length - 1);
  switch (messages.integer(0, 5)) {
    case 0:
      return frame.subarray(0, at);
    case 1:
      return Buffer.concat([frame.subarray(0, at), messages.bytes(messages.integer(1, 4)), frame.subarray(at)]);
    case 2:
      return Buffer.concat([
        frame.subarray(0, at),
        frame.subarray(Math.min(frame.length, at + messages.integer(1, 4))),
      ]);
    case 3:
      return Buffer.concat([frame.subarray(0, Math.min(at, 7)), messages.bytes(messages.integer(0, 40))]);
    default: {
      const copy = frame.slice();
      for (let count = messages.integer(1, 3); count > 0; count--) {
        copy[messages.integer(0, frame.length - 1)] = messages.pick([0, 1, 0x7f, 0x80, 0xff, messages.integer(0, 255)]);
      }
      return copy;
    }
  }
}

function attempt(decode: (frame: Uint8Array) => unknown, frame: Uint8Array): { error?: unknown } {
  try {
    decode(frame);
    return {};
  } catch (error) {
    return { error };
  }
}

function expectWireError(error: unknown, frame: Uint8Array): void {
  if (
    error instanceof WireError &&
    error.code.startsWith("ERR_WIRE_") &&
    error.path !== "" &&
    error.offset >= 0 &&
    error.offset <= frame.length
  ) {
    return;
  }
  throw new Error(`frame ${Buffer.from(frame).toString("hex")} gave ${String(error)}`, { cause: error });
}

/** A decoded message must encode to the same message, or break a rule that only encoders check. */
function expectStable(given: Uint8Array, { reencode, decode }: Codec): void {
  let frame: Uint8Array;
  try {
    frame = reencode(given);
  } catch (error) {
    expect(error).toMatchObject({ name: "WireError", code: "ERR_WIRE_OUT_OF_RANGE" });
    return;
  }
  expect(decode(frame)).toEqual(decode(given));
}
