import type { Random } from "../../shared/random.ts";
import { drawProfile, type Profile } from "../profile.ts";

/** The speeds and faults of a world of registers, with peers that all have the newest versions. */
export function drawServiceProfile(random: Random): Profile {
  const drawn = drawProfile(random, random, random, random);
  const { sessionsMax: _, ...limits } = drawn.limits;
  return {
    ...drawn,
    logFormatMax: random.oneOf(5, 6, 6, 6),
    hasNotes: true,
    version2From: random.oneOf(Number.POSITIVE_INFINITY, 2 + random.below(60)),
    idempotencyKeptMs: random.oneOf(300, 3_000, 1_000_000),
    sendingShare: random.oneOf(0, 0.5),
    memberVersions: drawn.memberVersions.map(() => 3),
    clientVersions: drawn.clientVersions.slice(0, 3).map(() => 3),
    deployedClients: [],
    hasDeployedMembers: false,
    access: undefined,
    durationMs: Math.min(drawn.durationMs, 15_000),
    operationsMax: 150,
    // With short leases and long time limits of calls, sessions end while calls and handlers still run.
    serverSessionTimeoutMs: random.oneOf(1_500, 4_000),
    askedSessionTimeoutMs: undefined,
    requestTimeoutMaxMs: random.oneOf(2_000, 100_000),
    // These worlds are short, and most of what a service adds to a member's state must survive a restart.
    snapshotEntries: random.oneOf(3, 10, 25),
    faultEveryMs: new Map([...drawn.faultEveryMs, ...(random.happens(0.5) ? [["member crash", 1_500] as const] : [])]),
    thinkMs: random.oneOf(100, 400),
    burstMax: random.oneOf(1, 4),
    limits: {
      ...limits,
      watchCredit: random.oneOf(1, 2, 8),
      watchDependenciesMax: random.oneOf(1, 100, 100),
      watchesPerTurn: random.oneOf(1, 32),
      ...(random.happens(0.3) && { deadlinesPerEntryMax: random.oneOf(1, 3) }),
      ...(random.happens(0.2) && { idempotencyKeysBytesMax: 2_000 }),
      ...(random.happens(0.5) && { rowsRewrittenPerEntryMax: 2 }),
    },
  };
}
