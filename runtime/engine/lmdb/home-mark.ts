import { writeFileSync } from "node:fs";
import { readdir, rename, rm, stat, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { FILE_MODE, problemOf, unusableDirectory } from "../data-directory.ts";
import type { OwnHome } from "../single-member-engine.ts";

/**
 * Detects a copied directory through an empty marker file that is named after its own inode and birth time. A copy of
 * that file has a different inode and birth time. Each start creates a new marker, so that an old copy is also noticed
 * if it was written over the original. The name ends with the term of that start, which reveals an older data file that
 * was put back alone.
 *
 * A snapshot of a whole disk keeps both numbers, and is not noticed. So only `mayHaveRun`, the ids before log format 6
 * and the keys of jobs before format 5 of the log rely on this mark.
 */
export class HomeMark implements OwnHome {
  readonly directory: string;
  wasCopy = false;
  #term = 0;
  #report: (problem: string) => void = () => {};

  constructor(directory: string) {
    this.directory = directory;
  }

  async check(term: number, report: (problem: string) => void): Promise<void> {
    this.#term = term;
    this.#report = report;
    for (const name of await this.#marks()) {
      const markedTerm = Number(name.split("-").at(-1));
      this.wasCopy ||= markedTerm >= term || !(await this.#namesFor(name, markedTerm)).includes(name);
    }
    if (!this.wasCopy) await this.adoptLocation();
  }

  /** Makes `check` find a copy, also in a later process. A mark with this name belongs to no inode. */
  markAsCopy(): void {
    try {
      // The process may be about to exit.
      writeFileSync(join(this.directory, "home-0-0"), "", { mode: FILE_MODE });
    } catch (error) {
      throw unusableDirectory(this.directory, error);
    }
  }

  async isCopy(): Promise<boolean> {
    return this.wasCopy;
  }

  /** A mark that a crash loses or brings back costs at most another gap in the ids, so nothing is flushed. */
  async adoptLocation(): Promise<void> {
    const path = (name: string) => join(this.directory, name);
    try {
      const former = await this.#marks();
      await rm(path(DRAFT), { force: true });
      await writeFile(path(DRAFT), "", { mode: FILE_MODE });
      const [full, short] = await this.#namesFor(DRAFT);
      await rename(path(DRAFT), path(full));
      // Where Node cannot get the birth time, it returns the time of the last change, such as this rename.
      const name = (await this.#namesFor(full)).includes(full) ? full : short;
      await rename(path(full), path(name));
      for (const old of former) if (old !== name) await rm(path(old), { force: true });
    } catch (error) {
      this.#report(`a copy of ${this.directory} may go unnoticed: ${problemOf(this.directory, error)}`);
    }
    this.wasCopy = false;
  }

  async #marks(): Promise<readonly string[]> {
    return (await readdir(this.directory)).filter(isHomeMark);
  }

  async #namesFor(name: string, term: number = this.#term): Promise<readonly [full: string, short: string]> {
    const { ino, birthtimeNs } = await stat(join(this.directory, name), { bigint: true });
    return [`home-${ino}-${birthtimeNs}-${term}`, `home-${ino}-${term}`];
  }
}

export function isHomeMark(name: string): boolean {
  return /^home(-\d+){2,3}$/.test(name);
}

const DRAFT = "home-new";
