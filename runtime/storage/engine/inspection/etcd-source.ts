import { EngineError } from "../consensus.ts";
import type { Transaction, TransactionResult } from "../etcd/client/etcd-api.ts";
import { EtcdClient } from "../etcd/client/etcd-client.ts";
import { EtcdRequestError } from "../etcd/client/etcd-failure.ts";
import { ownRecord } from "../etcd/core/snapshot-search.ts";
import { limits } from "../etcd/limits.ts";
import { checkEtcdEngineOptions, type EtcdEngineOptions } from "../etcd/options.ts";
import type { SnapshotFile } from "../etcd/store/copy-records.ts";
import { StoreKeys } from "../etcd/store/store-keys.ts";
import {
  copiesOf,
  entryOf,
  goneIndexOf,
  pageOf,
  type SeenCopy,
  StoreTransactions,
  viewOf,
} from "../etcd/store/store-transactions.ts";
import { clusterOf } from "../etcd/store-check.ts";
import { type ClusterSnapshot, DamagedRecordError, decodeChunk } from "../stored-records.ts";
import { type LogSource, NoStoreError } from "./log-source.ts";
import { hasData } from "./read-log.ts";

/**
 * Opens the log in etcd for reading. It sends only reads, so a user who may not write is enough. Throws `InvalidArgumentError` and
 * `EngineError`.
 */
export function openEtcdSource(options: Omit<EtcdEngineOptions, "memberId">): Promise<LogSource> {
  return withReader(options, (reader) => reader.open());
}

/** Whether etcd has a store with more than an unfinished restore. Throws like `openEtcdSource`. */
export async function etcdHasData(options: Omit<EtcdEngineOptions, "memberId">): Promise<boolean> {
  if (await hasData(() => openEtcdSource(options))) return true;
  // After a restore onto a member's disk, the log begins with the mark of the restore until a second member has the snapshot.
  return withReader(options, async (reader) => {
    const copies = await reader.copies();
    reader.close();
    return copies.some(({ record }) => record.type === "copy");
  });
}

/** The digest of the snapshot that a member has promised to keep on its disk, if any. Throws like `openEtcdSource`. */
export function promisedDigest({ memberId, ...options }: EtcdEngineOptions): Promise<string | undefined> {
  return withReader(options, async (reader) => {
    const record = ownRecord(await reader.copies(), memberId)?.record;
    reader.close();
    return record?.type === "copy" ? record.digest : undefined;
  });
}

/** Stores a member's offer for a restore, and resolves with those of all members. Throws like `openEtcdSource`. */
export function exchangeOffers(
  { memberId, ...options }: EtcdEngineOptions,
  offer: Uint8Array,
): Promise<ReadonlyMap<string, Uint8Array>> {
  return withReader(options, async (reader) => {
    const offers = await reader.exchangeOffers(memberId, offer);
    reader.close();
    return offers;
  });
}

/** Lets a stopped member promise another file with the same state. Throws like `openEtcdSource`. */
export function replacePromise(
  { memberId, ...options }: EtcdEngineOptions,
  storeId: string,
  former: SnapshotFile,
  fresh: SnapshotFile,
): Promise<void> {
  return withReader(options, async (reader) => {
    const isReplaced = await reader.replaceCopy(storeId, memberId, former, fresh);
    if (!isReplaced)
      throw new EngineError("ERR_STORE_FAILED", `the promise of ${memberId} has changed in etcd: repeat the command`);
    reader.close();
  });
}

/** Passes the frames of a backup that a leader has kept in etcd to `use`. Throws like `openEtcdSource`. */
export function withKeptFrames<Result>(
  options: Omit<EtcdEngineOptions, "memberId">,
  name: string,
  use: (frames: AsyncIterable<Uint8Array>) => Promise<Result>,
): Promise<Result> {
  return withReader(options, async (reader) => {
    const result = await use(reader.keptFrames(name));
    reader.close();
    return result;
  });
}

/** Deletes all backups that leaders have kept in etcd, and resolves with their prefixes. Throws like `openEtcdSource`. */
export function deleteKeptKeys(options: Omit<EtcdEngineOptions, "memberId">): Promise<readonly string[]> {
  return withReader(options, async (reader) => {
    // A mistyped prefix must not look like a finished erasure.
    await reader.open();
    const prefixes = await reader.deleteKept();
    reader.close();
    return prefixes;
  });
}

/** Connects to etcd. The connection is closed if `use` fails. */
async function withReader<Result>(
  options: Omit<EtcdEngineOptions, "memberId">,
  use: (reader: Reader) => Promise<Result>,
): Promise<Result> {
  const { client, prefix } = checkEtcdEngineOptions({ ...options, memberId: "reader" });
  const etcd = new EtcdClient(client);
  const reader = new Reader(etcd, client.endpoints.length, prefix);
  try {
    etcd.cluster.id = clusterOf(await etcd.statuses());
    return await use(reader);
  } catch (error) {
    reader.close();
    throw error;
  }
}

class Reader {
  readonly #client: EtcdClient;
  readonly #endpointCount: number;
  readonly #prefix: string;
  readonly #transactions: StoreTransactions;

  constructor(client: EtcdClient, endpointCount: number, prefix: string) {
    this.#client = client;
    this.#endpointCount = endpointCount;
    this.#prefix = prefix;
    this.#transactions = new StoreTransactions(new StoreKeys(prefix));
  }

