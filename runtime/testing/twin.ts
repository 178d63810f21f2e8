import { inspect } from "node:util";
import type { ClientCodec } from "../client/codec.ts";
import type { AppliedEntry, StateEffect } from "../protocol/replicated/replicated-state.ts";
import type { SessionInfo, StateMachine } from "../protocol/replicated/state-machine.ts";
import { OPERATOR_SESSION } from "../protocol/replicated/system-port.ts";
import { InvalidArgumentError } from "../protocol/shared/errors.ts";
import { viewOf } from "../server/snapshots/snapshot.ts";
import { StateMachineFault } from "./fault.ts";
import { inOtherZone, withImitatedDate } from "./other-locale.ts";
import { type QueryRun, type Surround, snapshotOf, TestMember, type TestSnapshot, textOf } from "./test-member.ts";

/**
 * A second member, which restarts from a snapshot after each entry while the first one runs on. Both get every entry and
 * query, and must agree. The methods reject with `StateMachineFault` where they do not.
 */
export class Twin {
  readonly #first: TestMember;
  readonly #make: () => StateMachine;
  readonly #codec: ClientCodec;
  readonly #usesOtherLocale: boolean;
  /** A member that falls behind, and so gets snapshots while it has an older state. */
  readonly #straggler: TestMember;
  #twin: TestMember;
  #snapshot: TestSnapshot | undefined;
  /** Whether the last call of the twin has used a subclass of `Date`. */
  #hasMetSubclass = false;

  constructor(first: TestMember, make: () => StateMachine, codec: ClientCodec, isAbroad: boolean) {
    this.#first = first;
    this.#make = make;
    this.#codec = codec;
    this.#usesOtherLocale = isAbroad;
    this.#twin = this.#newMember();
    this.#straggler = this.#newMember();
  }

