import type { RequestId } from "../../../generated/protocol/messages.ts";
import { Fifo } from "../collections/fifo.ts";

/**
 * Tracks which server requests the application has handled. The application may handle several at a time and finish
 * them in any order. An acknowledgement covers every lower id, so it must stop before the first request that is not
 * finished.
 *
 * Shape: `#given` holds rising ids. They may have gaps, because a process that continues a session does not get the
 * requests that the earlier process acknowledged.
 */
export class HandledRequests {
  readonly #done = new Set<RequestId>();
  readonly #given = new Fifo<RequestId>();

  /** Notes a request that was delivered to the application. */
  delivered(requestId: RequestId): void {
    this.#given.push(requestId);
  }

  /**
   * Notes that the application has finished a request. Returns the newest id that can be acknowledged, if it has
   * changed.
   */
  handled(requestId: RequestId): RequestId | undefined {
    const oldest = this.#given.first;
    if (oldest === undefined || requestId < oldest) return undefined;
    this.#done.add(requestId);
    let newest: RequestId | undefined;
    while (this.#given.first !== undefined && this.#done.delete(this.#given.first)) newest = this.#given.shift();
    return newest;
  }
}
