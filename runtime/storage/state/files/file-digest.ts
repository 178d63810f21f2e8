/**
 * Keeps the hashing of long files off the event loop. A mebibyte takes up to 5 ms, and each checkpoint hashes all that
 * compaction has rewritten. Node's only asynchronous hash needs the whole file in memory and copies it on the event loop,
 * so a thread does the work. Each file gets a new one, which leaves nothing to share, restart or close.
 */
import { stat } from "node:fs/promises";
import { Worker } from "node:worker_threads";
import { threadProgram } from "./generated/thread.ts";
import { type FileDigest, hashFile } from "./hash-file.ts";

/** Rejects with the errors of `node:fs`. When it settles, its thread has ended. */
export async function digestOfFile(path: string): Promise<FileDigest> {
  const { size } = await stat(path);
  if (size < THREAD_BYTES_MIN) return hashFile(path);
  // Threads may be forbidden, or lack memory or descriptors. If the file is the cause, the second attempt meets its error too.
  return hashInThread(path).catch(() => hashFile(path));
}

function hashInThread(path: string): Promise<FileDigest> {
  return new Promise((resolve, reject) => {
    // The thread must not load the program's preloaded modules, or add listeners to its standard output.
    const isolation = { execArgv: [], env: {}, stdout: true, stderr: true };
    const worker = new Worker(threadProgram, { eval: true, workerData: path, ...isolation });
    let digest: FileDigest | undefined;
    let cause: unknown;
    worker.on("message", (message: FileDigest) => {
      digest = message;
    });
    worker.on("error", (error) => {
      cause = error;
    });
    worker.on("exit", () => {
      if (digest === undefined) reject(new Error(`the thread has not hashed ${path}`, { cause }));
      else resolve(digest);
    });
  });
}

/** Starting a thread takes the event loop about as long as hashing this many bytes. */
const THREAD_BYTES_MIN = 2 ** 20;
