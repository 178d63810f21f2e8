import { markAsUntransferable } from "node:worker_threads";

/** The memory that was marked last. */
let marked: ArrayBufferLike | undefined;

/**
 * Marks a buffer as untransferable, because the application receives a part of it, which it may keep and change. Other parts
 * share the buffer, so it must not move to another thread.
 * Log entries usually share their buffer with the previous entry, so a buffer is not marked twice in a row. Marking
 * every frame and every entry would take 3 % of a server's time for unbatched commands.
 */
export function untransferable(bytes: Uint8Array): Uint8Array {
  const { buffer } = bytes;
  if (buffer !== marked) {
    markAsUntransferable(buffer);
    marked = buffer;
  }
  return bytes;
}
