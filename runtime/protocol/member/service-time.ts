import type { StateFigures } from "../replicated/replicated-state.ts";
import { EntryClock } from "../server/entry-clock.ts";
import { limits as processLimits, type ServerEndpointLimits } from "../server/limits.ts";
import { InvalidArgumentError } from "../shared/errors.ts";
import { roughDuration } from "../shared/rough-duration.ts";
import type { GroupCommit } from "./group-commit.ts";
import type { MemberContext } from "./member-context.ts";
import type { Answers } from "./member-events.ts";
import type { Pending, Procedure } from "./procedures.ts";

/** Reads `EntryClock` with the member's clocks, and records in the log any jump of the wall clock. */
export class ServiceTime {
  readonly clock: EntryClock;
  readonly #member: MemberContext;
  readonly #limits: ServerEndpointLimits;
  #noting: Pending | undefined;

  constructor(member: MemberContext) {
    const { replicated, endpoint, clocks } = member.options;
    this.#member = member;
    this.#limits = endpoint?.limits ?? processLimits;
    this.clock = new EntryClock(
      { replicated, limits: this.#limits, report: (event) => member.report(event) },
      clocks()[1],
    );
  }

  /** The time that an entry would get now. */
  readonly read = (): number => this.clock.read(...this.#member.options.clocks());

  /**
   * Checks the clocks, so that an idle member also reports a jump and records the jump in the log for the next start. After
   * a failure the next check tries again.
   */
  check(commits: GroupCommit): void {
    const { replicated, isLeader, phase, procedures } = this.#member;
    this.read();
    if (
      !this.clock.isNoteDue ||
      this.#noting?.isOver() === false ||
      replicated.appliedIndex === 0 ||
      replicated.service.isRetired
    )
      return;
    if (isLeader && phase === "serving") this.#noting = procedures.start(commits.commit());
  }

  /**
   * Sets the time to the wall clock. The change is written in a log entry, so that the other members and the next start see
   * it.
   */
  *set(force: boolean, commits: GroupCommit): Procedure<Answers["setTime"]> {
    const member = this.#member;
    member.assertLeader();
    const [wallUnixMs, now] = member.options.clocks();
    this.clock.read(wallUnixMs, now);
    const movedMs = 0 - (this.clock.aheadMs ?? 0);
    const isLarge = Math.abs(movedMs) > this.#limits.clockCatchUpMaxMs;
    const effect = isLarge ? effectOfMove(movedMs, member.replicated.figures) : undefined;
    if (effect !== undefined && !force) {
      const wall = new Date(wallUnixMs).toISOString();
      throw new InvalidArgumentError(`${effect}. The leader's clock says ${wall}: if that is right, repeat with force`);
    }
    if (movedMs !== 0) this.clock.set(wallUnixMs, now);
    const index = yield* commits.commit();
    if (movedMs !== 0) member.report({ type: "timeSet", index, movedMs });
    return { index, movedMs };
  }
}

/** Describes what would happen to the state if the service's time moved by `movedMs`; `undefined` if nothing would. */
function effectOfMove(movedMs: number, figures: Pick<StateFigures, "timers" | "keys" | "work">): string | undefined {
  const { timers, keys, work } = figures;
  let jobs = 0;
  for (const { delayed, running } of work.values()) jobs += delayed + running;
  if (timers + jobs + keys === 0) return undefined;
  const counts = `timers: ${timers}, delayed or running jobs: ${jobs}, idempotency keys: ${keys}`;
  const span = roughDuration(movedMs);
  return movedMs > 0
    ? `the time would go forward by ${span}, and each deadline within that span would pass at once (${counts})`
    : `the time would go back by ${span}, and each deadline would keep its date and so come that much later (${counts}); a backup and a restore move the deadlines back too`;
}
