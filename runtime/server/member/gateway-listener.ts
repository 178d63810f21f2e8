import type { Capabilities, History } from "../../../generated/protocol/messages.ts";
import type { ServerStatus } from "../../operations/monitoring/server-status.ts";
import type { IsAttemptOver } from "../../protocol/client/gateway-jobs.ts";
import type { Member } from "../../protocol/index.ts";
import type { Answers } from "../../protocol/member/member-events.ts";
import { hasMemberProofs } from "../../protocol/replicated/format-features.ts";
import { guardOf } from "../../protocol/replicated/migrator.ts";
import type { ReplicatedState } from "../../protocol/replicated/replicated-state.ts";
import type { StateMachine } from "../../protocol/replicated/state-machine.ts";
import type { Charge } from "../../protocol/server/client-accounts.ts";
import type { QuotaSwitch } from "../../protocol/server/quotas/quotas.ts";
import type { Rates } from "../../protocol/server/rates.ts";
import type { ServerReport } from "../../protocol/server/server-events.ts";
import { ownerOf } from "../../protocol/shared/client-identity.ts";
import { InvalidArgumentError } from "../../protocol/shared/errors.ts";
import { gatewayClient } from "../../protocol/shared/negotiation.ts";
import { wrongOption } from "../../protocol/shared/option-errors.ts";
import type { Overload } from "../../protocol/shared/overload.ts";
import type { AccessReviews } from "../../security/access/access-reviews.ts";
import type { Gate, IdentifiedClient } from "../../security/access/gate.ts";
import { encodeMembership } from "../../security/access/member-proof.ts";
import { createMemoryTransport } from "../../transport/memory.ts";
import type {
  ClientConnection,
  ClientIdentity,
  ConnectionHandlers,
  Listener,
  ListenerHandlers,
  ListenerLoad,
  MemberLink,
  RoutingId,
  SendQueue,
  Transport,
} from "../../transport/transport.ts";
import type { Authorize } from "../access.ts";
import type { CheckedServerOptions } from "../options.ts";
import { placeOf } from "./listening.ts";

/** What a gateway needs from the member in whose process it runs. */
export interface GatewayRoute {
  /** Reaches this member within the process, and the others as their own gateways do. */
  readonly transport: Transport;
  members(): Readonly<Record<string, string>>;
  readonly stateMachine: StateMachine;
  readonly authorize: Authorize | undefined;
  /** @internal */
  readonly telemetry: CheckedServerOptions["telemetry"];
  /** @internal */
  readonly gate: Gate;
  /** @internal */
  readonly accessReviews: AccessReviews;
  /** @internal Whether the accounts of callers have quotas. */
  readonly holders: QuotaSwitch;
  /**
   * @internal Counts a request against its caller's rates, or returns why it must be refused. With `overdraws` it is never
   * refused.
   */
  charge(
    identified: IdentifiedClient,
    rates: Rates | undefined,
    amounts: Charge,
    overdraws?: boolean,
  ): Overload | undefined;
  /** @internal The state machine's version as far as this member has applied the log; `undefined` while it starts, or has no entry. */
  activeVersion(): number | undefined;
  /** @internal The type of a job that waits or runs, as far as this member has applied the log. */
  kindOf(workId: number): string | undefined;
  /** @internal As far as this member has applied the log. */
  history(): History;
  /** @internal As far as this member has applied the log. */
  isRestoredJob(workId: number): boolean;
  /** @internal As far as this member has applied the log. */
  readonly isAttemptOver: IsAttemptOver;
  /** @internal Resolves when this member has applied all that was answered before. `undefined` if its engine cannot tell. */
  barrier(): Promise<unknown> | undefined;
  /** @internal Answers a query from this member's state. Resolves with `undefined` if the gateway's session must ask. */
  queryLocally(query: Uint8Array, sessionId: string, caller: string): Promise<Answers["query"]>;
  /** @internal Answers a query from this member's state. Resolves with `undefined` if the member cannot do so now. */
  queryWithoutSession(query: Uint8Array, caller: string): Promise<Answers["query"]>;
  /** @internal */
  commitProblem(): ServerStatus["commitProblem"];
  report(event: ServerReport): void;
  /** @internal Called regularly with the reason while the gateway has no connection, and with `undefined` when it has one. */
  noteLink?(problem: string | undefined): void;
}

/**
 * Admits gateways: clients inside the members of a service that act for callers, as the HTTP API does. A gateway can
 * claim to be any user, so none is admitted until this member opens a gateway of its own. Then the member admits its own
 * gateway, and the gateways of other members, which prove the secret of the engine, and the server's own key if it has one.
 */
