import type { LogRecord } from "../../../generated/log/messages.ts";
import { migratorOf } from "../../../runtime/protocol/replicated/migrator.ts";
import {
  type AppliedEntry,
  ReplicatedState,
  type StateEffect,
} from "../../../runtime/protocol/replicated/replicated-state.ts";
import { readLogEntry } from "../../../runtime/storage/engine/log-reading.ts";
import type { SessionOracle } from "../simulation.ts";
import { check } from "../violation.ts";
import type { World } from "../world.ts";
import { Attempts } from "./attempts.ts";
import { Depot, stateOf } from "./depot.ts";
import { decodeCommandMessage, encodeResultMessage } from "./generated/codec.ts";
import { SLOTS } from "./handlers.ts";
import { type Actions, PlainState } from "./plain-state.ts";
import { type RecordedCall, recording } from "./recorded-calls.ts";

/** The answer to a command: its result in hex, or the code of its error. */
export type Answer =
  | { readonly result: string; readonly firstIndex?: number }
  | { readonly code: "ERR_INVALID_REQUEST" | "ERR_IDEMPOTENCY_KEY_REUSED" | "ERR_IDEMPOTENCY_KEYS_FULL" };

interface SessionFate {
  readonly owner: string;
  readonly timeoutMs: number | undefined;
  readonly answers: Map<number, Answer>;
  isLiving: boolean;
  activeIndex: number;
  lowestPendingRequestId: number;
  acknowledgedId: number;
}

/** The entry that is being judged, and the effects that the real state gave for it. */
interface Entry {
  readonly index: number;
  readonly atUnixMs: number;
  readonly effects: readonly StateEffect[];
}

/**
 * The meaning of a service's log. A real state that never restarts applies each entry. Then a simple second implementation
 * says which handlers had to be called, runs them on plain maps, and compares. It leaves only the choice of workers to the
 * real state, whose attempts `Attempts` checks.
 */
export class ServiceOracle implements SessionOracle {
  readonly sessions: Map<string, SessionFate> = new Map();
  /** The state after each entry. The first one is the initial state. */
  readonly states: PlainState[] = [new PlainState()];
  /** What `stateOf` must give for each member after each entry. */
  readonly memberStates: string[] = [""];
  readonly depot: Depot;
  readonly replicated: ReplicatedState;
  /** For further checks of each entry. */
  onEntry: ((entry: AppliedEntry, effects: readonly StateEffect[]) => void) | undefined;
  readonly #world: World;
  readonly #calls: RecordedCall[] = [];
  readonly #attempts: Attempts;
  readonly #keys = new Map<string, { command: string; result: string; index: number; expiresAt: number }>();
  readonly #overflowIndexes = new Map<string, number>();
  #state = new PlainState();
  #lastId = 0;
  #hasFailedJob = false;

