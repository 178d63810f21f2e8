import type { Transaction, TransactionResult } from "../client/etcd-api.ts";
import { limits } from "../limits.ts";
import type { CopyPlace, SnapshotCopy, SnapshotFile } from "../store/copy-records.ts";
import {
  copiesOf,
  type SeenCopy,
  type StoreTransactions,
  type StoreView,
  viewOf,
} from "../store/store-transactions.ts";
import type { EtcdOutput } from "./etcd-output.ts";
import type { KnowledgeMark, KnownStore } from "./known-store.ts";
import { correctionOf, ownRecord } from "./snapshot-search.ts";

/** Options of `SnapshotKeeper`. */
export interface SnapshotKeeperOptions {
  readonly output: EtcdOutput;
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
 * A snapshot in format 1 of the log lacks the time of its last entry. It is promised when the application has applied a
 * later entry, from which the state machine's time continues.
 *
 * If the promised file is lost, the promise is withdrawn, and the application is asked for a new snapshot. The digest
 * stays in etcd until a newer snapshot is promised, because the file may come back, for example with a volume that was
 * not mounted. If an older snapshot is promised first, the digest moves to the key for a displaced snapshot.
 */
export class SnapshotKeeper {
  readonly #options: SnapshotKeeperOptions;
  /** The newest file that is not promised. */
  #next: Promised | undefined;
  /** The file whose promise etcd has yet to answer. */
  #promising: Promised | undefined;
  #promised: Promised | undefined;
  /** Index of the newest snapshot that this process has promised, even if it was lost since. */
  #highestIndex = 0;
  /** The revision of this member's record, as far as it is known. */
  #revision = 0;
  /** The snapshots that this member's records name at that revision. */
  #recorded: readonly SnapshotCopy[] = [];
  /** Whether the record may promise a file that is lost. */
  #isDoubted = false;
  #isWriting = false;
  #retryAtMs = 0;

  constructor(options: SnapshotKeeperOptions) {
    this.#options = options;
  }

  get nextDeadline(): number | undefined {
    return !this.#isWriting && (this.#isDoubted || this.#due() !== undefined) ? this.#retryAtMs : undefined;
  }

  /** Index of the snapshot that this member is known to promise; 0 if there is none. */
  get promisedIndex(): number {
    return this.#promised?.file.index ?? 0;
  }

  /**
   * Notes a file that was written and flushed. It is promised when entry `dueIndex` is applied. `formerIndex` defaults
   * to the index of the file that is promised before it. The event `snapshotWritten` explains the other facts.
   */
  has(file: SnapshotFile, dueIndex: number, { formerIndex, keptIndex, replaces }: FileFacts): void {
    this.#options.files.set(file.digest, file);
    // A snapshot that took long must not replace a newer one, which was fetched meanwhile.
    const newest = this.#next ?? this.#promised;
    if (replaces && file.index === newest?.file.index) {
      this.#next = { ...newest, file, dueIndex };
      return;
    }
    const isLate = file.index < this.#highestIndex || (newest !== undefined && file.index <= newest.file.index);
    const former = this.#promising ?? this.#promised;
    if (isLate) this.#keep();
    else this.#next = { file, dueIndex, keptIndex, formerIndex: formerIndex ?? former?.file.index ?? 0 };
  }

  /** Notes a file that another member has promised. This member promises the file too, once it has loaded it. */
  fetched(file: SnapshotFile): void {
    this.#options.files.set(file.digest, file);
  }

