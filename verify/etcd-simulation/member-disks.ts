import type { KeyValue, Transaction } from "../../runtime/storage/engine/etcd/client/etcd-api.ts";
import { ownRecord, usableCopies } from "../../runtime/storage/engine/etcd/core/snapshot-search.ts";
import { decodeCopyRecord } from "../../runtime/storage/engine/etcd/store/copy-records.ts";
import type { StoreKeys } from "../../runtime/storage/engine/etcd/store/store-keys.ts";
import {
  copiesOf,
  goneIndexOf,
  type SeenCopy,
  StoreTransactions,
  snapshotOf,
} from "../../runtime/storage/engine/etcd/store/store-transactions.ts";
import { ModelDisk } from "./model-disk.ts";
import type { ModelStore } from "./model-store.ts";
import { check } from "./oracle.ts";

/** What the model of disks needs to know about a member's present process. */
export interface DiskUser {
  readonly memberId: string;
  readonly state: string;
  readonly hasStarted: boolean;
  /** When the process ended; `undefined` while it is alive. */
  readonly endedAtMs: number | undefined;
  crash(): void;
  /** Whether the member has this file, as far as it knows or finds out. With `isThorough` it reads the whole file. */
  holds(digest: string, isThorough: boolean): boolean;
}

/**
 * The disks of all members. A member promises a snapshot file by a record in etcd. This class checks four rules:
 *
 * - Each promised file exists.
 * - Two members have the entries that were cut from the log.
 * - The log is not cut on the promise of a dead member or a damaged file.
 * - etcd never forgets a member's newest snapshot.
 */
export class MemberDisks {
  readonly #keys: StoreKeys;
  readonly #transactions: StoreTransactions;
  readonly #store: () => ModelStore;
  readonly #userOf: (memberId: string) => DiskUser | undefined;
  readonly #disks = new Map<string, ModelDisk>();
  /** The members that have lost a promised file and have promised none since, each with the process that lost it. */
  readonly #lostPromisedFile = new Map<string, DiskUser | undefined>();
  /** The index of the newest snapshot that each member's records have named, for each store. */
  readonly #newest = new WeakMap<ModelStore, Map<string, number>>();

  constructor(keys: StoreKeys, store: () => ModelStore, userOf: (memberId: string) => DiskUser | undefined) {
    this.#keys = keys;
    this.#transactions = new StoreTransactions(keys);
    this.#store = store;
    this.#userOf = userOf;
  }

  of(memberId: string): ModelDisk {
    const disk = this.#disks.get(memberId) ?? new ModelDisk();
    this.#disks.set(memberId, disk);
    return disk;
  }

  /** The process of a member that can answer others; `undefined` if it does not run. */
  reached(memberId: string): DiskUser | undefined {
    const user = this.#userOf(memberId);
    return user?.state === "running" ? user : undefined;
  }

  /** Whether there are enough copies for a fault to destroy one. */
  get mayLoseOne(): boolean {
    const { copies, goneIndex } = this.#present;
    return this.#lostPromisedFile.size === 0 && (goneIndex === 0 || usableCopies(copies, goneIndex).length >= 2);
  }

