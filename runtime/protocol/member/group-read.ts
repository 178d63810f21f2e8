import type { PendingReads } from "../server/pending-reads.ts";
import type { MemberContext } from "./member-context.ts";

/**
 * Lets the reads of one turn of the event loop share a barrier, as group commit lets commands share a flush. Each barrier
 * queries the disk or etcd, and covers only the reads that came before the barrier began. So while several sessions read, a
 * barrier begins at the end of the turn. The reads of a single session arrive together, and do not wait.
 */
export class GroupRead {
  readonly #member: MemberContext;
  readonly #reads: Pick<PendingReads, "hasSeveralReaders" | "join">;
  #heldReadId: number | undefined;

  constructor(member: MemberContext, reads: Pick<PendingReads, "hasSeveralReaders" | "join">) {
    this.#member = member;
    this.#reads = reads;
  }

  /** Handles the endpoint's request for a barrier. It replaces any earlier request that is still held. */
  requested(readId: number): void {
    if (!this.#reads.hasSeveralReaders) {
      this.#member.emit({ type: "read", readId });
      return;
    }
    this.#heldReadId = readId;
    this.#member.emit({ type: "awaitTurn" });
  }

  turnEnded(): void {
    const readId = this.#heldReadId;
    if (readId === undefined) return;
    this.#heldReadId = undefined;
    this.#reads.join(readId);
    this.#member.emit({ type: "read", readId });
  }
}
