import { messageOf } from "../../../../protocol/shared/errors.ts";
import { type CheckpointRef, findDamage, REFETCH_ADVICE } from "../../../state/files/checkpoint-files.ts";
import { hasBinding } from "../../../state/files/rocks-binding.ts";
import { withRows } from "../../../state/files/with-rows.ts";
import { type Application, EngineError, type LoadProgress, type SharedCheckpoints } from "../../consensus.ts";
import { errorCodeOf, syncDirectory, unusableDirectory } from "../../data-directory.ts";
import type { DiskEvent, EtcdEffect, MemberSnapshots } from "../core/etcd-events.ts";
import { limits } from "../limits.ts";
import type { CheckedSnapshotOptions } from "../options.ts";
import type { SnapshotCopy, SnapshotFile } from "../store/copy-records.ts";
import { isHoldersFault } from "./snapshot-errors.ts";
import { SnapshotExchange } from "./snapshot-exchange.ts";
import { type OpenSnapshot, SnapshotFiles } from "./snapshot-files.ts";
import { fetchSnapshot, probeSnapshot } from "./snapshot-requests.ts";
import { StateRepair } from "./state-repair.ts";

/** What `OwnSnapshots` needs from the engine. */
export interface SnapshotOwner {
  /** Ends transfers and checks. */
  readonly signal: AbortSignal;
  readonly stateStorage: Application["stateStorage"];
  step(event: DiskEvent | { readonly type: "broken"; readonly error: Error }): void;
  /** The snapshots of the other members that are recent enough for the remaining log. */
  otherCopies(): Promise<readonly SnapshotCopy[]>;
  /** Lets another member lead, if this one does. */
  resign(): Promise<unknown>;
  damaged(file: SnapshotFile): void;
  problem(problem: string): void;
  progress(progress: LoadProgress): void;
}

/**
 * Manages the snapshots in a member's directory, and their exchange with the other members. It checks the promised file
 * and the free space regularly, so a member learns of a lost file while it can still write a new one.
 */
