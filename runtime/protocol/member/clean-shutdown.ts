import type { MemberId } from "../../../generated/protocol/messages.ts";
import type { ServerEndpoint } from "../server/server-endpoint.ts";
import { canAskToWait } from "../shared/versions.ts";
import type { Leadership, LeadingParts } from "./leadership.ts";
import { outcomeOf, type Procedure, valueBy } from "./procedures.ts";

export interface StoppingParts extends LeadingParts {
  readonly leadership: Leadership;
  readonly endpoint: ServerEndpoint | undefined;
}

/**
 * Answers the proposed commands, hands the leadership over, directs clients to the successor, and stores a snapshot.
 * The member accepts no new commands meanwhile. Each wait has a time limit.
 */
export function* shutDownCleanly(parts: StoppingParts): Procedure {
  const { member } = parts;
  member.phase = "draining";
  member.tell({ type: "leaving" });
  yield* valueBy(member.procedures.start(drain(parts)), member.now + member.options.limits.drainTimeoutMs);
  yield* leave(parts);
  member.stop();
}

function* drain({ member, commits, leadership }: StoppingParts): Procedure {
  yield* commits.drain();
  // Committed commands may still have to be applied, and clients are answered only then.
  yield* outcomeOf(member.ask({ type: "readBarrier" }));
  if (member.isLeader) yield* leadership.checkAll();
}

/** Redirects the clients, and stores a snapshot, so that the next release has no old entries to replay. */
function* leave(parts: StoppingParts): Procedure {
  const { member, notes, snapshots, leadership } = parts;
  const { snapshotAtStop, limits, engine } = member.options;
  leadership.rest();
  snapshots.leaving();
  notes.post(true);
  const posted = member.procedures.start(notes.posted());
  // If the leader stores the snapshots for all members, it must do so before the handover.
  const savesFirst = member.isLeader && notes.isCluster && !engine.savesOnEveryMember;
  let isSaved = true;
  let hasTimedOut = false;
  function* saveLast(): Procedure<boolean> {
    const endsAt = member.now + limits.stopSnapshotTimeoutMs;
    const isStored = yield* snapshots.saveWithin(limits.stopSnapshotTimeoutMs);
    hasTimedOut = member.now >= endsAt;
    return isStored;
  }
  if (snapshotAtStop && savesFirst) {
    isSaved = yield* snapshots.saveWithin(limits.handOverSnapshotTimeoutMs);
    // Without notes any member may be the last one.
    if (!isSaved && (notes.areMissing || (yield* isLastMember(parts)))) isSaved = yield* saveLast();
  }
  member.tell({ type: "shutdown", successor: yield* handOver(parts) });
  const closed = member.ask({ type: "closeListener" });
  const savesLast = (member.isLeader || engine.savesOnEveryMember) && !savesFirst;
  if (snapshotAtStop && savesLast) isSaved = yield* saveLast();
  if (!isSaved)
    member.report({ type: "snapshotSkipped", ...(hasTimedOut ? { timeoutMs: limits.stopSnapshotTimeoutMs } : {}) });
  yield* posted;
  yield* outcomeOf(closed);
}

/** Whether all other members have stopped. A member without a note may be running. */
function* isLastMember({ member, notes: board }: StoppingParts): Procedure<boolean> {
  const { limits, endpoint } = member.options;
  const notes = yield* valueBy(member.procedures.start(board.read()), member.now + limits.handOverSnapshotTimeoutMs);
  if (notes === undefined) return false;
  const memberIds = [...notes.keys(), ...member.memberIds];
  return memberIds.every((id) => id === endpoint?.memberId || notes.get(id)?.isStopped === true);
}

/**
 * Hands the leadership over, and returns the new leader's name. Without clients nobody needs the name, so the function does
 * not wait for it.
 */
function* handOver({ member, endpoint }: StoppingParts): Procedure<MemberId | undefined> {
  const { engine, limits } = member.options;
  const versions = [...(endpoint?.versionsInUse() ?? [])];
  // A member that keeps its own snapshots stores one next, and must not lead meanwhile.
  const mustResign = versions.length > 0 || engine.savesOnEveryMember === true;
  if (!member.isLeader || !mustResign || !engine.handsOver) return undefined;
  const timeoutMs = versions.every(canAskToWait) ? limits.handOverShortTimeoutMs : limits.handOverTimeoutMs;
  const successor = member.ask({ type: "handOver", timeoutMs: versions.length === 0 ? 0 : timeoutMs });
  // An engine that ignores the timeout must not block the shutdown.
  return yield* valueBy(successor, member.now + 2 * timeoutMs);
}
