import { createHash } from "node:crypto";

/** The bytes do not match their digest. */
export class DamagedSnapshotError extends Error {
  override readonly name = "DamagedSnapshotError";
}

/** The holder of a snapshot cannot be reached, or does not send it. */
export class TransferError extends Error {
  override readonly name = "TransferError";
}

/** Whether a fetch has failed because of the other member, and not because of this member's disk. */
export function isHoldersFault(error: unknown): boolean {
  return error instanceof TransferError || error instanceof DamagedSnapshotError;
}

/** The digest of the snapshot that this manifest describes. */
export function digestOf(manifest: Uint8Array): string {
  return sha256(manifest).toString("hex");
}

export function sha256(bytes: Uint8Array): Buffer {
  return createHash("sha256").update(bytes).digest();
}
