import type { KeysSummary } from "../../../generated/state/messages.ts";
import { type KeyRecord, partsOfScoped, scopedText } from "../../protocol/replicated/keys/key-records.ts";
import type { KeyStore, KeySums } from "../../protocol/replicated/keys/key-store.ts";
import { textOf } from "./byte-text.ts";
import { pageOf } from "./layers/layered-tree.ts";
import { NUMBER_BYTES, takeNumber, writeNumber } from "./sortable-number.ts";
import type { StateStore } from "./state-store.ts";
import { StoredSums } from "./stored-sums.ts";
import { decodeValue, encodeValue } from "./stored-values.ts";
import type { Key, Pair, Tree } from "./tree.ts";

/**
 * Idempotency keys in two trees. The answers are in the order of their expiry, so they are written and deleted in sequence.
 * The tree in the random order of names has only the expiry. RocksDB's own expiry is not used, because members would
 * disagree on quotas.
 */
export class StoredKeys implements KeyStore {
  readonly sums: KeySums;
  readonly lastExpiries: Map<number, number>;
  readonly #expiries: Tree;
  readonly #answers: Tree;
  /** No key expires before this time. */
  #firstExpiry: number;
  /** The first answers in reverse, so that not every expiry needs a seek. */
  #next: Pair[] = [];
  /** The last name that was not found. A command looks for its key and then adds it. */
  #missed: string | undefined;

  constructor(store: StateStore, summary: KeysSummary = { bytes: 0, firstExpiry: 0, versions: [] }) {
    this.sums = new StoredSums(store, summary.bytes);
    this.lastExpiries = new Map(summary.versions.map(({ version, lastExpiry }) => [version, lastExpiry]));
    this.#expiries = store.tree(EXPIRIES_TREE);
    this.#answers = store.tree(ANSWERS_TREE);
    this.#firstExpiry = summary.firstExpiry;
  }

  get size(): number {
    return this.#answers.size;
  }

  get summary(): KeysSummary {
    const versions = Array.from(this.lastExpiries, ([version, lastExpiry]) => ({ version, lastExpiry }));
    return { bytes: this.sums.bytes, firstExpiry: this.#firstExpiry, versions };
  }

  get lastExpiry(): number {
    const last = this.#answers.visit({ reverse: true }, () => false);
    return last === undefined ? 0 : expiryIn(last);
  }

  find(owner: string, name: string, tenant: string | undefined): KeyRecord | undefined {
    const pair = this.#answerOf(scopedText(owner, name, tenant));
    return pair && recordOf(pair);
  }

  put({ owner, name, tenant, fingerprint, claimsDigest, index, result, expiresAt }: KeyRecord): KeyRecord | undefined {
    const scoped = scopedText(owner, name, tenant);
    const old = this.#answerOf(scoped);
    const replaced = old && this.#remove(old);
    const key = answerKey(expiresAt, scoped);
    this.#missed = undefined;
    this.#expiries.replace(scoped, undefined, encodeValue({ type: "KeyExpiry", at: expiresAt }));
    this.#answers.replace(key, undefined, encodeValue({ type: "KeyAnswer", fingerprint, claimsDigest, index, result }));
    this.#firstExpiry = Math.min(this.#firstExpiry, expiresAt);
    if (old !== undefined || key < (this.#next[0]?.[0] ?? "")) this.#next = [];
    return replaced;
  }

  takeExpired(nowUnixMs: number): KeyRecord | undefined {
    if (nowUnixMs < this.#firstExpiry) return undefined;
    if (this.#next.length === 0) this.#next = pageOf(this.#answers, { low: this.#floor() }, NEXT_KEYS).reverse();
    const first = this.#next.at(-1);
    if (first === undefined) return undefined;
    this.#firstExpiry = expiryIn(first[0]);
    if (nowUnixMs < this.#firstExpiry) return undefined;
    this.#next.pop();
    return this.#remove(first);
  }

  ascending(): Iterable<KeyRecord> {
    return this.view();
  }

  expiringFrom(unixMs: number): Iterable<KeyRecord> {
    return recordsOf(this.#answers.walk({ low: answerKey(Math.max(unixMs, this.#firstExpiry), "") }));
  }

  view(): Iterable<KeyRecord> {
    return recordsOf(this.#answers.walk({ low: this.#floor() }));
  }

  #floor(): string {
    return answerKey(this.#firstExpiry, "");
  }

  #answerOf(scoped: string): Pair | undefined {
    const expiry = scoped === this.#missed ? undefined : this.#expiries.get(scoped);
    if (expiry === undefined) {
      this.#missed = scoped;
      return undefined;
    }
    const key = answerKey(decodeValue<"KeyExpiry">(expiry).at, scoped);
    return [key, this.#answers.get(key) as string];
  }

  #remove(pair: Pair): KeyRecord {
    const record = recordOf(pair);
    const { owner, name, tenant, expiresAt } = record;
    this.#answers.replace(pair[0], pair[1], undefined);
    this.#expiries.replace(
      scopedText(owner, name, tenant),
      encodeValue({ type: "KeyExpiry", at: expiresAt }),
      undefined,
    );
    return record;
  }
}

export function answerKey(expiresAt: number, scoped: string): string {
  writeNumber(expiresAt, timeBytes, 0);
  return [textOf(timeBytes), scoped].join("");
}

function expiryIn(key: Key): number {
  for (let at = 0; at < NUMBER_BYTES; at++) timeBytes[at] = (key as string).charCodeAt(at);
  return takeNumber(timeBytes, 0);
}

export function recordOf([key, value]: Pair): KeyRecord {
  const { owner, name, tenant } = partsOfScoped((key as string).slice(NUMBER_BYTES));
  const { fingerprint, claimsDigest, index, result } = decodeValue<"KeyAnswer">(value);
  return { owner, name, tenant, fingerprint, claimsDigest, index, result, expiresAt: expiryIn(key) };
}

function* recordsOf(pairs: Iterable<Pair>): Generator<KeyRecord> {
  for (const pair of pairs) yield recordOf(pair);
}

export const EXPIRIES_TREE = "keys/expiries";
export const ANSWERS_TREE = "keys/answers";
const timeBytes = Buffer.alloc(NUMBER_BYTES);
const NEXT_KEYS = 64;
