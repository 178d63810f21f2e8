import { mkdir } from "node:fs/promises";
import { dirname, join } from "node:path";
import type { MemberState } from "../../protocol/member/member-events.ts";
import { migratorOf } from "../../protocol/replicated/migrator.ts";
import type { DiskBudget } from "../../protocol/server/disk-budget.ts";
import { messageOf } from "../../protocol/shared/errors.ts";
import { EngineError, type SnapshotRef, type StateHome, UnavailableError } from "../../storage/engine/consensus.ts";
import { prepareDataDirectory, unusableDirectory } from "../../storage/engine/data-directory.ts";
import { keepFolder } from "../../storage/engine/kept-files.ts";
import {
  type CheckpointRef,
  type FoundCheckpoint,
  findCheckpoints,
  findDamage,
  indexOfCheckpoint,
  openManifest,
  REFETCH_ADVICE,
  refuseLink,
  removeDirectory,
  storeFault,
} from "../../storage/state/files/checkpoint-files.ts";
import { lacksDescriptors } from "../../storage/state/files/rocks-store.ts";
import { checkpointOf, withRows } from "../../storage/state/files/with-rows.ts";
import { removeTemporaryStores, WorkingStore } from "../../storage/state/files/working-store.ts";
import { type StoredState, tableStorageOf } from "../../storage/state/stored-state.ts";
import { limits } from "../limits.ts";
import { restoreSnapshot, type SnapshotView, viewBeside, viewBesideOfAnyVersion } from "../snapshots/snapshot.ts";
import { DiskGauge, DiskSpace } from "./disk-space.ts";
import { FileCheck } from "./file-check.ts";
import { programId } from "./program-id.ts";
import { checkFitsHeap, type MoveProgress, StateMove } from "./state-move.ts";
import type { StorageHealth } from "./storage-handover.ts";
import { checkDescriptors, checkHardLinks, checkpointsBeforeStart } from "./system-checks.ts";

export interface StorageOptions {
  readonly home: StateHome;
  /** `undefined` means memory, but refuses a state that is on disk. */
  readonly wanted: "memory" | "disk" | undefined;
  readonly state: MemberState;
  readonly checkpointChanges: number;
  /** Stops the member. It is called in the middle of a step. */
  onFault(error: Error): void;
  onProblem(problem: string): void;
  onMove(progress: MoveProgress): void;
  requestSnapshot(): void;
}

/**
 * Keeps a service's rows and keys where the operator wants them, and moves them there at a start.
 *
 * The engine's replacement of its snapshot is the only commit. A checkpoint is durable before a snapshot names it, and is
 * deleted only after a snapshot of a later entry. So a kill at any moment, also in a conversion, leaves one whole state.
 */
export class StateStorage {
  /** Once this is set, the state may be wrong. */
  error: Error | undefined;
  readonly isOnDisk: boolean;
  readonly space: DiskSpace;
  readonly #options: StorageOptions;
  readonly #directory: string;
  readonly #check: FileCheck;
  readonly #snapshotDisk: DiskGauge;
  /** The checkpoint that the snapshot of a single server names. */
  #checkpoint: CheckpointRef | undefined;
  #working: WorkingStore | undefined;
  #opening: Promise<unknown> | undefined;
  #move: StateMove | undefined;
  /** The last entry of a snapshot that this process has loaded or begun. */
  #savedIndex = 0;
  #isClosed = false;
  #hasSnapshot = false;
  #hasCheckpointFailed = false;
  /** The damage that the last backup of a single server has met. */
  #backupDamage: string | undefined;
  #foundAtStart: FoundCheckpoint[] = [];

  constructor(options: StorageOptions) {
    this.#options = options;
    this.#directory = options.home.directory;
    this.#snapshotDisk = new DiskGauge(dirname(this.#directory));
    this.isOnDisk = options.wanted === "disk";
    const { home, state, onProblem, requestSnapshot } = options;
    const sizes = () => ({
      fileBytes: this.#working?.files.reduce((sum, { byteLength }) => sum + byteLength, 0) ?? 0,
      rowBytes: migratorOf(state.stateMachine)?.rowBytes ?? 0,
      keyBytes: state.replicated.keys.bytes,
    });
    // A new checkpoint frees the files that only the last one still needs.
    const onShortage = () => {
      if (this.changeCount !== undefined && state.replicated.appliedIndex > this.#savedIndex) requestSnapshot();
    };
    const onRelief = () => {
      if (this.#hasCheckpointFailed) requestSnapshot();
    };
    this.space = new DiskSpace(this.#directory, {
      sizes,
      onShortage,
      onRelief,
      onGone: () => onProblem(this.damage ?? ""),
    });
    this.#check = new FileCheck({
      directory: this.#directory,
      checkpoint: () => (home.shared === undefined ? this.#checkpoint : home.shared.checkpoint),
      onDamage: (problem) => this.#foundDamage(problem),
      onError: (error) => onProblem(`the files in ${this.#directory} cannot be checked: ${error}`),
    });
  }

