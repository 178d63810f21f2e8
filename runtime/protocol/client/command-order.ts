import type { RequestId } from "../../../generated/protocol/messages.ts";
import { limits as sharedLimits } from "../shared/limits.ts";

/**
 * Decides which command is sent next, so that the commands of a session are applied in the order in which they were
 * submitted.
 *
 * Commands have rising ids. The client sends them in that order, and the server takes them in that order. If the server
 * refuses a command for the moment, the commands after it must wait: the client returns to the first command without an
 * answer, pauses as long as the server asks, then sends that command and everything after it again. The cluster applies
 * no command twice.
 *
 * The server has a duty too. If it does not take a command, or cannot tell whether the command was applied, it must
 * also refuse commands with higher ids, which may already be on their way. It does so until the client has gone back.
 * The server sees that in one of two ways. Either a command arrives whose id is no higher than a refused one, or
 * `lowestPendingRequestId` is above every refused command: the application has given those up, and they never come
 * again.
 *
 * After a refusal the client begins with as many commands as one frame holds, and every settled command lets two more
 * follow. So a server that can take little does not receive everything again after each pause.
 *
 * Units: instants are monotonic milliseconds.
 */
export class CommandOrder {
  /** Commands with lower ids were sent over this connection and not refused. */
  #next: RequestId;
  /**
   * Whether the server refused a command recently. If so, at most `#allowance` commands may be sent before others are
   * settled.
   */
  #isCautious = false;
  #allowance = 0;
  /** No command is sent before this instant. */
  #resumeAt: number | undefined;

  constructor(firstRequestId: RequestId) {
    this.#next = firstRequestId;
  }

  /** The id of the next command to send. */
  get next(): RequestId {
    return this.#next;
  }

  /** When commands may be sent again; `undefined` if they only wait for answers to others. */
  get resumeAt(): number | undefined {
    return this.#resumeAt;
  }

  /** Whether the next command may be sent now. */
  allows(now: number): boolean {
    if (!this.#isCautious) return true;
    if (this.#resumeAt !== undefined && now < this.#resumeAt) return false;
    this.#resumeAt = undefined;
    return this.#allowance > 0;
  }

  /** Moves on to the next id. `isSent` is false if the command with the present id no longer exists. */
  passed(isSent: boolean): void {
    this.#next += 1;
    if (this.#isCautious && isSent) this.#allowance -= 1;
  }

  /** Ends the throttling after a refusal, because every command was sent. */
  caughtUp(): void {
    this.#isCautious = false;
  }

  /** Goes back after the server refused a command. The client sends commands again at `at`. */
  refused(lowestPendingRequestId: RequestId, at: number): void {
    this.#next = Math.min(this.#next, lowestPendingRequestId);
    this.#isCautious = true;
    this.#allowance = sharedLimits.frameMessagesMax;
    this.#resumeAt = Math.max(this.#resumeAt ?? at, at);
  }

  /** Notes that a command was settled. */
  settled(requestId: RequestId): void {
    if (this.#isCautious && requestId < this.#next) this.#allowance += 2;
  }

  /** Begins again at the lowest pending id, because the connection is new. */
  restart(lowestPendingRequestId: RequestId): void {
    this.#next = lowestPendingRequestId;
    this.#isCautious = false;
    this.#resumeAt = undefined;
  }
}