  /** Applies an entry on both members, and returns the effects of `applyFirst`. Each gets bytes of its own from `read`. */
  async apply(read: () => AppliedEntry, applyFirst: TestMember["apply"]): Promise<readonly StateEffect[]> {
    const first = this.#first;
    const before = this.#snapshot;
    const entry = read();
    const hasDeadline = (first.replicated.nextDeadlineUnixMs ?? Number.POSITIVE_INFINITY) <= entry.proposedAt;
    const view = before !== undefined && first.stateMachine.snapshotView !== undefined ? viewOf(first) : undefined;
    const effects = applyFirst(entry);
    const after = await snapshotOf(viewOf(first));
    await this.#compare(
      (twin) => twin.apply(read()),
      async (twins, twin) => {
        this.#compareOutcomes(effects, twins, twin);
        expectSame(after, await snapshotOf(viewOf(twin)), `a restarted member reaches another state: ${DIFFERS}`);
      },
    );
    if (view !== undefined) expectSame(before, await snapshotOf(view), VIEW_CHANGED);
    const isOrder = entry.records.some(({ sessionId }) => sessionId === OPERATOR_SESSION);
    if (!hasDeadline && !isOrder && entry.service === undefined && effects.every(isRefusal))
      expectSame(before, after, REFUSAL_CHANGED);
    await this.restart(after);
    return effects;
  }

  /** Restores the other members from a snapshot of the first one. */
  async restart(snapshot: TestSnapshot): Promise<void> {
    this.#snapshot = snapshot;
    this.#twin = this.#newMember();
    await this.#twin.restore(snapshot);
    expectSame(
      snapshot,
      await snapshotOf(viewOf(this.#twin)),
      "restore() does not bring back all that snapshot() has written",
    );
    await this.#straggler.restore(snapshot);
    expectSame(
      snapshot,
      await snapshotOf(viewOf(this.#straggler)),
      "restore() keeps parts of the state that it must replace",
    );
  }

  /** Asks the twin a query that the first member has answered. */
  async check(payload: Uint8Array, session: SessionInfo, run: QueryRun): Promise<void> {
    await this.#compare(
      (twin) => twin.query(payload, session),
      (twins) => this.#compareAnswers([run, twins]),
    );
    expectSame(
      this.#snapshot,
      await snapshotOf(viewOf(this.#first)),
      "the state has changed in a query, or outside the log",
    );
  }

  /**
   * The twin's imitation of `Date` may itself cause a difference: by a subclass, or for code that has stored the constructor.
   * The latter also differs with the first member's zone and clock. In both cases a member with Node's own `Date` decides.
   */
  async #compare<Result>(
    run: (twin: TestMember) => Result,
    expectAgreement: (result: Result, twin: TestMember) => void | Promise<void>,
  ): Promise<void> {
    const agrees = async (skewMs: number, surround: Surround) => {
      try {
        const member = this.#newMember(skewMs, surround);
        if (this.#snapshot !== undefined) await member.restore(this.#snapshot);
        await expectAgreement(run(member), member);
        return true;
      } catch {
        return false;
      }
    };
    this.#hasMetSubclass = false;
    const result = run(this.#twin);
    try {
      await expectAgreement(result, this.#twin);
    } catch (fault) {
      const isInDoubt = this.#hasMetSubclass || !(await agrees(0, (call) => withImitatedDate(call, false)));
      if (!isInDoubt || !(await agrees(SKEW_MS, this.#usesOtherLocale ? inOtherZone : (call) => call()))) throw fault;
    }
  }

  #compareAnswers(runs: readonly QueryRun[]): void {
    const [own, twins] = runs.map(({ answer, error }) => (answer ? textOfBytes(answer) : textOf(error)));
    if (own === twins) return;
    const shown = runs.map(({ answer, error }) =>
      answer ? show(answer, this.#codec.queryResult) : refusal(textOf(error)),
    );
    throw new StateMachineFault(`a query gives ${shown[0]}, and on a restarted member ${shown[1]}: ${DIFFERS}`);
  }

  #compareOutcomes(own: readonly StateEffect[], twins: readonly StateEffect[], member: TestMember): void {
    const [ours, theirs] = [answersOf(own), answersOf(twins)];
    const key = (answer: Uint8Array | string | undefined) =>
      typeof answer === "object" ? textOfBytes(answer) : answer;
    const position = ours.findIndex((answer, at) => key(answer) !== key(theirs[at]));
    if (position >= 0) {
      const shown = [ours[position], theirs[position]].map((answer) =>
        typeof answer === "object" ? show(answer, this.#codec.result) : refusal(answer),
      );
      throw new StateMachineFault(`a command gives ${shown[0]}, and on a restarted member ${shown[1]}: ${DIFFERS}`);
    }
    const [first, twin] = [this.#first, member].map(({ replicated }) => replicated.service.checks.unchecked.at(-1));
    if (first?.digest === twin?.digest) return;
    throw new StateMachineFault(`a restarted member makes other server requests, jobs, timers or rows: ${DIFFERS}`);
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

/** The result or the reason for the refusal of each command. */
function answersOf(effects: readonly StateEffect[]): readonly (Uint8Array | string)[] {
  return effects.flatMap<Uint8Array | string>((effect) =>
    effect.type === "respond" ? effect.results : effect.type === "refused" ? [effect.detail] : [],
  );
}

function isRefusal(effect: StateEffect): boolean {
  if (effect.type === "stateMachineError") return effect.call === "apply";
  return effect.type === "refused" || effect.type === "requestRefused" || effect.type === "acknowledged";
}

function expectSame(expected: TestSnapshot | undefined, actual: TestSnapshot, problem: string): void {
  if (expected === undefined) return;
  const [one, other] = [expected.state, actual.state];
  if (one.length === other.length && one.every((chunk, position) => chunk === other[position])) return;
  const [ones, others] = [new Set(one), new Set(other)];
  const missing = one.find((chunk) => !others.has(chunk));
  const extra = other.find((chunk) => !ones.has(chunk));
  let from = 0;
  while (missing !== undefined && extra !== undefined && missing[from] === extra[from]) from += 1;
  const part = (chunk: string | undefined) =>
    chunk === undefined ? "nothing" : inspect(chunk.slice(Math.max(0, from - 40), from + 40));
  const detail =
    (missing ?? extra)
      ? `${part(extra)} in the place of ${part(missing)}`
      : `${other.length} chunks, not ${one.length}`;
  throw new StateMachineFault(`${problem}. After entry ${actual.index} the snapshot has ${detail}`);
}

function show(bytes: Uint8Array, decoder: ClientCodec["result"]): string {
  try {
    return inspect(decoder?.decode(new Uint8Array(bytes)) ?? textOfBytes(bytes), { breakLength: 200, depth: 4 });
  } catch {
    return inspect(bytes);
  }
}

function refusal(reason: string | undefined): string {
  return reason === undefined ? "no result" : `the refusal ${JSON.stringify(reason)}`;
}

function textOfBytes(bytes: Uint8Array): string {
  return Buffer.from(bytes).toString("latin1");
}

/** More than a year, and no whole number of days, hours or seconds. So the skew stays visible however the time is rounded. */
const SKEW_MS = 400 * 86_400_000 + 3_661_001;
const DIFFERS =
  "either the snapshot lacks a part of the state, or the code uses randomness, a clock or a variable outside the state machine, or the time zone or locale of its machine";
const VIEW_CHANGED = "snapshotView() reads the state after it has returned, or a command changes a value in place";
const REFUSAL_CHANGED =
  "a command has changed the state and then thrown an error, although its client is told that it was not applied";
