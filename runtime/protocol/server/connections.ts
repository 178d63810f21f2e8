import type { ProtocolVersion } from "../../../generated/protocol/codec.ts";
import type { Nonce, SessionId } from "../../../generated/protocol/messages.ts";
import { canRefuseRequests } from "../shared/versions.ts";
import type { LiveSession } from "./live-session.ts";
import type { ConnectionId, Recipient } from "./server-events.ts";

/**
 * A connection whose session is being created, is attached, or has ended. An ended session is remembered only from
 * version 2 on, because version 1 cannot express it. The server keeps no data of other connections here.
 */
export interface Connection {
  readonly state: "creating" | "attached" | "ended";
  readonly sessionId: SessionId;
  /** The nonce of the handshake, by which a repeated handshake is recognised. */
  readonly nonce: Nonce;
  /** The version of the answer to the handshake, and of everything after it. */
  readonly version: ProtocolVersion;
  /** The attached session. It is stored here because every frame needs it. */
  readonly session: LiveSession | undefined;
}

/** Tracks which connection belongs to which session. Each session has at most one connection. */
export class Connections {
  readonly #connections = new Map<ConnectionId, Connection>();
  readonly #creations = new Map<SessionId, ConnectionId>();

  /** Number of connections whose session is being created. */
  get creatingCount(): number {
    return this.#creations.size;
  }

  get(connectionId: ConnectionId): Connection | undefined {
    return this.#connections.get(connectionId);
  }

  entries(): IterableIterator<[ConnectionId, Connection]> {
    return this.#connections.entries();
  }

  /** The connection that asked for the session and still waits for it. */
  creationOf(sessionId: SessionId): { readonly recipient: Recipient; readonly nonce: Nonce } | undefined {
    const connectionId = this.#creations.get(sessionId);
    const connection = connectionId === undefined ? undefined : this.#connections.get(connectionId);
    if (connectionId === undefined || connection === undefined) return undefined;
    return { recipient: { connectionId, version: connection.version }, nonce: connection.nonce };
  }

  creating({ connectionId, version }: Recipient, sessionId: SessionId, nonce: Nonce): void {
    this.delete(connectionId);
    this.#connections.set(connectionId, { state: "creating", sessionId, nonce, version, session: undefined });
    this.#creations.set(sessionId, connectionId);
  }

  attached({ connectionId, version }: Recipient, session: LiveSession, nonce: Nonce): void {
    const { sessionId } = session;
    this.delete(connectionId);
    this.#connections.set(connectionId, { state: "attached", sessionId, nonce, version, session });
  }

  /** Notes that the session of a connection has ended. */
  ended(connectionId: ConnectionId): void {
    const connection = this.#connections.get(connectionId);
    this.delete(connectionId);
    if (connection === undefined || !canRefuseRequests(connection.version)) return;
    this.#connections.set(connectionId, { ...connection, state: "ended", session: undefined });
  }

  delete(connectionId: ConnectionId): void {
    const connection = this.#connections.get(connectionId);
    if (connection?.state === "creating") this.#creations.delete(connection.sessionId);
    this.#connections.delete(connectionId);
  }

  clear(): void {
    this.#connections.clear();
    this.#creations.clear();
  }
}
