import type { Failure } from "../../../generated/log/messages.ts";
import type { Refusal, RequestId } from "../../../generated/protocol/messages.ts";
import type { ReplicatedLimits } from "./limits.ts";

/** The stored answer to a command: its result, the mere fact that it was applied, or the reason for its refusal. */
export interface CachedResponse {
  readonly requestId: RequestId;
  /** Index of the log entry that holds the command. */
  readonly index: number;
  /** `undefined` if the command was refused, or if its result was dropped. */
  readonly result: Uint8Array | undefined;
  /** The reason for the refusal; `undefined` if the command was applied. */
  readonly refusal: string | undefined;
  /** Set if the replicated state refused the request itself, rather than the state machine. `refusal` is empty then. */
  readonly failure?: Failure | undefined;
  /** The state machine's refusal as a value. Absent for the kind `Declined`, if `refusal` is its detail. */
  readonly reason?: Refusal | undefined;
  /** Set if the result was stored under an idempotency key: the entry that applied the key's first command. */
  readonly firstIndex?: number | undefined;
  /** @internal Identifies the request. Absent if the answer comes from a snapshot before format 6. */
  readonly fingerprint?: number | undefined;
}

/** The field `reason` beside the stored text of a refusal. Most refusals need none, so their text is stored only once. */
export function reasonBeside(text: string, reason: Refusal): Pick<CachedResponse, "reason"> {
  return reason.kind === "Declined" && reason.detail === text ? {} : { reason };
}

/**
 * The answers that are stored for one session, by request id.
 *
 * Shape: a ring of slots, sorted by request id, without holes between the first and the last answer. Ids are mostly
 * consecutive, so an answer's distance from the first gives its slot; otherwise a binary search finds it. Memory grows
 * with the number of answers, however far apart their ids are. A `Map` would be slower: with additions at one end and
 * deletions at the other it is rebuilt again and again, and each old table keeps the next one in memory until a full
 * garbage collection.
 *
 * Bounds: `limits.requestWindow` answers, and `limits.cachedResponseBytesMax` bytes of results. Above that the results
 * of the lowest ids are dropped, but not the fact that those commands were applied. The choice depends only on the
 * answers themselves, so a member that started from a snapshot drops the same results.
 */
export class KeptResponses {
  /** The ring. Its length is a power of two. */
  #slots: (CachedResponse | undefined)[] = [undefined];
  /** The slot of the first answer. */
  #head = 0;
  #size = 0;
  #bytes = 0;
  /** No answer has a higher id. Nearly every new command has a higher one, and then needs no search. */
  #highestId: RequestId = -1;
  /** Number of leading answers whose results were already dropped. */
  #forgotten = 0;
  readonly #limits: ReplicatedLimits;

  constructor(limits: ReplicatedLimits) {
    this.#limits = limits;
  }

  /** Number of answers. */
  get size(): number {
    return this.#size;
  }

  /** Every answer, in the order of request ids. */
  *[Symbol.iterator](): IterableIterator<CachedResponse> {
    for (let position = 0; position < this.#size; position++) yield this.#at(position);
  }

  get(requestId: RequestId): CachedResponse | undefined {
    if (requestId > this.#highestId) return undefined;
    const position = this.#search(requestId);
    if (position === this.#size) return undefined;
    const found = this.#at(position);
    return found.requestId === requestId ? found : undefined;
  }

  /** Stores the answers to commands that have none yet. The bytes of their results must not change from now on. */
  add(responses: readonly CachedResponse[]): void {
    for (const response of responses) this.#add(response);
  }

  /** Drops every answer below `requestId`. */
  dropBelow(requestId: RequestId): void {
    const slots = this.#slots;
    const mask = slots.length - 1;
    const sizeBefore = this.#size;
    let dropped = 0;
    for (; dropped < this.#size; dropped++) {
      const slot = (this.#head + dropped) & mask;
      const response = slots[slot];
      if (response === undefined || response.requestId >= requestId) break;
      this.#bytes -= weight(response);
      slots[slot] = undefined;
    }
    this.#head = (this.#head + dropped) & mask;
    this.#size -= dropped;
    this.#forgotten = Math.max(0, this.#forgotten - dropped);
    // The ring shrinks by one step, and only if the session has used little of it lately. A busy client drops all of
    // its answers with each frame and needs the slots again at once.
    if (slots.length > 1 && sizeBefore * 8 < slots.length) this.#resize(slots.length / 2);
  }

  #add(response: CachedResponse): void {
    if (this.#size === this.#slots.length) this.#resize(this.#size * 2);
    if (response.requestId > this.#highestId) {
      this.#highestId = response.requestId;
      this.#set(this.#size++, response);
    } else {
      const position = this.#search(response.requestId);
      this.#open(position);
      this.#set(position, response);
      this.#forgotten = Math.min(this.#forgotten, position);
    }
    this.#bytes += weight(response);
    while (this.#bytes > this.#limits.cachedResponseBytesMax) this.#forgetNext();
  }

  /** Opens a slot by moving the shorter side of the ring, so that falling ids cost no more than rising ones. */
  #open(position: number): void {
    this.#size += 1;
    if (position * 2 >= this.#size) {
      for (let moved = this.#size - 1; moved > position; moved--) this.#set(moved, this.#at(moved - 1));
      return;
    }
    this.#head = (this.#head - 1) & (this.#slots.length - 1);
    for (let moved = 0; moved < position; moved++) this.#set(moved, this.#at(moved + 1));
  }

  /** The position of the answer to a command. If there is none, the position of the first answer with a higher id. */
  #search(requestId: RequestId): number {
    const size = this.#size;
    if (size === 0 || requestId > this.#at(size - 1).requestId) return size;
    // Ids are whole numbers and rise, so an answer's position is never greater than the distance between its id
    // and the first.
    const distance = requestId - this.#at(0).requestId;
    if (distance <= 0) return 0;
    if (distance < size && this.#at(distance).requestId === requestId) return distance;
    let low = 0;
    let high = Math.min(distance, size - 1);
    while (low < high) {
      const middle = (low + high) >> 1;
      if (this.#at(middle).requestId < requestId) low = middle + 1;
      else high = middle;
    }
    return low;
  }

  #forgetNext(): void {
    const response = this.#at(this.#forgotten);
    const { requestId, index, refusal, reason, fingerprint } = response;
    this.#bytes -= weight(response);
    const rest = refusal === undefined ? undefined : "";
    // The kind stays, because it decides the error of a retry.
    const kept = reason && { reason: { ...reason, detail: "" } };
    if (weight(response) > 0)
      this.#set(this.#forgotten, { requestId, index, result: undefined, refusal: rest, fingerprint, ...kept });
    this.#forgotten += 1;
  }

  #at(position: number): CachedResponse {
    return this.#slots[(this.#head + position) & (this.#slots.length - 1)] as CachedResponse;
  }

  #set(position: number, response: CachedResponse): void {
    this.#slots[(this.#head + position) & (this.#slots.length - 1)] = response;
  }

  #resize(length: number): void {
    const slots = new Array<CachedResponse | undefined>(length).fill(undefined);
    for (let position = 0; position < this.#size; position++) slots[position] = this.#at(position);
    this.#slots = slots;
    this.#head = 0;
  }
}

/** The approximate size of a stored answer, in bytes. */
function weight({ result, refusal }: CachedResponse): number {
  return (result?.length ?? 0) + (refusal?.length ?? 0);
}
