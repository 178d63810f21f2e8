import type { Member, SessionRejected } from "../../../generated/protocol/messages.ts";
import type { ClientSessionOptions } from "./client-events.ts";
import type { ClientOutput } from "./client-output.ts";
import type { ClientRoute } from "./client-route.ts";
import type { ClientSessionLimits } from "./limits.ts";

/**
 * When a member stays silent while a call waits, finds out whether the member is slow or gone.
 *
 * The client first probes the member with a keep-alive. If the silence lasts, it keeps its connection and asks one
 * other member after the other, each over a connection of its own. It moves only to a member that proves that it leads,
 * so it never leaves a leader that is merely slow. After `connectionTimeoutMs` it asks the silent member too: if that
 * member answers over a new connection, the old connection is dead.
 *
 * The question is a request to continue a session that cannot exist. Servers of both versions answer it, and it changes
 * nothing: a follower names the leader, and only a leader says that the session has expired.
 *
 * Some transports cannot tell that a long frame is in transit, and a move starts that frame again. So each move doubles
 * the time before the next one, until a call is answered.
 *
 * Units: instants are monotonic milliseconds.
 */
export class LeaderSearch {
  readonly #options: Pick<ClientSessionOptions, "asksForLeader" | "connectionTimeoutMs" | "newNonce">;
  readonly #limits: ClientSessionLimits;
  readonly #route: ClientRoute;
  readonly #output: ClientOutput;
  /** When the next step is due; `undefined` if no call has waited since the member was last heard. */
  #at: number | undefined;
  #probedAt: number | undefined;
  /** The member whose answer is awaited. */
  #asked: Member | undefined;
  /** The leader according to the last answer. */
  #hint: string | undefined;
  #turn = 0;
  /** A factor for the waiting times. It doubles with each move to another member since a call was last answered. */
  #patience = 1;
  /**
   * A factor for the pause between probes. It grows with each probe since a call was last answered, so that a slow
   * server does not get one every second.
   */
  #probePause = 1;

  constructor(options: ClientSessionOptions, limits: ClientSessionLimits, route: ClientRoute, output: ClientOutput) {
    this.#options = options;
    this.#limits = limits;
    this.#route = route;
    this.#output = output;
  }

  get nextDeadline(): number | undefined {
    return this.#at;
  }

  /** Notes that a call waits. The search goes on if the call times out, because the next call would wait as well. */
  waiting(now: number): void {
    this.#at ??= now + this.#probePause * this.#limits.probeAfterMs;
  }

  /** Ends the search, because the member was heard or its connection has ended. */
  stop(): void {
    this.#stopAsking();
    this.#at = undefined;
    this.#probedAt = undefined;
    this.#hint = undefined;
  }

  /** Notes that a call was answered. */
  served(): void {
    this.#patience = 1;
    this.#probePause = 1;
  }

  /** Takes the next step if it is due, and returns true if that step is the probe. `waitingBytes`: the calls' payloads. */
  deadline(now: number, waitingBytes: number): boolean {
    if (this.#at === undefined || this.#at > now) return false;
    const { probeAfterMs, slowLinkBytesPerSecond } = this.#limits;
    const { asksForLeader, connectionTimeoutMs, newNonce } = this.#options;
    if (this.#probedAt === undefined) {
      this.#probedAt = now;
      this.#probePause = Math.min(PROBE_PAUSE_MAX, 2 * this.#probePause);
      this.#at = asksForLeader === true ? now + (this.#patience * probeAfterMs) / 2 : Infinity;
      return true;
    }
    this.#stopAsking();
    // The probe may wait behind the payloads, and deployed servers do not say that they are receiving one.
    const sendingMs = (1_000 * waitingBytes) / slowLinkBytesPerSecond;
    const ownTurnAt = this.#probedAt + this.#patience * connectionTimeoutMs + sendingMs;
    const members = this.#route.candidates(now >= ownTurnAt);
    const member = members.find(({ memberId }) => memberId === this.#hint) ?? members[this.#turn++ % members.length];
    this.#hint = undefined;
    if (member === undefined) {
      this.#at = ownTurnAt;
      return false;
    }
    this.#asked = member;
    // This member may be silent too, so the first questions have a short timeout.
    this.#at = now + Math.min(connectionTimeoutMs, probeAfterMs + now - this.#probedAt);
    this.#output.ask(member, { type: "ContinueSession", sessionId: NO_SESSION, nonce: newNonce() });
    return false;
  }

  /** Handles the end of a question, with or without an answer. Returns the member if it leads. */
  answered(answer: SessionRejected | undefined, now: number): Member | undefined {
    const member = this.#asked;
    if (member === undefined) return undefined;
    this.#stopAsking();
    if (answer?.reason === "SessionExpired") {
      this.#patience *= 2;
      return member;
    }
    this.#hint = answer?.leaderId;
    // Many clients may be asking, so the pause grows with the silence.
    const pauseMs = Math.max(this.#limits.probeAfterMs / 4, (now - (this.#probedAt ?? now)) / 10);
    this.#at = now + Math.max(pauseMs, answer?.retryAfter ?? 0);
    return undefined;
  }

  #stopAsking(): void {
    if (this.#asked !== undefined) this.#output.stopAsking();
    this.#asked = undefined;
  }
}

const PROBE_PAUSE_MAX = 3;
/** No session has this id, because servers generate random UUIDs, which are never the nil UUID. */
const NO_SESSION = "00000000-0000-0000-0000-000000000000";
