import type { ReplicatedState } from "../replicated/replicated-state.ts";
import type { LiveSession } from "./live-session.ts";

/** A server's present load. */
export interface ServerLoad {
  /** Number of sessions that this leader serves and that have a connection. */
  readonly connected: number;
  /** Number of sessions that this leader serves and that have no connection. */
  readonly detached: number;
  /** Number of sessions whose end is on its way into the log. */
  readonly ending: number;
  /** Number of commands that were proposed and neither applied nor failed. */
  readonly requestsPending: number;
  /** Number of queries, and of checks for a session, that wait for a read barrier. */
  readonly readsPending: number;
  /** Number of server requests without an acknowledgement. */
  readonly serverRequestsPending: number;
}

/** The watches that a leader serves. */
export interface WatchLoad {
  readonly watches: number;
  /** The memory of the watches, as `limits.watchBytesMax` counts it. */
  readonly watchBytes: number;
}

/** Computes the load. This takes time in proportion to the number of sessions. */
export function serverLoad(replicated: ReplicatedState, live: Iterable<LiveSession>, readsPending: number): ServerLoad {
  let connected = 0;
  let detached = 0;
  let ending = 0;
  let requestsPending = 0;
  for (const session of live) {
    if (session.ending) ending += 1;
    else if (session.connection === undefined) detached += 1;
    else connected += 1;
    requestsPending += session.proposalCount;
  }
  let serverRequestsPending = 0;
  for (const session of replicated.sessions.values()) serverRequestsPending += session.outbox.length;
  return {
    connected,
    detached,
    ending,
    requestsPending,
    readsPending,
    serverRequestsPending,
  };
}