  get budget(): DiskBudget {
    return this.space.budget;
  }

  /** The changes since the last checkpoint began; `undefined` if this member stores full snapshots. */
  get changeCount(): number | undefined {
    return this.checkpointAdvice === undefined ? this.#working?.state.store.changeCount : undefined;
  }

  /** Whether the last snapshot that was loaded is of the other kind, so that only a new one completes the move. */
  get hasMoved(): boolean {
    return this.#move !== undefined;
  }

  /** Names a damaged file, and says what to do. */
  get damage(): string | undefined {
    const { shared } = this.#options.home;
    if (this.space.isGone)
      return `${this.#directory} is gone. ${shared === undefined ? BACKUP_ADVICE : REFETCH_ADVICE}`;
    const problem = shared === undefined ? (this.#check.damage ?? this.#backupDamage) : shared.repair.damage;
    return problem && `${problem}. ${shared === undefined ? RESTORE_ADVICE : WAIT_ADVICE}`;
  }

  get health(): StorageHealth {
    if (this.damage !== undefined) return "damaged";
    const roomBytes = this.isOnDisk ? this.budget.roomBytes : this.#roomBesideSnapshot();
    if (roomBytes < FULL_BELOW_ROOM_BYTES) return "full";
    return roomBytes < TIGHT_BELOW_ROOM_BYTES ? "tight" : "good";
  }

  /** Why the tables cannot grow, if deleting rows is not the cure. Callers see this text, so it has no path. */
  get fullCause(): string | undefined {
    if (this.space.isGone)
      return "the server's folder for the state is gone, so it takes no new rows: see hawser status";
    const unusedBytes = this.#options.home.unusedBytes?.() ?? 0;
    const { roomBytes } = this.budget;
    // This happens after a move to disk, which leaves the space of the full snapshot in the log's file.
    if (unusedBytes < roomBytes || unusedBytes + Math.min(0, roomBytes) < WORTH_COMPACTING_BYTES) return undefined;
    return `the tables lack disk space, and the log's file has ${Math.floor(unusedBytes / MiB)} MiB unused: stop the server, and run hawser compact`;
  }

  /** What the operator must do before this member on disk can store checkpoints in place of full snapshots. */
  get checkpointAdvice(): string | undefined {
    const canTake = !this.isOnDisk || this.#options.home.takesCheckpoints;
    return canTake ? undefined : "set SNAPSHOTS_IN_ETCD=false on all members";
  }

  /** If this returns a promise, the next entry must wait for it. */
  ready(): Promise<void> | undefined {
    if (this.error !== undefined) return Promise.reject(this.error);
    if (!this.isOnDisk) return undefined;
    return this.#working === undefined ? this.#startEmpty() : this.#room();
  }

  /** The folder of the state, and the size of the last checkpoint. */
  get location(): { readonly directory: string; readonly bytes: number } {
    const files = this.#working?.files ?? [];
    return { directory: this.#directory, bytes: files.reduce((sum, { byteLength }) => sum + byteLength, 0) };
  }

  /** Whether changes wait to be written, so that work in the background should pause. */
  get isBehind(): boolean {
    return this.#working?.state.store.isBehind === true;
  }

  /** Replaces the state. `watch` wraps the chunks that are really loaded. */
  async restore({ index, chunks }: SnapshotRef, watch: (snapshot: SnapshotRef) => SnapshotRef): Promise<void> {
    const { state } = this.#options;
    this.#hasSnapshot = true;
    this.#move = undefined;
    const checked = this.#checked(chunks);
    if (this.isOnDisk)
      await restoreSnapshot(state, watch({ index, chunks: this.#counted(checked) }), (checkpoint) =>
        this.#open(checkpoint),
      );
    else await restoreSnapshot(state, watch({ index, chunks: this.#counted(withRows(checked, this.#directory)) }));
    // A failed read may have been caught on its way up, so the restore can resolve although the state is wrong.
    if (this.error !== undefined) throw this.error;
    this.#savedIndex = state.replicated.appliedIndex;
    if (this.isOnDisk) this.space.measure();
    else await removeTemporaryStores(this.#directory);
  }

  /** Stores the present state. `store` gets no view if the snapshot must have all rows and keys. */
  async save(store: (view?: SnapshotView) => Promise<void>): Promise<void> {
    const { state, home } = this.#options;
    const { appliedIndex } = state.replicated;
    const working = this.#working;
    const hasCheckpoint = indexOfCheckpoint(this.#checkpoint?.name ?? "") === appliedIndex;
    // Two parts may have asked for it, and a single server stores no second snapshot of an entry.
    if (hasCheckpoint && home.shared === undefined) return;
    this.#savedIndex = appliedIndex;
    if (working === undefined || this.checkpointAdvice !== undefined) await store();
    else if (this.space.isGone) {
      this.#hasCheckpointFailed = true;
      throw new EngineError("ERR_STORE_FAILED", `${this.#directory} is gone`);
    } else {
      checkDescriptors(this.#directory);
      const { view, summary } = viewBeside(state, working.state);
      // A compaction that meets damage would stop the server.
      const compacts = this.damage === undefined && this.space.beginsCompaction();
      let checkpoint: CheckpointRef | undefined;
      try {
        checkpoint = await working.checkpoint(appliedIndex, this.#storeId, summary, compacts);
        await store({ ...view, checkpoint });
        if (!hasCheckpoint) this.#checkpoint = checkpoint;
      } finally {
        this.#hasCheckpointFailed = checkpoint === undefined;
        view.sessions.return();
        if (checkpoint !== undefined) await home.shared?.dropCheckpoint(checkpoint.name);
      }
    }
    if (working === undefined) await removeTemporaryStores(this.#directory);
    if (home.shared !== undefined) return;
    // An engine may keep its snapshot of the same entry and still resolve.
    for (const { name, index, manifest } of await findCheckpoints(this.#directory))
      if (index < appliedIndex && !this.#isForeign(manifest?.storeId))
        await removeDirectory(join(this.#directory, name));
  }

  /**
   * Keeps the present state on disk as a checkpoint of its own, and resolves with its folder. `write` adds the snapshot to
   * that folder. `freeSpace` may delete other kept states.
   */
  async keep(
    name: string,
    label: Uint8Array,
    freeSpace: () => Promise<void>,
    write: (view: SnapshotView, folder: string) => Promise<void>,
  ): Promise<string> {
    const working = this.#working as WorkingStore;
    if (this.damage !== undefined) throw new EngineError("ERR_STORE_FAILED", this.damage);
    checkDescriptors(this.#directory);
    const { view, summary } = viewBesideOfAnyVersion(this.#options.state, working.state);
    let hasBegun = false;
    try {
      return await keepFolder(this.#directory, name, label, async (folder) => {
        await mkdir(folder, 0o700);
        hasBegun = true;
        const checkpoint = await working.checkpoint(view.appliedIndex, this.#storeId, summary, false, folder);
        await freeSpace();
        this.#checkSpaceToKeep();
        await write({ ...view, checkpoint }, folder);
      });
    } finally {
      if (!hasBegun) working.cancelCheckpoint();
      view.sessions.return();
    }
  }

  /** Lets a backup read the whole state. No answer depends on that, so damage fails only the backup. */
  async copy(read: (view?: SnapshotView) => Promise<void>, view: () => SnapshotView): Promise<void> {
    await read(this.#working?.state.store.copyApart(view, (cause) => this.#backupFailed(cause)));
    this.#backupDamage = undefined;
  }

  /** Notes the checkpoints that a single server finds at its start, for `wrongLog`. */
  async survey(): Promise<void> {
    this.#foundAtStart = await checkpointsBeforeStart(this.#options.home);
  }

  /**
   * The error for a log that is lost, or older than the rows beside it. The server would serve a wrong state, and may have
   * the only copy of those rows. Call this after the replay, before the log grows.
   */
  wrongLog(): EngineError | undefined {
    const { appliedIndex } = this.#options.state.replicated;
    for (const { name, index, manifest } of this.#foundAtStart.splice(0)) {
      if (manifest === undefined) continue;
      const path = join(this.#directory, name);
      const isForeign = this.#isForeign(manifest.storeId);
      // This store's rows are fine if the log has reached them. Another store's rows are not needed if the state came
      // from a snapshot of this log.
      if (isForeign ? this.#hasSnapshot : index <= appliedIndex) continue;
      const problem = isForeign
        ? `has the rows of the store ${manifest.storeId}, but the log beside it is new or another store's`
        : `has the rows as of entry ${index}, but the log beside it is an older copy that ends at entry ${appliedIndex}`;
      const advice = `put back the whole data directory, or restore a backup into an empty one. To do without these rows, move ${path} away`;
      return new EngineError("ERR_STORE_REPLACED", `${path} ${problem}: ${advice}`);
    }
    return undefined;
  }

  /** Resolves with an error if a single server leaves a state from which it cannot start again. */
  async close(): Promise<Error | undefined> {
    this.#isClosed = true;
    await this.#opening;
    await this.#check.stop();
    await this.space.stop();
    const checkpoint = this.#options.home.shared === undefined ? this.#checkpoint : undefined;
    const [checked] = await Promise.allSettled([checkpoint && findDamage(this.#directory, checkpoint)]);
    const damage = checked.status === "fulfilled" ? checked.value : undefined;
    // The working store may have the last copy of a file that the checkpoint has lost, so it is kept under doubt.
    await this.#working?.close(checked.status === "rejected" || damage !== undefined);
    // A snapshot that has outlasted the stop's time limit may have replaced the checkpoint meanwhile.
    if (damage === undefined || checkpoint !== this.#checkpoint) return undefined;
    return storeFault(this.#directory, damage, "Put the files back, or restore a backup into an empty directory");
  }

  get #storeId(): string | undefined {
    return this.#options.state.replicated.service.identity?.storeId;
  }

  /** Hard links take no space at first, but they keep each file that the working store replaces later. */
  #checkSpaceToKeep(): void {
    this.space.measure();
    const lackingMiB = Math.ceil((this.location.bytes - this.budget.roomBytes) / MiB);
    if (lackingMiB > 0)
      throw new UnavailableError(
        `${this.#directory} lacks space for a second copy of its files: free ${lackingMiB} MiB`,
      );
  }

  /** The space that a member with its state in memory would have left after its next snapshot. */
  #roomBesideSnapshot(): number {
    const { home, state } = this.#options;
    if (home.shared === undefined) return Number.POSITIVE_INFINITY;
    const snapshotBytes = (migratorOf(state.stateMachine)?.rowBytes ?? 0) + state.replicated.keys.bytes;
    return this.#snapshotDisk.freeBytes - snapshotBytes;
  }

  #isForeign(storeId: string | undefined): boolean {
    return storeId !== undefined && storeId !== this.#storeId;
  }

  #backupFailed(cause: unknown): Error {
    // A lack of file descriptors is no damage, and must not make an operator restore a backup.
    if (lacksDescriptors(cause)) return storeFault(this.#directory, cause, DESCRIPTORS_ADVICE);
    const { home, onProblem } = this.#options;
    const problem = `a backup cannot read the state: ${cause instanceof Error ? cause.message : cause}`;
    const isNew = this.damage === undefined;
    if (home.shared === undefined) this.#backupDamage = problem;
    else home.shared.damaged(problem, "read");
    if (isNew) onProblem(this.damage ?? problem);
    return new EngineError("ERR_STORE_FAILED", problem, { cause });
  }

  #writeObstacle(): string | undefined {
    if (this.space.isGone) return `${this.#directory} is gone`;
    return this.space.isFull ? "the disk is full: free some space" : undefined;
  }

  #foundDamage(problem: string): void {
    const { home, onProblem, requestSnapshot } = this.#options;
    // The working store has its own links, and its own copies of the small files, so a new checkpoint may be intact.
    if (home.shared === undefined) requestSnapshot();
    else home.shared.damaged(problem, "check");
    onProblem(this.damage ?? problem);
  }

  /** Notices a snapshot of the other kind, and lets the loading wait for the disk. */
  async *#checked(chunks: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
    let isFirst = true;
    for await (const chunk of chunks) {
      if (isFirst) await this.#beginMove(checkpointOf(chunk));
      isFirst = false;
      yield chunk;
      await this.#room();
    }
  }

  async *#counted(chunks: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
    for await (const chunk of chunks) {
      this.#move?.read(chunk.length);
      yield chunk;
    }
  }

  #room(): Promise<void> | undefined {
    return this.#working?.room()?.catch((error) => Promise.reject(unusableDirectory(this.#directory, error)));
  }

  async #beginMove(checkpoint: CheckpointRef | undefined): Promise<void> {
    const { wanted, home, onMove, requestSnapshot } = this.#options;
    if ((checkpoint !== undefined) === this.isOnDisk) return;
    if (wanted === undefined) {
      const advice = "set STATE_STORAGE (the option stateStorage) to disk, or to memory to move them back";
      throw new EngineError("ERR_STORE_UNSUITABLE", `this store keeps its rows in ${this.#directory}: ${advice}`);
    }
    if (checkpoint !== undefined) await checkFitsHeap(this.#directory, checkpoint);
    this.#move = new StateMove(wanted, onMove);
    // The start of a single server waits for its snapshot instead.
    if (home.shared !== undefined && (home.takesCheckpoints || !this.isOnDisk)) requestSnapshot();
  }

  async #startEmpty(): Promise<void> {
    const { replicated, stateMachine } = this.#options.state;
    const stored = await this.#open(undefined);
    replicated.keys.reset(stored.keys);
    tableStorageOf(stateMachine)?.startIn(stored);
  }

  #open(checkpoint: CheckpointRef | undefined): Promise<StoredState> {
    const opened = this.#replaceWorkingStore(checkpoint).catch((error: unknown) => {
      throw error instanceof EngineError ? error : unusableDirectory(this.#directory, error);
    });
    // `close` waits for this, but only the caller gets the error.
    this.#opening = opened.catch(() => {});
    return opened;
  }

  /** Only the engine's calls lead here, so the engine has locked the directory. */
  async #replaceWorkingStore(checkpoint: CheckpointRef | undefined): Promise<StoredState> {
    if (this.#isClosed) throw new EngineError("ERR_STORE_UNAVAILABLE", "the server has stopped");
    const directory = this.#directory;
    this.#options.state.replicated.keys.reset();
    await this.#working?.close();
    await this.space.stop();
    await prepareDataDirectory(directory);
    await refuseLink(directory);
    // A killed process's working store may have the last copy of a file that the checkpoint lacks.
    if (checkpoint !== undefined) await openManifest(directory, checkpoint);
    await removeTemporaryStores(directory);
    await checkHardLinks(directory);
    const onFault = (cause: unknown) => {
      const { shared } = this.#options.home;
      // The disk is intact if only the code cannot read a row.
      if (cause instanceof Error && Reflect.get(cause, "code") === "ERR_STATE_MACHINE_VERSION") {
        this.error ??= new EngineError("ERR_STATE_MACHINE_VERSION", cause.message, { cause });
      } else if (lacksDescriptors(cause)) {
        this.error ??= storeFault(directory, cause, DESCRIPTORS_ADVICE);
      } else {
        this.error ??= storeFault(directory, cause, shared && REFETCH_ADVICE);
        shared?.damaged(messageOf(cause), "read");
      }
      this.#options.onFault(this.error);
      return this.error;
    };
    const options = {
      directory,
      memoryBytes: limits.stateHeapBytes,
      program: programId,
      changesMax: this.#options.checkpointChanges,
      onFault,
      isNearlyFull: () => this.budget.roomBytes <= 0,
      writeObstacle: () => this.#writeObstacle(),
    };
    this.#working = await WorkingStore.open(options, checkpoint);
    this.#checkpoint = checkpoint;
    this.#check.start();
    this.space.start();
    return this.#working.state;
  }
}

const MiB = 2 ** 20;
/** Commands are refused before the space reaches zero, so it may never get there. */
const FULL_BELOW_ROOM_BYTES = 4 * MiB;
const TIGHT_BELOW_ROOM_BYTES = 32 * MiB;
const WORTH_COMPACTING_BYTES = 8 * MiB;
const BACKUP_ADVICE = "Run hawser backup before you stop the server, which can still read its open files";
const RESTORE_ADVICE =
  "The server stops if a call or a compaction reads the damaged part. Stop it, keep its directory, and run hawser restore BACKUP --data NEW_DIRECTORY --on-disk on a sound disk, for an archive with --take-over. Without a backup, hawser salvage saves what is readable";
const WAIT_ADVICE =
  "This member stops as soon as another one has an intact copy, and fetches that at its next start. If none has, restore a backup";
const DESCRIPTORS_ADVICE = "No file is damaged: raise the limit (ulimit -n, or LimitNOFILE under systemd)";
