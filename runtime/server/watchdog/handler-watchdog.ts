import { writeSync } from "node:fs";
import type { CallMarks } from "../../engine/call-marks.ts";
import type { SkipPlan } from "../../protocol/member/skip-plan.ts";
import { InterruptionPolicy, type Verdict, verdictOn } from "../../protocol/member/stuck-calls.ts";
import type { CallSupervisor, SupervisedCall, Supervision } from "../../protocol/replicated/call-watcher.ts";
import { faultAt, type HandlerFault } from "../../protocol/replicated/handler-fault.ts";
import type { Migrator } from "../../protocol/replicated/migrator.ts";
import { textOfThrown } from "../../protocol/shared/thrown-text.ts";
import { collectGarbage, heapLimitBytes, oldGenerationBytes } from "../../shell/heap-gauge.ts";
import { placeOf } from "../../telemetry/error-location.ts";
import type { CheckedServerOptions } from "../options.ts";
import { callName } from "./call-names.ts";
import type { QueryWatchdog } from "./query-watchdog.ts";
import { type CallCheck, watchdogThread } from "./watchdog-thread.ts";

export interface WatchedMember {
  readonly options: CheckedServerOptions;
  /** Only a single server has marks. */
  readonly marks: CallMarks | undefined;
  readonly queries: QueryWatchdog | undefined;
  plan(): SkipPlan;
  isReplaying(): boolean;
  /** The epoch of the entry that is being applied. Format 1 of the log has none. */
  epoch(): number | undefined;
}

/** What the program around a server allows. */
export interface WatchdogHost {
  /** Only `runService` owns its process. Any other program may have work that an exit would lose. */
  readonly ownsProcess: boolean;
  /** Whether the logger writes without the event loop. */
  readonly logsAtOnce: boolean;
}

/** What the checks have found out about the running call. */
interface Findings {
  /** The most that was free during the call. Garbage may have hidden some of it at first. */
  freeHeapBytes: number;
  isNamed: boolean;
  /** Whether the next process would skip the call. */
  isMarked: boolean;
  fault?: HandlerFault;
}

/** Watches the handlers of one server, and carries out the decisions of `verdictOn`. */
export class HandlerWatchdog implements CallSupervisor {
  host: WatchdogHost = { ownsProcess: false, logsAtOnce: false };
  readonly queries: QueryWatchdog | undefined;
  readonly #member: WatchedMember;
  readonly #thread = watchdogThread();
  readonly #policy = new InterruptionPolicy();
  readonly #supervision: Supervision;
  readonly #numbers: readonly number[];
  #call: SupervisedCall | undefined;
  #findings: Findings | undefined;

  constructor(service: Migrator, member: WatchedMember) {
    this.#member = member;
    this.queries = member.queries;
    this.#supervision = service.supervise(this);
    this.#numbers = this.#supervision.handlers.map(({ path }) => this.#thread.numberOf(path));
  }

  run(call: SupervisedCall): unknown {
    const thread = this.#thread;
    const { handler, logged, run, holder, args } = call;
    // A call within another one counts as part of it.
    if (thread.isWatching) return Reflect.apply(run, holder, args);
    this.#call = call;
    thread.begin(this.#numbers[handler.number] as number, logged?.index ?? 0, this.#check);
    try {
      if (logged !== undefined || !this.#mayInterrupt(call)) return Reflect.apply(run, holder, args);
      const outcome = thread.interruptibly(() => Reflect.apply(run, holder, args));
      if (outcome !== undefined) return outcome.value;
      // What the call has left would hide the growth of the next one.
      if (oldGenerationBytes() > heapLimitBytes() / 2) collectGarbage("major");
      throw this.#findings?.fault;
    } finally {
      if (thread.end()) this.#forgetFindings();
      this.#call = undefined;
    }
  }

  completeIndex(name: string, build: () => void): void {
    this.#supervision.outsideHandler(() => {
      this.#member.options.onReport({ type: "indexBlocks", name });
      this.#thread.unwatched(build);
    });
  }

