import { setTimeout as delay } from "node:timers/promises";
import { InvalidArgumentError } from "../../../../protocol/shared/errors.ts";
import { wrongOption } from "../../../../protocol/shared/option-errors.ts";
import { NotLeaderError } from "../../consensus.ts";
import type { ClusterSnapshot } from "../../stored-records.ts";
import type { Compare, Transaction, TransactionResult } from "../client/etcd-api.ts";
import { EtcdRequestError } from "../client/etcd-failure.ts";
import { limits } from "../limits.ts";
import { goneIndexOf, pageOf, type StoreTransactions, snapshotOf, viewOf } from "../store/store-transactions.ts";
import type { HistoryCompaction } from "./history-compaction.ts";
import type { RetryingRequests } from "./retrying-requests.ts";

/** The leader's term in which a snapshot is written. Once it has ended, nothing more is written. */
export interface SnapshotAuthority {
  readonly storeId: string;
  readonly term: number;
  /** The conditions of every write. */
  readonly guard: readonly Compare[];
}

/**
 * Writes snapshots into etcd. First come the chunks, under a number that no other attempt uses, with pauses that leave
 * room for the writes of the log. Then the header makes them the current snapshot. Last, the data that the snapshot
 * replaces is deleted.
 *
 * A failed attempt leaves chunks behind, which the next snapshot deletes.
 *
 * Errors: `NotLeaderError`, `EtcdRequestError`.
 */
export class SnapshotWriter {
  readonly #requests: RetryingRequests;
  readonly #transactions: StoreTransactions;
  readonly #compaction: HistoryCompaction;
  /** The term and revision in which this process last deleted entries. */
  #truncation: { readonly term: number; readonly revision: number } | undefined;

  constructor(requests: RetryingRequests, transactions: StoreTransactions, compaction: HistoryCompaction) {
    this.#requests = requests;
    this.#transactions = transactions;
    this.#compaction = compaction;
  }

  /**
   * Writes a snapshot. Resolves when it is the current one, with the data that `removeReplaced` needs, or with
   * `undefined` if an earlier leader has stored a snapshot of the same entry.
   */
  async write(
    authority: SnapshotAuthority,
    index: number,
    chunks: readonly Uint8Array[],
  ): Promise<WrittenSnapshot | undefined> {
    const { guard, term } = authority;
    const begun = await this.#write(this.#transactions.beginSnapshot(guard));
    const number = begun.revision;
    const former = begun.results.at(-1);
    const formerKey = former?.type === "range" ? former.keyValues[0] : undefined;
    const formerIndex = goneIndexOf(snapshotOf(formerKey));
    if (index === formerIndex) return undefined;
    if (index < formerIndex) {
      throw new InvalidArgumentError(
        `the index of a snapshot must be above ${formerIndex}, the last one's, not ${index}`,
      );
    }
    for (const [position, chunk] of chunks.entries()) {
      const beganAt = performance.now();
      await this.#write(this.#transactions.putChunk(guard, number, position, chunk));
      // A pause as long as the write leaves half of the time to other requests.
      await delay(performance.now() - beganAt);
    }
    const formerRevision = formerKey?.modRevision ?? 0;
    await this.#putHeader(authority, formerRevision, { index, term, number, chunkCount: chunks.length });
    return { authority, index, number, formerRevision };
  }

  /**
   * Deletes older chunks and the entries that the snapshot contains. Then lets etcd delete its history up to the
   * previous deletion, so that a member that is only a little behind can still watch the changes that it missed.
   */
  async removeReplaced({ authority, index, number, formerRevision }: WrittenSnapshot): Promise<void> {
    const { guard, storeId, term } = authority;
    await this.#write(this.#transactions.forgetChunks(guard, number));
    const [oldest] = pageOf(await this.#requests.transact(this.#transactions.page(storeId, 1, 1)));
    const first = oldest === undefined ? undefined : this.#transactions.keys.indexOf(oldest.key);
    let revision = 0;
    for (let from = first ?? index + 1; from <= index; from += limits.etcdDeletionsMax) {
      const to = Math.min(index, from + limits.etcdDeletionsMax - 1);
      ({ revision } = await this.#write(this.#transactions.forgetEntries(guard, from, to)));
    }
    // The previous snapshot's header was written just before the entries that it replaced were deleted.
    const forgotten = this.#truncation?.term === term ? this.#truncation.revision : formerRevision;
    if (revision > 0) this.#truncation = { term, revision };
    if (forgotten > 0) await this.#compaction.compact(forgotten);
  }

  async #putHeader(
    { guard, storeId }: SnapshotAuthority,
    formerRevision: number,
    snapshot: ClusterSnapshot,
  ): Promise<void> {
    const put = this.#transactions.putSnapshot(guard, formerRevision, snapshot);
    const result = await this.#requests.transact(put).catch(async (error: unknown) => {
      if (!(error instanceof EtcdRequestError) || error.failure.reason !== "noSpace") throw error;
      // etcd may return this error although it has written the header.
      const look = await this.#requests.transact(this.#transactions.readView(storeId));
      if (viewOf(look).snapshot?.number !== snapshot.number) throw error;
      return look;
    });
    // An earlier attempt without an answer may have succeeded.
    if (!result.succeeded && viewOf(result).snapshot?.number !== snapshot.number) throw notLeader(result);
  }

  async #write(transaction: Transaction): Promise<TransactionResult> {
    const result = await this.#requests.transact(transaction);
    if (!result.succeeded) throw notLeader(result);
    return result;
  }
}

/**
 * Collects all chunks of a snapshot. The application waits only for this step, and can continue before the chunks are in
 * etcd.
 * `assertLeading` is called for each chunk and throws when the engine stops, so that a slow state machine cannot delay
 * the stop.
 *
 * Errors: `InvalidArgumentError` for a snapshot that is too large for etcd.
 */
export async function collectChunks(
  chunks: AsyncIterable<Uint8Array>,
  assertLeading: () => void,
): Promise<readonly Uint8Array[]> {
  const collected: Uint8Array[] = [];
  let byteLength = 0;
  for await (const chunk of chunks) {
    assertLeading();
    byteLength += chunk.length;
    if (chunk.length > limits.etcdChunkBytesMax) {
      const problem = `a chunk of the snapshot is ${chunk.length} bytes, the limit is ${limits.etcdChunkBytesMax}`;
      throw new InvalidArgumentError(`${problem} (etcdChunkBytesMax); give smaller ones`);
    }
    if (byteLength > limits.etcdSnapshotBytesMax) {
      const problem = `the snapshot is longer than ${limits.etcdSnapshotBytesMax} bytes (etcdSnapshotBytesMax)`;
      throw wrongOption("snapshots", (_, the) => {
        return `${problem}: etcd is not suitable for more; keep snapshots on the members' disks (${the("snapshots")}). The variables for that are SNAPSHOTS, SNAPSHOTS_ADDRESS and SNAPSHOTS_IN_ETCD=false`;
      });
    }
    collected.push(chunk);
  }
  return collected;
}

/** A snapshot that has become the current one, while the data that it replaces still exists. */
export interface WrittenSnapshot {
  readonly authority: SnapshotAuthority;
  readonly index: number;
  readonly number: number;
  readonly formerRevision: number;
}

function notLeader(result: TransactionResult): NotLeaderError {
  return new NotLeaderError(viewOf(result).leader?.memberId);
}
