import type { MemberCore } from "../../../runtime/protocol/member/member-core.ts";
import type { MemberEffect } from "../../../runtime/protocol/member/member-events.ts";
import { isRunning } from "../../../runtime/protocol/replicated/jobs/job.ts";
import type { ReplicatedState } from "../../../runtime/protocol/replicated/replicated-state.ts";
import { check } from "../violation.ts";

/** Checks invariants 1 to 3 of `Dispatcher` after a member's step. `DecisionChecks` has the fourth. */
export function checkDispatcher(core: MemberCore, { jobs }: ReplicatedState, effects: readonly MemberEffect[]): void {
  if (core.phase !== "serving") return;
  const lost = core.endpoint?.lostJobs() ?? [];
  check(lost.length === 0, "dispatcher invariants", () => `job ${lost[0]} has no lease, and is in no queue`);
  for (const effect of effects) {
    if (effect.type !== "send") continue;
    for (const item of effect.message.type === "Batch" ? effect.message.items : [effect.message]) {
      // A notice has no payload.
      if (item.type !== "WorkRequest" || item.payload.length === 0) continue;
      const job = jobs.get(item.workId);
      const isLogged = job !== undefined && isRunning(job) && job.begun === item.attempt;
      check(
        isLogged,
        "dispatcher invariants",
        () => `job ${item.workId} is sent for an attempt that the log does not have`,
      );
    }
  }
}
