import { createHash } from "node:crypto";
import { open } from "node:fs/promises";

export interface FileDigest {
  readonly byteLength: number;
  /** SHA-256, in hexadecimal digits. */
  readonly digest: string;
}

/** Hashes a file in the calling thread, one piece in each turn of its event loop. */
export async function hashFile(path: string): Promise<FileDigest> {
  const hash = createHash("sha256");
  const piece = Buffer.allocUnsafeSlow(PIECE_BYTES);
  const file = await open(path);
  try {
    let byteLength = 0;
    for (;;) {
      const { bytesRead } = await file.read(piece);
      if (bytesRead === 0) return { byteLength, digest: hash.digest("hex") };
      hash.update(piece.subarray(0, bytesRead));
      byteLength += bytesRead;
    }
  } finally {
    await file.close();
  }
}

/** Without instructions for SHA, a processor takes about half a millisecond for this. */
const PIECE_BYTES = 128 * 1024;
