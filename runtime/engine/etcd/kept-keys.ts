import { type KeptStates, NotLeaderError, UnavailableError } from "../consensus.ts";
import type { Transaction } from "./client/etcd-api.ts";
import { EtcdRequestError } from "./client/etcd-failure.ts";
import type { RetryingRequests } from "./snapshots/retrying-requests.ts";
import type { SnapshotAuthority } from "./snapshots/snapshot-writer.ts";
import type { StoreTransactions } from "./store/store-transactions.ts";
import { unavailable } from "./store/unavailable.ts";

interface Parts {
  readonly requests: RetryingRequests;
  readonly transactions: StoreTransactions;
  /** `undefined` unless this member leads. */
  readonly authority: () => SnapshotAuthority | undefined;
  /** The part of etcd's quota that is not in use, as far as this member knows. */
  readonly freeBytes: () => number;
}

/**
 * Keeps each state in etcd, for members without a directory. Each key has one frame of a backup, whose last frame shows that
 * it is complete. Only the leader can write, so a deposed one cannot replace the backup that its successor has kept.
 */
export function keptKeys({ requests, transactions, authority, freeBytes }: Parts): KeptStates {
  async function write(transaction: Transaction): Promise<void> {
    const result = await requests.transact(transaction).catch((error: unknown) => {
      throw error instanceof EtcdRequestError ? unavailable(error.failure) : error;
    });
    if (!result.succeeded) throw new NotLeaderError();
  }
  return {
    async keep(name, frames) {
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
      await write(transactions.forgetKept(guard, name));
      for (const [position, frame] of collected.entries())
        await write(transactions.putKept(guard, name, position, frame));
      return `etcd, under ${transactions.keys.keptFrames(name).key}`;
    },
  };
}
