import { types } from "node:util";
import { encodeLogMessage } from "../../../generated/log/codec.ts";
import type { LogRecord } from "../../../generated/log/messages.ts";
import type { SessionId } from "../../../generated/protocol/messages.ts";
import { limits } from "../../protocol/member/limits.ts";
import { MemberCore } from "../../protocol/member/member-core.ts";
import type { MemberCall, MemberEvent, MemberRequest } from "../../protocol/member/member-events.ts";
import type { Outcome } from "../../protocol/member/procedures.ts";
import { hasLeaderScheduling } from "../../protocol/replicated/format-features.ts";
import { newestLogFormat } from "../../protocol/replicated/log-formats.ts";
import { migratorOf, REWRITE_TIMER, type VersionChange } from "../../protocol/replicated/migrator.ts";
import type { AppliedEntry, StateEffect } from "../../protocol/replicated/replicated-state.ts";
import type { PendingServerRequest } from "../../protocol/replicated/session.ts";
import type { RunningAttempt } from "../../protocol/replicated/state-effect.ts";
import type { SessionInfo } from "../../protocol/replicated/state-machine.ts";
import type { AdminCommand, AdminCommandDone } from "../../protocol/replicated/system-port.ts";
import { InvalidArgumentError } from "../../protocol/shared/errors.ts";
import { viewOf } from "../../server/snapshots/snapshot.ts";
import { describe } from "../../shared/shell/check-options.ts";
import { ownZones } from "../../shared/shell/zone-rules.ts";
import { readLogEntry } from "../../storage/engine/log-reading.ts";
import { StateMachineFault } from "./fault.ts";
import { withoutRandomness } from "./randomness-traps.ts";
import { TestJobs } from "./test-jobs.ts";
import { type QueryRun, snapshotOf, type TestMember, textOf } from "./test-member.ts";
import { testSeed } from "./test-seed.ts";
import type { Twin } from "./twin.ts";

/** What a session of the test needs to hear of. */
interface Listener {
  readonly sessionId: SessionId;
  /** Whether it needs to hear of every entry, and not only of those with server requests for it. */
  readonly followsEntries: boolean;
  /** Called after an entry, with the session's server requests that no entry has acknowledged. */
  entryApplied(outbox: readonly PendingServerRequest[]): void;
}

/** The engine and the clock of a test: a shell of `MemberCore` that performs one step of the test after the other. */
export class TestLog {
  readonly member: TestMember;
  readonly core: MemberCore;
  nowUnixMs: number;
  readonly #listeners = new Map<SessionId, Listener>();
  /** The sessions that follow entries or have unacknowledged server requests. An entry costs nothing for the others. */
  readonly #active = new Set<SessionId>();
  readonly #requests: { readonly requestId: number; readonly request: MemberRequest }[] = [];
  #twin: Twin | undefined;
  /** Begins with the first entry that the test writes. */
  #jobs: TestJobs | undefined;
  /** The effects of the entries of the present step. */
  #effects: StateEffect[] = [];
  /** The answer to the last call, or the error with which the member has stopped. */
  #outcome: Outcome | undefined;
  #lastStep: Promise<unknown> = Promise.resolve();
  /** The entry that has not begun, and that further records join. */
  #open: { readonly records: LogRecord[]; readonly effects: Promise<readonly StateEffect[]> } | undefined;
  /** After a bug was found the members may differ, so every later step would only show its consequences. */
  #fault: unknown;
  readonly #expectedErrors: RegExp | undefined;
  /** Whether a call waits for a migration, and so tells the test if that stalls. */
  #awaitsMigration = false;

  constructor(member: TestMember, nowUnixMs: number, expectedErrors: RegExp | undefined) {
    if (expectedErrors !== undefined && !types.isRegExp(expectedErrors))
      throw new InvalidArgumentError(`expectedErrors is ${describe(expectedErrors)}, it must be a regular expression`);
    this.#expectedErrors = expectedErrors;
    this.member = member;
    this.nowUnixMs = nowUnixMs;
    this.core = new MemberCore({
      ...member,
      memberIds: () => [],
      // A replay gets the newest format, as on a server. It never changes its source, so it needs no backup before.
      engine: { keepsStates: true, savesOnEveryMember: true },
      clocks: () => [this.nowUnixMs, this.nowUnixMs],
      zones: ownZones,
      newEpoch: () => 1,
      newSeed: () => testSeed(member.replicated.appliedIndex),
      // A test expects all records of a step in one entry.
      limits: { ...limits, batchBytesMax: NEVER, batchRecordsMax: NEVER, proposalQueueBytesMax: NEVER },
      logFormatMax: newestLogFormat,
      decide: (records) => this.#jobs?.decide(records),
      snapshotEntries: NEVER,
      snapshotBytes: NEVER,
      snapshotStretchMax: 1,
      snapshotAtStop: false,
    });
  }

