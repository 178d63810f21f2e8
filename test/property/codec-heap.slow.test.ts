import { expect, test } from "vitest";
import { Child } from "../support/child-process.ts";

interface Held {
  readonly heapUsed: number;
  readonly external: number;
  readonly arrayBuffers: number;
  /** Objects with a prototype: messages, lists, payloads, errors, functions. */
  readonly objects: number;
}

interface Figures {
  readonly decoded: number;
  readonly refused: number;
  readonly before: Held;
  readonly after: Held;
}

/** Four bytes for each frame, which is less than the smallest message. The engine's own memory for code varies. */
const HEAP_BYTES_MAX = 1_000_000;
/** The memory that results share, of which one piece is always in use. */
const SLAB_BYTES = 64 * 1024;

test("250,000 decoded and refused frames leave nothing behind", async () => {
  const child = new Child("property/codec-heap.child.ts", []);
  const figures: Figures = JSON.parse(await child.said("{"));
  expect(await child.ended()).toEqual({ code: 0, signal: null });
  const { before, after } = figures;

  expect(figures.decoded + figures.refused).toBe(250_000);
  expect(Math.min(figures.decoded, figures.refused)).toBeGreaterThan(50_000);
  // Only the figures themselves are new objects.
  expect(after.objects - before.objects).toBeLessThan(10);
  expect(after.heapUsed - before.heapUsed).toBeLessThan(HEAP_BYTES_MAX);
  expect(after.arrayBuffers - before.arrayBuffers).toBeLessThanOrEqual(SLAB_BYTES);
  expect(after.external - before.external).toBeLessThanOrEqual(SLAB_BYTES);
});

test("texts that were read or written are in no memory afterwards", async () => {
  const child = new Child("property/codec-secrets.child.ts", []);
  expect(JSON.parse(await child.said("["))).toEqual([]);
  expect(await child.ended()).toEqual({ code: 0, signal: null });
});
