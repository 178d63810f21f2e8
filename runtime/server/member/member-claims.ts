import type { AppLinkMessage } from "../../../generated/app-link/messages.ts";
import type { ClientMessage } from "../../../generated/protocol/messages.ts";
import type { MemberState } from "../../protocol/member/member-events.ts";
import { gatewayClient } from "../../protocol/shared/negotiation.ts";
import { appIdentity, decodeMemberFrame } from "../../security/access/app-identity.ts";
import { provesSecret } from "../../security/access/member-proof.ts";
import type { ClientIdentity, RoutingId } from "../../transport/transport.ts";
import type { CheckedServerOptions } from "../options.ts";
import type { GatewayAccess } from "./gateway-listener.ts";

interface Parts {
  readonly options: CheckedServerOptions;
  readonly state: MemberState;
  readonly gatewayAccess: GatewayAccess;
}

/** What happens to a connection once its claim is judged. */
interface Connections {
  /** Starts the connection again as that of another client. */
  restart(connectionId: RoutingId, client: ClientIdentity): void;
  /** Closes it without an answer, so that a member which is only behind tries again. */
  close(connectionId: RoutingId): void;
}

/** A connection that has the members' key, or like them has none. */
interface Candidate {
  readonly client: ClientIdentity;
  /** Only the first frame may be a member's own. */
  hasSent: boolean;
  /** Whether it acts as a member without a proof. It is closed as soon as the log requires one. */
  isUnproven: boolean;
  /** Whether it has done so while the log allowed that, as each member does before the log adopts format 6. */
  wasAdmitted?: true;
}

/** Judges the connections that claim to be those of a member's HTTP API or app. */
export class MemberClaims {
  readonly #parts: Parts;
  readonly #connections: Connections;
  readonly #candidates = new Map<RoutingId, Candidate>();

  constructor(parts: Parts, connections: Connections) {
    this.#parts = parts;
    this.#connections = connections;
  }

  /** Notes a connection that may be a member's. */
  add(connectionId: RoutingId, client: ClientIdentity): void {
    this.#candidates.set(connectionId, { client, hasSent: false, isUnproven: false });
  }

  has(connectionId: RoutingId): boolean {
    return this.#candidates.has(connectionId);
  }

  delete(connectionId: RoutingId): void {
    this.#candidates.delete(connectionId);
  }

  /** Handles a frame that only members send. Returns false for any other. */
  takes(connectionId: RoutingId, frame: Uint8Array): boolean {
    const candidate = this.#candidates.get(connectionId);
    if (candidate === undefined || candidate.hasSent) return false;
    candidate.hasSent = true;
    const message = decodeMemberFrame(frame);
    if (message !== undefined) this.#take(connectionId, candidate.client, message);
    return message !== undefined;
  }

  /** Whether a client's message may be served. Otherwise its connection is closed. */
  admits(connectionId: RoutingId, message: ClientMessage): boolean {
    const candidate = this.#candidates.get(connectionId);
    if (candidate === undefined || candidate.client.isMember) return true;
    candidate.isUnproven ||= this.#asksForGateway(message);
    if (!candidate.isUnproven) return true;
    if (!this.#parts.gatewayAccess.needsProof) {
      candidate.wasAdmitted = true;
      return true;
    }
    // A true member connects again with its proof, and anyone else is reported then.
    if (candidate.wasAdmitted) this.#connections.close(connectionId);
    else this.#refuse(connectionId, candidate.client, NO_PROOF);
    return false;
  }

  #take(connectionId: RoutingId, client: ClientIdentity, message: AppLinkMessage): void {
    const { state, options } = this.#parts;
    if (message.type === "Introduction") {
      const app = appIdentity(state.stateMachine, message);
      if (app === undefined) {
        options.logDroppedConnection?.("the claims in runAs of another member do not fit this member's release");
        this.#connections.close(connectionId);
      } else {
        this.#connections.restart(connectionId, app);
        this.#candidates.set(connectionId, { client, hasSent: true, isUnproven: true });
      }
      return;
    }
    const secret = options.engine.secret?.();
    // A member that starts does not know its store yet.
    if (secret === undefined) this.#connections.close(connectionId);
    else if (message.type === "Membership" && provesSecret(message, secret))
      this.#connections.restart(connectionId, { ...client, isMember: true });
    else this.#refuse(connectionId, client, OTHER_STORE);
  }

  #asksForGateway(message: ClientMessage): boolean {
    const { sessions } = this.#parts.state.replicated;
    if (message.type === "CreateSession") return message.capabilities["client"] === gatewayClient;
    return (
      message.type === "ContinueSession" && sessions.get(message.sessionId)?.capabilities["client"] === gatewayClient
    );
  }

  #refuse(connectionId: RoutingId, client: ClientIdentity, reason: string): void {
    this.#parts.options.onReport({ type: "connectionRefused", client, reason });
    this.#connections.close(connectionId);
  }
}

const OTHER_STORE = "a member of another store has connected: give a copy of the cluster addresses and keys of its own";
const NO_PROOF = "a client acts as a member without proving which store it follows";
