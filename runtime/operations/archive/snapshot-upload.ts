import { readSnapshotChunk } from "../../storage/engine/log-reading.ts";
import type { Archive } from "./archive.ts";
import { type Point, partPath, type SnapshotFile } from "./names.ts";
import { PART_BYTES, type StoredParts } from "./shipper-core.ts";

/** Yields the bytes of a backup, and shows each chunk of its snapshot to `see`. */
export type BackupSource = (see: (chunk: Uint8Array) => void) => AsyncIterable<Uint8Array>;

/** Uploads a snapshot without its marker. */
export async function uploadParts(
  archive: Pick<Archive, "write">,
  { chain, attempt }: Pick<SnapshotFile, "chain" | "attempt">,
  source: BackupSource,
): Promise<StoredParts> {
  let point: Point | undefined;
  let [partCount, byteLength] = [0, 0];
  const bytes = source((chunk) => {
    point ??= pointOf(chunk);
  });
  for await (const part of inParts(bytes)) {
    partCount += 1;
    byteLength += part.length;
    await archive.write(partPath({ chain, attempt }, partCount), { type: "BackupPart", bytes: part });
  }
  return { snapshot: { ...(point as Point), chain, attempt, partCount }, byteLength };
}

/** The point of a snapshot, from its first chunk. */
function pointOf(chunk: Uint8Array): Point {
  const [start, service] = readSnapshotChunk(chunk, 0).records;
  if (start?.type !== "Start" || service?.type !== "Service") throw new Error("the snapshot is in format 1");
  return { index: start.appliedIndex, epoch: service.epochs?.at(-1)?.epoch ?? 0, atUnixMs: service.newestAt };
}

async function* inParts(pieces: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
  let [waiting, bytes]: [Uint8Array[], number] = [[], 0];
  for await (const piece of pieces) {
    if (bytes + piece.length > PART_BYTES) {
      yield Buffer.concat(waiting);
      [waiting, bytes] = [[], 0];
    }
    waiting.push(piece);
    bytes += piece.length;
  }
  yield Buffer.concat(waiting);
}
