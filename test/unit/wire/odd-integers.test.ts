import { expect, test } from "vitest";
import * as wire from "../../../runtime/wire/index.ts";

/** Buffer shares no code with the runtime. */
const bytes = Buffer.from("fe0203040506f0", "hex");

test("integers of three, five, six and seven bytes", () => {
  expect([wire.readU24(bytes, 0), wire.readI24(bytes, 0)]).toEqual([bytes.readUIntBE(0, 3), bytes.readIntBE(0, 3)]);
  expect([wire.readU24Le(bytes, 4), wire.readI24Le(bytes, 4)]).toEqual([bytes.readUIntLE(4, 3), bytes.readIntLE(4, 3)]);
  expect([wire.readU40(bytes, 0), wire.readI40(bytes, 0)]).toEqual([bytes.readUIntBE(0, 5), bytes.readIntBE(0, 5)]);
  expect([wire.readU40Le(bytes, 2), wire.readI40Le(bytes, 2)]).toEqual([bytes.readUIntLE(2, 5), bytes.readIntLE(2, 5)]);
  expect([wire.readU48(bytes, 0), wire.readI48(bytes, 0)]).toEqual([bytes.readUIntBE(0, 6), bytes.readIntBE(0, 6)]);
  expect([wire.readU48Le(bytes, 1), wire.readI48Le(bytes, 1)]).toEqual([bytes.readUIntLE(1, 6), bytes.readIntLE(1, 6)]);
  expect([wire.readU56(bytes, 0), wire.readI56(bytes, 0)]).toEqual([0xfe0203040506f0n, 0xfe0203040506f0n - 2n ** 56n]);
  expect([wire.readU56Le(bytes, 0), wire.readI56Le(bytes, 0)]).toEqual([
    0xf0060504_0302fen,
    0xf0060504_0302fen - 2n ** 56n,
  ]);
});

test.each([0, 1, -1, 2 ** 39 - 1, -(2 ** 39)])("%i is read as it was written", (number) => {
  const target = wire.targetOf(new Uint8Array(8));
  wire.writeI40(target, 0, number, "X.n");
  expect(wire.readI40(target.bytes, 0)).toBe(number);
  wire.writeI40Le(target, 0, number, "X.n");
  expect(wire.readI40Le(target.bytes, 0)).toBe(number);
  wire.writeI48(target, 0, number, "X.n");
  expect(wire.readI48(target.bytes, 0)).toBe(number);
  wire.writeI48Le(target, 0, number, "X.n");
  expect(wire.readI48Le(target.bytes, 0)).toBe(number);
  wire.writeI56(target, 0, BigInt(number), "X.n");
  expect(wire.readI56(target.bytes, 0)).toBe(BigInt(number));
  wire.writeI56Le(target, 0, BigInt(number), "X.n");
  expect(wire.readI56Le(target.bytes, 0)).toBe(BigInt(number));
});
