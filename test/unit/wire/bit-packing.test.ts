import { describe, expect, test } from "vitest";
import * as wire from "../../../runtime/wire/index.ts";

/** "node-1" after one set bit, from the description of the wire format. */
const present = Buffer.from("80033737b232969880", "hex");

test("what follows a bit is shifted by one", () => {
  const end = present.length;
  const length = wire.readU16(wire.unpack(present, 0, 1, 2, end, "X.s"), 0);
  expect(length).toBe(6);
  expect(wire.readPackedU16(present, 0, 1, end, "X.s")).toBe(6);
  expect(wire.readPackedString(present, 2, 1, length, end, "X.s", 0)).toBe("node-1");
});

test("writing gives the same bytes", () => {
  const bytes = new Uint8Array(9).fill(0xff);
  const target = wire.targetOf(bytes);
  wire.setU16(target, 0, 6);
  bytes.set(Buffer.from("node-1"), 2);
  wire.moveBehindBits(target, 0, 8, 0x80, 1);
  expect(Buffer.from(bytes)).toEqual(present);
});

test("what follows eight bits is whole", () => {
  const bytes = Uint8Array.of(0b10110010, 0x41, 0x42);
  expect(wire.readPackedString(bytes, 1, 0, 2, 3, "X.s", 1)).toBe("AB");
  expect(wire.readPackedBytes(bytes, 1, 0, 2, 3, "X.b", 1).buffer).toBe(bytes.buffer);
  expect(wire.readPacked(bytes, 1, 0, 2, 3, "X.n", wire.readU16)).toBe(0x4142);
  expect(wire.readPackedU16(bytes, 1, 0, 3, "X.n")).toBe(0x4142);
});

describe("refusals", () => {
  test.each([1, 2, 3, 8])("the first %i bytes are not all", (end) => {
    const read = () => {
      const length = wire.readU16(wire.unpack(present, 0, 1, 2, end, "X.s"), 0);
      return wire.readPackedString(present, 2, 1, length, end, "X.s", 0);
    };
    const error = expect.objectContaining({ code: "ERR_WIRE_TRUNCATED", path: "X.s", offset: 0 });
    expect(read).toThrow(error);
    if (end < 3) expect(() => wire.readPackedU16(present, 0, 1, end, "X.s")).toThrow(error);
  });

  test("a number that is refused names its own place", () => {
    const bytes = new Uint8Array(12).fill(0x7f);
    expect(() => wire.readPacked(bytes, 3, 1, 8, 12, "X.n", wire.readI53)).toThrow(
      expect.objectContaining({ code: "ERR_WIRE_OUT_OF_RANGE", path: "X.n", offset: 3 }),
    );
  });
});
