import type { ContinueSession, CreateSession } from "../../../generated/protocol/messages.ts";
import type { ClientIdentity } from "../shared/client-identity.ts";
import type { ServerEndpointLimits } from "./limits.ts";
import { type QuotaSwitch, Quotas } from "./quotas/quotas.ts";
import type { ConnectionId, Recipient } from "./server-events.ts";

/** A handshake that waits for a decision of `authorize`. */
export interface PendingAuthorization {
  readonly authorizationId: number;
  /** The connection that waits, with the version of the handshake. */
  readonly recipient: Recipient;
  readonly message: CreateSession | ContinueSession;
  /** The client behind the connection. */
  readonly client: ClientIdentity;
  /** The account against whose quota the handshake counts. */
  readonly account: string | undefined;
  /** The latest instant for the decision, in monotonic milliseconds. */
  readonly until: number;
}

/**
 * Handshakes that wait for a decision, oldest first. Each connection has at most one, so no connection can fill the
 * whole queue. A handshake whose connection is lost keeps its place until the decision arrives, because the application
 * is still working on it.
 */
export class PendingAuthorizations {
  readonly #pending = new Map<number, PendingAuthorization>();
  readonly #byConnection = new Map<ConnectionId, PendingAuthorization>();
  readonly #limits: ServerEndpointLimits;
  readonly #quotas: Quotas;
  #lastId = 0;

  constructor(limits: ServerEndpointLimits, sharing: QuotaSwitch) {
    this.#quotas = new Quotas(sharing);
    this.#limits = limits;
  }

  /** When `takeOverdue` returns the next handshake; `undefined` if none waits. */
  get nextDeadline(): number | undefined {
    return this.#oldest()?.until;
  }

  /** Whether another handshake fits. */
  get hasRoom(): boolean {
    return this.#pending.size < this.#limits.authorizationsPendingMax;
  }

  /** Whether another handshake would exceed an account's quota. */
  exceedsQuota(account: string | undefined): boolean {
    return this.#quotas.exceeds(account, 1, this.#limits.authorizationsPendingMax - this.#pending.size);
  }

  /** The waiting handshake of a connection. */
  of(connectionId: ConnectionId): PendingAuthorization | undefined {
    return this.#byConnection.get(connectionId);
  }

  /** Adds a handshake that must wait for a decision. */
  add(asking: Omit<PendingAuthorization, "authorizationId" | "until">, now: number): PendingAuthorization {
    this.#lastId += 1;
    const until = now + this.#limits.authorizationTimeoutMs;
    const pending = { ...asking, authorizationId: this.#lastId, until };
    this.#quotas.add(asking.account, 1);
    this.#pending.set(this.#lastId, pending);
    this.#byConnection.set(asking.recipient.connectionId, pending);
    return pending;
  }

  /** Takes the handshake of a decision; `undefined` if the decision comes too late. */
  take(authorizationId: number): PendingAuthorization | undefined {
    const pending = this.#pending.get(authorizationId);
    if (pending === undefined) return undefined;
    this.#quotas.add(pending.account, -1);
    this.#pending.delete(authorizationId);
    this.#byConnection.delete(pending.recipient.connectionId);
    return pending;
  }

  /** Takes one handshake that has waited too long. */
  takeOverdue(now: number): PendingAuthorization | undefined {
    const oldest = this.#oldest();
    return oldest !== undefined && oldest.until <= now ? this.take(oldest.authorizationId) : undefined;
  }

  /** Removes and returns every waiting handshake. */
  clear(): readonly PendingAuthorization[] {
    const waiting = [...this.#pending.values()];
    this.#quotas.clear();
    this.#pending.clear();
    this.#byConnection.clear();
    return waiting;
  }

  #oldest(): PendingAuthorization | undefined {
    // Every step reads this, and the map is usually empty. This check avoids the cost of an iterator.
    if (this.#pending.size === 0) return undefined;
    return this.#pending.values().next().value;
  }
}
