import type {
  Capabilities,
  ContinueSession,
  CreateSession,
  ServerMessage,
  SessionContinued,
  SessionCreated,
  SessionId,
  SessionRejected,
} from "../../../generated/protocol/messages.ts";
import { type ClientOffer, offeringVersion3, withOffer } from "../shared/negotiation.ts";
import type { ClientSessionOptions } from "./client-events.ts";

/**
 * Creates the handshake that a client sends first over each connection.
 *
 * A client asks for a new session with the same nonce until it gets the session. An attempt whose answer was lost may
 * have created the session, and servers recognise it by the nonce. Each attempt to continue a session has its own
 * nonce.
 */
export class ClientHandshakes {
  readonly #capabilities: Capabilities;
  readonly #newNonce: () => bigint;
  #creation: CreateSession | undefined;

  constructor(options: Pick<ClientSessionOptions, "capabilities" | "newNonce" | keyof ClientOffer>) {
    this.#capabilities = withOffer(options.capabilities, options);
    this.#newNonce = options.newNonce;
  }

  /** Creates the request for a new session, or the request to continue `sessionId`. `hasHistory`: the session has spoken version 3. */
  next(sessionId: SessionId | undefined, hasHistory: boolean): CreateSession | ContinueSession {
    if (sessionId !== undefined) {
      const nonce = this.#newNonce();
      return { type: "ContinueSession", sessionId, nonce: hasHistory ? offeringVersion3(nonce) : nonce };
    }
    this.#creation ??= { type: "CreateSession", capabilities: this.#capabilities, nonce: this.#newNonce() };
    return this.#creation;
  }
}

export function answersHandshake(
  message: ServerMessage,
): message is SessionCreated | SessionContinued | SessionRejected {
  return message.type === "SessionCreated" || message.type === "SessionContinued" || message.type === "SessionRejected";
}
