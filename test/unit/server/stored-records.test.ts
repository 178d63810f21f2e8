import { crc32 } from "node:zlib";
import { expect, test } from "vitest";
import { encodeStoreMessage } from "../../../generated/log/codec.ts";
import { decodeEntry, decodeLeader, encodeEntry } from "../../../runtime/storage/engine/stored-records.ts";

test("a resignation is read whichever version of Node has written it", () => {
  const read = (checksum: number, memberId?: string) =>
    decodeLeader(encodeStoreMessage({ type: "StoredLeader", memberId, claim: 7, checksum }, 1));
  for (const checksum of [0, crc32(Uint8Array.of(0, 0, 0, 0, 0, 0, 0, 7))])
    expect(read(checksum)).toEqual({ memberId: undefined, claim: 7 });
  expect(() => read(1)).toThrow("checksum");
  expect(() => read(0, "a")).toThrow("checksum");
});

test("the checksum of an empty entry does not depend on its memory", () => {
  for (const payload of [new Uint8Array(new ArrayBuffer(0)), new Uint8Array(100).subarray(100)]) {
    const record = encodeEntry({ index: 1, term: 2, payload });
    expect(decodeEntry(record, 1).term).toBe(2);
    expect(() => decodeEntry(record, 2)).toThrow("checksum");
  }
});
