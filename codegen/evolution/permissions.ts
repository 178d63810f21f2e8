import { type EvolutionRuleId, evolutionRules } from "./evolution-rules.ts";
import type { Finding } from "./findings.ts";
import type { Allowance, Lock } from "./lock.ts";

/** The changes that a person has allowed. */
export interface Permissions {
  /** The rules given by `--allow`. */
  readonly rules: readonly EvolutionRuleId[];
  /** Whether `--allow-source` was given. */
  readonly source: boolean;
  /** The reason given by `--because`. */
  readonly because: string | undefined;
}

/** A finding after permissions were applied. */
export interface SettledFinding extends Finding {
  /** Whether it was allowed just now, and not by an earlier permission. */
  readonly isAllowedNow: boolean;
}

/** The rules that `--allow` accepts, sorted. */
export function allowableRules(): readonly EvolutionRuleId[] {
  return (Object.keys(evolutionRules) as EvolutionRuleId[]).filter((id) => evolutionRules[id].allowedBy === "--allow");
}

/** Turns allowed findings into notes. They are allowed by `permissions`, or by earlier ones in the lock. */
export function settle(
  findings: readonly Finding[],
  permissions: Permissions,
  lock: Lock | undefined,
): readonly SettledFinding[] {
  return findings.map((finding) => {
    const recorded = allowanceOf(finding, lock);
    const isAllowedNow = recorded === undefined && finding.verdict !== "note" && permits(permissions, finding);
    if (recorded === undefined && !isAllowedNow) return { ...finding, isAllowedNow };
    const { hint: _, ...rest } = finding;
    const reason = reasonText(recorded?.because ?? permissions.because);
    return {
      ...rest,
      verdict: "note",
      message: `${finding.message}; ${reason}`,
      shortMessage: `${finding.shortMessage}; ${reason}`,
      isAllowedNow,
    };
  });
}

/** The entry in the lock for a version's findings that are allowed now. */
export function allowancesOf(findings: readonly Finding[], permissions: Permissions): readonly Allowance[] {
  const allowed = findings.filter((finding) => finding.verdict !== "note" && permits(permissions, finding));
  const rules = [...new Set(allowed.map(({ rule }) => rule))].toSorted();
  return rules.map((rule) => ({
    rule,
    because: permissions.because ?? sourceReason,
    changes: allowed.filter((finding) => finding.rule === rule).map(({ message }) => message),
  }));
}

const sourceReason = "names in TypeScript change";

function reasonText(because: string | undefined): string {
  return because === undefined ? "allowed" : `allowed: ${because}`;
}

function allowanceOf({ rule, version, message }: Finding, lock: Lock | undefined): Allowance | undefined {
  const locked = version === undefined ? undefined : lock?.versions[String(version)];
  return locked?.allowed.find((one) => one.rule === rule && one.changes.includes(message));
}

function permits({ rules, source }: Permissions, finding: Finding): boolean {
  const { rule, verdict, pointer } = finding;
  if (evolutionRules[rule].allowedBy === "--allow-source") return source;
  // A new value can only be allowed if older peers keep unknown values. A version without a lock can never be allowed.
  const isAllowable = rule === "C013" ? verdict === "warning" : rule !== "C052" || !pointer.startsWith("/versions/");
  return isAllowable && rules.includes(rule);
}
