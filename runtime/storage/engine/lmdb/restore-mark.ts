import { rename, rm, stat, writeFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import { EngineError } from "../consensus.ts";
import { errorCodeOf, FILE_MODE, prepareDataDirectory, syncDirectory, unusableDirectory } from "../data-directory.ts";
import { dataFile } from "./lmdb-data-file.ts";
import { lockFile } from "./lmdb-files.ts";

/**
 * An empty marker file which says that a restore is creating the store of a directory. The marker is the restore's first
 * write, and is removed when the store has its first entry, which carries the same information. The marker has no meaning
 * beside a store that was claimed.
 */
export class RestoreMark {
  readonly #directory: string;

  constructor(directory: string) {
    this.#directory = directory;
  }

  /** Marks a directory that has no data file. A missing directory appears with the mark in it. */
  async set(): Promise<void> {
    const directory = this.#directory;
    if ((await this.#sizeOf(dataFile)) !== undefined) return;
    const place = (await this.#sizeOf(".")) === undefined ? `${directory}.${MARK}` : directory;
    await prepareDataDirectory(place);
    await this.#using(async () => {
      await writeFile(join(place, MARK), "", { mode: FILE_MODE });
      await syncDirectory(place);
      if (place === directory) return;
      await rename(place, directory);
      await syncDirectory(dirname(directory));
    });
  }

  /**
   * Removes the files of a marked store that LMDB had only started to write, because they look like damage. The caller must
   * hold the lock.
   */
  async dropBeginnings(): Promise<void> {
    if ((await this.#sizeOf(MARK)) === undefined || ((await this.#sizeOf(dataFile)) ?? 0) > 0) return;
    for (const name of [lockFile, dataFile]) await this.#remove(name);
  }

  /** Throws `ERR_RESTORE_UNFINISHED` if the directory has the mark. */
  async assertAbsent(): Promise<void> {
    if ((await this.#sizeOf(MARK)) === undefined) return;
    const advice = "restore again, or empty the directory to create a new service";
    throw new EngineError("ERR_RESTORE_UNFINISHED", `a restore into ${this.#directory} has not finished: ${advice}`);
  }

  remove(): Promise<void> {
    return this.#remove(MARK);
  }

  #remove(name: string): Promise<void> {
    return this.#using(() => rm(join(this.#directory, name), { force: true }));
  }

  /** `undefined` for a missing file. */
  async #sizeOf(name: string): Promise<number | undefined> {
    try {
      return (await stat(join(this.#directory, name))).size;
    } catch (error) {
      if (errorCodeOf(error) === "ENOENT") return undefined;
      throw unusableDirectory(this.#directory, error);
    }
  }

  #using(step: () => Promise<void>): Promise<void> {
    return step().catch((error: unknown) => {
      throw unusableDirectory(this.#directory, error);
    });
  }
}

export function isRestoreMark(name: string): boolean {
  return name === MARK;
}

const MARK = "restoring";
