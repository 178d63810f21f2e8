import { Readable } from "node:stream";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { ByteQueue } from "../../runtime/wire/stream/byte-queue.ts";
import { joinWaitingChunks } from "../../runtime/wire/stream/small-chunks.ts";

const run = fc.record({
  length: fc.oneof(fc.integer({ min: 1, max: 3 }), fc.integer({ min: 1, max: 6_000 })),
  count: fc.nat(100),
  /** The bytes that are taken after this run. */
  takenBytes: fc.nat(5_000),
});
const runs = fc.array(run, { maxLength: 8 });

test("a stream gives the same bytes when its waiting chunks are joined, and holds few chunks", async () => {
  const property = fc.property(runs, (all) => {
    const stream = new Readable({ read() {} });
    joinWaitingChunks(stream);
    const sent: Buffer[] = [];
    const taken: Buffer[] = [];
    for (const { length, count, takenBytes } of all) {
      for (let left = count; left > 0; left--) {
        sent.push(Buffer.alloc(length, sent.length));
        stream.push(sent.at(-1));
      }
      const waiting = (Reflect.get(stream, "readableBuffer") as unknown[]).filter((chunk) => chunk !== null);
      if (count > 0) expect(waiting.length).toBeLessThanOrEqual(17 + stream.readableLength / 4_096);
      taken.push(stream.read(takenBytes) ?? Buffer.alloc(0));
    }
    taken.push(stream.read(stream.readableLength) ?? Buffer.alloc(0));
    expect(Buffer.concat(taken).equals(Buffer.concat(sent))).toBe(true);
  });
  await fc.assert(property);
});

test("collected pieces keep their bytes, and take at most twice their length", async () => {
  const property = fc.property(runs, (all) => {
    const queue = new ByteQueue();
    const memory = Buffer.alloc(65_536);
    const sent: Buffer[] = [];
    for (const { length, count } of all) {
      for (let left = count; left > 0; left--) {
        queue.collect(memory.fill(sent.length, 0, length).subarray(0, length));
        sent.push(Buffer.alloc(length, sent.length));
      }
    }
    expect(Buffer.concat(sent).equals(queue.view())).toBe(true);
    expect(queue.view().buffer.byteLength).toBeLessThanOrEqual(2 * queue.length);
  });
  await fc.assert(property);
});
