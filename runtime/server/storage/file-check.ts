import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import type { Checked } from "../../../generated/state/messages.ts";
import {
  type CheckpointRef,
  checkContent,
  DamagedFileError,
  isImmutable,
  openManifest,
} from "../../storage/state/files/checkpoint-files.ts";
import { readStateNote, saveStateNote } from "../../storage/state/files/state-notes.ts";
import { limits } from "../limits.ts";

export interface FileCheckOptions {
  /** The folder for the state. */
  readonly directory: string;
  /** The checkpoint from which the next start would continue. */
  checkpoint(): CheckpointRef | undefined;
  onDamage(problem: string): void;
  /** Called if the check itself fails, for example without free file descriptors. It tries again later. */
  onError(error: unknown): void;
}

/**
 * Compares the files of the newest checkpoint with their digests, because RocksDB finds damage only in what it reads.
 *
 * A round takes the files by their numbers, up to the newest one at its start, so it ends although new files keep coming.
 * The position is stored after each file, and the pause comes after that, so a server that restarts often still gets through.
 */
export class FileCheck {
  /** Names the damaged file, for as long as the newest checkpoint has it. */
  damage: string | undefined;
  readonly #options: FileCheckOptions;
  readonly #stopping = new AbortController();
  #position: Checked | undefined;
  #running: Promise<void> | undefined;

  constructor(options: FileCheckOptions) {
    this.#options = options;
  }

  start(): void {
    this.#running ??= this.#run();
  }

  async stop(): Promise<void> {
    this.#stopping.abort();
    await this.#running;
  }

  /** Checks the next file, and returns the pause that should follow. The check stays at a damaged file. */
  async step(): Promise<number> {
    const { checkpoint, onDamage, onError } = this.#options;
    const checked = checkpoint();
    if (checked === undefined) return RETRY_MS;
    try {
      return await this.#checkNext(checked);
    } catch (error) {
      if (!(error instanceof DamagedFileError)) onError(error);
      // A newer checkpoint has replaced this one during the check.
      else if (error.isMissing && checkpoint()?.name !== checked.name) return 0;
      else {
        const isNew = this.damage === undefined;
        this.damage = error.problem;
        if (isNew) onDamage(error.problem);
      }
      return limits.stateCheckPauseMs;
    }
  }

  async #run(): Promise<void> {
    const { signal } = this.#stopping;
    while (!signal.aborted) await sleep(await this.step(), undefined, { signal, ref: false }).catch(() => {});
  }

  async #checkNext(checkpoint: CheckpointRef): Promise<number> {
    const { directory } = this.#options;
    // This checks the small files.
    const manifest = await openManifest(directory, checkpoint);
    const files = manifest.files
      .filter(({ name }) => isImmutable(name))
      .map((file) => ({ ...file, number: Number.parseInt(file.name, 10) }))
      .toSorted((first, second) => first.number - second.number);
    const position = this.#position ?? readStateNote(directory, "Checked");
    const rest = files.filter(
      ({ number }) => position !== undefined && number > position.last && number <= position.end,
    );
    const round = rest.length > 0 ? rest : files;
    const [file] = round;
    if (file !== undefined) await checkContent(join(directory, checkpoint.name), file);
    this.damage = undefined;
    this.#position = { type: "Checked", last: file?.number ?? 0, end: round.at(-1)?.number ?? 0 };
    await saveStateNote(directory, this.#position);
    const pauseMs = (1_000 * (file?.byteLength ?? 0)) / limits.stateCheckBytesPerSecond;
    return round.length > 1 ? pauseMs : pauseMs + limits.stateCheckPauseMs;
  }
}

const RETRY_MS = 1_000;
