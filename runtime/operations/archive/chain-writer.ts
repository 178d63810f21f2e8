import type { ContentMessage } from "../../../generated/archive/messages.ts";
import type { Archive } from "./archive.ts";
import { type Chain, originPath } from "./names.ts";

/** The archive lacks the chain's origin or its last entries, so it was emptied, replaced, or put back to an earlier state. */
export class ChainLostError extends Error {
  readonly chain: Chain;

  constructor(chain: Chain) {
    super(`files of ${chain.name} are gone from the archive`);
    this.chain = chain;
  }
}

/**
 * Adds files to a chain whose origin is stored. The archive at an address can change under a running server, for example
 * when its disk is mounted late. A file must not go into an archive with which the store was never compared.
 */
export class ChainWriter {
  readonly #archive: Archive;
  readonly #chain: Chain;
  #lastLog: string | undefined;
  /** The paths of the last upload of entries, and of the last other one. Both may have been under way during a change. */
  readonly #lastUploads = new Map<"log" | "snapshot", string>();

  constructor(archive: Archive, chain: Chain) {
    this.#archive = archive;
    this.#chain = chain;
  }

  /** Rejects with `ChainLostError`. */
  async write(path: string, content: ContentMessage): Promise<void> {
    // A missing origin shows an emptied or replaced archive, and a missing last log shows one that was put back.
    const needed = [originPath(this.#chain), this.#lastLog ?? []].flat();
    const areThere = await Promise.all(needed.map((file) => this.#archive.has(file)));
    if (areThere.includes(false)) throw new ChainLostError(this.#chain);
    const isLog = content.type === "Entries";
    // The path is noted before the upload, because a write that fails may still arrive.
    this.#lastUploads.set(isLog ? "log" : "snapshot", path);
    await this.#archive.write(path, content);
    if (isLog) this.#lastLog = path;
  }

  /** S3 has no folders, so it accepts an upload just after a change. That file alone would look like a live history. */
  async discardStrays(): Promise<void> {
    if (await this.#archive.has(originPath(this.#chain))) return;
    const paths = [...(await this.#archive.pathsOf(this.#chain))];
    const lastUploads = new Set(this.#lastUploads.values());
    if (paths.length > 0 && paths.every((path) => lastUploads.has(path))) await this.#archive.discard(this.#chain);
  }
}
