import { KeyIndex } from "./key-index.ts";
import { ascendingIn, KeyOrder } from "./key-order.ts";
import { type KeyAddress, type KeyRecord, KeyRecords, ScopedName } from "./key-records.ts";
import type { KeyStore, KeySums } from "./key-store.ts";
import { MemorySums } from "./memory-sums.ts";

/** Idempotency keys in memory, almost entirely outside the heap. */
export class MemoryKeys implements KeyStore {
  readonly sums: KeySums = new MemorySums();
  lastExpiry = 0;
  readonly #records = new KeyRecords();
  readonly #order = new KeyOrder(this.#records);
  readonly #index: KeyIndex;
  /**
   * The key that was looked up last. A command looks up its key and then adds it, so this cache saves a second conversion.
   */
  readonly #sought = {
    owner: "",
    name: undefined as string | undefined,
    tenant: undefined as string | undefined,
    scoped: new ScopedName(),
    hash: 0,
  };

  constructor(hashSeed: number) {
    this.#index = new KeyIndex(this.#records, hashSeed);
  }

  get size(): number {
    return this.#order.size;
  }

  find(owner: string, name: string, tenant: string | undefined): KeyRecord | undefined {
    const { scoped, hash } = this.#seek(owner, name, tenant);
    const address = this.#index.find(scoped, hash);
    return address === undefined ? undefined : this.#records.read(address);
  }

  put(record: KeyRecord): KeyRecord | undefined {
    const { scoped, hash } = this.#seek(record.owner, record.name, record.tenant);
    const replaced = this.#index.find(scoped, hash);
    const address = this.#records.add(scoped, record);
    if (record.expiresAt > this.lastExpiry) this.lastExpiry = record.expiresAt;
    this.#order.add(address, replaced);
    const old = replaced === undefined ? undefined : this.#forget(replaced);
    this.#index.add(address, hash);
    return old;
  }

  takeExpired(nowUnixMs: number): KeyRecord | undefined {
    const { first } = this.#order;
    if (first === undefined || this.#records.expiresAt(first) > nowUnixMs) return undefined;
    this.#order.dropFirst();
    return this.#forget(first);
  }

  ascending(): Iterable<KeyRecord> {
    return recordsAt(this.#records, this.#order.ascending());
  }

  expiringFrom(unixMs: number): Iterable<KeyRecord> {
    const records = this.#records.frozen();
    return recordsAt(records, ascendingIn(this.#order.addresses(), records, unixMs));
  }

  view(): Iterable<KeyRecord> {
    return recordsAt(this.#records.frozen(), this.#order.addresses());
  }

  #seek(
    owner: string,
    name: string,
    tenant: string | undefined,
  ): { readonly scoped: ScopedName; readonly hash: number } {
    const sought = this.#sought;
    if (sought.name === name && sought.owner === owner && sought.tenant === tenant) return sought;
    sought.owner = owner;
    sought.name = name;
    sought.tenant = tenant;
    sought.scoped.set(owner, name, tenant);
    sought.hash = this.#index.hashOf(sought.scoped);
    return sought;
  }

  /** Removes a record that `KeyOrder` no longer has. */
  #forget(address: KeyAddress): KeyRecord {
    const record = this.#records.read(address);
    this.#index.delete(address, this.#seek(record.owner, record.name, record.tenant).hash);
    this.#records.delete(address);
    return record;
  }
}

function* recordsAt(records: Pick<KeyRecords, "read">, addresses: Iterable<KeyAddress>): Generator<KeyRecord> {
  for (const address of addresses) yield records.read(address);
}
