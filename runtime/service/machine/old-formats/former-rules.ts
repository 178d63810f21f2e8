import { hasCommonRules } from "../../../protocol/replicated/format-features.ts";
import { editionInLog } from "../../../protocol/replicated/old-formats/editions.ts";
import type { ApplyContext } from "../../../protocol/replicated/state-machine.ts";
import type { WithSystemCalls } from "../../../protocol/replicated/system-calls.ts";
import { type Editions, editionOf } from "../../../shared/release/old-editions.ts";

/** The keys with which a schema chose its rules before format 6 of the log. */
export interface FormerKeys extends Editions {
  readonly systemTablesSince?: number | undefined;
}

/**
 * The rules that change the outcome of a call, with the edition that had them before format 6. Each began when the
 * edition's first version became active.
 */
const EDITIONS = {
  strictHandlers: 1,
  jobQuotas: 1,
  patientJobs: 2,
  returnedRows: 2,
  changedBeforeSteps: 2,
} as const;

type FormerRule = keyof typeof EDITIONS;

/** Whether a call is in an entry that was written without a rule. `version`: the release whose edition counts. */
export function predates(
  rule: FormerRule,
  { formerKeys }: { readonly formerKeys: FormerKeys },
  context: (ApplyContext & Partial<WithSystemCalls>) | undefined,
  version: number | undefined = context?.version,
): boolean {
  const format = context?.system?.logFormat();
  return format !== undefined && editionInLog(format, formerKeys, version) < EDITIONS[rule];
}

/** Whether the digest of an upgrade to a release leaves out the rows that await a conversion. */
export function predatesConversionDigest(
  {
    formerKeys,
    definition,
  }: { readonly formerKeys: FormerKeys; readonly definition: { guardedSince?: number | undefined } },
  { system }: ApplyContext & Partial<WithSystemCalls>,
  release: number,
): boolean {
  if (system === undefined || hasCommonRules(system.logFormat())) return false;
  const { guardedSince = Number.POSITIVE_INFINITY } = definition;
  return editionOf(formerKeys) === 0 || release < guardedSince;
}

/** Before format 6, `cancel` ignored what `map` or `forEach` passed in place of its options. */
export function ignoresCancelOptions(options: unknown, { system }: ApplyContext & Partial<WithSystemCalls>): boolean {
  if (system === undefined || hasCommonRules(system.logFormat())) return false;
  return options === null || (typeof options !== "object" && typeof options !== "boolean");
}
