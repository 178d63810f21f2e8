import type { KeyRollback, MarkedKeys } from "../../../../generated/log/messages.ts";
import type { CurrentEntry } from "../current-entry.ts";
import { migratorOf, type Transcoding } from "../migrator.ts";
import type { ServiceState } from "../service-state.ts";
import type { StateMachine } from "../state-machine.ts";
import type { IdempotencyKeys } from "./idempotency-keys.ts";
import type { KeyRecord } from "./key-records.ts";

interface Parts {
  readonly machine: StateMachine;
  readonly keys: IdempotencyKeys;
  readonly service: ServiceState;
  readonly entry: CurrentEntry;
}

/**
 * Transcodes the answers of idempotency keys after a rollback, so that code without the newer version can read them. Their
 * sizes count for quotas, so all members must rewrite the same keys in each entry. A batch therefore ends only between two
 * times of expiry.
 */
export class KeyRewriting {
  readonly #parts: Parts;
  /** The keys that are left. Keys in memory cannot be sought by time, so the view is kept between batches. */
  #left: Generator<KeyRecord, undefined> | undefined;
  /** The key that has ended the last batch, and is not rewritten yet. */
  #next: KeyRecord | undefined;

  constructor(parts: Parts) {
    this.#parts = parts;
  }

  /** Without `batchSize`, all keys are rewritten at once, as the released formats demand. */
  versionChanged(previous: number, batchSize: number | undefined): void {
    const { service, keys, entry } = this.#parts;
    const from = Math.max(previous, service.keyRollback?.from ?? 0);
    if (service.keyRollback !== undefined) {
      const [firstIndex = 0, lastIndex = 0, version = 0] = service.keyMarks ?? [];
      this.#end(widened(service.keyRollback.marked, { firstIndex, lastIndex, version }));
    }
    const transcoding = this.#transcoding(from);
    if (transcoding?.result === undefined) return;
    if (batchSize !== undefined) {
      service.keyRollback = {
        from,
        index: entry.index,
        after: entry.atUnixMs,
        until: keys.lastExpiry,
        marked: undefined,
      };
      this.runBatch(batchSize);
      return;
    }
    let marked: MarkedKeys | undefined;
    for (const key of keys.live(entry.atUnixMs)) marked = widened(marked, this.#rewrite(key, transcoding));
    keys.forgetVersionsAfter(transcoding.version);
    this.#end(marked);
  }

  runBatch(batchSize: number): void {
    const { service, keys, entry } = this.#parts;
    const progress = service.keyRollback as KeyRollback;
    const transcoding = this.#transcoding(progress.from) as Transcoding;
    let { after, marked } = progress;
    let count = 0;
    this.#left ??= keysLeft(keys, progress);
    for (let key = this.#next ?? this.#left.next().value; key !== undefined; key = this.#left.next().value) {
      // The key may have expired since the view was made, and another command may have taken its name.
      if (keys.get(key.owner, key.name, entry.atUnixMs, key.tenant)?.index !== key.index) continue;
      if (count >= Math.max(1, batchSize) && key.expiresAt > after) {
        this.#next = key;
        service.keyRollback = { ...progress, after, marked };
        return;
      }
      marked = widened(marked, this.#rewrite(key, transcoding));
      after = key.expiresAt;
      count += 1;
    }
    keys.forgetVersionsAfter(transcoding.version);
    this.#end(marked);
  }

  closeView(): void {
    this.#left?.return(undefined);
    this.#left = undefined;
    this.#next = undefined;
  }

  #rewrite(key: KeyRecord, transcoding: Transcoding): MarkedKeys {
    const { keys, service } = this.#parts;
    const transcoded = key.result && transcoding.result?.(key.result);
    if (transcoded !== undefined) keys.add({ ...key, result: transcoded.result });
    const version = Math.max(transcoded?.neededVersion ?? 0, service.versionForKey(key.index));
    return { firstIndex: key.index, lastIndex: key.index, version };
  }

  #transcoding(from: number): Transcoding | undefined {
    const { machine, service } = this.#parts;
    return migratorOf(machine)?.transcoding(from, service.version);
  }

  #end(marked: MarkedKeys | undefined): void {
    const { service } = this.#parts;
    this.closeView();
    service.keyRollback = undefined;
    service.keyMarks = marked && [marked.firstIndex, marked.lastIndex, marked.version];
  }
}

function* keysLeft(keys: IdempotencyKeys, { index, after, until }: KeyRollback): Generator<KeyRecord, undefined> {
  for (const key of keys.expiringFrom(after)) {
    if (key.expiresAt > until) return;
    if (key.expiresAt > after && key.index < index) yield key;
  }
}

/** Version 0 marks no keys. */
function widened(marked: MarkedKeys | undefined, added: MarkedKeys): MarkedKeys | undefined {
  if (added.version === 0) return marked;
  const { firstIndex, lastIndex, version } = marked ?? added;
  return {
    firstIndex: Math.min(firstIndex, added.firstIndex),
    lastIndex: Math.max(lastIndex, added.lastIndex),
    version: Math.max(version, added.version),
  };
}
