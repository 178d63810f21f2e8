import { type Stats, statSync } from "node:fs";

/**
 * Avoids repeated checks of the files in a directory. Creating, removing or replacing a file changes the directory's
 * modification time, so one system call shows that none of this has happened.
 */
export class DirectoryWatch {
  readonly #directory: string;
  #seen: Stats | undefined;
  /**
   * File times are coarse. A change after this instant is certain to get a different time than the one that was seen.
   */
  #certainAt = 0;
  #hasPassed = false;
  /** When the last call of `passes` began, and how many calls in a row have followed each other closely. */
  #askedAt = Number.NEGATIVE_INFINITY;
  #closeCalls = 0;

  constructor(directory: string) {
    this.#directory = directory;
  }

  /** Returns the result of `check`, but calls it only if the directory may have changed since it last returned true. */
  passes(check: () => boolean): boolean {
    const now = performance.now();
    this.#closeCalls = now - this.#askedAt < justNowMs ? this.#closeCalls + 1 : 0;
    this.#askedAt = now;
    if (this.#hasChanged()) this.#hasPassed = false;
    if (this.#hasPassed) return true;
    const passes = check();
    this.#hasPassed = passes && now >= this.#certainAt;
    return passes;
  }

  /** Whether the server is so busy that the check after one write may serve as the check before the next. */
  hasJustPassed(now: number): boolean {
    return this.#hasPassed && this.#closeCalls >= closeCallsMin && now - this.#askedAt < justNowMs;
  }

  /** Forces the next call to check, even if the directory looks unchanged. */
  forget(): void {
    this.#hasPassed = false;
  }

  #hasChanged(): boolean {
    const former = this.#seen;
    try {
      this.#seen = statSync(this.#directory);
    } catch {
      // `check` will report what is wrong.
      this.#seen = undefined;
      return true;
    }
    const { ctimeMs, mtimeMs, ino, dev } = this.#seen;
    if (former?.ctimeMs === ctimeMs && former.mtimeMs === mtimeMs && former.ino === ino && former.dev === dev)
      return false;
    this.#certainAt = performance.now() + (ctimeMs % 1000 === 0 ? coarseStepMs : fineStepMs);
    return true;
  }
}

/** More than one tick of the file system's clock: for file systems with whole-second times, and for all others. */
const coarseStepMs = 2_100;
const fineStepMs = 30;
const justNowMs = 2;
const closeCallsMin = 64;
