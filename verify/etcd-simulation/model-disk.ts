import { createHash } from "node:crypto";
import type { SnapshotFile } from "../../runtime/storage/engine/etcd/store/copy-records.ts";

/** A complete snapshot file on a disk. */
export interface ModelFile {
  readonly storeId: string;
  readonly index: number;
  readonly digest: string;
  readonly payloads: readonly string[];
}

/** One member's disk for snapshots. It outlives the member's processes. */
export class ModelDisk {
  readonly files: Map<string, ModelFile> = new Map();
  /** The digests of the files that a fault has destroyed. */
  readonly lost: Set<string> = new Set();
  /** When each file went bad, by digest. The member does not know this until it reads the whole file. */
  readonly rottenAtMs: Map<string, number> = new Map();
  /** Whether the disk takes no further file. */
  isFull = false;

  /** Writes the state after the last of these payloads. */
  write(storeId: string, payloads: readonly string[]): SnapshotFile {
    const digest = createHash("sha256")
      .update(JSON.stringify([storeId, payloads]))
      .digest("hex");
    const file = { storeId, index: payloads.length, digest, payloads };
    return this.put(file);
  }

  put(file: ModelFile): SnapshotFile {
    this.files.set(file.digest, file);
    this.rottenAtMs.delete(file.digest);
    return fileOf(file);
  }

  lose(digest: string): void {
    this.files.delete(digest);
    this.rottenAtMs.delete(digest);
    this.lost.add(digest);
  }

  /** Deletes the other files of a store. */
  keep(storeId: string, digests: readonly string[]): void {
    for (const file of this.files.values()) {
      if (file.storeId === storeId && !digests.includes(file.digest)) this.files.delete(file.digest);
    }
  }
}

export function fileOf({ index, digest }: ModelFile): SnapshotFile {
  return { index, digest, byteLength: 1 };
}
