import { existsSync, readFileSync, statSync } from "node:fs";

/**
 * Detects saves by polling a list of files. File system events would be a little faster, but they do not cross
 * container mounts, and they lose track of a file whose folder is replaced, as by a change of branch.
 */
export class FileWatch {
  readonly #onSave: () => void;
  #fingerprints = new Map<string, string>();
  #required: readonly string[] = [];
  #isUnsettled = false;
  #timer: NodeJS.Timeout | undefined;

  constructor(onSave: () => void) {
    this.#onSave = onSave;
    this.#poll();
  }

  /**
   * Replaces the list of watched files. A newly listed file counts as saved if it changed after `readAtUnixMs`, because a
   * build read the file before this call. A file need not exist. A folder counts as changed when the names in it change.
   */
  watch(paths: Iterable<string>, readAtUnixMs: number): void {
    const stampBefore = (path: string) => {
      const changedAt = statOf(path)?.ctimeMs ?? 0;
      return changedAt > readAtUnixMs && changedAt <= Date.now() ? "" : fingerprintOf(path);
    };
    this.#fingerprints = new Map([...paths].map((path) => [path, this.#fingerprints.get(path) ?? stampBefore(path)]));
  }

  /** Replaces the list of the files that a build writes. Only their removal counts as a save. */
  require(paths: readonly string[]): void {
    this.#required = paths.filter((path) => existsSync(path));
  }

  close(): void {
    clearTimeout(this.#timer);
  }

  /**
   * A save counts when one more poll finds no change, because editors write in several steps, and formatters follow
   * them.
   */
  #poll(): void {
    const began = performance.now();
    const { length } = this.#required;
    this.require(this.#required);
    let hasChanged = this.#required.length < length;
    for (const [path, before] of this.#fingerprints) {
      const fingerprint = fingerprintOf(path);
      if (fingerprint !== before) this.#fingerprints.set(path, fingerprint);
      hasChanged ||= fingerprint !== before;
    }
    const isSaved = this.#isUnsettled && !hasChanged;
    this.#isUnsettled = hasChanged;
    const restMs = Math.min(POLL_MAX_MS, Math.max(POLL_MS, (performance.now() - began) * REST_PER_WORK));
    this.#timer = setTimeout(() => this.#poll(), hasChanged ? SETTLING_MS : restMs);
    if (isSaved) this.#onSave();
  }
}

/** A text that differs after each change of a file. */
export function fingerprintOf(path: string): string {
  const stats = statOf(path);
  return stats === undefined ? "missing" : `${stats.ino} ${stats.size} ${stats.mtimeMs} ${stats.ctimeMs}`;
}

/** The text of a file; empty if it is missing, or cannot be read. */
export function textIfAny(path: string): string {
  try {
    return new TextDecoder().decode(readFileSync(path));
  } catch {
    return "";
  }
}

function statOf(path: string) {
  try {
    return statSync(path, { throwIfNoEntry: false });
  } catch {
    // A part of the path is not a folder, or may not be read. The build says so.
    return undefined;
  }
}

const POLL_MS = 50;
const POLL_MAX_MS = 500;
const SETTLING_MS = 25;
/** Polling a large project takes a fiftieth of a processor. */
const REST_PER_WORK = 50;
