import type { AdminStatus } from "../../runtime/operations/admin/answers.ts";
import type { Problem } from "../../runtime/operations/monitoring/problems.ts";
import { runbookLink } from "../../runtime/operations/monitoring/runbook.ts";
import type { KeptStateStatus, ServerStatus } from "../../runtime/operations/monitoring/server-status.ts";
import { areOtherStores } from "./admin-client.ts";

/** The answer of an endpoint at `/api/status`. */
export interface StatusAnswer extends Pick<AdminStatus, "hawserVersion" | "nowUnixMs" | "readiness"> {
  readonly member: AdminStatus["member"] & Partial<Omit<ServerStatus, keyof AdminStatus["member"]>>;
  readonly problems: readonly Problem[];
  readonly service: AdminStatus["service"];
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
  /** The states from before upgrades and rollbacks, oldest first. */
  readonly keptStates: readonly KeptStateReport[];
  readonly members: readonly MemberReport[];
  readonly problems: readonly LinkedFinding[];
  readonly warnings: readonly LinkedFinding[];
}

export interface KeptStateReport extends KeptStateStatus {
  /** The members that list it: one for a state in its directory, and all for a state in etcd. */
  readonly members: readonly string[];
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
  /** Left out if the member keeps its state in memory. */
  readonly stateOnDisk?: ServerStatus["stateOnDisk"];
}

/** A problem that a member reports, or one that shows only in the comparison of members. */
type Finding = Pick<Problem, "code" | "text"> & Partial<Pick<Problem, "name" | "severity">>;

export type LinkedFinding = Finding & { readonly runbook: string };

/**
 * Combines the answers of all endpoints. The service's state comes from the leader, or else from the member that has
 * applied the most entries. `isStrict`: warnings count as problems.
 */
export function reportOf(asked: readonly Asked[], isStrict = false): ServiceReport {
  const answers = asked.flatMap((each) => ("answer" in each ? [each.answer] : []));
  const [speaker] = answers.toSorted(
    ({ member: one }, { member: other }) =>
      (other.term ?? -1) - (one.term ?? -1) || other.appliedIndex - one.appliedIndex,
  );
  const { member, service } = speaker ?? {};
  const found = [...asked.flatMap(problemsOfMember), ...(speaker ? problemsOfService(speaker, answers) : [])];
  const findings = found.map((finding) => ({ ...finding, runbook: runbookLink(finding.name ?? finding.code) }));
  const isWarning = ({ severity }: Finding) => severity === "warning" && !isStrict;
  return {
    service: member?.identity?.service ?? null,
    storeId: member?.identity?.storeId ?? null,
    leader: member?.leader ?? null,
    version: member?.version ?? null,
    timeAheadMs: member ? (member.timeAheadMs ?? 0) : null,
    failedJobs: service?.systemTables?.failedJobs ?? null,
    failedTimers: service?.systemTables?.failedTimers ?? null,
    hasBackup: member?.hasContinuousBackup === true,
    backupAgeMs: member?.continuousBackup ? Math.round(member.continuousBackup.ageMs) : null,
    keptStates: keptStatesOf(answers),
    members: asked.map((each) => memberOf(each, speaker)),
    problems: findings.filter((finding) => !isWarning(finding)),
    warnings: findings.filter(isWarning),
  };
}

function keptStatesOf(answers: readonly StatusAnswer[]): readonly KeptStateReport[] {
  const states = new Map<string, KeptStateReport>();
  for (const { member } of answers)
    for (const state of member.keptStates ?? [])
      states.set(state.place, { ...state, members: [...(states.get(state.place)?.members ?? []), member.memberId] });
  return [...states.values()].sort((one, other) => one.keptAtUnixMs - other.keptAtUnixMs);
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
    ...(member?.stateOnDisk && { stateOnDisk: member.stateOnDisk }),
  };
}

function problemsOfMember(asked: Asked): readonly Finding[] {
  if ("error" in asked) return [{ code: "unreachable", text: asked.error }];
  const { member, readiness } = asked.answer;
  const reported = reportedBy(asked.answer, "member");
  const others = reported
    .filter(({ severity }) => severity !== "unready")
    .map((problem) => ({ ...problem, text: `${member.memberId}: ${problem.text}` }));
  if (readiness.ready) return others;
  const name = reported.find(({ severity }) => severity === "unready")?.name;
  return [
    { code: "unready", ...(name && { name }), text: `${member.memberId} is not ready: ${readiness.reason}` },
    ...others,
  ];
}

function reportedBy(answer: StatusAnswer, wanted: Problem["scope"]): readonly Finding[] {
  return answer.problems.filter(({ scope }) => scope === wanted).map(({ scope, ...finding }) => finding);
}

function* problemsOfService(speaker: StatusAnswer, answers: readonly StatusAnswer[]): Generator<Finding> {
  const { role, leader } = speaker.member;
  if (answers.some((one) => answers.some((other) => isOtherStore(one, other))))
    yield { code: "twoStores", text: "the endpoints belong to more than one store" };
  if (role !== "leader") {
    const text =
      leader === null ? "no member leads" : `the leader ${leader} is not among the members that have answered`;
    yield { code: "noLeader", text };
  }
  yield* reportedBy(speaker, "service");
  const lacking = answers.filter(({ member }) => !member.hasContinuousBackup).map(({ member }) => member.memberId);
  if (lacking.length > 0 && lacking.length < answers.length)
    yield {
      code: "backup",
      text: `nothing is backed up while ${lacking.join(" or ")} leads: set BACKUP_TO there too`,
    };
}

function isOtherStore({ member: one }: StatusAnswer, { member: other }: StatusAnswer): boolean {
  return areOtherStores({ ...one, ...one.identity }, { ...other, ...other.identity });
}
