import { isBytes } from "../../wire/index.ts";
import { type Flow, type IdRange, idTypes } from "./flows.ts";
import { limits } from "./limits.ts";

/**
 * The ids that are in use on a connection, each with its call. Flows with the same `match` share their ids, because
 * they can share answers. All flows without `match` share the single id `undefined`.
 */
export class IdTable<Call> {
  readonly #byField = new Map<string | undefined, FieldIds<Call>>();

  get(flow: Pick<Flow, "match">, id: unknown): Call | undefined {
    return this.#idsOf(flow).get(keyOf(id));
  }

  reserve(flow: Flow, id: unknown, call: Call): void {
    const ids = this.#idsOf(flow);
    const key = keyOf(id);
    ids.set(key, call);
    if (ids.next === key) ids.next = key + 1;
  }

  release(flow: Flow, id: unknown): void {
    this.#idsOf(flow).delete(keyOf(id));
  }

  /** Finds the id for a call: `given`, or else any of the flow's range. Returns `undefined` if the call must wait. */
  findFree(flow: Flow, given: unknown): { readonly id: unknown } | undefined {
    if (given !== undefined || flow.ids === undefined) {
      return this.get(flow, given) === undefined ? { id: given } : undefined;
    }
    const { type, min, max } = flow.ids;
    const ids = this.#idsOf(flow);
    let candidate = ids.next ?? min;
    for (let tried = 0; tried <= max - min; tried++, candidate++) {
      if (candidate < min || candidate > max) candidate = min;
      if (ids.get(candidate) !== undefined) continue;
      ids.next = candidate;
      return { id: idTypes[type](candidate) };
    }
    return undefined;
  }

  #idsOf({ match }: Pick<Flow, "match">): FieldIds<Call> {
    const known = this.#byField.get(match);
    if (known !== undefined) return known;
    const ids = new FieldIds<Call>();
    this.#byField.set(match, ids);
    return ids;
  }
}

/**
 * The ids with which a cancel or a further request has left. Such a frame needs no answer, so its refusal can come at
 * any later time, when another call has the id.
 */
export class FollowUpIds {
  readonly #keys = new Set<Key>();

  add(id: unknown): void {
    if (!this.#isFull) this.#keys.add(keyOf(id));
  }

  mayHave(id: unknown): boolean {
    return this.#isFull || this.#keys.has(keyOf(id));
  }

  clear(): void {
    this.#keys.clear();
  }

  get #isFull(): boolean {
    return this.#keys.size >= limits.flowFollowUpIdsMax;
  }
}

export function firstId({ type, min }: IdRange): unknown {
  return idTypes[type](min);
}

type Key = number | string;

/** The calls by the values of one field. Counted ids lie close together, so most get the slot of their low bits, and not the map. */
class FieldIds<Call> {
  /** Where the search for a free id starts. Going round delays the reuse of an id for as long as possible. */
  next: number | undefined;
  readonly #slots = new Array<{ readonly key: Key; readonly call: Call } | undefined>(SLOTS);
  readonly #others = new Map<Key, Call>();

  get(key: Key): Call | undefined {
    const entry = this.#slots[slotOf(key)];
    return entry?.key === key ? entry.call : this.#others.get(key);
  }

  /** The key must be free. */
  set(key: Key, call: Call): void {
    if (this.#slots[slotOf(key)] === undefined) this.#slots[slotOf(key)] = { key, call };
    else this.#others.set(key, call);
  }

  delete(key: Key): void {
    if (this.#slots[slotOf(key)]?.key === key) this.#slots[slotOf(key)] = undefined;
    else this.#others.delete(key);
  }
}

function slotOf(key: Key): number {
  return typeof key === "number" ? key & (SLOTS - 1) : 0;
}

/** An integer has the same key as a number, a bigint and a string, because the search for a free id counts in numbers. */
function keyOf(id: unknown): Key {
  if (Number.isSafeInteger(id)) return id as number;
  if (typeof id === "object") {
    const plain = (_key: string, value: unknown) => (typeof value === "bigint" ? String(value) : value);
    return `:${JSON.stringify(withPlainBytes(id), plain)}`;
  }
  const text = String(id);
  const number = Number(text);
  return Number.isSafeInteger(number) && String(number) === text ? number : `=${text}`;
}

/** A `Buffer` and a `Uint8Array` with the same bytes have different JSON. */
function withPlainBytes(value: unknown): unknown {
  if (isBytes(value)) return [...value];
  if (typeof value !== "object" || value === null) return value;
  return Object.entries(value).map(([key, inner]) => [key, withPlainBytes(inner)]);
}

/** A power of two, and the default of `inFlightMax`. */
const SLOTS = 256;
