import { createGunzip } from "node:zlib";
import { CaptureError } from "./findings.ts";

/**
 * Decompresses gzip. Unlike a pipeline of streams, it yields everything before an error, and then throws CaptureError.
 */
export async function* gunzipped(chunks: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
  const gunzip = createGunzip({ chunkSize: 64 * 1024 });
  const unpacked: Uint8Array[] = [];
  let fault: Error | undefined;
  let isOver = false;
  let wake = () => {};
  gunzip.on("data", (piece: Uint8Array) => unpacked.push(piece));
  gunzip.on("error", (error) => {
    fault = error;
  });
  gunzip.on("close", () => {
    isOver = true;
    wake();
  });
  async function* step(begin: (done: () => void) => void): AsyncGenerator<Uint8Array> {
    await new Promise<void>((resolve) => {
      wake = resolve;
      if (isOver) resolve();
      else begin(resolve);
    });
    yield* unpacked.splice(0);
    if (fault !== undefined)
      throw new CaptureError(`gzip cannot decompress the rest: ${fault.message}`, { cause: fault });
  }
  try {
    for await (const chunk of chunks) {
      for (let at = 0; at < chunk.length; at += sliceBytes)
        yield* step((done) => gunzip.write(chunk.subarray(at, at + sliceBytes), done));
    }
    yield* step(() => gunzip.end());
  } finally {
    gunzip.destroy();
  }
}

/** Deflate expands a byte to at most about 1,000, so a slice gives at most 16 MiB. */
const sliceBytes = 16 * 1024;
