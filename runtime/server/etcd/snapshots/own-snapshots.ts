import type { MemberSnapshots } from "../member/member-events.ts";
import type { CheckedSnapshotOptions } from "../options.ts";
import type { SnapshotCopy, SnapshotFile } from "../store/copy-records.ts";
import { fetchSnapshot, SnapshotExchange } from "./snapshot-exchange.ts";
import { SnapshotFiles } from "./snapshot-files.ts";

/** The snapshots in a member's directory, and their exchange with the other members. */
export class OwnSnapshots {
  readonly #options: CheckedSnapshotOptions;
  readonly #files: SnapshotFiles;
  readonly #exchange: SnapshotExchange;
  #bytesMax = 0;

  private constructor(options: CheckedSnapshotOptions, files: SnapshotFiles, exchange: SnapshotExchange) {
    this.#options = options;
    this.#files = files;
    this.#exchange = exchange;
  }

  /**
   * Opens the directory, and listens for the other members.
   *
   * Errors: `EngineError` with `ERR_DATA_DIRECTORY_IN_USE` or `ERR_DATA_DIRECTORY_UNUSABLE`; `InvalidArgumentError` for an
   * address at which this machine cannot listen.
   */
  static async open(options: CheckedSnapshotOptions): Promise<OwnSnapshots> {
    const files = await SnapshotFiles.open(options.directory);
    try {
      const own = new OwnSnapshots(options, files, await SnapshotExchange.listen(options, files));
      await own.#measure();
      return own;
    } catch (error) {
      await files.close();
      throw error;
    }
  }

  /** What `Member` knows about them. */
  get known(): MemberSnapshots {
    return { place: this.#exchange.place, files: this.#files.all, inEtcd: this.#options.inEtcd };
  }

  /** Greatest length of a snapshot for which the disk had room at the last one. */
  get bytesMax(): number {
    return this.#bytesMax;
  }

  async write(storeId: string, index: number, chunks: AsyncIterable<Uint8Array>): Promise<SnapshotFile> {
    const file = await this.#files.write(storeId, index, chunks);
    await this.#measure();
    return file;
  }

  chunks(file: SnapshotFile): AsyncIterable<Uint8Array> {
    return this.#files.chunks(file);
  }

  /** Whether a file is as it was written. Deletes it if not. */
  async check(file: SnapshotFile): Promise<boolean> {
    if (await this.#files.isWhole(file)) return true;
    await this.#files.remove(file.digest);
    return false;
  }

  /** Copies another member's snapshot. `begun` is called when its first bytes arrive. */
  fetch(copy: SnapshotCopy, signal: AbortSignal, begun: () => void): Promise<SnapshotFile> {
    return fetchSnapshot(copy, this.#files, signal, begun);
  }

  keep(storeId: string, digests: readonly string[]): Promise<void> {
    return this.#files.keep(storeId, digests);
  }

  async close(): Promise<void> {
    await this.#exchange.close();
    await this.#files.close();
  }

  async #measure(): Promise<void> {
    this.#bytesMax = await this.#files.bytesMax();
  }
}
