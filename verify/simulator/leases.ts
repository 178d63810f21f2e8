import type { LogRecord } from "../../generated/log/messages.ts";
import type { ClientMessage, ServerMessage } from "../../generated/protocol/messages.ts";
import type { ReplicatedState } from "../../runtime/protocol/replicated/replicated-state.ts";
import type { Link } from "./network.ts";
import type { SimulatedProcess } from "./process.ts";
import type { SessionOracle, Simulation } from "./simulation.ts";
import { check } from "./violation.ts";

/** The member whose leases are observed. */
interface LeaseHolder extends SimulatedProcess {
  readonly world: Simulation & { readonly oracle: SessionOracle };
  readonly memberId: string;
  readonly replicated: ReplicatedState;
  readonly leadsInTerm: number | undefined;
  readonly isRealLeader: boolean;
}

/**
 * Observes a member's handling of sessions from outside: which connection has each session, and when the member last
 * heard from it. Checks that the member never ends a session within its lease.
 */
export class Leases {
  readonly #member: LeaseHolder;
  readonly #attached = new Map<string, Link>();
  readonly #sessions = new Map<Link, string>();
  /** The time of each session's last contact, by the member's clock. */
  readonly #heardAt = new Map<string, number>();
  /** The term and time in which the end of a session was proposed. */
  readonly #ends = new WeakMap<LogRecord, { readonly term: number; readonly order: number }>();
  /** The time at which each session was last continued. */
  readonly #continuedAt = new Map<string, number>();
  /** The sessions whose last connection has lost its access. A worker's then ends early. */
  readonly #dismissed = new Set<string>();
  #sinceMs = 0;

  constructor(member: LeaseHolder) {
    this.#member = member;
  }

  clear(): void {
    this.#attached.clear();
    this.#sessions.clear();
    this.#heardAt.clear();
    this.#continuedAt.clear();
    this.#dismissed.clear();
  }

  /** Records that the member's role has changed, which gives every session a full new lease. */
  begin(): void {
    this.clear();
    this.#sinceMs = this.#member.nowMs;
  }

  heard(link: Link, message: ClientMessage): void {
    const sessionId = this.#sessions.get(link);
    if (sessionId !== undefined && !("nonce" in message)) this.#heardAt.set(sessionId, this.#member.nowMs);
  }

  said(link: Link, message: ServerMessage): void {
    if (message.type === "SessionCreated") {
      this.#attach(link, message.sessionId);
    } else if (message.type === "SessionContinued") {
      const { asked } = link;
      check(asked?.nonce === message.nonce, "no internal error", () => "a session is continued that nobody asked for");
      this.#continued(asked.sessionId);
      this.#attach(link, asked.sessionId);
    } else if (message.type === "SessionClosed") {
      this.left(link);
    }
  }

  dismissed(link: Link): void {
    const sessionId = this.#sessions.get(link);
    if (sessionId !== undefined) this.#dismissed.add(sessionId);
    this.left(link);
  }

  left(link: Link): void {
    const sessionId = this.#sessions.get(link);
    this.#sessions.delete(link);
    if (sessionId !== undefined && this.#attached.get(sessionId) === link) this.#attached.delete(sessionId);
  }

  /** Checks a proposed record. The end of a session must not come before the end of its lease. */
  proposed(record: LogRecord): void {
    const { leadsInTerm, nowMs, world } = this.#member;
    if (leadsInTerm === undefined || record.type !== "ExpireSession") return;
    // A proposal with an uncertain result is repeated. There was no contact meanwhile.
    if (this.#ends.get(record)?.term === leadsInTerm) return;
    this.#ends.set(record, { term: leadsInTerm, order: world.newOrder() });
    const { sessionId } = record;
    if (this.#dismissed.has(sessionId)) return;
    const fate = world.oracle.sessions.get(sessionId);
    // The oracle does not know every session. The leader's own session has a longer lease than the default.
    const stored = this.#member.replicated.sessions.get(sessionId);
    const timeoutMs = fate?.timeoutMs ?? stored?.sessionTimeoutMs ?? world.profile.serverSessionTimeoutMs;
    const sinceMs = Math.max(this.#sinceMs, this.#heardAt.get(sessionId) ?? Number.NEGATIVE_INFINITY);
    // While the member was paused or behind, it could not hear its clients, so they get a whole lease to return.
    const quietMs = nowMs - (this.#member.awakeSinceMs(timeoutMs / 2, sinceMs) ?? sinceMs);
    check(quietMs > timeoutMs - ROUNDING_MS, "lease kept", () => {
      return `${this.#member.memberId} gives ${sessionId} up after ${Math.round(quietMs)} ms of silence, its lease is ${timeoutMs} ms`;
    });
  }

  /**
   * Checks a record of this member that has ended a session. It must be committed in the term in which it was proposed,
   * and no client may have been told meanwhile that the session continues.
   */
  ended(record: LogRecord & { readonly sessionId: string }, term: number): void {
    const end = this.#ends.get(record);
    if (end === undefined) return;
    check(end.term === term, "lease kept", () => {
      return `${JSON.stringify(record)} is of leadership ${end.term} and went into the log in ${term}, which grants a new lease`;
    });
    check((this.#continuedAt.get(record.sessionId) ?? 0) < end.order, "end respected", () => {
      return `${this.#member.memberId} continued ${record.sessionId} while its end was on its way into the log`;
    });
  }

  #attach(link: Link, sessionId: string): void {
    const former = this.#attached.get(sessionId);
    if (former !== undefined) this.#sessions.delete(former);
    this.left(link);
    this.#dismissed.delete(sessionId);
    this.#attached.set(sessionId, link);
    this.#sessions.set(link, sessionId);
    this.#heardAt.set(sessionId, this.#member.nowMs);
  }

  /** A leader must not continue a session whose end is in the log. */
  #continued(sessionId: string): void {
    const { isRealLeader, world, memberId } = this.#member;
    if (!isRealLeader) return;
    this.#continuedAt.set(sessionId, world.newOrder());
    // No leader proposes the end of an overflowed session, so it learns of that end only when it applies the entry.
    const isUnapplied = (world.oracle.overflowIndexOf?.(sessionId) ?? 0) > this.#member.replicated.appliedIndex;
    check(world.oracle.isLiving(sessionId) || isUnapplied, "end respected", () => {
      return `${memberId} continues ${sessionId}, whose end is in the log`;
    });
  }
}

/** Allows for the rounding between the clocks of processes. */
const ROUNDING_MS = 1;
