import { EngineError, type SnapshotRef } from "../../consensus.ts";
import { type ClusterSnapshot, DamagedRecordError, decodeChunk } from "../../stored-records.ts";
import type { RequestFailure } from "../client/etcd-api.ts";
import { EtcdRequestError } from "../client/etcd-failure.ts";
import { type StoreTransactions, viewOf } from "../store/store-transactions.ts";
import type { RetryingRequests } from "./retrying-requests.ts";

/** The outcome of an attempt to read a snapshot. */
export type ReadSnapshot =
  | { readonly type: "whole"; readonly snapshot: SnapshotRef }
  /** The snapshot was replaced meanwhile, or etcd does not answer. The snapshot itself is not damaged. */
  | { readonly type: "gone"; readonly failure: RequestFailure | undefined };

/**
 * Reads and checks all chunks of a snapshot before the application gets any of them. An application that has begun to
 * replace its state must be able to finish, but etcd may fail or the snapshot may be replaced at any time.
 *
 * Errors: `EngineError` with `ERR_STORE_CORRUPT` for a missing or damaged chunk.
 */
export async function readSnapshot(
  requests: RetryingRequests,
  transactions: StoreTransactions,
  storeId: string,
  snapshot: ClusterSnapshot,
  progressed: (doneBytes: number) => void,
): Promise<ReadSnapshot> {
  const chunks: Uint8Array[] = [];
  let doneBytes = 0;
  try {
    for (let position = 0; position < snapshot.chunkCount; position++) {
      const { results } = await requests.transact(transactions.readChunk(storeId, snapshot.number, position));
      const [range] = results;
      const bytes = range?.type === "range" ? range.keyValues[0]?.value : undefined;
      if (bytes === undefined) return await missing(requests, transactions, storeId, snapshot, position);
      chunks.push(decodeChunk(bytes, snapshot.number, position));
      doneBytes += bytes.length;
      progressed(doneBytes);
    }
  } catch (error) {
    if (error instanceof EtcdRequestError) return { type: "gone", failure: error.failure };
    if (error instanceof DamagedRecordError) throw corrupt(transactions, snapshot, chunks.length, error.message);
    throw error;
  }
  return { type: "whole", snapshot: { index: snapshot.index, chunks: each(chunks) } };
}

async function missing(
  requests: RetryingRequests,
  transactions: StoreTransactions,
  storeId: string,
  snapshot: ClusterSnapshot,
  position: number,
): Promise<ReadSnapshot> {
  // This request never gets a stale answer. A stale one might still show the old snapshot.
  const present = viewOf(await requests.transact(transactions.readView(storeId)));
  if (present.storeId !== storeId || present.snapshot?.number !== snapshot.number) {
    return { type: "gone", failure: undefined };
  }
  throw corrupt(transactions, snapshot, position, "it is missing");
}

/** Each chunk is released here as soon as the application has it. */
async function* each(chunks: Uint8Array[]): AsyncGenerator<Uint8Array> {
  chunks.reverse();
  for (let chunk = chunks.pop(); chunk !== undefined; chunk = chunks.pop()) yield chunk;
}

function corrupt(
  { keys }: StoreTransactions,
  snapshot: ClusterSnapshot,
  position: number,
  problem: string,
): EngineError {
  const chunk = `chunk ${position} of the snapshot of entry ${snapshot.index}`;
  const key = keys.chunk(snapshot.number, position);
  return new EngineError("ERR_STORE_CORRUPT", `${chunk} is damaged, under the key ${key} in etcd: ${problem}`);
}
