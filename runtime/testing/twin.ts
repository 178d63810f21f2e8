/**
 * Theory of operation. The twin gets every *step*, which is an entry or a query, and its outcome is compared at once. Whole
 * states are compared, and the twin restarts from a snapshot, as often as `CheckPlan` says: for a small state at each step.
 * The steps between two restarts are kept, so that other members can repeat them.
 *
 * A service loses no check by that. Its rows are in the digest of each entry, hawser writes its snapshots, and only its
 * handlers can hide state, so the twin takes those of a new service after each entry. The state of another state machine
 * shows only in snapshots, so its test must end with `verify`.
 */
import type { ClientCodec } from "../client/codec.ts";
import { migratorOf } from "../protocol/replicated/migrator.ts";
import type { AppliedEntry, StateEffect } from "../protocol/replicated/replicated-state.ts";
import type { SessionInfo, StateMachine } from "../protocol/replicated/state-machine.ts";
import { OPERATOR_SESSION } from "../protocol/replicated/system-port.ts";
import { InvalidArgumentError } from "../protocol/shared/errors.ts";
import { type SnapshotView, viewOf } from "../server/snapshots/snapshot.ts";
import { replaceProperty } from "../shell/replace-property.ts";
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
  readonly #isService: boolean;
  readonly #plan: CheckPlan;
  /** A member that falls behind, and so gets snapshots while it has an older state. */
  readonly #straggler: TestMember;
  #twin: TestMember;
  /** The state at the last restart, and the steps since. */
  #snapshot: TestSnapshot | undefined;
  #steps: Step[] = [];
  /** The last state that has passed all checks, and the number of those steps that it includes. */
  #verified: { readonly snapshot: TestSnapshot; readonly stepCount: number } | undefined;
  /** A view of that state, which stays open while entries are applied. */
  #view: SnapshotView | undefined;
  /** The types of the commands or the query of the next step. */
  readonly #callTypes = new Set<unknown>();
  /** Whether the twin has used a subclass of `Date` in these steps. */
  #hasMetSubclass = false;

  constructor(first: TestMember, make: () => StateMachine, codec: ClientCodec, isAbroad: boolean) {
    this.#first = first;
    this.#make = make;
    this.#codec = codec;
    this.#usesOtherLocale = isAbroad;
    this.#isService = isPlainService(first.stateMachine);
    this.#plan = new CheckPlan(this.#isService);
    this.#twin = this.#newMember();
    this.#straggler = this.#newMember();
  }

  /** Whether `verify` could find a bug in the application's code. */
  get hasOpenChecks(): boolean {
    return !this.#isService && this.#steps.length > (this.#verified?.stepCount ?? 0);
  }

  /** Takes a command or query of the next step, as the test has given it. Raw bytes usually begin with their type. */
  announce(call: unknown): void {
    this.#callTypes.add(ArrayBuffer.isView(call) ? Reflect.get(call, 0) : Object(call).type);
  }

  /** Applies an entry on both members, and returns the effects of `applyFirst`. Each gets bytes of its own from `read`. */
  async apply(read: () => AppliedEntry, applyFirst: TestMember["apply"]): Promise<readonly StateEffect[]> {
    const first = this.#first;
    const entry = read();
    const hasDeadline = (first.replicated.nextDeadlineUnixMs ?? Number.POSITIVE_INFINITY) <= entry.proposedAt;
    const changesRules = entry.service?.some(({ type }) => type !== "Wake") ?? false;
    const kind = [hasDeadline, ...new Set(entry.records.map(({ type }) => type))].join();
    const isStrict = await this.#prepare({ kind, isTick: entry.records.length === 0, changesRules });
    if (this.#verified !== undefined && first.stateMachine.snapshotView !== undefined) this.#view ??= viewOf(first);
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
    this.#steps.push({ type: isRefused ? "refusal" : "change", run });
    if (after !== undefined) await this.#restartAfterSteps(after);
    else if (!isTwinRight || this.#plan.isRestartDue) await this.#restartAfterSteps(await this.#commonState());
    else this.#renewHandlers(this.#twin);
    return effects;
  }

  /** Runs a query on both members, and returns the run of the first one. */
  async query(payload: Uint8Array, session: SessionInfo): Promise<QueryRun> {
    const isStrict = await this.#prepare({ kind: "query", isTick: false, changesRules: false });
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
    this.#verified = { snapshot, stepCount: 0 };
    this.#plan.restarted(snapshot);
  }

  /** Makes the checks of a restart now. The twin runs on, so the later restarts do not depend on this call. */
  async verify(): Promise<void> {
    const snapshot = await this.#commonState();
    await this.#checkSteps(snapshot);
    await this.#restoredTwin(snapshot);
    this.#verified = { snapshot, stepCount: this.#steps.length };
  }

  /** Returns whether the next step is strict. It then is the only one since a restart. */
  async #prepare(step: PlannedStep): Promise<boolean> {
    const kind = [step.kind, ...this.#callTypes].join();
    this.#callTypes.clear();
    // `#checkSteps` could not leave out the refused commands of a frozen state machine.
    const isStrict = this.#plan.isStrict({ ...step, kind }) || !Object.isExtensible(this.#first.stateMachine);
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
    await this.#checkSteps(snapshot);
    await this.restart(snapshot);
  }

  /** Checks that the steps which have led to this state have left alone what they must not change. */
  async #checkSteps(after: TestSnapshot): Promise<void> {
    for (const type of ["query", "refusal"] as const) {
      const count = this.#steps.filter((step) => step.type === type).length;
      const problem = this.#located(CHANGED_BY[type]);
      if (count === this.#steps.length) expectSame(this.#snapshot, after, problem);
      else if (count > 0 && !this.#isService) expectSame(await this.#stateWithout(type), after, problem);
    }
    const view = this.#view;
    this.#view = undefined;
    if (view !== undefined) expectSame(this.#verified?.snapshot, await snapshotOf(view), this.#located(VIEW_CHANGED));
  }

  /** The state that the steps give if the state machine does not see those of one type. */
  async #stateWithout(omitted: keyof typeof CHANGED_BY): Promise<TestSnapshot> {
    const member = this.#newMember(0, (call) => call());
    if (this.#snapshot !== undefined) await member.restore(this.#snapshot);
    for (const { type, run } of this.#steps) {
      if (type !== omitted) run(member);
      else if (type === "refusal") {
        // The member needs the entry itself, because a refused command uses up its request id.
        const putBack = replaceProperty(member.stateMachine, "apply", { value: refuse });
        run(member);
        putBack();
      }
    }
    return snapshotOf(viewOf(member));
  }

  async #restoredTwin(snapshot: TestSnapshot): Promise<TestMember> {
    const twin = this.#newMember();
    await twin.restore(snapshot);
    await expectState(snapshot, twin, "restore() does not bring back all that snapshot() has written");
    await this.#straggler.restore(snapshot);
    await expectState(snapshot, this.#straggler, "restore() keeps parts of the state that it must replace");
    return twin;
  }

  /** Makes a service forget the variables of its handlers, as a restart would. */
  #renewHandlers({ stateMachine }: TestMember): void {
    if (this.#isService) migratorOf(stateMachine)?.takeHandlersOf(this.#make());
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
    for (const { type, run } of this.#steps) {
      run(member);
      if (type !== "query") this.#renewHandlers(member);
    }
    return member;
  }

  /** Adds where to look, unless the problem can only come from the last step. */
  #located(problem: string): string {
    if (this.#steps.length <= 1) return problem;
    return `${problem}. The state is large, so the cause is any call after entry ${this.#verified?.snapshot.index}; with a small state that call itself fails`;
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

function refuse(): never {
  throw new Error("the command was refused");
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
