import { NotLeaderError, UnavailableError } from "../../engine/consensus.ts";
import type { MemberCore } from "../../protocol/member/member-core.ts";
import type { Answers, MemberState } from "../../protocol/member/member-events.ts";
import { migratorOf } from "../../protocol/replicated/migrator.ts";
import { Shipper } from "../archive/shipper.ts";
import { backupFrames } from "../backup/backup-file.ts";
import { spooled } from "../backup/spool.ts";
import { limits } from "../limits.ts";
import type { CheckedServerOptions } from "../options.ts";
import { SnapshotReader, type Store } from "../snapshots/snapshot-reader.ts";
import type { StateStorage } from "../storage/state-storage.ts";
import type { Stepper } from "./stepper.ts";

interface Parts {
  readonly options: CheckedServerOptions;
  readonly state: MemberState;
  readonly core: MemberCore;
  readonly storage: StateStorage | undefined;
  readonly reader: SnapshotReader;
}

/** A member's backups: single ones, and the continuous one. */
export class MemberBackups {
  readonly shipper: Shipper | undefined;
  /** Whether the continuous backup waits for the core, so that each step must update it. */
  isShipperHeld = false;
  readonly #parts: Parts;
  readonly #shell: Stepper;
  /** With the state on disk this works beside the reader of snapshots. */
  readonly #copier: SnapshotReader;
  readonly #copies = new Map<number, Store>();
  #lastCopyId = 0;

  constructor(parts: Parts, shell: Stepper) {
    const { options, state, core, storage, reader } = parts;
    this.#parts = parts;
    this.#shell = shell;
    this.#copier = storage?.isOnDisk ? new SnapshotReader(state, () => {}) : reader;
    this.shipper =
      options.continuousBackup &&
      new Shipper(options.continuousBackup, {
        replicated: state.replicated,
        migrator: migratorOf(state.stateMachine),
        codeVersion: state.versions.version,
        refusesEntries: options.refuseEntries.length > 0,
        confirm: () => shell.call({ type: "confirm" }),
        backup: (see) => this.backup(see),
        report: options.onReport,
        dataDirectory: options.engine.home?.directory,
        time: () => ({ unixMs: core.serviceUnixMs, differs: core.timeAheadMs !== undefined }),
      });
  }

  /** Yields the bytes of a backup, and returns its last entry. `see` gets each chunk of its snapshot. */
  async *backup(see?: (chunk: Uint8Array) => void): AsyncGenerator<Uint8Array, number, undefined> {
    const term = this.#termAsLeader();
    let index = 0;
    yield* spooled(
      async (write) => {
        ({ index } = await this.#copy(async (chunks) => {
          for await (const frame of backupFrames(chunks, Date.now(), see)) {
            // A follower's state can be replaced by a snapshot while it is read.
            if (this.#termAsLeader() !== term) throw new NotLeaderError();
            await write(frame);
          }
        }));
      },
      this.#parts.storage?.isOnDisk ? limits.backupSpoolBytesMax : undefined,
    );
    return index;
  }

  /** Performs the core's request `copyState`. */
  copyState(copyId: number): Promise<unknown> {
    return this.#copier.read(this.#copies.get(copyId) as Store, false);
  }

  /** A stopping leader keeps uploading its backup, even after the handover. */
  updateShipper(): void {
    const { core, options } = this.#parts;
    if (this.shipper === undefined || core.phase !== "serving") return;
    // A snapshot of the unchanged state would tell a restore that the service was idle, though the original may have served.
    this.isShipperHeld = core.isAdoptingStore;
    this.shipper.setLeading(options.engine.leadership.role === "leader" && !this.isShipperHeld);
  }

  stop(): Promise<unknown> | undefined {
    this.#copier.stop();
    return this.shipper?.stop();
  }

  #termAsLeader(): number {
    const { phase } = this.#parts.core;
    const { leadership } = this.#parts.options.engine;
    if (phase !== "serving") throw new UnavailableError(`the server is ${phase}`);
    if (leadership.role !== "leader") throw new NotLeaderError(leadership.leader);
    return leadership.term;
  }

  /** Passes to `store` the chunks of a state that includes every answered command. */
  #copy(store: Store): Promise<Answers["backup"]> {
    this.#lastCopyId += 1;
    const copyId = this.#lastCopyId;
    this.#copies.set(copyId, store);
    return this.#shell.call({ type: "backup", copyId }).finally(() => this.#copies.delete(copyId));
  }
}