  /** Whether a fault has ever destroyed or damaged a file. */
  get hasLostAny(): boolean {
    return [...this.#disks.values()].some(({ lost, rottenAtMs }) => lost.size + rottenAtMs.size > 0);
  }

  /** Whether a member promises a snapshot that contains this entry. */
  offers(index: number): boolean {
    return usableCopies(this.#present.copies, index).length > 0;
  }

  /** Notes that a file of this member was lost. */
  damaged(memberId: string): void {
    this.#lostPromisedFile.set(memberId, this.#userOf(memberId));
  }

  /** Kills a member and empties its disk, if there are enough copies. */
  lose(memberId: string): void {
    if (!this.mayLoseOne) return;
    this.#userOf(memberId)?.crash();
    const disk = this.of(memberId);
    for (const digest of disk.files.keys()) disk.lose(digest);
    this.damaged(memberId);
  }

  /** Silently damages the file that a member promises, if there are enough copies. Returns the file's digest. */
  rot(memberId: string, nowMs: number): string | undefined {
    const record = ownRecord(this.#present.copies, memberId)?.record;
    const disk = this.of(memberId);
    if (!this.mayLoseOne || record?.type !== "copy" || !disk.files.has(record.digest)) return undefined;
    if (!disk.rottenAtMs.has(record.digest)) disk.rottenAtMs.set(record.digest, nowMs);
    this.damaged(memberId);
    return record.digest;
  }

  /**
   * Returns whether a transaction cuts the log, and if so checks the copies on which it relies. A leader cannot know
   * about a very recent loss. But it must know about losses before `sinceMs`, when it last probed the holders. `probed`
   * has the holders and digests of those probes. A newer file is accepted without a probe.
   */
  checkCut({ compare, success: [first] }: Transaction, sinceMs: number, probed: ReadonlySet<string>): boolean {
    if (first?.type !== "put" || first.key !== this.#keys.snapshot) return false;
    for (const { memberId, revision, record } of usableCopies(this.#present.copies, 0)) {
      const key = this.#keys.copy(memberId);
      if (!compare.some((each) => each.key === key && "modRevision" in each && each.modRevision === revision)) continue;
      const endedAtMs = this.#userOf(memberId)?.endedAtMs ?? sinceMs;
      check(endedAtMs >= sinceMs, "copies", () => `the log is cut on the word of ${memberId}, which is dead`);
      if (!probed.has(`${memberId} ${record.digest}`)) continue;
      const rottenAtMs = this.of(memberId).rottenAtMs.get(record.digest) ?? sinceMs;
      check(rottenAtMs >= sinceMs, "copies", () => `the log is cut although the file of ${memberId} is damaged`);
    }
    return true;
  }

  /** Checks, long after the last fault, that a member no longer promises a file which it knows to be lost. */
  checkWithdrawn(memberId: string, lost: ReadonlySet<string>): void {
    const record = ownRecord(this.#present.copies, memberId)?.record;
    if (record?.type !== "copy" || record.isLost || this.of(memberId).files.has(record.digest)) return;
    check(!lost.has(record.digest), "copies", () => `${memberId} knows that its file is lost, and still promises it`);
  }

  /** Checks a put that has taken effect. */
  put({ key, value }: KeyValue): void {
    const isCopy = key.startsWith(this.#keys.copies.key);
    if (key !== this.#keys.snapshot && !isCopy) return;
    const record = isCopy ? decodeCopyRecord(value) : undefined;
    if (record?.type === "copy" && !record.isLost) this.#promised(this.#keys.holderOf(key), record.digest);
    this.check();
    const { copies, goneIndex, isCut } = this.#present;
    if (isCopy) this.#checkNewest(this.#keys.holderOf(key), copies);
    if (isCopy || !isCut || goneIndex === 0) return;
    const holders = usableCopies(copies, goneIndex).length;
    check(holders >= 2, "copies", () => `the log was cut at entry ${goneIndex}, which ${holders} members promise`);
  }

  check(): void {
    const { copies, goneIndex, isCut } = this.#present;
    for (const { memberId, record } of copies) {
      if (record.type !== "copy" || record.isLost || this.#isExcused(memberId)) continue;
      const { index, digest } = record;
      const isThere = this.of(memberId).files.get(digest)?.index === index;
      check(isThere, "copies", () => `${memberId} has promised entry ${index}, without a file`);
    }
    if (!isCut || goneIndex === 0) return;
    const holders = usableCopies(copies, goneIndex).length;
    const missing = `${holders} members promise what the log no longer has, up to entry ${goneIndex}`;
    check(holders + this.#lostPromisedFile.size >= 2, "copies", () => missing);
  }

  /**
   * A promise that was true when it was sent can reach etcd after its file was lost, and even after the member has
   * restarted. The other members cannot tell this from a loss at that moment, so it counts as one.
   */
  #promised(memberId: string, digest: string): void {
    const { files, lost, rottenAtMs } = this.of(memberId);
    const isGone = this.#lostPromisedFile.has(memberId) && lost.has(digest) && !files.has(digest);
    if (isGone || rottenAtMs.has(digest)) this.damaged(memberId);
    else this.#lostPromisedFile.delete(memberId);
  }

  #checkNewest(memberId: string, copies: readonly SeenCopy[]): void {
    const newest = this.#newest.get(this.#store()) ?? new Map<string, number>();
    this.#newest.set(this.#store(), newest);
    const named = copies.filter((copy) => copy.memberId === memberId && copy.record.type === "copy");
    const index = Math.max(0, ...named.map(({ record }) => record.index));
    const before = newest.get(memberId) ?? 0;
    check(index >= before, "copies", () => `etcd has lost the digest of ${memberId}'s snapshot of entry ${before}`);
    newest.set(memberId, index);
  }

  /** Whether a member's record may still promise a lost file. A new process must correct it before it has started. */
  #isExcused(memberId: string): boolean {
    const user = this.#userOf(memberId);
    return (
      this.#lostPromisedFile.has(memberId) &&
      (user === this.#lostPromisedFile.get(memberId) || user?.hasStarted !== true)
    );
  }

  get #present(): { readonly copies: readonly SeenCopy[]; readonly goneIndex: number; readonly isCut: boolean } {
    const store = this.#store();
    const result = store.transact(this.#transactions.readViewAndCopies(NO_STORE));
    const present = snapshotOf(store.get(this.#keys.snapshot));
    const copies = result === "noSpace" ? [] : copiesOf(result, this.#keys);
    return { copies, goneIndex: goneIndexOf(present), isCut: present.cut !== undefined };
  }
}

const NO_STORE = "00000000-0000-4000-8000-000000000000";