export class OwnSnapshots implements SharedCheckpoints {
  readonly repair: StateRepair;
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
    this.repair = new StateRepair(files.stateDirectory);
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
      const exchange = await SnapshotExchange.listen(options, files, {
        confirm: (digest, file) => own.#confirm(digest, file),
        readFailed: (digest, error) => own.readFailed(digest, error),
      });
      const own: OwnSnapshots = new OwnSnapshots(options, owner, files, exchange);
      const { formerDamage, notePath } = own.repair;
      if (formerDamage !== undefined)
        owner.problem(
          `this member fetches its state again, unless it has the only copy, because ${notePath} says: ${formerDamage}`,
        );
      await own.#measure();
      return own;
    } catch (error) {
      await files.close();
      throw error;
    }
  }

  /** What `EtcdCore` needs to know about the snapshots. */
  get known(): MemberSnapshots {
    const { all } = this.#files;
    const lastResorts = all.filter(
      ({ digest }) => this.#files.checkpointOf(digest) !== undefined && !this.#mayLoadCheckpoints,
    );
    const files = all.filter((file) => !lastResorts.includes(file));
    return {
      place: this.#exchange.place,
      files,
      lastResorts,
      source: () => this.repair.source,
      inEtcd: this.#options.inEtcd,
    };
  }

  get checkpoint(): CheckpointRef | undefined {
    return this.#files.checkpointOf(this.#files.promised?.digest ?? "");
  }

  /** The largest snapshot for which the disk had space at the last check. */
  get bytesMax(): number {
    return this.#bytesMax;
  }

  async write(
    storeId: string,
    index: number,
    chunks: AsyncIterable<Uint8Array>,
    facts: Omit<DiskEvent & { readonly type: "snapshotWritten" }, "type" | "file">,
  ): Promise<SnapshotFile> {
    try {
      const file = await this.#files.write(storeId, index, chunks);
      // The member must know the file before anything is awaited. Otherwise its next `keepFiles` could delete the file.
      this.#owner.step({ type: "snapshotWritten", file, ...facts });
      return file;
    } finally {
      await this.#measure();
    }
  }

  /** The chunks of a snapshot, with all rows. */
  chunks(file: SnapshotFile): AsyncIterable<Uint8Array> {
    return withRows(this.#files.chunks(file), this.#files.stateDirectory);
  }

  /** Checks and opens a file for the member's `restore`. On failure it tells the member why, and returns `undefined`. */
  async openChecked(file: SnapshotFile): Promise<OpenSnapshot | undefined> {
    const { directory } = this.#options;
    try {
      const opened = await this.#files.openChecked(file.digest, (doneBytes) => {
        this.#owner.signal.throwIfAborted();
        this.#advance("checking", doneBytes, file.byteLength);
      });
      if (opened !== undefined && (await this.#hasCheckpoint(file, opened))) {
        this.#furthest = { fetching: 0, checking: 0 };
        return opened;
      }
      const failure = `the snapshot of entry ${file.index} in ${directory} is damaged or gone; check the disk`;
      this.#owner.step({ type: "readFailed", failure, isOwnDisk: false });
    } catch (error) {
      // Other errors, such as a lack of descriptors or of rights, would hit a fetched file too.
      if (errorCodeOf(error) === "EIO") this.#owner.step({ type: "fileUnreadable", file });
      this.#owner.step({ type: "readFailed", failure: unreadable(directory, file, error), isOwnDisk: true });
    }
    return undefined;
  }

  /** Copies another member's snapshot, and tells the member the outcome. */
  async fetch({ holder, copy, promised = "" }: EtcdEffect & { readonly type: "fetch" }): Promise<void> {
    const owner = this.#owner;
    try {
      await this.#files.freeSpace(promised);
      const file = await fetchSnapshot(copy, this.#files, owner.signal, {
        progressed: (doneBytes, totalBytes) => {
          if (this.#advance("fetching", doneBytes, totalBytes)) owner.step({ type: "fetching" });
        },
        onCheckpoint: owner.stateStorage === "disk" ? () => this.repair.fetchesFrom(holder) : undefined,
      });
      await this.#files.dropRefused(promised, file);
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

  async keep(storeId: string, digests: readonly string[]): Promise<void> {
    await this.#files.keep(storeId, digests);
    if (this.repair.formerDamage === undefined) return;
    await syncDirectory(this.#options.directory);
    this.repair.replaced();
  }

  /** Notes an error while the rows of a snapshot were read, here or for a member in memory. */
  readFailed(digest: string, error: unknown): void {
    const isFault = error instanceof EngineError && error.code === "ERR_STORE_FAILED";
    if (isFault && this.#files.checkpointOf(digest) !== undefined)
      this.#foundDamage(messageOf(error.cause ?? error), "read");
  }

  dropCheckpoint(name: string): Promise<void> {
    return this.#files.dropCheckpoint(name);
  }

  damaged(problem: string, foundBy: "check" | "read"): void {
    try {
      this.repair.found(problem, foundBy);
    } catch (error) {
      const advice = "start this member with an empty directory, and it fetches the state";
      this.#owner.problem(`${this.repair.notePath} cannot be written (${messageOf(error)}): ${advice}`);
    }
  }

  deleteFrom(storeId: string, index: number): Promise<void> {
    return this.#files.deleteFrom(storeId, index);
  }

  async close(): Promise<void> {
    clearInterval(this.#timer);
    await this.#exchange.close();
    await this.#files.close();
  }

  get #mayLoadCheckpoints(): boolean {
    return this.repair.formerDamage === undefined && (this.#owner.stateStorage !== "memory" || hasBinding());
  }

  /** Whether the checkpoint that a snapshot may name is complete. Otherwise this closes the snapshot, but deletes nothing. */
  async #hasCheckpoint(file: SnapshotFile, opened: OpenSnapshot): Promise<boolean> {
    const damage = await this.#damageOf(file.digest).catch(async (error: unknown) => {
      await opened.close();
      throw error;
    });
    if (damage === undefined) return true;
    await opened.close();
    this.#owner.problem(`${damage}, so this member fetches its state again`);
    this.#owner.step({ type: "fileLost", digest: file.digest });
    return false;
  }

  async #confirm(digest: string, file?: string): Promise<boolean> {
    const damage = await this.#damageOf(digest, file);
    // A checkpoint that this member has deleted during the check is not damaged.
    if (!this.#files.has(digest)) return false;
    if (damage !== undefined) this.#foundDamage(damage, "check");
    return this.repair.damage === undefined;
  }

  async #damageOf(digest: string, file?: string): Promise<string | undefined> {
    const checkpoint = this.#files.checkpointOf(digest);
    return checkpoint && findDamage(this.#files.stateDirectory, checkpoint, file);
  }

  #foundDamage(problem: string, foundBy: "check" | "read"): void {
    if (this.repair.damage !== undefined) return;
    this.#owner.problem(problem);
    this.damaged(problem, foundBy);
  }

  /** A member with a damaged state goes on until another one can replace that state. Rejects if none can. */
  async #stopForRepair(damage: string): Promise<void> {
    const owner = this.#owner;
    await Promise.any((await owner.otherCopies()).map((copy) => probeSnapshot(copy, false, owner.signal)));
    // Otherwise the service would wait for the election timeout.
    await owner.resign();
    owner.step({ type: "broken", error: new EngineError("ERR_STORE_FAILED", `${damage}. ${REFETCH_ADVICE}`) });
  }

  /** Reports progress, and returns whether there was any. */
  #advance(step: "fetching" | "checking", doneBytes: number, totalBytes: number | undefined): boolean {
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
    if (this.repair.damage !== undefined) await this.#stopForRepair(this.repair.damage).catch(() => {});
    if (!this.#owner.signal.aborted) await this.#files.dropReturned();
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
