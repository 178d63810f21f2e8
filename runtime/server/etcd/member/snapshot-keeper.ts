import { limits } from "../limits.ts";
import type { CopyPlace, SnapshotCopy, SnapshotFile } from "../store/copy-records.ts";
import { copiesOf, type StoreTransactions, type StoreView, viewOf } from "../store/store-transactions.ts";
import type { KnowledgeMark, KnownStore } from "./known-store.ts";
import type { MemberOutput } from "./member-output.ts";

/** Options of `SnapshotKeeper`. */
export interface SnapshotKeeperOptions {
  readonly output: MemberOutput;
  readonly known: KnownStore;
  readonly transactions: StoreTransactions;
  readonly memberId: string;
  readonly place: CopyPlace;
  /** The snapshots on this member's disk, by digest. */
  readonly files: Map<string, SnapshotFile>;
  /** Handles a view of the store. Throws if it is a view of another store. */
  readonly viewed: (view: StoreView, mark: KnowledgeMark) => void;
}

/**
 * Promises to the other members, by a record in etcd, that a snapshot is on this member's disk. A file is deleted only
 * after the promise for a newer one, and the previous file stays beside it for readers and backups.
 *
 * A snapshot is promised when the application has applied a later entry. So every snapshot that is loaded is followed by
 * an entry, from which the state machine's time continues.
 */
export class SnapshotKeeper {
  readonly #options: SnapshotKeeperOptions;
  /** The newest file that is not promised. */
  #next: Promised | undefined;
  #promised: Promised | undefined;
  /** The revision of this member's record, as far as it is known. */
  #revision = 0;
  #isWriting = false;
  #retryAtMs = 0;

  constructor(options: SnapshotKeeperOptions) {
    this.#options = options;
  }

  get nextDeadline(): number | undefined {
    return this.#isDue ? this.#retryAtMs : undefined;
  }

  /** Notes a file that was written and flushed, and is not damaged. `formerIndex`: default is the promised file's. */
  has(file: SnapshotFile, formerIndex?: number): void {
    this.#options.files.set(file.digest, file);
    // A snapshot that took long must not replace a newer one, which was fetched meanwhile.
    const newest = this.#next ?? this.#promised;
    if (newest !== undefined && file.index <= newest.file.index) this.#keep();
    else this.#next = { file, formerIndex: formerIndex ?? this.#promised?.file.index ?? 0 };
  }

  /** Notes a file that another member has promised. This one promises it when it has loaded it. */
  fetched(file: SnapshotFile): void {
    this.#options.files.set(file.digest, file);
  }

  /** Notes that a file is damaged, and was deleted. */
  lost(digest: string): void {
    this.#options.files.delete(digest);
    if (this.#next?.file.digest === digest) this.#next = undefined;
    if (this.#promised?.file.digest === digest) this.#promised = undefined;
  }

  /** Writes the promise that is due. Call this only while this member has its name. */
  tick(): void {
    const next = this.#next;
    const { output, known, transactions, memberId, place, viewed } = this.#options;
    if (next === undefined || !this.#isDue || output.now < this.#retryAtMs) return;
    this.#isWriting = true;
    const record: SnapshotCopy = { type: "copy", ...next.file, formerIndex: next.formerIndex, isLost: false, place };
    const { mark, storeId = "" } = known;
    output.call(transactions.writeCopy(storeId, memberId, this.#revision, record), (reply) => {
      this.#isWriting = false;
      if (reply.type === "failed") {
        this.#retryAtMs = output.now + limits.etcdCopyRetryMs;
        return;
      }
      const { result } = reply;
      if (result.succeeded) {
        this.#wrote(next, result.revision);
        return;
      }
      viewed(viewOf(result), mark);
      const own = copiesOf(result, transactions.keys).find((copy) => copy.memberId === memberId);
      this.#revision = own?.revision ?? 0;
    });
  }

  get #isDue(): boolean {
    return !this.#isWriting && this.#next !== undefined && this.#options.known.appliedIndex > this.#next.file.index;
  }

  #wrote(promised: Promised, revision: number): void {
    this.#revision = revision;
    this.#promised = promised;
    if (this.#next === promised) this.#next = undefined;
    this.#keep();
  }

  /** Lets the shell delete every file but the promised one, the one before it, and a newer one. */
  #keep(): void {
    const { files, output } = this.#options;
    if (this.#promised === undefined) return;
    const { file, formerIndex } = this.#promised;
    for (const { index, digest } of files.values()) {
      const isKept = index > file.index || digest === file.digest || index === formerIndex;
      if (!isKept) files.delete(digest);
    }
    const others = [...files.keys()].filter((digest) => digest !== file.digest);
    output.push({ type: "keepFiles", digests: [file.digest, ...others] });
  }
}

interface Promised {
  readonly file: SnapshotFile;
  readonly formerIndex: number;
}
