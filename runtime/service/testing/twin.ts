/**
 * Theory of operation. The twin gets every *step*, which is an entry or a query, and its outcome is compared at once. Whole
 * states are compared, and the twin restarts from a snapshot, as often as `CheckPlan` says: for a small state at each step.
 * The steps between two restarts are kept, so that other members can repeat them.
 *
 * Only a service restarts less often. Its rows are in the digest of each entry, hawser writes its snapshots, and only its
 * handlers can hide state. So after each entry the twin takes those of a new service, and gives them new objects for the tables
 * and the session. Another state machine shows its state only in snapshots, and needs a restart at each step.
 */
import type { ClientCodec } from "../../client/codec.ts";
import { migratorOf } from "../../protocol/replicated/migrator.ts";
import type { AppliedEntry, StateEffect } from "../../protocol/replicated/replicated-state.ts";
import type { SessionInfo, StateMachine } from "../../protocol/replicated/state-machine.ts";
import { OPERATOR_SESSION } from "../../protocol/replicated/system-port.ts";
import { InvalidArgumentError } from "../../protocol/shared/errors.ts";
import { viewOf } from "../../server/snapshots/snapshot.ts";
import { CheckPlan, type PlannedStep } from "./check-plan.ts";
import { inOtherZone, withImitatedDate } from "./other-locale.ts";
import { type QueryRun, type Surround, snapshotOf, TestMember, type TestSnapshot } from "./test-member.ts";
import {
  DIFFERS,
  expectSame,
  expectSameAnswer,
  expectSameDigest,
  expectSameFailures,
  expectSameResults,
} from "./twin-comparisons.ts";

/**
 * A second member, which restarts from snapshots while the first one runs on. Both get every entry and query, and must
 * agree. The methods reject with `StateMachineFault` where they do not.
 */
export class Twin {
  readonly #first: TestMember;
  readonly #make: () => StateMachine;
  readonly #codec: ClientCodec;
  readonly #usesOtherLocale: boolean;
  readonly #plan: CheckPlan;
  /** A member that falls behind, and so gets snapshots while it has an older state. */
  readonly #straggler: TestMember;
  #twin: TestMember;
  /** The state at the last restart, and the steps since. */
  #snapshot: TestSnapshot | undefined;
  #steps: Step[] = [];
  /** Whether the twin has used a subclass of `Date` in these steps. */
  #hasMetSubclass = false;

  constructor(first: TestMember, make: () => StateMachine, codec: ClientCodec, isAbroad: boolean) {
    this.#first = first;
    withoutFirstCallChecks(first.stateMachine);
    this.#make = () => withoutFirstCallChecks(make());
    this.#codec = codec;
    this.#usesOtherLocale = isAbroad;
    this.#plan = new CheckPlan(isPlainService(first.stateMachine));
    this.#twin = this.#newMember();
    this.#straggler = this.#newMember();
  }

