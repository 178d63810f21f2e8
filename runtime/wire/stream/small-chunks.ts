/**
 * A peer chooses the size of its chunks, and the object of a chunk takes about 200 bytes of the heap. So a list of chunks whose
 * limit counts bytes can cost 200 times that limit. hawser collects bytes in a `ByteQueue`. This module is for the lists that Node
 * and other packages keep.
 */
import { newMemory } from "#wire-platform";

/** The members of Node's `Readable` that are needed here. This module also loads in browsers, so it imports no types of Node. */
interface NodeStream {
  readonly readableBuffer: ChunkList;
  readonly readableLength: number;
  readonly readableObjectMode: boolean;
  readonly readableEncoding: string | null;
  push(chunk: unknown, encoding?: string): boolean;
}

/** Node leaves `null` in the places of the first chunks after it has read them. */
type ChunkList = (Uint8Array | null)[];

/** Makes the bytes that wait in a stream of Node cost about their length. Does nothing for other sources, or a second time. */
export function joinWaitingChunks(source: object): void {
  const stream = source as NodeStream;
  if (Object.hasOwn(stream, "push") || !Array.isArray(stream.readableBuffer) || stream.readableObjectMode) return;
  // Node has no event for a chunk that waits, and a pause takes effect only after tens of thousands of them.
  stream.push = pushAndJoin;
}

/** Joins neighbours in place, if the list has many chunks for its `byteLength`. */
export function joinSmallChunks(chunks: ChunkList, byteLength: number): void {
  if (chunks.length <= spareChunks + byteLength / joinedBytesMin) return;
  let group: Uint8Array[] = [];
  let groupBytes = 0;
  for (const chunk of chunks.splice(chunks.lastIndexOf(null) + 1) as Uint8Array[]) {
    group.push(chunk);
    groupBytes += chunk.length;
    if (groupBytes < joinedBytesMin) continue;
    chunks.push(joined(group, groupBytes));
    group = [];
    groupBytes = 0;
  }
  if (group.length > 0) chunks.push(joined(group, groupBytes));
}

function pushAndJoin(this: NodeStream, chunk: unknown, encoding?: string): boolean {
  const wantsMore = (Object.getPrototypeOf(this) as NodeStream).push.call(this, chunk, encoding);
  const chunks = this.readableBuffer;
  if (chunks.length > spareChunks && this.readableEncoding === null) joinSmallChunks(chunks, this.readableLength);
  return wantsMore;
}

function joined(group: readonly Uint8Array[], byteLength: number): Uint8Array {
  if (group.length === 1) return group[0] as Uint8Array;
  const bytes = newMemory(byteLength);
  let at = 0;
  for (const chunk of group) {
    bytes.set(chunk, at);
    at += chunk.length;
  }
  return bytes;
}

/** The object of a chunk of this length adds a twentieth to it. */
const joinedBytesMin = 4_096;
/** Number of chunks that may come between two joins, so that each byte is copied only a few times. */
const spareChunks = 16;
