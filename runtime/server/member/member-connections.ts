import { decodeClientMessage } from "../../../generated/protocol/codec.ts";
import type { ClientMessage } from "../../../generated/protocol/messages.ts";
import type { Supervision } from "../../operations/watchdog/supervision.ts";
import type { Member } from "../../protocol/index.ts";
import type { MemberEffect, MemberEvent, MemberState } from "../../protocol/member/member-events.ts";
import { readDecision } from "../../protocol/server/authorization.ts";
import { accountKey } from "../../protocol/server/client-accounts.ts";
import type { ServerEndpoint } from "../../protocol/server/server-endpoint.ts";
import { isLongBatch } from "../../protocol/shared/frame-draft.ts";
import { requestHeadOf } from "../../protocol/shared/message-head.ts";
import type { AccessReviews } from "../../security/access/access-reviews.ts";
import { GatedConnections } from "../../security/access/connections.ts";
import { type Gate, vouchedFor } from "../../security/access/gate.ts";
import { Traffic } from "../../shared/shell/traffic.ts";
import { untransferable } from "../../storage/engine/untransferable.ts";
import type { ClientIdentity, Listener, ListenerHandlers, LongFrame, RoutingId } from "../../transport/transport.ts";
import { WireError } from "../../wire/index.ts";
import type { Authorize } from "../access.ts";
import { limits } from "../limits.ts";
import type { CheckedServerOptions } from "../options.ts";
import { AddressCheck } from "./address-check.ts";
import { FrameEncoder } from "./frame-encoder.ts";
import type { GatewayAccess } from "./gateway-listener.ts";
import { listenAt, placeOf } from "./listening.ts";
import { MemberClaims } from "./member-claims.ts";
import { SendBacklogs } from "./send-backlogs.ts";
import type { Stepper } from "./stepper.ts";

interface Parts {
  readonly options: CheckedServerOptions;
  readonly state: MemberState;
  readonly gate: Gate;
  readonly gatewayAccess: GatewayAccess;
  readonly accessReviews: AccessReviews;
  readonly supervision: Supervision;
  readonly endpoint: ServerEndpoint;
  readonly members: readonly Member[];
}

/** A member's listeners. It turns what happens on their connections into events, and sends the core's messages. */
export class MemberConnections {
  readonly traffic: Traffic = new Traffic();
  listener: Listener | undefined;
  readonly #parts: Parts;
  readonly #shell: Stepper;
  readonly #gated: GatedConnections;
  readonly #sendBacklogs: SendBacklogs;
  readonly #addressCheck: AddressCheck;
  readonly #encoder = new FrameEncoder((event) => this.#parts.options.onReport(event));
  readonly #claims: MemberClaims;
  /** Resolves when the start no longer waits for its listeners. */
  #listening: Promise<unknown> | undefined;
  #closed: Promise<void> | undefined;

