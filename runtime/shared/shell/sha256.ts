import { subtle } from "node:crypto";

/** Hashes in Node's thread pool, because a mebibyte would take the event loop up to 5 ms. The bytes are copied at once. */
export async function sha256InPool(bytes: Uint8Array): Promise<Buffer> {
  return Buffer.from(await subtle.digest("SHA-256", bytes as Uint8Array<ArrayBuffer>));
}
