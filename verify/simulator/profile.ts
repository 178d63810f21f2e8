import type { ProtocolVersion } from "../../generated/protocol/codec.ts";
import type { Limits } from "../../runtime/limits.ts";
import type { LogFormat } from "../../runtime/protocol/replicated/log-formats.ts";
import type { ClientKind } from "../../test/support/deployed-client.ts";
import type { Random } from "../shared/random.ts";
import { type Access, drawAccess } from "./access.ts";

/** The kinds of faults. Each occurrence is counted. */
export type FaultKind =
  | "connection cut"
  | "connection silent"
  | "slow link"
  | "partition"
  | "garbage frame"
  | "member crash"
  | "member stop"
  | "member pause"
  | "client pause"
  | "client crash"
  | "client closed"
  | "call aborted"
  | "leader change"
  | "leader deposed unawares"
  | "ambiguous, committed"
  | "ambiguous, lost"
  | "proposal unavailable"
  | "read barrier failed"
  | "read barrier slow"
  | "slow apply"
  | "wall clock set"
  | "snapshot installed"
  | "intruder";

/** The properties of a world: its participants, speeds and faults. All durations are in milliseconds. */
export interface Profile {
  readonly logFormatMax: LogFormat;
  /** Whether members can publish notes to each other. */
  readonly hasNotes: boolean;
  /** The entry after which an operator asks for version 2 of the application. Default: never. */
  readonly version2From?: number;
  readonly idempotencyKeptMs?: number;
  /** The probability that a connection is still sending earlier frames when a member checks that. Default: 0. */
  readonly sendingShare?: number;
  readonly memberVersions: readonly ProtocolVersion[];
  readonly clientVersions: readonly ProtocolVersion[];
  /** Clients of version 1 that behave like deployed ones. */
  readonly deployedClients: readonly ClientKind[];
  /** Whether all members behave like deployed servers, which speak version 1. */
  readonly hasDeployedMembers: boolean;
  readonly keys: number;
  /** The time during which there are calls and faults. */
  readonly durationMs: number;
  /** Histories stay short, so that checking them is fast. Many short worlds find more than a long one. */
  readonly operationsMax: number;
  /** The time between two bursts of calls of a client. */
  readonly thinkMs: number;
  readonly burstMax: number;
  readonly readShare: number;
  readonly refusedShare: number;
  readonly frameDelayMs: number;
  readonly commitMs: number;
  readonly followerDelayMs: number;
  readonly serverSessionTimeoutMs: number;
  readonly askedSessionTimeoutMs: number | undefined;
  readonly resendAfterMs: number;
  readonly connectionTimeoutMs: number;
  readonly requestTimeoutMaxMs: number;
  /** The greatest error of clocks as a fraction: with 0.02 a clock gains or loses at most 20 ms in a second. */
  readonly clockSkew: number;
  readonly snapshotEntries: number;
  /** Whether applications acknowledge server requests at once, or later and several together. */
  readonly acknowledgesLate: boolean;
  /** The probability of a consensus fault for each proposal, barrier and entry. */
  readonly unavailable: number;
  readonly ambiguous: number;
  readonly readFails: number;
  readonly readSlow: number;
  readonly applySlow: number;
  /** The timed faults, with the mean time between two of a kind. */
  readonly faultEveryMs: ReadonlyMap<FaultKind, number>;
  /** The permissions and rates of clients; undefined if there are no restrictions. */
  readonly access: Access | undefined;
  /** Lower limits than usual, so that a short world reaches them. */
  readonly limits: Partial<Limits>;
}

/**
 * Chooses the properties of a world. Each fault occurs only in some worlds, and its frequency varies, because one fault
 * can hide bugs. For example, sessions that always end early never reach the bugs of long sessions.
 *
 * Source: Groce et al., "Swarm testing", 2012.
 */
