import {
  decodeLogMessage,
  decodeSnapshotMessage,
  encodeLogMessage,
  encodeSnapshotMessage,
} from "../../generated/log/codec.ts";
import type { LogRecord, ServiceRecord, WorkOutcome } from "../../generated/log/messages.ts";
import type { ReplicatedLimits } from "../../runtime/protocol/replicated/limits.ts";
import {
  type AppliedEntry,
  ReplicatedState,
  type StateEffect,
} from "../../runtime/protocol/replicated/replicated-state.ts";
import type { ApplyContext, StateMachine, WorkOptions } from "../../runtime/protocol/replicated/state-machine.ts";

/** One thing that a command of the scripted state machine does. */
export type Step =
  | readonly ["set", name: string, afterMs: number]
  | readonly ["cancel", name: string]
  | readonly ["add", capability: string, options?: WorkOptions]
  | readonly ["end" | "complete", workId: number]
  | readonly ["discard" | "throw"];

type Numbered<Type> = LogRecord & { readonly type: Type };

/**
 * A replicated state whose commands are lists of steps, and which notes each event of its state machine as a line. A command's
 * result is its id, its owner and what its steps have returned. Entries and snapshots pass through their codecs.
 */
export class ScriptedTable {
  /** The events since the last call of `news`. */
  #events: string[] = [];
  readonly limits: Partial<ReplicatedLimits>;
  readonly machine: StateMachine;
  replicated: ReplicatedState;
  now = 1_000;
  format: 1 | 2 | 5 = 2;
  #lastRequestId = 0;

  constructor(limits: Partial<ReplicatedLimits> = {}, hooks: Partial<StateMachine> = {}) {
    this.limits = limits;
    this.machine = {
      apply: (command, context) => {
        const returned = (JSON.parse(textOf(command)) as Step[]).map((step) => run(step, context));
        return Buffer.from(JSON.stringify([context.id, context.session.owner, ...returned]));
      },
      query: (query) => query,
      snapshot: () => [],
      restore: async () => {},
      timerFired: (name) => void this.#events.push(`fired ${name}`),
      workDone: (_payload, result, { workId }) => {
        if (textOf(result) === "bad") throw new Error("a bad result");
        this.#events.push(`done ${workId}`);
      },
      workFailed: (_payload, problem, { workId }) => void this.#events.push(`failed ${workId}: ${problem}`),
      ...hooks,
    };
    this.replicated = new ReplicatedState(this.machine, this.limits);
  }

  news(): readonly string[] {
    return this.#events.splice(0);
  }

  /** Makes the next entry, without applying it. */
  next(records: readonly LogRecord[], service?: readonly ServiceRecord[]): AppliedEntry {
    const { format } = this;
    const bytes = encodeLogMessage({ type: "LogEntry", proposedAt: this.now, records, service }, format);
    return { ...decodeLogMessage(bytes).message, index: this.replicated.appliedIndex + 1, format };
  }

  entry(...records: readonly LogRecord[]): readonly StateEffect[] {
    return this.replicated.applyEntry(this.next(records));
  }

  service(record: ServiceRecord): readonly StateEffect[] {
    return this.replicated.applyEntry(this.next([], [record]));
  }

  /** Moves the clock, and writes the entry of an idle leader. */
  wake(afterMs: number): readonly StateEffect[] {
    this.now += afterMs;
    return this.service({ type: "Wake" });
  }

  /** The record of a command. */
  command(sessionId: string, steps: readonly Step[], more: Partial<Numbered<"Commands">> = {}): Numbered<"Commands"> {
    const { requestId, ...numbers } = this.#numbers(sessionId);
    return {
      type: "Commands",
      ...numbers,
      firstRequestId: requestId,
      payloads: [Buffer.from(JSON.stringify(steps))],
      ...more,
    };
  }

  report(
    sessionId: string,
    workId: number,
    attempt: number,
    outcome: WorkOutcome,
    isGateway = false,
  ): Numbered<"FinishWork"> {
    return { type: "FinishWork", ...this.#numbers(sessionId), workId, attempt, outcome, isGateway };
  }

  take(sessionId: string, capability: string, count: number): Numbered<"TakeWork"> {
    return { type: "TakeWork", ...this.#numbers(sessionId), capability, count };
  }

  /** The running attempts of a session, as `WORK/ATTEMPT`. */
  attemptsOf(sessionId: string): readonly string[] {
    return this.replicated.attemptsOf(sessionId).map(({ workId, attempt }) => `${workId}/${attempt}`);
  }

  /** Replaces the table by one that has only the bytes of a snapshot. */
  restart(snapshot: Uint8Array = this.snapshot(), index: number = this.replicated.appliedIndex): void {
    this.replicated = new ReplicatedState(this.machine, this.limits);
    this.replicated.restore(index, decodeSnapshotMessage(snapshot).message.records);
  }

  snapshot(view: ReturnType<ReplicatedState["snapshot"]> = this.replicated.snapshot()): Uint8Array {
    return encodeSnapshotMessage({ type: "SnapshotChunk", records: [...view] }, this.format);
  }

  #numbers(sessionId: string): { sessionId: string; requestId: number; lowestPendingRequestId: number } {
    this.#lastRequestId += 1;
    return { sessionId, requestId: this.#lastRequestId, lowestPendingRequestId: Math.max(1, this.#lastRequestId - 20) };
  }
}

/** The record of a new session. With `jobsMax` it reports on its attempts. */
export function session(
  sessionId: string,
  capabilities: readonly string[] = [],
  jobsMax?: number,
  owner?: string,
): LogRecord {
  const stated = capabilities.map((name) => [name, "1"]);
  if (jobsMax !== undefined) stated.push(["zraft-work-max", String(jobsMax)]);
  return { type: "CreateSession", sessionId, nonce: 1n, capabilities: Object.fromEntries(stated), owner };
}

/** The answer to each request: its result as text, the kind of its failure, or the reason for its refusal. */
export function answersOf(effects: readonly StateEffect[]): readonly string[] {
  return effects.flatMap((effect) => {
    if (effect.type === "refused") return [effect.failure ?? effect.detail];
    if (effect.type === "evicted") return ["evicted"];
    return effect.type === "respond" ? effect.results.map(textOf) : [];
  });
}

/** The messages of the bugs for which commands were refused. Only the server's reports have them. */
export function mistakesOf(effects: readonly StateEffect[]): readonly string[] {
  return effects.flatMap((effect, at) => {
    const isRefused = effect.type === "stateMachineError" && effects[at + 1]?.type === "refused";
    return isRefused ? [(effect.error as Error).message] : [];
  });
}

export function done(result = ""): WorkOutcome {
  return { type: "Done", result: Buffer.from(result) };
}

function run(step: Step, { timers, work, atUnixMs, discard }: ApplyContext): unknown {
  switch (step[0]) {
    case "set":
      return timers.set(step[1], atUnixMs + step[2]);
    case "cancel":
      return timers.cancel(step[1]);
    case "add":
      return work.add(step[1], (workId) => Buffer.from(String(workId)), step[2] ?? undefined);
    case "end":
      return work.cancel(step[1]);
    case "complete":
      return work.complete(step[1]);
    case "discard":
      return discard();
    case "throw":
      throw new Error("refused");
  }
}

function textOf(bytes: Uint8Array): string {
  return Buffer.from(bytes).toString();
}
