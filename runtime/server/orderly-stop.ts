import type { MemberId } from "../protocol/index.ts";
import type { ServerEvent } from "../protocol/server/server-events.ts";
import { canAskToWait } from "../protocol/shared/versions.ts";
import { withTimeout } from "../shell/with-timeout.ts";
import type { Batcher } from "./batcher.ts";
import { limits } from "./limits.ts";
import type { CheckedServerOptions } from "./options.ts";
import type { NoteBoard } from "./releases/note-board.ts";
import type { ReleaseLeader } from "./releases/release-leader.ts";
import type { SnapshotTaker } from "./snapshot-taker.ts";

/** What a stop needs of its server. */
export interface StoppingServer {
  readonly options: Pick<CheckedServerOptions, "engine" | "memberId" | "snapshotAtStop" | "onReport">;
  readonly batcher: Batcher;
  readonly releases: ReleaseLeader;
  readonly notes: NoteBoard;
  readonly snapshots: SnapshotTaker;
  appliedIndex(): number;
  memberIds(): readonly MemberId[];
  /** The protocol versions of the connected clients. */
  versionsInUse(): ReadonlySet<number>;
  step(event: ServerEvent & { readonly type: "leaving" | "shutdown" }): void;
  closeListener(): Promise<void>;
}

/**
 * Answers the proposed commands, hands the leadership over, directs clients to the successor, and stores a snapshot.
 * The server must accept no new commands meanwhile. Each wait has a time limit.
 */
export async function stopInOrder(server: StoppingServer): Promise<void> {
  server.step({ type: "leaving" });
  await withTimeout(drain(server), limits.drainTimeoutMs);
  await leave(server);
}

async function drain(server: StoppingServer): Promise<void> {
  await server.batcher.idle();
  // Committed commands may still have to be applied, and clients are answered only then.
  await server.options.engine.readBarrier().catch(() => {});
  if (isLeader(server)) await server.releases.checkAll().catch(() => {});
}

/** Sends the clients on, and leaves a snapshot, so that the next release has no old entries to apply. */
async function leave(server: StoppingServer): Promise<void> {
  const { options, notes, snapshots } = server;
  const savesOnEveryMember = options.engine.savesOnEveryMember === true;
  server.releases.rest();
  snapshots.leaving();
  const posted = notes.post(server.appliedIndex(), true);
  // Where the leader stores the snapshots for all, it cannot do so after the hand-over.
  const savesFirst = isLeader(server) && notes.isShared && !savesOnEveryMember;
  let isSaved = true;
  if (options.snapshotAtStop && savesFirst) {
    isSaved = await snapshots.saveWithin(limits.handOverSnapshotTimeoutMs);
    if (!isSaved && (await isLastMember(server))) isSaved = await snapshots.saveWithin(limits.stopSnapshotTimeoutMs);
  }
  server.step({ type: "shutdown", successor: await handOver(server) });
  const closed = server.closeListener();
  const savesLast = (isLeader(server) || savesOnEveryMember) && !savesFirst;
  if (options.snapshotAtStop && savesLast) isSaved = await snapshots.saveWithin(limits.stopSnapshotTimeoutMs);
  if (!isSaved) options.onReport({ type: "snapshotSkipped" });
  await Promise.all([posted, closed]);
}

/** Whether all other members have stopped. Members without a note run a released hawser, and may be running. */
async function isLastMember(server: StoppingServer): Promise<boolean> {
  const notes = await withTimeout(server.notes.read(), limits.handOverSnapshotTimeoutMs).catch(() => undefined);
  if (notes === undefined) return false;
  const memberIds = [...notes.keys(), ...server.memberIds()];
  return memberIds.every((id) => id === server.options.memberId || notes.get(id)?.isStopped === true);
}

/** Lets another member lead, and returns its name. Without clients nobody needs the name, so it does not wait. */
async function handOver(server: StoppingServer): Promise<MemberId | undefined> {
  const { engine } = server.options;
  const versions = [...server.versionsInUse()];
  // A member that keeps its own snapshots stores one next, and must not lead meanwhile.
  const mustResign = versions.length > 0 || engine.savesOnEveryMember === true;
  if (!isLeader(server) || !mustResign || engine.handOver === undefined) return undefined;
  const timeoutMs = versions.every(canAskToWait) ? limits.handOverShortTimeoutMs : limits.handOverTimeoutMs;
  // An engine that breaks its promises must not prevent the stop.
  const successor = (async () => engine.handOver?.(versions.length === 0 ? 0 : timeoutMs))().catch(() => undefined);
  return withTimeout(successor, 2 * timeoutMs);
}

function isLeader({ options }: StoppingServer): boolean {
  return options.engine.leadership.role === "leader";
}
