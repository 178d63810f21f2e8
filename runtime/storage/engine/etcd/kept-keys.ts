import { type KeptStates, NotLeaderError, UnavailableError } from "../consensus.ts";
import type { Compare, KeyValue, Transaction, TransactionResult } from "./client/etcd-api.ts";
import { EtcdRequestError } from "./client/etcd-failure.ts";
import type { RetryingRequests } from "./snapshots/retrying-requests.ts";
import type { SnapshotAuthority } from "./snapshots/snapshot-writer.ts";
import { pageOf, type StoreTransactions } from "./store/store-transactions.ts";
import { unavailable } from "./store/unavailable.ts";

interface Parts {
  readonly requests: RetryingRequests;
  readonly transactions: StoreTransactions;
  /** `undefined` unless this member leads. */
  readonly authority: () => SnapshotAuthority | undefined;
  /** The part of etcd's quota that is not in use, as far as this member knows. */
  readonly freeBytes: () => number;
  /** Deletes etcd's history before a revision. */
  readonly compact: (revision: number) => Promise<void>;
}

/**
 * Keeps each state in etcd, for members without a directory. Each key has one frame of a backup, whose last frame shows that
 * it is complete. Only the leader can write, so a deposed one cannot replace the backup that its successor has kept.
 */
export function keptKeys({ requests, transactions, authority, freeBytes, compact }: Parts): KeptStates {
  const { keys } = transactions;
  async function transact(transaction: Transaction): Promise<TransactionResult> {
    const result = await requests.transact(transaction).catch((error: unknown) => {
      throw error instanceof EtcdRequestError ? unavailable(error.failure) : error;
    });
    if (!result.succeeded) throw new NotLeaderError();
    return result;
  }
  const labels = async () => pageOf(await transact(transactions.readKeptLabels()));
  const nameOf = ({ key }: KeyValue) => key.slice(keys.keptLabels.key.length);
  async function forget(guard: readonly Compare[], label: KeyValue): Promise<void> {
    await transact(transactions.forgetKept(guard, nameOf(label)));
    // The history still has the backups that this one has replaced, and a leader that fails at each start never reaches its
    // regular compaction. Later history stays, because followers may be watching it.
    if (authority() !== undefined) await compact(label.modRevision);
  }
  const placeOf = (name: string) => `etcd, under ${keys.keptFrames(name).key}`;
  return {
    async keep(name, frames, label) {
      const guard = authority()?.guard;
      if (guard === undefined) throw new NotLeaderError();
      // As for a snapshot, commands may wait while the state is read, so etcd gets it afterwards.
      const collected: Uint8Array[] = [];
      let leftBytes = freeBytes() / 2;
      for await (const frame of frames) {
        leftBytes -= frame.length;
        if (leftBytes < 0) throw new UnavailableError("it would take more than half of etcd's free quota: raise that");
        collected.push(frame);
      }
      for (const other of await labels()) if (other.value.length === 0) await forget(guard, other);
      await transact(transactions.forgetKept(guard, name));
      await transact(transactions.labelKept(guard, name, UNFINISHED));
      for (const [position, frame] of collected.entries())
        await transact(transactions.putKept(guard, name, position, frame));
      await transact(transactions.labelKept(guard, name, label));
      return placeOf(name);
    },
    async list() {
      const complete = (await labels()).filter(({ value }) => value.length > 0);
      return complete.map((each) => ({ name: nameOf(each), label: each.value, place: placeOf(nameOf(each)) }));
    },
    async delete(name) {
      for (const label of await labels()) if (nameOf(label) === name) await forget([], label);
    },
  };
}

/** Keeps states in `files`. Those in etcd are from before the members had directories, and must still expire. */
export function keptBesideKeys(files: KeptStates, inEtcd: KeptStates): KeptStates {
  return {
    keep: files.keep,
    list: async () => [...(await inEtcd.list()), ...(await files.list())],
    async delete(name) {
      await files.delete(name);
      await inEtcd.delete(name);
    },
  };
}

const UNFINISHED = new Uint8Array();
