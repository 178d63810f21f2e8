import { setTimeout as sleep } from "node:timers/promises";
import type { CallPosition } from "../../../../generated/log/messages.ts";
import { verdictOn } from "../../../protocol/member/stuck-calls.ts";
import { formatLine, type StuckEvent, stuckLine } from "../../../shared/telemetry/log-lines.ts";
import { CallMarks } from "../../../storage/engine/call-marks.ts";
import { callName } from "../call-names.ts";
import type { SharedCall, WatchedCall } from "../shared-call.ts";
import { type Findings, type MemberFacts, type ThreadData, WRITE_TIMEOUT_MS } from "../thread-messages.ts";
import { warnAtOnce, writeAtOnce } from "../write-at-once.ts";
import { CallGauge } from "./call-gauge.ts";
import { findHandlerLine } from "./handler-line.ts";
import type { MainThread } from "./main-thread.ts";
import type { NoteWriter } from "./note-writer.ts";
import type { QueryWatch } from "./query-watch.ts";

type Mark = NonNullable<Findings["mark"]>;

interface Member {
  readonly facts: MemberFacts;
  readonly notes: NoteWriter;
}

interface Parts {
  readonly data: ThreadData;
  readonly shared: SharedCall;
  readonly main: MainThread;
  readonly queries: QueryWatch;
}

/** Watches one call that has lasted for a tick, and carries out the decisions of `verdictOn`. */
export class CallWatch {
  readonly number: number;
  readonly #call: WatchedCall;
  readonly #member: Member;
  readonly #parts: Parts;
  readonly #gauge: CallGauge;
  #findings: Findings = {};
  #isNamed = false;
  #isSuspected = false;
  #isBlamed = false;
  /** How many lines wait to be logged. */
  #linesDue = 0;

  constructor(number: number, call: WatchedCall, member: Member, parts: Parts) {
    this.number = number;
    this.#call = call;
    this.#member = member;
    this.#parts = parts;
    this.#gauge = new CallGauge(parts.data, parts.main, () => this.#decide());
  }

  tick(passedMs: number): void {
    this.#gauge.tick(passedMs);
    if (this.#call.isInQuery && this.#gauge.fillsMemoryNatively) this.#noteQuery();
    this.#decide();
  }

  #decide(): void {
    const { isDryRun, isInterruptible } = this.#call;
    const { cpuMsMax, electionTimeoutMs } = this.#member.facts;
    const gauge = this.#gauge;
    const verdict = verdictOn({
      cpuMs: gauge.cpuMs,
      awakeMs: gauge.awakeMs,
      heapShare: gauge.heapShare,
      isNamed: this.#isNamed,
      isSuspected: this.#isSuspected,
      isBlamed: this.#isBlamed,
      isInterruptible,
      mayExit: this.#mayExit && this.#linesDue === 0,
      cpuMsMax,
      // The other members expect the pause of a dry run.
      electionTimeoutMs: isDryRun ? undefined : electionTimeoutMs,
    });
    if (verdict.type === "name") void this.#name();
    else if (verdict.type === "suspect") this.#suspect();
    else if (verdict.type === "blame") this.#blame();
    else if (verdict.type === "interrupt") void this.#interrupt(verdict.problem);
    else if (verdict.type === "exit") void this.#exit();
  }

