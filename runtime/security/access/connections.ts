import type { AuthorizationRequest, Decision } from "../../protocol/server/authorization.ts";
import type { ConnectionId, ServerEvent } from "../../protocol/server/server-events.ts";
import type { ClientIdentity, DerivedIdentity } from "../../protocol/shared/client-identity.ts";
import type { AccessReviews, Reviewable } from "./access-reviews.ts";
import { proofs } from "./admission.ts";
import type { Ending, Gate } from "./gate.ts";

/** The member whose connections these are. */
export interface ConnectionHolder {
  /** Closes a connection, and reports nothing more of it. */
  drop(connectionId: ConnectionId): void;
  /** Asks `authorize` whether the session of a connection may continue. Absent if the server has no such option. */
  readonly objection?:
    | ((connectionId: ConnectionId, client: ClientIdentity) => Promise<string | undefined>)
    | undefined;
  step(event: ServerEvent & { readonly type: "dismissed" | "connectionLost" }): void;
}

/**
 * Runs the gate's access checks on the connections of all transports: when they open, at each handshake, and while they
 * stay open.
 */
export class GatedConnections {
  readonly #gate: Gate;
  readonly #accessReviews: AccessReviews;
  readonly #holder: ConnectionHolder;
  readonly #open = new Map<ConnectionId, Reviewable>();

  constructor(gate: Gate, accessReviews: AccessReviews, holder: ConnectionHolder) {
    this.#gate = gate;
    this.#accessReviews = accessReviews;
    this.#holder = holder;
  }

  /** Returns the caller context and the account of the connection, if the service has rules. */
  connected(connectionId: ConnectionId, client: ClientIdentity): DerivedIdentity | undefined {
    const proof = proofs.get(client);
    const { objection } = this.#holder;
    const stay: Reviewable = {
      identified: this.#gate.enter(client, proof?.claims),
      proof,
      jobTypes: undefined,
      objection: objection && (() => objection(connectionId, client)),
      end: (ending) => this.#shutOut(connectionId, ending),
    };
    this.#open.set(connectionId, stay);
    this.#accessReviews.keep(stay);
    return this.#gate.hasRules ? stay.identified : undefined;
  }

  /** Call this when a connection has ended, or has turned out to be a gateway's. */
  forget(connectionId: ConnectionId): void {
    const stay = this.#open.get(connectionId);
    if (stay === undefined) return;
    this.#accessReviews.leave(stay);
    this.#open.delete(connectionId);
  }

  /** The refusal of a handshake; `undefined` if the gate has no objection. Throws if it cannot decide. */
  refusal(connectionId: ConnectionId, request: AuthorizationRequest): Decision | undefined {
    const gate = this.#gate;
    const stay = this.#open.get(connectionId);
    const jobTypes = gate.jobTypesIn(Object.keys(request.capabilities));
    const denial = gate.refusal(stay?.identified ?? gate.enter(request, undefined), jobTypes);
    if (denial?.type === "undecided") throw denial.error;
    if (denial !== undefined) return { allow: false, reason: denial.reason };
    if (stay === undefined) return undefined;
    // Keeps checking the earlier job types too: if this handshake fails, the connection still has them.
    stay.jobTypes = [...new Set([...(stay.jobTypes ?? []), ...jobTypes])];
    this.#accessReviews.judge(stay);
    return undefined;
  }

  /** Ends the session of a client that has lost its access, if it is a worker. Call this before the connection is reported lost. */
  dismiss(connectionId: ConnectionId, mayReturn: boolean): void {
    this.#holder.step({ type: "dismissed", connectionId, mayReturn, jobTypes: this.#gate.jobTypes });
  }

  /**
   * Closes a connection whose access has changed. The client reconnects, and is refused or continues its session with
   * its new claims.
   */
  #shutOut(connectionId: ConnectionId, { type }: Ending): void {
    this.#holder.drop(connectionId);
    if (type !== "outdated") this.dismiss(connectionId, type === "unproven");
    this.forget(connectionId);
    this.#holder.step({ type: "connectionLost", connectionId });
  }
}
