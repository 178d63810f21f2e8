import { crc32 } from "node:zlib";
import { expect, test } from "vitest";
import * as wire from "../../../runtime/wire/index.ts";

test("CRC-32 is that of zlib", () => {
  expect(wire.crc32(Buffer.from("123456789"))).toBe(0xcbf43926);
  const bytes = Uint8Array.from({ length: 1_000 }, (_, index) => index * 7);
  expect(wire.crc32(bytes)).toBe(crc32(bytes));
});

test("a checksum that covers itself sees zeros in its place, and leaves the frame as it is", () => {
  // The header of an IPv4 packet, whose checksum is b861.
  const header = Buffer.from("45000073000040004011b861c0a80001c0a800c7", "hex");
  expect(wire.checksumAround(wire.internetChecksum(), 10, 2)(header)).toBe(0xb861);
  expect(wire.internetChecksum()(header)).toBe(0);
});
