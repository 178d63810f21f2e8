import type { LoadProgress } from "../../consensus.ts";
import { unusableDirectory } from "../../data-directory.ts";
import type { DiskEvent, EtcdEffect, MemberSnapshots } from "../core/etcd-events.ts";
import { limits } from "../limits.ts";
import type { CheckedSnapshotOptions } from "../options.ts";
import type { SnapshotFile } from "../store/copy-records.ts";
import { fetchSnapshot, probeSnapshot, SnapshotExchange } from "./snapshot-exchange.ts";
import { isHoldersFault, type OpenSnapshot, SnapshotFiles } from "./snapshot-files.ts";

/** What `OwnSnapshots` needs from the engine. */
export interface SnapshotOwner {
  /** Ends transfers and checks. */
  readonly signal: AbortSignal;
  step(event: DiskEvent): void;
  damaged(file: SnapshotFile): void;
  problem(problem: string): void;
  progress(progress: LoadProgress): void;
}

/**
 * Manages the snapshots in a member's directory, and their exchange with the other members. It checks the promised file
 * and the free space regularly, so a member learns of a lost file while it can still write a new one.
 */
export class OwnSnapshots {
  readonly #options: CheckedSnapshotOptions;
  readonly #owner: SnapshotOwner;
  readonly #files: SnapshotFiles;
  readonly #exchange: SnapshotExchange;
  readonly #timer: NodeJS.Timeout = setInterval(() => void this.#inspect(), limits.etcdCutIntervalMs).unref();
  #isInspecting = false;
  #bytesMax = 0;
  /** The furthest that any attempt to fetch or check a snapshot has got. Only going beyond this counts as progress. */
  #furthest = { fetching: 0, checking: 0 };

  private constructor(
    options: CheckedSnapshotOptions,
    owner: SnapshotOwner,
    files: SnapshotFiles,
    exchange: SnapshotExchange,
  ) {
    this.#options = options;
    this.#owner = owner;
    this.#files = files;
    this.#exchange = exchange;
  }

  /**
   * Opens the directory, and listens for the other members.
   *
   * Errors: `EngineError` with `ERR_DATA_DIRECTORY_IN_USE` or `ERR_DATA_DIRECTORY_UNUSABLE`; `InvalidArgumentError` for an
   * address at which this machine cannot listen.
   */
  static async open(options: CheckedSnapshotOptions, owner: SnapshotOwner): Promise<OwnSnapshots> {
    let reported = "";
    const files = await SnapshotFiles.open(options.directory, {
      lost: (digest, damaged) => {
        if (damaged !== undefined) owner.damaged(damaged);
        owner.step({ type: "fileLost", digest });
      },
      unreadable: (file, error) => {
        const problem = unreadable(options.directory, file, error);
        if (problem !== reported) owner.problem(problem);
        reported = problem;
      },
    });
    try {
      const own = new OwnSnapshots(options, owner, files, await SnapshotExchange.listen(options, files));
      await own.#measure();
      return own;
    } catch (error) {
      await files.close();
      throw error;
    }
  }

  /** What `EtcdCore` needs to know about the snapshots. */
  get known(): MemberSnapshots {
    return { place: this.#exchange.place, files: this.#files.all, inEtcd: this.#options.inEtcd };
  }

  /** The largest snapshot for which the disk had space at the last check. */
  get bytesMax(): number {
    return this.#bytesMax;
  }

  async write(
    storeId: string,
    index: number,
    chunks: AsyncIterable<Uint8Array>,
    needsEntry: boolean,
  ): Promise<SnapshotFile> {
    try {
      const file = await this.#files.write(storeId, index, chunks);
      // The member must know the file before anything is awaited. Otherwise its next `keepFiles` could delete the file.
      this.#owner.step({ type: "snapshotWritten", file, needsEntry });
      return file;
    } finally {
      await this.#measure();
    }
  }

  chunks(file: SnapshotFile): AsyncIterable<Uint8Array> {
    return this.#files.chunks(file);
  }

  /** Checks and opens a file for the member's `restore`. On failure it tells the member why, and returns `undefined`. */
  async openChecked(file: SnapshotFile): Promise<OpenSnapshot | undefined> {
    const { directory } = this.#options;
    try {
      const opened = await this.#files.openChecked(file.digest, (doneBytes) => {
        this.#owner.signal.throwIfAborted();
        this.#advance("checking", doneBytes, file);
      });
      if (opened !== undefined) {
        this.#furthest = { fetching: 0, checking: 0 };
        return opened;
      }
      const failure = `the snapshot of entry ${file.index} in ${directory} is damaged or gone; check the disk`;
      this.#owner.step({ type: "readFailed", failure, isOwnDisk: false });
    } catch (error) {
      this.#owner.step({ type: "readFailed", failure: unreadable(directory, file, error), isOwnDisk: true });
    }
    return undefined;
  }

  /** Copies another member's snapshot, and tells the member the outcome. */
  async fetch({ copy, promised = "" }: EtcdEffect & { readonly type: "fetch" }): Promise<void> {
    const owner = this.#owner;
    try {
      await this.#files.freeSpace(promised);
      const file = await fetchSnapshot(copy, this.#files, owner.signal, (doneBytes) => {
        if (this.#advance("fetching", doneBytes, copy)) owner.step({ type: "fetching" });
      });
      owner.step({ type: "fetched", file });
    } catch (error) {
      const isOwnDisk = !isHoldersFault(error);
      const failure = messageOf(isOwnDisk ? unusableDirectory(this.#options.directory, error) : error);
      owner.step({ type: "fetchFailed", failure, isOwnDisk });
    }
  }

  /** Asks a holder for its snapshot, and tells the member the outcome. */
  async probe({ probeId, copy, isThorough }: EtcdEffect & { readonly type: "probe" }): Promise<void> {
    const failure = await probeSnapshot(copy, isThorough, this.#owner.signal).then(() => undefined, messageOf);
    this.#owner.step({ type: "probed", probeId, failure });
  }

  keep(storeId: string, digests: readonly string[]): Promise<void> {
    return this.#files.keep(storeId, digests);
  }

  deleteFrom(storeId: string, index: number): Promise<void> {
    return this.#files.deleteFrom(storeId, index);
  }

  async close(): Promise<void> {
    clearInterval(this.#timer);
    await this.#exchange.close();
    await this.#files.close();
  }

  /** Reports progress, and returns whether there was any. */
  #advance(step: "fetching" | "checking", doneBytes: number, { byteLength: totalBytes }: SnapshotFile): boolean {
    if (doneBytes <= this.#furthest[step]) return false;
    this.#furthest[step] = doneBytes;
    this.#owner.progress({ step, doneBytes, totalBytes });
    return true;
  }

  async #inspect(): Promise<void> {
    if (this.#isInspecting) return;
    this.#isInspecting = true;
    const { promised } = this.#files;
    const goesOn = () => this.#owner.signal.throwIfAborted();
    // The observer of the files reports what the check finds, and why it fails.
    if (promised !== undefined) await this.#files.check(promised.digest, false, goesOn).catch(() => {});
    await this.#measure();
    this.#isInspecting = false;
  }

  async #measure(): Promise<void> {
    // A directory that cannot be measured counts as full. The next snapshot fails with the reason.
    this.#bytesMax = await this.#files.bytesMax().catch(() => 0);
  }
}

function unreadable(directory: string, { index }: SnapshotFile, error: unknown): string {
  return `the snapshot of entry ${index} cannot be read: ${unusableDirectory(directory, error).message}`;
}

function messageOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}
