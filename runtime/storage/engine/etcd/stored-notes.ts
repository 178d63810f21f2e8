import type { MemberId } from "../../../protocol/index.ts";
import { type MemberNotes, type StorageMarks, UnavailableError } from "../consensus.ts";
import type { QueryNoteStore } from "../query-notes.ts";
import type { EtcdClient } from "./client/etcd-client.ts";
import { EtcdRequestError } from "./client/etcd-failure.ts";
import { limits } from "./limits.ts";
import type { RetryingRequests } from "./snapshots/retrying-requests.ts";
import { pageOf, type StoreTransactions } from "./store/store-transactions.ts";
import { unavailable } from "./store/unavailable.ts";

/** Options of `storedNotes`. */
export interface StoredNotesOptions {
  readonly requests: RetryingRequests;
  readonly transactions: StoreTransactions;
  readonly memberId: MemberId;
  /** Returns the identity of the store, once it is known. */
  readonly storeId: () => string | undefined;
}

/** The members' notes, in keys that no member watches. Errors: `UnavailableError`. */
export function storedNotes({ requests, transactions, memberId, storeId }: StoredNotesOptions): MemberNotes {
  return {
    async post(note) {
      await requests.transact(transactions.postNote(known(storeId()), memberId, note)).catch(refuse);
    },
    async read() {
      const notes = pageOf(await requests.transact(transactions.readNotes(storeId())).catch(refuse));
      return new Map(notes.map(({ key, value }) => [transactions.keys.authorOf(key), value]));
    },
  };
}

/** These are not part of the notes, because an earlier hawser ignores a whole note that has a new field. */
export function storedMarks({ requests, transactions, memberId, storeId }: StoredNotesOptions): StorageMarks {
  return {
    async post(isMarked) {
      await requests.transact(transactions.postStorageMark(known(storeId()), memberId, isMarked));
    },
    async read() {
      const marks = pageOf(await requests.transact(transactions.readStorageMarks(known(storeId()))));
      return marks.map(({ key }) => transactions.keys.authorOf(key));
    },
  };
}

/** A read is not retried, because queries wait for it. */
export function storedQueryNotes(
  client: EtcdClient,
  { transactions, memberId, storeId }: StoredNotesOptions,
): QueryNoteStore {
  return {
    async read() {
      const answer = await client.transact(transactions.readQueryNotes(known(storeId())), limits.etcdAttemptTimeoutMs);
      return new Map(pageOf(answer).map(({ key, value }) => [transactions.keys.authorOf(key), value]));
    },
    prepare: (note) => client.prepare(transactions.postQueryNote(known(storeId()), memberId, note)),
  };
}

function known(storeId: string | undefined): string {
  if (storeId === undefined) throw new UnavailableError("the engine has not opened its store");
  return storeId;
}

function refuse(error: unknown): never {
  throw error instanceof EtcdRequestError ? unavailable(error.failure) : error;
}
