import type { MemberId, Nonce, SessionCloseReason } from "../../../generated/protocol/messages.ts";
import { canAskToWait } from "../shared/versions.ts";
import type { ConnectionId, Recipient } from "./server-events.ts";
import type { ServerHandshakes } from "./server-handshakes.ts";
import type { ServerOutput } from "./server-output.ts";

/**
 * Pending close notices: connections whose clients have not been told yet that this member no longer leads.
 *
 * The message should name the new leader. zio-raft's TypeScript client changes its address only at this message: without a
 * name it goes to the first member of its list, never leaves that member, and gives up after 5 s of silence. If that client
 * gets no message, it waits for as long as it takes. So the message waits for the name, and a server that stops without
 * knowing the name closes connections of version 1 without a message.
 */
export class CloseNotices {
  readonly #output: ServerOutput;
  readonly #handshakes: ServerHandshakes;
  readonly #waiting = new Map<ConnectionId, CloseNotice>();
  #dueAt: number | undefined;

  constructor(output: ServerOutput, handshakes: ServerHandshakes) {
    this.#output = output;
    this.#handshakes = handshakes;
  }

  /** When the waiting clients must be told although no leader is known; `undefined` if they can wait. */
  get nextDeadline(): number | undefined {
    return this.#dueAt;
  }

  /** `nonce`: the nonce of the handshake, if the client still waits for its session. */
  add(recipient: Recipient, nonce: Nonce | undefined): void {
    this.#waiting.set(recipient.connectionId, { recipient, nonce });
  }

  /** Forgets a connection that is lost, or whose client has begun another handshake. */
  forget(connectionId: ConnectionId): void {
    this.#waiting.delete(connectionId);
  }

  /** Tells every waiting client. */
  tell(leaderId: MemberId | undefined): void {
    for (const closeMessages of this.#waiting.values()) this.#tell(closeMessages, "NotLeaderAnymore", leaderId);
    this.#dueAt = undefined;
  }

  /** Tells the clients that look for a leader by themselves. The others wait, at most until `dueAt`. */
  tellWithoutLeader(dueAt: number): void {
    for (const closeMessages of this.#waiting.values()) {
      if (canAskToWait(closeMessages.recipient.version)) this.#tell(closeMessages, "NotLeaderAnymore", undefined);
    }
    if (this.#waiting.size > 0) this.#dueAt ??= dueAt;
  }

  /** Lets the waiting clients wait without a deadline, because the server's stop ends the wait. */
  wait(): void {
    this.#dueAt = undefined;
  }

  /** Ends every waiting connection, because the server stops and knows no leader. */
  close(): void {
    for (const closeMessages of this.#waiting.values()) {
      if (canAskToWait(closeMessages.recipient.version)) this.#tell(closeMessages, "Shutdown", undefined);
      else this.#output.drop(closeMessages.recipient.connectionId);
    }
    this.#waiting.clear();
    this.#dueAt = undefined;
  }

  #tell({ recipient, nonce }: CloseNotice, reason: SessionCloseReason, leaderId: MemberId | undefined): void {
    this.#waiting.delete(recipient.connectionId);
    if (nonce === undefined) this.#output.detached(recipient, reason, leaderId);
    else this.#handshakes.reject(recipient, nonce, "NotLeader", { leaderId });
  }
}

interface CloseNotice {
  readonly recipient: Recipient;
  readonly nonce: Nonce | undefined;
}
