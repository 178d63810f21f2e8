import type { SkipPlan } from "../../protocol/member/skip-plan.ts";
import { InterruptionPolicy } from "../../protocol/member/stuck-calls.ts";
import type { CallSupervisor, SupervisedCall, Supervision } from "../../protocol/replicated/call-watcher.ts";
import { faultAt, type HandlerFault } from "../../protocol/replicated/handler-fault.ts";
import type { Migrator } from "../../protocol/replicated/migrator.ts";
import { textOfThrown } from "../../protocol/shared/thrown-text.ts";
import { collectGarbage, heapLimitBytes, oldGenerationBytes } from "../../shared/shell/heap-gauge.ts";
import type { CallMarks } from "../../storage/engine/call-marks.ts";
import type { HeldEvents } from "./held-events.ts";
import type { QueryWatchdog } from "./query-watchdog.ts";
import type { Findings } from "./thread-messages.ts";
import { type CallOwner, watchdogThread } from "./watchdog-thread.ts";
import { warnAtOnce } from "./write-at-once.ts";

export interface WatchedMember {
  /** The number by which the thread knows the member. */
  readonly number: number;
  readonly events: HeldEvents;
  /** Only a single server has marks. */
  readonly marks: CallMarks | undefined;
  readonly queries: QueryWatchdog | undefined;
  /** The epoch of the entry that is being applied. Format 1 of the log has none. */
  readonly epoch: number | undefined;
  readonly plan: SkipPlan;
  readonly isReplaying: boolean;
}

/** Shows the thread each call of a server's handlers. After a call it reports what the thread has found, and withdraws its marks. */
export class HandlerWatchdog implements CallSupervisor, CallOwner {
  readonly queries: QueryWatchdog | undefined;
  readonly #member: WatchedMember;
  readonly #thread = watchdogThread();
  readonly #policy = new InterruptionPolicy();
  readonly #supervision: Supervision;
  /** The handler of the outermost call. */
  #running: string | undefined;

  constructor(service: Migrator, member: WatchedMember) {
    this.#member = member;
    this.queries = member.queries;
    this.#supervision = service.supervise(this);
  }

  get handlerPaths(): readonly string[] {
    return this.#supervision.handlers.map(({ path }) => path);
  }

  run(call: SupervisedCall): unknown {
    const { handler, logged, isDryRun } = call;
    const member = this.#member;
    const isInQuery = this.queries?.isInQuery === true;
    if (logged === undefined && !isInQuery) this.queries?.expect(handler.path);
    this.#running ??= handler.path;
    member.events.isHolding = true;
    const hasStopped = logged === undefined && !isDryRun && this.queries?.stuckHandlers.includes(handler.path) === true;
    const isCovered = logged === undefined && (isDryRun || this.#policy.covers(handler.path, this.#thread.awakeMs));
    const watched = {
      member: member.number,
      handler: handler.number,
      index: logged?.index ?? 0,
      id: logged?.id ?? 0,
      epoch: member.epoch ?? 0,
      isDryRun,
      isReplaying: member.isReplaying,
      isInterruptible: hasStopped || isCovered,
      isInQuery,
    };
    return this.#thread.watch(watched, this, call);
  }

  runBatch(calls: () => void): void {
    this.#thread.batch(calls);
  }

  callEnded(): void {
    const { events } = this.#member;
    this.#running = undefined;
    if (this.#thread.findings !== undefined) this.#withdraw(this.#thread.findings);
    events.isHolding = false;
    if (events.held.length > 0) events.release();
  }

  interrupted({ problem }: Findings, top: CallableFunction): HandlerFault {
    const handler = this.#running as string;
    // From now on each call of this handler can be interrupted, however busy the handler is.
    this.#policy.suspect(handler);
    const fault = faultAt(`${handler} ${problem}`, top);
    // The first frame is the inspector's expression.
    fault.stack = String(fault.stack).replace(/\n\s+at .*/, "");
    return fault;
  }

  beforeExit({ report }: Findings): void {
    const { events } = this.#member;
    if (report !== undefined) events.report(report);
    this.#supervision.outsideHandler(() => events.release());
  }

  /** The call has ended after all, and is about to be answered. No later process may skip it. */
  #withdraw({ mark, report, problem }: Findings): void {
    const member = this.#member;
    this.#thread.findings = undefined;
    this.queries?.withdrawStuck();
    try {
      if (mark !== undefined) member.marks?.store(member.plan.marks);
    } catch (error) {
      // An error from here would count as the handler's, and the entry would be answered.
      warnAtOnce(`the process aborts, because it cannot remove a call's mark from its store: ${textOfThrown(error)}`);
      process.abort();
    }
    if (report !== undefined) member.events.report({ ...report, skipCalls: undefined, advice: ENDED, hasEnded: true });
    // What an interrupted call has left would hide the growth of the next one.
    if (problem !== undefined && oldGenerationBytes() > heapLimitBytes() / 2) collectGarbage("major");
  }
}

const ENDED = "The server goes on";
