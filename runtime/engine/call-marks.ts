import { closeSync, fsyncSync, openSync, readdirSync, renameSync, rmSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";

/**
 * - `stuck`: a call of an entry was running, and nobody had got an answer from that entry or a later one.
 * - `skipped`: a server has served without this call, so every replay must skip it too.
 * - `suspect`: a handler was stuck outside of the log.
 */
export type MarkKind = "stuck" | "skipped" | "suspect";

export interface CallMark {
  readonly kind: MarkKind;
  /** The name of a call or handler. */
  readonly subject: string;
  readonly file: string;
  /** The original of a copied mark may have been withdrawn since. */
  readonly isCopy: boolean;
}

/**
 * What a single server tells its next process about stuck handlers. Like the home mark, a mark is an empty file that is named
 * after its own inode: it fits on a full disk, is never half written, and shows whether it was copied. The methods are
 * synchronous, because the event loop does not turn while a handler is stuck.
 */
export class CallMarks {
  readonly #directory: string;

  constructor(directory: string) {
    this.#directory = directory;
  }

  read(): readonly CallMark[] {
    return readdirSync(this.#directory).flatMap((file) => {
      const [, kind, inode, subject] = FILE_NAME.exec(file) ?? [];
      if (subject === undefined) return [];
      return { kind: kind as MarkKind, subject, file, isCopy: inode !== this.#inodeOf(file) };
    });
  }

  /** Throws only if there is no mark afterwards. `flush` makes the mark survive a loss of power. */
  add(kind: MarkKind, subject: string, replaced?: CallMark): CallMark {
    const source = replaced?.file ?? DRAFT;
    if (replaced === undefined) writeFileSync(join(this.#directory, DRAFT), "");
    const file = `call-${kind}-${this.#inodeOf(source)}-${subject}`;
    renameSync(join(this.#directory, source), join(this.#directory, file));
    return { kind, subject, file, isCopy: false };
  }

  remove({ file }: CallMark): void {
    rmSync(join(this.#directory, file), { force: true });
    this.flush();
  }

  flush(): void {
    // Windows cannot flush a directory.
    if (process.platform === "win32") return;
    const descriptor = openSync(this.#directory, "r");
    try {
      fsyncSync(descriptor);
    } finally {
      closeSync(descriptor);
    }
  }

  #inodeOf(file: string): string {
    return String(statSync(join(this.#directory, file), { bigint: true }).ino);
  }
}

export function isCallMark(name: string): boolean {
  return FILE_NAME.test(name);
}

const FILE_NAME = /^call-(stuck|skipped|suspect)-(\d+)-(.+)$/;
const DRAFT = "call-new";
