import { randomUUID } from "node:crypto";
import { type FileHandle, open, unlink } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { UnavailableError } from "../../storage/engine/consensus.ts";

/**
 * Yields the bytes that `fill` writes. They pass through a temporary file, so `fill` never waits for the reader, and the
 * difference between the two takes no memory. If the reader leaves, the next write rejects.
 *
 * With `bytesMax` the file is a ring of that size, and `fill` waits while the ring is full. No write may be longer.
 */
export async function* spooled(
  fill: (write: (bytes: Uint8Array) => Promise<void>) => Promise<void>,
  bytesMax: number = Number.POSITIVE_INFINITY,
): AsyncGenerator<Uint8Array, void, undefined> {
  const file = await unnamedFile();
  let written = 0;
  let read = 0;
  let isLeft = false;
  let outcome: { readonly error: unknown } | "done" | undefined;
  let wake = () => {};
  let wakeWriter = () => {};
  const write = async (bytes: Uint8Array) => {
    if (bytes.length > bytesMax) unusable(new Error(`it is limited to ${bytesMax} bytes`));
    for (let used = 0; used < bytes.length;) {
      if (isLeft) throw new UnavailableError("the reader of the backup has left");
      const position = (written + used) % bytesMax;
      const length = Math.min(bytes.length - used, bytesMax - position);
      if (written + bytes.length - read > bytesMax) {
        await new Promise<void>((resolve) => {
          wakeWriter = resolve;
        });
        continue;
      }
      const { bytesWritten } = await file.write(bytes, used, length, position).catch(unusable);
      used += bytesWritten;
    }
    written += bytes.length;
    wake();
  };
  const end = (how: NonNullable<typeof outcome>) => {
    outcome = how;
    wake();
  };
  const filled = fill(write).then(
    () => end("done"),
    (error: unknown) => end({ error }),
  );
  try {
    while (read < written || outcome !== "done") {
      if (read < written) {
        const piece = Buffer.allocUnsafeSlow(Math.min(PIECE_BYTES, written - read, bytesMax - (read % bytesMax)));
        const { bytesRead } = await file.read(piece, 0, piece.length, read % bytesMax).catch(unusable);
        if (bytesRead === 0) unusable(new Error("it has become shorter"));
        read += bytesRead;
        wakeWriter();
        yield piece.subarray(0, bytesRead);
      } else if (typeof outcome === "object") {
        throw outcome.error;
      } else {
        await new Promise<void>((resolve) => {
          wake = resolve;
        });
      }
    }
  } finally {
    isLeft = true;
    wakeWriter();
    filled.then(() => file.close()).catch(() => {});
  }
}

/** No other user can open the file, and not even a kill leaves it behind. */
async function unnamedFile(): Promise<FileHandle> {
  const path = join(tmpdir(), `hawser-backup-${randomUUID()}`);
  const file = await open(path, "wx+", 0o600).catch(unusable);
  await unlink(path).catch((error: Error) => file.close().then(() => unusable(error)));
  return file;
}

function unusable(cause: Error): never {
  const problem = `the server's temporary file in ${tmpdir()} cannot be used (${cause.message})`;
  throw new UnavailableError(`${problem}: set its TMPDIR to a directory with space for one backup`, { cause });
}

const PIECE_BYTES = 256 * 1024;