  constructor(parts: Parts, shell: Stepper) {
    this.#parts = parts;
    this.#shell = shell;
    this.#gated = new GatedConnections(parts.gate, parts.accessReviews, {
      drop: (connectionId) => this.#drop(connectionId),
      objection: parts.options.authorize && ((connectionId, client) => this.#objection(connectionId, client)),
      step: (event) => shell.step(event),
    });
    const queueOf = (connectionId: RoutingId) => this.listener?.queueOf?.(connectionId);
    this.#sendBacklogs = new SendBacklogs(queueOf, parts.options.onReport);
    this.#claims = new MemberClaims(parts, {
      restart: (connectionId, client) => {
        this.#lost(connectionId);
        this.#connected(connectionId, client);
      },
      close: (connectionId) => this.#cutOff(connectionId),
    });
    this.#addressCheck = new AddressCheck(parts.options, () => this.announceMembers());
  }

  /** Tells the clients where they reach the members. */
  announceMembers(): void {
    this.#shell.step({ type: "members", members: this.#addressCheck.announced(this.#parts.members) });
  }

  /** Resolves with the addresses. */
  listen(): Promise<readonly string[]> {
    const listening = this.#listen();
    this.#listening = listening.catch(() => {});
    return listening;
  }

  async close(): Promise<void> {
    // A stop can come while the listener still opens. It would otherwise stay open after the stop.
    if (this.listener === undefined) await this.#listening;
    await this.#addressCheck.stop();
    this.#closed ??= this.listener?.close();
    await this.#closed;
  }

  send({ connectionId, message, version }: MemberEffect & { readonly type: "send" }): void {
    const frame = this.#encoder.encode(message, version);
    if (frame === undefined) return;
    if (message.type === "Batch" && isLongBatch(frame)) {
      for (const item of message.items) this.send({ type: "send", connectionId, message: item, version });
      return;
    }
    this.traffic.sent(frame);
    this.listener?.send(connectionId, frame);
    this.#sendBacklogs.sent(frame.length);
  }

  drop(connectionId: RoutingId): void {
    this.#gated.forget(connectionId);
    this.#drop(connectionId);
  }

  /**
   * Checks access: first the `Gate`, then the application's `authorize`. The gate checks a gateway's callers instead of
   * the gateway.
   */
  authorizing(connectionId: RoutingId): Authorize {
    const { gate, gatewayAccess, options } = this.#parts;
    return (request) => {
      const isGateway =
        gatewayAccess.admits(request, request.capabilities) && gatewayAccess.isMemberConnection(connectionId);
      if (isGateway) this.#gated.forget(connectionId);
      const refusal = isGateway ? undefined : this.#gated.refusal(connectionId, request);
      if (refusal === undefined) return gatewayAccess.authorize(request);
      // Confirms the leadership first, because a refusal ends the client, and a leader that has been replaced without
      // knowing it has outdated rows.
      return gate.hasRules ? options.engine.readBarrier().then(() => refusal) : refusal;
    };
  }

  /** Asks `authorize` what it would say if the client reconnected now. An error ends nothing. */
  async #objection(connectionId: RoutingId, client: ClientIdentity): Promise<string | undefined> {
    const { endpoint, state, gatewayAccess, options } = this.#parts;
    const sessionId = endpoint.sessionOn(connectionId);
    const session = sessionId === undefined ? undefined : state.replicated.sessions.get(sessionId);
    if (session === undefined) return undefined;
    const request = { ...client, action: "continue", capabilities: { ...session.capabilities }, sessionId } as const;
    const decision = await Promise.resolve(request)
      .then(gatewayAccess.authorize)
      .then(readDecision, () => undefined);
    if (decision?.type !== "no") return undefined;
    options.onReport({ type: "unauthorized", action: "continue", client, sessionId, detail: decision.detail });
    return decision.detail;
  }

  async #listen(): Promise<readonly string[]> {
    const { options, gatewayAccess } = this.#parts;
    const { transport, address, alsoAt, insecure, onReport } = options;
    const places = [{ address, transport }, ...alsoAt];
    const handlers: ListenerHandlers = {
      refusesExposed: !insecure,
      connected: (connectionId, client) => {
        if (places[placeOf(connectionId, places.length)]?.transport.authenticatesClients) vouchedFor.add(client);
        this.#connected(connectionId, client);
      },
      received: (connectionId, frame) => this.#received(connectionId, frame),
      progressed: (connectionId) => this.#shell.step({ type: "progressed", connectionId }),
      tooLong: (connectionId, frame) => this.#tooLong(connectionId, frame),
      lost: (connectionId) => this.#lost(connectionId),
      overflowed: (connectionId) => this.#sendBacklogs.overflowed(connectionId),
      broke: (_, reason) => options.logDroppedConnection?.(reason),
      dismissed: (connectionId) => this.#gated.dismiss(connectionId, false),
      refused: (client, reason) => onReport({ type: "connectionRefused", client, reason }),
      failed: (error) => this.#shell.step({ type: "failed", error }),
    };
    const { listener, addresses } = await listenAt(places, handlers);
    this.listener = await gatewayAccess.beside(listener, handlers);
    await this.#addressCheck.start(listener.address);
    return addresses;
  }

  #connected(connectionId: RoutingId, client: ClientIdentity): void {
    const derived = this.#gated.connected(connectionId, client);
    const { gatewayAccess } = this.#parts;
    const mayBeMember = gatewayAccess.mayBeMember(connectionId, client);
    if (mayBeMember) this.#claims.add(connectionId, client);
    if (mayBeMember && (client.isMember || !gatewayAccess.needsProof))
      this.listener?.widenQueue?.(connectionId, limits.gatewayQueueBytesMax);
    else this.#sendBacklogs.add(connectionId, derived?.account ?? accountKey(client));
    this.#shell.step({ type: "connected", connectionId, client, derived });
  }

  #cutOff(connectionId: RoutingId): void {
    this.#drop(connectionId);
    this.#lost(connectionId);
  }

  #drop(connectionId: RoutingId): void {
    this.#claims.delete(connectionId);
    this.#sendBacklogs.delete(connectionId);
    this.listener?.drop(connectionId);
  }

  #lost(connectionId: RoutingId): void {
    this.#claims.delete(connectionId);
    this.#sendBacklogs.delete(connectionId);
    this.#gated.forget(connectionId);
    this.#shell.step({ type: "connectionLost", connectionId });
  }

  #received(connectionId: RoutingId, frame: Uint8Array): void {
    this.traffic.received(frame);
    if (this.#addressCheck.pending !== undefined && this.#addressCheck.takes(frame)) {
      this.#cutOff(connectionId);
      return;
    }
    const mayBeMember = this.#claims.has(connectionId);
    if (mayBeMember && this.#claims.takes(connectionId, frame)) return;
    const { queries } = this.#parts.supervision;
    let event: MemberEvent;
    try {
      const { version, message } = decodeClientMessage(frame);
      // The state machine receives queries as parts of their frames. Commands reach it as parts of log entries.
      if (holdsQuery(message)) untransferable(frame);
      if (queries?.evidence.isActive) queries.received(message);
      event = { type: "received", connectionId, version, message, byteLength: frame.length };
    } catch (error) {
      if (!(error instanceof WireError)) throw error;
      event = { type: "malformed", connectionId, error };
    }
    if (!mayBeMember || event.type !== "received" || this.#claims.admits(connectionId, event.message))
      this.#shell.step(event);
  }

  /** Returns false if the frame is not a request that clients of version 1 send; the transport then closes the connection. */
  #tooLong(connectionId: RoutingId, frame: LongFrame): boolean {
    this.traffic.received({ length: frame.byteLength });
    const request = requestHeadOf(frame.head);
    if (request !== undefined) this.#shell.step({ type: "tooLong", connectionId, request, frame });
    return request !== undefined;
  }
}

function holdsQuery(message: ClientMessage): boolean {
  return message.type === "Batch" ? message.items.some(({ type }) => type === "Query") : message.type === "Query";
}
