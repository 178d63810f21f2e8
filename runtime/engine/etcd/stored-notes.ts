import type { MemberId } from "../../protocol/index.ts";
import { type MemberNotes, UnavailableError } from "../consensus.ts";
import { EtcdRequestError } from "./client/etcd-failure.ts";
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
      const id = storeId();
      if (id === undefined) throw new UnavailableError("the engine has not opened its store");
      await requests.transact(transactions.postNote(id, memberId, note)).catch(refuse);
    },
    async read() {
      const notes = pageOf(await requests.transact(transactions.readNotes(storeId())).catch(refuse));
      return new Map(notes.map(({ key, value }) => [transactions.keys.authorOf(key), value]));
    },
  };
}

function refuse(error: unknown): never {
  throw error instanceof EtcdRequestError ? unavailable(error.failure) : error;
}
