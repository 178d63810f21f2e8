import type { Chance } from "../../shared/chance.ts";
import { drawProfile, type Profile } from "../profile.ts";

/** The speeds and faults of a world of registers, with peers that all have the newest versions. */
export function drawServiceProfile(chance: Chance): Profile {
  const drawn = drawProfile(chance, chance, chance, chance);
  const { sessionsMax: _, ...limits } = drawn.limits;
  return {
    ...drawn,
    logFormatMax: 2,
    hasNotes: true,
    version2From: chance.oneOf(Number.POSITIVE_INFINITY, 2 + chance.below(60)),
    idempotencyKeptMs: chance.oneOf(300, 3_000, 1_000_000),
    sendingShare: chance.oneOf(0, 0.5),
    memberVersions: drawn.memberVersions.map(() => 3),
    clientVersions: drawn.clientVersions.slice(0, 3).map(() => 3),
    deployedClients: [],
    hasDeployedMembers: false,
    access: undefined,
    durationMs: Math.min(drawn.durationMs, 15_000),
    operationsMax: 150,
    // Short leases and patient callers let sessions end while calls and handlers go on.
    serverSessionTimeoutMs: chance.oneOf(1_500, 4_000),
    askedSessionTimeoutMs: undefined,
    requestTimeoutMaxMs: chance.oneOf(2_000, 100_000),
    // These worlds are short, and most of what a service adds to a member's state must survive a restart.
    snapshotEntries: chance.oneOf(3, 10, 25),
    faultEveryMs: new Map([...drawn.faultEveryMs, ...(chance.happens(0.5) ? [["member crash", 1_500] as const] : [])]),
    thinkMs: chance.oneOf(100, 400),
    burstMax: chance.oneOf(1, 4),
    limits: {
      ...limits,
      watchCredit: chance.oneOf(1, 2, 8),
      watchDependenciesMax: chance.oneOf(1, 100, 100),
      watchesPerTurn: chance.oneOf(1, 32),
      ...(chance.happens(0.3) && { deadlinesPerEntryMax: chance.oneOf(1, 3) }),
      ...(chance.happens(0.2) && { idempotencyKeysBytesMax: 2_000 }),
      ...(chance.happens(0.5) && { rowsRewrittenPerEntryMax: 2 }),
    },
  };
}
