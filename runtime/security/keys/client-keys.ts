import { keyBytes } from "./key-pair.ts";

/**
 * A list for the option `clientKeys` that you can change while servers run. A client with an added key can connect at
 * once. Removing a key also ends its clients' connections at once, and the sessions of its workers; with the transport
 * `zeromq`, existing connections continue until they end by themselves.
 */
export class ClientKeys extends Set<string> {
  readonly #watchers = new Set<KeysRemoved>();

  /** Throws `InvalidArgumentError` for an invalid key. */
  override add(publicKey: string): this {
    keyBytes("the public key", publicKey);
    return super.add(publicKey);
  }

  override delete(publicKey: string): boolean {
    const wasThere = super.delete(publicKey);
    if (wasThere) this.#tell([publicKey]);
    return wasThere;
  }

  override clear(): void {
    this.replaceWith([]);
  }

  /** Replaces all keys by these. Throws `InvalidArgumentError` for an invalid key, and then changes nothing. */
  replaceWith(publicKeys: Iterable<string>): void {
    const next = new ClientKeys(publicKeys);
    const removed = [...this].filter((publicKey) => !next.has(publicKey));
    super.clear();
    for (const publicKey of next) super.add(publicKey);
    this.#tell(removed);
  }

  /** For transports: calls `removed` when keys are removed, until the returned function is called. */
  watch(removed: KeysRemoved): () => void {
    this.#watchers.add(removed);
    return () => this.#watchers.delete(removed);
  }

  #tell(removed: readonly string[]): void {
    if (removed.length === 0) return;
    for (const watcher of this.#watchers) watcher(new Set(removed));
  }
}

/** Called with keys that are no longer admitted. */
export type KeysRemoved = (publicKeys: ReadonlySet<string>) => void;