  async open(attempt = 1): Promise<LogSource> {
    // No store has this id, so etcd answers with a view, as it does whenever a page of another store is requested.
    const view = viewOf(await this.#ask(this.#transactions.page(noStoreId, 1, 1)));
    const { storeId, head = 0, snapshot } = view;
    if (storeId === undefined) {
      throw new NoStoreError(
        "ERR_STORE_REPLACED",
        `etcd has no store under the prefix ${this.#prefix}; check the prefix`,
      );
    }
    const first = snapshot && (await this.#chunk(storeId, snapshot, 0));
    if (snapshot !== undefined && first === undefined && attempt < attemptsMax) return this.open(attempt + 1);
    const index = goneIndexOf(view);
    return {
      snapshot: index === 0 ? undefined : { index, chunks: snapshot && (() => this.#chunks(storeId, snapshot, first)) },
      lastIndex: head,
      entriesFrom: async (from) => {
        const page = pageOf(await this.#askOfStore(this.#transactions.page(storeId, from, entriesPerRequest)));
        return page.flatMap((stored) => {
          const index = this.#transactions.keys.indexOf(stored.key);
          return index === undefined ? [] : entryOf(stored, index);
        });
      },
      close: async () => this.close(),
    };
  }

  /** The records about the members' own snapshots. The answer is never stale, so the user must be allowed to write. */
  async copies(): Promise<readonly SeenCopy[]> {
    return copiesOf(await this.#ask(this.#transactions.readViewAndCopies(noStoreId)), this.#transactions.keys);
  }

  async replaceCopy(storeId: string, memberId: string, former: SnapshotFile, fresh: SnapshotFile): Promise<boolean> {
    const own = ownRecord(await this.copies(), memberId);
    if (own?.record.type !== "copy" || own.record.digest !== former.digest) return false;
    const write = this.#transactions.writeCopy(storeId, memberId, own.revision, { ...own.record, ...fresh });
    return (await this.#ask(write)).succeeded;
  }

  async exchangeOffers(memberId: string, offer: Uint8Array): Promise<ReadonlyMap<string, Uint8Array>> {
    await this.#ask(this.#transactions.postOffer(memberId, offer));
    const offers = pageOf(await this.#ask(this.#transactions.readOffers()));
    return new Map(offers.map(({ key, value }) => [this.#transactions.keys.authorOf(key), value]));
  }

  async *keptFrames(name: string): AsyncIterable<Uint8Array> {
    for (let position = 0; ; position++) {
      const [stored] = pageOf(await this.#ask(this.#transactions.readKept(name, position)));
      if (stored !== undefined) yield stored.value;
      else if (position > 0) return;
      else {
        const advice = "check the name and the prefix. A member with SNAPSHOTS keeps it in that directory, under kept/";
        throw new EngineError("ERR_STORE_FAILED", `etcd has no backup ${name} under ${this.#prefix}: ${advice}`);
      }
    }
  }

  async deleteKept(): Promise<readonly string[]> {
    const { key: start } = this.#transactions.keys.kept;
    const deleted = pageOf(await this.#ask(this.#transactions.readKeptKeys()));
    await this.#ask(this.#transactions.forgetAllKept());
    const names = new Set(deleted.map(({ key }) => key.slice(0, key.indexOf("/", start.length) + 1)));
    names.delete(this.#transactions.keys.keptLabels.key);
    return [...names];
  }

  close(): void {
    this.#client.close();
  }

  async *#chunks(storeId: string, snapshot: ClusterSnapshot, first: Uint8Array | undefined): AsyncIterable<Uint8Array> {
    for (let position = 0; position < snapshot.chunkCount; position++) {
      const chunk = position === 0 ? first : await this.#chunk(storeId, snapshot, position);
      if (chunk === undefined) {
        const message = `chunk ${position} of the snapshot is not in etcd; if a server has just replaced it, read it again`;
        throw new EngineError("ERR_STORE_FAILED", message);
      }
      yield chunk;
    }
  }

  async #chunk(storeId: string, { number }: ClusterSnapshot, position: number): Promise<Uint8Array | undefined> {
    const [stored] = pageOf(await this.#askOfStore(this.#transactions.readChunk(storeId, number, position)));
    try {
      return stored && decodeChunk(stored.value, number, position);
    } catch (error) {
      if (!(error instanceof DamagedRecordError)) throw error;
      throw new EngineError("ERR_STORE_CORRUPT", `the key ${stored?.key} in etcd is damaged: ${error.message}`);
    }
  }

  async #askOfStore(transaction: Transaction): Promise<TransactionResult> {
    const result = await this.#ask(transaction);
    if (!result.succeeded)
      throw new EngineError("ERR_STORE_REPLACED", "the store in etcd was replaced while it was read");
    return result;
  }

  /** Asks each endpoint once. */
  async #ask(transaction: Transaction): Promise<TransactionResult> {
    for (let attempt = 1; ; attempt++) {
      try {
        return await this.#client.transact(transaction, limits.etcdRequestTimeoutMs);
      } catch (cause) {
        if (!(cause instanceof EtcdRequestError)) throw cause;
        const isUnavailable = cause.failure.reason === "unavailable";
        if (!isUnavailable || attempt === this.#endpointCount) {
          const code = isUnavailable ? "ERR_STORE_UNAVAILABLE" : "ERR_STORE_DENIED";
          throw new EngineError(code, `cannot read etcd: ${cause.message}`, { cause });
        }
        this.#client.rotate("calls");
      }
    }
  }
}

const noStoreId = "00000000-0000-0000-0000-000000000000";
/** This many entries of maximum size fit into one answer. */
const entriesPerRequest = 32;
const attemptsMax = 5;
