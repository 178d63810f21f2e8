import { expect, test } from "vitest";
import { decodeClientMessage, encodeClientMessage } from "../../../generated/protocol/codec.ts";
import { reserve, Slab } from "../../../runtime/wire/slab.ts";

const frameOf = (timestamp: number): Uint8Array => encodeClientMessage({ type: "KeepAlive", timestamp }, 2);

test("an encoded message cannot be transferred, and the others stay whole", () => {
  const [kept, given] = [frameOf(1), frameOf(2)];
  const transfer = () => structuredClone(given, { transfer: [given.buffer as ArrayBuffer] });
  expect(transfer).toThrow(expect.objectContaining({ name: "DataCloneError" }));
  expect(decodeClientMessage(kept).message).toEqual({ type: "KeepAlive", timestamp: 1 });
  expect(decodeClientMessage(frameOf(3)).message).toEqual({ type: "KeepAlive", timestamp: 3 });
});

test("a copy of an encoded message can be transferred, and a long one as it is", () => {
  const copy = frameOf(1).slice();
  structuredClone(copy, { transfer: [copy.buffer as ArrayBuffer] });
  expect(copy.length).toBe(0);
  const long = encodeClientMessage(
    { type: "Query", correlationId: "1", payload: new Uint8Array(100_000), createdAt: 1 },
    2,
  );
  structuredClone(long, { transfer: [long.buffer as ArrayBuffer] });
  expect(long.length).toBe(0);
});

test("results of one slab lie beside each other", () => {
  const slab = new Slab(100);
  const [first, second] = [slab.take(3), slab.take(5)];
  expect([first.byteOffset, first.length, second.byteOffset, second.length]).toEqual([0, 3, 3, 2]);
  expect(reserve(100_000).free).toBeGreaterThanOrEqual(100_000);
});