export class GatewayAccess {
  readonly #options: CheckedServerOptions;
  readonly #replicated: ReplicatedState;
  readonly #members: () => readonly Member[];
  readonly #servesNobody: () => boolean;
  readonly #inProcess = createMemoryTransport();
  #isOpen = false;
  /** Whether a caller gains rights by passing for a member, because the service has users, listed keys or rules. */
  #hasRights: boolean;
  #link: MemberLink | undefined;
  /** The leader that the gateway has failed to reach, since when, and whether that was reported. */
  #missed: { readonly leader: string; readonly since: number; isReported: boolean } | undefined;

  constructor(
    options: CheckedServerOptions,
    replicated: ReplicatedState,
    members: () => readonly Member[],
    servesNobody: () => boolean,
  ) {
    this.#options = options;
    this.#replicated = replicated;
    this.#hasRights = options.knowsCallers || guardOf(options.stateMachine) !== undefined;
    this.#members = members;
    this.#servesNobody = servesNobody;
  }

  /**
   * Whether this member's gateway cannot reach the leader. One failure is not enough, because the leader may be new.
   */
  get isCutOff(): boolean {
    return this.#missed?.isReported === true && this.#missed.leader === this.#otherLeader;
  }

  /** Throws `InvalidArgumentError` if members cannot connect to each other. `hasUsers`: whether the gateway's callers are users. */
  open(
    hasUsers: boolean,
  ): Omit<
    GatewayRoute,
    | "gate"
    | "accessReviews"
    | "holders"
    | "charge"
    | "activeVersion"
    | "kindOf"
    | "history"
    | "isRestoredJob"
    | "isAttemptOver"
    | "barrier"
    | "queryLocally"
    | "queryWithoutSession"
    | "commitProblem"
  > {
    const { transport, memberId, stateMachine, authorize, onReport } = this.#options;
    const link = transport.linkMembers?.();
    if (link === undefined && this.#members().length > 1) {
      const problem = `the members of a cluster pass HTTP calls on to their leader, which the transport ${transport.name} cannot do`;
      throw new InvalidArgumentError(`${problem}: use "zmtp" at the server's address`);
    }
    this.#link = link;
    this.#hasRights ||= hasUsers;
    this.checkProofs(this.#members());
    this.#isOpen = true;
    const ownAddress = () => this.#members().find((member) => member.memberId === memberId)?.address ?? OWN_ADDRESS;
    return {
      transport: {
        ...this.#inProcess,
        checkAddress: () => {},
        // The gateway still knows the address that this member had before `setMembers`.
        connect: (address, handlers) =>
          link === undefined || address === ownAddress() || address === OWN_ADDRESS
            ? this.#inProcess.connect(OWN_ADDRESS, handlers)
            : this.#connect(link, address, handlers),
      },
      members: () => ({
        [memberId]: ownAddress(),
        ...Object.fromEntries(this.#members().map((member) => [member.memberId, member.address])),
      }),
      stateMachine,
      authorize,
      telemetry: this.#options.telemetry,
      report: onReport,
      noteLink: (problem) => this.#noteLink(problem),
    };
  }

  /** A leader of hawser 0.5.0 would close the connection at the proof, so an older log gets none. */
  #connect(link: MemberLink, address: string, handlers: ConnectionHandlers): ClientConnection {
    const connection = link.connect(address, handlers);
    const secret = this.#options.engine.secret?.();
    if (secret !== undefined && this.needsProof) connection.send(encodeMembership(secret));
    return connection;
  }

  #noteLink(problem: string | undefined): void {
    const leader = this.#otherLeader;
    if (problem === undefined || leader === undefined) {
      this.#missed = undefined;
      return;
    }
    if (leader !== this.#missed?.leader) {
      this.#missed = { leader, since: performance.now(), isReported: false };
      return;
    }
    // If the engine has not heard from the leader either, nothing is reported: the leader may have died, and an election
    // follows.
    const { leaderHeardAt = Number.POSITIVE_INFINITY } = this.#options.engine;
    if (this.#missed.isReported || leaderHeardAt <= this.#missed.since) return;
    this.#missed.isReported = true;
    this.#options.onReport({ type: "leaderUnreachable", leader, problem });
  }

  /** The leader, if it is another member. It does not count in a retired store or before a needed upgrade, because it serves nobody then. */
  get #otherLeader(): string | undefined {
    const { leadership } = this.#options.engine;
    return leadership.role === "follower" && !this.#servesNobody() ? leadership.leader : undefined;
  }

  /** Whether members must prove the secret of the engine. */
  get needsProof(): boolean {
    const { appliedIndex, service } = this.#replicated;
    // A new store gets its format with its first entry.
    const format = appliedIndex === 0 ? this.#options.logFormatMax : service.format;
    return this.#options.engine.secret !== undefined && hasMemberProofs(format);
  }

