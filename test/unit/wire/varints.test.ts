import { expect, test } from "vitest";
import * as wire from "../../../runtime/wire/index.ts";

test.each([
  [0, "00"],
  [127, "7f"],
  [128, "8001"],
  [16_384, "808001"],
  [2 ** 28 - 1, "ffffff7f"],
  [2 ** 28, "8080808001"],
  [2 ** 32 - 1, "ffffffff0f"],
])("%i has seven bits in each byte", (number, hex) => {
  const target = new Uint8Array(10);
  const end = wire.writeV32(wire.targetOf(target), 0, number, "X.n");
  expect(Buffer.from(target.subarray(0, end)).toString("hex")).toBe(hex);
  expect([wire.readV32(target, 0, end, "X.n"), wire.afterV(target, 0)]).toEqual([number, end]);
  expect(wire.readV64(target, 0, end, "X.n")).toBe(BigInt(number));
  expect(wire.hasV(target.subarray(0, end - 1), 0, 5)).toBe(false);
});

test.each([0, -1, 1, 2 ** 31 - 1, -(2 ** 31)])("%i has its sign in the lowest bit", (number) => {
  const target = new Uint8Array(10);
  const end = wire.writeZ32(wire.targetOf(target), 0, number, "X.n");
  expect(wire.readZ32(target, 0, end, "X.n")).toBe(number);
  const longEnd = wire.writeZ64(wire.targetOf(target), 0, BigInt(number) * 2n ** 32n, "X.n");
  expect(wire.readZ64(target, 0, longEnd, "X.n")).toBe(BigInt(number) * 2n ** 32n);
});

test("numbers may be longer than they need, but not without end", () => {
  expect(wire.readV32(Uint8Array.of(0x81, 0x00), 0, 2, "X.n")).toBe(1);
  const refusals: readonly [string, string][] = [
    ["ffffffff1f", "X.n is 8589934591, the largest is 4294967295"],
    ["808080808000", "X.n is 0, the largest is 4294967295"],
    ["8080", "X.n needs 3 bytes, 2 are left"],
  ];
  for (const [hex, message] of refusals) {
    const bytes = Buffer.from(hex, "hex");
    expect(() => wire.readV32(bytes, 0, bytes.length, "X.n")).toThrow(expect.objectContaining({ message }));
  }
});

test.each([0, 127, 128, 16_383, 16_384, 2 ** 21])(
  "a length of %i stands before bytes that are there already",
  (size) => {
    const target = new Uint8Array(size + 8).fill(7);
    const end = wire.setLengthV32(wire.targetOf(target), 0, 1 + size, 0);
    expect(wire.readV32(target, 0, end, "X.n")).toBe(size);
    expect(end - wire.afterV(target, 0)).toBe(size);
    expect(target.subarray(wire.afterV(target, 0), end).every((byte) => byte === 7)).toBe(true);
  },
);
