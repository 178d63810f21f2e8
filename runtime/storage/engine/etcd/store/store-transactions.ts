import { messageOf } from "../../../../protocol/shared/errors.ts";
import { EngineError, type Entry } from "../../consensus.ts";
import {
  type ClusterSnapshot,
  decodeClusterSnapshot,
  decodeEntry,
  decodeHead,
  decodeIdentity,
  decodeLeader,
  encodeChunk,
  encodeClusterSnapshot,
  encodeEntry,
  encodeHead,
  encodeIdentity,
  encodeLeader,
  formatVersion,
  type LeaderClaim,
  versionOf,
} from "../../stored-records.ts";
import type {
  Compare,
  KeyValue,
  Operation,
  OperationResult,
  Transaction,
  TransactionResult,
} from "../client/etcd-api.ts";
import {
  copyFormat,
  decodeCopyRecord,
  decodeLogCut,
  encodeCopyRecord,
  encodeLogCut,
  type SnapshotCopy,
  type SnapshotFetch,
} from "./copy-records.ts";
import type { StoreKeys } from "./store-keys.ts";

/** A term in which this member leads, with the conditions of its writes. */
export interface LeaderTerm {
  readonly storeId: string;
  readonly term: number;
  readonly guard: readonly Compare[];
}

/** The member's view of the store as of one instant. */
export interface StoreView {
  /** `undefined` if there is no store, because etcd was emptied. */
  readonly storeId: string | undefined;
  /** `undefined` before the first claim. */
  readonly leader: SeenLeader | undefined;
  /** The revision of the last heartbeat; 0 before the first. */
  readonly heartbeatRevision: number;
  /** Index of the newest entry; `undefined` if there is no store. */
  readonly head: number | undefined;
  /** The current snapshot in etcd, with the revision at which it was written; `undefined` if there is none. */
  readonly snapshot: SeenSnapshot | undefined;
  /** Set instead of `snapshot` when the snapshots are on the members' disks. */
  readonly cut: SeenCut | undefined;
  /** The key in its stored form, which `ServiceHosts` reads; `undefined` if it was never written. */
  readonly hosts: KeyValue | undefined;
}

/** A claim of the leadership, with the term that it began. */
export interface SeenLeader extends LeaderClaim {
  readonly term: number;
}

export interface SeenSnapshot extends ClusterSnapshot {
  readonly revision: number;
}

/** Entries up to `index` may be deleted, because members have snapshots of them. */
export interface SeenCut {
  readonly index: number;
  readonly revision: number;
}

/** A record about one member's snapshots. */
export interface SeenCopy {
  readonly memberId: string;
  /** Whether the record is under a key of `StoreKeys.besideCopy`, and not under the member's main key. */
  readonly isBeside: boolean;
  readonly revision: number;
  readonly record: SnapshotCopy | SnapshotFetch;
}

/** The conditions of a claim: no change that the claiming member has not seen. */
export interface ClaimConditions {
  readonly storeId: string;
  readonly term: number;
  readonly heartbeatRevision: number;
  readonly head: number;
}

/**
 * Creates all transactions for etcd. A transaction that writes begins with a comparison of the store's identity and the
 * term. This comparison is the whole fence. If a comparison fails, the answer is a view of the store that shows the
 * reason; `viewOf` reads it.
 *
 * A transaction that could write passes through etcd's own log even if it writes nothing, so its answer is never stale,
 * with any version. The answer to a transaction that only reads can be stale with some versions. A deletion counts as a
 * write, and etcd accepts it even when its store is full.
 */
export class StoreTransactions {
  readonly keys: StoreKeys;
  readonly #view: readonly Operation[];

