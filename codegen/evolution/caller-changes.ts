import { usualRefusalStatus } from "../model/service-model.ts";
import { child } from "../schema/schema-source.ts";
import { phrase, terms } from "../schema/vocabulary.ts";
import { type Comparison, newVersionHint } from "./comparison.ts";
import type { VersionProjection } from "./projection.ts";

/** C075 and C076. Changes inside the claims struct are reported by the rules for fields. */
export function compareCallers(comparison: Comparison): void {
  if (changesCaller(comparison)) reportCaller(comparison);
  compareStatuses(comparison);
}

/** Whether the version has `caller` in only one of its two states. */
export function changesCaller({ before, after }: Comparison): boolean {
  return before.projection.hasCaller !== after.projection.hasCaller;
}

function reportCaller(comparison: Comparison): void {
  const { before, findings, isDeclared } = comparison;
  const place = { label: "caller", pointer: "/caller" };
  if (before.projection.hasCaller === undefined) {
    const hint = phrase`a replay would forbid commands that were applied; ${newVersionHint(comparison)} on the ${terms.struct} of the claims`;
    findings.report("C075", "refused", place, "is new", hint);
  } else if (isDeclared(place.pointer)) {
    const hint = phrase`the log has claims of this ${terms.version}; keep their ${terms.struct}, and add new claims with since`;
    findings.report("C075", "refused", place, phrase`now starts in a later ${terms.version}`, hint);
  } else {
    const hint =
      "a replay would apply commands that were forbidden; put it back, and let the rules allow the calls that are public";
    findings.report("C075", "refused", place, "is deleted, so everybody may make every call", hint);
  }
}

/** C076 for refusals that both states have. C060 and C030 report a refusal that is added, removed or renamed. */
function compareStatuses({ before, after, findings }: Comparison): void {
  const [from, to] = [before.projection, after.projection];
  for (const name of new Set(Object.keys({ ...from.statuses, ...to.statuses }))) {
    const [was, is] = [statusOf(name, from), statusOf(name, to)];
    if (was === is || was === undefined || is === undefined) continue;
    const place = { label: `refusal ${name}`, pointer: child("/statuses", name) };
    const hint = "HTTP callers may rely on its status; keep that, or add another refusal with since";
    findings.report("C076", "warning", place, `had the status ${was} and has ${is}`, hint);
  }
}

function statusOf(refusal: string, { flows, statuses }: VersionProjection): number | undefined {
  const isRefusal = Object.values(flows).some((flow) => flow.refusal?.includes(refusal));
  return isRefusal ? (statuses?.[refusal] ?? usualRefusalStatus) : undefined;
}
