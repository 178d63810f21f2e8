import type { KeyValue } from "../../runtime/server/etcd/client/etcd-api.ts";
import { usableCopies } from "../../runtime/server/etcd/member/snapshot-search.ts";
import { decodeCopyRecord } from "../../runtime/server/etcd/store/copy-records.ts";
import type { StoreKeys } from "../../runtime/server/etcd/store/store-keys.ts";
import {
  copiesOf,
  goneIndexOf,
  type SeenCopy,
  StoreTransactions,
  snapshotOf,
} from "../../runtime/server/etcd/store/store-transactions.ts";
import { ModelDisk } from "./model-disk.ts";
import type { ModelStore } from "./model-store.ts";
import { check } from "./truth.ts";

/** The present process of a member, as far as its disk depends on it. */
export interface DiskUser {
  readonly memberId: string;
  readonly state: string;
  readonly hasStarted: boolean;
  crash(): void;
}

/** The disks of all members, and the rules for them: each promise has its file, and two members have what the log lacks. */
export class MemberDisks {
  readonly #keys: StoreKeys;
  readonly #transactions: StoreTransactions;
  readonly #store: () => ModelStore;
  readonly #userOf: (memberId: string) => DiskUser | undefined;
  readonly #disks = new Map<string, ModelDisk>();
  /** Members that have lost a promised file and have promised none since, with the process to which this happened. */
  readonly #robbed = new Map<string, DiskUser | undefined>();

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

  /** The disk of a member that can answer others; `undefined` if it does not run. */
  reached(memberId: string): ModelDisk | undefined {
    return this.#userOf(memberId)?.state === "running" ? this.of(memberId) : undefined;
  }

  /** Whether the members have so many copies that one may be lost. */
  get mayLoseOne(): boolean {
    const { copies, goneIndex } = this.#present;
    return this.#robbed.size === 0 && (goneIndex === 0 || usableCopies(copies, goneIndex).length >= 2);
  }

  /** Notes that a file of this member was lost. */
  damaged(memberId: string): void {
    this.#robbed.set(memberId, this.#userOf(memberId));
  }

  /** Kills a member and empties its disk, if there are enough copies. */
  lose(memberId: string): void {
    if (!this.mayLoseOne) return;
    this.#userOf(memberId)?.crash();
    const disk = this.of(memberId);
    for (const digest of disk.files.keys()) disk.lose(digest);
    this.damaged(memberId);
  }

  /** Checks a put that has taken effect. */
  put({ key, value }: KeyValue): void {
    const isCopy = key.startsWith(this.#keys.copies.key);
    if (key !== this.#keys.snapshot && !isCopy) return;
    const record = isCopy ? decodeCopyRecord(value) : undefined;
    if (record?.type === "copy" && !record.isLost) this.#promised(this.#keys.holderOf(key), record.digest);
    this.check();
    const { copies, goneIndex, isCut } = this.#present;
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
    check(holders + this.#robbed.size >= 2, "copies", () => missing);
  }

  /**
   * A promise that was true when it was sent can take effect after the loss of its file, and after the start of the
   * next process. The others cannot tell this from a loss at that moment, so it counts as one.
   */
  #promised(memberId: string, digest: string): void {
    const { files, lost } = this.of(memberId);
    if (this.#robbed.has(memberId) && lost.has(digest) && !files.has(digest)) this.damaged(memberId);
    else this.#robbed.delete(memberId);
  }

  /** Whether a member's record may still promise a lost file. A new process must correct it before it has started. */
  #isExcused(memberId: string): boolean {
    const user = this.#userOf(memberId);
    return this.#robbed.has(memberId) && (user === this.#robbed.get(memberId) || user?.hasStarted !== true);
  }

  get #present(): { readonly copies: readonly SeenCopy[]; readonly goneIndex: number; readonly isCut: boolean } {
    const store = this.#store();
    const result = store.transact(this.#transactions.lookAtCopies(NO_STORE));
    const present = snapshotOf(store.get(this.#keys.snapshot));
    const copies = result === "noSpace" ? [] : copiesOf(result, this.#keys);
    return { copies, goneIndex: goneIndexOf(present), isCut: present.cut !== undefined };
  }
}

const NO_STORE = "00000000-0000-4000-8000-000000000000";