export function drawProfile(random: Random, accessRandom: Random, deployedRandom: Random, ageRandom: Random): Profile {
  const members = random.oneOf(1, 2, 3, 3, 3, 5);
  const sessionTimeoutMs = random.oneOf(1_500, 4_000, 10_000, 30_000);
  const isFaulty = random.happens(0.95);
  const probability = (max: number) => (isFaulty && random.happens(0.5) ? random.between(0, max) : 0);
  const lowered = drawLimits(random);
  const clientVersions = Array.from({ length: 1 + random.below(5) }, () => random.oneOf<ProtocolVersion>(1, 2, 2, 2));
  const access = drawAccess(accessRandom, clientVersions.length, lowered.frameMessagesMax);
  const hasDeployedClients = access === undefined && deployedRandom.happens(0.4);
  const deployedClients = hasDeployedClients ? [deployedRandom.oneOf<ClientKind>("scala", "typescript")] : [];
  const hasDeployedMembers = access === undefined && !hasDeployedClients && deployedRandom.happens(0.2);
  // A lower limit would exclude some client for good. A deployed client that loses an answer begins an additional
  // session.
  if (random.happens(0.1) && !hasDeployedClients) lowered.sessionsMax = clientVersions.length + 1;
  const newest = ageRandom.oneOf(0, 0.5, 1);
  const renewed = (version: ProtocolVersion) => (version === 2 && ageRandom.happens(newest) ? 3 : version);
  return {
    logFormatMax: ageRandom.oneOf(5, 6, 6, 6),
    hasNotes: ageRandom.happens(0.5),
    memberVersions: Array.from({ length: members }, () => random.oneOf<ProtocolVersion>(1, 2, 2, 2)).map((version) =>
      hasDeployedMembers ? 1 : renewed(version),
    ),
    clientVersions: clientVersions.map(renewed),
    deployedClients,
    hasDeployedMembers,
    keys: 1 + random.below(3),
    durationMs: random.oneOf(5_000, 15_000, 40_000),
    operationsMax: 400,
    thinkMs: random.oneOf(20, 100, 400),
    burstMax: random.oneOf(1, 4, 20),
    readShare: random.oneOf(0.1, 0.4, 0.7),
    refusedShare: random.oneOf(0, 0, 0.03),
    frameDelayMs: random.oneOf(0.5, 3, 40),
    commitMs: random.oneOf(1, 8, 60),
    followerDelayMs: random.oneOf(1, 10, 200),
    serverSessionTimeoutMs: sessionTimeoutMs,
    askedSessionTimeoutMs: random.oneOf(undefined, undefined, sessionTimeoutMs * 2),
    // Server requests that do not fit the client's buffer come again after this time, in the worst case one at a time.
    resendAfterMs: lowered.serverRequestsBufferedMax === undefined ? random.oneOf(300, 1_500, 10_000) : 300,
    connectionTimeoutMs: random.oneOf(400, 1_500, 5_000),
    requestTimeoutMaxMs: random.oneOf(2_000, 20_000, 100_000),
    clockSkew: isFaulty ? random.oneOf(0, 0.001, 0.03) : 0,
    snapshotEntries: random.oneOf(3, 10, 40, 1_000),
    acknowledgesLate: random.happens(0.5),
    unavailable: probability(0.1),
    ambiguous: probability(random.oneOf(0.15, 0.6)),
    readFails: probability(0.2),
    readSlow: probability(0.7),
    applySlow: probability(0.1),
    faultEveryMs: new Map([
      ...(isFaulty ? drawFaults(random) : []),
      ...(access?.intruderEveryMs === undefined ? [] : [["intruder", access.intruderEveryMs] as const]),
    ]),
    access,
    limits: lowered,
  };
}

function drawFaults(random: Random): readonly (readonly [FaultKind, number])[] {
  return TIMED_FAULTS.flatMap(([kind, meanMs]) => {
    if (!random.happens(0.5)) return [];
    return [[kind, meanMs * random.oneOf(0.3, 1, 4)] as const];
  });
}

function drawLimits(random: Random): LoweredLimits {
  const limits: LoweredLimits = { requestIdsReserved: 20, saveRetryMs: 100 };
  if (random.happens(0.3)) limits.cachedResponseBytesMax = random.oneOf(0, 20, 100);
  if (random.happens(0.3)) limits.serverRequestsInFlightMax = random.oneOf(1, 3);
  if (random.happens(0.3)) limits.serverRequestBytesInFlightMax = random.oneOf(1, 9);
  if (random.happens(0.3)) limits.serverRequestsPendingMax = random.oneOf(2, 8);
  if (random.happens(0.3)) limits.serverRequestsBufferedMax = random.oneOf(1, 3);
  if (random.happens(0.3)) limits.requestsInFlightMax = random.oneOf(1, 5, 20);
  if (random.happens(0.2)) limits.sessionProposalsMax = random.oneOf(1, 4);
  if (random.happens(0.2)) limits.queriesPendingMax = random.oneOf(1, 4);
  if (random.happens(0.2)) limits.frameMessagesMax = random.oneOf(1, 2, 5);
  if (random.happens(0.2)) limits.backoffMaxMs = 1_000;
  if (random.happens(0.2)) limits.batchRecordsMax = random.oneOf(1, 4);
  // As with the defaults, the queue can hold all expiries at once. An expiry that fails is delayed by another lease.
  if (random.happens(0.1)) Object.assign(limits, { proposalQueueBytesMax: 1_000, expiriesInFlightMax: 4 });
  return limits;
}

type LoweredLimits = { -readonly [Name in keyof Limits]?: Limits[Name] };

/** The approximate time between two faults of a kind, in worlds that have this fault. */
const TIMED_FAULTS: readonly (readonly [FaultKind, number])[] = [
  ["connection cut", 1_500],
  ["connection silent", 4_000],
  ["slow link", 8_000],
  ["partition", 4_000],
  ["garbage frame", 5_000],
  ["member crash", 5_000],
  ["member pause", 4_000],
  ["client pause", 4_000],
  ["client crash", 8_000],
  ["client closed", 8_000],
  ["call aborted", 1_000],
  ["leader change", 3_000],
  ["leader deposed unawares", 4_000],
  ["wall clock set", 3_000],
  ["snapshot installed", 3_000],
  ["member stop", 6_000],
];