  /** Whether a client may act for callers. */
  admits(client: ClientIdentity, capabilities: Capabilities): boolean {
    if (client.isMember === true) return true;
    return !this.needsProof && capabilities["client"] === gatewayClient && this.#fitsMember(client);
  }

  /** Whether a new connection may be that of a member. Without keys, only its first frame can tell. */
  mayBeMember(routingId: RoutingId, client: ClientIdentity): boolean {
    return this.isMemberConnection(routingId) && (client.isMember === true || this.#fitsMember(client));
  }

  /** Throws `InvalidArgumentError` if nothing would tell these members from a caller that claims to be one. */
  checkProofs(members: readonly Member[]): void {
    const lacksKeys = this.#link !== undefined && this.#link.publicKey === undefined;
    if (members.length < 2 || !lacksKeys || !this.#hasRights || this.#options.engine.secret !== undefined) return;
    throw wrongOption("members", (_, the) => {
      const cure = `give them keys (${the("curve")}), or give the engine the method secret`;
      return `the members act for any user, so they must prove who they are: ${cure}`;
    });
  }

  /** Whether a connection comes from this process, or arrived at the server's own address. Members use no other. */
  isMemberConnection(routingId: RoutingId): boolean {
    return routingId < 0 || placeOf(routingId, 1 + this.#options.alsoAt.length) === 0;
  }

  /**
   * Asks the application about every client except the members' gateways. For a gateway, the application is asked about each
   * caller instead.
   */
  readonly authorize: Authorize = (request) => {
    const { authorize } = this.#options;
    const isProven =
      request.isMember === true || (request.publicKey !== undefined && this.admits(request, request.capabilities));
    return isProven || authorize === undefined ? true : authorize(request);
  };

  /** Whether a client has the members' key, or like them has none. */
  #fitsMember(client: ClientIdentity): boolean {
    const link = this.#link;
    if (link === undefined || !this.#isOpen) return false;
    if (client.publicKey !== undefined) return [link.publicKey, link.otherPublicKey].includes(client.publicKey);
    const isAnonymous = ownerOf(client) === undefined && client.origin === undefined;
    return link.publicKey === undefined && isAnonymous && this.#members().length > 1;
  }

  /** Adds the connections of this process's gateway to those of `outer`. */
  async beside(outer: Listener, handlers: ListenerHandlers): Promise<Listener> {
    const inner = await this.#inProcess.listen(OWN_ADDRESS, {
      // With the server's key the session has the same owner here as at the other members, so it outlives a leader.
      connected: (id) =>
        handlers.connected(-id, { address: IN_PROCESS, publicKey: this.#link?.publicKey, isMember: true }),
      received: (id, frame) => handlers.received(-id, frame),
      lost: (id) => handlers.lost(-id),
      failed: (error) => handlers.failed(error),
    });
    return new ListenerWithGateway(outer, inner);
  }
}

/** Connections within the process have negative routing ids. */
class ListenerWithGateway implements Listener {
  readonly address: string;
  readonly load?: () => ListenerLoad;
  readonly #outer: Listener;
  readonly #inner: Listener;

  constructor(outer: Listener, inner: Listener) {
    this.address = outer.address;
    if (outer.load !== undefined) this.load = outer.load.bind(outer);
    this.#outer = outer;
    this.#inner = inner;
  }

  get arrivals(): number {
    return this.#outer.arrivals ?? 0;
  }

  send(routingId: RoutingId, frame: Uint8Array): void {
    if (routingId < 0) this.#inner.send(-routingId, frame);
    else this.#outer.send(routingId, frame);
  }

  drop(routingId: RoutingId): void {
    if (routingId < 0) this.#inner.drop(-routingId);
    else this.#outer.drop(routingId);
  }

  isSending(routingId: RoutingId): boolean {
    return routingId >= 0 && this.#outer.isSending?.(routingId) === true;
  }

  queueOf(routingId: RoutingId): SendQueue | undefined {
    return routingId < 0 ? undefined : this.#outer.queueOf?.(routingId);
  }

  widenQueue(routingId: RoutingId, bytesMax: number): void {
    if (routingId < 0) this.#inner.widenQueue?.(-routingId, bytesMax);
    else this.#outer.widenQueue?.(routingId, bytesMax);
  }

  async close(): Promise<void> {
    await Promise.all([this.#outer.close(), this.#inner.close()]);
  }
}

const OWN_ADDRESS = "memory://this-member";
/** No socket has such an address. */
const IN_PROCESS = "this process";
