import { limits as memberLimits } from "../../../protocol/member/limits.ts";
import type { EngineFigures } from "../consensus.ts";
import type { StoreListener } from "../log-store.ts";
import { lmdbLimits } from "./limits.ts";
import type { Space } from "./lmdb-files.ts";

/** Monitors a store's disk space: it provides the metrics, warns, and asks for an early snapshot. */
export class SpaceWatch {
  readonly #listener: StoreListener;
  #figures: EngineFigures = {};
  #wasFillingUp = false;

  constructor(listener: StoreListener) {
    this.#listener = listener;
  }

  get figures(): EngineFigures {
    return this.#figures;
  }

  measured({ logBytes, snapshotBytes, roomBytes, unusedBytes }: Space): void {
    const storageBytes = logBytes + snapshotBytes;
    const storageQuotaBytes = storageBytes + Math.max(0, roomBytes);
    this.#figures = { storageBytes, storageQuotaBytes, unusedBytes, reserveBytes: lmdbLimits.diskReserveBytes };
    const fillsUp = storageBytes >= 0.8 * storageQuotaBytes;
    if (fillsUp && !this.#wasFillingUp)
      this.#listener.onReport({ type: "storageFillsUp", storageBytes, storageQuotaBytes });
    this.#wasFillingUp = fillsUp;
    // A snapshot is written before the log is deleted, and the state may have grown by all that the log has. So the last
    // safe moment comes long before the disk is full.
    const isLastChance = roomBytes < snapshotBytes + logBytes;
    const canFit = roomBytes + lmdbLimits.diskReserveBytes / 2 > snapshotBytes;
    // A disk needs space for only `snapshotBytes` of log, although the log of a large state grows longer where it can.
    const worthwhileBytes = Math.min(snapshotBytes / 8, memberLimits.snapshotBytes / 2);
    const isWorthwhile = logBytes >= Math.max(lmdbLimits.aheadFileBytes / 2, worthwhileBytes);
    if (isLastChance && canFit && isWorthwhile) this.#listener.onShortOfSpace();
  }
}
