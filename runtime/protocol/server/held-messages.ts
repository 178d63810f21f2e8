import { Deadlines } from "../collections/deadlines.ts";
import type { ServerEndpointLimits } from "./limits.ts";
import type { ConnectionId, ServerEvent } from "./server-events.ts";

type Received = ServerEvent & { readonly type: "received" };

/**
 * Holds messages of version 1 clients that the server cannot answer yet: while it starts, while no leader is known, or
 * when a client asks too often. If such a client is refused, it asks again at once, forever, or gives up. If it hears
 * nothing for a moment, it waits.
 *
 * Each connection's newest message is kept here. Older messages are dropped, and the client sends them again.
 */
export class HeldMessages {
  readonly #messages = new Map<ConnectionId, Received>();
  readonly #dueAt = new Deadlines<ConnectionId>();
  readonly #limits: ServerEndpointLimits;

  constructor(limits: ServerEndpointLimits) {
    this.#limits = limits;
  }

  /** When `takeDue` returns the next message; `undefined` if none will be due. */
  get nextDeadline(): number | undefined {
    return this.#dueAt.next;
  }

  /** Holds a message until `dueAt`, or until `release`. Returns false if too many messages are held. */
  hold(message: Received, dueAt: number | undefined): boolean {
    const { connectionId } = message;
    if (!this.#messages.has(connectionId) && this.#messages.size >= this.#limits.messagesHeldMax) return false;
    this.#messages.set(connectionId, message);
    if (dueAt === undefined) this.#dueAt.delete(connectionId);
    else this.#dueAt.set(connectionId, dueAt);
    return true;
  }

  /** Drops the message of a lost connection. */
  lost(connectionId: ConnectionId): void {
    this.#messages.delete(connectionId);
    this.#dueAt.delete(connectionId);
  }

  /** Takes one message that is due. */
  takeDue(now: number): Received | undefined {
    const connectionId = this.#dueAt.takeDue(now);
    if (connectionId === undefined) return undefined;
    const message = this.#messages.get(connectionId);
    this.#messages.delete(connectionId);
    return message;
  }

  /** Takes every message, oldest first. */
  release(): readonly Received[] {
    const released = [...this.#messages.values()];
    this.#messages.clear();
    this.#dueAt.clear();
    return released;
  }
}