  constructor(keys: StoreKeys) {
    this.keys = keys;
    this.#view = [keys.store, keys.leader, keys.heartbeat, keys.head, keys.snapshot, keys.hosts].map(
      (key): Operation => ({ type: "range", key }),
    );
  }

  /**
   * Creates the store if there is none, for the service with these hosts. Fails with a view of the existing store
   * otherwise. `first`: the payload of entry 1, which then belongs to no term.
   */
  create(storeId: string, hosts?: Uint8Array | undefined, first?: Uint8Array | undefined): Transaction {
    const { store, head, leader } = this.keys;
    const entries = first === undefined ? [] : [encodeEntry({ index: 1, term: 0, payload: first })];
    return {
      compare: [store, head, leader].map((key) => ({ key, createRevision: 0 })),
      success: [
        { type: "put", key: store, value: encodeIdentity(storeId) },
        { type: "put", key: head, value: encodeHead(entries.length) },
        ...entries.map((value): Operation => ({ type: "put", key: this.keys.entry(1), value })),
        ...this.#putHosts(hosts),
      ],
      failure: this.#view,
    };
  }

  /** Reads a view of the store that is never stale. The transaction always takes its failure branch. */
  readView(storeId: string): Transaction {
    return {
      // These conditions contradict each other, because a missing key has no value. So the deletion never happens,
      // but etcd cannot know that in advance.
      compare: [{ key: this.keys.store, createRevision: 0 }, this.#isStore(storeId)],
      success: [this.#deleteNothing()],
      failure: this.#view,
    };
  }

  /** Like `readView`, but also returns the entry after entry `head`, as a failed `append` does. */
  readViewAndEntry(storeId: string, head: number): Transaction {
    const readView = this.readView(storeId);
    return { ...readView, failure: [...readView.failure, { type: "range", key: this.keys.entry(head + 1) }] };
  }

  /** Like `readView`, but also returns the records about the members' own snapshots. `copiesOf` reads them. */
  readViewAndCopies(storeId: string): Transaction {
    const readView = this.readView(storeId);
    return { ...readView, failure: [...readView.failure, { type: "range", ...this.keys.copies }] };
  }

  /**
   * Replaces the record about a member's own snapshot. `revision`: that of the current record, or 0. So an attempt that
   * arrives late changes nothing. Fails with a view, and the records of all members.
   */
  writeCopy(storeId: string, memberId: string, revision: number, record: SnapshotCopy): Transaction {
    const key = this.keys.copy(memberId);
    return {
      compare: [this.#isStore(storeId), { key, modRevision: revision }],
      success: [{ type: "put", key, value: encodeCopyRecord(record) }],
      failure: [...this.#view, { type: "range", ...this.keys.copies }],
    };
  }

  /** Like `writeCopy`, but also ends the member's fetch, and replaces or deletes the record of its displaced snapshot. */
  promiseCopy(
    storeId: string,
    memberId: string,
    revision: number,
    record: SnapshotCopy,
    displaced: SnapshotCopy | undefined,
  ): Transaction {
    const write = this.writeCopy(storeId, memberId, revision, record);
    const key = this.keys.besideCopy(memberId, "displaced");
    const beside: readonly Operation[] = [
      { type: "delete", key: this.keys.besideCopy(memberId, "fetch") },
      displaced === undefined ? { type: "delete", key } : { type: "put", key, value: encodeCopyRecord(displaced) },
    ];
    return { ...write, success: [...beside, ...write.success] };
  }

  /** Asks the leader to keep the entries after `index`. `revision`: as for `writeCopy`. */
  announceFetch(storeId: string, memberId: string, revision: number, index: number): Transaction {
    const key = this.keys.besideCopy(memberId, "fetch");
    return {
      compare: [this.#isStore(storeId), { key: this.keys.copy(memberId), modRevision: revision }],
      success: [{ type: "put", key, value: encodeCopyRecord({ type: "fetch", index }) }],
      failure: this.#view,
    };
  }

  /**
   * Allows the deletion of entries up to `index`, on condition that the copies on which this relies are unchanged.
   * `formerRevision`: the revision of the previous snapshot in etcd or of the previous truncation, or 0.
   */
  truncateLog(
    guard: readonly Compare[],
    formerRevision: number,
    copies: readonly SeenCopy[],
    index: number,
  ): Transaction {
    const key = this.keys.snapshot;
    const unchanged = copies.map(({ memberId, revision }) => ({
      key: this.keys.copy(memberId),
      modRevision: revision,
    }));
    return {
      compare: [...guard, { key, modRevision: formerRevision }, ...unchanged],
      success: [{ type: "put", key, value: encodeLogCut(index) }],
      failure: this.#view,
    };
  }

  /** The conditions of every write of a leader. */
  guard(storeId: string, term: number): readonly Compare[] {
    return [this.#isStore(storeId), { key: this.keys.leader, modRevision: term }];
  }

  /** Begins a term, which is the revision of the successful transaction. `hosts`: written together with the claim. */
  claim(grounds: ClaimConditions, claim: LeaderClaim, hosts?: Uint8Array | undefined): Transaction {
    const { leader, heartbeat, head } = this.keys;
    return {
      compare: [
        ...this.guard(grounds.storeId, grounds.term),
        { key: heartbeat, modRevision: grounds.heartbeatRevision },
        { key: head, value: encodeHead(grounds.head) },
      ],
      success: [{ type: "put", key: leader, value: encodeLeader(claim) }, ...this.#putHosts(hosts)],
      failure: this.#view,
    };
  }

  /** Ends a term, so that other members need not wait for the election timeout. */
  resign(guard: readonly Compare[], claim: number): Transaction {
    const value = encodeLeader({ memberId: undefined, claim });
    return { compare: guard, success: [{ type: "put", key: this.keys.leader, value }], failure: this.#view };
  }

  /** `invited`: the member that should take over. It is stored like a claim of the leadership. */
  heartbeat(guard: readonly Compare[], hosts?: Uint8Array | undefined, invited?: string | undefined): Transaction {
    const success = [this.#beat(), ...this.#putHosts(hosts)];
    if (invited !== undefined)
      success.push({ type: "put", key: this.keys.invite, value: encodeLeader({ memberId: invited, claim: 0 }) });
    return { compare: guard, success, failure: this.#view };
  }

  /** Writes a question or an objection about a member's name. The process is stored like a claim of the leadership. */
  notice(key: "join" | "keep", storeId: string, process: LeaderClaim): Transaction {
    return {
      compare: [this.#isStore(storeId)],
      success: [{ type: "put", key: this.keys[key], value: encodeLeader(process) }],
      failure: this.#view,
    };
  }

  /** Replaces a member's note. Writes nothing if the store has been replaced, and so has another id. */
  postNote(storeId: string, memberId: string, note: Uint8Array): Transaction {
    const put: Operation = { type: "put", key: this.keys.note(memberId), value: note };
    return { compare: [this.#isStore(storeId)], success: [put], failure: [] };
  }

  /**
   * Reads all notes; `pageOf` reads the answer. If `storeId` is given and the store has another id, the answer has no notes.
   */
  readNotes(storeId: string | undefined): Transaction {
    const compare = storeId === undefined ? [] : [this.#isStore(storeId)];
    return { compare, success: [{ type: "range", ...this.keys.notes }], failure: [] };
  }

  /** Stores a member's offer for a restore, which needs no store. */
  postOffer(memberId: string, value: Uint8Array): Transaction {
    return { compare: [], success: [{ type: "put", key: this.keys.offer(memberId), value }], failure: [] };
  }

  /** `pageOf` reads the answer. */
  readOffers(): Transaction {
    return { compare: [], success: [{ type: "range", ...this.keys.offers }], failure: [] };
  }

  /** Replaces or deletes a member's note about queries. */
  postQueryNote(storeId: string, memberId: string, value: Uint8Array | undefined): Transaction {
    const key = this.keys.queryNote(memberId);
    const write: Operation = value === undefined ? { type: "delete", key } : { type: "put", key, value };
    return { compare: [this.#isStore(storeId)], success: [write], failure: [] };
  }

  /** `pageOf` reads the answer. */
  readQueryNotes(storeId: string): Transaction {
    return { compare: [this.#isStore(storeId)], success: [{ type: "range", ...this.keys.queryNotes }], failure: [] };
  }

  postStorageMark(storeId: string, memberId: string, isMarked: boolean): Transaction {
    const key = this.keys.storageMark(memberId);
    const write: Operation = isMarked ? { type: "put", key, value: new Uint8Array() } : { type: "delete", key };
    return { compare: [this.#isStore(storeId)], success: [write], failure: [] };
  }

  /** `pageOf` reads the answer. */
  readStorageMarks(storeId: string): Transaction {
    return { compare: [this.#isStore(storeId)], success: [{ type: "range", ...this.keys.storageMarks }], failure: [] };
  }

  /** Reads the keys that name the store's cluster of etcd; `pageOf` reads the answer. */
  readHome(): Transaction {
    return { compare: [], success: [{ type: "range", ...this.keys.clusters }], failure: [] };
  }

  /** Records that the store belongs to this etcd cluster, and to no other one. */
  writeHome(storeId: string, clusterId: number): Transaction {
    const key = this.keys.cluster(clusterId);
    const { key: first, rangeEnd } = this.keys.clusters;
    // etcd refuses a transaction that deletes a key and puts it.
    const others: readonly Operation[] = [
      { type: "delete", key: first, rangeEnd: key },
      { type: "delete", key: `${key}\0`, rangeEnd },
    ];
    return { compare: [this.#isStore(storeId)], success: [...others, { type: "put", key, value: EMPTY }], failure: [] };
  }

  /** Appends a record after entry `head`. Fails with a view, and the entry that is already at that index. */
  append(guard: readonly Compare[], head: number, record: Uint8Array): Transaction {
    const { keys } = this;
    return {
      compare: [...guard, { key: keys.head, value: encodeHead(head) }],
      success: [
        { type: "put", key: keys.head, value: encodeHead(head + 1) },
        { type: "put", key: keys.entry(head + 1), value: record },
      ],
      failure: [...this.#view, { type: "range", key: keys.entry(head + 1) }],
    };
  }

  /**
   * Asks whether the term is still current, and how long the log is. The last result holds the length. `kind`: see
   * `EtcdCoreOptions.barrier`.
   */
  barrier(guard: readonly Compare[], kind: "write" | "read"): Transaction {
    const head: Operation = { type: "range", key: this.keys.head };
    return { compare: guard, success: kind === "write" ? [this.#deleteNothing(), head] : [head], failure: this.#view };
  }

  /** Reads up to `limit` entries from an index on. `pageOf` reads the answer, which can be stale. */
  page(storeId: string, from: number, limit: number): Transaction {
    const { keys } = this;
    return {
      compare: [this.#isStore(storeId)],
      success: [...this.#view, { type: "range", key: keys.entry(from), rangeEnd: keys.watchedEnd, limit }],
      failure: this.#view,
    };
  }

  /**
   * Begins a snapshot. The revision of the successful transaction is the number for the chunks; no other attempt gets
   * the same one. The last result holds the current snapshot.
   */
  beginSnapshot(guard: readonly Compare[]): Transaction {
    const success: readonly Operation[] = [this.#beat(), { type: "range", key: this.keys.snapshot }];
    return { compare: guard, success, failure: this.#view };
  }

  putChunk(guard: readonly Compare[], number: number, position: number, chunk: Uint8Array): Transaction {
    const value = encodeChunk(number, position, chunk);
    return {
      compare: guard,
      success: [{ type: "put", key: this.keys.chunk(number, position), value }],
      failure: this.#view,
    };
  }

  /**
   * Makes a snapshot the current one when all of its chunks are written. `formerRevision`: the revision of the previous
   * snapshot, or 0. If a second attempt fails with a view of this snapshot, the first attempt was successful.
   */
  putSnapshot(guard: readonly Compare[], formerRevision: number, snapshot: ClusterSnapshot): Transaction {
    const key = this.keys.snapshot;
    return {
      compare: [...guard, { key, modRevision: formerRevision }],
      success: [{ type: "put", key, value: encodeClusterSnapshot(snapshot) }],
      failure: this.#view,
    };
  }

  /** Deletes the chunks of snapshots before the one with this number, which must be the current one. */
  forgetChunks(guard: readonly Compare[], number: number): Transaction {
    return { compare: guard, success: [{ type: "delete", ...this.keys.chunksBelow(number) }], failure: this.#view };
  }

  /** Deletes entries up to `to`, which a snapshot must contain. */
  forgetEntries(guard: readonly Compare[], from: number, to: number): Transaction {
    const { keys } = this;
    return {
      compare: guard,
      success: [{ type: "delete", key: keys.entry(from), rangeEnd: keys.entry(to + 1) }],
      failure: this.#view,
    };
  }

  /** Reads one chunk, which is the first result. Fails with a view if the store is another one. */
  readChunk(storeId: string, number: number, position: number): Transaction {
    return {
      compare: [this.#isStore(storeId)],
      success: [{ type: "range", key: this.keys.chunk(number, position) }],
      failure: this.#view,
    };
  }

  putKept(guard: readonly Compare[], name: string, position: number, frame: Uint8Array): Transaction {
    const key = this.keys.keptFrame(name, position);
    return { compare: guard, success: [{ type: "put", key, value: frame }], failure: [] };
  }

  /** Replaces or deletes the label of a kept backup. */
  labelKept(guard: readonly Compare[], name: string, value: Uint8Array | undefined): Transaction {
    const key = this.keys.keptLabel(name);
    const write: Operation = value === undefined ? { type: "delete", key } : { type: "put", key, value };
    return { compare: guard, success: [write], failure: [] };
  }

  forgetKept(guard: readonly Compare[], name: string): Transaction {
    const label: Operation = { type: "delete", key: this.keys.keptLabel(name) };
    return { compare: guard, success: [{ type: "delete", ...this.keys.keptFrames(name) }, label], failure: [] };
  }

  forgetAllKept(): Transaction {
    return { compare: [], success: [{ type: "delete", ...this.keys.kept }], failure: [] };
  }

  /** `pageOf` reads the answer. */
  readKeptKeys(): Transaction {
    return { compare: [], success: [{ type: "range", ...this.keys.kept, keysOnly: true }], failure: [] };
  }

  /** `pageOf` reads the answer. */
  readKeptLabels(): Transaction {
    return { compare: [], success: [{ type: "range", ...this.keys.keptLabels }], failure: [] };
  }

  /** Reads one frame of a kept backup; `pageOf` reads the answer. */
  readKept(name: string, position: number): Transaction {
    return { compare: [], success: [{ type: "range", key: this.keys.keptFrame(name, position) }], failure: [] };
  }

  #isStore(storeId: string): Compare {
    return { key: this.keys.store, value: encodeIdentity(storeId) };
  }

  #deleteNothing(): Operation {
    return { type: "delete", key: this.keys.nothing };
  }

  #putHosts(hosts: Uint8Array | undefined): readonly Operation[] {
    return hosts === undefined ? [] : [{ type: "put", key: this.keys.hosts, value: hosts }];
  }

  #beat(): Operation {
    return { type: "put", key: this.keys.heartbeat, value: EMPTY };
  }
}

/** Reads the view in the answer to a failed transaction or to `page`. */
export function viewOf({ results }: TransactionResult): StoreView {
  const [store, leader, heartbeat, head, snapshot, hosts] = results.map(firstOf);
  return {
    storeId: store === undefined ? undefined : read(store, decodeIdentity),
    leader: leader === undefined ? undefined : leaderOf(leader),
    heartbeatRevision: heartbeat?.modRevision ?? 0,
    head: head === undefined ? undefined : read(head, decodeHead),
    ...snapshotOf(snapshot),
    hosts,
  };
}

/** Reads the value of the snapshot's key. */
export function snapshotOf(keyValue: KeyValue | undefined): Pick<StoreView, "snapshot" | "cut"> {
  if (keyValue === undefined) return { snapshot: undefined, cut: undefined };
  const revision = keyValue.modRevision;
  if (versionOf(keyValue.value) === copyFormat) {
    return { snapshot: undefined, cut: { index: read(keyValue, decodeLogCut, copyFormat), revision } };
  }
  return { snapshot: { ...read(keyValue, decodeClusterSnapshot), revision }, cut: undefined };
}

/** Index of the last entry that may be deleted, because a snapshot contains it. */
export function goneIndexOf({ snapshot, cut }: Pick<StoreView, "snapshot" | "cut">): number {
  return snapshot?.index ?? cut?.index ?? 0;
}

/** Reads the records in the answer to `readViewAndCopies` or to a failed `writeCopy`. */
export function copiesOf({ results }: TransactionResult, keys: StoreKeys): readonly SeenCopy[] {
  const range = results.at(-1);
  if (range?.type !== "range") return [];
  return range.keyValues.map((keyValue) => ({
    memberId: keys.holderOf(keyValue.key),
    isBeside: keys.isBesideCopy(keyValue.key),
    revision: keyValue.modRevision,
    record: read(keyValue, decodeCopyRecord, copyFormat),
  }));
}

/** Reads the value of the leader's key. */
export function leaderOf(keyValue: KeyValue): SeenLeader {
  return { ...read(keyValue, decodeLeader), term: keyValue.modRevision };
}

/** Reads the value of an entry's key. */
export function entryOf(keyValue: KeyValue, index: number): Entry {
  return read(keyValue, (bytes) => decodeEntry(bytes, index));
}

/** Reads the length of the log in the answer to a successful `barrier`. */
export function barrierHeadOf(result: TransactionResult): number | undefined {
  const head = firstOf(result.results.at(-1));
  return head === undefined ? undefined : read(head, decodeHead);
}

/** Reads the entry in the answer to a failed `append`. */
export function occupantOf({ results }: TransactionResult): KeyValue | undefined {
  return firstOf(results.at(-1));
}

/** Reads the entries in the answer to a successful `page`. */
export function pageOf({ results }: TransactionResult): readonly KeyValue[] {
  const range = results.at(-1);
  return range?.type === "range" ? range.keyValues : [];
}

function firstOf(result: OperationResult | undefined): KeyValue | undefined {
  return result?.type === "range" ? result.keyValues[0] : undefined;
}

/** Decodes a record. Throws an `EngineError` that names the key. `newest`: the newest format that `decode` reads. */
function read<Value>({ key, value }: KeyValue, decode: (bytes: Uint8Array) => Value, newest = formatVersion): Value {
  try {
    return decode(value);
  } catch (error) {
    const version = versionOf(value);
    if (version !== undefined && version > newest) {
      const problem = `the key ${key} in etcd has format ${version}, this hawser reads up to ${newest}`;
      throw new EngineError("ERR_STORE_VERSION", `${problem}; use the version that wrote it`, { cause: error });
    }
    const problem = `the key ${key} in etcd is damaged: ${messageOf(error)}`;
    throw new EngineError("ERR_STORE_CORRUPT", `${problem}; restore etcd from a backup`, { cause: error });
  }
}

const EMPTY: Uint8Array = new Uint8Array();
