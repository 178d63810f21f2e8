import { crc32 } from "node:zlib";
import { expect, test } from "vitest";
import * as wire from "../../../runtime/wire/index.ts";

test("CRC-32 is that of zlib", () => {
  expect(wire.crc32(Buffer.from("123456789"))).toBe(0xcbf43926);
  const bytes = Uint8Array.from({ length: 1_000 }, (_, index) => index * 7);
  expect(wire.crc32(bytes)).toBe(crc32(bytes));
});
