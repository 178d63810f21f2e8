import type { ClientMessage, ServerMessage, SessionClosed } from "../../generated/protocol/messages.ts";

/**
 * The reaction of a deployed server to a client's message: it handles it like hawser's server, sends another answer, or
 * sends nothing.
 */
export type Reaction = "handles" | "silent" | ServerMessage;

/**
 * Simulates how deployed zio-raft servers of version 1 differ from hawser's, including their faults. It stands between
 * a hawser server that is limited to version 1 and its clients. It has no socket and no clock.
 */
export class DeployedServerManner {
  /** The state of connections. A `dead` one stays open but never gets another message. */
  readonly #connections = new Map<number, "attached" | "dead">();
  /** Set when the server shuts down normally. */
  isStopping = false;

  /** Handles a client's message. `leads` says whether the server leads. */
  received(connectionId: number, message: ClientMessage, leads: boolean): Reaction {
    const state = this.#connections.get(connectionId);
    if (state === "dead") return "silent";
    if ("nonce" in message) return "handles";
    if (message.type === "CloseSession") {
      this.#connections.delete(connectionId);
      return state === "attached" ? "handles" : "silent";
    }
    if (state === "attached") return "handles";
    if (leads) return SESSION_ERROR;
    return message.type === "ServerRequestAck" ? "silent" : "handles";
  }

  /** Translates a message of the server. Returns `undefined` if a deployed server would send nothing. */
  said(connectionId: number, message: ServerMessage): ServerMessage | undefined {
    if (this.#connections.get(connectionId) === "dead") return undefined;
    if (message.type === "SessionCreated" || message.type === "SessionContinued") {
      this.#connections.set(connectionId, "attached");
    } else if (message.type === "SessionRejected") {
      this.#connections.set(connectionId, "dead");
    } else if (message.type === "SessionClosed") {
      const wasAttached = this.#connections.delete(connectionId);
      // A deployed server does not answer a client that closes its session. hawser sends this message to redirect
      // clients.
      if (!wasAttached && message.reason === "Shutdown") return undefined;
      if (this.isStopping) return { type: "SessionClosed", reason: "Shutdown" };
    }
    return message;
  }

  /** The server closes a connection. A deployed one leaves it open and sends nothing more. */
  dropped(connectionId: number): void {
    this.#connections.set(connectionId, "dead");
  }

  lost(connectionId: number): void {
    this.#connections.delete(connectionId);
  }
}

const SESSION_ERROR: SessionClosed = { type: "SessionClosed", reason: "SessionError" };
