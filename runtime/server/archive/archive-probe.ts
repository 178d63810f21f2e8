import { textOfThrown } from "../../protocol/shared/thrown-text.ts";
import type { Archive } from "./archive.ts";

/** Tries an archive while its store has nothing to ship, so that a wrong address shows before the first command. */
export class ArchiveProbe {
  /** Why the last try has failed. */
  problem: string | undefined;
  readonly #archive: Archive;
  #retry: NodeJS.Timeout | undefined;
  #hasEnded = false;

  constructor(archive: Archive) {
    this.#archive = archive;
    void this.#try();
  }

  end(): void {
    this.#hasEnded = true;
    clearTimeout(this.#retry);
  }

  async #try(): Promise<void> {
    this.problem = await this.#archive.chains().then(() => undefined, textOfThrown);
    if (this.problem !== undefined && !this.#hasEnded) this.#retry = setTimeout(() => void this.#try(), RETRY_MS);
  }
}

const RETRY_MS = 5_000;
