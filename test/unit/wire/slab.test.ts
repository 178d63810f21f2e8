import * as fc from "fast-check";
import { expect, test } from "vitest";
import {
  byteLengthOfClientMessage,
  decodeClientMessage,
  encodeClientMessage,
  encodeClientMessageInto,
} from "../../../generated/protocol/codec.ts";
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
  const slab = new Slab(new Uint8Array(100), "result");
  const [first, second] = [slab.take(3), slab.take(5)];
  expect([first.byteOffset, first.length, second.byteOffset, second.length]).toEqual([0, 3, 3, 2]);
  expect(reserve(100_000).bytes.length).toBeGreaterThanOrEqual(100_000);
});

test("a getter may encode other messages, in any way and of any size, while its own message is written", async () => {
  const sizes = fc.oneof(fc.nat(300), fc.integer({ min: 20_000, max: 70_000 }));
  const ways = fc.constantFrom("encode", "into", "tight", "length", "refused");
  await fc.assert(
    fc.property(fc.array(fc.tuple(ways, sizes), { minLength: 1, maxLength: 4 }), (levels) => {
      const results: [Uint8Array, object][] = [];
      const encodeLevel = (depth: number): void => {
        const [way, size] = levels[depth] ?? [];
        if (size === undefined) return;
        const payload = new Uint8Array(size).fill(depth + 1);
        const plain = { type: "Query", correlationId: "c".repeat(50), payload, createdAt: depth } as const;
        const message = {
          ...plain,
          get payload() {
            encodeLevel(depth + 1);
            return payload;
          },
        };
        const length = byteLengthOfClientMessage(plain, 1);
        if (way === "encode") {
          results.push([encodeClientMessage(message, 1), plain]);
        } else if (way === "length") {
          expect(byteLengthOfClientMessage(message, 1)).toBe(length);
        } else if (way === "refused") {
          const wrong = Object.create(message, { createdAt: { value: 0.5 } });
          expect(() => encodeClientMessage(wrong, 1)).toThrow(expect.objectContaining({ offset: length - 8 }));
        } else {
          // A tight target has room for the frame, but not for its upper bound.
          const target = new Uint8Array(3 + length + (way === "tight" ? 0 : 200));
          expect(encodeClientMessageInto(message, 1, target, 3)).toBe(3 + length);
          results.push([target.subarray(3, 3 + length), plain]);
        }
      };
      encodeLevel(0);
      for (const [frame, plain] of results)
        expect(Buffer.compare(frame, encodeClientMessage(plain as never, 1))).toBe(0);
    }),
  );
});

test("an encoder reads the type of its message once", () => {
  let reads = 0;
  const message = {
    get type() {
      reads++;
      return "KeepAlive" as const;
    },
    timestamp: 1,
  };
  encodeClientMessage(message, 2);
  encodeClientMessageInto(message, 2, new Uint8Array(100), 0);
  byteLengthOfClientMessage(message, 2);
  expect(reads).toBe(3);
});