  /** Applies an entry on both members, and returns the effects of `applyFirst`. Each gets bytes of its own from `read`. */
  async apply(read: () => AppliedEntry, applyFirst: TestMember["apply"]): Promise<readonly StateEffect[]> {
    const first = this.#first;
    const entry = read();
    const hasDeadline = (first.replicated.nextDeadlineUnixMs ?? Number.POSITIVE_INFINITY) <= entry.proposedAt;
    const changesRules = entry.service?.some(({ type }) => type !== "Wake") ?? false;
    const isStrict = await this.#prepare({ isTick: entry.records.length === 0, changesRules });
    const hasView = isStrict && this.#snapshot !== undefined && first.stateMachine.snapshotView !== undefined;
    const view = hasView ? viewOf(first) : undefined;
    const effects = applyFirst(entry);
    // This comes before the twin's turn, which would hide a state that both members share.
    const after = isStrict ? await snapshotOf(viewOf(first)) : undefined;
    const run = (member: TestMember) => member.apply(read());
    const isTwinRight = await this.#compare(run, async (twins, twin) => {
      expectSameResults(this.#codec, effects, twins);
      expectSameDigest(first, twin);
      expectSameFailures(effects, twins);
      if (after !== undefined) await expectState(after, twin, OTHER_STATE);
    });
    const isOrder = entry.records.some(({ sessionId }) => sessionId === OPERATOR_SESSION);
    const isRefused = !hasDeadline && !isOrder && entry.service === undefined && effects.every(isRefusal);
    if (view !== undefined) expectSame(this.#snapshot, await snapshotOf(view), VIEW_CHANGED);
    const renew = (member: TestMember) => this.#renew(member, entry);
    this.#steps.push({ type: isRefused ? "refusal" : "change", run, renew });
    if (after !== undefined) await this.#restartAfterSteps(after);
    else if (!isTwinRight || this.#plan.isRestartDue) await this.#restartAfterSteps(await this.#commonState());
    else renew(this.#twin);
    return effects;
  }

  /** Runs a query on both members, and returns the run of the first one. */
  async query(payload: Uint8Array, session: SessionInfo): Promise<QueryRun> {
    const isStrict = await this.#prepare({ isTick: false, changesRules: false });
    const run = (member: TestMember) => member.query(payload, session);
    const own = run(this.#first);
    await this.#compare(run, (twins) => expectSameAnswer(this.#codec, own, twins));
    if (isStrict) {
      await expectState(this.#snapshot, this.#first, CHANGED_BY.query);
      return own;
    }
    this.#steps.push({ type: "query", run });
    if (this.#plan.isRestartDue) await this.#restartAfterSteps(await this.#commonState());
    return own;
  }

  /** Restores the other members from a snapshot of the first one. */
  async restart(snapshot: TestSnapshot): Promise<void> {
    this.#twin = await this.#restoredTwin(snapshot);
    this.#snapshot = snapshot;
    this.#steps = [];
    this.#plan.restarted(snapshot);
  }

  /** Returns whether the next step is strict. It then is the only one since a restart. */
  async #prepare(step: PlannedStep): Promise<boolean> {
    const isStrict = this.#plan.isStrict(step);
    if (isStrict && this.#steps.length > 0) await this.#restartAfterSteps(await this.#commonState());
    if (this.#steps.length === 0) this.#hasMetSubclass = false;
    return isStrict;
  }

  /** The snapshot of the first member, which the twin must have too. */
  async #commonState(): Promise<TestSnapshot> {
    const snapshot = await snapshotOf(viewOf(this.#first));
    await this.#compare(
      () => {},
      (_, twin) => expectState(snapshot, twin, this.#located(OTHER_STATE)),
    );
    return snapshot;
  }

  async #restartAfterSteps(snapshot: TestSnapshot): Promise<void> {
    for (const type of ["query", "refusal"] as const)
      if (this.#steps.every((step) => step.type === type))
        expectSame(this.#snapshot, snapshot, this.#located(CHANGED_BY[type]));
    await this.restart(snapshot);
  }

  async #restoredTwin(snapshot: TestSnapshot): Promise<TestMember> {
    const twin = this.#newMember();
    await twin.restore(snapshot);
    await expectState(snapshot, twin, "restore() does not bring back all that snapshot() has written");
    await this.#straggler.restore(snapshot);
    await expectState(snapshot, this.#straggler, "restore() keeps parts of the state that it must replace");
    return twin;
  }

  /** Makes a service forget what its handlers have remembered, in variables or by the objects that they got, as a restart would. */
  #renew({ stateMachine, replicated }: TestMember, { records }: AppliedEntry): void {
    migratorOf(stateMachine)?.takeHandlersOf(this.#make());
    for (const { sessionId } of records) replicated.sessions.get(sessionId)?.renewInfo();
  }

  /**
   * The twin's imitation of `Date` may itself cause a difference: by a subclass, or for code that has stored the constructor.
   * The latter also differs with the first member's zone and clock. In both cases a member with Node's own `Date` decides.
   * Returns `false` if that member has overruled the twin.
   */
  async #compare<Result>(
    run: (twin: TestMember) => Result,
    expectAgreement: (result: Result, twin: TestMember) => void | Promise<void>,
  ): Promise<boolean> {
    const agrees = async (skewMs: number, surround: Surround) => {
      try {
        const member = await this.#afterSteps(this.#newMember(skewMs, surround));
        await expectAgreement(run(member), member);
        return true;
      } catch {
        return false;
      }
    };
    const result = run(this.#twin);
    try {
      await expectAgreement(result, this.#twin);
      return true;
    } catch (fault) {
      const isInDoubt = this.#hasMetSubclass || !(await agrees(0, (call) => withImitatedDate(call, false)));
      if (!isInDoubt || !(await agrees(SKEW_MS, this.#usesOtherLocale ? inOtherZone : (call) => call()))) throw fault;
      return false;
    }
  }

  /** Takes a new member through all that the twin has done since its restart. */
  async #afterSteps(member: TestMember): Promise<TestMember> {
    if (this.#snapshot !== undefined) await member.restore(this.#snapshot);
    for (const { run, renew } of this.#steps) {
      run(member);
      renew?.(member);
    }
    return member;
  }

  /** Adds where to look, unless the problem can only come from the last step. */
  #located(problem: string): string {
    if (this.#steps.length <= 1) return problem;
    return `${problem}. The state is large, so the cause is any call after entry ${this.#snapshot?.index}; with a small state that call itself fails`;
  }

  readonly #imitating: Surround = (run) =>
    withImitatedDate(run, this.#usesOtherLocale, () => {
      this.#hasMetSubclass = true;
    });

  #newMember(skewMs = SKEW_MS, surround: Surround = this.#imitating): TestMember {
    const machine = this.#make();
    if (machine !== this.#first.stateMachine) return new TestMember(machine, this.#first.limits, skewMs, surround);
    throw new InvalidArgumentError(
      "the function must make a new state machine at each call, and returned the same one",
    );
  }
}

interface Step {
  /** Only a `change` may change the state machine. */
  readonly type: "change" | keyof typeof CHANGED_BY;
  run(member: TestMember): unknown;
  renew?(member: TestMember): void;
}

/** The twin finds the same bugs, and can say what has differed. */
function withoutFirstCallChecks(machine: StateMachine): StateMachine {
  migratorOf(machine)?.skipFirstCallChecks();
  return machine;
}

/** Whether `service()` has made it, and no code has wrapped or replaced one of its methods. */
function isPlainService(machine: StateMachine): boolean {
  const methods = Object.getPrototypeOf(machine) ?? {};
  const isMade = migratorOf(machine) !== undefined && migratorOf(methods) === undefined && "apply" in methods;
  return isMade && !Object.keys(machine).some((name) => name in methods);
}

async function expectState(expected: TestSnapshot | undefined, member: TestMember, problem: string): Promise<void> {
  expectSame(expected, await snapshotOf(viewOf(member)), problem);
}

function isRefusal(effect: StateEffect): boolean {
  if (effect.type === "stateMachineError") return effect.call === "apply";
  return effect.type === "refused" || effect.type === "requestRefused" || effect.type === "acknowledged";
}

/** More than a year, and no whole number of days, hours or seconds. So the skew stays visible however the time is rounded. */
const SKEW_MS = 400 * 86_400_000 + 3_661_001;
const OTHER_STATE = `a restarted member reaches another state: ${DIFFERS}`;
const VIEW_CHANGED = "snapshotView() reads the state after it has returned, or a command changes a value in place";
const CHANGED_BY = {
  query: "the state has changed in a query, or outside the log",
  refusal:
    "a command has changed the state and then thrown an error, although its client is told that it was not applied",
} as const;