  /** Informs a session that has just begun, now and until it ends. */
  listen(listener: Listener): void {
    this.#listeners.set(listener.sessionId, listener);
    this.follow(listener);
    this.#inform(listener.sessionId);
  }

  /** Informs a session of each entry, for as long as it `followsEntries`. */
  follow({ sessionId }: Listener): void {
    this.#active.add(sessionId);
  }

  /** Adds records to the next entry, which takes all that come before the test awaits anything. */
  propose(...records: readonly LogRecord[]): Promise<readonly StateEffect[]> {
    if (this.#open === undefined) {
      const all: LogRecord[] = [];
      const effects = this.#step(() => {
        if (this.#open?.records === all) this.#open = undefined;
        return this.#commit(all);
      });
      this.#open = { records: all, effects };
    }
    this.#open.records.push(...records);
    return this.#open.effects;
  }

  /** Applies an entry of a store, as a start does. Throws the error that would end that start. */
  load(entry: AppliedEntry): void {
    this.#tell({ type: "entry", entry, byteLength: 0 });
    if (this.#outcome !== undefined) throwError(this.#outcome);
  }

  /**
   * Ends the loading, activates a version if one is given, and lets the member lead. Rejects with the error that would
   * end the start of a server.
   */
  async start(to?: number): Promise<void> {
    throwError(await this.#call({ type: "start" }));
    const from = this.member.replicated.service.version;
    if (to !== undefined) throwError(await this.#call({ type: "changeVersion", change: { to, acceptsLoss: false } }));
    throwError(await this.#lead());
    if (to !== undefined && to !== from) throwFault(await this.#migrate());
  }

  /** Activates the first version. With `chunks`, the state machine begins from that snapshot, as after a deployment. */
  begin(version: number, twin: Twin | undefined, chunks?: Iterable<Uint8Array>): Promise<unknown> {
    return this.#step(async () => {
      // With rows the twin begins afterwards, because code cannot write the snapshot of a version that it no longer
      // supports.
      if (chunks === undefined) this.#twin = twin;
      await this.start();
      throwError(await this.#call({ type: "changeVersion", change: { to: version, acceptsLoss: false } }));
      if (chunks === undefined) return;
      await this.member.stateMachine.restore(asynchronous(chunks), { version });
      throwFault(await this.#lead());
      throwFault(await this.#migrate());
      await this.compareWith(twin);
    });
  }

  /** From now on the twin gets every entry and query too. */
  async compareWith(twin: Twin | undefined): Promise<void> {
    await twin?.restart(await snapshotOf(viewOf(this.member)));
    this.#twin = twin;
  }

  /**
   * Activates a version. Rejects with `StateMachineFault` if its build fails or its migration stalls; the test can
   * continue then. Unless it `waits`, it leaves the batches to `advance`.
   */
  async change(change: VersionChange, waits = true): Promise<void> {
    const outcome = await this.#step(async () => {
      const earlier = waits ? await this.#migrate() : undefined;
      const { stateMachine } = this.member;
      const mode = migratorOf(stateMachine)?.system?.modeOf(change.to);
      if (earlier && "error" in earlier && mode !== "Undo") return earlier;
      this.#awaitsMigration = waits;
      const begun = await this.#call({ type: "changeVersion", change });
      this.#awaitsMigration = false;
      return waits && !("error" in begun) ? this.#migrate() : begun;
    });
    throwFault(outcome);
  }

  /** Runs an admin command. Rejects with `AdminCommandError` if it is refused; the test can continue then. */
  async order(order: AdminCommand): Promise<AdminCommandDone> {
    const outcome = await this.#step(() => this.#call({ type: "order", order, operator: "test" }));
    if ("error" in outcome) throw outcome.error;
    return outcome.value as AdminCommandDone;
  }

  /** Gives a session the next job of a type, if one may begin. */
  takeJob(
    sessionId: SessionId,
    capability: string,
    accepts: Parameters<TestJobs["ask"]>[2],
  ): Promise<RunningAttempt | undefined> {
    return this.#step(async () => {
      const withdraw = this.#jobs?.ask(sessionId, capability, accepts);
      const effects = this.#jobs?.hasChoice ? await this.#commit([]) : [];
      withdraw?.();
      return effects.flatMap((one) => (one.type === "assigned" && one.sessionId === sessionId ? one.attempt : []))[0];
    });
  }

  /** Moves the clock, with one entry at each deadline on the way. */
  advance(ms: number): Promise<void> {
    return this.#step(async () => {
      const endUnixMs = this.nowUnixMs + ms;
      const next = () => Math.min(this.member.replicated.nextDeadlineUnixMs ?? NEVER, this.#jobs?.nextUnixMs ?? NEVER);
      while (next() <= endUnixMs) {
        this.nowUnixMs = Math.max(this.nowUnixMs, next());
        await this.#commit([]);
        await this.#beginJobs();
      }
      this.nowUnixMs = endUnixMs;
    });
  }

  query(payload: Uint8Array, session: SessionInfo): Promise<QueryRun> {
    return this.#step(async () => this.#twin?.query(payload, session) ?? this.member.query(payload, session));
  }

  #step<Result>(run: () => Promise<Result>): Promise<Result> {
    this.#open = undefined;
    const result = this.#lastStep.then(async () => {
      if (this.#fault !== undefined) throw this.#fault;
      const value = await run();
      await this.#beginJobs();
      return value;
    });
    this.#lastStep = result.catch((error: unknown) => {
      this.#fault = error;
    });
    return result;
  }

  async #commit(own: readonly LogRecord[]): Promise<readonly StateEffect[]> {
    const acknowledgements = [...this.#active].flatMap((sessionId): LogRecord[] => {
      const requestId = this.member.replicated.sessions.get(sessionId)?.outbox.at(-1)?.requestId;
      return requestId === undefined ? [] : [{ type: "AckServerRequest", sessionId, requestId }];
    });
    await this.#run({ type: "records", records: [...acknowledgements, ...own] });
    return this.#effects;
  }

  /** Sends waiting jobs to the sessions that have their capabilities. */
  async #beginJobs(): Promise<void> {
    while (this.#jobs?.hasChoice) await this.#commit([]);
  }

  /** Runs the batches of a migration until it ends or stalls. */
  async #migrate(): Promise<Outcome> {
    const { replicated, stateMachine } = this.member;
    const system = migratorOf(stateMachine)?.system;
    if (system === undefined) return { value: undefined };
    this.#awaitsMigration = true;
    // A stalled migration continues if an operator has asked for a retry.
    const isDue = () => (replicated.scheduled.timerAt(REWRITE_TIMER) ?? 0) <= this.nowUnixMs + 1;
    while (replicated.isRewriting && isDue()) {
      this.nowUnixMs += 1;
      await this.#commit([]);
      if (system.stall !== undefined) break;
    }
    this.#awaitsMigration = false;
    if (system.stall === undefined) return { value: undefined };
    return { error: new Error(`the change to version ${replicated.service.version} is not complete: ${system.stall}`) };
  }

  async #lead(): Promise<Outcome> {
    this.#outcome = { value: undefined };
    await this.#run({ type: "role", role: { role: "leader", term: 1 } });
    return this.#outcome;
  }

  async #call(call: MemberCall): Promise<Outcome> {
    await this.#run({ type: "call", callId: 1, call });
    return this.#outcome as Outcome;
  }

  /** Gives the member an event, and performs all requests that follow from it. */
  async #run(event: MemberEvent): Promise<void> {
    this.#effects = [];
    this.#tell(event);
    for (let next = this.#requests.shift(); next !== undefined; next = this.#requests.shift()) {
      this.#tell({ type: "settled", requestId: next.requestId, outcome: { value: await this.#perform(next.request) } });
    }
  }

  /** The member gets no `deadline`, so it adds no entry that the test has not caused. Returns the effects of an entry. */
  #tell(event: MemberEvent): readonly StateEffect[] {
    let applied: readonly StateEffect[] = [];
    for (const effect of withoutRandomness(() => this.core.step(event, 0), 0)) {
      if (effect.type === "request") this.#requests.push(effect);
      else if (effect.type === "told" && effect.event.type === "applied") applied = effect.event.effects;
      else if (effect.type === "answer") this.#outcome = effect.outcome;
      else if (effect.type === "refuse") this.#outcome = effect;
      else if (effect.type === "report" && effect.report.type === "failed") this.#outcome = effect.report;
    }
    return applied;
  }

  async #perform(request: MemberRequest): Promise<unknown> {
    const migrator = migratorOf(this.member.stateMachine);
    if (request.type === "remainingProblems") return migrator?.remainingProblems(request.version);
    if (request.type === "keepState") return "the source of the replay";
    // Every entry is applied before the next request, so a read barrier has nothing to wait for.
    if (request.type !== "append") return undefined;
    const bytes = encodeLogMessage(request.entry, request.format);
    const index = this.member.replicated.appliedIndex + 1;
    const read = () => readLogEntry({ index, term: 1, payload: new Uint8Array(bytes) });
    const apply = (entry: AppliedEntry) => this.#tell({ type: "entry", entry, byteLength: bytes.length });
    const effects = this.#twin === undefined ? apply(read()) : await this.#twin.apply(read, apply);
    this.#throwProgrammingError(effects);
    this.#effects = this.#effects.concat(effects);
    if (this.#jobs !== undefined) this.#jobs.applied(effects);
    else if (hasLeaderScheduling(this.member.replicated.service.format))
      this.#jobs = new TestJobs(
        this.member.replicated,
        () => this.nowUnixMs,
        (error) => this.#isExpected(error),
      );
    for (const effect of effects)
      if (effect.type === "dispatch" || effect.type === "ended") this.#active.add(effect.sessionId);
    for (const sessionId of this.#active) this.#inform(sessionId);
    return { index };
  }

  #isExpected(error: unknown): boolean {
    const expected = this.#expectedErrors;
    return (
      expected !== undefined && [error, Object(error).cause ?? error].some((one) => textOf(one).search(expected) >= 0)
    );
  }

  /**
   * Throws an error in an event handler, because a server only reports it, and a test would not notice. Errors of commands
   * reach their callers.
   */
  #throwProgrammingError(effects: readonly StateEffect[]): void {
    for (const effect of effects) {
      if (effect.type !== "stateMachineError" || effect.call === "apply") continue;
      const { call, event, timer, capability, error, isKept } = effect;
      const problem = `${call ?? event} has thrown an error: ${textOf(error)}`;
      if (!isKept) throw new StateMachineFault(problem, { cause: error });
      if (this.#awaitsMigration && (timer === REWRITE_TIMER || event === "versionChanged")) continue;
      if (this.#isExpected(error)) continue;
      const subject = timer === undefined ? capability && `the job ${capability}` : `the timer ${timer}`;
      throw new StateMachineFault(
        `${problem}. A server would keep this failure${subject ? ` of ${subject}` : ""}. ` +
          "If the test is about it, give the option expectedErrors a regular expression that matches its message",
        { cause: error },
      );
    }
  }

  #inform(sessionId: SessionId): void {
    const session = this.member.replicated.sessions.get(sessionId);
    const listener = this.#listeners.get(sessionId);
    if (session === undefined || listener === undefined) {
      this.#listeners.delete(sessionId);
      this.#active.delete(sessionId);
      return;
    }
    listener.entryApplied(session.outbox);
    if (session.outbox.length === 0 && !listener.followsEntries) this.#active.delete(sessionId);
  }
}

async function* asynchronous(chunks: Iterable<Uint8Array>): AsyncGenerator<Uint8Array> {
  yield* chunks;
}

function throwError(outcome: Outcome): void {
  if ("error" in outcome) throw outcome.error;
}

function throwFault(outcome: Outcome): void {
  if ("error" in outcome) throw new StateMachineFault(textOf(outcome.error), { cause: (outcome.error as Error).cause });
}

const NEVER = Number.POSITIVE_INFINITY;