  /** Without `strict` a long call may be correct, so its handler must have stopped a server before. */
  #mayInterrupt({ handler, isStrict, isDryRun }: SupervisedCall): boolean {
    if (isDryRun) return isStrict;
    if (this.queries?.stuckHandlers.includes(handler.path)) return true;
    return isStrict && this.#policy.covers(handler.path, this.#thread.awakeMs);
  }

  readonly #check: CallCheck = (cpuMs, awakeMs, isInterruptible) =>
    this.#supervision.outsideHandler(() => this.#decide(cpuMs, awakeMs, isInterruptible));

  #decide(cpuMs: number, awakeMs: number, isInterruptible: boolean): Verdict["type"] {
    const call = this.#call as SupervisedCall;
    const { engine, limits } = this.#member.options;
    const freeHeapBytes = heapLimitBytes() - oldGenerationBytes();
    this.#findings ??= { freeHeapBytes, isNamed: false, isMarked: false };
    const findings = this.#findings;
    findings.freeHeapBytes = Math.max(findings.freeHeapBytes, freeHeapBytes);
    // Without strict, a member of a cluster interrupts only what would cost it the leadership.
    const hasCpuLimit = call.isStrict || engine.electionTimeoutMs === undefined;
    const verdict = verdictOn({
      cpuMs,
      awakeMs,
      heapShare: 1 - freeHeapBytes / findings.freeHeapBytes,
      isNamed: findings.isNamed,
      isInterruptible,
      mayExit: this.#mayExit(call, findings),
      cpuMsMax: hasCpuLimit ? limits.member.handlerCpuMsMax : Number.POSITIVE_INFINITY,
      // The other members expect the pause of a dry run.
      electionTimeoutMs: call.isDryRun ? undefined : engine.electionTimeoutMs,
    });
    if (verdict.type === "name") this.#name(call, findings, cpuMs, isInterruptible);
    if (verdict.type === "interrupt") {
      findings.fault = this.#faultInHandler(`${call.handler.path} ${verdict.problem}`);
      this.#policy.suspect(call.handler.path);
    }
    return verdict.type;
  }

  /** A replay that the next process would only repeat must go on, because this machine may just be slower. */
  #mayExit({ isStrict }: SupervisedCall, { isMarked }: Findings): boolean {
    return isStrict && this.host.ownsProcess && (isMarked || !this.#member.isReplaying());
  }

  #name(call: SupervisedCall, findings: Findings, cpuMs: number, isInterruptible: boolean): void {
    const { options, marks } = this.#member;
    const { logged } = call;
    const handler = call.handler.path;
    const epoch = this.#member.epoch();
    const position = logged && epoch !== undefined ? { handler, index: logged.index, id: logged.id, epoch } : undefined;
    findings.isNamed = true;
    if (logged === undefined) this.queries?.noteStuck(handler);
    const wanted = position && this.#member.plan().marksWith(position);
    findings.isMarked = wanted !== undefined && marks?.tryToStore(wanted) === true;
    const skipCalls = position && !findings.isMarked ? [...options.skips, position].map(callName).join(",") : undefined;
    const advice = isInterruptible ? "The call will fail if it goes on" : this.#advice(call, findings, skipCalls);
    const { at } = placeOf(this.#faultInHandler("stuck"));
    const index = logged?.index;
    if (!this.host.logsAtOnce)
      warnAtOnce(`${handler} does not end${index ? ` in entry ${index}` : ""}${at ? `, at ${at}` : ""}. ${advice}`);
    options.onReport({ type: "handlerStuck", handler, index, at, cpuMs: Math.round(cpuMs), skipCalls, advice });
  }

  #advice(call: SupervisedCall, findings: Findings, skipCalls: string | undefined): string {
    const { engine, limits } = this.#member.options;
    const exit = `The process kills itself after ${limits.member.handlerCpuMsMax} ms of processor time (HANDLER_CPU_MS_MAX)`;
    const end = this.#mayExit(call, findings) ? exit : "If it is not just slow, end the process with kill -9";
    if (call.logged === undefined) return end;
    if (findings.isMarked) return `${end}. The next start skips this call`;
    const setting = skipCalls === undefined ? `REFUSE_ENTRIES=${call.logged.index}` : `SKIP_CALLS=${skipCalls}`;
    return engine.isSingleMember
      ? `${end}. If other code has answered this call, start that code. Otherwise start once with ${setting}`
      : `${end}. To go on without this call, kill all members that log it, and then start them with ${setting}`;
  }

  /** An error whose stack begins where the handler is now. */
  #faultInHandler(problem: string): HandlerFault {
    const fault = faultAt(problem, this.#thread.check);
    // The first frame is the inspector's expression.
    fault.stack = String(fault.stack).replace(/\n\s+at .*/, "");
    return fault;
  }

  /** The call has ended after all, and is about to be answered. No later process may skip it. */
  #forgetFindings(): void {
    const findings = this.#findings;
    this.#findings = undefined;
    if (findings?.isNamed && this.#call?.logged === undefined) this.queries?.withdrawStuck();
    try {
      if (findings?.isMarked) this.#member.marks?.store(this.#member.plan().marks);
    } catch (error) {
      // An error from here would count as the handler's, and the entry would be answered.
      warnAtOnce(`the process aborts, because it cannot remove a call's mark from its store: ${textOfThrown(error)}`);
      process.abort();
    }
  }
}

/** Node's own warnings need the event loop. */
function warnAtOnce(text: string): void {
  try {
    writeSync(2, `HawserWarning: ${text}\n`);
  } catch {
    // Standard error is closed or full, and there is no other place to say so.
  }
}
