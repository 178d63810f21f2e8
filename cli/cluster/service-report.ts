import type { AdminStatus } from "../../runtime/admin/answers.ts";
import { roughDuration } from "../../runtime/protocol/shared/rough-duration.ts";
import type { ServerStatus } from "../../runtime/server/monitoring/server-status.ts";
import { sizeOf } from "../describe.ts";
import { areOtherStores } from "./admin-client.ts";

/** The answer of an endpoint at `/api/status`. Earlier releases leave parts out. */
export interface StatusAnswer extends Pick<AdminStatus, "hawserVersion" | "nowUnixMs" | "readiness"> {
  readonly member: AdminStatus["member"] & Partial<Omit<ServerStatus, keyof AdminStatus["member"]>>;
  readonly warnings?: readonly string[];
  readonly service?: AdminStatus["service"];
}

/** An endpoint with its answer, or with the reason why there is none. */
export type Asked = { readonly url: string } & ({ readonly answer: StatusAnswer } | { readonly error: string });

/** The output of `hawser status --json`. `null` means that no member has reported the value. */
export interface ServiceReport {
  readonly service: string | null;
  readonly storeId: string | null;
  readonly leader: string | null;
  readonly version: number | null;
  readonly timeAheadMs: number | null;
  readonly failedJobs: number | null;
  readonly failedTimers: number | null;
  readonly hasBackup: boolean;
  readonly backupAgeMs: number | null;
  readonly members: readonly MemberReport[];
  readonly problems: readonly Problem[];
}

export interface MemberReport {
  readonly url: string;
  readonly member: string | null;
  readonly role: "leader" | "follower" | null;
  readonly ready: boolean;
  readonly hawserVersion: string | null;
  readonly newestVersion: number | null;
  readonly appliedIndex: number | null;
  readonly lagEntries: number | null;
}

interface Problem {
  readonly code:
    | "unreachable"
    | "unready"
    | "impaired"
    | "warning"
    | "keysFull"
    | "twoStores"
    | "noLeader"
    | "failures"
    | "migration"
    | "backup";
  readonly text: string;
}

/**
 * Combines the answers of all endpoints. The service's state comes from the leader, or else from the member that has
 * applied the most entries.
 */
export function reportOf(asked: readonly Asked[]): ServiceReport {
  const answers = asked.flatMap((each) => ("answer" in each ? [each.answer] : []));
  const [speaker] = answers.toSorted(
    ({ member: one }, { member: other }) =>
      (other.term ?? -1) - (one.term ?? -1) || other.appliedIndex - one.appliedIndex,
  );
  const { member, service } = speaker ?? {};
  return {
    service: member?.identity?.service ?? null,
    storeId: member?.identity?.storeId ?? null,
    leader: member?.leader ?? null,
    version: member?.version ?? null,
    // Releases that do not name their newest version do not compare the time either.
    timeAheadMs: member?.timeAheadMs ?? (member?.newestVersion === undefined ? null : 0),
    failedJobs: service?.systemTables?.failedJobs ?? null,
    failedTimers: service?.systemTables?.failedTimers ?? null,
    hasBackup: member?.hasContinuousBackup === true,
    backupAgeMs: member?.continuousBackup ? Math.round(member.continuousBackup.ageMs) : null,
    members: asked.map((each) => memberOf(each, speaker)),
    problems: [...asked.flatMap(problemsOfMember), ...(speaker ? problemsOfService(speaker, answers) : [])],
  };
}

function memberOf(asked: Asked, speaker: StatusAnswer | undefined): MemberReport {
  const answer = "answer" in asked ? asked.answer : undefined;
  const member = answer?.member;
  const newest = answer && speaker && !isOtherStore(answer, speaker) ? speaker.member.appliedIndex : 0;
  return {
    url: asked.url,
    member: member?.memberId ?? null,
    role: member?.role ?? null,
    ready: answer?.readiness.ready ?? false,
    hawserVersion: answer?.hawserVersion ?? null,
    newestVersion: member?.newestVersion ?? null,
    appliedIndex: member?.appliedIndex ?? null,
    lagEntries: member ? Math.max(newest, member.committedIndex ?? 0, member.appliedIndex) - member.appliedIndex : null,
  };
}

function problemsOfMember(asked: Asked): readonly Problem[] {
  if ("error" in asked) return [{ code: "unreachable", text: asked.error }];
  const { member, readiness, nowUnixMs, warnings = [] } = asked.answer;
  const problems: Problem[] = [];
  if (!readiness.ready)
    problems.push({ code: "unready", text: `${member.memberId} is not ready: ${readiness.reason}` });
  if (readiness.problem) problems.push({ code: "impaired", text: `${member.memberId}: ${readiness.problem}` });
  for (const warning of warnings) problems.push({ code: "warning", text: `${member.memberId}: ${warning}` });
  const { storage } = member;
  if (storage !== undefined && storage.bytes >= STORAGE_FRACTION_MAX * storage.quotaBytes) {
    const room = sizeOf(Math.max(0, storage.quotaBytes - storage.bytes));
    const text = `${member.memberId}: the disk or the quota of its store is nearly full, with ${room} left. Free some space before a restart`;
    problems.push({ code: "warning", text });
  }
  if (nowUnixMs - (member.keyRefusedAtUnixMs ?? 0) < KEYS_FULL_SHOWN_MS)
    problems.push({
      code: "keysFull",
      text: `${member.memberId} has recently refused idempotency keys because their limit is reached`,
    });
  return problems;
}

function* problemsOfService(speaker: StatusAnswer, answers: readonly StatusAnswer[]): Generator<Problem> {
  const { role, leader, continuousBackup: backup } = speaker.member;
  if (answers.some((one) => answers.some((other) => isOtherStore(one, other))))
    yield { code: "twoStores", text: "the endpoints belong to more than one store" };
  if (role !== "leader") {
    const text =
      leader === null ? "no member leads" : `the leader ${leader} is not among the members that have answered`;
    yield { code: "noLeader", text };
  }
  const { failedJobs = 0, failedTimers = 0 } = speaker.service?.systemTables ?? {};
  if (failedJobs > 0) yield { code: "failures", text: "jobs have failed: hawser jobs --failed shows them" };
  if (failedTimers > 0) yield { code: "failures", text: "timers have failed: hawser timers --failed shows them" };
  if (speaker.service?.isMigrationStalled)
    yield { code: "migration", text: "a migration throws, and the log says why" };
  const lacking = answers.filter(({ member }) => !member.hasContinuousBackup).map(({ member }) => member.memberId);
  if (lacking.length > 0 && lacking.length < answers.length)
    yield {
      code: "backup",
      text: `nothing is backed up while ${lacking.join(" or ")} leads: set BACKUP_TO there too, with hawser 0.2.0 or later`,
    };
  if (backup?.problem !== undefined) yield { code: "backup", text: `the backup fails: ${backup.problem}` };
  else if (backup !== undefined && backup.ageMs > BACKUP_AGE_MAX_MS)
    yield { code: "backup", text: `the backup is ${roughDuration(backup.ageMs)} behind` };
  for (const { text } of backup?.warnings ?? []) yield { code: "backup", text: `the backup is at risk: ${text}` };
}

function isOtherStore({ member: one }: StatusAnswer, { member: other }: StatusAnswer): boolean {
  return areOtherStores({ ...one, ...one.identity }, { ...other, ...other.identity });
}

const STORAGE_FRACTION_MAX = 0.8;
const BACKUP_AGE_MAX_MS = 60_000;
const KEYS_FULL_SHOWN_MS = 600_000;
