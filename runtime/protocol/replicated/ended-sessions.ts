import type { ProtocolVersion } from "../../../generated/protocol/codec.ts";
import type { SessionId } from "../../../generated/protocol/messages.ts";
import { newestVersion } from "../../../generated/protocol/versions.ts";
import { RecentMap } from "../collections/recent-map.ts";
import { answerVersion } from "../shared/negotiation.ts";
import { canRefuseRequests, hasIdentities } from "../shared/versions.ts";
import type { Session } from "./session.ts";

/** A member stores this about an ended session, so that the leader can refuse another caller who tries to continue it. */
export interface EndedSession {
  readonly owner: string | undefined;
  readonly tenant: string | undefined;
  /** The newest version of the protocol that its client speaks. */
  readonly version: ProtocolVersion;
}

/**
 * The callers of sessions that the cluster has ended recently.
 *
 * A client that learns that its session has expired may begin a new one, and send the calls that still wait. Before version
 * 4 of the protocol the client cannot tell that it has become another user meanwhile, so the leader must refuse such a
 * client.
 *
 * Each member collects these callers from the entries that it applies. No outcome depends on them, and no snapshot has them.
 */
export class EndedSessions {
  readonly #sessions = new RecentMap<SessionId, EndedSession>(REMEMBERED_MAX);

  add({ sessionId, owner, tenant, capabilities }: Session): void {
    const version = answerVersion(1, capabilities, newestVersion);
    // A client of version 1 cannot be told why it is refused, and would retry forever.
    if (canRefuseRequests(version) && !hasIdentities(version))
      this.#sessions.set(sessionId, { owner, tenant, version });
  }

  get(sessionId: SessionId): EndedSession | undefined {
    return this.#sessions.get(sessionId);
  }
}

/** The size of the cache. At least half as many sessions are remembered. They take about 10 MB with usual names. */
const REMEMBERED_MAX = 50_000;