  get #handler(): string {
    return this.#member.facts.handlers[this.#call.handler] as string;
  }

  /** `undefined` outside of the log, and in its format 1. */
  get #position(): CallPosition | undefined {
    const { index, id, epoch } = this.#call;
    return index === 0 || epoch === 0 ? undefined : { handler: this.#handler, index, id, epoch };
  }

  get #wasAnswered(): boolean {
    return this.#call.isReplaying && this.#call.index <= this.#member.facts.answeredIndex;
  }

  /** A replay that the next process would only repeat must go on, because this machine may just be slower. */
  get #mayExit(): boolean {
    const canSkip = this.#findings.mark === (this.#isBlamed ? "stuck" : "suspect");
    return this.#member.facts.ownsProcess && (canSkip || !this.#call.isReplaying);
  }

  #suspect(): void {
    this.#leaveEvidence("suspect");
    void this.#name();
  }

  #blame(): void {
    const wasSuspected = this.#isSuspected;
    this.#isBlamed = true;
    this.#leaveEvidence("stuck");
    // Only the new mark is news, and an operator needs it only if the process does not end by itself.
    if (!wasSuspected || (this.#findings.mark === "stuck" && !this.#mayExit)) void this.#name();
  }

  /** This comes before the line in the log, because the process may be killed as soon as it has logged the call. */
  #leaveEvidence(mark: Mark): void {
    const { index, isInQuery } = this.#call;
    this.#isSuspected = true;
    this.#parts.shared.hold(this.number, () => {
      if (isInQuery && mark === "stuck") this.#noteQuery();
      else if (!isInQuery && index === 0) this.#member.notes.noteHandler(this.#handler);
      if (this.#store(mark)) this.#found({ mark });
    });
  }

  #noteQuery(): void {
    this.#parts.queries.note("stuck");
  }

  #store(mark: Mark): boolean {
    const { marking } = this.#member.facts;
    const position = this.#position;
    if (position === undefined || marking === undefined) return false;
    const added = mark === "stuck" ? { stuck: [...marking.marks.stuck, position] } : { suspect: position };
    return new CallMarks(marking.directory).tryToStore({ ...marking.marks, ...added });
  }

  async #name(): Promise<void> {
    this.#isNamed = true;
    this.#linesDue += 1;
    const [at] = await Promise.all([this.#findLine(), within(WRITE_TIMEOUT_MS, this.#member.notes.written)]);
    this.#parts.shared.hold(this.number, () => this.#log(this.#report(at, this.#fate)));
    this.#linesDue -= 1;
  }

  async #findLine(): Promise<string | undefined> {
    const { main, data } = this.#parts;
    // Reading source maps would delay an interruption, whose error has the line anyway.
    const isUrgent = this.#call.isInterruptible && this.#isSuspected;
    if (isUrgent || this.#gauge.silentMs >= ANSWER_TIMEOUT_MS) return undefined;
    return this.#gauge.uncounted(within(ANSWER_TIMEOUT_MS, findHandlerLine(main, data.ownFolder)));
  }

  #log(event: StuckEvent): void {
    const { lineFormat, memberId } = this.#member.facts;
    const { handler, index, at, advice } = event;
    this.#found({ report: event });
    if (lineFormat === undefined) {
      warnAtOnce(`${handler} does not end${index ? ` in entry ${index}` : ""}${at ? `, at ${at}` : ""}. ${advice}`);
      return;
    }
    const fields = { member: memberId, event: event.type, ...stuckLine.fields(event) };
    writeAtOnce(1, formatLine(lineFormat, "error", fields, stuckLine.message(event)));
  }

  /** `fate` says what happens to the call or the process. */
  #report(at: string | undefined, fate: string): StuckEvent {
    const position = this.#position;
    // The operator needs no setting for a call that its mark makes the next start skip. A new setting must repeat the
    // calls of the present one.
    const needsSetting = position !== undefined && this.#findings.mark !== "stuck" && !this.#wasAnswered;
    const skips = needsSetting ? [...this.#member.facts.givenSkips, position] : undefined;
    const skipCalls = skips?.map(callName).join(",");
    const index = this.#call.index || undefined;
    const advice = index === undefined ? fate : `${fate}. ${this.#wayPast(skipCalls)}`;
    const cpuMs = Math.round(this.#gauge.cpuMs);
    return { type: "handlerStuck", handler: this.#handler, index, at, cpuMs, skipCalls, advice };
  }

  get #fate(): string {
    if (!this.#isSuspected) return `It may be waiting for the disk, or for a processor. ${KILL}`;
    if (this.#call.isInterruptible) return "The call will fail if it goes on";
    return this.#mayExit
      ? `The process kills itself after ${this.#member.facts.cpuMsMax} ms of processor time (HANDLER_CPU_MS_MAX)`
      : KILL;
  }

  /** How the service gets past a call of the log. */
  #wayPast(skipCalls: string | undefined): string {
    const { mark } = this.#findings;
    if (mark === "stuck") return "The next start skips this call";
    if (this.#wasAnswered)
      return "This call was answered, so it cannot be skipped. Let it finish, or start the code that has answered it";
    const setting = skipCalls === undefined ? `REFUSE_ENTRIES=${this.#call.index}` : `SKIP_CALLS=${skipCalls}`;
    if (mark === "suspect")
      return `If it reaches HANDLER_CPU_MS_MAX, the next start skips this call. After an earlier kill it runs again, unless you start with ${setting}`;
    const caution = this.#call.isReplaying ? `${UNSURE}. ` : "";
    return this.#member.facts.isSingleMember
      ? `${caution}To go on without this call, start once with ${setting}`
      : `To go on without this call, kill all members that log it, and then start them with ${setting}`;
  }

  async #interrupt(problem: string): Promise<void> {
    if (!this.#parts.shared.doom(this.number)) return;
    this.#found({ problem });
    await this.#parts.main.interrupt();
  }

  async #exit(): Promise<void> {
    const { shared, main } = this.#parts;
    if (!shared.doom(this.number)) return;
    this.#found({
      report: this.#report(this.#findings.report?.at, "The process kills itself now (HANDLER_CPU_MS_MAX)"),
    });
    await within(ANSWER_TIMEOUT_MS, main.beforeExit());
    process.kill(process.pid, "SIGKILL");
    // The first process of a container cannot kill itself.
    await main.abort();
  }

  #found(more: Partial<Findings>): void {
    this.#findings = { ...this.#findings, ...more };
    this.#parts.data.findingsPort.postMessage(this.#findings);
  }
}

function within<Value>(timeoutMs: number, promise: Promise<Value>): Promise<Value | undefined> {
  return Promise.race([promise, sleep(timeoutMs, undefined)]);
}

const UNSURE = "After a power cut, or in a copy of the store, it may have been answered, so let a slow call finish";
const KILL = "If it is not just slow, end the process with kill -9";
/** Listing the scripts of a large program takes the inspector up to a second. */
const ANSWER_TIMEOUT_MS = 3_000;
