import { isBytes } from "../../wire/index.ts";
import type { Flow, IdRange } from "./flows.ts";

/**
 * The ids that are in use on a connection, each with its call. Flows with the same `match` share their ids, because
 * they can share answers. All flows without `match` share the single id `undefined`.
 */
export class IdTable<Call> {
  readonly #calls = new Map<string, Call>();
  /** Where the search for a free id starts, by field. Going round delays the reuse of an id for as long as possible. */
  readonly #next = new Map<string | undefined, number>();

  get(flow: Flow, id: unknown): Call | undefined {
    return this.#calls.get(keyOf(flow, id));
  }

  reserve(flow: Flow, id: unknown, call: Call): void {
    this.#calls.set(keyOf(flow, id), call);
    const next = this.#next.get(flow.match);
    if (next !== undefined && String(next) === String(id)) this.#next.set(flow.match, next + 1);
  }

  release(flow: Flow, id: unknown): void {
    this.#calls.delete(keyOf(flow, id));
  }

  /** Finds the id for a call: `given`, or else any of the flow's range. Returns `undefined` if the call must wait. */
  findFree(flow: Flow, given: unknown): { readonly id: unknown } | undefined {
    if (given !== undefined || flow.ids === undefined) {
      return this.get(flow, given) === undefined ? { id: given } : undefined;
    }
    const { type, min, max } = flow.ids;
    let candidate = this.#next.get(flow.match) ?? min;
    for (let tried = 0; tried <= max - min; tried++, candidate++) {
      if (candidate < min || candidate > max) candidate = min;
      if (this.get(flow, candidate) !== undefined) continue;
      this.#next.set(flow.match, candidate);
      return { id: idTypes[type](candidate) };
    }
    return undefined;
  }
}

export function firstId({ type, min }: IdRange): unknown {
  return idTypes[type](min);
}

function keyOf({ match = "" }: Flow, id: unknown): string {
  if (typeof id !== "object") return `${match}=${id}`;
  const plain = (_key: string, value: unknown) => (typeof value === "bigint" ? String(value) : value);
  return `${match}:${JSON.stringify(withPlainBytes(id), plain)}`;
}

/** A `Buffer` and a `Uint8Array` with the same bytes have different JSON. */
function withPlainBytes(value: unknown): unknown {
  if (isBytes(value)) return [...value];
  if (typeof value !== "object" || value === null) return value;
  return Object.entries(value).map(([key, inner]) => [key, withPlainBytes(inner)]);
}

const idTypes = { number: Number, bigint: BigInt, string: String };