  constructor(world: World) {
    this.#world = world;
    this.depot = new Depot(recording(this.#calls, () => this.replicated.jobs.lastWorkId));
    // The members repeat their first calls, which must leave no trace in their states.
    migratorOf(this.depot.machine)?.skipFirstCallChecks();
    this.replicated = new ReplicatedState(this.depot.machine);
    this.#attempts = new Attempts(this.replicated, world);
  }

  get present(): PlainState {
    return this.#state;
  }

  isLiving(sessionId: string): boolean {
    return this.sessions.get(sessionId)?.isLiving === true;
  }

  overflowIndexOf(sessionId: string): number | undefined {
    return this.#overflowIndexes.get(sessionId);
  }

  committedEmpty(): void {
    this.states.push(this.#state);
    this.memberStates.push(stateOf(this.depot, this.replicated));
  }

  committed(index: number, atUnixMs: number, records: readonly LogRecord[]): readonly string[] {
    const payload = this.#world.consensus.log[index - 1]?.bytes as Uint8Array;
    const logged = readLogEntry({ index, term: 0, payload });
    const effects = this.replicated.applyEntry(logged);
    const entry = { index, atUnixMs, effects };
    this.#state = this.#state.copy();
    this.#skipWorkIds();
    this.#checkContexts();
    // An entry that only has digest checks or versions fires no deadlines, and no command sees its state.
    const passesDeadlines = records.length > 0 || logged.service?.at(-1)?.type === "Wake";
    if (passesDeadlines) this.#fireTimers(atUnixMs);
    const expired: string[] = [];
    for (const record of records) {
      this.#endOverflowed();
      if (this.#record(record, entry)) expired.push(record.sessionId);
    }
    this.#endWork();
    this.#endOverflowed();
    check(this.#calls.length === 0, "handlers obeyed", () => `entry ${index} calls a handler without a reason`);
    if (passesDeadlines) this.#attempts.committed(logged, effects, this.#state.jobs);
    this.onEntry?.(logged, effects);
    this.#compare(index);
    this.states.push(this.#state);
    this.memberStates.push(stateOf(this.depot, this.replicated));
    return expired;
  }

  #endOverflowed(): void {
    for (const sessionId of this.replicated.service.format >= 6 ? this.#state.overflowed : []) {
      const session = this.sessions.get(sessionId);
      if (!session?.isLiving) continue;
      session.isLiving = false;
      this.#overflowIndexes.set(sessionId, this.replicated.appliedIndex);
    }
    this.#state.overflowed = [];
  }

  /** An entry that begins an epoch or a format may skip ids before its first call. */
  #skipWorkIds(): void {
    const lastWorkId = this.#calls[0]?.lastWorkId ?? this.replicated.jobs.lastWorkId;
    check(lastWorkId >= this.#state.lastWorkId, "unique ids", () => `the ids of jobs go back to ${lastWorkId}`);
    this.#state.lastWorkId = lastWorkId;
  }

  #checkContexts(): void {
    for (const { context } of this.#calls) {
      check(context.id > this.#lastId, "unique ids", () => `a handler gets id ${context.id} after ${this.#lastId}`);
      this.#lastId = context.id;
    }
    const context = this.#calls.at(-1)?.context;
    // Throwing errors is slow, so only every 16th entry is checked.
    if (context === undefined || context.index % 16 > 0) return;
    for (const use of [() => context.tables.items.delete(SLOTS), () => context.timers.ripen.cancel(SLOTS)]) {
      check(throws(use), "handlers obeyed", () => "a context works after its call");
    }
  }

  #fireTimers(atUnixMs: number): void {
    let count = 0;
    for (let call = this.#calls[0]; call?.type === "timer"; call = this.#calls[0]) {
      const first = this.#state.firstTimer;
      const { slot } = call;
      check(first?.slot === slot && first.atUnixMs <= atUnixMs, "timers", () => {
        return `timer ${slot} fires at ${atUnixMs}, and the first timer is ${JSON.stringify(first)}`;
      });
      this.#state.timers.delete(slot);
      this.#run(call.again);
      this.#world.count("timer fired");
      count += 1;
    }
    const { deadlinesPerEntryMax } = this.replicated.limits.active;
    check(count <= deadlinesPerEntryMax, "timers", () => `one entry fires ${count} timers`);
    // The internal timer that rewrites rows may have used up one of the entry's deadlines.
    const isOverdue = (this.#state.firstTimer?.atUnixMs ?? Number.POSITIVE_INFINITY) <= atUnixMs;
    check(!isOverdue || count + 1 >= deadlinesPerEntryMax, "timers", () => `a timer is overdue at ${atUnixMs}`);
  }

  /** Returns true if the record lets its session expire. */
  #record(record: LogRecord, entry: Entry): boolean {
    if (record.type === "CreateSession") {
      const { sessionId, owner = "", sessionTimeout: timeoutMs } = record;
      const numbers = { activeIndex: entry.index, lowestPendingRequestId: 0, acknowledgedId: 0 };
      this.sessions.set(sessionId, { owner, timeoutMs, answers: new Map(), isLiving: true, ...numbers });
      return false;
    }
    const session = this.sessions.get(record.sessionId);
    if (!session?.isLiving) return false;
    if (record.type === "CloseSession" || record.type === "ExpireSession") {
      session.isLiving = record.type === "ExpireSession" && session.activeIndex > record.unlessActiveAfter;
      return record.type === "ExpireSession" && !session.isLiving;
    }
    session.activeIndex = entry.index;
    if (record.type === "AckServerRequest") {
      session.acknowledgedId = Math.max(session.acknowledgedId, record.requestId);
      return false;
    }
    session.lowestPendingRequestId = Math.max(session.lowestPendingRequestId, record.lowestPendingRequestId);
    if (record.type !== "Commands") return false;
    for (const [position, payload] of record.payloads.entries()) {
      const requestId = record.firstRequestId + position;
      if (requestId < session.lowestPendingRequestId || session.answers.has(requestId)) continue;
      session.answers.set(requestId, this.#command(record, requestId, payload, entry));
    }
    return false;
  }

  #command(record: LogRecord & { type: "Commands" }, requestId: number, payload: Uint8Array, entry: Entry): Answer {
    const { sessionId, key } = record;
    const { owner, key: name } = decodeCommandMessage(payload).message;
    check(name === (key?.name ?? ""), "idempotency", () => `a command has the key "${name}", and the log ${key?.name}`);
    if (key === undefined) return this.#apply(sessionId, owner);
    const command = Buffer.from(payload).toString("hex");
    const kept = this.#keys.get(`${owner}/${name}`);
    if (kept !== undefined && kept.expiresAt > entry.atUnixMs) {
      this.#world.count(kept.command === command ? "key repeated" : "key reused");
      return kept.command === command
        ? { result: kept.result, firstIndex: kept.index }
        : { code: "ERR_IDEMPOTENCY_KEY_REUSED" };
    }
    const isFull = (effect: StateEffect) =>
      effect.type === "refused" &&
      effect.failure === "KeysFull" &&
      effect.sessionId === sessionId &&
      effect.requestId === requestId;
    if (this.#world.profile.limits.idempotencyKeysBytesMax !== undefined && entry.effects.some(isFull)) {
      return { code: "ERR_IDEMPOTENCY_KEYS_FULL" };
    }
    const answer = this.#apply(sessionId, owner, "idempotency");
    const expiresAt = entry.atUnixMs + (this.#world.profile.idempotencyKeptMs ?? 0);
    if ("result" in answer) this.#keys.set(`${owner}/${name}`, { command, ...answer, index: entry.index, expiresAt });
    return answer;
  }

  #apply(sessionId: string, owner: string, guarantee: "handlers obeyed" | "idempotency" = "handlers obeyed"): Answer {
    this.#endWork();
    const call = this.#calls[0];
    check(call?.type === "command" && call.sessionId === sessionId && call.owner === owner, guarantee, () => {
      return `a new command of "${owner}" in ${sessionId} does not reach its handler with this owner`;
    });
    const before = this.#state;
    let result = "";
    const isKept = this.#run((actions) => {
      const answer = call.again(actions);
      result = Buffer.from(encodeResultMessage(answer, 1)).toString("hex");
      if (answer.type === "Refused") this.#state = before;
    });
    if (this.#state !== before) this.#attempts.added(this.#state.jobs);
    return isKept ? { result } : { code: "ERR_INVALID_REQUEST" };
  }

  /** Takes the calls of `done` and `failed` that come next. */
  #endWork(): void {
    for (let call = this.#calls[0]; call?.type === "done" || call?.type === "failed"; call = this.#calls[0]) {
      const { type, workId, attempt, reported } = call;
      const job = this.#state.jobs.get(workId);
      check(job !== undefined, "attempts", () => `job ${workId} is ${type}, and has ended before`);
      check(attempt === (reported ?? job.attemptsMax), "attempts", () => {
        return `job ${workId} is ${type} in attempt ${attempt} of ${job.attemptsMax}, by a report of attempt ${reported}`;
      });
      this.#hasFailedJob ||= type === "failed";
      if (this.#run(call.again) || type === "failed") this.#state.jobs.delete(workId);
    }
  }

  /** Takes the next call, and runs it on a copy of the state. Returns false if it throws. */
  #run(again: (actions: Actions) => unknown): boolean {
    const { context } = this.#calls.shift() as RecordedCall;
    const before = this.#state;
    this.#state = before.copy();
    const acknowledged = (sessionId: string) => this.sessions.get(sessionId)?.acknowledgedId ?? 0;
    if (!throws(() => again(this.#state.actions(context.atUnixMs, acknowledged)))) return true;
    this.#state = before;
    return false;
  }

  #compare(index: number): void {
    const state = this.#state;
    const { timers, work } = this.replicated.figures;
    const jobCount = [...work.values()].reduce(
      (sum, { delayed, waiting, running }) => sum + delayed + waiting + running,
      0,
    );
    const sessions = [...this.replicated.sessions.values()];
    const real = [this.depot.digest, jobCount, ...sessions.map((each) => each.lastServerRequestId)];
    const rows = JSON.stringify(state.answer({ type: "GetPage", from: 0, limit: SLOTS, reverse: false }, ""));
    const plain = [rows, state.jobs.size, ...sessions.map(({ sessionId }) => state.sent.get(sessionId) ?? 0)];
    check(real.join() === plain.join(), "handlers obeyed", () => {
      return `after entry ${index} the rows, jobs and server requests are ${real}, and the handlers have made ${plain}`;
    });
    // An upgrade or a rollback has a timer of its own while it rewrites rows, and so has the list of handled failures.
    const ownMax = Number(this.replicated.isRewriting) + Number(this.#hasFailedJob);
    check(timers >= state.timers.size && timers <= state.timers.size + ownMax, "timers", () => {
      return `after entry ${index} there are ${timers} timers, and the handlers have left ${state.timers.size}`;
    });
  }
}

function throws(run: () => unknown): boolean {
  try {
    run();
    return false;
  } catch {
    return true;
  }
}
