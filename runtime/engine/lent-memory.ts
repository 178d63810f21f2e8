import { markAsUntransferable } from "node:worker_threads";

/** The memory that was marked last. */
let marked: ArrayBufferLike | undefined;

/**
 * Marks the memory of bytes of which the application receives a part. The application may keep and change its part.
 * Other parts share the memory, so it must not be transferred to another thread: Node 20 then copies it, later versions
 * refuse.
 *
 * Entries of the log usually share their memory with the entry before, so memory is not marked twice in a row. Marking
 * every frame and every entry would take 3 % of a server's time for lone commands.
 */
export function lent(bytes: Uint8Array): Uint8Array {
  const { buffer } = bytes;
  if (buffer !== marked) {
    markAsUntransferable(buffer);
    marked = buffer;
  }
  return bytes;
}