  /** Notes that a file is not on the disk. */
  lost(digest: string): void {
    const { files, output } = this.#options;
    files.delete(digest);
    this.#isDoubted = true;
    if ((this.#next ?? this.#promised)?.file.digest === digest) output.push({ type: "snapshotWanted" });
    if (this.#next?.file.digest === digest) this.#next = undefined;
    if (this.#promising?.file.digest === digest) this.#promising = undefined;
    if (this.#promised?.file.digest === digest) this.#promised = undefined;
  }

  /** Writes the record that is due. Call this only while no other process has taken this member's name. */
  tick(): void {
    if (this.#isWriting || this.#options.output.now < this.#retryAtMs) return;
    const next = this.#due();
    if (next !== undefined) this.#promise(next);
    else if (this.#isDoubted) this.#withdraw();
  }

  #due(): Promised | undefined {
    const isDue = this.#next !== undefined && this.#options.known.appliedIndex >= this.#next.dueIndex;
    return isDue ? this.#next : undefined;
  }

  #promise(next: Promised): void {
    const { known, transactions, memberId, place } = this.#options;
    const formerIndex = Math.min(next.formerIndex, next.keptIndex ?? next.formerIndex);
    const record: SnapshotCopy = { type: "copy", ...next.file, formerIndex, isLost: false, place };
    const [newer] = this.#recorded
      .filter(({ index, digest }) => index >= record.index && digest !== record.digest)
      .toSorted((one, other) => other.index - one.index);
    const displaced = newer && { ...newer, isLost: true };
    const { mark, storeId = "" } = known;
    this.#promising = next;
    this.#ask(transactions.promiseCopy(storeId, memberId, this.#revision, record, displaced), (result) => {
      if (!result.succeeded) {
        this.#read(result, mark);
        return;
      }
      this.#recorded = displaced === undefined ? [record] : [record, displaced];
      this.#wrote(next, result.revision);
    });
  }

  /** Reads the record, because a promise whose answer was lost may have taken effect, and corrects it. */
  #withdraw(): void {
    const { known, transactions, memberId, files } = this.#options;
    const { mark, storeId = "" } = known;
    this.#ask(transactions.readViewAndCopies(storeId), (result) => {
      const correction = correctionOf(this.#read(result, mark), [...files.values()]);
      // The record stays in doubt until the next read shows the correction.
      if (correction === undefined) this.#isDoubted = false;
      else this.#ask(transactions.writeCopy(storeId, memberId, correction.revision, correction.record), () => {});
    });
  }

  /** Notes this member's records in an answer, and returns the main one. */
  #read(result: TransactionResult, mark: KnowledgeMark): SeenCopy | undefined {
    const { transactions, memberId, viewed } = this.#options;
    viewed(viewOf(result), mark);
    const copies = copiesOf(result, transactions.keys).filter((copy) => copy.memberId === memberId);
    const own = ownRecord(copies, memberId);
    this.#revision = own?.revision ?? 0;
    this.#recorded = copies.flatMap(({ record }) => (record.type === "copy" ? [record] : []));
    return own;
  }

  #ask(transaction: Transaction, then: (result: TransactionResult) => void): void {
    const { output } = this.#options;
    this.#isWriting = true;
    output.call(transaction, (reply) => {
      this.#isWriting = false;
      this.#promising = undefined;
      if (reply.type === "answered") then(reply.result);
      else this.#retryAtMs = output.now + limits.etcdCopyRetryMs;
    });
  }

  #wrote(promised: Promised, revision: number): void {
    this.#revision = revision;
    this.#highestIndex = promised.file.index;
    // The file may have been lost while the promise was in flight.
    this.#promised = this.#options.files.has(promised.file.digest) ? promised : undefined;
    if (this.#next === promised) this.#next = undefined;
    this.#keep();
  }

  /** Lets the shell delete every file but the promised one, the one before it, and a newer one. */
  #keep(): void {
    const { files, output } = this.#options;
    if (this.#promised === undefined) return;
    const { file, formerIndex } = this.#promised;
    for (const { index, digest } of files.values()) {
      const isKept =
        index > file.index || digest === file.digest || digest === this.#next?.file.digest || index === formerIndex;
      if (!isKept) files.delete(digest);
    }
    const others = [...files.keys()].filter((digest) => digest !== file.digest);
    output.push({ type: "keepFiles", digests: [file.digest, ...others] });
  }
}

interface Promised {
  readonly file: SnapshotFile;
  readonly dueIndex: number;
  readonly formerIndex: number;
  readonly keptIndex: number | undefined;
}

interface FileFacts {
  readonly formerIndex?: number;
  readonly keptIndex?: number | undefined;
  readonly replaces?: boolean;
}
