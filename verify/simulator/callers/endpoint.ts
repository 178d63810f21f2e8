import type { ClientMessage } from "../../../generated/protocol/messages.ts";
import { limits } from "../../../runtime/limits.ts";
import type { EntryChanges } from "../../../runtime/protocol/replicated/entry-changes.ts";
import type { Guard } from "../../../runtime/protocol/replicated/state-machine.ts";
import type { AuthorizationRequest, Decision } from "../../../runtime/protocol/server/authorization.ts";
import { AccessReviews } from "../../../runtime/security/access/access-reviews.ts";
import { proofs } from "../../../runtime/security/access/admission.ts";
import { GatedConnections } from "../../../runtime/security/access/connections.ts";
import { type Finding, Gate } from "../../../runtime/security/access/gate.ts";
import type { MemberEndpoint, MemberProcess } from "../member-process.ts";
import type { Link } from "../network.ts";
import { check } from "../violation.ts";
import type { World } from "../world.ts";
import type { Directory } from "./directory.ts";
import type { CallerOracle } from "./oracle.ts";
import { KINDS } from "./vault.ts";

/** The real gate of the vault. */
export function gateOf(guard: Guard | undefined): Gate {
  const options = { claims: undefined, workers: undefined };
  return new Gate({ guard, jobTypes: KINDS, ...options, version: () => 1 });
}

interface EndpointWorld extends World {
  readonly oracle: CallerOracle;
  readonly directory: Directory;
}

/**
 * A member's transport for users, in front of the real gate and its reviews. It checks that a connection ends when its
 * access is revoked.
 */
export class Endpoint implements MemberEndpoint {
  readonly #world: EndpointWorld;
  readonly #member: MemberProcess;
  readonly #stays: AccessReviews;
  readonly #gated: GatedConnections;
  readonly #admitted = new WeakSet<Link>();
  /** For how many seconds a connection has had outdated claims, while its user has not changed again. */
  readonly #outdated = new WeakMap<Link, { readonly seconds: number; readonly edition: number }>();

  constructor(world: EndpointWorld, member: MemberProcess) {
    const gate = gateOf(member.replicated.guard);
    this.#world = world;
    this.#member = member;
    this.#stays = new AccessReviews(gate, limits, {
      now: () => member.nowMs,
      after(delayMs, run) {
        member.after(delayMs, run);
        // Cancelling does nothing: a simulated member never stops `#stays`, because its timers end with its process.
        return () => {};
      },
    });
    this.#gated = new GatedConnections(gate, this.#stays, {
      drop: (connectionId) => member.revokeAccess(connectionId),
      step: (event) => member.step(event),
    });
    this.#countSeconds();
  }

  connected(link: Link): ReturnType<MemberEndpoint["connected"]> {
    const { directory, oracle } = this.#world;
    // Each connection gets its own identity object, because its proof is stored under that object.
    const client = { ...link.client.identity };
    const { user } = client;
    if (user === undefined) {
      oracle.connected(link, undefined);
      return { client };
    }
    const claims = directory.claimsOf(user);
    if (claims === undefined || directory.isAway) return undefined;
    oracle.connected(link, { user, claims });
    proofs.set(client, { claims, again: () => this.#lookUp(user) });
    return { client, derived: this.#gated.connected(link.id, client) };
  }

  heard(link: Link, message: ClientMessage): void {
    this.#world.oracle.heard(link, message);
  }

  decide(link: Link, request: AuthorizationRequest): Decision {
    const refusal = "gateway" in request.capabilities ? undefined : this.#gated.refusal(link.id, request);
    if (refusal === undefined) this.#admitted.add(link);
    return refusal ?? true;
  }

  lost(connectionId: number): void {
    this.#gated.forget(connectionId);
  }

  applied(changes: EntryChanges | undefined): void {
    const { links, memberId, replicated } = this.#member;
    const { oracle } = this.#world;
    this.#stays.applied(changes);
    for (const link of links.values()) {
      const user = this.#admitted.has(link) ? oracle.callerOf(link)?.user : undefined;
      const isSuspended = user !== undefined && oracle.states[replicated.appliedIndex]?.suspensions.has(user);
      check(isSuspended !== true, "access ends", () => `${user} is suspended, and stays connected to ${memberId}`);
    }
  }

  #lookUp(user: string): Promise<Finding> {
    const world = this.#world;
    return new Promise((resolve) => {
      this.#member.after(world.random.between(0, LOOK_UP_MAX_MS), () => {
        const claims = world.directory.claimsOf(user);
        if (world.directory.isAway) resolve({ cause: "undecided" });
        else resolve(claims === undefined ? { cause: "refused" } : { name: user, claims });
        // The verdict comes when this promise has resolved, and the world must wait for it before the next event.
        world.afterPromise(Promise.resolve(), () => {});
      });
    });
  }

  /** Counts the seconds of outdated claims by the member's own timer, so that pauses of the process do not count. */
  #countSeconds(): void {
    const { directory, oracle } = this.#world;
    for (const link of this.#member.links.values()) {
      const caller = oracle.callerOf(link);
      if (caller === undefined || directory.isAway || directory.isPresent(caller)) continue;
      const edition = directory.editions.get(caller.user) ?? 0;
      const before = this.#outdated.get(link);
      const seconds = before?.edition === edition ? before.seconds + 1 : 0;
      this.#outdated.set(link, { seconds, edition });
      check(seconds < SECONDS_MAX, "access ends", () => {
        return `${JSON.stringify(caller)} stays connected to ${this.#member.memberId} with outdated claims`;
      });
    }
    this.#member.after(1_000, () => this.#countSeconds());
  }
}

const SECONDS_MAX = 5;
const LOOK_UP_MAX_MS = 500;
